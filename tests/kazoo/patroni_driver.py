"""Drives the ZooKeeper layer of Patroni 3.0 as its main loop does, without PostgreSQL."""
import os
import socket

from patroni.dcs.zookeeper import ZooKeeper
from patroni.exceptions import DCSError

import zksim

LOOP_WAIT = 2
name = socket.gethostname()
dcs = None
while dcs is None:
    try:
        dcs = ZooKeeper({"hosts": os.environ["ZKSIM_HOSTS"], "scope": "demo", "name": name, "ttl": 10, "loop_wait": LOOP_WAIT, "retry_timeout": 3})
    except Exception as error:  # Patroni ends, and its supervisor starts it again
        print(repr(error))


def leads():
    try:
        cluster = dcs.get_cluster()
        dcs.touch_member({"state": "running"})
        if cluster.is_unlocked():
            return dcs.attempt_to_acquire_leader()
        return cluster.leader.name == name and dcs.update_leader(None)
    except DCSError:
        return False


while True:
    if leads():
        with zksim.leading():
            while leads():
                dcs.watch(None, LOOP_WAIT)
    dcs.watch(None, LOOP_WAIT)
