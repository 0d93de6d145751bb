#!/usr/bin/env bash
# tests/labs/lab_searches.sh ZKSIM: a lab's searches find what no scenario aims at, and its feedback shows where.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 1
zksim=$(realpath "$1")
source tests/support/expect.sh
labs=$PWD/scenarios/labs
cp tests/data/plugins/wanders.py "$scratch"
cd "$scratch" || exit 1
mkdir -p lab/start work
mv wanders.py work
touch lab/{start/wanders.py,README.md,hints.md}

check() { # MISTAKE KEY LINE...: one test with these lines in its scenario
    printf '[lab]\ntitle=Searches\nminutes=1\nfile=wanders.py\n[t]\ntitle=T\npoints=1\n%b\n' "$2" > lab/lab.ini
    printf '%s\n' 'protocol wanders.py' 'nodes 2 node' "set mistake $1" 'always at most 1 wins if any' \
        'run for 5s' "${@:3}" > lab/t.scn
    "$zksim" lab check work --lab lab --report /dev/null
}

# ---- many states cost no points, and hide no mistake ----
wide=('explore timeouts any' 'explore crashes 0' 'explore steps 300000')
expect 0 '(the search stopped at its limit)' check 0 '' "${wide[@]}"
expect 1 '--order=walk' check 1 '' "${wide[@]}"
cp out story
expect_status 0 grep -E 'seconds +node-1 +node-2' story
expect_status 0 env -C work sh -c "$(grep 'zksim explore' story | sed "s|zksim|$zksim|"); test -s found.schedule"
expect 1 '"end_reason": "steps"' env -C work "$zksim" explore ../lab/t.scn --search states --format json

# A student is told why a test says nothing, but not what only the lab's author can mend.
expect 1 'Incomplete: ' check 0 '' "${wide[@]}" 'sometimes loses'
cp out story
expect_status 1 grep 'stopped at its limit of steps' story

# ---- the search by replay adds two faults, also where no state can be saved ----
twice=('explore crashes 2' 'explore restarts 2' 'explore timeouts 0')
expect 0 '1 of 1 point' check 2 'seeds=1..20' "${twice[@]}"
expect 1 'The search has added these faults' check 2 'seeds=1..1\nreplays=t.scn:1..20' "${twice[@]}"
cp out story
expect 0 2 grep -c '^point ' story
expect 1 'The search has added these faults' env -C work sh -c "$(grep 'zksim lab check' story | sed "s|zksim|$zksim|")"
expect 0 '1 of 1 point' check 0 'seeds=1..1\nreplays=t.scn:1..3' "${twice[@]}"
expect 1 'The search has added these faults' check 3 '' "${twice[@]}"
expect 0 '1 of 1 point' check 3 '' 'explore crashes 1' 'explore timeouts 0' 'always requests answered within 9s'
expect 2 "'replays' needs seeds" check 0 'seeds=1..1\nreplays=t.scn:explore'

# A saved state loses the identity of a tuple.  What follows from that is no mistake of the student's.
sed -i 's/pair != self/pair is not self/' work/wanders.py
expect 0 '1 of 1 point' check 0 '' "${wide[@]}"
expect 1 "not with 'is' or id()" env -C work "$zksim" explore ../lab/t.scn --search states
expect 1 'The search has added these faults' check 2 '' "${twice[@]}"

# ---- the labs' own searches ----
mistake() { # LAB NAME TEXT SCENARIO [SEEDS]: that scenario of the lab finds it, by default with the lab's seeds
    local folder=("$labs/$1"-*) range
    range=${5:-$(grep '^scenarios=' "${folder[0]}/lab.ini" | grep -oP "[= ]$4:\K\S+")}
    rm -rf one && cp -r "${folder[0]}" one && mkdir "$2" && cp one/solution/* "$2"
    sed -i '/^$/,$d' one/lab.ini
    printf '[t]\ntitle=T\npoints=1\nevents=50000\nscenarios=%s:%s\n' "$4" "$range" >> one/lab.ini
    patch -s -p1 -d "$2" < "one/mistakes/$2.patch"
    expect 1 "$3" "$zksim" lab check "$2" --lab one --report /dev/null
    cp out story
}
mistake 1 one-memory "This breaks 'always linearizable kv" search.scn
mistake 5 takes-its-old-znode 'Two nodes held it at the same time' search.scn
mistake 8 counts-answers 'always sequential kv' varied-silent.scn
mistake 8 goes-after-any-stop 'always sequential kv' varied-late.scn
mistake 7 two-copies-are-enough 'contradict each other' varied-minority.scn

# ---- feedback ----
mistake 8 keeps-its-copies ': stale' cut-off.scn 1..25
member=$(awk '/ seconds / { n = split($0, names) }
    /: stale/ { sub(/ *\|[-<].*/, "|"); print names[gsub(/\|/, "") + 1] }' story)
expect_status 0 grep -E "~~~ partition [^|]*$member" story
mistake 5 refuses-equal-token "'written' 0 times, 'refused' " sleeps.scn
expect_status 0 grep -e '- refused -' story
expect_status 1 grep -E 'ACK|PROPOSAL|COMMIT' story
expect 0 '2 runs, 0 not as expected' env -C "$labs/1-exactly-once/solution" \
    "$zksim" sweep labs/1-exactly-once/several --seeds 1..2

conclude lab_searches
