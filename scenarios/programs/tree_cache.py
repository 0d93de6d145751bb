"""Changes a tree, and expects kazoo's TreeCache to show each change."""
import os
import random
import time
import uuid

from kazoo.client import KazooClient
from kazoo.exceptions import KazooException
from kazoo.recipe.cache import TreeCache

zk = KazooClient(os.environ["ZKSIM_HOSTS"])
zk.start(timeout=None)


def start_cache() -> TreeCache:
    """A cache can be started only once, so each attempt needs a new one."""
    attempt = TreeCache(zk, "/tree")
    try:
        attempt.start()
    except KazooException:
        attempt.close()
        raise
    return attempt


cache = zk.retry(start_cache)
home = f"/tree/{uuid.uuid4()}"

for turn in range(15):
    path, data = f"{home}/{turn % 2}", b"%d" % turn
    zk.retry(zk.ensure_path, path)
    zk.retry(zk.set, path, data)
    patience = 100
    while getattr(cache.get_data(path), "data", None) != data:
        patience = patience - 1 if zk.connected else 100
        assert patience > 0, "the cache has missed a change"
        time.sleep(0.2)
    time.sleep(random.uniform(1, 3))
