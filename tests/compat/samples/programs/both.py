"""Each copy believes that it holds the lock and leads, without asking anybody."""
import os
import time

import zksim
from kazoo.client import KazooClient

zk = KazooClient(os.environ["ZKSIM_HOSTS"])
zk.start(timeout=None)
zk.exists("/")
with zksim.acquired(zk), zksim.leading(zk):
    time.sleep(3)
zk.stop()
