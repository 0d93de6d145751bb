"""Helps to test programs that use ZooKeeper: servers fail on command, and zksim checks everything that clients saw.

    import zksim
    from kazoo.client import KazooClient

    def test_my_program():
        with zksim.serve() as ensemble:  # or zksim.record("127.0.0.1:2181"), in front of your own servers
            ann = KazooClient(ensemble.hosts)
            ann.start()
            ensemble.name(ann, "ann")
            ensemble.ctl("partition ann for 5s")
            ...

When the block ends, zksim checks everything that clients saw, and raises PromiseBroken if a guarantee broke.  Its warnings become Python warnings, for
example when a program still uses a session after it was told that the session had expired.

This file works alone: put its folder on PYTHONPATH, or copy the file.  It runs the program zksim from PATH, or the one that $ZKSIM names.
"""
from __future__ import annotations

import atexit
import os
import subprocess
import tempfile
import time
import warnings
from types import TracebackType
from typing import Callable, List, Optional, Protocol, Tuple, Type, Union

__all__ = ["Belief", "Client", "Ensemble", "PromiseBroken", "ZksimWarning", "record", "serve"]


class PromiseBroken(AssertionError):
    """A guarantee is violated, or zksim could not check all of them.  The message is zksim's report."""


class ZksimWarning(UserWarning):
    """Not a violation, but probably a mistake."""


class Client(Protocol):
    """The part of kazoo's client that this file uses.  For clients of other libraries, pass the session id instead."""

    @property
    def client_id(self) -> Optional[Tuple[int, bytes]]: ...

    def add_listener(self, listener: Callable[[str], Optional[bool]]) -> None: ...


def session_of(client: Union[Client, int]) -> int:
    if isinstance(client, int):
        return client
    if client.client_id is None:
        raise ValueError("the client has no session yet; start it first")
    return client.client_id[0]


class Belief:
    """A role that a program believes it has, from now until ends() or the end of a `with` block."""

    def __init__(self, ensemble: Ensemble, client: Union[Client, int], begins: str, ends: str, group: int, token: int, more: str = "") -> None:
        self._ensemble, self._ends, self._what = ensemble, ends, "%d %d" % (group, token)
        self._session = session_of(client)
        self._observe(begins, more)

    def _observe(self, word: str, more: str = "") -> None:
        self._ensemble.ctl("observe %s %s%s by session 0x%x" % (word, self._what, more, self._session))

    def acts(self) -> None:
        """Notes that the program now does something that only the holder or leader may do."""
        self._observe("accessed")

    def ends(self) -> None:
        self._observe(self._ends)

    def __enter__(self) -> Belief:
        return self

    def __exit__(self, kind: Optional[Type[BaseException]], error: Optional[BaseException], trace: Optional[TracebackType]) -> None:
        self.ends()


class Ensemble:
    """A running `zksim serve` or `zksim record`; it takes the arguments of that command."""

    hosts: str  # what clients connect to, as in "127.0.0.1:2181,127.0.0.1:2182"
    report: str  # after the end: the verdicts
    warnings: List[str]  # after the end

    def __init__(self, command: str, *arguments: str) -> None:
        self._zksim = os.environ.get("ZKSIM", "zksim")
        self._folder = tempfile.TemporaryDirectory(prefix="zksim-")
        self._socket, self._out, self._log = (os.path.join(self._folder.name, name) for name in ("ctl", "out", "log"))
        self.report, self.warnings = "", []
        with open(self._out, "wb") as out, open(self._log, "wb") as log:
            self._process = subprocess.Popen([self._zksim, command, "--port", "0", "--socket", self._socket, *arguments],
                                             stdin=subprocess.DEVNULL, stdout=out, stderr=log)
        atexit.register(self._process.terminate)  # if nobody calls end()
        self.hosts = self._await("connect string ")
        if command == "serve":
            self._await("server-")  # leads

    def _await(self, beginning: str) -> str:
        while True:
            is_over = self._process.poll() is not None
            for line in self._read(self._out).splitlines(keepends=True):
                if line.startswith(beginning) and line.endswith("\n"):
                    return line[len(beginning):-1]
            if is_over:
                raise RuntimeError("zksim ended with status %d: %s" % (self._process.returncode, self._read(self._log)))
            time.sleep(0.01)

    @staticmethod
    def _read(path: str) -> str:
        with open(path, encoding="utf-8", errors="replace") as file:
            return file.read()

    def ctl(self, command: str) -> str:
        """Sends a fault, such as "partition server 2 for 5s", or a question, such as "state", and returns the answer.  "help" lists them."""
        done = subprocess.run([self._zksim, "ctl", "--socket", self._socket, command], capture_output=True, text=True, check=False)
        if done.returncode != 0:
            raise ValueError("'%s': %s" % (command, (done.stdout + done.stderr).strip()))
        return done.stdout

    def name(self, client: Union[Client, int], name: str) -> None:
        """Names the client in commands and reports, and keeps the name when it gets a new session."""
        named = session_of(client)
        self.ctl("name session 0x%x %s" % (named, name))

        def name_again(state: str) -> Optional[bool]:
            nonlocal named
            if self._process.poll() is not None:
                return True  # kazoo forgets this listener
            if state == "CONNECTED" and session_of(client) != named:
                named = session_of(client)
                self.ctl("name session 0x%x %s" % (named, name))
            return None

        if not isinstance(client, int):
            client.add_listener(name_again)

    def acquired(self, client: Union[Client, int], token: int, lock: int = 1, holders: int = 1) -> Belief:
        """Notes that the client believes it holds this lock, which `holders` clients may hold at once.

        Each later holder needs a higher token, such as the czxid of its znode.
        """
        return Belief(self, client, "acquired", "released", lock, token, " %d" % holders)

    def leading(self, client: Union[Client, int], token: int, group: int = 1) -> Belief:
        """Notes that the client believes it leads this group.  The token is the same as for acquired()."""
        return Belief(self, client, "leading", "resigned", group, token)

    def end(self) -> None:
        """Stops the ensemble and checks the record.  Raises PromiseBroken unless everything is as expected."""
        if self.report:
            return
        if self._process.poll() is None:
            self._process.terminate()
        status = self._process.wait()
        self.report, log = self._read(self._out), self._read(self._log)
        self._folder.cleanup()
        self.warnings = [line[len("warning: "):] for line in self.report.splitlines() if line.startswith("warning: ")]
        try:
            for text in self.warnings:
                warnings.warn(text, ZksimWarning, stacklevel=3)
        finally:  # also if the project turns warnings into errors
            if status == 1:
                raise PromiseBroken(self.report)
        if status != 0:
            raise RuntimeError("zksim ended with status %d: %s" % (status, log))

    def __enter__(self) -> Ensemble:
        return self

    def __exit__(self, kind: Optional[Type[BaseException]], error: Optional[BaseException], trace: Optional[TracebackType]) -> None:
        self.end()


def serve(*arguments: str) -> Ensemble:
    """Starts simulated servers, in which everything can fail and sessions expire on command.  Takes the arguments of `zksim serve`."""
    return Ensemble("serve", *arguments)


def record(upstream: str, *arguments: str) -> Ensemble:
    """Stands between the program and your own servers, such as "zk1:2181,zk2:2181".  Takes the arguments of `zksim record`."""
    return Ensemble("record", "--upstream", upstream, *arguments)
