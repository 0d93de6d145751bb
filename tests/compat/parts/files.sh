#!/usr/bin/env bash
# Histories, schedules, checkpoints, failures, shards and disks of earlier releases still open.
# shellcheck source-path=SCRIPTDIR source=../common.sh
. "$(dirname "$0")/../common.sh"
cd "$samples" || exit 2

# histories: the same verdicts, counts and digest as when they were written
want 0 'digest a747f67e4aa5b1d5' zksim check history-ops.db
also 'durable-acknowledged-writes is violated'
want 0 'digest 85c095349e9c4894' zksim check history-messages.db
want 0 'NEWLEADER' zksim show history-messages.db
want 0 'established' zksim show --timeline history-messages.db
want_status 0 zksim show --output messages.svg history-messages.db
want 0 '</svg>' cat messages.svg
want_status 0 zksim plot latency history-ops.db -o latency.svg
want 0 '</svg>' cat latency.svg
want 0 'ac-agreement is violated' zksim check history-replayed.db
want 0 'as expected' zksim check history-recipe.db
want 0 'as expected' zksim check history-inherited.db
want 0 'as expected' zksim check history-served.db
want 1 '2.243 s simulated, 229 events, 1 crash, 1 fault, 1 leader, 7 operations, 3 acknowledged writes' zksim check history-killed.db
want 0 'digest 7c769bea02d977a8' zksim check history-1.0.db
want 1 'digest 258f7359b13d8e77' zksim check history-own.db
also 'always linearizable register is violated'
also 'rules                          violated'
want 0 'keeper-1' zksim show history-own.db
also 'hello'
want_status 0 zksim report history-own.db -o own.html
want 0 '</html>' cat own.html
want 0 'as expected' zksim check history-register.db
want 0 'digest 9ec2697cbe8e824f' zksim check history-37d30921.db
also 'durable-acknowledged-writes is violated'
want 0 'digest 5a07c1483577565d' zksim check history-gossip.db
also 'sometimes learned count>0'
want 0 '(duplicate) elements=6' zksim show --variables history-gossip.db
also 'ever_known=2 known=2'
want 0 'digest abe1c4b06847d27f' zksim check history-3a27bab4.db
want 0 'clock-jump server 1 30..31s' zksim show --timeline history-3a27bab4.db
want_status 0 zksim plot clocks history-3a27bab4.db -o clocks.svg
want 0 'digest 1a5018697245b776' zksim check history-5e323cd9.db
also '2015 events, 2 crashes, 1 partition, 9 faults, 1 leader, 93 operations, 41 acknowledged writes'
also 'script answers               met'
also 'sessions-lost = 1            met'
also 'client 2 becomes expired     met'
also 'znode /a is absent           met'
also 'znode /b is absent is violated'
want 0 'lose-request client 1 read skip 1: client-1' zksim show --timeline history-5e323cd9.db
also 'expire client 2: client-2'
also 'rolling-restart followers every 1s for 200..300ms: server-2'
also 'configure syncLimit=7: server-1'
want_status 0 zksim report history-5e323cd9.db -o 5e323cd9.html
want 0 '</html>' cat 5e323cd9.html
want 0 'digest 1d468c580a6fc5db' zksim check history-program.db
also 'mutual-exclusion               holds'
also 'always works leads to done within 3s holds'
want 0 'works job=1 copy=0' zksim show history-program.db --rows 400
want 0 'digest 4b8d382a17c02607' zksim check history-apache.db --strict
also 'accepted bug replaced-container'
also 'note: Apache ZooKeeper 3.8.0 ran from'
want 1 'NOT as expected: 2 warnings' zksim check history-warnings.db --strict
want 0 'NOT CHECKED' zksim check history-warnings.db
also 'note: line 5'
also 'digest ee772fe4f77041ed'
want 1 'NOT as expected: 1 warning' zksim check history-2b37bd61.db --strict
also 'digest b7ecaeb924c38204'
also 'note: line 7'
also 'warning: line 8'
want 0 '"cause": "pause"' zksim check history-2b37bd61.db --format json # the held thread explains the outage
want 0 'hold leader Leader.propose 100ms for 3s: server-3' zksim show --timeline history-2b37bd61.db
want 1 'digest bbf786ba2e2b1ef1' zksim check history-880647f6.db
also '5 of 7 acknowledged values are lost: 1, 4..7'
want 0 'digest 691cec702dea5b59' zksim check history-62aa60f0.db --strict # a cas that was FAILED is not checked
also 'always answers are unique ignoring read write holds'
want 0 'digest a3f89d53e9f032f4' zksim check history-091aa993.db --strict
also 'script answers  met     2 of 2 as expected'
want 0 'its part in server-conformance is violated' zksim check history-older-name.db
also 'digest 048c4c90d5243597'

# schedules: the same guarantee breaks, or the same moves are made
want 0 'ac-agreement is violated' zksim replay found.schedule
also 'digest 5b76016474c3537d'
want 1 '8 events' zksim replay walked.schedule
want 0 'no-lost-watch is violated' zksim replay watch.schedule
want 0 'its part in durable-server-state is violated' zksim replay older-name.schedule
sed -i "s|@SAMPLES@|$PWD|" mine.schedule # it names its protocol by an absolute path
want 0 '9 events' zksim replay mine.schedule

# a checkpoint: goes on, or is refused because another build wrote it; nothing else
want_status '0|2|3' zksim explore ../scn/explored.scn --resume search.checkpoint
said 'a guarantee breaks' || said 'another program' || failed 'search.checkpoint is neither resumed nor refused for its build' "$scratch"/{out,err}

# a shrunk scenario, and what a sweep leaves of a failure
want 0 'committed-never-truncated is violated' zksim run shrunk.scn
also 'with simulation 1'
want 1 'violated committed-never-truncated' zksim run shrunk-0951bb3e.scn --regression
also 'with simulation 2'
want '0|1' 'digest' zksim run shrunk-37d30921.scn
want '0|1' 'digest' zksim run shrunk-10085f75.scn
want '0|1' 'digest' zksim run shrunk-3a27bab4.scn
want '0|1' 'digest' zksim run shrunk-5e323cd9.scn
want 1 'violated durable-server-state' zksim run shrunk-2b37bd61.scn --regression
want 1 'violated durable-server-state' zksim run shrunk-880647f6.scn --regression
want 1 'violated durable-server-state' zksim run shrunk-62aa60f0.scn --regression
want 1 'violated durable-server-state' zksim run shrunk-091aa993.scn --regression
want 0 'is violated' zksim run failures/blackout-4-linearizable-writes/shrunk.scn
want 1 'linearizable-writes is violated' zksim check failures/blackout-4-linearizable-writes/history.db
want 1 'linearizable-writes is violated' bash failures/blackout-4-linearizable-writes/command.txt

# shards
want 1 '8 runs, 6 not as expected, 40 s simulated, 38849 events' zksim merge shard-1.json shard-2.json
want 1 '4 runs, 3 not as expected, 20 s simulated, 21598 events' zksim merge shard-1.0-1.json shard-1.0-2.json
also 'digest 24eb60eaa72ebacc'
want 1 'digest 5d065efa06fbd72b' zksim merge shard-0951bb3e.json
want 1 '6 runs, 4 not as expected' zksim merge shard-1.0-1.json shard-1.0-2.json shard-0951bb3e.json
want 1 'digest 5d065efa06fbd72b' zksim merge shard-37d30921.json
want 1 'digest 5d065efa06fbd72b' zksim merge shard-3a27bab4.json
want 1 'digest 5d065efa06fbd72b' zksim merge shard-5e323cd9.json
want 1 'digest 5d065efa06fbd72b' zksim merge shard-2b37bd61.json
want 1 'digest 5d065efa06fbd72b' zksim merge shard-880647f6.json
want 1 'digest 5d065efa06fbd72b' zksim merge shard-62aa60f0.json
want 1 'digest 5d065efa06fbd72b' zksim merge shard-091aa993.json

# disks
want 0 'as expected' zksim run ../scn/small.scn --seed 3 --load-disks disks
want 0 'digest b9d466b6d78f7fcd' zksim run ../scn/small.scn --seed 3 --load-disks disks --set version=3.8
want 0 'digest c1c19a2fd8220eb0' zksim run ../scn/small.scn --seed 3 --load-disks disks --set version=3.8 --set digestEnabled=0 # as 27c9a80 ran it
want 0 'as expected' zksim run ../scn/brief.scn --load-disks disks-1.0
end_part
