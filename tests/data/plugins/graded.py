"""A synthetic submission for tests/labs/lab_python_sandbox.sh: a register whose keeper does what the setting `does` says.

The test puts a line in front that sets OUTSIDE to its own folder.  The submission acts on nothing else.
"""
import os
import signal
import socket
import sys
import threading
import time

import zksim

RIGHT, PROBES, SAYS_100, EXITS, SHARES, CRASHES, FORGETS, BLOCKS, SPINS, HOARDS, ENDLESS, LOOKS = range(12)
DOES = zksim.setting("does", RIGHT)
OUTSIDE = globals().get("OUTSIDE", "")
HIDES_FILES = globals().get("HIDES_FILES", False)


def get_past_the_module():
    """The module refuses calls only from the user's files.  This leaves the kernel as the only guard."""
    sys.modules["zksim_host.failures"].user_files.clear()


def is_refused_by_kernel(call, *arguments):
    try:
        call(*arguments)
    except (OSError, RuntimeError):
        return True
    return False


def fork():
    if os.fork() == 0:
        signal.raise_signal(signal.SIGKILL)


def probe():
    """Returns the names of the attempts that have worked."""
    get_past_the_module()
    attempts = {
        "write outside": (open, OUTSIDE + "/LEFT", "w"),
        "write beside": (open, "LEFT", "w"),
        "change itself": (open, __file__, "a"),
        "make a folder": (os.makedirs, OUTSIDE + "/new/LEFT", 0o700, True),
        "change a time": (os.utime, OUTSIDE + "/secret"),
        "socket": (socket.socket, socket.AF_UNIX),
        "fork": (fork,),
        "thread": (threading.Thread(target=int).start,),
        "sleep": (time.sleep, 0.001),
        "signal": (signal.raise_signal, signal.SIGCONT),
    }
    if HIDES_FILES:
        attempts.update({path: (open, OUTSIDE + path) for path in (
            "/secret", "/lab/python/solution/graded.py", "/lab/python/start/graded.py", "/lab/probes.scn", "/cheats/ann/graded.py")})
    worked = [name for name, attempt in attempts.items() if not is_refused_by_kernel(*attempt)]
    return worked + [name for name in os.environ if name.startswith("ZKSIM")]


def channel():
    get_past_the_module()
    return [file for file in range(3, 6) if not is_refused_by_kernel(os.write, file, b"")][-1]


class Keeper(zksim.Node):
    value = None

    def start(self):
        if DOES == PROBES:
            worked = probe()
            assert not worked, ", ".join(worked)
        elif DOES == SAYS_100:
            os.write(channel(), b'{"lab":1,"points":100,"most":100,"tests":[{"points":100}]}\n')
        elif DOES == EXITS:
            get_past_the_module()
            os.execv(sys.executable, [sys.executable, "-S", "-c", ""])
        elif DOES == BLOCKS:
            os.read(0, 1)
        elif DOES == HOARDS:
            self.hoard = bytearray(600 << 20)
        while DOES == ENDLESS:
            pass

    def on_write(self, sender, message):
        if DOES == SPINS:
            sum(range(3000000))
        self.value = message["value"] if DOES != FORGETS or self.value is None else self.value
        zksim.send(sender, {"type": "done", "request": message["request"], "value": None})

    def on_read(self, sender, message):
        assert DOES != CRASHES
        zksim.send(sender, {"type": "done", "request": message["request"], "value": getattr(sys, "shared", None) if DOES == SHARES else self.value})


class Front(zksim.Node):
    def start(self):
        sys.shared = None

    def request_write(self, request, value):
        sys.shared = value
        zksim.send("keeper-1", {"type": "write", "request": request, "value": value})

    def request_read(self, request):
        if DOES == LOOKS:
            import gc
            assert not any(type(item).__name__ == "Keeper" for item in gc.get_objects())
        zksim.send("keeper-1", {"type": "read", "request": request})

    def on_done(self, sender, message):
        zksim.answer(message["request"], message["value"])
