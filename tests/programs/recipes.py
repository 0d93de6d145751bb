#!/usr/bin/python3
"""tests/programs/recipes.py ZKSIM: chaos, shrink and why on the programs in scenarios/programs."""
import contextlib
import importlib.metadata
import importlib.util
import json
import os
import re
import sqlite3
import subprocess
import sys
from pathlib import Path

sys.path.append(os.path.join(os.path.dirname(__file__), "../support"))
from harness import SCRATCH, TOP, ZKSIM, check, needs, run_tests, volume, with_seed, zksim

if not all(map(importlib.util.find_spec, ("kazoo", "greenlet"))):
    print("SKIPPED: programs need python3-kazoo and python3-greenlet")
    sys.exit()

FOLDER = Path(SCRATCH.name)
PROGRAMS = Path(TOP, "scenarios/programs")
BREAK = "reset|lose-|expire|crash server|kill server|partition|one-way"
# What each failure says, and what its shrunk faults must match.
FAULTS = {
    "counter-twice": ("counted twice", r"lose-answer \S+ (write|setData)"),
    "plain-queue": ("a job was lost", r"lose-answer \S+ (write|delete)"),
    "locking-queue": ("a job is stuck", r"lose-answer \S+ (write|create)"),
    "try-lock": ("left its znode behind", r"lose-request \S+ (write|delete)"),
    "expired-holder": ("too-many-holders", "expire|partition|one-way"),
    "barrier-hangs": ("which kazoo dropped", BREAK),
    "double-barrier-hangs": ("which kazoo dropped", BREAK),
    "read-write-lock": ("every other copy waits", "^$"),
}
CORRECT = ["lock-holder", "semaphore-holders", "watches", "tree-cache", "counter-fixed"]
IS_KAZOO_2_8 = importlib.metadata.version("kazoo").startswith("2.8.")
if not IS_KAZOO_2_8:
    del FAULTS["read-write-lock"]
    CORRECT.append("read-write-lock")
CONNECTS = "import os, socket, time, uuid\nfrom kazoo.client import KazooClient\nzk = KazooClient(os.environ['ZKSIM_HOSTS'])\nzk.start()\n"


def sweep(scenario, seeds, *options):
    done = subprocess.run([ZKSIM, "sweep", scenario, "--seeds", f"1..{seeds}", "--format", "json", *options],
                          cwd=TOP, capture_output=True, text=True, check=False)
    check(done.returncode in (0, 1), done.stderr)
    return sorted((run for run in map(json.loads, done.stdout.splitlines()) if "seed" in run), key=lambda run: run["seed"])


def findings(run):
    return [str(verdict["finding"]) for verdict in run["verdicts"] if verdict["verdict"] == "violated"]


def faults_of(text):
    return re.findall("^at .*", text, re.M)


def write(*lines, program=""):
    (FOLDER / "app.py").write_text(CONNECTS + program)
    (FOLDER / "app.scn").write_text("\n".join(lines) + "\nexpect all guarantees\n")
    return str(FOLDER / "app.scn")


def check_shrinking(name, seed, effort=1, is_quick=True):
    """Chaos finds the failure with this seed, and shrink finds its cause.  Returns the small scenario."""
    failure, cause = FAULTS[name]
    options = [f"--effort={volume(effort, 100)}"] + ["--quick"] * (is_quick and os.environ.get("ZKSIM_SLOW") != "2")
    small = zksim("shrink", "programs/" + name, "--seed", seed, "-j1", *options)
    faults = faults_of(small)
    check(failure in small and len(faults) <= 3 and re.search(cause, "".join(faults)), small)
    check(small.split("\n")[0] == (PROGRAMS / f"{name}.scn").read_text().split("\n")[0], "the title stays")
    return small


@with_seed
def test_counter_twice(_, seed):
    """The whole of shrink, which also makes the failure show with most seeds."""
    small = check_shrinking("counter-twice", seed, effort=2, is_quick=False)
    check(re.search("^run for +[1-4]s", small, re.M), small)


@with_seed
def test_plain_queue(_, seed):
    check_shrinking("plain-queue", seed)


@with_seed
def test_locking_queue(_, seed):
    check_shrinking("locking-queue", seed, effort=2)


@with_seed
def test_try_lock(_, seed):
    """The seed is one that shrinks quickly with kazoo 2.8."""
    check_shrinking("try-lock", seed, effort=1 if IS_KAZOO_2_8 else 20, is_quick=IS_KAZOO_2_8)


@with_seed
def test_expired_holder(_, seed):
    check_shrinking("expired-holder", seed)


@with_seed
def test_barrier_hangs(_, seed):
    check_shrinking("barrier-hangs", seed)


@with_seed
def test_double_barrier_hangs(_, seed):
    check_shrinking("double-barrier-hangs", seed, effort=2)


@with_seed
def test_deadlock_needs_no_fault(_, seed):
    """With some seeds, a little effort leaves a fault."""
    needs("read-write-lock" in FAULTS, "kazoo 2.8")
    check_shrinking("read-write-lock", seed, effort=2)


def test_correct_programs_hold_and_repeat():
    seeds = volume(2, 200)
    for name in CORRECT:
        runs = sweep("programs/" + name, seeds, "-j1")
        failed = {run["seed"]: findings(run) for run in runs if not run["as_expected"]}
        check(len(runs) == seeds and not failed, f"{name}: {failed}")
        again = sweep("programs/" + name, seeds, "-j2")
        check([run["digest"] for run in runs] == [run["digest"] for run in again], f"{name}: other digests at -j2")


def test_programs_are_clients_and_no_servers():
    for target, count in ("clients", 2), ("client 2", 1), ("servers", 3):
        text = zksim("run", write("program 2 app.py", f"at 2s crash {target}", "run for 3s", program="time.sleep(9)"), "--strict")
        check(f" {count} crash" in text, f"{target}: {text}")


def test_chaos_keeps_to_its_kinds():
    history = str(FOLDER / "kinds.db")
    zksim("run", write("program 2 app.py", "chaos kinds=lose-request 1s..9s", "run for 9s", program="time.sleep(9)"), "--history", history)
    with contextlib.closing(sqlite3.connect(history)) as database:
        kinds = database.execute("SELECT DISTINCT name FROM faults JOIN fault_kinds ON faults.kind = fault_kinds.code").fetchall()
    check(kinds == [("lose-request",)], kinds)


def test_shrink_keeps_the_line_and_the_copies():
    """Without the fault, the second assertion fails.  Without the second copy, the first one does."""
    program = """zk.create("/" + socket.gethostname(), ephemeral=True)
time.sleep(13)
assert len(zk.get_children("/")) == 3, uuid.uuid4()
assert False, uuid.uuid4()
"""
    small = zksim("shrink", write("program 2 app.py", "at 1500ms crash app-2", "run for 15s", program=program), "-j1", "--effort", "1")
    check("(AssertionError: # (app.py:7))" in small and len(faults_of(small)) == 1 and re.search("program +2", small), small)


@with_seed
def test_why_dates_a_hang_by_its_cause(_, seed):
    """The copy decides at 4 s, and the deadlock is reported many seconds later.  Otherwise it raises an exception."""
    program = """import random, threading
time.sleep(4)
assert random.random() < 0.2
with (lock := threading.Lock()), lock:
    pass
"""
    scenario = write("program 1 app.py", "run for 20s", program=program)
    run = subprocess.run([ZKSIM, "run", scenario, "--seed", seed], capture_output=True, text=True, check=False)
    check("deadlock" in run.stdout, run.stdout)
    text = zksim("why", scenario, "--seed", seed, "--steps", "4", "--samples", "6", "-j1")
    step = re.search(r"to 100% between ([\d.]+) s and ([\d.]+) s", text)
    check(step and 2.5 < float(step[1]) < 5 and 4 < float(step[2]) < 6.5, text)


run_tests(globals())
