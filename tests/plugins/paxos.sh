#!/usr/bin/env bash
# tests/plugins/paxos.sh ZKSIM: the example Paxos holds, and its mistakes are found as docs/results/detection.md says.
# Chaos misses forgets-promise: an acceptor must promise a higher ballot, restart and accept a lower one, all before the
# proposer of the lower ballot tries again.
set -uo pipefail
zksim=$(realpath "$1")
cd "$(dirname "$0")/../.." || exit 1
# shellcheck source=tests/support/expect.sh
source tests/support/expect.sh
folder=scenarios/protocols
broken='violated always same command in decided per slot'

# finds PLAN FLAW: a search has a fixed number of walks, so this does not depend on the speed of the machine.
finds() {
    expect 1 "$broken" "$zksim" explore "$folder/explore/$1.scn" --flaw "$2" -j 1 -o "$scratch/$1-$2.schedule"
    expect 1 "$broken" "$zksim" replay "$scratch/$1-$2.schedule"
}
completes() { expect 0 'complete: every order' "$zksim" explore "$folder/explore/$1.scn" -j 1; }

finds paxos-restart no-fsync

if is_slow; then
    completes paxos-restart
    completes paxos-race
    seeds=$(volume 20 1000)
    expect 0 "$seeds runs, 0 not as expected" "$zksim" sweep $folder/paxos.scn --seeds "1..$seeds" -j 1
    for flaw in no-fsync takes-first-value counts-twice; do
        expect 1 "$broken" "$zksim" sweep $folder/paxos.scn --flaw $flaw --seeds 1..1000 --until-violated -j 1
    done
    for flaw in forgets-promise no-fsync takes-first-value counts-twice; do
        finds paxos $flaw
    done
fi

conclude paxos
