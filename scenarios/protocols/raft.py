"""Servers that agree on one log (Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", 2014).

The service is a register.  Reads go through the log as writes do, so they see the newest value.  A client asks again until it has an answer, and the
servers remember the last answer to each client.  The four mistakes are those that implementations make; `flaw NAME` switches one on.
"""
from typing import NamedTuple, Optional

import zksim

ELECTION_MS = 600  # up to twice as long
HEARTBEAT_MS = 150
RETRY_MS = 700

FORGETS_VOTE = zksim.mistake("forgets-vote")
COUNTS_EARLIER_TERMS = zksim.mistake("counts-earlier-terms")
READS_ALONE = zksim.mistake("reads-alone")
TRUNCATES_ALWAYS = zksim.mistake("truncates-always")

zksim.declare(states="follower candidate leader", timers="election heartbeat retry")
leads = zksim.observation("leads", "term")
applied = zksim.observation("applied", "index", "term")
disk = zksim.File("disk")
zksim.replicated_log("log", term="term", committed="commit")


class Request(NamedTuple):
    number: int  # a client's numbers ascend, also across a crash
    value: Optional[str]  # None: a read


class Reply(NamedTuple):
    number: int
    value: Optional[str]


class Elsewhere(NamedTuple):
    number: int
    leader: Optional[str]


class Entry(NamedTuple):
    term: int
    client: str
    number: int
    value: Optional[str]


class AskVote(NamedTuple):
    term: int
    last_term: int
    last: int


class Vote(NamedTuple):
    term: int
    ok: bool


class Append(NamedTuple):
    term: int
    previous: int
    previous_term: int
    entry: Optional[Entry]
    commit: int


class Appended(NamedTuple):
    term: int
    ok: bool
    match: int  # the logs agree up to this index; if not ok, they may


class Server(zksim.Node):
    def start(self) -> None:
        self.term = 0
        self.vote: Optional[str] = None
        self.log = [Entry(0, "", 0, None)]  # so the first real entry has the index 1
        for self.term, self.vote, first, entries in disk.read():
            self.log[first:] = entries
        if FORGETS_VOTE:
            self.vote = None
        self.commit = 0  # the entries up to here are applied to `value` and `replies`
        self.value: Optional[str] = None
        self.replies: dict[str, Reply] = {}
        self.leader: Optional[str] = None
        self.votes: set[str] = set()
        self.next: dict[str, int] = {}  # the entry that a leader sends to each follower next
        self.match: dict[str, int] = {}  # how much of the leader's log each server has on disk
        self.written = 0  # the file has the log up to here, or will have it after the write that is under way
        self.is_changed = True  # since the last write began; what was read may not be durable yet
        self.saving: Optional[int] = None  # the last index of the write that is under way
        self.outbox: list[tuple[str, object]] = []
        self.covered = 0  # so many messages of the outbox wait only for that write
        self.become("follower")

    def become(self, state: str) -> None:
        self.state = state
        zksim.become(state)
        if state == "leader":
            zksim.disarm("election")
        else:
            zksim.disarm("heartbeat")
            zksim.arm("election", ELECTION_MS, jitter=ELECTION_MS)

    # ---- the disk: a server says nothing that a crash could make untrue ----

    def save(self) -> None:
        self.is_changed = self.saving is not None
        if self.saving is None:
            record = (self.term, self.vote, self.written + 1, self.log[self.written + 1:])
            if self.written == 0:
                disk.replace(record)
            else:
                disk.append(record)
                disk.sync()
            self.saving = self.written = len(self.log) - 1
            self.covered = len(self.outbox)

    def post(self, to: str, message: object) -> None:
        if self.is_changed:
            self.outbox.append((to, message))
            self.save()
        elif self.saving is not None:
            self.outbox.append((to, message))
            self.covered += 1
        else:
            zksim.send(to, message)

    def stored(self, file: zksim.File, ok: bool) -> None:
        saved, ready = self.saving or 0, self.outbox[:self.covered]
        self.saving, self.outbox, self.covered = None, self.outbox[self.covered:], 0
        if not ok:
            self.is_changed, self.written = True, 0  # these messages are lost, and the next one writes everything again
            return
        for to, message in ready:
            zksim.send(to, message)
        if self.is_changed:
            self.save()
        if self.state == "leader":
            self.match[zksim.me()] = saved
            self.count_replicas()
        elif self.state == "candidate" and self.saving is None:
            self.count_votes()  # it may be the only server

    # ---- elections ----

    def is_current(self, term: int) -> bool:
        """Follows a later term first."""
        if term > self.term:
            self.term, self.vote, self.is_changed = term, None, True
            if self.state != "follower":
                self.become("follower")
        return term == self.term

    def timer_election(self) -> None:
        self.become("candidate")
        self.term, self.vote, self.votes, self.leader = self.term + 1, zksim.me(), {zksim.me()}, None
        self.save()
        for peer in zksim.peers():
            self.post(peer, AskVote(self.term, self.log[-1].term, len(self.log) - 1))

    def on_ask_vote(self, sender: str, ask: AskVote) -> None:
        is_complete = (ask.last_term, ask.last) >= (self.log[-1].term, len(self.log) - 1)
        ok = self.is_current(ask.term) and is_complete and self.vote in (None, sender)
        if ok:
            self.vote, self.is_changed = sender, True
            self.become("follower")
        self.post(sender, Vote(self.term, ok))

    def on_vote(self, sender: str, vote: Vote) -> None:
        if self.is_current(vote.term) and self.state == "candidate" and vote.ok:
            self.votes.add(sender)
            self.count_votes()

    def count_votes(self) -> None:
        if 2 * len(self.votes) > len(zksim.nodes(Server)):
            self.become("leader")
            leads(self.term)
            self.next = {peer: len(self.log) for peer in zksim.peers()}
            self.match = {peer: 0 for peer in zksim.peers()} | {zksim.me(): len(self.log) - 1}
            self.timer_heartbeat()

    # ---- the leader ----

    def timer_heartbeat(self) -> None:
        for peer in zksim.peers():
            self.send_entry(peer, self.match[peer] + 1)  # again, in case it was lost
        zksim.arm("heartbeat", HEARTBEAT_MS)

    def send_entry(self, to: str, index: int) -> None:
        entry = self.log[index] if index < len(self.log) else None
        self.post(to, Append(self.term, index - 1, self.log[index - 1].term, entry, self.commit))

    def send_news(self, to: str) -> None:
        for index in range(self.next[to], len(self.log)):
            self.send_entry(to, index)
        self.next[to] = len(self.log)

    def on_request(self, sender: str, request: Request) -> None:
        if self.state != "leader":
            self.post(sender, Elsewhere(request.number, self.leader))
        elif request.value is None and READS_ALONE:
            self.post(sender, Reply(request.number, self.value))
        else:
            self.log.append(Entry(self.term, sender, request.number, request.value))
            self.save()
            for peer in zksim.peers():
                self.send_news(peer)

    def on_appended(self, sender: str, appended: Appended) -> None:
        if not self.is_current(appended.term) or self.state != "leader":
            return
        if appended.ok:
            self.match[sender] = max(self.match[sender], appended.match)
            self.next[sender] = max(self.next[sender], appended.match + 1)
            self.count_replicas()
            self.send_news(sender)
        else:
            self.send_entry(sender, appended.match + 1)
            self.next[sender] = min(appended.match + 2, len(self.log))

    def count_replicas(self) -> None:
        """A majority does not commit an entry of an earlier term, because a server that lacks it can still be elected (figure 8 of the paper)."""
        index = sorted(self.match.values())[(len(self.match) - 1) // 2]
        if self.log[index].term == self.term or COUNTS_EARLIER_TERMS:
            self.apply_to(index)

    def apply_to(self, index: int) -> None:
        for entry in self.log[self.commit + 1:index + 1]:
            self.commit += 1
            applied(self.commit, entry.term)
            if entry.client not in self.replies or entry.number > self.replies[entry.client].number:
                self.value = self.value if entry.value is None else entry.value
                self.replies[entry.client] = Reply(entry.number, self.value if entry.value is None else None)
            if self.state == "leader":
                self.post(entry.client, self.replies[entry.client])

    # ---- followers ----

    def on_append(self, sender: str, append: Append) -> None:
        if not self.is_current(append.term):
            self.post(sender, Appended(self.term, False, 0))  # tells it the new term
            return
        self.leader, index = sender, append.previous
        self.become("follower")
        if index >= len(self.log) or self.log[index].term != append.previous_term:
            self.post(sender, Appended(self.term, False, min(index, len(self.log)) - 1))
            return
        if append.entry is not None:
            index += 1
            # Only a conflict removes entries, because the message may be old and later entries may be acknowledged.
            if index == len(self.log) or self.log[index].term != append.entry.term or TRUNCATES_ALWAYS:
                self.log[index:] = [append.entry]
                self.is_changed, self.written = True, min(self.written, index - 1)
        self.apply_to(min(append.commit, index))
        self.post(sender, Appended(self.term, True, index))


class Client(zksim.Node):
    request: Optional[Request] = None  # that is under way
    turn = 0  # of the server to ask next

    def request_write(self, number: int, value: str) -> None:
        self.request = Request(number, value)
        self.timer_retry()

    def request_read(self, number: int) -> None:
        self.request = Request(number, None)
        self.timer_retry()

    def timer_retry(self) -> None:
        servers = zksim.nodes(Server)
        zksim.send(servers[self.turn], self.request)
        self.turn = (self.turn + 1) % len(servers)
        zksim.arm("retry", RETRY_MS)

    def on_elsewhere(self, sender: str, elsewhere: Elsewhere) -> None:
        if self.request is not None and elsewhere.number == self.request.number:
            if elsewhere.leader is not None:
                self.turn = zksim.nodes(Server).index(elsewhere.leader)
            zksim.arm("retry", RETRY_MS // 20)

    def on_reply(self, sender: str, reply: Reply) -> None:
        if self.request is not None and reply.number == self.request.number:
            self.request, self.turn = None, zksim.nodes(Server).index(sender)
            zksim.disarm("retry")
            zksim.answer(reply.number, reply.value)
