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
    zk.retry(zk.LockingQueue(path).put, b"job")
    while zk.retry(len, jobs := zk.LockingQueue(path)):  # A repeated put may have added it twice.
        assert zk.retry(jobs.get, timeout=5) is not None, "a job is stuck in the queue"
        with contextlib.suppress(NoNodeError):  # An earlier attempt has succeeded, or the session has expired.
            zk.retry(jobs.consume)
    time.sleep(1)
