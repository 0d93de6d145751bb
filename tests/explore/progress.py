#!/usr/bin/python3
"""tests/explore/progress.py ZKSIM: what `explore` finds and says about rules of progress."""
import os
import re
import shutil
import sys
from pathlib import Path

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "support"))
from harness import TOP, check, run_tests
from programs import FOLDER, call, has

shutil.copytree(Path(TOP, "tests/data/progress"), FOLDER, dirs_exist_ok=True)
RETRIES = "protocol retries.py; nodes 3 server; nodes 1 client; ask client: work; run for 10s; explore defaults off; " \
          "explore prompt boot,connect,close; explore timeouts 2; "


def explore(status, text, *options):
    (FOLDER / "a.scn").write_text(text.replace("; ", "\n") + "\n")
    return call(status, "explore", "a.scn", *options)


def test_a_livelock_is_a_warning_unless_fair():
    has(call(0, "explore", "duel.scn"), "warning: a livelock can break 'always requests answered within 5s'")
    call(1, "explore", "duel.scn", "--strict")
    text = has(call(1, "explore", "duel.scn", "--fair=1000", "-o", "duel.schedule"), "It ends in a livelock",
               "a loop of 8 moves begins", "the loop repeats until the end", "promised=proposer-")
    check(text.count("refused") == 2, text)
    has(call(1, "replay", "duel.schedule"), "a loop of 8 moves begins", "was never answered")


def test_fair_needs_no_rule():
    without_rule = (FOLDER / "duel.scn").read_text().partition("always")[0]
    has(explore(1, without_rule, "--fair=1000", "--prompt=boot"), "available-after-heal is violated",
        "It ends in a livelock")


def test_a_loop_that_a_new_timer_would_end_is_refused():
    call(1, "explore", "duel.scn", "--fair=1000", "-o", "duel.schedule")
    source = (FOLDER / "duel.py").read_text()
    (FOLDER / "duel.py").write_text(source.replace("= request\n", "= request\n        zksim.arm('give_up', 900)\n")
                                    + "\n    def timer_give_up(self):\n        pass\n")
    has(call(1, "replay", "duel.schedule"), "the loop is not fair")
    (FOLDER / "duel.py").write_text(source)


def test_a_loop_beside_zookeeper_needs_no_ping():
    session = "\n    def start(self):\n        zksim.zk_open(self.session)\n\n" \
              "    def session(self, news):\n        pass\n"
    (FOLDER / "recipe.py").write_text((FOLDER / "duel.py").read_text() + session)
    text = (FOLDER / "duel.scn").read_text().replace("duel.py", "recipe.py; servers 1; explore faults none")
    has(explore(0, text, "--search=states"), "warning: a livelock can break")
    has(explore(1, text, "--search=states", "--fair=1000", "-o", "recipe.schedule"), "It ends in a livelock")
    call(1, "replay", "recipe.schedule")


def test_a_trap_without_a_cycle_has_a_short_path():
    text = explore(1, "protocol polls.py; servers 1; nodes 1 worker; ask worker: work; run for 10s; "
                   "always requests answered within 2s", "--search=states", "--states=500")
    check(int(re.search(r"It takes (\d+) choice", text)[1]) < 10, text)


def test_a_loop_needs_a_move():
    call(1, "explore", "duel.scn", "--fair=1000", "-o", "duel.schedule")
    text = (FOLDER / "duel.schedule").read_text().replace("\nloop      ", "\nloop      99")
    (FOLDER / "empty.schedule").write_text(text)
    has(call(2, "replay", "empty.schedule"), "this loop has no move")


def test_final_reads():
    has(call(1, "explore", "gossip-set.scn", "-o", "set.schedule"), "The nodes still disagree")
    has(call(1, "replay", "set.schedule"), "The nodes still disagree")
    mended = call(0, "explore", "gossip-set.scn", "--without-flaws", "--defaults=off", "--timeouts=3", "--prompt=boot")
    has(mended, ": complete: ", "agree in the end on read: holds")


def test_final_reads_in_each_of_many_final_states():
    text = "protocol sequencer.py; nodes 3 replica; nodes 1 sequencer; ask replicas: append, append; " \
           "run for 5s; always replicas agree in the end on read"
    options = ("--search=states", "--defaults=off", "--prompt=boot,connect")
    has(explore(0, text, *options, "--strict"), "agree in the end on read: holds")
    has(explore(1, text, *options, "--flaw=last-order"), "The nodes still disagree")


def test_final_reads_follow_the_same_paths_with_any_number_of_workers():
    text = (FOLDER / "gossip-set.scn").read_text().replace("2 replica", "3 replica")
    schedules = set()
    for jobs in (1, 2, 3, 4):
        explore(1, text, "--search=states", "--defaults=off", "--prompt=boot", "--timeouts=2", "--no-reduction",
                f"-j{jobs}", "-o", f"{jobs}.schedule")
        schedules.add((FOLDER / f"{jobs}.schedule").read_text())
    check(len(schedules) == 1, schedules)


def test_workers_end_at_the_same_state_when_a_limit_stops_them():
    text = (FOLDER / "gossip-set.scn").read_text().replace("2 replica", "3 replica")
    sizes = set()
    for jobs in (1, 2, 4):
        output = explore(1, text, "--without-flaws", "--search=states", "--defaults=off", "--prompt=boot",
                         "--timeouts=4", "--no-reduction", "--states=20000", f"-j{jobs}")
        sizes.add(re.search(r"\d+ distinct, \d+ transitions", output)[0])
    check(len(sizes) == 1, sizes)


def test_undecided_runs_end_the_search_early():
    shutil.copy(Path(TOP, "scenarios/protocols/raft.c"), FOLDER)
    text = explore(1, "protocol raft.c; nodes 3 server; ask server 1: write 1; ask server 2: read; run for 5s; "
                   "always linearizable register", "-v")
    has(text, "if they come before the first election")
    check("is complete with" not in text, text)


def test_timers_without_a_budget_hide_no_deadlock():
    text = call(1, "explore", "locked-view-request.scn", "--search=states", "--defaults=off", "--prompt=boot",
                "--states=100000")
    check(text.count("stage=committed") == 2 and text.count("stage=leaving") == 2, text)


def test_a_refused_user_asks_again():
    rule = "always requests succeed within 2s"
    has(explore(0, RETRIES + rule), ": complete: ", "succeed within 2s: holds")
    has(explore(1, RETRIES + rule, "--flaw=refuses-for-ever"), "a request to client-1 has not succeeded")
    explore(0, RETRIES + "always requests answered within 2s", "--flaw=refuses-for-ever")


def test_only_success_is_due_under_lasting_faults():
    for fault in ("--partitions=1", "--pauses=1"):
        explore(0, RETRIES + "always requests succeed within 2s", fault)
        explore(1, RETRIES + "always requests succeed within 2s", fault, "--flaw=asks-only-first")
        explore(0, RETRIES + "always requests answered within 2s", fault, "--flaw=asks-only-first")


def test_a_counter_that_only_grows_hides_no_trap():
    has(explore(1, RETRIES + "always requests answered within 2s", "--flaw=counts-in-vain"),
        "no continuation that was tried changes that")


def test_keep_going_passes_no_rule_that_it_has_not_decided():
    rules = "always requests answered within 2s; always requests succeed within 2s"
    has(explore(1, RETRIES + rules, "--flaw=refuses-for-ever", "--keep-going"), "answered within 2s: not checked")
    has(explore(1, RETRIES + rules, "--flaw=counts-in-vain", "--keep-going"), "succeed within 2s: violated")


def test_a_deadlock_behind_a_stopped_timer_is_a_warning():
    text = RETRIES.replace("timeouts 2", "timeouts 0") + "always requests answered within 2s"
    has(explore(0, text, "--flaw=gives-up"), "can get stuck after more timers than the plan allows")
    explore(1, text, "--flaw=gives-up", "--timeouts=3")


def test_a_rule_that_only_runs_checked_is_not_complete():
    text = (FOLDER / "duel.scn").read_text().replace("2 proposer", "1 proposer")
    shown = has(explore(0, text + "always some requests succeed within 5s"),
                "within 5s: holds; only timed runs checked it")
    check("complete" not in shown.splitlines()[0], shown)


def test_a_rule_without_anything_to_check_is_not_as_expected():
    text = (FOLDER / "duel.scn").read_text() + "always answers are unique"
    has(explore(0, text, "--search=replay"), "NOT CHECKED", "'always answers are unique' had nothing to check")
    explore(1, text, "--search=replay", "--strict")


def test_a_loop_takes_each_outcome_of_a_random_choice():
    source = (FOLDER / "duel.py").read_text().replace("import zksim", "import random\nimport zksim")
    (FOLDER / "coin.py").write_text(source.replace('"promise"}', '"promise", "coin": random.randrange(2)}'))
    explore(1, (FOLDER / "duel.scn").read_text().replace("duel.py", "coin.py"), "--fair=1000", "-o", "coin.schedule")
    has((FOLDER / "coin.schedule").read_text().partition("# the loop:")[2], "draws 0", "draws 1")


def test_runs_wait_for_the_backoff_of_two_partitions():
    has(call(0, "explore", "healed-twice.scn", "--search=replay"), "ac-non-blocking  met")


def test_only_breakable_guarantees_are_named():
    text = call(0, "explore", "explore/2pc-no")
    check("ac-conformance" in text and "linearizable" not in text and "no-leak" not in text, text)


def test_help():
    short, whole = (call(0, "explore", option).count("\n  -") for option in ("--help", "--help-all"))
    check(short <= 14 and whole > 70, (short, whole))


run_tests(globals())
