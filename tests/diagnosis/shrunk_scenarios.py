#!/usr/bin/python3
"""tests/diagnosis/shrunk_scenarios.py ZKSIM: their titles are true, and a schedule is not taken for a scenario."""
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "support"))
from harness import check, run_tests
from programs import FOLDER, call, has


def shrink(text):
    """Returns the title of the result, and what its run prints."""
    (FOLDER / "a.scn").write_text(text + "\nrun for 8s\n")
    call(0, "shrink", "a.scn", "-j1", "-o", "small.scn")
    return (FOLDER / "small.scn").read_text().partition("\n")[0], call(0, "run", "small.scn")


def test_path_and_value():
    title, screen = shrink('clients 2\nscript client 2: at 5s get /a => "1"')
    has(title, 'client-2: at 5s get /a got NONODE instead of "1".')
    has(screen, title.removeprefix("title").strip())


def test_a_value_that_looks_like_a_comment():
    title, screen = shrink('clients 1\nscript client 1: create /a "x # y", get /a => "1"')
    has(screen, title.removeprefix("title").strip())
    has(title, r'"x \x23 y" instead of "1".')


def test_a_schedule_is_for_replay():
    (FOLDER / "my.schedule").write_text("zksim schedule 1\nseed 1\nfrom boot\nscenario\n| run for 1s\nmoves\n")
    for command in "run", "sweep", "shrink", "why", "assess", "serve", "throughput", "compare my.schedule":
        text = call(2, *command.split(), "my.schedule")
        has(text, "my.schedule:1: this is a schedule, not a scenario; a schedule is for `zksim replay my.schedule`")
        check(text.count("\n") == 1, (command, text))


run_tests(globals())
