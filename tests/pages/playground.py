#!/usr/bin/python3
"""tests/pages/playground.py ZKSIM FOLDER [NAME...]: build/playground/index.html in Chromium, from a `file:` address.

It leaves screenshots in FOLDER.  With ZKSIM_SLOW=2 it compares the whole library with the native program.
"""
import contextlib
import json
import os
import random
import re
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

TESTS = Path(__file__).resolve().parents[1]
sys.path[:0] = [str(TESTS / "support"), str(TESTS / "browser")]
from chromium import ELEMENT, FOLDER, PHONE, Browser
from harness import TEST_SECONDS, TOP, ZKSIM, check, run_tests, wait_until, zksim
from layout import MEASURE
from what_if import (AT_ONCE, PLAY, PROJECTOR, check_ends, choose, click_words, prefer, step_to,
                     step_to_shared_instant)

BUILD = Path(TOP, "build/playground")
ADDRESS = (BUILD / "index.html").as_uri()
CONTENTS = json.loads((BUILD / "contents.json").read_text(encoding="utf-8"))
LIBRARY = {one["name"]: one["text"] for one in CONTENTS["library"]}
SAMPLE = 30
ENDLESS = "servers 3\nclients 2\nworkload register rate=100/s\nrun for 100h\n"


def wait_idle(browser):
    wait_until(lambda: browser.run("return shown.contents.version !== '' && byId('busy').hidden"), "it is done")


def visit(browser, address=ADDRESS, size=PROJECTOR, motion="reduce", enters_first=False):
    """Unless it `enters_first`, in_frame() waits for the lesson after that of the first screen."""
    prefer(browser, motion=motion)
    browser.run("if (location.protocol === 'file:') sessionStorage.clear()")
    browser.visit("about:blank", size)
    browser.visit(address, size)
    wait_idle(browser)
    browser.run("document.querySelectorAll('#cluster iframe').forEach((one) => { one.isOld = arguments[0]; })",
                not enters_first)


@contextlib.contextmanager
def in_frame(browser):
    """It waits for a frame that it has not entered before."""
    wait_until(lambda: browser.run("""const frame = document.querySelector("iframe"), page = frame?.contentDocument;
        return !frame?.isOld && page?.readyState === "complete" && !!page.querySelector("#lesson-screen")"""),
               "a new frame shows a lesson")
    frame = browser.run("return Object.assign(document.querySelector('iframe'), {isOld: true})")
    browser.ask("POST", "/frame", {"id": {ELEMENT: frame[ELEMENT]}})
    try:
        yield
    finally:
        browser.ask("POST", "/frame", {"id": None})


def ask(browser, **request):
    """The module's answer, with the seeds' runs as `all`."""
    browser.run("window.answer = null; const all = [];"
                "askSimulator(arguments[0], (run) => all.push(run)).then((got) => window.answer = {...got, all})",
                request)
    wait_until(lambda: browser.run("return window.answer !== null"), "the module answers")
    return browser.run("return window.answer")


def edit(browser, text):
    browser.click("#to-workbench")
    browser.run("editor.value = arguments[0]; editor.dispatchEvent(new Event('input'))", text)


def copy_link(browser):
    """What the page has given to the clipboard, or None."""
    browser.run("window.copied = null; navigator.clipboard.writeText = async (text) => { window.copied = text; }")
    browser.click("#copy")
    return browser.run("return window.copied")


def native(text, *options, command="run"):
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "scenario.scn").write_text(text, encoding="utf-8")
        return subprocess.run([ZKSIM, command, "scenario.scn", "--diagnosis=none", *options], cwd=folder,
                              capture_output=True, text=True, check=False)


def lesson_of(answer):
    check("page" in answer, answer)
    return json.loads(re.search(r'id="lesson">(.*?)</script>', answer["page"], re.S)[1])


def test_runs_are_the_native_ones(browser):
    visit(browser)
    is_whole = os.environ.get("ZKSIM_SLOW") == "2"
    names = sorted(LIBRARY) if is_whole else ["chaos", *random.Random(1).sample(sorted(LIBRARY), SAMPLE - 1)]
    for name in names:
        signal.alarm(TEST_SECONDS)  # for each scenario
        answer = ask(browser, do="seeds", text=LIBRARY[name], count=1)
        if is_whole and "'zksim run scenario.scn'" in answer.get("error", ""):
            print(f"refused: {name}: {answer['error']}")
            continue
        check("error" not in answer, (name, answer))
        (run,), wanted = answer["all"], json.loads(native(LIBRARY[name], "--seed", "1", "--format", "json").stdout)
        violated = {row["guarantee"] for row in wanted["verdicts"] if row["verdict"] == "violated"} - {"rules"}
        check((run["digest"], run["isExpected"]) == (wanted["digest"], wanted["as_expected"]), (name, run))
        check({one for one in run["violations"] if " " not in one} == violated, (name, run, violated))


def test_each_lesson_is_the_installed_one(browser):
    visit(browser)
    gallery = Path(FOLDER, "playground-gallery")
    zksim("report", "--gallery", str(gallery))
    for exhibit in CONTENTS["lessons"]:
        wanted = lesson_of({"page": (gallery / f"{exhibit['name']}.html").read_text(encoding="utf-8")})
        got = lesson_of(ask(browser, do="page", text=exhibit["text"], exhibit=exhibit))
        for key in "digest", "steps", "headline", "verdict", "entries", "boxes":
            check(got[key] == wanted[key], (exhibit["name"], key, got[key], wanted[key]))


def labels_of(browser, lesson):
    """For each step, the shortest label of each node."""
    visit(browser, f"{ADDRESS}#lesson={lesson}")
    with in_frame(browser):
        return browser.run("return lesson.steps.map(({time}) => "
                           "nodes.map((_, node) => roleWordings(node, time).filter(Boolean).at(-1)))")


def test_labels_tell_the_present_state(browser):
    steps = labels_of(browser, "dropped-write")
    leads = [at for at, labels in enumerate(steps) if "leads" in labels]
    check(leads and not any("elected" in steps[at] for at in leads), steps)
    steps = labels_of(browser, "3pc-partition-cure")
    check(any({"to commit", "to abort"} <= set(labels) for labels in steps), steps)


def test_the_first_screen_runs_and_takes_clicks(browser):
    visit(browser, enters_first=True)
    with in_frame(browser):
        check(not browser.run("return player.isPlaying") and "proposes" in browser.text("#sentence"), "it stands still")
    for size in PROJECTOR, PHONE:
        visit(browser, size=size, motion="no-preference", enters_first=True)
        check(browser.count("#cards .failure + .cure") == browser.count("#cards .failure") > 5, "cures beside failures")
        with in_frame(browser):
            wait_until(lambda: "majority" in browser.text("#sentence"), "it plays by itself")
            browser.run("playFrom(end - 1, 0)")
            wait_until(lambda: browser.run("return player.isPlaying && player.time < 3e6"), "it begins again")
            browser.screenshot(f"playground-first-{size[0]}")
            browser.click("#crash-leader")
        with in_frame(browser):
            check(browser.run("return player.isPlaying") and browser.count(".ring-node.is-down") == 1, "it goes on")
            prefer(browser)
            browser.run("goToStep(0)")
            step_to(browser, "new leader")
            # The moment of the click decides how much there is to say about a server.
            browser.run("const facts = nodeFacts; nodeFacts = (...all) => facts(...all) + '; more'.repeat(20)")
            check((faults := browser.run(MEASURE)) == [], faults)


def test_the_first_screen_has_a_new_leader_in_ten_seconds(browser):
    visit(browser, enters_first=True)
    with in_frame(browser):
        browser.click("#crash-leader")
    with in_frame(browser):
        prefer(browser, motion="no-preference")
        check(browser.count("#controls #speed") == 1, "the speed can be chosen")
        browser.run(PLAY, 9000)
        check(browser.count(".ring-node.is-down") == browser.count(".ring-node.is-leads") == 1, browser.text("#stage"))


def test_the_library_has_groups_and_long_lines_wrap(browser):
    visit(browser)
    edit(browser, f"# {'a long line ' * 30}\nrun for 1s\n")
    check(browser.run("return editor.scrollWidth <= editor.clientWidth && editor.scrollHeight <= editor.clientHeight"),
          "the text is cut off")
    check(browser.text("#groups summary").startswith("Lessons"), browser.text("#groups summary"))
    listed = browser.run("return [...document.querySelectorAll('#groups button')].map(({value}) => value)")
    check(set(LIBRARY) <= set(listed), set(LIBRARY) - set(listed))
    check("overloaded-leader" not in LIBRARY and "recipes/herd" in LIBRARY, "only what fits into the memory is offered")
    check((BUILD / "index.html").stat().st_size <= 2_500_000, "the file is too large")


def test_a_lesson_takes_clicks_and_is_a_link(browser):
    visit(browser)
    browser.click("#cards a[href='#lesson=2pc-blocked']")
    with in_frame(browser):
        browser.click("#calm")
    with in_frame(browser):
        step_to(browser, "vote yes")
        choose(browser, "coordinator")
        browser.click("#do-crash")
    with in_frame(browser):
        check_ends(browser, "can neither commit nor abort")
        browser.screenshot("playground-lesson")
        sentence = browser.text("#sentence")
    wait_until(lambda: "shown=1" in browser.run("return location.hash"), "the address has the instant")
    link = browser.run("return location.href")
    browser.ask("POST", "/back", {})
    with in_frame(browser):
        check_ends(browser, "All sites commit")
    visit(browser, link)
    with in_frame(browser):
        check(browser.text("#sentence") == sentence, browser.text("#sentence"))
        browser.click("#other")
    with in_frame(browser):
        check("Three-phase" in browser.text("#title") and browser.count("#undo:enabled"), "the cure has them")
    visit(browser, re.sub("v=.*", "v=MC4x", link))
    check("from zksim 0.1" in browser.text("#notice") and "may differ" in browser.text("#notice"), "another version")
    visit(browser, ADDRESS + "#lesson=slow-clock")
    with in_frame(browser):
        step_to(browser, "a lease of 3 s")
        choose(browser, "client-1")
        browser.click("#do-crash")
    with in_frame(browser):
        check_ends(browser, "One client leads at a time")


def test_a_link_opens_at_its_step(browser):
    visit(browser)
    edit(browser, AT_ONCE)
    browser.click("#run")
    with in_frame(browser):
        words = step_to_shared_instant(browser)
        last = browser.run("return lesson.steps.findLast(({time}) => time === player.time).text")
    link = copy_link(browser)
    # Without a step, as in 1.5.0, or with that of a version that tells the run in other steps, the time decides.
    for step, wanted in (r"\g<0>", words), ("", last), ("&step=0", last), ("&step=9999", last):
        visit(browser, re.sub(r"&step=\d+", step, link))
        with in_frame(browser):
            check(browser.text("#sentence") == wanted, (step, wanted, link, browser.text("#sentence")))


def test_a_link_of_a_release_opens(browser):
    samples = TESTS / "compat/samples/searches"
    text = (samples / "link.scn").read_text(encoding="utf-8")
    visit(browser, ADDRESS + (samples / "link.txt").read_text(encoding="utf-8").strip())
    with in_frame(browser):
        check(browser.text("#title") in text and "→" in browser.text("#title"), browser.text("#title"))
    shown = browser.run("return {place: shown.place, answer: shown.answer}")
    check((shown["place"]["text"], str(shown["place"]["seed"])) == (text, "7"), shown["place"])
    wanted = json.loads(native(text, "--seed", "7", "--format", "json").stdout)["digest"]
    check(lesson_of(shown["answer"])["digest"] == wanted, (lesson_of(shown["answer"])["digest"], wanted))


def test_a_long_scenario_runs_without_a_link(browser):
    text = AT_ONCE + f"# {'0123456789abcdef' * 4}\n" * 1500
    visit(browser)
    edit(browser, text)
    browser.click("#run")
    wait_idle(browser)
    check(browser.text("#error") == "", browser.text("#error"))
    with in_frame(browser):
        browser.click("#calm")
    with in_frame(browser):
        check(browser.count("#undo:enabled") == 1, "it takes changes")
    check(copy_link(browser) is None and "too long" in browser.text("#notice"), browser.text("#notice"))
    address = browser.run("return location.href")
    browser.ask("POST", "/back", {})
    with in_frame(browser):
        check(browser.count("#undo:disabled") == 1, "Back undoes")
    browser.ask("POST", "/refresh", {})
    with in_frame(browser):
        check(browser.run("return lesson.text") == text, "a reload keeps it")
    visit(browser, address)
    check("too long" in browser.text("#notice"), "the address says why it holds nothing")


def test_errors_stand_at_their_lines(browser):
    visit(browser)
    typo = "servers 3\nat 2s crahs leader\nrun for 5s\n"
    for text, line, words in ((typo, "2", native(typo).stderr.strip().removeprefix("zksim: ")),
                              ("# mine\nprotocol raft.c\nrun for 1s\n", "2", "an own protocol needs the installed"),
                              ("program 2 lock.py\nrun for 1s\n", "1", "a program needs the installed"),
                              ("run for 1s\nalways query q.sql finds nothing\n", "2", "needs the installed"),
                              ("same-as chaos.scn\n", "1", "needs the installed"),
                              ("ensemble zoo.cfg\nrun for 1s\n", "1", "needs the installed"),
                              ("set apache /a.jar\nrun for 1s\n", "1", "needs the installed")):
        edit(browser, text)
        browser.click("#run")
        wait_idle(browser)
        check(words in browser.text("#error"), (words, browser.text("#error")))
        check(browser.count(f"#numbers mark[data-line='{line}']") == 1, text)


def test_the_lines_that_it_suggests_are_right(browser):
    visit(browser)
    for line in browser.run("return byId('examples').textContent").splitlines():
        sites = "atomic-commit 3pc coordinator=TM participants=A,B\n" if line.startswith("when") else ""
        text = f"{sites}{line}\n" + ("" if line.startswith("run") else "run for 20s\n")
        check("page" in (answer := ask(browser, do="page", text=text)), (line, answer))


def test_a_failing_seed_opens(browser):
    text = "atomic-commit 2pc coordinator=TM participants=A,B\nat 1s..1020ms kill TM\nrun for 20s\n" \
           "expect ac-non-blocking\n"
    visit(browser)
    edit(browser, text)
    browser.click("#try-seeds")
    wait_idle(browser)
    browser.screenshot("playground-seeds")
    failing = browser.run("return [...document.querySelectorAll('#seeds .fails')].map((one) => one.textContent)")
    lines = native(text, "--seeds", "1..100", "--format", "json", command="sweep").stdout.splitlines()
    runs = [json.loads(line) for line in lines]
    wanted = [f"✗{run['seed']}" for run in runs if "seed" in run and not run["as_expected"]]
    check(failing == wanted and 0 < len(wanted) < 100 == browser.count("#seeds button"), (failing, wanted))
    browser.click("#seeds .fails")
    with in_frame(browser):
        check_ends(browser, "can neither commit nor abort")
    browser.ask("POST", "/back", {})
    wait_until(lambda: browser.run("return !byId('workbench').hidden"), "Back leads to the editor")
    check(browser.count("#seeds button") == 100, "the results stay")
    browser.click("#seeds .fails")
    wait_until(lambda: browser.run("return byId('workbench').hidden"), "the run is shown")
    browser.click("#to-workbench")
    check("✗" + browser.run("return seedField.value") == wanted[0], "the editor takes the seed of the run")


def test_what_was_not_checked_is_said(browser):
    visit(browser)
    edit(browser, "servers 3\nat 1ms crash leader\nrun for 1s\n")
    browser.click("#try-seeds")
    wait_idle(browser)
    check("Not all was checked in 100 seeds" in browser.text("#seed-summary"), browser.text("#seed-summary"))
    wait_until(lambda: browser.run("return placeOf(location.hash).text === editor.value"), "a reload keeps the text")


def test_nothing_typed_is_lost(browser):
    mine = "servers 3\nrun for 2s\n"

    def check_has(text, after):
        wait_idle(browser)
        if browser.run("return byId('workbench').hidden"):
            browser.click("#to-workbench")
        check(browser.run("return [editor.value, seedField.value]") == [text, "7"], f"the text is lost after {after}")

    visit(browser)
    edit(browser, mine)
    browser.click("#seed")
    browser.press("7")
    browser.ask("POST", "/refresh", {})
    check_has(mine, "a reload")
    browser.click("#groups button")
    check(browser.run("return editor.value") != mine, "the library replaces the text")
    browser.ask("POST", "/refresh", {})
    wait_idle(browser)
    browser.click("#restore")
    check_has(mine, "a click in the library")
    browser.click("#run")
    wait_idle(browser)
    edit(browser, mine + "# more\n")
    browser.ask("POST", "/back", {})
    wait_until(lambda: browser.run("return byId('workbench').hidden"), "Back leads to the run")
    check_has(mine + "# more\n", "Back")
    browser.click("#to-gallery")
    wait_idle(browser)
    browser.ask("POST", "/refresh", {})
    check_has(mine + "# more\n", "the lessons")
    browser.run("follow({lesson: shown.contents.lessons[0].name})")
    check_has(mine + "# more\n", "another run")
    browser.click("#take-text")
    check(browser.run("return editor.value === shown.answer.text"), "the other text is offered")
    browser.click("#restore")
    check_has(mine + "# more\n", "the other text")


def test_a_missed_expectation_is_no_pass(browser):
    text = "atomic-commit 2pc coordinator=TM participants=A,B\nrun for 5s\n"
    visit(browser)
    edit(browser, text + "expect observed blocked\n")
    browser.click("#try-seeds")
    wait_idle(browser)
    check(browser.count("#seeds .fails") == 100, "each square fails")
    answer = ask(browser, do="search", budget="pauses",
                 text="atomic-commit 3pc coordinator=TM participants=A,B termination=timeouts\nrun for 10s\n")
    check(answer["run"]["headline"] == "Not as expected: unknown ac-non-blocking", answer)


def test_the_search_finds_the_classics(browser):
    for name, fault, headline in (("2pc-coordinator-crash", "a crash", "can neither commit nor abort"),
                                  ("3pc-partition", "cut off", "The sites disagree"),
                                  ("recipes/stale-read", "holds its messages back", "reads an old value"),
                                  ("recipes/stale-read", "cut off", "reads an old value"),
                                  ("recipes/paused-holder", "a pause", "Two clients believe")):
        visit(browser)
        browser.click("#to-workbench")
        browser.click("#filter")
        browser.press(name)
        browser.click(f"#library [value='{name}']")
        browser.run("byId('budget').value = [...byId('budget')].find(({text}) => text.includes(arguments[0])).value",
                    fault)
        browser.click("#search")
        wait_idle(browser)
        check("search by replay" in browser.text("#found"), (name, browser.text("#found"), browser.text("#error")))
        browser.screenshot("playground-search")
        click_words(browser, "#found button", "Open this run")
        with in_frame(browser):
            check_ends(browser, headline)
            check(fault != "a pause" or "is paused" in browser.text("#steps"), browser.text("#steps"))
    check(not any(name.startswith("apache/") for name in LIBRARY), "these say nothing without the jar")
    answer = ask(browser, do="search", budget="crashes",
                 text="atomic-commit 3pc coordinator=TM participants=A,B\nrun for 20s\n")
    check("run" not in answer and answer["isComplete"] and answer["points"] > 0, answer)


def test_it_survives_its_runs(browser):
    visit(browser)
    edit(browser, ENDLESS)
    browser.click("#run")
    browser.click("#stop")
    wait_idle(browser)
    browser.run("simulator.runSeconds = 1")
    check("more than 1 s" in ask(browser, do="page", text=ENDLESS)["error"], "the limit of time")
    browser.run("simulator.runSeconds = 60")
    large = "servers 31\nclients 100\nrun for 1s\n"
    check("more memory" in ask(browser, do="page", text=large).get("error", ""), "the limit of memory")
    browser.run("""window.kept = simulator.module;  /* this one's _start is the instruction `unreachable` */
        simulator.module = WebAssembly.compile(bytesOf("AGFzbQEAAAABBAFgAAADAgEABwoBBl9zdGFydAAACgUBAwAACw=="))""")
    check("abnormally" in ask(browser, do="page", text=ENDLESS)["error"], "a trap")
    browser.run("simulator.module = kept")
    check("page" in ask(browser, do="page", text=LIBRARY["3pc-partition"]), "it goes on")


def test_a_link_comes_from_a_stranger(browser):
    markup = "</script><img src=x onerror=top.isBroken=true>"
    visit(browser)
    text = f"title {markup}\nclients 1\nscript client 1: create /x \"{markup}\"\nrun for 3s\n"
    link = ADDRESS + browser.run("return hashOf({text: arguments[0], version: arguments[1]})", text, markup)
    visit(browser, link)
    with in_frame(browser):
        check(browser.text("#title") == markup and browser.count("img") == 0, browser.text("#title"))
    check(browser.count("img") == 0 and not browser.run("return window.isBroken"), "markup has acted")
    for damaged, words in ((link[:-90], "cut off"), (ADDRESS + "#scenario=%FF&v=", "damaged"),
                           (ADDRESS + "#lesson=zookeeper&t=-1", "damaged"), (ADDRESS + "#lesson=x", "no such lesson"),
                           (ADDRESS + "#lesson=zookeeper&seed=x&v=", "the seed"),
                           (ADDRESS + "#lesson=zookeeper&seed=1", "cut off"),
                           (ADDRESS + "#lesson=zookeeper&edits=eA", "expected JSON"),
                           (ADDRESS + "#at=" + "x" * 100000, "more than 100000")):
        visit(browser, damaged)
        check(words in browser.text("#notice"), (damaged[-40:], browser.text("#notice")))
    policy = browser.run("return document.querySelector('[http-equiv]').content")
    check("default-src 'none'" in policy and "connect-src" not in policy, policy)
    check(browser.run("return performance.getEntriesByType('resource').filter(({name}) => !/^blob:/.test(name))") == [],
          "it has loaded something")


def test_a_phone_needs_no_sideways_scrolling(browser):
    visit(browser, ADDRESS + "#lesson=stale-read", PHONE)
    fits = "return document.documentElement.scrollWidth <= arguments[0]"
    with in_frame(browser):
        check(browser.run(fits, PHONE[0]), "the lesson")
    browser.screenshot("playground-phone-lesson")
    browser.click("#to-workbench")
    browser.click("#groups button:last-of-type")
    check(browser.run("return editor.getBoundingClientRect().bottom > 100"), "the chosen text comes into view")
    browser.screenshot("playground-phone-editor")
    check(browser.run(fits, PHONE[0]) and browser.run("return byId('workbench').scrollWidth") <= PHONE[0], "the editor")


def test_it_names_its_libraries(browser):
    visit(browser)
    browser.click("#to-about")
    browser.click("#show-licences summary")
    wait_until(lambda: "LESSER GENERAL" in browser.text("#licence-text"), "the licences are shown")
    check("PCRE2" in browser.text("#licence-text") and "make playground" in browser.text("#about"), "how to link")


@contextlib.contextmanager
def without_errors(browser):
    browser.errors()
    yield browser
    check((errors := browser.errors()) == [], f"the browser complains: {errors}")


os.makedirs(FOLDER, exist_ok=True)
with tempfile.TemporaryDirectory() as profile, contextlib.closing(Browser(profile)) as shared:
    run_tests(globals(), lambda: without_errors(shared), sys.argv[3:])
