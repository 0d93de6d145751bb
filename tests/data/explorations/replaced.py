"""Each node replaces its handlers, and counts in places that Python would share."""
import functools

import zksim


@functools.lru_cache
def cached() -> list[int]:
    return []


def count(seen: list[int] = []) -> int:
    seen.append(0)
    cached().append(0)
    return len(seen) * len(cached())


class Server(zksim.Node):
    def start(self) -> None:
        assert count() == 1 and Server.timer_tick is not Server.tick, "another node's state"
        Server.timer_tick = Server.tick
        self.on_hello = lambda sender, message: None
        self.request_go = self.go
        zksim.arm("tick", 100)

    def tick(self) -> None:
        zksim.send_all(Server, {"type": "hello"})

    def go(self, request: int, number: int) -> None:
        assert number == 1
        zksim.answer(request)

    def old(self, *arguments: object) -> None:
        raise AssertionError("a replaced handler was called")

    on_hello = timer_tick = request_go = old
