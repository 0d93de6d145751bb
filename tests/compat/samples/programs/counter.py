"""Counts to three.  With the argument `exact`, a lost answer does not make it count twice."""
import os
import sys
import time
import uuid

from kazoo.client import KazooClient
from kazoo.exceptions import BadVersionError
from kazoo.retry import KazooRetry

zk = KazooClient(os.environ["ZKSIM_HOSTS"])
zk.start(timeout=None)
retry = KazooRetry(max_tries=-1, max_delay=1)
path = f"/count-{uuid.uuid4()}"
retry(zk.ensure_path, path)

for count in range(1, 4):
    time.sleep(1)
    try:
        retry(zk.set, path, b"", count - 1 if sys.argv[1:] == ["exact"] else -1)
    except BadVersionError:  # an earlier attempt took effect
        pass
    assert retry(zk.get, path)[1].version == count, "it counted twice"
zk.stop()
