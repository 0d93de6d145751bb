#!/usr/bin/env bash
# tests/lint/columns.sh: a source file that 1.3.0 did not have keeps to 120 columns, whatever its language.
set -euo pipefail
cd "$(dirname "$0")/../.."
since=2b37bd61
# A shallow clone knows only what was added after its first commit.
git cat-file -e "$since^{commit}" 2> /dev/null || since=$(git rev-list --max-parents=0 HEAD | tail -n 1)
# A line of prose is a paragraph, and a line of data is a record.
sources=(. ':!*.'{md,txt,tsv,csv,json,jsonl,edn,log,patch,schedule,svg} ':!tests/compat/samples')
wide=$({
    git diff -z --name-only --find-renames --diff-filter=A "$since" -- "${sources[@]}"
    git ls-files -z --others --exclude-standard -- "${sources[@]}"
} | { LC_ALL=C.UTF-8 xargs -0 -r grep -HInE '^.{121}' || true; } |
    sed -E '/^[^:]*\.scn:[0-9]+:program /d' | # a scenario cannot continue a command on the next line
    sed -E 's/^([^:]*:[0-9]+):.*/\1: this line has more than 120 columns/')
[ -z "$wide" ] || { echo "$wide" >&2; exit 1; }
