#!/usr/bin/env bash
# tests/install/version.sh ZKSIM: a program says which source it was made of: in a clone, between tags, and from an archive without git.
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

git init -q
git add -A
commit first
is_version "1.0.0 ($(git rev-parse --short HEAD))"
is_archived "1.0.0 ($(git rev-parse --short HEAD))"
git tag v1.2.0
is_version "1.2.0 ($(git rev-parse --short HEAD))"
is_archived "1.2.0 ($(git rev-parse --short HEAD))"
commit second
git tag unrelated
commit third
is_version "1.2.0+2 ($(git rev-parse --short HEAD))"
is_archived "1.2.0+2 ($(git rev-parse --short HEAD))"
expect 0 '1.2.0+2' "$source/sim/cmd/package/version.sh" number
echo >> "$source/.gitattributes"
is_version "1.2.0+2 ($(git rev-parse --short HEAD)-dirty)"
rm -rf "$source/.git"
is_version '1.0.0 (unknown)'

echo "version: $checks checks, $failures failed"
[ "$failures" = 0 ]
