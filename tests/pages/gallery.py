#!/usr/bin/python3
"""tests/pages/gallery.py ZKSIM: `report --gallery`, from a copy that is laid out as an installed one."""
import configparser
import html
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import unittest.mock
from pathlib import Path

sys.path.append(os.path.join(os.path.dirname(__file__), "../support"))
from harness import IS_SLOW, TOP, ZKSIM, check, run_tests

LIST = Path(TOP, "scenarios/gallery.ini").read_text(encoding="utf-8")
FIRST_PAIR = LIST[LIST.index("[2pc-blocked]"):LIST.index("[3pc-partition]")]
SECTIONS = configparser.ConfigParser(interpolation=None)
SECTIONS.read_string(LIST)


def installed(folder, *arguments, listed=LIST, status=0):
    """Runs the copy with that list, and returns all that it prints."""
    library = Path(folder, "prefix/share/zksim/scenarios")
    if not library.exists():
        shutil.copytree(Path(TOP, "scenarios"), library, ignore=shutil.ignore_patterns("labs", "explore", "bugs", "programs"))
        Path(folder, "prefix/bin").mkdir()
        shutil.copy(ZKSIM, Path(folder, "prefix/bin/zksim"))
    (library / "gallery.ini").write_text(listed, encoding="utf-8")
    done = subprocess.run([Path(folder, "prefix/bin/zksim"), *arguments], cwd=folder, capture_output=True, text=True, check=False)
    check(done.returncode == status, f"{arguments}: {done.returncode} {done.stderr}")
    return done.stdout + done.stderr


def pages(folder, name):
    return {path.name: path.read_text(encoding="utf-8") for path in Path(folder, name).iterdir()}


def data_of(page):
    return json.loads(re.search(r'id="data">(.*?)</script>', page, re.DOTALL)[1])


def links_of(page):
    return re.findall(r'(?:href|src)="([^"]*)"', page.split("<script")[0])


def test_pages(folder):
    installed(folder, "report", "--gallery", "new/site")
    site = pages(folder, "new/site")
    check(len(site) == 22 and set(site) == {f"{name}.html" for name in ("index", *SECTIONS.sections())}, sorted(site))
    for name, page in site.items():
        check(folder not in page and TOP not in page and len(page.encode()) < 1000000, f"{name} names a path, or is too long")
        for link in links_of(page):
            file, _, anchor = link.partition("#")
            check(anchor.startswith("t=") or (file or name) in site and (not anchor or f'id="{anchor}"' in site[file or name]), f"{name}: {link}")
    check(site["index.html"].count("<svg") == 21 and "<script" not in site["index.html"], "a picture for each page")
    check(data_of(site["2pc-blocked.html"])["opens"] < 5000000, "it opens where the sites block, not where the run ends")
    check(not re.search(r"\(group 0\)|register 0", site["index.html"]), "a number that tells nothing")
    check("token 4, and refuses" in site["index.html"] and "token 0x" not in site["index.html"], "fencing")
    for name in (name for name in SECTIONS.sections() if f"{name}-cure" in SECTIONS):
        failure, cure = site[f"{name}.html"], site[f"{name}-cure.html"]
        check({f"{name}.html", f"{name}-cure.html"} <= set(links_of(site["index.html"])), f"the index links to {name}")
        check({f"index.html#{name}", f"{name}-cure.html"} <= set(links_of(failure)), links_of(failure))
        check({f"index.html#{name}", f"{name}.html"} <= set(links_of(cure)), links_of(cure))
        check(f"<b>{SECTIONS[name + '-cure']['guarantee']} holds</b>" in cure, f"{name}: what holds")
        check(data_of(cure)["opens"] == data_of(failure)["opens"] > 0, f"{name}: both open at the violation")
        marks = [bool(re.search(r'<g [^>]*class="[^"]*harm', page)) for page in (failure, cure)]
        check(marks == [True, False] and cure.count(" data-t=") >= 8, f"{name}: only the failure's picture marks a violation")
        moment = rf'data-t="{data_of(failure)["opens"] / 1e6:.6f}">((?!</g>).)*went wrong'
        check(len(re.findall(moment, cure, re.DOTALL)) == 2, f"{name}: both pictures of the cure show that moment")


def test_commands(folder):
    """What a page prints works in any folder, and gives the verdict that the list names."""
    site = pages(folder, "new/site")
    for name in SECTIONS.sections() if IS_SLOW else ("2pc-blocked", "lost-write-cure"):
        command = shlex.split(html.unescape(re.search(r'id="repeat"[^>]*>([^<]*)', site[f"{name}.html"])[1]))
        result = json.loads(installed(folder, *command[1:], "--format", "json"))
        verdict = next(one["verdict"] for one in result["verdicts"] + result.get("rules", [])
                       if (one.get("rule") or one["guarantee"]) == SECTIONS[name]["guarantee"])
        check(verdict == ("holds" if "shows" in SECTIONS[name] else "violated"), f"{command}: {verdict}")


def test_without_compiler(folder):
    listed = FIRST_PAIR + LIST[LIST.index("[slow-clock]"):LIST.index("[herd]")]
    with unittest.mock.patch.dict(os.environ, CC="no-such-compiler"):
        said = installed(folder, "report", "--gallery", "bare", listed=listed)
    check(len(pages(folder, "bare")) == 5, said)


def test_again(folder):
    """Other files stay, and a scenario of the same name in the current folder is not used."""
    listed = LIST if IS_SLOW else FIRST_PAIR
    installed(folder, "report", "--gallery", "again", listed=listed)
    Path(folder, "again/notes.txt").write_text("mine", encoding="utf-8")
    before = pages(folder, "again")
    Path(folder, "again/index.html").write_text("", encoding="utf-8")
    Path(folder, "2pc-coordinator-crash.scn").write_text("run for 1s\n", encoding="utf-8")
    installed(folder, "report", "--gallery", "again", listed=listed)
    check(pages(folder, "again") == before, "the same bytes")


def test_foreign_files(folder):
    Path(folder, "course").mkdir()
    Path(folder, "course/index.html").write_text("<h1>My course</h1>", encoding="utf-8")
    check("will not overwrite 'course/index.html'" in installed(folder, "report", "--gallery", "course", status=2), "a foreign index")
    check(pages(folder, "course") == {"index.html": "<h1>My course</h1>"}, "nothing is written")
    check("name a folder" in installed(folder, "report", "--gallery", "course/index.html", status=2), "a file is no folder")
    check("takes no FILE" in installed(folder, "report", "--gallery", "course", "h.db", status=2), "a history too")


def test_bad_lists(folder):
    cure_line = "guarantee = ac-non-blocking\nshows"
    for old, new, status, words in (
            ("= 2pc-coordinator-crash", "= 2pc-coordinator-recovers", 1, "[2pc-blocked]: ac-non-blocking is not violated"),
            ("= 3pc-coordinator-stalls", "= 2pc-coordinator-crash", 1, "[2pc-blocked-cure]: ac-non-blocking was not shown to hold"),
            (cure_line, "guarantee = one-master\nshows", 1, "one-master was not shown to hold"),
            ("shows = voted", "shows = decided", 1, "'decided by coordinator', which did not happen"),
            ("= 3pc-coordinator-stalls", "= nowhere", 2, "nowhere.scn"),
            ("shows =", "form = 1s\nshows =", 2, "unknown key 'form'"),
            ("shows =", "from = soon\nshows =", 2, "not 'soon'"),
            ("title = Three", "# ", 2, "the key 'title'"),
            ("[2pc-blocked-cure]", "[other]", 2, "must be '2pc-blocked-cure'"),
            ("[2pc-blocked", "[../up", 2, "only small letters")):
        said = installed(folder, "report", "--gallery", "bad", listed=FIRST_PAIR.replace(old, new), status=status)
        check(words in said and said.count("\n") == 1 and not list(Path(folder).glob("bad/*")), said)


def test_text_stays_text(folder):
    installed(folder, "report", "--gallery", "text", listed=FIRST_PAIR.replace("title = ", "title = <blink>").replace("text = ", "text = <blink>"))
    for name, page in pages(folder, "text").items():
        check("<blink>" not in page and "&lt;blink&gt;" in page, name)


run_tests(globals())
