#!/usr/bin/python3
"""tests/cli/screens.py ZKSIM: run and try tell a failure once, and their answers fit a terminal."""
import os
import pathlib
import re
import subprocess
import sys
import tempfile

sys.path.append(os.path.join(os.path.dirname(__file__), "../support"))
from harness import TOP, ZKSIM, check, run_tests

SCRATCH = tempfile.TemporaryDirectory()
HERE = pathlib.Path(SCRATCH.name)
NO_FSYNC = "set forceSync no\nworkload register\nat 3s kill servers for 1s\nrun for 7s\n"
(HERE / "lost.scn").write_text(NO_FSYNC)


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
    in_order(screen("run questions/change-while-disconnected", 0, 15), "--verbose shows each step")


def test_failure():
    for width in 100, 80:
        text = screen("run lost.scn", 1, 40, width)
        in_order(text, "lacks a write", "Cause: the setting forceSync", "~ cause: kill", "Also violated:",
                 "Remedy: Set forceSync to yes", "NOT as")
        check(text.count("is violated") == 1 and text.count("total-order") == 1, text)
    output([ZKSIM, *re.search(r"Next.*\n  zksim (.*)", text)[1].split()], 1)
    check((HERE / "run.html").exists(), "the next command writes no page")


def test_pipe():
    text, whole = output([ZKSIM, "run", "lost.scn"], 1), output([ZKSIM, "run", "lost.scn", "--verbose"], 1)
    check("forceSync" in "".join(text.splitlines()[:3]), text)
    check(text.count("is violated:\n") == whole.count("is violated:\n") > 1, whole)
    check(text.splitlines()[-2:] == whole.splitlines()[-2:], text)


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


def test_verbose_keeps_the_causes():
    in_order(screen("run lost.scn -v", 1, 400, 200), "Cause: the setting forceSync", "Cause: kill")


def test_one_rerun_blames_only_a_lone_flaw():
    (HERE / "flaw.scn").write_text("clients 2\nflaw notify-after-reply\nworkload watch rate=100/s\nrun for 2s\n")
    for more in ([], ["--set=syncLimit=6"], ["--release=3.8.0"]):
        text = output([ZKSIM, "run", "flaw.scn", "--seed=2", *more], 1)
        check(("Without it, this seed" in text) == (not more), text)


def test_causes_are_told_whole():
    (HERE / "wiped.scn").write_text("servers 1\nclients 1\nworkload counter rate=10/s\nat 2s clock-jump server 1 2s\n"
                                    "at 3s crash server 1 for 1s\nat 3500ms wipe-disk server 1\nrun for 8s\n"
                                    "expect writes-succeeded > 0 from 6s\nexpect all guarantees\n")
    in_order(screen("run wiped.scn", 1, 45), "none had a connection", "beginning with: client-1", "Cause: wipe-disk",
             "Not shown to matter: clock-jump", "Advice: Keep the data on persistent")
    (HERE / "capped.scn").write_text("servers 1\nclients 1\nset maxSessionTimeout 4s\nset sessionTimeout 30s\n"
                                     "at 2s pause client 1 for 8s\nrun for 14s\nexpect sessions-lost = 0\n")
    in_order(screen("run capped.scn", 1, 40), "maxSessionTimeout 4s (by default: 20 ticks)",
             "Remedy: Remove the setting maxSessionTimeout")


def test_a_remedy_cures_the_run():
    for lines, names in (("set sessionTimeout 60s\nat 2s pause client 1 for 45s\nexpect sessions-lost = 0",
                          ["maxSessionTimeout"]),
                         ("at 2s pause leader for 12s\nexpect leaders = 1", ["syncLimit"])):
        (HERE / "cure.scn").write_text(f"clients 1\n{lines}\nrun for 60s\n")
        pairs = re.findall(r"(\w+) to (\w+)", re.search("Remedy: Set .*", screen("run cure.scn", 1, 40))[0])
        check([name for name, _ in pairs] == names, pairs)
        output([ZKSIM, "run", "cure.scn", *(f"--set={name}={value}" for name, value in pairs)], 0)


def test_no_remedy_hides_or_moves_the_harm():
    for lines, advice in (
            ("at 2s isolate client 1\nexpect sessions-lost = 0", "Repair that part of the network"),
            ("at 2s isolate client 1 for 12s\nexpect client 1 is connected at 13s", "Repair that part of the network"),
            ("set syncLimit 2\nat 11s kill leader\nexpect leaders = 1", ""),
            ("at 2s pause leader for 12s\nexpect leaders = 1\nexpect server 2 becomes leader", "Shorten the pauses"),
            ("at 2s kill client 1\nexpect sessions-lost = 0", "The session of a dead client")):
        (HERE / "cut.scn").write_text(f"clients 1\nrun for 18s\n{lines}\n")
        text = screen("run cut.scn", 1, 40)
        check("Remedy" not in text and f"Advice: {advice}" in text, text)


def test_advice_for_a_script():
    for script, advice in (('get /a, at 5s set /a x\nexpect znode /a has "z"', "Write with the version"),
                           ("create /b/c => ok", "Handle NONODE")):
        (HERE / "script.scn").write_text("clients 2\nscript client 2: at 4s set /a y\n"
                                         f"script client 1: create /a, {script}\nrun for 6s\n")
        in_order(screen("run script.scn", 1, 40), f"Advice: {advice}")


def test_a_cause_is_the_fault_of_its_line():
    in_order(screen("run incidents/two-empty-disks", 0, 45), "Cause: wipe-disk", "~ cause: wipe-disk")


def test_a_wait_hides_no_split_brain():
    (HERE / "grow.scn").write_text("clients 1\nworkload register rate=5/s\nat 0s configure server 1 servers=1\n"
                                   "at 0s kill server 2 server 3 for 9s\nat 12s configure server 1 servers=1,2,3\n"
                                   "at 12s crash server 1 for 1s\nrun for 30s\n")
    in_order(screen("run grow.scn", 1, 40), "quorum-available is violated", "Split brain", "one voter at a time")


def test_a_script_learns_why_it_lost_its_connection():
    (HERE / "large.scn").write_text(f"set jute.maxbuffer 1024\nscript client 1: create /a {'x' * 1200} => ok\n"
                                    "run for 3s\n")
    in_order(screen("run large.scn", 1, 40), "bytes, and jute.maxbuffer is 1024", "Set jute.maxbuffer to 1048575")


def test_the_jar_gets_reruns():
    (HERE / "jar.scn").write_text("clients 1\nset tickTime 200ms\nat 2s pause leader for 2s\nrun for 6s\n"
                                  "expect leaders = 1\n")
    jar = "--apache /usr/share/java/zookeeper.jar"
    in_order(screen(f"run jar.scn {jar}", 1, 40), "Cause: the setting tickTime", "Cause: pause", "tickTime to 2000")
    in_order(screen(f"run apache/zk-2332 {jar}", 1, 40), "No release from 3.9.3 on has", "zk-2332")


def test_a_deadlock_shows_the_znodes():
    (HERE / "twice.py").write_text("import os\nfrom kazoo.client import KazooClient\n"
                                   "zk = KazooClient(os.environ['ZKSIM_HOSTS'])\nzk.start()\n"
                                   "zk.Lock('/l').acquire()\nzk.Lock('/l').acquire()\n")
    text = screen("try twice.py --copies 1 --seeds 1..1 -j 1", 1, 40)
    in_order(text, "deadlock", "Advice: Change the wait")
    in_order(output([ZKSIM, "run", "zksim-try/twice-calm.scn"], 1), "The znodes at", "It watches a znode of its own")


def test_a_target_is_named_once():
    (HERE / "answer.scn").write_text("clients 1\nscript client 1: at 2s create /a => ok\n"
                                     "at 1s lose-answer client-1 create\nrun for 6s\n")
    in_order(screen("run answer.scn", 1, 40), "lose-answer client-1 create ~")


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


def test_release():
    text = screen("run apache/rewritten-snapshot --release 3.8.0", 1, 40)
    in_order(text, "release 3.8.0", "lacks a write", "needs rewritten-snapshot", "seconds",
             "Remedy: No release fixes rewritten-snapshot", "note:")
    check("flaws:" not in text, text)


def test_try():
    (HERE / "fails.py").write_text("assert False, 'on purpose'\n")
    text = screen("try fails.py --copies 1 --seeds 1..1 -j 1", 1, 25)
    in_order(text, "on purpose (fails.py:1)", "Next", "Its page is")
    check(text.count("is violated") == 1 and "epoch" not in text, text)
    in_order(output([ZKSIM, *"try fails.py --copies 1 --seeds 1..1 -j 1".split()], 1), "To reproduce it: zksim run")
    program = f"{TOP}/scenarios/programs/counter_fixed.py"
    text = screen(f"try '{program}' --copies 1 --seeds 1..1 --faults reset -j 1", 0, 15)
    check("nothing failed" in text.split("\n\n")[-1], text)


run_tests(globals())
