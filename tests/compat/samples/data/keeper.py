"""Keeps a set of numbers in a file on its volume, and never syncs it."""
import os

import zksim
from kazoo.client import KazooClient


def answer(operation, arguments):
    if operation == "read":
        with open("/data/set") as file:
            return file.read().split()
    if arguments[0] == "2":
        return zksim.FAILED
    if arguments[0] == "3":
        return zksim.UNKNOWN
    with open("/data/set", "a") as file:
        print(arguments[0], file=file)
    return None


KazooClient(os.environ["ZKSIM_HOSTS"]).start(timeout=None)
open("/data/set", "a").close()
zksim.serve(answer)
