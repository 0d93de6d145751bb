"""Works under kazoo's Lock without listening for the loss of its session."""
import os
import time

from kazoo.client import KazooClient

import zksim

zk = KazooClient(os.environ["ZKSIM_HOSTS"])
zk.start(timeout=None)
lock = zk.Lock("/lock")

while True:
    with lock, zksim.acquired(zk):
        time.sleep(20)  # the work
