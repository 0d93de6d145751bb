#!/usr/bin/env bash
# tests/cli/labs.sh ZKSIM: a lab's solution gets all points, its beginning does not, and its typical mistakes fail the tests that their
# patches name, and no other.
# That is tried for two labs and the mistakes of the first; with ZKSIM_SLOW=1 for all.  With ZKSIM_SLOW=2, solutions also run with 200 seeds.
# What it tries lies in build/labs/LAB/ afterwards: the solution, and each mistake made by its patch.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 1
zksim=$(realpath "$1")
source tests/support/expect.sh
export XDG_CACHE_HOME=$scratch/cache
labs=$PWD/scenarios/labs
built=$PWD/build/labs
rm -rf "$built"

build_submissions() { # LAB: writes a folder for the solution and for each mistake, whose files begin with what is wrong
    local patch folder
    mkdir -p "$built/${1##*/}"
    cp -r "$1/solution" "$built/${1##*/}"
    for patch in "$1"/mistakes/*.patch; do
        folder=$built/${1##*/}/$(basename "$patch" .patch)
        cp -r "$1/solution" "$folder"
        patch -s -p1 -F0 -d "$folder" < "$patch" || exit
        sed -i "1s|.*|/* $(head -n 1 "$patch") */|" "$folder"/*.c
    done
}

failed_tests() { # FOLDER LAB: prints <the groups of lab.ini whose tests fail, in their order>
    local json
    json=$(cd "$1" && "$zksim" lab check --format json)
    sqlite3 :memory: "SELECT json_extract(value, '\$.points') FROM json_each('${json//\'/\'\'}', '\$.tests')" |
        paste -d ' ' - <(sed -n 's/^\[\(.*\)\]$/\1/p' "$2/lab.ini" | grep -v '^lab$') | sed -n 's/^0 //p' | paste -sd ' ' | sed 's/.*/<&>/'
}

try_mistakes() { # LAB
    local patch
    for patch in "$1"/mistakes/*.patch; do
        expect 0 "<$(sed -n 's/^Fails: //p' "$patch")>" failed_tests "$built/${1##*/}/$(basename "$patch" .patch)" "$1"
    done
}

try_seeds() { # LAB
    local scenario own
    cd "$built/${1##*/}/solution" || exit
    own=(./*.scn)
    ! grep -q '^mistaken=' "$1/lab.ini" || own=() # they show the mistakes, not the solution
    for scenario in "$1"/*.scn "${own[@]}"; do
        if grep -qs '^explore' "$scenario"; then # a run of it may have nothing to check
            expect 0 "" "$zksim" explore "$scenario" --strict
        elif [ -e "$scenario" ]; then
            expect 0 "" "$zksim" sweep "$scenario" --strict --seeds 1..200 "-j$(nproc)"
        fi
    done
    cd "$OLDPWD" || exit
}

for lab in "$labs"/[0-9]*; do
    name=$(basename "$lab")
    build_submissions "$lab"
    is_slow || [[ $name = [14]-* ]] || continue
    if is_slow || [[ $name = 1-* ]]; then try_mistakes "$lab"; fi
    if is_slowest; then try_seeds "$lab"; fi
    expect 0 "100 of 100 points" "$zksim" lab check "$built/$name/solution"
    expect 0 "which you complete" "$zksim" lab start "${name%%-*}" "$scratch/$name"
    expect 1 ": fails with seed 1" "$zksim" lab check "$scratch/$name"
    expect 2 "exists already" "$zksim" lab start "${name%%-*}" "$scratch/$name"
    expect 0 "Hint 1 of 3" "$zksim" lab hint 1 "${name%%-*}"
    expect 2 "this lab has 3 hints" "$zksim" lab hint 4 "${name%%-*}"
done

expect 1 "always sequential kv" "$zksim" lab check "$built/8-caches/loses-patience"
expect 1 "Nothing went wrong in this run" "$zksim" lab check "$built/4-three-phase-commit/too-early"
expect 1 "these faults may be used here: partition, isolate, heal" "$zksim" lab check "$built/4-three-phase-commit/kills"

# ---- what a student may have forgotten is named ----
forgetful=$scratch/forgetful
mkdir "$forgetful"
"$zksim" lab start 1 "$forgetful/lab" > /dev/null
sed -i 's/\.messages = "ask answer"/.timers = "again", .messages = "ask answer"/' "$forgetful/lab/exactly-once.c"
expect 1 "The timer 'again' was never armed." "$zksim" lab check "$forgetful/lab"

# ---- the command line ----
expect 0 'failures="0"' "$zksim" lab check "$labs/1-exactly-once/solution" --format junit
expect 2 "there is no lab 99" "$zksim" lab start 99
expect 2 "one of list, start, check, hint and grade" "$zksim" lab

conclude labs
