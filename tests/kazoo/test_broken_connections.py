"""kazoo against `zksim serve` through 200 broken connections, each with writes under way."""
import random
import re
import threading
import time

import pytest
import zksim
from kazoo.client import KazooClient, KazooState

BREAKS = 200
PATIENCE = 30
FAST = "--speed", "10", "--set", "maxSessionTimeout=1h"  # TCP waits up to a second after a cut


def send_write(client: KazooClient, draw: random.Random) -> None:
    path, data = "/n%d" % draw.randrange(4), b"%d" % draw.randrange(1000)
    multi = client.transaction()
    multi.create(path, data)
    multi.set_data("/value", data)
    draw.choice([
        lambda: client.create_async(path, data),
        lambda: client.delete_async(path),
        lambda: client.set_async("/value", data),
        lambda: client.set_async("/value", b"always the same"),
        lambda: client.create_async("/queue/item-", data, sequence=True, ephemeral=draw.random() < 0.5),
        multi.commit_async,
    ])()


def break_connections(ensemble: zksim.Ensemble) -> None:
    draw = random.Random(1)
    connected = threading.Event()
    client = KazooClient(ensemble.hosts, timeout=3600, connection_retry={"max_tries": -1, "delay": 0.01, "backoff": 1})
    client.add_listener(lambda state: connected.set() if state == KazooState.CONNECTED else None)
    client.start(timeout=PATIENCE)
    client.create("/value")
    client.create("/queue")
    for _ in range(BREAKS):
        if draw.random() < 0.5:
            client.retry(client.get, "/value", watch=lambda event: None)
            client.retry(client.get_children, draw.choice(["/", "/queue"]), watch=lambda event: None)
        ensemble.ctl(draw.choice(["one-way clients -> servers", "one-way servers -> clients", "heal"]))
        for _ in range(draw.randint(1, 5)):
            send_write(client, draw)
        time.sleep(draw.random() / 100)
        connected.clear()
        ensemble.ctl("reset clients | servers")
        ensemble.ctl("heal")
        assert connected.wait(PATIENCE)
    client.retry(client.create, "/last-", ephemeral=True, sequence=True)
    client.stop()
    client.start(timeout=PATIENCE)
    client.get_children("/")
    client.stop()


def test_correct_servers_hold() -> None:
    with zksim.serve(*FAST) as ensemble:
        break_connections(ensemble)
    assert re.search(r"linearizable-writes +holds +[1-9]\d\d", ensemble.report), ensemble.report


def test_a_flaw_is_still_found() -> None:
    with pytest.raises(zksim.PromiseBroken, match="ephemeral-lifetime is violated") as broken:
        with zksim.serve(*FAST, "--flaw", "keep-ephemerals") as ensemble:
            break_connections(ensemble)
    assert "linearizable-writes is violated" not in str(broken.value)
