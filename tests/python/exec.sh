#!/usr/bin/env bash
# tests/python/exec.sh ZKSIM: `protocol exec` finds its command, stored files keep it, and no process outlives zksim.
# shellcheck disable=SC2016 # the program expands its own variables
set -uo pipefail
zksim=$(realpath "$1")
cd "$(dirname "$0")/../.." || exit
# shellcheck source=tests/support/expect.sh
source tests/support/expect.sh
folder="$scratch/it's here"
mkdir -p "$folder" "$scratch/elsewhere"
cp tests/data/programs/counter.sh "$folder"
cd "$scratch/elsewhere" || exit
scenario=$folder/s.scn

# command_is COMMAND LINE...
command_is() { printf '%s\n' "protocol exec $1" 'nodes 2 n' 'run for 1s' "${@:2}" > "$scenario"; }
# trick_is CODE LINE...
trick_is() { command_is "./counter.sh '$1'" "${@:2}"; }
# query SQL: asks the history of a run.
query() {
    rm -f h.db
    "$zksim" run "$scenario" --history h.db --record messages > /dev/null 2>&1
    echo "found $(sqlite3 h.db "$1")."
}
# The number of an early process may belong to another one by now, which works in another folder.
have_ended() {
    local process
    while read -r process; do [ ! "/proc/$process/cwd" -ef "$folder" ] || return; done < "$folder/pids"
}

# ---- settings, files, fields, variables and printed lines ----
trick_is 'echo "{\"print\":\"said\"}"; echo logged >&2' 'set ms 50' 'at 520ms crash n-2' 'at 600ms restart n-2' 'expect observed got'
expect 0 'as expected' "$zksim" run "$scenario"
expect 0 'found 0.' query "SELECT count(*) FROM variables WHERE name = 'count' AND value = '0' AND time_ns > 500e6"
expect 0 'n=12 drawn' "$zksim" show h.db
expect 0 '[said]' "$zksim" show h.db
expect 0 '[logged]' "$zksim" show h.db
expect 0 'found 0.' query "SELECT count(*) FROM messages WHERE fields LIKE '%\$%' OR fields LIKE '%type%'"
expect 0 "$("$zksim" sweep "$scenario" --seeds 1..3 -j 1 2>&1 | grep ^digest)" "$zksim" sweep "$scenario" --seeds 1..3 -j 2
trick_is 'echo "{\"arm\":\"t\",\"ms\":0,\"jitter\":700}"'
jittered=$("$zksim" run "$scenario" 2>&1 | grep ^digest)
trick_is 'echo "{\"random\":700}"; read -r line; echo "{\"arm\":\"t\",\"ms\":${line//[^0-9]/}}"'
expect 0 "${jittered:-no digest}" "$zksim" run "$scenario"

# ---- ZooKeeper's client ----
cat > "$folder/requests" << 'END'
{"zk":"create","path":"/a","data":"\u00ff","ephemeral":true}
{"zk":"get","path":"/a","then":2,"watch":3}
{"zk":"children","path":"/","then":4}
{"zk":"delete","path":"/a","version":7,"then":5}
{"zk":"set","path":"/a","data":"b"}
END
trick_is 'echo "{\"zk\":\"open\",\"then\":1}"' 'servers 1' 'set ms 200'
expect 0 'as expected' "$zksim" run "$scenario" --history news.db --record messages
"$zksim" show news.db > news
for news in '"zk":2,"what":0,"version":0,"is_mine":true' '"data":"\u00ff"' '"children":["a"' '"zk":5,"what":-103' '"zk":3,"what":3'; do
    expect 0 "$news" cat news
done

# ---- reading a history starts nothing, and the debugger names the command ----
rm "$folder/pids"
expect_status 0 "$zksim" check h.db
expect_status 0 "$zksim" report h.db -o page.html
expect_status 1 test -e "$folder/pids"
expect 0 'starting and running the protocol exec in ' "$zksim" debug h.db < /dev/null

# ---- a shrunk scenario finds the command from its own folder ----
trick_is 'echo "{\"fail\":\"gives up\"}"; continue' 'at 900ms crash n-1'
expect 1 'gives up' "$zksim" run "$scenario"
if is_slow; then
    "$zksim" shrink "$scenario" --seed 1 -o small.scn > /dev/null 2>&1
    expect 0 "protocol exec in '../it'\\''s here/' ./counter.sh " cat small.scn
    expect 0 'violated' env -C / "$zksim" run "$PWD/small.scn"
fi

# ---- a new process gets the state of the other nodes ----
trick_is 'echo "it broke" >&2; exit 7'
expect 1 'the program ends without an answer (status 7): it broke' "$zksim" run "$scenario"
expect 0 'found 1 9.' query "SELECT count(*) || ' ' || (SELECT max(value + 0) FROM variables) FROM faults WHERE detail LIKE '%broke%'"

# ---- a wrong line ends only its node ----
while IFS='~' read -r line text; do
    echo "$line" > "$folder/line"
    trick_is 'cat line'
    expect 1 "$text" "$zksim" run "$scenario"
done << 'END'
hello~no JSON object (print to the standard error instead): hello
{"arm":"t","ms":-1}~`ms` has to be a whole number from 0
{"dest":"n-3","body":{"type":"count"}}~`dest` has to be the name of a node
{"dest":"n-1","body":{"type":"other"}}~one of the table's `messages`
{"append":"f","data":"\u0100"}~characters up to U+00FF
{"random":0}~asks a question that has no answer here
{"answer":1}~answers a request that nobody waits for
END

# ---- a program that cannot begin ----
while IFS='~' read -r command text; do
    command_is "$command"
    expect 2 "$text" "$zksim" run "$scenario"
done << 'END'
~a command is missing
sh 'x~a quote is not closed
no-such-program~there is no such program in the PATH
./missing~./missing: No such file or directory
echo '{"zksim":2}'~`zksim` has to be 1
echo '{"zksim":1,"roles":["a b"]}'~`roles` has to be a list of at most 64 names
echo '{"done":true}'~first line is not its table
END
echo > "$folder/p.py"
printf '%s\n' 'protocol p.py' 'nodes 1 n' > "$scenario"
expect 2 'there is no python3 in the PATH' env PATH=/nowhere "$zksim" run "$scenario"

# ---- no process stays behind, not even one in another session ----
escapes='(setsid sleep 1000 & echo $! >> pids)'
trick_is "$escapes"
expect 0 'as expected' "$zksim" run "$scenario"
expect_status 0 have_ended
expect 0 '2 runs' "$zksim" sweep "$scenario" --seeds 1..2 -j 2
expect_status 0 have_ended
trick_is "$escapes; touch stuck; sleep 1000"
for signal in TERM KILL; do
    rm -f "$folder/stuck"
    "$zksim" run "$scenario" > /dev/null 2>&1 &
    await test -e "$folder/stuck"
    expect_status 1 have_ended
    kill -$signal $!
    expect_status $((128 + $(kill -l $signal))) wait $!
    await have_ended
done

# ---- steps that do not end ----
if is_slow; then
    trick_is 'while :; do :; done'
    expect 1 'does not return' "$zksim" run "$scenario"
    trick_is 'yes {\"print\":\"more\"}'
    expect 1 'does not return' "$zksim" run "$scenario"
    trick_is 'cat /dev/zero'
    expect 1 'more than 64 MiB in one step' "$zksim" run "$scenario"
    trick_is 'while :; do echo {\"random\":2}; read -r line; done'
    expect 1 'does not return' "$zksim" run "$scenario"
    trick_is 'continue'
    expect 1 'waits and does not answer' "$zksim" run "$scenario"
fi
expect_status 0 have_ended

conclude exec
