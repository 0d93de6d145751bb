#!/usr/bin/python3
"""tests/programs/settling.py ZKSIM: how long the runs of `zksim try` last, and what it says meanwhile."""
import os
import re
import shlex
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "support"))
from harness import ZKSIM, check, run_tests
from programs import FOLDER, call, has, write

# After a lost session, it runs one statement before it registers again, and one afterwards.
MEMBER = """
    lost = threading.Event()
    zk.add_listener(lambda state: lost.set() if state == "LOST" else None)
    while True:
        try:
            was_lost = lost.is_set()
            lost.clear()
            if was_lost: %s
            zk.exists("/member") or zk.create("/member", ephemeral=True)
            if was_lost: %s
            lost.wait(2)
        except Exception as error:
            assert not isinstance(error, AssertionError), error
            time.sleep(1)
"""


def tried(status: int, *options: str) -> str:
    return call(status, "try", "app.py", "--copies=1", "-j1", *options)


def simulated(text: str) -> int:
    return int(re.findall(r"not as expected, (\d+) s simulated", text)[-1])


def length_of(scenario: str) -> int:
    return int(re.findall(r"run +for (\d+)s", (FOLDER / scenario).read_text())[0])


def test_run_ends_once_it_has_settled() -> None:
    write(MEMBER % ("pass", "pass"))
    text = has(tried(0, "--seeds=2..2", "--faults=reset"), "ephemerals", "nothing failed")
    check(30 < simulated(text) < length_of("zksim-try/app.scn"), text)


def test_run_with_a_fault_point_may_end_before_its_quiet_phase() -> None:
    """The exit shows whether that run is made, or repeated, to its end.  Nothing lets zksim foresee it."""
    write("try: zk.exists('/')\nexcept Exception: [time.sleep(1) for _ in range(65)], os._exit(3)\nsignal.pause()")
    has(tried(0, "--seeds=2..2", "--faults=lose-answer"), "nothing failed")
    has(tried(1, "--seeds=2..2", "--faults=lose-answer", "--with=set endWhenSettled 0"), "fails at a fault point")


def test_run_does_not_end_before_a_timer_that_a_fault_has_started() -> None:
    for seconds in 26, 60:
        write(f"try: zk.exists('/')\nexcept Exception: threading.Timer({seconds}, os._exit, [3]).start()\n"
              "signal.pause()")
        has(tried(1, "--seeds=1..1", "--faults=lose-answer", "--diagnosis=none"), "fails at a fault point", "status 3")


def test_some_runs_stay_whole() -> None:
    write(MEMBER % ("pass", "pass"))
    for options in (["--seeds=1..1"], ["--seeds=2..2", "--with=run for 70s"],
                    ["--seeds=2..2", "--with=set endWhenSettled 0"], ["--seeds=2..2", "--with=at 1s crash server 1"]):
        check(simulated(tried(0, "--faults=reset", *options)) == length_of("zksim-try/app.scn"), options)


def test_written_scenario_runs_to_its_end() -> None:
    write(MEMBER % ("pass", "pass"), "inspect", "at 2s reset clients | servers", "quiet from 3s",
          "set endWhenSettled 1s", seconds=60)
    has(call(0, "run", "app.scn"), "60.000 s simulated", "endWhenSettled has no effect")


def test_slow_repair_is_not_blamed() -> None:
    write(MEMBER % ("time.sleep(30)", "pass"))
    has(tried(0, "--seeds=2..2", "--faults=expire"), "nothing failed")


def test_run_goes_on_until_it_has_settled() -> None:
    """The sleep outlasts the scenario, and only a longer run shows what follows it."""
    write(MEMBER % ("pass", "time.sleep(100); assert False, 'woke up'"))
    for options, scenario in ((["--faults=expire"], "app-point-"),
                              (["--with=chaos kinds=reset 0s..30s", "--with=at 9s expire app-1"], "app-longer-")):
        text = has(tried(1, "--seeds=2..2", *options), "woke up")
        command = re.findall(rf"zksim (run zksim-try/{scenario}.*)", text)
        check(command, text)
        has(call(1, *shlex.split(command[0])), "woke up")


def test_run_does_not_go_on_after_all_copies_have_finished() -> None:
    write("for _ in range(30): zk.retry(zk.exists, '/'), time.sleep(1)")
    text = has(tried(0, "--seeds=1..12", "--faults=isolate,expire"), "nothing failed")
    check(simulated(text) <= 12 * length_of("zksim-try/app.scn") and "for longer" not in text, text)


def test_no_longer_run_is_advised_where_try_gives_up() -> None:
    write("zk.retry(zk.set, '/', b''); time.sleep(8)")
    text = call(0, "try", "ZKSIM_RESTART=always", "app.py", "--copies=1", "-j1", "--seeds=2..2", "--faults=reset")
    has(text, "as expected: nothing failed", "keeps ending with status 0")
    check(not re.search("NOT CHECKED|for longer|after an error", text), text)
    write("time.sleep(1)\ntry: zk.exists('/')\nexcept Exception: zk.Lock('/k').acquire(); zk.Lock('/k').acquire()\n"
          "signal.pause()")
    text = has(tried(1, "--seeds=1..1", "--faults=lose-answer", "--diagnosis=none"), "the run had already failed")
    check("for longer" not in text, text)


def test_length_of_the_user_stays() -> None:
    write(MEMBER % ("pass", "time.sleep(100); assert False, 'woke up'"))
    check(simulated(tried(0, "--seeds=2..2", "--faults=expire", "--with=run for 70s")) == 70, "it has gone on")


def test_pipe_gets_a_line_after_each_phase() -> None:
    write("zk.retry(zk.exists, '/')")
    done = subprocess.run([ZKSIM, "try", "app.py", "--copies=1", "--seeds=1..2", "--faults=lose-answer", "-j1"],
                          cwd=FOLDER, capture_output=True, text=True, check=False)
    check(re.fullmatch(r"1 run without faults: no finding so far\n\d+ runs with fault points: no finding so far\n"
                       r"2 runs under chaos: no finding so far\n", done.stderr), done.stderr)


def test_endless_loop_is_told_at_once_and_slowed_down_sooner() -> None:
    write("while True: zk.retry(zk.set, '/', b'')")
    text = has(tried(0, "--seeds=1..1", "--faults=reset"), "runs without faults")
    check(text.startswith("warning: app.py:2 asks ZooKeeper again") and text.count("warning: app.py:2") == 1, text)
    has((FOLDER / "zksim-try/app.scn").read_text(), "ZKSIM_LOOPS=")
    check(int(re.findall(r"(\d+) operations", text)[-1]) < 1000, text)


run_tests(globals())
