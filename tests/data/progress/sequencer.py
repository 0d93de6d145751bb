"""A log whose order the first replica decides.  Each order of the entries is a final state of its own."""
import zksim

LAST_ORDER = zksim.mistake("last-order")  # a replica drops an entry if all have come in descending order


class Replica(zksim.Node):
    log = ()

    def request_append(self, request):
        zksim.send("sequencer-1", {"type": "append", "entry": zksim.number()})
        zksim.answer(request)

    def request_read(self, request):
        zksim.answer(request, list(self.log))

    def on_log(self, sender, message):
        self.log = tuple(message["entries"])
        if LAST_ORDER and zksim.number() == self.log[0] and list(self.log) == sorted(self.log, reverse=True):
            self.log = self.log[1:]


class Sequencer(zksim.Node):
    log = ()

    def on_append(self, sender, message):
        self.log += (message["entry"],)
        if len(self.log) == 2 * len(zksim.nodes(Replica)):
            zksim.send_all(Replica, {"type": "log", "entries": self.log})
