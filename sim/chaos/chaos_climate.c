/* The climate of a seed: everything about a run under chaos but the faults themselves. */
#include <string.h>

#include "sim/chaos/chaos_fit.h"
#include "sim/chaos/chaos_plan.h"

#define MS NS_PER_MS
#define RACES_PPM 600000U /* of the seeds that press on no other part */

static void draw_ensemble(struct random *random, struct chaos_knobs *knobs)
{
    knobs->participants = PICK(random, 3, 3, 3, 3, 5, 5, 5, 5, 7);
    knobs->observers = PICK(random, 0, 0, 0, 1, 1, 2);
    knobs->clients = random_chance(random, 1, 6) ? 20 : (uint32_t)random_between(random, 3, 8);
    uint32_t minority = (knobs->participants - 1) / 2;
    uint32_t count = (uint32_t)random_between(random, 0, minority);
    while ((uint32_t)__builtin_popcount(knobs->victims) < count) {
        knobs->victims |= 1U << random_below(random, knobs->participants);
    }
}

static void draw_timeouts(struct random *random, const struct chaos_given *given, struct chaos_knobs *knobs)
{
    static const char *const networks[] = {"loopback", "lan", "lan", "cross-az", "wan"};
    knobs->network = networks[random_below(random, ARRAY_LENGTH(networks))];
    chaos_fit_ensemble(given, knobs);
    bool is_far = chaos_is_far(knobs);
    knobs->tick_ms = is_far ? PICK(random, 300, 500) : PICK(random, 50, 100, 200, 300);
    knobs->init_limit_ticks = PICK(random, 5, 10, 10);
    knobs->sync_limit_ticks = PICK(random, 2, 5, 5);
    /* A client shares its timeout among the servers it knows; each has to have the time to open a session. */
    uint32_t least = (knobs->participants + knobs->observers) * (is_far ? 500 : 60);
    uint32_t drawn = knobs->tick_ms * PICK(random, 3, 5, 8, 15);
    knobs->session_timeout_ms = drawn > least ? drawn : least;
    knobs->finalize_wait_ms = is_far ? 200 : PICK(random, 20, 50, 200);
    knobs->notify_ms_min = is_far ? 200 : PICK(random, 50, 200);
    knobs->notify_ms_max = PICK(random, 400, 1000, 2000);
}

static void draw_limits(struct random *random, struct chaos_knobs *knobs)
{
    knobs->snap_count = PICK(random, 5, 20, 50, 200, 100000);
    knobs->commit_log_count = PICK(random, 3, 10, 50, 500);
    knobs->batch_size_max = PICK(random, 1, 5, 1000);
}

static void draw_machines(struct random *random, struct chaos_knobs *knobs)
{
    knobs->fsync = (uint32_t)random_below(random, PACE_COUNT);
    knobs->task_delay = (uint32_t)random_below(random, PACE_COUNT);
    uint32_t drift = PICK(random, 0, 200, 20000);
    for (size_t i = 0; i < CHAOS_SERVERS_MAX; i++) {
        knobs->drift_ppm[i] = (int64_t)random_below(random, 2 * drift + 1) - (int64_t)drift;
        knobs->offset_ns[i] = (int64_t)random_below(random, 2000 * MS + 1) - (int64_t)(1000 * MS);
    }
}

/* What few installations have, for a few climates. */
static void draw_extremes(struct random *random, struct chaos_knobs *knobs)
{
    bool is_far = chaos_is_far(knobs);
    knobs->zxid_counter_max = random_chance(random, 1, 8) ? PICK(random, 60, 120, 400) : UINT32_MAX;
    if (random_chance(random, 1, 4) && !is_far) {
        knobs->max_session_timeout_ms = knobs->tick_ms * PICK(random, 2, 3, 4);
    }
    knobs->churn_ms = random_chance(random, 1, 2) ? PICK(random, 200, 500, 1500) : 0;
}

static void draw_weather(struct random *random, struct chaos_knobs *knobs)
{
    uint32_t slower =
        PICK(random, 1, 1, 2, 4); /* fewer faults that last longer, so that there is time to notice them */
    knobs->crash_gap_ns *= slower;
    knobs->network_gap_ns *= slower;
    knobs->other_gap_ns *= slower;
    knobs->outage_ns *= slower;
    /* Long enough, perhaps, for the other side to elect a leader, and for that one to serve. */
    duration_ns silence = (duration_ns)knobs->tick_ms * knobs->sync_limit_ticks * PICK(random, 1, 2, 4) * MS;
    knobs->cut_ns = random_chance(random, 1, 3) ? knobs->outage_ns : knobs->outage_ns / 2 + silence;
    knobs->boot_ms = PICK(random, 20, 100, 500);
    knobs->operations_per_s = PICK(random, 20, 60, 140, 400);
    knobs->burst_max = PICK(random, 1, 4, 30);
    knobs->slow_cpu_percent = random_chance(random, 1, 5) ? PICK(random, 300, 1000, 3000) : 0;
    knobs->slow_line_percent = random_chance(random, 1, 5) ? PICK(random, 300, 1000, 5000) : 0;
}

static void draw_shifts(struct random *random, struct chaos_knobs *knobs)
{
    for (size_t i = 0; i < ARRAY_LENGTH(chaos_absences); i++) {
        knobs->absences |= random_chance(random, 1, 2) ? FAULT_BIT(chaos_absences[i]) : 0;
    }
    knobs->absences |= knobs->absences == 0 ? FAULT_BIT(FAULT_CRASH) : 0;
    knobs->starts_cold = random_chance(random, 1, 2);
    if (random_chance(random, 1, 2)) {
        return;
    }
    knobs->shift_ns = (duration_ns)PICK(random, 300, 600, 1200, 2400) * MS + knobs->boot_ms * MS;
    uint32_t fewer = PICK(random, 1, 4, 30, 30); /* who comes and goes as the shifts say is left alone otherwise */
    knobs->crash_gap_ns *= fewer;
    knobs->network_gap_ns *= fewer;
    knobs->other_gap_ns *= PICK(random, 1, 4);
    knobs->ambush_gap_ns *= fewer;
}

/* Sessions that come and go faster than the disks. */
static void press_sessions(struct random *random, struct chaos_knobs *knobs)
{
    uint32_t least = 100 + (knobs->participants + knobs->observers) * 40; /* less would keep a crowd out for ever */
    uint32_t drawn = knobs->tick_ms * PICK(random, 2, 3);
    knobs->max_session_timeout_ms = drawn > least ? drawn : least;
    knobs->churn_ms = PICK(random, 100, 200, 500);
    knobs->batch_size_max = PICK(random, 1, 1, 5);
    knobs->fsync = PACE_COUNT - 1;
    knobs->clients = PICK(random, 8, 12, 20);
    knobs->kinds |= FAULT_BIT(FAULT_DISK_STALL);
    knobs->burst_max = PICK(random, 4, 30);
    knobs->other_gap_ns = PICK(random, 200, 500, 1000) * MS;
    if (random_chance(random, 5, 6)) {
        knobs->traps |= TRAP_BIT(TRAP_SESSION);
        knobs->tick_ms = PICK(random, 50, 100);
        knobs->max_session_timeout_ms = least;
        knobs->clients = 8;
        knobs->shift_ns = 0; /* the ensemble has to serve most of the time */
        knobs->crash_gap_ns = knobs->network_gap_ns = 6 * NS_PER_SECOND;
        knobs->ambush_gap_ns *= 8;
        knobs->other_gap_ns *= 4;
    }
}

/* Servers that are slow to do what has been decided, and connections that break all the time. */
static void press_tasks(struct random *random, struct chaos_knobs *knobs)
{
    knobs->task_delay = PACE_COUNT - 1;
    knobs->slow_cpu_percent = PICK(random, 1000, 3000, 5000);
    knobs->clients = PICK(random, 8, 12, 20);
    knobs->kinds |= FAULT_BIT(FAULT_RESET) | FAULT_BIT(FAULT_DISK_STALL);
    knobs->burst_max = 30;
    knobs->other_gap_ns = PICK(random, 200, 500, 1000) * MS;
    knobs->snap_count = PICK(random, 5, 10, 20, 1000);
    knobs->snap_step_znodes = 1;
    knobs->operations_per_s = PICK(random, 140, 400, 800);
    knobs->churn_ms = PICK(random, 0, 200, 500);
}

/* Leaders are elected, and then their epoch comes to nothing: they are cut off before it is promised. */
static void disturb_discovery(struct random *random, struct chaos_knobs *knobs)
{
    knobs->observers = PICK(random, 0, 1, 1, 2);
    knobs->init_limit_ticks = 5;
    knobs->shift_ns = (duration_ns)PICK(random, 600, 1200, 2400) * MS;
    knobs->ambush_gap_ns =
        (duration_ns)PICK(random, 1000, 2500) * MS; /* few: the end of one cut ends the others, too */
    knobs->moments = chaos_moments_of(OBSERVE_EPOCH_ACCEPTED);
    knobs->surprises = FAULT_BIT(FAULT_PARTITION) | FAULT_BIT(FAULT_ISOLATE);
    knobs->cut_ns = (duration_ns)knobs->tick_ms * knobs->init_limit_ticks * PICK(random, 2, 3) * MS;
    knobs->network_gap_ns = 60 * NS_PER_SECOND;
}

/* Leaders are elected, and the other voters lose them at once; whoever does not vote still sees both sides. */
static void part_voters(struct random *random, struct chaos_knobs *knobs)
{
    knobs->observers = PICK(random, 1, 1, 2);
    knobs->parts_voters = true;
    if (!chaos_is_far(knobs)) {
        knobs->tick_ms = PICK(random, 100, 200);
        knobs->notify_ms_min = 50;
        knobs->notify_ms_max = 200;
        knobs->session_timeout_ms = 1000;
    }
    knobs->init_limit_ticks = 5;
    duration_ns init_limit_ns = (duration_ns)knobs->tick_ms * knobs->init_limit_ticks * MS;
    knobs->shift_ns = init_limit_ns * PICK(random, 3, 6);
    knobs->ambush_gap_ns = 0; /* but those of the shifts */
    knobs->cut_ns = init_limit_ns * PICK(random, 1, 2);
    knobs->moments = chaos_moments_of(OBSERVE_ELECTED);
    knobs->moments |= random_chance(random, 1, 2) ? chaos_moments_of(OBSERVE_EPOCH_CURRENT) : 0;
    knobs->surprises = FAULT_BIT(FAULT_PARTITION);
    knobs->network_gap_ns = 60 * NS_PER_SECOND;
}

/* Three servers that come and go quickly, and not much else. */
static void press_shifts(struct random *random, struct chaos_knobs *knobs)
{
    knobs->participants = 3;
    knobs->victims = 0;
    knobs->observers = PICK(random, 0, 0, 1);
    knobs->boot_ms = 20;
    knobs->shift_ns = (duration_ns)PICK(random, 150, 300, 600, 1200) * MS;
    knobs->crash_gap_ns = knobs->network_gap_ns = 20 * NS_PER_SECOND;
    knobs->other_gap_ns = (duration_ns)PICK(random, 1000, 4000, 10000) * MS;
    knobs->ambush_gap_ns = (duration_ns)PICK(random, 200, 500, 2000) * MS;
    if (!chaos_is_far(knobs)) {
        knobs->tick_ms = PICK(random, 50, 100);
        knobs->finalize_wait_ms = 20;
        knobs->session_timeout_ms = 500;
    }
}

/* Clients that change servers all the time, and servers that come back and are late with what happened meanwhile. */
static void press_moves(struct random *random, struct chaos_knobs *knobs)
{
    knobs->participants = 3;
    knobs->victims = 0;
    knobs->flaky_clients_ppm = PICK(random, 30000, 100000, 200000);
    knobs->kinds &= ~FAULT_BIT(FAULT_FLAKY); /* its end would be the end of that, too */
    knobs->kinds |= FAULT_BIT(FAULT_CRASH);
    knobs->crash_gap_ns = (duration_ns)PICK(random, 1000, 2000) * MS;
    knobs->network_gap_ns = knobs->other_gap_ns = 10 * NS_PER_SECOND;
    knobs->shift_ns = 0;
    knobs->boot_ms = 20;
    knobs->outage_ns = 200 * MS;
    knobs->ambush_gap_ns = (duration_ns)PICK(random, 100, 300) * MS;
    knobs->moments = chaos_moments_of(OBSERVE_SYNC_RECEIVED);
    knobs->surprises = FAULT_BIT(FAULT_DISK_STALL);
    knobs->clients = 20;
    bool are_starved = random_chance(random, 1, 2);
    knobs->operations_per_s =
        are_starved ? 80 : 400; /* a thread that waits 5 ms each time gets through 200 steps a second */
    knobs->batch_size_max = 1000;
    knobs->task_delay = are_starved ? TASK_PACE_STARVED : PACE_COUNT - 1;
    knobs->snap_step_znodes = 64;
    knobs->snap_count = PICK(random, 200, 1000);
    knobs->tick_ms = PICK(random, 200, 300);
    knobs->session_timeout_ms = knobs->tick_ms * 15;
    knobs->max_session_timeout_ms = knobs->churn_ms = 0; /* sessions live long enough to move */
}

/* Clocks that nobody will have to repair: right, or ahead. */
static void tame_clocks(struct chaos_knobs *knobs)
{
    knobs->kinds &= ~faults_that_are(FAULT_CLASS_CLOCK);
    for (size_t i = 0; i < CHAOS_SERVERS_MAX; i++) {
        knobs->drift_ppm[i] = 0;
        knobs->offset_ns[i] = knobs->offset_ns[i] < 0 ? -knobs->offset_ns[i] : knobs->offset_ns[i];
    }
}

/* The chaos may end with a finale: everything begins anew, and nothing but that; a server that is not back soon after waits in vain for
 * no fault's sake.  So here, and only here, initLimit may be longer than the bound of available-after-heal: whoever has to wait for it is
 * kept out by something else.  (On far networks, and among more than three, a vote may cross another one, and then Apache's servers wait for
 * it, too.) */
static void draw_finale(struct random *random, const struct chaos_given *given, struct chaos_knobs *knobs)
{
    duration_ns finale_ns = random_between(random, 1000, 3000) * MS;
    uint32_t init_limit_ms = PICK(random, 15000, 20000);
    bool may_be_late = knobs->participants > 3 || chaos_is_far(knobs);
    bool is_full = knobs->run == CHAOS_RUN_FULL;
    bool needs_snapshots = knobs->run == CHAOS_RUN_LEAN ? (knobs->traps & TRAP_BIT(TRAP_HANDOVER)) != 0 : !is_full;
    if (!is_full && !given->run.has_finale) {
        return;
    }
    if (random_chance(random, 1, 3) && !may_be_late && !needs_snapshots) {
        knobs->finale_ns = finale_ns;
        if (!chaos_may_wait_for_init_limit(given)) {
            knobs->init_limit_ticks = MAX(init_limit_ms / knobs->tick_ms, 2);
        }
        /* With whole histories in every log: who is asked to forget what only a snapshot holds has to synchronise twice. */
        knobs->snap_count = knobs->commit_log_count = 100000;
        knobs->kinds &= ~FAULT_BIT(FAULT_FSYNC_FAIL); /* which may strike long after it came */
        knobs->surprises &= ~FAULT_BIT(FAULT_FSYNC_FAIL);
        tame_clocks(knobs); /* setting them right when it is over would be one more fault */
    } else if (random_chance(random, knobs->parts_voters ? 2 : 1, 3) || !is_full) {
        knobs->finale_is_return = true;
        knobs->finale_ns = is_full ? 2 * finale_ns : finale_ns / (needs_snapshots ? 2 : 1);
    }
}

enum pressure { ON_SESSIONS, ON_TASKS, ON_SHIFTS, ON_MOVES, ON_VOTERS, ON_NOTHING };

/* Lean runs take the parts that need no load, and dense runs the others. */
static uint32_t draw_part(struct random *random, enum chaos_run_kind run)
{
    if (run == CHAOS_RUN_LEAN) {
        return PICK(random, ON_SESSIONS, ON_SHIFTS, ON_SHIFTS, ON_MOVES, ON_MOVES, ON_VOTERS, ON_NOTHING, ON_NOTHING);
    }
    if (run == CHAOS_RUN_DENSE) {
        return PICK(random, ON_SESSIONS, ON_TASKS, ON_TASKS, ON_TASKS, ON_MOVES, ON_MOVES, ON_NOTHING, ON_NOTHING,
                    ON_NOTHING);
    }
    return run == CHAOS_RUN_FULL ? (uint32_t)random_below(random, 7) : ON_NOTHING;
}

/* Some mistakes need several rare things at once: five climates of seven press on one part.
 * Returns whether this one does. */
static bool draw_pressure(struct random *random, struct chaos_knobs *knobs)
{
    bool is_far = chaos_is_far(knobs);
    switch (draw_part(random, knobs->run)) {
    case ON_SESSIONS:
        if (!is_far) {
            press_sessions(random, knobs);
        }
        return !is_far;
    case ON_TASKS:
        press_tasks(random, knobs);
        break;
    case ON_SHIFTS:
        press_shifts(random, knobs);
        if (random_chance(random, 1, 2)) {
            disturb_discovery(random, knobs);
        }
        break;
    case ON_MOVES:
        if (!is_far) {
            press_moves(random, knobs);
        }
        return !is_far;
    case ON_VOTERS:
        press_shifts(random, knobs);
        part_voters(random, knobs);
        break;
    default:
        return false;
    }
    return true;
}

/* Unless the scenario gives their share, client races take some of the seeds that press on no other part. */
static void draw_focus(uint64_t seed, const struct chaos_given *given, struct chaos_knobs *knobs)
{
    struct random races, pressure;
    chaos_stream(seed, "chaos races", &races);
    chaos_stream(seed, "chaos pressure", &pressure);
    bool has_races = random_chance(&races, given->has_races_share ? given->races_ppm : RACES_PPM, 1000000);
    has_races &= given->has_races_share || knobs->run == CHAOS_RUN_FULL || knobs->run == CHAOS_RUN_DENSE;
    bool is_pressed = !(has_races && given->has_races_share) && draw_pressure(&pressure, knobs);
    if (has_races && !is_pressed) {
        chaos_draw_races(&races, knobs);
    }
}

static void draw_traps(struct random *random, struct chaos_knobs *knobs)
{
    for (uint32_t trap = 0; trap < TRAP_SESSION && !knobs->has_races && knobs->run != CHAOS_RUN_LARGE; trap++) {
        knobs->traps |= random_chance(random, 3, 4) ? TRAP_BIT(trap) : 0;
    }
    if (knobs->run == CHAOS_RUN_DENSE || (knobs->traps & TRAP_BIT(TRAP_HANDOVER)) != 0) {
        knobs->traps &=
            ~(TRAP_BIT(TRAP_LONE_VOTE) | TRAP_BIT(TRAP_LONE_WRITE)); /* nobody would serve for most of the run */
    }
    if (knobs->finale_ns > 0 && !knobs->finale_is_return) {
        knobs->traps &= ~TRAP_BIT(TRAP_TRUNCATION); /* an fsync may fail long after its fault */
    }
}

void chaos_draw_knobs(uint64_t seed, const struct chaos_given *given, struct chaos_knobs *knobs)
{
    struct random random;
    chaos_stream(seed, "chaos knobs", &random);
    memset(knobs, 0, sizeof *knobs);
    knobs->run = given->run.kind;
    draw_ensemble(&random, knobs);
    draw_timeouts(&random, given, knobs);
    draw_limits(&random, knobs);
    draw_machines(&random, knobs);
    chaos_take_given(&given->settings, knobs);
    knobs->kinds = chaos_draw_kinds(&random);
    knobs->crash_gap_ns = random_between(&random, 600, 1600) * MS;
    knobs->network_gap_ns = random_between(&random, 600, 1600) * MS;
    knobs->other_gap_ns = random_between(&random, 400, 2500) * MS;
    knobs->outage_ns = random_between(&random, 150, 900) * MS;
    knobs->snap_step_znodes = PICK(&random, 1, 4, 64); /* last, so that it leaves what was drawn before */
    chaos_stream(seed, "chaos extremes", &random);
    draw_extremes(&random, knobs);
    chaos_stream(seed, "chaos moments", &random);
    chaos_draw_moments(&random, knobs);
    chaos_stream(seed, "chaos weather", &random);
    draw_weather(&random, knobs);
    chaos_stream(seed, "chaos shifts", &random);
    draw_shifts(&random, knobs);
    draw_focus(seed, given, knobs);
    chaos_stream(seed, "chaos shape of run", &random);
    chaos_shape_run(&random, given, knobs);
    chaos_fit_ensemble(given, knobs);
    chaos_stream(seed, "chaos finale", &random);
    draw_finale(&random, given, knobs);
    knobs->stall_factor = knobs->finale_ns > 0 ? 1 : PICK(&random, 1, 1, 2, 6);
    chaos_stream(seed, "chaos page cache", &random);
    knobs->write_back = (uint32_t)random_below(&random, 2);
    chaos_stream(seed, "chaos log", &random);
    static const int32_t factors[] = {-1000, 330, 0};
    knobs->snapshot_size_factor = factors[random_below(&random, ARRAY_LENGTH(factors))];
    if (knobs->run == CHAOS_RUN_LEAN && random_chance(&random, 1, 2)) {
        knobs->snapshot_size_factor = 330; /* only with a limit does one short run have both ways to catch up */
    }
    chaos_stream(seed, "chaos kinds of traps", &random);
    draw_traps(&random, knobs);
    chaos_fit(given, knobs);
}

void chaos_keep_kinds(struct chaos_knobs *knobs, uint64_t kinds)
{
    knobs->kinds = kinds;
    knobs->client_kinds = knobs->has_programs ? kinds : kinds & faults_that_are(FAULT_OF_CLIENTS);
    knobs->client_gap_ns = knobs->has_programs ? knobs->client_gap_ns : knobs->other_gap_ns;
    knobs->surprises &= kinds;
    knobs->ambush_gap_ns = knobs->shift_ns = 0;
    knobs->traps = 0;
    knobs->has_races = false;
    knobs->burst_max = 1;
    knobs->slow_cpu_percent = knobs->slow_line_percent = 0;
    knobs->flaky_clients_ppm *= (kinds & FAULT_BIT(FAULT_FLAKY)) != 0;
    for (size_t i = 0; i < CHAOS_SERVERS_MAX; i++) {
        knobs->drift_ppm[i] *= (kinds & FAULT_BIT(FAULT_CLOCK_DRIFT)) != 0;
        knobs->offset_ns[i] *= (kinds & FAULT_BIT(FAULT_CLOCK_OFFSET)) != 0;
    }
    knobs->absences = 0;
    for (size_t i = 0; i < ARRAY_LENGTH(chaos_absences); i++) {
        knobs->absences |= kinds & FAULT_BIT(chaos_absences[i]) & faults_that_are(FAULT_CLASS_STOP);
    }
    if (knobs->absences == 0 && knobs->finale_ns > 0) { /* all that a finale does is to end processes */
        knobs->finale_ns = 0;
        if (!knobs->finale_is_return) {
            knobs->init_limit_ticks = MIN(knobs->init_limit_ticks, 10); /* only a finale may have more */
        }
    }
}
