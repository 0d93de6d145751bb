#!/usr/bin/python3
"""tests/explore/statuses.py ZKSIM: `explore` passes only what `run` would pass.

It draws scenarios from the whole language, and compares nothing but exit statuses, so whatever fails a run counts.
A search that passes is refuted if three of ten seeds that it did not use fail.  It is also refuted by a witness: the
scenario with one fault that a budget of its plan allows, if that fails in eight of ten seeds.  No status may be 3.

The lines that need only one path are left out, as the manual lists them: `expect violated`, and beside a budget
`expect observed` and a fault that keeps the ensemble from ever serving.  So is the restart of a node
without files, which a plan has to ask for.  ZKSIM_DRAWS=A..B selects the scenarios.
"""
import collections
import math
import os
import random
import shutil
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "support"))
from harness import TOP, ZKSIM, check, run_tests, volume
from programs import FOLDER

FIRST, LAST = (int(end) for end in os.environ.get("ZKSIM_DRAWS", f"1..{volume(40, 2000)}").split(".."))
UNUSED_SEEDS = range(501, 511)
OWN_SEEDS = range(1, 5)  # a scenario with a line `seeds` claims nothing about others
STEPS = "--steps=3000000"  # a search that then misses a witness is made again, with the default of 160 million
WITNESSES = 5
shutil.copy(os.path.join(TOP, "tests/data/explorations/quorum_register.py"), FOLDER)

# `moments` begin a fault line.  `servers` and `clients` are targets.
System = collections.namedtuple("System", "lines questions moments servers clients")

RECIPES = [
    ("lock rounds=1", "queue stubborn naive shared revocable", "mutual-exclusion no-abandoned-lock no-herd"),
    ("simple-lock rounds=1", "owner naive", "mutual-exclusion no-herd fenced-exclusion"),
    ("semaphore size=1 rounds=1", "queue stubborn naive", "mutual-exclusion"),
    ("election rounds=1", "safe naive unprotected", "one-master"),
    ("group rounds=1", "watched once persistent unprotected", "group-membership"),
    ("shared-counter size=1 rounds=1", "exact retry naive", "counter-exactly-once"),
    ("queue size=2", "exact naive", "queue-exactly-once"),
    ("priority-queue size=2", "exact naive", "queue-exactly-once"),
    ("barrier rounds=1", "counted seen naive", "barrier-order"),
    ("double-barrier size=2 rounds=1", "rounds naive", "barrier-order"),
    ("master-worker size=2", "fenced naive", "at-most-once-task one-master"),
    ("configuration size=2 rounds=1", "ready unwatched naive", "whole-configuration"),
    ("letterbox rounds=1", "plain sync", "fresh-reads"),
    ("cache rounds=1", "invalidate naive", "recipe-conformance"),
]
WORKLOADS = ["register", "counter", "ephemeral", "sequential", "watch", "multi", "config", "kinds", "quota", "access"]
OPERATIONS = ["create {} 1", "create {} 1", "create {} 1", "create {} 1 ephemeral", "create {} 1 sequential",
              "create {} 1 acl r", "create-container {}", "set {} 2", "set {} 3 version 0", "write {} 4", "get {}",
              "get {} watch", "exists {} watch", "exists {} watch", "children {} watch", "watch {}",
              "watch {} recursive", "delete {}", "sync /", "multi create {} 5 + create /m", "close", "wait 2s"]
OUTCOMES = ["expect znode /a exists", "expect znode /a is absent", 'expect znode /a has "1"',
            "expect znode /a has 0 children", "expect client 1 gets no event", "expect client 1 gets event",
            "expect client 1 gets NodeCreated /a", "expect client 1 gets 1 NodeDeleted /a", "expect fresh-reads",
            "expect client 1 gets no event until 5s", "always linearizable zookeeper", "expect no-lost-watch"]
QUESTIONS = ["expect sessions-lost = 0", "expect leaders = 1", "expect disconnections = 0", "expect all guarantees",
             "expect client 1 is connected", "expect server 1 is not down", "expect client 2 never becomes expired",
             "expect writes-succeeded > 0", "expect write-outage < 3s", "expect write-latency-p99 < 20ms from 2s",
             "expect available-after-heal", "expect available-after-heal within 2s", "expect quorum-available",
             "expect session-lifetime", "expect requests-lost = 0", "expect stable-after-heal",
             "expect bounded-staleness", "expect durable-acknowledged-writes", "expect observed established",
             "always requests succeed within 1s", "always requests answered within 1s"]
SETTINGS = ["set sessionTimeout 100ms", "set tickTime 10ms", "network wan", "set forceSync 0", "set leaderServes 0",
            "set snapCount 2", "set clientStart 30s", "set bootTime 30s", "set serverMemory 64KiB", "observers 1",
            "set finalizeWait 25s", "set connectTimeout 1ms", "set localSessionsEnabled 1", "set packetMax 100",
            "set canBeReadOnly 1", "set globalOutstandingLimit 1", "set forceSync choose 0|1", "seeds 1..4",
            "flaw ack-before-fsync", "flaw forget-watches", "flaw keep-ephemerals", "flaw sync-alone"]
FAULTS = ["crash {node}", "kill {node}", "isolate {node}", "pause {node}", "partition {server} | rest",
          "one-way {node} -> rest", "clog {node} -> rest", "slow-link {node} | rest 5000%", "disk-full {server}",
          "loss {node} | rest 30%", "slow-cpu {server} 900%", "clock-drift {server} 20000ppm", "wipe-disk {server}"]
INSTANT_FAULTS = ["reset {node} | rest", "disk-stall {server} 12s", "fsync-fail {server} next 1", "expire {client}",
                  "lose-answer {client}", "lose-request {client}", "clock-jump {server} -3s", "flip-bit {server} log"]
# The faults that a budget allows.  Those that can end are tried with and without an end.
BUDGETS = {"crashes": ["crash {server}", "crash {server} for 1s"], "kills": ["kill {server}", "kill {server} for 1s"],
           "partitions": ["isolate {node}", "isolate {node} for 12s", "partition {server} {client} | rest"],
           "pauses": ["pause {node}", "pause {node} for 12s"], "resets": ["reset {client} | rest"],
           "disk-failures": ["fsync-fail {server} next 1"], "expiries": ["expire {client}"],
           "lost-answers": ["lose-answer {client}"], "lost-requests": ["lose-request {client}"]}
PLAN_WORDS = ["explore timeouts 2", "explore delays 1", "explore prompt tasks,disk", "explore start settle",
              "explore from established", "explore defaults on"]


def ensemble(draw, lines, questions, clients=2):
    servers = draw.choice([3, 3, 3, 3, 1, 5])
    settings = draw.sample(SETTINGS, draw.choice([0, 0, 0, 1, 1, 2]))
    asked = [draw.choice(QUESTIONS)] * (draw.random() < 0.25)
    return System([f"servers {servers}", f"clients {clients}", *settings, *lines], questions + asked,
                  ["at 2s", "at 4s", "when committed", "when session-opened", "when client 1 sends create"],
                  [f"server {number + 1}" for number in range(servers)], ["client 1", "client 2"])


def script(draw, client):
    steps = [draw.choice(OPERATIONS).format(draw.choice(["/a", "/a", "/a", "/a/b"])) for _ in range(draw.randint(1, 3))]
    if draw.random() < 0.3 and not steps[-1].startswith(("wait", "close")):
        steps[-1] += " => " + draw.choice(["ok", "ok", "NONODE"])
    if draw.random() < 0.15 and not steps[0].startswith("wait"):
        steps[0] = "at 5s " + steps[0]
    if client == 2 and draw.random() < 0.2:
        steps.insert(0, "await client 1")
    manner = draw.choice(["", "", " retried", " retried", " pipelined", " at 1"])
    return f"script client {client}{manner}: " + ", ".join(steps)


def scripts(draw):
    return ensemble(draw, [script(draw, 1), script(draw, 2)], [draw.choice(OUTCOMES)] * (draw.random() < 0.8))


def recipe(draw):
    name, variants, guarantees = draw.choice(RECIPES)
    return ensemble(draw, [f"workload {name} variant={draw.choice(variants.split())}"],
                    ["expect " + draw.choice(guarantees.split())] * (draw.random() < 0.6), draw.choice([2, 2, 3]))


def workload(draw):
    return ensemble(draw, [f"workload {draw.choice(WORKLOADS)} rate=3/s"], [])


def atomic_commit(draw):
    protocol = draw.choice(["2pc", "3pc", "3pc termination=timeouts", "quorum", "choose 2pc|3pc"])
    keys = draw.choice(["", "", "", " no=A", " timeout=1ms", " begin=30s"])
    question = draw.choice(["expect ac-non-blocking", "expect ac-validity", "expect ac-agreement",
                            "expect ac-stability", "expect all guarantees", "expect observed decided commit",
                            "sometimes blocked"])
    return System([f"atomic-commit {protocol} coordinator=T participants=A,B{keys}"], [question],
                  ["at 1001ms", "when T receives vote", "when T sends do-commit", "when voted by A"],
                  ["T", "A", "B"], [])


def own_protocol(draw):
    asks = draw.choice([["ask replica 1: write a", "ask replica 3: write b, read"], ["ask replica 2: write a, read"],
                        ["ask replicas every 1s..3s: write $, read"]])
    extra = draw.choice([[], [], ["flaw drops-old-store"], ["flaw no-write-back"], ["datagrams loss=20%"]])
    question = draw.choice(["always linearizable register", "always linearizable register if any",
                            "always requests answered within 2s", "always requests succeed within 3s",
                            "always replicas agree in the end on register"])
    return System(["protocol quorum_register.py", "nodes 3 replica", *asks, *extra], [question], ["at 1ms", "at 2s"],
                  ["replica-1", "replica-2", "replica-3"], [])


def fault(draw, system, forms):
    """Returns None if the system has no node for any of them."""
    forms = [form for form in forms if system.clients or "{client}" not in form]
    targets = {"node": system.servers + system.clients, "server": system.servers, "client": system.clients or [""]}
    return draw.choice(forms).format(**{key: draw.choice(names) for key, names in targets.items()}) if forms else None


def own_faults(draw, system):
    lasting = fault(draw, system, FAULTS) + draw.choice(["", " for 1s", " for 12s"])
    what = draw.choice([lasting, lasting, fault(draw, system, INSTANT_FAULTS)])
    moment = draw.choice([*system.moments, "every 6s", "at choose 3s|19s", "at 0..20s"])
    return draw.choice([[f"{moment} {what}"]] * 3 + [[f"{moment} {what}", "quiet from 12s"], [f"then at 3s {what}"],
                                                     ["chaos 1s..8s", "quiet from 8s"]])


def drawn(number):
    """Returns the lines, and the fault lines of their witnesses."""
    draw = random.Random(number)
    system = draw.choice([scripts] * 11 + [recipe] * 4 + [workload, own_protocol] + [atomic_commit] * 3)(draw)
    lines = [*system.lines, *system.questions, f"run for {draw.choice(['20s'] * 8 + ['60s', '1s'])}"]
    witnesses = []
    if draw.random() < 0.45 and not any("observed" in line for line in lines):
        budget = draw.choice([name for name, forms in BUDGETS.items() if fault(draw, system, forms)])
        lines.append(f"explore {budget} 1")
        witnesses = [f"{draw.choice(system.moments)} {fault(draw, system, BUDGETS[budget])}" for _ in range(WITNESSES)]
        if draw.random() < 0.3:
            lines.append("explore faults end")
            witnesses = [line for line in witnesses if " for " in line or len(BUDGETS[budget]) == 1]
        elif lines[0].startswith("protocol") and budget in ("crashes", "kills"):
            witnesses = [line for line in witnesses if " for " not in line]
    lines += [draw.choice(PLAN_WORDS)] * (draw.random() < 0.1)
    return lines + (own_faults(draw, system) if draw.random() < 0.2 else []), witnesses


def status(command, lines, *options):
    ordered = sorted(lines, key=lambda line: line.startswith("then"))
    (FOLDER / "drawn.scn").write_text("\n".join([*ordered, ""]))
    done = subprocess.run([ZKSIM, command, "drawn.scn", "--format=json", *options], cwd=FOLDER, capture_output=True,
                          text=True, check=False)
    check(done.returncode in (0, 1, 2), f"{command} ends with {done.returncode}: {done.stderr}")
    return done.returncode


def fails(lines, least):
    """Whether so many of the seeds fail.  It makes no more runs than it takes to tell."""
    failed, seeds = 0, OWN_SEEDS if "seeds 1..4" in lines else UNUSED_SEEDS
    least = math.ceil(least * len(seeds) / len(UNUSED_SEEDS))
    for done, seed in enumerate(seeds):
        if failed >= least or failed + len(seeds) - done < least:
            break
        failed += status("run", lines, f"--seed={seed}") == 1
    return failed >= least


def audit(lines, witnesses):
    """Returns how the search and the runs agree."""
    if status("run", lines) == 2:
        return "refused by run"
    (FOLDER / "found").unlink(missing_ok=True)
    searched = status("explore", lines, "-j1", STEPS, "-o", "found")
    if searched == 2:
        return "refused by explore"
    if searched == 1:
        if not (FOLDER / "found").exists():
            return "failed without a path"
        again = subprocess.run([ZKSIM, "replay", "found", "--format=json"], cwd=FOLDER, capture_output=True,
                               check=False)
        check(again.returncode == 1, f"the replay of what it has found ends with {again.returncode}")
        return "failed with a path"
    witness = "# no further line" if fails(lines, 3) else None
    witness = witness or next((line for line in witnesses if fails([*lines, line], 8)), None)
    if witness is None:
        return "passed"
    check(status("explore", lines, "-j1") == 1, f"runs fail with '{witness}', and explore passes")
    print(f"only the default steps find '{witness}' in:", *lines, sep="\n    ", flush=True)
    return "failed only with the default steps"


def test_no_run_refutes_a_search():
    tally = collections.Counter()
    for number in range(FIRST, LAST + 1):
        lines, witnesses = drawn(number)
        try:
            tally[audit(lines, witnesses)] += 1
        except AssertionError as failure:
            tally["refuted"] += 1
            print(f"scenario {number}: {str(failure)[:400]}", *lines, sep="\n    ", flush=True)
    print(dict(sorted(tally.items())))
    check(not tally["refuted"], "some searches are refuted")
    # A search that never passes, or never finds anything, could not be refuted either.
    least = min(tally["passed"], tally["failed with a path"])
    check(least * 5 >= sum(tally.values()), "the scenarios tried too little")


if __name__ == "__main__":
    run_tests(globals())
