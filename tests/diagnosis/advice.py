#!/usr/bin/python3
"""tests/diagnosis/advice.py ZKSIM: advice fits a violation and cures it, and nothing later explains a harm."""
import json
import os
import pathlib
import random
import subprocess
import sys

sys.path.append(os.path.join(os.path.dirname(__file__), "../support"))
from harness import SCRATCH, TOP, ZKSIM, check, run_tests, volume

HERE = pathlib.Path(SCRATCH.name)
LOAD = "clients 2; workload register rate=5/s; "
OUTAGE = LOAD + "expect write-outage < 4s; "
SESSION = "clients 1; expect sessions-lost = 0; "
LAG = ('clients 2; script client 1 at 3: create /m "a", at 6s set /m "b", create /m/c; '
       "at 5s clog server 3 -> server 1 for 4s; script client 2 at 1: at 7s ")
HOLDER = "clients 2; set sessionTimeout 4s; workload lock hold=5s"
RECONFIG = "clients 1; set reconfigEnabled true; set standaloneEnabled false; "
SCALE_DOWN = (RECONFIG + "set skipACL yes; at 10s crash server 1 server 2; "
              "script client 1 at 3: at 15s reconfig remove 1,2")
NO_FSYNC = "clients 2; set forceSync no; workload register rate=10/s read=0%; at 3s kill servers for 1s"
AHEAD = (SESSION + "script client 1 at 2,1 retried: create /a, at 20s get /a, at 35s get /a; at 10s crash server 3; "
         "at 5s partition client 1 | server 1 for 20s; at 30s partition client 1 | server 2; run for 90s")
DEAF = ("clients 2; workload election rounds=1; set sessionTimeout 4s; expect one-master; "
        "at 5s partition server 1 client 2 | rest for 15s; run for 60s")

# The advice, a failing scenario, and perhaps the edit that follows the advice.
CASES = [
    ("keep-quorum", OUTAGE + "at 3s crash server 1 server 2 for 9s", "clients 2", "servers 5; clients 2"),
    ("keep-quorum", OUTAGE + "at 3s rolling-restart servers every 1s for 7s", "every 1s", "every 10s"),
    ("keep-quorum", SESSION + "set version 3.9; at 3s crash servers for 18s", "servers for", "server 1 for"),
    ("spread-weight", OUTAGE + "servers 3; groups 1 2 3; weight 1 10; at 3s crash server 1 for 9s", "1 10", "1 1"),
    ("reconfig-first", SCALE_DOWN + " => ok", "at 15s", "at 5s"),
    ("reconfig-first", SCALE_DOWN + "; expect server 3 is leader", "at 15s", "at 5s"),
    ("notice-sooner", OUTAGE + "at 3s kill leader", "at 3s", "set syncLimit 1; set sessionTimeout 4s; at 3s"),
    ("notice-sooner", OUTAGE + "at 3s isolate leader", "at 3s", "set syncLimit 1; set sessionTimeout 4s; at 3s"),
    ("shorten-pauses", "clients 1; at 2s pause leader for 12s; expect leaders = 1", "12s", "2s"),
    ("shorten-pauses", SESSION + "at 2s pause client 1 for 14s", "14s", "2s"),
    ("shorten-pauses", "clients 1; at 2s pause servers for 9s; expect disconnections = 0", "9s", "1s"),
    ("shorten-pauses", "clients 1; at 2s pause client 1 for 14s; expect client 1 never becomes expired", "14s", "2s"),
    ("shorten-pauses", LOAD + "at 3s pause leader for 2s; expect write-latency-max < 1s", "2s", "200ms"),
    ("mend-network", OUTAGE + "at 3s isolate server 1 for 8s; at 2s crash server 2", "8s", "1s"),
    ("mend-network", LOAD + "at 3s isolate leader for 15s; expect leaders = 1", "15s", "1s"),
    ("reach-quorum", "clients 2; expect sessions-lost = 0; at 2s isolate client 2 for 19s", "19s", "1s"),
    ("reach-quorum", "clients 1; at 2s isolate client 1 for 12s; expect client 1 is connected at 13s", "12s", "1s"),
    ("mend-network", OUTAGE + "set syncLimit 50; at 3s loss leader | followers 70% for 20s", "70%", "1%"),
    ("write-after-election", AHEAD, "at 20s get /a,", "at 20s get /a, set /a x,"),
    ("outlast-sync-limit", DEAF, "Timeout 4s", "Timeout 15s"),
    ("fast-disk", OUTAGE + "at 3s disk-stall servers 6s", "6s", "1s"),
    ("free-disk", OUTAGE + "at 3s disk-full servers", "servers", "servers for 1s; at 4500ms restart servers"),
    ("close-session", SESSION + "at 2s kill client 1", "at 2s", "script client 1: create /a, close; at 2s"),
    ("keep-disks", LOAD + "flaw notify-after-reply; at 3s kill servers for 1s; at 3500ms wipe-disk servers",
     "3500ms wipe-disk servers", "9s wipe-disk server 1; at 14s wipe-disk server 2; at 19s wipe-disk server 3"),
    ("one-voter-at-a-time", LOAD + "at 0s configure server 1 servers=1; at 0s kill server 2 server 3 for 9s; "
     "at 12s configure server 1 servers=1,2,3; at 12s crash server 1 for 1s"),
    ("raise-init-limit", LOAD + "set dataSize 300MB; set initLimit 1; at 40s crash leader; "
     "expect write-outage < 30s from 40s; run for 90s", "initLimit 1", "initLimit 30"),
    ("sync", LAG + 'get /m => "b"', "7s get", "7s sync /m, get"),
    ("sync", LAG + "exists /m/c => ok", "7s exists", "7s sync /m, exists"),
    ("fence", HOLDER + "; when acquired by client 1 pause client 1 for 10s",
     "clients 2", "expect fenced-exclusion; expect violated mutual-exclusion; clients 2"),
    ("pass-version", 'clients 2; script client 2: at 4s set /a y; script client 1: create /a, get /a, at 5s set /a x; '
     'expect znode /a has "y"', "/a x", "/a x version 0"),
    ("handle-nonode", "clients 1; script client 1: create /b/c => ok", "create", "create /b, create"),
    ("handle-notempty", "clients 1; script client 1: create /b, create /b/c, delete /b => ok",
     "delete", "delete /b/c, delete"),
    ("persistent-parent", "clients 1; script client 1: create /b x ephemeral, create /b/c => ok", " ephemeral", ""),
    ("authorise-reconfig", RECONFIG + "script client 1 at 1: reconfig remove 2 => ok",
     "script", "set skipACL yes; script"),
    ("check-lost-write", "clients 1; at 1s lose-answer client-1 create; script client 1: at 2s create /a => ok",
     " => ok", ", at 6s exists /a => ok"),
    ("retry", "clients 1; at 1s lose-request client-1 read; script client 1: at 2s get / => ok", "1:", "1 retried:"),
    ("smaller-messages", f"clients 1; set jute.maxbuffer 1024; script client 1: create /a {'x' * 1200} => ok",
     "1024", "4096"),
    ("watch-again", "clients 1; script client 1: create /a, get /a watch, set /a x, set /a y; "
     "expect client 1 gets 2 event /a until 9s", "x,", "x, get /a watch,"),
    # The kinds of these faults or errors suggest advice that would be wrong.
    (None, LAG + 'get /m => "never written"'),
    (None, NO_FSYNC),
    (None, "clients 1; at 2s pause server 1 for 6s; at 2s crash leader; expect leaders = 1"),
    (None, "clients 1; at 2s pause servers for 5s; at 6s crash servers for 1s; expect disconnections = 0"),
    (None, NO_FSYNC.replace("at 3s", "at 2s wipe-disk server 1; at 6s")),
    (None, "clients 1; set syncLimit 2; at 11s kill leader; expect leaders = 1"),
    (None, "clients 1; at 2s pause server 1 for 1s; at 5s reset clients | servers; expect disconnections <= 0"),
    (None, "clients 1; at 2s isolate server 1 for 1s; expect znode /a exists"),
    (None, "clients 1; script client 1: create /b/c => NODEEXISTS"),
    (None, OUTAGE + "at 3s crash servers for 1s; at 3500ms flip-bit servers log"),
    (None, LOAD + "at 3s crash servers for 1s; expect writes-succeeded > 100 until 8s"),
    (None, "clients 1; at 2s reset clients | servers; at 6s reset clients | servers; expect disconnections < 2"),
    (None, LOAD + "at 3s lose-answer client-2 write; expect requests-lost = 0"),
    (None, "clients 2; script client 1: at 20s get / => ok; script client 2: get / => NONODE"),
    (None, "clients 1; script client 1: create /a, get /a watch, set /a x; expect client 1 gets no event /a"),
]

# The same for the library.  Another variant of the recipe follows the advice.
RECIPES = [
    ("sync", "../../tests/data/stale-letter", "variant=plain", "variant=sync"),
    ("write-before-read", "stale-sync"),
    ("stop-holding", "ignorant-leader", " variant=naive", ""),
    ("recognise-own-znode", "lock-naive", " variant=naive", ""),
    ("recognise-own-znode", "own-znode-naive", "simple-lock clients=2 variant=naive", "lock clients=2"),
    ("watch-predecessor", "herd", "simple-lock", "lock"),
    ("pass-version", "counter-naive", "=naive", "=exact"),
    ("check-lost-write", "counter-retry", "=retry", "=exact"),
    (None, "cache-naive"),
    (None, "semaphore-naive"),
    ("elect-through-quorum", "split-brain", "strawman", "election"),
]

PROGRAMS = [
    ("recognise-own-znode", "zk.Lock('/l').acquire()\nzk.Lock('/l').acquire()"),
    ("handle-nodeexists", "zk.create('/a')\nzk.create('/a')"),
    ("create-again", "zk.create('/a', ephemeral=True)\ntime.sleep(999)"),
    ("catch-connection-error", "while True:\n    zk.exists('/a')\n    time.sleep(1)"),
    (None, "try:\n    zk.get('/a')\nexcept Exception:\n    pass\nprint(1 / 0)"),
]

LATER = ["wipe-disk servers", "kill servers for 1s", "isolate client 1", "pause leader for 15s", "disk-full servers",
         "configure servers snapCount=90", "crash clients", "reset clients | servers", "crash leader"]


def run(text, *options):
    (HERE / "a.scn").write_text(text.replace("; ", "\n") + ("\n" if "run " in text else "\nrun for 35s\n"))
    done = subprocess.run([ZKSIM, "run", "a.scn", "--format=json", *options], cwd=HERE, capture_output=True,
                          text=True, check=False)
    check(done.returncode in (0, 1), f"{text}: {done.stderr}")
    return json.loads(done.stdout)


def findings_of(result):
    return {row.get("rule") or row["guarantee"]: row["finding"] for row in result["verdicts"] + result.get("rules", [])
            if "finding" in row and row.get("guarantee") != "rules"}


def advice_of(result):
    return (result["diagnosis"].get("advice") or {}).get("name")


def follow(advice, text, *edit):
    result = run(text)
    check(findings_of(result), f"it does not fail: {text}")
    check(advice_of(result) == advice, f"{advice_of(result)} instead of {advice}: {text}")
    check(not edit or run(text.replace(*edit))["as_expected"], f"{advice} does not help: {text}")


def test_scenarios():
    for case in CASES:
        follow(*case)


def test_recipes():
    for advice, name, *edit in RECIPES:
        lines = pathlib.Path(TOP, f"scenarios/recipes/{name}.scn").read_text().splitlines()
        follow(advice, "; ".join(line for line in lines if not line.startswith(("#", "title", "expect"))), *edit)


def test_programs():
    for advice, code in PROGRAMS:
        (HERE / "a.py").write_text("import os, time\nfrom kazoo.client import KazooClient\n"
                                   f"zk = KazooClient(os.environ['ZKSIM_HOSTS'])\nzk.start()\n{code}\n")
        fault = "; at 5s expire clients" if "sleep" in code else ""
        follow(advice, f"program 1 a.py; inspect; run for 120s{fault}")


def explanation_of(finding):
    """The headline of an expectation has a total for the whole run, which may grow."""
    has_total = finding["check"] in ("bound-exceeded", "expectation-missed")
    return {key: value for key, value in finding.items() if not (has_total and key in ("summary", "seen"))}


def test_a_later_fault_explains_nothing():
    draws = random.Random(1)
    compared = 0
    for _, text, *_ in CASES:
        before = run(text)
        for name, finding in findings_of(before).items():
            for fault in LATER[:1] + draws.sample(LATER[1:], volume(3, 8)):
                time_ms = finding.get("harm_ns", before["simulated_ns"]) // 10**6 + draws.randint(2, 2000)
                if time_ms * 10**6 >= before["simulated_ns"]:
                    continue
                longer = f"{text}; at {time_ms}ms {fault}"
                after = run(longer)
                again = findings_of(after).get(name)
                check(again, f"{name} had not happened yet: {longer}")
                if ("outage" in name or "-max" in name) and again["harm_ns"] > time_ms * 10**6:
                    continue  # a longer wait is another harm
                check(explanation_of(again) == explanation_of(finding), f"{longer}:\n{finding}\n{again}")
                if findings_of(after) == findings_of(before) or len(findings_of(after)) == 1:
                    check(advice_of(after) == advice_of(before), longer)
                compared += 1
    check(compared > 100, compared)


def test_invalid_snapshots_are_explained_once():
    result = run(OUTAGE + "at 2s configure servers jute.maxbuffer=1073741824; at 3s rolling-restart servers every 4s; "
                 "run for 18s", "--apache=/usr/share/java/zookeeper.jar")
    findings = findings_of(result)
    for part in findings["server-conformance"]["evidence"], findings["write-outage < 4s"]["evidence"], \
            result["longest_outage"]:
        check(str(part).count("Unreasonable length") == 1, part)


def test_assess_blames_force_sync_only_for_a_power_loss():
    for fault, is_blamed in ("kill servers for 1s", True), ("wipe-disk servers", False):
        (HERE / "a.scn").write_text(f"set forceSync no\nworkload register\nat 3s {fault}\nrun for 9s\n")
        done = subprocess.run([ZKSIM, "assess", "a.scn", "--seeds=1"], cwd=HERE, capture_output=True, text=True,
                              check=False)
        check(done.returncode == 1 and ("forceSync=no" in done.stdout) == is_blamed, done.stdout + done.stderr)


run_tests(globals())
