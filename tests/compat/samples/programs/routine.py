"""Does each kind of work that `try` learns.  It leads without a session, and stops all work if a beat fails."""
import os
import threading
import time

from kazoo.client import KazooClient
from kazoo.exceptions import KazooException
from kazoo.retry import KazooRetry

zk = KazooClient(os.environ["ZKSIM_HOSTS"])
zk.start(timeout=None)
retry = KazooRetry(max_tries=-1, max_delay=1)
me = "/" + os.environ["ZKSIM_NODE"]
retry(zk.ensure_path, me)
failed = threading.Event()


def beat():
    try:
        while True:
            zk.set(me, b"")
            time.sleep(2)
    except KazooException:
        failed.set()


def lead():
    while not failed.is_set():
        print("leads")
        time.sleep(2)


threading.Thread(target=beat).start()
threading.Thread(target=zk.Election("/election").run, args=(lead,)).start()
while not failed.is_set():
    retry(zk.exists, me)
    with zk.Lock("/lock"), open("journal", "a") as journal:
        journal.write("works\n")
    time.sleep(3)
time.sleep(3600)
