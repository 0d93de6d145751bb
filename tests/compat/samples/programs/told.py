"""Hears that its session is lost, and leads on.  With the argument `spin`, it then asks without a pause."""
import os
import sys
import time

from kazoo.client import KazooClient

zk = KazooClient(os.environ["ZKSIM_HOSTS"])
states = []
zk.add_listener(lambda state: states.append(state))
zk.start(timeout=None)


def lead():
    while True:
        print("leads")
        time.sleep(1)
        while sys.argv[1:] == ["spin"] and "LOST" in states and zk.connected:
            zk.exists("/absent")


zk.Election("/election").run(lead)
