#!/usr/bin/env bash
# tests/plugins/rules.sh ZKSIM: each rule has a verdict of its own, a rule that checked less than it seems to warns, and a sweep
# fails if it never sees what a `sometimes` line names.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 1
zksim=$(realpath "$1")
source tests/support/expect.sh
export XDG_CACHE_HOME=$scratch/cache
unset CC CFLAGS
cp tests/data/plugins/models.c "$scratch"
cd "$scratch" || exit 1

# The compiled object spares each command a run of the preprocessor.
printf '%s\n' 'protocol models.c' 'nodes 1 node' 'run for 1s' > s.scn
expect 0 'as expected' "$zksim" run s.scn
find cache -name '*.so' -exec cp {} models.so ';'

scenario() { # NODES LINE...: writes s.scn
    printf '%s\n' 'protocol models.so' "nodes $1 node" "${@:2}" 'run for 2s' > s.scn
}
also() { # TEXT: the last command printed this, too
    cp out before
    expect 0 "$1" cat before
}
json() { # PATH COMMAND...: prints that member of the last line
    with_status '0|1' "${@:2}" --format json 2> /dev/null | tail -n 1 > last.json
    sqlite3 :memory: "SELECT '<' || json_extract(CAST(readfile('last.json') AS TEXT), '$1') || '>'"
}

# ---- requests that the model does not see, or cannot read ----
warns() { # RULE REQUESTS TEXT
    scenario 1 "ask nodes every 50ms: $2" "always $1"
    expect 1 "warning: 'always $1' $3" "$zksim" run s.scn --strict
}
holds() { # RULE REQUESTS
    scenario 1 "ask nodes every 50ms: $2" "always $1"
    expect 0 'as expected' "$zksim" run s.scn --strict
}
warns 'linearizable kv' 'put k $, read k' "leaves out 'read', because the model has only get, put, append"
expect 0 'NOT CHECKED' "$zksim" run s.scn --history left-out.db
expect 1 "leaves out 'read'" "$zksim" check left-out.db --strict
expect 0 "leaves out 'read'" "$zksim" show left-out.db --export left-out.edn
expect 0 "warning: s.scn, in 2 runs: 'always linearizable kv' leaves out 'read'" "$zksim" sweep s.scn --seeds 1..2
warns 'sequential register' 'write $, read, ping, add 1' "leaves out 'add', 'ping', because the model has only read, write, cas"
warns 'linearizable kv ignoring ping' 'put k $, get k, ping, add 1' "leaves out 'add', because"
holds 'linearizable kv ignoring ping add' 'put k $, get k, ping, add 1'
warns 'linearizable kv' 'put $, get k' "misreads 'put' with 1 argument, because the model expects 'put KEY VALUE'"
warns 'linearizable register' 'write $, read k' "misreads 'read' with 1 argument, because the model expects 'read'"
warns 'linearizable kv' 'put k $' 'had nothing to check, because no read succeeded'
warns 'linearizable kv ignoring get' 'put k $, get k' 'had nothing to check, because no read succeeded'
warns 'linearizable register' 'read' 'had nothing to check, because no update succeeded'
warns 'linearizable queue' 'enqueue $' 'had nothing to check, because no read succeeded'
holds 'linearizable queue' 'enqueue $, enqueue $, dequeue, drain'
scenario 2 'ask node-1 every 50ms: put a $' 'ask node-2 every 50ms: get b' 'always linearizable kv'
expect 1 'no read followed an update of the same key' "$zksim" run s.scn --strict
for model in counter set; do # an empty answer shows nothing of what was added
    scenario 1 'ask nodes every 50ms: add 1, read' "always linearizable $model"
    expect 1 "always linearizable $model is violated" "$zksim" run s.scn
done
scenario 1 'ask nodes: txn r x' 'always linearizable list-append'
expect 1 "cannot read the requests of an 'ask' line" "$zksim" run s.scn
scenario 1 'always linearizable kv ignoring pong'
expect 2 "s.scn:3:33: unknown operation 'pong'; did you mean 'ping'?" "$zksim" run s.scn

# ---- rules with nothing to check ----
warns 'at most 1 silent' ping "had nothing to check, because no node observed 'silent'"
warns 'at most 1 leads per term' ping 'had nothing to check, because there are no more nodes than it allows'
warns 'requests answered within 2s' ping 'had nothing to check, because its deadline does not fit into the run'
warns 'leads leads to silent within 3s' ping 'had nothing to check, because its deadline does not fit into the run'
scenario 1 'ask nodes every 50ms: ping' 'always requests answered within 1s' 'quiet from 1500ms'
expect 1 'does not fit into the quiet phase' "$zksim" run s.scn --strict
scenario 1 'always leads leads to silent within 1s' 'quiet from 1s' # the deadline is the last instant of the run
expect 1 'ends just as a wait reaches it' "$zksim" run s.scn --strict
holds 'silent leads to leads within 1s if any' ping
scenario 2 'always at most choose 1|1 leads' 'expect violated always at most 1 leads'
expect 0 'as expected' "$zksim" run s.scn

# ---- a verdict for each rule ----
one='always at most 1 leads per term' two='always at most 2 leads per term' same='always same term in leads'
rules=('ask nodes: write $, read, ping' "$two" "$one" "$same")
scenario 2 "${rules[@]}"
expect 1 "NOT as expected: violated $one" "$zksim" run s.scn --history one.db --report one.html
also "$one is violated:"
expect 0 "<b>$one is violated" cat one.html
expect 0 "invariant holds 1, $two holds 0, $one violated 1, $same holds 1" \
    sqlite3 one.db "SELECT group_concat(rule || ' ' || verdict || ' ' || (checked > 1), ', ') FROM v_rules"
expect 0 violated sqlite3 one.db "SELECT verdict FROM v_verdicts WHERE guarantee = 'rules'"
expect 0 "<[\"$one\",2,\"$one\"]>" json "\$.rules[2].rule', '\$.rules[2].checked', '\$.rules[2].finding.variant" "$zksim" check one.db
expect 0 "$(json '$.rules[0].checked' "$zksim" run s.scn)" json '$.rules[0].checked' "$zksim" check one.db
expect 1 "<failure message=\"violated $one\">" "$zksim" run s.scn --format junit
expect 1 "rules: broken-rule ($one)" "$zksim" sweep s.scn --seeds 1..2
expect 1 'invariant is violated' "$zksim" run s.scn --flaw owes
also "$one is violated"

expects() { # STATUS TEXT LINE...
    scenario 2 "${rules[@]}" "${@:3}"
    expect "$1" "$2" "$zksim" run s.scn --history expects.db
    [ "$1" = 2 ] || expect "$1" "$2" "$zksim" check expects.db
}
expects 0 'as expected' 'expect violated rules'
expects 0 'NOT CHECKED' "expect   violated  $one # a comment" 'expect all guarantees'
expects 1 "holds $two (expected to be violated)" "expect violated $two"
expects 1 "NOT as expected: violated $one" 'expect violated rules' "expect $one"
expects 1 'holds invariant (expected to be violated)' 'expect violated invariant'
expects 2 "did you mean '$same'?" "expect violated ${same}s"

# Both rules break with three nodes, but only the first with two.
scenario 3 "${rules[@]}"
expect 0 '3 nodes' "$zksim" shrink s.scn --seed 1 --effort 1 -o small.scn
expect 0 "expect   violated $two" cat small.scn
expect 0 '2 nodes' "$zksim" shrink s.scn --seed 1 --effort 1 --guarantee "$one" -o small.scn
expect 0 "$one is violated" "$zksim" run small.scn
expect 0 "<[\"rules\",\"$two\"]>" json "\$.guarantee', '\$.rule" "$zksim" why s.scn --seed 1 --steps 2 --samples 1

# ---- sometimes ----
seen() { # LINE COUNT
    scenario 3 "sometimes $1"
    expect 0 "<$2>" json '$.sometimes[0].seen' "$zksim" run s.scn
}
seen 'leads who>0' 2
seen 'leads who >= 0 who!= 1 term =1' 2
seen 'leads who<=1 term<1' 0
refused() { scenario 1 "sometimes $1" && expect 2 "$2" "$zksim" run s.scn; }
refused 'lead' "unknown observation 'lead'; did you mean 'leads'?"
refused 'leads turm=1' "unknown field 'turm'; did you mean 'term'?"
refused 'leads term=>1' "such as 'term>1'"
refused 'silent term=1' 'has no values'
refused 'choose leads|silent' "cannot leave a word to 'choose'"

scenario 1 'ask nodes: ping' 'sometimes busy'
expect 0 'not seen' "$zksim" run s.scn --strict --history never.db
expect 0 'sometimes busy|0' sqlite3 never.db 'SELECT line, seen FROM sometimes'
expect 0 'only a sweep of several seeds fails for that' "$zksim" sweep s.scn --seeds 1
expect 1 "NOT as expected: s.scn: 'sometimes busy' was never seen in 4 runs" "$zksim" sweep s.scn --seeds 1..4 --junit never.xml
expect 0 'tests="5" failures="1"' cat never.xml
shards() { # COUNT: sweeps as many seeds in as many shards
    rm -f shard-*.json
    for shard in $(seq "$1"); do
        expect 0 '"missed": false' "$zksim" sweep s.scn --seeds "1..$1" --shard "$shard/$1" --format json
        cp out "shard-$shard.json"
    done
}
shards 2
expect 1 'was never seen in 2 runs' "$zksim" merge shard-?.json
expect 1 'only the whole sweep fails for that' "$zksim" merge shard-1.json
scenario 1 'ask nodes: choose ping|write' 'sometimes busy' 'always at most 1 silent'
shards 4
expect_status 0 grep -q '"seen": 0, "missed"' shard-?.json
expect 0 'sometimes busy: seen in' "$zksim" merge shard-?.json
expect_status 0 cmp <("$zksim" merge shard-?.json --format json) <("$zksim" sweep s.scn --seeds 1..4 -j2 --format json 2> /dev/null)
printf '%s\n' 'servers 3' 'sometimes established epoch=1' 'sometimes sync-sent TRUNC' 'run for 1s' > zookeeper.scn
expect 1 'sometimes established epoch=1: seen in 2 of 2 runs' "$zksim" sweep zookeeper.scn --seeds 1..2
also "'sometimes sync-sent TRUNC' was never seen"

# ---- explorations ----
explores() { # STATUS TEXT NODES LINE...
    scenario "${@:3}" 'explore from boot' 'explore crashes 0' 'explore partitions 0'
    expect "$1" "$2" "$zksim" explore s.scn --strict
}
explores 0 "$same: holds" 2 'ask node-1: write 1, read' "$same" 'always linearizable register' 'sometimes busy'
also 'always linearizable register: holds'
also 'sometimes busy: seen'
explores 1 "'sometimes leads who>1' was never seen" 2 'sometimes leads who>1'
explores 1 "warning: 'always at most 1 silent' had nothing to check" 2 "$same" 'always at most 1 silent'
explores 1 "leaves out 'get'" 2 'ask nodes: write $, get' 'always linearizable register'
explores 1 'no read followed an update on any path' 1 'ask nodes: read, write $' 'always linearizable register'
explores 1 "NOT AS EXPECTED: violated $one" 3 "$two" "$one"
explores 0 "$two: violated" 3 "$two" "$one" "expect violated $two"
explores 1 "$one: violated; on a path that" 2 "$one" "$same" "expect violated $same"
also "holds $same (expected to be violated)"
explores 0 'invariant: violated' 2 "${rules[@]}" 'flaw owes' 'expect violated invariant'
expect 1 'sometimes established epoch=1: seen' "$zksim" explore zookeeper.scn --order walk --walks 5
also "'sometimes sync-sent TRUNC' was never seen"

conclude rules
