#!/usr/bin/python3
"""tests/pages/served.py ZKSIM [NAME...]: the server of `zksim debug --web`, without a browser."""
import contextlib
import json
import os
import re
import signal
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "support"))
from harness import IS_SLOW, ZKSIM, check, needs, run_tests, wait_until, zksim
from web import serving

CRASH = {"kind": "crash", "time": 1000100, "nodes": [1]}
DAYS_LATER = {**CRASH, "time": 6 * 86400 * 10**6}  # no machine gets there in a test's time
JAR = "/usr/share/java/zookeeper.jar"


def small(folder, length="2s"):
    path = Path(folder, "small.scn")
    path.write_text(f"servers 3\nclients 2\nworkload register rate=100/s\nrun for {length}\n")
    return str(path)


def check_saved(offer, command=None):
    with tempfile.TemporaryDirectory() as elsewhere:
        Path(elsewhere, offer["file"]).write_text(offer["saved"], encoding="utf-8")
        words = (command or offer["command"]).split()[1:]
        done = subprocess.run([ZKSIM, *words, "--format", "json"], cwd=elsewhere, capture_output=True, check=False)
    check(done.returncode in (0, 1) and json.loads(done.stdout)["digest"] == offer["digest"], (offer["saved"], done))


def check_changes(*arguments, **options):
    with serving(*arguments, **options) as server:
        before = server.offer()
        answer = server.edit(CRASH)
        check(answer[0] == 200 and server.offer()["digest"] != before["digest"], (arguments, answer))
        check_saved(server.offer())
        return before


def test_only_its_own_page_may_ask():
    with serving("3pc-partition") as server, serving("3pc-partition") as other:
        page, body = server.page(), json.dumps({"edits": [CRASH]})
        for path in "/", other.root, server.root[:-2] + "/", server.root[:-1]:
            check(server.ask("GET", path)[0] == 403, path)
            check(server.ask("POST", path, body, Origin="http://" + server.host)[0] == 403, path)
        for host in f"site.invalid:{server.port}", other.host, "127.0.0.1", "":
            check(server.ask("GET", server.root, Host=host) == (403, "wrong Host"), host)
            check(server.post(body, Host=host, Origin="http://" + host) == (403, "wrong Host"), host)
        for origin in "null", "http://site.invalid", "http://" + other.host, f"http://{server.host}.site.invalid":
            check(server.post(body, Origin=origin) == (403, "wrong Origin"), origin)
            check(server.ask("GET", server.root, Origin=origin) == (403, "wrong Origin"), origin)
        check(server.ask("POST", server.root, body) == (403, "wrong Origin"), "a POST without an origin")
        check(server.ask("PUT", server.root)[0] == 405, "another method")
        check(server.ask("GET", server.root + "README.md")[0] == 404, "it serves no file")
        check(server.ask("GET", server.root, Host=f"localhost:{server.port}") == (200, page), "the page has changed")
        listening = re.findall(rf"(\w+):{server.port:04X} 0+:0000 0A", Path("/proc/net/tcp").read_text())
        check(listening == ["0100007F"], listening)


def test_a_bad_request_leaves_the_page(folder):
    write = {"kind": "write", "time": 1, "nodes": [3], "path": "/x", "value": ""}
    with serving(small(folder)) as server:
        check(server.post('{"edits":[]}'.ljust(65536))[0] == 200, "the largest request")
        page = server.page()
        check(server.post(None, **{"Content-Length": "65537"})[0] == 413, "one byte more")
        check(server.post(None, **{"Transfer-Encoding": "chunked"})[0] == 411, "no length")
        for body in "", "[]", '{"edits":3}', '{"edits":[3]}', b"\xff", "[" * 9999:
            check(server.post(body)[0] == 400, body)
        for edit in ({**CRASH, "kind": "configure"}, {**CRASH, "nodes": [5]}, {**CRASH, "nodes": ["leader"]},
                     {**CRASH, "time": -1}, {"kind": "remove", "line": 1}, {**write, "nodes": [0]},
                     {**write, "value": "\nset tickTime 1s"}, {**write, "path": "/x, delete /y"}):
            status, why = server.edit(CRASH, edit)
            check(status == 400 and why != "" and "\n" not in why, (edit, status, why))
        check(server.edit(*[CRASH] * 201)[0] == 400, "too many")
        check(server.page() == page, "the page has changed")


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


def test_it_outlives_a_run_that_crashes_or_is_replaced(folder):
    with ThreadPoolExecutor() as pool, serving(small(folder)) as server:
        page, children = server.page(), Path(f"/proc/{server.process.pid}/task/{server.process.pid}/children")

        def begin():
            answer = pool.submit(server.edit, DAYS_LATER)
            wait_until(children.read_text, "it runs")
            return answer
        crashed = begin()
        check(int(server.page(".progress")) < 100 and server.page() == page, "it answers during a run")
        os.kill(int(children.read_text()), signal.SIGABRT)
        check(crashed.result()[0] == 422 and server.page() == page, crashed.result())
        replaced = begin()
        check(server.edit(CRASH)[0] == 200 and replaced.result()[0] == 409 and server.page() != page, "the next run")
        check(server.page(".progress") == "100", "the progress of a finished run")
        interrupted = begin()
    check(interrupted.result() == (409, "zksim has ended"), interrupted.result())


def test_each_offer_runs_and_is_saved(folder):
    nodes = {"nobody": [], "nodes": [0], "side": [0, 3], "pair": [1, 2], "message": [3, 2], "servers": [1],
             "client": [4]}
    with serving(small(folder), "--seed", "7") as server:
        first = server.offer()
        edits = [{"kind": kind["name"], "time": 1500000 + at, "nodes": nodes[kind["subject"]], "number": 1000,
                  "path": "/ä", "value": 'a "b", # \\'} for at, kind in enumerate(first["kinds"])]
        check(server.edit(*edits) == (200, ""), server.edit(*edits))
        offer = server.offer()
        check(len(offer["removable"]) == len(edits) and len(offer["answers"]) == 3, offer)
        check(offer["until"] > 20 * 10**6, "the run ends before the timeouts")
        check_saved(offer, "zksim run what-if.scn")
        check(server.edit(*edits, {"kind": "remove-all"})[0] == 200, "removing")
        check(server.offer()["digest"] == first["digest"] != offer["digest"], "without its changes it is the first run")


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
            offer = server.offer()
        check_saved({**offer, "saved": path.read_text()}, "zksim run what-if.scn " + options)
        check_saved(offer)
        check((offer["command"] == "zksim run what-if.scn --seed 1") == is_plain, (lines, offer["command"]))


def test_shared_locks_have_no_stale_access(folder):
    path = Path(folder, "shared.scn")
    path.write_text("servers 3\nclients 4\nworkload lock variant=shared read=70% hold=500ms\nrun for 5s\n")
    with serving(str(path)) as server:
        check('"accessed"' in server.page() and '"stale access"' not in server.page(), "readers overlap")


def test_chaos_is_removed_with_its_finale():
    needs(IS_SLOW)
    with serving("chaos", "--seed", "4") as server:
        check("unless finale" in server.offer()["text"], "this scenario has no finale")
        check(server.edit({"kind": "remove-all"}, CRASH) == (200, ""), "without chaos")


def test_only_clients_of_zookeeper_take_requests():
    needs(IS_SLOW)
    for scenario in "3pc-partition", "recipes/split-brain", "protocols/lease":
        offer = check_changes(scenario)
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
        check(len(names) >= 14 and server.page("index.html") == server.page(), names)
        for name in names:
            check((server.offer(name)["holds"] is not None) == name.endswith("-cure.html"), name)
        check([answer["isStale"] for answer in server.offer("stale-read.html")["answers"]].count(True) == 1, "stale")
        failure = server.page("lost-write.html")
        check(server.edit(CRASH, name="lost-write-cure.html")[0] == 200, "a cure takes a fault")
        cure = server.offer("lost-write-cure.html")
        check_saved(cure, "zksim run what-if.scn")
        check(not re.search("^(flaw|expect +violated)", cure["text"], re.M), cure["text"])
        check("Far from the violation" not in server.page("lost-write-cure.html"), "there is none")
        check(server.page("lost-write.html") == failure, "another page has changed")


def test_suggested_paths_and_saved_comment():
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "s.scn").write_text("clients 1\nrun for 4s\nscript client 1: create /a, create /e ephemeral, "
                                         "set /e 1, create /a/s sequential, set /a/s0000000000 1, "
                                         "create /zookeeper/quota/a\n")
        with serving("s.scn", folder=folder) as server:
            offer = server.offer()
    check(offer["paths"] == ["/a"], offer["paths"])
    check("are the original's" in offer["saved"].split("\nseeds")[0], offer["saved"])


run_tests(globals())
