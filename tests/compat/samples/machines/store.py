"""Counts its starts on volumes, and tells the count to a listener by TCP."""
import os
import socket
import sys
import time
from pathlib import Path

from kazoo.client import KazooClient

zk = KazooClient(os.environ["ZKSIM_HOSTS"])
zk.start(timeout=None)


def count_start(folder):
    """What is synced has to outlive a power loss too."""
    with open(f"{folder}/starts", "ab", buffering=0) as file:
        file.write(b"x")
        os.fsync(file.fileno())
    return os.path.getsize(f"{folder}/starts")


if sys.argv[1] == "prepare":
    time.sleep(1)
    Path("/common/ready").write_text("yes")
elif sys.argv[1] == "listen":
    assert Path("/common/ready").read_text() == "yes"
    assert count_start("/data") == 1
    assert zk.command(b"ruok") == "imok" and "whitelist" in zk.command(b"mntr")
    with socket.create_server(("", 7000)) as server:
        while True:
            with server.accept()[0] as caller:
                zk.create("/start-" + caller.recv(1).decode())
else:
    starts = count_start("/data")
    assert count_start("state") == starts and count_start(".") == 1
    with socket.create_connection(("listener-1", 7000)) as listener:
        listener.sendall(b"%d" % starts)
    if starts > 1:
        time.sleep(600)
zk.stop()
