#!/usr/bin/env bash
# tests/lint/header_names.sh: headers speak only of functions that exist.  Prints each name() in a header's comment that no code declares,
# defines or calls.  Apache's methods, which are camelCase, are not meant.
set -euo pipefail
cd "$(dirname "$0")/../.."
sources() { git ls-files -co --exclude-standard "protocol/*.$1" "sim/*.$1" "checker/*.$1" "plots/*.$1" "tests/*.$1"; }
without_comments() { xargs cat | gcc -fpreprocessed -dD -E -P -x c - 2> /dev/null; }
comm -23 <(sources h | xargs grep -ohE '\b[a-z][a-z0-9_]*\(\)' | tr -d '()' | sort -u) \
    <(sources '[ch]' | without_comments | grep -oE '\b[a-z][a-z0-9_]*\(' | tr -d '(' | sort -u) |
    while read -r name; do
        sources h | xargs grep -nE "\b$name\(\)" | sed "s/^\([^:]*:[0-9]*\):.*/\1: there is no $name()/"
    done | { ! grep . >&2; }
