"""A page can be used without a mouse, without telling colours apart, on a phone and on paper."""
import base64

import cases
from chromium import DESKTOP, DOWN, ENTER, PHONE, TAB
from harness import check, wait_until

CONTROLS = """
window.controls = [...document.querySelectorAll("a[href], button, input, select, summary, [tabindex='0']")]
    .filter((control) => control.checkVisibility() && !control.disabled);
return controls.length;
"""
FOCUS = """
const control = document.activeElement, box = control.getBoundingClientRect(), style = getComputedStyle(control);
const bar = document.getElementById("time"), under = bar?.getBoundingClientRect();
const isCovered = bar && !bar.contains(control) && box.top >= under.top && box.bottom <= under.bottom;
return {index: controls.indexOf(control), html: control.outerHTML.slice(0, 100),
        isSeen: box.bottom > 0 && box.top < innerHeight && !isCovered && style.outlineStyle !== "none" && parseFloat(style.outlineWidth) >= 2,
        name: control.getAttribute("aria-label") ?? (control.closest("label") ?? control).textContent.trim()};
"""
# What invites a click must lie within something that takes the focus.
ONLY_FOR_MICE = """
return [...document.querySelectorAll("body *")].filter((found) => getComputedStyle(found).cursor === "pointer"
    && !found.closest("a[href], button, input, select, summary, label, [tabindex='0']")).map((found) => found.outerHTML.slice(0, 100));
"""
COLOUR = """
const sample = document.body.appendChild(document.createElement("p"));
sample.style.color = `var(--${arguments[0]})`;
return getComputedStyle(sample).color.match(/\\d+/g).map(Number);
"""
# The width of a life line, and the strokes that fill or surround it.
LIFE_WITHOUT_COLOUR = """
const sample = document.querySelector(".heads").appendChild(shape("rect", {class: `life ${arguments[0]}`})), style = getComputedStyle(sample);
const pattern = /#[a-z-]+/.exec(style.fill);
return [widthOfLife(arguments[0]), pattern && document.querySelector(pattern[0] + " path").getAttribute("d"), style.strokeDasharray].join();
"""


def test_tab_reaches_every_control(browser):
    for path, size in ((cases.under_chaos("elect-older-zxid", 2), DESKTOP), (cases.under_chaos("elect-older-zxid", 2), PHONE), (cases.figure_8(), DESKTOP),
                       (cases.jepsen(), PHONE)):
        browser.open(path, size)
        count, reached = browser.run(CONTROLS), []
        check(count > 0, f"{path} has no controls")
        for _ in range(count):
            browser.press(TAB)
            focus = browser.run(FOCUS)
            check(focus["isSeen"] and focus["name"], f"{path} at {size}: the focus is hidden, or on something without a name: {focus}")
            reached.append(focus["index"])
        check(reached == list(range(count)), f"{path} at {size}: of {count} controls, Tab reached {reached}")
        check(browser.run(ONLY_FOR_MICE) == [], f"{path}: {browser.run(ONLY_FOR_MICE)[:3]}")


def test_keys_work_the_controls(browser):
    browser.open(cases.three_phase_commit())
    browser.focus("a[href='#t=2.034542']")
    browser.press(ENTER)
    wait_until(lambda: browser.text(".clock") == "2.034542 s", "the link moves the cursor")  # hashchange comes later
    check(browser.run("return document.activeElement.id") == "live", "a link moves the focus")
    browser.focus(".overview")
    browser.press(DOWN)
    check(browser.text(".clock") > "2.034542 s", "an arrow key steps in the overview")
    browser.focus("#time button:last-child")
    browser.press(" ")
    check(browser.text(".clock") == "3.032409 s", "the space bar presses a button")
    folded = browser.run("return view.items.length")
    browser.focus("#showsAllMessages")
    browser.press(" ")
    check(browser.run("return view.items.length") > folded, "the space bar ticks a box")


def test_phone_shows_the_nodes_that_matter(browser):
    """Of many clients, the two that the violation names have a lane, and the diagram does not scroll sideways."""
    browser.open(cases.under_chaos("notify-after-reply", 1), PHONE)
    names = browser.run("return [...document.querySelectorAll('.heads .name')].map((name) => name.textContent)")
    check({"client-6", "client-7"} <= set(names), f"the lanes are {names}")
    check(browser.run("return diagram.scrollWidth <= diagram.clientWidth"), "the diagram scrolls sideways")
    browser.click("#showsAllNodes")
    check(browser.count(".heads .name") == browser.run("return nodes.length") > len(names), "the others are one click away")


def test_life_lines_differ_without_colour(browser):
    browser.open(cases.three_phase_commit())
    looks = "usual follows leads holds uncertain prepared committed aborted paused down".split()
    drawn = {look: browser.run(LIFE_WITHOUT_COLOUR, look) for look in looks}
    check(len(set(drawn.values())) == len(looks), f"some look alike: {drawn}")
    stripes = browser.run("return [...document.querySelectorAll('svg.wide path[stroke=white]')].map((path) => path.getAttribute('stroke-dasharray'))")
    check(len(set(stripes)) == 4, f"the first picture shows four states of sites, with the stripes {set(stripes)}")


def luminance(colour):
    red, green, blue = (part / 12.92 if part <= 0.04045 else ((part + 0.055) / 1.055) ** 2.4 for part in (byte / 255 for byte in colour))
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue


def test_contrast(browser):
    """Each colour of text has WCAG's ratio of 4.5 against each background that it stands on, in light and in dark."""
    pairs = [(text, ground) for text in ("ink", "quiet", "bad", "accent") for ground in ("paper", "panel", "mark", "bad-paper")]
    pairs += [(tone, ground) for tone in ("accent", "good", "wait", "bad") for ground in (f"{tone}-paper", "paper", "page")]
    pairs += [(tone, "paper") for tone in ("decide", "synchronise")] + [("quiet", "page"), ("ink", "accent-paper")]
    pairs += [("ink", f"tint-{number}") for number in range(6)]
    papers = []
    for scheme in "dark", "light":
        browser.devtools("Emulation.setEmulatedMedia", features=[{"name": "prefers-color-scheme", "value": scheme}])
        browser.open(cases.three_phase_commit())
        browser.screenshot(scheme)
        outlines = browser.run("return [...document.querySelectorAll('svg.wide text')].map((text) => getComputedStyle(text).stroke)")
        ground, ink = browser.run("return ['rect', '.note'].map((one) => "
                                  "getComputedStyle(document.querySelector('svg.wide ' + one)).fill)")
        wanted = ["rgb({}, {}, {})".format(*browser.run(COLOUR, name)) for name in ("paper", "ink")]
        check(set(outlines) == {"none", ground} and [ground, ink] == wanted,
              f"{scheme}: the first picture has {ink} on {ground}, with the outlines {set(outlines)}")
        levels = {name: luminance(browser.run(COLOUR, name)) for name in {name for pair in pairs for name in pair}}
        papers.append(levels["paper"])
        browser.devtools("Emulation.setEmulatedMedia", features=[])
        for pair in pairs:
            dark, light = sorted(levels[name] + 0.05 for name in pair)
            check(light / dark >= 4.5, f"{scheme}: {pair} have a contrast of {light / dark:.1f}")
    check(papers[0] < papers[1], "the dark page is not darker")


def test_print(browser):
    path = cases.under_chaos("elect-older-zxid", 2)
    browser.open(path)
    pdf = base64.b64decode(browser.ask("POST", "/print", {}))
    with open(path.replace(".html", ".pdf"), "wb") as file:
        file.write(pdf)
    sheets = pdf.count(b"/Type /Page\n")
    check(1 < sheets < 8, f"it takes {sheets} sheets")
