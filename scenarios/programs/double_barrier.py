"""Three copies begin and end one job together, with kazoo's DoubleBarrier."""
import os
import random
import time

from kazoo.client import KazooClient

zk = KazooClient(os.environ["ZKSIM_HOSTS"])
zk.start(timeout=None)
time.sleep(random.uniform(0, 10))  # the preparation

if not zk.retry(zk.exists, "/begun"):  # After a restart, the others may have gone on.
    barrier = zk.DoubleBarrier("/job", 3)
    barrier.enter()
    zk.retry(zk.ensure_path, "/begun")
    time.sleep(2)  # the job
    barrier.leave()
