#!/usr/bin/env python3
"""tests/live/libraries.py ZKSIM [NAME...]: correct servers stay correct with the habits of other client libraries."""
import os
import struct
import sys

sys.path.append(os.path.join(os.path.dirname(__file__), "../support"))
from harness import check, run_tests, wait_until
from serve import CREATE, GET, LONG_SESSIONS, OPEN_ACL, SYNC, Client, Ensemble, come_back, let_in, no_ensemble_left, text

AUTH, SET_WATCHES = 100, 101
CHANGED = 3


def ask_create(client: Client, path: str) -> None:
    client.ask(CREATE, text(path) + text("") + OPEN_ACL + struct.pack(">i", 0))


def set_watch(client: Client, zxid: int, path: str) -> None:
    check(client.do(SET_WATCHES, struct.pack(">qi", zxid, 1) + text(path) + bytes(8))[0] == 0, "setWatches")


def let_pass(ensemble: Ensemble, seconds: float) -> None:
    """Virtual time, from when the ensemble has read what was sent to it."""
    end = ensemble.seconds() + seconds
    wait_until(lambda: ensemble.seconds() >= end, "that time has passed")


def watching(*paths: str) -> tuple[Ensemble, Client]:
    ensemble = Ensemble(*LONG_SESSIONS)
    client = Client(ensemble.addresses[0])
    for path in paths:
        check(client.create(path) == 0 and client.get(path, watch=True) == b"", "a watch on " + path)
    return ensemble, client


def test_xids_start_again_as_in_kazoo() -> None:
    ensemble = Ensemble(*LONG_SESSIONS, "--speed", "10")
    client = let_in(ensemble.addresses[0])
    for way, path in ("clients -> servers", "/never"), ("servers -> clients", "/unanswered"):
        client.get("/")
        ensemble.ctl("one-way " + way)
        ask_create(client, path)
        let_pass(ensemble, 1)
        ensemble.ctl("reset clients | servers")
        ensemble.ctl("heal")
        client = come_back(client, ensemble.addresses[0], let_in)
    client.do(SYNC, text("/"))
    client.get("/never")
    client.get("/unanswered")
    ensemble.end()


def test_a_cut_explains_the_outage_of_real_clients() -> None:
    for fault in "one-way clients -> servers", "one-way servers -> clients", "partition clients | servers":
        ensemble = Ensemble(*LONG_SESSIONS, "--speed", "20")
        client = let_in(ensemble.addresses[0])
        ensemble.ctl(fault)
        ask_create(client, "/a")
        let_pass(ensemble, 4)
        check(not client.has_news(), "an answer passed the cut")
        out, _ = ensemble.end()
        check("was cut off from every server of the quorum" in out, out)


def test_auth_with_an_ordinary_xid_overtakes_as_in_go() -> None:
    ensemble = Ensemble(*LONG_SESSIONS)
    client = Client(ensemble.follower()[0])
    for _ in range(8):  # after small answers, zksim takes several requests at once
        client.get("/")
    ensemble.ctl("pause server %d" % ensemble.leader)
    ask_create(client, "/a")
    client.ask(GET, text("/a") + b"\1")
    check(client.do(AUTH, bytes(4) + text("digest") + text("ann:secret"))[0] == 0, "auth is answered first")
    ensemble.ctl("resume server %d" % ensemble.leader)
    check([client.answer()[:2] for _ in range(2)] == [(9, 0), (10, 0)], "the others follow")
    check(client.set("/a", b"1") == 0 and client.events == [(CHANGED, "/a")], "the watch fires")
    ensemble.end()


def test_watches_are_set_again_late_as_in_go() -> None:
    ensemble, old = watching("/a")
    client = come_back(old, ensemble.addresses[0])
    client.set("/a", b"1")
    set_watch(client, old.zxid, "/a")
    check(client.events == [(CHANGED, "/a")], "the watch fires")
    ensemble.end()


def test_watches_are_set_again_in_parts_as_in_go() -> None:
    ensemble, old = watching("/a", "/b")
    client = come_back(old, ensemble.addresses[0])
    set_watch(client, old.zxid, "/a")
    client.set("/b", b"1")
    set_watch(client, old.zxid, "/b")
    check(client.events == [(CHANGED, "/b")], "the watch fires")
    ensemble.end()


def test_an_event_is_dropped_with_its_connection_as_in_c() -> None:
    ensemble, old = watching("/a")
    seen = old.zxid
    old.set("/a", b"1")
    client = come_back(old, ensemble.addresses[0])
    set_watch(client, seen, "/a")
    check(old.events == client.events == [(CHANGED, "/a")], "the event comes again")
    ensemble.end()


def test_an_answer_is_dropped_with_its_connection_as_in_c() -> None:
    ensemble, old = watching("/a", "/unread")
    client = come_back(old, ensemble.addresses[0])
    set_watch(client, old.zxid, "/a")
    check(client.set("/unread", b"1") == 0 and client.events == [], "nothing watches it")
    ensemble.end()


if __name__ == "__main__":
    run_tests(globals(), no_ensemble_left)
