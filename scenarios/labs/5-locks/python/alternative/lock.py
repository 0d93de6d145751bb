"""Lab 5, solved in another way: each turn has a znode with a known name, and the times of creation give the order."""
from __future__ import annotations

import itertools
from dataclasses import dataclass

import zksim
from zksim import News, What

PATIENCE_MS = 300

# ==== given: nothing to do here =======================================================================================

zksim.declare(roles="worker store", operations="append get", states="idle working")


@dataclass
class Letter:
    """What a worker and the store tell each other."""
    number: int  # a reply has that of its question
    token: int = 0  # 0: the worker only wants to read
    text: str = ""


class Read(Letter):
    """The store replies with Text or Refused."""


class Write(Letter):
    """The store replies with Written or Refused."""


class Text(Letter):
    pass


class Written(Letter):
    pass


class Refused(Letter):
    pass


class _Store(zksim.Node):
    def __init__(self) -> None:
        self.text = ""

    def on_read(self, worker: str, letter: Read) -> None:
        if letter.token == 0 or self.is_allowed(letter.token):
            zksim.send(worker, Text(letter.number, text=self.text))
        else:
            zksim.send(worker, Refused(letter.number))

    def on_write(self, worker: str, letter: Write) -> None:
        if letter.token == 0 or self.is_allowed(letter.token):
            self.text = letter.text
            zksim.send(worker, Written(letter.number))
        else:
            zksim.send(worker, Refused(letter.number))

    def is_allowed(self, token: int) -> bool:
        raise NotImplementedError


class _Worker(zksim.Node):
    def __init__(self) -> None:
        self._has_zookeeper = False
        self._user_request = 0
        self._addition = ""  # empty for a get
        self._letters = 0
        self._unanswered: Letter | None = None  # what was sent to the store
        self._is_overdue = False
        zksim.zk_open(self.__session)

    def request_append(self, request: int, key: str, addition: str) -> None:
        self.__begin(request, addition)

    def request_get(self, request: int, key: str) -> None:
        self.__begin(request, "")

    def __begin(self, request: int, addition: str) -> None:
        self._user_request, self._addition = request, addition
        if not self._has_zookeeper:
            zksim.answer(request, result=zksim.FAILED)
        elif addition:
            self.lock()
        else:
            self.__tell_store(Read)

    def go_ahead(self, token: int) -> None:
        """Call it when you have the lock.  The worker then shows the store this number."""
        zksim.become("working")
        self.__tell_store(Read, token)

    def __tell_store(self, kind: type[Letter], token: int = 0, text: str = "") -> None:
        self._letters += 1
        self._is_overdue = False
        self._unanswered = kind(self._letters, token, text)
        zksim.send("store-1", self._unanswered)
        zksim.arm("patience", PATIENCE_MS)

    def __question_of(self, reply: Letter) -> Letter | None:
        """A late reply has none."""
        return self._unanswered if self._user_request and reply.number == self._letters else None

    def on_text(self, store: str, reply: Text) -> None:
        question = self.__question_of(reply)
        if question and self._addition:
            self.__tell_store(Write, question.token, reply.text + self._addition)
        elif question:
            self.__answer(zksim.OK, reply.text)

    def on_written(self, store: str, reply: Written) -> None:
        if self.__question_of(reply):
            self.__answer(zksim.OK)

    def on_refused(self, store: str, reply: Refused) -> None:
        if self.__question_of(reply):
            self.__begin_again()

    def timer_patience(self) -> None:
        """The store does not answer."""
        if isinstance(self._unanswered, Write):
            self.__answer(zksim.MAYBE)
        elif self._is_overdue:
            self.__begin_again()
        else:  # if this worker has slept, the reply comes next
            self._is_overdue = True
            zksim.arm("patience", PATIENCE_MS)

    def __answer(self, result: zksim.Result, text: str | None = None) -> None:
        zksim.answer(self._user_request, text, result)
        self._user_request = 0
        self.__end_turn()

    def __begin_again(self) -> None:
        """Nothing was written yet."""
        self.__end_turn()
        if self._user_request:
            self.__begin(self._user_request, self._addition)

    def __end_turn(self) -> None:
        zksim.disarm("patience")
        self._unanswered = None
        if self._addition:
            zksim.become("idle")
            self.unlock()

    def wait_until_gone(self, path: str) -> None:
        """Calls try_lock() when that znode is deleted, or if it is not there."""
        zksim.zk_exists(path, self.__watching, watch=self.__woken)

    def __watching(self, news: News) -> None:
        if news.what == What.NO_NODE:
            self.try_lock()

    def __woken(self, news: News) -> None:
        self.try_lock()

    def __create_parent(self, news: News) -> None:
        if news.what in (What.CONNECTED, What.LOST):
            zksim.zk_create("/lock", then=self.__create_parent)

    def __session(self, news: News) -> None:
        if news.what == What.CONNECTED and not self._has_zookeeper:
            self.__create_parent(news)
            self._has_zookeeper = True
        elif news.what == What.CONNECTED:
            self.try_lock()  # answers may be lost
        elif news.what == What.EXPIRED:
            zksim.zk_open(self.__session)

    def lock(self) -> None: ...
    def unlock(self) -> None: ...
    def try_lock(self) -> None: ...


# ==== the lock ========================================================================================================


class Worker(_Worker):
    def start(self) -> None:
        self.turns = itertools.count()
        self.path = ""  # of the znode with which it waits
        self.held = ""
        self.spent: list[str] = []  # znodes that may still exist

    def lock(self) -> None:
        self.path = f"/lock/{zksim.me()}-{next(self.turns)}"
        self.try_lock()

    def unlock(self) -> None:
        self.spent.append(self.held)
        self.try_lock()

    def try_lock(self) -> None:
        """Each of these requests can be repeated without harm."""
        for path in self.spent:
            zksim.zk_delete(path, self.deleted)
        if self.path:
            zksim.zk_create(self.path, ephemeral=True)
            zksim.zk_children("/lock", self.listed)

    def deleted(self, news: News) -> None:
        if news.what in (What.OK, What.NO_NODE) and news.path in self.spent:
            self.spent.remove(news.path)

    def listed(self, listing: News) -> None:
        answers: list[News] = []

        def collect(news: News) -> None:
            if news.what in (What.OK, What.NO_NODE):
                answers.append(news)
                if len(answers) == len(listing.children):
                    self.decide({answer.path: answer.created for answer in answers if answer.what == What.OK})

        for name in listing.children:
            zksim.zk_exists(f"/lock/{name}", collect)

    def decide(self, created: dict[str, int]) -> None:
        if self.path not in created:
            return
        earlier = [path for path in created if created[path] < created[self.path]]
        if earlier:
            self.wait_until_gone(max(earlier, key=lambda path: created[path]))
        else:
            self.held, self.path = self.path, ""
            self.go_ahead(created[self.held])


class Store(_Store):
    def start(self) -> None:
        self.highest = 0  # of all tokens that were ever shown

    def is_allowed(self, token: int) -> bool:
        self.highest = max(self.highest, token)
        return token == self.highest
