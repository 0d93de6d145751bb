#!/usr/bin/python3
"""tests/cli/browser.py ZKSIM FOLDER: the pages of some failures, used in Chromium as a reader would; their pictures are left in FOLDER.

Chromium is driven by its own ChromeDriver over the WebDriver protocol (w3.org/TR/webdriver2).
"""
import base64
import contextlib
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import urllib.request

sys.path.append(os.path.join(os.path.dirname(__file__), "../support"))
from harness import TOP, ZKSIM, check, run_tests

FOLDER = os.path.abspath(sys.argv[2])
ELEMENT = "element-6066-11e4-a52e-4f735466cecf"  # the protocol's name for a reference to one
OPTIONS = ["--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update",
           "--disable-sync", "--window-size=1400,1500"]
HOSTILE = "/<img>"
SCENARIO = f"""title    <img src=x onerror=alert(2)>
servers  3
clients  1
script client 1: create {HOSTILE} <img, get {HOSTILE}
run for  3s
"""


class Browser:
    """One window."""

    def __init__(self, profile):
        self.driver = subprocess.Popen(["chromedriver", "--port=0"], stdout=subprocess.PIPE, text=True)  # ended by close()
        port = next(found[1] for found in (re.search(r"successfully on port (\d+)", line) for line in self.driver.stdout) if found)
        self.address = f"http://127.0.0.1:{port}/session"
        self.opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        root = ["--no-sandbox"] if os.geteuid() == 0 else []
        chrome = {"binary": shutil.which("chromium"), "args": OPTIONS + root + [f"--user-data-dir={profile}"]}
        wanted = {"browserName": "chrome", "goog:chromeOptions": chrome, "goog:loggingPrefs": {"browser": "ALL"}}
        self.address += "/" + self.ask("POST", "", {"capabilities": {"alwaysMatch": wanted}})["sessionId"]

    def ask(self, method, path, body=None):
        request = urllib.request.Request(self.address + path, None if body is None else json.dumps(body).encode(), method=method)
        with self.opener.open(request, timeout=60) as answer:
            return json.load(answer)["value"]

    def open(self, path):
        self.ask("POST", "/url", {"url": "file://" + urllib.request.pathname2url(path)})

    def run(self, script, *arguments):
        return self.ask("POST", "/execute/sync", {"script": script, "args": list(arguments)})

    def press(self, keys):
        actions = [{"type": kind, "value": key} for key in keys for kind in ("keyDown", "keyUp")]
        self.ask("POST", "/actions", {"actions": [{"type": "key", "id": "keys", "actions": actions}]})

    def click(self, selector):
        found = self.ask("POST", "/element", {"using": "css selector", "value": selector})
        self.ask("POST", f"/element/{found[ELEMENT]}/click", {})

    def text(self, selector):
        return self.run("return document.querySelector(arguments[0]).textContent", selector)

    def count(self, selector):
        return self.run("return document.querySelectorAll(arguments[0]).length", selector)

    def errors(self):
        return [entry["message"] for entry in self.ask("POST", "/se/log", {"type": "browser"})]

    def close(self):
        try:
            self.ask("DELETE", "")
        finally:
            self.driver.terminate()
            self.driver.wait()


def write(name, scenario, *options):
    path = os.path.join(FOLDER, name + ".html")
    subprocess.run([ZKSIM, "run", scenario, *options, "--report", path], cwd=TOP, stdout=subprocess.DEVNULL, timeout=300, check=False)
    return path


def show(browser, path):
    """Opens it, and leaves a picture beside it."""
    browser.open(path)
    check(browser.count(".diagram g.item") > 5, f"{path}: a diagram")
    check(browser.count(".node") >= 3, f"{path}: what nodes believe")
    with open(path.replace(".html", ".png"), "wb") as file:
        file.write(base64.b64decode(browser.ask("GET", "/screenshot")))


def test_partition(browser):
    """Opens at the violation; from there by keys, links and clicks."""
    show(browser, write("3pc-partition", "scenarios/3pc-partition.scn"))
    check(browser.text(".clock") == "3.032409 s", "it opens at the violation")
    check(browser.count(".island") == 2 and browser.count(".cut") == 1, "the partition is a cut")
    browser.press("F")
    check(browser.text(".clock") == "1.032828 s" and "partition" in browser.text(".message"), "back to the fault")
    browser.click("a[href='#t=2.034542']")
    check("A: COMMIT" in browser.text(".message"), "a time in the words leads to its moment")
    browser.click(".diagram")
    browser.press("\ue013")  # arrow up
    check(browser.text(".clock") < "2.034542 s", "arrow keys move the cursor")
    browser.run("document.querySelector('g.item[data-index=\"2\"]').dispatchEvent(new MouseEvent('click', {bubbles: true}))")
    check("coordinator → A: can-commit" in browser.text(".message"), "a message that is clicked is read out")
    browser.press("v")
    check(browser.text(".clock") == "3.032409 s", "and to the violation again")


def test_large(browser):
    """Tools on a run that does not fit."""
    show(browser, write("ack-before-fsync", "scenarios/flaws/ack-before-fsync.scn"))
    check(" messages are in this page" in browser.text("#live"), "it says what is left out")
    zxid = re.search(r"delivered (0x[0-9a-f]+)", browser.text("#words"))[1]
    browser.press("/")
    browser.press(zxid)
    labels = browser.run("return [...document.querySelectorAll('.diagram text.label')].map((label) => label.textContent.split(' ')[0])")
    check({"setData", "PROPOSAL", "ACK", "COMMIT", "reply"} <= set(labels), f"the way of {zxid}: {labels}")
    browser.press("\ue00c")  # escape
    check(browser.run("return document.querySelector('input').value") == "", "escape ends the search")
    pdf = base64.b64decode(browser.ask("POST", "/print", {}))
    check(pdf.startswith(b"%PDF") and pdf.count(b"/Type /Page\n") < 8, f"on paper {pdf.count(b'/Type /Page' + bytes([10]))} pages")


def test_others(browser):
    """Recipes, a flaw of Zab, a failure under chaos, and a protocol of one's own: each opens at its violation."""
    show(browser, write("paused-holder", "scenarios/recipes/paused-holder.scn"))
    check(browser.text("#live").count("believes it holds the lock") == 2, "two believe that they hold the lock")
    show(browser, write("split-brain", "scenarios/recipes/split-brain.scn"))
    show(browser, write("stale-read", "scenarios/recipes/stale-read.scn"))
    check("version" in browser.text(".message"), "what client 2 took for the present")
    show(browser, write("elect-older-zxid", "scenarios/chaos.scn", "--seed", "2", "--flaw", "elect-older-zxid"))
    show(browser, write("chaos", "scenarios/chaos.scn", "--seed", "1", "--flaw", "notify-after-reply"))
    show(browser, write("own-protocol", "scenarios/protocols/backup-split-brain.scn"))
    check("replica-1" in browser.text("#live"), "its own names")


def test_hostile(browser):
    """Whatever a znode is called, it is text, also when it is pointed at and searched for."""
    scenario = os.path.join(FOLDER, "hostile.scn")
    with open(scenario, "w", encoding="utf-8") as file:
        file.write(SCENARIO)
    show(browser, write("hostile", scenario))
    browser.press("/")
    browser.press(HOSTILE)
    browser.press("\ue007")
    browser.run("document.querySelector('g.item').dispatchEvent(new MouseEvent('click', {bubbles: true}))")
    check(HOSTILE in browser.text(".message"), "the znode's name")
    check(browser.count("img") == 0, "no element came of it")


@contextlib.contextmanager
def new_browser():
    with tempfile.TemporaryDirectory() as profile, contextlib.closing(Browser(profile)) as browser:
        yield browser
        check(browser.errors() == [], "the browser complains")


os.makedirs(FOLDER, exist_ok=True)
run_tests(globals(), new_browser, sys.argv[3:])
