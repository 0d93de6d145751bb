"""Two nodes with very many states, of which only the first may win.  Each mistake lets the second win too.

1: after many of its timers; 2: at its third start; 3: the same, and it keeps a generator, which cannot be saved."""
import zksim

MISTAKE = zksim.setting("mistake", 0)
wins, loses = zksim.observation("wins"), zksim.observation("loses")
starts = zksim.File("starts")


class Node(zksim.Node):
    def start(self):
        self.path, self.ticks = 1, 0
        self.kept = (tick for tick in range(2)) if MISTAKE == 3 else None
        self.pair = self.same = (self.path, self.ticks)
        count = len(starts.read()) + 1
        starts.replace(*range(count))
        if zksim.number() == 1 or (MISTAKE >= 2 and count == 3):
            wins()
        zksim.arm("tick", 500)

    def stored(self, file, ok):
        zksim.send_all(Node, {"type": "stored"})

    def on_stored(self, sender, message):
        pass

    def timer_tick(self):
        self.ticks += 1
        self.path = 4 * self.path + zksim.draw(4)
        if MISTAKE == 1 and self.ticks == 15 or self.pair != self.same:
            wins()
        zksim.arm("tick", 500)
