#!/usr/bin/env bash
# tests/labs/labs.sh ZKSIM: correct solutions get all points, a lab's beginning does not, and a mistake fails the tests that its patch names.
# That is tried with lab 1.  With ZKSIM_SLOW=1, each lab checks its solution and the three idle submissions.
# Where Python is a lab's second language, its solution takes all tests in labs 1 and 6, and otherwise the first one.
# Lab 1 also checks a sample of its other submissions, and two idle submissions in Python.
# Solutions meet every scenario of those tests, but only the first fifth of its seeds.
# With ZKSIM_SLOW=2, they meet all seeds, and every submission is checked on two ranges of them.
# The submissions lie in build/labs/LAB/ afterwards.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 1
zksim=$(realpath "$1")
source tests/support/expect.sh
source tests/support/short_labs.sh
labs=$PWD/scenarios/labs
built=$PWD/build/labs
measure() { tests/tools/labs.py "$zksim" "$@"; }

# Every patch applies.
expect_status 0 measure mistakes --count 0
expect_status 0 measure solutions --count 0
expect_status 0 measure mistakes --count 0 --language python
expect_status 0 measure solutions --count 0 --language python

if is_slow; then
    short=$scratch/labs
    copy_short_labs "$labs" "$short"
    folders_of() { xargs -d '\n' dirname | sort -V; }
    mapfile -t in_c < <(grep -l '^file=.*\.c$' "$short"/*/lab.ini | folders_of)
    mapfile -t in_python < <({ grep -l '^file=.*\.py$' "$short"/*/lab.ini; ls -d "$short"/*/python; } | folders_of)

    # All submissions take over an hour, so every row goes to the log.  `expect` would keep only the first ones.
    sample=(--first-labs "$(volume 1 100)" --ranges "$(volume 1 2)" "-j$(nproc)")
    measure mistakes "${sample[@]}" --count "$(volume 2 100)"
    measure solutions "${in_c[@]}" "${sample[@]}" --count "$(volume 1 100)"
    measure solutions "${in_python[@]}" "${sample[@]}" --count "$(volume 1 100)" --language python
    measure mistakes "${sample[@]}" --count "$(volume 1 100)" --language python
    expect_status 0 measure solutions "${in_c[@]}" --only solution
    expect_status 0 measure mistakes --only does-nothing,refuses,says-maybe
    expect_status 0 measure solutions "$short"/{1,6,10,11}-* --only solution --language python
    for solution in "$built"/*/python/solution; do
        lab=$(basename "${solution%/python/*}")
        [[ $lab != [16]-* ]] || continue
        first=$(sed -n 's/^\[\(.*\)\]$/\1/p' "$labs/$lab/lab.ini" | sed -n 2p)
        expect_status 0 "$zksim" lab check "$solution" --lab "$short/$lab" --test "$first" --report /dev/null
    done
    expect_status 0 measure mistakes 1 --only does-nothing,refuses --language python
else
    expect 0 'does-nothing: 0 points' measure mistakes 1 --only does-nothing,one-memory
    expect 0 'fixed-leader: 0 points' measure mistakes 7 --only fixed-leader --language python
fi

# A report has a thorough diagnosis, which costs far more than the check.
reports=$(volume 1 100)
for lab in "$labs"/[0-9]*; do
    name=$(basename "$lab")
    is_slow || [[ $name = 1-* ]] || continue
    expect 0 "which you complete" "$zksim" lab start "${name%%-*}" "$scratch/$name"
    report=()
    [ "${name%%-*}" -le "$reports" ] || report=(--report /dev/null)
    expect 1 ": fails with seed" "$zksim" lab check "$scratch/$name" --fail-fast "${report[@]}"
    expect 2 "exists already" "$zksim" lab start "${name%%-*}" "$scratch/$name"
    expect 0 "Hint 1 of 3" "$zksim" lab hint 1 "${name%%-*}"
    expect 2 "this lab has 3 hints" "$zksim" lab hint 4 "${name%%-*}"
done

if is_slow; then
    told() { "$zksim" lab check "$built/$1" --report /dev/null "${@:2}"; }
    expect 1 "the writer had set /config/host" told 6-configuration/deletes-late --test whole
    expect 1 "always sequential kv" told 8-caches/loses-patience --fail-fast
    expect 1 "Nothing went wrong in this run" told 4-three-phase-commit/too-early --test disagree
    expect 1 "these faults may be used here: partition, isolate, heal" told 4-three-phase-commit/kills --test disagree
fi

# ---- what a student may have forgotten is named ----
forgetful=$scratch/forgetful
mkdir "$forgetful"
"$zksim" lab start 1 "$forgetful/lab" > /dev/null
sed -i 's/\.messages = "ask answer"/.timers = "again", .messages = "ask answer"/' "$forgetful/lab/exactly-once.c"
expect 1 "The timer 'again' was never armed." "$zksim" lab check "$forgetful/lab"
mkdir "$forgetful/class"
sed 's/\.timer = [a-z_]*/.timer = NULL/' "$labs/1-exactly-once/solution/exactly-once.c" > "$forgetful/class/ann.c"
expect 0 ".timer is missing in ZKSIM_PROTOCOL()" "$zksim" lab grade "$forgetful/class" --lab 1 --format junit

# ---- the command line ----
expect 0 'failures="0"' "$zksim" lab check "$labs/1-exactly-once/solution" --format junit
expect 0 'Building ZooKeeper' "$zksim" lab list
expect 2 "there is no lab 99" "$zksim" lab start 99
expect 2 "'locks' is not the number of a lab; 'zksim lab list' shows them" "$zksim" lab start locks
expect 2 "one of list, start, check, hint and grade" "$zksim" lab

conclude labs
