/* Registers and configurations: what clients took for the current value, and whether it was one value. */
#include <inttypes.h>

#include "checker/passes/applications/recipes_internal.h"
#include "protocol/node.h"
#include "sim/record/queries.h"

#define OFTEN 10 /* a client that has read so many times goes on */

/* The last version that a client knows to be written. */
struct register_state {
    int32_t group;
    int64_t number;
    int64_t version, row;
};

/* What that was when a client asked. */
struct reading {
    int32_t group, node;
    int64_t number, version, row, began_ns;
    int64_t done_ns; /* the last one that was finished */
    uint32_t count;  /* finished */
};

struct registers {
    struct history *history;
    GArray *states;   /* struct register_state */
    GArray *readings; /* struct reading, the last one of each client */
};

static struct register_state *register_at(struct registers *registers, const struct observation_row *row)
{
    for (guint i = 0; i < registers->states->len; i++) {
        struct register_state *state = &g_array_index(registers->states, struct register_state, i);
        if (state->group == row->any_register.group && state->number == row->any_register.number) {
            return state;
        }
    }
    struct register_state state = {(int32_t)row->any_register.group, row->any_register.number, 0, NO_INDEX};
    g_array_append_val(registers->states, state);
    return &g_array_index(registers->states, struct register_state, registers->states->len - 1);
}

static struct reading *reading_at(struct registers *registers, const struct observation_row *row)
{
    for (guint i = 0; i < registers->readings->len; i++) {
        struct reading *reading = &g_array_index(registers->readings, struct reading, i);
        if (reading->group == row->any_register.group && reading->number == row->any_register.number &&
            reading->node == row->node) {
            return reading;
        }
    }
    struct reading reading = {
        (int32_t)row->any_register.group, row->node, row->any_register.number, 0, NO_INDEX, 0, 0, 0};
    g_array_append_val(registers->readings, reading);
    return &g_array_index(registers->readings, struct reading, registers->readings->len - 1);
}

static void write_register(struct registers *registers, const struct observation_row *row, int64_t index)
{
    struct register_state *state = register_at(registers, row);
    if (row->wrote.version > state->version) {
        state->version = row->wrote.version;
        state->row = index;
    }
}

static void begin_reading(struct registers *registers, const struct observation_row *row)
{
    const struct register_state *state = register_at(registers, row);
    struct reading *reading = reading_at(registers, row);
    reading->version = state->version;
    reading->row = state->row;
    reading->began_ns = row->time_ns;
}

static void end_reading(struct registers *registers, const struct observation_row *row)
{
    struct reading *reading = reading_at(registers, row);
    struct report *report = &registers->history->reports[GUARANTEE_FRESH_READS];
    reading->done_ns = row->time_ns;
    reading->count++;
    report->checked++;
    if (row->read_done.version < reading->version && report_violation(report, "outdated-value")) {
        finding_summary(report->finding, "A client took an outdated value");
        if (row->read_done.number != 0) { /* most runs have only this register */
            finding_append(report->finding, " of register %" PRId64, row->read_done.number);
        }
        finding_append(report->finding, " for the current one.");
        finding_observation(report->finding, observation_at(registers->history, reading->row),
                            "knows that version %" PRId64 " has been written", reading->version);
        finding_observation(report->finding, row, "has read version %" PRId64 "; it asked at %s",
                            row->read_done.version, finding_instant(report->finding, reading->began_ns));
        finding_mark_last(report->finding, PART_OUTDATED);
        finding_allowed(report->finding, "version %" PRId64 " or later", reading->version);
    }
}

static void use_configuration(struct registers *registers, const struct observation_row *row)
{
    struct report *report = &registers->history->reports[GUARANTEE_WHOLE_CONFIGURATION];
    report->checked++;
    if (row->configuration_used.lowest != row->configuration_used.highest &&
        report_violation(report, "mixed-configuration")) {
        finding_summary(report->finding, "A client used a mixture of configurations.");
        finding_observation(report->finding, row, "used the configuration");
        finding_allowed(report->finding, "all parts have the same version");
        finding_seen(report->finding, "versions %" PRId64 " to %" PRId64, row->configuration_used.lowest,
                     row->configuration_used.highest);
    }
}

void registers_look_at(struct registers *registers, const struct observation_row *row, int64_t index)
{
    switch ((int)row->observation.type) {
    case OBSERVE_WROTE:
        write_register(registers, row, index);
        break;
    case OBSERVE_READ_BEGUN:
        begin_reading(registers, row);
        break;
    case OBSERVE_READ_DONE:
        end_reading(registers, row);
        break;
    case OBSERVE_CONFIGURATION_USED:
        use_configuration(registers, row);
        break;
    default:
        break;
    }
}

/* Its client has had a connection all the while. */
static bool is_connected_since(const struct history *history, int32_t client, int64_t time_ns)
{
    const struct session_row *row = last_session(history->record, ANY_KIND, client, ANY_TIME);
    return row != NULL && row->state == SESSION_CONNECTED && row->time_ns < time_ns &&
           !process_ended_since(history, client, row->seq);
}

/* Whoever reads again and again does so after the heal, too: a cache that has become invalid is filled again. */
void registers_run_ended(const struct registers *registers)
{
    struct history *history = registers->history;
    struct report *report = &history->reports[GUARANTEE_RECIPE_CONFORMANCE];
    const struct run_info *run = &history->record->run;
    int64_t since_ns = run->simulated_ns - progress_bound_ns(history);
    for (guint i = 0; i < registers->readings->len && since_ns > run->quiet_from_ns; i++) {
        const struct reading *reading = &g_array_index(registers->readings, struct reading, i);
        if (reading->count < OFTEN || !is_connected_since(history, reading->node, since_ns)) {
            continue;
        }
        report->checked++;
        history->has_judged_applications = true;
        if (reading->done_ns < since_ns && report_danger(report, "reader-stalled", GUARANTEE_AVAILABLE_AFTER_HEAL)) {
            finding_summary(report->finding, "A client that had read a register again and again stopped.");
            finding_node(report->finding, reading->node, "has had a connection all the while, and read last at %s",
                         finding_instant(report->finding, reading->done_ns));
            finding_allowed(report->finding, "it goes on after the heal");
            report->finding->harm_ns = run->simulated_ns;
        }
    }
}

struct registers *registers_new(struct history *history)
{
    struct registers *registers = g_new(struct registers, 1);
    *registers = (struct registers){
        .history = history,
        .states = g_array_new(FALSE, FALSE, sizeof(struct register_state)),
        .readings = g_array_new(FALSE, FALSE, sizeof(struct reading)),
    };
    return registers;
}

void registers_free(struct registers *registers)
{
    g_array_free(registers->states, TRUE);
    g_array_free(registers->readings, TRUE);
    g_free(registers);
}
