"""A master or a worker: python3 master-workers.py HOSTS master|worker NAME"""
import sys
import threading
import time

from kazoo.client import KazooClient
from kazoo.exceptions import ConnectionLoss, SessionExpiredError

HOSTS, ROLE, NAME = sys.argv[1:]
zk = KazooClient(HOSTS, timeout=4)
changed = threading.Event()


def work(task: str, data: bytes) -> bytes:
    """Returns the data of the task's entry in the ledger.  Leave it as it is."""
    time.sleep(0.3)
    return task.encode() + b" " + data.upper()


def wake(event: object) -> None:
    """Pass this as `watch=wake`."""
    changed.set()


def master() -> None:
    """Your part: if this master is in charge, assign the new tasks and those of dead workers."""


def worker() -> None:
    """Your part: register, do the tasks in /assign/NAME, and book them in the ledger."""


zk.add_listener(wake)
zk.start(timeout=None)
for folder in ("/tasks", "/workers", "/assign", "/ledger"):
    zk.retry(zk.ensure_path, folder)
look = master if ROLE == "master" else worker
while True:
    changed.clear()
    try:
        look()
        changed.wait()
    except (ConnectionLoss, SessionExpiredError):
        time.sleep(0.1)
