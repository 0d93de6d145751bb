"""One member of a group: python3 membership.py HOSTS NAME"""
import sys
import threading

from kazoo.client import KazooClient

HOSTS, NAME = sys.argv[1:]
zk = KazooClient(HOSTS, timeout=4)
changed = threading.Event()


def show_members(names: list[str]) -> None:
    print(" ".join(["STATUS members", *sorted(names)]) + "\n", end="", flush=True)


def show_role(is_leader: bool) -> None:
    print("STATUS leader\n" if is_leader else "STATUS follower\n", end="", flush=True)


def wake(event: object) -> None:
    """Pass this as `watch=wake`."""
    changed.set()


def on_state(state: str) -> None:
    """kazoo calls this with "CONNECTED", "SUSPENDED" or "LOST".  It must not wait for ZooKeeper."""


def look() -> None:
    """Runs at the start, and again after each wake()."""
    zk.ensure_path("/members")
    # Your part: join the group, show its members, and find out who leads.


zk.add_listener(on_state)
zk.start(timeout=None)
while True:
    changed.clear()
    look()
    changed.wait()
