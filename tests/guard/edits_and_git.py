#!/usr/bin/python3
"""tests/guard/edits_and_git.py ZKSIM: guard reads a change rightly, however it is written and however git is set up."""
import os
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "support"))
from guarded import COMMIT, UNTIL_FOUND, new_project, shell
from harness import SCRATCH, check, run_tests
from programs import has

GUARD = f"zksim guard . --revision HEAD -j1 {UNTIL_FOUND}"
TWO_EDITS = r"sed -i '/zksim_arm/d; s/word\[32\]/word[40]/' *.c"
ONLY_GUARDS_FAULTS = "sed -i /^every/d c.scn"
PAIR = """import zksim

leads = zksim.observation("leads")


class Node(zksim.Node):
    def start(self):
        zksim.send_all(Node, {"type": "note", "word": 55})

    def lead(self):
        if zksim.number() == 1:
            leads()

    def on_note(self, sender, message):
        if message["word"] == 55:
            self.lead()
"""
TICKS = """import sys

sys.stdin.readline()
print('{"zksim": 1, "roles": ["node"], "observations": ["starts"]}', flush=True)
for _ in sys.stdin:
    print('{"observe": "starts"}\\n{"done": true}', flush=True)
"""


def project_with(edit=":"):
    return new_project(tempfile.mkdtemp(dir=SCRATCH.name), edit=edit)


def test_a_line_that_looks_like_a_comment():
    project = project_with(r"sed -i 's/zksim_arm(timer, 500);/zksim_arm(timer, 100\n        * 5\n        + 0);/' c.c")
    shell(project, r"sed -i 's/\* 5$/* 500/; s/word\[32\]/word[40]/' c.c")
    has(shell(project, GUARD, 1), "With only 1 of the 2 edits applied", "+ * 500")


def test_two_harmless_edits_that_work_only_together():
    project = Path(tempfile.mkdtemp(dir=SCRATCH.name))
    (project / "pair.py").write_text(PAIR)
    (project / "pair.scn").write_text("protocol pair.py\nnodes 3 node\nrun for 1s\nalways at most 1 leads\n")
    shell(project, f"git init -q && {COMMIT}")
    (project / "pair.py").write_text(PAIR.replace("55", "77").replace("== 1:", ">= 1:"))
    has(shell(project, GUARD, 1), "With only 1 of the 3 edits applied", "+ if zksim.number() >= 1:")


def test_variables_of_git_change_no_hunk():
    project = project_with()
    shell(project, TWO_EDITS)
    text = shell(project, f"GIT_DIFF_OPTS=-u30 GIT_LITERAL_PATHSPECS=1 {GUARD}", 1)
    has(text, "With only 1 of the 2 edits applied", "- zksim_arm(timer, 500);")


def test_a_hook_in_a_linked_worktree():
    project = project_with(f"{ONLY_GUARDS_FAULTS} && mkdir inner && mv c.* inner")
    hook = project / ".git/hooks/pre-commit"
    hook.write_text(f"#!/bin/sh\ncd inner && {GUARD}\n")
    hook.chmod(0o755)
    shell(project, "git worktree add -q ../linked -b side && sed -i /zksim_arm/d ../linked/inner/c.c")
    has(shell(project.parent / "linked", COMMIT, 1), "- zksim_arm(timer, 500);")


def test_a_renamed_protocol():
    for move in ("git mv", "mv"):
        project = project_with(ONLY_GUARDS_FAULTS)
        shell(project, f"{move} c.c echo.c && sed -i 's/c\\.c/echo.c/' c.scn")
        has(shell(project, "zksim guard . --revision HEAD --only compare --cpu 1s"), "same")
        shell(project, TWO_EDITS)
        text = shell(project, GUARD, 1)
        has(text, "The base does not fail in this way", "With only 1 of the 2 edits applied", "echo.c:15")
        check("lacks its protocol" not in text, text)


def test_a_renamed_folder_of_a_command():
    project = Path(tempfile.mkdtemp(dir=SCRATCH.name))
    (project / "old").mkdir()
    (project / "old/node.py").write_text(TICKS, encoding="utf-8")
    (project / "a.scn").write_text("protocol exec in old python3 node.py\nnodes 2 node\nrun for 1s\n", encoding="utf-8")
    shell(project, f"git init -q && {COMMIT} && git mv old new && sed -i s/old/new/ a.scn")
    text = shell(project, "zksim guard . --revision HEAD --only compare --cpu 1s")
    check("same" in text and "lacks its protocol" not in text, text)


def test_bounds_are_compared_by_their_values():
    project = project_with("echo 'expect latency-p99 <= 3s' >> c.scn")
    for bound, is_looser in (("< 2900ms", False), ("< 3000ms", False), ("<= 3001ms", True), ("> 1ns", True)):
        shell(project, f"git checkout -q c.scn && sed -i 's/<= 3s/{bound}/' c.scn")
        text = shell(project, "zksim guard . --revision HEAD --only scenarios --cpu 1ms | cat")
        check(("removes or loosens" in text) == is_looser, (bound, text))


run_tests(globals())
