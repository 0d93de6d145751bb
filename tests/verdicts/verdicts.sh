#!/usr/bin/env bash
# tests/verdicts/verdicts.sh ZKSIM: "as expected" is said only of what was checked and did happen.
set -uo pipefail
cd "$(dirname "$0")/../.."
zksim=$1
source tests/support/expect.sh

scenario() { printf '%s\n' "${@:2}" > "$scratch/$1.scn"; }

# killed NAME: the history of that scenario as a run leaves it that is killed near its end.
killed() {
    "$zksim" run "$scratch/$1.scn" --history "$scratch/$1.db" > /dev/null
    sqlite3 "$scratch/$1.db" 'UPDATE run SET finished = 0; DELETE FROM verdicts'
}

# ---- a run that was stopped half way ----
scenario all 'run for 3s'
scenario one 'run for 3s' 'expect total-order'
scenario seen 'run for 3s' 'expect observed established'
scenario broken 'flaw notify-after-reply' 'workload mixed' 'run for 5s' 'expect violated watch-before-state'
for name in all one seen; do
    killed $name
    expect 1 'NOT as expected: 51 guarantees are unknown because the run was stopped half way' "$zksim" check "$scratch/$name.db"
done
killed broken
expect 0 'watch-before-state is violated' "$zksim" check "$scratch/broken.db"
sqlite3 "$scratch/seen.db" "UPDATE run SET scenario_text = ''"
expect 1 '51 guarantees are unknown' "$zksim" check "$scratch/seen.db"
expect 1 '"as_expected": false' "$zksim" check "$scratch/seen.db" --format json

# `check` expects what `run` did.
"$zksim" run "$scratch/broken.scn" --without-flaws --history "$scratch/mended.db" > /dev/null
expect 0 'as expected' "$zksim" check "$scratch/mended.db"

scenario no-memory 'set serverMemory 1' 'workload register rate=400/s value=4000 keys=64 read=0%' 'run for 3s'
expect 1 'used up the memory that it is given (serverMemory)' "$zksim" run "$scratch/no-memory.scn"

# ---- what was asked for, and never looked at ----
{ cat scenarios/explore/2pc-no.scn; echo 'expect ac-conformance'; } > "$scratch/unwatched.scn"
expect 1 "NOT CHECKED: no search checked 'expect ac-conformance'" "$zksim" explore "$scratch/unwatched.scn"
expect 0 '<skipped message="nothing was checked"' "$zksim" sweep calm --seeds 1..2 --shard 3/3 --format junit

# ---- an ensemble of one ----
scenario one-server 'servers 1' 'clients 1' 'workload everything' 'run for 10s'
expect 0 'as expected' "$zksim" run "$scratch/one-server.scn"

# ---- what the network lost before the quiet phase is sent at its beginning ----
scenario lossy 'servers 7' 'clients 1' 'network loopback' 'workload master-worker' 'at 9076ms kill leader for 1242ms' \
    'whenever any follower sends ACK after 1ms loss minority | rest of servers 33% for 5729ms' 'quiet from 18s' 'run for 30s'
expect 0 'nothing failed, but the workload master-worker needs' "$zksim" run "$scratch/lossy.scn"

# ---- whose process ended begins its round at a barrier anew ----
scenario restarted 'clients 5' 'workload barrier' 'every 1700ms kill any client for 900ms' 'run for 40s'
expect 0 'as expected' "$zksim" run "$scratch/restarted.scn"

# ---- what the summary counts ----
# One client is back in time to be told that its session has expired, the other never comes back.
scenario expired 'clients 3' 'set sessionTimeout 4s' 'workload register rate=10/s' 'at 5s isolate client 1 for 10s' \
    'at 5s kill client 2' 'run for 20s'
expect 0 ', 2 sessions expired' "$zksim" run "$scratch/expired.scn"

# Where a quiet phase ends nothing, nothing happens; what it ends is told.
scenario calmed 'at 1s crash leader for 1s' 'at 3s partition leader | rest' 'quiet from 4s' 'run for 9s'
expect 0 ', 2 faults, ' "$zksim" run "$scratch/calmed.scn" --history "$scratch/calmed.db"
expect 0 'crash restart partition heal' sqlite3 "$scratch/calmed.db" "SELECT group_concat(fault, ' ') FROM v_faults"

# ---- what is printed: what broke comes first, what had nothing to check only when asked for ----
"$zksim" run "$scratch/broken.scn" > "$scratch/printed.txt"
order=$(grep -nE '^(watch-before-state is violated:|guarantee .*checked|[0-9]+ guarantees hold; [0-9]+ guarantees had nothing to check|as expected|digest [0-9a-f]{16})$' \
    "$scratch/printed.txt" | cut -c1-200 | sed 's/^[0-9]*://; s/ .*//; s/^[0-9]*$/N/' | tr '\n' ' ')
expect 0 'watch-before-state N guarantee as digest ' echo "$order"
expect_status 1 grep -E 'ac-agreement' "$scratch/printed.txt"
expect 0 'ac-agreement                   holds               0' "$zksim" run "$scratch/broken.scn" --verbose
expect 1 '51 guarantees are unknown: the run did not finish' "$zksim" check "$scratch/all.db"
expect 1 ', ac-agreement, ' "$zksim" check -v "$scratch/all.db"
cp "$scratch/out" "$scratch/unknown.txt"
expect 0 1 grep -c ' unknown: the run did not finish' "$scratch/unknown.txt"
expect_status 1 grep -E '^[a-z-]+ +unknown|is unknown:' "$scratch/unknown.txt"

# Who checks little is told what is missing.
scenario asks-nothing 'servers 3' 'run for 2s'
expect 0 "nothing to check; a line 'workload NAME' gives the clients something to do" "$zksim" run "$scratch/asks-nothing.scn"
expect 0 "nothing to check; a line 'always RULE' says what your protocol must keep" "$zksim" run tests/data/plugins/agree.scn

# ---- the time limit of a climate: what its ensemble needs, if that is less than what the scenario grants ----
# limit LINE...: of such a run, in ms
limit() {
    scenario limit 'set tickTime 100ms' 'set initLimit 5' 'set syncLimit 5' "set notifyMax ${notify_max:-400ms}" 'set finalizeWait 50ms' \
        'set sessionTimeout 1s' 'set maxSessionTimeout 2s' 'quiet from 2s' 'run for 3s' "$@"
    rm -f "$scratch/limit.db"
    "$zksim" run "$scratch/limit.scn" --history "$scratch/limit.db" > /dev/null
    sqlite3 "$scratch/limit.db" 'SELECT available_within_ns / 1000000 FROM run'
}
expect 0 9450 limit 'chaos 1s..2s' 'expect available-after-heal within 10s'
expect 0 1000 limit 'chaos 1s..2s' 'expect available-after-heal within 1s'
expect 0 10000 limit 'expect available-after-heal within 10s'
notify_max=5s expect 0 20050 limit 'servers 3' 'chaos 1s..2s' 'expect available-after-heal within 1min' # late votes

# ---- a fault that never happened or hit nobody: always a warning, and with --strict a failure ----
# warns 'WARNING' LINE...: run, check of its history, and a sweep say it; they pass unless they are strict.
warns() {
    local warning=$1
    shift
    scenario faults 'servers 3' 'clients 2' 'workload register rate=10/s' "$@"
    expect 0 "warning: line 4, '$1', $warning" "$zksim" run "$scratch/faults.scn" --history "$scratch/faults.db"
    expect 0 "$warning" "$zksim" check "$scratch/faults.db"
    expect 0 '"warnings": ["line 4, ' "$zksim" run "$scratch/faults.scn" --format json
    expect 0 '<system-out>warning: line 4' "$zksim" run "$scratch/faults.scn" --format junit
    expect 1 'NOT as expected: 1 warning' "$zksim" run "$scratch/faults.scn" --strict
    expect 1 'NOT as expected: 1 warning' "$zksim" check "$scratch/faults.db" --strict
    expect 0 ', 1 warning' "$zksim" sweep "$scratch/faults.scn" --seeds 1..1
    expect 1 'faults.scn --seed 1 --strict' "$zksim" sweep "$scratch/faults.scn" --seeds 1..1 --strict
}
warns 'names server 7, which does not exist' 'at 2s crash server 7' 'run for 5s'
warns 'names server 7, which does not exist' 'at 2s crash leader server 7 for 1s' 'run for 5s'
warns 'never happened, because the run ended first' 'at 9s crash leader' 'run for 5s'
warns 'never happened, because the quiet phase began first' 'at 4s crash leader' 'quiet from 3s' 'run for 5s'
warns 'never happened, because what it waits for did not occur' 'when truncated crash leader' 'run for 5s'
warns 'never happened, because the run ended first' 'when established after 9s crash leader' 'run for 5s'
warns 'hit no node, because nobody matched its target at that time' 'at 2s crash observers' 'run for 5s'
warns 'changed nothing, because there was nothing to change' 'at 2s restart servers' 'run for 5s'
warns 'changed nothing, because there was nothing to change' 'at 2s disk-full clients' 'run for 5s'
warns 'changed nothing, because there was nothing to change' 'at 2s disk-free leader' 'run for 5s'

scenario idle 'workload register' 'run for 3s' 'expect one-master'
expect 0 "warning: 'expect one-master' had nothing to check in this run" "$zksim" run "$scratch/idle.scn" --history "$scratch/idle.db"
expect 1 'NOT as expected: 1 warning' "$zksim" check "$scratch/idle.db" --strict
expect 1 'idle.scn --seed 1 --strict' "$zksim" sweep "$scratch/idle.scn" --seeds 1..1 --strict

scenario taken 'workload register' 'workload lock' 'run for 3s'
expect 0 'warning: no client was left for the workload register; add clients' "$zksim" run "$scratch/taken.scn"
scenario nobody-works 'clients 3' 'workload master-worker' 'run for 3s'
expect 0 'warning: the workload master-worker needs 4 clients to show anything, and has 3' "$zksim" run "$scratch/nobody-works.scn"
scenario no-worker 'servers 1' 'workload master-worker size=1' 'explore timeouts 0' 'run for 3s'
expect_status 0 grep 'nothing to check: .*no-forgotten-task' <("$zksim" explore "$scratch/no-worker.scn" -j1 --states 500 2> /dev/null)

scenario writer-restarts 'clients 2' 'workload letterbox variant=sync' 'at 5s crash client 1 for 1s' 'run for 30s' 'expect fresh-reads'
expect 0 'as expected' "$zksim" run "$scratch/writer-restarts.scn" --strict

scenario hits 'servers 3' 'at 2s crash leader for 1s' 'every 1s reset clients | servers' 'when stepped-down heal' 'run for 6s'
expect 1 "line 4, 'when stepped-down heal', changed nothing" "$zksim" run "$scratch/hits.scn" --strict
sed -i 's/ heal/ restart servers/; s/ for 1s//' "$scratch/hits.scn"
expect 0 'as expected' "$zksim" run "$scratch/hits.scn" --strict

# ---- nobody served, or zksim could not keep up ----
"$zksim" run scenarios/calm.scn --dump-disks "$scratch/disks" > /dev/null
for log in "$scratch"/disks/server-?/version-2/log.*; do
    printf 'not what was written' | dd of="$log" bs=1 seek=300 conv=notrunc status=none
done
expect 1 'no server ever served (server-1 ended itself: corrupt-log; server-2 ended itself: corrupt-log; server-3 ended' \
    "$zksim" run scenarios/calm.scn --load-disks "$scratch/disks" --history "$scratch/refused.db"
expect 1 'no server ever served' "$zksim" check "$scratch/refused.db"
scenario early 'run for 50ms'
expect 1 'server-1 was still looking for a leader' "$zksim" run "$scratch/early.scn"
sed 's/^run for.*/run for 3s/; /^expect/d' scenarios/calm.scn > "$scratch/refusing.scn"
echo 'expect observed refused' >> "$scratch/refusing.scn"
expect 0 'as expected' "$zksim" run "$scratch/refusing.scn" --load-disks "$scratch/disks"
scenario alone 'servers 1' 'clients 0' 'set standalone 1' 'run for 3s'
expect 0 'as expected' "$zksim" run "$scratch/alone.scn"
scenario small 'set serverMemory 1MiB' 'workload register rate=400/s value=4000 keys=64 read=0%' 'run for 10s' 'expect total-order'
expect 1 'a limit of zksim was reached: server-' "$zksim" run "$scratch/small.scn"

# ---- what was kept because it broke something: does it still? ----
expect 0 'watch-before-state is violated' "$zksim" run "$scratch/broken.scn"
expect 1 'NOT as expected: violated watch-before-state' "$zksim" run "$scratch/broken.scn" --regression
grep -v '^flaw' "$scratch/broken.scn" > "$scratch/mended.scn"
expect 1 'watch-before-state no longer reproduces' "$zksim" run "$scratch/mended.scn"
expect 0 'watch-before-state no longer reproduces' "$zksim" run "$scratch/mended.scn" --regression --tries 3
expect 0 'watch-before-state no longer reproduces' "$zksim" run "$scratch/broken.scn" --without-flaws --regression --tries 3
expect 1 'NOT as expected: violated' "$zksim" run "$scratch/mended.scn" --regression --flaw notify-after-reply
{ cat "$scratch/mended.scn"; echo 'seeds 3..4'; } > "$scratch/seeds.scn"
expect 1 'watch-before-state no longer reproduces' "$zksim" run "$scratch/seeds.scn"
expect 0 'watch-before-state did not break, but is only expected to with seed 3..4' "$zksim" run "$scratch/seeds.scn" --seed 1
expect 0 'seeds.scn expects its violation only with seed 3, which this sweep leaves out' "$zksim" sweep "$scratch/seeds.scn" --seeds 1..2
expect 2 'expects a guarantee to be violated' "$zksim" run scenarios/calm.scn --regression
{ cat "$scratch/mended.scn"; echo 'expect observed truncated'; } > "$scratch/unseen.scn"
expect 1 'never observed truncated' "$zksim" run "$scratch/unseen.scn" --regression
"$zksim" explore scenarios/explore/session-notify-after-reply.scn -o "$scratch/broken.schedule" > /dev/null
expect 0 'no-lost-watch is violated' "$zksim" replay "$scratch/broken.schedule"
expect 1 'violated no-lost-watch' "$zksim" replay "$scratch/broken.schedule" --regression
grep -v '^| flaw' "$scratch/broken.schedule" > "$scratch/mended.schedule"
expect 1 'no-lost-watch no longer reproduces' "$zksim" replay "$scratch/mended.schedule"
expect 0 'no-lost-watch no longer reproduces' "$zksim" replay "$scratch/mended.schedule" --regression
# The path itself may have become impossible; a move that nobody understands is still a mistake of the file.
sed '/^moves/a deliver server-1 -> client-1 client' "$scratch/mended.schedule" > "$scratch/stopped.schedule"
expect 1 'no-lost-watch no longer reproduces:' "$zksim" replay "$scratch/stopped.schedule"
expect 0 'is not possible at this point' "$zksim" replay "$scratch/stopped.schedule" --regression
sed '/^moves/a frobnicate server-1' "$scratch/broken.schedule" > "$scratch/wrong.schedule"
expect 2 'frobnicate' "$zksim" replay "$scratch/wrong.schedule" --regression

# A live run, too, says which of its scenario's faults came to nothing.
scenario nobody 'at 1s kill server 9' 'at 1s heal' 'run for 2s'
is_past_its_faults() { "$zksim" ctl --socket "$scratch/socket" state | awk 'NR == 1 { seconds = $1 + 0 } END { exit seconds < 1.5 }'; }
serve_until_interrupted() {
    "$zksim" serve "$scratch/nobody.scn" --port 0 --socket "$scratch/socket" &
    await is_past_its_faults
    kill -INT $!
    wait $!
}
expect 0 'names server 9, which does not exist' serve_until_interrupted

# Nobody can set the monotonic clock: one leader, and no session expires.
"$zksim" run scenarios/clock-jump.scn > "$scratch/jumps"
expect 0 ' 1 leader,' cat "$scratch/jumps"
expect_status 1 grep 'sessions expired' "$scratch/jumps"

conclude verdicts
