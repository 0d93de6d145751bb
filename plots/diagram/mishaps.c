#include "plots/diagram/mishaps.h"

#include "checker/timeline/links.h"
#include "protocol/observed_server.h"
#include "sim/base/text/plural.h"
#include "sim/plugin/plugin.h"
#include "sim/record/node_ranges.h"
#include "sim/record/queries.h"
#include "sim/world/fault.h"

#define LINES_MAX 12U
#define FLIGHT_MAX_NS INT64_C(1000000000) /* if a message takes longer, a fault is the likely reason */

bool *mishaps_find_overtaken(const struct record *record)
{
    bool *is_overtaken = g_new0(bool, record->messages->len + 1);
    /* by pair: the first arrival among the later messages; 0: none */
    g_autofree uint64_t *first = g_new0(uint64_t, PLUGIN_NODES_MAX * PLUGIN_NODES_MAX);
    for (guint i = record->messages->len; i-- > 0;) {
        const struct message_row *row = &g_array_index(record->messages, struct message_row, i);
        if (row->channel != CHANNEL_PLUGIN || row->from == row->to || row->delivered_seq == 0 ||
            message_is_duplicate(row) || (uint32_t)row->from >= PLUGIN_NODES_MAX ||
            (uint32_t)row->to >= PLUGIN_NODES_MAX) {
            continue;
        }
        uint64_t *later = &first[row->from * PLUGIN_NODES_MAX + row->to];
        is_overtaken[i] = *later != 0 && *later < row->delivered_seq;
        *later = is_overtaken[i] ? *later : row->delivered_seq;
    }
    return is_overtaken;
}

bool mishaps_are_possible(const struct record *record)
{
    return first_fault(record, KINDS(FAULT_DATAGRAMS), ANY_NODE, ANY_TIME) != NULL;
}

/* Returns the seq of the last message that arrived on the same way, or else of the first one that was sent there. */
static uint64_t last_known_open(const struct record *record, const struct message_row *message, bool *has_arrived)
{
    uint64_t seq = message->seq;
    *has_arrived = false;
    for (guint i = record->messages->len; i-- > 0 && !*has_arrived;) {
        const struct message_row *row = &g_array_index(record->messages, struct message_row, i);
        if (row->connection == message->connection && row->seq < seq) {
            seq = row->seq;
            *has_arrived = row->from == message->from && row->to == message->to && row->delivered_seq != 0;
        }
    }
    return seq;
}

static bool may_drop(const struct record *record, const struct fault_row *fault, const struct message_row *message)
{
    if (fault->kind == FAULT_HEAL || fault_is(fault->kind, FAULT_PAUSES) || fault->kind == FAULT_RESUME) {
        return false;
    }
    if (node_ranges_next(record, fault->b, 0) >= 0) {
        return fault_is_between(record, fault, message->from, message->to);
    }
    return node_ranges_next(record, fault->a, 0) < 0 || node_ranges_have(record, fault->a, message->from) ||
           node_ranges_have(record, fault->a, message->to);
}

static bool has_fault_since(const struct record *record, const struct message_row *message, uint64_t seq)
{
    EACH_FAULT_BACKWARDS (row, record, ANY_KIND, ANY_NODE, after_seq(seq)) {
        if (may_drop(record, row, message)) {
            return true;
        }
    }
    return false;
}

/* A record has no row for the end of a connection, so this goes by what its two nodes did. */
static bool may_have_closed(const struct record *record, const struct message_row *message, uint64_t opened)
{
    EACH_SESSION (row, record, ANY_KIND, ANY_NODE, after_seq(opened)) {
        if ((row->client == message->from || row->client == message->to) && row->state != SESSION_CONNECTED) {
            return true;
        }
    }
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_LOOKING, OBSERVE_STEPPED_DOWN), ANY_NODE, after_seq(opened)) {
        if (row->node == message->from || row->node == message->to) {
            return true;
        }
    }
    return false;
}

static bool has_later_one_arrived(const struct record *record, const struct message_row *message)
{
    for (guint i = record->messages->len; i-- > 0;) {
        const struct message_row *row = &g_array_index(record->messages, struct message_row, i);
        if (row->seq > message->seq && row->from == message->from && row->to == message->to &&
            row->delivered_seq != 0) {
            return true;
        }
    }
    return false;
}

bool mishaps_is_undelivered(const struct record *record, const struct message_row *message)
{
    /* Elections close connections unobserved, and a plug-in that has not started yet receives nothing. */
    bool needs_no_fault = message->channel == CHANNEL_ELECTION || message->channel == CHANNEL_PLUGIN;
    bool is_old = message->sent_ns < record->run.simulated_ns - FLIGHT_MAX_NS;
    if (message->delivered_seq != 0 || (is_old && (needs_no_fault || record->faults->len > 0)) ||
        (message->channel == CHANNEL_PLUGIN && mishaps_are_possible(record))) {
        return false;
    }
    bool has_arrived;
    uint64_t opened = last_known_open(record, message, &has_arrived);
    return !has_fault_since(record, message, has_arrived ? opened : 0) &&
           !(needs_no_fault ? has_later_one_arrived(record, message) : may_have_closed(record, message, opened));
}

/* A record has no row for a first start, but nothing else loses a plug-in's message before the first fault. */
bool mishaps_is_unheard(struct timeline *timeline, const struct message_row *message)
{
    timeline_advance(timeline, message->sent_ns);
    const GArray *faults = timeline->record->faults;
    bool has_no_fault =
        faults->len == 0 || g_array_index(faults, struct fault_row, 0).time_ns > message->sent_ns + FLIGHT_MAX_NS;
    return timeline->nodes[message->to].end != NULL || (has_no_fault && message->channel == CHANNEL_PLUGIN);
}

static void add_line(const struct record *record, const struct diagram_row *row, GString *out)
{
    g_autofree char *from = record_copy(record, g_array_index(record->nodes, struct node_row, row->from).name);
    g_autofree char *to = record_copy(record, g_array_index(record->nodes, struct node_row, row->to).name);
    const char *what = row->is_lost ? "lost" : row->is_duplicate ? "duplicate" : "late";
    g_string_append_printf(out, "  %10.6f s  %-12s %s -> %s: %s\n", diagram_seconds(row->time_ns), what, from, to,
                           row->detail);
}

void mishaps_text(const struct record *record, int64_t from_ns, int64_t until_ns, GString *out)
{
    if (record->run.level != RECORD_MESSAGES) {
        g_string_append(out, "  this history has no messages; the option '--record messages' keeps them\n");
        return;
    }
    const struct diagram_choice choice = {.from_ns = from_ns, .until_ns = until_ns, .rows_max = G_MAXUINT};
    struct diagram *diagram = diagram_new(record, &choice, NULL);
    guint left = 0;
    for (guint i = 0; i < diagram->rows->len; i++) {
        left += mishap_is_shown_by(diagram_row_at(diagram, i));
    }
    if (left == 0) {
        g_string_append(out, "  none\n");
    } else if (left > LINES_MAX) {
        g_string_append_printf(out, "  ... %s; 'zksim show' draws them\n", COUNTED(left - LINES_MAX, "earlier one"));
    }
    for (guint i = 0; i < diagram->rows->len; i++) {
        if (mishap_is_shown_by(diagram_row_at(diagram, i)) && left-- <= LINES_MAX) {
            add_line(record, diagram_row_at(diagram, i), out);
        }
    }
    diagram_free(diagram);
}
