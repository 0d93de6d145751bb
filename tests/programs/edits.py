#!/usr/bin/python3
"""tests/programs/edits.py ZKSIM: comments and blank lines in a program change no result of its scenarios."""
import json
import os
import random
import re
import shutil
import subprocess
import sys
from pathlib import Path

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "support"))
from harness import TOP, ZKSIM, check, run_tests, volume
from java import CASES, CURATOR, compile_java, scenario
from programs import FOLDER, call, has, write

APP = FOLDER / "app.py"
LOSE = "at 3s lose-answer app-1 read"
READ = "zk.retry(zk.exists, '/')"
# Alike calls are neighbours, so that one added line gives a call the number of another.
POLLER = f"""
def poll():
    while True: zk.exists('/'); time.sleep(4)
{READ}
try: poll()
except Exception: threading.Event().wait()"""
WRONG_IN_A_HANDLER = f"""
try:
    {READ}
    zk.exists('/')
except Exception:
    {READ}
    zk.exists('/')
    {READ}"""
RIGHT = f"""
def tell(): print('works')
{READ}
while True:
    {READ}
    {READ}
    tell()
    tell(); time.sleep(5)"""


def result(path, seed=1):
    """The status, the number of events, what is violated, and the gaps."""
    done = subprocess.run([ZKSIM, "run", path, f"--seed={seed}", "--strict", "--format=json", "--history=app.db"],
                          cwd=FOLDER, capture_output=True, text=True, check=False)
    check(done.returncode < 2, done.stdout + done.stderr)
    run = json.loads(done.stdout)
    violated = [rule["rule"] for rule in run["rules"] if rule["verdict"] == "violated"]
    return done.returncode, run["events"], violated, run["outcome"]["gaps"]


def drawn_edit(source, seed, comment="# a comment"):
    """The seed 0 moves all by one line."""
    lines, chance = source.split("\n"), random.Random(seed)
    for _ in range(chance.randint(2, len(lines)) if seed else 1):
        lines.insert(chance.randrange(len(lines)) if seed else 0, chance.choice(["", comment]))
    return "\n".join(lines)


def survives_edits(program, runs, edits=1):
    """Returns the results.  A run is a scenario and a seed."""
    source, before = program.read_text(), [result(*run) for run in runs]
    for seed in range(volume(edits, 12)):
        program.write_text(drawn_edit(source, seed))
        for run, wanted in zip(runs, before):
            found = result(*run)
            check(found == wanted, f"{run}, edit {seed}: {found} is not {wanted}\n{program.read_text()}")
    return before


def tried(status, source):
    shutil.rmtree(FOLDER / "zksim-try", ignore_errors=True)
    write(source)
    call(status, "try", "app.py", "--copies=1", "--faults=lose-answer", "--seeds=1..3", "-j1", "--diagnosis=none")
    paths = sorted(path for path in FOLDER.glob("zksim-try/*.scn") if path.stem != "app-calm")
    results = survives_edits(APP, [(path, 2 if path.stem == "app-points" else 1) for path in paths], edits=2)
    return {path.stem: found[0] for path, found in zip(paths, results)}


def test_work_that_stops():
    statuses = tried(1, POLLER)
    check(statuses["app-point-1"] == 1 and statuses["app-shrunk"] == 0, statuses)


def test_a_point_that_only_a_fault_leads_to():
    check(tried(1, WRONG_IN_A_HANDLER)["app-point-1"] == 1, "it passes")


def test_a_right_program():
    statuses = tried(0, RIGHT)
    check(statuses == {"app": 0, "app-points": 0}, statuses)


def test_scenarios_of_earlier_releases():
    old = Path(shutil.copytree(Path(TOP, "tests/compat/samples/programs"), FOLDER / "old"))
    survives_edits(old / "routine.py", [(old / "tried-1.3/routine-point-1.scn", 1)])
    survives_edits(old / "counter.py", [(old / "tried-1.2/counter-points.scn", 3)])
    (old / "told.scn").write_text("""program 1 told.py
        program 1 as next ZKSIM_AFTER=told told.py
        inspect without ephemerals
        usually told guards "told.py:16, from told.py:22" times=120 within=2s
        at 5s expire told-1
        run for 40s""")
    check(survives_edits(old / "told.py", [(old / "told.scn", 1)])[0][2] == ["inspect holders"], "no former holder")


def test_written_figures_stay_and_histories_have_the_new_lines():
    for status, within in (1, "10s"), (0, "10min"):
        write(POLLER, "inspect", f'usually app reads "app.py:9 exists" within={within}', LOSE, seconds=40)
        check(result("app.scn")[0] == status, within)
        APP.unlink()
        call(status, "check", "app.db")


def test_a_line_that_is_gone_or_ambiguous_is_a_gap():
    for line in 'writes "app.py:5 setData"', 'reads "app.py:3 exists" times=8 every=5s':
        write(RIGHT, "inspect", f"usually app {line} within=10s", LOSE, seconds=40)
        status, _, violated, gaps = result("app.scn")
        check((status, violated, len(gaps)) == (1, [], 1), (line, gaps))


def test_a_branch_that_is_not_taken_is_no_edit():
    """The seeds take different branches, and the scenario knows only the second."""
    for first in READ, "zk.retry(zk.get_children, '/')":
        write(f"""
            if random.random() >= .5:
                for _ in range(13): {first}; time.sleep(2)
                threading.Event().wait()
            while True: {READ}; time.sleep(2)""", "inspect", "usually app runs copies=1",
              'usually app reads "app.py:5 exists" copies=1 fixed=1 times=35 every=2s within=10s', LOSE, seconds=70)
        call(0, "sweep", "app.scn", "--seeds=1..4", "--strict", "-j1")


def test_a_rare_branch_that_try_took_is_no_edit():
    write("drawn = random.random(); assert False, f'<<{drawn}>>'", "inspect")
    drawn = re.search(r"<<([\d.]+)>>", call(1, "run", "app.scn", "--seed=40"))[1]
    write(f"""
        drawn = random.random()
        while drawn == {drawn}: {READ}; time.sleep(4)
        while True: zk.retry(zk.get_children, '/'); time.sleep(4)""")
    call(0, "try", "app.py", "--copies=1", "--faults=pause", "--seeds=40", "-j1")
    has((FOLDER / "zksim-try/app.scn").read_text(), "app.py:3 exists")
    call(0, "run", "zksim-try/app.scn", "--seed=2", "--strict")


def test_an_edit_is_seen_although_seeds_differ():
    write("# new\nif random.random() >= .5: zk.get_children('/')" + POLLER, "inspect", "usually app runs copies=1",
          'usually app reads "app.py:4 exists" copies=1 fixed=1 times=17 every=4s within=12s', LOSE, seconds=70)
    has(call(1, "run", "app.scn"), "inspect progress is violated")


def test_a_random_path_is_no_edit():
    write("""
        import uuid; lock = zk.Lock('/locks/' + uuid.uuid4().hex)
        while True:
            try:
                with lock: time.sleep(.5)
            except Exception: pass
            time.sleep(2)""")
    call(0, "try", "app.py", "--copies=1", "--faults=pause", "--seeds=2..3", "-j1", "--strict")


def test_java():
    source = (CASES / "Recurring.java").read_text()
    site = f"Recurring.java:{source[:source.index('checkExists')].count(chr(10)) + 1} exists"
    (FOLDER / "Recurring.java").write_text(drawn_edit(drawn_edit(source, 0, "//"), 1, "//"))
    compile_java(CURATOR, "Recurring.java")
    scenario({"app": "Recurring schedules"}, "inspect without connection-errors",
             f'usually app reads "{site}" copies=1 fixed=1 times=70 every=1s within=10s',
             f'point "{site}" lose-answer on app-1 visit 3', seconds=35)
    found = result("app.scn")
    check(found[2:] == (["inspect progress"], []), found)


run_tests(globals())
