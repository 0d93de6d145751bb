"""Waits for a znode that nobody creates, and asks for it again at once.  Its requests' numbers only grow."""
import zksim


class Worker(zksim.Node):
    def start(self):
        zksim.zk_open(self.session)

    def session(self, news):
        pass

    def request_work(self, request):
        self.look(None)

    def look(self, news):
        zksim.zk_get("/ready", self.look)
