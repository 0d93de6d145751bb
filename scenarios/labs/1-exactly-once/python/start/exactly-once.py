"""Lab 1: exactly once.  README.md says what to do."""
from dataclasses import dataclass

import zksim


@dataclass
class Ask:
    """What a client sends to the server."""
    operation: str  # "append" or "get"
    value: str = ""  # what to add to the text


@dataclass
class Answer:
    """What the server sends back."""
    text: str


class Server(zksim.Node):
    def start(self) -> None:
        self.text = ""

    def on_ask(self, client: str, question: Ask) -> None:
        if question.operation == "append":
            self.text += question.value
        zksim.send(client, Answer(self.text))


class Client(zksim.Node):
    def start(self) -> None:
        self.asked = 0  # the user's request that waits for an answer; 0: none
        self.question = Ask("get")

    def request_append(self, request: int, key: str, value: str) -> None:
        """The user asks for "append x VALUE"."""
        self.begin(request, "append", value)

    def request_get(self, request: int, key: str) -> None:
        """The user asks for "get x"."""
        self.begin(request, "get", "")

    def begin(self, request: int, operation: str, value: str) -> None:
        self.asked = request
        self.question = Ask(operation, value)
        zksim.send("server-1", self.question)

    def on_answer(self, server: str, answer: Answer) -> None:
        zksim.answer(self.asked, answer.text if self.question.operation == "get" else None)
        self.asked = 0
