"""Submits tasks, and reads each entry of the ledger.  The lab's queries judge these calls: customer.py HOSTS [pairs]"""
import contextlib
import secrets
import sys
import threading
import time

from kazoo.client import KazooClient
from kazoo.exceptions import NoNodeError

started = time.monotonic()
seen: set[str] = set()
unclaimed_entries = threading.Semaphore(0)


def read_new(entries: list[str]) -> None:
    for entry in sorted(set(entries) - seen):
        seen.add(entry)
        with contextlib.suppress(NoNodeError):
            zk.retry(zk.get, f"/ledger/{entry}")
        unclaimed_entries.release()


def job() -> bytes:
    return b"job-" + secrets.token_hex(3).encode()


def submit_batches() -> None:
    """Six tasks at 3, 9 and 15 s."""
    for batch in range(3):
        time.sleep(max(0, started + 3 + 6 * batch - time.monotonic()))
        transaction = zk.transaction()
        for _ in range(6):
            transaction.create("/tasks/task-", job(), sequence=True)
        transaction.commit()


def submit_pairs() -> None:
    """The second task of a pair comes a little later each time.  So it can fall between any two requests of a slow
    client.  No task follows until both are done, because it would wake a client that has missed one."""
    time.sleep(3)
    gap = 0.0
    while time.monotonic() < started + 45:
        for pause in (0, gap):
            time.sleep(pause)
            zk.create("/tasks/task-", job(), sequence=True)
        for _ in range(2):
            unclaimed_entries.acquire()
        time.sleep(0.5)
        gap += 0.08


zk = KazooClient(sys.argv[1])
zk.start(timeout=None)
for path in ("/tasks", "/ledger"):
    zk.retry(zk.ensure_path, path)
zk.ChildrenWatch("/ledger", read_new)
if sys.argv[2:] == ["pairs"]:
    submit_pairs()
else:
    submit_batches()
time.sleep(3600)
