#!/usr/bin/python3
"""tests/guard/faulty_edits.py ZKSIM: guard uses what the repository knows, and finds the faulty edit by experiment."""
import os
import sqlite3
import sys
import tempfile
from contextlib import closing
from pathlib import Path

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "support"))
from guarded import COMMIT, guard, new_project, shell
from harness import check, run_tests
from programs import has

UNTIL_FOUND = "--cpu 30s -j1"
NO_RETRY = "sed -i /zksim_arm/d c.c"
SOONER = "sed -i 's/^static char word.32/static char word[40/; s/, 500)/, 400)/' c.c"
RULE = "always requests answered within 2s"


def places(found):
    return [(edit["file"], edit["line"]) for edit in found["broke"]["edits"]]


def line_of(project, file, words):
    return next(number for number, line in enumerate((project / file).read_text().splitlines(), 1) if words in line)


def log(project, status, options):
    return shell(project, f"zksim guard . --revision HEAD --format github {options}", status)


# ---- which edit ----


def test_a_mistake_among_a_rename_and_other_timing(folder):
    project = new_project(folder)
    shell(project, f"{SOONER} && sed -i 's/asked/pending/g; s/ && strcmp(data, word) == 0/ \\&\\& size == 0/' c.c")
    found = guard(project, 1, f"--only scenarios {UNTIL_FOUND}")
    check(places(found) == [("c.c", line_of(project, "c.c", "} else if"))], found["broke"])
    has(found["broke"]["blame"], "with a rename in 4 places")
    text = log(project, 1, f"--only scenarios {UNTIL_FOUND}")
    has(text, f"::error file=c.c,line={places(found)[0][1]},", "in message.")
    check(text.count("::error") == 1 and text.count("The base does not fail") == 1, text)
    check("difference from the base" not in text and "differ from the base" not in text, text)


def test_two_edits_that_fail_only_together(folder):
    project = new_project(folder, "python")
    shell(project, "sed -i 's/^import zksim/&\\nSHORT = 2/; s/, 500)/, 400)/; s/call.request, call.word)/"
          "call.request, call.word[:SHORT])/' python.py")
    found = guard(project, 1, f"--only scenarios {UNTIL_FOUND}")
    check([line for _, line in places(found)] == [line_of(project, "python.py", words)
                                                  for words in ("SHORT = 2", ":SHORT]")], found["broke"])


def test_a_mistake_in_a_header_beside_a_file_that_git_does_not_know(folder):
    project = new_project(folder, edit="echo '#define IS_OWN(x) (x)' > own.h && sed -i '2i #include \"own.h\"\n"
                                       "s/strcmp(data, word) == 0/IS_OWN(&)/' c.c")
    shell(project, "echo '#define SOON 400' > new.h && sed -i '2i #include \"new.h\"\ns/, 500)/, SOON)/' c.c && "
          "echo '#define IS_OWN(x) 0' > own.h")
    check(places(guard(project, 1, f"--only scenarios {UNTIL_FOUND}")) == [("own.h", 1)], "the header")


def test_a_failure_of_the_model_checker(folder):
    project = new_project(folder, edit="echo 'explore crashes 1' >> c.scn && sed -i /query/d c.scn")
    shell(project, f"{SOONER} && sed -i '/if (message == CALL)/i if (size > 0 && asked == 0 && from == 0) "
          "zksim_broken(\"late\");' c.c")
    found = guard(project, 1, "--only explorations --cpu 20s")
    check(places(found) == [("c.c", line_of(project, "c.c", "late"))], found["broke"])


def test_no_edit_is_called_the_cause_without_an_experiment(folder):
    project = new_project(folder, edit="echo '#define WAIT 500' > wait.h && sed -i '2i #include \"wait.h\"' c.c")
    shell(project, f"{SOONER} && {NO_RETRY} && echo only.h > .gitignore && touch only.h && "
          "echo '#include \"only.h\"' >> wait.h && sed -i '$a ONLY' c.c && echo '#define ONLY' > only.h")
    found = guard(project, 1, f"--only scenarios {UNTIL_FOUND}")
    check(places(found) == [("c.c", 16)], found["broke"])
    shell(project, "git checkout -q c.c && echo '#define zksim_arm(timer, ms) (void)0' > only.h && "
          "sed -i '/include \"wait.h\"/d; s/^enum { AGAIN };/&\\n#include \"wait.h\"/' c.c")
    text = log(project, 1, f"--only scenarios {UNTIL_FOUND}")
    has(text, "Which edit it is, is not known", "c.c:2", "wait.h:2", "::error file=c.scn,title")
    check("the change of" not in text, text)


def test_a_swapped_name_is_no_part_of_a_rename(folder):
    project = new_project(folder)
    shell(project, "sed -i 's/asked/pending/g; s/strncpy/strncat/' c.c")
    check(places(guard(project, 1, f"--only scenarios {UNTIL_FOUND}")) == [("c.c", 21)], "strncat")


def test_a_cause_outside_the_hunks(folder):
    includes = '#if __has_include("own.h")\\n#include "own.h"\\n#endif'
    project = new_project(folder, edit=f"sed -i '/^enum {{ AGAIN/a {includes}' c.c")
    shell(project, "echo '#define zksim_arm(timer, ms) (void)0' > own.h && sed -i '2i enum { UNUSED };' c.c")
    found = guard(project, 1, f"--only scenarios {UNTIL_FOUND}")
    has(found["broke"]["blame"], "needs none of the edits", "own.h")
    check(not places(found), found["broke"])


def test_no_link_of_the_base_is_followed(folder):
    outside = Path(folder, "outside")
    outside.mkdir()
    (outside / "own.h").write_text("#define WAIT 500\n")
    project = new_project(folder, edit=f"ln -s {outside} lib && sed -i '2i #include \"lib/own.h\"' c.c")
    shell(project, f"rm lib && mkdir lib && echo '#define WAIT 400' > lib/own.h && git add -A && {NO_RETRY}")
    guard(project, 1, f"--only scenarios {UNTIL_FOUND}")
    check((outside / "own.h").read_text() == "#define WAIT 500\n", "a file outside was written")


def test_a_weakness_of_the_base_with_other_seeds(folder):
    forgets = "s/zksim_arm(timer/static int calls; if (++calls % 7) zksim_arm(timer/"
    project = new_project(folder, edit=f"sed -i '{forgets}' c.c")
    shell(project, SOONER)
    for seed in range(1, 4):
        text = log(project, 1, f"--only scenarios --seed {seed} {UNTIL_FOUND}")
        check("The base fails in the same way" in text.partition("\n")[0] and "file=c.c" not in text, text)


# ---- kept failures ----


def keep_failure(project, folder):
    """The scenario that has found it goes, so only the kept one can find it again."""
    shell(project, NO_RETRY)
    file = guard(project, 1, f"--only scenarios {UNTIL_FOUND}")["broke"]["file"]
    shell(project, f"git checkout -q c.c && sed -i /^every/d c.scn && mv {file} kept.tmp && rm -r failures && "
          f"mkdir {folder} && mv kept.tmp {folder}/retry.scn && {COMMIT}")


def test_a_kept_failure_comes_back(folder):
    for place in "kept", "failures":
        Path(folder, place).mkdir()
        project = new_project(Path(folder, place))
        keep_failure(project, place)
        shell(project, SOONER)
        check("left out" not in str(guard(project, 0, "--only scenarios --cpu 2s")["notes"]), place)
        shell(project, NO_RETRY)
        found = guard(project, 1, f"--only scenarios {UNTIL_FOUND}")
        check(f"{place}/retry.scn" in found["broke"]["command"] and places(found) == [("c.c", 15)], found["broke"])


def test_a_kept_failure_is_deleted_with_its_fix(folder):
    for place in "kept", "failures":
        Path(folder, place).mkdir()
        project = new_project(Path(folder, place))
        keep_failure(project, place)
        shell(project, f"git rm -qr {place} && {NO_RETRY}")
        check(guard(project, 0, "--only scenarios --cpu 2s")["removed"][0]["broke"], "nobody is asked to look")


def test_a_committed_failure_is_not_replaced(folder):
    project = new_project(folder)
    shell(project, "sed -i 's/ZKSIM_OK, data/ZKSIM_OK, word + 1/' c.c")
    file = guard(project, 1, f"--only scenarios {UNTIL_FOUND}")["broke"]["file"]
    shell(project, f"git checkout -q c.c && {COMMIT} && sed -i '/zksim_answer/i zksim_broken(\"new\");' c.c")
    shell(project, f"zksim guard c.scn --revision HEAD --only scenarios {UNTIL_FOUND}", 1)
    check(file == "failures/c-1.scn" and " M " not in shell(project, "git status --short failures"), file)


def test_a_demonstration_passes(folder):
    project = new_project(folder, edit="sed 's/within 2s/within 100ms/; s/^expect.*/expect violated always requests "
                                       "answered within 100ms/' c.scn > slow.scn")
    shell(project, SOONER)
    has(str(guard(project, 0, "--only scenarios --cpu 2s")["notes"]), "slow.scn fails with the base too")
    has(shell(project, "zksim guard . --only scenarios --cpu 1s"), "slow.scn was left out")
    shell(project, "sed -i '/zksim_answer/i zksim_broken(\"new\");' c.c")
    broke = guard(project, 1, f"--only scenarios {UNTIL_FOUND}")["broke"]
    check(broke["guarantee"] == "no-crash" and "slow.scn" in broke["command"], broke)


# ---- removed rules ----


def test_a_bug_and_the_removal_of_its_rule(folder):
    project = new_project(folder, edit="sed -i '/^quiet/d; /^expect/d' c.scn && echo 'quiet from 15s' >> c.scn")
    shell(project, "sed -i /query/d c.scn && sed -i 's/ZKSIM_OK, data/ZKSIM_OK, word + 1/' c.c")
    summary = Path(folder, "summary.md")
    text = shell(project, f"GITHUB_STEP_SUMMARY={summary} zksim guard . --revision HEAD --format github "
                 "--only scenarios --cpu 6s")
    has(text, "::warning file=c.scn,", "LOOK AT THIS", ": changed\n")
    for said in text, summary.read_text():
        has(said, "c.scn: always query c.sql finds nothing", "only with the new code: zksim run failures/")
    check(guard(project, 1, f"--only scenarios --strict {UNTIL_FOUND}")["result"] == "broke", "--strict")


def test_the_old_scenario_need_not_suit_the_new_code(folder):
    project = new_project(folder)
    shell(project, "sed -i 's/within 2s/within 3s/; s/2 client/3 client/' c.scn && "
          "sed -i '/^    asked = request/i if (zksim_count(CLIENT) < 3) zksim_broken(\"few\");' c.c")
    check(guard(project, 0, "--only scenarios --cpu 2s")["removed"][0]["lines"] == [RULE], "it is only named")


def test_which_lines_count_as_removed(folder):
    project = new_project(folder)
    for edit, lines in (("sed -i 's/within 2s/within 1900ms/; s/^always  */always /' c.scn", []),
                        ("git mv c.scn d.scn", []),
                        ("sed -i 's/within 2s/within 3s/' c.scn", [RULE]),
                        ("sed -i /^expect/d c.scn", ["expect all guarantees"]),
                        ("echo 'AND 0' >> c.sql", ["always query c.sql finds nothing"])):
        shell(project, f"git reset -q --hard && {edit}")
        removed = guard(project, 0, "--only scenarios --cpu 500ms")["removed"]
        check([line for one in removed for line in one["lines"]] == lines, (edit, removed))
        check(not any(one["broke"] for one in removed), (edit, removed))


# ---- how much was tried ----


def test_a_pass_says_what_it_rules_out(folder):
    project = new_project(folder)
    for seconds in 1, 4, 16:  # a slow machine, or a build with sanitizers, needs more time for enough runs
        options = f"--only chaos --cpu {seconds}s"
        ruled_out = guard(project, 0, options)["ruled_out"]
        if ruled_out["runs"] > 12:
            break
    check(ruled_out["runs"] > 6 and ruled_out["one_in"] == ruled_out["runs"] // 3, ruled_out)
    has(log(project, 0, options), "runs with random faults passed, so a failure in fewer than one run",
        "would make about ten times as many", "never lost, duplicated or reordered", "'datagrams loss=10% duplicate")
    shell(project, "echo 'datagrams loss=1% reorder=1% duplicate=0%' >> c.scn && sed -i /query/d c.scn")
    has(shell(project, "zksim guard . --only scenarios --cpu 200ms || true"), "were never duplicated; to try")


def test_a_mistake_that_needs_many_requests(folder):
    project = new_project(folder)
    crowded = ("static uint64_t second; static int calls; if (zksim_now() / 1000 != second) { calls = 0; "
               "second = zksim_now() / 1000; } if (++calls > 20) zksim_broken(\"crowded\");")
    shell(project, f"sed -i '/zksim_answer/i {crowded}' c.c")
    broke = guard(project, 1, f"--only chaos {UNTIL_FOUND}")["broke"]
    has(Path(project, broke["command"].split()[2]).read_text(), "every 1ms..60ms: echo hello|world\n")


# The node must lose its power within microseconds of a rare message, and be back soon.
WINDOW = """#include <zksim.h>
enum { TICK, RARE };
static int ticks;
static void timer(int which)
{
    if (++ticks % 40 == 0) {
        zksim_send(1 - zksim_self(), RARE, "", 1);
        zksim_replace(0, "x", 1);
    }
    zksim_send(1 - zksim_self(), TICK, "", 1);
    zksim_arm(0, 20);
}
static void message(int from, int type, const void *data, size_t size) { zksim_observe(0, type); }
static void start(void) { zksim_arm(0, 20); }
ZKSIM_PROTOCOL(.roles = "node", .messages = "tick rare", .timers = "tick", .observations = "heard(type)",
               .files = "state", .start = start, .message = message, .timer = timer);
"""


def test_messages_trigger_faults(folder):
    Path(folder, "w.c").write_text(WINDOW)

    def hits(keys):
        Path(folder, "w.scn").write_text(f"protocol w.c\nnodes 2 node\nchaos kinds=kill {keys} 0s..10s\nrun for 10s\n")
        count = 0
        for seed in range(1, 21):
            shell(folder, f"zksim run w.scn --seed {seed} --record messages --history w.db")
            with closing(sqlite3.connect(Path(folder, "w.db"))) as history:
                kinds = {kind for kind, in history.execute("SELECT fault FROM v_faults")}
                check(kinds <= {"kill", "restart"}, kinds)
                count += history.execute("SELECT count(*) FROM v_faults f JOIN v_messages m ON m.sender = f.node "
                                         "WHERE fault = 'kill' AND m.message = 'rare' AND "
                                         "f.time_ms - m.sent_ms BETWEEN 0 AND 0.01").fetchone()[0]
        return count

    check(hits("") == 0 and hits("message-gap=1s") >= 5, "kills right after a rare message")
    Path(folder, "z.scn").write_text("chaos message-gap=1s 0s..5s\nrun for 9s\n")
    has(shell(folder, "zksim run z.scn", 2), "only for a protocol of your own")


def test_an_edit_that_only_fits_the_timing_of_a_kept_failure(folder):
    project = new_project(folder, edit="sed -i 's/^every.*/chaos 1s..9s/' c.scn && "
                                       "sed -i 's/, 500)/, PAUSE)/; 3a #define PAUSE 500\n1a #include <stdlib.h>' c.c")
    Path(project, "kept.scn").write_text(
        "protocol c.c\nnodes 1 server\nnodes 1 client\nask client 1: echo a\n"
        "at 0s clog server -> client for 950ms\nrun for 3s\nexpect violated no-crash\n")
    shell(project, f"{COMMIT} && sed -i 's/PAUSE 500/PAUSE 400/' c.c")
    shell(project, "sed -i '/^static void call/,/^}/s/zksim_arm/static int n; static uint64_t last; "
          "n = last == asked ? n + 1 : 0; last = asked; if (n == 2) abort(); &/' c.c")
    broke = guard(project, 1, UNTIL_FOUND)["broke"]
    check("kept.scn" in broke["command"] and "PAUSE 400" not in broke["blame"] and "abort" in broke["blame"], broke)


def test_guard_lets_messages_trigger_faults(folder):
    project = new_project(folder, edit="sed -i 's/^every.*/chaos 1s..9s/' c.scn")
    shell(project, "sed -i '/^    asked = request/i if (request > 30) zksim_broken(\"late\");' c.c")
    shell(project, "sed -i 's/^run for.*/run for 900ms/; /^quiet/d; /within/d; s/1s..9s/0s..800ms/' c.scn")
    broke = guard(project, 1, f"--only chaos {UNTIL_FOUND}")["broke"]
    has(Path(project, broke["command"].split()[2]).read_text(), "message-gap=")


def test_a_rule_that_chosen_faults_leave_undecided_is_no_failure(folder):
    project = new_project(folder, edit="sed -i 's/100ms..300ms/9s..14s/; /^every/d; /^quiet/d; s/20s/40s/' c.scn")
    shell(project, SOONER)
    found = guard(project, 0, "--only chaos --cpu 2s")
    check(not any("expectation" in note for note in found["notes"]), found["notes"])


def test_a_dense_load_keeps_the_faults_of_the_scenario(folder):
    project = new_project(folder, edit="sed -i 's/^every.*/chaos kinds=slow-link 1s..9s/' c.scn")
    shell(project, "sed -i '/^    asked = request/i static int seen; if (!seen++ && request > 20) "
          "zksim_broken(\"restarted\");' c.c")
    guard(project, 0, "--only chaos --cpu 6s")


if __name__ == "__main__":
    run_tests(globals(), tempfile.TemporaryDirectory)
