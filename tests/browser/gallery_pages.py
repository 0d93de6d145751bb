"""The gallery: a reader walks through it by its links, on a desktop and on a phone."""
import os

from chromium import DESKTOP, FOLDER, PHONE
from harness import check, zksim

BOXES = """return [...document.querySelectorAll(arguments[0])].map((one) => one.getBoundingClientRect())
    .filter((box) => box.height > 0).map((box) => [box.right, box.bottom])"""


def check_page(browser, size, verdict):
    name = browser.run("return location.pathname.split('/').pop().replace('.html', '')")
    browser.screenshot(f"gallery-{name}-{size[0]}")
    check(browser.text(".subject b").endswith(verdict), f"{name}: {browser.text('.subject b')}")
    for selector in "h1", "figure.slide", "#repeat":
        boxes = browser.run(BOXES, selector)
        check(len(boxes) == 1 and boxes[0][0] <= size[0] and boxes[0][1] <= size[1], f"{name} at {size}: {selector} ends at {boxes}")


def test_gallery(browser):
    site = os.path.join(FOLDER, "gallery")
    zksim("report", "--gallery", site)
    for size in DESKTOP, PHONE:
        browser.open(os.path.join(site, "index.html"), size)
        browser.screenshot(f"gallery-index-{size[0]}")
        pairs, pictures = browser.count("section"), browser.run(BOXES, "svg")
        check(len(pictures) == 2 * pairs > 0 and max(right for right, _ in pictures) <= size[0], f"{size}: the pictures end at {pictures}")
        browser.click("h3 a")
        for pair in range(pairs):
            check_page(browser, size, " is violated")
            browser.click("nav a:nth-child(2)")
            check_page(browser, size, " holds")
            browser.click("nav a:nth-child(3)" if pair + 1 < pairs else "nav a")
        check(browser.count("section") == pairs, "the last page leads back to the index")
