"""Works if kazoo's Lock is free, and otherwise tries again later."""
import os
import random
import time
import uuid

from kazoo.client import KazooClient

zk = KazooClient(os.environ["ZKSIM_HOSTS"])
zk.start(timeout=None)

while True:
    name = str(uuid.uuid4())
    lock = zk.Lock("/lock", name)
    if lock.acquire(blocking=False):
        time.sleep(2)  # the work
        lock.release()
    else:
        assert name not in zk.retry(lock.contenders), "a failed attempt has left its znode behind"
    time.sleep(random.uniform(1, 2))
