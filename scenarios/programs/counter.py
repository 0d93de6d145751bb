"""Counts its jobs with kazoo's Counter."""
import os
import time
import uuid

from kazoo.client import KazooClient

zk = KazooClient(os.environ["ZKSIM_HOSTS"])
zk.start(timeout=None)
counter = zk.Counter(f"/jobs-{uuid.uuid4()}")

for done in range(1, 31):
    counter += 1
    assert counter.post_value == done, "a job was counted twice"
    time.sleep(1)
