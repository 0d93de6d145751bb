"""The first screen of nine failures, on a laptop and on a phone.  Each test leaves two screenshots, such as lab-7-390.png."""
import re
from pathlib import Path

import cases
from chromium import DESKTOP, PHONE, write
from harness import check

SMALLEST_TEXT = 10.5  # pixels, as drawn

# For each element that is displayed: its words, whether all of it is in the viewport, and the size of its smallest text.
LOOK_AT = """
const size = (text) => parseFloat(getComputedStyle(text.parentElement).fontSize) * (text.parentElement.getScreenCTM?.().a ?? 1);
return [...document.querySelectorAll(arguments[0])].filter((found) => found.getClientRects().length > 0).map((found) => {
    const walker = document.createTreeWalker(found, NodeFilter.SHOW_TEXT), texts = [];
    while (walker.nextNode()) {
        if (walker.currentNode.data.trim() !== "" && walker.currentNode.parentElement.getClientRects().length > 0) texts.push(walker.currentNode);
    }
    const box = found.getBoundingClientRect(), frame = (found.closest("svg") ?? found).getBoundingClientRect();
    return {words: texts.map((text) => text.data.trim()).join(" "), size: Math.min(99, ...texts.map(size)), top: box.top,
            fits: box.top >= 0 && box.bottom <= innerHeight && box.left >= Math.max(frame.left - 1, 0) && box.right <= Math.min(frame.right + 1, innerWidth)};
});
"""


def seen(browser, selector, where):
    """The words of what the selector finds, all of which must be legible without scrolling."""
    found = browser.run(LOOK_AT, selector)
    check(found, f"{where}: there is no {selector}")
    for one in found:
        check(one["fits"] and one["size"] >= SMALLEST_TEXT, f"{where}: {selector} is cut off or too small: {one}")
    return "\n".join(one["words"] for one in found)


def check_first_screen(browser, path, sentence, cause, harm):
    """The last three are regular expressions, for the words of the sentence and of the marked events."""
    for size in DESKTOP, PHONE:
        where = f"{Path(path).name} at {size}"
        browser.open(path, size)
        browser.screenshot(f"{Path(path).stem}-{size[0]}")
        check(browser.run("return [innerWidth, innerHeight, scrollY]") == [*size, 0], f"{where}: the viewport is another")
        check(browser.run("return document.documentElement.scrollWidth") <= size[0], f"{where}: the page scrolls sideways")
        for selector, wanted in (("h1", sentence), ("figure.slide", ""), ("figure.slide .cause", cause), ("figure.slide .harm", harm), ("#repeat", "^zksim ")):
            if wanted is None:
                check(browser.count(selector) == 0, f"{where}: {selector} is a guess")
                continue
            words = seen(browser, selector, where)
            check(re.search(wanted, words, re.S), f"{where}: {selector} lacks '{wanted}':\n{words}")
        if browser.count("#causes") > 0 and "Cause:" in browser.text("#causes"):
            seen(browser, "#causes .first", where)
        tops = [browser.run(LOOK_AT, selector)[0]["top"] for selector in ("h1", "figure.slide", "#repeat")]
        check(tops == sorted(tops), f"{where}: the sentence, the picture and the command are at {tops}")
        if size == DESKTOP and browser.count("#first figure.harm, #causes") > 0:
            seen(browser, "#first figure.harm, #causes > p, #repeat-small", where)


def test_first_3pc(browser):
    check_first_screen(browser, cases.three_phase_commit(), "different decisions", r"partition coordinator A \| B C D", "decided to abort")


def test_first_split_brain(browser):
    check_first_screen(browser, cases.split_brain(), "Two clients believed they were the leader", r"partition client.1 \| client.2",
                       "believes it is the leader, token 0x2")


def test_first_stale_read(browser):
    check_first_screen(browser, cases.stale_read(), "outdated value", r"partition server-3 \|", "has read version")


def test_first_cause_is_no_setting(browser):
    browser.open(write("stale-causes", "recipes/stale-read", "--diagnosis", "complete"), PHONE)
    check(browser.text("#causes .first").startswith("Cause: partition"), browser.text("#causes"))


def test_first_elect_older_zxid(browser):
    check_first_screen(browser, cases.under_chaos("elect-older-zxid", 2), "lacks a write", "crash.*wrong step", "is the established leader")


def test_first_commit_without_quorum(browser):
    check_first_screen(browser, cases.under_chaos("commit-without-quorum", 1), "The write 0x2.* do not allow", "wrong step.*(?i:commit)", "violation")


def test_first_skip_epoch_check(browser):
    check_first_screen(browser, cases.under_chaos("skip-epoch-check", 1), "The write 0x3.* do not allow", "cause.*wrong step", "violation")


def test_first_figure_8(browser):
    """A schedule has no experiments."""
    check_first_screen(browser, cases.figure_8(), "index=1 term=1.*index=1 term=2", None, "applied index=1 term=2")


def test_first_lab_7(browser):
    check_first_screen(browser, cases.lab_7(), r"index=(\d+) term=1.*index=\1 term=[2-9]", "kill server", "committed index=.* term=[2-9]")


def test_first_jepsen(browser):
    check_first_screen(browser, cases.jepsen(), "not linearizable", ":read returned 2", ":read returned 1")
    check(":write 2" in seen(browser, "figure.slide", "jepsen"), "the picture lacks the write whose value was read")
