#!/usr/bin/python3
"""tests/diagnosis/outages_by_reruns.py ZKSIM: a rerun confirms the cause of each drawn outage.

Without the faults that can bring that cause about, or without the clients' pauses, less than half of the outage may
remain.  Faults overlap, so it also counts if those faults alone give a fifth of it, which is the share from which a
cause is told.  ZKSIM_DRAWS=A..B selects the scenarios.
"""
import json
import os
import random
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "support"))
from harness import check, run_tests, volume
from programs import FOLDER, call

FIRST, LAST = (int(end) for end in os.environ.get("ZKSIM_DRAWS", f"1..{volume(40, 300)}").split(".."))
CONFIRMED_PERCENT = 95
LEAST_NS = 300_000_000
FAULTS = ["crash leader for {d}", "kill leader for {d}", "crash server {s} {t} for {d}", "pause leader for {d}",
          "pause clients for {d}", "isolate leader for {d}", "isolate server {s} {t} for {d}",
          "isolate clients for {d}", "reset clients | servers", "disk-stall servers {d}", "crash followers for {d}",
          "loss servers | servers 70% for {d}", "clog leader -> rest for {d}", "crash server {s} for {d}"]
STOPS, CUTS = ("crash", "kill"), ("isolate", "clog")
KINDS_OF = {"no-quorum": STOPS, "node-down": STOPS, "pause": ("pause",), "partition": CUTS, "clients-cut-off": CUTS,
            "tcp-backoff": (*CUTS, "kill", "loss"), "packet-loss": ("loss",), "disk-stall": ("disk-stall",),
            "election": (*STOPS, *CUTS, "pause", "loss", "disk-stall")}


def longest_outage(head, faults, seed):
    lines = [*head, *(f"at {time}ms {fault}" for time, fault in faults), "run for 50s", ""]
    (FOLDER / "drawn.scn").write_text("\n".join(lines), encoding="utf-8")
    return json.loads(call(0, "run", "drawn.scn", f"--seed={seed}", "--format=json"))["longest_outage"]


def drawn(number):
    """Returns the first scenario of this number that has an outage, and that outage."""
    draw = random.Random(number)
    while True:
        head = [f"servers {draw.choice([3, 3, 5])}", f"clients {draw.randint(1, 3)}", "workload register rate=20/s"]
        first, second = draw.sample([1, 2, 3], 2)
        faults = [(draw.randint(3000, 15000), form.format(s=first, t=second, d=f"{draw.randint(500, 12000)}ms"))
                  for form in draw.sample(FAULTS, draw.randint(1, 3))]
        outage = longest_outage(head, faults, number)
        if outage and outage["duration_ns"] >= LEAST_NS:
            return head, faults, outage


def share_of(outage, rerun):
    shared_ns = min(outage["until_ns"], rerun["until_ns"]) - max(outage["from_ns"], rerun["from_ns"]) if rerun else 0
    return shared_ns / outage["duration_ns"]


def is_confirmed(number, head, faults, outage):
    if outage["cause"] == "reconnecting":
        return share_of(outage, longest_outage([*head, "set reconnectPause 1ms"], faults, number)) < 1 / 2
    blamed = [fault for fault in faults if fault[1].startswith(KINDS_OF.get(outage["cause"], ()))]
    others = [fault for fault in faults if fault not in blamed]
    return bool(blamed) and (share_of(outage, longest_outage(head, others, number)) < 1 / 2 or
                             share_of(outage, longest_outage(head, blamed, number)) >= 1 / 5)


def test_audit():
    confirmed = 0
    for number in range(FIRST, LAST + 1):
        head, faults, outage = drawn(number)
        if is_confirmed(number, head, faults, outage):
            confirmed += 1
        else:
            print(f"scenario {number}: {faults}: {outage['cause']}: {outage['explanation']}", flush=True)
    print(f"a rerun confirms {confirmed} of {LAST + 1 - FIRST} causes")
    check(100 * confirmed >= CONFIRMED_PERCENT * (LAST + 1 - FIRST), "too few causes are confirmed")


def test_a_reset_leaves_only_the_pause_of_the_client():
    head = ["servers 3", "clients 1", "workload register rate=20/s"]
    outage = longest_outage(head, [(5000, "reset clients | servers")], 1)
    check(outage["cause"] == "reconnecting" and "a client pauses" in outage["explanation"], outage)


def test_the_wait_for_a_silent_server_is_no_pause():
    head = ["servers 3", "clients 1", "set sessionTimeout 4s", "set reconnectPause 1ms", "workload register rate=20/s"]
    faults = [(4000, "partition clients | server 1"), (4000, "reset clients | servers")]
    outages = [outage for seed in range(1, 13) if (outage := longest_outage(head, faults, seed))]
    told = [outage["explanation"] for outage in outages if outage["cause"] == "reconnecting"]
    check(told and all("or waited for a server" in words for words in told), told)


if __name__ == "__main__":
    run_tests(globals())
