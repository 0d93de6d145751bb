#!/usr/bin/env bash
# tests/labs/lab_flaw.sh ZKSIM: lab 9 starts and checks without its solution, and a comparison of its files does not point at a mistake.
# A number keeps its mistake: its file behaves as the solution does with that patch, and the faults beside the patch show it.
# That is tried for one number; with ZKSIM_SLOW=1 for all.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 1
zksim=$(realpath "$1")
source tests/support/expect.sh
lab=$PWD/scenarios/labs/9-find-the-flaw
mistakes=(counts-twice disk-is-slower equal-stamps forgets-the-stamp half-is-enough old-answers reads-do-not-store takes-what-comes)

# Students have no solution and no mistakes.  The lecturer's lab 10 has them, but no given/.
labs=$scratch/prefix/share/zksim/scenarios/labs
mkdir -p "$scratch/prefix/bin" "$labs"/{9-installed,10-patched/mistakes}
cp "$zksim" "$scratch/prefix/bin/zksim"
zksim=$scratch/prefix/bin/zksim
cp -r "$lab"/{*.*,start,given} "$labs/9-installed"
cp -r "$lab"/{*.*,start,solution} "$labs/10-patched"
for mistake in "${mistakes[@]}"; do
    cp "$lab/mistakes/$mistake.patch" "$labs/10-patched/mistakes"
done

digest() { # FOLDER: of runs with all kinds of faults
    (cd "$1" && with_status '0|1' "$zksim" sweep "$lab/mended.scn" --seeds 1..3 -j1 2> /dev/null | grep '^digest ')
}

for number in "${!mistakes[@]}"; do
    is_slow || [ "$number" -lt 1 ] || break
    student=$((number + 800))
    expect 0 "register.c, which has a mistake" "$zksim" lab start 9 "$scratch/given-$number" --student $student
    expect 0 "Your number: $student" cat "$scratch/given-$number/register.c"
    expect 0 "register.c, which has a mistake" "$zksim" lab start 10 "$scratch/patched-$number" --student $student
    expect 0 "$(digest "$scratch/patched-$number")" echo "$(digest "$scratch/given-$number")"
    sed '/^$/,$d' "$lab/start/found.scn" | cat - "$lab/mistakes/${mistakes[number]}.faults" > "$scratch/given-$number/found.scn"
    expect 0 "50/50" "$zksim" lab check "$scratch/given-$number" --lab 9 --test found
done
expect 1 "60 of 100 points" "$zksim" lab check "$scratch/given-0" --lab 9
cp "$scratch/given-0/found.scn" "$scratch/patched-0"
expect 0 "50/50" "$zksim" lab check "$scratch/patched-0" --lab 10 --test found
sed -i 's/Your number/My number/' "$scratch/given-0/register.c"
expect 1 "put that line back" "$zksim" lab check "$scratch/given-0" --lab 9 --test found

# ---- most lines of a file are in no other, so the lines of the mistake do not stand out ----
statements() { sed -n 's/^ *\(.*[a-z].*[;{]\).*/\1/p' "$@"; }
for file in "$lab"/given/*.c; do
    others=()
    for other in "$lab"/given/*.c; do
        [ "$other" = "$file" ] || others+=("$other")
    done
    own=$(statements "$file" | grep -cvxFf <(statements "${others[@]}"))
    expect_status 0 test $((4 * own)) -gt $((3 * $(statements "$file" | wc -l)))
done

conclude lab_flaw
