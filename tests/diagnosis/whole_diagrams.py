#!/usr/bin/python3
"""tests/diagnosis/whole_diagrams.py ZKSIM: the diagram on a screen has all that its violation depends on.

The audit draws failing scenarios of scripts and faults, and removes each operation and each fault in turn.  If the
violation then vanishes in three seeds that had it, the diagram of the first seed must show what was removed.  No two
operations or faults of a scenario have the same label, so a row stands for exactly one.  A scenario counts only if its
violation depends on more than the judged operation.  ZKSIM_DRAWS=A..B selects the scenarios.
"""
import collections
import json
import os
import random
import re
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "support"))
from harness import ZKSIM, check, run_tests, volume
from programs import FOLDER, call, has, write

FIRST, LAST = (int(end) for end in os.environ.get("ZKSIM_DRAWS", f"1..{volume(12, 300)}").split(".."))
SEEDS = (1, 2, 3)
WHOLE_PERCENT = 95
PATHS = ["/a", "/a", "/a", "/a/b", "/a/b", "/c"]
# The words of a script, the pattern of the label, and answers that it may expect.
WRITES = [("create {p} {v}", 'create {p} = "{v}"', "ok ok NODEEXISTS")] * 4 + [
    ("create {p} {v} ephemeral", 'create {p} = "{v}"', "ok"),
    ("create {p} {v} ephemeral", 'create {p} = "{v}"', "ok"),
    ("create /a/s {v} sequential", 'create /a/s = "{v}"', 'ok "/a/s0000000000"'),
    ("set {p} {v}", 'setData {p} = "{v}"', "ok NONODE"),
    ("set {p} {v}", 'setData {p} = "{v}"', "ok"),
    ("set {p} {v} version 0", 'setData {p} = "{v}"', "ok"),
    ("delete {p}", "delete {p}(?!/)", "ok NONODE"),
    ("delete {p}", "delete {p}(?!/)", "ok"),
    ("multi set {p} {v} + create /c m", 'multi: setData {p} = "{v}"', "ok"),
    ("close", "closeSession", "")]
READS = [("get {p}", "getData {p}(?!/)", 'ok NONODE "{w}" "{w}"'),
         ("get {p}", "getData {p}(?!/)", '"{w}"'),
         ("get {p} watch", "getData {p}(?!/)", ""),
         ("exists {p} watch", "exists {p}(?!/)", "ok NONODE"),
         ("children /a", "getChildren2? /a", '"b" ""'),
         ("children /a watch", "getChildren2? /a", ""),
         ("watch {p}", "addWatch {p}(?!/)", ""),
         ("sync /", "sync /", "")]
FAULTS = ["crash server {s} for 2s", "crash server {s}", "kill server {s} for 3s", "isolate server {s} for 6s",
          "pause server {s} for 4s", "isolate client {c} for 3s", "isolate client {c} for 14s", "expire client {c}",
          "reset client {c} | rest", "lose-answer client {c}", "lose-request client {c}", "crash client {c}",
          "partition server {s} client {c} | rest for 8s", "pause client {c} for 14s"]
OUTCOMES = ["znode {p} exists", "znode {p} is absent", 'znode {p} has "{w}"', "znode /a has 1 children",
            "znode /a has 0 children"]
EVENTS = ["gets no event", "gets event", "gets NodeCreated {p}", "gets NodeDeleted {p}", "gets NodeDataChanged {p}"]

# A fault has the client 0.  An operation without a time follows the one before it at once.
Item = collections.namedtuple("Item", "client time words label")


def draw_items(draw, clients):
    """Returns them with the expectation, which is empty if an operation has it."""
    items, judged, time = [], [], 2
    for value in range(1, draw.randint(5, 10)):
        words, label, answers = WRITES[0] if value == 1 else draw.choice(draw.choice([WRITES, WRITES, READS]))
        names = {"p": "/a" if value == 1 else draw.choice(PATHS), "v": value, "w": draw.randint(1, value)}
        is_timed = value == 1 or draw.random() < 0.75
        time += draw.choice([1, 1, 1, 4]) * is_timed
        client = draw.randint(1, clients) if is_timed else items[-1].client
        has_closed = any(item.client == client and item.words == "close" for item in items)
        if not has_closed and all(item.label != label.format(**names) for item in items):
            judged += [(len(items), answer.format(**names)) for answer in answers.split()] * value
            items.append(Item(client, time if is_timed else None, words.format(**names), label.format(**names)))
    watches = [item for item in items if "watch" in item.words]
    expectation = ""
    if watches and draw.random() < 0.6:
        watch = draw.choice(watches)
        expectation = f"client {watch.client} " + draw.choice(EVENTS).format(p=watch.words.split()[1])
    elif draw.random() < 0.3:
        expectation = draw.choice(OUTCOMES).format(p=draw.choice(PATHS), w=draw.randint(1, len(items)))
    else:
        index, answer = draw.choice(judged)
        items[index] = items[index]._replace(words=f"{items[index].words} => {answer}")
    for form in draw.sample(FAULTS, draw.choice([0, 1, 2, 2, 3])):
        words = form.format(s=draw.randint(1, 3), c=draw.randint(1, clients))
        kind, role, number = words.split()[:3]
        label = rf"~ (cause: )?{kind} .*{role}[- ]{number}"
        if all(item.label != label for item in items):
            items.append(Item(0, draw.randint(2, time) - 0.1, words, label))
    return items, expectation


def text_of(head, items, removed=None):
    """The next operation inherits the time of a removed one, so that nothing else moves."""
    lines, scripts, times = list(head["lines"]), collections.defaultdict(list), {}
    for item in items:
        times[item.client] = item.time or times.get(item.client)
        if item is not removed:
            time = times.pop(item.client)
            (scripts[item.client] if item.client else lines).append(f"at {time}s " * bool(time) + item.words)
    lines += [f"script client {client}{head[client]}: {', '.join(steps)}" for client, steps in sorted(scripts.items())]
    return "\n".join([*lines, "run for 50s", ""])


def run(text, *options):
    (FOLDER / "drawn.scn").write_text(text)
    done = subprocess.run([ZKSIM, "run", "drawn.scn", *options], cwd=FOLDER, capture_output=True, text=True,
                          check=False)
    check(done.returncode in (0, 1, 2), f"status {done.returncode}: {done.stderr}\n{text}")
    return done


def is_violated(text, seed):
    """None if the scenario is refused."""
    done = run(text, f"--seed={seed}", "--format=json")
    return None if done.returncode == 2 else any(row["verdict"] == "violated"
                                                 for row in json.loads(done.stdout)["verdicts"])


def drawn(number):
    """Returns the first scenario of this number that counts, and what its violation depends on."""
    draw = random.Random(number)
    while True:
        clients = draw.choice([2, 2, 3])
        items, expectation = draw_items(draw, clients)
        head = {client + 1: draw.choice(["", " retried"]) + f" at {draw.randint(1, 3)}" * (draw.random() < 0.4)
                for client in range(clients)}
        head["lines"] = ["servers 3", f"clients {clients}"] + [f"expect {expectation}"] * bool(expectation)
        text = text_of(head, items)
        if all(is_violated(text, seed) for seed in SEEDS):
            needed = [item for item in items
                      if all(is_violated(text_of(head, items, item), seed) is False for seed in SEEDS)]
            if any("=>" not in item.words and "watch" not in item.words for item in needed):
                return text, needed


def diagram_of(screen):
    return screen.partition("\n   seconds ")[2].partition("\n\n")[0]


def is_shown(item, diagram):
    """An operation that was never sent stands there as its script has it."""
    unsent = rf"as far as '(at \d+s )?{re.escape(item.words.partition(' =>')[0])}'"
    return re.search(f"{item.label}|{unsent}", diagram)


def check_reasons(text, screen):
    """Whoever is said to have written a znode has such a step in its script."""
    steps = {"created": "create", "last changed": "set", "deleted": "delete"}
    for client, verb, path in re.findall(r"client-(\d) (created|last changed|deleted) (/[a-z/]+)", screen):
        check(re.search(rf"script client {client}\b.*{steps[verb]} {path}(?!/)", text), f"{text}{screen}")


def test_audit():
    whole = 0
    for number in range(FIRST, LAST + 1):
        text, needed = drawn(number)
        screen = run(text, "--diagnosis=quick").stdout
        check_reasons(text, screen)
        diagram = diagram_of(screen)
        lacking = [item.words for item in needed if not is_shown(item, diagram)]
        whole += not lacking
        if lacking:
            print(f"scenario {number} lacks {lacking}:\n{text}   seconds {diagram}\n", flush=True)
    print(f"{whole} of {LAST + 1 - FIRST} diagrams are whole")
    check(100 * whole >= WHOLE_PERCENT * (LAST + 1 - FIRST), "too few diagrams are whole")


def screen_of(lines, command="run", *options):
    (FOLDER / "case.scn").write_text("\n".join(["servers 3", *lines, ""]))
    return call(1, command, "case.scn", *options)


def shows(screen, *parts):
    """The diagram has them in this order."""
    diagram = diagram_of(screen)
    check(re.search(".*".join(map(re.escape, parts)), diagram, re.DOTALL), f"not {parts} in:\n{screen}")


def says(screen, *parts):
    """The sentences above the diagram have them in this order."""
    words = " ".join(screen.split("   seconds ")[0].split())
    check(re.search(".*".join(map(re.escape, parts)), words), f"not {parts} in:\n{screen}")


def test_a_server_that_is_behind():
    screen = screen_of(["clients 2", "script client 1: create /hosts a, set /hosts b as w",
                        'script client 2: await w, get /hosts => "b"', "run for 10s"], "explore", "-j1")
    says(screen, "answered from its own copy, which still lacked client-1's setData of /hosts")
    commits = [row for row in diagram_of(screen).splitlines() if "COMMIT" in row]
    check(commits and all("(late)" in row for row in commits), screen)


def test_an_acknowledged_write_that_is_lost():
    screen = screen_of(["clients 2", "at 0s configure server 1 servers=1", "at 0s kill server 2 server 3",
                        "script client 1: at 3s create /a 1", 'script client 2 retried: at 25s get /a => "1"',
                        "at 10s configure server 1 servers=1,2,3", "at 10s crash server 1 for 6s",
                        "at 11s restart server 2 server 3", "run for 40s"], "run", "--diagnosis=quick")
    says(screen, "client-1's create of /a had been acknowledged, but is lost: server-1 dropped it")
    shows(screen, "create /a", "without that write]", "TRUNC", "[drops the create]", "NONODE")


def test_no_reason_that_the_history_contradicts():
    screen = screen_of(["clients 2", "set snapshotSizeFactor -1", "set commitLogCount 1", "run for 12s",
                        "script client 1 at 3: create /a 1, at 5200ms set /a 2, create /b, create /c, create /d",
                        'script client 2 at 2: at 5100ms get /a => "1"', "at 4s crash server 1 for 1500ms",
                        "at 5s clog client 2 -> server 2 for 2s"])
    says(screen, "client-1 last changed /a")
    check("drops" not in screen, screen)
    screen = screen_of(["clients 1", 'script client 1: get /x/y => "1", at 4s create /x/y 1', "run for 8s"])
    check("in vain" not in screen, screen)


def test_an_earlier_session_is_called_so():
    write("""
        try:
            zk.create('/a', ephemeral=True)
        except Exception:
            pass
        time.sleep(14); zk.get('/a')
        """, "at 3s crash app-1 for 1s", seconds=25)
    screen = call(1, "run", "app.scn")
    says(screen, "/a was ephemeral", "an earlier session of app-1")
    shows(screen, "create /a", "crash app-1", "old session", "NONODE")


def test_why_a_lock_has_two_holders_or_none():
    for variant, budget, parts in (("stubborn", "expiries", ["went on although its znode was gone", "expired"]),
                                   ("naive", "lost-answers", ["took effect although it got no answer"])):
        lines = ["clients 2", f"workload lock variant={variant} rounds=1", f"explore {budget} 1", "run for 30s"]
        screen = screen_of(lines, "explore", "-j1", "--steps=10000000")
        says(screen, *parts)
    shows(screen, "[applies the create as w-0000000000]", "[never gets the answer]", "got no", "answer")


def test_a_search_says_that_it_has_expired_a_session():
    lines = ["clients 2", "workload lock variant=stubborn rounds=1", "explore expiries 1", "run for 30s"]
    screen = " ".join(screen_of(lines, "explore", "-j1", "--steps=10000000").split())
    has(screen, "a search lets a timeout come at any time", "; the session of client-1 expires.")


def test_a_change_between_two_watches():
    screen = screen_of(["clients 2", "script client 1: create /a 0, await armed, set /a 1, set /a 2 as done",
                        "script client 2: at 2s get /a watch as armed, await done, sync /, get /a watch",
                        "expect client 2 gets 2 NodeDataChanged /a", "run for 10s"], "explore", "-j1")
    check(screen.count("but the scenario expects") == 1, screen)
    says(call(1, "run", "case.scn"), "got only", "A watch fires only once. /a changed again", "set its next watch")


def test_who_caused_an_unwanted_event():
    screen = screen_of(["clients 2", "script client 1: create /a 0, at 4s delete /a",
                        "script client 2: at 2s get /a watch", "expect client 2 gets no event", "run for 10s"])
    says(screen, "client-1 deleted /a at 4.")


def test_a_lock_node_that_a_lost_delete_leaves():
    write("""
        own = zk.create('/n-', ephemeral=True, sequence=True); time.sleep(3)
        try:
            zk.delete(own)
        except Exception:
            time.sleep(4)
        assert len(zk.get_children('/')) == 1
        """, "at 2s lose-request app-1")
    says(call(1, "run", "app.scn"), "app-1 tried to delete its znode /n-", "The znode stayed")


def test_a_fault_of_one_direction():
    screen = screen_of(["clients 2", "script client 1 at 2: at 4s create /a 1", "run for 10s",
                        'script client 2 at 1: at 5s get /a => "1"', "at 3s clog server 2 server 3 -> server 1 for 4s"])
    shows(screen, "clog server-2 server-3 -> server-1")


def test_the_phases_of_an_outage_do_not_repeat():
    screen = screen_of(["clients 2", "set dataSize 3GiB", "set snapLoadRate 10GiB", "set snapWriteRate 10GiB",
                        "set snapshotSizeFactor -1", "workload register rate=100/s", "at 5s crash server 1 for 20s",
                        "at 25s kill leader", "run for 90s", "expect write-outage < 20s"], "run", "--diagnosis=none")
    says(screen, "the leader server-3 had lost power", "the former leader", "to receive a snapshot", "the same again")
    check(screen.count("Writes stopped for") == 1, screen)


def test_the_rule_of_a_commit_protocol():
    for protocol, budget, words in (("2pc", "crashes", "In two-phase commit"),
                                    ("3pc", "partitions", "aborted when its timer fired")):
        (FOLDER / "case.scn").write_text(f"atomic-commit {protocol} coordinator=T participants=A,B\nrun for 10s\n")
        says(call(1, "explore", "case.scn", "-j1", f"--{budget}=1"), words)


def test_a_watcher_that_has_closed_its_session():
    screen = screen_of(["clients 2", "script client 1: exists /a watch, close", "script client 2: at 5s create /a 1",
                        "expect client 1 gets NodeCreated /a", "run for 10s"])
    shows(screen, "exists /a", "closeSession", "create /a")


def test_a_lost_connection_has_one_row():
    screen = screen_of(["clients 1", "script client 1: exists /a", "at 3s reset client 1 | rest",
                        "expect disconnections = 0", "run for 10s"])
    check(diagram_of(screen).count("loses its connection") == 1, screen)


def test_a_deleted_parent():
    lines = ["clients 2", "script client 1: create /lock, create /lock/a ephemeral sequential => ok",
             "script client 2: delete /lock", "run for 10s"]
    screen = screen_of(lines, "explore", "-j1")
    shows(screen, "create /lock ", "delete /lock", "NONODE")
    says(screen, "client-2 deleted /lock at")


def test_a_retry_and_the_one_fault_of_its_path():
    lines = ["clients 1", "explore crashes 1", "run for 20s", "script client 1 retried: create /epoch 0, "
             "multi create /controller a ephemeral + set /epoch 1 version 0 => ok"]
    for screen in screen_of(lines, "explore", "-j1", "-o", "found.schedule"), call(1, "replay", "found.schedule"):
        shows(screen, "| multi: create", "[logs the multi]", "crash server-", "[never gets the answer]", "[connects to",
              "| multi: create", "NODEEXISTS")
        says(screen, "client-1 created /controller with its call", "took effect although it got no answer")
        check(diagram_of(screen).splitlines()[-1].count("NODEEXISTS"), f"a row follows the violation:\n{screen}")
    check(len(re.findall(r"(?m)^[\d.]+ s +fault ", has(screen, " 1 fault, "))) == 1, screen)


def test_the_fault_at_a_point_needs_no_diagnosis():
    screen = screen_of(["clients 2", "script client 1: create /a 1", 'script client 2: at 5s get /a => "1"',
                        'point "sending create" lose-request on client-1 visit 1', "run for 20s"])
    shows(screen, "client-1", 'create /a = "1"', "~ lose-request client-1", "NONODE")
    check(re.search(r"fault +lose-request client-1", screen) and '/a ""' not in screen, screen)


def test_each_crash_of_a_repeated_cause():
    lines = ["clients 3", "set dataSize 1GB", "workload register rate=2/s", "at 10s rolling-restart servers every 8s",
             "run for 60s", "expect write-outage < 15s"]
    screen = screen_of(lines, "run", "--diagnosis=quick")
    shows(screen, "server-1", "server-2", "server-3", "~ crash server-1", "~ crash server-2", "~ crash server-3")


def test_a_stale_read_after_await_and_sync():
    screen = screen_of(["clients 2", "script client 1 retried at 1: create /a 1, at 9s set /a 2 as written",
                        'script client 2 at 3: await written, sync /, get /a => "2"',
                        "at 3s partition server 3 client 2 | rest", "run for 30s"])
    shows(screen, "[leads epoch 2]", 'setData /a = "2"', "sync /", "'await written'", "getData /a")


def test_a_retried_sequential_create():
    screen = screen_of(["clients 1", "script client 1 retried: create /q, at 3s create /q/n x sequential",
                        "at 2s lose-answer client 1", "expect znode /q has 1 children", "run for 20s"])
    shows(screen, "create /q/n", "[never gets the answer]", "create /q/n")


def test_changes_while_a_watch_is_at_no_server():
    screen = screen_of(["clients 2", "script client 1: exists /a watch", "at 2990ms reset client 1 | rest",
                        "script client 2: at 3s create /a 1, delete /a", "expect client 1 gets NodeCreated /a",
                        "run for 20s"])
    shows(screen, "exists /a", "~ reset", "create /a", "delete /a", "[connects to")
    says(screen, "set its watch again", "absent as before")


def test_an_operation_that_was_never_sent():
    screen = screen_of(["clients 1", "script client 1: at 5s get /a => NONODE", "at 3s crash client 1", "run for 9s"])
    shows(screen, "as far as 'at 5s get /a'")


def test_a_program_whose_parent_is_deleted():
    write("""
        if me == 1:
            zk.create('/p'); time.sleep(4); zk.create('/p/a')
        else:
            time.sleep(2); zk.delete('/p')
        """, copies=2)
    shows(call(1, "run", "app.scn"), "create /p", "delete /p", "create /p/a", "NONODE")


def test_a_program_that_repeats_a_write():
    write("""
        time.sleep(3); zk.retry(zk.create, '/n', sequence=True)
        for count in range(9):
            zk.exists(f'/other{count}')
        assert len(zk.get_children('/')) == 2
        """, "at 2s lose-answer app-1")
    shows(call(1, "run", "app.scn"), "create /n", "[never gets the answer]", "create /n", "AssertionError")


def test_rows_that_do_not_fit_are_counted():
    writes = ", ".join(f"at {2 + count}s set /a {count} version 9" for count in range(14))
    lines = ["clients 1", f'script client 1: create /a, {writes}, get /a => "x"', "run for 20s"]
    missing = r"\d+ needed rows are missing, from [\d.]+ s to [\d.]+ s"
    screen = screen_of(lines, "run", "--report=case.html")
    check(re.search(missing, diagram_of(screen)), screen)
    check(re.search('class="legend"[^>]*>' + missing, (FOLDER / "case.html").read_text()), "no figure counts them")


def test_calls_beyond_those_that_are_followed_are_counted():
    writes = ", ".join(f"set /a {count}" for count in range(20))
    screen = screen_of(["clients 2", f"script client 1: create /a, {writes}",
                        "script client 2: at 5s set /a x version 0 => ok", "run for 10s"])
    missing = re.search(r"(\d+) needed rows are missing", screen)
    check(missing and int(missing[1]) + len(re.findall('setData /a = "\\d', diagram_of(screen))) >= 21, screen)


def test_many_watches_leave_room_for_the_writes():
    screen = screen_of(["clients 2", "script client 1: create /a 0" + ", get /a watch" * 18,
                        "script client 2: at 5s delete /a", "expect client 1 gets NodeDataChanged /a", "run for 10s"])
    shows(screen, "create /a", "getData /a", "delete /a", "NodeDeleted")
    check("no event follows" not in screen, screen)


def test_a_herd_has_its_events():
    screen = screen_of(["clients 3", "workload simple-lock rounds=1", "run for 20s"], "explore", "--steps=300000")
    check(diagram_of(screen).count("NodeDeleted") >= 3, screen)


def test_a_pipe_keeps_the_row_of_a_missed_answer():
    screen = screen_of(["clients 1", "script client 1: create /a, create /a => ok", "run for 10s"], "explore",
                       "--search=replay")
    check(re.search("script answers +MISSED", screen), screen)


def test_an_early_expiry_is_not_said_to_follow_its_timeout():
    screen = screen_of(["clients 1", "script client 1: create /a ephemeral", "explore expiries 1",
                        "expect znode /a exists", "run for 60s"], "explore")
    late = re.search(r"expired the session at ([\d.]+) s, after the granted sessionTimeout of (\d+) s", screen)
    check("expired the session" in screen and (not late or float(late[1]) >= int(late[2])), screen)


def test_the_causes_of_an_outage_stand_once():
    screen = screen_of(["clients 2", "workload register", "at 5s crash server 1 2 for 9s", "expect write-outage < 2s",
                        "run for 30s"])
    check(re.search(r"^longest outage: .* s to [\d.]+ s$", screen, re.MULTILINE), screen)


if __name__ == "__main__":
    run_tests(globals())
