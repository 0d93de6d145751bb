#!/usr/bin/python3
"""tests/pages/lessons.py ZKSIM [NAME...]: the sentences of lessons, against the history of the same run.

The audit draws what-ifs from the page's own actions, and asks SQL whether each sentence is true and whether an event
is missing.  ZKSIM_DRAWS=1..500 chooses the draws.  It prints how many sentences have no check here."""
import collections
import contextlib
import os
import random
import re
import sqlite3
import subprocess
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "support"))
from harness import IS_SLOW, TOP, ZKSIM, check, run_tests
from web import serving

NODE = r"(?:server-\d|observer-\d|client-\d+|coordinator|[A-D])"
NODES = rf"{NODE}(?:(?:, | and ){NODE})*"
AT_ONCE_NS = 350 * 10**6  # nodes that do the same within this time share a step
SCENARIOS = ("recipes/one-write", "recipes/stale-read", "recipes/sync-read", "recipes/paused-holder",
             "recipes/minority-leader", "recipes/write-then-read",
             "recipes/no-split-brain", "recipes/leader-alone-logs", "recipes/follower-logs-too",
             "recipes/split-brain", "recipes/slow-clock", "recipes/cautious-lease", "recipes/herd", "recipes/no-herd",
             "flaws/commit-without-quorum",
             "2pc-coordinator-crash", "3pc-coordinator-stalls", "3pc-partition", "quorum-partition")
LASTING = {"crash", "crash-drop", "kill", "pause", "isolate", "cut-off"}  # half of them end
ACTIONS = LASTING | {"drop", "write", "read", "sync", "vote-no"}


def story(lesson):
    return "\n".join(step["text"] for step in lesson["steps"])


def told(folder, text):
    Path(folder, "told.scn").write_text(text)
    with serving("told.scn", folder=folder) as server:
        return server.lesson()


def in_order(lesson, *parts):
    check(re.search(".*".join(map(re.escape, parts)), story(lesson), re.S), (parts, story(lesson)))


def test_a_stalled_disk_is_no_change_of_leader(folder):
    lesson = told(folder, "clients 1\nset clientStart 1s\nscript client 1 at 3: at 3s create /x 1\n"
                          "at 2s crash server 2\nat 2.5s disk-stall server 1 3s\nrun for 8s\n")
    headline = lesson["headline"]
    check("server-1 had a stalled disk" in headline and "leader" not in headline, headline)


def test_a_read_fails_with_its_server():
    with serving("recipes/one-write") as server:
        lesson = server.lesson({"kind": "crash", "time": 4000000, "nodes": ["server 1", "server 2"]},
                               {"kind": "read", "time": 4000000, "nodes": ["client 1"], "path": "/x"})
    in_order(lesson, "client-1 gets no answer to a read of /x: its server, server-1, has crashed")


def test_a_read_waits_for_no_write_from_before_a_restart(folder):
    lesson = told(folder, "clients 1\nscript client 1: at 3s create /x 1, at 12s get /x\nat 2.9s pause servers for 2s\n"
                          "at 4s crash client 1 for 2s\nat 11.9s pause servers\nrun for 15s\n")
    in_order(lesson, "client-1 starts again", "client-1 gets no answer to a read of /x")
    check("has to wait behind" not in story(lesson), story(lesson))


def test_two_leaders_are_told(folder):
    lesson = told(folder, "servers 5\nclients 1\nscript client 1 at 5: at 6s create /x 2\n"
                          "at 5s partition 4 5 | 1 2 3 for 30s\nrun for 45s\n")
    in_order(lesson, "elect server-3 as the new leader", "server-5 has not noticed", "The leader server-5 no longer",
             "drop /x = 2")
    check(story(lesson).count("The scenario ties") <= 2, story(lesson))


def test_recovery_is_told_step_by_step():
    with serving() as server:
        in_order(server.lesson(name="dropped-write.html"), "vote for themselves, with epoch 1 and last zxid 1.3",
                 "same epoch and zxid, and the higher id", "accepted the new epoch, 2", "lacks what follows 1.3",
                 "server-3 drops /x = 2", "/x = 1.")
        in_order(server.lesson(name="recovered-write.html"), "the later zxid, 1.4", "elect server-1",
                 "sends the missing entries", "takes effect after all", "/x = 2.")


def test_a_failure_says_whose_it_is():
    with serving() as server:
        in_order(server.lesson(name="stale-read.html"), "ZooKeeper allows this")
        in_order(server.lesson(name="lost-write.html"), "A flaw was built in")
        failure, cure = (story(server.lesson(name=f"paused-holder{end}.html")) for end in ("", "-cure"))
    check("Nothing stops it" in failure and "refuses" not in failure and "refuses" in cure, (failure, cure))


def test_a_prepared_site_that_is_alone_says_why_it_commits(folder):
    lesson = told(folder, "atomic-commit 3pc coordinator=coordinator participants=A,B\n"
                          "when precommitted by A isolate A\nrun for 20s\n")
    in_order(lesson, "A has had no answer", "It is prepared", "so it commits")


def test_a_decision_that_came_during_a_write_is_still_the_reason(folder):
    lesson = told(folder, "atomic-commit 2pc coordinator=coordinator participants=A,B no=B\n"
                          "at 0.9s disk-stall A 500ms\nrun for 5s\n")
    in_order(lesson, "A learns the decision from coordinator, so it aborts")


def test_the_result_is_that_of_the_command_line(folder):
    for line in ("", "expect observed blocked", "expect violated ac-agreement"):
        end = "trouble" if line else "well"
        lesson = told(folder, f"atomic-commit 2pc coordinator=TM participants=A,B\nrun for 5s\n{line}\n")
        done = subprocess.run([ZKSIM, "run", "told.scn", "--report", "told.html"], cwd=folder, capture_output=True,
                              text=True, check=False)
        check(lesson["end"] == end and lesson["result"] in done.stdout.splitlines(), (lesson["result"], done.stdout))
        Path(folder, "what-if.scn").write_text(lesson["changes"]["saved"])
        saved = subprocess.run([ZKSIM, "run", "what-if.scn"], cwd=folder, capture_output=True, check=False)
        check(saved.returncode == done.returncode == bool(line), (line, saved))
        check(("NOT as expected: " in Path(folder, "told.html").read_text()) == bool(line), line)


def test_a_site_tells_only_those_that_it_sends_to():
    with serving("quorum-partition") as server:
        lesson = server.lesson({"kind": "drop", "time": 4032112, "nodes": ["B", "C"]})
    in_order(lesson, "A still have no decision, so they ask", "B takes over", "tells C and D to prepare to abort",
             "C takes over", "so it prepares to abort", "C knows that enough sites are now prepared to abort")


def test_a_read_waits_behind_its_own_write():
    with serving("recipes/one-write") as server:
        lesson = server.lesson({"kind": "read", "time": 3000300, "nodes": ["client 1"], "path": "/x"})
    in_order(lesson, "client-1 reads the copy at server-1: /x = 1. It has waited behind the client's own write")


def test_a_repeated_write_is_told():
    with serving("recipes/steady-writes") as server:
        lesson = server.lesson({"kind": "crash", "time": 4000400, "nodes": ["server 5"]})
    in_order(lesson, "client-2 gets no answer to “/x = 2”", "takes effect after all", "repeats that request",
             "takes effect twice")
    check("cannot send" not in story(lesson), story(lesson))


def test_an_equal_request_is_no_repetition(folder):
    lesson = told(folder, "clients 1\nscript client 1 at 1,2: create /x 1, at 3s set /x 2, at 8s set /x 2\n"
                          "at 3.0007s crash server 1\nrun for 10s\n")
    check("never learns" in story(lesson) and "repeat" not in story(lesson), story(lesson))


def test_a_wiped_disk_loses_its_log_at_once(folder):
    lesson = told(folder, "clients 1\nscript client 1 at 2: create /x 1, at 3s set /x 2\n"
                          "at 3.5s crash server 3 for 6s\nat 3.6s wipe-disk server 2 for 1s\nrun for 13s\n")
    in_order(lesson, "server-3 crashes", "server-2 crashes", "is wiped", "server-2 loses /x = ", "starts again")


def test_an_election_that_fails_is_told(folder):
    lesson = told(folder, "set tickTime 200ms\nclients 1\nscript client 1: create /x 1, at 3.1s set /x 2\n"
                          "at 3s one-way followers -> leader for 4s\nrun for 14s\n")
    in_order(lesson, "server-3 votes for itself", "vote to server-3", "taken server-3 for the leader, but cannot join")


def test_a_prepared_site_that_takes_over_is_told(folder):
    lesson = told(folder, "atomic-commit 3pc coordinator=TM participants=A,B,C\nwhen A receives precommit kill TM\n"
                          "when TM sends precommit to A partition TM | B C for 1s\nrun for 14s\n")
    in_order(lesson, "A takes over", "tells B and C to prepare to commit", "the message that A has sent")


def test_a_headline_is_about_writes_only_if_one_waits(folder):
    lesson = told(folder, "set tickTime 200ms\nclients 1\nscript client 1 at 1: create /x 1, at 12s get /x\n"
                          "at 3s pause client 1 for 8s\nrun for 15s\n")
    check("No write" not in lesson["headline"], lesson["headline"])
    lesson = told(folder, "clients 1\nscript client 1 at 1: create /x 1, at 3s set /x 2, at 7s get /x\n"
                          "at 3000.9ms kill servers for 1s\nrun for 10s\n")
    check("does not show why" not in lesson["headline"], lesson["headline"])


def test_timeouts_end_with_their_process():
    with serving() as server:
        lesson = server.lesson(name="recovered-write.html")
    check(not [run for run in lesson["timers"] if run[1] < 3050000 < run[3] and (run[0] == 2 or run[5] == "session")],
          lesson["timers"])


def test_a_saved_run_of_chaos_has_the_same_digest(folder):
    options = ("--seed", "30", "--flaw", "zk-4712")
    with serving("chaos", *options) as server:
        lesson = server.lesson()
    Path(folder, "what-if.scn").write_text(lesson["changes"]["saved"])
    done = subprocess.run([ZKSIM, *lesson["changes"]["command"].split()[1:]], cwd=folder, capture_output=True,
                          text=True, check=False)
    check(lesson["digest"] in done.stdout, (lesson["digest"], done))
    check(not re.search(r" 0% too|100%: every step", story(lesson)), story(lesson))


def test_the_end_of_the_run_is_no_lack_of_a_majority():
    with serving("recipes/stale-read") as server:
        lesson = server.lesson({"kind": "remove-all"}, {"kind": "cut-off", "time": 7000300, "nodes": ["server 3"]},
                               {"kind": "write", "time": 7000301, "nodes": ["client 1"], "path": "/x", "value": "12"})
    last = lesson["steps"][-1]
    check(last["time"] == lesson["until"] and last["text"].endswith("for expired."), last)


def test_an_entry_that_missed_the_disk_is_not_blamed_on_a_leader():
    with serving("recipes/one-write") as server:
        time = next(step["time"] for step in server.lesson()["steps"] if "proposes" in step["text"])
        lesson = server.lesson({"kind": "crash-drop", "time": time + 1, "nodes": ["server 3"], "lasts": 3000000})
    in_order(lesson, "server-3 loses /x = 1 from its log, because that had not reached its disk")


def test_a_later_crash_is_not_the_reason(folder):
    lesson = told(folder, "clients 1\nscript client 1 at 1: at 3s get /x\nat 2.9s isolate client 1\n"
                          "at 8.5s crash server 1 for 100ms\nrun for 15s\n")
    check("has crashed" not in story(lesson) and "gets no answer" in story(lesson), story(lesson))


def test_each_lock_has_its_own_users(folder):
    lesson = told(folder, "clients 4\nworkload lock clients=2 path=/a hold=4s delay=4s\n"
                          "workload lock clients=2 path=/b hold=100ms think=10ms\n"
                          "when acquired by client 1 after 500ms pause client 1 for 20s\nrun for 30s\n")
    in_order(lesson, "client-1 goes on using the resource, although client-2")


def test_faults_that_were_clicked_one_by_one_are_told_once():
    with serving("recipes/one-write") as server:
        lesson = server.lesson(*({"kind": "crash", "time": 2000000 + at, "nodes": [f"server {at}"]}
                                 for at in (1, 2, 3)))
    check([step["text"] for step in lesson["steps"] if step["look"] == "fault"]
          == [f"server-{at} crashes." for at in (1, 2, 3)], story(lesson))


def test_a_snapshot_has_its_reason():
    with serving() as server:
        in_order(server.lesson(name="lost-write-cure.html"), "a snapshot of all data, because it lacks that entry")
        cure = server.lesson(name="paused-holder-cure.html")
    in_order(cure, "Its token is now 4", "has already come with 4")
    check("Writes" not in cure["headline"], cure["headline"])


def test_repeated_rounds_are_one_step():
    with serving("recipes/paused-holder") as server:
        lesson = server.lesson({"kind": "remove-all"}, {"kind": "crash", "time": 1200000, "nodes": ["client 1"]})
    check(story(lesson).count("takes the lock") == 2 and "takes it again" in story(lesson), story(lesson))
    check("must wait" not in story(lesson).partition("client-2 is told")[2], story(lesson))


def test_leases():
    with serving() as server:
        in_order(server.lesson(name="slow-clock.html"), "a lease of 3 s", "takes over", "the lease has run out")
        in_order(server.lesson(name="slow-clock-cure.html"), "a lease of 3 s", "two thirds of the lease", "takes over")
        paused = server.lesson({"kind": "pause", "time": 2500000, "nodes": ["client 1"]}, name="slow-clock-cure.html")
    check(paused["end"] == "violation", "no margin covers a pause")


class History:
    """Times are in nanoseconds.  `end` is that of the step whose sentence is being checked."""

    def __init__(self, database):
        self.database, self.end = database, 0
        for view in "v_faults", "v_sessions", "v_session_changes":  # joins with them would compute them for each row
            database.execute(f"CREATE TEMP TABLE {view} AS SELECT * FROM main.{view}")
        database.execute("CREATE TEMP TABLE v_observations AS SELECT * FROM main.v_observations WHERE observation IN "
                         "('established', 'stepped-down', 'session-expired', 'sync-received')")

    def rows(self, query, *values):
        return self.database.execute(query, values).fetchall()

    def said(self, node, name, since=None):
        """The time and the values of each such observation, until the end of the step."""
        return self.rows("SELECT time_ns, value0, value1, value2, value3 FROM observations o JOIN nodes n "
                         "ON n.id = o.node JOIN observation_types t ON t.code = o.type WHERE n.name = ? AND t.name = ? "
                         "AND time_ns BETWEEN ? AND ? ORDER BY seq", node, name,
                         self.end - AT_ONCE_NS if since is None else since, self.end)

    def faults(self, node, *kinds):
        found = self.rows("SELECT fault, time_ms * 1e6 FROM v_faults WHERE node = ? AND time_ms * 1e6 <= ? "
                          "ORDER BY seq", node, self.end)
        return [row for row in found if row[0] in kinds]

    def state(self, node):
        return (self.faults(node, "crash", "kill", "restart") or [("restart",)])[-1][0]

    def arrivals(self, sender, receiver):
        return [row[0] for row in self.rows(
            "SELECT delivered_ns FROM messages m JOIN nodes a ON a.id = m.sender JOIN nodes b ON b.id = m.receiver "
            "WHERE a.name = ? AND b.name = ? AND delivered_ns <= ? ORDER BY 1", sender, receiver, self.end)]


def each(nodes):
    return re.findall(NODE, nodes)


def number(server):
    return int(server.split("-")[1])


def zxid(text):
    epoch, counter = map(int, text.split("."))
    return epoch << 32 | counter


def is_elected(past, voters, leader, reason):
    """Each voter's last vote is for the leader, and the reason holds for the votes with which they began."""
    elected = past.said(leader, "elected")[-1]
    logs = {}
    for voter in each(voters):
        votes = past.said(voter, "looking", 0)
        if votes[-1][1:3] != elected[1:3] or elected[2] != number(leader):
            return False
        own = [vote for vote in votes if vote[2] == number(voter)][-1]
        logs[voter] = own[4], own[3]
    newest = [voter for voter, log in logs.items() if log == max(logs.values())]
    return {"": True, ", because it has the newest log": newest == [leader],
            ": their logs are equal, and it has the highest id": newest == list(logs) and leader == max(logs),
            ": of those with the newest log, it has the highest id":
                leader == max(newest) and newest != list(logs)}[reason]


def is_synchronised(past, nodes, leader, last, method):
    (code,), = past.rows("SELECT code FROM packet_types WHERE name = ?", method)
    return all(any((row[1], row[2], row[4]) == (number(leader), code, zxid(last))
                   for row in past.said(node, "sync-received")) for node in each(nodes))


def was_silent(past, nodes, sender, amount, unit):
    length = float(amount) * (1e9 if unit == "s" else 1e6)
    return not any(past.end - 0.95 * length < time < past.end - AT_ONCE_NS
                   for node in each(nodes) for time in past.arrivals(sender, node))


def has_read(past, clients, server, path, value):
    return all(past.rows("SELECT 1 FROM v_operations WHERE client = ? AND server = ? AND path = ? AND "
                         "CAST(result_data AS TEXT) = ? AND returned_ms * 1e6 BETWEEN ? AND ?",
                         client, server, path, value, past.end - AT_ONCE_NS, past.end) for client in each(clients))


def has_session(past, clients, server, kept):
    def is_so(client):
        rows = past.rows("SELECT session, server FROM v_session_changes WHERE client = ? AND state = 'connected' "
                         "AND time_ms * 1e6 <= ? ORDER BY seq", client, past.end)
        return rows[-1][1] == server and (rows[-1][0] == rows[-2][0]) == kept.startswith("and keep")
    return all(map(is_so, each(clients)))


def has_expired(past, clients):
    return all(past.rows("SELECT 1 FROM v_observations o JOIN v_sessions s ON s.session = o.value0 WHERE s.client = ? "
                         "AND observation = 'session-expired' AND time_ms * 1e6 <= ?", client, past.end)
               for client in each(clients))


def is_cut_off(past, nodes, others):
    sides = [re.search(r"((?:\S+ )+)\| ([^;,]*)", row[0].split(", still")[0].split(": ")[-1]).groups()
             for row in past.rows("SELECT detail FROM v_faults WHERE fault = 'partition' "
                                  "AND time_ms * 1e6 BETWEEN ? AND ?", past.end - AT_ONCE_NS, past.end)]
    return any(each(a) == each(nodes) and each(b) == each(others) for a, b in sides)


def has_fault(past, nodes, kind):
    return all(past.faults(node, kind)[-1][1] >= past.end - AT_ONCE_NS for node in each(nodes))


def has_majority(past, count, voters, leader):
    """So many servers had logged the zxid of that commit."""
    time, committed, *_ = past.said(leader, "committed")[-1]
    servers = [row[0] for row in past.rows("SELECT name FROM nodes WHERE name LIKE 'server-%'")]
    logged = [node for node in servers
              if any(row[0] <= time and row[1] >= committed for row in past.said(node, "logged", 0))]
    return len(servers) == int(voters) < 2 * int(count) <= 2 * len(logged)


def has_outcome(past, client, *outcomes):
    marks = ",".join("?" * len(outcomes))
    return past.rows(f"SELECT 1 FROM v_operations WHERE client = ? AND outcome IN ({marks}) AND "
                     "coalesce(min(returned_ms * 1e6, ?), ?) >= ?", client, *outcomes, past.end, past.end,
                     past.end - AT_ONCE_NS)


def has_state(past, clients, state):
    return all(past.rows("SELECT 1 FROM v_session_changes WHERE client = ? AND state = ? AND "
                         "time_ms * 1e6 BETWEEN ? AND ?", client, state, past.end - AT_ONCE_NS, past.end)
               for client in each(clients))


def has_waited(past, amount, unit):
    """No write succeeded for that long, from the start of the run or from the success of one."""
    length = float(amount) * (1e3 if unit == "s" else 1) * 0.95
    return past.rows("WITH w AS (SELECT returned_ms t FROM v_operations WHERE outcome = 'ok' AND operation IN "
                     "('create', 'setData', 'delete', 'multi') UNION SELECT 0 "
                     "UNION SELECT simulated_s * 1e3 FROM v_run), "
                     "gaps AS (SELECT t - lag(t) OVER (ORDER BY t) gap FROM w) SELECT 1 FROM gaps WHERE gap >= ?",
                     length)


def all_say(observation, value=None):
    return lambda past, nodes: all(any(value in (None, row[3]) for row in past.said(node, observation))
                                   for node in each(nodes))


def is_prepared(past, nodes, negation):
    return all(bool(past.said(node, "precommitted", 0)) != bool(negation) for node in each(nodes))


CLAIMS = {
    rf"^The network cuts ({NODES}) off from ({NODES})\.": is_cut_off,
    rf"^The network cuts ({NODE}) off from all others": lambda past, node: has_fault(past, node, "isolate"),
    rf"^({NODES}) \w+ paused": lambda past, nodes: has_fault(past, nodes, "pause"),
    rf"^({NODES}) wakes? up, unaware": lambda past, nodes: has_fault(past, nodes, "resume"),
    rf"^The leader ({NODE}) proposes": all_say("proposed"),
    rf"^(\d) of (\d) servers .* a majority, so ({NODE}) commits": has_majority,
    rf"^({NODES}) ha\w+ written .* disk": all_say("logged"),
    rf"({NODE}) has applied .*, so it tells ({NODE}) that": lambda past, server, client: (
        past.said(server, "delivered") and has_outcome(past, client, "ok")),
    rf"({NODE}) hears from {NODE} that the write is done": lambda past, client: has_outcome(past, client, "ok"),
    rf"^({NODE}) (?:never learns|gets no answer)": lambda past, client: (
        has_outcome(past, client, "indeterminate", "pending", "failed")),
    rf"^({NODES}) loses? \w+ connection to server": lambda past, nodes: has_state(past, nodes, "disconnected"),
    rf"^({NODES}) .*gives? \w+ sessions? up": lambda past, nodes: has_state(past, nodes, "expired"),
    rf"^({NODE}) .*so it takes the lock": all_say("acquired"),
    rf"^({NODE}) gives the lock up(?: and|, because)": lambda past, node: past.said(node, "released", 0),
    rf"^({NODE}) [^.]*(?:so it leads|so it takes over)": all_say("leading"),
    rf"so ({NODE}) leads": all_say("leading"),
    rf"({NODE}),? [^.]*stops leading": all_say("resigned"),
    rf"^({NODES}) votes? yes": all_say("voted", 1),
    rf"^({NODES}) votes? no": all_say("voted", 0),
    rf"^({NODES}) (?!.*Going by).*prepares? to commit": all_say("precommitted"),
    rf"^({NODES}) (?!.*Going by).*prepares? to abort": all_say("preaborted"),
    rf"^({NODES}) \w+ blocked": all_say("blocked"),
    rf"^({NODES}) ha[^.]*\. (?:(No) site that|\w+ \w+ prepared, and)": is_prepared,
    rf"^({NODES}) drops? .* log.*the new leader lacks": lambda past, nodes: all(
        past.said(node, "truncated") or past.said(node, "snapshot-loaded") for node in each(nodes)),
    rf"^({NODES}) loses? .* from \w+ log": lambda past, nodes: all(
        past.faults(node, "crash", "kill") and not past.said(node, "truncated") for node in each(nodes)),
    rf"^({NODE}) wants its turn, and must wait": lambda past, node: not [
        row for row in past.rows("SELECT time_ns FROM observations o JOIN nodes n ON n.id = o.node JOIN "
                                 "observation_types t ON t.code = o.type WHERE n.name = ? AND t.name = 'acquired'",
                                 node)
        if 0 <= row[0] - past.end < 5e7],
    rf"({NODES}) elect ({NODE}) as the (?:new )?leader([^.]*)\.": is_elected,
    rf"({NODES}) (?:votes for itself|each vote for themselves), with epoch (\d+) and last zxid (\d+\.\d+)":
        lambda past, nodes, epoch, last: all(
            (number(node), zxid(last), int(epoch)) in [row[2:] for row in past.said(node, "looking")]
            for node in each(nodes)),
    rf"({NODES}) changes? \w+ vote to ({NODE})": lambda past, nodes, leader: all(
        past.said(node, "looking")[-1][2] == number(leader) for node in each(nodes)),
    rf"^({NODES}) ha\w+ taken ({NODE}) for the leader": lambda past, nodes, leader: all(
        past.said(node, "stepped-down") and past.said(node, "elected", 0)[-1][2] == number(leader)
        for node in each(nodes)),
    rf"({NODES}) ha\w+ accepted the new epoch, (\d+), and ({NODE}) begins": lambda past, nodes, epoch, leader: (
        past.said(leader, "established")[-1][1] == int(epoch)
        and all(past.said(node, "epoch-accepted", 0)[-1][1] == int(epoch) for node in each(nodes))),
    rf"({NODE}) has not noticed, and still believes that it leads": lambda past, node: (
        past.state(node) == "restart" and not past.said(node, "looking", past.said(node, "established", 0)[-1][0])),
    rf"({NODES}) finds? the leader ({NODE})\. \w+ last zxid was (\d+\.\d+)\. The leader .*(SNAP|TRUNC|DIFF)":
        is_synchronised,
    rf"^({NODES}) \w+ dropped by ({NODE})": lambda past, nodes, leader: all(
        number(node) in [row[1] for row in past.said(leader, "learner-dropped", 0)] for node in each(nodes)),
    rf"({NODES}) [^.]*, so \w+ stops? serving": lambda past, nodes: all(
        past.said(node, "stepped-down") for node in each(nodes)),
    rf"^({NODES}) (crash|lose.? power|start.? again)": lambda past, nodes, what: all(
        past.faults(node, {"c": "crash", "l": "kill", "s": "restart"}[what[0]])[-1][1] >= past.end - AT_ONCE_NS
        for node in each(nodes)),
    rf"its server, ({NODE}), has (crashed|lost power)": lambda past, node, what: (
        past.faults(node, "crash", "kill")[-1][0] == ("crash" if what == "crashed" else "kill")),
    rf"^({NODES}) ha\w+ heard nothing from ({NODE}) for ([\d.]+) (m?s)": was_silent,
    rf"^({NODES}) learns? the decision from ({NODE}), so": lambda past, nodes, sender: all(
        past.said(sender, "decided", 0) and past.arrivals(sender, node) for node in each(nodes)),
    rf"^({NODES}) .*so (?:it|they) (commit|abort)s?\.$": lambda past, nodes, what: all(
        past.said(node, "decided")[-1][3] == (what == "commit") for node in each(nodes)),
    rf"^({NODES}) reads? the copy at ({NODE}): (/\w+) = (\w+)\.": has_read,
    rf"^({NODES}) connects? to ({NODE}), (and keep|with a new session)": has_session,
    rf"has not heard from ({NODES}) for [^,]*, (?:so it ends|and takes) the session": has_expired,
}


def untold_events(past, lesson):
    """Each event needs a step at its time that names its node and has these words."""
    events = past.rows("SELECT time_ms * 1e6, node, CASE fault WHEN 'crash' THEN 'crash' WHEN 'kill' THEN 'power' "
                       "WHEN 'restart' THEN 'again' ELSE 'paused' END FROM v_faults "
                       "WHERE fault IN ('crash', 'kill', 'restart', 'pause')")
    events += past.rows("SELECT time_ms * 1e6, '', 'network' FROM v_faults WHERE fault IN ('partition', 'isolate')")
    events += past.rows("SELECT time_ms * 1e6, node, 'new epoch' FROM v_observations "
                        "WHERE observation = 'established' ORDER BY seq LIMIT -1 OFFSET 1")
    events += past.rows("SELECT time_ms * 1e6, node, 'serving' FROM v_observations o "
                        "WHERE observation = 'stepped-down' "
                        "AND EXISTS (SELECT 1 FROM v_observations e WHERE e.observation = 'established' "
                        "AND e.node = o.node AND e.value0 = o.value0)")
    events += past.rows("SELECT time_ms * 1e6, s.client, 'not heard' FROM v_observations o JOIN v_sessions s "
                        "ON s.session = o.value0 WHERE observation = 'session-expired'")
    events += past.rows("SELECT time_ms * 1e6, node, 'drop' FROM v_observations WHERE observation = 'sync-received' "
                        "AND value1 = (SELECT code FROM packet_types WHERE name = 'TRUNC')")
    numbers = {name: at for at, (name,) in enumerate(past.rows("SELECT name FROM nodes ORDER BY id"))}
    return [event for event in events if not any(
        -2000 < step["time"] * 1000 - event[0] < 4 * AT_ONCE_NS
        and event[2] in step["text"]
        and (event[1] in step["text"] or " others" in step["text"] and numbers[event[1]] in step["nodes"])
        for step in lesson["steps"])]


def drawn_lesson(draw, folder):
    text = Path(TOP, "scenarios", draw.choice(SCENARIOS) + ".scn").read_text()
    Path(folder, "drawn.scn").write_text(text)
    with serving("drawn.scn", folder=folder) as server:
        edits = [{"kind": "remove-all"}] * draw.randrange(2)
        if draw.randrange(2) and server.lesson()["changes"]["serverCounts"]:
            edits.append({"kind": "servers", "number": 5})
        lesson, time = server.lesson(*edits), 0
        for _ in range(draw.randint(1, 3)):
            time = draw.choice([step["time"] for step in lesson["steps"] if step["time"] >= time] or [time]) + 1
            shown = [node for node in lesson["changes"]["nodes"]  # the page hides servers that nobody uses
                     if "workload strawman" not in text or "server" not in node["target"]]
            node, other = draw.choices(shown, k=2)
            kind = draw.choice(sorted(ACTIONS & set(node["kinds"]) - ({"drop"} if other is node else set())))
            edits.append({"kind": kind, "time": time, "path": "/x", "value": "7",
                          "nodes": [node["target"], other["target"]][:2 if kind == "drop" else 1],
                          **({"lasts": 3000000} if kind in LASTING and draw.randrange(2) else {})})
            before, lesson = lesson, server.lesson(*edits)
            read, kept = ([step["text"] for step in one["steps"] if step["time"] < min(time, before["until"])
                           and step["look"] != "harm"] for one in (before, lesson))
            check(kept[:len(read)] == read, f"the steps before {edits[-1]} have changed from {read} to {kept}")
    return lesson


def test_audit(folder):
    first, last = map(int, os.environ.get("ZKSIM_DRAWS", "1..100" if IS_SLOW else "1..20").split(".."))
    counts, wrong = collections.Counter(), []
    for draw in range(first, last + 1):
        lesson = drawn_lesson(random.Random(draw), folder)
        saved, history = Path(folder, "saved.scn"), Path(folder, f"{draw}.db")
        saved.write_text(lesson["changes"]["saved"])
        subprocess.run([ZKSIM, "run", saved, "--record", "messages", "--history", history], capture_output=True,
                       check=False)
        with contextlib.closing(sqlite3.connect(history)) as database:
            past = History(database)
            check(past.rows("SELECT digest FROM v_run") == [(lesson["digest"],)], f"draw {draw} is another run")
            for step in lesson["steps"][1:]:
                past.end = step["time"] * 1000 + 999
                claims = [(holds, found) for pattern, holds in CLAIMS.items()
                          if (found := re.search(pattern, step["text"]))]
                counts["checked" if claims else "not checked"] += 1
                for holds, found in claims:
                    with contextlib.suppress(IndexError):  # the history has no such row
                        if holds(past, *found.groups()):
                            continue
                    wrong.append(f"draw {draw}: false at {step['time']} us: {step['text']}")
            wait = re.search(r"No write succeeds for ([\d.]+) (m?s)", lesson["headline"])
            if wait and not has_waited(past, *wait.groups()):
                wrong.append(f"draw {draw}: false headline: {lesson['headline']}")
            wrong += [f"draw {draw}: not told: {event}" for event in untold_events(past, lesson)]
        history.unlink()
    print(f"draws {first} to {last}: sentences {dict(counts)}")
    check(not wrong, "\n".join(wrong))
    check(counts["checked"] > 2 * counts["not checked"], "some sentence has changed, and has lost its check")


if __name__ == "__main__":
    run_tests(globals())
