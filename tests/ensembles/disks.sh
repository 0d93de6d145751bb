#!/usr/bin/env bash
# tests/ensembles/disks.sh ZKSIM: fault points, and disks that come back empty or from a backup, by a fault or through --load-disks.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 1
zksim=$(realpath "$1")
source tests/support/expect.sh
incidents=$PWD/scenarios/incidents
remark='lies outside what ZooKeeper promises'
lacks() { ! grep -qF -- "$1" "$2"; }

# ---- the file system and its fault points ----
expect 0 '0 not as expected' "$zksim" sweep chaos --set fileSystem=1 --seeds "1..$(volume 16 64)" -j 1
expect 1 'durable-server-state' "$zksim" run chaos --set fileSystem=1 --flaw rewritten-snapshot --seed 21 --history "$scratch/points.db"
expect 0 'truncate of snapshot, while becoming the leader' sqlite3 "$scratch/points.db" 'SELECT detail FROM faults'

# ---- faults ----
expect 0 '0 not as expected' "$zksim" sweep "$incidents/disk-replaced.scn" --seeds "1..$(volume 5 60)" -j 1
printf '%s\n' 'servers 3' 'workload register rate=3/s' 'at 2s wipe-disk servers' 'run for 20s' > "$scratch/refused.scn"
expect 1 'refused client-3, which had seen the later zxid' "$zksim" run "$scratch/refused.scn"
expect 0 '; no waiting client had a connection' "$zksim" run "$incidents/disk-replaced.scn"
for name in empty-disk-and-laggard old-backups two-empty-disks; do
    sed 's/^expect *violated available/expect available/; /^expect *violated/d' "$incidents/$name.scn" > "$scratch/$name.scn"
    expect 1 "$remark" "$zksim" run "$scratch/$name.scn" --history "$scratch/$name.db"
    cp "$scratch/out" "$scratch/said"
    expect 0 'client-1: create /orders' grep -A1 'it lacks . acknowledged change' "$scratch/said"
done
expect 0 'because it has been in epoch 2' grep 'stepped down' "$scratch/said"
expect 1 "$remark" "$zksim" check "$scratch/old-backups.db" --format json
expect 1 '"variant": "lost-disk"' "$zksim" run "$scratch/old-backups.scn" --format json
expect_status 0 "$zksim" report "$scratch/old-backups.db" -o "$scratch/page.html"
expect_status 0 grep -q "$remark" "$scratch/page.html"
expect_status 0 "$zksim" shrink "$scratch/old-backups.scn" --seed 1 -j 1 -o "$scratch/small.scn"
expect 0 "$remark" "$zksim" run "$scratch/small.scn"

# A harmless wipe excuses no other bug, and a restore without a backup gets a warning.
sed 's/^workload.*/workload watch/' "$incidents/disk-replaced.scn" > "$scratch/watch.scn"
expect 1 'is violated' "$zksim" run "$scratch/watch.scn" --flaw notify-after-reply
cp "$scratch/out" "$scratch/said"
expect_status 0 lacks "$remark" "$scratch/said"
grep -v backup-disk "$incidents/disk-replaced.scn" > "$scratch/no-backup.scn"
expect 0 'restore-disk leader' "$zksim" run "$scratch/no-backup.scn"

# The nodes of one's own protocol lose their disks too.
printf '%s\n' "protocol $PWD/scenarios/protocols/raft.c" 'nodes 3 server' 'nodes 1 client' 'always linearizable register' \
    'ask clients every 100ms: write $, read, read, read, read, read' 'at 3s wipe-disk servers' 'run for 8s' > "$scratch/raft.scn"
expect 1 'a protocol that trusts its disks' "$zksim" run "$scratch/raft.scn"

# ---- loaded disks ----
cd "$scratch" || exit 1
# dump NAME SECONDS [LINE...]: all dumps are of one run, but for the lines.
dump() {
    printf '%s\n' 'servers 3' 'clients 2' 'script client 1: create /orders 1, wait 2s, set /orders 2' \
        'script client 2: wait 4s, create /later 1' "run for $2s" "${@:3}" > first.scn
    "$zksim" run first.scn --dump-disks "$1" > /dev/null
}
# mix DUMP DUMP DUMP: the folder `mix` gets the disk of each server from that dump; - is an empty one.
mix() {
    local server=0 from
    rm -rf mix && mkdir mix
    for from in "$@"; do
        server=$((server + 1))
        [ "$from" = - ] || cp -r "$from/server-$server" mix
    done
}
printf '%s\n' 'servers 3' 'clients 1' 'script client 1 retried: wait 5s, create /new 1' 'run for 7s' > together.scn
printf '%s\n' 'at 0s isolate server 1 for 1s' 'quiet from 4s' 'expect all guarantees' 'expect available-after-heal within 2s' |
    cat together.scn - > late.scn
dump old 2
dump newer 4
dump new 12 'at 3s crash client 2 for 1s' # its next session shows that the log was committed
dump elected 9 'at 3500ms crash leader for 1s'

mix elected - -
expect 1 'with changes of /, /orders, /later' "$zksim" run late.scn --load-disks mix --history loaded.db
cp out said
expect_status 0 grep -q 'stepped down' said
expect 1 "$remark" "$zksim" check loaded.db
expect 0 'as expected' "$zksim" run together.scn --load-disks mix # the survivor wins the election
for others in '- -' 'old -' 'old old'; do
    # shellcheck disable=SC2086 # these are two words
    mix new $others
    expect 1 'lacks data that had been committed' "$zksim" run late.scn --load-disks mix
done
mix elected old old
expect 1 'lacks data that had been committed' "$zksim" run late.scn --load-disks mix
for disks in 'new new -' '- new old' 'old - new'; do
    # shellcheck disable=SC2086 # these are three words
    mix $disks
    expect 0 'as expected' "$zksim" run late.scn --load-disks mix
done

# One more write on one disk may never have been acknowledged, but many seconds of writes have been.
mix newer old old
expect 1 'no disk shows whether they were acknowledged' "$zksim" run late.scn --load-disks mix
for seconds in 2 20; do
    printf '%s\n' 'servers 3' 'clients 1' 'workload register rate=20/s' "run for ${seconds}s" > first.scn
    "$zksim" run first.scn --dump-disks "busy-$seconds" > /dev/null
done
mix busy-20 busy-2 busy-2
expect 1 'lacks data that had been committed' "$zksim" run late.scn --load-disks mix

conclude disks
