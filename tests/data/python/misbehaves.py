"""misbehaves.py WAY: speaks the line protocol without zksim's module, and misbehaves whenever node-2's timer is due."""
import json
import os
import signal
import sys
import time

way = sys.argv[1]
runs = ticks = 0


def say(**output):
    print(json.dumps(output), flush=way != "forgets-to-flush" or ticks == 0)


def misbehave():
    """Returns whether the step goes on."""
    if way == "waits-with-child":
        signal.signal(signal.SIGTERM, signal.SIG_IGN)
        os.fork()
        with open("pids", "a") as pids:
            print(os.getpid(), file=pids)
        time.sleep(600)
    elif way == "is-killed":
        os.kill(os.getpid(), signal.SIGKILL)
    elif way == "closes":
        os.close(1)
        time.sleep(600)
    elif way == "nonsense":
        sys.stdout.buffer.write(b"hello \x1b[2J\xff\x00 world\n")
    elif way == "half-a-line":
        print('{"done":tr', end="", flush=True)
        os._exit(0)
    elif way == "two-dones":
        print('{"done":true}')
    elif way == "endless-stderr":
        while True:
            sys.stderr.write(("x" * 999 + "\n") * 100)
    elif way == "logs-the-time" and ticks == 1:
        print("x" * 100000, time.time_ns(), sep="\n", file=sys.stderr)
    elif way == "markup":
        text = "</script><b id=injected>'); DROP TABLE nodes; --\x1b[2J"
        say(print=text)
        say(dest="node-1", body={"type": "note", text: text})
        say(fail=text, trace=text)
        return False
    elif way == "sends-its-pid":
        say(dest="node-1", body={"type": "note", "value": os.getpid()})
    elif way == "counts-its-runs":
        say(dest="node-1", body={"type": "note", "value": runs})
    elif way == "arms-by-its-runs":
        say(arm="other", ms=10 * runs)
    elif way == "fails-once" and ticks > 2100 and not os.path.exists("failed"):
        open("failed", "w").close()
        say(fail="bad luck")
        return False
    elif way == "fails-when-worn" and runs > 4:
        say(fail="worn out")
        return False
    return True


for line in sys.stdin:
    given = json.loads(line)
    if "zksim" in given:
        say(zksim=1, roles=["node"], messages=["note"], timers=["tick", "other"])
        continue
    if "start" in given and given["dest"] == "node-2":
        runs, ticks = runs + 1, 0
        say(arm="tick", ms=100)
    elif given.get("timer") == "tick":
        ticks += 1
        say(arm="tick", ms=100)
        if not misbehave():
            continue
    say(done=True)
