#!/usr/bin/env bash
# tests/install/manual.sh PREFIX: the manual is installed whole, its index names every page, and no link in the installed tree is dead.
set -uo pipefail
prefix=$(realpath "$1")
cd "$(dirname "$0")/../.." || exit 2
. tests/support/expect.sh
manual=$prefix/share/doc/zksim/manual

expect_status 0 diff -r docs "$manual/"
expect_status 0 tests/lint/links.sh "$prefix/share/zksim"
for page in docs/*/*.md; do
    expect_status 0 grep -qF "(${page#docs/}" "$manual/README.md"
done
conclude "manual, $(cat "$manual"/*.md "$manual"/*/*.md | wc -w) words"
