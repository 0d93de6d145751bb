#!/usr/bin/env bash
# tests/tools/changes.sh [BUDGET [NAME...]]: runs `make guard` on each change of tests/data/changes and
# tests/mutants/correct, in a copy of this tree.  Each gets the CPU time that two cores have in BUDGET seconds.
# It prints each answer with its time, and checks it.  The first change also pays for a cold build.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 2
. tests/support/expect.sh
budget=${1:-120}
[ $# -gt 1 ] || set -- "$budget" refactoring slower-election lost-write fewer-acks unreached tests/mutants/correct/*.patch
shift

mkdir "$scratch/tree"
git ls-files -z -co --exclude-standard | tar -c --null -T - --ignore-failed-read | tar -x -C "$scratch/tree"
cd "$scratch/tree" || exit 2
export GIT_CONFIG_GLOBAL=/dev/null
guard() { env -u MAKEFLAGS -u MAKELEVEL make -s ${tolerant:+--ignore-errors} guard GUARD="--cpu $((2 * ${budget%s}))s" "$@"; }

expect 2 'not a git clone' guard
git init -q . && git add . && git -c user.name=test -c user.email=test@example.org commit -q -m 'Start' || exit 2
expect 2 'BASE=nowhere: git knows no such commit' guard BASE=nowhere
expect 2 'expected a number of seconds' guard BUDGET=soon

# answers NAME STATUS PATTERN...: make's status is 2 for any command that fails.
answers() {
    local name=$1 status=$2 start=$SECONDS pattern patch=$1
    [ -f "$patch" ] || patch=tests/data/changes/$name.patch
    shift 2
    git apply "$patch" || exit 2
    expect_status "$status" guard
    echo "== $name, $((SECONDS - start)) s"
    cat "$scratch/err"
    tee "$scratch/said" < "$scratch/out"
    for pattern; do
        expect_status 0 grep -qE -- "$pattern" "$scratch/said"
    done
    expect_status 0 git diff --cached --quiet
    expect_status 0 git apply --reverse "$patch"
    expect_status 0 test -z "$(git status --porcelain)"
}

for name; do
    case $name in
        refactoring) answers "$name" 0 '^Nothing broke\.' '^guard passed .*: same$' ;;
        slower-election) answers "$name" 2 '^Nothing broke\.' 'elect.*\+[0-9.]+ ?%' '^guard FAILED .*: changed$' ;;
        lost-write) answers "$name" 2 '^BROKE: ' '^    expect +violated ' '^Cause: the change\. The base does not fail' ;;
        fewer-acks) answers "$name" 0 '^Nothing broke\.' 'messages.*-[0-9.]+ ?%' '^guard passed .*: changed$' ;;
        unreached) answers "$name" 0 '^  protocol/zab/learner.c:[0-9]+: 1 line never ran' ': not exercised$' ;;
        # A correct change may still be slower, or have another policy.
        *.patch) tolerant=1 answers "$name" 0 '^Nothing broke\.' ;;
        *) echo "$0: there is no change '$name'" >&2 && exit 2 ;;
    esac
done
conclude changes
