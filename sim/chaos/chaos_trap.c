/* Plans traps: triggered faults that fire without delay.
 *
 * Some events occur less than once per run, and open a window of only microseconds.  An ordinary triggered fault
 * waits a few seconds for any event and then for a random delay, so it hardly ever hits that window.  Some states,
 * such as diverging logs, are also so rare that other faults seldom meet them.
 */
#include "sim/chaos/chaos_plan.h"

#define MS NS_PER_MS

struct chaos_step chaos_new_trap(enum observation_type moment, enum fault_kind kind, enum chaos_target target)
{
    return (struct chaos_step){
        .at = INSTANT_NEVER,
        .kind = kind,
        .target = target,
        .begins = -1,
        .is_ambush = true,
        .ambush = {.moment = (uint32_t)__builtin_ctz(chaos_moments_of(moment)), .delay = CHAOS_TRAP_DELAY_NS},
    };
}

int32_t chaos_set_between(struct planner *planner, struct chaos_step trap, instant_ns from, instant_ns until)
{
    trap.ambush.from = from;
    trap.ambush.until = until;
    return chaos_add_step(planner, &trap);
}

/* Arms the trap for the first such event of the run, and for some later ones.  A node that it stops restarts at
 * once. */
static void set_often(struct planner *planner, struct chaos_step trap, instant_ns from, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        int32_t begun = chaos_set_between(planner, trap, from, planner->last);
        if (trap.kind != FAULT_RESET) {
            chaos_add_end(planner, begun, FAULT_RESTART, chaos_draw_about(&planner->random, 20 * MS));
        }
        trap.ambush.skip += 1 + i * (uint32_t)random_below(&planner->random, 3);
    }
}

static void trap_truncations(struct planner *planner, instant_ns from)
{
    struct chaos_step trap = chaos_new_trap(OBSERVE_TRUNCATED, FAULT_FSYNC_FAIL, TARGET_HERE);
    trap.value = 1;
    trap.ambush.skip = PICK(&planner->random, 0, 0, 1);
    set_often(planner, trap, from, 3);
}

static void trap_new_trees(struct planner *planner, instant_ns from)
{
    struct chaos_step trap = chaos_new_trap(OBSERVE_SNAPSHOT_LOADED, FAULT_RESET, TARGET_HERE_FROM_LEADER);
    trap.ambush.skip = PICK(&planner->random, 0, 1, 2, 4);
    set_often(planner, trap, from, 2);
}

/* The others restart their rounds at one, so the next ensemble has votes from different rounds. */
static void trap_lone_votes(struct planner *planner, instant_ns from)
{
    set_often(planner, chaos_new_trap(OBSERVE_ELECTED, FAULT_CRASH, TARGET_OTHERS), from, 8);
}

/* The others continue without a write that only the leader has logged.  Clients are cut off meanwhile: once the next
 * epoch has a transaction, the old leader gets a snapshot and has nothing to truncate. */
static void trap_lone_write(struct planner *planner, instant_ns at)
{
    struct random *random = &planner->random;
    const struct chaos_knobs *knobs = &planner->chaos->knobs;
    const duration_ns wait = 200 * MS, election = (knobs->boot_ms + knobs->tick_ms + knobs->finalize_wait_ms) * MS;
    const duration_ns absence = election + random_between(random, 500, 900) * MS;
    const instant_ns ends = at + wait + 2 * election + absence + 500 * MS;
    if (ends >= planner->last) {
        return;
    }
    int32_t others =
        chaos_set_between(planner, chaos_new_trap(OBSERVE_PROPOSED, FAULT_CRASH, TARGET_OTHERS), at, at + wait);
    chaos_add_end(planner, others, FAULT_RESTART, wait + knobs->tick_ms * MS);
    /* A leader is the first to promise its epoch. */
    int32_t leader =
        chaos_set_between(planner, chaos_new_trap(OBSERVE_EPOCH_ACCEPTED, FAULT_CRASH, TARGET_HERE), at, ends);
    chaos_add_end(planner, leader, FAULT_RESTART, absence);
    struct chaos_step lull = {
        .at = at + wait, .kind = FAULT_PARTITION, .target = TARGET_CLIENTS_FROM_SERVERS, .begins = -1};
    chaos_add_end(planner, chaos_add_step(planner, &lull), FAULT_HEAL, ends - lull.at);
}

static void trap_lone_writes(struct planner *planner, instant_ns from)
{
    duration_ns half = (planner->last - from) / 2;
    for (uint32_t i = 0; i < 2 && half > 0; i++) {
        trap_lone_write(planner, from + i * half + random_below(&planner->random, half));
    }
}

/* Some of them connect to the lagging server.  It finally loses its leader, and rejoins a busy ensemble. */
static void trap_laggards(struct planner *planner, instant_ns from)
{
    const duration_ns lag = 600 * MS, part = (planner->last - from) / 4;
    for (instant_ns at = from; part > 0 && at + part <= planner->last; at += part) {
        struct chaos_step clog = chaos_new_trap(OBSERVE_DELIVERED, FAULT_CLOG, TARGET_HERE_FROM_LEADER);
        struct chaos_step move = chaos_new_trap(OBSERVE_DELIVERED, FAULT_RESET, TARGET_CLIENTS_FROM_SERVERS);
        clog.ambush.skip = move.ambush.skip =
            (uint32_t)random_between(&planner->random, 100, 400); /* when it is busy */
        move.ambush.delay = lag / 6;
        int32_t begun = chaos_set_between(planner, clog, at, at + part);
        chaos_add_end(planner, begun, FAULT_UNCLOG, lag);
        chaos_add_end(planner, begun, FAULT_RESET, lag + 1);
        chaos_set_between(planner, move, at, at + part);
    }
}

static void trap_sessions(struct planner *planner, instant_ns from)
{
    duration_ns session = (duration_ns)planner->chaos->knobs.max_session_timeout_ms * MS, period = 5 * session;
    for (instant_ns at = from; period > 0 && at + 2 * period < planner->last; at += period) {
        struct chaos_step trap = chaos_new_trap(OBSERVE_SESSION_OPENED, FAULT_DISK_STALL, TARGET_ALL);
        trap.value = (int64_t)random_between(&planner->random, session, 5 * session / 2);
        chaos_set_between(planner, trap, at, at + period);
    }
}

/* These need no trigger.  Each follower is usually back before the next one goes. */
static void restart_followers(struct planner *planner, instant_ns from)
{
    struct random *random = &planner->random;
    duration_ns mean = PICK(random, 20, 60, 150) * MS;
    for (instant_ns at = from + 500 * MS; (at += chaos_draw_about(random, 300 * MS)) < planner->last;) {
        struct chaos_step stop = {.at = at, .target = TARGET_FOLLOWER, .begins = -1};
        stop.kind = PICK(random, FAULT_CRASH, FAULT_KILL);
        stop.draw = random_next(random);
        duration_ns outage = chaos_draw_about(random, mean);
        chaos_add_end(planner, chaos_add_step(planner, &stop), FAULT_RESTART, outage);
        at += outage;
    }
}

/* Observers can stay away for any time, so they meet each leader with any lag. */
static void keep_observers_away(struct planner *planner, instant_ns from)
{
    struct random *random = &planner->random;
    const struct chaos_knobs *knobs = &planner->chaos->knobs;
    for (uint32_t server = knobs->participants; server < knobs->participants + knobs->observers; server++) {
        for (instant_ns at = from; (at += chaos_draw_about(random, 300 * MS)) < planner->last;) {
            struct chaos_step stop = {
                .at = at, .kind = FAULT_CRASH, .target = TARGET_SERVER, .subject = server, .begins = -1};
            duration_ns outage = chaos_draw_about(random, 1200 * MS);
            chaos_add_end(planner, chaos_add_step(planner, &stop), FAULT_RESTART, outage);
            at += outage;
        }
    }
}

/* The leader often goes soon after a server has returned.  So whoever has just caught up may lead next, and has to
 * bring others up to date from what it was sent. */
static void restart_leaders(struct planner *planner, instant_ns from)
{
    struct random *random = &planner->random;
    const struct chaos_knobs *knobs = &planner->chaos->knobs;
    duration_ns election = (knobs->boot_ms + knobs->notify_ms_min + knobs->finalize_wait_ms) * MS;
    for (instant_ns at = from + election + chaos_draw_about(random, 500 * MS); at < planner->last;) {
        struct chaos_step stop = {.at = at, .begins = -1};
        stop.target = PICK(random, TARGET_LEADER, TARGET_FOLLOWER);
        stop.kind = PICK(random, FAULT_CRASH, FAULT_KILL);
        stop.draw = random_next(random);
        duration_ns outage = election + chaos_draw_about(random, (stop.target == TARGET_LEADER ? 300 : 800) * MS);
        chaos_add_end(planner, chaos_add_step(planner, &stop), FAULT_RESTART, outage);
        at += outage + chaos_draw_about(random, 200 * MS);
    }
    keep_observers_away(planner, from);
}

void chaos_plan_traps(struct planner *planner, instant_ns from)
{
    static void (*const setters[])(struct planner * planner, instant_ns from) = {
        [TRAP_TRUNCATION] = trap_truncations, [TRAP_NEW_TREE] = trap_new_trees,  [TRAP_LONE_VOTE] = trap_lone_votes,
        [TRAP_LONE_WRITE] = trap_lone_writes, [TRAP_LAGGARD] = trap_laggards,    [TRAP_SESSION] = trap_sessions,
        [TRAP_REJOIN] = restart_followers,    [TRAP_HANDOVER] = restart_leaders,
    };
    for (uint32_t trap = 0; trap < ARRAY_LENGTH(setters); trap++) {
        if ((planner->chaos->knobs.traps & TRAP_BIT(trap)) != 0) {
            setters[trap](planner, from);
        }
    }
}
