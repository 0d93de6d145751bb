#!/usr/bin/env python3
"""tests/live/record.py ZKSIM [NAME...]: `zksim record` between clients of the protocol's own octets and servers on loopback.

The servers are `zksim serve`, or mocks of a few lines where a real one would not do what is needed.
As in tests/live/serve.py, nothing waits for a time to pass.
"""
import os
import re
import socket
import sqlite3
import ssl
import struct
import subprocess
import tempfile
import threading

import yaml

import serve
from serve import (CREATE, EPHEMERAL, GET, NONODE, OPEN_ACL, PATIENCE, PING, SET, SYNC, ZKSIM, Client, Ensemble, Gone, check, come_back,
                   dial, frame, text, violation_of, wait_until)

MULTI, AUTH, SET_WATCHES, SASL = 14, 100, 101, 102
NODEEXISTS = -110


class Record(Ensemble):
    """`zksim record` in front of these addresses."""

    def __init__(self, upstream, *arguments):
        super().__init__("--upstream", ",".join(upstream), *arguments, command="record", settle=False)


def listen():
    """Without a deadline, a thread that waits for a connection would keep a failed script from ending."""
    listener = socket.create_server(("127.0.0.1", 0))
    listener.settimeout(PATIENCE)
    return listener


def in_front(*arguments, serve_with=()):
    """An ensemble and the record in front of it."""
    ensemble = Ensemble(*serve_with)
    return ensemble, Record(ensemble.addresses, *arguments)


def checked(out, guarantee):
    """How many things were checked, and the verdict."""
    found = re.search(r"^%s +(\w+) +(\d+)$" % guarantee, out, re.M)
    return (found.group(1), int(found.group(2))) if found else ("nothing", 0)


# ---- what passes is recorded and judged ---------------------------------------------------------------------------


def test_what_clients_do():
    with tempfile.TemporaryDirectory() as folder:
        history = os.path.join(folder, "h.db")
        ensemble, record = in_front("--history", history)
        one, two = Client(record.addresses[0]), Client(record.addresses[1])
        check(one.create("/a", b"1") == 0 and one.create("/e", flags=EPHEMERAL) == 0, "create")
        check(two.do(SYNC, text("/"))[0] == 0 and two.get("/a", watch=True) == b"1", "read it elsewhere")
        check(one.set("/a", b"2") == 0 and one.get("/a") == b"2" and two.do(SYNC, text("/"))[0] == 0, "set")
        check(two.events == [(3, "/a")], "the event comes before the reply")
        check("nothing is violated" in record.ctl("check"), "check in the middle")
        one.close()
        check(two.do(SYNC, text("/"))[0] == 0 and two.get("/e") == NONODE, "the ephemeral went with its session")
        out, _ = record.end()
        for guarantee in "linearizable-writes", "fifo-client-order", "read-your-writes", "watch-exactly-once", "ephemeral-lifetime":
            check(checked(out, guarantee)[0] == "holds", "%s: %s" % (guarantee, out))
        check(checked(out, "total-order") == ("nothing", 0), "servers say nothing here: %s" % out)
        again = subprocess.run([ZKSIM, "check", history], capture_output=True, text=True)
        check(again.returncode == 0 and checked(again.stdout, "linearizable-writes") == checked(out, "linearizable-writes"),
              "the same from the file: %s" % again.stdout)
        ensemble.end()


def test_octets_pass_as_they_are():
    """Whatever is sent, in both directions, cut anywhere."""
    server = listen()
    record = Record(["127.0.0.1:%d" % server.getsockname()[1]])
    for first in b"\x16\x03\x01\x02\x00\x01", b"ruok", struct.pack(">iiqiq", 44, 0, 0, 1000, 0) + text(bytes(16)), b"\0\0\0\0":
        client = dial(record.addresses[0])
        there, _ = server.accept()
        there.settimeout(PATIENCE)
        octets = first + os.urandom(300000)
        answer = os.urandom(300000)
        sender = threading.Thread(target=lambda: (client.sendall(octets), client.shutdown(socket.SHUT_WR)))
        sender.start()
        if len(first) > 20:  # a handshake: what follows waits for its answer
            check(there.recv(48, socket.MSG_WAITALL) == octets[:48], "the handshake")
            back = frame(struct.pack(">iiq", 0, 1000, 7) + text(bytes(16)))
            there.sendall(back)
            check(client.recv(len(back), socket.MSG_WAITALL) == back, "its answer")
            octets = octets[48:]
        got = b"".join(iter(lambda: there.recv(65536), b""))
        check(got == octets, "%d octets of %d, and then the end" % (len(got), len(octets)))
        there.sendall(answer)
        there.close()
        check(b"".join(iter(lambda: client.recv(65536), b"")) == answer, "and back")
        sender.join()
    out, _ = record.end(status=1)
    check("2 connections could not be read (TLS)" in out or "could not be read" in out, out)


def read_behind_writes(client):
    """Without waiting for their answers, until a read shows less than was written before it, or it seems that none does."""
    check(client.create("/a", b"") in (0, NODEEXISTS), "create")
    for _ in range(20):
        for number in range(20):
            client.ask(SET, text("/a") + text(bytes(number)) + struct.pack(">i", -1))
            client.ask(GET, text("/a") + b"\0")
        answers = [client.answer()[2] for _ in range(40)]
        if any(answers[2 * number + 1][:4] != struct.pack(">i", number) for number in range(20)):
            return


def test_tls_passes_and_is_counted():
    """Beside clients that can be read: a true handshake, with a certificate that the client checks."""
    ensemble = Ensemble()
    with tempfile.TemporaryDirectory() as folder:
        certificate, key = os.path.join(folder, "certificate"), os.path.join(folder, "key")
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-days", "2", "-subj",
                        "/CN=zk1", "-addext", "subjectAltName=DNS:zk1", "-keyout", key, "-out", certificate], check=True, capture_output=True)
        server = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        server.load_cert_chain(certificate, key)
        trusting = ssl.create_default_context(cafile=certificate)
        trusting.verify_flags |= ssl.VERIFY_X509_STRICT  # the default since Python 3.13
    listener = listen()
    record = Record(["127.0.0.1:%d" % listener.getsockname()[1], *ensemble.addresses[:1]])

    def echo():
        for _ in range(3):
            with listener.accept()[0] as there:
                there.settimeout(PATIENCE)
                with server.wrap_socket(there, server_side=True) as secure:
                    for octets in iter(lambda: secure.recv(65536), b""):
                        secure.sendall(octets)

    serving = threading.Thread(target=echo)
    serving.start()
    for _ in range(3):
        with trusting.wrap_socket(dial(record.addresses[0]), server_hostname="zk1") as client:
            for size in 1, 100, 20000:
                octets = os.urandom(size)
                client.sendall(octets)
                got = b""
                while len(got) < size:
                    got += client.recv(65536) or check(False, "it ended after %d octets" % len(got))
                check(got == octets, "and back")
    serving.join()
    check(Client(record.addresses[1]).create("/a") == 0, "this one can be read")
    out, _ = record.end(status=1)
    check("3 connections could not be read (TLS)" in out and checked(out, "linearizable-writes")[0] == "holds", out)
    ensemble.end()


def test_a_broken_promise_is_found():
    """A client that does not wait for answers, and a server that lets its reads overtake its writes."""
    folder = tempfile.TemporaryDirectory()
    history = os.path.join(folder.name, "h.db")
    ensemble, record = in_front("--history", history, serve_with=("--flaw", "read-ahead-of-own-write"))
    client = Client(record.addresses[ensemble.leader % 3])  # a follower: its writes take a while
    read_behind_writes(client)
    out, _ = record.end(status=1)
    check("read-your-writes is violated" in out, out)
    shown = violation_of(history)
    check("setData" in shown and "getData" in shown, "the diagram has what the client did:\n" + shown)
    ensemble.end(status=1)


def test_answers_on_a_connection_that_was_left():
    """They come when its partition heals; by then their client has gone on at another server, and reads them no more."""
    ensemble, record = in_front()
    client, other = Client(record.addresses[0]), Client(record.addresses[1])
    check(client.create("/a") == 0 and client.get("/a", watch=True) == b"", "create")
    record.ctl("one-way server 1 -> clients")  # as in a scenario; '|' is understood, too
    client.ask(CREATE, text("/late") + text("") + OPEN_ACL + struct.pack(">i", 0))
    wait_until(lambda: other.get("/late") != NONODE, "it is created")
    again = come_back(client, record.addresses[1])
    check(again.set("/a", b"2") == 0 and again.get("/a", watch=True) == b"2", "it goes on")
    record.ctl("heal")
    check(client.answer()[1] == 0, "what was held back has passed")
    check(again.set("/a", b"3") == 0 and again.events == [(3, "/a")], "the new connection has the events")
    out, _ = record.end()
    check("1 indeterminate" in out and "as expected" in out, out)
    ensemble.end()


def test_a_reconfiguration_is_the_ensembles_own():
    ensemble, record = in_front()
    check("only 'zksim serve' can be reconfigured" in record.ctl("reconfig add 1", status=2), "another command's business")
    record.end(status=1)
    ensemble.end()


def test_a_stale_read_is_allowed():
    ensemble, record = in_front()
    one, two = Client(record.addresses[ensemble.leader - 1]), Client(record.addresses[ensemble.leader % 3])
    check(one.create("/a", b"old") == 0 and two.do(SYNC, text("/"))[0] == 0, "create")
    ensemble.ctl("partition leader | server %d" % (ensemble.leader % 3 + 1))
    check(one.set("/a", b"new") == 0 and two.get("/a") == b"old", "the follower has not heard of it")
    out, _ = record.end()
    check("Allowed" in out and "as expected" in out, out)
    ensemble.end()


def test_others_write_too():
    """Past the proxy, and before it began: the record lacks it, and nobody is blamed."""
    ensemble = Ensemble()
    before, stranger = Client(ensemble.addresses[0]), Client(ensemble.addresses[0])
    check(before.create("/a", b"1") == 0 and before.create("/e", flags=EPHEMERAL) == 0, "before the record")
    record = Record(ensemble.addresses)
    one = come_back(before, record.addresses[0])
    for number in range(20):
        check(one.get("/a", watch=True) != NONODE and stranger.set("/a", b"%d" % number) == 0, "past the proxy")
        check(one.set("/a", b"mine") == 0 and one.create("/b", b"") == 0, "recorded")
        check(stranger.do(2, text("/b") + struct.pack(">i", -1))[0] == 0, "past the proxy")
    one.close()
    out, err = record.end()
    check("NOT CHECKED: nothing failed" in out and "from clients outside the record" in out, out + err)
    ensemble.end()

# ---- habits of client libraries -------------------------------------------------------------------------------------


def test_a_session_moves():
    """It comes back at another server's port, counts its requests from 1 again, and must see what it wrote."""
    ensemble, record = in_front()
    one = Client(record.addresses[0])
    check(one.create("/a", b"1") == 0 and one.get("/a", watch=True) == b"1", "at the first")
    for number in range(1, 6):
        record.ctl("reset client-1")
        check(one.is_gone(), "reset")
        one = come_back(one, record.addresses[number % 3])
        check(one.get("/a") == b"%d" % number and one.set("/a", b"%d" % (number + 1)) == 0, "at the next one")
    one.close()
    out, _ = record.end()
    check(checked(out, "read-your-writes") == ("holds", 6) and "client-2" not in out, out)
    check("reset" in out or "as expected" in out, out)
    ensemble.end()


class Mock:
    """A server of a few lines: it opens a session, and then answers as it is told."""

    def __init__(self, *arguments):
        self.listener = listen()
        self.record = Record(["127.0.0.1:%d" % self.listener.getsockname()[1]], *arguments)
        accepting = threading.Thread(target=self.accept)
        accepting.start()
        self.client = Client(self.record.addresses[0], password=b"0123456789abcdef", session=0)
        accepting.join()

    def accept(self):
        self.server, _ = self.listener.accept()
        self.server.settimeout(PATIENCE)
        self.receive()
        self.server.sendall(frame(struct.pack(">iiq", 0, 10000, 7) + text(b"fedcba9876543210") + b"\0"))

    def receive(self):
        return self.server.recv(struct.unpack(">i", self.server.recv(4, socket.MSG_WAITALL))[0], socket.MSG_WAITALL)

    def answer(self, xid, zxid, body=b"", error=0):
        self.server.sendall(frame(struct.pack(">iqi", xid, zxid, error) + body))
        return self.client.answer()


def outcomes(history):
    return sqlite3.connect(history).execute("SELECT operation, outcome FROM v_operations ORDER BY id").fetchall()


def test_numbers_that_repeat():
    """Pings, auth and watches that are set again have the same numbers each time, and auth is answered before what waits."""
    with tempfile.TemporaryDirectory() as folder:
        history = os.path.join(folder, "h.db")
        mock = Mock("--history", history)
        client = mock.client
        client.ask(CREATE, text("/a") + text("") + OPEN_ACL + struct.pack(">i", 0), xid=1)
        for number in range(2):
            client.ask(AUTH, struct.pack(">i", 0) + text("digest") + text("ann:secret"), xid=-4)
            client.ask(PING, xid=-2)
            client.ask(SET_WATCHES, struct.pack(">qiii", 0, 0, 0, 0), xid=-8)
        client.ask(GET, text("/a") + b"\0", xid=2)
        for _ in range(8):
            mock.receive()
        stat = struct.pack(">qqqqiiiqiiq", 5, 5, 0, 0, 0, 0, 0, 0, 0, 0, 5)
        for xid, body in (-4, b""), (-4, b""), (-2, b""), (1, text("/a")), (-2, b""), (-8, b""), (-8, b""), (2, text("") + stat):
            check(mock.answer(xid, 5, body)[0] == xid, "passed on")
        mock.record.end()
        check(outcomes(history) == [("create", "ok"), ("getData", "ok")], "all is answered: %s" % outcomes(history))


def test_the_configuration_names_the_proxy():
    mock = Mock("--rewrite-config")
    port = mock.listener.getsockname()[1]
    config = "server.1=127.0.0.1:2888:3888:participant;%s:%d\nserver.2=zk2:2888:3888:observer;0.0.0.0:1\nversion=100000000"
    stat = struct.pack(">qqqqiiiqiiq", 0, 0, 0, 0, -1, 0, -1, 0, 0, 0, 0)
    for address in "0.0.0.0", "127.0.0.1":
        mock.client.ask(GET, text("/zookeeper/config") + b"\1")
        mock.receive()
        _, _, body = mock.answer(mock.client.xid, 5, text(config % (address, port)) + stat)
        wanted = config.replace("%s:%d", mock.record.addresses[0])
        check(body == text(wanted) + stat[:52] + struct.pack(">i", len(wanted)) + stat[56:], "%s for %s" % (body, wanted))
    mock.client.ask(GET, text("/other") + b"\0")
    mock.receive()
    large = text(config.encode() * 5000) + stat
    check(mock.answer(mock.client.xid, 5, large)[2] == large, "nothing else is changed")
    mock.record.end()


def test_sasl_passes():
    """Nobody keeps what client and server prove to each other, and what follows is read as usual."""
    with tempfile.TemporaryDirectory() as folder:
        history = os.path.join(folder, "h.db")
        mock = Mock("--history", history, "--record", "messages")
        for number, user in (1, ""), (2, ',username="ann"'):
            mock.client.ask(SASL, text("client's proof" + user), xid=number)
            check(b"client's proof" in mock.receive(), "it is passed on")
            check(mock.answer(number, 0, text("server's proof"))[2] == text("server's proof"), "and back")
        for opcode, body in (SASL, b""), (AUTH, struct.pack(">ii", 0, -1)):
            mock.client.ask(opcode, body + struct.pack(">i", -1), xid=3)
            mock.receive()
            check(mock.answer(3, 0)[0] == 3, "a token that is null, and a scheme")
        mock.client.ask(CREATE, text("/a") + text("") + OPEN_ACL + struct.pack(">i", 0), xid=4)
        mock.receive()
        check(mock.answer(4, 5, text("/a"))[0] == 4, "create")
        mock.record.end()
        check(("create", "ok") in outcomes(history), outcomes(history))
        with sqlite3.connect(history) as rows:
            check(rows.execute("SELECT scheme, name FROM identities").fetchall() == [("sasl", "ann")], "it keeps who that was")
        with open(history, "rb") as file:
            octets = file.read()
            check(b"proof" not in octets, "it keeps a proof: %s" % octets[max(0, octets.find(b"proof") - 80):][:160])


def test_a_server_speaks_first():
    """No ZooKeeper does; it is passed on, and nothing else happens."""
    with listen() as listener:
        record = Record(["127.0.0.1:%d" % listener.getsockname()[1]])
        client = dial(record.addresses[0])
        server, _ = listener.accept()
        event = frame(struct.pack(">iqiii", -1, 1, 0, 1, 3) + text("/a"))
        server.sendall(event)
        check(client.recv(len(event), socket.MSG_WAITALL) == event, "it passes")
        server.close()
        out, _ = record.end(1)
        check("no server ever served" in out, out)


def test_a_multi_is_judged():
    """All of its parts; and by what clients saw, the file gives the same verdict."""
    with tempfile.TemporaryDirectory() as folder:
        history = os.path.join(folder, "h.db")
        ensemble, record = in_front("--history", history)
        client = Client(record.addresses[0])
        parts = [(CREATE, text("/m") + text("") + OPEN_ACL + struct.pack(">i", 0)), (SET, text("/m") + text("1") + struct.pack(">i", 0))]
        body = b"".join(struct.pack(">ibi", kind, 0, -1) + part for kind, part in parts) + struct.pack(">ibi", -1, 1, -1)
        check(client.do(MULTI, body)[0] == 0 and client.get("/m") == b"1", "both parts")
        out, _ = record.end()
        check(("multi", "ok") in outcomes(history) and checked(out, "read-your-writes") == ("holds", 1), out)
        again = subprocess.run([ZKSIM, "check", "--promise", "zookeeper", history], capture_output=True, text=True)
        check(again.returncode == 0 and "zookeeper: holds" in again.stdout, again)
        ensemble.end()


def test_no_password_is_kept():
    for command in "serve", "record":
        with tempfile.TemporaryDirectory() as folder:
            history = os.path.join(folder, "h.db")
            ensemble = Ensemble(*(["--history", history, "--record", "messages"] if command == "serve" else []))
            host = ensemble if command == "serve" else Record(ensemble.addresses, "--history", history, "--record", "messages")
            client = Client(host.addresses[0])
            client.ask(AUTH, struct.pack(">i", 0) + text("digest") + text("ann:secret"), xid=-4)
            check(client.answer()[:2] == (-4, 0) and client.create("/a", b"kept") == 0, "auth is passed on")
            again = come_back(client, host.addresses[1])
            check(again.session == client.session and again.get("/a") == b"kept", "so is the password")
            host.end()
            if host is not ensemble:
                ensemble.end()
            with open(history, "rb") as file:
                octets = file.read()
            check(b"kept" in octets, "what was said is there")
            check(b"secret" not in octets and client.password not in octets, "%s keeps a password" % command)


def test_applications_believe():
    """What they say is judged, and is not taken for something that servers said."""
    ensemble, record = in_front()
    one, two = Client(record.addresses[0]), Client(record.addresses[1])
    check(one.create("/a") == 0 and two.create("/b") == 0, "writes")
    for what in "acquired 1 5 1", "accessed 1 5", "released 1 5":
        record.ctl("observe %s by session 0x%x" % (what, one.session))
    record.ctl("observe acquired 1 6 1 by session 0x%x" % two.session)
    out, _ = record.end()
    check(checked(out, "mutual-exclusion") == ("holds", 2), out)
    check(checked(out, "durable-acknowledged-writes") == ("nothing", 0), out)
    ensemble.end()


def test_clients_have_names():
    """Of their own, and a program that goes on with a new session keeps it: so it is known who lost what."""
    for command in "serve", "record":
        with tempfile.TemporaryDirectory() as folder:
            history = os.path.join(folder, "h.db")
            ensemble = Ensemble(*(["--history", history] if command == "serve" else []))
            host = ensemble if command == "serve" else Record(ensemble.addresses, "--history", history)
            ann, bob = Client(host.addresses[0]), Client(host.addresses[0])
            for name, client in ("ann", ann), ("bob", bob):
                host.ctl("name session 0x%x %s" % (client.session, name))
            check(ann.create("/state") == 0 and ann.create("/leader", flags=EPHEMERAL) == 0 and ann.set("/state", b"ann's") == 0, "ann")
            ensemble.ctl("expire session 0x%x" % ann.session)
            check(ann.is_gone() and come_back(ann, host.addresses[0]).session == 0, "it is over")
            check(bob.create("/leader", flags=EPHEMERAL) == 0, "bob leads")
            stranger, heir = Client(host.addresses[0]), Client(host.addresses[0])
            host.ctl("name session 0x%x carl" % stranger.session)
            host.ctl("name session 0x%x ann" % heir.session)
            check(stranger.set("/state", b"carl's") == 0 and heir.set("/state", b"ann's") == 0, "ann goes on")
            host.ctl("reset ann")
            check(heir.is_gone() and bob.get("/state") == b"ann's", "the last one of that name")
            for wrong in "0x1 ann", "0x%x leader" % bob.session, "0x%x client-1" % bob.session, "0x%x a b" % bob.session, "ann bob":
                host.ctl("name session " + wrong, status=2)
            out, _ = host.end()
            check(re.search(r"warning: the session of ann \(.*now ann \(.*but that belonged to bob", out), "%s: %s" % (command, out))
            names = [name for name, in sqlite3.connect(history).execute("SELECT name FROM nodes WHERE NOT is_server")]
            check([name.split(" ")[0] for name in names[1:]] == ["ann", "bob", "carl", "ann"], "the file has them: %s" % names)
            if host is not ensemble:
                ensemble.end()


# ---- faults ------------------------------------------------------------------------------------------------------------


def test_faults_on_demand():
    ensemble, record = in_front()
    one, two = Client(record.addresses[0]), Client(record.addresses[1])
    check(one.create("/a", b"1") == 0, "create")
    for who, heal in ("client-1", "heal client-1"), ("server 1", "heal server 1"), ("clients | server 1", "heal"), ("%s:%d" % one.socket.getsockname(), "heal"):
        record.ctl("partition " + who)
        number = one.ask(SET, text("/a") + text("2") + struct.pack(">i", -1))
        check(two.do(SYNC, text("/"))[0] == 0 and two.get("/a") == b"1", "nothing passes with %s" % who)
        check("cut off" in record.ctl("state"), "and the state tells")
        record.ctl(heal)
        check(one.answer()[:2] == (number, 0) and one.set("/a", b"1") == 0, "it follows after %s" % heal)
    record.ctl("one-way server 1 | client-1")
    number = one.ask(SET, text("/a") + text("lost") + struct.pack(">i", -1))
    wait_until(lambda: two.get("/a") == b"lost", "it is written")
    check("its answers are cut off" in record.ctl("state"), "it is written, and nobody is told")
    record.ctl("heal")
    check(one.answer()[:2] == (number, 0), "until it heals")
    record.ctl("one-way clients | server 1")
    number = one.ask(SET, text("/a") + text("late") + struct.pack(">i", -1))
    check(two.do(SYNC, text("/"))[0] == 0 and two.get("/a") == b"lost", "the other way")
    record.ctl("heal clients | server 1")
    check(one.answer()[:2] == (number, 0), "and now")
    record.ctl("delay server 1 300ms")
    check(one.set("/a", b"3") == 0, "later")
    record.ctl("reset server 2")
    check(two.is_gone() and one.get("/a") == b"3", "reset, and only that one")
    record.ctl("at 1ms reset client-1")
    check(one.is_gone(), "that time was past")
    record.ctl("every 10ms reset clients")
    for _ in range(3):
        try:
            check(Client(record.addresses[2]).is_gone(), "again and again")
        except (Gone, ConnectionError):  # in the middle of the handshake
            pass
    for wrong in ("kill leader", "partition", "partition server 4", "reset client-9", "delay clients", "heal client-1 for 3s",
                  "partition server 1 | server 2", "one-way server 1", "at 1s state", "every 0s reset clients"):
        record.ctl(wrong, status=2)
    record.end()
    ensemble.end()


def test_nobody_listens():
    """The client is refused as soon as that is known, and the next one that can be served is."""
    reserved = socket.socket()  # a closed socket's port could go to the ensemble
    reserved.bind(("127.0.0.1", 0))
    port = reserved.getsockname()[1]
    ensemble = Ensemble()
    record = Record(["127.0.0.1:%d" % port, *ensemble.addresses[:1]])
    try:
        check(dial(record.addresses[0]).recv(1) == b"", "closed")
    except ConnectionError:  # a reset, be it while it is still connecting
        pass
    record.await_log("takes no connection")
    check(Client(record.addresses[1]).create("/a") == 0, "the other one serves")
    record.end()
    ensemble.end()
    reserved.close()


def write_program(path):
    """A client of $ZKSIM_HOSTS."""
    with open(path, "w", encoding="utf-8") as file:
        file.write("#!/usr/bin/env python3\nimport os, sys\nsys.path.append(%r)\nsys.argv.append('zksim')\nimport record\n"
                   "record.read_behind_writes(record.Client(os.environ['ZKSIM_HOSTS']))\n" % os.path.dirname(os.path.abspath(__file__)))
    os.chmod(path, 0o755)


def test_a_program():
    """It begins and ends with its program, and is no success if that is none."""
    ensemble = Ensemble()
    with tempfile.TemporaryDirectory() as folder:
        program = os.path.join(folder, "program")
        write_program(program)
        for script, status, said in (("$1 && $0 ctl --socket $ZKSIM_SOCKET 'partition clients'", 0, "\nas expected"),
                                     ("true", 1, "nobody connected to the addresses above, no server ever served"),
                                     ("$1; exit 3", 1, "NOT as expected: sh ended with status 3"), ("$1; kill -9 $$", 1, "sh was ended by signal 9")):
            done = subprocess.run([ZKSIM, "record", "--upstream", ensemble.follower()[0], "--", "sh", "-c", script, ZKSIM, program],
                                  capture_output=True, text=True, stdin=subprocess.DEVNULL, timeout=PATIENCE)
            check(done.returncode == status and said in done.stdout, "%s: %s" % (script, done))
    waiting = Record(ensemble.addresses, "--", "sh", "-c", "echo runs; sleep 600")
    waiting.await_line("runs")
    out, _ = waiting.end(status=1)
    check("signal 15" in out, "it ends the program too: %s" % out)
    ensemble.end()


def documented_steps():
    """What the job in the documentation runs, by the name of the step."""
    with open(os.path.join(os.path.dirname(__file__), "../../docs/programs/record.md"), encoding="utf-8") as file:
        job = yaml.safe_load(re.search(r"^```yaml\n(.*?)^```", file.read(), re.DOTALL | re.MULTILINE)[1])
    return {step["name"]: step["run"] for step in job["jobs"]["test"]["steps"] if "name" in step}


def test_the_documented_job():
    """It is green if all is well, and red if a promise broke of which the tests know nothing."""
    steps = documented_steps()
    for flaw in None, "read-ahead-of-own-write":
        ensemble = Ensemble(*(["--flaw", flaw] if flaw else []))
        with tempfile.TemporaryDirectory() as folder:
            os.symlink(ZKSIM, os.path.join(folder, "zksim"))
            write_program(os.path.join(folder, "pytest"))
            for step, status in ("Test", 1 if flaw else 0), ("Explain", 0):
                command = steps[step].replace("127.0.0.1:2181", ensemble.follower()[0])
                done = subprocess.run(["bash", "-e", "-c", command], cwd=folder, env={**os.environ, "PATH": folder + ":" + os.environ["PATH"]},
                                      capture_output=True, text=True, timeout=PATIENCE)
                check(done.returncode == status, "%s: %s" % (step, done))
            with open(os.path.join(folder, "zksim.html"), encoding="utf-8") as file:
                check(("read-your-writes is violated" in file.read()) == bool(flaw), "the page")
        ensemble.end(status=1 if flaw else 0)


def test_mistakes():
    for arguments, complaint in (
            ([], "--upstream"), (["--upstream", "zk1"], "expected HOST:PORT"), (["--upstream", "127.0.0.1:1,,"], "expected HOST:PORT"),
            (["--upstream", ":2181"], "expected HOST:PORT"), (["--upstream", "a:99999"], "expected HOST:PORT"),
            (["--upstream", ",".join(["a:1"] * 17)], "1 to 16"), (["--upstream", "127.0.0.1:1", "--", "no-such-program"], "no-such-program"),
            (["--upstream", "127.0.0.1:1", "--bind", "nowhere"], "not an address to listen on")):
        done = subprocess.run([ZKSIM, "record", *arguments], capture_output=True, text=True, stdin=subprocess.DEVNULL,
                              timeout=PATIENCE)
        check(done.returncode == 2 and complaint in done.stderr, "%s: %d, %s" % (arguments, done.returncode, done.stderr))


if __name__ == "__main__":
    serve.run_tests(globals(), serve.no_ensemble_left)
