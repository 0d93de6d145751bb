#!/usr/bin/python3
"""Servers of Apache ZooKeeper and simulated ones in one ensemble, by `zksim serve --quorum`, while their links fail.

    tests/apache/quorum.py build/zksim [--minutes M] [--seed N] [--keep]

Two simulated servers with one of Apache's, then one with two.  Clients of kazoo write all the while; the leader moves from the one kind to the other and
back.  In between links are cut, delayed and reset, and processes are killed on either side.
At the end all servers must have the same tree, and zksim must have found nothing violated.
Needs the Debian packages zookeeper and python3-kazoo.  M is the time for both, 1.5 by default.
"""
import argparse
import glob
import logging
import os
import pathlib
import random
import re
import shutil
import signal
import sqlite3
import subprocess
import sys
import tempfile
import threading
import time

from kazoo.client import KazooClient
from kazoo.exceptions import KazooException
from kazoo.retry import KazooRetry

from apache import LOGGERS, LOGGING, word
from outcome import NotArranged
from releases import CLASS_PATH, IMITATE, start_server

logging.getLogger("kazoo").setLevel(logging.CRITICAL)

TICK_MS = 500
WRITERS = 4
PATIENCE = 60
SEEDS_TRIED = 4
SYNCHRONISATIONS = {13: "DIFF", 14: "TRUNC", 15: "SNAP"}  # numbers of packets


class Foreign:
    """One server of Apache's, with the lines that zksim printed."""

    def __init__(self, root, number, lines):
        self.number, self.folder = number, os.path.join(root, "server-%d" % number)
        self.port = int(re.search(r"^server\.%d=.*:(\d+)$" % number, lines, re.M).group(1))
        os.makedirs(self.folder)
        with open(os.path.join(self.folder, "myid"), "w", encoding="ascii") as myid:
            myid.write("%d\n" % number)
        self.log_path = pathlib.Path(self.folder, "zookeeper-%d.log" % number)
        self.config = os.path.join(self.folder, "zoo.cfg")
        with open(self.config, "w", encoding="ascii") as config:
            config.write("tickTime=%d\ninitLimit=10\nsyncLimit=5\ndataDir=%s\nmaxClientCnxns=0\nsnapCount=500\nadmin.enableServer=false\n"
                         "4lw.commands.whitelist=*\n%s" % (TICK_MS, self.folder, lines))
        self.start()

    def start(self):
        for path in glob.glob(os.path.join(self.folder, "version-2", "log.*")):
            if os.path.getsize(path) == 0:  # a kill can leave that, and 3.8.0 does not start from it (ZOOKEEPER-1621)
                os.remove(path)
        logging_path = os.path.join(self.folder, "log4j.properties")
        with open(logging_path, "w", encoding="ascii") as settings:
            settings.write(LOGGING.format(directory=self.folder, server=self.number))
            settings.write("log4j.logger.org.apache.zookeeper.server.DataTree=INFO\n")
        self.log_path.touch()
        self.log_start = self.log_path.stat().st_size
        with open(os.path.join(self.folder, "server.log"), "ab") as log:
            self.process = start_server(["java", "-Xmx256m", "-Dzookeeper.extendedTypesEnabled=true", "-Dlog4j.configuration=file:" + logging_path,
                                         "-cp", CLASS_PATH + LOGGERS, "org.apache.zookeeper.server.quorum.QuorumPeerMain", self.config],
                                        self.port, stdout=log, stderr=log)

    def log_since_start(self):
        return self.log_path.read_bytes()[self.log_start:].decode(errors="replace")

    def kill(self):
        self.process.kill()
        self.process.wait()


class Ensemble:
    """`zksim serve --quorum`, with these options besides, and the foreign servers."""

    def __init__(self, zksim, root, foreign, seed, options=()):
        self.zksim, self.socket = zksim, os.path.join(root, "socket")
        self.report_path = os.path.join(root, "errors")
        with open(self.report_path, "w", encoding="utf-8") as errors:
            self.process = subprocess.Popen(
                [zksim, "serve", "--quorum", "--foreign", ",".join(map(str, foreign)), "--port", "0", "--quorum-port", "0", "--socket", self.socket,
                 "--seed", str(seed), *IMITATE, "--set", "tickTime=%dms" % TICK_MS, "--set", "snapCount=500",
                 "--history", os.path.join(root, "run.db"), *options],
                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=errors, text=True)
        self.hosts, self.heard, lines = [], [], []
        while not self.hosts or len(lines) < len(self.hosts) * len(foreign):
            line = self.process.stdout.readline()
            if line.startswith("connect string "):
                self.hosts = line.split()[2].split(",")
            if line.startswith("server."):
                lines.append(line)
            if line == "":
                raise SystemExit("zksim serve ended with status %d" % self.process.wait())
        count = len(self.hosts)
        self.ports = [line.strip().split(";")[1] for line in lines[:count]]  # of the servers themselves
        self.reader = threading.Thread(target=self.listen)
        self.reader.start()
        self.foreign = {number: Foreign(root, number, "".join(lines[i * count:(i + 1) * count])) for i, number in enumerate(foreign)}

    def listen(self):
        for line in self.process.stdout:
            self.heard.append(line.rstrip())

    def ctl(self, command):
        done = subprocess.run([self.zksim, "ctl", "--socket", self.socket, command], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                              check=False)
        if done.returncode != 0:
            raise SystemExit("ctl '%s': %s" % (command, done.stdout))
        return done.stdout

    def log(self):
        """What zksim said of faults."""
        with open(self.report_path, encoding="utf-8") as errors:
            return errors.read()

    def leader(self):
        """Its number, or None."""
        found = re.search(r"^server-(\d+) .*\bleads", self.ctl("state"), re.M)
        return int(found.group(1)) if found else None

    def leaders(self):
        return [int(number) for number in re.findall(r"^server-(\d+) leads", "\n".join(self.heard), re.M)]

    def wait_for_leader(self, is_wanted):
        end = time.monotonic() + PATIENCE
        while time.monotonic() < end:
            leader = self.leader()
            if leader is not None and is_wanted(leader):
                return leader
            time.sleep(0.2)
        return None

    def wait_for(self, pattern, ask=None):
        """Until a line is like that: of the state, or of what `ask` returns."""
        ask = ask or (lambda: self.ctl("state"))
        end = time.monotonic() + PATIENCE
        while not re.search(pattern, ask(), re.M):
            if time.monotonic() > end:
                raise NotArranged("never '%s':\n%s" % (pattern, ask()))
            time.sleep(0.05)

    def stop(self):
        """zksim's report."""
        self.process.send_signal(signal.SIGINT)
        status = self.process.wait()
        self.reader.join()
        for server in self.foreign.values():
            server.kill()
        return status, "\n".join(self.heard)


# ---- load ----------------------------------------------------------------------------------------------------------------


def client_of(host):
    client = KazooClient(host, timeout=10, connection_retry=retry(), command_retry=retry())
    client.start(timeout=PATIENCE)
    return client


def retry():
    return KazooRetry(max_tries=-1, delay=0.05, max_delay=0.5)


class Load:
    """Clients that write until they are told to stop."""

    def __init__(self, hosts):
        self.hosts, self.done, self.written = hosts, threading.Event(), 0
        self.threads = [threading.Thread(target=self.work, args=(number,)) for number in range(WRITERS)]
        for thread in self.threads:
            thread.start()

    def work(self, number):
        hosts = self.hosts[number % len(self.hosts):] + self.hosts[:number % len(self.hosts)]
        client = KazooClient(",".join(hosts), timeout=10, connection_retry=retry(), randomize_hosts=False)
        client.start(timeout=PATIENCE)
        chance = random.Random(number)
        while not self.done.is_set():
            try:
                self.write(client, chance, "/load/%d" % number)
                self.written += 1
            except KazooException:
                time.sleep(0.05)
        client.stop()
        client.close()

    @staticmethod
    def write(client, chance, path):
        client.ensure_path(path)
        children = client.get_children(path)
        if len(children) < 20:
            client.create(path + "/n-", b"x" * chance.randrange(200), ephemeral=chance.random() < 0.3, sequence=True)
        elif chance.random() < 0.5:
            client.delete(path + "/" + chance.choice(children))
        else:
            transaction = client.transaction()
            transaction.set_data(path, b"%d" % chance.randrange(1000000))
            transaction.set_data(path + "/" + chance.choice(children), b"y" * chance.randrange(2000))
            transaction.commit()

    def stop(self):
        self.done.set()
        for thread in self.threads:
            thread.join(PATIENCE)


# ---- what goes wrong -----------------------------------------------------------------------------------------------------


def disturb(ensemble, chance):
    """One fault, of a link or of a process."""
    count = len(ensemble.hosts)
    foreign = chance.choice(sorted(ensemble.foreign))
    ours = chance.choice([number for number in range(1, count + 1) if number not in ensemble.foreign])
    seconds = chance.uniform(0.1, 4)
    faults = [
        "partition server %d | server %d for %.1fs" % (ours, foreign, seconds),
        "one-way server %d -> server %d for %.1fs" % (ours, foreign, seconds),
        "one-way server %d -> server %d for %.1fs" % (foreign, ours, seconds),
        "reset server %d | server %d" % (ours, foreign),
        "clog server %d -> server %d for %.1fs" % (foreign, ours, seconds),
        "isolate server %d for %.1fs" % (chance.randint(1, count), seconds),
        "pause server %d for %.1fs" % (ours, seconds),
        "kill server %d" % ours,
        "crash server %d" % ours,
        "",
    ]
    fault = chance.choice(faults)
    if fault == "":
        ensemble.foreign[foreign].kill()
        time.sleep(seconds)
        ensemble.foreign[foreign].start()
        return
    ensemble.ctl(fault)
    time.sleep(seconds)
    if fault.startswith(("kill", "crash")):
        ensemble.ctl("restart server %d" % ours)


def move_leader(ensemble, to_foreign, chance):
    """Cuts off whoever leads until one of the other kind does.  None: that did not happen in time.

    If only the servers are cut off, clients go on writing there for a while, and the old leader comes back with what nobody else has."""

    def is_wanted(leader):
        return (leader in ensemble.foreign) == to_foreign

    end = time.monotonic() + PATIENCE
    leader = None
    while time.monotonic() < end:
        leader = ensemble.wait_for_leader(lambda _: True)
        if leader is None or is_wanted(leader):
            return leader
        ensemble.ctl(chance.choice(["isolate server %d", "partition server %d | servers"]) % leader)
        time.sleep(6)
        ensemble.ctl("heal")
        time.sleep(1)
    return None


def cut_log(ensemble, leader):
    """The leader logs writes that no other server hears of, loses its role to the other kind, and has to truncate them."""
    client = client_of(ensemble.hosts[leader - 1])
    client.ensure_path("/cut")
    ensemble.ctl("partition server %d | servers" % leader)
    for number in range(5):
        client.create_async("/cut/%d-%d" % (leader, number))
    ensemble.wait_for_leader(lambda new: new != leader)
    ensemble.ctl("heal")
    ensemble.wait_for("^server-%d .*follows server-[0-9], epoch" % leader)
    client.stop()
    client.close()


# ---- the end --------------------------------------------------------------------------------------------------------------


def read_tree(host):
    """Every znode with its data and Stat, as this server has it."""
    client = client_of(host)
    tree, paths = {}, ["/"]
    client.sync("/")
    while paths:
        path = paths.pop()
        data, stat = client.get(path)
        tree[path] = (data, tuple(stat) if path != "/zookeeper/config" else None)
        paths += [path.rstrip("/") + "/" + child for child in client.get_children(path)]
    client.stop()
    client.close()
    return tree


def compare_trees(ensemble):
    trees = [read_tree(port) for port in ensemble.ports]
    problems = []
    for number, tree in enumerate(trees[1:], 2):
        for path in sorted(set(trees[0]) | set(tree)):
            is_alike = path != "/zookeeper/config" or len(ensemble.foreign) == 1  # else each has other ports for the others
            if is_alike and trees[0].get(path) != tree.get(path):
                problems.append("%s: server 1 has %r, server %d has %r" % (path, trees[0].get(path), number, tree.get(path)))
    return len(trees[0]), problems[:10]


def wrong_snapshot_digests(log):
    """How many mismatches Apache's server has counted at the zxid of its own snapshot's digest: `fuzzy-digest`."""
    loaded = {int(zxid, 16) for zxid in re.findall(r"The digest in the snapshot .* zxid as 0x(\w+)", log)}
    # The server may count it a second time, when it checks that transaction of its log.
    patterns = r"Digests are not matching.* Value:(\d+)", r"First digest mismatch on txn: -?\d+,-?\d+,(\d+)"
    return sum(int(zxid) in loaded for pattern in patterns for zxid in re.findall(pattern, log))


def digest_problems(ensemble):
    """Apache's servers compare the digest of their tree with the one that a simulated leader sends."""
    problems = []
    for number, server in ensemble.foreign.items():
        count = re.search(r"^zk_digest_mismatches_count\s+(\d+)", word(int(ensemble.ports[number - 1].split(":")[1]), "mntr"), re.M)
        log = server.log_since_start()
        if count is None or int(count.group(1)) > wrong_snapshot_digests(log):
            problems.append("server %d: zk_digest_mismatches_count is %s" % (number, count and count.group(1)))
            problems += [line for line in log.splitlines() if "digest" in line.lower()][-10:]
    return problems


def synchronisations(history, foreign):
    """How often each kind sent DIFF, TRUNC and SNAP to the other."""
    counts = {(kind, name): 0 for kind in ("zksim's", "Apache's") for name in SYNCHRONISATIONS.values()}
    with sqlite3.connect(history) as file:
        rows = file.execute("SELECT s.server, r.server, substr(m.octets, 1, 4) FROM messages m JOIN nodes s ON s.id = m.sender"
                            " JOIN nodes r ON r.id = m.receiver WHERE m.channel = 1").fetchall()
    for sender, receiver, octets in rows:
        kind = int.from_bytes(octets, "big")
        if kind in SYNCHRONISATIONS and (sender in foreign) != (receiver in foreign):
            counts["Apache's" if sender in foreign else "zksim's", SYNCHRONISATIONS[kind]] += 1
    return "; ".join("%s leaders sent %s" % (kind, ", ".join("%d %s" % (counts[kind, name], name) for name in SYNCHRONISATIONS.values()))
                     for kind in ("zksim's", "Apache's"))


def run(arguments, root, foreign, seed, seconds):
    """False: Apache's server did what forgets.py or log_gap.py shows, and that did harm."""
    chance = random.Random(seed)
    ensemble = Ensemble(arguments.zksim, root, foreign, seed)
    load, problems, to_foreign = None, [], True
    try:
        ensemble.wait_for_leader(lambda _: True)
        if len(foreign) == 1:
            cut_log(ensemble, move_leader(ensemble, True, chance))
            cut_log(ensemble, move_leader(ensemble, False, chance))
        load = Load(ensemble.hosts)
        end = time.monotonic() + seconds
        while time.monotonic() < end or to_foreign is False:
            if move_leader(ensemble, to_foreign, chance) is None:
                problems.append("no server of %s came to lead" % ("Apache's" if to_foreign else "zksim's"))
                break
            to_foreign = not to_foreign
            for _ in range(chance.randint(1, 4)):
                disturb(ensemble, chance)
        ensemble.ctl("heal")
        ensemble.wait_for_leader(lambda _: True)
        time.sleep(5)
    finally:
        if load is not None:
            load.stop()
        try:
            znodes, differences = compare_trees(ensemble)
            differences += digest_problems(ensemble)
        finally:
            state = ensemble.ctl("state")
            status, report = ensemble.stop()
    if re.search("entered epoch|left out transactions", report) and (status != 0 or differences):
        print("seed %d: Apache's server lost a part of the history (tests/apache/bugs/forgets.py, log_gap.py); playing the next one" % seed, flush=True)
        return False
    if problems or differences or status != 0:
        raise SystemExit("\n".join([report, state, *problems, *differences, "zksim's exit status: %d" % status]))
    leaders = ensemble.leaders()
    moves = [sum(1 for a, b in zip(leaders, leaders[1:]) if (a in foreign, b in foreign) == kind) for kind in ((False, True), (True, False))]
    print("quorum: %d simulated and %d foreign: %d writes; the leader moved to Apache's %d times and back %d times; %d znodes are the same everywhere"
          % (len(ensemble.hosts) - len(foreign), len(foreign), load.written, *moves, znodes))
    sent = synchronisations(os.path.join(root, "run.db"), foreign)
    print("  " + sent, flush=True)
    if len(foreign) == 1 and "0 TRUNC" in sent:
        raise SystemExit("each kind should have sent a TRUNC to the other")
    return True


def play(arguments, foreign, seconds):
    for seed in range(arguments.seed, arguments.seed + SEEDS_TRIED):
        root = tempfile.mkdtemp(prefix="zksim-quorum-")
        try:
            if run(arguments, root, foreign, seed, seconds):
                return
        finally:
            if arguments.keep:
                print(root)
            else:
                shutil.rmtree(root)
    raise SystemExit("Apache's server lost a part of the history with %d seeds" % SEEDS_TRIED)


def play_with(provoke, foreign, options=()):
    """What `provoke` makes of an ensemble with that one server of Apache's; zksim's exit status and report."""
    with tempfile.TemporaryDirectory(prefix="zksim-quorum-") as root:
        ensemble = Ensemble(sys.argv[1], root, [foreign], 1, options)
        try:
            outcome = provoke(ensemble)
        finally:
            status, report = ensemble.stop()
    return outcome, status, report


def leader_and_other(ensemble, foreign):
    """The simulated ones of three servers, once the foreign one follows."""
    ensemble.wait_for("^server-%d .*follows" % foreign)
    leader = ensemble.leader()
    return leader, 3 - leader


def count_children(host, path):
    client = client_of(host)
    client.sync(path)
    count = len(client.get_children(path))
    client.stop()
    return count


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("zksim")
    parser.add_argument("--minutes", type=float, default=1.5)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--foreign", type=lambda text: [int(number) for number in text.split(",")], action="append",
                        help="only with these of the three servers")
    parser.add_argument("--keep", action="store_true", help="keep the logs and the history")
    arguments = parser.parse_args()
    kinds = arguments.foreign or ([3], [1, 3])
    for foreign in kinds:
        play(arguments, foreign, arguments.minutes * 60 / len(kinds))


if __name__ == "__main__":
    main()
