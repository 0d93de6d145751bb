"""Puts jobs into a kazoo LockingQueue of its own, and consumes them."""
import contextlib
import os
import time
import uuid

from kazoo.client import KazooClient
from kazoo.exceptions import NoNodeError

zk = KazooClient(os.environ["ZKSIM_HOSTS"])
zk.start(timeout=None)
path = f"/jobs-{uuid.uuid4()}"

for _ in range(30):
    jobs = zk.LockingQueue(path)
    zk.retry(jobs.put, b"job")
    zk.retry(jobs.get)
    with contextlib.suppress(NoNodeError):  # An earlier attempt has succeeded, or the session has expired.
        zk.retry(jobs.consume)
    time.sleep(1)
