#!/usr/bin/env bash
# tests/plugins/libraft.sh ZKSIM: a Raft library that nobody here wrote runs as it is, keeps its promises where it does, and breaks them where docs/results/bugs.md says.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit
zksim=$1
# shellcheck source=tests/support/expect.sh
source tests/support/expect.sh
folder=scenarios/protocols/libraft

if ! echo '#include <raft.h>' | cc -E - > /dev/null 2>&1; then
    expect 2 "install Debian's package libraft-dev" "$zksim" run $folder/libraft.scn
    echo "libraft: NOT TESTED, because this machine lacks libraft; 'make setup-libraft' installs it" >&2
    conclude libraft
    exit
fi

expect 0 ' 0 not as expected' "$zksim" sweep $folder/libraft.scn --seeds "1..$(volume 5 20)"
expect 0 'always at most 1 leads per term' "$zksim" run $folder/last-voter.scn
if echo '#include <raft.h>' | cc -E -dM - | grep RAFT_VERSION_NUMBER > /dev/null; then # 0.22
    for name in failed-write failed-writes stuck no-leader; do
        expect 1 'no longer reproduces' "$zksim" run $folder/$name.scn
    done
    expect 0 'legacyPersistSnapshotStart(): reads or writes outside its memory' "$zksim" run $folder/rollback.scn
    for name in failed-write figure-8; do
        expect 1 'holds rules (expected to be violated)' "$zksim" explore $folder/explore/$name.scn
    done
else
    for name in failed-write failed-writes stuck no-leader rollback; do
        expect 0 'as expected' "$zksim" run $folder/$name.scn
    done
    for name in failed-write figure-8; do
        expect 0 'always same value in applied per index: server-' "$zksim" explore $folder/explore/$name.scn
    done
fi

# The library's variables and memory are the node's own: what is explored, restored and done again ends in the same states.
sed "s,^protocol .*,protocol $PWD/$folder/libraft.c,; /disk-failures/d; /^expect/d" $folder/explore/failed-write.scn > "$scratch/whole.scn"
explored() { "$zksim" explore "$scratch/whole.scn" "$@" | sed -n 's/^  states  *\([0-9]* distinct\).*/\1/p'; }
states=$(explored)
for way in --run-every-step -j2; do
    [ "$(explored $way)" = "${states:-none}" ] || failed "not $states with $way"
done

# One run, whatever compiles the adapter, wherever the stack lies, recorded or not.
# Recording the library's traces takes ten times as long as the run, so that is shorter in CI.
faults=$(volume 15 60)
sed "s,^protocol .*,protocol $PWD/$folder/libraft.c,; s/60s/${faults}s/; s/75s/$((faults + 15))s/" $folder/libraft.scn \
    > "$scratch/same.scn"
digest() { "$zksim" run "$scratch/same.scn" --seed 3 "$@" | sed -n 's/^digest //p'; }
want=$(digest)
for variables in CFLAGS=-O0 CC=clang "LONG=$(printf '%05000d' 7)"; do
    [ "$(export "${variables?}"; digest --record messages)" = "${want:-none}" ] || failed "another digest with ${variables:0:20}"
done

conclude libraft
