"""Reads under kazoo's ReadLock, and writes under its WriteLock."""
import os
import random
import time

from kazoo.client import KazooClient

zk = KazooClient(os.environ["ZKSIM_HOSTS"])
zk.start(timeout=None)

while True:
    with random.choice([zk.ReadLock, zk.WriteLock])("/lock"):
        time.sleep(0.5)  # the work
    time.sleep(random.uniform(0, 2))
