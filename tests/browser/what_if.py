"""A lesson, and the what-ifs of a lecture by clicks alone."""
import contextlib
import json
import re
from pathlib import Path

from chromium import ELEMENT, ENTER, FOLDER, PHONE, RIGHT, TAB
from harness import check, wait_until, zksim
from web import serving

PROJECTOR = (1280, 720)
SITES = "coordinator=coordinator participants=A,B,C,D"
AT_ONCE = "servers 3\nat 2s crash server 1\nat 2s pause server 2\nrun for 3s\n"
ENSEMBLE = "servers 3\nclients 2\nrun for 20s\n"
# The height of the smallest text that can be seen, as it is drawn.
SMALLEST_TEXT = """const walker = document.createTreeWalker(document.querySelector(arguments[0]), NodeFilter.SHOW_TEXT);
    let least = [Infinity];
    while (walker.nextNode()) {
        const one = walker.currentNode.parentElement;
        if (one.getBoundingClientRect().height === 0 || walker.currentNode.data.trim() === "") continue;
        const scale = one.getScreenCTM?.().a ?? 1, size = parseFloat(getComputedStyle(one).fontSize) * scale;
        if (size < least[0]) least = [size, one.textContent];
    }
    return least"""
# Plays with a clock that the test drives, and returns for each frame its ms, the sentence and the number of arrows.
PLAY = """let next = null, now = 0;
    window.requestAnimationFrame = (frame) => { next = frame; return 1; };
    performance.now = () => now;
    const seen = [];
    for (playButton.click(); next && now < arguments[0]; now += 100) {
        seen.push([now, sentence.textContent, document.querySelectorAll(".ring-message").length]);
        const frame = next;
        next = null;
        frame();
    }
    return seen"""


def prefer(browser, scheme="light", motion="reduce"):
    browser.devtools("Emulation.setEmulatedMedia", features=[{"name": "prefers-color-scheme", "value": scheme},
                                                             {"name": "prefers-reduced-motion", "value": motion}])


@contextlib.contextmanager
def lecture(browser, name, *arguments, page=""):
    prefer(browser)
    try:
        with serving(*arguments) as server:
            browser.visit(server.address + page, PROJECTOR)
            try:
                yield server
            finally:
                browser.screenshot(f"what-if-{name}")
            check_screen(browser)
    finally:
        browser.devtools("Emulation.setEmulatedMedia", features=[])


def calm(browser, name, text):
    path = Path(FOLDER, f"what-if-{name}.scn")
    path.write_text(text, encoding="utf-8")
    return lecture(browser, name, str(path))


def check_screen(browser):
    outside = browser.run("""return [...document
        .querySelectorAll("#lesson-screen > *, #side > *, #actions, .ring-node")]
        .map((one) => [one.id, one.getBoundingClientRect()])
        .filter(([, box]) => box.bottom + scrollY > innerHeight + 1 || box.right > innerWidth || box.left < 0)""")
    check(outside == [], outside)
    smallest = browser.run(SMALLEST_TEXT, "#lesson-screen")
    check(smallest[0] >= 16, smallest)


def click_words(browser, selector, words):
    found = browser.run("return [...document.querySelectorAll(arguments[0])].find((one) => "
                        "one.textContent.includes(arguments[1]) && one.getClientRects().length > 0)", selector, words)
    check(found, f"no {selector} says {words}")
    browser.ask("POST", f"/element/{found[ELEMENT]}/click", {})


def middle_of(browser, selector):
    return browser.run("const one = document.querySelector(arguments[0]); one.scrollIntoView({block: 'nearest'});"
                       "const box = one.getBoundingClientRect();"
                       "return {x: box.x + box.width / 2, y: box.y + box.height / 2}", selector)


def click_middle(browser, selector):
    point = middle_of(browser, selector)
    for kind in "mousePressed", "mouseReleased":
        browser.devtools("Input.dispatchMouseEvent", type=kind, button="left", clickCount=1, **point)


def tap(browser, selector):
    browser.devtools("Input.dispatchTouchEvent", type="touchStart", touchPoints=[middle_of(browser, selector)])
    browser.devtools("Input.dispatchTouchEvent", type="touchEnd", touchPoints=[])


def step_to(browser, words):
    while words not in browser.text("#sentence"):
        check(browser.count("#next:disabled") == 0, f"no step says {words}: {seen(browser, '#steps .step')}")
        browser.click("#next")


def step_to_shared_instant(browser):
    """Returns the sentence of a step whose time is also that of the next one."""
    browser.run("goToStep(0)")
    while browser.run("return lesson.steps[place.step].time !== lesson.steps[place.step + 1].time"):
        browser.click("#next")
    return browser.text("#sentence")


def choose(browser, *names):
    for name in names:
        click_words(browser, ".ring-node", name + ":")


@contextlib.contextmanager
def new_page(browser):
    browser.run("window.isOld = true")
    yield
    wait_until(lambda: browser.run("return window.isOld ? !isAsking : document.readyState === 'complete'"), "it ran")
    check(not browser.run("return window.isOld"), browser.text("#edit-status"))


def act(browser, selector, *names):
    choose(browser, *names)
    if browser.count(selector) == 0:
        browser.click("#more")
    with new_page(browser):
        browser.click(selector)


def seen(browser, selector):
    return browser.run("return [...document.querySelectorAll(arguments[0])]"
                       ".filter((one) => one.getClientRects().length > 0).map((one) => one.textContent)", selector)


def check_says(browser, selector, words):
    check(any(words in text for text in seen(browser, selector)), (words, seen(browser, selector)))


def check_ends(browser, headline):
    if seen(browser, "#show:enabled"):
        browser.click("#show")
    check_says(browser, "#headline", headline)


def test_a_lesson_hides_its_end(browser):
    with lecture(browser, "3pc-end", page="3pc-partition.html"):
        for _ in range(4):
            text = browser.run("return document.title + document.body.innerText")
            check(not any(word in text for word in ("violated", "abort.", "ABORT", "disagree")), text)
            browser.press(RIGHT)
        browser.screenshot("what-if-3pc-partition")
        step_to(browser, "B, C and D have heard nothing for 2 s")
        check(browser.count(".timer.is-over") == 3, "three rims are full")
        check_says(browser, "#caption", "2 s is over at B, C, D")
        check_ends(browser, "The sites disagree: coordinator and A commit; B, C and D abort")
        check_says(browser, "#verdict", "ac-agreement is violated")
        check(len(seen(browser, "#marks .is-harm")) == 1 < len(seen(browser, "#marks span")), "the timeline's marks")


def test_play_tells_what_moves(browser):
    with lecture(browser, "play", page="zookeeper.html"):
        prefer(browser, motion="no-preference")
        first = browser.text("#sentence")
        frames = browser.run(PLAY, 15000)
        moving = next(at for at, (_, _, arrows) in enumerate(frames) if arrows > 0)
        check(all(words != first for _, words, _ in frames[moving:]), f"it still says: {first}")
        check(any("/x" in words for ms, words, _ in frames if ms < 6000), "the first write comes late")
        check(sum("proposes" in words for _, words, _ in frames) >= 5, "the write itself is hurried")
        words = browser.text("#sentence")
        browser.run("pausePlaying()")
        check(browser.text("#sentence") == words, "a pause changes the sentence")


def test_clicks_block_2pc(browser):
    with calm(browser, "2pc", f"atomic-commit 2pc {SITES}\nrun for 2s\n"):
        step_to(browser, "vote yes")
        check(browser.count(".ring-message") == 4, "each vote has its arrow")
        time = browser.run("return player.time")
        choose(browser, "coordinator")
        check(seen(browser, "[id^=do-]") == ["Crash", "Pause", "Isolate"], seen(browser, "[id^=do-]"))
        browser.screenshot("what-if-votes")
        act(browser, "#do-crash")
        check(browser.run("return player.time") == time + 1, "it goes on from that instant")
        check_ends(browser, "A, B, C and D can neither commit nor abort")
        browser.click("#show-scenario")
        act(browser, "#remove-3")
        check_ends(browser, "All sites commit")
        act(browser, "#undo")
        step_to(browser, "blocked")
        act(browser, "#do-restart", "coordinator")
        check_ends(browser, "All sites abort")


def test_clicks_vote_no_and_drop(browser):
    with calm(browser, "drop", f"atomic-commit 2pc {SITES}\nrun for 2s\n"):
        act(browser, "#do-vote-no", "B")
        step_to(browser, "gets a no from B")
        choose(browser, "A")
        check(browser.count("#do-vote-no") == 0, "A has voted")
        act(browser, "#again")
        step_to(browser, "yes from everybody")
        click_words(browser, ".ring-message", "→ A")
        browser.screenshot("what-if-message")
        act(browser, "#do-drop-others")
        check_says(browser, "#sentence", "breaks the connection")
        step_to(browser, "A learns")
        act(browser, "#do-crash", "coordinator", "A")
        check_ends(browser, "B, C and D can neither")
        act(browser, "#again")
        step_to(browser, "yes from everybody")
        act(browser, "#do-crash-drop", "coordinator")
        check_ends(browser, "A, B, C and D can neither")


def test_mouse_and_finger_choose_a_message(browser):
    with calm(browser, "envelope", f"atomic-commit 3pc {SITES}\nrun for 2s\n"):
        for press in click_middle, tap:
            browser.run("goToStep(0)")
            step_to(browser, "prepare to commit")
            message = browser.run("return [...document.querySelectorAll('.ring-message')]"
                                  ".find((one) => one.textContent.includes('→ A')).id")
            press(browser, f"#{message} .packet")
            check(seen(browser, "#chosen") == ["precommit to A"], (press, seen(browser, "#chosen")))


def test_the_cure_takes_the_changes_along(browser):
    with lecture(browser, "cure", page="2pc-blocked.html"):
        act(browser, "#calm")
        step_to(browser, "vote yes")
        act(browser, "#do-crash", "coordinator")
        check_ends(browser, "can neither")
        act(browser, "#other")
        check(browser.text("#title") == "Three-phase commit", browser.text("#title"))
        check_says(browser, "#steps", "coordinator crashes")
        check_ends(browser, "A, B, C and D abort; coordinator is down")


def test_zookeeper_fails_over(browser):
    with lecture(browser, "no-majority", page="zookeeper.html"):
        step_to(browser, "proposes")
        check(seen(browser, "td .is-proposed") == ["/x = 1"], seen(browser, "td"))
        browser.screenshot("what-if-proposal")
        step_to(browser, "reads")
        check(seen(browser, "td .is-committed") == ["/x = 1"] * 3, seen(browser, "td"))
        act(browser, "#do-crash", "server-3")
        step_to(browser, "new leader")
        choose(browser, "client-1")
        browser.screenshot("what-if-client")
        act(browser, "#do-write")
        check_says(browser, "#sentence", "the write is done")
        act(browser, "#do-crash", "server-2")
        step_to(browser, "server-1 loses")
        act(browser, "#do-write", "client-1")
        check_ends(browser, "⚠ Writes stop: 1 of 3 servers is no majority")
        check_says(browser, "#steps", "no quorum was up")


def test_a_follower_shows_what_it_applied_from_its_own_log(browser):
    with lecture(browser, "one-write", "recipes/one-write"):
        step_to(browser, "proposes")
        act(browser, "#crash-leader")
        browser.click("#show")
        check_says(browser, "#stage", 'server-1: follows server-2; x = "1"')
        widths = browser.run("return [overview.clientWidth, overview.viewBox.baseVal.width]")
        check(widths[0] == widths[1], f"the overview is stretched: {widths}")


def test_five_servers_keep_the_faults_of_a_lesson(browser):
    with lecture(browser, "five-and-undo", page="dropped-write.html"):
        step_to(browser, "proposes")
        act(browser, "#do-crash", "server-1")
        changed = browser.run("return lesson.digest")
        act(browser, "#servers [value='5']")
        step_to(browser, "server-5 drops /x = 2")
        act(browser, "#undo")
        check(browser.run("return lesson.digest") == changed, "Undo brings the three servers and the crash back")


def node_says(browser, name):
    return browser.run("""const node = [...document.querySelectorAll(".ring-node")]
        .find((one) => one.textContent.startsWith(arguments[0] + ":"));
        return [...node.querySelectorAll("text")].slice(1).map((one) => one.textContent)""", name)


def test_the_picture_tells_without_the_sentences(browser):
    def check_step(words, labels, **said):
        step_to(browser, words)
        check(set(labels) <= set(seen(browser, ".ring-label")), (words, seen(browser, ".ring-label")))
        for name, lines in said.items():
            check(node_says(browser, name.replace("_", "-")) == lines, node_says(browser, name.replace("_", "-")))

    with lecture(browser, "state", page="recovered-write.html") as server:
        check_step("server-1 votes for itself", ["vote for server-1"], client_2=["connection lost"],
                   server_2=["votes for server-2", "epoch 1, zxid 1.3"])
        check_step("changes its vote", [], server_2=["quorum for server-1", "epoch 1, zxid 1.4"])
        browser.click("#next")
        check(seen(browser, "td .is-proposed") == ["/x = 2"] * 2, seen(browser, "td"))
        check_step("finds the leader", ["DIFF: 1.4 (/x = 2)"])
        check(seen(browser, "td .is-proposed") == ["/x = 2"] * 3, "the log changes in that step")
        browser.visit(server.address + "dropped-write.html", PROJECTOR)
        check_step("server-3 starts again", [], server_3=["starts"])
        check_step("server-3 finds the leader", ["TRUNC: drop after 1.3"])
        check(seen(browser, "td del") == ["/x = 2"], "the log changes in that step")
        browser.visit(server.address + "2pc-blocked.html", PROJECTOR)
        check_step("stalls", [], coordinator=["waits for votes", "disk stalled"])
        step_to(browser, "ask the others")
        check("delayed" not in browser.text("#stage"), "no fault delays anything")
        check_step("are blocked", [], A=["? voted yes", "blocked"])
        browser.visit(server.address + "3pc-partition-cure.html", PROJECTOR)
        check_step("a yes from everybody", ["precommit"])
        check(browser.count(".ring-wall") == 0, "the cut has a step of its own")
        step_to(browser, "The network cuts")
        check(browser.count(".ring-wall") == 2, "the cut is drawn")
        step_to(browser, "C and D get")
        check([browser.count(f".is-{look}") for look in ("precommitted", "preaborted")] == [2, 3], "two looks")
        browser.visit(server.address + "2pc-blocked.html", PROJECTOR)
        step_to(browser, "asks all others")
        click_words(browser, ".ring-message", "→ A")
        act(browser, "#do-delay")
        check(sorted(seen(browser, ".ring-label")) == ["can-commit", "can-commit (delayed)"], "one is delayed")


def test_the_lesson_fits_its_window(browser):
    with lecture(browser, "sizes", page="dropped-write.html") as server:
        heights = []
        for size in (1920, 1080), (1366, 657), PROJECTOR:
            browser.visit(server.address + 'dropped-write.html?what-if={"edits":[{"kind":"servers","number":5}]}', size)
            browser.click("#show")
            check(browser.run("return logPanel.scrollHeight <= logPanel.clientHeight"), f"{size}: a log is hidden")
            heights.append(browser.run("return ringDrawing.querySelector('text').getBoundingClientRect().height"))
        check(heights[0] > 1.4 * heights[2], heights)


def test_enter_writes_the_value(browser):
    with lecture(browser, "enter", page="zookeeper.html"):
        step_to(browser, "reads")
        choose(browser, "client-1")
        browser.click("#value")
        with new_page(browser):
            browser.press("77" + ENTER)
        check_says(browser, "#sentence", "/x = 77")


def test_the_number_of_servers_is_a_choice(browser):
    with lecture(browser, "servers", page="zookeeper.html") as server:
        for count in 4, 3, 5:
            step_to(browser, "reads")
            act(browser, "#do-crash", "server-1")
            act(browser, f"#servers [value='{count}']")
            check(sum("server-" in node for node in seen(browser, ".ring-node")) == count, seen(browser, ".ring-node"))
            check(browser.run("return [player.time, lesson.text.includes('crash')]") == [0, False], "it begins anew")
        step_to(browser, "reads")
        act(browser, "#do-crash", "server-3", "server-4", "server-5")
        act(browser, "#do-write", "client-1")
        check_ends(browser, "2 of 5 servers")
        check_screen(browser)
        browser.screenshot("what-if-five-servers")
        for number in 2, 6, None:
            check(server.edit({"kind": "servers", "number": number}, name="zookeeper.html")[0] == 400, number)
        for page in "2pc-blocked.html", "split-brain.html":
            browser.visit(server.address + page, PROJECTOR)
            check(browser.count("#servers") == 0, f"the ring of {page} has no servers")


def test_a_rollback_is_struck_out(browser):
    with lecture(browser, "rollback", page="stale-read.html"):
        act(browser, "#calm")
        step_to(browser, "reads")
        act(browser, "#do-cut-off", "server-3")
        act(browser, "#do-write", "client-1")
        step_to(browser, "heard nothing from the leader")
        browser.screenshot("what-if-timeout")
        step_to(browser, "no longer hears")
        act(browser, "#do-heal")
        step_to(browser, "server-3 drops /x = 12")
        check(seen(browser, "td del") == ["/x = 12"], seen(browser, "td"))
        check("1.5" in seen(browser, "#lesson-logs th[scope=col]"), seen(browser, "#lesson-logs th"))
        browser.click("#show")
        check(seen(browser, "td del") == ["/x = 12"], "it stays to the end")


def test_clicks_watch_delete_and_move(browser):
    with lecture(browser, "watch", page="zookeeper.html"):
        step_to(browser, "reads")
        act(browser, "#do-watch", "client-2")
        act(browser, "#do-delete", "client-1")
        check_ends(browser, "Every request is answered")
        check_says(browser, "#steps", "The watch of client-2 fires: /x was deleted")
        act(browser, "#do-cut-off", "server-2")
        act(browser, "#do-write", "client-1")
        act(browser, "#do-move-1", "client-1")
        step_to(browser, "server-2 turns client-1 away")


def test_clicks_ask_an_own_protocol(browser):
    with lecture(browser, "raft", "protocols/raft-calm"):
        step_to(browser, "write 1”: ok")
        act(browser, "#do-ask-0", "client-1")
        check_says(browser, "#sentence", "client-1 gets the answer")
        check(browser.count(".timer") >= 4 and browser.count("td .entry-box") > 0, "timers and logs")


def test_a_lock_has_a_queue_and_a_resource(browser):
    with lecture(browser, "fence", page="paused-holder-cure.html"):
        step_to(browser, "is paused")
        browser.click("#slider")
        browser.run("pauseAt(9e6)")
        check(seen(browser, ".is-queue span") == ["client-1", "client-2"], seen(browser, "#boxes"))
        check(any("watches client-1" in card for card in seen(browser, ".ring-node")), seen(browser, ".ring-node"))
        step_to(browser, "refuses")
        check_says(browser, ".is-refusal", "refuses client-1, token 1")
        prefer(browser, "dark")
        browser.screenshot("what-if-refusal")
        check_ends(browser, "✓ A resource that compares tokens refuses the old holder")
        check_says(browser, "#price", "Two clients believe")


def test_the_ring_has_the_clients_of_the_story(browser):
    for page in "herd.html", "herd-cure.html":
        with lecture(browser, page.removesuffix(".html"), page=page):
            told = set()
            while len(told) < 5 and browser.count("#next:disabled") == 0:
                browser.click("#next")
                named = set(re.findall(r"client-\d+", browser.text("#sentence"))[:4])
                seated = {node.split(":")[0] for node in seen(browser, ".ring-node")}
                check(named <= seated, (named, seated))
                told |= named
            check(told, "no step names a client")


def test_a_what_if_is_a_link(browser):
    with lecture(browser, "link", page="zookeeper.html") as server:
        step_to(browser, "reads")
        act(browser, "#do-crash", "server-3")
        step_to(browser, "new leader")
        time = browser.run("return player.time")
        wait_until(lambda: f"#t={time / 1e6:.6f}" in browser.run("return location.hash"), "the instant is kept")
        link = browser.run("return location.href")
        act(browser, "#do-crash", "server-2")
        browser.ask("POST", "/back", {})
        wait_until(lambda: browser.run("return typeof edits !== 'undefined' && edits.length === 1"), "Back undoes")
        browser.visit(server.address + "zookeeper.html", PROJECTOR)
        check(browser.run("return edits.length + player.time") == 0, "the plain address has no changes")
        browser.visit(link, PROJECTOR)
        browser.ask("POST", "/refresh", {})
        check(browser.run("return [edits.length, player.time]") == [1, time], "a reload keeps its faults")


def test_a_reload_keeps_the_step(browser):
    with calm(browser, "step", AT_ONCE):
        words = step_to_shared_instant(browser)
        wait_until(lambda: browser.run("return host.instant()?.time === player.time"), "the instant is kept")
        browser.ask("POST", "/refresh", {})
        check(browser.text("#sentence") == words, (words, browser.text("#sentence")))


def test_typed_markup_stays_text_and_is_saved(browser):
    name, value = "/x</script><img/src=x><!--", '"><img src=x> fuk'
    saved = Path(FOLDER, "what-if.scn")
    saved.unlink(missing_ok=True)
    with calm(browser, "markup", ENSEMBLE + "script client 1: create /x<, create /x</script><img\n"):
        browser.click("#slider")
        choose(browser, "client-1")
        for field, text in ("#path", name), ("#value", value):
            browser.click(field)
            browser.press(text)
        act(browser, "#do-write")
        check_says(browser, "#sentence", f"{name} = {value}")
        check(browser.count("img") == 0, "markup became an element")
        browser.devtools("Browser.setDownloadBehavior", behavior="allow", downloadPath=FOLDER)
        browser.click("#save")
        wait_until(lambda: saved.exists() and saved.stat().st_size > 0, "it is saved")
        digest = json.loads(zksim("run", str(saved), "--format", "json"))["digest"]
        check(digest == browser.run("return lesson.digest"), digest)


def test_keys_choose_nodes_and_messages(browser):
    with calm(browser, "keys", f"atomic-commit 2pc {SITES}\nrun for 10s\n"):
        with new_page(browser):
            browser.press(RIGHT + "n" + TAB * 5 + ENTER + ENTER)
        check_says(browser, "#sentence", "on its way from coordinator")
        with new_page(browser):
            browser.press("u")
        with new_page(browser):
            browser.press("n" + TAB + ENTER + TAB + ENTER)
        check_says(browser, "#sentence", "A crashes")
        check(browser.run("return document.activeElement.id") == "node-1", "the focus is lost")


def test_a_step_can_be_opened(browser):
    with lecture(browser, "opened", page="zookeeper.html"):
        browser.click("#next")
        browser.click("[aria-current] .opener")
        click_words(browser, "#steps li > div button", "vote")
        check_says(browser, "#sentence", "vote")
        check(browser.count(".ring-message") > 0, "its message is in the ring")


def test_a_finger_makes_a_what_if(browser):
    with serving("recipes/one-write") as server:
        browser.visit(server.address + "#t=4.5", PHONE)
        tap(browser, "#node-2")
        wait_until(lambda: browser.run("return actionPanel.getBoundingClientRect().bottom <= innerHeight + 1"),
                   "the actions come into view")
        browser.screenshot("what-if-phone")
        check(browser.run("return document.documentElement.scrollWidth") <= PHONE[0], "it is too wide")
        browser.run("window.isOld = true")
        tap(browser, "#do-crash")
        wait_until(lambda: browser.run("return !window.isOld && document.readyState === 'complete'"), "it ran")
        check_says(browser, "#sentence", "server-3 crashes")
    browser.click("#undo")
    wait_until(lambda: "Nothing has changed" in browser.text("#edit-status"), "it misses the server")
    check(all("ERR_CONNECTION" in error for error in browser.errors()), "another error")


def test_a_slow_run_shows_its_progress(browser):
    with calm(browser, "slow", ENSEMBLE + "workload register rate=10/s\n"):
        browser.run("changeTo([{kind: 'crash', time: 6e11, nodes: ['server 1']}])")  # the run then lasts for a week
        wait_until(lambda: browser.count("#edit-status progress") == 1, "it shows its progress")
    wait_until(lambda: "Nothing has changed" in browser.text("#edit-status"), "it gives up")
    check(all("409" in error or "ERR_" in error for error in browser.errors()), "another error")
