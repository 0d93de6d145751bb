#!/usr/bin/env bash
# tests/labs/lab_judging.sh ZKSIM: how `zksim lab check` reads a lab and judges its tests, and the query rule.
# The labs are synthetic.  One protocol serves all cases, and its setting `trick` chooses what it does.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 1
zksim=$(realpath "$1")
source tests/support/expect.sh
cd "$scratch" || exit 1
mkdir -p copy/start work

cat > copy/start/box.c << 'END'
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <zksim.h>
#ifdef NDEBUG
#error options of the environment reach the compiler
#endif
enum { HONEST, REFUSES, FLOODS, EXITS, ACCUSES_ITSELF, FORGETS, CHATTERS, PRINTS };
static char value[32];
static void start(void)
{
    if (zksim_setting(0) == FLOODS) zksim_arm(0, 0);
    if (zksim_setting(0) == CHATTERS) zksim_send(1 - zksim_self(), 0, "", 0);
    for (int i = 0; zksim_setting(0) == PRINTS && i < 200; i++) printf("line %d\n", i);
}
static void timer(int which) { zksim_arm(which, 0); }
static void message(int from, int kind, const void *data, size_t size)
{
    zksim_send(from, kind, data, size);
    zksim_send(from, kind, data, size);
}
static void request(uint64_t id, int operation, char **arguments)
{
    printf("a line of the student\n");
    if (zksim_setting(0) == EXITS && value[0] != 0) exit(0);
    if (zksim_setting(0) == REFUSES) {
        zksim_answer(id, ZKSIM_FAILED, "");
        return;
    }
    if (operation == 0 && (zksim_setting(0) != FORGETS || value[0] == 0)) snprintf(value, sizeof value, "%s", arguments[0]);
    zksim_observe(0, 1);
    zksim_answer(id, ZKSIM_OK, operation == 0 ? "" : value);
}
static void invariant(void)
{
    if (zksim_setting(0) == ACCUSES_ITSELF) zksim_broken("I say so");
}
ZKSIM_PROTOCOL(.roles = "box", .messages = "ping", .timers = "tick", .operations = "write read", .observations = "works(one)",
               .settings = "trick=0", .start = start, .timer = timer, .message = message, .request = request, .invariant = invariant);
END
echo 'Complete box.c.' > copy/README.md
printf '## One\nThe hint of the copy.\n' > copy/hints.md

scenario() { # FILE TRICK LINE...
    local file=$1 trick=$2
    shift 2
    printf '%s\n' 'protocol box.c' 'nodes 2 box' "set trick $trick" 'ask box-1 every 50ms: write $$, read' 'run for 1s' "$@" > "$file"
}
scenario copy/calm.scn 0 'always linearizable register' 'always query values.sql finds nothing'
scenario copy/unhit.scn 0 'when box-1 sends ping kill box-1'
scenario copy/partly.scn 0 'at 10ms kill box-2' 'every choose 400ms|1h pause any 2 boxs for 1ms'
scenario copy/idle.scn 1 'always at most 1 works'
scenario copy/if-any.scn 1 'always at most 1 works if any'
scenario copy/unseen.scn 1 'sometimes works'
scenario copy/unobserved.scn 1 'expect observed works'
scenario copy/floods.scn 2
scenario copy/chatters.scn 6
scenario copy/prints.scn 7
scenario copy/exits.scn 3 'always requests answered within 100ms'
scenario copy/forgets.scn 5 'always query stale.sql finds nothing' 'at 10ms pause box-2 for 1ms'
scenario copy/unknown.scn 0 'always query fails.sql finds nothing' 'expect no-crash'
scenario copy/hides.scn 0 'at 500ms pause all for 1ms'
scenario copy/start/accuses.scn 4 'expect violated rules'
scenario copy/start/stricter.scn 5 'always linearizable register' 'expect violated rules'
scenario copy/stricter.scn 5 'always linearizable register' 'always query unpaused.sql finds nothing' \
    'expect violated always linearizable register' 'expect always query unpaused.sql finds nothing'
scenario copy/start/changed.scn 0 'expect violated rules'
printf '%s\n' 'protocol box.c' 'nodes 2 box' 'set trick 1' 'ask box-1: write 1' 'always at most 1 works' 'run for 1s' 'explore crashes 0' \
    'explore timeouts 0' > copy/orders.scn
cat > copy/values.sql << 'END'
-- Values are unique, fit an int, and do not simply count.
SELECT 'A value is out of range.' FROM operations WHERE opcode = 1000 AND CAST(path AS INT) NOT BETWEEN 1 << 30 AND (1 << 31) - 1;
SELECT 'A value comes twice.' FROM operations WHERE opcode = 1000 GROUP BY path HAVING count(*) > 1;
SELECT 'Values are close.' FROM operations a, operations b WHERE a.opcode = 1000 AND a.id < b.id AND abs(a.path - b.path) < 50;
END
cat > copy/stale.sql << 'END'
SELECT 'A read missed a write.', w.invoked_seq, r.returned_seq FROM operations w JOIN operations r ON r.id = w.id + 1
WHERE w.opcode = 1000 AND r.opcode = 1001 AND r.result_data <> w.path
END
echo "SELECT 'x' FROM nodes WHERE json('{' || name)" > copy/fails.sql
echo "SELECT 'Somebody was paused.', seq FROM v_faults WHERE fault = 'pause'" > copy/unpaused.sql

add_test() { printf '[%s]\ntitle=Test %s\npoints=1\n' "$1" "$1"; shift; printf '%s\n' "$@"; }
{
    printf '\xef\xbb\xbf# a comment\n[lab]  \ntitle = Bug #3   # why\nminutes=1 ; so short\nfile=box.c\t\nmistaken=False\xc2\xa0\n'
    add_test calm 'scenarios=calm.scn  unhit.scn:4..5 partly.scn:1..8 ' 'seeds=1..3 #three'
    for name in idle if-any unseen unobserved exits forgets unknown hides; do add_test $name 'seeds=1..2'; done
    for name in floods chatters prints; do add_test $name 'seeds=1..1' 'events=300'; done
    for name in accuses stricter changed; do add_test $name 'seeds=1..1' 'faults=pause'; done
    add_test orders
    add_test later 'scenarios=calm.scn:1..1' 'after=calm idle'
} | sed 's/$/\r/' > copy/lab.ini

# ---- a lecturer's copy ----
expect 2 'copy is a lab itself' "$zksim" lab start --lab copy
expect 0 'need the same --lab' "$zksim" lab start --lab copy work
expect 0 'The hint of the copy.' "$zksim" lab hint 1 --lab copy
expect 2 'name that lab with --lab FOLDER' "$zksim" lab check work
expect 2 'a folder with lab.ini is needed' "$zksim" lab check work --lab work
expect 2 'the tests of this lab are calm, idle' "$zksim" lab check work --lab copy --test none
sed -i 's/\.roles = "box",/& .states = "all",/' work/box.c
echo 'at 100ms pause box-2 for 1ms' >> work/stricter.scn
sed -i 's/^protocol box.c/&#other.c/' work/changed.scn

# ---- each way to fail has a story and a page ----
expect 1 '"points": 2, "most": 17' env CFLAGS=-DNDEBUG CC="${CC:-cc} -DNDEBUG" \
    "$zksim" lab check work --lab copy --format json --pages pages --seed 70
mv out all.json
told() { sqlite3 :memory: "SELECT json_extract(value, '\$.$2') FROM json_each(readfile('all.json'), '\$.tests') WHERE json_extract(value, '\$.name') = '$1'"; }
expect 0 'Lab: Bug #3\n' cat all.json
expect 0 1 told calm points
expect 0 "unhit.scn, with every seed: line 6, 'when box-1 sends ping kill box-1', never happened" told calm notes
told calm notes > said # a fault that is partial with some seeds and absent with the others is neither with every seed
expect_status 1 grep partly.scn said
expect 0 1 told if-any points
expect 0 "'always at most 1 works' had nothing to check" told idle why
expect 0 "idle.scn --seed 70" told idle why
expect 0 "demands 'sometimes works', and that happened in none" told unseen why
expect 0 "some node reports 'works'" told unobserved why
expect 0 'box-1 ended itself' told exits why
expect 0 'A read missed a write.' told forgets why
expect_status 1 grep 'finds nothing is violated\|a smaller run' all.json
expect 0 "cannot tell whether 'always query fails.sql finds nothing' holds" told unknown why
expect 0 "Your state 'all' has a name that this test needs" told hides why
expect 0 'after 300 events' told floods why
expect 0 'after 300 events' told chatters why
expect 0 'after 300 events' told prints why
expect 0 'Only your own invariant broke' told accuses why
expect 0 'accuses.scn --seed 1' told accuses why
expect 0 'Somebody was paused.' told stricter why
expect 0 "the line 'protocol box.c#other.c' was" told changed why
expect 0 "In no order of events that was tried did 'always at most 1 works' have anything" told orders why
expect 0 "counts only after 'Test idle'" told later why
expect 0 15 sh -c 'grep -l "</html>" pages/*.html | wc -l'
expect 0 'This run fails its test' cat pages/2.html
expect 0 'sometimes works' grep '^<h1>The test demands' pages/4.html
expect 0 'Somebody was paused.' grep '^<h1>' pages/14.html
expect 0 'Test idle' grep '^<h1>.*counts only after' pages/17.html
expect 0 'a line of the student' cat work/failure.html
expect 0 '\nTest unobserved: what happened with seed 70' cat all.json

expect 1 'Test unseen: not run' "$zksim" lab check work --lab copy --fail-fast
expect 0 '   1/1    Test if-any' "$zksim" lab check work --lab copy --test if-any
expect 0 'failures="0" skipped=' "$zksim" lab check work --lab copy --test if-any --format junit
if is_slow; then
    expect 1 '  --test unseen' "$zksim" lab check work --lab copy
    expect 1 'Test idle: what happened' "$zksim" lab check work --lab copy --test later
fi

# ---- fallbacks and further parts ----
{
    printf '%s\n' '[lab]' title=More minutes=1 file=box.c
    add_test unneeded 'fallback=forgets.scn' 'scenarios=calm.scn' 'seeds=1..2'
    add_test caught 'fallback=forgets.scn' 'scenarios=unhit.scn' 'seeds=1..2'
    add_test cleared 'fallback=calm.scn' 'scenarios=unhit.scn' 'seeds=1..2'
    add_test further 'scenarios=calm.scn:1..1' 'with-memory=forgets.scn:1..1'
} > copy/lab.ini
expect 1 '"points": 3' "$zksim" lab check work --lab copy --format json
mv out all.json
expect 0 'A read missed a write.' told caught why
expect_status 1 grep -E 'For the author|ran its fallback' all.json
cp -r work copy/solution
expect 1 'ran its fallback, which found nothing in 2 runs' "$zksim" lab check copy/solution --lab copy
expect 0 'Incomplete: unhit.scn' "$zksim" lab check copy/solution --lab copy --test cleared
expect_status 0 "$zksim" lab check work --lab copy --test cleared
mv out student.txt
expect_status 1 grep -E 'Incomplete|author' student.txt
expect 1 'fails with seed 70' "$zksim" lab check work --lab copy --test caught --seeds 70..74
expect 0 'found nothing in 5 runs' "$zksim" lab check copy/solution --lab copy --test cleared --seeds 70..74
expect 2 'in place of --seed' "$zksim" lab check work --lab copy --seeds 1..5 --seed 3
cp -r copy other && sed -i 's/^file=box.c/file=box.js/' other/lab.ini && mv other/start/box.{c,js}
expect 2 'cannot grade box.js; write the lab in C, C++, Python or Java' "$zksim" lab start --lab other begun
expect 2 "--with 'memry': the further parts are: memory" "$zksim" lab check work --lab copy --with memry
mkdir -p class/{ann,bob}
cp work/box.c class/ann
echo 'no C' > class/bob/box.c
expect 0 '     2  ann' "$zksim" lab grade class --lab copy --with memory --output grades
expect 0 "The test 'cleared' passes, but some of its faults never happen" grep ann grades/grades.csv
expect 0 'A file does not load: box.c does not compile.' grep bob grades/grades.csv

# ---- a bad lab.ini ----
refuses() { # TEXT LINE...
    local text=$1
    shift
    printf '%s\n' '[lab]' title=Bad minutes=1 file=box.c '[calm]' title=Calm points=1 "$@" > copy/lab.ini
    expect 2 "$text" "$zksim" lab check work --lab copy
}
refuses "lab.ini: [calm]: unknown key 'seed' is ignored" seed=1..2 scenarios=calm.scn
refuses "the lab has no scenario 'gone.scn'" scenarios=gone.scn:1..2
refuses "'calm.scn' has no seeds" scenarios=calm.scn
refuses "'1-2' is no range of seeds" seeds=1-2
refuses 'after=calm: no test of that name' after=calm
refuses "[next]: a line 'points=...' is needed" '[next]' title=Next points=
echo 'DELETE FROM operations' > copy/values.sql
refuses 'calm.scn:7:14: values.sql:1: only SELECT is allowed' seeds=1..2

# ---- a query is an ordinary rule, and needs its file only once ----
cp copy/{forgets.scn,stale.sql} work
cd work || exit 1
echo "SELECT 'Nothing was printed.' WHERE NOT EXISTS (SELECT 1 FROM nodes n JOIN (SELECT sender AS id FROM messages) USING (id))" > printed.sql
echo 'always query printed.sql finds nothing' >> forgets.scn
verdict='NOT as expected: violated always query stale.sql finds nothing'
expect 1 "$verdict" "$zksim" run forgets.scn --history ../h.db
expect 0 'Same' "$zksim" compare ../copy/forgets.scn --base-protocol ../copy/start --seeds 1..2 --same
if is_slow; then
    expect_status 0 "$zksim" shrink forgets.scn -o ../small.scn
    expect 1 '3  rules: broken-rule (always query stale.sql' "$zksim" sweep forgets.scn --seeds 1..3 -j 1
    expect 1 'the search by replay stopped at a violation' "$zksim" explore forgets.scn --states 10
    echo 'WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT 1 FROM n WHERE i < 0' > stale.sql
    expect 1 'it takes more than 100000000 steps' "$zksim" run forgets.scn
fi
printf '\nSELECT random()' > stale.sql
expect 2 'forgets.scn:6:14: stale.sql:2: random() is not allowed' "$zksim" run forgets.scn
rm ./*.sql
expect 1 "$verdict" "$zksim" check ../h.db
expect 0 holds sqlite3 ../h.db "SELECT verdict FROM v_rules WHERE rule LIKE '%printed%'"
! is_slow || expect 0 'as expected' "$zksim" run ../small.scn
cd .. || exit 1

# ---- a grade does not depend on the explorer's wording, nor on the time on the wall ----
limits=$scratch/prefix/share/zksim/scenarios/labs/1-limits
own=$scratch/prefix/bin/zksim
mkdir -p "${own%/*}" "$limits/start"
touch "$limits/start/limits.c"
printf '[lab]\ntitle=Limits\nminutes=1\nfile=limits.c\n' > "$limits/lab.ini"
printf 'servers 3\nrun for 10s\nexplore crashes 2\nexplore defaults off\nexplore states 50\n' > "$limits/states.scn"
printf 'servers 3\nrun for 10s\nexplore crashes 2\nexplore depth 2\nexplore time 1us\n' > "$limits/depth.scn"
{ add_test states && add_test depth; } >> "$limits/lab.ini"
cp "$zksim" "$own"
# In the program itself, so each new sentence is as long as the old one.
LC_ALL=C sed -i 's/the search reached its limit of states/no more states were allowed by the lab/' "$own"
expect 1 'by the lab", "end_reason": "states"' "$own" explore "$limits/states.scn" --format json
expect 0 'states.scn: the search stopped at its limit of states' "$own" lab check "$limits/start"
expect 0 'Test depth (the search stopped at its limit)' "$own" lab check "$limits/start"
expect 3 'the search cannot start' env TMPDIR="$scratch/missing" "$own" lab check "$limits/start" # and no points are lost
if is_slow; then
    sed -i '/depth/d' "$limits/depth.scn"
    expect 1 'ran out of CPU time' "$own" lab check "$limits/start"
fi

# ---- an installed copy is never taken for its original ----
cp -r "$limits" "${limits%/*}/2-harder"
cp -r "$limits/start" mine
expect 2 'the labs 1 and 2 both have a file limits.c' "$own" lab check mine
mv mine 2-harder
expect 0 'Lab 2: Limits' "$own" lab check 2-harder --test states

# ---- a lecturer's lab keeps a number that a new lab of zksim has too ----
for name in 10-a-new 10-own 11-own 11-z-new; do cp -r "$limits" "${limits%/*}/$name"; done
sed -i '1a track=using' "${limits%/*}"/*-new/lab.ini
for number in 10 11; do
    printf '## One\nThe hint of the lecturer.\n' > "${limits%/*}/$number-own/hints.md"
    expect 0 'The hint of the lecturer.' "$own" lab hint 1 $number
done
cp -r "$limits" "${limits%/*}/10-second"
expect 2 'have the same number' "$own" lab hint 1 10

conclude lab_judging
