"""Adds one to a counter, and gives no version."""
import os
import time

from kazoo.client import KazooClient

zk = KazooClient(os.environ["ZKSIM_HOSTS"])
zk.start(timeout=None)
for _ in range(5):
    count = int(zk.get("/count")[0])
    time.sleep(0.2)
    zk.set("/count", b"%d" % (count + 1))
zk.stop()
