#!/usr/bin/python3
"""tests/java/findings.py ZKSIM: wrong Java programs and tests are findings, and right ones are none."""
import contextlib
import functools
import json
import os
import shutil
import sqlite3
import sys
from pathlib import Path

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "support"))
from harness import TOP, ZKSIM, check, run_tests
from java import CASES, LIBRARIES, compile_java, scenario
from programs import FOLDER, call, has
from terminal import run_on_terminal

GO_ON = "mutex logs", "latch knows", "selector logs", "apache logs", "semaphore knows"
STOP_OR_SHARE = ("mutex stops", "semaphore stops", "selector stops", "apache stops", "latch logs", "reader logs",
                 "mutex apart")


def runs_of(status, *names):
    """Scenarios with the same programs share a JVM."""
    lines = call(status, "sweep", *names, "--seeds=1..1", "-j1", "--format=json").splitlines()
    return [json.loads(line) for line in lines[:len(names)]]


def on_holders(run):
    return next(row for row in run["verdicts"] + run.get("rules", []) if "inspect holders" in row.values())


@functools.cache
def holders():
    """A kind is a recipe and a reaction.  Its first copy loses its session."""
    kinds = GO_ON + STOP_OR_SHARE
    for kind in kinds:
        scenario({"2 as holder": "Holders"}, f'znode /kind "{kind}"', "inspect", "at 4s isolate holder-1 for 12s",
                 seconds=25)
        (FOLDER / "app.scn").rename(FOLDER / f"{kind}.scn")
    return dict(zip(kinds, runs_of(1, *(f"{kind}.scn" for kind in kinds))))


def ends_of_copies():
    """A report tells only of the first."""
    call(1, "run", "app.scn", "--history=app.db")
    with contextlib.closing(sqlite3.connect(FOLDER / "app.db")) as history:
        return repr(history.execute("SELECT detail FROM faults").fetchall())


def test_mistakes():
    compile_java(LIBRARIES, *CASES.glob("*.java"), *Path(TOP, "sim/plugin/java/library").glob("*.java"))
    wanted = {"assertsInAFuture": "AssertionError: nobody asks (Mistakes.java:", "throwsInAThread": "IndexOutOfBoundsException: ",
              "throwsInAWatcher": "NullPointerException: ", "throwsInACache": "IllegalStateException: listens",
              "exitsWithAnError": "Cases exits with status 3: gives up",
              "takesLocksInTwoOrders": "deadlock: main waits for other, which waits for it (Mistakes.java:"}
    cases = ["Mistakes." + name for name in [*wanted, "handlesItsException"]]
    scenario({f"{len(cases)} as app": "-Dapart Cases " + " ".join(cases)}, seconds=10)
    ends = has(ends_of_copies(), *wanted.values())
    check("expected" not in ends, "the program's handler is ignored")


def test_holders_that_go_on():
    for run in map(holders().get, GO_ON):
        check(not run["as_expected"] and on_holders(run)["verdict"] == "violated", run)


def test_holders_that_stop_or_share():
    scenario({"2 as locks": "TwoLocks"}, "inspect", seconds=25)
    runs = [*map(holders().get, STOP_OR_SHARE), *runs_of(0, "app.scn")]
    for run in runs:
        check(run["as_expected"] and on_holders(run)["verdict"] == "holds", run)
    check(sum(on_holders(run)["checked"] for run in runs) == 34, [on_holders(run) for run in runs])


def test_work_and_watches_that_must_last():
    def judged(status, poller, watcher, **others):
        watchers = {"watcher": watcher, **others}
        scenario({name: "Recurring " + kind for name, kind in {"poller": poller, **watchers}.items()},
                 "inspect without connection-errors", *(f"usually {name} copies=1 watches=2" for name in watchers),
                 "at 3s lose-answer poller-1 read", "at 3s expire watcher-1", seconds=35)
        return call(status, "run", "app.scn")

    has(judged(1, "schedules", "watchesOnce"), "inspect watches is violated", "No instance ever ran the recurring line",
        "loses a thread or a task to")
    judged(0, "backsOff", "caches", two="losesAnotherSession")
    scenario({"app": "Recurring fights"}, "inspect", "usually app runs copies=1", "at 2s reset app-1 | servers",
             seconds=600)
    has(" ".join(call(1, "run", "app.scn").split()), "endless loop", "create ephemeral", "then ended the run")


def test_client_addresses():
    scenario({"app": "Follower"}, "set clientAddresses 1", "at 3s crash server-1", "expect znode /after-the-crash exists")
    call(0, "run", "app.scn", "--history=app.db")
    with contextlib.closing(sqlite3.connect(FOLDER / "app.db")) as history:
        words = [row[0] for row in history.execute("SELECT observation FROM v_observations")]
    check(words.count("call-queued") == words.count("call-dequeued") > 1, "a call waits for ever")


def try_tests(status, *words):
    return call(status, "try", "--junit", "--seeds=1..2", "-j1", "-cp", "classes:" + LIBRARIES, *words)


def test_junit():
    harmless = ["-Dzookeeper.forceSync=no", "-Dzookeeper.sasl.client=false", "-Dzookeeper.tickTime=1"]
    has(try_tests(0, *harmless, "PropertiesTest#ttlEnds", "PropertiesTest#wrongPortRefuses", "ServersTest"),
        "6 tests passed in 3 runs", "No faults were tried", "2 runs, 0 not as expected",
        "test servers in extendedTypesEnabled=true (it also holds for the servers without it)\n")
    has(try_tests(2, "OlderTests#isSkipped"), "JUnit has run no test")
    wanted = {"OlderTests#passes ServersTest#restartKeepsTheData OlderTests#fails": "fails(OlderTests) fails with AssertionError: expected:<1> but was:<2>",
              "OlderTests#hangs": "probably hangs (OlderTests.java:", "OlderTests#exits": "a test calls System.exit(0) (OlderTests.java:"}
    scenario({f"tests{number}": "--junit " + tests for number, tests in enumerate(wanted)}, "program as found java -cp outer:" + LIBRARIES + " --junit",
             class_path=LIBRARIES, seconds=30)
    compile_java(LIBRARIES, CASES / "OuterTest.java", into="outer")
    has(ends_of_copies(), *wanted.values(), "AssertionFailedError: inside (OuterTest.java:")


def test_properties_of_test_servers():
    scenario({"tests": "-Dznode.container.maxPerMinute=5000 --junit PropertiesTest#ttlEnds"},
             "set extendedTypesEnabled 1", class_path=LIBRARIES)
    has(call(2, "run", "app.scn"), "in znode.container.checkIntervalMs=1 (add `set containerCheck 10ms`), "
        "znode.container.maxPerMinute (not simulated); that may be why a test is still running",
        "had tried to read or change the members of a test cluster (PropertiesTest.java:")
    has(try_tests(0, "-Dzookeeper.skipACL=yes", "-Dzookeeper.snapCount=many", "-Dzookeeper.maxBatchSize=7",
                  "--with=set batchSize 8", "PropertiesTest#wrongPortRefuses"),
        "servers in zookeeper.maxBatchSize=7 (batchSize is 8 for all servers; run such tests apart), "
        "zookeeper.snapCount=many (expected a number")
    has((FOLDER / "zksim-try/tests.scn").read_text(encoding="utf-8"), "set      skipACL 1")


def test_causes_without_a_report():
    compile_java(LIBRARIES, CASES / "Recurring.java")
    scenario({"app": "Recurring watchesOnce"}, "inspect", "usually app copies=1 watches=2",
             "at 3s expire app-1", seconds=35)
    has(call(1, "run", "app.scn", ZKSIM_DIAGNOSIS="quick"), "Cause: expire app-1")


def test_a_retry_among_housekeeping():
    """Curator follows /zookeeper/config by itself, and sends the second create only when it has a connection again."""
    compile_java(LIBRARIES, CASES / "OrderTest.java")
    point = 'point "OrderTest.java:19 create" lose-answer on tests-1 visit 1'
    scenario({"tests": "--junit OrderTest"}, "inspect", point, class_path=LIBRARIES)
    diagram = call(1, "run", "app.scn").partition("   seconds")[2].partition("\n\n")[0]
    check(diagram.count("[OrderTest.java:19") == diagram.count("/orders/o- ") == 2, diagram)
    check("/zookeeper/config" not in diagram and "children o-" in diagram, diagram)


def test_a_finding_names_the_line_of_the_program() -> None:
    compile_java(LIBRARIES, CASES / "Background.java")
    scenario({"app": "Background", "old": "Background old"}, "inspect", "usually app copies=1 ephemerals=1",
             "usually old copies=1 watches=1", "at 3s expire clients", seconds=50)
    has(call(1, "run", "app.scn"), "app-1 made /up at Background.java:13,",
        "It tried to read it again at Background.java:21, and got SESSIONEXPIRED")


def test_the_cause_of_a_rare_failure() -> None:
    """The shrunk scenario has its fault at a fixed time, at which few other seeds send that create."""
    compile_java(LIBRARIES, CASES / "OrderTest.java")
    shutil.copy(CASES / "OrderTest.java", FOLDER)  # its source lines are wider than the screen
    said = call(1, "try", "--junit", "-j1", "-cp", "classes:" + LIBRARIES, "--faults=lose-answer", "OrderTest")
    has(said, "Cause: lose-answer tests-1", "from there on", "The last steps of tests-1")
    check("/zookeeper/config" not in said and "Untested" not in said, said)
    diagram = said.partition("   seconds")[2].partition("\n\n")[0]
    check(diagram.count("[OrderTest.java:19: client") == diagram.count("/orders/o- ") == 2, diagram)
    check(max(map(len, diagram.splitlines())) <= 100, diagram)


def test_both_lines_fit_a_small_terminal() -> None:
    compile_java(LIBRARIES, CASES / "OrderTest.java")
    command = [ZKSIM, "try", "--junit", "-j1", "-cp", "classes:" + LIBRARIES, "--faults=lose-answer", "OrderTest"]
    status, shown = run_on_terminal(command, FOLDER, 80)
    diagram = shown.partition("   seconds")[2].partition("\n\n")[0]
    check(status == 1 and diagram.count("[OrderTest.java:19") == diagram.count("/orders/o- ") == 2, shown)


run_tests(globals())
