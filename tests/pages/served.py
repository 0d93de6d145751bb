#!/usr/bin/python3
"""tests/pages/served.py ZKSIM [NAME...]: the server of `zksim debug --web`, without a browser."""
import contextlib
import json
import os
import random
import re
import signal
import socket
import subprocess
import sys
import tempfile
import unittest.mock
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "support"))
from harness import IS_SLOW, ZKSIM, check, needs, run_tests, wait_until, zksim
from web import serving

CRASH = {"kind": "crash", "time": 1000100, "nodes": ["server 2"]}
DAYS_LATER = {**CRASH, "time": 6 * 86400 * 10**6}  # no machine gets there in a test's time
JAR = "/usr/share/java/zookeeper.jar"


def small(folder, length="2s"):
    path = Path(folder, "small.scn")
    path.write_text(f"servers 3\nclients 2\nworkload register rate=100/s\nrun for {length}\n")
    return str(path)


def check_saved(lesson, command=None, saved=None):
    """The saved what-if is the same run, and has the same result."""
    changes = lesson["changes"]
    with tempfile.TemporaryDirectory() as elsewhere:
        Path(elsewhere, changes["file"]).write_text(saved or changes["saved"], encoding="utf-8")
        words = (command or changes["command"]).split()[1:]
        done = subprocess.run([ZKSIM, *words, "--format", "json"], cwd=elsewhere, capture_output=True, check=False)
    fails = lesson["result"].startswith("NOT as expected")
    check(done.returncode in ((0, 1) if saved else (fails,)), (changes["saved"], lesson["result"], done))
    check(json.loads(done.stdout)["digest"] == lesson["digest"], (changes["saved"], done))
    return json.loads(done.stdout)


def check_changes(*arguments, **options):
    with serving(*arguments, **options) as server:
        before = server.lesson()
        after = server.lesson({**CRASH, "nodes": [before["changes"]["nodes"][1]["target"]]})
        check(after["digest"] != before["digest"], arguments)
        check_saved(after)
        return before


def story(lesson):
    return " ".join(step["text"] for step in lesson["steps"])


def test_only_its_own_page_may_ask():
    with serving("3pc-partition") as server, serving("3pc-partition") as other:
        page = server.page()
        for path in "/", other.root, server.root[:-2] + "/", server.root[:-2], server.root[:-1] + "0":
            check(server.ask("GET", path)[0] == 403, path)
        check(server.ask("GET", server.root[:-1])[0] == 302, "the address without its slash")
        for host in f"site.invalid:{server.port}", "localhost.site.invalid", "127.0.0.1:1@site.invalid", "":
            check(server.ask("GET", server.root, Host=host) == (403, "wrong Host"), host)
        for origin in "null", "http://site.invalid", "http://" + other.host, f"http://{server.host}.site.invalid":
            check(server.ask("GET", server.root, Origin=origin) == (403, "wrong Origin"), origin)
        check(server.ask("POST", server.root)[0] == 405, "another method")
        check(server.ask("GET", server.root + "README.md")[0] == 404, "it serves no file")
        check(server.ask("GET", server.root, Host="localhost:8080") == (200, page), "through a tunnel")
        listening = re.findall(rf"(\w+):{server.port:04X} 0+:0000 0A", Path("/proc/net/tcp").read_text())
        check(listening == ["0100007F"], listening)


def test_the_port_can_be_chosen():
    with socket.create_server(("127.0.0.1", 0)) as taken:
        port = taken.getsockname()[1]
        check("--port" in zksim("debug", "--web", "3pc-partition", "--port", str(port), status=2), "it is in use")
    with serving("3pc-partition", "--port", str(port), "--bind", "127.0.0.1") as server:
        check(server.port == port and server.page(), server.address)
    for words in ["--web", "--port", "65536"], ["--web", "--bind", "here"], ["--port", "1"]:
        check(zksim("debug", "3pc-partition", *words, status=2).startswith("zksim"), words)


def test_a_bad_address_changes_nothing(folder):
    write = {"kind": "write", "time": 1, "nodes": ["client 1"], "path": "/x", "value": ""}
    with serving(small(folder)) as server:
        page = server.page()
        check(server.what_if('{"edits":[]}'.rjust(65536))[0] == 200, "the largest request")
        for request in "", "[]", '{"edits":3}', '{"edits":[3]}', b"\xff", "[" * 9999, '{"edits":[]}'.rjust(65537):
            check(server.what_if(request)[0] == 400, request[:20])
        for edit in ({**CRASH, "kind": "configure"}, {**CRASH, "nodes": [0]}, {**CRASH, "nodes": ["nobody"]},
                     {**CRASH, "nodes": ["1\nset tickTime 1s"]}, {**CRASH, "time": -1},
                     {**write, "nodes": ["server 1"]}, {**write, "value": "\nset tickTime 1s"},
                     {**write, "path": "/x, delete /y"}):
            status, why = server.edit(CRASH, edit)
            check(status == 400 and why != "" and "\n" not in why, (edit, status, why))
        check(server.edit(*[CRASH] * 201)[0] == 400, "too many")
        check(server.edit(CRASH)[0] == 200 and server.page() == page, "the page has changed")


def test_a_run_has_a_limit_of_time(folder):
    needs(IS_SLOW)
    why = zksim("debug", "--web", small(folder, "144h"), "--time", "1ms", status=1)
    check("--time allows more" in why, why)
    with contextlib.ExitStack() as stack:
        for seconds in 0.5, 3, 20, 100:  # on a busy machine, even the first run may take longer
            with contextlib.suppress(AssertionError):
                server = stack.enter_context(serving(small(folder), "--time", f"{seconds}s"))
                break
        page = server.page()
        status, why = server.edit(DAYS_LATER)
        check(status == 422 and "limit of time" in why and server.page() == page, why)


def test_it_outlives_a_run_that_crashes(folder):
    with ThreadPoolExecutor() as pool, serving(small(folder)) as server:
        page, children = server.page(), Path(f"/proc/{server.process.pid}/task/{server.process.pid}/children")

        def begin():
            answer = pool.submit(server.edit, DAYS_LATER)
            wait_until(children.read_text, "it runs")
            return answer
        crashed = begin()
        check(int(server.page(DAYS_LATER, name=".progress")) < 100 and server.page() == page, "it answers during a run")
        os.kill(int(children.read_text()), signal.SIGABRT)
        check(crashed.result()[0] == 422 and server.page() == page, crashed.result())
        interrupted = begin()
        check(server.page(CRASH) != page and not interrupted.done(), "another tab has its own run")
        check(server.page(CRASH, name=".progress") == "100", "the progress of a finished run")
    check(interrupted.result() == (409, "zksim has ended"), interrupted.result())


def test_each_offer_runs_and_is_saved(folder):
    nodes = {"nobody": [], "nodes": [0], "side": [0, 3], "pair": [1, 2], "message": [3, 2], "servers": [1],
             "client": [4], "others": [2, 0, 1], "mover": [3, 1]}
    with serving(small(folder), "--seed", "7") as server:
        first = server.lesson()
        edits = [{"kind": kind["name"], "time": 1500000 + at, "number": 1000, "path": "/ä", "value": 'a "b", # \\',
                  "nodes": [first["changes"]["nodes"][node]["target"] for node in nodes[kind["subject"]]]}
                 for at, kind in enumerate(first["changes"]["kinds"]) if kind["subject"] in nodes]
        lesson = server.lesson(*edits)
        check(len(lesson["changes"]["removable"]) == len(edits) + 1, "a crash that loses messages has two lines")
        check(lesson["until"] > 20 * 10**6, "the run ends before the timeouts")
        check_saved(lesson, "zksim run what-if.scn")
        check(server.lesson(*edits, {"kind": "remove-all"})["digest"] == first["digest"] != lesson["digest"],
              "removing")


def test_drawn_what_ifs_are_told_and_saved():
    """The headline must agree with the checker, and with the steps."""
    draw = random.Random(1)
    with serving() as server:
        names = sorted(set(re.findall(r'href="([\w-]+\.html)"', server.page())) - {"herd.html", "herd-cure.html"})
        for name in names * 2 if IS_SLOW else names[:3]:
            first = server.lesson(name=name)
            edits = [{"kind": "remove-all"}] * draw.randrange(2)
            for time in sorted(draw.choice(first["steps"])["time"] + 1 for _ in range(2)):
                node = draw.choice(first["changes"]["nodes"])
                kinds = {"crash", "kill", "pause", "isolate", "cut-off", "write", "read", "vote-no"}
                kinds &= set(node["kinds"])
                edits.append({"kind": draw.choice(sorted(kinds)), "time": time, "nodes": [node["target"]], "path": "/x",
                              "value": "7"})
            lesson = server.lesson(*edits, name=name)
            times = [step["time"] for step in lesson["steps"]]
            check(times == sorted(times) and len(times) <= 60 and story(lesson).isprintable(), (name, edits))
            verdicts = check_saved(lesson)["verdicts"]
            check((lesson["end"] == "violation" or lesson["price"] is not None)
                  == any(row["verdict"] == "violated" for row in verdicts), (name, edits, lesson["headline"]))
            check(lesson["changes"]["saved"].startswith("title    " + lesson["headline"][:8]), lesson["headline"])


def test_requests_say_why():
    with serving("recipes/stale-read") as server:
        calm = {"kind": "remove-all"}
        told = story(server.lesson(calm, edit_of("write", 8, "client 1"), edit_of("read", 8, "client 2")))
        check("is still under way" in told and "stale" not in told, told)
        apart = edit_of("partition", 7.5, "server 3", "client 1")
        told = story(server.lesson(calm, apart, edit_of("sync", 8, "client 1")))
        check("A leader does that without asking a majority" in told, told)
        told = story(server.lesson(calm, edit_of("write", 8, "client 1"), edit_of("crash", 8.0003, "server 3")))
        check("never learns what became of “/x = 12”: its server, server-3, has crashed" in told, told)
        check("takes effect after all" in told, told)


def edit_of(kind, seconds, *nodes, **more):
    return {"kind": kind, "time": round(seconds * 1e6), "nodes": nodes, "path": "/x", "value": "12", **more}


def test_no_sentence_claims_what_did_not_happen():
    calm, servers = {"kind": "remove-all"}, ("server 1", "server 2", "server 3")
    cases = {  # the edits, how it ends, what is said, and what is not
        "2pc-zookeeper-crash": [([calm, edit_of("crash", 1, *servers)], "trouble", "no server runs", "abort|1 of 3")],
        "2pc-coordinator-crash": [([calm, edit_of("crash", 0.1, "coordinator")], "trouble", "never vote", "waiting"),
                                  ([edit_of("crash", 0.1, "coordinator", *"ABCD")], "trouble", "are down", "abort")],
        "recipes/one-write": [([edit_of("isolate", 2, "client 1")], "trouble", "had no server", "tells client-1"),
                              ([edit_of("crash", 3.0001, "client 1")], "trouble", "reads", "under way")],
        "recipes/sync-read": [([], "well", "sync", "under way")],
        "recipes/semaphore": [([calm], "well", "2 clients may hold", "one holder|first in the queue")],
        "recipes/two-channels": [([edit_of("crash", 45, "server 1"), edit_of("write", 46, "client 1")], None,
                                  "server-1 crashes(?s:.*)/x = 12", "^$")],
        "protocols/lease-drift": [([calm], None, "", "gave up")],
    }
    for scenario, rows in cases.items():
        with serving(scenario) as server:
            for edits, end, said, unsaid in rows:
                lesson = server.lesson(*edits)
                told = f"{story(lesson)} {lesson['headline']}"
                check(end in (None, lesson["end"]) and re.search(said, told) and not re.search(unsaid, told),
                      (scenario, lesson["end"], told))


def test_no_page_depends_on_memory_that_nobody_wrote():
    """The sanitizers do not see such a read.  Here glibc fills each new block, with a high or a low byte."""
    needs(IS_SLOW)
    all_crash = {"kind": "remove-all"}, edit_of("crash", 1, "server 1", "server 2", "server 3")

    def pages(fill):
        tunables = {"GLIBC_TUNABLES": f"glibc.malloc.perturb={fill}:glibc.malloc.tcache_count=0"}
        with unittest.mock.patch.dict(os.environ, tunables), serving() as site, serving("2pc-zookeeper-crash") as one:
            names = sorted(set(re.findall(r'href="([\w-]+\.html)"', site.page())))
            return {"what-if": one.page(*all_crash), **{name: site.page(name=name) for name in names}}

    high, low = pages(1), pages(170)
    check(len(high) > 14 and high == low, [name for name in high if high[name] != low[name]])


def test_a_read_waits_behind_its_sync():
    with serving("recipes/stale-read") as server:
        told = story(server.lesson(edit_of("sync", 5.5, "client 2"), edit_of("read", 5.6, "client 2"),
                                   edit_of("cut-off", 7.9, "server 1")))
    check("A sync has to reach the leader" in told and "wait behind the sync" in told, told)


def test_an_address_is_checked_as_a_click():
    with serving("recipes/stale-read") as server:
        for edit in (edit_of("vote-no", 2, "server 1"), edit_of("move", 2, "server 1", "client 1"),
                     edit_of("cut-off", 2, "client 1"), edit_of("crash", 2, "server 1", "server 1"),
                     edit_of("crash", 2, "leader", "for", "1s")):
            check(server.edit(edit)[0] == 400, edit)


def test_a_tied_client_is_named(folder):
    Path(folder, "tied.scn").write_text("clients 1\nscript client 1 at 3: at 3s create /x\nat 2s crash server 3\n"
                                        "run for 9s\n")
    with serving("tied.scn", folder=folder) as server:
        lesson = server.lesson()
    check(lesson["end"] == "trouble" and "The scenario ties client-1 to server-3" in lesson["steps"][-1]["text"]
          + lesson["steps"][-2]["text"] + lesson["steps"][-3]["text"], story(lesson))


def test_options_and_histories(folder):
    options, history = ["--seed", "3", "--set", "tickTime=1s", "--flaw", "ack-before-fsync"], folder + "/h.db"
    digest = json.loads(zksim("run", small(folder), *options, "--history", history, "--format", "json"))["digest"]
    check(check_changes(small(folder), *options)["digest"] == check_changes(history)["digest"] == digest, digest)
    for words in ["--web", "--seed", "1"], ["calm", "--time", "1s"], ["calm", "--web", "--break", "1"]:
        check(zksim("debug", *words, status=2).startswith("zksim"), words)


def test_options_become_lines(folder):
    path = Path(folder, "options.scn")
    for lines, options, is_plain in (
            ("set tickTime 300ms\nnetwork lan",
             "--set tickTime=1s --set network=loopback --flaw ack-before-fsync", True),
            ("flaw commit-without-quorum", "--without-flaws --flaw ack-before-fsync", True),
            ("flaw choose commit-without-quorum|ack-before-fsync", "--without-flaws", False),
            ("set release 3.8.0", "--without-flaws", False)):
        path.write_text(f"{lines}\n{Path(small(folder)).read_text()}")
        with serving(str(path), *options.split()) as server:
            lesson = server.lesson()
        check_saved(lesson, "zksim run what-if.scn " + options, path.read_text())
        check_saved(lesson)
        check((lesson["changes"]["command"] == "zksim run what-if.scn --seed 1") == is_plain, lines)


def test_shared_locks_have_no_stale_access(folder):
    path = Path(folder, "shared.scn")
    path.write_text("servers 3\nclients 4\nworkload lock variant=shared read=70% hold=500ms\nrun for 5s\n")
    with serving(str(path)) as server:
        check('"accessed"' in server.page() and '"stale access"' not in server.page(), "readers overlap")


def test_chaos_is_removed_with_its_finale():
    needs(IS_SLOW)
    with serving("chaos", "--seed", "4") as server:
        check("unless finale" in server.lesson()["text"], "this scenario has no finale")
        check(server.edit({"kind": "remove-all"}, CRASH)[0] == 200, "without chaos")


def test_only_clients_of_zookeeper_take_requests():
    needs(IS_SLOW)
    for scenario in "3pc-partition", "recipes/split-brain", "protocols/lease":
        offer = check_changes(scenario)["changes"]
        check(all("crash" in node["kinds"] and "read" not in node["kinds"] for node in offer["nodes"]), scenario)


def test_a_failed_test_of_a_lab(folder):
    needs(IS_SLOW)
    subprocess.run([ZKSIM, "lab", "start", "1"], cwd=folder, capture_output=True, check=True)
    lab = next(Path(folder).glob("1-*"))
    said = subprocess.run([ZKSIM, "lab", "check"], cwd=lab, capture_output=True, text=True, check=False).stdout
    check_changes(*re.search(r"zksim debug (.*) --web", said)[1].split(), folder=lab)


def test_the_jar(folder):
    needs(IS_SLOW)
    needs(os.path.exists(JAR), "Apache's jar")
    path = Path(folder, "jar.scn")
    path.write_text("servers 3\nclients 1\nworkload register rate=2/s\nrun for 3s\n")
    check_changes(str(path), "--apache", JAR)


def test_each_page_of_the_gallery():
    needs(IS_SLOW)
    with serving() as server:
        names = set(re.findall(r'href="([\w-]+\.html)"', server.page()))
        check(len(names) >= 14 and server.page(name="index.html") == server.page(), names)
        for name in names:
            lesson = server.lesson(name=name)
            check((lesson["end"] == "well") == name.endswith(("-cure.html", "zookeeper.html"))
                  or name in ("dropped-write.html", "recovered-write.html"), name)
            check(lesson["hidesEnd"] and 4 <= len(lesson["steps"]) <= 30, (name, story(lesson)))
        cure = server.lesson(CRASH, name="lost-write-cure.html")
        check_saved(cure, "zksim run what-if.scn")
        check(not re.search("^(flaw|expect +violated)", cure["text"], re.M), cure["text"])
        check("Far from the violation" not in server.page(name="lost-write-cure.html"), "there is none")


def test_suggested_paths():
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "s.scn").write_text("clients 1\nrun for 4s\nscript client 1: create /a, create /e ephemeral, "
                                         "set /e 1, create /a/s sequential, set /a/s0000000000 1, "
                                         "create /zookeeper/quota/a\n")
        with serving("s.scn", folder=folder) as server:
            offer = server.lesson()["changes"]
    check(offer["paths"] == ["/a"], offer["paths"])


run_tests(globals())
