"""A synthetic program that speaks version 1 of the line protocol without zksim's module."""
import json
import sys


def say(**line):
    print(json.dumps(line), flush=True)


def ask(**question):
    say(**question)
    return json.loads(sys.stdin.readline())["value"]


def step(node, line):
    if "start" in line:
        start = line["start"]
        assert (start["role"], start["settings"], start["mistakes"]) == ("peer", {"copies": 2}, [])
        counts[node] = len(start["files"].get("log", ""))
        say(dest=[other["name"] for other in start["nodes"] if other["name"] != node], body={"type": "hello", "n": 1})
        say(arm="tick", ms=100, jitter=2)
    elif "body" in line:
        counts[node] += line["body"]["n"]
        say(print="heard " + line["src"])
        say(append="log", data="x")
        say(sync="log")
    elif "timer" in line:
        assert ask(random=2) < 2 and min(ask(clock="wall"), ask(clock="monotonic")) >= 0
        assert ask(rarely="seldom") in (True, False)
        say(dest="peer-1" if node == "peer-2" else "peer-2", src=node, body={"type": "hello", "n": 2})
        say(disarm="tick")
        say(replace="vote", data="y")
        say(become="busy")
    elif "stored" in line:
        say(observe="kept", values=[int(line["ok"])])
    elif line["operation"] == "quit":
        return {"exit": 0}
    elif line["operation"] == "break":
        return {"fail": "as it was asked to", "trace": "in step"}
    else:
        say(answer=line["request"], result="ok", value=line["arguments"][0])
    return {"done": True}


counts = {}
assert json.loads(sys.stdin.readline())["zksim"] >= 1
say(zksim=1, roles=["peer"], messages=["hello"], timers=["tick"], operations=["echo", "quit", "break"],
    files=["log", "vote"], mistakes=["unused"], observations=["kept(ok)"], states=["idle", "busy"],
    settings={"copies": 3}, can=["variables", "save", "invariant"])
for given in map(json.loads, sys.stdin):
    if "variables" in given:
        say(variables={"count": counts[given["dest"]]})
    elif "save" in given:
        say(state=str(counts[given["dest"]]))
    elif "load" in given:
        counts[given["dest"]] = int(given["load"]["state"])
        say(done=True)
    elif "invariant" in given:
        say(done=True)
    else:
        say(**step(given["dest"], given))
