#!/usr/bin/env bash
# tests/support/try.sh LOG SCRIPT [ARGUMENT...]: runs a test, and keeps its output in LOG.  If the test fails, this
# prints all of it.  Otherwise it prints what was skipped, the times and the last line.
set -u
log=$1
shift
mkdir -p "$(dirname "$log")"
unset MAKEFLAGS MAKELEVEL MODE PROGRAM TIER
TIMEFORMAT='%0R s, CPU %1U + %1S s'
times=$({ time "$@" > "$log" 2>&1; } 2>&1) || { cat "$log"; echo "FAILED: ${1#tests/}, $times"; exit 1; }
sed '$d' "$log" | grep SKIPPED
echo "${1#tests/}, $times: $(tail -n 1 "$log")"
