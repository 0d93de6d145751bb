#!/usr/bin/env bash
# tests/cli/protocol.sh ZKSIM: ten seconds that say whether the protocol still keeps its promises: a few seeds of chaos, a few explorations.
# The first line of a failure names what broke, the next one the command that shows it.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 1
zksim=$1
out=$(mktemp)
trap 'rm -f "$out"' EXIT

if ! "$zksim" sweep scenarios/chaos.scn --seeds 1..24 -j"$(nproc)" > "$out" 2> /dev/null; then
    grep -m 1 -A 1 '^FAILED' "$out" || tail -n 5 "$out"
    exit 1
fi >&2
for plan in zab-session-joins truncate-unapplied recovery-accepted zab-two-writes; do
    if ! "$zksim" explore "scenarios/explore/$plan.scn" > "$out" 2> /dev/null; then
        echo "FAILED scenarios/explore/$plan.scn: $(grep -m 1 ' violated ' "$out" || tail -n 1 "$out")"
        echo "       zksim explore scenarios/explore/$plan.scn"
        exit 1
    fi >&2
done
echo "protocol: every guarantee holds in 24 seeds of chaos and 4 explorations"
