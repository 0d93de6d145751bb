"""Lab 7, solved with the refinements that Raft has in production, and without the parts that the lab gives.

A server asks whether it would win before it raises its term (pre-vote).  A new leader appends an empty entry, sends many entries at once, and steps down
when it hears no majority.  It answers reads without the log (read index).  The disk holds a journal that only grows.  Clients repeat writes, and servers
skip the duplicates.  Messages are dicts.
"""
from __future__ import annotations

import enum
import random
from collections import deque
from typing import Any, NamedTuple

import zksim

BATCH_MAX = 4
ELECTION_MS = 500  # to twice that
HEARTBEAT_MS = 125
PATIENCE_MS = 300
PAUSE_MS = 30

Letter = dict[str, Any]


class State(enum.Enum):
    FOLLOWER = "follower"
    CANDIDATE = "candidate"
    LEADER = "leader"


class Entry(NamedTuple):
    term: int
    client: str = ""
    number: int = 0  # 0: the empty entry of a new leader
    value: int = 0


class Record(NamedTuple):
    """A record with a place replaces the log from there on."""
    serial: int
    term: int
    vote: str | None
    place: int
    entry: Entry


zksim.declare(states=State, messages="ask-pre-vote pre-vote ask-vote vote append appended request answer", timers="election heartbeat quorum patience",
              operations="hello write read")
leads = zksim.observation("leads", "term")
committed = zksim.observation("committed", "index", "term")
journal = zksim.File("journal")
zksim.replicated_log("log", term="term", committed="commit")


class Server(zksim.Node):
    def __init__(self) -> None:
        self.term = 0
        self.vote: str | None = None
        self.log = [Entry(0)]
        self.written = self.syncing = self.durable = 0  # numbers of writes to the journal
        self.serial = 0  # of the last record
        self.waiting: list[Record] = []  # they wait until the disk has finished its last write
        self.held: deque[tuple[int, str, Letter]] = deque()  # each with the writes that have to be durable before it leaves

        self.state = State.FOLLOWER
        self.wants_pre_votes = False
        self.has_leader = False  # it has heard one since its election timer was last due
        self.votes: set[str] = set()
        self.heard: set[str] = set()
        self.next: dict[str, int] = {}
        self.match: dict[str, int] = {}
        self.commit = self.value = 0
        self.done: dict[str, int] = {}  # the number of each client's last write
        self.round = 0  # of heartbeats
        self.round_seen: dict[str, int] = {}
        self.reads: dict[str, tuple[int, int]] = {}  # the number of each client's waiting read, and its round

    # ---- the journal ----

    def start(self) -> None:
        """A power loss may have left a gap among the last records, so the journal is written again up to the gap."""
        records: list[Record] = journal.read()
        for record in records:
            if record.serial != self.serial + 1:
                break
            self.serial, self.term, self.vote = record.serial, record.term, record.vote
            if record.place != 0:
                self.log[record.place:] = [record.entry]
        if records:
            self.syncing = self.written = 1
            journal.replace(*records[:self.serial])
        self.wait_for_leader()

    @property
    def last(self) -> int:
        return len(self.log) - 1

    def write_record(self, place: int = 0) -> None:
        self.serial += 1
        self.written += 1
        self.waiting.append(Record(self.serial, self.term, self.vote, place, self.log[place]))

    def post(self, to: str, kind: str, **fields: object) -> None:
        self.held.append((self.written, to, {"type": kind, "term": self.term, **fields}))

    def settle(self) -> None:
        while self.held and self.held[0][0] <= self.durable:
            _, to, letter = self.held.popleft()
            zksim.send(to, letter)
        if self.waiting and self.syncing == self.durable:
            for record in self.waiting:
                journal.append(record)
            self.waiting.clear()
            self.syncing = self.written
            journal.sync()

    def stored(self, file: zksim.File, ok: bool) -> None:
        self.durable = self.syncing
        self.settle()

    # ---- elections ----

    @staticmethod
    def is_majority(others: int) -> bool:
        return 2 * (others + 1) > len(zksim.nodes("server"))

    def has_majority_reached(self, numbers: dict[str, int], least: int) -> bool:
        return self.is_majority(sum(number >= least for number in numbers.values()))

    def wait_for_leader(self) -> None:
        zksim.arm("election", random.randint(ELECTION_MS, 2 * ELECTION_MS))

    def become(self, state: State) -> None:
        self.state = state
        zksim.become(state)

    def follow(self) -> None:
        if self.state is State.LEADER:
            zksim.disarm("heartbeat")
            zksim.disarm("quorum")
            self.reads.clear()
            self.wait_for_leader()
        if self.state is not State.FOLLOWER:
            self.become(State.FOLLOWER)
        self.wants_pre_votes = self.has_leader = False

    def ask_all(self, kind: str) -> None:
        self.votes.clear()
        for peer in zksim.peers():
            self.post(peer, kind, last=self.last, last_term=self.log[-1].term)
        self.wait_for_leader()

    def is_up_to_date(self, letter: Letter) -> bool:
        return (letter["last_term"], letter["last"]) >= (self.log[-1].term, self.last)

    def take_ask_pre_vote(self, sender: str, letter: Letter) -> None:
        ok = letter["term"] == self.term and self.state is not State.LEADER and not self.has_leader and self.is_up_to_date(letter)
        self.post(sender, "pre-vote", ok=ok)

    def take_pre_vote(self, sender: str, letter: Letter) -> None:
        if self.wants_pre_votes and letter["ok"] and letter["term"] == self.term:
            self.votes.add(sender)
            if self.is_majority(len(self.votes)):
                self.term += 1
                self.vote = zksim.me()
                self.write_record()
                self.wants_pre_votes = False
                self.become(State.CANDIDATE)
                self.ask_all("ask-vote")

    def take_ask_vote(self, sender: str, letter: Letter) -> None:
        ok = letter["term"] == self.term and self.vote in (None, sender) and self.is_up_to_date(letter)
        if ok:
            self.vote = sender
            self.write_record()
            self.wait_for_leader()
        self.post(sender, "vote", ok=ok)

    def take_vote(self, sender: str, letter: Letter) -> None:
        if self.state is State.CANDIDATE and letter["ok"] and letter["term"] == self.term:
            self.votes.add(sender)
            if self.is_majority(len(self.votes)):
                self.lead()

    def lead(self) -> None:
        self.become(State.LEADER)
        leads(term=self.term)
        zksim.disarm("election")
        zksim.arm("quorum", 2 * ELECTION_MS)
        self.heard.clear()
        self.next = {peer: self.last + 1 for peer in zksim.peers()}
        self.match = {peer: 0 for peer in zksim.peers()}
        self.append(Entry(self.term))

    # ---- the log ----

    def answer(self, client: str, number: int, ok: bool = True) -> None:
        self.post(client, "answer", number=number, ok=ok, value=self.value)

    def commit_to(self, index: int) -> None:
        for entry in self.log[self.commit + 1:index + 1]:
            self.commit += 1
            committed(index=self.commit, term=entry.term)
            if entry.number > self.done.get(entry.client, 0):
                self.done[entry.client], self.value = entry.number, entry.value
            if self.state is State.LEADER and entry.number != 0 and entry.term == self.term:
                self.answer(entry.client, entry.number)

    def send_entries(self, to: str) -> None:
        """The leader does not wait for the answer before it sends the next entries."""
        first = self.next[to]
        entries = self.log[first:first + BATCH_MAX]
        self.next[to] += len(entries)
        self.post(to, "append", before=first - 1, before_term=self.log[first - 1].term, entries=[list(entry) for entry in entries], commit=self.commit,
                  round=self.round)

    def send_to_all(self) -> None:
        for peer in zksim.peers():
            self.send_entries(peer)
        zksim.arm("heartbeat", HEARTBEAT_MS)

    def append(self, entry: Entry) -> None:
        self.log.append(entry)
        self.write_record(self.last)
        self.send_to_all()

    def where_to_go_on(self, index: int) -> int:
        """The leader may skip all entries of the term that differs."""
        if index > self.last:
            return self.last
        differs = self.log[index].term
        while index > self.commit and self.log[index].term == differs:
            index -= 1
        return index

    def take_append(self, sender: str, letter: Letter) -> None:
        if letter["term"] < self.term:
            self.post(sender, "appended", ok=False, index=self.last, round=0)
            return
        self.follow()
        self.has_leader = True
        self.wait_for_leader()
        index = letter["before"]
        if index > self.last or self.log[index].term != letter["before_term"]:
            self.post(sender, "appended", ok=False, index=self.where_to_go_on(index), round=letter["round"])
            return
        for entry in map(Entry._make, letter["entries"]):
            index += 1
            if index > self.last or self.log[index].term != entry.term:
                self.log[index:] = [entry]
                self.write_record(index)
        self.commit_to(min(letter["commit"], index))
        self.post(sender, "appended", ok=True, index=index, round=letter["round"])

    def answer_reads(self) -> None:
        """A read is safe when the leader knows all that is committed, and a majority has answered a later heartbeat."""
        if self.log[self.commit].term == self.term:
            for client, (number, least) in list(self.reads.items()):
                if self.has_majority_reached(self.round_seen, least):
                    self.answer(client, number)
                    del self.reads[client]

    def take_appended(self, sender: str, letter: Letter) -> None:
        if self.state is not State.LEADER or letter["term"] != self.term:
            return
        index = letter["index"]
        self.heard.add(sender)
        self.round_seen[sender] = max(self.round_seen.get(sender, 0), letter["round"])
        if not letter["ok"]:
            self.next[sender] = min(self.next[sender], index + 1)
        elif index > self.match[sender]:
            self.match[sender] = index
            for own in range(index, self.commit, -1):
                if self.log[own].term == self.term and self.has_majority_reached(self.match, own):
                    self.commit_to(own)
        self.next[sender] = max(self.next[sender], self.match[sender] + 1)
        if self.next[sender] <= self.last:
            self.send_entries(sender)
        self.answer_reads()

    def take_request(self, client: str, wish: Letter) -> None:
        if self.state is not State.LEADER or wish["operation"] == "hello":
            self.answer(client, wish["number"], self.state is State.LEADER)
        elif wish["operation"] == "write":
            self.append(Entry(self.term, client, wish["number"], wish["value"]))
        elif wish["number"] >= self.reads.get(client, (0, 0))[0]:
            self.round += 1
            self.reads[client] = wish["number"], self.round
            self.send_to_all()

    # ---- what happens to a server ----

    def any_message(self, sender: str, message: Letter) -> None:
        if message.get("term", 0) > self.term:
            self.term, self.vote = message["term"], None
            self.write_record()
            self.follow()
        getattr(self, "take_" + message["type"].replace("-", "_"))(sender, message)
        self.settle()

    def any_timer(self, timer: str) -> None:
        if timer == "election":
            self.follow()
            self.wants_pre_votes = True
            self.ask_all("ask-pre-vote")
        elif timer == "heartbeat":
            self.send_to_all()
        elif self.is_majority(len(self.heard)):
            self.heard.clear()
            zksim.arm("quorum", 2 * ELECTION_MS)
        else:
            self.follow()
        self.settle()


class Client(zksim.Node):
    def start(self) -> None:
        self.asked = 0
        self.wish: Letter = {"number": 0}
        self.servers = deque(zksim.nodes("server"))

    def any_request(self, request: int, operation: str, *words: str) -> None:
        self.asked = request
        self.wish = {"type": "request", "number": self.wish["number"] + 1, "operation": operation, "value": int(words[0]) if words else 0}
        self.ask()

    def ask(self) -> None:
        zksim.send(self.servers[0], self.wish)
        zksim.arm("patience", PATIENCE_MS)

    def timer_patience(self) -> None:
        self.servers.rotate(-1)
        self.ask()

    def on_answer(self, server: str, answer: Letter) -> None:
        if self.asked == 0 or answer["number"] != self.wish["number"]:
            return
        if answer["ok"]:
            zksim.disarm("patience")
            zksim.answer(self.asked, answer["value"] or None if self.wish["operation"] == "read" else None)
            self.asked = 0
        else:
            zksim.arm("patience", PAUSE_MS)
