#!/usr/bin/python3
"""tests/bench/java_beside.py BEFORE AFTER JAR [SEEDS]: the CPU time of two programs with Java, in turns.

Both use the JDK that JAVA_HOME names.  The seeds are swept in two halves, and each half starts its own JVM."""
import ctypes
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

from programs import FOLDER, cpu_seconds, mebibytes

FIRST_SEED = 50001  # nothing is tuned with these
CURATOR = "/usr/share/java/curator-recipes.jar"
PR_SET_CHILD_SUBREAPER = 36


def measure(*command):
    """Returns its CPU seconds, its lines, and its memory at each tenth line."""
    before, lines, sizes = cpu_seconds(), [], []
    with subprocess.Popen([*command, "-j1"], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as process:
        for line in process.stdout:
            lines.append(line)
            if command[1] == "sweep" and len(lines) % 10 == 5:
                sizes.append(mebibytes(process.pid))
    if process.returncode not in (0, 1):
        sys.exit(f"{command}: status {process.returncode}")
    try:
        while True:  # a JVM that outlives its command counts too
            os.wait()
    except ChildProcessError:
        return cpu_seconds() - before, lines, sizes


def compare(programs, label, *arguments):
    old, new = (measure(program, *arguments) for program in programs)
    memory = f"; MiB after: {' '.join(f'{size:.0f}' for size in new[2])}" if new[2] else ""
    print(f"{label}: {old[0]:.1f} CPU s before, {new[0]:.1f} after, {old[0] / new[0]:.2f} times{memory}", flush=True)
    return old[1], new[1]


def main():
    if len(sys.argv) < 4:
        sys.exit(__doc__)
    *programs, jar = (os.path.abspath(path) for path in sys.argv[1:4])
    half = int(sys.argv[4]) // 2 if len(sys.argv) > 4 else 100
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        Path("short.scn").write_text("run for 1s\n", encoding="utf-8")
        for program in programs:  # it may compile its host
            measure(program, "sweep", "short.scn", "--seeds=1..1", "--apache", jar)
        failing = []
        for first in FIRST_SEED, FIRST_SEED + half:
            seeds = f"{first}..{first + half - 1}"
            sides = compare(programs, f"sweep {seeds}", "sweep", "chaos", "--seeds", seeds, "--apache", jar,
                            "--format=json")
            old, new = ({run["seed"] for run in map(json.loads, lines[:-1]) if not run["as_expected"]}
                        for lines in sides)
            print(f"  {len(old)} seeds fail before, and {len(new)} after")
            failing += sorted(old & new)
        sources = FOLDER / "java/Counter.java", FOLDER / "java/Client.java"
        subprocess.run(["javac", "--release", "17", "-d", "classes", "-cp", CURATOR, *sources], check=True)
        compare(programs, "try", "try", "--seeds=1..10", "--class-path", f"classes:{CURATOR}", "Counter")
        for seed in failing[:1]:
            compare(programs, f"shrink {seed}", "shrink", "chaos", f"--seed={seed}", "--apache", jar, "--effort=1",
                    "-o", "small.scn")


if __name__ == "__main__":
    main()
