"""Calls every function of the Python helper, with the names that its parameters had.  A client here is a bare connection with a session."""
import socket
import struct
import warnings

import zksim
from zksim import Belief, Client, Ensemble, PromiseBroken, ZksimWarning, record, serve


class Bare:
    """What the helper needs of a client."""

    def __init__(self, hosts):
        host, port = hosts.split(",")[0].rsplit(":", 1)
        self.connection = socket.create_connection((host, int(port)), timeout=200)
        self.answers = self.connection.makefile("rb")
        self.listeners = []
        answer = self.ask(struct.pack(">iqiqi16s?", 0, 0, 40000, 0, 16, b"", False))
        self.client_id = (struct.unpack_from(">q", answer, 8)[0], answer[20:36])
        self.ask(struct.pack(">iii1s?", 1, 3, 1, b"/", False))  # exists

    def ask(self, packet):
        self.connection.sendall(struct.pack(">i", len(packet)) + packet)
        return self.answers.read(struct.unpack(">i", self.answers.read(4))[0])

    def add_listener(self, listener):
        self.listeners.append(listener)


def raises(kind, function, *arguments):
    try:
        function(*arguments)
    except kind as error:
        return error
    raise SystemExit(f"{function.__name__}{arguments} did not raise {kind.__name__}")


def names_and_beliefs(ensemble):
    ann, bob = Bare(ensemble.hosts), Bare(ensemble.hosts)
    ensemble.name(client=ann, name="ann")
    ensemble.name(bob.client_id[0], "bob")
    state = ensemble.ctl(command="state")
    assert "ann" in state and "bob" in state and ann.listeners, state
    raises(ValueError, ensemble.ctl, "no such command")
    with ensemble.acquired(client=ann, token=1, lock=2, holders=1) as belief:
        assert isinstance(belief, Belief)
        belief.acts()
    ensemble.acquired(bob.client_id[0], 2, 2, 1).ends()
    ensemble.leading(client=ann, token=1, group=2).ends()
    with ensemble.leading(bob, 2, 2):
        pass
    return ann, bob


def main():
    assert {"Belief", "Client", "Ensemble", "PromiseBroken", "ZksimWarning", "record", "serve"} <= set(zksim.__all__)
    assert issubclass(PromiseBroken, AssertionError) and issubclass(ZksimWarning, UserWarning) and hasattr(Client, "add_listener")
    assert zksim.session_of(5) == 5
    warnings.simplefilter("ignore", ZksimWarning)

    with serve("--servers", "1") as ensemble:
        assert isinstance(ensemble, Ensemble)
        clients = names_and_beliefs(ensemble)
        with record(ensemble.hosts, "--record", "messages") as recorder:
            clients += names_and_beliefs(recorder)
        assert "mutual-exclusion" in recorder.report
    assert "mutual-exclusion" in ensemble.report and isinstance(ensemble.warnings, list)

    ensemble = Ensemble("serve", "--servers", "1")
    clients = Bare(ensemble.hosts), Bare(ensemble.hosts)
    for token, client in enumerate(clients, 1):
        ensemble.acquired(client, token)
    assert "mutual-exclusion is violated" in str(raises(PromiseBroken, ensemble.end))


if __name__ == "__main__":
    main()
