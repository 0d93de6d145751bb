#!/usr/bin/python3
"""tests/programs/cluster.py ZKSIM: copies reach each other by TCP, and the network's faults apply."""
import contextlib
import os
import sqlite3
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "support"))
from harness import check, run_tests
from java import CASES, compile_java, scenario
from programs import FOLDER, call, completes, has, write

# app-1 serves for ever, so only app-2 can complete.
ECHO = """
        import socketserver, unittest
        raises = unittest.TestCase().assertRaises
        class Echo(socketserver.StreamRequestHandler):
            def handle(self):
                for line in self.rfile:
                    self.wfile.write(line)
                self.wfile.write(socket.getfqdn(self.client_address[0]).encode())
        if me == 0:
            private = socket.create_server(("localhost", 7001))
            several = [socket.create_server((host, 7003), reuse_port=True) for host in ("localhost", "", "")]
            socketserver.ThreadingTCPServer(("", 7000), Echo).serve_forever()
        time.sleep(2)
        def dial(port=7000):
            return socket.create_connection(("app-1", port), timeout=1)
"""


def query(text):
    with contextlib.closing(sqlite3.connect(FOLDER / "app.db")) as history:
        return history.execute(text).fetchall()


def test_data_refusals_and_half_close():
    completes(ECHO + """
        raises(ConnectionRefusedError, dial, 7002)
        raises(ConnectionRefusedError, dial, 7001)
        dial(7003)
        own, data = dial(), b"x" * 1500000 + bytes(range(256)) + b"\\n"
        own.sendall(data)
        own.shutdown(socket.SHUT_WR)
        assert own.makefile("rb").read() == data + b"app-2"
        for _ in range(600):  # more than a copy may have, so dropping one must close it
            dial()
    """, copies=2)


def test_partition_and_crash():
    completes(ECHO + """
        own = dial()
        time.sleep(5)
        own.sendall(b"late\\n")
        raises(socket.timeout, own.recv, 9)
        raises(socket.timeout, dial)
        own.settimeout(None)
        assert own.recv(9) == b"late\\n"
        raises(ConnectionResetError, own.recv, 9)
        raises(ConnectionRefusedError, dial)
        time.sleep(5)
        dial()
    """, "at 6s partition app-1 | app-2 for 6s", "at 25s crash app-1 for 1s", copies=2, seconds=35)
    call(0, "run", "app.scn", "--record=messages", "--history=app.db")
    has(call(0, "show", "app.db", "--rows=5000"), "TCP connect", "port=7000", "TCP accept")
    kinds = {row[0] for row in query("SELECT message FROM v_messages WHERE channel = 'guest'")}
    check(kinds == {"TCP connect", "TCP accept", "TCP close", "log"}, f"the history has {kinds}")


def test_a_resumed_copy_finds_what_arrived_during_its_pause():
    completes("""
        import select
        if me == 0:
            listener = socket.create_server(("", 7000))
            callers = [listener.accept()[0] for _ in range(2)]
            for _ in range(7):
                for caller in callers:
                    caller.sendall(b"x")
                time.sleep(1)
            time.sleep(99)
        time.sleep(2)
        both = [socket.create_connection(("app-1", 7000), timeout=3) for _ in range(2)]
        start = time.monotonic()
        while time.monotonic() < start + 4:  # until after the pause
            for own in select.select(both, [], [], 0)[0]:
                own.recv(99)
            time.sleep(0.01)
        assert all(own.recv(99).startswith(b"xxxx") for own in both)
    """, "at 4s pause app-2 for 5s", copies=2, seconds=12)


def test_a_run_that_ends_before_the_threads_of_a_resumed_copy_run_is_no_deadlock():
    write("""
        zk.stop()
        if me == 0:
            caller = socket.create_server(("", 7000)).accept()[0]
            time.sleep(26)
            caller.sendall(b"x")
            caller.close()
            time.sleep(99)
        time.sleep(1)
        socket.create_connection(("app-1", 7000)).recv(9)
    """, "at 25s pause app-2 for 4999500us", copies=2, seconds=30)
    call(0, "run", "app.scn")


def test_http_to_another_copy_and_to_itself():
    completes("""
        import xmlrpc.client, xmlrpc.server
        server = xmlrpc.server.SimpleXMLRPCServer(("0.0.0.0", 8000))
        server.register_function(socket.gethostname, "name")
        threading.Thread(target=server.serve_forever).start()
        time.sleep(2)
        for host, name in ("app-1", "app-1"), (socket.gethostbyname("app-2"), "app-2"), ("localhost", zksim.me()):
            assert xmlrpc.client.ServerProxy("http://%s:8000" % host).name() == name
    """, copies=2, seconds=8)


def test_chaos_cuts_copies_apart():
    write(ECHO + """
        while True:
            try:
                dial().close()
            except socket.timeout:
                zksim.observation("cut")()
            time.sleep(0.5)
    """, "chaos kinds=partition 5s..40s", "expect observed cut", copies=2, seconds=40)
    call(0, "run", "app.scn")


def test_restart_after_status_0():
    write("""
        os.system("true")
        if zk.create("/life-", sequence=True).endswith("2"):
            zksim.observation("third")()
    """, "inspect", "expect observed third", seconds=8)
    text = (FOLDER / "app.scn").read_text()
    for status, variable in (1, ""), (2, "ZKSIM_RESTART=yes"), (0, "ZKSIM_RESTART=always"):
        (FOLDER / "app.scn").write_text(text.replace("app.py", variable + " app.py"))
        call(status, "run", "app.scn")


def test_java():
    compile_java(".", CASES / "Cluster.java")
    scenario({"2 as app": "Cluster"}, "at 6s partition app-1 | app-2 for 6s", "at 25s crash app-1 for 1s", seconds=35)
    call(0, "run", "app.scn", "--history=java.db")
    has(call(0, "show", "java.db", "--rows=5000"), "all is done")


def test_a_pause_times_out_no_read_of_java_whose_data_has_arrived():
    compile_java(".", CASES / "Paused.java")
    scenario({"2 as app": "Paused"}, "at 3.5s pause app-2 for 5s", seconds=15)
    call(0, "run", "app.scn", "--history=paused.db")
    shown = call(0, "show", "paused.db", "--rows=5000")
    check(shown.count("got 10 bytes") == 2, shown)


run_tests(globals())
