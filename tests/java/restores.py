#!/usr/bin/python3
"""tests/java/restores.py ZKSIM: what Apache's server could restart from is tried without a crash."""
import os
import re
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "support"))
from harness import TOP, check, run_tests, volume
from programs import FOLDER, call, has
from server_jar import JAR, edited

HELD = f"{TOP}/scenarios/apache/holds"
ALONE = ("servers 1", "clients 1", "set snapCount 4", "set reconnectPause 20ms", "set bootTime 10ms")
WRITES = (*ALONE, "script client 1: create /a, create /b, create /c, create /d, wait 1s, children /", "run for 2s")
# Only a server that loads a snapshot runs this.
LOSES_CHILDREN = "DataTree.deserialize skips addChild"


def scenario(name, *lines):
    (FOLDER / name).write_text("\n".join([*lines, ""]))
    return name


def test_a_bad_snapshot_and_its_crash():
    jar = edited("childless", LOSES_CHILDREN)
    text = call(1, "run", scenario("a.scn", *WRITES), jar, "--history=a.db", "--report=a.html")
    has(call(1, "check", "a.db", JAVA_HOME="/nowhere"), "the children of /zookeeper lack config")
    check(re.search(r"(?m)^linearizable-writes +holds +[1-9]", text), text)
    sound = call(0, "run", "a.scn", f"--apache={JAR}")
    check(re.search(r"(?m)^durable-server-state +holds", sound), sound)
    has(sound, re.search(r"(?m)^digest \w+", text)[0])
    crash = re.search(r"add: (when .*)", text)[1]
    has((FOLDER / "a.html").read_text(), crash, "the original run also violates linearizable-writes")


def test_purges_and_snaps():
    """The purge keeps no log from before its oldest snapshot, and a SNAP loses its znodes."""
    jar = edited("careless", "PurgeTxnLog$1MyFileFilter.accept skips contains",
                 "ZKDatabase.deserializeSnapshot skips deserializeSnapshot")
    name = scenario("purge.scn", *ALONE, "workload register rate=500/s read=0%", "every 500ms crash server 1 for 10ms",
                    "at 0s hold servers DataTree.setData 5ms", "run for 900ms")
    has(call(1, "sweep", name, jar, f"--seeds=1..{volume(1, 3)}", "-j1"), "bad-restore (missing log)")
    name = scenario("snap.scn", "servers 3", "clients 1", "set snapshotSizeFactor -1", "script client 1: create /a",
                    "at 100ms crash server 1 for 2s", "run for 3s")
    has(call(1, "run", name, jar), "A server sent a snapshot that does not give its own state")


def test_a_refusal_is_quoted():
    name = scenario("flip.scn", "clients 2", "workload register rate=8/s", "at 6s crash server 1 for 2s", "at 7s flip-bit server 1 log",
                    "run for 10s", "expect server 1 is follower")
    has(call(1, "run", name, f"--apache={JAR}", "--report=flip.html"), "It had ended itself at 8.500 s: status 1 after")
    page = has((FOLDER / "flip.html").read_text(), "refuses to serve: status 1 after")
    check("corrupt-log" not in page, re.findall(".{80}corrupt-log", page))


def test_a_fuzzy_snap_is_no_wrong_tree():
    name = scenario("fuzzy.scn", "servers 3", "clients 1", "set reconnectPause 20ms", "set snapshotSizeFactor -1",
                    "set accept fuzzy-digest", "workload register rate=40/s read=0%", "at 100ms crash server 1 for 1s",
                    "at 1s hold leader DataTree.serializeNodes 200ms", "run for 2s", "expect observed snapshot-loaded")
    call(0, "run", name, f"--apache={JAR}")


def test_known_bugs():
    bugs = ("fuzzy-acl", "fuzzy-digest", "truncate-unapplied")
    names = (*bugs[:2], "slow-apply")
    text = call(1, "sweep", *(f"{HELD}/{name}.scn" for name in names), f"--seeds=1..{volume(1, 2)}", "-j1",
                f"--apache={JAR}", "--set=accept=zk-4643")
    has(text, *(f"known bug {bug}: " for bug in bugs))
    check("new failure" not in text, text)


def test_a_child_of_a_parent_that_is_created_again():
    """Debian's release is older than the bug, so the edits put it in."""
    name = f"{HELD}/fuzzy-child.scn"
    edits = ("DataTree.createNode looks-up getNode", "../version/Info.MICRO = 5")
    call(0, "run", name, f"--apache={JAR}")
    jar = edited("orphans", *edits)
    has(call(1, "run", name, jar), "known bug fuzzy-child: ")
    call(0, "run", name, jar, "--set=accept=fuzzy-child")
    has(call(1, "run", name, edited("both", *edits, LOSES_CHILDREN), "--set=accept=fuzzy-child"),
        "lack config")


run_tests(globals())
