#!/usr/bin/python3
"""tests/java/holds.py ZKSIM: a scenario holds the threads of Apache's server."""
import contextlib
import functools
import os
import re
import sqlite3
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "support"))
from harness import check, run_tests, volume
from programs import FOLDER, call, has
from server_jar import JAR, edited

APACHE = f"--apache={JAR}"
QUICK = ("clients 2", "set tickTime 200ms", "set bootTime 10ms", "set reconnectPause 20ms")
RACE = ("servers 3", "script client 1: create /a 1, at 1s get /a watch, at 1500ms get /a",
        "script client 2: at 1010ms set /a 2", "run for 2s")
HOLD = "at 900ms hold servers DataTree.updateReadStat 50ms for 500ms"


def scenario(*lines, name="a.scn"):
    (FOLDER / name).write_text("\n".join([*lines, *QUICK, "expect all guarantees", ""]))
    return name


@functools.cache
def planted():
    """A write does not wait for the reads before it, and the leader forgets a follower's sync."""
    return edited("planted", "quorum/CommitProcessor.run skips waitForEmptyPool",
                  "quorum/Leader.processSync skips sendSync")


def test_a_race_shows_only_with_a_hold():
    overtaken = scenario("servers 3", "script client 1 pipelined: create /a 1, at 1s get /a, set /a 2", "run for 2s",
                         "at 0s hold servers DataTree.getData 50ms", "expect violated fifo-client-order",
                         name="overtaken.scn")
    call(0, "sweep", scenario(*RACE), scenario(*RACE, HOLD, "expect violated no-lost-watch", name="held.scn"),
         overtaken, planted(), f"--seeds=1..{volume(1, 3)}", "-j1")


def test_a_stall_that_outlasts_a_hold_is_found():
    name = scenario("servers 3", "script client 1 at 1: create /a 1, at 2s sync /a", "run for 12s",
                    "at 0s hold servers DataTree.createNode 100ms")
    has(call(1, "run", name, planted()), "quorum-available is violated")


def test_overlaps_restarts_and_ends():
    name = scenario("servers 1", "set standalone 1", "set preemption 0",
                    "script client 1: at 1s create /a 1, at 2s get /a, at 3s set /a 2 => ok",
                    "at 0s hold servers DataTree.createNode 30ms",
                    "at 0s hold servers DataTree.getData 30ms for 1500ms",
                    "at 0s hold servers DataTree.setData 1h",
                    "at 2900ms hold-back servers SessionTracker 1h",
                    "at 500ms crash servers for 10ms", "quiet from 3500ms", "run for 5s")
    text = call(0, "run", name, APACHE, "--history=h.db")
    has(text, "getData 30ms for 1500ms', had no effect, because it held no thread", "server-1 had a held thread")
    check(text.count("warning:") == 1, text)
    shown = call(0, "show", "h.db", JAVA_HOME="/nowhere")
    check(re.findall(r"(\d\.\d)\d+ .*\[thread-held\]", shown) == ["1.0", "3.0"], shown)
    has(shown, "SyncThread:0", "at DataTree.createNode <", "SyncRequestProcessor.run:", "SessionTrackerImpl.run:")


def test_a_violation_names_the_threads_that_are_held():
    """The hold of createNode has ended by then, and so has the process of the other."""
    name = scenario("servers 3", "script client 1 pipelined: create /a 1, at 1s get /a, set /a 2", "run for 2s",
                    "at 0s hold servers DataTree.getData 50ms", "at 0s hold servers DataTree.createNode 5ms",
                    "at 0s hold server 1 QuorumPeer.run 1h for 105ms", "at 100ms crash server 1 for 10ms")
    text = call(1, "run", name, planted(), "--format=json")
    check(set(re.findall(r"held on .*? at (\w+\.\w+)", text)) == {"DataTree.getData"}, text)


def test_two_threads_apply_at_once():
    """A follower's old thread is still inside a transaction when its next role applies one."""
    lines = ("servers 3", "script client 1 at 3: create /a, at 1s set /a 1, at 2500ms create /b", "run for 4s",
             "at 1100ms reset server 1 | leader")
    hold = "at 900ms hold server 1 ZKDatabase.processTxn:{} 2s for 2s"
    number = call(2, "run", scenario(*lines, hold.format(1)), APACHE).split()[-1]
    text = call(1, "run", scenario(*lines, hold.format(number)), APACHE)
    check("does not fit" not in text, text)


def observed(*lines):
    """The observations of server 1 in a run that passes, each with its second value."""
    call(0, "run", scenario("servers 3", *lines), APACHE, "--strict", "--history=h.db")
    with contextlib.closing(sqlite3.connect(FOLDER / "h.db")) as history:
        return history.execute("SELECT observation, value1 FROM v_observations WHERE node = 'server-1'").fetchall()


def test_an_old_thread_does_not_end_the_next_role():
    """It throws after the next election, because the server has no follower yet."""
    rows = observed("script client 1 at 1: at 1s create /a", "at 1100ms reset server 1 | leader",
                    "at 1s hold server 1 FollowerZooKeeperServer.getFollower 800ms for 1s",
                    "at 1s hold server 1 QuorumPeer.makeFollower 1s for 2s",
                    "at 4s reset server 1 | leader", "run for 5s")
    reasons = [reason for name, reason in rows if name == "stepped-down"]
    check(len(reasons) == 2 and reasons[0] == reasons[1], reasons)


def test_a_learner_follows_only_between_transactions():
    rows = observed("script client 1 at 3: at 1s create /a", "at 900ms isolate server 1 for 1500ms",
                    "at 900ms hold server 1 DataTree.compareDigest 300ms", "run for 5s")
    steps = [name for name, _ in rows if name in ("thread-held", "delivered", "following")]
    check(steps[-3:] == ["thread-held", "delivered", "following"], steps)


def test_the_exception_that_ends_the_peer_is_the_cause_of_the_exit():
    has(call(1, "run", scenario(*RACE), edited("roleless", "quorum/QuorumPeer.run skips makeFollower")),
        "NullPointerException", "in QuorumPeer.run")


def test_refusals():
    has(call(2, "run", scenario(*RACE, HOLD)), "add --apache")
    has(call(2, "explore", "a.scn"), "add --apache")
    has(call(2, "run", scenario("chaos kinds=hold-back 0s..1s", "run for 2s")), "add --apache")
    for hold, reason in (("DataTree 1ms", "expected a method"), ("DataTree.getData 10us", "1ms"),
                         ("DataTree.getData:1 1ms", "a.scn:1: DataTree.getData has no code at line 1"),
                         ("DataTree.get 1ms", "has no method get"), ("Tree.get 1ms", "has no class Tree")):
        has(call(2, "run", scenario(f"at 1s hold leader {hold}", *RACE), APACHE), reason)


def test_shrinking_keeps_the_hold_at_a_line():
    refusal = call(2, "run", scenario(*RACE, HOLD.replace("updateReadStat", "updateReadStat:1")), APACHE)
    place = f"updateReadStat:{refusal.split()[-1]}"
    name = scenario(*RACE, HOLD.replace("updateReadStat", place),
                    "at 0s hold servers Leader.propose 5ms chance 50% depth 3")
    call(0, "run", name, APACHE)
    call(0, "shrink", name, planted(), "--quick", "-j1", "-o", "small.scn", "--report=small.html")
    small = (FOLDER / "small.scn").read_text()
    check(re.findall(r"(?m)^at .* hold .*\.(\S+)", small) == [place], small)
    has((FOLDER / "small.html").read_text(), place)
    has(call(0, "run", "small.scn"), "no-lost-watch is violated")


def test_the_scenarios_of_known_bugs():
    """Debian's release is older than uncached-commit and deleted-log."""
    bugs = ("late-apply", "late-proposal", "nothing-to-truncate", "closed-snapshot", "uncommitted-config",
            "observer-gap", "dropped-request", "answer-after-move", "closing-connection", "returned-session",
            "stopped-master", "partial-trunc")
    text = call(1, "sweep", *bugs, f"--seeds=1..{volume(1, 2)}", "-j1", APACHE,
                "--set=accept=zk-4643,truncate-unapplied")
    has(text, "No failure is new", *(f"known bug {bug}: " for bug in bugs))


run_tests(globals())
