#!/usr/bin/python3
"""Servers whose lists differ, on Apache ZooKeeper and on `zksim serve`: the same restarts must have the same outcome.

    tests/apache/split_brain.py build/zksim

  wrong order   An ensemble grows from three servers to five.  A follower gets the new list before the new servers run.  There are two
                leaders then, and each side has a znode that the other lacks.
  safe order    It grows by one server at a time.  After every step there is one leader, and in the end all servers have all znodes.
  one id twice  Server 3 gets the id 2.  It does not serve while the real server 2 does, and takes its place when that one stops.

Needs the Debian packages zookeeper and python3-kazoo.  Takes about a minute.
"""
import logging
import os
import signal
import subprocess
import sys
import tempfile
import time

from kazoo.client import KazooClient

from apache import mode, word
from ensembles import Simulated, free_ports, require_same
from releases import CLASS_PATH, IMITATE, start_server

TICK_MS = 500
PATIENCE = 60
LOOKS_FOR = 3  # seconds after which a server that has not joined counts as outside: joining takes a fraction of one


class Real:
    """Machines with Apache's servers.  None of them runs yet."""

    def __init__(self, root, count):
        ports = free_ports(3 * count)
        self.root, self.processes = root, {}
        self.ports = {machine: ports[3 * machine - 3:3 * machine] for machine in range(1, count + 1)}

    def port(self, machine):
        return self.ports[machine][0]

    def start(self, machine, servers, myid=None):
        """A server listens at the address of its own id.  A machine with another's id gets its own address there, as 0.0.0.0 would give it."""
        folder = os.path.join(self.root, str(machine))
        os.makedirs(folder, exist_ok=True)
        lines = [f"tickTime={TICK_MS}", "initLimit=10", "syncLimit=5", f"dataDir={folder}", f"clientPort={self.port(machine)}",
                 "clientPortAddress=127.0.0.1", "admin.enableServer=false", "reconfigEnabled=false"]
        for server in servers:
            _, quorum, election = self.ports[machine if server == myid else server]
            lines.append(f"server.{server}=127.0.0.1:{quorum}:{election}")
        for name, text in ("zoo.cfg", "\n".join(lines)), ("myid", myid or machine):
            with open(os.path.join(folder, name), "w", encoding="ascii") as file:
                print(text, file=file)
        self.processes[machine] = start_server(
            ["java", "-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", CLASS_PATH,
             "org.apache.zookeeper.server.quorum.QuorumPeerMain", os.path.join(folder, "zoo.cfg")],
            self.port(machine), stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

    def stop(self, machine):
        process = self.processes.pop(machine)
        process.kill()
        process.wait()

    def close(self):
        for machine in list(self.processes):
            self.stop(machine)


class Served:
    """The same machines in `zksim serve`."""

    def __init__(self, root, count):
        self.control = os.path.join(root, "control")
        scenario = os.path.join(root, "off.scn")
        with open(scenario, "w", encoding="ascii") as file:
            print(f"servers {count}\nclients 0\nset tickTime {TICK_MS}ms\nat 0s kill servers", file=file)
        self.served = Simulated(sys.argv[1], scenario, "--socket", self.control, *IMITATE)

    def port(self, machine):
        return int(self.served.hosts[machine - 1].rpartition(":")[2])

    def ctl(self, line):
        subprocess.run([sys.argv[1], "ctl", "--socket", self.control, line], check=True, stdout=subprocess.DEVNULL)

    def start(self, machine, servers, myid=None):
        self.ctl(f"configure server {machine} servers={','.join(map(str, servers))} myid={myid or machine}")
        self.ctl(f"restart server {machine}")

    def stop(self, machine):
        self.ctl(f"crash server {machine}")

    def close(self):
        """Returns its verdicts."""
        process = self.served.processes[0]
        process.send_signal(signal.SIGINT)
        report = process.stdout.read()
        process.wait()
        return report


def await_service(ensemble, machines):
    end = time.monotonic() + PATIENCE
    while not all(mode(ensemble.port(machine)) for machine in machines):
        if time.monotonic() > end:
            raise SystemExit(f"split_brain: not all of the servers {list(machines)} serve: {modes(ensemble, machines)}")
        time.sleep(0.05)


def stays_outside(ensemble, machine):
    """Whether it runs, and goes on without a role."""
    end = time.monotonic() + PATIENCE
    while not word(ensemble.port(machine), "srvr") and time.monotonic() < end:
        time.sleep(0.05)
    time.sleep(LOOKS_FOR)
    return "not currently serving" in word(ensemble.port(machine), "srvr")


def modes(ensemble, machines):
    return {machine: mode(ensemble.port(machine)) for machine in machines}


def leaders(ensemble, machines):
    return [machine for machine, role in modes(ensemble, machines).items() if role == "leader"]


def visit(ensemble, machine, name=None):
    """Creates that znode through this server, and returns the znodes that it has."""
    client = KazooClient(f"127.0.0.1:{ensemble.port(machine)}")
    client.start(PATIENCE)
    if name is not None:
        client.create("/" + name)
    client.sync("/")
    names = sorted(set(client.get_children("/")) - {"zookeeper"})
    client.stop()
    client.close()
    return names


def begin(ensemble):
    """Three servers, of which the second leads."""
    for machines in (1, 2), (3,):
        for machine in machines:
            ensemble.start(machine, (1, 2, 3))
        await_service(ensemble, machines)
    visit(ensemble, 3, "before")


def wrong_order(ensemble):
    five = range(1, 6)
    begin(ensemble)
    ensemble.stop(3)
    ensemble.start(3, five)
    yield f"server 3 stays outside: {stays_outside(ensemble, 3)}"
    ensemble.start(4, five)
    ensemble.start(5, five)
    await_service(ensemble, five)
    yield f"leaders: {leaders(ensemble, five)}"
    visit(ensemble, 1, "old-side")
    visit(ensemble, 5, "new-side")
    for machine in five:
        yield f"server {machine} has {visit(ensemble, machine)}"


def safe_order(ensemble):
    begin(ensemble)
    counts = set()
    for new in 4, 5:
        machines = range(1, new + 1)
        leader = leaders(ensemble, machines)[0]
        for machine in [new] + [old for old in range(1, new) if old != leader] + [leader]:
            if machine != new:
                ensemble.stop(machine)
            ensemble.start(machine, machines)
            await_service(ensemble, [machine])
            await_service(ensemble, machines)
            counts.add(len(leaders(ensemble, machines)))
        visit(ensemble, new, f"with-{new}")
    yield f"numbers of leaders after the steps: {sorted(counts)}"
    for machine in range(1, 6):
        yield f"server {machine} has {visit(ensemble, machine)}"


def one_id_twice(ensemble):
    begin(ensemble)
    ensemble.stop(3)
    visit(ensemble, 1, "meanwhile")
    ensemble.start(3, (1, 2, 3), myid=2)
    yield f"the copy stays outside: {stays_outside(ensemble, 3)}"
    yield f"the others: {modes(ensemble, (1, 2))}"
    ensemble.stop(2)
    await_service(ensemble, (3, 1))
    yield f"without the real one: {modes(ensemble, (1, 3))}"
    yield f"the copy has {visit(ensemble, 3)}"


# What to do, with how many machines; what has to be seen; and what zksim's verdicts have to say.
CASES = [
    (wrong_order, 5,
     ["server 3 stays outside: True", "leaders: [2, 3]", *(f"server {machine} has ['before', 'old-side']" for machine in (1, 2)),
      *(f"server {machine} has ['before', 'new-side']" for machine in (3, 4, 5))],
     "two leaders served at once, because the servers' lists differed"),
    (safe_order, 5,
     ["numbers of leaders after the steps: [1]", *(f"server {machine} has ['before', 'with-4', 'with-5']" for machine in range(1, 6))],
     None),
    (one_id_twice, 3,
     ["the copy stays outside: True", "the others: {1: 'follower', 2: 'leader'}", "without the real one: {1: 'leader', 3: 'follower'}",
      "the copy has ['before', 'meanwhile']"],
     None),
]


def play(kind, steps, count):
    with tempfile.TemporaryDirectory(prefix="zksim-split-") as root:
        ensemble = kind(root, count)
        try:
            seen = list(steps(ensemble))
        finally:
            report = ensemble.close()
    return seen, report


def main():
    logging.getLogger("kazoo").setLevel(logging.CRITICAL)
    for steps, count, expected, verdict in CASES:
        name = "split_brain: " + steps.__name__.replace("_", " ")
        theirs, _ = play(Real, steps, count)
        if theirs != expected:
            raise SystemExit("\n".join([*theirs, f"{name}: that is what Apache did; expected was", *expected]))
        ours, report = play(Served, steps, count)
        require_same(name, theirs, ours)
        if ("VIOLATED" in report.upper()) if verdict is None else (verdict not in report):
            raise SystemExit(f"{report}\n{name}: zksim's verdicts are wrong")
        print(f"{name}: the same on both: {'; '.join(theirs)}")


if __name__ == "__main__":
    main()
