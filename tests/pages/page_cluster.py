#!/usr/bin/python3
"""tests/pages/page_cluster.py ZKSIM: what a page knows for its ring and its panel: flights, cuts, states, terms, variables and printed lines."""
import json
import os
import re
import sqlite3
import subprocess
import sys

sys.path.append(os.path.join(os.path.dirname(__file__), "../support"))
from harness import TOP, ZKSIM, check, run_tests

MESSAGE, NOTE = 0, 1
LOOK, ROLE, EPOCH, WAITS = 0, 1, 2, 8
PROTOCOL = r"""
#include <stdio.h>
#include <zksim.h>
static struct { int currentTerm; } disk;
static int ticks, squares[200] __attribute__((used));
static void start(void) { if (zksim_role(zksim_self()) == 0) zksim_arm(0, 10); }
static void timer(int timer)
{
    ticks++;
    squares[ticks % 200] = ticks * ticks;
    if (zksim_self() == 0 && ticks == 3) {
        disk.currentTerm += 7;
        zksim_become(2);
        zksim_observe(0, disk.currentTerm);
        zksim_observe(1, 1);
        printf("I lead <b>%d\n", disk.currentTerm);
    }
    zksim_arm(timer, 10);
}
ZKSIM_PROTOCOL(.roles = "server client", .timers = "tick", .observations = "leads(term) applied(term) idle",
               .states = "follower candidate leader", .start = start, .timer = timer);
"""
SCENARIO = """protocol own.c
nodes 2 server
nodes 1 client
at 2s crash server 1 for 1s
run for 15s
"""


class Data:
    def __init__(self, folder, *arguments):
        path = os.path.join(folder, "page.html")
        done = subprocess.run([ZKSIM, *arguments, path], cwd=TOP, capture_output=True, text=True, timeout=300, check=False)
        check(done.returncode == 0, f"{arguments}: {done.stderr}")
        with open(path, encoding="utf-8") as file:
            self.json = json.loads(re.search(r'id="data">(.*?)</script>', file.read(), re.S)[1])
        self.texts = self.json["texts"]

    def timed(self, name, size):
        numbers, time = self.json[name], 0
        for at in range(0, len(numbers), size):
            time += numbers[at]
            yield [time] + numbers[at + 1:at + size]

    def belief(self, node, field, time):
        return ([""] + [self.texts[text] for at, of, kind, text in self.timed("states", 4) if (of, kind) == (node, field) and at <= time])[-1]

    def variable(self, node, name):
        return [(at, self.texts[value]) for at, of, its, value in self.timed("variables", 4) if (of, self.texts[its]) == (node, name)]

    def flights(self, label):
        """Time, length and routine of the rows with that label."""
        messages = [row for row in self.timed("rows", 9) if row[1] == MESSAGE]
        return [(row[0], *divmod(flight, 2)) for row, flight in zip(messages, self.json["flights"], strict=True) if self.texts[row[4]] == label]


def test_values(folder):
    """Nothing is violated.  Server 1 misses a value, and gets the next with a snapshot; the znode is ephemeral."""
    path = os.path.join(folder, "values.scn")
    with open(path, "w", encoding="utf-8") as file:
        file.write("servers 3\nclients 1\nrun for 60s\n"
                   "script client 1 at 3: create /x 10 ephemeral, at 4s set /x 11, set /x 12\n"
                   "at 3s crash server 1 for 3s\nat 5s wipe-disk server 1\nat 10s expire client 1\n")
    data = Data(folder, "run", path, "--report")
    seen = [[data.texts[text] for _, of, _, text in data.timed("values", 4) if of == node] for node in (0, 1)]
    check(seen[0] == ["no x", 'x = "10"', "no x", 'x = "12"', "no x"], seen)
    check(seen[1] == ["no x", 'x = "10"', 'x = "11"', 'x = "12"', "no x"], seen)


def test_a_crash_ends_what_a_client_waits_for(folder):
    path = os.path.join(folder, "waits.scn")
    with open(path, "w", encoding="utf-8") as file:
        file.write("clients 1\nscript client 1: at 3s get /\nat 2s pause servers\nat 4s crash client 1\nrun for 9s\n")
    spans = Data(folder, "run", path, "--report").timed("spans", 5)
    waits = [(start, length) for start, length, _, field, _ in spans if field == WAITS]
    check(waits == [(3_000_000, 1_000_000)], waits)


def test_flights(folder):
    data = Data(folder, "run", "scenarios/3pc-partition.scn", "--report")
    check([length for _, length, _ in data.flights("precommit")] == [82, 0, 0, 0], f"one arrives: {data.flights('precommit')}")
    data = Data(folder, "run", "scenarios/recipes/split-brain.scn", "--report")
    check(data.json["places"] == [2, 2, 2, 0, 0], f"the clients are the cluster: {data.json['places']}")
    shown = [length for time, length, routine in data.flights("heartbeat") if not routine and length != 0 and 1e6 < time < 7e6]
    check(len(shown) == 2 and 0 < shown[0] < 1000 and shown[1] > 1e6, f"the last heartbeat before the cut, and the first that it holds: {shown}")


def test_own_protocol(folder):
    for name, text in (("own.c", PROTOCOL), ("own.scn", SCENARIO)):
        with open(os.path.join(folder, name), "w", encoding="utf-8") as file:
            file.write(text)
    history = os.path.join(folder, "own.db")
    data = Data(folder, "run", os.path.join(folder, "own.scn"), "--record", "messages", "--history", history, "--report")
    check(data.json["places"] == [0, 0, 1], "the client is outside")
    roles = [[data.belief(node, ROLE, time) for node in range(3)] for time in (20_000, 1_000_000, 2_500_000, 3_005_000)]
    check(roles == [[first, "follower", ""] for first in ("follower", "leader", "down", "follower")], f"the states: {roles}")
    check([data.belief(0, field, 1_000_000) for field in (LOOK, EPOCH)] == ["leads", "term 7"], "the last state leads, in its term")
    check(any(row[1] == NOTE and data.texts[row[4]] == "“I lead <b>7”" for row in data.timed("rows", 9)) and not data.flights("log"), "the printed line")
    check(Data(folder, "report", history, "-o").json == data.json, "the history knows the states too")

    check(data.json["variablesLeftOut"] > 0 and len(json.dumps(data.json["variables"])) < 40_000, "the variables do not all fit")
    check([value for _, value in data.variable(0, "disk.currentTerm")] == ["0", "7", "0", "7"], "one that seldom changes is always known")
    with sqlite3.connect(history) as database:
        stored = database.execute("SELECT time_ns / 1000, value FROM variables WHERE node = 1 AND name = 'ticks' ORDER BY seq").fetchall()
        database.execute("DELETE FROM variables")
    shown = data.variable(1, "ticks")
    check(len(shown) > 100, f"{len(shown)} values")
    for time, value in stored:
        check([text for at, text in shown if at <= time][-1] in (value, ""), f"an outdated value at {time}")
    arrays = [value for _, value in data.variable(1, "squares") if "values)" in value]
    check(arrays and all(len(value) < 200 for value in arrays), "a large array is shortened")
    check(Data(folder, "report", history, "-o").belief(0, EPOCH, 1_000_000) == "term 7", "without variables, the term that the new leader names")

    with sqlite3.connect(history) as database:
        database.executescript("UPDATE steps SET fault = NULL; UPDATE messages SET fault = NULL")
        database.execute("DELETE FROM faults WHERE kind = (SELECT code FROM fault_kinds WHERE name = 'restart')")
    check(Data(folder, "report", history, "-o").belief(0, ROLE, 4_000_000) == "leader", "a node runs again without a restart, as in a schedule")
    with sqlite3.connect(history) as database:
        database.execute("DELETE FROM observation_types WHERE code = 999")
    check(Data(folder, "report", history, "-o").belief(0, ROLE, 1_000_000) == "said last: applied term=1", "an older history lists no states")


def test_many_cuts(folder):
    """Cuts that are left out are marked as unknown, and those at the violation are there."""
    scenario = os.path.join(folder, "cuts.scn")
    with open(os.path.join(TOP, "scenarios/3pc-partition.scn"), encoding="utf-8") as file:
        text = file.read().replace("run for  10s", "run for 40s")
    with open(scenario, "w", encoding="utf-8") as file:
        file.write(text + "".join(f"at {5000 + 20 * i}ms partition B | C for 10ms\n" for i in range(1200)))
    cuts = list(Data(folder, "run", scenario, "--report").timed("cuts", 2))
    check(cuts[0][1] != 0 and cuts[-1][1] == 0 and 100 < len(cuts) < 2400, f"{len(cuts)} cuts")


run_tests(globals())
