"""Makes every call of the module zksim that a program may make, with the names that its parameters had."""
import os
import time

import zksim
from kazoo.client import KazooClient

works = zksim.observation("works", "job", "copy")
done = zksim.observation("done")

assert zksim.nodes() == zksim.nodes("calls") == zksim.nodes(role="calls") == ["calls-1", "calls-2"]
assert zksim.me() == zksim.nodes()[zksim.number()] == os.environ["ZKSIM_NODE"]
assert zksim.number(node="calls-2") == 1
assert zksim.role() == zksim.role(node="calls-1") == "calls"
assert 0 <= zksim.draw(below=5) < 5

zk = KazooClient(os.environ["ZKSIM_HOSTS"])
zk.start(timeout=None)

wall, steady = zksim.now(), zksim.monotonic()
time.sleep(0.5)
assert zksim.now() - wall >= 499 and zksim.monotonic() - steady >= 499

lock = zk.Lock("/lock")
with lock:
    token = zk.get("/lock/" + lock.node)[1].czxid
    with zksim.acquired(client=zk, token=token, lock=2, holders=1) as belief:
        assert isinstance(belief, zksim.Belief)
        belief.acts()
        works(1, copy=zksim.number())
        time.sleep(0.1)
    with zksim.acquired(zk), zksim.leading(zk):
        time.sleep(0.1)
    belief = zksim.leading(client=zk, token=token, group=2)
    belief.acts()
    belief.ends()
with zksim.acquired(zk, 0, 3, 2):
    time.sleep(1)
done()
zk.create("/done/" + zksim.me(), makepath=True)
zk.stop()
