#!/usr/bin/python3
"""tests/programs/host.py ZKSIM: Python's standard library follows the simulation, and the rest is refused."""
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "support"))
from harness import check, run_tests
from programs import FOLDER, call, completes, has, run, write


def test_threads_and_time():
    completes("""
        import concurrent.futures as futures, datetime, logging.handlers, sched
        def takes(seconds, function, *arguments):
            start, date = time.monotonic(), datetime.datetime.now()
            function(*arguments)
            assert abs(time.monotonic() - start - seconds) < 0.2 and abs((datetime.datetime.now() - date).total_seconds() - seconds) < 0.2
        takes(1, time.sleep, 1)
        takes(1, threading.Event().wait, 1)
        takes(1, threading.Semaphore(0).acquire, True, 1)
        with futures.ThreadPoolExecutor(2) as pool:
            takes(2, lambda: list(pool.map(time.sleep, [1] * 4)))
        box, local, flag = queue.SimpleQueue(), threading.local(), threading.Event()
        local.value = 1
        threading.Timer(1, lambda: box.put(vars(local))).start()
        takes(1, lambda: box.put(box.get()))
        assert box.get() == {} and threading.current_thread() is threading.main_thread()
        plan = sched.scheduler()
        plan.enter(1, 0, list)
        takes(1, plan.run)
        threading.Timer(0.02, flag.set).start()
        while not flag.is_set():
            pass
        logging.basicConfig(handlers=[logging.handlers.RotatingFileHandler("app.log", maxBytes=1, backupCount=1)])
        logging.warning("no file")
    """)
    check(not (FOLDER / "app.log").exists(), "a log file was written")


def test_long_run_keeps_its_threads():
    """The host collects garbage after thousands of steps."""
    completes("""
        class Cycle:
            def __del__(self):
                time.sleep(0.01)
                collected.set()
        cycle, collected = Cycle(), threading.Event()
        cycle.itself = cycle
        del cycle
        for _ in range(2500):
            time.sleep(0.001)
        assert collected.is_set() and zk.exists("/")
    """)


def test_what_an_ended_thread_leaves_may_wait():
    completes("""
        class Slow:
            def __del__(self):
                time.sleep(1)
                freed.append(zk.exists("/") and type(self).__name__)
        class Data(bytes, Slow):
            pass
        class Worker(threading.Thread, Slow):
            def run(self):
                zk.set("/", Data())
        freed = []
        Worker().start()
        time.sleep(10)
        assert sorted(freed) == ["Data", "Worker"], freed
        thread = threading.Thread(target=lambda: zk.set("/", Data()))
        thread.start()
        thread.join()
        assert len(freed) == 3 and not sys.modules["zksim_host.programs.calls"].latest
    """)
    run(2, "__del__() waits outside the program's threads", """
        class Data(bytes):
            def __del__(self):
                time.sleep(1)
        other = type(zk)("%s:%d" % zk.hosts[0])
        other.start_async(), other.set_async("/", Data()), other.exists_async("/"), other.stop()
        time.sleep(5)
    """)


def test_contexts():
    completes("""
        import contextvars
        tenant, seen = contextvars.ContextVar("tenant", default=None), []
        tenant.set("a")
        for options in [{}, {"context": contextvars.copy_context()}][:1 + (sys.version_info >= (3, 14))]:
            thread = threading.Thread(target=lambda: (time.sleep(1), seen.append(tenant.get())), **options)
            thread.start()
            thread.join()
            assert seen.pop() == ("a" if options else None)
    """)


def test_what_stays_in_the_process():
    completes("""
        import multiprocessing.pool, platform
        assert platform.platform().startswith("Linux") and platform.node() == "app-1"
        with multiprocessing.pool.ThreadPool(3) as pool:
            assert pool.map(zk.create, ["/a", "/b"]) == ["/a", "/b"]
        reader, writer = os.pipe()
        threading.Timer(1, os.write, [writer, b"x"]).start()
        assert os.read(reader, 9) == b"x"
    """)


def test_seed_picks_the_thread():
    write("""
        order = []
        for number in (1, 2):
            threading.Timer(1, order.append, [number]).start()
        time.sleep(2)
        zksim.observation("first", "thread")(order[0])
    """, "sometimes first thread=1", "sometimes first thread=2", seconds=4)
    call(0, "sweep", "app.scn", "--seeds=1..8", "-j1")


def test_copies_and_lives_share_nothing():
    completes("""
        import json, kazoo, uuid
        assert not hasattr(json, "mark") and not hasattr(kazoo, "mark") and "MARK" not in os.environ
        json.mark = kazoo.mark = os.environ["MARK"] = "x"
        for unique in (uuid.uuid4(), uuid.uuid1(), random.random(), random.Random().random(), os.getpid()):
            zk.create(f"/{unique}")
        try:
            time.sleep(4)
        except BaseException:
            zk.create("/cleaned-up")
        assert not zk.exists("/cleaned-up")
    """, "at 2s crash app-1 for 1s", copies=3)


def with_library(source, program, *lines, copies=2):
    """The program imports a synthetic library before anything else."""
    (FOLDER / "site-packages").mkdir(exist_ok=True)
    (FOLDER / "site-packages/library.py").write_text(source)
    write(program + "\nzksim.observation('done')()", *lines, "expect observed done", copies=copies, seconds=5)
    app = FOLDER / "app.py"
    app.write_text("import sys; sys.path.append('site-packages'); import library; " + app.read_text())


def test_imports_are_paid_once():
    """The real process that has run the import shows in /proc."""
    with_library("import multiprocessing, os, platform, sysconfig, time\n"
                 "platform.system(), sysconfig.get_platform(), (lambda: time.time())()\n"
                 "process, marks = os.readlink('/proc/self'), []",
                 "assert library.process == open('/proc/self/stat').read().split()[3] and not library.marks\n"
                 "library.marks.append(me); time.sleep(2)", "at 2s crash app-1 for 100ms")
    call(0, "run", "app.scn")


def test_what_an_import_keeps_is_the_copys_own():
    values = ("random.random()", "random.Random().random()", "uuid.uuid4()", "os.getpid()", "platform.node()",
              "socket.gethostname()", "dict(os.environ)['HOSTNAME']", "zksim.me()", "time.time()", "None")
    with_library("import os, platform, random, socket, sys, time, uuid, zksim\n"
                 + "".join(f"if sys.argv[1:] == ['{index}']: own = {value}\n" for index, value in enumerate(values))
                 + "if own is None: file = open(__file__); own = zksim.me(); assert file.read()", "", copies=1)
    (FOLDER / "app.py").write_text(
        "import sys, time, zksim; sys.path.append('site-packages'); from library import own\n"
        "assert own == time.time() if sys.argv[1] == '8' else own\n"
        "from kazoo.client import KazooClient; zk = KazooClient(); zk.start()\n"
        "sys.argv[1] == '8' or zk.create(f'/{own}'); zksim.observation('done')()")
    lines = [f"program 2 as {chr(97 + index)}-kind app.py {index}" for index in range(len(values))]
    (FOLDER / "app.scn").write_text("\n".join([*lines, "expect observed done", "run for 3s", ""]))
    call(0, "run", "app.scn")


def test_crash_in_an_import():
    with_library("import ctypes; ctypes.string_at(0)", "")
    said = has(call(1, "try", "app.py", "--copies=1", "-j1", "--diagnosis=none"),
               "Python ends abruptly (Segmentation fault)", "The interpreter")
    check("--znode" not in said, said)


def test_killed_copy_is_the_machines_failure():
    run(3, "killed", "import ctypes; ctypes.pythonapi['raise'](signal.SIGKILL)")


def test_caches_from_before_the_host():
    """Large libraries such as eventlet push the first entries out of the caches of typing."""
    completes("""
        import typing
        first = typing.Union[bytes, bytearray]  # typing itself has used it
        for kind in [type("Kind", (), {}) for _ in range(300)]:
            typing.Optional[kind]
        assert typing.Union[bytes, bytearray] is not first
    """, seconds=3)


def test_four_letter_words():
    completes("assert zk.server_version() >= (3, 4) and zk.command() == 'imok'", seconds=3)
    completes("assert 'Mode' in zk.command(b'srvr') and zk.command(b'isro') == 'rw' and 'whitelist' in zk.command()",
              "set fourLetterWords isro,mntr", seconds=3)
    run(2, "fourLetterWords", "", "set fourLetterWords isro,rouk")


def test_no_address_decides():
    write("""
        import concurrent.futures as futures, functools
        ballast = [(object(), lambda: 0, [], queue.Queue()) for _ in range(int(os.environ["BALLAST"]))]
        class Thing:
            def method(self):
                pass
        for make in (object, Thing, lambda: Thing().method, lambda: lambda: 0, lambda: [].append, lambda: functools.partial(print), futures.Future,
                     lambda: type("Kind", (), {})):
            things = [make() for _ in range(20)]
            zk.create("/order-", bytes(things.index(thing) for thing in set(things)) + b"%d" % id(Thing()), sequence=True)
        zksim.observation("done")()
    """, "expect observed done", seconds=3)
    digests = {call(0, "run", "app.scn", BALLAST=count).split()[-1] for count in ("0", "1234")}
    check(len(digests) == 1, digests)


def test_failures():
    run(1, "AssertionError: assert me == 7 (app.py:2)", "assert me == 7")
    run(1, "ZeroDivisionError", "threading.Thread(target=lambda: 1 / 0).start()")
    run(1, "KeyError: 1 (app.py:2)", "zk.exists('/a', lambda event: {}[1]); zk.create('/a'); time.sleep(1)")
    run(1, "KeyError: 1 (app.py:2)", "zk.add_listener(lambda state: {}[1]); time.sleep(9)", "at 2s reset app-1 | servers")
    run(1, "AssertionError: unread", "import concurrent.futures as f; f.ThreadPoolExecutor().submit(zksim.broken, 'unread')")
    run(1, "Python ends abruptly (Segmentation fault)", "import ctypes; ctypes.string_at(0)")
    completes("zk.exists('/a', lambda event: zk.exists('/a')); zk.stop()")


def test_ends():
    completes("""
        signal.signal(signal.SIGTERM, lambda *_: sys.exit())
        threading.Timer(1, os.kill, [os.getpid(), signal.SIGTERM]).start()
        try:
            time.sleep(100)
        except SystemExit:
            pass
    """)
    dies_in_doubt = "if not zk.exists('/second-life'): zk.create('/second-life'); zk.add_listener(lambda state: os._exit(1)); time.sleep(99)"
    completes(dies_in_doubt, "at 2s reset app-1 | servers", "quiet from 5s")
    run(1, "app.py exits with status 1: FAILED", "import unittest\nclass Test(unittest.TestCase):\n def test(self): self.fail()\nzk.stop(); unittest.main()")
    run(1, "AssertionError", "time.sleep(4)\ntry: assert False\nexcept Exception: sys.exit(1)", "at 2s reset app-1 | servers")
    completes("zk.create('/only-once')", "quiet from 5s")
    run(0, "as expected", "threading.Timer(2, zksim.observation('late')).start()", "expect observed late")


def test_import_that_waits():
    (FOLDER / "slow.py").write_text("import time\ntime.sleep(1)\nvalue = 1\n")
    (FOLDER / "older.py").write_text("print 'Python 2'\n")
    completes("""
        if sys.version_info < (3,):
            import older
        def use():
            from slow import value
        threading.Thread(target=use).start()
        use()
    """)


def test_beliefs():
    run(1, "violated mutual-exclusion", "time.sleep(2 * me)\nwith zksim.acquired(zk):\n zksim.acquired(zk).ends(); time.sleep(5)", copies=2)
    completes("with (zksim.acquired, zksim.leading)[me](zk, 1) as belief: belief.acts(); time.sleep(2); belief.acts()", copies=2)
    run(1, "violated mutual-exclusion", "with zksim.acquired(zk): time.sleep(5)", copies=2)
    run(1, "violated one-master", "with zksim.leading(zk): time.sleep(5)", copies=2)
    completes("with zk.Lock('/lock'), zksim.acquired(zk): time.sleep(1)", "expect mutual-exclusion", copies=2)
    completes("time.sleep(3 * me); zksim.leading(zk)", "expect one-master", copies=2)


def test_refusals():
    for what, source in (("asyncio", "import asyncio; asyncio.run(asyncio.sleep(1))"), ("TLS", "KazooClient(use_ssl=True).start()"),
                         ("a Unix socket", "socket.socket(socket.AF_UNIX).connect('x')"), ("a real socket", "import _socket; _socket.socket()"),
                         ("multiprocessing", "import multiprocessing as m; m.get_context('spawn').Process().start()"),
                         ("writing files", "open('state', 'w')")):
        said = run(2, f"app.py:3: {what} is not simulated; ", f"try:\n {source}\nexcept BaseException: pass")
        has(said, "`inspect`" if what == "writing files" else "run this program in real time against `zksim serve`")
    has(call(2, "sweep", "app.scn"), "writing files is not simulated")
    run(2, "has no module nowhere; install it", "import nowhere")
    check(not (FOLDER / "state").exists(), "a file was written")


run_tests(globals())
