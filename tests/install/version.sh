#!/usr/bin/env bash
# tests/install/version.sh ZKSIM: a program says which source it was made of: in a clone, and from an archive without git.
# The simulation and the formats change only together with the version.
set -uo pipefail
cd "$(dirname "$0")/../.."
. tests/support/expect.sh
source=$scratch/source
mkdir -p "$source/sim/cmd"
cp -r sim/cmd/package "$source/sim/cmd"
cp .gitattributes "$source"
git() { command git -C "$source" -c user.name=tests -c user.email=tests@localhost -c core.hooksPath=/dev/null "$@"; }
commit() { git commit -q --allow-empty -m "$1"; }
is_version() { expect 0 "$1" "$source/sim/cmd/package/version.sh"; }
# The same from a tarball, below a folder that belongs to another repository.
is_archived() {
    rm -rf "$source/unpacked"
    mkdir "$source/unpacked"
    git archive HEAD | tar -x -C "$source/unpacked"
    expect 0 "$1" "$source/unpacked/sim/cmd/package/version.sh"
    expect 0 "$("$source/sim/cmd/package/version.sh" date)" "$source/unpacked/sim/cmd/package/version.sh" date
    rm -r "$source/unpacked"
}

expect 0 "zksim $(sim/cmd/package/version.sh)" "$1" --version
"$1" run calm --history "$scratch/h.db" > /dev/null
expect 0 "$(sim/cmd/package/version.sh)" sqlite3 "$scratch/h.db" 'SELECT * FROM run'

table=sim/cmd/package/versions.txt
number=$(sim/cmd/package/version.sh number)
formats_of_code() {
    sed -n 's/^#define SIMULATION_VERSION //p' sim/run/simulation_version.h
    sqlite3 "$scratch/h.db" 'PRAGMA user_version'
    sed -n 's/^#define FIRST_LINE "zksim schedule \(.*\)"/\1/p' sim/schedules/schedule.c
    sed -n 's/^#define ZKSIM_API //p' sim/plugin/c/inside/zksim.h
    sed -n 's/^#define LINE_PROTOCOL_VERSION //p' sim/plugin/exec/table.c
}
refuse() { echo "$table: $1"; return 1; }
check_table() { # FOLDER FORMATS
    local rows earlier=
    rows=$(grep '^[0-9]' "$1/$table" | tr -s ' ')
    [ ! -e "$1/.git" ] || earlier=$(command git -C "$1" -c safe.directory='*' log -p --format= -- $table | sed -n 's/^+\([0-9]\)/\1/p' | tr -s ' ')
    [ "$(sed -n '1s/^[^ ]* //p' <<< "$rows")" = "$2" ] || refuse "the code has $2; add a row with a new version" || return
    cut -d ' ' -f 1 <<< "$rows" | sort -CVru || refuse 'each version must be higher than the next row' || return
    ! grep -vxFe "$rows" <<< "$earlier" | grep . || refuse 'this committed row was changed; restore it, and add another'
}
expect_status 0 check_table . "$(formats_of_code | xargs)"
# Otherwise apt would not take the package for an upgrade.
released=$(sed -n '/^## From [0-9]/{s/^## From \([0-9.]*\).*/\1/p;q}' docs/start/upgrading.md)
expect_status 0 sort -CVu <<< "${released:?}"$'\n'"$number"

git init -q
git add -A
commit first
git tag v99.0.0
is_version "$number ($(git rev-parse --short HEAD))"
is_archived "$number ($(git rev-parse --short HEAD))"
expect 1 'add a row with a new version' check_table "$source" '99 9 9 9 9'
sed "s/^$number .*/$number 99 9 9 9 9/" $table > "$source/$table"
expect 1 'this committed row was changed' check_table "$source" '99 9 9 9 9'
sed "1i $number 99 9 9 9 9" $table > "$source/$table"
expect 1 'must be higher' check_table "$source" '99 9 9 9 9'
sed '1i 98.1.0 99 9 9 9 9' $table > "$source/$table"
expect_status 0 check_table "$source" '99 9 9 9 9'
is_version "98.1.0 ($(git rev-parse --short HEAD)-dirty)"
rm -rf "$source/.git"
is_version '98.1.0 (unknown)'

conclude version
