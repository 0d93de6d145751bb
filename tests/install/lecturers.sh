#!/usr/bin/env bash
# tests/install/lecturers.sh PREFIX: each file of the labs is installed either for students or for lecturers, and an upgrade takes the lecturers' away.
set -uo pipefail
prefix=$(realpath "$1")
cd "$(dirname "$0")/../.." || exit 2
. tests/support/expect.sh
shared=$scratch/usr/share/zksim
labs=$shared/scenarios/labs
mkdir -p "$shared/scenarios"
cp -r "$prefix/share/zksim/scenarios/labs" "$labs"

expect 0 'installed: the solutions' make -s install-lecturers DESTDIR="$scratch" PREFIX=/usr
expect_status 0 diff -r scenarios/labs "$labs"

withdraw() { sim/cmd/package/withdraw.sh "$1" {,python/}{solution,alternative,variants,mistakes}; }
expect 0 "'make install-lecturers' adds them" withdraw "$shared"
expect_status 0 diff -r "$prefix/share/zksim/scenarios/labs" "$labs"

# A lecturer's own files stay.
mkdir -p "$labs/1-exactly-once/mistakes" "$labs/10-mine/solution"
touch "$labs/1-exactly-once/mistakes/mine.patch" "$labs/10-mine/solution/mine.c"
expect 0 'only its owner can read them now' withdraw "$shared"
expect 0 700 stat -c %a "$labs/1-exactly-once/mistakes"
expect_status 0 ls "$labs/1-exactly-once/mistakes/mine.patch" "$labs/10-mine/solution/mine.c"

conclude lecturers
