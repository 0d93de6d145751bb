"""A master or a worker: python3 master-workers.py HOSTS master|worker NAME"""
import contextlib
import itertools
import sys
import threading
import time

from kazoo.client import KazooClient
from kazoo.exceptions import ConnectionLoss, NodeExistsError, NoNodeError, SessionExpiredError

HOSTS, ROLE, NAME = sys.argv[1:]
zk = KazooClient(HOSTS, timeout=4)
changed = threading.Event()
turns = itertools.count()


def work(task: str, data: bytes) -> bytes:
    """Returns the data of the task's entry in the ledger.  Leave it as it is."""
    time.sleep(0.3)
    return task.encode() + b" " + data.upper()


def wake(event: object) -> None:
    """Pass this as `watch=wake`."""
    changed.set()


def claim(path: str) -> bool:
    """Returns whether this session owns the znode."""
    while (stat := zk.exists(path, watch=wake)) is None:
        with contextlib.suppress(NodeExistsError):
            zk.create(path, ephemeral=True)
    session = zk.client_id
    return session is not None and stat.ephemeralOwner == session[0]


def move(source: str, target: str, data: bytes, sequence: bool = False) -> None:
    """A task is in one place at a time.  If somebody else has moved it, this changes nothing."""
    transaction = zk.transaction()
    transaction.delete(source)
    transaction.create(target, data, sequence=sequence)
    transaction.commit()


def master() -> None:
    if not claim("/master"):
        return
    workers = sorted(zk.get_children("/workers", watch=wake))
    if not workers:
        return
    orphaned = [f"/assign/{name}" for name in zk.get_children("/assign") if name not in workers]
    for source in [*orphaned, "/tasks"]:
        for task in sorted(zk.get_children(source, watch=wake)):
            with contextlib.suppress(NoNodeError):
                data, _ = zk.get(f"{source}/{task}")
                move(f"{source}/{task}", f"/assign/{workers[next(turns) % len(workers)]}/{task}", data)


def worker() -> None:
    zk.ensure_path(f"/assign/{NAME}")
    claim(f"/workers/{NAME}")
    for task in sorted(zk.get_children(f"/assign/{NAME}", watch=wake)):
        with contextlib.suppress(NoNodeError):
            data, _ = zk.get(f"/assign/{NAME}/{task}")
            move(f"/assign/{NAME}/{task}", "/ledger/entry-", work(task, data), sequence=True)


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
