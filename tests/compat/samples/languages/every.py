"""A synthetic protocol that calls every function which the module zksim of 3a27bab4 has for protocols."""
from dataclasses import dataclass

import zksim

zksim.declare(states="idle busy", roles="keeper", messages="other", timers="spare", operations="skip")
zksim.replicated_log("log", term="term", committed="commit")
COPIES = zksim.setting("copies", 3)
GIVES_UP = zksim.mistake("gives-up")
kept = zksim.observation("kept", "count")
listed = zksim.observation("listed", "count")
records, raw = zksim.File("records"), zksim.BinaryFile("raw")


@dataclass
class Entry:
    term: int


class Keeper(zksim.Node):
    def start(self):
        self.log, self.commit, self.steps = records.read(), 0, len(raw.read())
        assert zksim.me() in zksim.nodes(Keeper) and zksim.role() == "keeper" and zksim.number() >= 0
        zksim.arm("tick", 10, jitter=5)
        zksim.arm("spare", 1)
        zksim.zk_open(self.session)

    def timer_tick(self):
        zksim.disarm("spare")
        assert not zksim.is_armed("spare") and zksim.now() > 0 and zksim.monotonic() >= 0
        zksim.rarely("seldom")
        zksim.send(zksim.peers()[0], {"type": "other"})
        records.replace(*self.log)
        raw.replace(b"a")
        if GIVES_UP:
            zksim.broken("it gives up")

    def request_add(self, request, term: int):
        zksim.send_all(Keeper, Entry(term + zksim.draw(COPIES)))
        zksim.answer(request, term, zksim.OK)

    def on_entry(self, sender, entry):
        self.log.append(entry)
        records.append(entry)
        records.sync()
        raw.append(b"b")
        raw.sync()

    def stored(self, file, ok):
        kept(len(self.log))

    def any_message(self, sender, message):
        zksim.become("busy")

    def any_timer(self, timer):
        print("timer", timer)

    def any_request(self, request, operation, *words):
        zksim.answer(request, result=zksim.MAYBE if words else zksim.FAILED)

    def after_step(self):
        self.steps += 1

    def session(self, news):
        if news.what == zksim.What.CONNECTED:
            zksim.zk_create("/k", b"1", self.created, ephemeral=True, sequential=True)

    def created(self, news):
        zksim.zk_set(news.path, b"2", version=0)
        zksim.zk_sync("/")
        zksim.zk_exists(news.path, watch=self.session)
        zksim.zk_get(news.path, then=self.got, watch=self.session)

    def got(self, news: zksim.News):
        assert (news.data, news.version, news.is_mine) == (b"2", 1, True) and news.created > 0
        zksim.zk_delete(news.path, version=1)
        zksim.zk_children("/", self.finish)

    def finish(self, news):
        listed(len(news.children))
        zksim.zk_close()


@zksim.invariant
def steps_are_counted():
    return all(zksim.visit(name) and keeper.steps >= 0 for name, keeper in zksim.running(Keeper).items())
