#!/usr/bin/python3
"""tests/bench/programs.py ZKSIM [SEEDS [java]]: simulated seconds per CPU second of three copies of a kazoo or Java program under chaos, and their memory."""
import json
import os
import resource
import statistics
import subprocess
import sys
import tempfile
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


def measure(zksim, name, seeds):
    speeds, rates = zip(*(speed(zksim, name, seeds) for _ in range(REPETITIONS)))
    print(f"{os.path.basename(name):18} {statistics.median(speeds):4.0f} simulated s per CPU s ({min(speeds):.0f} to {max(speeds):.0f}), "
          f"{statistics.median(rates):.0f} operations per CPU s", flush=True)


def measure_memory(zksim, name, seeds):
    with sweep(zksim, name, 5 * seeds) as process:
        sizes = [mebibytes(process.pid) for _ in process.stdout]
    print("median MiB in each fifth of", 5 * seeds, "seeds:", *(f"{statistics.median(sizes[k * seeds:][:seeds]):.0f}" for k in range(5)))


def measure_java(zksim, seeds, folder):
    """A JVM takes seconds to start, so it gets more seeds.  A violation would be repeated in a new one, so no check of the program is on."""
    name, jar = os.path.join(folder, "java-latch"), "/usr/share/java/curator-recipes.jar"
    subprocess.run(["javac", "-d", folder, "-cp", jar, FOLDER / "java/Latch.java", FOLDER / "java/Client.java"], check=True)
    Path(name + ".scn").write_text(f"program 3 java -Dcurator-default-session-timeout=6000 -cp .:{jar} Latch\nchaos 0s..30s\nquiet from 30s\nrun for 90s\n")
    speed(zksim, name, 1)  # it may compile the host
    print(f"one seed of Java, which is repeated in a second JVM: {90 / speed(zksim, name, 1)[0]:.1f} CPU s")
    measure(zksim, name, 5 * seeds)
    measure_memory(zksim, name, 2 * seeds)


def main():
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    zksim, seeds = os.path.abspath(sys.argv[1]), int(sys.argv[2]) if len(sys.argv) > 2 else 40
    if sys.argv[3:] != ["java"]:
        for name in ("counter-fixed", "lock-holder", "semaphore-holders", "watches", "tree-cache"):
            measure(zksim, name, seeds)
        measure_memory(zksim, "lock-holder", seeds)
    with tempfile.TemporaryDirectory() as folder:
        measure_java(zksim, seeds, folder)


if __name__ == "__main__":
    main()
