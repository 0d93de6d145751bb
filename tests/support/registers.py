"""Synthetic histories of one register, in JSON lines as another tool would write them."""
import json
from pathlib import Path


def write_events(path, events):
    """Each event is (type, process, function, value)."""
    lines = (json.dumps(dict(zip(("type", "process", "f", "value"), event))) + "\n" for event in events)
    Path(path).write_text("".join(lines), encoding="utf-8")


def answered(process, function, value):
    return [("invoke", process, function, None if function == "read" else value), ("ok", process, function, value)]


def stale_read(count, processes, value=lambda number: number):
    """`count` writes, one after the other.  Halfway, a read returns the value of the last write but one."""
    for number in range(count):
        yield from answered(number % processes, "write", value(number))
        if number == count // 2:
            yield from answered(processes, "read", value(number - 1))


# Process 0 reads an overwritten value, while the others fail, lose their answer and wait.
EVERY_OUTCOME = [*answered(0, "write", 1), ("invoke", 1, "write", 7), ("invoke", 2, "write", 8), ("invoke", 3, "write", 9),
                 *answered(0, "write", 2), ("fail", 1, "write", 7), ("info", 2, "write", 8), *answered(0, "read", 1)]
