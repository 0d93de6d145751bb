#!/usr/bin/env bash
# tests/diagnosis/outage_causes.sh ZKSIM: a summary names the longest outage and its cause.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit
zksim=$1
source tests/support/expect.sh

# ---- a lost majority, wherever a run is told ----
lost=tests/data/majority-lost.scn
outage='of 120.000 s, from 17.013 s to the end: no quorum was up, because server-1, server-2 and server-3 were down'
"$zksim" run $lost --history "$scratch/lost.db" > "$scratch/lost.txt"
expect 0 "$outage" cat "$scratch/lost.txt"
expect_status 0 grep -q '^NOT CHECKED: ' "$scratch/lost.txt"
expect_status 1 grep 'as expected' "$scratch/lost.txt"
expect 0 "$outage" "$zksim" check "$scratch/lost.db"
expect 0 'NOT CHECKED: ' "$zksim" check "$scratch/lost.db"
for report in lost.html lost.report; do
    "$zksim" check "$scratch/lost.db" --report "$scratch/$report" > /dev/null
    expect 0 'No guarantee is violated, but ' cat "$scratch/$report"
done
expect 1 'NOT as expected: 1 warning' "$zksim" check "$scratch/lost.db" --strict
expect 0 '"expectations_checked": false' "$zksim" check "$scratch/lost.db" --format json
expect 0 '"ended": false, "cause": "no-quorum", "nodes": ["server-1", "server-2", "server-3"]' \
    "$zksim" check "$scratch/lost.db" --format json
expect 0 "$outage" "$zksim" report "$scratch/lost.db"
expect_status 0 "$zksim" report "$scratch/lost.db" -o "$scratch/lost.html"
expect_status 0 grep -qF "$outage" "$scratch/lost.html"

# A live ensemble does not meet an expectation in silence either.
printf '%s\n' 'servers 1' 'clients 1' 'workload register' 'when session-attached reset clients | servers' 'expect one-master' > "$scratch/live.scn"
"$zksim" serve "$scratch/live.scn" --port 0 < /dev/null > "$scratch/live.txt" 2>&1 &
serve=$!
await grep -q 'reset clients' "$scratch/live.txt"
kill $serve
expect_status 0 wait $serve
expect 0 'NOT CHECKED: ' cat "$scratch/live.txt"

# Without the faults in its record, the same outage has no cause.
sqlite3 "$scratch/lost.db" 'DELETE FROM faults; DELETE FROM observations'
"$zksim" check "$scratch/lost.db" > "$scratch/lost.txt"
expect 0 'to the end: the history does not show why' cat "$scratch/lost.txt"

# ---- causes ----
# says TEXT LINE...: of a run of 25 s; three clients ask, unless a line says what to do.
says() {
    printf '%s\n' 'run for 25s' "${@:2}" > "$scratch/s.scn"
    grep -qE '^(workload|script|protocol) ' "$scratch/s.scn" || echo 'workload register rate=5/s' >> "$scratch/s.scn"
    expect 0 "$1" "$zksim" run "$scratch/s.scn"
}
says 'had crashed, and the election of another had not ended' 'at 5s crash leader'
says 'had lost power, and its followers waited for syncLimit x tickTime = 10 s' 'at 5s kill leader'
expect 0 '"cause": "node-down", "nodes": ["server-3"], "timeout": "syncLimit x tickTime"' "$zksim" run "$scratch/s.scn" --format json
says 'was paused, and its followers waited for syncLimit x tickTime = 6 s' 'set syncLimit 3' 'at 5s pause leader for 15s'
says 'had lost power, and its followers had not noticed' 'at 20s kill leader'
says 'and clients waited for sessionTimeout x 2/3 = 6.666 s' 'clients 1' 'script client 1 at 1: create /a, at 6s get /a' 'at 5s kill server 1'
# The others elect a leader while an isolated follower still waits.
says 'had crashed, and the election of another had not ended' 'servers 5' 'clients 1' 'script client 1 at 2: create /a, at 5s set /a x' \
    'at 4s isolate server 1' 'at 4999ms crash leader'
says 'the leader server-3 was paused' 'at 5s pause leader for 15s'
says 'server-3 was paused, and server-1 was down' 'at 4s crash server 1' 'at 5s pause server 3 for 15s'
says 'server-1, server-2 and server-3 had stalled disks' 'at 5s disk-stall servers 3..4s'
says 'had full disks' 'at 5s disk-full servers'
says 'a partition left no quorum among server-1, server-2 and server-3' 'at 5s isolate servers for 9s'
says 'a partition cut the leader server-3 off from its quorum' 'at 5s partition leader | followers'
says 'a blocked quorum port cut the leader server-3 off' 'at 5s block-port leader | followers quorum'
says 'cut off from every server of the quorum by a blocked client port' 'at 5s block-port clients | servers client for 9s'
says 'client-1, client-2 and client-3 were cut off' 'at 2s crash server 1' 'at 5s one-way servers -> clients for 9s'
says 'no quorum was up, because server-1 was down' 'servers 1' 'at 5s crash servers for 9s'
says 'because server-1 and server-2 were down' 'observers 2' 'at 5s crash server 1 server 2 observers'
says ' s: the history does not show why' 'network cross-az' 'at 5s slow-link clients | servers 60000% for 9s'
says 'lost packets kept server-1 and server-2 from their leader' 'set syncLimit 50' 'at 5s loss leader | followers 70% for 15s'
says 'lost packets held up the requests to server-1' 'servers 1' 'clients 1' 'at 5s loss clients | servers 60% for 15s'
says 'were down, and a quorum needs 3 of the 4 voters' 'servers 4' 'observers 1' 'at 5s crash server 1 server 2'
says 's to write a snapshot before it could lead (dataSize)' 'set dataSize 500MB' 'at 5s crash leader'
says 's to load its data (dataSize)' 'set dataSize 500MB' 'at 5s crash servers for 1s'
says 'to the end: no quorum was up' 'workload lock' 'at 5s kill server 1 server 2'

# ---- a missed expectation tells its subject ----
expect 1 'Writes stopped for 11.203 s' "$zksim" run tests/data/silent-leader.scn --report "$scratch/wait.txt"
sed '/^In detail/q' "$scratch/wait.txt" > "$scratch/screen.txt"
for words in 'Writes stopped for 11.203 s' 'for 9.960 s, the leader' 'times out: syncLimit' 'for 0.706 s' 'leads epoch 2' 'ok, version'; do
    expect 0 "$words" cat "$scratch/screen.txt"
done
expect_status 0 "$zksim" shrink tests/data/silent-leader.scn --seed 1 --quick -o "$scratch/small.scn"
expect 0 '"ended": true' "$zksim" run "$scratch/small.scn" --format json
expect 1 'client-1 gave up its session at 18.226 s' "$zksim" run tests/data/ephemeral-after-outage.scn
expect 1 '3.9.1 and 3.9.2.' "$zksim" run tests/data/ephemeral-after-outage.scn
expect_status 1 grep -q 'Releases differ' <(with_status 1 "$zksim" run tests/data/silent-leader.scn)
for line in 'set version 3.8' 'set release 3.8.6' 'set lastWatchModeWins 1'; do
    printf '%s\n' "$line" 'workload watchers' 'run for 10s' > "$scratch/modes.scn"
    expect 1 'another mode on the same path (ZOOKEEPER-4466)' "$zksim" run "$scratch/modes.scn"
done
printf '%s\n' 'flaw notify-after-reply' 'workload watchers' 'run for 10s' > "$scratch/modes.scn"
expect_status 1 grep -q 'ZOOKEEPER-4466' <(with_status 1 "$zksim" run "$scratch/modes.scn")
misses() {
    printf '%s\n' 'run for 25s' "${@:2}" > "$scratch/s.scn"
    expect 1 "$1" "$zksim" run "$scratch/s.scn"
}
misses 'client-2 deleted /a at' 'script client 1: create /a' 'script client 2: at 3s delete /a' 'expect znode /a exists'
misses 'tried in vain to create it' 'script client 1: create /a/b' 'expect znode /a/b exists'
misses '/a/b was ephemeral' 'script client 1: create /a, create /a/b ephemeral' 'at 3s kill client 1' 'expect znode /a has 1 children'
misses 'without news of client-1' 'workload register' 'at 3s pause client 1 for 15s' 'expect sessions-lost = 0'
misses 'No client deleted it' 'script client 1: create /a ephemeral' 'at 3s crash servers for 1s' 'at 3500ms wipe-disk servers' 'expect znode /a exists'
misses 'It was a container' 'set containerCheck 2s' 'script client 1: create-container /c, create /c/a, delete /c/a' 'expect znode /c exists'
misses 'A watch ends with its session' 'script client 1: create /a, get /a watch' 'script client 2: at 20s set /a x' 'at 3s isolate client 1' \
    'expect client 1 gets NodeDataChanged /a'
misses 'A watch fires only once' 'script client 1: create /a, get /a watch, at 3s set /a x, at 5s set /a y' 'expect client 1 gets 2 NodeDataChanged /a'
damage=('workload register rate=5/s' 'at 4s crash server 1 for 2s' 'at 5s flip-bit server 1 log')
misses 'It had ended itself at 6.500 s: corrupt-log' "${damage[@]}" 'expect server 1 is follower'
misses 'server-1 was down (server-1 had ended itself: corrupt-log)' "${damage[@]}" 'at 9s pause server 2' 'expect write-outage < 5s'
# Servers restart behind a firewall, and TCP retransmits their votes only long after the heal.
firewall=('workload register rate=5/s' 'expect write-outage < 5s' 'at 1s crash server 1' 'at 2s crash server 2 for 1s'
    'at 2s block-port server 2 | servers election for 12s' 'at 2s block-port server 2 | servers quorum for 12s')
misses 'blocked election and quorum ports left no quorum' "${firewall[@]}"
misses "TCP's backoff after the heal held up the votes" "${firewall[@]}"
expect_status 1 grep -i partition <(with_status 1 "$zksim" run "$scratch/s.scn")
expect_status 1 grep backoff <(with_status 1 "$zksim" run "$scratch/s.scn" --set tcpBackoff=0)
misses "TCP's backoff after the heal kept server-1 and server-2 from their leader" 'workload register rate=5/s' \
    'expect write-outage < 5s' 'at 5s partition leader | followers for 3500ms'
misses 'had lost power, and its followers' 'workload register rate=5/s' 'expect write-outage < 5s' \
    'at 5s kill leader for 3500ms'
expect_status 1 grep backoff <(with_status 1 "$zksim" run "$scratch/s.scn")
# A server that has not rejoined is as absent as one that is down, so the diagram has its crash.
for server in 1 2 3; do
    misses "crash server-$server ~~~" 'workload register rate=5/s' 'set dataSize 250MB' 'expect write-outage < 4s' \
        'at 5s rolling-restart servers every 2s'
done
large=('clients 1' 'workload register rate=2/s value=2000' 'expect write-outage < 5s')
misses 'bytes, and jute.maxbuffer is 1024.' "${large[@]}" 'set jute.maxbuffer 1024'
misses 'bytes, and jute.maxbuffer is 1024.' "${large[@]}" 'at 2s configure servers jute.maxbuffer=1024' 'at 3s crash servers for 1s'
expect_status 1 "$zksim" run "$scratch/s.scn" --report "$scratch/wait.txt"
expect 0 'configure jute.maxbuffer=1KiB' cat "$scratch/wait.txt"
misses 'asked for 90 s, but the server granted its maxSessionTimeout' 'set sessionTimeout 90s' 'set tickTime 500ms' \
    'script client 1: create /a' 'at 3s pause client 1 for 15s' 'expect sessions-lost = 0'
race=('script client 2: at 4s set /a y' 'expect znode /a has "z"')
misses 'overwrote the write of client-2' 'script client 1: create /a, get /a, at 5s set /a x' "${race[@]}"
# The crash alone would miss this bound too, with some seeds and for another reason.
misses 'had a stalled disk' 'workload register' 'at 4s crash server 2' 'at 10s disk-stall leader 4s' 'expect write-latency-max < 500ms'
expect_status 1 "$zksim" run "$scratch/s.scn" --report "$scratch/wait.txt"
expect 0 '(it hits the leader)' cat "$scratch/wait.txt"
expect_status 1 grep 'smaller run' "$scratch/wait.txt"
# denies TEXT LINE...: these words would be false of that run.
denies() {
    misses MISSED "${@:2}"
    cp "$scratch/out" "$scratch/told.txt"
    expect_status 1 grep "$1" "$scratch/told.txt"
}
denies 'closed its session' 'script client 1: create /a, get /a watch, at 20s close' 'expect client 1 gets NodeDataChanged /a'
denies overwrote 'script client 1: create /a, get /a, at 5s get /a, set /a x' "${race[@]}"
denies 'times out' 'workload register' 'at 5s kill leader' 'expect time-to-elect < 1ms from 4s'
denies 'gave up' 'set release 3.9.2' 'clients 2' 'script client 1: create /a' 'script client 2: at 14s create /b, create /c, create /d' \
    'at 5s crash servers for 5s' 'at 6s wipe-disk servers' 'at 5s isolate client 1 for 10s' 'expect sessions-lost = 0'

# ---- what is no outage ----
says 'longest outage: none' 'network wan'
says 'longest outage: none' 'at 5s crash any follower'
says 'longest outage: none' 'at 0s crash servers for 9s'
says 'longest outage: none' 'clients 1' 'script client 1: create /a, wait 20s, get /a' 'at 5s crash servers for 5s'
says 'longest outage: none' 'workload barrier rounds=1' 'at 9s crash servers'
says 'longest outage: none' 'at 5s crash clients'
expect 0 '"expectations_checked": true, "longest_outage": null' "$zksim" run "$scratch/s.scn" --format json

# ---- a protocol of one's own ----
raft=("protocol $PWD/scenarios/protocols/raft.c" 'nodes 3 server' 'nodes 2 client' 'ask clients every 200ms: write $, read')
says 'no server was up, because server-1, server-2 and server-3 were down' "${raft[@]}" 'at 5s crash server-1 server-2 server-3'
says 'the end: the history does not show why' "${raft[@]}" 'at 5s crash server-1 server-2'
says 'client-1 and client-2 were cut off' "${raft[@]}" 'at 5s isolate clients for 9s'

# ---- faults that fall into an outage, or end long before it does, are not its cause ----
for innocent in 'at 9s isolate clients for 9s' 'at 5s isolate clients for 11s' 'at 4s slow-link all | all 200%'; do
    says 'the end: the history does not show why' "${raft[@]}" 'at 5s crash server-1 server-2' "$innocent"
done
expect 0 '"cause": "unexplained", "nodes": []' "$zksim" run "$scratch/s.scn" --format json

conclude outage
