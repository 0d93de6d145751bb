#!/usr/bin/python3
"""tests/bench/settled.py ZKSIM SEEDS SPAN...: which failures of chaos a sweep misses with `--set endWhenSettled=SPAN`, over all known flaws."""
import json
import os
import subprocess
import sys

ROOT = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..")


def output_of(*command):
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
    if done.returncode not in (0, 1):
        sys.exit(f"{' '.join(command)}: status {done.returncode}")
    return done.stdout.splitlines()


def failures(zksim, flaws, seeds, span):
    """Pairs of flaw and seed."""
    sweep = [zksim, "sweep", "tests/data/full-chaos.scn", f"--seeds=1..{seeds}", f"-j{os.cpu_count()}", "--format=json", f"--set=endWhenSettled={span}"]
    runs = ((flaw, json.loads(line)) for flaw in flaws for line in output_of(*sweep, "--flaw", flaw)[:-1])
    return {(flaw, run["seed"]) for flaw, run in runs if not run["as_expected"]}


def listed(pairs):
    return ", ".join(f"{flaw} {seed}" for flaw, seed in sorted(pairs)) or "none"


def flaws_of(pairs):
    return {flaw for flaw, _ in pairs}


def main():
    if len(sys.argv) < 4:
        sys.exit(__doc__)
    zksim, seeds, spans = os.path.abspath(sys.argv[1]), int(sys.argv[2]), sys.argv[3:]
    flaws = [line.split()[0] for line in output_of(zksim, "list", "flaws") if line[:1].strip()]
    whole = failures(zksim, flaws, seeds, "0s")
    print(f"{len(flaws)} flaws with {seeds} seeds each: {len(whole)} whole runs fail, with {len(flaws_of(whole))} flaws", flush=True)
    for span in spans:
        early = failures(zksim, flaws, seeds, span)
        print(f"{span}: {len(early)} runs fail, with {len(flaws_of(early))} flaws")
        print(f"    missed: {listed(whole - early)}\n    fail only so: {listed(early - whole)}", flush=True)


if __name__ == "__main__":
    main()
