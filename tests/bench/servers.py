#!/usr/bin/python3
"""tests/bench/servers.py ZKSIM [JAR [SEEDS]]: simulated seconds per CPU second of Apache's server and of zksim's under chaos, and the memory."""
import os
import statistics
import sys
import tempfile
from pathlib import Path

from programs import REPETITIONS, measure_memory, speed

LOAD = "servers 3\nclients 3\nset tickTime 500ms\nworkload mixed rate=20/s\nchaos 0s..20s\nquiet from 20s\nrun for 35s\n"


def main():
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    zksim, jar = os.path.abspath(sys.argv[1]), os.path.abspath(sys.argv[2] if len(sys.argv) > 2 else "/usr/share/java/zookeeper.jar")
    seeds = int(sys.argv[3]) if len(sys.argv) > 3 else 100
    with tempfile.TemporaryDirectory() as folder:
        theirs, ours = os.path.join(folder, "apache"), os.path.join(folder, "zksim")
        Path(theirs + ".scn").write_text(f"apache {jar}\n{LOAD}")
        Path(ours + ".scn").write_text(f"set fileSystem 1\n{LOAD}")
        speed(zksim, theirs, 1)  # it may compile the host
        pairs = [(speed(zksim, theirs, seeds)[0], speed(zksim, ours, seeds)[0]) for _ in range(REPETITIONS)]
        for name, figures in (("Apache's server", [a for a, _ in pairs]), ("zksim's server", [b for _, b in pairs]), ("ratio", [b / a for a, b in pairs])):
            print(f"{name:16} {statistics.median(figures):6.0f} ({min(figures):.0f} to {max(figures):.0f})", flush=True)
        measure_memory(zksim, theirs, seeds // 2)


main()
