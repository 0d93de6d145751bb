#!/usr/bin/env bash
# tests/cli/explore_whole.sh ZKSIM: Zab without flaws, explored to the end: every guarantee holds, and the spaces have their sizes.  Whoever
# changes a step of the protocol changes these: see that the change is meant.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 1
zksim=$1
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
bad=0

# scenario, states, transitions, depth, an option
while read -r name states transitions depth option; do
    "$zksim" explore "scenarios/explore/$name.scn" ${option:+"$option"} --format json > "$scratch/out" || bad=1
    want="\"distinct\": $states, \"transitions\": $transitions, \"depth\": $depth, \"complete\": true"
    got=$(sed 's/"steps": [0-9]*, //' "$scratch/out" | grep -oE '"distinct": .*"complete": (true|false)' | head -1)
    if [ "$got" != "$want" ]; then
        printf '%s:\n  %s\n  instead of\n  %s\n' "$name $option" "$got" "$want" >&2
        bad=1
    fi
done << 'END'
zab             306982    630098 34
zab             537422   1365440 48 --no-reduction
zab-two-writes   65270    213138 30
zab-two-writes  534314   2246748 51 --no-reduction
zab-two-crashes 2081390  5978394 41
zab-cut-off     2196449  9711261 26
zab-observer-counts 12978 19622 9
END
[ "$bad" = 0 ] && echo "explore: Zab's spaces are complete and have their sizes"
exit $bad
