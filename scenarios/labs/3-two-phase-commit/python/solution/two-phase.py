"""Lab 3, solved: nothing is promised or told that is not durable, and whoever promised asks until it knows the decision."""
from __future__ import annotations

from dataclasses import dataclass

import zksim

VOTES_MS = 1000  # a vote that takes longer counts as a no
AGAIN_MS = 400

life = zksim.File("life")
log = zksim.File("log")

prepared = zksim.observation("prepared", "tx")
decided = zksim.observation("decided", "tx", "value")  # the value 0 means aborted
written = zksim.observation("written", "tx", "value")
committed = zksim.observation("committed", "tx")
complete = zksim.observation("complete", "tx")


@dataclass
class Prepare:
    tx: int
    value: int  # what to write


@dataclass
class Yes:
    tx: int


@dataclass
class No:
    tx: int


@dataclass
class Decision:
    tx: int
    commit: bool


@dataclass
class Done:
    tx: int
    value: int  # what was written


@dataclass
class Inquiry:
    tx: int


# ==== the coordinator: nothing to do here ====

class Coordinator(zksim.Node):
    def start(self) -> None:
        self.lives: int = max(life.read(), default=0) + 1
        life.replace(self.lives)
        self.is_ready = False  # the new life stands in its file
        self.count = 0  # the transactions of this life
        self.commits: list[int] = log.read()  # all transactions that were committed
        self.offer: Prepare | None = None  # what is voted on
        self.latest = max(self.commits, default=None)  # committed, and sent until everybody has written it
        self.request: int | None = None  # the user's
        self.yes: set[str] = set()  # who said so
        self.done: set[str] = set()
        zksim.arm("again", AGAIN_MS)

    def request_write(self, request: int) -> None:
        """The user wants all participants to write a value."""
        if not self.is_ready or self.latest is not None or self.count == 999:
            zksim.answer(request, result=zksim.FAILED)
            return
        self.request = request
        self.count += 1
        self.offer = Prepare(tx=1000 * self.lives + self.count, value=1 + zksim.draw(1_000_000))  # no earlier life used this tx
        self.yes = set()
        zksim.send_all(Participant, self.offer)
        zksim.arm("votes", VOTES_MS)

    def answer_user(self, result: zksim.Result) -> None:
        if self.request is not None:
            zksim.answer(self.request, result=result)
        self.request = None

    def is_open(self, tx: int) -> bool:
        return self.offer is not None and tx == self.offer.tx and tx not in self.commits

    def on_yes(self, sender: str, vote: Yes) -> None:
        if self.is_open(vote.tx):
            self.yes.add(sender)
            if self.yes == set(zksim.nodes(Participant)):
                zksim.disarm("votes")
                self.commits.append(vote.tx)
                log.replace(*self.commits)

    def on_no(self, sender: str, vote: No) -> None:
        if self.is_open(vote.tx):
            self.abort()

    def timer_votes(self) -> None:
        self.abort()

    def abort(self) -> None:
        assert self.offer is not None
        zksim.disarm("votes")
        decided(self.offer.tx, 0)
        zksim.send_all(Participant, Decision(self.offer.tx, commit=False))
        self.answer_user(zksim.FAILED)
        self.offer = None

    def stored(self, file: zksim.File, ok: bool) -> None:
        if file is life:
            self.is_ready = True
        else:
            self.commit()

    def commit(self) -> None:
        """The decision is what stands in the log."""
        assert self.offer is not None
        decided(self.offer.tx, self.offer.value)
        written(self.offer.tx, self.offer.value)
        committed(self.offer.tx)
        zksim.send_all(Participant, Decision(self.offer.tx, commit=True))
        self.latest, self.offer, self.done = self.offer.tx, None, set()

    def on_done(self, sender: str, done: Done) -> None:
        if done.tx != self.latest:
            return
        written(done.tx, done.value)
        self.done.add(sender)
        if self.done == set(zksim.nodes(Participant)):
            complete(done.tx)
            self.latest = None
            self.answer_user(zksim.OK)

    def timer_again(self) -> None:
        if self.latest is not None:
            zksim.send_all(Participant, Decision(self.latest, commit=True))
        zksim.arm("again", AGAIN_MS)

    def on_inquiry(self, sender: str, inquiry: Inquiry) -> None:
        """Whoever asks about a transaction that is neither voted on nor in the log learns that it was aborted."""
        if self.offer is None or inquiry.tx != self.offer.tx:
            zksim.send(sender, Decision(inquiry.tx, commit=inquiry.tx in self.commits))

    def any_message(self, sender: str, message: object) -> None:
        """Other messages are ignored."""


# ==== the participant ====

class Participant(zksim.Node):
    def start(self) -> None:
        self.coordinator = zksim.nodes(Coordinator)[0]
        self.promised: Prepare | None = None  # we said yes, and do not know the decision
        self.done = Done(0, 0)  # the last value that was committed
        self.writes = 0  # under way to the disk
        if records := log.read():
            self.promised, self.done = records
        if self.promised is not None:
            prepared(self.promised.tx)
            self.ask()

    def remember(self) -> None:
        self.writes += 1
        log.replace(self.promised, self.done)

    def ask(self) -> None:
        assert self.promised is not None
        zksim.send(self.coordinator, Inquiry(self.promised.tx))
        zksim.arm("again", AGAIN_MS)

    def on_prepare(self, sender: str, offer: Prepare) -> None:
        if self.promised is not None or zksim.draw(10) == 0:
            zksim.send(self.coordinator, No(offer.tx))
            return
        self.promised = offer
        prepared(offer.tx)
        self.remember()

    def on_decision(self, sender: str, decision: Decision) -> None:
        if self.promised is not None and decision.tx == self.promised.tx:
            decided(decision.tx, self.promised.value if decision.commit else 0)
            zksim.disarm("again")
            if decision.commit:
                self.done = Done(decision.tx, self.promised.value)
            self.promised = None
            self.remember()
        elif decision.commit and self.writes == 0:
            zksim.send(self.coordinator, self.done)  # it was not heard

    def timer_again(self) -> None:
        self.ask()

    def stored(self, file: zksim.File, ok: bool) -> None:
        """Only what is durable may be told to others."""
        self.writes -= 1
        if self.writes > 0:
            return
        if self.promised is not None:
            zksim.send(self.coordinator, Yes(self.promised.tx))
            zksim.arm("again", AGAIN_MS)
        else:
            zksim.send(self.coordinator, self.done)
