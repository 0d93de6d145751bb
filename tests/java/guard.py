#!/usr/bin/python3
"""tests/java/guard.py ZKSIM: guard aims at the lines in which two jars differ.

A second of --cpu stands for one run here; see docs/internals/testing.md.
"""
import json
import os
import re
import shlex
import sys
from pathlib import Path
from unittest import mock

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "support"))
from harness import TOP, check, run_tests
from programs import FOLDER, call, has
from server_jar import JAR, edited

TRIFLE = "servers 1\nclients 1\nworkload register rate=10/s\nrun for 1s\nexpect all guarantees\n"
# The library's has a hold that the fixed jar never reaches, and guard then draws no conclusion.
REWRITTEN_SNAPSHOT = """servers 3
clients 1
set tickTime 500ms
set bootTime 10ms
set reconnectPause 20ms
set notifyMin 50ms
set dampVotes 1
set snapshotSizeFactor -1
script client 1 at 3: at 600ms create /a
at 100ms crash server 1 for 900ms
at 800ms crash server 2 for 1200ms
at 1900ms crash server 3
when snapshot-emptied by server 1 since 1900ms crash server 1 server 2 for 100ms
run for 3500ms
expect all guarantees
"""


def write_library():
    """Guard takes this folder for a clone's library.  Only two bugs show in it, so most runs cost little."""
    real = Path(TOP, "scenarios")
    texts = {"apache/holds/interrupted-snapshot.scn": REWRITTEN_SNAPSHOT,
             "apache/holds/late-apply.scn": (real / "apache/holds/late-apply.scn").read_text()}
    bugs = [str(file.relative_to(real)) for file in real.glob("apache/**/*.scn")]
    for name in "demo.sh", "chaos-everything.scn", "compare/trifle.scn", *bugs:
        file = FOLDER / "scenarios" / name
        file.parent.mkdir(parents=True, exist_ok=True)
        # With this comment, the cache has no result of an earlier call of this script.
        file.write_text(f"# {FOLDER}\n{texts.get(name, TRIFLE)}")


def guard(status, *arguments):
    return call(status, "guard", "--base", JAR, "-j1", "--no-shrink", *arguments)


def test_a_drawn_scenario_shows_what_broke():
    text = guard(1, edited("stale", "DataTree.setData skips setMzxid"), "--only=drawn", "--cpu=5min")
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
        result = guard(0, jar, "a.scn", "--only=scenarios", "--cpu=32s", f"--shard={shard}/2", "--format=json")
        (FOLDER / shard).write_text(result)
    code = json.loads(result)["changed_code"]
    check((code["lines"], code["lines_run"], code["lines_held"]) == (3, 2, 2), code)
    has(call(0, "merge", "1", "2"), "CHANGED: a client gets", "timeout 3000 ms", "no shard: DataTree.getACL",
        ": changed")


def answer(status, *arguments):
    return json.loads(guard(status, *arguments, "--format=json"))


def differences(result, kind):
    return [one for one in result["differences"] if one["result"] == kind]


def decided(kinds, runs, *arguments):
    """Another simulation may need more runs, so this doubles them until guard reports one of these differences."""
    for budget in (runs << doubled for doubled in range(4)):
        result = answer(0, *arguments, f"--cpu={budget}s")
        if any(differences(result, kind) for kind in kinds):
            break
    return result


def test_a_known_bug_comes_and_goes():
    fixed = edited("fixed", "ZooKeeperServer.loadData skips takeSnapshot")
    result = decided(["mended", "remains"], 64, fixed, "--only=scenarios")
    bugs = {bug["bug"]: bug["change"] for bug in result["known_bugs"]}
    check({"goes", "both"} <= set(bugs.values()) and "zk-4466" not in bugs, bugs)
    check(differences(result, "mended")[0]["variations"] > 10, result)
    result = answer(1, f"--apache={JAR}", "--base=fixed", "--cpu=5min", "--only=scenarios")
    new, = (bug for bug in result["known_bugs"] if bug["change"] == "comes")
    check(new["cached"] and new["bug"] in ("rewritten-snapshot", "zk-1549"), new)


def test_a_small_budget_still_compares():
    """No machine has enough in a millisecond, so this budget can be real CPU time."""
    with mock.patch.dict(os.environ, ZKSIM_TEST_COUNTS_RUNS="0"):
        result = answer(0, f"--apache={JAR}", "--cpu=1ms")
    check(result["comparison"] and any("--cpu" in note for note in result["notes"]), result)


def test_half_a_fix():
    """The base stops reading each connection, and the new jar only those that it has throttled."""
    edited("never", "ZooKeeperServer.finishSessionInit skips enableRecv")
    (FOLDER / "half.scn").write_text("servers 1\nclients 2\nset sessionTimeout 4s\n"
                                     "workload register rate=40/s window=4\n"
                                     "at 1500ms disk-stall servers 300ms\nrun for 5s\nexpect disconnections = 0\n")
    jar = edited("half", "ServerCnxn.decrOutstandingAndCheckThrottle skips enableRecv")
    result = decided(["mended", "remains"], 192, jar, "--base=never", "half.scn", "--only=scenarios")
    check(not differences(result, "mended"), result)
    call(1, *shlex.split(has(differences(result, "remains")[0]["command"], "globalOutstandingLimit"))[1:])


def test_an_upgrade_breaks():
    """The new jar's logs have another magic number, so each jar passes alone."""
    result = answer(1, edited("other magic", "persistence/FileTxnLog.<clinit> skips getInt"), "--only=drawn",
                    "--cpu=5min")
    check(differences(result, "broke")[0]["mixed"] == "upgrade", result)
    call(1, *shlex.split(differences(result, "broke")[0]["command"])[1:])


def test_a_rollback_is_a_change():
    """This jar also reads the old logs."""
    jar = edited("lenient", "persistence/FileTxnLog.<clinit> skips getInt",
                 "persistence/FileTxnLog$FileTxnIterator.inStreamCreated skips getMagic",
                 "persistence/FileSnap.<clinit> skips getInt", "persistence/FileSnap.deserialize skips getMagic")
    result = decided(["changed"], 24, jar, "--only=drawn")
    check("rollback" in [one["mixed"] for one in differences(result, "changed")], result)


def test_a_switch_is_drawn():
    (FOLDER / "calm.scn").write_text("servers 3\nclients 1\nscript client 1: create /a\nrun for 4s\n"
                                     "expect observed sync-sent\n")
    jar = edited("silent", "quorum/Learner.connectToLeader skips startSendingThread")
    result = answer(1, jar, "calm.scn", "--only=scenarios", "--cpu=5min")
    has((FOLDER / differences(result, "broke")[0]["scenario"]).read_text(), "learner.asyncSending true")


write_library()
run_tests(globals())
