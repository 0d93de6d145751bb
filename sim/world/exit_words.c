#include "sim/world/exit_words.h"

#include "sim/record/queries.h"
#include "sim/world/fault.h"

const struct fault_row *process_next_end(const struct record *record, int32_t node, uint64_t seq, uint64_t until_seq)
{
    guint low = 0, high = record->faults->len;
    while (low < high) {
        guint middle = low + (high - low) / 2;
        if (record_fault_at(record, middle)->seq <= seq) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    for (guint i = low; i < record->faults->len && record_fault_at(record, i)->seq < until_seq; i++) {
        const struct fault_row *fault = record_fault_at(record, i);
        if (fault->node == node && fault_ends_process(fault->kind)) {
            return fault;
        }
    }
    return NULL;
}

bool exit_is_quoted(const struct record *record, const struct fault_row *row)
{
    bool has_words = row->kind == FAULT_EXIT && row->argument.length > 0 && row->node >= 0;
    return has_words && first_observation(record, KINDS(OBSERVE_APACHE), row->node, up_to_ns(row->time_ns)) != NULL;
}

struct pool_text exit_words(const struct record *record, const struct fault_row *row)
{
    return exit_is_quoted(record, row) ? row->argument : row->detail;
}

char *exit_words_of_refusal(const struct record *record, const struct observation_row *refusal)
{
    const struct fault_row *end = process_next_end(record, refusal->node, refusal->seq, UINT64_MAX);
    return end != NULL && end->time_ns == refusal->time_ns && exit_is_quoted(record, end)
               ? record_copy(record, end->argument)
               : g_strdup(exit_reason_name((enum exit_reason)refusal->refused.reason));
}
