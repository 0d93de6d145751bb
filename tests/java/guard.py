#!/usr/bin/python3
"""tests/java/guard.py ZKSIM: guard aims at the lines in which two jars differ."""
import json
import os
import re
import shlex
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "support"))
from harness import check, run_tests
from programs import FOLDER, call, has
from server_jar import JAR, edited


def guard(status, *arguments):
    return call(status, "guard", "--base", JAR, "-j1", "--no-shrink", *arguments)


def test_a_drawn_scenario_shows_what_broke():
    text = guard(1, edited("stale", "DataTree.setData skips setMzxid"), "--only=drawn", "--cpu=2min")
    has(text, "BROKE: ", "DataTree.setData at DataTree.java:", "with the new jar, 0 of ")
    again = call(1, *shlex.split(re.search(r"found by: +(.*)", text)[1])[1:])
    has(again, re.search(r"BROKE: (\S+)", text)[1] + " is violated")


def test_twins_show_a_change_in_merged_shards():
    """The new jar grants a shorter session, and has another changed line that runs, and one that does not."""
    jar = edited("other", "DataTree.getChildren skips updateReadStat", "DataTree.getACL skips copyStat",
                 "ZooKeeperServer.processConnectRequest skips getMinSessionTimeout")
    (FOLDER / "a.scn").write_text("servers 1\nclients 1\nset sessionTimeout 3s\nrun for 3s\n"
                                  "script client 1: create /a, children /, children /a\n")
    for shard in "12":
        result = guard(0, jar, "a.scn", "--only=scenarios", "--cpu=25s", f"--shard={shard}/2", "--format=json")
        (FOLDER / shard).write_text(result)
    code = json.loads(result)["changed_code"]
    check((code["lines"], code["lines_run"], code["lines_held"]) == (3, 2, 2), code)
    has(call(0, "merge", "1", "2"), "CHANGED: a client gets", "timeout 3000 ms", "no shard: DataTree.getACL",
        ": changed")


run_tests(globals())
