"""With the argument `keep`, closes and opens kazoo's Barrier.  Without it, waits there before each job."""
import os
import sys
import time

from kazoo.client import KazooClient

zk = KazooClient(os.environ["ZKSIM_HOSTS"])
zk.start(timeout=None)
barrier = zk.Barrier("/gate")

while True:
    if sys.argv[1:] == ["keep"]:
        barrier.create()
        time.sleep(3)
        barrier.remove()
    else:
        zk.retry(barrier.wait)
    time.sleep(1)
