#include "checker/measures/measures.h"

#include <math.h>

#include "checker/explanations/outage_text.h"
#include "checker/history/requests.h"
#include "checker/measures/measuring.h"
#include "checker/timeline/outage.h"
#include "checker/timeline/queued_calls.h"
#include "protocol/node.h"
#include "protocol/wire/op.h"
#include "sim/base/text/json.h"
#include "sim/base/text/order.h"

/* The first one is the evidence. */
static void count(struct measuring *self, enum measure measure, int32_t node, int64_t time_ns)
{
    struct measurement *measurement = &self->all[measure];
    if (!period_has(self->period, time_ns)) {
        return;
    }
    measuring_list(self, measure, (struct counted){time_ns, node, -1});
    if (measurement->value++ == 0) {
        measurement->node = node;
        measurement->from_ns = time_ns;
    }
}

/* ---- sessions ---- */

/* `losses` maps sessions to times.  Both lie in the record. */
static void note_loss(GHashTable *losses, int64_t *session, int64_t *time_ns)
{
    const int64_t *known_ns = g_hash_table_lookup(losses, session);
    if (known_ns == NULL || *known_ns > *time_ns) {
        g_hash_table_insert(losses, session, time_ns);
    }
}

/* A session is lost when the servers close it without a request, or when its client gives it up, whichever is first.
 * A local session ends without a transaction. */
static void measure_sessions(struct measuring *self)
{
    const struct record *record = self->record;
    g_autoptr(GHashTable) losses = g_hash_table_new(g_int64_hash, g_int64_equal);
    for (guint i = 0; i < record->observations->len; i++) {
        struct observation_row *row = &g_array_index(record->observations, struct observation_row, i);
        if (row->observation.type == OBSERVE_DELIVERED && row->delivered.cxid == 0 &&
            row->delivered.type == OP_CLOSE_SESSION) {
            note_loss(losses, &row->delivered.session, &row->time_ns);
        } else if (row->type == OBSERVE_LOCAL_EXPIRED) {
            note_loss(losses, &row->local_expired.session, &row->time_ns);
        }
    }
    measuring_set(self, MEASURE_SESSIONS_LOST, 0);
    measuring_set(self, MEASURE_DISCONNECTIONS, 0);
    for (guint i = 0; i < record->sessions->len; i++) {
        struct session_row *row = &g_array_index(record->sessions, struct session_row, i);
        if (row->state == SESSION_EXPIRED) {
            note_loss(losses, &row->session, &row->time_ns);
        } else if (row->state == SESSION_DISCONNECTED) {
            count(self, MEASURE_DISCONNECTIONS, row->client, row->time_ns);
        }
    }
    /* In the order of the rows, so that the evidence does not depend on the table's. */
    for (guint i = 0; i < record->sessions->len; i++) {
        const struct session_row *row = &g_array_index(record->sessions, struct session_row, i);
        const int64_t *lost_ns = g_hash_table_lookup(losses, &row->session);
        if (lost_ns != NULL) {
            count(self, MEASURE_SESSIONS_LOST, row->client, *lost_ns);
            g_hash_table_remove(losses, &row->session);
        }
    }
    GHashTableIter unheard; /* no client ever learnt that it had these */
    gpointer loss;
    for (g_hash_table_iter_init(&unheard, losses); g_hash_table_iter_next(&unheard, NULL, &loss);) {
        self->all[MEASURE_SESSIONS_LOST].value += period_has(self->period, *(int64_t *)loss);
    }
}

/* ---- requests, and what they cost ---- */

struct traffic {
    double messages, client_messages, fsyncs;
};

static struct traffic count_traffic(const struct record *record, struct period period)
{
    struct traffic traffic = {0};
    for (guint i = 0; i < record->messages->len; i++) {
        const struct message_row *row = &g_array_index(record->messages, struct message_row, i);
        if (row->from != row->to && !message_is_duplicate(row) && period_has(period, row->sent_ns)) {
            *(row->channel == CHANNEL_CLIENT ? &traffic.client_messages : &traffic.messages) += 1;
        }
    }
    for (guint i = 0; i < record->disks->len; i++) {
        const struct disk_row *row = &g_array_index(record->disks, struct disk_row, i);
        bool is_durable =
            row->operation == OUTPUT_FSYNC || row->operation == OUTPUT_SAVE || row->operation == OUTPUT_TRUNCATE;
        traffic.fsyncs += is_durable && period_has(period, row->started_ns);
    }
    return traffic;
}

struct latency {
    int64_t ns; /* first, for order_int64() */
    int64_t operation;
};

/* The percentiles are by nearest rank. */
static void measure_latencies(struct measuring *self, GArray *latencies, enum measure median, enum measure tail)
{
    const enum measure measures[] = {median, tail};
    g_array_sort(latencies, order_int64);
    size_t count = latencies->len;
    const size_t ranks[] = {(count - 1) / 2, (count * 99 - 1) / 100};
    for (size_t i = 0; count > 0 && i < ARRAY_LENGTH(ranks); i++) {
        const struct latency *latency = &g_array_index(latencies, struct latency, ranks[i]);
        self->all[measures[i]] =
            (struct measurement){.value = (double)latency->ns, .operation = latency->operation, .node = -1};
    }
}

static double per(double amount, double count)
{
    return count > 0 ? amount / count : (double)NAN;
}

static void count_request(struct measuring *self, enum measure measure, guint index)
{
    self->all[measure].value++;
    if (self->all[measure].operation < 0) {
        self->all[measure].operation = index;
    }
}

/* Returns a new array with the time for which each operation was queued. */
static int64_t *take_queued_calls(struct measuring *self)
{
    int64_t *queued_ns = g_new0(int64_t, self->record->operations->len + 1);
    for (guint i = 0; i < self->queued->len; i++) {
        const struct queued_call *call = &g_array_index(self->queued, struct queued_call, i);
        if (call->operation >= 0) {
            queued_ns[call->operation] = call->until_ns - call->from_ns;
        }
        self->all[MEASURE_REQUESTS_LOST].value += call->has_failed && period_has(self->period, call->from_ns);
    }
    return queued_ns;
}

static void take_requests(struct measuring *self, GArray *writes, GArray *others)
{
    const struct record *record = self->record;
    g_autofree int64_t *queued_ns = take_queued_calls(self);
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        if (row->parent != 0 || operation_is_users(row) != self->has_users ||
            !period_has(self->period, row->invoked_ns) || row->returned_ns == RECORD_NEVER) {
            continue;
        }
        if (!operation_is_answered(row) || (request_was_refused(row) && !request_failed_on_condition(record, row))) {
            count_request(self, MEASURE_REQUESTS_LOST, i);
            measuring_list(self, MEASURE_REQUESTS_LOST, (struct counted){row->returned_ns, -1, i});
            continue;
        }
        const struct latency latency = {row->returned_ns - row->invoked_ns + queued_ns[i], i};
        g_array_append_vals(operation_is_write(row) ? writes : others, &latency, 1);
        count_request(self, MEASURE_ANSWERED, i);
        if (outage_is_ended_by_write(row)) {
            count_request(self, MEASURE_WRITES_SUCCEEDED, i);
        } else if (row->outcome == OUTCOME_OK && !operation_is_write(row) && row->opcode != OP_SYNC) {
            count_request(self, MEASURE_READS_SUCCEEDED, i);
        }
    }
}

static void measure_requests(struct measuring *self, const struct traffic *traffic)
{
    g_autoptr(GArray) writes = g_array_new(FALSE, FALSE, sizeof(struct latency));
    g_autoptr(GArray) others = g_array_new(FALSE, FALSE, sizeof(struct latency));
    measuring_set(self, MEASURE_ANSWERED, 0);
    measuring_set(self, MEASURE_REQUESTS_LOST, 0);
    measuring_set(self, MEASURE_WRITES_SUCCEEDED, self->has_users ? (double)NAN : 0);
    measuring_set(self, MEASURE_READS_SUCCEEDED, self->has_users ? (double)NAN : 0);
    take_requests(self, writes, others);
    double answered = writes->len + others->len;
    if (self->has_users) {
        measure_latencies(self, others, MEASURE_P50, MEASURE_P99);
        measuring_set(self, MEASURE_MESSAGES_PER_REQUEST, per(traffic->messages + traffic->client_messages, answered));
        measuring_set(self, MEASURE_FSYNCS_PER_REQUEST, per(traffic->fsyncs, answered));
    } else {
        measure_latencies(self, writes, MEASURE_WRITE_P50, MEASURE_WRITE_P99);
        measure_latencies(self, others, MEASURE_READ_P50, MEASURE_READ_P99);
        measuring_set(self, MEASURE_MESSAGES_PER_WRITE, per(traffic->messages, writes->len));
        measuring_set(self, MEASURE_FSYNCS_PER_WRITE, per(traffic->fsyncs, writes->len));
        measuring_set(self, MEASURE_CLIENT_MESSAGES, per(traffic->client_messages, answered));
    }
    measure_waits(self);
}

static void take_all(struct measuring self)
{
    const struct record *record = self.record;
    struct measurement *all = self.all;
    for (size_t i = 0; i < MEASURE_COUNT; i++) {
        all[i] = (struct measurement){.value = NAN, .operation = -1, .node = -1};
    }
    bool has_servers = false;
    for (guint i = 0; i < record->operations->len && !self.has_users; i++) {
        self.has_users = operation_is_users(&g_array_index(record->operations, struct operation_row, i));
    }
    for (guint i = 0; i < record->nodes->len && !has_servers; i++) {
        has_servers = g_array_index(record->nodes, struct node_row, i).is_server;
    }
    g_autoptr(GArray) downtimes =
        downtimes_of(record, DOWNTIME_WITH_DOUBTS | (self.has_users ? DOWNTIME_OF_OWN_PROTOCOL : 0));
    g_autoptr(GArray) queued = self.has_users ? g_array_new(FALSE, FALSE, 1) : queued_calls_of(record);
    self.downtimes = downtimes;
    self.queued = queued;
    measure_elections(&self, has_servers);
    if (has_servers) {
        measure_sessions(&self);
    }
    const struct traffic traffic = count_traffic(record, self.period);
    if (record->operations->len == 0 && record->sessions->len == 0 && queued->len == 0) { /* there are no clients */
        measuring_set(&self, MEASURE_MESSAGES, traffic.messages + traffic.client_messages);
        measuring_set(&self, MEASURE_FSYNCS, traffic.fsyncs);
    } else {
        measure_requests(&self, &traffic);
    }
    for (size_t i = 0; i < MEASURE_COUNT; i++) {
        all[i].most = all[i].most > all[i].value ? all[i].most : all[i].value;
    }
}

void measures_take(const struct record *record, struct period period, struct measurement all[MEASURE_COUNT])
{
    take_all((struct measuring){.record = record, .period = period, .all = all});
}

int64_t measure_find_excess(const struct record *record, const struct expected *expected, struct measurement *measured)
{
    if (measure_info(expected->measure)->unit != MEASURE_IS_COUNT) {
        return RECORD_NEVER;
    }
    struct measurement all[MEASURE_COUNT];
    g_autoptr(GArray) list = g_array_new(FALSE, FALSE, sizeof(struct counted));
    take_all((struct measuring){
        .record = record, .period = expected->period, .all = all, .listed = expected->measure, .list = list});
    g_array_sort(list, order_int64);
    /* The list also has the leaders whose time had ended before the period. */
    guint first = list->len - (guint)MIN(measured->value, list->len);
    for (guint i = first; i < list->len; i++) {
        const struct counted *counted = &g_array_index(list, struct counted, i);
        double number = i - first + 1;
        if (number >= expected->bound && !expected_is_kept_by(expected, number)) {
            measured->node = counted->node;
            measured->operation = counted->operation;
            measured->from_ns = counted->time_ns;
            return MAX(counted->time_ns, expected->period.from_ns);
        }
    }
    return RECORD_NEVER;
}

void measures_json(GString *out, const struct record *record, bool has_failed)
{
    struct measurement all[MEASURE_COUNT];
    measures_take(record, PERIOD_WHOLE, all);
    all[MEASURE_FAILED_RUNS].value = has_failed;
    if (!isnan(all[MEASURE_ANSWERED].value)) { /* a wait that is no outage would only repeat the latencies */
        int64_t longest_ns, total_ns;
        outage_lengths(record, &longest_ns, &total_ns);
        all[MEASURE_LONGEST_OUTAGE].value = (double)longest_ns;
        all[MEASURE_TOTAL_OUTAGE].value = (double)total_ns;
    }
    json_object(out, "measures");
    for (enum measure i = 0; i < MEASURE_COUNT; i++) {
        const struct measure_info *info = measure_info(i);
        if (!isnan(all[i].value)) {
            json_double(out, info->name, info->unit == MEASURE_IS_TIME ? "%.0f" : "%.9g", all[i].value);
        }
    }
    json_object_end(out);
}
