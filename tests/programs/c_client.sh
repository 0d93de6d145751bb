#!/usr/bin/env bash
# tests/programs/c_client.sh ZKSIM: Apache's single-threaded C client runs unmodified in a node, in runs and in searches.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit
zksim=$1
# shellcheck source=tests/support/expect.sh
source tests/support/expect.sh
export CPATH=$PWD/build/c-client/include LIBRARY_PATH=$PWD/build/c-client/lib
master=scenarios/protocols/libzookeeper/master.scn
explored=scenarios/protocols/libzookeeper/explore/master.scn
rule='always at most 1 leads per term'

if [ ! -f "$(cc -print-file-name=libzookeeper_st.a)" ]; then
    echo "SKIPPED: this machine lacks Apache's C client; 'make setup-c-client' gets it"
    exit
fi

# ---- master election under chaos ----
seeds=$(volume 20 500)
expect 0 ' 0 not as expected' "$zksim" sweep $master --seeds "1..$seeds" --strict
expect 1 "violated $rule" "$zksim" sweep $master --seeds 1..50 --flaw trusts-retry --fail-fast
digest=$("$zksim" sweep $master --seeds 1..4 2> /dev/null | grep '^digest ')
expect 0 "${digest:-no digest}" "$zksim" sweep $master --seeds 1..4 -j2
expect 0 "${digest:-no digest}" env CFLAGS=-O0 "$zksim" sweep $master --seeds 1..4
expect 0 'as expected' "$zksim" run $master --sanitize

# ---- and explored ----
expect 0 "$rule: holds" "$zksim" explore $explored
states=$(grep -o '[0-9]* distinct' "$scratch/out")
expect 0 "${states:-no states}" "$zksim" explore $explored --run-every-step
expect 0 "guarantees to its clients were not watched" "$zksim" explore $explored -j2 --verbose
cp "$scratch/out" "$scratch/report"
expect_status 0 grep -q "$states" "$scratch/report"
expect_status 1 grep -E '(linearizable-writes|no-lost-watch|durable-acknowledged-writes) +holds' "$scratch/report"
expect 2 'cannot watch linearizable-writes' "$zksim" explore $explored --guarantee linearizable-writes
expect 1 'A replay confirms it' "$zksim" explore $explored --flaw trusts-retry -o "$scratch/found"
with_status 1 "$zksim" replay "$scratch/found" > "$scratch/replayed" 2>&1
expect_status 0 grep -x "NOT as expected: violated $rule" "$scratch/replayed"

# ---- handles and hosts ----
own=$scratch/own.scn
scenario() { printf '%s\n' "protocol $PWD/tests/data/plugins/c-client.c" 'nodes 1 app' "$@" 'run for 10s' > "$own"; }
# The znode is gone long before its session could expire.
scenario 'servers 3' 'expect all guarantees' 'expect observed done'
expect 0 'as expected' "$zksim" run "$own" --history "$scratch/h.db" --record messages
expect 0 'host.name=app-1' "$zksim" show "$scratch/h.db" --from 0s --node app-1
expect 0 '[server-2,server-3]' sqlite3 "$scratch/h.db" \
    "select '[' || group_concat(node) || ']' from v_timeline where text like 'session-attached%'"
scenario 'servers 3' 'set use 1' 'sometimes reaches server='{1,2,3}
expect 0 ' 0 not as expected' "$zksim" sweep "$own" --seeds 1..20
# Only its pings keep this session.
expect 0 ' 0 sessions expired' "$zksim" sweep "$own" --seeds 1..20
# An event that has arrived during a pause is read before the receive timeout is tested.
printf '%s\n' "protocol $PWD/tests/data/plugins/c-client.c" 'nodes 2 app' 'servers 1' 'set use 5' 'run for 10s' \
    'at 0s isolate app 2 for 3s' 'at 1s pause app 1 for 4.5s' 'expect observed done' > "$own"
expect_status 0 "$zksim" run "$own"
expect 0 ' 0 not as expected' "$zksim" sweep "$own" --seeds 1..5 --set tcpPieces=100%

# ---- what is not simulated ----
scenario
expect 1 "add 'servers 3'" "$zksim" run "$own"
scenario 'servers 3' 'set use 2' 'set readOnlyMode 1' 'at 1s crash server '{1,2} 'at 4s crash app 1 for 1s'
expect 1 'leave out ZOO_READONLY' "$zksim" run "$own"
scenario 'servers 3' 'set use 3'
expect 1 'more than 16 ZooKeeper handles' "$zksim" run "$own"
scenario 'servers 1' 'set use 4'
expect 1 'which an exploration cannot follow' "$zksim" explore "$own" -o "$scratch/found"

calls() { # FUNCTION 'FIRST LINE' ['FIELDS']
    printf '%s\n' '#include <zksim.h>' "$2" "void $1(void);" "static void start(void) { $1(); }" \
        "ZKSIM_PROTOCOL(.roles = \"app\", .start = start, ${3:-});" > "$scratch/calls.c"
    printf '%s\n' 'protocol calls.c' 'servers 1' 'nodes 1 app' 'run for 1s' > "$own"
    "$zksim" run "$own"
}
library='ZKSIM_LIBRARY("zookeeper_st");'
expect 2 'TLS and SASL are not simulated' calls zookeeper_init_ssl "$library"
expect 2 'TLS and SASL are not simulated' calls zookeeper_init_sasl "$library"
expect 2 'has no blocking calls' calls zoo_get "$library"
expect 2 "needs the timer 'zookeeper'" calls zerror "$library" '.timers = "zookeeper"'
expect 1 'calls listen(), which does not work' calls listen "$library"
# Without the library there are no sockets.
expect 1 'calls connect(), which does not work' calls connect ''
expect 1 'calls getaddrinfo(), which does not work' calls getaddrinfo ''
sed -i "s,^nodes.*,& from $PWD/tests/data/plugins/c-client.c," "$own"
expect 2 'must link it too' "$zksim" run "$own"

conclude c_client
