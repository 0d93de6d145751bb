/* Writes among each other: their zxids against the order in which clients asked and were answered. */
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
            report_violation(report, "real-time-order")) {
            finding_summary(report->finding, "A client sent the second of two writes after the first had been "
                                             "answered, but the second has the lower zxid.");
            finding_operation(report->finding, first);
            finding_operation(report->finding, index);
            finding_blame(report->finding, "is ordered before the earlier write");
            finding_allowed(report->finding, "the second write has the higher zxid");
            finding_seen(report->finding, "it has %s", finding_zxid(report->finding, change_at(history, i - 1)->zxid));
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
    if (!report_violation(report, "zxid-reused")) {
        return;
    }
    const struct operation_row *row = operation_at(history, index);
    finding_summary(report->finding, "The answer to a write carries a zxid that belongs to something else.");
    finding_operation(report->finding, index);
    size_t at = history_position(history, row->zxid, 0);
    finding_allowed(report->finding, "every write has a zxid of its own");
    finding_seen(report->finding, "%s", finding_transaction(report->finding, change_at(history, at - 1)));
    if (change_at(history, at - 1)->operation != NO_INDEX) {
        finding_operation(report->finding, change_at(history, at - 1)->operation);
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
        if (!report_violation(report, "request-applied-twice")) {
            continue;
        }
        finding_summary(report->finding, "A single request became two transactions.");
        finding_seen(report->finding, "%s, the second one for this request",
                     finding_transaction(report->finding, change));
    }
}

void history_check_write_order(struct history *history)
{
    check_real_time(history);
    check_identities(history);
}
