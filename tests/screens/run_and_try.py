#!/usr/bin/python3
"""tests/screens/run_and_try.py ZKSIM: run and try tell a failure once, and their answers fit a terminal.

Whole screens are in tests/data/screens.  `make golden` renews them.
"""
import difflib
import functools
import os
import pathlib
import re
import subprocess
import sys
import tempfile

sys.path.append(os.path.join(os.path.dirname(__file__), "../support"))
from harness import TOP, ZKSIM, check, run_tests

del os.environ["ZKSIM_DIAGNOSIS"]
SCRATCH = tempfile.TemporaryDirectory()
HERE = pathlib.Path(SCRATCH.name)
NO_FSYNC = "set forceSync no\nworkload register\nat 3s kill servers for 1s\nrun for 7s\n"
(HERE / "lost.scn").write_text(NO_FSYNC)
(HERE / "large.scn").write_text(f"set jute.maxbuffer 1024\nscript client 1: create /a {'x' * 1200} => ok\n"
                                "run for 3s\n")


def output(words, status):
    done = subprocess.run(words, cwd=HERE, env={**os.environ, "NO_COLOR": "1"}, stdin=subprocess.DEVNULL,
                          capture_output=True, text=True, check=False)
    check(done.returncode == status, f"{words}: status {done.returncode}\n{done.stdout}{done.stderr}")
    return done.stdout


def screen(line, status, most, width=100):
    """Returns the text, once it is known to fit.  Only commands and paths may be too wide."""
    text = output(["script", "-qec", f"stty cols {width}; '{ZKSIM}' {line} 2> /dev/null", "/dev/null"], status)
    check(len(text.splitlines()) <= most, text)
    check(all(len(row) <= width or "zksim " in row or ".scn" in row for row in text.splitlines()), text)
    return text


def in_order(text, *parts):
    check(re.search(".*".join(map(re.escape, parts)), " ".join(text.split())), f"{parts} are not in:\n{text}")


def test_pass():
    text = screen("run questions/rolling-restart", 0, 15)
    in_order(text, "sessions-lost = 0 met", "had nothing to check", "as expected")
    check("longest outage" not in text, text)
    in_order(screen("run deposed-leader", 0, 15), "longest outage", "syncLimit")
    in_order(screen("run questions/change-while-disconnected", 0, 15), "on a terminal, -v adds the transcript")


def test_whole_screens():
    """The first line of each file is its command, which may name a scenario of tests/data/diagnosis."""
    for scenario in pathlib.Path(TOP, "tests/data/diagnosis").glob("*.scn"):
        (HERE / scenario.name).write_text(scenario.read_text())
    differences = []
    for path in sorted(pathlib.Path(TOP, "tests/data/screens").glob("*.txt")):
        old = path.read_text().splitlines()
        line, status = re.fullmatch(r"\$ zksim (.*)  # status (\d)", old[0]).groups()
        text = (output([ZKSIM, *line.split()[:-2]], int(status)) if line.endswith("| cat") else
                screen(line, int(status), 45))
        new = [old[0], *(row.rstrip() for row in text.replace(f"{TOP}/", "").splitlines())]
        if os.environ.get("ZKSIM_REWRITE"):
            path.write_text("\n".join(new) + "\n")
        else:
            differences += difflib.unified_diff(old, new, path.name, lineterm="")
    check(not differences, "\n".join(differences))


def test_nothing_to_check_is_said():
    (HERE / "idle.scn").write_text("run for 1s\nexpect mutual-exclusion\n")
    in_order(screen("run idle.scn", 0, 15), "mutual-exclusion unknown it had nothing to check (not exercised)")
    text = output([ZKSIM, "run", "idle.scn"], 0)
    check(text.count("expectation") == 1 and "not exercised" in text, text)


def test_a_missed_bound_is_no_violated_guarantee():
    (HERE / "slow.scn").write_text("workload register\nat 2s crash leader\nrun for 5s\nexpect write-outage < 1ms\n")
    text = screen("sweep slow.scn --seeds 1 -j1 --diagnosis none", 1, 45)
    check("guarantees hold" in text and "guarantee is violated" not in text, text)


@functools.cache
def search_with_early_sync():
    (HERE / "early.scn").write_text("servers 5\nclients 2\nscript client 1 at 1: create /a old, wait 4s, set /a new\n"
                                    "script client 2 at 2: wait 5s, sync /a, get /a\nrun for 30s\nexpect fresh-reads\n"
                                    "at 3s partition server 2 client 2 | rest for 4s\n")
    return screen("explore early.scn --partitions 1 --steps 20000000 -j1", 1, 45)


def test_nothing_is_lost_without_a_fault():
    text = search_with_early_sync()
    in_order(text, "COMMIT", "(not delivered)", "The path has no fault")
    check("(lost)" not in text and "|x" not in text, text)


def test_only_a_fault_that_hits_a_message_loses_it():
    hits = "at 4500ms isolate client 1", "at 4500ms partition server 3 | rest", "at 5000010us crash server 3"
    for fault in (*hits, "at 1s crash server 1 for 1s", "at 4500ms crash server 1", "at 4500ms pause server 3",
                  "at 4500ms partition server 1 | rest", "at 4500ms partition server 1 | server 3", "at 4500ms heal"):
        word = "(lost)" if fault in hits else "(not delivered)"
        (HERE / "end.scn").write_text(f"servers 3\nclients 1\n{fault}\nrun for 5000020us\n"
                                      "script client 1 at 3: at 4s create /a, at 5s set /a 1\n")
        screen("run end.scn --record messages --history end.db", 0, 45)
        text = screen("show end.db --from 5s", 0, 45)
        check(word in next(line for line in text.splitlines() if "setData" in line), text)


def test_votes_and_datagrams_are_lost_only_if_dropped():
    echo = (f"protocol {TOP}/scenarios/protocols/echo.c\nnodes 1 server\nnodes 1 client\n"
            "datagrams loss=0% duplicate=0% reorder=0%\nask clients every 2ms: echo a")
    for lines, seed, status, is_dropped in (("servers 3\nnetwork wan\nrun for 100ms", 1, 1, False),
                                            ("servers 5\nrun for 900ms", 1, 0, True),
                                            (f"{echo}\nnetwork wan\nrun for 100ms", 1, 0, False),
                                            (f"{echo.replace('loss=0%', 'loss=30%')}\nrun for 3s", 2, 0, True)):
        (HERE / "end.scn").write_text(f"{lines}\n")
        screen(f"run end.scn --seed {seed} --record messages --history end.db", status, 45)
        text = output([ZKSIM, "show", "end.db", "--pings", "--until", "100ms"], 0)
        check(("(lost)" in text, "(not delivered)" in text) == (is_dropped, not is_dropped), text)


def test_an_early_sync_is_shown():
    in_order(search_with_early_sync(), "sync /a: too early to cover the write", "getData /a", "The sync began before")


def test_the_sync_of_a_workload_is_shown():
    (HERE / "letter.scn").write_text("servers 5\nclients 4\nworkload letterbox variant=sync\nexpect fresh-reads\n"
                                     "at 3s partition leader any follower client 2 | rest for 15s\nrun for 40s\n")
    text = screen("run letter.scn --seed 13 --diagnosis none", 1, 45)
    check("sync /letterbox" in text and "too early" not in text, text)


def test_a_failed_search_names_the_ignored_faults():
    in_order(search_with_early_sync(), "ignores the scenario's fault lines")


def test_a_sweep_explains_its_overlapping_columns():
    (HERE / "some.scn").write_text("script client 1: create /a\nrun for 2s\n")
    (HERE / "none.scn").write_text("run for 2s\n")
    for names in ["some.scn"], ["some.scn", "none.scn"]:
        text = output([ZKSIM, "sweep", *names, "--seeds", "1", "-j1"], 0)
        check(("'holds' includes" in text) == (len(names) == 2), text)


def test_the_columns_of_labs_align():
    rows = [row for row in screen("lab list", 0, 20).splitlines() if re.match(r"lab | +\d", row)]
    check(len(rows) > 12 and len({row.rindex(" ") for row in rows}) == 1, rows)


def test_failure():
    for width in 100, 80:
        text = screen("run lost.scn", 1, 40, width)
    output([ZKSIM, *re.search(r"Next.*\n  zksim (.*)", text)[1].split()], 1)
    check((HERE / "run.html").exists(), "the next command writes no page")


def test_other_failures_and_warnings_stay():
    name = "a-long-name-" * 6 + ".scn"
    (HERE / name).write_text(NO_FSYNC + "at 1s restart server 1\nexpect disconnections = 0\n")
    text = screen(f"run {name}", 1, 50, 80)
    for part in ("disconnections = 0 is violated:", "lacks a write", "warning:", f"zksim run {name} --seed 1 --report"):
        check(part in text, text)


def test_the_unexpected_violation_is_told():
    (HERE / "bound.scn").write_text(NO_FSYNC + "expect violated durable-acknowledged-writes\n"
                                    "expect write-outage < 1s\n")
    text = screen("run bound.scn --report r.html", 1, 45)
    in_order(text, "write-outage < 1s is violated", "lacks a write", "open the report: r.html")
    check("--report" not in text, text)
    in_order(screen("sweep bound.scn --seeds 1 -j1", 1, 45), "write-outage < 1s is violated", "lacks a write")


def test_a_known_bug_names_its_fix():
    in_order(screen("run apache/zk-2332 --apache /usr/share/java/zookeeper.jar", 1, 40),
             "No release from 3.9.3 on has", "zk-2332")


def test_a_deadlock_shows_the_znodes():
    (HERE / "twice.py").write_text("import os\nfrom kazoo.client import KazooClient\n"
                                   "zk = KazooClient(os.environ['ZKSIM_HOSTS'])\nzk.start()\n"
                                   "zk.Lock('/l').acquire()\nzk.Lock('/l').acquire()\n")
    text = screen("try twice.py --copies 1 --seeds 1..1 -j 1", 1, 40)
    in_order(text, "deadlock")
    in_order(output([ZKSIM, "run", "zksim-try/twice-calm.scn"], 1), "The znodes at", "It watches a znode of its own")


def test_exit_has_its_words():
    (HERE / "exit.scn").write_text(f"clients 1\nscript client 1: create /m {'x' * 9000}\n"
                                   "at 3s configure server 1 jute.maxbuffer=2048\nat 4s crash server 1 for 1s\n"
                                   "run for 7s\nexpect server 1 is follower\nexpect all guarantees\n")
    in_order(screen("run exit.scn --apache /usr/share/java/zookeeper.jar", 1, 40),
             "~ cause: configure jute.maxbuffer", "Unreasonable length")


def test_race():
    (HERE / "race.py").write_text("import os, time\nfrom kazoo.client import KazooClient\n"
                                  "zk = KazooClient(os.environ['ZKSIM_HOSTS'])\nzk.start()\nzk.ensure_path('/a')\n"
                                  "me = os.environ['ZKSIM_NODE'].encode()\nzk.set('/a', me)\ntime.sleep(2)\n"
                                  "assert zk.get('/a')[0] == me\n")
    text = screen("try race.py --seeds 1..1 -j 1", 1, 40)
    check("may race" in text and "--znode" not in text and text.count("setData /a") == 2, text)


def test_slow_synchronisation_is_told_once():
    (HERE / "zoo.cfg").write_text("tickTime=500\ninitLimit=10\nsyncLimit=5\ndataDir=/data\nclientPort=2181\n"
                                  + "".join(f"server.{i}=zk{i}:2888:3888\n" for i in (1, 2, 3)))
    text = " ".join(screen("assess zoo.cfg --set dataSize=2GB --seeds 1..1 -j 1", 1, 40).split())
    check(text.count("initLimit is too short in") == 1 and "also too short in" in text, text)
    check("did not reach its end" in text and "quorum-available" not in text, text)


def test_try():
    (HERE / "fails.py").write_text("assert False, 'on purpose'\n")
    text = screen("try fails.py --copies 1 --seeds 1..1 -j 1", 1, 25)
    in_order(text, "on purpose (fails.py:1)", "To reproduce it", "Its page is")
    check(text.count("is violated") == 1 and "epoch" not in text, text)
    in_order(output([ZKSIM, *"try fails.py --copies 1 --seeds 1..1 -j 1".split()], 1), "To reproduce it: zksim run")
    program = f"{TOP}/scenarios/programs/counter_fixed.py"
    text = screen(f"try '{program}' --copies 1 --seeds 1..1 --faults reset -j 1", 0, 15)
    check("nothing failed" in text.split("\n\n")[-1], text)


run_tests(globals())
