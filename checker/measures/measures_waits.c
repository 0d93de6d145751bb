/* The measures of waiting: outages and the longest waits, and how high they and the latencies could have been. */
#include <math.h>

#include "checker/history/requests.h"
#include "checker/measures/measuring.h"
#include "checker/timeline/outage.h"
#include "checker/timeline/queued_calls.h"
#include "protocol/wire/op.h"
#include "sim/base/text/order.h"

/* ---- outages ---- */

static void measure_outage(struct measuring *self, bool is_of_writes)
{
    struct outage seen, possible;
    if (!outage_within(self->record, is_of_writes, self->period, &seen)) {
        return;
    }
    outage_with_downtimes(self->record, is_of_writes, self->period, self->downtimes, &possible);
    struct measurement outage = {.value = (double)(seen.until_ns - seen.from_ns),
                                 .most = (double)(possible.until_ns - possible.from_ns),
                                 .unseen_ns = MAX(possible.waited_ns - seen.waited_ns, 0),
                                 .operation = -1,
                                 .node = -1,
                                 .from_ns = seen.from_ns,
                                 .until_ns = seen.until_ns};
    self->all[is_of_writes ? MEASURE_WRITE_OUTAGE : MEASURE_LONGEST_OUTAGE] = outage;
    if (!is_of_writes) {
        outage.value = (double)seen.total_ns;
        outage.most = (double)possible.total_ns;
        self->all[MEASURE_TOTAL_OUTAGE] = outage;
    }
}

/* ---- the longest wait ---- */

/* A ZooKeeper client that asks again after a loss, or asks what it had queued, goes on waiting. */
struct unanswered {
    int64_t from_ns, until_ns;
    bool is_lost;
};

struct wait {
    int64_t from_ns, until_ns;
    int64_t operation; /* or -1 */
    int32_t client;
    bool is_write, is_lost, is_answered;
};

static void note_wait(struct measuring *self, struct unanswered *before, struct wait wait)
{
    bool goes_on = !self->has_users && before->until_ns > 0 &&
                   wait.from_ns - before->until_ns <= (before->is_lost ? OUTAGE_RETRY_NS : 0);
    int64_t from_ns = goes_on ? MAX(before->from_ns, self->period.from_ns) : wait.from_ns;
    struct measurement *longest = &self->all[self->has_users ? MEASURE_MAX
                                             : wait.is_write ? MEASURE_WRITE_MAX
                                                             : MEASURE_READ_MAX];
    if (period_has(self->period, wait.from_ns) && !((double)(wait.until_ns - from_ns) <= longest->value)) {
        *longest = (struct measurement){.value = (double)(wait.until_ns - from_ns),
                                        .operation = wait.operation,
                                        .node = wait.client,
                                        .from_ns = from_ns};
    }
    if (wait.is_answered) {
        *before = (struct unanswered){0};
    } else {
        *before = (struct unanswered){goes_on ? before->from_ns : wait.from_ns, MAX(wait.until_ns, before->until_ns),
                                      wait.is_lost || (goes_on && before->is_lost)};
    }
}

/* Returns the next call that has not begun by then. */
static guint note_queued_calls(struct measuring *self, struct unanswered *clients, guint next, int64_t until_ns)
{
    for (; next < self->queued->len && g_array_index(self->queued, struct queued_call, next).from_ns < until_ns;
         next++) {
        const struct queued_call *call = &g_array_index(self->queued, struct queued_call, next);
        note_wait(self, &clients[call->client],
                  (struct wait){call->from_ns, call->until_ns, call->operation, call->client, call->is_write,
                                call->has_failed, false});
    }
    return next;
}

/* A request that is lost, or still hangs when the run ends, has waited too. */
static void measure_longest_waits(struct measuring *self)
{
    const struct record *record = self->record;
    g_autofree struct unanswered *clients = g_new0(struct unanswered, record->nodes->len + 1);
    guint next = 0;
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        if (row->parent == 0 && operation_is_users(row) == self->has_users) {
            bool is_answered = operation_is_answered(row);
            next = note_queued_calls(self, clients, next, row->invoked_ns);
            note_wait(self, &clients[row->client],
                      (struct wait){row->invoked_ns, request_end_ns(record, row), i, row->client,
                                    operation_is_write(row), !is_answered && row->returned_ns != RECORD_NEVER,
                                    is_answered});
        }
    }
    note_queued_calls(self, clients, next, RECORD_NEVER);
}

/* ---- what the requests have missed ---- */

/* Servers may answer reads without a quorum.  So for reads a downtime begins after the last such answer, but it is no
 * shorter than the time in which all servers were stopped. */
static void add_downtimes_of_reads(const struct measuring *self, GArray *gaps)
{
    const GArray *operations = self->record->operations;
    g_autoptr(GArray) answers = g_array_new(FALSE, FALSE, sizeof(int64_t));
    for (guint i = 0; self->downtimes->len > 0 && i < operations->len; i++) {
        const struct operation_row *row = &g_array_index(operations, struct operation_row, i);
        g_array_append_vals(answers, &row->returned_ns, operation_is_answered(row) && !operation_is_write(row));
    }
    g_array_sort(answers, order_int64);
    for (guint i = 0, next = 0; i < self->downtimes->len; i++) {
        struct downtime down = g_array_index(self->downtimes, struct downtime, i);
        int64_t latest_ns = MIN(down.until_ns, self->period.until_ns) - down.all_stopped_ns;
        for (; next < answers->len && g_array_index(answers, int64_t, next) < down.until_ns; next++) {
            down.from_ns = MAX(down.from_ns, MIN(g_array_index(answers, int64_t, next), latest_ns));
        }
        g_array_append_val(gaps, down);
    }
}

/* Returns a new array of the downtimes and the long outages.  A client that waits asks nothing else meanwhile. */
static GArray *times_without_service(const struct measuring *self, bool is_of_reads)
{
    g_autoptr(GArray) both = outages_long(self->record, !is_of_reads && !self->has_users);
    if (is_of_reads) {
        add_downtimes_of_reads(self, both);
    } else {
        g_array_append_vals(both, self->downtimes->data, self->downtimes->len);
    }
    g_array_sort(both, order_int64);
    GArray *joined = g_array_new(FALSE, FALSE, sizeof(struct downtime));
    for (guint i = 0; i < both->len; i++) {
        downtimes_add(joined, g_array_index(both, struct downtime, i));
    }
    return joined;
}

/* Returns a new array with the length of each such time within the period. */
static GArray *downtime_lengths(const struct measuring *self, bool is_of_reads)
{
    g_autoptr(GArray) downtimes = times_without_service(self, is_of_reads);
    GArray *lengths = g_array_new(FALSE, FALSE, sizeof(int64_t));
    for (guint i = 0; i < downtimes->len; i++) {
        struct downtime down = g_array_index(downtimes, struct downtime, i);
        int64_t length_ns = MIN(down.until_ns, self->period.until_ns) - MAX(down.from_ns, self->period.from_ns);
        g_array_append_vals(lengths, &length_ns, length_ns > 0);
    }
    g_array_sort(lengths, order_int64);
    return lengths;
}

/* A client that asks evenly waits at each moment of a downtime for the rest of it.  Returns the wait that it exceeds
 * for `share` of the period. */
static double wait_exceeded_for(const struct measuring *self, const GArray *lengths, double share)
{
    int64_t period_ns = MIN(self->period.until_ns, self->record->run.simulated_ns) - self->period.from_ns;
    double sum_ns = -share * (double)period_ns, wait_ns = 0;
    for (guint count = 1; count <= lengths->len; count++) {
        sum_ns += (double)g_array_index(lengths, int64_t, lengths->len - count);
        wait_ns = fmax(wait_ns, sum_ns / count);
    }
    return wait_ns;
}

/* The longest time for which a client without a connection held back requests of this kind, if that is long. */
static int64_t longest_held_back_ns(const struct measuring *self, bool is_of_reads)
{
    const struct record *record = self->record;
    g_autofree bool *asks = g_new0(bool, record->nodes->len + 1);
    for (guint i = 0; i < record->operations->len && self->queued->len > 0; i++) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        asks[row->client] |= row->opcode != OP_CLOSE_SESSION && operation_is_write(row) != is_of_reads;
    }
    int64_t longest_ns = 0;
    for (guint i = 0; i < self->queued->len; i++) {
        const struct queued_call *call = &g_array_index(self->queued, struct queued_call, i);
        if (asks[call->client] && period_has(self->period, call->from_ns)) {
            longest_ns = MAX(longest_ns, call->until_ns - call->from_ns);
        }
    }
    return longest_ns < OUTAGE_LONG_NS ? 0 : longest_ns;
}

static void bound_latencies(struct measuring *self, bool is_of_reads, const enum measure measures[3])
{
    static const double shares[] = {0.5, 0.01};
    g_autoptr(GArray) lengths = downtime_lengths(self, is_of_reads);
    int64_t total_ns = 0;
    for (guint i = 0; i < lengths->len; i++) {
        total_ns += g_array_index(lengths, int64_t, i);
    }
    for (size_t i = 0; i < 3 && lengths->len > 0; i++) {
        self->all[measures[i]].unseen_ns = total_ns;
        self->all[measures[i]].most = i < ARRAY_LENGTH(shares)
                                          ? wait_exceeded_for(self, lengths, shares[i])
                                          : (double)g_array_index(lengths, int64_t, lengths->len - 1);
    }
    struct measurement *maximum = &self->all[measures[2]];
    int64_t held_ns = longest_held_back_ns(self, is_of_reads);
    if ((double)held_ns > maximum->most) {
        maximum->most = (double)held_ns;
        maximum->unseen_ns = held_ns;
    }
}

/* If the run ends without a quorum, what still waits then may be lost yet. */
static void bound_losses(struct measuring *self)
{
    const struct record *record = self->record;
    const struct downtime *last = downtime_at_end(record, self->downtimes);
    if (last == NULL) {
        return;
    }
    struct measurement *lost = &self->all[MEASURE_REQUESTS_LOST];
    lost->most = lost->value;
    lost->unseen_ns = last->until_ns - last->from_ns;
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        lost->most += row->parent == 0 && row->returned_ns == RECORD_NEVER &&
                      period_has(self->period, row->invoked_ns) && !operation_is_abandoned(record, row);
    }
    for (guint i = 0; i < self->queued->len; i++) {
        const struct queued_call *call = &g_array_index(self->queued, struct queued_call, i);
        lost->most += call->until_ns == last->until_ns && period_has(self->period, call->from_ns);
    }
}

void measure_waits(struct measuring *self)
{
    measure_outage(self, false);
    measure_longest_waits(self);
    bound_losses(self);
    if (self->has_users) {
        bound_latencies(self, false, (enum measure[]){MEASURE_P50, MEASURE_P99, MEASURE_MAX});
    } else {
        measure_outage(self, true);
        bound_latencies(self, false, (enum measure[]){MEASURE_WRITE_P50, MEASURE_WRITE_P99, MEASURE_WRITE_MAX});
        bound_latencies(self, true, (enum measure[]){MEASURE_READ_P50, MEASURE_READ_P99, MEASURE_READ_MAX});
    }
}
