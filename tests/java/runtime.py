#!/usr/bin/python3
"""tests/java/runtime.py ZKSIM: correct Java passes with equal digests, what is not simulated is refused, and bad input gets one line."""
import contextlib
import ctypes
import json
import os
import re
import shutil
import sqlite3
import struct
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "support"))
from harness import check, run_tests, volume
from java import CASES, LIBRARIES, compile_java, digest, jars, jdk, scenario
from programs import FOLDER, call, has

JAR = "maven/zksim/zksim/1/zksim-1.jar"


def cases_of(name):
    return [f"{name}.{method}" for method in re.findall(r"(?m)^    static (?:void|Object) (\w+)\(\)", (CASES / f"{name}.java").read_text(encoding="utf-8"))]


def refuses(wanted, *arguments, **variables):
    text = call(2, "try", *arguments, **variables)
    check(re.search(wanted, text) and text.count("\n") == 1, f"not one line with '{wanted}': {text}")


def test_jar():
    call(0, "try", "--write-jar", "maven")
    has(call(0, "try", "--write-jar", "maven"), JAR)
    compile_java(f"{JAR}:{LIBRARIES}", *CASES.glob("*.java"))
    (FOLDER / JAR).with_suffix(".pom").write_text("<project/>", encoding="utf-8")
    refuses("files that zksim did not write", "--write-jar", "maven")


def make_tree():
    shutil.rmtree(FOLDER / "tree", ignore_errors=True)
    (FOLDER / "tree/real").mkdir(parents=True)
    (FOLDER / "tree/real/file").write_text("old", encoding="utf-8")


def test_correct_programs():
    make_tree()
    real = jdk("java", "-ea", "-cp", f"classes:{JAR}", "Cases", *cases_of("Concurrency"), *cases_of("Storage")).strip()
    make_tree()
    names = ["Concurrency", "State", "Storage", "Sockets"]
    programs = {f"2 as {name}": f"'-Dgiven=a b' -Dreal={real} Cases " + " ".join(cases_of(name)) for name in names}
    scenario(programs, "at 15s crash State-1 for 1s", "set readOnlyMode 1", class_path=LIBRARIES, seconds=30)
    fresh = [digest("run", "app.scn", f"--seed={seed}", "--history=app.db") for seed in range(2, volume(2, 3) + 1)]
    with contextlib.closing(sqlite3.connect(FOLDER / "app.db")) as history:
        passed = history.execute("SELECT count(*) FROM v_observations WHERE observation = 'passes'").fetchone()[0]
    check(passed == sum(2 * len(cases_of(name)) for name in names) + len(cases_of("State")), f"{passed} cases have passed")
    # Each of those runs had a new JVM.  With -j1 they follow others in one.
    for jobs in "-j1", "-j2":
        lines = call(0, "sweep", "app.scn", f"--seeds=1..{len(fresh) + 1}", jobs, "--format=json").splitlines()
        check([json.loads(line)["digest"] for line in lines[1:len(fresh) + 1]] == fresh, f"other digests with {jobs}")
    check([path.name for path in (FOLDER / "tree").rglob("*")] == ["real", "file"], "a copy has changed the real disk")


def test_same_as_a_real_jvm():
    cases = [case for name in ["SameSockets", "SameFiles", "SameJvm"] for case in cases_of(name)]
    scenario({"2 as Same": "Cases " + " ".join(cases)}, seconds=5)
    call(0, "run", "app.scn", "--history=same.db")
    shown = call(0, "show", "same.db", "--rows=5000")
    check(shown.count("zksim: note: ThreadInfo lacks") == 2, "not one note for each copy")
    real = re.findall(" at (.*>)", jdk("java", "-cp", f"classes:{JAR}", "Cases", *cases))
    for copy in ["Same-1", "Same-2"]:
        simulated = re.findall(copy + " at (.*>)", shown)
        differences = [pair for pair in zip(real, simulated) if pair[0] != pair[1]]
        check(not differences, f"real and simulated: {differences}")
        check(len(real) == len(simulated) > 300, f"{len(real)} real answers, and {len(simulated)} of {copy}")


def opens_of(files, *arguments):
    """Also watches for closes, because inotify merges equal events that follow each other."""
    libc, opened, closed = ctypes.CDLL(None), 0x20, 0x10
    with open(libc.inotify_init1(os.O_NONBLOCK), "rb", buffering=0) as events:
        watches = [libc.inotify_add_watch(events.fileno(), bytes(file), opened | closed) for file in files]
        call(0, *arguments)
        seen = [event[:2] for event in struct.iter_unpack("iIII", events.read(65536))]
    return [seen.count((watch, opened)) for watch in watches]


def test_lines_share_their_survey_and_not_their_loader():
    (FOLDER / "Line.java").write_text("""
        public class Line {
            public static void main(String[] words) throws Exception {
                new org.apache.zookeeper.ZooKeeper(System.getenv("ZKSIM_HOSTS"), 9000, e -> { }).exists("/", false);
                byte[] bytes = java.nio.file.Files.readAllBytes(java.nio.file.Path.of(words[0]));
                Class<?> made = java.lang.invoke.MethodHandles.lookup().defineClass(bytes);
                assert made.getDeclaredConstructor().newInstance().toString().equals(words[0]);
            }
            static Object never() { return Unused.class; }
        }
        class Made { public String toString() { return "one"; } }
        class Unused { }""", encoding="utf-8")
    compile_java(jars("zookeeper"), "Line.java", into="lines")
    made = (FOLDER / "lines/Made.class").rename(FOLDER / "one")
    (FOLDER / "two").write_bytes(made.read_bytes().replace(b"one", b"two"))
    files = FOLDER / "lines/Unused.class", FOLDER / "lines/only-summed.class"
    files[1].write_bytes(bytes(FOLDER))  # so that no earlier test has filled the cache
    scenario({"one": "Line one", "two": "Line two"}, class_path="lines:" + jars("zookeeper"), seconds=3)
    surveyed, summed = opens_of(files, "sweep", "app.scn", "--seeds=1..1", "-j1")
    check(surveyed - summed == 2, f"{surveyed - summed} reads; one survey needs two")


def test_direct_buffers_are_freed():
    scenario({"Buffers": "DirectBuffers"}, seconds=2)
    call(0, "sweep", "app.scn", "--seeds=1..10", "-j1", ZKSIM_JAVA_HEAP="2GiB")


def test_huge_arrays_stopped_threads_and_waits_for_the_collector():
    scenario({"4 as Drastic": "Drastic"}, seconds=5)
    call(0, "run", "app.scn", "--history=drastic.db")
    shown = call(0, "show", "drastic.db", "--rows=5000")
    check(shown.count("all is done") == shown.count("waits for the garbage collector") == 4, shown)


def test_refusals():
    for kind, what in {"udp": "UDP to Refused-2:9", "link": "this change to a file",
                       "device": "the device /dev/urandom", "asynchronous": "this way to write made",
                       "blocks": r"this wait in java.lang.StringBuffer.append\(\)"}.items():
        refuses(r"Refused.java:\d+: zksim does not simulate " + what, "-cp", "classes", "Refused", kind)
    check(not os.path.lexists(FOLDER / "made"), "a copy has reached the real disk")
    refuses(r"State.java:\d+: the class path lacks com.fasterxml", "-cp", "classes", "Cases", "State.libraries")


def test_bad_input():
    (FOLDER / "boot.txt").write_text("Start-Class: shop.Main\n", encoding="utf-8")
    jdk("jar", "--create", "--file", "boot.jar", "--manifest", "boot.txt", "boot.txt")
    (FOLDER / "cut.jar").write_bytes((FOLDER / "boot.jar").read_bytes()[:100])
    refuses("Spring Boot jar; unpack it .* shop.Main", "boot.jar")
    refuses("cut.jar cannot be read as a jar", "cut.jar")
    refuses("names no Main-Class", jars("slf4j-api"))
    refuses("no class Cases.class; did you mean Cases", "-cp", "classes", "Cases.class")
    refuses("add --junit", "-cp", "classes:" + LIBRARIES, "OlderTests")
    refuses("there is no file 'Gone.java'", "Gone.java")
    refuses("there is no folder 'gone'", "-cp", "classes", "Cases", "--with", "program java in gone Other")
    refuses("-D is for Java", "-Da=b", "app.py")
    refuses("all in Python or all in Java", "-cp", "classes", "Cases", "--with", f"program {__file__}")
    refuses("no JDK with a compiler", "boot.jar", JAVA_HOME=str(FOLDER))
    refuses("install Debian's libasm-java", "boot.jar", ZKSIM_ASM="none")
    (FOLDER / "bin").mkdir()
    shutil.copy("/bin/true", FOLDER / "bin/javac")
    (FOLDER / "release").write_text('IMPLEMENTOR="Old"\nJAVA_VERSION="11.0.2"\n', encoding="utf-8")
    refuses("Old JDK 11.0.2 is too old", "boot.jar", JAVA_HOME=str(FOLDER))
    (FOLDER / "release").write_text('IMPLEMENTOR="New"\nJAVA_VERSION="99"\n', encoding="utf-8")
    (FOLDER / "bin/java").write_text("#!/bin/sh\necho it lacks java.lang.Thread.exit >&2\nexit 2\n", encoding="utf-8")  # as Build.java ends
    (FOLDER / "bin/java").chmod(0o755)
    refuses("cannot simulate New JDK 99, because it lacks java.lang.Thread.exit", "boot.jar", JAVA_HOME=str(FOLDER))


run_tests(globals())
