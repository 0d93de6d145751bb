#include "sim/run/schedules/replay.h"

#include "protocol/base/hash.h"
#include "protocol/inventory.h"
#include "sim/clients/script.h"
#include "sim/record/schedule_part.h"
#include "sim/run/final_reads.h"
#include "sim/run/final_znodes.h"
#include "sim/run/reach.h"
#include "sim/run/schedules/stage.h"
#include "sim/store/sql_part.h"
#include "sim/world/step_checks/step_checker.h"

#define FLUSH_MOVES 10000U
#define REPEATED_MOVES 200U

/* The users of a plug-in have one request each. */
static struct operation_row *open_request(struct record *record, uint32_t node)
{
    for (guint i = record->operations->len; i > 0; i--) {
        struct operation_row *row = &g_array_index(record->operations, struct operation_row, i - 1);
        if (row->client == (int32_t)node && row->outcome == OUTCOME_PENDING) {
            return row;
        }
    }
    return NULL;
}

/* They call when their node starts or has answered.  It is the schedule that says when they really ask, and the
 * explorer's register counts from there. */
static void begin_request(struct world *world, uint32_t node)
{
    struct operation_row *row = open_request(world->record, node);
    if (row != NULL) {
        row->invoked_ns = (int64_t)world->now;
        row->invoked_seq = record_next_seq(world->record);
    }
}

/* So a request whose node ends before that has certainly no effect. */
static void refuse_request(struct world *world, uint32_t node)
{
    struct operation_row *row = open_request(world->record, node);
    if (row != NULL) {
        row->outcome = OUTCOME_FAILED;
        row->error = ZAPIERROR;
        row->returned_ns = (int64_t)world->now;
        row->returned_seq = record_next_seq(world->record);
    }
}

static bool perform(const struct schedule *schedule, struct world *world, uint32_t line, GError **error)
{
    struct move move;
    if (!schedule_move(schedule, line, world, &move, error)) {
        return false;
    }
    world->now += NS_PER_MS;
    if (move.kind == MOVE_REQUEST && world->nodes[move.node].kind == NODE_PLUGIN && move_is_possible(world, &move)) {
        begin_request(world, move.node);
    }
    g_autofree bool *has_not_asked = g_new(bool, world->node_count);
    for (uint32_t i = 0; i < world->node_count; i++) {
        has_not_asked[i] = world->nodes[i].kind == NODE_PLUGIN && world->nodes[i].request_count > 0 &&
                           (move.kind != MOVE_REQUEST || move.node != i);
    }
    if (!move_make(world, &move)) {
        schedule_refuse(schedule, line, error);
        return false;
    }
    for (uint32_t i = 0; i < world->node_count; i++) {
        if (has_not_asked[i] && world->nodes[i].request_count == 0) {
            refuse_request(world, i);
        }
    }
    world_clear_fresh(world);
    return true;
}

/* ---- a loop ---- */

static void note_part(const struct schedule *schedule, struct world *world, enum schedule_part part)
{
    const guint moves = schedule->loop_ns > 0 ? schedule->lines->len - schedule->loop_from : 0;
    const struct observation said = {OBSERVE_SCHEDULE_PART, .schedule_part = {.part = part, .moves = moves}};
    if (schedule->scenario->plugins.program != NULL || moves > 0) {
        record_observe(world->record, 0, (int64_t)world->now, &said);
    }
}

/* Keeps the timers of plug-ins and sites that are still armed and that this line does not fire.  Those of ZooKeeper
 * only ping, or wait for a silence that the pings would end. */
static void keep_starved(const struct schedule *schedule, const struct world *world, uint32_t line, GArray *timers)
{
    struct move next;
    bool is_move = schedule_move(schedule, line, world, &next, NULL);
    for (guint i = timers->len; i-- > 0;) {
        const struct move *timer = &g_array_index(timers, struct move, i);
        const bool counts = timer->timer == TIMER_PLUGIN || timer->timer == TIMER_COMMIT_TIMEOUT;
        if (timer->kind != MOVE_DEADLINE || !counts || !move_is_possible(world, timer) ||
            (is_move && move_equal(timer, &next))) {
            g_array_remove_index(timers, i);
        }
    }
}

/* A protocol that was mended with a timer could still make all the moves, but not for that long. */
static bool check_fair(const struct schedule *schedule, const struct world *world, const GArray *starved,
                       GError **error)
{
    if (starved->len > 0) {
        g_autoptr(GString) text = g_string_new(NULL);
        move_print(world, &g_array_index(starved, struct move, 0), text);
        g_set_error(error, SCENARIO_ERROR, SCENARIO_ERROR_MOVE, "%s:%u:1: the loop is not fair, because it omits '%s'",
                    schedule->file, g_array_index(schedule->lines, struct schedule_line, schedule->loop_from).number,
                    text->str);
    }
    return starved->len == 0;
}

static bool repeat_loop(const struct schedule *schedule, struct world *world, GError **error)
{
    const instant_ns end = world->now + (instant_ns)schedule->loop_ns;
    const duration_ns pause_ns = (duration_ns)schedule->loop_ns / REPEATED_MOVES / NS_PER_MS * NS_PER_MS;
    g_autoptr(GArray) starved = g_array_new(FALSE, FALSE, sizeof(struct move));
    g_array_set_size(starved, (guint)moves_enabled(world, NULL, 0));
    moves_enabled(world, (struct move *)(void *)starved->data, starved->len);
    note_part(schedule, world, SCHEDULE_LOOP_REPEATS);
    while (world->now < end) {
        for (guint i = schedule->loop_from; i < schedule->lines->len; i++) {
            keep_starved(schedule, world, i, starved);
            world->now += pause_ns;
            if (!perform(schedule, world, i, error)) {
                return false;
            }
            if (world->now >= end && starved->len == 0) {
                return true;
            }
        }
        if (!check_fair(schedule, world, starved, error)) {
            return false;
        }
    }
    return true;
}

/* ---- all moves, and the time after them ---- */

static bool perform_all(const struct schedule *schedule, const struct replay_options *options, struct world *world,
                        struct record *record, GError **error)
{
    for (guint i = 0; i < schedule->lines->len; i++) {
        if (schedule->quiet_moves > 0 && i == schedule->quiet_moves) {
            record->run.quiet_from_ns = (int64_t)world->now;
            record->run.available_within_ns = schedule->within_ns;
        }
        if (schedule->loop_ns > 0 && i == schedule->loop_from) {
            note_part(schedule, world, SCHEDULE_LOOP_BEGINS);
        }
        bool is_full = options->store != NULL && i % FLUSH_MOVES == 0;
        if (!perform(schedule, world, i, error) || (is_full && !SQL->store_flush(options->store, record, error))) {
            return false;
        }
    }
    return schedule->loop_ns == 0 || repeat_loop(schedule, world, error);
}

/* The clockwork did not see how the world came to be as it is: all that is under way is news to it. */
static void announce_all(struct world *world)
{
    for (uint32_t i = 0; i < world->network.count; i++) {
        const struct connection *of = &world->network.connections[i];
        if (of->serial != 0 && of->ends[0].state == END_OPENING) {
            world_announce(world, FRESH_CONNECTION, i);
        }
        for (unsigned end = 0; end < 2 && of->serial != 0; end++) {
            if (of->links[end].count > 0) {
                world_announce(world, FRESH_LINK, link_of(i, end));
            }
        }
    }
    for (uint32_t i = 0; i < world->node_count; i++) {
        const struct world_node *node = &world->nodes[i];
        world_announce(world, FRESH_LIFE, i);
        if (node->life == LIFE_UP) {
            world_announce(world, FRESH_DISK, i);
            world_announce(world, FRESH_REQUEST, i);
            world_announce(world, FRESH_WAKE_UP, i);
        }
    }
}

static void read_finally(const struct scenario_plugins *plugins, struct ensemble *ensemble, struct record *record)
{
    struct final_reads *reads = final_reads_new(plugins, ensemble, record);
    for (instant_ns next; (next = final_reads_step(reads)) > ensemble->world->now;) {
        clockwork_refresh(ensemble->clockwork);
        clockwork_run_until(ensemble->clockwork, next);
        if (ensemble->world->now < next) { /* a livelock has ended the run */
            break;
        }
    }
    final_reads_free(reads);
}

static void let_time_pass(const struct schedule *schedule, struct ensemble *ensemble, int64_t time_ns, bool heals,
                          struct record *record)
{
    struct world *world = ensemble->world;
    for (uint32_t i = 0; i < world->node_count; i++) {
        clock_drift(&world->nodes[i].clock, world->now, 0);
    }
    if (heals) {
        record->run.quiet_from_ns = (int64_t)world->now;
        chaos_calm(world);
    }
    ensemble_add_clockwork(ensemble);
    announce_all(world);
    clockwork_refresh(ensemble->clockwork);
    const struct scenario_plugins *plugins = &schedule->scenario->plugins;
    note_part(schedule, world, SCHEDULE_TIME_PASSES);
    if (plugins->needs_reach && ensemble->server_count == 0) {
        struct reach *reach = reach_new(ensemble, true, record);
        reach_record(reach);
        reach_free(reach);
    }
    clockwork_run_until(ensemble->clockwork, world->now + (instant_ns)time_ns);
    if (schedule->reads_finally && heals && plugins->final_reads.within_ns > 0) {
        read_finally(plugins, ensemble, record);
    }
    ensemble_note_livelock(ensemble, record);
}

/* Tells the checker that the times in a Stat do not follow the record's, and that each tree is compared with the
 * transactions, as in the explorer.  Only a path that shows a missed expectation, or waits, goes on until all
 * outcomes are there. */
static void describe_servers(const struct world *world, const struct schedule *schedule, struct record *record)
{
    const struct observation timeless = {
        OBSERVE_TIMELESS, .timeless.has_outcomes = schedule->scenario->plugins.program == NULL &&
                                                   (g_strcmp0(schedule->shows, "rules") == 0 || schedule->wait_ns > 0)};
    for (uint32_t i = 0; i < world->node_count; i++) {
        if (world->nodes[i].kind == NODE_SERVER) {
            record_observe(record, i, (int64_t)world->now, &timeless);
        }
    }
    for (uint32_t i = 0; i < world->node_count; i++) {
        const struct world_node *node = &world->nodes[i];
        struct observation inventory[INVENTORY_MAX];
        if (node->kind == NODE_SERVER && node->life == LIFE_UP && server_inventory(node->node, inventory) > 0) {
            record_observe(record, i, (int64_t)world->now, &inventory[0]);
            if (timeless.timeless.has_outcomes != 0) {
                final_znodes_record(world, i, inventory[0].value[0], record);
            }
        }
    }
}

bool replay_run(const struct schedule *schedule, const struct replay_options *options, struct record *record,
                GError **error)
{
    struct simulation_options simulation = schedule_options(schedule);
    int64_t settle_ns = options->settle_ns != 0 ? options->settle_ns : schedule->settle_ns;
    simulation.level = options->level;
    simulation.version = options->version;
    simulation.command = options->command;
    simulation.gate = options->gate;
    simulation.gate_self = options->gate_self;
    record_reset(record);
    simulation_describe(schedule->scenario, &simulation, record);
    record->run.quiet_from_ns = RECORD_NEVER;
    struct ensemble *ensemble = stage_new(schedule->scenario, &simulation, schedule->from, record, error);
    if (ensemble == NULL) {
        return false;
    }
    struct step_checker *checker = step_checker_new_timeless(ensemble->world);
    bool performed = perform_all(schedule, options, ensemble->world, record, error);
    step_checker_free(checker);
    if (performed && (settle_ns > 0 || schedule->wait_ns > 0)) {
        let_time_pass(schedule, ensemble, settle_ns > 0 ? settle_ns : schedule->wait_ns, settle_ns > 0, record);
    }
    describe_servers(ensemble->world, schedule, record);
    scripts_record_waits(ensemble->world, record);
    record->run.digest = hash_finish(hash_mix(ensemble->world->trace, ensemble->world->now));
    record->run.events = ensemble->world->counts.events;
    record->run.simulated_ns = (int64_t)ensemble->world->now;
    record->run.finished = performed;
    ensemble_free(ensemble);
    return performed;
}
