"""Writes what its `program` line gave it into a znode that has its name."""
import os
import sys

from kazoo.client import KazooClient

name = os.environ["ZKSIM_NODE"]
assert os.environ["HOSTNAME"] == name and sys.stdin.read() == ""
if os.environ.get("ZKSIM_WRITES") == "print":
    with open("never-made.txt", "w") as file:
        file.write("a line for the report\n")

words = ["HOSTS" if word == os.environ["ZKSIM_HOSTS"] else word for word in sys.argv[1:]]
zk = KazooClient("any.example.org:2181")
zk.start(timeout=None)
zk.create("/" + name, "|".join([os.environ.get("COLOUR", "none"), os.path.basename(os.getcwd()), *words]).encode())
zk.stop()
