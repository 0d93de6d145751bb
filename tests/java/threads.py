#!/usr/bin/python3
"""tests/java/threads.py ZKSIM: a run is the same with continuations, with real threads and with other JVM options."""
import os
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "support"))
from harness import TOP, check, needs, run_tests
from java import CASES, compile_java, jars, jdk, scenario
from programs import FOLDER, call, has

ZOOKEEPER = jars("zookeeper")
HOME = FOLDER / "jdk"
UNRELATED = "-Dunrelated=1 -Djava.unrelated=2 -XX:-UseCompressedOops"


def has_continuations(home):
    release = (home / "release").read_text(encoding="utf-8") if (home / "bin/javac").exists() else ""
    return any(int(number) >= 21 for number in re.findall(r'JAVA_VERSION="(\d+)', release))


def find_jdk():
    prefix = Path(TOP, "build/jdks/25")  # as in tests/install/jdks.sh
    fetched = prefix / "lib/jvm"
    homes = [Path(os.environ.get("JAVA_HOME", fetched)), *sorted(Path("/usr/lib/jvm").glob("*")), fetched]
    if not any(map(has_continuations, homes)):
        needs(shutil.which("micromamba"), "a JDK from 21 on, or micromamba")
        subprocess.run(["micromamba", "create", "-q", "-y", "-p", prefix, "--override-channels", "-c", "conda-forge",
                        "openjdk=25"], check=True)
    return next(filter(has_continuations, homes))


def wrap(real):
    """Makes a JDK whose java takes more options from the environment."""
    (HOME / "bin").mkdir(parents=True)
    for name in "release", "lib", "bin/javac":
        (HOME / name).symlink_to(real / name)
    java = shlex.quote(str(real / "bin/java"))
    (HOME / "bin/java").write_text(f'#!/bin/sh\nexec {java} $MORE_OPTIONS "$@"\n', encoding="utf-8")
    (HOME / "bin/java").chmod(0o755)


def check_each_way(*arguments):
    if not HOME.exists():
        wrap(find_jdk())
    digests = []
    for variables in {}, {"ZKSIM_REAL_THREADS": "1", "MORE_OPTIONS": UNRELATED}:
        text = call(0, *arguments, JAVA_HOME=str(HOME), XDG_CACHE_HOME=str(FOLDER / "cache"), **variables)
        digests.append(re.search(r"(?m)^digest (\w+)", text)[1])
    check(digests[0] == digests[1], f"the digests differ: {digests}")


def test_threads_follow_the_specification():
    compile_java(ZOOKEEPER, "--release", "17", *(CASES / f"{name}.java" for name in ("Lifecycle", "Pinned", "Hoarder")))
    real = jdk("java", "-cp", "classes", "Lifecycle", "10").strip()
    scenario({"Lifecycle": "-Dstatus=1 Lifecycle 300"}, class_path=ZOOKEEPER, seconds=10)
    has(call(2, "run", "app.scn"), has(real, "main has ended"))  # zksim quotes the last line before such an exit


def test_programs_each_way():
    scenario({"2 as Pinned": "Pinned", "Lifecycle": "Lifecycle 30"}, "at 2s crash Pinned-1 for 1s",
             class_path=ZOOKEEPER, seconds=5)
    check_each_way("sweep", "app.scn", "--seeds=1..3", "-j1")


def test_no_thread_outlives_its_run():
    scenario({"Hoarder": "Hoarder"}, class_path=ZOOKEEPER, seconds=1)
    check_each_way("sweep", "app.scn", "--seeds=1..50", "-j1")  # together they need more than the heap


def test_servers_each_way():
    lines = ["servers 3", "clients 1", "workload mixed rate=5/s", "at 2s crash leader for 1s", "run for 5s", ""]
    (FOLDER / "jar.scn").write_text("\n".join(lines), encoding="utf-8")
    check_each_way("sweep", "jar.scn", f"--apache={ZOOKEEPER}", "--seeds=1..2", "-j1")


def test_the_log_and_the_held_threads_each_way():
    with open(FOLDER / "jar.scn", "a", encoding="utf-8") as file:
        file.write("at 0s hold servers Leader.lead 5ms\n")
    shown = []
    for variables in {}, {"ZKSIM_REAL_THREADS": "1"}:
        call(0, "run", "jar.scn", f"--apache={ZOOKEEPER}", "--record=messages", "--history=h.db", JAVA_HOME=str(HOME),
             XDG_CACHE_HOME=str(FOLDER / "cache"), **variables)
        shown.append(has(call(0, "show", "h.db", "--from=0s", "--rows=5000"), "Exception at ", "[thread-held]"))
    check(shown[0] == shown[1], set(shown[0].splitlines()) ^ set(shown[1].splitlines()))


run_tests(globals())
