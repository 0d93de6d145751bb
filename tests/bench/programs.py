#!/usr/bin/python3
"""tests/bench/programs.py ZKSIM [SEEDS]: simulated seconds per CPU second of three copies of a kazoo program under chaos, and their memory."""
import json
import os
import resource
import statistics
import subprocess
import sys
from pathlib import Path

FOLDER = Path(__file__).resolve().parents[2] / "scenarios" / "programs"
REPETITIONS = 3


def cpu_seconds():
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def sweep(zksim, name, seeds):
    return subprocess.Popen([zksim, "sweep", FOLDER / f"{name}.scn", f"--seeds=1..{seeds}", "-j1", "--format=json"],
                            stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)


def speed(zksim, name, seeds):
    """Counts all processes, with the start of Python and the checks."""
    before = cpu_seconds()
    with sweep(zksim, name, seeds) as process:
        runs = [json.loads(line) for line in process.stdout][:-1]
    if len(runs) != seeds:
        sys.exit(f"{name}: status {process.returncode}")
    seconds = cpu_seconds() - before
    return sum(run["simulated_ns"] for run in runs) / 1e9 / seconds, sum(run["counts"]["operations"] for run in runs) / seconds


def mebibytes(process):
    """The proportional set size of a process and its descendants."""
    try:
        own = sum(int(line.split()[1]) for line in Path(f"/proc/{process}/smaps_rollup").read_text().splitlines() if line.startswith("Pss:"))
        children = subprocess.run(["pgrep", "-P", str(process)], capture_output=True, text=True, check=False).stdout.split()
        return own / 1024 + sum(map(mebibytes, children))
    except OSError:
        return 0


def main():
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    zksim, seeds = os.path.abspath(sys.argv[1]), int(sys.argv[2]) if len(sys.argv) > 2 else 40
    for name in ("counter-fixed", "lock-holder", "semaphore-holders", "watches", "tree-cache"):
        speeds, rates = zip(*(speed(zksim, name, seeds) for _ in range(REPETITIONS)))
        print(f"{name:18} {statistics.median(speeds):4.0f} simulated s per CPU s ({min(speeds):.0f} to {max(speeds):.0f}), "
              f"{statistics.median(rates):.0f} operations per CPU s", flush=True)
    with sweep(zksim, "lock-holder", 5 * seeds) as process:
        sizes = [mebibytes(process.pid) for _ in process.stdout]
    print("median MiB in each fifth of", 5 * seeds, "seeds:", *(f"{statistics.median(sizes[k * seeds:][:seeds]):.0f}" for k in range(5)))


main()
