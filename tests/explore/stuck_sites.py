#!/usr/bin/python3
"""tests/explore/stuck_sites.py ZKSIM: `explore` finds that a built-in protocol gets stuck.

ZKSIM is built with a mistake (see tests/tests.mk): after the coordinator's crash, each site leaves the lead to the
other.  None of them ever says that it is blocked, so only the graph of states shows what happens.
"""
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "support"))
from harness import check, run_tests
from programs import FOLDER, call, has
from shards import answer


def write(termination, *lines):
    (FOLDER / "sites.scn").write_text("\n".join([
        f"atomic-commit 3pc coordinator=T participants=A,B termination={termination}", "run for 10s",
        "explore defaults off", "explore timing reliable", "explore crashes 1", "explore timeouts any",
        "explore prompt boot,connect,close", *lines, ""]), encoding="utf-8")


def test_a_site_that_stays_in_doubt_never_passes():
    for lines in ([], ["expect ac-non-blocking"]):
        write("elected", *lines)
        found = answer("explore", "sites.scn")
        check(found["outcome"]["status"] == 1, found)
        check(any("a livelock can break 'ac-non-blocking'" in warning for warning in found["warnings"]), found)


def test_fair_shows_the_loop():
    write("elected")
    schedules = set()
    for options in ([], ["-j2"], ["--checkpoint=sites.checkpoint"]):
        has(call(1, "explore", "sites.scn", "--fair=1000", "-o", "sites.schedule", *options),
            "ac-non-blocking is violated", "the loop repeats until the end", "livelock: a running site is in doubt")
        schedules.add((FOLDER / "sites.schedule").read_text(encoding="utf-8"))
    check(len(schedules) == 1, schedules)
    has(call(1, "replay", "sites.schedule"), "A stays in doubt while the loop repeats")


def test_sites_that_elect_nobody_pass():
    write("timeouts")
    found = answer("explore", "sites.scn", "--fair=1000")
    check(found["outcome"]["status"] == 0 and not any("livelock" in warning for warning in found["warnings"]), found)


if __name__ == "__main__":
    run_tests(globals())
