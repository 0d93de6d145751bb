/* Writes among each other: their zxids against the order in which clients asked and were answered. */
#include <inttypes.h>

#include "checker/history/explain.h"

/* An answered write comes before every write asked for after its answer. */
static void check_real_time(struct history *history)
{
    struct report *report = &history->reports[GUARANTEE_LINEARIZABLE_WRITES];
    int32_t first = NO_INDEX; /* of the writes with greater zxids the one answered first */
    for (size_t i = history->changes->len; i > 0; i--) {
        int32_t index = change_at(history, i - 1)->operation;
        if (index == NO_INDEX) {
            continue;
        }
        const struct operation_row *row = operation_at(history, index);
        if (first != NO_INDEX && operation_at(history, first)->returned_seq < row->invoked_seq &&
            report_violation(report)) {
            g_string_append(report->story, "A client sent the second of two writes after the first had been answered, "
                                           "but the second has the lower zxid.\n");
            explain_operation(report->story, history, first);
            explain_operation(report->story, history, index);
            g_string_append_printf(report->story,
                                   "  allowed: the second write has the higher zxid\n  seen:    it has 0x%" PRIx64 "\n",
                                   (uint64_t)change_at(history, i - 1)->zxid);
        }
        if (operation_is_answered(row) &&
            (first == NO_INDEX || row->returned_seq < operation_at(history, first)->returned_seq)) {
            first = index;
        }
    }
}

static void report_taken(struct history *history, int32_t index)
{
    struct report *report = &history->reports[GUARANTEE_LINEARIZABLE_WRITES];
    if (!report_violation(report)) {
        return;
    }
    const struct operation_row *row = operation_at(history, index);
    g_string_append(report->story, "The answer to a write carries a zxid that belongs to something else.\n");
    explain_operation(report->story, history, index);
    size_t at = history_position(history, row->zxid, 0);
    g_string_append(report->story, "  allowed: every write has a zxid of its own\n  seen:    ");
    explain_transaction(report->story, change_at(history, at - 1));
    g_string_append_c(report->story, '\n');
    if (change_at(history, at - 1)->operation != NO_INDEX) {
        explain_operation(report->story, history, change_at(history, at - 1)->operation);
    }
}

static void check_identities(struct history *history)
{
    for (guint i = 0; i < history->taken->len; i++) {
        report_taken(history, g_array_index(history->taken, int32_t, i));
    }
    struct report *report = &history->reports[GUARANTEE_LINEARIZABLE_WRITES];
    for (guint i = 0; i < history->double_changes->len; i++) {
        const struct change *change = change_at(history, g_array_index(history->double_changes, guint, i));
        if (!report_violation(report)) {
            continue;
        }
        g_string_append(report->story, "A single request became two transactions.\n  seen:    ");
        explain_transaction(report->story, change);
        g_string_append(report->story, ", the second one for this request\n");
    }
}

void history_check_write_order(struct history *history)
{
    check_real_time(history);
    check_identities(history);
}
