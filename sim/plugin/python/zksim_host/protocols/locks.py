"""Lets locks be copied for each node and saved for the explorer.  Conditions, semaphores, events and queues are built on them."""
from __future__ import annotations

import _thread
import copyreg
import sys
import threading
from typing import Any

from zksim_host import failures, refusals

HELD = "the node waits for a lock that it already holds; release it first, or use threading.RLock"


class Local:
    """Replaces threading.local, since a node has one thread."""


class Lock:
    """Replaces threading.Lock.  A node has no other thread that could release it, so waiting is of no use."""

    def __init__(self) -> None:
        self.real = _thread.allocate_lock()

    def acquire(self, blocking: bool = True, timeout: float = -1) -> bool:
        if not (blocking and self.real.locked() and refusals.is_from_user()):
            return self.real.acquire(blocking, timeout)
        if timeout < 0:
            raise failures.Refused(HELD)
        return False

    def release(self, *exception: object) -> None:
        self.real.release()

    def locked(self) -> bool:
        return self.real.locked()

    __enter__, __exit__, _at_fork_reinit = acquire, release, __init__


def make_lock(is_reentrant: bool, depth: int) -> Any:
    lock: Any = threading.RLock() if is_reentrant else _thread.allocate_lock()
    for _ in range(depth):
        lock.acquire()
    return lock


def depth_of(lock: Any) -> int:
    """Only its text tells how often an RLock is held."""
    return int(repr(lock).partition("count=")[2].split()[0]) if lock._is_owned() else 0


def follow_late_imports() -> None:
    if queue := sys.modules.get("queue"):
        setattr(queue, "SimpleQueue", queue._PySimpleQueue)
    if multiprocessing := sys.modules.get("multiprocessing"):  # its own locks are files
        for name in ("Lock", "RLock", "Condition", "Semaphore", "BoundedSemaphore", "Event"):
            setattr(multiprocessing, name, getattr(threading, name))


def install() -> None:
    copyreg.pickle(_thread.LockType, lambda lock: (make_lock, (False, int(lock.locked()))))
    copyreg.pickle(type(threading.RLock()), lambda lock: (make_lock, (True, depth_of(lock))))
    vars(threading).update(local=Local, Lock=Lock)
