#!/usr/bin/python3
"""kazoo's recipes against three servers of Apache ZooKeeper, through `zksim record`, while a server is killed: all promises hold.

    tests/apache/record.py build/zksim

Clients share a lock and a counter, and say when they hold the lock.
The server that most of them use is killed on the way and comes back; each client goes on elsewhere with the same session.
Then one client writes at one server and another reads at the next, until a read is old: ZooKeeper allows that, and the report says so.
Needs the Debian packages zookeeper and python3-kazoo.  Takes half a minute.
"""
import logging
import os
import re
import shutil
import sys
import tempfile
import threading
import time

from kazoo.client import KazooClient
from kazoo.retry import KazooRetry

from ensembles import Apache

sys.path.append(os.path.join(os.path.dirname(__file__), "../../sim/live/python"))
import zksim

logging.getLogger("kazoo").setLevel(logging.CRITICAL)

CLIENTS = 4
ROUNDS = 12
PATIENCE = 60
OLD_READS_TRIED = 20000


def retry():
    return KazooRetry(max_tries=-1, delay=0.05, max_delay=0.5)


def started(hosts):
    """A client that has found a server; a young ensemble takes some seconds to serve."""
    client = KazooClient(hosts, timeout=10, connection_retry=retry(), command_retry=retry(), randomize_hosts=False)
    client.start(timeout=PATIENCE)
    return client


def work(between, number, problems):
    try:
        hosts = between.hosts.split(",")
        client = started(",".join(hosts[number % 2:] + hosts[:number % 2]))  # half of them begin with the one that is killed
        between.name(client, "worker-%d" % number)
        lock, counter = client.Lock("/lock", str(number)), client.Counter("/counter")
        for _ in range(ROUNDS):
            client.retry(lock.acquire)
            token = client.retry(client.get, "/lock/" + lock.node)[1].czxid
            with between.acquired(client, token) as belief:
                belief.acts()
                client.retry(counter.__add__, 1)
                time.sleep(0.05)
            client.retry(lock.release)
        client.stop()
        client.close()
    except Exception as problem:
        problems.append("client %d: %r" % (number, problem))


def run_recipes(apache, between):
    problems = []
    workers = [threading.Thread(target=work, args=(between, number, problems)) for number in range(CLIENTS)]
    for worker in workers:
        worker.start()
    time.sleep(1)
    apache.restart(0)
    for worker in workers:
        worker.join(PATIENCE)
        if worker.is_alive():
            problems.append("a client hangs")
    return problems


def provoke_old_read(between):
    """True once a read came after a write's answer and did not show it."""
    writers = [started(host) for host in between.hosts.split(",")]
    writers[0].ensure_path("/old")
    for number in range(OLD_READS_TRIED):
        value = b"%d" % number
        writers[number % 3].set("/old", value)
        if writers[(number + 1) % 3].get("/old")[0] != value:
            break
    for writer in writers:
        writer.stop()
        writer.close()
    return number + 1 < OLD_READS_TRIED


def main():
    os.environ["ZKSIM"] = os.path.abspath(sys.argv[1])
    root = tempfile.mkdtemp(prefix="zksim-apache-")
    apache = Apache(root, 3, java=["-Xmx256m"])
    try:
        for host in apache.hosts:  # else the server would be killed before anybody uses it
            started(host).stop()
        with zksim.record(",".join(apache.hosts)) as between:  # which raises PromiseBroken
            problems = run_recipes(apache, between)
            was_old = provoke_old_read(between)
    finally:
        apache.kill()
        shutil.rmtree(root)
    print(between.report)
    if problems:
        raise SystemExit("\n".join(problems))
    for guarantee in "linearizable-writes", "read-your-writes", "mutual-exclusion", "fenced-exclusion":
        if not re.search("^%s +holds +[1-9]" % guarantee, between.report, re.M):
            raise SystemExit("%s was not judged" % guarantee)
    if was_old and "Allowed" not in between.report:
        raise SystemExit("an old read is not said to be allowed")
    print("record: kazoo's recipes on Apache ZooKeeper: all promises hold%s" % ("; an old read was allowed" if was_old else ""))


if __name__ == "__main__":
    main()
