#!/usr/bin/python3
"""tests/pages/what_ifs.py ZKSIM [NAME...]: the audit of the gallery's lessons, with three and with five servers.

At each step it makes each single drop, crash and partition.  It compares the labels with `zksim debug`, the envelopes
and each "sends" or "tells" with the recorded messages, and the result with `zksim run` of the saved scenario.

ZKSIM_PART=K/N takes the K-th of every N what-ifs.  CI takes few, and ZKSIM_SLOW=2 all.  ZKSIM_LESSONS is a
regular expression for the names of the lessons."""
import collections
import contextlib
import itertools
import os
import re
import signal
import sqlite3
import struct
import subprocess
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "support"))
from harness import TEST_SECONDS, ZKSIM, check, run_tests, volume
from lessons import AT_ONCE_NS, NODE, NODES, each
from web import serving

WHAT_IFS = 11000  # about so many are there
CLIENTS_MAX = 4  # the picture has no room for more
Message = collections.namedtuple("Message", "sent arrived sender receiver name octets connection")
SITE_STATES = {"initial": "has not voted", "wait": "voted yes", "precommitted": "prepared to commit",
               "preaborted": "prepared to abort", "committed": "committed", "aborted": "aborted"}


def words_of_zxid(zxid):
    return f"{zxid >> 32}.{zxid & 0xffffffff}"


# ---- labels ----

def state_of_server(line):
    """The role and the detail that go with a line of `show`."""
    if vote := re.search(r", (votes|quorum) for (\d+) \(epoch (\d+), zxid (\w+)\)", line):
        return f"{vote[1]} for server-{vote[2]}", f"epoch {vote[3]}, zxid {words_of_zxid(int(vote[4], 16))}"
    state, leader, serves, epoch, logged = re.search(
        r", (looking|leading|following) ?(\d*)(, serving)?, epoch (\d+) .*\(logged (\w+)\)", line).groups()
    if state == "looking":
        return "looks for a leader", None
    if serves:
        return f"leads epoch {epoch}" if state == "leading" else f"follows server-{leader}", None
    return ("is elected" if state == "leading" else f"joins server-{leader}",
            f"epoch {epoch}, zxid {words_of_zxid(int(logged, 16))}")


def state_of_client(line, shown):
    if server := re.search(r"at server (\d+)", line):
        return "connection lost" if re.search(r"\(client\).*the other end is gone", shown) else f"at server-{server[1]}"
    return "session expired" if ", expired" in line else "no session" if ", closed" in line else "no connection"


def state_of(shown):
    """What a label must say of the node that `show NODE` describes."""
    line = shown.partition("\n")[0]
    life = re.match(r"\S+ +(up|paused|.*)", line)[1]
    role = detail = None
    if life not in ("up", "paused"):
        role = life if life == "not started" else "starts" if "its process is starting" in shown else "down"
    elif site := re.search(r"in state (\w+)", line):
        role = "waits for votes" if "waits for votes" in line else SITE_STATES[site[1]]
    elif line.startswith("server"):
        role, detail = state_of_server(line)
    elif "unanswered requests" in line:
        role = state_of_client(line, shown)
    return role, detail, life == "paused", line.endswith(", blocked"), role != "down" and "is stalled" in shown


def differing_labels(lesson, names, folder, since, counts):
    """`zksim debug` stops just before an event, so it has passed the faults until then, and names the last one."""
    labels = collections.defaultdict(list)
    for label in lesson["labels"]:
        labels[names[label[1]]].append(label)
    times = sorted({step["time"] for step in lesson["steps"][1:] if since <= step["time"] < lesson["until"]})
    shown = seated(names)
    typed = "".join(f"goto {time * 1000 + 999}ns\n" + "".join(f"show {name}\n" for name in shown) for time in times)
    done = subprocess.run([ZKSIM, "debug", *lesson["changes"]["command"].split()[2:]], cwd=folder, input=typed,
                          capture_output=True, text=True, check=True)
    answers = iter(re.findall(r"^(\d+\.\d+) s> (?:goto|show) \S+\n(.*?)(?=^\d+\.\d+ s> )", done.stdout, re.M | re.S))
    for time in times:
        last = re.match(r" *(\d+\.\d+) s .*?( fault: |$)", next(answers)[1], re.M)
        reached = max(time, round(float(last[1]) * 1e6)) if last else time
        texts = [next(answers)[1] for _ in shown]
        if reached > time and not last[2]:
            counts["steps after the last event"] += 1  # there it shows the nodes after the checks of the end
            continue
        for name, text in zip(shown, texts):
            _, _, _, role, detail, _, stalled, flags = [
                label for label in labels[name] if label[0] <= (reached if "f" in label[7] else time)][-1]
            said = (*(words[0] if words else None for words in (role, detail)), "p" in flags, "b" in flags,
                    reached < stalled and role[:1] != ["down"])
            counts["labels"] += 1
            if said != state_of(text) or any(words and re.findall(r"\d+", words[1]) not in ([], re.findall(
                    r"\d+", words[0])) for words in (role, detail)):
                yield f"at {time} us, {name} has the label {said}, but the state {text}"


# ---- messages ----

def header_of(message):
    """The type and the zxid of a packet of Zab."""
    return struct.unpack(">iq", message.octets[:12])


def is_packet(message):
    """A history names a part of a snapshot by its first bytes too."""
    return len(message.octets) == 20 + max(int.from_bytes(message.octets[12:16], "big", signed=True), 0)


def entries_behind(choice, messages):
    later = [one for one in messages[messages.index(choice):]
             if (one.connection, one.sender) == (choice.connection, choice.sender)]
    packets = [one for one in later if is_packet(one)]
    return [words_of_zxid(header_of(one)[1])
            for one in itertools.takewhile(lambda one: one.name != "NEWLEADER", packets) if one.name == "PROPOSAL"]


def envelope_of(message, messages):
    """Without the write that an entry's zxid has in parentheses."""
    if message.name == "vote":
        if message.octets.startswith(b"\xff"):
            return "connects"
        state, leader = struct.unpack(">iq", message.octets[4:16])
        return f"{'vote for' if state == 0 else 'leader is'} server-{leader}"
    entries = entries_behind(message, messages)
    span = " to ".join(dict.fromkeys(entries[:1] + entries[-1:]))
    if message.name == "DIFF":
        return f"DIFF: {span or 'no entry'}"
    return (f"{'TRUNC: drop after' if message.name == 'TRUNC' else 'SNAP: all up to'} "
            f"{words_of_zxid(header_of(message)[1])}{', add ' if span else ''}{span}")


def differing_envelopes(lesson, names, messages, counts):
    wanted = [(one.sent // 1000, one.sender, one.receiver, envelope_of(one, messages)) for one in messages
              if one.sender.startswith("server")
              and (one.name == "vote" or one.name in ("DIFF", "TRUNC", "SNAP") and is_packet(one))]
    said = [(time, names[sender], names[receiver], words.partition(" (")[0])
            for time, sender, receiver, _, words, _ in lesson["envelopes"]]
    counts["envelopes"] += len(said)
    return [f"the envelope {one} is of {other}" for one, other in itertools.zip_longest(said, wanted) if one != other]


class Traffic:
    """The messages of one step."""

    def __init__(self, messages, step, lesson, names):
        self.all, self.begin, self.end = messages, step["from"] * 1000, step["time"] * 1000 + 999
        earlier = [label for label in lesson["labels"] if label[0] <= step["time"]]
        self.roles = {names[label[1]]: label[3][:1] for label in earlier}
        self.down = {name for name, role in self.roles.items() if role == ["down"]}

    def receivers(self, sender, *names, slack=0):
        return {one.receiver for one in self.all if one.sender == sender and (not names or one.name in names)
                and self.begin <= one.sent <= self.end + slack}

    def has_got(self, receiver, sender, *names):
        return any((one.sender, one.receiver) == (sender, receiver) and one.name in names
                   and one.arrived is not None and one.arrived <= self.end for one in self.all)

    def asks_all(self, senders, name):
        """A history has no row for what is written to a connection whose other end has crashed."""
        return all(self.receivers(one, name) | self.down | {one} == {"coordinator", *"ABCD"}
                   for one in each(senders))

    def catches_up(self, learners, leader, method, entries):
        def is_so(learner):
            choice = [one for one in self.all if (one.sender, one.receiver, one.name) == (leader, learner, method)
                      and self.begin <= one.sent <= self.end][-1:]
            return choice and (method != "DIFF" or envelope_of(choice[0], self.all) == f"DIFF: {entries or 'no entry'}")
        return all(map(is_so, each(learners)))


SPEAKS = re.compile(r"\b(sends?|tells?|sent|told|asks?|acknowledges?|proposes|repeats?)\b")
SILENT = re.compile("cannot send|cannot repeat|does not ask|without asking|cannot have told|another site asks"
                    "|repeats? that request as soon as|A flaw was built in.*")
CLAIMS = {
    rf"^({NODES}) sends? .* on a connection that": lambda sent, clients: all(
        sent.roles[one] == ["connection lost"] for one in each(clients)),
    rf"^({NODES}) sends? .* to ({NODE})": lambda sent, clients, server: all(
        server in sent.receivers(one, slack=AT_ONCE_NS) for one in each(clients)),
    rf"^({NODES}) ha\w+ had no answer to .* repeats? that": lambda sent, clients: all(
        sent.receivers(one, slack=AT_ONCE_NS) or sent.roles[one] == ["connection lost"] for one in each(clients)),
    rf"^({NODE}) has applied .*, so it tells ({NODES}) that": lambda sent, server, clients: all(
        sent.has_got(one, server, "reply") for one in each(clients)),
    rf"^({NODE}) tells ({NODES}) that \w+ sessions? ha": lambda sent, server, clients: all(
        sent.has_got(one, server, "connect") for one in each(clients)),
    rf"^({NODE}) is told that it is first": lambda sent, client: any(
        one.receiver == client and one.name == "reply" and sent.begin <= (one.arrived or 0) <= sent.end
        for one in sent.all),
    rf"^The leader ({NODE}) proposes": lambda sent, leader: sent.receivers(leader, "PROPOSAL"),
    rf"^({NODES}) ha\w+ written .*, so \w+ acknowledges? it": lambda sent, followers: all(
        sent.receivers(one, "ACK") for one in each(followers)),
    rf"^({NODES}) finds? the leader ({NODE})\..* sends .*?(DIFF|TRUNC|SNAP)(?:: (\d+\.\d+(?: to \d+\.\d+)?))?":
        Traffic.catches_up,
    rf"^({NODE}) asks all others whether": lambda sent, site: sent.asks_all(site, "can-commit"),
    rf"^({NODES}) .*, so \w+ asks? the others": lambda sent, sites: sent.asks_all(sites, "inquire"),
    rf"^({NODE}) .* it tells ({NODES}) to prepare to (\w+)": lambda sent, site, others, goal: (
        sent.receivers(site, "pre" + goal) == set(each(others))),
    rf"^({NODES}) gets? the message that ({NODES}) ha\w+ sent: prepare to (\w+)": lambda sent, sites, others, goal: all(
        sent.has_got(one, other, "pre" + goal) and other in sent.receivers(one, "ack")
        for one in each(sites) for other in each(others)),
}


def differing_sentences(lesson, names, messages, since, counts):
    for step in lesson["steps"]:
        if step["time"] < since or step["look"] == "harm" or not SPEAKS.search(SILENT.sub("", step["text"])):
            continue
        claims = [(holds, found) for pattern, holds in CLAIMS.items() if (found := re.search(pattern, step["text"]))]
        counts["sentences"] += 1
        traffic = Traffic(messages, step, lesson, names)
        if not claims or not all(holds(traffic, *found.groups()) for holds, found in claims):
            yield f"{'false' if claims else 'unchecked'} at {step['time']} us: {step['text']}"


# ---- one what-if, and all of them ----

def seated(names):
    clients = [name for name in names if name.startswith("client")]
    return [name for name in names if name not in clients[CLIENTS_MAX:]]


def run_saved(lesson, folder):
    """Returns the run, the names of its nodes, and its messages.  Those of clients are only those near a step."""
    Path(folder, lesson["changes"]["file"]).write_text(lesson["changes"]["saved"])
    history = Path(folder, "saved.db")
    done = subprocess.run([ZKSIM, *lesson["changes"]["command"].split()[1:], "--record", "messages", "--history",
                           history], cwd=folder, capture_output=True, text=True, check=False)
    with contextlib.closing(sqlite3.connect(history)) as database:
        names = [name for name, in database.execute("SELECT name FROM nodes ORDER BY id")]
        database.execute("CREATE TEMP TABLE near (slot INTEGER PRIMARY KEY)")
        database.executemany("INSERT OR IGNORE INTO near VALUES (?)", [
            (step[end] * 1000 // AT_ONCE_NS + by,) for step in lesson["steps"] for end in ("from", "time")
            for by in (-1, 0, 1)])
        messages = [Message(*row) for row in database.execute(
            "SELECT m.sent_ns, m.delivered_ns, v.sender, v.receiver, v.message, m.octets, m.connection "
            "FROM messages m CROSS JOIN v_messages v USING (id) "
            "WHERE m.channel != (SELECT code FROM channels WHERE name = 'client') OR m.sent_ns / ? IN near "
            "OR m.delivered_ns / ? IN near ORDER BY m.id", (AT_ONCE_NS, AT_ONCE_NS))]
    history.unlink()
    return done, names, messages


def differences(lesson, run, folder, since, counts):
    done, names, messages = run
    # The saved file has a head of its own, which moves the lines that a result quotes.
    result, *lines = re.sub(r"line \d+", "a line", f"{lesson['result']}\n{done.stdout}").splitlines()
    wrong = []
    if result not in lines or f"digest {lesson['digest']}" not in lines:
        wrong.append(f"the page has {lesson['result']} and {lesson['digest']}, but the run ends with {lines[-3:]}")
    if (done.returncode != 0 or result != "as expected") and lesson["end"] == "well":
        wrong.append("a run that does not pass has a tick")
    counts["runs"] += 1
    return [*wrong, *differing_labels(lesson, names, folder, since, counts),
            *differing_envelopes(lesson, names, messages, counts),
            *differing_sentences(lesson, names, messages, since, counts)]


def what_ifs_of(lesson, names, messages):
    """A partition cuts any one node off from all others, or one or two members of the ring from the other members."""
    target = {name: node["target"] for name, node in zip(names, lesson["changes"]["nodes"])}
    shown = [name for name in seated(names) if "workload strawman" not in lesson["text"] or "server" not in name]
    ring = [name for name in shown if not name.startswith("client")]
    sides = [side for size in (1, 2) for side in itertools.combinations(ring, size) if 2 * size < len(ring)]
    for time in sorted({step["time"] + 1 for step in lesson["steps"] if step["time"] < lesson["until"]}):
        ways = sorted({(one.sender, one.receiver) for one in messages
                       if one.sent < time * 1000 < (one.arrived or 0) and {one.sender, one.receiver} <= set(shown)})
        for kind, nodes in (*(("drop", way) for way in ways), *(("crash", [name]) for name in shown),
                            *(("isolate", [name]) for name in shown),
                            *(("cut-off", side) for side in sides if side[0].startswith("server")),
                            *(("partition", side) for side in sides[len(ring):] if not side[0].startswith("server"))):
            yield {"kind": kind, "time": time, "nodes": [target[name] for name in nodes]}


def lessons_of(server):
    """The page of each lesson, and the edits that give it its number of servers."""
    for page in dict.fromkeys(re.findall(r'href="([\w-]+\.html)"', server.ask("GET", server.root)[1])):
        lesson = server.lesson(name=page)
        yield page, []
        if lesson["changes"]["serverCounts"] and "workload strawman" not in lesson["text"]:
            yield page, [{"kind": "servers", "number": 5}]


def test_audit(folder):
    part, parts = map(int, os.environ.get("ZKSIM_PART", f"1/{max(WHAT_IFS // volume(60, WHAT_IFS), 1)}").split("/"))
    counts, wrong, numbers = collections.Counter(), [], itertools.count()
    with serving() as server:
        for page, setup in lessons_of(server):
            if not re.match(os.environ.get("ZKSIM_LESSONS", ""), page):
                continue
            lesson = server.lesson(*setup, name=page)
            run = run_saved(lesson, folder)
            wrong += [f"{page} {setup}: {one}" for one in differences(lesson, run, folder, 0, counts)]
            for edit in what_ifs_of(lesson, *run[1:]):
                if next(numbers) % parts == part - 1:
                    signal.alarm(TEST_SECONDS)  # for each what-if
                    changed = server.lesson(*setup, edit, name=page)
                    wrong += [f"{page} {[*setup, edit]}: {one}"
                              for one in differences(changed, run_saved(changed, folder), folder, edit["time"], counts)]
    print(f"part {part} of {parts} of {next(numbers)} what-ifs: {dict(counts)}; {len(wrong)} differ")
    check(not wrong, "\n".join(wrong[:200]))


def test_each_lesson_keeps_its_point_with_five_servers():
    points = {"dropped-write.html": r"TRUNC.*drops /x = 2.*: /x = 1\.$",
              "recovered-write.html": r"elect server-1 .*newest log.*DIFF: 1\.4 \(/x = 2\).*: /x = 2\.$",
              "stale-read.html": "It is stale", "stale-read-cure.html": r"answers the sync.*: /x = 11\.$",
              "minority-leader.html": "still believes that it leads.*It is stale.*The sync did not help",
              "minority-leader-cure.html": r"still believes that it leads.*repeats that request.*: /x = 11\.$"}
    with serving() as server:
        for page, setup in lessons_of(server):
            lesson, own = server.lesson(*setup, name=page), server.lesson(name=page)
            check([lesson[key] for key in ("verdict", "end", "result")] == [own["verdict"], own["end"], "as expected"],
                  (page, setup, lesson["verdict"], lesson["end"], lesson["result"]))
            story = "\n".join(step["text"] for step in lesson["steps"])
            check(re.search(points.get(page, ""), story, re.S), (page, setup, story))


if __name__ == "__main__":
    run_tests(globals())
