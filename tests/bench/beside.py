#!/usr/bin/python3
"""tests/bench/beside.py LIBRAFT ZKSIM [OTHER_ZKSIM...]: events, seeds and explorations per CPU second, of each build in turns.

LIBRAFT is the program made of libraft.c.  A machine's own speed varies by a third, so only figures of one call compare.
"""
import os
import re
import statistics
import subprocess
import sys
import tempfile

ROOT = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..")
ROUNDS = 5
SEEDS = 40
# As in `zksim bench`.
BUSY = "title busy\nservers 5\nclients 10\nnetwork lan\nworkload register rate=4000/s read=70% keys=16 window=16\nrun for 30s\n"


def run(command):
    """What it prints, and the CPU seconds of it and its children."""
    with subprocess.Popen(command, cwd=ROOT, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as process:
        text = process.stdout.read()
        _, status, usage = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
    if process.returncode != 0:
        sys.exit(f"{' '.join(command)}: status {process.returncode}")
    return text, usage.ru_utime + usage.ru_stime


def million_events(command):
    text, seconds = run(command)
    return int(re.search(r"(\d+) events", text)[1]) / seconds / 1e6


def measure(zksim, busy):
    return {
        "million events, level `ops`": million_events([zksim, "run", busy]),
        "million events, level `messages`": million_events([zksim, "run", busy, "--record", "messages"]),
        "seeds of `chaos`": SEEDS / run([zksim, "sweep", "scenarios/chaos.scn", f"--seeds=1..{SEEDS}"])[1],
        "whole explorations of `zab`": 1 / run([zksim, "explore", "scenarios/explore/zab.scn"])[1],
    }


def spread(values):
    return f"{statistics.median(values):.3g} ({min(values):.3g} to {max(values):.3g})"


def main():
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    libraft, *builds = map(os.path.abspath, sys.argv[1:])
    with tempfile.NamedTemporaryFile("w", suffix=".scn") as busy:
        busy.write(BUSY)
        busy.flush()
        rounds = [(million_events([libraft]), [measure(zksim, busy.name) for zksim in builds]) for _ in range(ROUNDS)]
    print(f"| per CPU second | {' | '.join(sys.argv[2:])} |\n|---|{'---|' * len(builds)}")
    for what in rounds[0][1][0]:
        print(f"| {what} | {' | '.join(spread([ours[i][what] for _, ours in rounds]) for i in range(len(builds)))} |")
    print(f"\nlibraft: {spread([peer for peer, _ in rounds])} million events")


if __name__ == "__main__":
    main()
