#!/usr/bin/python3
"""tests/diagnosis/true_sentences.py ZKSIM: a run's sentences name what happened, and nothing that it contradicts."""
import os
import re
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "support"))
from harness import check, run_tests
from programs import FOLDER, call, has


def run(status, text):
    (FOLDER / "a.scn").write_text(text.replace("; ", "\n") + "\n")
    return " ".join(call(status, "run", "a.scn", ZKSIM_DIAGNOSIS="quick").split())


def test_sites_that_decide_by_their_own_timers():
    text = run(1, "atomic-commit 3pc coordinator=TM participants=A,B termination=timeouts; run for 10s; "
               "when TM sends precommit to A partition TM | B; when A receives precommit crash TM")
    has(text, "B aborted when its timer fired, and was not precommitted then")
    check("one of them is precommitted" not in text, text)


def test_a_follower_that_refuses_a_client():
    text = run(1, "clients 1; script client 1 at 2,1 retried: create /a, at 20s get /a, at 35s get /a; run for 90s; "
               "at 5s partition client 1 | server 1 for 20s; at 10s crash server 3; "
               "at 30s partition client 1 | server 2; expect sessions-lost = 0")
    has(text, "server-1 was serving, but refused the client", "write after each election",
        "server-1 refused client-1, which had seen the later zxid 0x200000000")


def test_a_refused_client_that_is_then_cut_off():
    text = run(1, "clients 1; script client 1 at 2,1 retried: create /a, at 40s get /a; set sessionTimeout 30s; "
               "at 5s partition client 1 | server 1 for 40s; at 10s crash server 3; "
               "at 50s partition client 1 | server 2; "
               "when turned-away isolate client 1 for 40s; run for 99s; expect sessions-lost = 0")
    has(text, "refused the client", "the client reached none of it")


def test_a_slow_link_that_rarely_loses_a_packet():
    text = run(0, "network wan; workload register rate=5/s; at 5s slow-link clients | servers 5000% for 9s; "
               "at 5s loss clients | servers 0.01% for 9s; run for 25s")
    check("longest outage: nobody" in text and "lost packets" not in text, text)


def test_a_holder_whose_server_has_lost_its_leader():
    has(run(1, "clients 2; workload election rounds=1; set sessionTimeout 4s; expect one-master; run for 60s; "
            "at 5s partition server 1 client 2 | rest for 15s"),
        "still connected to server-1, which was cut off from the leader")


def test_each_fault_of_a_transcript_has_its_name():
    text = run(0, "clients 1; script client 1: create /a 1; chaos kinds=crash,clock-drift,partition 1s..5s; "
               "quiet from 6s; run for 30s")
    has(text, "fault crash server-1", "fault restart server-3")
    check(not re.search(r" s fault (server|observer)-", text), text)


def test_a_cut_off_leader():
    text = run(1, "servers 3; clients 2; workload register rate=20/s; at 3s partition leader | rest for 15s; "
               "run for 30s; expect write-outage < 5s")
    has(text, "1 partition, 1 fault,", "Remedy: Set tickTime", "set syncLimit", "set sessionTimeout")
    check("does not show why" not in text, text)


run_tests(globals())
