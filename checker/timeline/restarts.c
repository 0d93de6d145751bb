#include "checker/timeline/restarts.h"

#include "sim/world/fault.h"

static void note_step(struct fault_row *start, uint64_t end_seq, int32_t node, int64_t time_ns, uint64_t seq)
{
    if (node == start->node && seq > end_seq && seq < start->seq) {
        start->time_ns = time_ns;
        start->seq = seq;
    }
}

/* Its seq is UINT64_MAX if the node does nothing more.  Others may observe a node that is down, so ZooKeeper's
 * observations count only if they tell of a start. */
static struct fault_row start_after(const struct record *record, const struct fault_row *end)
{
    struct fault_row start = {
        .seq = UINT64_MAX, .kind = FAULT_RESTART, .node = end->node, .peer = -1, .detail.length = -1};
    for (guint i = 0; i < record->observations->len; i++) {
        const struct observation_row *row = &g_array_index(record->observations, struct observation_row, i);
        if (row->observation.type == OBSERVE_RECOVERED || (int32_t)row->observation.type >= OBSERVE_PLUGIN_FIRST) {
            note_step(&start, end->seq, row->node, row->time_ns, row->seq);
        }
    }
    for (guint i = 0; i < record->variables->len; i++) {
        const struct variable_row *row = &g_array_index(record->variables, struct variable_row, i);
        note_step(&start, end->seq, row->node, row->time_ns, row->seq);
    }
    for (guint i = 0; i < record->messages->len; i++) {
        const struct message_row *row = &g_array_index(record->messages, struct message_row, i);
        if (!message_is_duplicate(row)) {
            note_step(&start, end->seq, row->from, row->sent_ns, row->seq);
        }
    }
    return start;
}

static gint compare_faults(gconstpointer a, gconstpointer b)
{
    const struct fault_row *left = a;
    const struct fault_row *right = b;
    return (left->seq > right->seq) - (left->seq < right->seq);
}

GArray *faults_with_restarts(const struct record *record)
{
    GArray *faults = g_array_copy(record->faults);
    for (guint i = 0; i < record->faults->len; i++) {
        if (g_array_index(record->faults, struct fault_row, i).kind == FAULT_RESTART) {
            return faults;
        }
    }
    for (guint i = 0; i < record->faults->len; i++) {
        const struct fault_row *end = &g_array_index(record->faults, struct fault_row, i);
        if (end->node >= 0 && fault_ends_process(end->kind)) {
            struct fault_row start = start_after(record, end);
            g_array_append_vals(faults, &start, start.seq != UINT64_MAX);
        }
    }
    g_array_sort(faults, compare_faults);
    return faults;
}
