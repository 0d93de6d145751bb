"""Works under kazoo's Semaphore, and stops as soon as its connection is in doubt."""
import os
import random
import threading
import time

from kazoo.client import KazooClient

import zksim

zk = KazooClient(os.environ["ZKSIM_HOSTS"])
zk.start(timeout=None)
semaphore = zk.Semaphore("/pool", max_leases=2)
state_changed = threading.Event()
zk.add_listener(lambda state: state_changed.set())

while True:
    state_changed.clear()
    with semaphore:
        if not state_changed.is_set():
            with zksim.acquired(zk, holders=2):
                state_changed.wait(3)  # the work
    time.sleep(random.uniform(0, 1))
