"""A keeper that tells its peers of each word, and answers when the word is on its disk."""
import zksim

zksim.declare(states="follower leader")
FORGETS = zksim.mistake("forgets")
disk = zksim.File("disk")


class Keeper(zksim.Node):
    def start(self):
        self.waiting, self.asked, self.kept = [], 0, 0
        zksim.arm("lead", 100)

    def timer_lead(self):
        if zksim.number() == 0:
            zksim.become("leader")
        if zksim.rarely("greets"):
            zksim.send_all(Keeper, {"type": "word"})

    def request_keep(self, request):
        self.asked += 1
        self.kept += not FORGETS
        self.waiting.append(request)
        zksim.send_all(Keeper, {"type": "word"})
        disk.replace(self.kept)

    def on_word(self, sender, message):
        pass

    def stored(self, file, ok):
        zksim.answer(self.waiting.pop(0))


@zksim.invariant
def nothing_is_forgotten():
    return all(keeper.asked == keeper.kept for keeper in zksim.running(Keeper).values())
