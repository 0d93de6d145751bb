"""A register on one server, which answers a write when it is durable."""
import zksim

HASTY = zksim.mistake("answers-early")
disk = zksim.File("disk")
began = zksim.observation("began", "request")
ended = zksim.observation("ended", "request")


class Server(zksim.Node):
    def start(self) -> None:
        self.value = (disk.read() or [None])[-1]
        self.waiting: list[tuple[str, int, object]] = []

    def on_call(self, sender: str, call: dict) -> None:
        self.value = call.get("value", self.value)
        self.waiting.append((sender, call["request"], self.value))
        if HASTY:
            self.stored(disk, True)
        else:
            disk.replace(self.value)

    def stored(self, file: zksim.File, ok: bool) -> None:
        sender, request, value = self.waiting.pop(0)
        if ok:
            zksim.send(sender, {"type": "reply", "request": request, "value": value})


class Client(zksim.Node):
    request = 0

    def request_read(self, request: int) -> None:
        self.call(request, {})

    def request_write(self, request: int, value: str) -> None:
        self.call(request, {"value": value})

    def call(self, request: int, fields: dict) -> None:
        self.request = request
        began(request)
        zksim.send("server-1", {"type": "call", "request": request, **fields})
        zksim.arm("give-up", 500)

    def end(self, value: object, result: zksim.Result) -> None:
        zksim.answer(self.request, value, result)
        zksim.disarm("give-up")
        ended(self.request)
        self.request = 0

    def on_reply(self, sender: str, reply: dict) -> None:
        if reply["request"] == self.request:
            self.end(reply["value"], zksim.OK)

    def timer_give_up(self) -> None:
        self.end(None, zksim.MAYBE)
