#!/usr/bin/env bash
# tests/programs/guarantees.sh ZKSIM: ZooKeeper's guarantees are checked through kazoo programs, without false alarms.
set -uo pipefail
zksim=$(realpath "$1")
cd "$(dirname "$0")/../.." || exit
# shellcheck source=tests/support/expect.sh
source tests/support/expect.sh
cp tests/data/programs/varied.{py,scn} "$scratch"
cd "$scratch" || exit

# program NAME LINE...: these lines follow the start of a client.
program() {
    printf '%s\n' 'import os, time, zksim' 'from kazoo.client import KazooClient' 'hosts = os.environ["ZKSIM_HOSTS"]' \
        'zk = KazooClient(hosts)' 'zk.start()' "${@:2}" > "$1.py"
}
# run SECONDS LINE...
run() {
    printf '%s\n' "${@:2}" "run for $1s" > s.scn
    "$zksim" run s.scn --strict
}
holds() { expect 0 'as expected' run "$@" 'expect all guarantees'; }

# ---- no false alarm ----
expect 0 ' 0 not as expected' "$zksim" sweep varied.scn --seeds "1..$(volume 2 40)"

program hung 'zk.exists("/a", print)' 'zk.add_listener(lambda state: state == "CONNECTED" and time.sleep(999))' 'time.sleep(999)'
program slow 'zk.stop()' 'KazooClient(hosts, connection_retry=dict(max_tries=-1, delay=500, max_delay=500)).start()' 'time.sleep(999)'
program many 'for _ in range(12): KazooClient(hosts).start()' 'time.sleep(999)'
program idle 'zk.exists("/a", print)' 'time.sleep(999)'
program writer 'time.sleep(8)' 'zk.create("/a")'
holds 200 'program 1 hung.py' 'program 1 slow.py' 'program 1 idle.py' 'program 1 writer.py' 'at 2s crash servers for 1s' 'quiet from 4s'
holds 20 'program 1 many.py' 'quiet from 1s'
program heir 'if zk.exists("/id"):' '    KazooClient(hosts, client_id=eval(zk.get("/id")[0])).start()' 'else:' \
    '    zk.create("/id", repr(zk.client_id).encode()), zk.exists("/a", print)' 'time.sleep(999)'
holds 40 'program 1 heir.py' 'program 1 writer.py' 'at 2s kill heir for 1s' 'quiet from 4s'
program reader 'zk.stop()' 'time.sleep(30)' 'zk = KazooClient(hosts, read_only=True)' 'zk.start()' 'zk.exists("/a", print)' 'time.sleep(999)'
holds 40 'set readOnlyMode 1' 'program 1 reader.py' 'at 2s crash any 2 servers'

# kazoo goes on at a server that lacks the change of its last event.
program mover 'time.sleep(2)' 'clients = [KazooClient(hosts.split(",")[0]) for _ in range(8)]' 'for client in clients:' \
    '    client.start(), client.set_hosts(hosts.split(",")[1]), client.exists("/a", print)' \
    '    client.add_listener(lambda state, client=client: client.exists_async("/a"))' \
    'zk = KazooClient(hosts.split(",")[2])' 'zk.start()' 'time.sleep(2)' 'for _ in range(300): zk.create_async("/b", sequence=True)' \
    'zk.create("/a")' 'time.sleep(999)'
printf '%s\n' 'set version 3.9' 'program 1 mover.py' 'at 3s pause server 2 for 3s' 'at 5s reset mover | server 1' 'run for 8s' > s.scn
expect 0 ' 0 not as expected' "$zksim" sweep s.scn --seeds 1..3
expect 1 'read-older-than-event' "$zksim" sweep s.scn --seeds 1..3 --flaw forget-events

# ---- flaws that only the programs' operations show ----
for pair in read-ahead-of-own-write:read-your-writes notify-after-reply:watch-before-state keep-ephemerals:ephemeral-lifetime \
    partial-multi:atomic-multi reuse-sequence:sequential-names; do
    printf '%s\n' 'program 3 varied.py' 'run for 12s' > s.scn
    expect 1 "${pair#*:} is violated" "$zksim" run s.scn --flaw "${pair%:*}"
    cp out story
    expect_status 0 grep -Eq '^  varied-[123]: ' story
done

# ---- beliefs ----
for pair in acquired:mutual-exclusion leading:one-master; do
    program holder "with zk.Lock('/lock'), zksim.${pair%:*}(zk) as belief:" '    belief.acts()' '    time.sleep(25)'
    both=('program 1 holder.py' 'program 1 as late holder.py' 'at 0.1s pause late for 2s')
    holds 30 "${both[@]}" 'at 5s crash holder' "expect ${pair#*:}"
    expect 1 "${pair#*:} is violated" run 30 "${both[@]}" 'at 5s pause holder for 20s'
done
program leader 'zksim.leading(zk)' 'zksim.acquired(zk).ends()' 'time.sleep(999)'
program locker 'time.sleep(1)' 'zksim.acquired(zk)'
holds 3 'program 1 leader.py' 'program 1 locker.py'
expect 1 'one-master is violated' run 3 'program 2 leader.py'

echo 'print("usage: ...")' > absent.py
expect 1 'no copy of the program absent ever had a session' run 2 'program 2 absent.py' 'program 1 idle.py'

conclude guarantees
