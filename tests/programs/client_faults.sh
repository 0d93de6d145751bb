#!/usr/bin/env bash
# tests/programs/client_faults.sh ZKSIM: lose-request, lose-answer and expire, on zksim's own clients.
set -uo pipefail
zksim=$(realpath "$1")
cd "$(dirname "$0")/../.." || exit
# shellcheck source=tests/support/expect.sh
source tests/support/expect.sh

# run LINE...: runs a scenario with these lines.
run() {
    printf '%s\n' 'clients 2' "$@" 'run for 30s' 'expect all guarantees' > "$scratch/s.scn"
    "$zksim" run "$scratch/s.scn" --strict
}
script='script client 1: at 2s create /a 1'

expect 0 'as expected' run 'at 1s lose-answer client 1' "$script => CONNECTIONLOSS, at 6s get /a => ok"
expect 0 'as expected' run 'at 1s lose-request client 1' "$script => CONNECTIONLOSS, at 6s get /a => NONODE"
expect 0 'as expected' run 'at 1s lose-request client 1 skip 1' "$script => ok, get /a => ok, set /a 2 => CONNECTIONLOSS"
expect 1 'no such request followed' run 'at 1s lose-request client 2' "$script => ok"
expect 0 'as expected' run 'at 1s lose-answer client 1 read' "$script => ok, get /a => CONNECTIONLOSS, at 6s get /a => ok"
expect 0 'as expected' run 'at 1s lose-answer client 1 delete' \
    "$script => ok, delete /b => NONODE, delete /a => CONNECTIONLOSS, at 6s get /a => NONODE"
expect 0 'as expected' run 'at 1s lose-answer client 1' 'at 1s lose-answer client 1' \
    "$script => CONNECTIONLOSS, at 6s set /a 2 => CONNECTIONLOSS, at 10s set /a 3 => ok"
expect 1 'no such request followed' run 'at 1s lose-answer client 1' 'quiet from 1500ms' "$script => ok"

# The session lasts for its whole timeout, and the client learns of its end.
expect 0 'as expected' run 'at 3s expire client 1' "$script ephemeral => ok, at 25s get /a => SESSIONEXPIRED" \
    'script client 2: at 11s get /a => ok, at 16s get /a => NONODE'

# The end of another cut does not save the session.  That cut has had an effect, because it might have lasted longer.
expect 0 'as expected' run 'at 3s expire client 1' 'at 4s isolate client 1 for 1s' \
    "$script => ok, at 25s get /a => SESSIONEXPIRED"

expect 1 'changed nothing' run 'at 3s expire leader' "$script"
expect 2 "did you mean 'setData'" run 'at 1s lose-answer client 1 setdata'
expect 2 'has no duration' run 'at 1s lose-answer client 1 for 1s'
expect 0 'as expected' run 'chaos kinds=lose-answer,lose-request,expire 1s..15s' 'workload mixed'
conclude client_faults
