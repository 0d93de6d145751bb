#!/usr/bin/python3
"""tests/bench/growth.py ZKSIM: what an event costs, in processor time and memory, as ensembles, their clients, their data and runs grow."""
import os
import re
import resource
import statistics
import subprocess
import sys
import tempfile

HEAD = "title growth\n"
ROUNDS = 5
CHAOS = "servers 3\nclients 10\nworkload mixed rate=100/s\nseeds 2\nchaos 0s..{0}s\nquiet from {0}s\nrun for {1}s\n"
PROTOCOL = os.path.abspath(os.path.join(os.path.dirname(__file__), "../data/growth/many-keys.c"))
KEYS = f"protocol {PROTOCOL}\nnodes 1 server\nalways same term in applied per index\n"
# Each client has one request a second, so that runs differ in their size alone.
RUNS = [
    ("3 servers, 10 clients, 1 hour", "servers 3\nclients 10\nworkload register rate=10/s keys=8\nrun for 3600s\n"),
    ("200 clients, 5 minutes", "servers 3\nclients 200\nworkload register rate=200/s keys=8\nrun for 300s\n"),
    ("2,000 clients, 1 minute", "servers 3\nclients 2000\nworkload register rate=2000/s keys=8\nrun for 60s\n"),
    ("10,000 clients, 1 minute", "servers 3\nclients 10000\nworkload register rate=10000/s keys=8\nrun for 60s\n"),
    ("13 servers, 200 clients, 10 seconds", "servers 13\nclients 200\nworkload register rate=200/s keys=8\nrun for 10s\n"),
    ("31 servers", "servers 31\nclients 200\nworkload register rate=200/s keys=8\nrun for 10s\n"),
    ("101 servers, 96 of them observers", "servers 5\nobservers 96\nclients 200\nworkload register rate=200/s keys=8\nrun for 10s\n"),
    ("3 servers, 100,000 watches", "servers 3\nclients 2000\nworkload watch read=99% rate=15000/s keys=64\nrun for 10s\n"),
    ("3 servers, 1,000,000 znodes", "servers 3\nclients 1\nnetwork loopback\nworkload load window=1 read=100% keys=1000000 value=8\nrun for 1000s\n"),
    # The two runs of each pair should cost the same for an event.
    ("chaos, 12 minutes", CHAOS.format(708, 720)),
    ("chaos, 2 hours", CHAOS.format(7188, 7200)),
    ("a rule with 100,000 keys", KEYS + "run for 10s\n"),
    ("a rule with 1,000,000 keys", KEYS + "run for 100s\n"),
]


def measure(zksim, scenario):
    """Events, CPU seconds, and the most memory in MiB."""
    with tempfile.NamedTemporaryFile("w", suffix=".scn") as file:
        file.write(HEAD + scenario)
        file.flush()
        with subprocess.Popen([zksim, "run", file.name], stdout=subprocess.PIPE, text=True) as run:
            text = run.stdout.read()
            _, status, usage = os.wait4(run.pid, 0)
            run.returncode = os.waitstatus_to_exitcode(status)
    if run.returncode != 0:
        sys.exit(f"{scenario}\n{text}")
    events = int(re.search(r"(\d+) events", text)[1])
    return events, usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024


def main():
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    # All runs take turns, so that a busy minute of the machine does not fall on one of them alone.
    rounds = [[measure(sys.argv[1], scenario) for _, scenario in RUNS] for _ in range(ROUNDS)]
    print("| run | events | ns of processor time an event | beside the first | MiB |\n|---|---|---|---|---|")
    first = None
    for (name, _), measured in zip(RUNS, zip(*rounds)):
        costs = sorted(seconds / events * 1e9 for events, seconds, _ in measured)
        cost = statistics.median(costs)
        first = first or cost
        memory = max(memory for _, _, memory in measured)
        print(f"| {name} | {measured[0][0]:,} | {cost:.0f} ({costs[0]:.0f} to {costs[-1]:.0f}) | {cost / first:.1f} | {memory:.0f} |")


if __name__ == "__main__":
    main()
