#!/usr/bin/python3
"""tests/pages/page.py ZKSIM: the page of a run without a browser: what its data say, and that users' text in it stays text."""
import contextlib
import html.parser
import json
import os
import re
import sqlite3
import subprocess
import sys
from pathlib import Path

sys.path.append(os.path.join(os.path.dirname(__file__), "../support"))
from harness import TOP, ZKSIM, check, run_tests

OCTETS_MAX = 1_000_000
HOSTILE = "/<script>alert(1)<!--<b>"
SCENARIO = f"""title    </title><script>alert(2)</script> & more
servers  3
clients  2
script client 1: create {HOSTILE}, set {HOSTILE} </script>, get {HOSTILE} watch
at 1s    partition leader | rest of servers for 1s
at 1s    clock-offset 2 3s
run for  3s
"""
MESSAGE, NOTE, FAULT = range(3)
ROLE, EPOCH, LOGGED, COMMITTED, PEER, SESSION, HOLDS, WAITS, WATCHES = range(1, 10)


class Page(html.parser.HTMLParser):
    """What a browser makes of the page: its elements, the words before the diagram, and the data."""

    def __init__(self, path):
        super().__init__(convert_charrefs=True)
        self.elements, self.words, self.raw, self.inside = [], "", "", []
        with open(path, encoding="utf-8") as file:
            text = file.read()
        check(os.path.getsize(path) < OCTETS_MAX, f"{path}: {os.path.getsize(path)} octets")
        self.html = text
        self.feed(text)
        self.close()
        self.data = json.loads(self.raw)

    def handle_starttag(self, tag, attributes):
        self.elements.append((tag, dict(attributes)))
        if tag not in ("meta", "br"):
            self.inside.append((tag, dict(attributes).get("id")))

    def handle_endtag(self, tag):
        check(self.inside and self.inside.pop()[0] == tag, f"</{tag}> ends something else")

    def handle_data(self, data):
        if self.inside and self.inside[-1] == ("script", "data"):
            self.raw += data
        elif ("main", "words") in self.inside:
            self.words += data

    def array(self, name, size):
        """The groups of an array whose first numbers are times, as microseconds from the start."""
        numbers, time, groups = self.data[name], 0, []
        check(len(numbers) % size == 0, f"{name} has {len(numbers)} numbers")
        for at in range(0, len(numbers), size):
            check(numbers[at] >= 0, f"{name} is out of order")
            time += numbers[at]
            groups.append([time] + numbers[at + 1:at + size])
        return groups

    def text(self, number):
        return self.data["texts"][number]

    def belief(self, node, field, time):
        """What the script shows: the last value that is not later."""
        found = [text for at, of, kind, text in self.array("states", 4) if (of, kind) == (node, field) and at <= time]
        return self.text(found[-1]) if found else ""


def write(folder, name, *arguments):
    path = os.path.join(folder, name)
    done = subprocess.run([ZKSIM, *arguments, path], cwd=TOP, capture_output=True, text=True, timeout=300, check=False)
    check(done.returncode == 0, f"{arguments}: {done.returncode} {done.stderr}")
    return Page(path)


def test_users_text(folder):
    scenario = os.path.join(folder, "<i>&amp;.scn")
    with open(scenario, "w", encoding="utf-8") as file:
        file.write(SCENARIO)
    page = write(folder, "hostile.html", "run", scenario, "--report")
    check([tag for tag, _ in page.elements].count("script") == 2, "only the data and the page's own script")
    check("i" not in [tag for tag, _ in page.elements], "a file's name is no element")
    check("<" not in page.raw, "nothing in the data can end them")
    check("<script>alert(2)</script> & more" in page.words, "the title, as it was written")
    check(HOSTILE in page.data["texts"], "the znode, as it was written")
    check(not any(attribute in ("src", "href") and not value.startswith("#") for _, attributes in page.elements
                  for attribute, value in attributes.items()), "nothing is fetched")


def test_world(folder):
    """Who is cut off and whose clock is wrong, at any instant."""
    page = Page(os.path.join(folder, "hostile.html"))
    leader = next(node for node in range(3) if page.belief(node, ROLE, 900_000).startswith("leads"))
    others = [node for node in range(3) if node != leader]
    cut, healed = [[int(digits, 16) for digits in page.text(text).split()] for _, text in page.array("cuts", 2)]
    check(cut[leader] == sum(1 << node for node in others), f"the leader reaches clients only: {cut}")
    check(all(cut[node] == 1 << leader for node in others) and cut[3:] == [0, 0], f"the others: {cut}")
    check(not any(healed), f"later nobody is cut off: {healed}")
    check(page.array("clocks", 4) == [[1_000_000, 1, 3_000_000, 0]], "server 2 is 3 s ahead")
    watches = [(start, length) for start, length, node, field, text in page.array("spans", 5)
               if field == WATCHES and page.text(text) == HOSTILE and node == 3]
    check(len(watches) == 1 and watches[0][1] == -1, f"one watch is left: {watches}")


def test_subjects(folder):
    """A request, its transaction and its reply are about the same znode and zxid."""
    page = Page(os.path.join(folder, "hostile.html"))
    subjects, names = page.data["subjects"], set()
    for row in page.array("rows", 9):
        zxid, session, paths = (page.text(text) for text in subjects[3 * row[6]:3 * row[6] + 3])
        if row[1] == MESSAGE and paths == HOSTILE and zxid != "":
            check(session != "", "it has a session")
            names.add(page.text(row[4]))
    check({"create", "PROPOSAL", "ACK", "COMMIT", "reply"} <= names, f"of one transaction: {names}")


def test_subjects_with_one_xid(folder):
    """kazoo gives the first request of each connection the same xid."""
    Path(folder, "twice.py").write_text(
        "import os, time\nfrom kazoo.client import KazooClient\nzk = KazooClient(os.environ['ZKSIM_HOSTS'])\n"
        "zk.start()\nzk.create('/first')\ntime.sleep(4)\nzk.create('/second')\n")
    Path(folder, "twice.scn").write_text("program 1 twice.py\nat 3s reset clients | servers\nrun for 8s\n")
    os.environ.setdefault("ZKSIM_PYTHON", "/usr/bin/python3")
    page = write(folder, "twice.html", "run", os.path.join(folder, "twice.scn"), "--report")
    texts = [page.text(text) for text in page.data["subjects"]]
    zxids = dict(zip(texts[2::3], texts[::3]))
    check("" < zxids.get("/first", "") < zxids["/second"], f"each create has its own transaction: {zxids}")


def test_violation(folder):
    page = write(folder, "3pc.html", "run", "scenarios/3pc-partition.scn", "--report")
    check("ac-agreement is violated" in page.words and "Promised: no two sites decide differently" in page.words, "the words")
    check("zksim run scenarios/3pc-partition.scn --seed 1" in page.words, "the command")
    names = [page.text(text) for text in page.data["nodes"][::2]]
    roles = {name: page.belief(node, ROLE, page.data["opens"]) for node, name in enumerate(names)}
    check(roles == {"coordinator": "committed", "A": "committed", "B": "aborted", "C": "aborted", "D": "aborted"}, f"it opens where {roles}")
    links = [attributes["href"] for tag, attributes in page.elements if tag == "a"]
    check("#t=3.032409" in links, f"times are links: {links}")


def heading(page):
    return re.search(r'<p class="subject">(.*?)</p>\n<h1>(.*?)</h1>', page.html, re.S).groups()


def test_first_screen(folder):
    """The sentence, the picture and the command come first and in this order."""
    page = write(folder, "zab.html", "run", "scenarios/flaws/ack-before-fsync.scn", "--report")
    smaller = write(folder, "smaller.html", "run", "scenarios/flaws/notify-after-reply.scn", "--report")
    for one, wanted in ((page, ["<h1>", 'class="also"', "<figure", "<figure", 'id="repeat"']),
                        (smaller, ["<h1>", "<figure", "<figure", "<details", 'id="repeat"'])):
        first = one.html[one.html.index("<header"):one.html.index("</header>")]
        parts = re.findall(r'<h1>|class="also"|<figure|<script|<details|id="repeat"', first)
        check(parts == wanted, f"the first screen has {parts}")
    check("is violated, as the scenario expects" in heading(page)[0], heading(page))
    check(smaller.html.count("<details") == 2, "one fold holds the smaller scenario, and one all other verdicts")


def test_no_violation(folder):
    """A run without a violation has no first picture, and never reads as a pass if it is none."""
    scenario, path = os.path.join(folder, "calm.scn"), os.path.join(folder, "calm.html")
    for more, options in (("", ()), ("expect violated agreement\n", ()), ("expect observed truncated\n", ()),
                          ("expect ac-agreement\n", ("--strict",))):
        text = "servers 1\nclients 1\nscript client 1: create /x\nrun for 3s\n" + more
        Path(scenario).write_text(text, encoding="utf-8")
        done = subprocess.run([ZKSIM, "run", scenario, "--report", path, *options], capture_output=True, text=True,
                              timeout=300, check=False)
        page = Page(path)
        caveat = ", but &apos;expect ac-agreement&apos; had nothing to check in this run (line 5)" if options else ""
        check(heading(page)[1] == f"No guarantee is violated{caveat}.", heading(page))
        check("figure" not in [tag for tag, _ in page.elements], heading(page))
        check(("fails its test" in heading(page)[0]) == (done.returncode == 1) == bool(more), (heading(page), done))


def test_size(folder):
    """Long texts that all differ would fill megabytes, so the page keeps fewer rows and says so."""
    scenario, history = os.path.join(folder, "long.scn"), os.path.join(folder, "long.db")
    Path(scenario).write_text("servers 1\nclients 2\nworkload register path=/x rate=100/s\nrun for 4s\n", encoding="utf-8")
    subprocess.run([ZKSIM, "run", scenario, "--history", history], capture_output=True, timeout=300, check=True)
    with contextlib.closing(sqlite3.connect(history)) as database, database:
        database.execute("UPDATE operations SET path = '/' || id || ?", ["<" * 800])
    limits = write(folder, "long.html", "report", history, "-o").data["limits"]
    check(0 < limits["kept"] < limits["rows"] < 1000, f"{limits}")


def test_history(folder):
    """From a file, the same page as from the run; the command knows flaws and settings."""
    history = os.path.join(folder, "h.db")
    run = ["run", "scenarios/power-failure.scn", "--seed", "1", "--flaw", "ack-before-fsync", "--set", "tickTime=1s"]
    page = write(folder, "run.html", *run, "--history", history, "--report")
    again = write(folder, "history.html", "report", history, "-o")
    check("zksim run scenarios/power-failure.scn --seed 1 --flaw ack-before-fsync --set tickTime=1s" in again.words, again.words[-200:])
    check(page.raw == again.raw and page.words == again.words, "the file tells the same")
    limits = page.data["limits"]
    check(limits["kept"] <= limits["rows"] and (limits["near"] >= 0) == (limits["kept"] < limits["rows"]), f"{limits}")


def test_own_protocol(folder):
    """A protocol of one's own speaks for itself."""
    page = write(folder, "own.html", "run", "scenarios/protocols/lease-paused.scn", "--report")
    names = [page.text(text) for text in page.data["nodes"][::2]]
    said = [page.belief(node, ROLE, page.data["opens"]) for node, name in enumerate(names) if name.startswith("client")]
    check(sum("said last: acquired" in text for text in said) == 2, f"two hold the lease: {said}")


def test_sweep(folder):
    """Each way of failing is kept as a page and as text."""
    out = os.path.join(folder, "failures")
    subprocess.run([ZKSIM, "sweep", "calm", "--seeds", "1..1", "--flaw", "notify-after-reply", "--output", out], cwd=TOP, capture_output=True, timeout=300,
                   check=False)
    kept = os.path.join(out, "calm-1-watch-before-state")
    check("watch-before-state is violated" in Page(os.path.join(kept, "report.html")).words, "the page")
    check(os.path.exists(os.path.join(kept, "report.txt")), "the text")


def test_files(folder):
    """Other names get text; files of others stay."""
    history, other = os.path.join(folder, "h.db"), os.path.join(folder, "mine.html")
    text = subprocess.run([ZKSIM, "report", history], capture_output=True, text=True, timeout=300, check=True).stdout
    check("\n\nNo guarantee is violated.\n" in text and "To reproduce it:\n  zksim run " in text, text[:300])
    with open(other, "w", encoding="utf-8") as file:
        file.write("<!DOCTYPE html>\n<title>Mine</title>\n")
    refused = subprocess.run([ZKSIM, "report", history, "-o", other], capture_output=True, text=True, timeout=300, check=False)
    check(refused.returncode == 2 and "will not overwrite" in refused.stderr, refused.stderr)
    with open(other, "w", encoding="utf-8") as file:
        file.write(text)
    write(folder, "mine.html", "report", history, "-o")
    write(folder, "mine.html", "report", history, "-o")


run_tests(globals())
