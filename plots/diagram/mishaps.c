#include "plots/diagram/mishaps.h"

#include "protocol/observed_server.h"
#include "sim/base/text/plural.h"
#include "sim/plugin/plugin.h"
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

bool mishaps_is_undelivered(const struct record *record, const struct message_row *message)
{
    const bool may_be_lost =
        record->steps->len > 0 ? message->is_lost || message->fault != 0
                               : record->faults->len > 0 || message->sent_ns < record->run.simulated_ns - FLIGHT_MAX_NS;
    return message->delivered_seq == 0 && !may_be_lost;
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
