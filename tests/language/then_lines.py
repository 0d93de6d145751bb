#!/usr/bin/python3
"""tests/language/then_lines.py ZKSIM: a line `then` acts, changes nothing before it, and raises no false alarm.

ZKSIM_DRAWS=A..B tries other draws of library scenarios, instants and actions.
"""
import contextlib
import json
import os
import random
import re
import sqlite3
import subprocess
import sys
from pathlib import Path

sys.path.append(os.path.join(os.path.dirname(__file__), "../support"))
from harness import SCRATCH, TOP, ZKSIM, check, needs, run_tests, volume

HERE = Path(SCRATCH.name)
LIBRARY = Path(TOP, "scenarios")
JAR = "/usr/share/java/zookeeper.jar"
# A row that is completed later is compared twice: as it began, and as a whole.
PAST = [f"* FROM {table} WHERE time_ns"
        for table in ("observations", "faults", "session_changes", "watch_events", "identities", "variables")] + [
    "* FROM nodes WHERE 0", "* FROM disk_operations WHERE finished_ns", "* FROM messages WHERE delivered_ns",
    "id, sender, receiver, connection, sent_ns, seq, octets FROM messages WHERE sent_ns",
    "id, client, opcode, path, data, invoked_ns, invoked_seq FROM operations WHERE invoked_ns",
    "* FROM operations o LEFT JOIN stats s ON s.id = o.stat LEFT JOIN acls a ON a.operation = o.id WHERE returned_ns"]
FAULTS = ["crash {a}", "crash {a} for 1s", "restart {a}", "pause {a}", "resume {a}", "isolate {a}", "heal",
          "clock-offset {a} -3s", "clock-drift {a} 200000ppm", "partition {a} | rest", "delay {a} -> {b} 2s",
          "reset {a} | {b}", "drop {a} -> rest", "move clients -> any server"]
REQUESTS = ["get {path}", "sync {path}, children {path}", 'write /new "a b"', "write {path} 7"]
# These are what the actions are meant to break.
BREAKABLE = {"mutual-exclusion", "one-master", "fresh-reads", "rules", "ac-non-blocking"}


def call(*arguments, statuses=(0,)):
    done = subprocess.run([ZKSIM, *arguments], cwd=HERE, capture_output=True, text=True, check=False)
    check(done.returncode in statuses, f"{arguments}: {done.returncode} {done.stdout[-2000:]}{done.stderr}")
    return done.stderr if done.returncode == 2 else done.stdout


def run(text, *options, statuses=(0,)):
    (HERE / "s.scn").write_text(text)
    (HERE / "h.db").unlink(missing_ok=True)
    return call("run", "s.scn", "--history", "h.db", "--format", "json", *options, statuses=statuses)


def lines(text):
    return text.replace("; ", "\n") + "\n"


def select(query):
    with contextlib.closing(sqlite3.connect(HERE / "h.db")) as history:
        history.text_factory = lambda octets: octets.decode("latin-1")
        return history.execute("SELECT " + query).fetchall()


def violated(result):
    return {row["guarantee"] for row in result["verdicts"] if row["verdict"] == "violated"}


def draw_action(draw):
    names = [re.sub(r"^(observer|spare)-", "server-", name) for name, in select("name FROM nodes")]
    paths = [path for path, in select("DISTINCT path FROM operations") if re.fullmatch(r"(/[\w-]+)+", path or "")]
    clients = select("DISTINCT name FROM session_changes JOIN nodes n ON n.id = client WHERE name LIKE 'client-%'")
    if clients and draw.random() < 0.4:
        request = draw.choice(REQUESTS).format(path=draw.choice(paths or ["/new"]))
        return f"{draw.choice(clients)[0].replace('-', ' ')}: {request}"
    a, b = draw.sample(names, 2)
    return draw.choice(FAULTS).format(a=a, b=b)


def keeps_its_past(text, number, *options, clicks=2):
    """Adds one line after the other.  Returns the guarantees that only the added lines have broken."""
    draw = random.Random(number)
    options = ("--seed", str(number), "--record", "messages", *options)
    first = result = json.loads(run(text, *options, statuses=(0, 1, 3)))
    for _ in range(clicks):
        at = draw.randrange(1, first["simulated_ns"])
        before = [select(f"{rows} < {at}") for rows in PAST]
        text += f"then at {at}ns {draw_action(draw)}\n"
        text += f"then run for {result['simulated_ns'] + 3 * 10**9}ns\n" * (draw.random() < 0.3)
        try:
            result = json.loads(run(text, *options, statuses=(0, 1, 3)))
            for rows, old in zip(PAST, before):
                check(select(f"{rows} < {at}") == old, f"the past differs in {rows}")
        except AssertionError as error:
            raise AssertionError(f"seed {number} of\n{text}") from error
    return set() if violated(first) else violated(result) - BREAKABLE


def test_library():
    files = sorted(path for folder in (".", "recipes", "questions") for path in (LIBRARY / folder).glob("*.scn"))
    # Flaws and lost data break guarantees rightly, and the others take long.
    left_out = re.compile(r"(?m)^(flaw|apache|chaos|every|clients +\d\d|workload +load|run +for +(\d{3}|\d+(min|h)))"
                          r"|rate=\d{3}|forceSync|-disk|release|configure")
    texts = [text for text in map(Path.read_text, files) if not left_out.search(text)]
    first, last = map(int, os.environ.get("ZKSIM_DRAWS", f"1..{volume(16, 120)}").split(".."))
    for number in range(first, last + 1):
        alarms = keeps_its_past(random.Random(f"file {number}").choice(texts), number)
        check(not alarms, f"{alarms} with seed {number} of\n{(HERE / 's.scn').read_text()}")


def test_chaos():
    for number in range(1, volume(7, 60)):
        line = ("chaos 1s..6s", "chaos runs=lean,dense 1s..9s", "chaos 1s..6s; at 2s crash server 1 for 1s")[number % 3]
        alarms = keeps_its_past(lines(f"workload mixed rate=10/s; {line}; quiet from 9s; run for 20s"), number)
        check(not alarms, f"{alarms} with seed {number} of\n{(HERE / 's.scn').read_text()}")


def test_commits_protocols_and_programs():
    for number, name in enumerate(("3pc-partition", "protocols/lease", "programs/counter-fixed")):
        text = (LIBRARY / f"{name}.scn").read_text()
        keeps_its_past(re.sub(r"\w+\.(c|py)\b", rf"scenarios/{Path(name).parent}/\g<0>", text), number + 1)


def test_jar():
    needs(os.path.exists(JAR), JAR)
    text = lines(f"apache {JAR}; servers 3; clients 1; workload register rate=2/s; run for 4s")
    check(not keeps_its_past(text, 5, clicks=1), "no alarm")


def test_requests_beside_any_application():
    for own in "", "workload register rate=5/s", "workload lock", "script clients: create /a, wait 1h, get /a":
        run(lines(f'clients 2; {own}; run for 3s; then at 4s client 2: get /x; then at 2s client 1: write /x "a #"; '
                  "then at 5s client 1: write /x b, wait 1s, get /x; then run for 7s"))
        answers = select("opcode, error, result_data FROM operations WHERE path = '/x' AND server IS NOT NULL")
        check(answers == [(5, -101, None), (1, 0, None), (4, 0, "a #"), (5, 0, None), (4, 0, "b")], (own, answers))


def test_requests_blame_no_recipe():
    text = lines("clients 3; workload lock; run for 9s; then at 2s client 1: write /x 1; at 3s reset clients | servers")
    run(text + "expect recipe-conformance\n", "--strict")
    run(text + "then at 2s client 2: write /lock/x 1\n")


def test_a_write_among_a_recipes_znodes_is_the_cause():
    write = "then at 4s client 1: write /shared-counter/counter 1"
    text = lines(f"clients 2; workload shared-counter clients=2 size=30 think=200ms; run for 20s; {write}; "
                 "then at 4s client 2: write /other 1, get /shared-counter/counter")
    result = json.loads(run(text, "--diagnosis", "quick", statuses=(1,)))
    notes = [note for note in result["warnings"] if "among a recipe's znodes" in note]
    check(len(notes) == 1 and "(line 4)" in notes[0], result["warnings"])
    causes = [factor["text"] for factor in result["diagnosis"]["factors"] if factor["result"] == "cause"]
    check(causes == [write] and not result["diagnosis"].get("advice"), result["diagnosis"])


def test_requests_of_stopped_clients():
    told = run(lines("clients 2; at 2s crash client 1 for 2s; at 2s pause client 2 for 2s; run for 6s; "
                     "then at 3s client 1: get /a; then at 3s client 2: get /b; then at 9s client 2: get /c"))
    check(select("path, invoked_ns / 1000000000 FROM operations") == [("/b", 4)], "a paused client asks later")
    check("the client was down" in told and "the run ended first" in told, told)


def test_drop():
    def lost():
        return select("a.name, b.name FROM messages JOIN nodes a ON a.id = sender JOIN nodes b ON b.id = receiver "
                      "WHERE delivered_ns IS NULL AND a.name IN ('C', 'client-1') ORDER BY 1, 2")

    text = lines("atomic-commit 2pc coordinator=C participants=A,B; run for 9s")
    run(text, "--record", "messages")
    at = select("max(sent_ns) FROM messages")[0][0] + 1  # the decision is in flight
    for added, wanted in (("crash C", []), ("drop A -> C", []), ("drop C -> A", [("C", "A")]),
                          ("drop C -> rest; crash C", [("C", "A"), ("C", "B")])):
        told = run(text + "".join(f"then at {at}ns {line}\n" for line in added.split("; ")), "--record", "messages",
                   statuses=(0, 1))
        check(lost() == wanted and ("changed nothing" in told) == (added == "drop A -> C"), (added, lost(), told))
    echo = lines("protocol scenarios/protocols/echo.c; nodes 1 server; nodes 1 client; datagrams; "
                 "ask clients: echo a; run for 3s; when client-1 sends call drop client-1 -> rest")
    run(echo, "--record", "messages")
    check(lost() == [("client-1", "server-1")], lost())


def test_vote_no():
    for protocol in "2pc", "3pc", "quorum", "zookeeper":
        text = lines(f"atomic-commit {protocol} coordinator=C participants=A,B begin=4s; run for 12s")
        for added, decision in (("then at 3s vote-no A", "abort"), ("then at 9s vote-no A", "commit"),
                                ("then at 3s vote-no C", "commit"),
                                ("at 2s crash A for 500ms; then at 1s vote-no A", "abort"),
                                ("at 2s crash A for 500ms; then at 2200ms vote-no A", "abort"),
                                ("at 8s crash A for 1s; then at 8500ms vote-no A", "commit")):
            told = run(text + lines(f"{added}; expect all guarantees; expect observed decided {decision}"))
            check(("changed nothing" in told) == (decision == "commit"), (protocol, added))


def test_move():
    def stays():
        return select("n.name, session FROM session_changes s JOIN nodes n ON n.id = s.server ORDER BY seq")

    text = lines("servers 3; clients 1; script client 1 at 1: create /e ephemeral; run for 9s; expect all guarantees")
    for added, servers in (("then at 3s move client 1 -> server 2", "12"),
                           ("at 3s crash server 1; then at 3050ms move client 1 -> server 3", "13"),
                           ("at 3s pause client 1 for 1s; then at 3500ms move client 1 -> server 3", "13"),
                           ("at 2s crash server 2; then at 5s move client 1 -> server 2", "11")):
        result = json.loads(run(text + lines(added), "--strict"))
        check([name[-1] for name, _ in stays()] == list(servers), (added, stays()))
        check(len({session for _, session in stays()}) == 1 and not result["warnings"], (added, result["warnings"]))
    for line in "server 1 -> server 2", "client 1 -> client 1", "client 1 -> server 1":
        check("changed nothing" in run(text + f"then at 3s move {line}\n", statuses=(0, 1)), line)
    for own in "mixed rate=10/s", "lock":
        run(lines(f"clients 3; workload {own}; every 300ms..3s move any client -> any server; "
                  "every 100ms..2s drop all -> any client; quiet from 20s; run for 40s; expect all guarantees"))


def test_watches():
    for own in "workload register rate=5/s", "workload watch", "script clients: create /a, wait 1h, get /a":
        text = lines(f"clients 2; {own}; run for 9s; then at 2s client 1: exists /x watch; "
                     "then at 3s client 2: create /x; then at 4s client 1: get /x watch, children /x watch; "
                     "then at 5s move client 1 -> servers; then at 5s client 2: create /x/y, set /x 1; "
                     "then at 7s client 1: watch /x recursive; then at 8s client 2: delete /x/y")
        check(not violated(json.loads(run(text))), own)
        paths = [path for path, in select("path FROM watch_events WHERE path LIKE '/x%' ORDER BY seq")]
        check(paths == ["/x", "/x", "/x", "/x/y"], (own, paths))


def test_asks():
    def asked():
        return select("path, invoked_ns, returned_ns FROM operations WHERE client = 1 ORDER BY id")

    echo = "protocol scenarios/protocols/echo.c; nodes 1 server; nodes 2 client; run for 3s; "
    for own in "clients: echo a, echo b", "clients every 1ms..9ms: echo a|b, echo $":
        text = lines(f"{echo}ask {own}")
        run(text, "--record", "messages")
        first = asked()
        at = first[0][1] + 1  # it waits for an answer
        before = [select(f"{rows} < {at}") for rows in PAST]
        run(text + lines(f"then at 2s ask client-1: echo z$; then at {at}ns ask clients: echo x, echo y"),
            "--record", "messages", "--strict")
        check(before == [select(f"{rows} < {at}") for rows in PAST], "the past differs")
        rows = asked()
        check([row[0] for row in rows[:3]] == [first[0][0], "x", "y"] and len(rows) > 4, rows)
        check(all(one[2] <= other[1] for one, other in zip(rows, rows[1:])), "one request at a time")
        check(len([row for row in rows if re.fullmatch(r"z\d+", row[0])]) == 1, rows)
        check(select("count(*) FROM observations WHERE value0 = -1") == [(5,)], "they are marked")
    check(re.search(r"client-1 +echo x => .*x", call("run", "s.scn", "-v")), "the transcript has the protocol's words")
    told = run(lines(f"{echo}ask clients: echo a; at 1s crash client-1; then at 2s ask client 1: echo b"))
    check("client-1 never got an added request" in told, told)
    for line, words in (("client 2: echo b", "has no user"), ("client 1 every 1s: echo b", "a colon"),
                        ("client 1: shout b", "operation"), ("client 1:", "operation"),
                        ("client 3: echo b", "no such node")):
        told = run(lines(f"{echo}ask client 1: echo a; then at 1s ask {line}"), statuses=(2,))
        check(words in told, told)


def test_fault_after_the_quiet_phase():
    for report in "late.html", "late.txt":
        told = run(lines("clients 1; workload register rate=2/s; quiet from 2s; run for 90s; then at 3s crash servers"),
                   "--report", report)
        text = (HERE / report).read_text()
        check("Recovery is not judged" in text and "No guarantee is violated" not in text, report)
    check(len(select("* FROM faults WHERE time_ns = 3000000000")) == 3 and "after 'quiet from'" in told, told)


def test_mistakes():
    for line, words in (("then crash leader", "expected 'at TIME'"), ("then at 1s expire client 1", "remove 'then'"),
                        ("then at 1s client 3: get /a", "no such client"), ("then at 1s client 1 get /a", "a colon"),
                        ("then at 1s client 1:", "an operation"), ("then at 1s client 1: close", "only in a line"),
                        ("then at 1s client 1: write /zookeeper/quota/a/zookeeper_stats 1", "the servers' own"),
                        ("then at 1s client 1: multi create /a + delete /zookeeper/quota", "the servers' own"),
                        ("workload strawman; then at 1s client 1: get /a", "a strawman"),
                        ("workload lock; then at 1s client 1: exists /a watch", "its recipe"),
                        ("workload watch; then at 1s client 1: watch / recursive", "its workload"),
                        ("then at 1s ask client 1: write 1", "'protocol FILE'"),
                        ("script clients: create /a ephemeral ttl 1s", "cannot have a TTL"),
                        ("script clients: create /a ttl 0s", "a time to live"),
                        ("script clients: multi write /a 1 + delete /a", "each part")):
        told = run(lines(f"clients 2; run for 2s; {line}"), statuses=(2,))
        check(words in told, told)


STALE = ("servers 3; clients 2; script client 1 at 3: create /x 10; script client 2 at 1: exists /; quiet from 4s; "
         "run for 12s; then at 5s partition server 1 | server 2 server 3; ")


def test_stale_reads():
    for write, read, words in (("set /x 11", "get /x", 'got "10" for /x after client-1 had written "11"'),
                               ("delete /x", "exists /x", "deleted /x"), ("create /x/c", "children /x", "created /x/c"),
                               ("create /y", "get /y", "NONODE"), ("create /y", "get /x", None)):
        for form in "script client {}: at {} {}", "then at {1} client {0}: {2}":
            text = lines(f"{STALE}{form.format(1, '6s', write)}; {form.format(2, '7s', read)}")
            notes = [note for note in json.loads(run(text))["warnings"] if "stale read" in note]
            check([words in note for note in notes] == [True] if words else not notes, (text, notes))
            run(text + "expect all guarantees\n")
            told = run(text + "expect fresh-reads\n", statuses=(1 if words else 0,))
            check("had nothing to check" not in told and "stale read:" not in told, told)
            result = json.loads(run(text + "expect violated fresh-reads\n", statuses=(0, 1)))
            check(violated(result) == ({"fresh-reads"} if words else set()), text)


def test_the_cure_of_the_stale_read_takes_changes():
    for line in "5500ms crash server 3", "6500ms client 1: write /x 12", "6s isolate client 2":
        run(call("show", "recipes/sync-read") + f"then at {line}\n")


def test_shrinking():
    run(lines(STALE + "then at 6s client 1: write /x 11; then at 7s client 2: get /x; "
                      "then at 3s client 1: get /needless; expect violated fresh-reads"))
    call("shrink", "s.scn", "-o", "small.scn")
    small = (HERE / "small.scn").read_text()
    check("/needless" not in small and "get /x" in small, small)
    check(violated(json.loads(run(small))) == {"fresh-reads"}, small)


def test_ttl():
    """Apache's jar 3.8.0 gives the same results."""
    text = lines('servers 3; clients 1; run for 130s; script client 1: create /lease "x" ttl 10min => ok, '
                 'create /s ttl 1s sequential => "/s0000000001", create /t ttl, get /t => "ttl"; '
                 "set extendedTypesEnabled true; expect sessions-lost = 0; expect znode /s0000000001 is absent")
    run(text + "expect znode /lease exists\n")
    run(text + lines("at 10s clock-jump leader 1h; expect znode /lease is absent"))
    run(lines("clients 1; script client 1: create /a ttl 1s => UNIMPLEMENTED; run for 3s"))


def test_copies_of_the_library():
    """Whoever follows the advice gets a scenario that runs."""
    nested = next(path for path in sorted(LIBRARY.glob("protocols/*/*.scn")) if "../paxos.c" in path.read_text())
    for name in "protocols/lease", "programs/counter-fixed", str(nested.relative_to(LIBRARY)):
        text = call("show", name)
        told = run(text, statuses=(2,))
        for source, copy in re.findall(r"'zksim show (\S+) > (\S+)'", told):
            (HERE / copy).write_text(call("show", source))
        for old, new in re.findall(r"no file '(\S+)'.* write '(\S+)'", told):
            text = text.replace(old, new)
        original = call("run", name, "--format", "json")
        check(json.loads(run(text))["digest"] == json.loads(original)["digest"], name)


run_tests(globals())
