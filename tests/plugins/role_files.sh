#!/usr/bin/env bash
# tests/plugins/role_files.sh ZKSIM: with `nodes N ROLE from FILE`, a role runs that file, also in what zksim writes and reads again.
set -uo pipefail
zksim=$(realpath "$1")
cd "$(dirname "$0")/../.." || exit
# shellcheck source=tests/support/expect.sh
source tests/support/expect.sh
mkdir -p "$scratch/lab/the given" "$scratch/elsewhere"
cd "$scratch/lab" || exit

cat > 'the given/judge.c' <<'END'
#include <zksim.h>
static void message(int from, int message, const void *data, size_t size)
{
    zksim_become(1);
    zksim_observe(0, *(const int *)data);
}
ZKSIM_PROTOCOL(.roles = "judge player", .messages = "move", .observations = "scored(points)", .states = "idle busy", .message = message);
END
# Its own judge gives full points.  It has one more message, observation and state, before the others.
cat > own.c <<'END'
#include <assert.h>
#include <zksim.h>
static void start(void) { zksim_arm(0, 100); }
static void timer(int timer)
{
    if (zksim_role(zksim_self()) == 1) {
        zksim_send(0, 0, NULL, 0);
        zksim_send(0, 1, &(int){zksim_self()}, sizeof(int));
    }
}
static void message(int from, int message, const void *data, size_t size) { zksim_observe(1, 100); }
static void invariant(void) { assert(!zksim_visit(0) || zksim_setting(0) == 1); }
ZKSIM_PROTOCOL(.roles = "judge player", .messages = "bribe move", .observations = "extra scored(points)", .states = "idle waiting busy",
               .timers = "move", .settings = "alone=0", .start = start, .timer = timer, .message = message, .invariant = invariant);
END
scenario() { printf '%s\n' 'protocol own.c' "nodes 1 judge$2" 'nodes 2 player' 'always same points in scored' 'run for 1s' "${@:3}" > "$1.scn"; }
scenario own '' 'set alone 1'
scenario given ' from the given/judge.c  # not a part of the name' 'at 900ms pause player-1 for 10ms'
expect_status 0 "$zksim" run own.scn
expect 1 'always same points in scored' "$zksim" run given.scn --history run.db
expect 0 'busy scored scored' sqlite3 run.db "SELECT group_concat(name, ' ') FROM observations JOIN observation_types t ON t.code = type WHERE node = 0"

expect_status 0 "$zksim" shrink given.scn --seed 1 -o ../elsewhere/small.scn
expect 0 'nodes    1 judge from ../lab/the given/judge.c' cat ../elsewhere/small.scn
expect_status 1 "$zksim" explore given.scn -o ../elsewhere/found.schedule
cd ../elsewhere || exit
expect 0 'violated' "$zksim" run small.scn
expect 1 'always same points in scored' "$zksim" replay found.schedule
expect 0 'Same: ' "$zksim" compare ../lab/given.scn --seeds 1..2 --base-protocol ../lab/own.c --same
cd ../lab || exit

scenario bad ' from'
expect 2 'expected a file' "$zksim" run bad.scn
scenario bad ' from nothing.c'
expect 2 "bad.scn:2:20: there is no file 'nothing.c'" "$zksim" run bad.scn
sed -i 's/"judge player"/"player judge"/' own.c
expect 2 'in own.c, .roles must begin with "judge player"' "$zksim" run given.scn

conclude role_files
