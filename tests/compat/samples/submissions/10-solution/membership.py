"""One member of a group: python3 membership.py HOSTS NAME"""
import sys
import threading
import time

from kazoo.client import KazooClient
from kazoo.exceptions import ConnectionLoss, NodeExistsError, SessionExpiredError

HOSTS, NAME = sys.argv[1:]
zk = KazooClient(HOSTS, timeout=4)
changed = threading.Event()
role_lock = threading.Lock()
state_changes = 0


def show_members(names: list[str]) -> None:
    print(" ".join(["STATUS members", *sorted(names)]) + "\n", end="", flush=True)


def show_role(is_leader: bool) -> None:
    print("STATUS leader\n" if is_leader else "STATUS follower\n", end="", flush=True)


def wake(event: object) -> None:
    """Pass this as `watch=wake`."""
    changed.set()


def on_state(state: str) -> None:
    global state_changes
    with role_lock:
        state_changes += 1
        if state != "CONNECTED":
            show_role(False)
    changed.set()


def claim(path: str) -> bool:
    """Returns whether this session owns the znode.  Its name and its data could be those of an earlier session."""
    while (stat := zk.exists(path, watch=wake)) is None:
        try:
            zk.create(path, NAME.encode(), ephemeral=True)
        except NodeExistsError:
            pass
    session = zk.client_id
    return session is not None and stat.ephemeralOwner == session[0]


def look() -> None:
    before = state_changes
    zk.ensure_path("/members")
    claim(f"/members/{NAME}")
    show_members(zk.get_children("/members", watch=wake))
    is_leader = claim("/leader")
    with role_lock:  # the connection may have broken since that answer
        show_role(is_leader and state_changes == before)


zk.add_listener(on_state)
zk.start(timeout=None)
while True:
    changed.clear()
    try:
        look()
        changed.wait()
    except (ConnectionLoss, SessionExpiredError):
        time.sleep(0.1)
