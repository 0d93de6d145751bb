"""Uses kazoo in many ways, chosen by chance, and asserts nothing: only ZooKeeper is judged.

With the argument `rude` it also hangs, abandons sessions, gives up reconnecting and ends early.
"""
import contextlib
import os
import random
import sys
import threading
import time

from kazoo.client import KazooClient
from kazoo.exceptions import KazooException
from kazoo.handlers.threading import KazooTimeoutError
from kazoo.recipe.cache import TreeCache
from kazoo.security import CREATOR_ALL_ACL, OPEN_ACL_UNSAFE, make_digest_acl

is_rude = "rude" in sys.argv
RETRIES = [dict(max_tries=-1, max_delay=1)] + is_rude * [dict(max_tries=0), dict(max_tries=-1, delay=20)]
ACLS = [OPEN_ACL_UNSAFE, CREATOR_ALL_ACL, [make_digest_acl("ann", word, all=True) for word in ("right", "old")]]
PASSWORDS = ["ann:right", "ann:wrong", "bob:right"]


def ignore(event):
    pass


def pipeline(zk, path):
    zk.create_async(path)
    zk.get_async(path, ignore)
    zk.set_async(path, b"%d" % random.randrange(1000))
    zk.get_async(path).get(timeout=5)


def watch(zk, path):
    zk.sync_async(path)
    random.choice([zk.exists, zk.get, zk.get_children])(path, ignore)


def transact(zk, path):
    with zk.transaction() as transaction:
        transaction.create(path + "/part")
        transaction.check(path, random.choice([-1, 0]))
        transaction.delete(path + "/part")


def join(zk, path):
    zk.create(path + "/member-", ephemeral=True, sequence=True, makepath=True)


def remove(zk, path):
    zk.delete(path, recursive=True)


def lock(zk, path):
    held = zk.Lock(path + "-lock")
    if held.acquire(timeout=1):
        held.release()


def protect(zk, path):
    zk.create_async(path + "-secret", acl=random.choice(ACLS), ephemeral=True)
    zk.get_acls_async(path + "-secret")
    pipeline(zk, path + "-secret")


def cache(zk, path):
    tree = TreeCache(zk, path)
    tree.start()
    time.sleep(1)
    tree.close()


def hang(zk, path):
    """A listener runs in the thread that reads answers and sends pings."""
    zk.add_listener(lambda state: time.sleep(random.choice([1, 15])) or True)


def offend(zk, path):
    zk.exists(path)
    random.choice([lambda: zk.add_auth_async("unknown", "scheme"), lambda: zk.set_async(path, bytes(1 << 20))])()


def rest(zk, path):
    time.sleep(random.choice([1, 1, 1, 30]))


def work(zk):
    zk.start(timeout=60)
    for _ in range(random.randrange(40)):
        action = random.choice(3 * [pipeline, watch, transact, join, lock, protect] + [remove, cache] + is_rude * [hang, offend, rest])
        with contextlib.suppress(KazooException):
            action(zk, random.choice(["/a", "/b"]))
        time.sleep(random.random() / 2)


def use_clients():
    while True:
        zk = KazooClient(os.environ["ZKSIM_HOSTS"] + random.choice(["", "", "/a"]), timeout=random.choice([4, 10]),
                         connection_retry=random.choice(RETRIES), read_only=random.random() < 0.3,
                         auth_data=random.choice([[], [("digest", random.choice(PASSWORDS))]]))
        for _ in range(2):
            with contextlib.suppress(KazooException, KazooTimeoutError):
                work(zk)
            if is_rude and random.random() < 0.3:
                break
            zk.stop()
            time.sleep(0.1)


time.sleep(0.9)  # a client without retries would give up before the first election
for _ in range(random.randint(1, 3)):
    threading.Thread(target=use_clients, daemon=True).start()
time.sleep(random.choice([20, 1000, 1000]) if is_rude else 1000)
