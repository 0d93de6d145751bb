"""Puts jobs into a kazoo Queue of its own, and takes them out again."""
import os
import time
import uuid

from kazoo.client import KazooClient

zk = KazooClient(os.environ["ZKSIM_HOSTS"])
zk.start(timeout=None)
jobs = zk.Queue(f"/jobs-{uuid.uuid4()}")

for number in range(30):
    job = b"%d" % number
    zk.retry(jobs.put, job)
    taken: list[bytes] = list(iter(jobs.get, None))  # A repeated put may have added it twice.
    assert job in taken, "a job was lost"
    time.sleep(1)
