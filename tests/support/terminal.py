"""Runs a command whose output goes to a terminal."""
import os
import pty
import subprocess
import termios


def run_on_terminal(command, folder, columns=100, **variables):
    """Returns its status, and what it has shown on both streams."""
    ours, theirs = pty.openpty()
    termios.tcsetwinsize(theirs, (40, columns))
    environment = {**os.environ, "TERM": "xterm", "NO_COLOR": "", **variables}
    shown = b""
    with subprocess.Popen(command, cwd=folder, stdin=subprocess.DEVNULL, stdout=theirs, stderr=theirs,
                          env=environment) as process:
        os.close(theirs)
        try:
            while more := os.read(ours, 65536):
                shown += more
        except OSError:  # Linux reports the end in this way.
            pass
    os.close(ours)
    return process.returncode, shown.decode().replace("\r\n", "\n")
