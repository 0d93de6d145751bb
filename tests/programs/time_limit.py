#!/usr/bin/python3
"""tests/programs/time_limit.py ZKSIM: --time ends runs that would take hours, names them, and leaves no process."""
import contextlib
import json
import os
import sys
from pathlib import Path

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "support"))
from harness import ZKSIM, check, run_tests, wait_until
from programs import FOLDER, call, has, write
from server_jar import JAR
from shards import answer

UNFINISHED = "unfinished when the time was over: "
BUSY = "clients 5\nworkload register rate=100/s\n"
os.environ["TMPDIR"] = str(FOLDER)  # marks the processes of this test


def others():
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if bytes(FOLDER) in (process / "environ").read_bytes() + bytes((process / "cwd").readlink()):
                yield process


@contextlib.contextmanager
def no_process_stays():
    yield
    wait_until(lambda: not list(others()), "all processes have ended")


def with_enough_time(attempt, option="--time"):
    """A slow machine may need longer until the endless run has begun."""
    return next(found for seconds in (0.3, 1, 3, 10, 30, 100) if (found := attempt(f"{option}={seconds}s")))


def cut_text(status, wanted, *words):
    return with_enough_time(lambda time: UNFINISHED + wanted in (text := call(status, *words, time)) and text)


def sweep(*words):
    text = call(0, "sweep", *words, "--format=json")
    (FOLDER / "sweep.json").write_text(text[:text.rindex("}\n") + 2])
    return [json.loads(line) for line in (FOLDER / "sweep.json").read_text().splitlines()]


def test_a_sweep_finishes_the_first_run_of_each_scenario():
    for name in "a.scn", "b.scn":
        (FOLDER / name).write_text(BUSY + "run for choose 3s|24h\n")  # seed 1 draws the first, and seed 2 the second
    for words in ("-j1",), ("-j3",), ("-j1", "--seeds=1..50"), ("-j3", "--seeds=1..50"):
        *runs, summary = with_enough_time(
            lambda time, words=words: "unfinished" in (lines := sweep("a.scn", "b.scn", *words, time))[-1] and lines)
        check([run["scenario"] for run in runs if run["seed"] == 1] == ["a.scn", "b.scn"], summary)
        check(summary["unfinished"][0] == {"scenario": "a.scn", "seed": 2} and summary["runs"] == len(runs), summary)
        check(summary["complete"] == (len(words) == 1), summary)
        has(call(0 if summary["complete"] else 1, "merge", "sweep.json"), UNFINISHED + "a.scn seed 2")
    cut_text(0, "a.scn seed 2\n", "sweep", "a.scn", "-j1")


def test_a_search_cuts_even_its_first_run():
    (FOLDER / "long.scn").write_text(BUSY + "run for 24h\n")
    text = cut_text(1, "seed 7, without", "explore", "long.scn", f"--apache={JAR}", "--crashes=1", "--seed=7")
    check("as expected" not in has(text, "incomplete, after 0 runs"), text)
    write("while True: zk.exists('/')", seconds=86400)
    found = with_enough_time(
        lambda time: (last := answer("explore", "app.scn", time, "--shard=1/1"))["unfinished"] and last)
    check(found["unfinished"] == [{"seed": 1, "lines": ""}] and found["end_reason"] == "time", found)
    (FOLDER / "shard.json").write_text(json.dumps(found))
    has(call(1, "merge", "shard.json"), "shard 1/1 ended early")


def test_a_fault_makes_a_run_endless():
    write("""
        try: zk.exists('/')
        except Exception:
            while True: time.sleep(0.0001); sum(range(100000))""", "quiet from 12s", seconds=100)
    cut_text(1, 'seed 1, point "', "explore", "app.scn", "--lost-answers=1", "--lost-requests=1", "-j2")
    text = cut_text(0, 'seed 1, point "', "try", "app.py", "--copies=1", "--faults=lose-answer", "-j1")
    has(text, "0 not as expected")


def test_drawn_names_its_seeds():
    def summary(time):
        lines = call(0, "drawn", "-j2", "--states=2000", "--format=json", time).splitlines()
        return json.loads([line for line in lines if line.startswith("{")][-1])
    found = with_enough_time(lambda time: (last := summary(time))["unfinished_seeds"] and last)
    cut = found["unfinished_seeds"]
    check(len(set(cut)) == len(cut) and all(1 < seed <= found["seeds"] + len(cut) for seed in cut), found)


def test_guard_does_not_pass_a_run_that_may_hang():
    guard = ("guard", "a.scn", "-j1", "--memory=8GiB")
    (FOLDER / "a.scn").write_text(BUSY + "run for choose 3s|24h\n")
    found = with_enough_time(
        lambda cpu: (last := answer(*guard, cpu, "--shard=1/1", "--base", ZKSIM)).get("unfinished") and last, "--cpu")
    check(found["result"] == "incomplete" and found["unfinished"] == [{"scenario": "a.scn", "seed": 2}], found)
    (FOLDER / "shard.json").write_text(json.dumps(found))
    check(answer("merge", "shard.json")["unfinished"] == found["unfinished"], "the merge has lost it")
    has(call(1, *guard, "--time=1ms", "--seed=2"), UNFINISHED + "a.scn seed 2, which may hang", "checked nothing")


run_tests(globals(), no_process_stays)
