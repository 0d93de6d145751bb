"""The server sends back what it gets; the client asks again until it has its answer."""
from dataclasses import dataclass

import zksim


@dataclass
class Call:
    request: int
    word: str


class Reply(Call):
    pass


class Server(zksim.Node):
    def on_call(self, sender: str, call: Call) -> None:
        zksim.send(sender, Reply(call.request, call.word))


class Client(zksim.Node):
    call = Call(0, "")  # the request under way; 0: none

    def request_echo(self, request: int, word: str) -> None:
        self.call = Call(request, word)
        self.timer_again()

    def timer_again(self) -> None:
        zksim.send("server-1", self.call)
        zksim.arm("again", 500)

    def on_reply(self, sender: str, reply: Reply) -> None:
        if reply.request == self.call.request:
            zksim.answer(reply.request, reply.word)
            zksim.disarm("again")
            self.call = Call(0, "")
