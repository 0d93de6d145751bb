#!/usr/bin/env bash
# tests/explore/explore.sh ZKSIM: what `explore` finds, `replay` shows; a limit is never a proof; an interrupt tells what was covered.
set -uo pipefail
cd "$(dirname "$0")/../.."
zksim=$1
source tests/support/expect.sh

# check 'WHAT' COMMAND...: it succeeds.
check() {
    echo >> "$tally/checks"
    "${@:2}" > "$scratch/check.out" 2>&1 || failed "$1" "$scratch/check.out"
}

# scenario NAME < LINES: in the scratch directory.
scenario() {
    { echo "title $1"; cat; echo 'run for 10s'; echo 'explore defaults off'; } > "$scratch/$1.scn"
}

# breaks NAME GUARANTEE OPTIONS...: explore finds it, without reductions with one worker and two as early; the schedule shows the same in the simulator.
breaks() {
    local name=$1 guarantee=$2 depth=
    shift 2
    for jobs in '1 --no-reduction' '2 --no-reduction' 1 2; do
        # shellcheck disable=SC2086
        with_status 1 "$zksim" explore "$scratch/$name.scn" "$@" -j $jobs -o "$scratch/$name.$jobs" --format json > "$scratch/$name.json"
        check "$name breaks $guarantee, -j $jobs" grep -q "\"guarantee\": \"$guarantee\", \"verdict\": \"violated\"" "$scratch/$name.json"
        check "$name: the schedule of -j $jobs shows it" grep -qE "^shows +$guarantee" "$scratch/$name.$jobs"
        with_status 1 "$zksim" replay "$scratch/$name.$jobs" > "$scratch/$name.replay"
        check "$name: replayed" grep -qE "^ *$guarantee +violated" "$scratch/$name.replay"
        depth="$depth $(grep -o '"depth": [0-9]*' "$scratch/$name.json")"
    done
    # shellcheck disable=SC2086
    set -- $depth
    check "$name: one worker and two find it at the same depth" [ "$2" = "$4" ]
    check "$name: reductions find no shorter way" [ "$2" -le "$6" ]
}

# ends STATUS NAME 'TEXT' OPTIONS...: explore says so, and that nothing holds of which it does not know.
ends() {
    local status=$1 name=$2 text=$3
    shift 3
    with_status "$status" "$zksim" explore "$scratch/$name.scn" "$@" > "$scratch/$name.out" 2>&1
    check "$name $*: $text" grep -qF -- "$text" "$scratch/$name.out"
    if [[ $text != 'complete: '* ]]; then
        check "$name $*: no bound looks like a proof" bash -c "! grep -qE ' holds( |$)' '$scratch/$name.out'"
    fi
}

scenario disagreement << 'END'
atomic-commit 3pc coordinator=C participants=A,B
explore from boot
explore prompt boot,connect
explore partitions 1
explore timeouts 3
explore timing reliable
END
breaks disagreement ac-agreement

scenario early-ack << 'END'
servers 3
clients 1
script client 1: create /a 1
flaw ack-before-fsync
explore from established
explore prompt election,connect,close,requests,boot,client,tasks
explore kills 2
explore restarts 2
END
breaks early-ack committed-never-truncated

scenario standalone << 'END'
servers 1
clients 2
set standalone 1
script client 1: create /a 1, set /a 2
script client 2: exists /a, exists /a
explore from established
explore crashes 1
explore kills 1
explore restarts 1
END
ends 0 standalone 'complete: every order'

scenario late-event << 'END'
servers 1
clients 2
script client 1: create /a 1, get /a watch, get /a
script client 2: set /a 2
flaw notify-after-reply
explore from established
explore prompt election,connect,close,requests,boot
END
breaks late-event no-lost-watch

scenario hasty-read << 'END'
servers 3
clients 1
script client 1 pipelined: create /a 1, get /a
flaw read-ahead-of-own-write
explore from established
explore prompt election,connect,close,requests,boot
END
breaks hasty-read read-your-writes
ends 1 hasty-read 'This path to the violation, which cannot be shortened'
ends 1 hasty-read 'The shortest path to the violation' --no-reduction

scenario sound << 'END'
servers 2
clients 1
script client 1: create /a 1, set /a 2
explore from established
explore prompt election,connect,close
explore crashes 1
explore resets 1
END
ends 0 sound 'complete: every order'
"$zksim" explore "$scratch/sound.scn" --run-every-step --format json | grep -o '"distinct": [0-9]*, "transitions": [0-9]*' > "$scratch/every"
"$zksim" explore "$scratch/sound.scn" -j 2 --format json | grep -o '"distinct": [0-9]*, "transitions": [0-9]*' > "$scratch/remembered"
check 'remembering steps changes nothing' cmp "$scratch/every" "$scratch/remembered"
ends 0 sound 'complete: every order' --reductions deliveries,partitions
check 'reductions are told' grep -qF 'put off until they make a difference: deliveries, partitions' "$scratch/sound.out"
ends 2 sound "unknown reduction 'delivery'" --reductions delivery
ends 2 sound 'contradict each other' --reductions deliveries --no-reduction
ends 2 sound '--reductions works with breadth' --reductions deliveries --order depth
ends 2 sound '--no-reduction works with breadth and depth' --no-reduction --order walk
ends 1 sound 'limit of states' --states 300 --checkpoint "$scratch/reduced"
ends 2 sound "that was 'reductions local-steps deliveries partitions', and this is 'no reductions'" --resume "$scratch/reduced" --no-reduction
ends 1 sound 'up to 9 choices, and some longer' --resume "$scratch/reduced" --depth 9
ends 0 sound 'complete: every order' --resume "$scratch/reduced"
check 'a checkpoint changes nothing' grep -qF "states   $(grep -o '[0-9]*' "$scratch/every" | head -1) distinct" "$scratch/sound.out"
ends 2 sound 'uses one process; -j works with breadth' --order depth -j 2
ends 2 sound 'uses one process; -j works with breadth' --order guided -j 2
ends 2 sound 'cannot continue from a checkpoint' --order depth --checkpoint "$scratch/none"
ends 2 sound 'cannot continue from a checkpoint' --order guided --checkpoint "$scratch/none"
ends 2 sound 'impossible: symmetry works only between sites of an atomic commit' --symmetry on
ends 2 sound '--symmetry works with breadth' --order depth --symmetry on
ends 2 sound '--symmetry takes on or off' --symmetry yes
check 'what cannot be is status 2' bash -c "'$zksim' explore '$scratch/sound.scn' --symmetry on; [ \$? = 2 ]"
check 'and so is an order it does not go with' bash -c "'$zksim' explore '$scratch/sound.scn' --order walk --symmetry on; [ \$? = 2 ]"
check 'two processes for depth are status 2' bash -c "'$zksim' explore '$scratch/sound.scn' --order depth -j 2; [ \$? = 2 ]"
for order in depth walk pct guided; do
    check "a checkpoint of $order is status 2" bash -c "'$zksim' explore '$scratch/sound.scn' --order $order --checkpoint '$scratch/none'; [ \$? = 2 ]"
    check "$order wrote none" [ ! -e "$scratch/none" ]
done
ends 1 sound 'not complete: the search reached its depth limit; it tried every order of up to 5 choices, and none longer' --depth 5
ends 1 sound 'not complete: the search reached its limit of states' --states 300
ends 1 sound 'not complete: the search reached its memory limit' --memory 8700KiB
ends 1 sound 'not complete: the search reached its memory limit' --memory 8700KiB -j 2
ends 3 sound 'the memory limit is too low to begin' --memory 1MiB

scenario begun << 'END'
servers 3
clients 1
script client 1: create /a 1
explore from established
explore start crash server-1
explore start settle
explore restarts 1
explore fair 1000
explore prompt boot,election,connect,close,quorum,client,disk,tasks
END
ends 0 begun 'complete: each path'
check 'what happened before is told' grep -qF 'after    crash server-1; settle' "$scratch/begun.out"
ends 1 begun 'after 5 events of a fair schedule some servers do not serve' --fair 5
sed 's/start settle/start crash server-1/' "$scratch/begun.scn" > "$scratch/twice.scn"
ends 2 twice 'explore start crash server-1: this move is not possible at that point'
sed 's/start settle/start prompt everything/' "$scratch/begun.scn" > "$scratch/prompt.scn"
ends 2 prompt 'is not a list of move classes'

scenario endless << 'END'
servers 3
clients 2
script clients: create /a 1, set /a 2, get /a watch, delete /a
explore from boot
explore crashes 3
explore restarts 3
explore timeouts 9
END
ends 1 endless 'not complete: the search reached its time limit' --time 1s
for jobs in 1 2; do
    env --default-signal=INT "$zksim" explore "$scratch/endless.scn" -j $jobs > "$scratch/endless.out" 2>&1 &
    await has_worked $! 100
    kill -INT $!
    with_status 1 wait $!
    check "an interrupt tells what was covered, -j $jobs" grep -qE 'not complete: interrupted' "$scratch/endless.out"
    check "and how much that was, -j $jobs" grep -qE 'states +[1-9][0-9]* distinct' "$scratch/endless.out"
done

# What is not watched is said, and cannot be asked for in silence.
lock=scenarios/explore/lock-fenced.scn
"$zksim" explore $lock --guarantee fenced-exclusion > "$scratch/fenced.out"
check 'what nobody asked for is not watched' grep -qE 'NOT CHECKED, unless a line .expect. names them: .* mutual-exclusion ' "$scratch/fenced.out"
"$zksim" explore scenarios/explore/3pc-partition.scn > "$scratch/sites.out"
check 'nobody is sent to ask for what cannot break' grep -qE 'NOT CHECKED, unless a line .expect. names them: ac-validity ac-stability ac-non-blocking$' "$scratch/sites.out"
"$zksim" explore scenarios/explore/tasks.scn --format text > "$scratch/tasks.out"
check 'what nobody can break is not named' awk '/group-membership|ac-/ { exit 1 }' "$scratch/tasks.out"
check 'bounded-staleness is watched where it is asked for' grep -qE 'NOT CHECKED, unless a line .expect. names them: .*bounded-staleness' "$scratch/tasks.out"
for name in group-membership ac-agreement mutual-exclusio; do
    with_status 2 "$zksim" explore $lock --guarantee $name > "$scratch/refused.out" 2>&1
    check "--guarantee $name: why" grep -qE "no node in .* can break $name|unknown guarantee '$name'" "$scratch/refused.out"
done

# Closures that never rest: of messages alone, and with pauses that an observer draws.
circles=scenarios/explore/zab-observer-counts.scn
for options in '-j 1 --no-reduction' '-j 2 --no-reduction' '--order depth'; do
    # shellcheck disable=SC2086
    "$zksim" explore "$circles" $options --format json > "$scratch/circles.json"
    check "circles are left, $options" grep -q '"complete": true' "$scratch/circles.json"
    grep -o '"distinct": [0-9]*' "$scratch/circles.json" >> "$scratch/circles"
done
check 'and all come to the same' [ "$(sort -u "$scratch/circles" | wc -l)" = 1 ]

# Server 1 still follows a leader that has lost its power.  Its client misses the event until a timeout, and the plan has none.
{
    printf '%s\n' 'servers 5' 'clients 2' 'script client 1 at 2: create /a 1' 'script client 2 at 1: exists /a watch' 'run for 10s' \
        'explore from established' 'explore prompt boot,election,connect,close,quorum,client,disk,tasks'
    printf 'explore start %s\n' 'request client-2' 'kill server-5 losing nothing' 'crash server-'{2,3,4} 'boot server-'{2,3,4}
} > "$scratch/stale.scn"
check 'a watch at a server that follows a dead leader is not lost' "$zksim" explore "$scratch/stale.scn" --defaults off

# Server 1 leads a new epoch and then follows.  It turns its client away until the expiry of the session brings a transaction.
printf '%s\n' 'servers 2' 'clients 1' 'script client 1 at 1: exists /a watch, create /a 1' 'run for 10s' 'explore from established' \
    'explore prompt boot,election,connect,close,quorum,client,requests,apply,sync,disk' 'explore crashes 1' 'explore kills 1' \
    'explore restarts 1' > "$scratch/ahead.scn"
for option in --recovery --fair=400; do
    "$zksim" explore "$scratch/ahead.scn" --defaults off "$option" > "$scratch/ahead" 2>&1
    check "a client that is ahead of its only server recovers, $option" grep -q '^  available-after-heal  *holds' "$scratch/ahead"
    check "its attempts until then are no livelock, $option" bash -c "! grep -q livelock '$scratch/ahead'"
done

with_status 1 "$zksim" explore explore/zab --flaw zk-2355 -o "$scratch/two.schedule" > "$scratch/two" 2>&1
check 'what breaks on another way does not get the story of this one' grep -q '^  agreement .*on another path' "$scratch/two"

conclude explore
