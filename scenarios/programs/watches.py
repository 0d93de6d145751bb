"""Changes a znode and its children, and expects kazoo's DataWatch and ChildrenWatch to report each change."""
import os
import random
import time
import uuid

from kazoo.client import KazooClient

zk = KazooClient(os.environ["ZKSIM_HOSTS"])
zk.start(timeout=None)
zk.retry(zk.ensure_path, "/group")
versions: list[int] = []
names: set[str] = set()
zk.DataWatch("/group", lambda data, stat: versions.append(stat.version))
zk.ChildrenWatch("/group", names.update)

for _ in range(15):
    name = str(uuid.uuid4())
    zk.retry(zk.ensure_path, f"/group/{name}")
    version = zk.retry(zk.set, "/group", b"").version
    patience = 100
    while name not in names or versions[-1] < version:
        patience = patience - 1 if zk.connected else 100
        assert patience > 0, "a watch has missed a change"
        time.sleep(0.2)
    time.sleep(random.uniform(1, 3))
assert versions == sorted(versions), "a watch went back in time"
