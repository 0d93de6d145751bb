#!/usr/bin/python3
"""tests/screens/pipe_and_terminal.py ZKSIM: a pipe gets a terminal's lines, in the same order, and the details.

Only a terminal says how to get those, and they repeat nothing.
"""
import os
import re
import subprocess
import sys
from pathlib import Path

sys.path.append(os.path.join(os.path.dirname(__file__), "../support"))
from harness import TOP, ZKSIM, check, run_tests
from programs import FOLDER, call, has, write
from terminal import run_on_terminal

LOSS = "servers 1\nclients 1\nset forceSync no\nworkload sequential rate=20/s\nat 2s kill all\n" \
       "at 2100ms restart all\nrun for 5s\nexpect all guarantees\n"
(FOLDER / "loss.scn").write_text(LOSS)
AHEAD = Path(TOP, "scenarios/explore/session-read-ahead.scn").read_text()
# These count the time of the machine, or show progress.
TIMED = re.compile(r".* per second\n|\r.*?\x1b\[K|\d+(?= CPU s)|(?<=guard FAILED in )\d+|(?<=guard passed in )\d+")
HINT = re.compile(r"; on a terminal, -v adds the table|^on a terminal, -v adds the transcript.*\n", re.MULTILINE)

# A pipe has these at another place, under the labels that scripts read.
MOVED = re.compile(r"(?m)^(?:Next: \S*zksim|HTML report:) (.*)\n|^The search brought it about .*\n((?:point .*\n)+)")


def check_once(text):
    """Several violations may have the same sentence, or have a line of their own that needs the same neighbour."""
    check("on a terminal" not in text, text)
    own = re.sub(r"(?m)( is violated:\n).*\n|^  .*(:\n|\n  Majorities ).*\n|^  (allowed:|seen:|and \d+ more ).*\n",
                 r"\1", text)
    facts = [" ".join(line.split()) for line in own.splitlines()]
    rows = re.compile(r"[\d.]+ [s|~[]|seconds ")  # of pictures
    facts = [fact for fact in facts if len(fact.split()) > 4 and not rows.match(fact)]
    repeated = {fact for fact in facts if facts.count(fact) > 1}
    check(not repeated, f"{repeated} are repeated in:\n{text}")
    check(len(re.findall(r"\d+ guarantees had nothing to check", text)) <= 1, text)


def both(*words, **variables):
    """Returns what the pipe has got.  The terminal is so wide that it wraps nothing."""
    status, shown = run_on_terminal([ZKSIM, *words], FOLDER, columns=2000, NO_COLOR="1", **variables)
    screen, pipe = (TIMED.sub("", text) for text in (shown, call(status, *words, **variables)))
    check_once(pipe)
    screen = HINT.sub("", screen)
    for moved in MOVED.finditer(screen):
        check(pipe.count(moved[1] + "\n" if moved[1] else moved[2]) == 1, f"{moved[0]} is not once in:\n{pipe}")
        screen = screen if moved[0] in pipe else screen.replace(moved[0], "")
    rest = iter(pipe.splitlines())
    for line in screen.splitlines():
        check(line in rest, f"{words}: the pipe lacks '{line}' at its place:\n{screen}\n{pipe}")
    check(len(pipe) > len(screen), pipe)
    return pipe


def in_order(text, *parts):
    check(re.search(".*".join(map(re.escape, parts)), text, re.DOTALL), f"{parts} are not in:\n{text}")


def test_the_library():
    library = Path(TOP, "scenarios")
    paths = [path for folder in (".", "recipes", "incidents") for path in sorted(library.glob(f"{folder}/*.scn"))
             if re.search(r"(?m)^expect +violated", path.read_text())]
    check(len(paths) >= 40, paths)
    for path in paths[:40]:
        text = both("run", str(path))
        in_order(text, "\nexpectation ", " is violated:\n", "\nNext", "\nguarantee  ", "\ndigest ")
        told = re.search(r"(?m)^.* is violated:\n", text)[0]
        check(text.count(f"\n{told}") == 1, text)


def test_the_order_of_a_run():
    text = both("run", "loss.scn", "--diagnosis=quick", "--history=loss.db")
    in_order(text, "all guarantees  MISSED", " is violated:\n", "   seconds  ", "\nCause: ", "\nRemedy: ", "\nNext",
             " is violated:\n", "\nguarantee  ", "\nNOT as expected: violated ", "\ndigest ")
    check(text.count("as expected") == 1, text)
    has(both("check", "loss.db"), "   seconds  ")


def test_causes_leave_room_for_the_evidence():
    (FOLDER / "wiped.scn").write_text(
        "title Wiped\nclients 2\nworkload register rate=10/s\nscript client 1: create /a => ok\n"
        "at 2s slow-cpu server 1 150% for 1s\nat 4s crash server 3 for 8s\nat 5s wipe-disk server 1 server 2 for 1s\n"
        "run for 25s\nexpect durable-acknowledged-writes\nexpect watch-before-state\nexpect znode /a exists\n")
    in_order(both("run", "wiped.scn", "--diagnosis=quick"), "   seconds  ", "setData /register", "cause: wipe-disk")


def test_a_miss_keeps_its_direction():
    """Without the pause, there is a child too many instead of one too few."""
    (FOLDER / "none.scn").write_text(
        "clients 1\nscript client 1 retried: create /lock, at 3s create /lock/ex ephemeral sequential\n"
        "at 2.5s lose-answer client 1 create\nat 6s pause leader for 12s\nrun for 30s\n"
        "expect znode /lock has 1 children\n")
    text = call(1, "run", "none.scn", "--diagnosis=quick")
    has(text, " and 0 children")
    gone, expired = re.search(r"with its session at (\S+) s\. \S+ expired the session at (\S+) s", text).groups()
    check(float(gone) - float(expired) < 1, f"a former leader's expiry has deleted nothing:\n{text}")
    call(0, "shrink", "none.scn", "-j1", "-o", "small.scn")
    has(call(0, "run", "small.scn"), " and 0 children")


def test_real_code_that_fails_in_half_of_the_seeds():
    """Its expected failure is cheap enough for a diagnosis."""
    write("states = []; zk.add_listener(states.append); time.sleep(3); assert not states or random.random() < 0.4",
          "at 2s reset app-1 | servers", "expect violated no-crash", seconds=5)
    seed = next(seed for seed in map(str, range(1, 20))
                if subprocess.run([ZKSIM, "run", "app.scn", "--seed", seed], cwd=FOLDER, capture_output=True,
                                  check=False).returncode == 0)
    has(call(0, "run", "app.scn", "--seed", seed, "--diagnosis=complete"), "\nCause: reset ")
    write("states = []; zk.add_listener(states.append); time.sleep(3); assert not states",
          "at 2s reset app-1 | servers", "expect violated no-crash", seconds=5)
    has(call(0, "run", "app.scn", ZKSIM_DIAGNOSIS="quick"), "\nCause: reset ")


def test_an_uncaught_error_is_no_call_of_exit():
    for source, end in (("zk.create('/a')", "app-1 ends with an uncaught connection error"),
                        ("try: zk.create('/a')\nexcept Exception: sys.exit(1)", "app-1 exits on purpose")):
        write(source, "inspect without connection-errors exits", "at 0s lose-answer app-1 create", seconds=2)
        has(call(0, "run", "app.scn"), end)
    write("zk.exists('/a') or zk.create('/a')", "inspect without connection-errors", "at 0s lose-answer app-1 create")
    restarted = FOLDER / "app.scn"
    restarted.write_text(restarted.read_text().replace("program 1 ", "program 1 ZKSIM_RESTART=always "))
    has(call(0, "run", "app.scn"), "uncaught connection error\n", "exits on purpose: calls exit(0)")


def test_a_pass():
    has(both("run", "questions/change-while-disconnected"), "\nguarantee  ")
    both("sweep", "loss.scn", "--set=forceSync=yes", "--seeds=1", "-j1")
    both("explore", "explore/counter")


def test_an_outage_is_given_once():
    for words, count in (([], 1), (["-v"], 3)):
        text = call(0, "run", "questions/rolling-restart", *words)
        check(len(re.findall("longest outage|writes stopped|without a serving quorum", text)) == count, text)
        check_once(text)


def test_details_add_only_what_the_story_lacks():
    story, _, details = both("run", "loss.scn").partition("\nNext")
    notes = re.findall(r"\[(.{20,})\]", story)
    told = "".join(re.findall(r"(?m)^More evidence.*\n(?:.+\n)+", details))
    check(notes and not any(f": {note}\n" in told for note in notes), story + details)
    write("raise ValueError('unknown option')")
    text = both("try", "app.py", "--copies=1", "--seeds=1", "-j1")
    check(re.search(r"1\. no-crash: ValueError.*\n +in 1 run, such as: zksim run ", text), f"scripts read it: {text}")
    text = both("guard", "loss.scn", "-j1", "--output=once")
    check(all(text.count(part) == 1 for part in ("BROKE: ", "What ran", "1 of 1 scenario")), text)
    write("zk.exists('/')")
    both("try", "app.py", "--copies=1", "--seeds=1", "--faults=reset", "-j1")


def test_shared_evidence_stands_once():
    text = both("run", "loss.scn", "--seed=2")
    has(text, "\n  (more evidence above)\n")


def test_advice_follows_the_kind_of_failure():
    for source, advice in (("raise ValueError('unknown option deadlock_retries')", "It may lack a znode"),
                           ("raise ValueError('NoNode, KeyError: Python ends abruptly')", "It may lack a znode"),
                           ("zk.get('/deadlock')", "If a znode has to exist"),
                           ("zk.Lock('/l').acquire(); zk.Lock('/l').acquire()", "If it waits for another program")):
        write(source)
        has(call(1, "try", "app.py", "--copies=1", "--seeds=1", "-j1", "--diagnosis=none"), advice)


def test_sweep():
    in_order(both("sweep", "loss.scn", "--seeds=1..2", "-j1"), "FAILED loss.scn seed 2", "all guarantees  MISSED",
             " is violated:\n", "   seconds  ", " different failure", "\nguarantee  ", "2 not as expected")


def test_explore_and_replay():
    (FOLDER / "ahead.scn").write_text(re.sub(r"(?m)^expect .*", "expect all guarantees", AHEAD))
    text = both("explore", "ahead.scn", "-o", "found.schedule")
    in_order(text, "\nexpectation ", " is violated:\n", "   seconds  ", "The path has no fault", "\nNext",
             " are unknown: ", "\nNOT AS EXPECTED: ")
    check(text.count("the search stopped at the first violation") == 1, text)
    has(both("replay", "found.schedule"), "   seconds  ")
    text = call(1, "explore", "ahead.scn", "--states", "2")
    check(text.count("not complete: the search reached its limit of states") == 1, text)
    has(call(0, "explore", "explore/lock-naive"), "The path has these faults: reset")


def test_an_undecided_search_has_no_two_empty_lines():
    (FOLDER / "start.scn").write_text(
        "servers 3\nclients 1\nscript client 1 retried: write /a 1\n"
        "explore start settle\nexplore start crash server-1\nrun for 10s\nexpect server 1 is down\n")
    shown = run_on_terminal([ZKSIM, "explore", "start.scn", "-j1", "--steps=3000000"], FOLDER, NO_COLOR="1")[1]
    check("runs are undecided" in shown and "\n\n\n" not in shown, shown)


def test_explore_names_what_was_asked_for():
    (FOLDER / "asked.scn").write_text(Path(TOP, "scenarios/explore/counter.scn").read_text() + "expect atomic-multi\n")
    names = "fifo-client-order,read-your-writes,total-order,integrity,session-uniqueness,agreement"
    for words, line in ((["asked.scn"], r"guarantees hold:.* atomic-multi .*and \d+ more"),
                        (["asked.scn", "--states=5"], "atomic-multi +unknown"),
                        (["explore/counter", "--guarantee", names],
                         r"guarantees hold: .* session-uniqueness(.|\n)*asked for, but not checked: agreement")):
        shown = run_on_terminal([ZKSIM, "explore", *words], FOLDER, columns=0, NO_COLOR="1")[1]
        check(re.search(line, shown), shown)


def test_real_code():
    write("zk.set('/', b'')", "quiet from 3s", "expect violated no-crash", seconds=5)  # That spares the diagnosis.
    in_order(both("explore", "app.scn", "--lost-answers=1", "-j1", ZKSIM_DIAGNOSIS="quick"), "no-crash is violated:\n",
             "\nNext", "\nguarantee  ", "lose-answer on app-1", "\ndigest ")
    text = both("explore", "app.scn", "--lost-answers=1", "-j1", "-o", "found.scn", ZKSIM_DIAGNOSIS="quick")
    has(text, "\nTo repeat the first: zksim run found.scn")
    write("assert False, 'on purpose'")
    in_order(both("try", "app.py", "--copies=1", "--seeds=1", "-j1"), "no-crash is violated:\n",
             "\nTo reproduce it:", "\nIts page is ", "\nNOT as expected")


def test_sweep_names_what_was_asked_for():
    (FOLDER / "asked.scn").write_text("clients 1\nworkload register\nrun for 1s\nexpect total-order\n")
    shown = run_on_terminal([ZKSIM, "sweep", "asked.scn", "--seeds=1", "-j1"], FOLDER, columns=0, NO_COLOR="1")[1]
    check("asked for: total-order holds" in shown, shown)


def test_regression_shows_no_met_expectation():
    shown = both("sweep", "recipes/split-brain", "--regression", "--seeds=1", "-j1")
    check("FAILED" in shown and " met" not in shown, shown)


def test_guard_begins_with_what_was_asked_for():
    (FOLDER / "named.scn").write_text(LOSS + "expect total-order\n")
    in_order(both("guard", "named.scn", "-j1", "--output=named"), "BROKE: ", "\nexpectation ", "\ntotal-order ",
             " is violated:\n")


def test_guard_tells_the_violation_that_it_diagnoses():
    text = both("guard", "power-failure", "--flaw=ack-before-fsync", "--only=scenarios", "-j1", "--output=power")
    in_order(text, "BROKE: durable-server-state\n\ndurable-server-state is violated:\n",
             "\nCause: the flaw ack-before-fsync", "\nAlso violated: durable-acknowledged-writes")
    check("Reruns for" not in text, text)


def test_guard():
    text = both("guard", "loss.scn", "-j1", "--output=found")
    in_order(text, "BROKE: ", " is violated:\n", "   seconds  ", "\nits page: ", "\nrepeat it: ", "\nguard FAILED")
    check(text.count("A leader was established while") == 1, text)


run_tests(globals())
