"""A synthetic protocol that observes and answers at random.  Each setting is a chance in percent."""
import zksim

TAKES = zksim.observation("takes", "key", "value")
GIVES = zksim.observation("gives", "value", "key")
BUSY, SLOW, FAILS, LIES = (zksim.setting(name, 0) for name in ("busy", "slow", "fails", "lies"))


def happens(percent: int) -> bool:
    return zksim.draw(100) < percent


class Server(zksim.Node):
    key = request = 0
    value = ""

    def start(self) -> None:
        zksim.arm("take", 1, 900)

    def timer_take(self) -> None:
        if happens(BUSY):
            self.key = zksim.draw(3)
            TAKES(self.key, zksim.draw(2))
            zksim.arm("give", 1, 700)
        zksim.arm("take", 500, 900)

    def timer_give(self) -> None:
        GIVES(7, self.key)

    def request_write(self, request: int, value: str) -> None:
        self.delay(request, "")

    def request_read(self, request: int) -> None:
        self.delay(request, str(2 + zksim.draw(2)) if happens(LIES) else "1")

    def delay(self, request: int, value: str) -> None:
        self.request, self.value = request, value
        zksim.arm("answer", 1, 1500 if happens(SLOW) else 200)

    def timer_answer(self) -> None:
        if happens(FAILS):
            zksim.answer(self.request, result=zksim.MAYBE if happens(20) else zksim.FAILED)
        else:
            zksim.answer(self.request, self.value or None)
