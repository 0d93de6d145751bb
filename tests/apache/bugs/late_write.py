#!/usr/bin/python3
"""A client gives up a write and writes anew, and Apache ZooKeeper lets the first one take effect behind the second.

    tests/apache/bugs/late_write.py

Two voters and two observers on loopback.  With observerMasterPort, the observers get everything from the follower:
  1  A client writes at the first observer.  The network holds back what that observer sends.
  2  The client loses its connection, goes on with the same session at the second observer, and writes again.  That is acknowledged.
  3  The network lets the first write through.  The follower passes it on as it did the second, so the leader does not see that the session has moved.
Without observerMasterPort, the leader hears of each observer itself, and refuses the first write.
With localSessionsEnabled it executes the first write all the same, if the client has closed its session meanwhile.
Needs the Debian package zookeeper.  Takes most of a minute.
"""
import pathlib
import shutil
import socket
import sys
import tempfile
import threading
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))
import wire
from ensembles import Apache, free_ports
from outcome import NotArranged, conclude

VOTERS, FIRST, SECOND = 2, 2, 3  # how many, and the observers' indexes
PATIENCE = 60
EPHEMERAL = 1
LOCAL_SESSIONS = "localSessionsEnabled=true\nlocalSessionsUpgradingEnabled=true\n"


class Relay:
    """Between who connects to it and the first of some ports where somebody listens.  It can hold back what the former say."""

    def __init__(self):
        self.targets = []
        self.is_open = threading.Event()
        self.is_open.set()
        self.holds = threading.Event()
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.port = self.listener.getsockname()[1]
        threading.Thread(target=self.accept, daemon=True).start()

    def dial(self):
        for port in self.targets:
            try:
                return socket.create_connection(("127.0.0.1", port))
            except ConnectionRefusedError:
                pass
        return None

    def accept(self):
        while True:
            near, _ = self.listener.accept()
            far = self.dial()
            if far is None:
                near.close()
                continue
            threading.Thread(target=self.copy, args=(near, far, True), daemon=True).start()
            threading.Thread(target=self.copy, args=(far, near, False), daemon=True).start()

    def copy(self, source, target, may_wait):
        try:
            while data := source.recv(1 << 16):
                if may_wait and b"given up" in data:  # waiting at an earlier ping would leave the write unread
                    self.holds.set()
                    self.is_open.wait()
                target.sendall(data)
            target.shutdown(socket.SHUT_RDWR)
        except OSError:
            pass  # the servers were stopped


class Client:
    """One connection of a session."""

    def __init__(self, host, session=0, password=bytes(16)):
        deadline = time.monotonic() + PATIENCE
        while True:
            try:
                self.socket = socket.create_connection(("127.0.0.1", int(host.split(":")[1])), PATIENCE)
                self.socket.sendall(wire.frame(wire.int32(0) + wire.int64(0) + wire.int32(20000) + wire.int64(session)
                                               + wire.octets(password) + wire.boolean(0)))
                answer = self.read()
                break
            except (ConnectionError, EOFError):  # it does not serve yet
                if time.monotonic() > deadline:
                    raise
                time.sleep(0.2)
        _, _, self.session, self.password = answer.int32(), answer.int32(), answer.int64(), answer.octets()

    def take(self, count):
        data = b""
        while len(data) < count:
            more = self.socket.recv(count - len(data))
            if not more:
                raise EOFError
            data += more
        return data

    def read(self):
        return wire.Reader(self.take(int.from_bytes(self.take(4), "big")))

    def send(self, name, body):
        self.socket.sendall(wire.frame(wire.int32(1) + wire.int32(wire.OPCODES[name]) + body))

    def call(self, name, body):
        self.send(name, body)
        answer = self.read()
        _, _, error = answer.int32(), answer.int64(), answer.int32()
        if error != 0:
            raise NotArranged(f"{name}: {wire.ERRORS.get(error, error)}")
        return answer

    def write(self, value):
        self.call("setData", set_data(value))


def set_data(value):
    return wire.text("/register") + wire.octets(value) + wire.int32(-1)


def provoke(ensemble, relay, closes):
    """What is in the register in the end."""
    client = Client(ensemble.hosts[FIRST])
    client.call("create", wire.text("/register") + wire.octets(b"") + wire.acl(wire.OPEN) + wire.int32(0))
    client.call("create", wire.text("/alive") + wire.octets(b"") + wire.acl(wire.OPEN) + wire.int32(EPHEMERAL))  # a local session could not move
    relay.is_open.clear()
    client.send("setData", set_data(b"given up"))
    if not relay.holds.wait(PATIENCE):
        raise NotArranged("the first write never left the observer")
    client.socket.close()
    client = Client(ensemble.hosts[SECOND], client.session, client.password)
    client.write(b"written later")
    if closes:
        client.call("closeSession", b"")
        client = Client(ensemble.hosts[SECOND])
    relay.is_open.set()
    time.sleep(1)
    client.call("sync", wire.text("/"))
    return client.call("getData", wire.text("/register") + wire.boolean(0)).octets().decode()


def run(with_masters=False, config="", closes=False):
    root = tempfile.mkdtemp(prefix="zksim-late-write-")
    relay = Relay()
    master = free_ports(1)[0]  # only the follower listens there

    def own(index, quorum, election):
        relay.targets = [master] if with_masters else quorum[:VOTERS]  # of these, only the leader's
        if with_masters:
            return f"observerMasterPort={relay.port if index == FIRST else master}\n"
        return "".join(f"server.{i + 1}=127.0.0.1:{relay.port}:{election[i]}\n" for i in range(VOTERS)) if index == FIRST else ""

    ensemble = Apache(root, VOTERS + 2, config, java=["-Xmx256m"], observers=2, own=own)
    try:
        return provoke(ensemble, relay, closes)
    finally:
        ensemble.kill()
        shutil.rmtree(root)


def main():
    seen = run(with_masters=True), run(config=LOCAL_SESSIONS, closes=True), run(closes=True), run(config=LOCAL_SESSIONS)
    result = ("with observerMasterPort the register has what was {}; after the close of a session that was local what was {}, "
              "of an ordinary one what was {}; without a close what was {}").format(*seen)
    conclude(result, seen == ("given up", "given up", "written later", "written later"))


if __name__ == "__main__":
    main()
