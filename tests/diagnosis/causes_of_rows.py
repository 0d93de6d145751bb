#!/usr/bin/python3
"""tests/diagnosis/causes_of_rows.py ZKSIM: the steps of a history agree with its other tables.

Each query looks for rows that contradict the steps, by times and nodes that were recorded without them.
"""
import json
import os
import sqlite3
import subprocess
import sys
from contextlib import closing

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "support"))
from harness import ZKSIM, check, run_tests, volume
from programs import FOLDER, call, has

SCENARIOS = ("chaos", "chaos-commit", "chaos-recipes", "protocols/raft", "protocols/paxos", "protocols/queue-lock",
             "programs/counter-fixed", "3pc-partition")
CONTRADICTIONS = {
    "steps overlap": "steps a JOIN steps b ON b.id = a.id + 1 WHERE b.after_seq < a.last_seq OR b.time_ns < a.time_ns",
    "a cause comes later": "steps WHERE cause >= id",
    "a message was not sent by a step of its sender":
        "messages m LEFT JOIN owners o ON o.seq = m.seq WHERE m.connection >= 0 AND o.node IS NOT m.sender",
    "a message did not arrive in a step of its receiver":
        "messages m LEFT JOIN owners o ON o.seq = m.delivered_seq WHERE m.delivered_seq AND o.node IS NOT m.receiver",
    "a disk operation is another node's":
        "disk_operations d LEFT JOIN owners o ON o.seq = d.seq WHERE o.node IS NOT d.node",
    "a delivery names another step than the sending":
        "steps s JOIN messages m ON m.id = s.message LEFT JOIN steps c ON c.id = s.cause"
        " WHERE c.node IS NOT m.sender OR c.time_ns <> m.sent_ns",
    "a timer, a task or a disk operation has no cause on its node":
        "v_causes WHERE input IN ('timer', 'task', 'disk') AND cause_node IS NOT node"
        " AND coalesce(name, '') NOT IN ('application', 'end')",
    "a disk operation began at another time":
        "disk_operations d JOIN steps s ON s.after_seq + 1 = d.seq AND s.last_seq >= d.seq AND s.input = 4"
        " JOIN steps c ON c.id = s.cause WHERE c.time_ns <> d.started_ns",
    "a datagram vanished without a fault":
        "messages m, run r WHERE m.delivered_seq IS NULL AND m.sent_ns BETWEEN 1e9 AND r.simulated_ns - 10e9"
        " AND m.fault IS NULL AND r.scenario_text LIKE '%' || char(10) || 'datagrams%'",
    "a message that arrived is lost": "messages WHERE delivered_seq AND (is_lost OR fault)",
    "a fault that ends others has lost a message": "messages m JOIN faults f ON f.id = m.fault WHERE f.is_end",
    "the crash of a third node has lost a message":
        "messages m JOIN faults f ON f.id = m.fault JOIN fault_kinds k ON k.code = f.kind"
        " WHERE k.name IN ('crash', 'kill') AND f.node NOT IN (m.sender, m.receiver)",
}


def history_of(scenario, *options):
    done = subprocess.run([ZKSIM, "run", scenario, "--record=messages", "--history=steps.db", *options], cwd=FOLDER,
                          capture_output=True, text=True, check=False)
    check(done.returncode in (0, 1), done.stderr)
    return closing(sqlite3.connect(FOLDER / "steps.db"))


def own(*lines):
    (FOLDER / "own.scn").write_text("\n".join([*lines, ""]), encoding="utf-8")
    return "own.scn"


def test_steps_agree_with_the_other_tables():
    for scenario in SCENARIOS:
        for seed in range(1, volume(1, 2) + 1):
            with history_of(scenario, f"--seed={seed}") as history:
                history.execute("CREATE TEMP TABLE owners (seq INTEGER PRIMARY KEY, node)")
                steps = history.execute("SELECT after_seq, last_seq, node FROM steps").fetchall()
                check(steps, scenario)
                history.executemany("INSERT INTO owners VALUES (?, ?)", (
                    (seq, node) for after, last, node in steps for seq in range(after + 1, last + 1)))
                for what, rows in CONTRADICTIONS.items():
                    found = history.execute(f"SELECT * FROM {rows} LIMIT 1").fetchone()
                    check(found is None, f"{scenario}, seed {seed}: {what}: {found}")


def test_the_walk_from_an_abort_to_its_partition():
    scenario = own("atomic-commit 3pc coordinator=TM participants=A,B termination=timeouts",
                   "when TM sends precommit to A partition TM A | B", "run for 10s")
    with history_of(scenario) as history:
        walk = history.execute("""
            WITH RECURSIVE why AS (
                SELECT c.* FROM v_causes c JOIN v_observations o ON o.seq BETWEEN c.first_seq AND c.last_seq
                WHERE o.node = 'B' AND o.observation LIKE '%decided%'
                UNION ALL SELECT c.* FROM v_causes c JOIN why ON c.step = why.cause)
            SELECT node, input, name FROM why LIMIT 4""").fetchall()
        check(walk == [("B", "disk", None), ("B", "timer", "commit-timeout"), ("B", "disk", None),
                       ("B", "message", "can-commit")], walk)
        lost = history.execute("SELECT receiver, lost_by FROM v_messages WHERE message = 'precommit'").fetchall()
        check(lost == [("A", None), ("B", "partition")], lost)


def test_a_lost_message_names_the_cut_that_holds_it():
    for faults, kinds in (
            (["isolate server 1", "clog server 3 -> server 1 for 100ms"], {"isolate"}),
            (["isolate server 1", "partition server 3 | server 1 for 100ms"], {"isolate"}),
            (["partition server 1 | rest for 50ms", "isolate server 1"], {"isolate"}),
            (["block-port 1 | 2 3 quorum", "block-port 1 | 2 3 election"], {"block-port"})):
        with history_of(own("servers 3", "clients 2", "workload mixed", f"at 2s {faults[0]}", f"at 2100ms {faults[1]}",
                            "run for 5s")) as history:
            named = history.execute("SELECT DISTINCT lost_by, f.drawn_value = m.channel FROM v_messages "
                                    "JOIN messages m USING (id) JOIN faults f ON f.id = m.fault").fetchall()
            check({kind for kind, _ in named} == kinds, (faults, named))
            check(kinds != {"block-port"} or all(is_its_port for _, is_its_port in named), named)


def test_a_crash_closes_connections_and_a_restart_starts_the_node():
    with history_of(own("servers 3", "clients 1", "at 3s crash server 3 for 1s", "run for 8s")) as history:
        inputs = set(history.execute("SELECT input, name, fault FROM v_causes WHERE fault IS NOT NULL"))
        check(inputs == {("connection", "closed", "crash"), ("start", None, "restart")}, inputs)


def test_a_history_keeps_its_causes_and_an_older_one_opens_without():
    with history_of("3pc-partition") as history:
        reason = "B aborted when its timer fired"
        has(call(0, "check", "steps.db"), reason, "decided to abort (timeout)")
        history.executescript("UPDATE steps SET cause = id WHERE id = 5")
        has(call(2, "check", "steps.db"), "row 5 of table steps")
        history.executescript("DROP VIEW v_causes; DROP TABLE steps; PRAGMA user_version = 6")
        older = has(call(0, "check", "steps.db"), "decided to abort", "~ partition")
        check(reason not in older, older)


def test_a_rule_can_ask_for_steps():
    (FOLDER / "quiet.sql").write_text("SELECT 'a timeout' FROM steps WHERE name = 'commit-timeout'", encoding="utf-8")
    lines = ["atomic-commit 3pc coordinator=TM participants=A,B", "always query quiet.sql finds nothing", "run for 10s"]
    call(0, "run", own(*lines))
    has(call(1, "run", own(*lines, "when TM sends precommit to A crash TM")), "a timeout")


def test_steps_change_no_digest_and_the_level_ops_has_none():
    digests = {json.loads(call(0, "run", "chaos", f"--record={level}", "--history=level.db", "--format=json"))["digest"]
               for level in ("messages", "ops")}
    check(len(digests) == 1, digests)
    with closing(sqlite3.connect(FOLDER / "level.db")) as history:
        check(history.execute("SELECT count(*) FROM steps").fetchone() == (0,), "steps at the level ops")


if __name__ == "__main__":
    run_tests(globals())
