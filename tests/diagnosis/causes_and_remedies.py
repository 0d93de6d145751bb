#!/usr/bin/python3
"""tests/diagnosis/causes_and_remedies.py ZKSIM: those of known failures, in each format and with each effort."""
import html
import json
import os
import re
import shlex
import subprocess
import sys
from pathlib import Path

sys.path.append(os.path.join(os.path.dirname(__file__), "../support"))
from harness import SCRATCH, TOP, ZKSIM, check, run_tests, zksim
from terminal import run_on_terminal

del os.environ["ZKSIM_DIAGNOSIS"]


def known(name):
    return f"{TOP}/tests/data/diagnosis/{name}.scn"


def written(*lines):
    Path(SCRATCH.name, "s.scn").write_text("\n".join(lines))
    return f"{SCRATCH.name}/s.scn"


def run(*words):
    done = subprocess.run([ZKSIM, "run", *words], cwd=SCRATCH.name, capture_output=True, text=True, check=False)
    check(done.returncode in (0, 1), done.stderr)
    return done.stdout


def diagnose(*words):
    return json.loads(run(*words, "--format=json"))["diagnosis"]


def diagnose_briefly(path):
    """A sweep spends a fifth of the effort of a single run, so it reaches its limit sooner."""
    done = subprocess.run([ZKSIM, "sweep", path, "--seeds=1", "--format=json"], cwd=SCRATCH.name, capture_output=True,
                          text=True, check=False)
    check(done.returncode == 1, done.stderr)
    return json.loads(done.stdout.splitlines()[-1])["diagnosis"]


def having(found, result):
    """Lines by their numbers, and settings and flaws by their names."""
    return [factor["line"] or factor["text"].split()[0] for factor in found["factors"] if factor["result"] == result]


def test_causes():
    for name, causes, dismissed, later in (("three-crashes", [5, 6, 7], [], []), ("three-alone", [5, 6, 7, 8], [], []),
                                           ("far-quorum", [7], [], []), ("lagging-read", [6], [], []),
                                           ("later-cause", ["forceSync", 6], [], [7, 8]),
                                           ("idle-flaw", [5], ["notify-after-reply", 4], [])):
        found = diagnose(known(name))
        seen = [having(found, result) for result in ("cause", "dismissed", "later")]
        check(seen == [causes, dismissed, later], found)
        check("remedy" not in found and not found["needs_no_fault"], found)
    check({factor["enough"] for factor in diagnose(known("three-crashes"))["factors"]} == {2}, "not any two")


def test_no_part_of_a_cause_is_lost():
    """Without two of the latencies, many seeds still fail, but only one of the first ten."""
    for name, causes in (("three-latencies", {7, 8, 9}), ("four-stalls", {"forget-watches", 8, 9})):
        found = diagnose(known(name), "--diagnosis=complete")
        check(set(having(found, "cause")) >= causes, found)


def test_drift_is_a_cause():
    found = diagnose(written("servers 1", "clients 1", "at 0s clock-drift server 1 500000ppm",
                             "at 2s kill client 1", "expect sessions-lost = 0", "run for 10s"))
    check(having(found, "cause") == [3, 4], found)


def test_split_lines_change_no_other_cause():
    """The rolling restart can stand in for the wipe of server 2."""
    for wiped in (["1 2 3"], "123"):
        found = diagnose(written("clients 2", "workload register rate=4/s", "at 6s rolling-restart servers every 4s",
                                 *(f"at 11s wipe-disk {some} for 1s" for some in wiped), "run for 30s"))
        check(having(found, "dismissed") == [3] and 4 in having(found, "cause"), found)
    found = diagnose(written("clients 2", "at 3s crash leader", "at 3s crash client 2", "expect leaders = 1",
                             "run for 6s"))
    check((having(found, "cause"), having(found, "dismissed")) == ([2], [3]), found)


def test_split_lines_stay_causes_where_chance_decides():
    frame = "servers 5", "clients 2", "workload register rate=4/s", "expect disconnections = 0", "run for 15s"
    for fault, servers in (("at 5s pause server {} for 6s", "145"), ("at 3s crash server {} for 3s", "12345")):
        found = diagnose(written(*map(fault.format, servers), *frame), "--diagnosis=complete")
        check(found["all_causes"]["without"] == 0, found)
    found = diagnose(written("at 7s kill leader for 9s", "at 10s crash server 1 for 1s", "at 10s crash server 3 for 1s",
                             "expect leaders = 1", "run for 25s"))
    check(having(found, "cause") == [1, 2, 3], found)


def test_what_makes_the_wait_long_is_a_cause():
    """The crash alone would miss the bound too, but by far less."""
    found = diagnose(written("workload register", "at 2s crash server 2", "at 5s disk-stall leader 4s",
                             "expect write-latency-max < 100ms", "run for 10s"))
    check(having(found, "cause") == [2, 3], found)


def test_each_fault_has_its_share_of_an_outage():
    """Without the crash, the followers still wait for their leader for about as long as the bound."""
    for bound in "10s", "5s":
        text = Path(known("second-server-down")).read_text().replace("< 10s", f"< {bound}")
        found = diagnose(written(text.replace("20/s", "5/s") + "at 5s clock-jump client 1 1s"))
        check((having(found, "cause"), having(found, "dismissed")) == ([4, 5], [8]), found)
        check(re.search(r"Cause: crash server-2.* Without it, writes stop for 1[0-3]\.\d+ s instead of 2\d\.",
                        found["sentence"]) and found["sentence"].count("Without it") == 2, found)


def test_faults_that_stand_in_for_each_other_have_one_share():
    found = diagnose(written("clients 1", "workload register rate=5/s", "at 3s kill server 3",
                             "at 4s crash server 2 for 16s", "at 5s crash server 1 for 15s", "run for 30s",
                             "expect write-outage < 5s"))
    check(sorted(having(found, "cause")) == [3, 4, 5] and "Without them, writes stop" in found["sentence"], found)


def test_a_fault_that_harms_only_other_seeds_is_not_dismissed():
    found = diagnose(written("clients 2", "set sessionTimeout 4s", "workload register rate=4/s",
                             "at 13s pause server 1 server 3 for 12s", "expect longest-outage < 3s", "run for 40s",
                             "at 7s clog leader -> followers for choose 1s|17s|20s"), "--diagnosis=complete")
    check(having(found, "cause") == [7, 4], found)


def test_any_one_means_each():
    """Each fault disconnects a client in only some seeds."""
    found = diagnose(written("servers 5", "clients 2", "set leaderServes no", "workload register rate=4/s",
                             "expect disconnections = 0", "at 11s crash server 5 for 1..7s",
                             "at 5s isolate server 3 for 12s", "run for 40s"))
    check(having(found, "cause") and not any(factor["enough"] for factor in found["factors"]), found)


def test_each_seed_draws_for_itself():
    remedy = diagnose(known("drawn-pause"))["remedy"]
    check(remedy["count"]["with"] < remedy["count"]["seeds"] and remedy["outlasts"]["covers_ns"] == 50e9, remedy)
    zksim("sweep", known("drawn-pause"), "--seeds=1..50", f"--set=syncLimit={remedy['set']['syncLimit']}")


def test_remedies():
    remedy = diagnose(known("half-remedy"))["remedy"]
    check(remedy["set"] == {"syncLimit": "10"} and remedy["outlasts"]["covers_ns"] == 14e9, remedy)
    check({"write-outage", "sessions-lost"} <= set(remedy["prices"]), remedy)
    remedy = diagnose(written("clients 1", "set sessionTimeout 60s", "at 2s pause client 1", "at 47s resume client 1",
                              "expect sessions-lost = 0", "run for 60s"))["remedy"]
    check(list(remedy["set"]) == ["maxSessionTimeout"] and remedy["outlasts"]["covers_ns"] == 45e9, remedy)


def test_a_limit_is_bisected_or_not_stated():
    found = diagnose(known("long-pause"))
    limit = found["remedy"]["outlasts"]
    check(55e9 < limit["fails_ns"] < 65e9 and limit["fails_ns"] - limit["passes_ns"] == 1e9, limit)
    check(f"fails again at {limit['fails_ns'] / 1e9:g} s" in found["sentence"], found)
    # With so many requests, the effort reaches for the remedy and little more.
    found = diagnose_briefly(written(Path(known("long-pause")).read_text().replace("10/s", "22/s")))
    check("outlasts" not in found["remedy"] and "fails again at" not in found["sentence"], found)
    check("Untested: the remedy's limit." in found["sentence"] and found["completion"], found)


def test_a_limit_is_found_among_several_ends():
    found = diagnose(written("clients 1", "at 2s isolate leader", "at 14s heal", "at 19s isolate client 1",
                             "at 20s heal", "expect leaders = 1", "run for 40s"))
    check(found["remedy"]["outlasts"]["covers_ns"] == 12e9, found)


def test_a_remedy_passes_as_strictly_as_the_run():
    path = written(Path(known("paused-leader")).read_text(), "at 1s restart server 1")
    check("remedy" in diagnose(path) and "remedy" not in diagnose(path, "--strict"), "the idle restart has no effect")


def test_weights_and_drawn_settings_are_causes():
    found = diagnose(written("servers 3", "groups 1 2 3", "weight 1 10", "workload register rate=5/s",
                             "at 3s crash server 1 for 9s", "expect write-outage < 5s", "run for 15s"))
    check({3, 5} <= set(having(found, "cause")), found)
    found = diagnose(written("set syncLimit choose 2|3", "at 2s pause leader for 8s", "expect leaders = 1",
                             "run for 15s"))
    check(having(found, "cause") == ["syncLimit", 2] and "2|3" in found["factors"][0]["text"], found)


def test_what_gets_no_rerun_is_untested():
    pause = "clients 1", "at 2s pause leader for 12s", "expect leaders = 1", "run for 20s"
    for more in (["workload register rate=10/s value=64KiB read=0%"], ["at 1s clock-jump client 1 1s"] * 70):
        found = diagnose_briefly(written(*pause, *more))
        check(2 in having(found, "untested") and found["completion"], found)
    check("Untested: which of the scenario's lines are causes." in run(f"{SCRATCH.name}/s.scn"), "it is not said")
    smaller = diagnose(*shlex.split(found["completion"])[2:])["smaller"]
    check([factor["text"][:5] for factor in smaller["factors"] if factor["result"] == "cause"] == ["pause"], smaller)


def test_released_members_keep_their_meaning():
    faults = json.loads(run(known("three-crashes"), "--report=r.txt", "--format=json"))["causes"]["faults"]
    check([fault["without"] == fault["with"] > 0 for fault in faults] == [True] * 3, faults)
    check("\nRemedy: Remove the flaw zk-1496" in run("chaos", "--seed=18", "--flaw=zk-1496", "-v"), "a line is gone")


def test_no_remedy_hides_or_moves_the_harm():
    for name in "harmful-remedy", "paused-holder":
        found = diagnose(known(name))
        check(found["complete"] and "remedy" not in found, found)
    for lines in ("at 2s isolate client 1\nexpect sessions-lost = 0",
                  "at 2s isolate client 1 for 12s\nexpect client 1 is connected at 13s",
                  "set syncLimit 2\nat 11s kill leader\nexpect leaders = 1",
                  "at 2s pause leader for 12s\nexpect leaders = 1\nexpect server 2 becomes leader",
                  "at 2s kill client 1\nexpect sessions-lost = 0"):
        found = diagnose(written("clients 1", "run for 18s", lines))
        check(found["complete"] and "remedy" not in found, found)


def test_a_search_without_a_remedy_says_so():
    lines = "clients 1", "at 2s kill client 1", "expect sessions-lost = 0", "run for 18s"
    check("\nNo remedy was found" in run(written(*lines)), "it is not said")
    for words in [written(*lines), "--diagnosis=none"], [known("paused-leader")], ["3pc-partition"]:
        check("No remedy" not in run(*words), f"{words} has one, or none was tried")


def test_the_setting_of_a_remedy_is_not_said_not_to_matter():
    lines = "clients 1", "set sessionTimeout 6s", "at 2s pause client 1 for 15s", "expect sessions-lost = 0"
    for more, rest in ([], []), (["set snapCount 5000"], ["the setting snapCount 5000."]):
        found = diagnose(written(*lines, *more, "run for 20s"))
        check("sessionTimeout" in found["remedy"]["set"], found)
        check(re.findall("Not shown to matter: (.*)", found["sentence"]) == rest, found)


def test_one_rerun_blames_only_a_lone_flaw():
    path = written("clients 2", "flaw notify-after-reply", "workload watch rate=100/s", "run for 2s")
    for more in ([], ["--set=syncLimit=6"], ["--release=3.8.0"]):
        flaw = diagnose(path, "--seed=2", *more)["factors"][0]
        check((flaw["result"] == "cause" and flaw["count"]["seeds"] == 1) == (not more), flaw)


def test_every_format_has_the_same_diagnosis(folder):
    for name in "paused-leader", "later-cause":
        texts = [run(known(name), *more) for more in ([], ["-v"], ["--format=junit"], ["--report=p.html"])]
        texts += [run_on_terminal([ZKSIM, "run", known(name), *more], folder, NO_COLOR="1")[1] for more in ([], ["-v"])]
        texts.append(re.sub("</?b>", "", Path(folder, "p.html").read_text()))  # a label is bold there
        for sentence in diagnose(known(name))["sentence"].splitlines():
            for text in texts:
                check(sentence in " ".join(html.unescape(text).split()), f"'{sentence}' is not in:\n{text[:5000]}")


def test_a_greater_effort_only_adds():
    path = written("set forceSync no", "set snapCount 5000", "workload register rate=700/s",
                   "at 3s kill servers for 1s", "run for 7s")
    none, quick = diagnose(path, "--diagnosis=none"), diagnose_briefly(path)
    whole = diagnose(*shlex.split(quick["completion"])[2:])
    check(len(having(none, "untested")) == 3 and having(quick, "cause") and "remedy" not in quick, quick)
    check(whole["complete"] and whole["remedy"]["set"] == {"forceSync": "yes"}, whole)
    check(all(one == other or one["result"] == "untested" for one, other in zip(quick["factors"], whole["factors"])),
          whole)


def test_the_processors_change_nothing():
    words = [ZKSIM, "run", known("half-remedy"), "--format=json"]
    one = subprocess.run(["taskset", "-c", str(min(os.sched_getaffinity(0))), *words], capture_output=True, check=False)
    check(json.loads(one.stdout)["diagnosis"] == diagnose(known("half-remedy")), one.stdout)


def test_an_expected_violation_is_diagnosed_too():
    for name in "3pc-partition", "recipes/split-brain":
        found = diagnose(name)
        check(found["complete"] and having(found, "cause") and "Untested" not in run(name), found)


def test_a_jar_gets_reruns_of_an_expected_violation_only_on_request():
    found = diagnose(written("clients 1", "script client 1: create /a", "at 1s wipe-disk servers", "run for 3s",
                             "expect violated durable-acknowledged-writes"), "--apache=/usr/share/java/zookeeper.jar")
    check(having(found, "untested") == [3] and found["completion"], found)


def test_two_cpu_seconds_reach_for_a_remedy():
    """It takes more than a million events."""
    found = diagnose(known("long-pause"))
    check(found["complete"] and "sessionTimeout" in found["remedy"]["set"], found)


def test_the_verdict_comes_before_the_reruns():
    """They would take minutes."""
    path = written("workload register rate=2000/s", *(f"at {i}s reset clients | servers" for i in range(2, 30)),
                   "expect disconnections = 0", "run for 30s")
    with subprocess.Popen([ZKSIM, "run", path, "--diagnosis=complete"], stdout=subprocess.PIPE, text=True) as process:
        lines = process.stdout.readline() + process.stdout.readline()
        process.terminate()
        check("disconnections = 0" in lines and process.stdout.read() == "", lines)


def test_the_jar_gets_reruns():
    found = diagnose(written("clients 1", "set tickTime 200ms", "at 2s pause leader for 2s", "run for 6s",
                             "expect leaders = 1"), "--apache=/usr/share/java/zookeeper.jar")
    check(having(found, "cause") == ["tickTime", 3] and found["remedy"]["set"] == {"tickTime": "2s"}, found)


def test_an_unknown_effort_is_refused():
    check(re.search("complete", zksim("run", "calm", "--diagnosis=complet", status=2)), "no effort is suggested")


run_tests(globals())
