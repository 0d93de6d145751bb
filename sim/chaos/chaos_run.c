#include "sim/chaos/chaos_run.h"
#include "protocol/base/ensure.h"

#include "sim/chaos/chaos_fit.h"
#include "sim/chaos/chaos_plan.h"

#define MS NS_PER_MS
#define WHOLE_QUIET_PHASE_ONE_IN 10

const char *const chaos_run_names[] = {"full", "lean", "dense", "large", NULL};

static const struct share {
    uint32_t cpu_percent;
    uint32_t cost; /* CPU milliseconds of a mean run of chaos.scn; only the ratios matter */
    uint32_t seconds_least, seconds_most;
} shares[] = {
    [CHAOS_RUN_FULL] = {8, 130, 0, 0},
    [CHAOS_RUN_LEAN] = {60, 10, 4, 16},
    [CHAOS_RUN_DENSE] = {25, 27, 4, 7},
    [CHAOS_RUN_LARGE] = {7, 100, 7, 10},
};

static uint32_t weight_of(uint32_t kind, uint32_t kinds)
{
    return (kinds >> kind & 1U) * 1000 * shares[kind].cpu_percent / shares[kind].cost;
}

static enum chaos_run_kind draw_kind(struct random *random, uint32_t kinds)
{
    uint32_t total = 0, kind = 0;
    for (uint32_t i = 0; i < ARRAY_LENGTH(shares); i++) {
        total += weight_of(i, kinds);
    }
    ensure(total > 0);
    for (uint64_t place = random_next(random) % total; place >= weight_of(kind, kinds); kind++) {
        place -= weight_of(kind, kinds);
    }
    return (enum chaos_run_kind)kind;
}

struct chaos_run chaos_draw_run(uint64_t seed, uint32_t kinds)
{
    struct random random;
    chaos_stream(seed, "chaos kind of run", &random);
    struct chaos_run run = {.kind = draw_kind(&random, kinds)};
    if (run.kind != CHAOS_RUN_FULL) {
        const struct share *share = &shares[run.kind];
        run.faults_ns = (int64_t)(random_between(&random, share->seconds_least, share->seconds_most) * NS_PER_SECOND);
        /* Without a finale a quorum has to serve for a long time, which is cheap only in a lean run. */
        run.has_finale = run.kind != CHAOS_RUN_LEAN || random_chance(&random, 3, 4);
        run.faults_ns /= run.has_finale ? 1 : 2;
        run.ends_early = run.kind == CHAOS_RUN_DENSE || !random_chance(&random, 1, WHOLE_QUIET_PHASE_ONE_IN);
    }
    return run;
}

/* ---- what each kind makes of a swarm configuration ---- */

static void keep_few_servers(struct random *random, struct chaos_knobs *knobs)
{
    if (!random_chance(random, 1, 4)) {
        knobs->participants = 3;
        knobs->victims = 0;
    }
    knobs->participants = MIN(knobs->participants, 5);
    knobs->observers = MIN(knobs->observers, 1);
}

/* More epochs then fit into a short run. */
static void elect_quickly(struct chaos_knobs *knobs)
{
    knobs->network = chaos_is_far(knobs) ? "cross-az" : knobs->network;
    knobs->boot_ms = knobs->finalize_wait_ms = 20;
    knobs->notify_ms_min = 50;
}

/* A sequence that lasts for the whole run needs the other servers to be up. */
static void make_room_for(enum chaos_trap trap, struct chaos_knobs *knobs)
{
    knobs->traps |= TRAP_BIT(trap);
    knobs->shift_ns = knobs->flaky_clients_ppm = 0;
    knobs->crash_gap_ns = knobs->network_gap_ns = knobs->ambush_gap_ns = 8 * NS_PER_SECOND;
    knobs->other_gap_ns *= 4;
}

/* The limits shrink with the traffic, or no learner would ever need a snapshot or the leader's log. */
static void make_lean(struct random *random, struct chaos_knobs *knobs)
{
    knobs->clients = PICK(random, 1, 2, 2, 3);
    knobs->operations_per_s = PICK(random, 5, 10, 20);
    knobs->commit_log_count = PICK(random, 1, 3, 3, 10, 500);
    knobs->snap_count = PICK(random, 5, 20, 20, 50, 1000);
    knobs->snap_step_znodes = 64;
    if (knobs->traps == 0 && !knobs->parts_voters && random_chance(random, 1, 4)) {
        make_room_for(TRAP_HANDOVER, knobs);
        knobs->observers = 2;
        knobs->clients = 3; /* every epoch should have some transactions */
        knobs->operations_per_s = 30;
        knobs->commit_log_count = PICK(random, 1, 1, 3, 500);
    }
    if (random_chance(random, 3, 4)) {
        elect_quickly(knobs);
    }
}

/* Load matters only while the ensemble serves, so the frequent faults are those that leave it its leader. */
static void make_dense(struct random *random, struct chaos_knobs *knobs)
{
    knobs->clients = MIN(knobs->clients, 6);
    if (knobs->has_races || (knobs->traps & TRAP_BIT(TRAP_SESSION)) != 0) {
        return;
    }
    elect_quickly(knobs);
    if (knobs->flaky_clients_ppm != 0) {
        knobs->operations_per_s = 80;
        knobs->task_delay = TASK_PACE_STARVED;
    } else {
        knobs->operations_per_s = PICK(random, 140, 400, 400);
        knobs->snap_count = PICK(random, 5, 10, 20);
        make_room_for(TRAP_REJOIN, knobs);
        knobs->clients = 4;
        knobs->churn_ms = PICK(random, 200, 500);
    }
}

static void draw_bulk(struct random *random, const struct chaos_given *given, struct chaos_knobs *knobs)
{
    uint64_t many = random_below(random, given->settings.given[SETTING_CLIENTS] ? 2 : 3);
    knobs->clients = 3;
    if (many == 0) {
        knobs->bulk = (struct chaos_bulk){.keys = PICK(random, 200, 400, 600), .value_octets = 8, .turns_per_s = 20};
    } else if (many == 1) {
        knobs->packet_octets_max = PICK(random, 16, 32, 64) * 1024;
        knobs->bulk = (struct chaos_bulk){.keys = 12, .value_octets = knobs->packet_octets_max, .turns_per_s = 15};
    } else {
        knobs->clients = (uint32_t)random_between(random, 100, 400);
        uint32_t turns_per_s = knobs->clients * PICK(random, 1, 2, 6) / 2;
        knobs->bulk = (struct chaos_bulk){.keys = 1, .value_octets = 8, .turns_per_s = turns_per_s};
    }
}

/* Machines are fast and faults are few, so that the state can grow and sessions live to move with it. */
static void make_large(struct random *random, const struct chaos_given *given, struct chaos_knobs *knobs)
{
    draw_bulk(random, given, knobs);
    knobs->operations_per_s = 20;
    knobs->network = chaos_is_far(knobs) ? "cross-az" : knobs->network;
    knobs->fsync = MIN(knobs->fsync, PACE_COUNT - 2);
    knobs->task_delay = MIN(knobs->task_delay, PACE_COUNT - 2);
    knobs->slow_cpu_percent = knobs->slow_line_percent = 0;
    knobs->tick_ms = PICK(random, 300, 500, 1000);
    knobs->init_limit_ticks = 3000 / knobs->tick_ms;
    knobs->sync_limit_ticks = 2000 / knobs->tick_ms;
    knobs->session_timeout_ms = PICK(random, 2000, 3000, 4000);
    knobs->max_session_timeout_ms = 0;
    knobs->churn_ms = 8000;
    knobs->zxid_counter_max = UINT32_MAX;
    knobs->batch_size_max = 1000;
    knobs->snap_step_znodes = 64;
    knobs->snap_count = PICK(random, 200, 1000, 100000);
    knobs->commit_log_count = PICK(random, 10, 500, 5000);
    knobs->shift_ns = 0;
    knobs->burst_max = 1;
    knobs->crash_gap_ns = knobs->other_gap_ns = 2 * NS_PER_SECOND;
    knobs->network_gap_ns = knobs->ambush_gap_ns = 4 * NS_PER_SECOND;
}

void chaos_shape_run(struct random *random, const struct chaos_given *given, struct chaos_knobs *knobs)
{
    if (knobs->run == CHAOS_RUN_FULL) {
        return;
    }
    keep_few_servers(random, knobs);
    if (knobs->run == CHAOS_RUN_LEAN) {
        make_lean(random, knobs);
    } else if (knobs->run == CHAOS_RUN_DENSE) {
        make_dense(random, knobs);
    } else {
        make_large(random, given, knobs);
    }
    /* A large run is at its largest in the end, and every session has to show that it lasts. */
    uint32_t settled_ms = knobs->run == CHAOS_RUN_LARGE ? knobs->session_timeout_ms + 2 * knobs->tick_ms : 1000;
    knobs->settled_ms = given->run.ends_early ? settled_ms : 0;
}
