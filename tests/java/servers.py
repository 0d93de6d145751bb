#!/usr/bin/python3
"""tests/java/servers.py ZKSIM: Apache's own server runs in the simulation, from Debian's jars."""
import hashlib
import json
import os
import re
import sqlite3
import sys
from pathlib import Path

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "support"))
from harness import IS_SLOW, check, needs, run_tests, volume, with_seed
from programs import FOLDER, call, has, write
from server_jar import JAR, add_libraries, edited, source_tree

APACHE = f"--apache={JAR}"
CALM = ("servers 3", "clients 1", "set tickTime 500ms", "workload mixed rate=5/s")


def scenario(*lines):
    (FOLDER / "a.scn").write_text("\n".join([*lines, ""]))
    return "a.scn"


def guard(status, *arguments, runs=1):
    """A suspect gets 20 more runs, which suffice to confirm it."""
    return call(status, "guard", "-j1", "--only=chaos,scenarios", f"--cpu={runs}s", *arguments)


def test_run_and_history():
    text = call(0, "run", scenario(*CALM, "at 2s crash leader for 1s", "quiet from 4s", "run for 7s", "expect all guarantees", "expect observed sync-sent"),
                APACHE, "--strict", "--history=h.db", "--record=messages")
    has(text, "2 leaders", f"SHA-256 {hashlib.sha256(JAR.read_bytes()).hexdigest()}", " JDK ")
    has(call(0, "check", "h.db", JAVA_HOME="/nowhere"), "Apache ZooKeeper 3.")
    has(call(0, "show", "h.db", "--from=2s", "--width=200", JAVA_HOME="/nowhere"), "INFO QuorumPeer: LOOKING")
    call(0, "report", "h.db", "-o", "h.html", JAVA_HOME="/nowhere")
    has((FOLDER / "h.html").read_text(), "[QuorumPeer[myid=", "INFO Leader: LEADING")
    shown = has(call(0, "show", "h.db", "--from=2s", "--rows=5000"), "< Follower.followLeader:", "< QuorumPeer.run:")
    check("zksim$" not in shown, shown)


def test_a_resumed_follower_reads_its_socket_before_it_times_out():
    needs(IS_SLOW)
    name = scenario(*CALM, "at 2s pause any follower for 4s", "run for 7s")
    call(0, "run", name, APACHE, "--history=paused.db", "--record=messages")
    shown = has(call(0, "show", "paused.db", "--from=6s", "--rows=5000"), "Exception when following the leader")
    check("SocketTimeoutException" not in shown, shown)


def test_a_leader_does_not_rest_while_it_gets_what_arrived_during_its_pause():
    needs(IS_SLOW)
    name = scenario("servers 3", "clients 3", "workload register rate=20/s", "every 1s pause leader for 400ms", "run for 5s")
    call(0, "run", name, APACHE)


def test_what_arrived_during_a_pause_is_no_livelock():
    needs(IS_SLOW)
    name = scenario("servers 1", "clients 10", "network wan", "workload load window=64 read=100%", "set livelockSteps 100",
                    "at 2s pause server 1 for 1s", "run for 3200ms")
    call(0, "run", name, APACHE)


def test_guard_has_the_gaps_that_it_has_without_jars():
    needs(IS_SLOW)
    rule = "always looking leads to elected within 10s"
    name = scenario(*CALM, "at 1s crash leader for 1s", "at 500ms restart server 1", "quiet from 3s", "run for 6s",
                    rule, "expect all guarantees")
    for jars in (), (APACHE, "--base", JAR):
        text = call(1, "guard", name, "-j1", "--only=scenarios", "--cpu=1s", *jars)
        has(text, ": incomplete", f"'{rule}' had nothing to check", "restart server 1")


def test_guard_names_a_scenario_that_never_passes():
    needs(IS_SLOW)
    name = scenario("servers 1", "clients 1", "script client 1: get /a, at 20s get /b => ok", "run for 2s")
    has(call(1, "guard", name, "-j1", "--only=scenarios", "--cpu=3s", "--strict", APACHE, "--base", JAR),
        ": incomplete", "never passed with the new jar")


def test_refusals():
    name = scenario(*CALM, "run for 1s")
    has(call(2, "run", name, APACHE, "--flaw=zk-4643"), "has its own bugs")
    has(call(2, "run", name, APACHE, "--set=finalizeWait=1s"), "no setting 'finalizeWait'")
    has(call(2, "run", name, APACHE, "--set=commitLogCount=5"), "ignores a 'commitLogCount'")
    has(call(2, "run", name, APACHE, "--set=accept=zk-1"), "unknown bug")
    has(call(2, "run", name, "--set=accept=all"), "only for the bugs of Apache's own server")
    has(guard(2, APACHE), "needs the jar before the change")
    has(guard(2, APACHE, "--base=none"), "--base none: expected a release")
    has(guard(2, APACHE, "--base", JAR, "--flaw=zk-4643"), "do not apply")


def test_refused_properties():
    name = scenario("servers 1", "run for 1s")
    has(call(2, "run", name, "--property=a=1"), "add --apache")
    for key in "learner.closeSocketAsync", "misspelt":
        has(call(2, "run", name, APACHE, f"--set=zookeeper.{key}=true"), "--property NAME=VALUE")
    for pair in "a", "5", "a=", "=1", "a=1 b=2", "a=1\nb=2", "a=#":
        has(call(2, "run", name, APACHE, "--property", pair), "expected NAME=VALUE")
    boot = (Path(__file__).resolve().parents[2] / "sim/plugin/apache/boot.c").read_text()
    for key in re.findall(r"(?:zookeeper|jute|znode|readonlymode)\.[\w.]+", re.sub(r"org\.apache\S+", "", boot)):
        has(call(2, "run", name, APACHE, f"--property={key}=1"), key)
    has(call(2, "run", scenario("property zookeeper.digest.enabled false", "run for 1s"), APACHE), "'digestEnabled'")


def test_each_run_of_a_jvm_has_its_own_properties():
    """A static initialiser reads this one."""
    needs(IS_SLOW)
    names = []
    for delay in 0, 900, 0:
        names.append(f"{len(names)}.scn")
        (FOLDER / scenario("servers 1", "clients 1", f"property zookeeper.flushDelay {delay}", "run for 4s",
                           "script client 1: create /a")).rename(FOLDER / names[-1])
    text = call(0, "sweep", *names, APACHE, "--property=other=1", "--seeds=1", "-j1", "--format=json")
    first, second, third = (json.loads(line)["digest"] for line in text.split("\n")[:3])
    check(first == third != second, text)


def test_shrinking_keeps_the_property_that_matters():
    needs(IS_SLOW)
    key = "zookeeper.flushDelay"
    name = scenario("servers 1", "clients 1", f"property {key} 0", "property a b=c", "script client 1: create /a",
                    "quiet from 1s", "expect available-after-heal within 3s", "run for 5s")
    call(0, "shrink", name, APACHE, f"--property={key}=60000", "--property=zz=1", "-j1", "-o", "small.scn")
    text = (FOLDER / "small.scn").read_text()
    check(re.findall(r"(?m)^property (.*)", text) == [f"{key} 60000"], text)


def test_a_jar_overrules_the_tuning_of_random_scenarios():
    lines = ("servers 1", "set version 3.9", "set finalizeWait 20ms", "run for 1s")
    has(call(2, "run", scenario(*lines), APACHE), "no setting 'finalizeWait'")
    name = scenario(*lines, "every 100..200ms configure server 1 snapStep=1", "at 500ms crash server 1 for 10ms")
    has(call(2, "run", name, APACHE, "--set=finalizeWait=1s"), "no setting 'finalizeWait'")
    needs(IS_SLOW)
    text = call(0, "sweep", name, APACHE, "--seeds=1", "-j1", "--format=json")
    has(text, "a.scn: the jar overrules", "note: the jar overrules", "'version'", "'finalizeWait'", "'snapStep'")


def shortened(file, seconds):
    """Copies the scenario, with its phases squeezed into at most that time."""
    text = file.read_text()
    share = min(seconds / int(re.search(r"(?m)^run for +(\d+)s", text)[1]), 1)

    def squeezed(line):
        return re.sub(r"(?<=[ .])(\d+)s\b", lambda time: f"{round(int(time[1]) * share * 1000)}ms", line[0])
    (FOLDER / file.name).write_text(re.sub(r"(?m)^(chaos|quorum|quiet|run) .*", squeezed, text))
    return file.name


def test_the_chaos_of_the_library():
    needs(IS_SLOW)
    library = Path(__file__).resolve().parents[2] / "scenarios"
    files = sorted(set(library.glob("chaos*.scn")) - {library / "chaos-commit.scn"})
    files = [shortened(file, volume(4, 100)) for file in files]
    text = call(1, "sweep", *files, APACHE, "--seeds=1", "-j1", "--format=json")  # The jar has bugs.
    runs = [json.loads(line) for line in text.split("\n")[:len(files)]]
    check(all(run.get("events", 0) > 1000 and not run.get("error") for run in runs), text)


def test_wrong_paths():
    needs(IS_SLOW)
    (FOLDER / "unbuilt/zookeeper-server").mkdir(parents=True)
    (FOLDER / "unbuilt/zookeeper-server/pom.xml").touch()
    for path, words in (("nothing", "no such file"), ("unbuilt", "is not built"), ("a.scn", "cannot be read as a jar"),
                        ("/usr/share/java/slf4j-api.jar", "lacks ZooKeeper's server")):
        has(call(2, "run", scenario(*CALM, "run for 1s"), "--apache", path), words)


def test_layouts_in_a_rolling_upgrade():
    """zksim's own servers are replaced one by one, so each reads what the other kind has written."""
    needs(IS_SLOW)
    add_libraries(FOLDER / "my release/lib")
    (FOLDER / "my release/lib/zookeeper-3.9.9.jar").write_bytes(JAR.read_bytes())
    source_tree("tree")
    (FOLDER / "kafka/libs").mkdir(parents=True)
    (FOLDER / "kafka/libs/zookeeper-3.8.0.jar").symlink_to(JAR)
    text = call(0, "run", scenario(*CALM, "apache my release", "at 1s configure server 2 apache=tree", "at 1s configure server 3 apache=none",
                                   "at 2s rolling-restart servers every 3s", "at 11s configure server 3 apache=kafka",
                                   "at 12s crash server 3 for 1s",
                                   "quiet from 14s", "run for 17s", "expect all guarantees", "expect sessions-lost = 0"), "--strict", "--history=up.db")
    has(text, "my release/lib/zookeeper-3.9.9.jar", "tree/zookeeper-server/target/classes", f"ran from {JAR.resolve()}")
    with sqlite3.connect(FOLDER / "up.db") as history:
        starts = history.execute("SELECT count(*) FROM observations JOIN observation_types ON code = type WHERE name = 'apache'").fetchone()
    check(starts == (6,), f"Apache's servers started {starts} times")


def test_old_releases():
    needs(IS_SLOW)
    name = scenario(*CALM, "run for 1s")
    has(call(2, "run", name, edited("older", "../version/Info.MINOR = 5")), "it is ZooKeeper 3.5.", "from 3.6.0 on")
    text = call(0, "sweep", name, edited("old", "../version/Info.MINOR = 6"), "--seeds=1..2", "-j1")
    check(text.count("its known bugs are not all named") == 1, text)


def test_unfit_hook():
    needs(IS_SLOW)
    tree = source_tree("fork") / "DataTree.class"
    tree.write_bytes(tree.read_bytes().replace(b"reportDigestMismatch", b"notifyDigestMismatch"))
    text = call(1, "run", scenario(*CALM, "run for 2s", "expect all guarantees"), "--apache=fork", "-v")
    has(text, "the hook DataTree.reportDigestMismatch", "unknown replica-agreement")
    check(re.search(r"(?m)^total-order +holds", text), text)
    has(guard(1, "a.scn", "--apache=fork", "--base", JAR), "the hook DataTree.reportDigestMismatch", ": incomplete")


def test_known_bugs():
    needs(IS_SLOW)
    bugs = ("rewritten-snapshot", "unsynced-snapshot", "unsynced-rename", "unsynced-log", "zk-1549", "zk-2354")
    sweep = ("sweep", *(f"apache/{bug}" for bug in bugs), f"--seeds=1..{volume(1, 4)}", APACHE)
    text = has(call(1, *sweep, "-j1"), *(f"known bug {bug}: " for bug in bugs))
    check("new failure" not in text, text)
    harmed, could = has(text, "No failure is new.").split("These harmed a client:")[1].split("These could harm")
    check("bug rewritten-snapshot" in harmed and "bug zk-2354" in could and "unsynced-rename" not in harmed, text)
    # Other processes run these seeds in another order.  A bug that is not accepted still fails.
    again = call(1, *sweep, "-j2", f"--set=accept={','.join(bugs[:-1])},zk-2332,zk-4643,zk-4394,zk-4712")
    check(re.findall(r"known bug ([\w-]+)|new failure", again) == ["zk-2354"], again)
    has(again, re.search(r"(?m)^digest \w+", text)[0])


@with_seed
def test_an_accepted_bug_hides_no_other(_, seed):
    """Two servers never start again, each for another reason.  Then one dies of an exception that its full disk cannot excuse."""
    needs(IS_SLOW)
    name = scenario("servers 5", "clients 1", "set snapCount 4", "set writeBack 0", "workload register rate=10/s read=0%", "at 100ms crash server 2",
                    "at 1500ms restart server 2", "when snapshot-taken by server 2 since 1500ms crash server 2 for 200ms", "at 3s crash server 1 for 100ms",
                    "when recovered by server 1 since 3s after 2ms kill server 1 for 10ms", "quiet from 5s", "run for 7s", "expect all guarantees")
    has(call(1, "sweep", name, APACHE, f"--seeds={seed}..{seed}", "-j1", "--set=accept=zk-2354"),
        "exit-without-cause [known: unsynced-snapshot]")
    name = scenario(*CALM, "at 1s disk-full server 1 for 1ms", "at 2s configure server 1 minSessionTimeout=50s", "at 2s crash server 1 for 100ms",
                    "run for 4s")
    has(call(1, "run", name, APACHE), "IllegalArgumentException", "violated server-conformance")


def test_a_wrong_tree_is_named_although_the_server_does_not_notice_it():
    """The purge removes the log with the only write that succeeded.  The others carry no digest."""
    name = scenario("servers 3", "clients 1", "set snapCount 4", "set writeBack 0",
                    f"script client 1: {', '.join(20 * ['create /a'])}", "at 3s crash server 1 for 100ms",
                    "when recovered by server 1 since 3s kill server 1 for 10ms", "quiet from 5s", "run for 7s",
                    "expect all guarantees")
    text = has(call(1, "sweep", name, APACHE, "--seeds=1..4", "-j1"), "known bug unsynced-snapshot: ")
    check("new failure" not in text and "different failure" not in text, text)


def test_an_accepted_bug_excuses_no_split_brain():
    needs(IS_SLOW)
    name = scenario("servers 3", "clients 1", "set accept replaced-container", "set containerCheck 3s",
                    "script client 1: create-container /c, create /c/a, delete /c/a, wait 1500ms,"
                    " multi delete /c + create /c kept", "at 1600ms disk-stall servers 2200ms",
                    "at 6s configure server 1 servers=1", "at 6s configure server 2 servers=2",
                    "at 6s crash server 1 server 2 for 1s", "run for 9s")
    text = has(call(1, "run", name, APACHE), "Split brain")
    check(text.count("accepted bug replaced-container") == 1, text)


def test_an_observer_may_leave_a_master_that_fails():
    needs(IS_SLOW)
    name = scenario("servers 3", "observers 2", "clients 0", "set observerMasterPort 2191", "set tickTime 300ms",
                    "at 4s crash server 1 for 1s", "at 10s pause server 2 for 3s",
                    "at 19s partition server 1 | observers for 3s", "quiet from 23s", "run for 27s",
                    "expect observed stepped-down")
    call(0, "sweep", name, APACHE, "--seeds=4..5", "-j1")


def test_two_jars():
    """The patch makes `forceSync=yes` mean no, and changes a message that is never logged."""
    needs(IS_SLOW)
    log = source_tree("patched") / "persistence/FileTxnLog.class"
    log.write_bytes(log.read_bytes().replace(b"\1\0\2no", b"\1\0\3yes").replace(b"Unable to truncate", b"Failed to truncate"))
    name = scenario("servers 1", "clients 1", "set writeBack 0", "set sessionTimeout 40s", "script client 1: create /a 1, wait 32s, create /b 1, create /c 1",
                    "at 35s kill servers for 10ms", "run for 37s")
    text = guard(1, name, "--apache=patched", "--base", JAR)
    has(text, "BROKE: ", "durable-acknowledged-writes", "FileTxnLog.<init> at FileTxnLog.java:", "with the new jar, 0 of ")
    has((FOLDER / re.search(r"its page: +(.*)", text)[1]).read_text(), "server-1")
    text = call(0, "compare", name, APACHE, "--base=patched", "--seeds=1..2", "-j1")
    has(text, "Different: ", "The base fails 2 of 2")
    result = json.loads(guard(0, name, APACHE, "--base=patched", "--no-shrink", "--format=json", runs=80))
    check([one["result"] for one in result["differences"]][:1] == ["mended"], result)
    check([one["text"] for one in result["changed_code"]["not_exercised"]] == ["FileTxnLog.truncate"], result)


def test_four_letter_words():
    needs(IS_SLOW)
    write("assert zk.server_version() >= (3, 6) and zk.command(b'isro') == 'rw' and 'whitelist' in zk.command()\n"
          "assert 'Mode' in zk.command(b'srvr'); zksim.observation('done')()",
          "servers 1", "set fourLetterWords envi,isro", "expect observed done", seconds=5)
    call(0, "run", "app.scn", APACHE)


def test_commands():
    needs(IS_SLOW)
    call(0, "shrink", "apache/holds/fuzzy-acl", APACHE, "--quick", "-j1", "-o", "small.scn")
    has((FOLDER / "small.scn").read_text(), "[known: fuzzy-acl]", f"apache   {JAR}")
    has(call(0, "why", "apache/zk-2354", APACHE, "--steps=2", "--samples=2", "-j1"), "server-conformance")
    write("zk.create('/a', ephemeral=True)")
    call(0, "try", "app.py", APACHE, "--seeds=1..1", "--copies=1", "--faults=reset", "-j1")
    has((FOLDER / "zksim-try/app.scn").read_text(), f"apache   {JAR}")
    has(call(0, "assess", scenario(*CALM, "at 2s crash leader for 1s", "run for 6s"), APACHE, "--seeds=1..1", "-j1"), "The servers are Apache's own")


run_tests(globals())
