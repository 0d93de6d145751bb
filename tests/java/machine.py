#!/usr/bin/python3
"""tests/java/machine.py ZKSIM: a command starts few JVMs and leaves none, and the machine's limits give status 3."""
import contextlib
import functools
import hashlib
import json
import os
import re
import resource
import shutil
import signal
import subprocess
import sys
import tempfile
import zipfile
from pathlib import Path

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "support"))
from harness import TOP, ZKSIM, check, needs, run_tests, volume, wait_until, with_seed
from java import compile_java, jars, scenario
from programs import FOLDER, call, has, write

APACHE = "--apache=" + jars("zookeeper")
NO_THREADS = """
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
int pthread_create(void *a, void *b, void *c, void *d) {
    static int count;
    int (*real)(void *, void *, void *, void *) = dlsym(RTLD_NEXT, "pthread_create");
    return ++count > 6 ? EAGAIN : real(a, b, c, d);
}
"""


def read(pid, name):
    try:
        return Path(f"/proc/{pid}/{name}").read_text(errors="replace")
    except OSError:
        return ""


def parent_of(pid):
    return int(re.search(r"PPid:\s*(\d+)|$", read(pid, "status"))[1] or 0)


class Command:
    """Runs zksim, and knows its processes by a variable that they inherit."""

    def __init__(self, *arguments, limit=None, **variables):
        self.output = tempfile.NamedTemporaryFile("w+")
        self.seen = {}  # the command line and the limits of each JVM
        self.process = subprocess.Popen(
            [ZKSIM, *arguments], cwd=FOLDER, env={**os.environ, **variables, "MARK": self.output.name},
            stdout=self.output, stderr=self.output, start_new_session=True, preexec_fn=lambda: self.prepare(limit))

    @staticmethod
    def prepare(limit):
        signal.signal(signal.SIGINT, signal.SIG_DFL)
        if limit:
            resource.setrlimit(limit[0], (limit[1], resource.getrlimit(limit[0])[1]))

    def processes(self):
        return [int(pid) for pid in os.listdir("/proc") if pid.isdigit() and self.output.name in read(pid, "environ")]

    def jvms(self):
        now = {pid: read(pid, "cmdline") + read(pid, "limits") for pid in self.processes()}
        now = {pid: text for pid, text in now.items() if "zksim.host." in text}
        self.seen = {**now, **self.seen}
        return list(now)

    def ends(self, status):
        while self.process.poll() is None:
            self.jvms()
            with contextlib.suppress(subprocess.TimeoutExpired):
                self.process.wait(0.2)
        text = Path(self.output.name).read_text()
        check(self.process.returncode == status, f"{self.process.args}: status {self.process.returncode}\n{text}")
        wait_until(lambda: not self.processes(), "no process is left")
        return text


@functools.cache
def class_path():
    compile_java(jars("zookeeper"), Path(TOP, "tests/java/machine/Needy.java"))
    return "classes:" + jars("zookeeper")


def needy(what):
    scenario({"needy": "Needy " + what}, class_path=class_path(), seconds=3)
    return "app.scn"


def one_server(*lines):
    (FOLDER / "one.scn").write_text("\n".join(["servers 1", "clients 1", *(lines or ["run for 1s"]), ""]))
    return "one.scn"


def test_try_starts_a_jvm_for_each_worker_and_one_to_repeat_runs():
    for jobs in 1, 2:
        command = Command("try", "-cp", class_path(), "Needy", "connection", "--copies=1", "--seeds=1..3", f"-j{jobs}")
        has(command.ends(1), "no answer", "The worst one needs", "Its page is")
        check(len(command.seen) == jobs + 1, f"{len(command.seen)} JVMs with -j{jobs}")


def test_try_refuses_a_finding_that_does_not_repeat():
    write("""
        try:
            zk.exists('/')
        except Exception:
            zk.retry(zk.create, '/' + os.readlink('/proc/self'))
            assert False
        """)
    has(call(2, "try", "app.py", "--copies=1", "--seeds=1..3", "-j1"), "app-points.scn seed", "not deterministic")


def test_an_interrupted_shrink_keeps_its_scenario():
    command = Command("shrink", "apache/zk-2354", APACHE, "--set=dampVotes=1", "-j1", "-o", "small.scn",
                      limit=(resource.RLIMIT_CPU, 987))

    def heeds():
        command.jvms()
        return int(re.search(r"SigCgt:\s*(\w+)", read(command.process.pid, "status"))[1], 16) >> signal.SIGINT - 1 & 1
    wait_until(heeds, "the search begins")
    os.killpg(command.process.pid, signal.SIGINT)
    check("--time" not in has(command.ends(1), "interrupted"), "the time is blamed")
    has((FOLDER / "small.scn").read_text(), "[known: zk-2354]", "dampVotes 1")
    check(len(command.seen) == 1, f"{len(command.seen)} JVMs")
    check(not re.search(r"Max cpu time +987", *command.seen.values()), "the JVM has inherited a soft limit of CPU time")


def test_a_whole_shrink_with_two_workers():
    """The scenario is small already, so few runs are needed."""
    name = one_server("property zookeeper.flushDelay 60000", "script client 1: create /a", "quiet from 1s",
                      "expect available-after-heal within 3s", "run for 5s")
    command = Command("shrink", name, APACHE, "--set=dampVotes=1", f"--effort={volume(1, 10)}", "-j2",
                      "--report=a.html")
    has(command.ends(0), "dampVotes 1")
    check(len(command.seen) == 2, f"{len(command.seen)} JVMs")


def test_killed_processes():
    for victim in "jvm", "keeper", "lender", "worker", "zksim":
        command = Command("sweep", one_server("run for 1h"), APACHE, "--seeds=1..100", "-j1")
        wait_until(command.jvms, "a JVM runs")
        jvm, = command.jvms()
        pids = {"jvm": jvm, "keeper": parent_of(jvm), "lender": parent_of(parent_of(jvm)), "zksim": command.process.pid}
        pids["worker"], = set(command.processes()) - set(pids.values())
        if victim == "worker":  # The command cannot end meanwhile, so only the borrower's death ends the JVM.
            command.process.send_signal(signal.SIGSTOP)
        try:
            os.kill(pids[victim], signal.SIGKILL)
            wait_until(lambda: jvm not in command.jvms(), "the JVM ends")
        finally:
            command.process.send_signal(signal.SIGCONT)
        text = command.ends(-signal.SIGKILL if victim == "zksim" else 3)
        check(victim == "zksim" or "was killed (signal 9)" in text, text)


@with_seed
def test_damped_votes(_, seed):
    """The seed has a storm of votes."""
    (FOLDER / "undamped.scn").write_text(Path(TOP, "scenarios/chaos.scn").read_text() + "set dampVotes 0\n")
    text = call(0, "sweep", "chaos", "undamped.scn", f"--seeds={seed}..{seed}", "-j1", APACHE, "--set=accept=all",
                "--format=json")
    damped, undamped = (json.loads(line)["events"] for line in text.splitlines()[:2])
    check(damped < undamped, "no storm is damped")


def test_full_heap():
    full = "heap of 128MiB is full; set a larger one, such as ZKSIM_JAVA_HEAP=512MiB"
    has(call(3, "sweep", needy("heap"), "--seeds=1..2", "-j1", ZKSIM_JAVA_HEAP="128MiB"), full)
    for wrong in "much", "1MiB", "-1":
        has(call(2, "run", "app.scn", ZKSIM_JAVA_HEAP=wrong), "expected a size from 128MiB")
    large = one_server("workload register rate=200/s read=0% value=60000", "run for 30s")
    has(call(3, "run", large, APACHE, ZKSIM_JAVA_HEAP="128MiB"), full)
    call(0, "run", needy("heap"), JAVA_TOOL_OPTIONS="-Xmx99m", _JAVA_OPTIONS="-Xmx99m")
    has(call(3, "run", needy("direct"), ZKSIM_JAVA_HEAP="128MiB"), full)


def test_limits_on_memory_and_threads():
    needs(b"__asan_init" not in Path(ZKSIM).read_bytes(), "a build without sanitizers, which reserve terabytes")
    subprocess.run(["cc", "-shared", "-fPIC", "-xc", "-", "-o", FOLDER.parent / "few.so"], input=NO_THREADS, text=True,
                   check=True)
    for run in ("run", one_server(), APACHE), ("run", needy("nothing")):
        has(Command(*run, limit=(resource.RLIMIT_AS, 1200 << 20)).ends(3), "ulimit -v")
        has(call(3, *run, LD_PRELOAD=str(FOLDER.parent / "few.so")), "cannot start a thread", "ulimit -u")


def test_limit_on_open_files():
    for count in 8, 16, 24:
        for run in ("run", one_server(), APACHE), ("run", needy("connection")):
            done = subprocess.run(["sh", "-c", f'ulimit -n {count}; exec "$@"', "sh", ZKSIM, *run], cwd=FOLDER,
                                  capture_output=True, text=True, check=False)
            check(done.returncode == 3 and "ulimit -n" in done.stderr, str(done))


def test_full_disk():
    command = Command("run", one_server(), APACHE, limit=(resource.RLIMIT_FSIZE, 1000), XDG_CACHE_HOME="full")
    has(command.ends(3), "File too large", "set XDG_CACHE_HOME")
    check(not list((FOLDER / "full/zksim").iterdir()), "a part of the host is left")


def test_damaged_cache_with_an_odd_path_and_foreign_options():
    run = ("sweep", one_server(), APACHE, "--seeds=1..1", "-j1")
    usual = Command(*run)
    digest = re.search(r"(?m)^digest \w+", usual.ends(0))[0]
    results = Path(re.search(r"java.base=([^\0]*)/java.base", *usual.seen.values())[1])
    odd = "a b:c,d=%20é日本\U0001f600"
    damaged = shutil.copytree(results, FOLDER / odd / "zksim" / results.name) / "java.base/zksim/runtime/Task.class"
    damaged.write_bytes(bytes(damaged.stat().st_size))
    names = "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS", "JDK_JAVAC_OPTIONS", "_JAVA_LAUNCHER_DEBUG"
    has(call(0, *run, XDG_CACHE_HOME=odd, **dict.fromkeys(names, "--unknown")), digest)
    has(call(2, "run", "one.scn", APACHE, XDG_CACHE_HOME="\udcff"), "set XDG_CACHE_HOME to another folder")
    call(0, "run", needy("connection"), XDG_CACHE_HOME=odd)


def test_asm_without_its_other_parts():
    for source in Path(TOP, "sim/plugin/java").rglob("*.java"):
        check("asm.commons" not in source.read_text(), f"{source} needs asm-commons")
    with zipfile.ZipFile(jars("asm-all")) as whole, zipfile.ZipFile(FOLDER / "asm.jar", "w") as part:
        for name in whole.namelist():
            if "/commons/" not in name:
                part.writestr(name, whole.read(name))
    call(0, "run", needy("connection"), ZKSIM_ASM="asm.jar", XDG_CACHE_HOME="a:b")


def test_old_java():
    (FOLDER / "8/lib").mkdir(parents=True)
    (FOLDER / "8/lib/rt.jar").touch()
    has(call(2, "run", one_server(), APACHE, JAVA_HOME="8"), "/8 is too old")
    (FOLDER / "8/release").write_text('JAVA_VERSION="1.8.0_452"\n')
    has(call(2, "run", one_server(), APACHE, JAVA_HOME="8"), "JDK 1.8.0_452 is too old")


def test_checksums():
    call(0, "try", "--write-jar", "maven")
    for file in (FOLDER / f"maven/zksim/zksim/1/zksim-1.{kind}" for kind in ("jar", "pom")):
        check(Path(f"{file}.sha1").read_text() == hashlib.sha1(file.read_bytes()).hexdigest(), f"{file}.sha1 is wrong")


run_tests(globals())
