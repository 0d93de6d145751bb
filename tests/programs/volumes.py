#!/usr/bin/python3
"""tests/programs/volumes.py ZKSIM: a volume outlives its copy or is shared, and stays off the real disk."""
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "support"))
from harness import check, run_tests, volume
from java import CASES, compile_java
from programs import FOLDER, call, has, write

VOLUMES = "ZKSIM_SYNC=always ZKSIM_VOLUME=/zksim/own ZKSIM_SHARED_VOLUME=ha"
KILL = "at 5s kill app-1 for 1s"
(FOLDER / "ha").mkdir()
(FOLDER / "ha/first").write_text("real")


def run(status, program, *lines, command=("run", "--strict")):
    (FOLDER / "app.scn").write_text("\n".join([f"program 2 as app {program}", *lines, "run for 12s", ""]))
    text = call(status, *command, "app.scn")
    real = {path.name: path.read_text() for path in (FOLDER / "ha").iterdir()}
    check(real == {"first": "real"} and not os.path.exists("/zksim/own"), f"the real disk has {real}")
    return text


def test_bad_declarations():
    write("")
    for words, why in (("", "empty name"), ("a::b", "empty name"), ("a:a/b", "nested"), ("//", "below /"),
                       ("app.py", "cannot be a volume"), ("$HOSTNAME", "no variable"), ("a ZKSIM_SYNC=1", "always"),
                       (f"a ZKSIM_SHARED_VOLUME='{FOLDER.resolve()}/a/'", "twice"), ("a ZKSIM_WRITES=print", "empty")):
        has(run(2, f"ZKSIM_VOLUME={words} app.py"), why)
    has(run(2, f"{VOLUMES} app.py", "program as b ZKSIM_SHARED_VOLUME=ha/b app.py"), "nested")


def test_python():
    write("""
        import fcntl, shutil, unittest
        from pathlib import Path
        raises, state = unittest.TestCase().assertRaises, Path("/zksim/own/state")
        if me == 1:
            claim, early = open("ha/claim", "x+"), open("ha/first")
            raises(OSError, os.rmdir, state.parent)
            time.sleep(2)
            assert not state.exists() and early.read() == "real1"
            assert time.time() - os.path.getmtime("ha/first") > 0.5
            print(2, end="", file=open("ha/first", "a"))
            os.mkdir("ha/a")
            os.rename("ha/first", "ha/a/log")
            os.remove("ha/claim")
            time.sleep(2)
            assert claim.read() == "deleted" and os.path.samestat(os.fstat(early.fileno()), os.stat("ha/a/log"))
        elif not state.exists():
            time.sleep(1)
            raises(FileExistsError, open, "ha/claim", "x")
            Path("draft").write_text("abcdef")
            raises(OSError, os.rename, "draft", state)
            shutil.copyfile("draft", state)
            with open(state, "r+") as file:
                fcntl.flock(file, fcntl.LOCK_EX)
                file.write("A")
                file.truncate(3)
            os.utime(state, (7, 7))
            log, claim, before = open("ha/first", "ab", 0), os.open("ha/claim", os.O_WRONLY), os.path.getmtime("ha")
            log.write(b"1")
            time.sleep(2)
            assert os.path.getmtime("ha") > before
            log.write(b"3")
            os.writev(claim, [b"del", b"eted"])
            time.sleep(100)
        else:
            assert state.read_text() == "Abc" and state.stat().st_mtime == 7 and not os.path.exists("draft")
            assert os.listdir("ha") == ["a"] and Path("ha/a/log").read_text() == "real123"
            zksim.observation("done")()
    """)
    lines = f"{VOLUMES} app.py", KILL, "expect observed done", "expect all guarantees"
    run(0, *lines, "inspect")
    run(0, *lines, command=("sweep", "--seeds=1..2", "-j1"))


def test_an_append_costs_only_its_bytes():
    write("""
        log = os.fdopen(os.open("ha/log", os.O_WRONLY | os.O_CREAT | os.O_APPEND), "wb", 0)
        for _ in range(200):
            log.write(bytes(2000))
            with open("ha/log", "ab") as again:
                again.write(bytes(2000))
            time.sleep(0.01)
        time.sleep(2)
        assert os.path.getsize("ha/log") == 1600000
    """)
    run(0, f"{VOLUMES} app.py")


def test_refusals():
    for source, why in (("import fcntl; fcntl.flock(open('ha/first'), fcntl.LOCK_SH)", "app.py:2: a file lock"),
                        ("import mmap; file = open('ha/first', 'r+'); mmap.mmap(file.fileno(), 0)", "mapping"),
                        ("open('ha/big', 'wb').write(bytes(33 << 20))", "32 MiB"),
                        ("open('/zksim/own/big', 'wb').write(bytes(17 << 20))", "32 MiB")):
        write(source)
        has(run(2, f"{VOLUMES} app.py"), why)


def test_try():
    write("open('/zksim/own/state', 'a').write(open('ha/first').read()); zk.exists('/')")
    call(1, "try", "--seeds=1..1", "-j1", "--faults=lose-answer", f"--copies={volume(1, 3)}",
         "--diagnosis=none", *VOLUMES.split(), "app.py")
    has(call(0, "run", "zksim-try/app-shrunk.scn"), "ConnectionLoss (app.py:2)")


def test_java():
    compile_java(".", CASES / "OnVolumes.java")
    program = f"{VOLUMES} java -cp classes OnVolumes"
    run(0, program, KILL, command=("run", "--history=java.db"))
    has(call(0, "show", "java.db", "--rows=5000"), "all is done")
    run(0, program, KILL, command=("sweep", f"--seeds=1..{volume(2, 4)}", "-j1"))
    has(run(2, program + " lock"), "OnVolumes.java", "a file lock on a shared volume")


run_tests(globals())
