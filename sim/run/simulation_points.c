/* Fault points: the seed picks one call site and one fault, which hits when a program sends a request from there.
 *
 * The seeds take the pairs in turn, the first fault at all sites before the next.  In the first round the fault hits
 * the first such request, and in later rounds a drawn one.  The trail gets ordinary faults, so that shrinking works.
 */
#include "protocol/wire/op.h"
#include "sim/record/program_facts.h"
#include "sim/run/simulation_internal.h"
#include "sim/world/role.h"

#define DOWN_NS (2 * NS_PER_SECOND)
#define SKIPPED_MAX 12U

/* Those of servers belong to chaos. */
static void begin_disk_points(struct simulation *simulation)
{
    const struct scenario *scenario = simulation->scenario;
    if (simulation->chaos != NULL && simulation->ensemble->settings.value[SETTING_FILE_SYSTEM] == 1) {
        simulation->disk_points =
            disk_points_new(simulation->world, (instant_ns)scenario->chaos_from_ns, simulation->chaos->until,
                            scenario->chaos_kinds == 0 ? UINT64_MAX : scenario->chaos_kinds);
    }
}

void simulation_choose_point(struct simulation *simulation)
{
    begin_disk_points(simulation);
    const GArray *points = simulation->scenario->inspection.points;
    struct point_turn *turn = &simulation->point;
    g_autoptr(GArray) turns = g_array_new(FALSE, FALSE, sizeof *turn);
    *turn = (struct point_turn){.ends_at = INSTANT_NEVER};
    for (size_t k = 0; points != NULL && k < POINT_FAULT_COUNT; k++) {
        for (guint i = 0; i < points->len; i++) {
            const struct fault_point *point = &g_array_index(points, struct fault_point, i);
            const struct point_turn one = {
                .state = POINT_WAITS, .site = point->site, .fault.kind = point_faults[k], .ends_at = INSTANT_NEVER};
            g_array_append_vals(turns, &one, (point->kinds & FAULT_BIT(point_faults[k])) != 0);
        }
    }
    if (turns->len == 0) {
        return;
    }
    uint64_t number = simulation->options->seed - 1;
    struct random random;
    world_stream(simulation->world, "fault point", 0, &random);
    *turn = g_array_index(turns, struct point_turn, number % turns->len);
    turn->skipped = number < turns->len ? 0 : random_below(&random, 1 + random_below(&random, SKIPPED_MAX));
    simulation_watch_clients(simulation);
}

static enum fault_request request_of(int32_t opcode)
{
    return opcode_is_create(opcode)   ? FAULT_REQUEST_CREATE
           : opcode == OP_DELETE      ? FAULT_REQUEST_DELETE
           : opcode == OP_SET_DATA    ? FAULT_REQUEST_SET_DATA
           : opcode == OP_MULTI       ? FAULT_REQUEST_MULTI
           : opcode_is_update(opcode) ? FAULT_REQUEST_WRITE
                                      : FAULT_REQUEST_READ;
}

static bool loses(enum fault_kind kind)
{
    return kind == FAULT_LOSE_REQUEST || kind == FAULT_LOSE_ANSWER;
}

/* The request follows in the same step, so a loss has to wait for it from now on. */
void simulation_see_call(struct simulation *simulation, uint32_t node, const struct observation *said)
{
    struct point_turn *turn = &simulation->point;
    if (turn->state != POINT_WAITS || said->type != OBSERVE_PROGRAM_FACT || said->program_fact.kind != FACT_CALL ||
        said->program_fact.text != turn->site || turn->skipped-- > 0) {
        return;
    }
    turn->state = POINT_DUE;
    node_set_add(&turn->fault.a, node);
    if (loses(turn->fault.kind)) {
        turn->fault.value = request_of((int32_t)said->program_fact.b);
        client_faults_begin(simulation->client_faults, &turn->fault, ORIGIN_CHAOS);
    }
    simulation->world->interrupted = true;
}

/* A client gives its server up after two thirds of the timeout, and has sent its last ping up to a third earlier. */
static duration_ns hold_ns(const struct record *record, uint32_t node)
{
    int64_t timeout_ms = 0;
    for (guint i = 0; i < record->sessions->len; i++) {
        const struct session_row *row = &g_array_index(record->sessions, struct session_row, i);
        timeout_ms = row->client == (int32_t)node && row->timeout_ms > 0 ? row->timeout_ms : timeout_ms;
    }
    return (duration_ns)MAX(timeout_ms, 4) * NS_PER_MS / 4;
}

static void strike(struct simulation *simulation, struct point_turn *turn)
{
    struct world *world = simulation->world;
    struct fault *fault = &turn->fault;
    uint32_t node = node_set_next(&fault->a, 0);
    const struct fault_note note = {ORIGIN_CHAOS, .detail = fault_info(fault->kind)->name};
    record_observe(simulation->record, node, (int64_t)world->now,
                   &(struct observation){OBSERVE_PROGRAM_FACT,
                                         .program_fact = {.kind = FACT_POINT, .text = turn->site, .a = fault->kind}});
    if (loses(fault->kind)) {
        simulation_remember_before(simulation, fault);
        fault_apply(world, fault, NULL);
        return;
    }
    if (fault->kind == FAULT_CLOG) {
        fault->b = role_servers(world);
    }
    simulation_apply(simulation, fault, note, true);
    if (fault->kind != FAULT_EXPIRE) {
        turn->ends_at = world->now + (fault->kind == FAULT_CLOG ? hold_ns(simulation->record, node) : DOWN_NS);
    }
}

void simulation_perform_point(struct simulation *simulation)
{
    struct point_turn *turn = &simulation->point;
    while (disk_points_next_time(simulation->disk_points) <= simulation->world->now) {
        struct fault fault;
        g_autofree char *text = disk_points_take(simulation->disk_points, &fault);
        simulation_apply(simulation, &fault, (struct fault_note){ORIGIN_CHAOS, .detail = text},
                         fault.kind != FAULT_RESTART);
    }
    if (turn->state == POINT_DUE) {
        turn->state = POINT_IDLE;
        strike(simulation, turn);
    }
    if (turn->ends_at <= simulation->world->now) {
        turn->ends_at = INSTANT_NEVER;
        turn->fault.kind = fault_info(turn->fault.kind)->opposite;
        const struct fault_note note = {ORIGIN_CHAOS, .detail = fault_info(turn->fault.kind)->name};
        simulation_apply(simulation, &turn->fault, note, false);
    }
}
