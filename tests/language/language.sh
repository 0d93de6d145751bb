#!/usr/bin/env bash
# tests/language/language.sh ZKSIM: a scenario's line does what it says, or zksim names the line to write.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit
zksim=$1
source tests/support/expect.sh

scenario() { printf '%s\n' "${@:2}" > "$scratch/$1.scn"; }
five() { scenario five 'servers 5' 'clients 3' 'workload register rate=10/s' "$@"; }

# faults SEED: runs five.scn, which must give no warning, and prints each fault's time in ms and its text.
faults() {
    "$zksim" run "$scratch/five.scn" --seed "$1" --strict --history "$scratch/five.db" > "$scratch/run" ||
        failed "five.scn fails with seed $1" "$scratch/five.scn" <(tail -5 "$scratch/run")
    sqlite3 -separator ' ' "$scratch/five.db" \
        'SELECT time_ns / 1000000, detail FROM faults GROUP BY time_ns, detail ORDER BY min(seq)'
}
# hit SEED: the different nodes of all faults.
hit() { faults "$1" | sed 's/.*: //' | tr -s ' |' '\n' | sort -u; }
count_hit() { echo "$(hit "$1" | wc -l) nodes"; }
count_draws() { echo "$(for seed in 1 2 3 4 5 6; do hit $seed | xargs; done | sort -u | wc -l) draws"; }

# ---- so many, drawn by the seed ----
hits() {
    five "${@:2}" 'run for 4s'
    for seed in 1 2 3; do expect 0 "$1 nodes" count_hit $seed; done
}
hits 2 'at 3s kill 2 servers'
expect_status 1 test "$(count_draws)" = '1 draws'
hits 2 'at 0s kill 2 servers'
hits 1 'at 3s kill 2'
expect 0 'kill 2: server-2' faults 1
hits 3 'at 3s crash leader any 2 followers'
hits 2 'at 3s pause any 2 clients for 100ms'
hits 2 'at 3s slow-cpu 2 servers 200%'
hits 5 'at 3s partition 2 servers | 3 servers'
hits 5 'at 3s crash leader 4 servers'
hits 4 'at 2s kill 2 servers' 'at 3s kill 2 servers'
hits 2 'at 2s kill 2 servers' 'at 3s restart 2 servers'
hits 5 'at 3s loss 2 servers | servers 50%'
five 'at 3s kill any 5 followers' 'run for 4s'
expect 1 'found only 4 of the 5 nodes that it asks for' "$zksim" run "$scratch/five.scn" --strict

# ---- the master and the workers ----
office() { scenario five 'servers 3' 'clients 6' 'set sessionTimeout 4s' 'workload master-worker' "$@" 'run for 30s'; }
masters() { sqlite3 "$scratch/five.db" "SELECT node FROM v_observations WHERE observation = 'leading' ORDER BY seq"; }
# The first master is paused and still believes that it leads, but the second must be the next target.
office 'at 3s pause master for 20s' 'at 15s kill master' 'expect violated one-master'
for seed in 1 2 3 4; do
    faults $seed | sed -n 's/^[0-9]* [a-z]* master.*: \(client-[0-9]\).*/\1/p' | uniq | head -2 > "$scratch/hit"
    expect 0 '2' grep -c . "$scratch/hit"
    expect_status 0 diff "$scratch/hit" <(masters | head -2)
done
office 'at 3s pause workers for 1s'
expect 0 '[client-3 client-4 client-5]' echo "[$(hit 1 | grep client- | xargs)]"
office 'at 3s pause any worker for 1s'
expect 0 '[client-3 client-4 client-5]' echo "[$(for seed in {1..12}; do hit "$seed"; done | sort -u | xargs)]"
expect 0 '1 nodes' count_hit 1
five 'at 3s kill any worker' 'run for 4s'
expect 2 "unknown target 'worker'" "$zksim" run "$scratch/five.scn"

# ---- lines that read one way and run another ----
# misread LINE RUNS READS: the warning names both lines, and neither of them gets one.
strict=(--strict)
misread() {
    "$head" "$1" 'run for 4s'
    expect 0 "'$1', runs as '$2'; write that, or '$3'" "$zksim" run "$scratch/five.scn" "${strict[@]}"
    for line in "$2" "$3"; do
        "$head" "$line" 'run for 4s'
        expect_status 0 "$zksim" run "$scratch/five.scn"
        cp "$scratch/out" "$scratch/said"
        expect_status 1 grep -q 'runs as' "$scratch/said"
    done
}
head=five
misread 'at 3s kill 2 followers' 'at 3s kill server 2 followers' 'at 3s kill any 2 followers'
misread 'at 3s kill 1 follower' 'at 3s kill server 1 follower' 'at 3s kill any 1 followers'
misread 'at 3s pause 2 clients for 1s' 'at 3s pause server 2 clients for 1s' 'at 3s pause any 2 clients for 1s'
misread 'at 3s kill all servers' 'at 3s kill all' 'at 3s kill servers'
misread 'at 3s kill servers 1 2' 'at 3s kill servers server 1 server 2' 'at 3s kill server 1 server 2'
misread 'at 3s kill follower 2' 'at 3s kill follower server 2' 'at 3s kill server 2'
misread 'at 3s reset leader | client 1 2' 'at 3s reset leader | client 1 server 2' \
    'at 3s reset leader | client 1 client 2'
misread 'datacenter a: clients 1' 'datacenter a: clients server 1' 'datacenter a: client 1'
five 'at 3s pause 2 clients' 'run for 4s'
expect 0 "runs as 'at 3s pause server 2 clients'" "$zksim" run "$scratch/five.scn" --history "$scratch/five.db"
expect 0 'pause 2 clients: server-2 client-1 client-2 client-3' sqlite3 "$scratch/five.db" 'SELECT detail FROM faults'
five 'datacenter a: 2 servers' 'run for 4s'
expect 0 "runs as 'datacenter a: server 2 servers'; write that, or name each node" "$zksim" run "$scratch/five.scn"
hits 8 'at 3s partition 1 2 clients | 3 4 5'
five 'at 3s partition 1 2 clients | 3 4 5' 'at 3s disk-stall servers 0' 'run for 4s'
expect_status 1 grep -q 'runs as' <("$zksim" run "$scratch/five.scn")
own() { scenario five "protocol $PWD/scenarios/protocols/backup.c" 'nodes 3 replica' "$@"; }
head=own
strict=() # these lines name a server that does not exist, which is a warning
misread 'at 3s kill 2 replicas' 'at 3s kill server 2 replicas' 'at 3s kill any 2 replicas'
misread 'at 3s kill replica 1 2' 'at 3s kill replica 1 server 2' 'at 3s kill replica 1 replica 2'
misread 'at 3s kill any replicas' 'at 3s kill replicas' 'at 3s kill any 1 replicas'
own 'at 3s kill any 2 replicas' 'run for 4s'
expect 0 '2 nodes' count_hit 1

# ---- a rolling restart ----
turns() { faults 1 | sed 's/, in .*: server-/ /' | xargs; }
five 'at 2s rolling-restart server 3 1 2 every 2s' 'run for 8s'
expect 0 '2000 crash 3 3000 restart 3 4000 crash 1 5000 restart 1 6000 crash 2 7000 restart 2' turns
five 'at 2s rolling-restart 1 2 every 1s for 1s' 'run for 5s'
expect 0 '2000 crash 1 3000 restart 1 3000 crash 2 4000 restart 2' turns
five 'when established after 2s rolling-restart followers leader every 2s for 500ms' 'run for 14s'
expect 0 '5 nodes' count_hit 1
five 'at 2s rolling-restart servers every 2s' 'run for 8500ms'
expect 1 'restarted only 3 of its 5 nodes, because the run ended first' "$zksim" run "$scratch/five.scn" --strict
five 'at 2s rolling-restart servers every 2s' 'quiet from 4s' 'run for 20s'
expect 0 'restarted only 1 of its 5 nodes, because the quiet phase began first' "$zksim" run "$scratch/five.scn"
five 'at 2s restart leader' 'run for 4s'
expect 0 "'crash TARGETS for 1s' restarts running ones" "$zksim" run "$scratch/five.scn"
scenario ensemble 'servers 3' 'observers 1'
expect 0 'rolling-restart observers servers every 20s for 10s' \
    "$zksim" assess "$scratch/ensemble.scn" --print rolling-restart

# ---- all mistakes at once, and their hints make a scenario that runs ----
# mended LINE...: the guess is refused, and runs once each wrong line is replaced as the report says.
mended() {
    scenario guess "$@"
    expect 2 ' write: ' "$zksim" run "$scratch/guess.scn"
    awk 'NR == FNR { if (match($0, /scn:[0-9]+/)) number = substr($0, RSTART + 4, RLENGTH - 4)
                     if (sub(/.* write: /, "")) hints[number] = $0; next }
         { print FNR in hints ? hints[FNR] : $0 }' "$scratch/err" "$scratch/guess.scn" > "$scratch/mended.scn"
    expect 0 'as expected' "$zksim" run "$scratch/mended.scn" --strict
}
mended 'clients 3' 'session timeout 10s' 'workload lock' 'at 5s pause lock holder for 2s' 'run for 10s'
mended 'servers 5' 'workload register' 'at 5s rolling restart every 10s' 'run for 70s'
mended 'servers 5' 'datacenter east server-1 server-2 server-3' 'datacenter west server-4 server-5' \
    'latency east west 40ms' 'workload register' 'at 5s kill west' 'run for 10s'
mended 'network 100ms' 'workload register' 'run for 10s' 'expect read-latency-p50 >= 200ms'
mended 'tickTime 2000' 'syncLimit 5' 'workload register' 'at 5s slow disk leader 3s for 20s' 'run for 10s'
mended 'version 3.8.4' 'workload register' 'at 3s disconnect client-2 for 2s' 'at 6s packet loss 10%' 'run for 10s'
mended "protocol $PWD/scenarios/protocols/echo.c" 'nodes 1 server' 'nodes 2 clinet' 'at 1s stop client 2' chaos \
    'quiet from 5s' 'run for 6s'

# ---- the listings ----
expect 0 'default: 2s' grep '^tickTime ' <("$zksim" list settings)
expect 0 'same-as FILE' "$zksim" list words
expect 0 'a leader has its quorum and serves' grep '^established ' <("$zksim" list words)
# Setting every listed default changes nothing.
scenario plain 'workload mixed' 'at 1s kill leader for 1s' 'run for 4s'
"$zksim" list settings | sed -nE 's/^(\w+) .*; default: ([^ ;]+)(;.*)?$/set \1 \2/p' > "$scratch/defaults"
expect_status 0 test "$(wc -l < "$scratch/defaults")" -gt 50
cat "$scratch/plain.scn" "$scratch/defaults" > "$scratch/explicit.scn"
expect 0 "$("$zksim" run "$scratch/plain.scn" | tail -1)" "$zksim" run "$scratch/explicit.scn"

# ---- a diagram has what clients did and saw, and no bookkeeping ----
scenario watch 'clients 2' 'set sessionTimeout 6s' 'script client 1: create /svc host ephemeral' \
    'script client 2: wait 3s, get /svc watch' 'at 2s kill client 1' 'run for 15s'
"$zksim" run "$scratch/watch.scn" --history "$scratch/watch.db" > /dev/null
for row in '[create /svc = "host"]' '[getData /svc with a watch]' 'getData /svc: "host"' '[event NodeDeleted /svc]' \
    'kill client 1' '[session-expired]'; do
    expect 0 "$row" "$zksim" show "$scratch/watch.db"
done
for level in ops messages; do
    "$zksim" run "$scratch/watch.scn" --record $level --history "$scratch/$level.db" > /dev/null
    "$zksim" show "$scratch/$level.db" --rows 10000 > "$scratch/shown" 2> /dev/null
    expect 0 '[established e1]' cat "$scratch/shown"
    expect_status 1 grep '^15.000000 .*\[' "$scratch/shown"
done

# ---- candidates lead in the order of their letters ----
five 'candidates A B C D E' 'at 2s crash leader' 'run for 3s'
first=$(hit 1)
five 'candidates A B C D E' 'at 2s crash A' 'run for 3s'
expect 0 "$first" hit 1
five 'candidates A B C D E' 'at 0 kill A B' 'when established by server C after 1s crash D E' 'run for 5s'
expect 0 '4 nodes' count_hit 1
five 'candidates A B C' 'run for 3s'
expect 2 'for each voting server, 5 in all' "$zksim" run "$scratch/five.scn"
five 'candidates A B C D A' 'run for 3s'
expect 2 'that no other candidate has' "$zksim" run "$scratch/five.scn"

# A reconfiguration counts as a write, and a heartbeat is not a request.
scenario writes 'servers 3' 'clients 1' 'set reconfigEnabled 1' 'set skipACL 1' \
    'script client 1: create /a, get /a, reconfig add 1@2900' 'run for 10s'
expect 0 '2 acknowledged writes' "$zksim" run "$scratch/writes.scn" --seed 1
expect_status 0 "$zksim" run scenarios/recipes/primary-dies.scn --record messages --history "$scratch/beats.db"
expect 0 '[heartbeat]' sqlite3 "$scratch/beats.db" \
    "SELECT '[' || group_concat(DISTINCT message) || ']' FROM v_messages WHERE channel = 'heartbeat'"

# A recipe's transcript tells who led and who worked.
expect 0 'client-2  leads' "$zksim" run scenarios/recipes/master-dies.scn
expect 0 'client-3  executes tasks 0 to' "$zksim" run scenarios/recipes/master-dies.scn
expect 0 '97 more acquisitions and 97 wake-ups' "$zksim" run scenarios/recipes/no-herd.scn

conclude language
