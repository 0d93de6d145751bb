"""Follows a setting with DataWatch."""
from __future__ import annotations

import time

from kazoo.client import KazooClient

zk = KazooClient(hosts="127.0.0.1:2181", command_retry={"max_tries": -1})
zk.start(timeout=None)


@zk.DataWatch("/my/favorite")
def watch_node(data: bytes | None, stat: object) -> None:
    print("Data is", data)


while True:
    time.sleep(10)
