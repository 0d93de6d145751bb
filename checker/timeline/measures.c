#include "checker/timeline/measures.h"

#include <math.h>

#include "checker/history/requests.h"
#include "checker/timeline/outage.h"
#include "checker/timeline/timeline.h"
#include "protocol/node.h"
#include "protocol/wire/op.h"
#include "sim/text/json.h"
#include "sim/words/order.h"
#include "sim/world/fault.h"

#define NONE INT64_C(-1)

struct measuring {
    const struct record *record;
    struct period period;
    bool has_users; /* of an own protocol */
    struct measurement *all;
};

static void set(struct measuring *self, enum measure measure, double value)
{
    self->all[measure].value = value;
}

/* The first one is the evidence. */
static void count(struct measuring *self, enum measure measure, int32_t node, int64_t time_ns)
{
    struct measurement *measurement = &self->all[measure];
    if (period_has(self->period, time_ns) && measurement->value++ == 0) {
        measurement->node = node;
        measurement->from_ns = time_ns;
    }
}

/* A wait that never ends adds its time but is not counted, so that the mean rises instead of losing its worst case. */
struct waits {
    struct period period;
    int64_t total_ns, ended;
};

static void add_wait(struct waits *waits, int64_t from_ns, int64_t until_ns, bool has_ended)
{
    if (from_ns != NONE && period_has(waits->period, from_ns)) {
        waits->total_ns += until_ns - from_ns;
        waits->ended += has_ended;
    }
}

static double mean_of(const struct waits *waits)
{
    return waits->ended == 0 && waits->total_ns == 0 ? (double)NAN
                                                     : (double)waits->total_ns / (double)MAX(waits->ended, 1);
}

/* Returns the next fault before `seq` that ended a process, or NULL. */
static const struct fault_row *next_end(const struct record *record, guint *next, uint64_t seq)
{
    while (*next < record->faults->len && g_array_index(record->faults, struct fault_row, *next).seq < seq) {
        const struct fault_row *fault = &g_array_index(record->faults, struct fault_row, (*next)++);
        if (fault->node >= 0 && fault_ends_process(fault->kind)) {
            return fault;
        }
    }
    return NULL;
}

/* The row after the last observation stands for the end of the run. */
static struct observation_row observation_or_end(const struct record *record, guint index)
{
    return index < record->observations->len
               ? g_array_index(record->observations, struct observation_row, index)
               : (struct observation_row){.node = -1, .time_ns = record->run.simulated_ns, .seq = UINT64_MAX};
}

/* ---- ZooKeeper's elections ---- */

struct candidate {
    int64_t looking_ns, elected_ns;
};

struct elections {
    struct waits elect, synchronise, serve;
};

static void stop_looking(struct elections *elections, struct candidate *server, int64_t time_ns, bool serves)
{
    add_wait(&elections->serve, server->looking_ns, time_ns, serves);
    *server = (struct candidate){NONE, NONE};
}

static void follow_server(struct elections *elections, struct candidate *server, const struct observation_row *row)
{
    enum observation_type type = row->observation.type;
    if (type == OBSERVE_LOOKING && server->looking_ns == NONE) {
        server->looking_ns = row->time_ns;
    } else if (type == OBSERVE_ELECTED) {
        server->elected_ns = row->time_ns;
    } else if (type == OBSERVE_ESTABLISHED || type == OBSERVE_FOLLOWING) {
        if (type == OBSERVE_ESTABLISHED && server->elected_ns != NONE) {
            add_wait(&elections->elect, server->looking_ns, server->elected_ns, true);
        }
        add_wait(&elections->synchronise, server->elected_ns, row->time_ns, true);
        stop_looking(elections, server, row->time_ns, true);
    }
}

static void measure_elections(struct measuring *self)
{
    const struct record *record = self->record;
    const struct waits none = {.period = self->period};
    struct elections elections = {none, none, none};
    g_autofree struct candidate *servers = g_new0(struct candidate, record->nodes->len + 1);
    for (guint i = 0; i < record->nodes->len; i++) {
        servers[i] = (struct candidate){NONE, NONE};
    }
    for (guint i = 0, fault = 0; i <= record->observations->len; i++) {
        const struct observation_row row = observation_or_end(record, i);
        for (const struct fault_row *end; (end = next_end(record, &fault, row.seq)) != NULL;) {
            stop_looking(&elections, &servers[end->node], end->time_ns, false);
        }
        if (row.node >= 0) {
            follow_server(&elections, &servers[row.node], &row);
        }
    }
    for (guint i = 0; i < record->nodes->len; i++) {
        stop_looking(&elections, &servers[i], record->run.simulated_ns, false);
    }
    set(self, MEASURE_TIME_TO_ELECT, mean_of(&elections.elect));
    set(self, MEASURE_TIME_TO_SYNCHRONISE, mean_of(&elections.synchronise));
    set(self, MEASURE_TIME_TO_SERVE, mean_of(&elections.serve));
}

/* A leader that began within the period is better evidence than one that was there already. */
static void measure_leaders(struct measuring *self, bool is_own)
{
    struct timeline *timeline = timeline_new(self->record, TIMELINE_NODES);
    struct measurement *leaders = &self->all[MEASURE_LEADERS];
    g_autofree bool *leads = g_new0(bool, self->record->nodes->len + 1);
    struct timeline_step step;
    leaders->value = 0;
    while (timeline_next(timeline, &step) && step.time_ns <= self->period.until_ns) {
        if (step.node < 0 || g_array_index(self->record->nodes, struct node_row, step.node).is_server == is_own) {
            continue;
        }
        const struct node_condition *node = &timeline->nodes[step.node];
        bool led = leads[step.node];
        leads[step.node] = node->role == LOOK_LEADS && (is_own || node->serves);
        if (leads[step.node] && !led) {
            *leaders = (struct measurement){leaders->value + 1, -1, step.node, step.time_ns, 0};
        }
        leaders->value -= led && !leads[step.node] && step.time_ns <= self->period.from_ns;
    }
    leaders->node = leaders->value == 0 ? -1 : leaders->node;
    timeline_free(timeline);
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

/* A session is lost when the servers close it without a request, or when its client gives it up, whichever is first. */
static void measure_sessions(struct measuring *self)
{
    const struct record *record = self->record;
    g_autoptr(GHashTable) losses = g_hash_table_new(g_int64_hash, g_int64_equal);
    for (guint i = 0; i < record->observations->len; i++) {
        struct observation_row *row = &g_array_index(record->observations, struct observation_row, i);
        if (row->observation.type == OBSERVE_DELIVERED && row->delivered.cxid == 0 &&
            row->delivered.type == OP_CLOSE_SESSION) {
            note_loss(losses, &row->delivered.session, &row->time_ns);
        }
    }
    set(self, MEASURE_SESSIONS_LOST, 0);
    set(self, MEASURE_DISCONNECTIONS, 0);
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

/* ---- the elections of an own protocol ---- */

struct leadership {
    bool *leads; /* by node */
    guint leaders;
    int64_t since_ns; /* nobody has led since then */
    GArray *gaps;     /* int64_t: the beginning and the end of each time without a leader */
};

static void set_leads(struct leadership *self, int32_t node, bool leads, int64_t time_ns)
{
    if (self->leads[node] == leads) {
        return;
    }
    self->leads[node] = leads;
    if (leads && self->leaders == 0) {
        g_array_append_val(self->gaps, self->since_ns);
        g_array_append_val(self->gaps, time_ns);
    }
    self->leaders = leads ? self->leaders + 1 : self->leaders - 1;
    self->since_ns = time_ns;
}

/* Service resumes with the first success after a gap.  Gaps without a success between them are one wait. */
static double time_to_success(const struct record *record, struct period period, const GArray *gaps)
{
    g_autoptr(GArray) successes = g_array_new(FALSE, FALSE, sizeof(int64_t));
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        if (operation_is_users(row) && row->outcome == OUTCOME_OK) {
            g_array_append_val(successes, row->returned_ns);
        }
    }
    g_array_sort(successes, order_int64);
    struct waits waits = {.period = period};
    int64_t served_ns = 0;
    for (guint i = 0, next = 0; i < gaps->len; i += 2) {
        int64_t from_ns = g_array_index(gaps, int64_t, i);
        while (next < successes->len && g_array_index(successes, int64_t, next) < g_array_index(gaps, int64_t, i + 1)) {
            next++;
        }
        if (from_ns >= served_ns) {
            served_ns = next < successes->len ? g_array_index(successes, int64_t, next) : record->run.simulated_ns;
            add_wait(&waits, from_ns, served_ns, next < successes->len);
        }
    }
    return mean_of(&waits);
}

static void measure_states(struct measuring *measuring, struct own_states states)
{
    const struct record *record = measuring->record;
    int32_t first = states.first, leading = first + states.count - 1;
    g_autofree bool *leads = g_new0(bool, record->nodes->len + 1);
    g_autoptr(GArray) gaps = g_array_new(FALSE, FALSE, sizeof(int64_t));
    struct leadership self = {.leads = leads, .gaps = gaps};
    for (guint i = 0, fault = 0; i <= record->observations->len; i++) {
        const struct observation_row row = observation_or_end(record, i);
        for (const struct fault_row *end; (end = next_end(record, &fault, row.seq)) != NULL;) {
            set_leads(&self, end->node, false, end->time_ns);
        }
        if (row.node >= 0 && (int32_t)row.observation.type >= first) {
            set_leads(&self, row.node, (int32_t)row.observation.type == leading, row.time_ns);
        }
    }
    struct waits waits = {.period = measuring->period};
    guint ended = gaps->len;
    if (self.leaders == 0) {
        g_array_append_val(gaps, self.since_ns);
        g_array_append_val(gaps, record->run.simulated_ns);
    }
    for (guint i = 0; i < gaps->len; i += 2) {
        add_wait(&waits, g_array_index(gaps, int64_t, i), g_array_index(gaps, int64_t, i + 1), i < ended);
    }
    set(measuring, MEASURE_TIME_TO_ELECT, mean_of(&waits));
    set(measuring, MEASURE_TIME_TO_SYNCHRONISE, NAN);
    set(measuring, MEASURE_TIME_TO_SERVE,
        measuring->has_users ? time_to_success(record, measuring->period, gaps) : (double)NAN);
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
        self->all[measures[i]] = (struct measurement){(double)latency->ns, latency->operation, -1, 0, 0};
    }
}

static double per(double amount, double count)
{
    return count > 0 ? amount / count : (double)NAN;
}

static void count_request(struct measuring *self, enum measure measure, guint index)
{
    if (self->all[measure].value++ == 0) {
        self->all[measure].operation = index;
    }
}

/* A request that is lost, or still hangs when the run ends, has waited too. */
static void note_wait(struct measuring *self, const struct operation_row *row, guint index)
{
    struct measurement *longest = &self->all[self->has_users           ? MEASURE_MAX
                                             : operation_is_write(row) ? MEASURE_WRITE_MAX
                                                                       : MEASURE_READ_MAX];
    double wait_ns = (double)(request_end_ns(self->record, row) - row->invoked_ns);
    if (isnan(longest->value) || wait_ns > longest->value) {
        *longest = (struct measurement){wait_ns, index, -1, 0, 0};
    }
}

static void take_requests(struct measuring *self, GArray *writes, GArray *others)
{
    const struct record *record = self->record;
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        if (row->parent != 0 || operation_is_users(row) != self->has_users ||
            !period_has(self->period, row->invoked_ns)) {
            continue;
        }
        note_wait(self, row, i);
        if (row->returned_ns == RECORD_NEVER) {
            continue;
        }
        if (!operation_is_answered(row) || (request_was_refused(row) && !request_failed_on_condition(record, row))) {
            count_request(self, MEASURE_REQUESTS_LOST, i);
            continue;
        }
        const struct latency latency = {row->returned_ns - row->invoked_ns, i};
        g_array_append_vals(operation_is_write(row) ? writes : others, &latency, 1);
        count_request(self, MEASURE_ANSWERED, i);
        if (outage_is_ended_by_write(row)) {
            count_request(self, MEASURE_WRITES_SUCCEEDED, i);
        } else if (row->outcome == OUTCOME_OK && !operation_is_write(row) && row->opcode != OP_SYNC) {
            count_request(self, MEASURE_READS_SUCCEEDED, i);
        }
    }
}

static void measure_outages(struct measuring *self)
{
    struct outage outage;
    if (outage_within(self->record, false, self->period, &outage)) {
        self->all[MEASURE_LONGEST_OUTAGE] =
            (struct measurement){(double)(outage.until_ns - outage.from_ns), -1, -1, outage.from_ns, outage.until_ns};
        self->all[MEASURE_TOTAL_OUTAGE] = self->all[MEASURE_LONGEST_OUTAGE];
        set(self, MEASURE_TOTAL_OUTAGE, (double)outage.total_ns);
    }
    if (!self->has_users && outage_within(self->record, true, self->period, &outage)) {
        self->all[MEASURE_WRITE_OUTAGE] =
            (struct measurement){(double)(outage.until_ns - outage.from_ns), -1, -1, outage.from_ns, outage.until_ns};
    }
}

static void measure_requests(struct measuring *self, const struct traffic *traffic)
{
    g_autoptr(GArray) writes = g_array_new(FALSE, FALSE, sizeof(struct latency));
    g_autoptr(GArray) others = g_array_new(FALSE, FALSE, sizeof(struct latency));
    set(self, MEASURE_ANSWERED, 0);
    set(self, MEASURE_REQUESTS_LOST, 0);
    set(self, MEASURE_WRITES_SUCCEEDED, self->has_users ? (double)NAN : 0);
    set(self, MEASURE_READS_SUCCEEDED, self->has_users ? (double)NAN : 0);
    take_requests(self, writes, others);
    double answered = writes->len + others->len;
    if (self->has_users) {
        measure_latencies(self, others, MEASURE_P50, MEASURE_P99);
        set(self, MEASURE_MESSAGES_PER_REQUEST, per(traffic->messages + traffic->client_messages, answered));
        set(self, MEASURE_FSYNCS_PER_REQUEST, per(traffic->fsyncs, answered));
    } else {
        measure_latencies(self, writes, MEASURE_WRITE_P50, MEASURE_WRITE_P99);
        measure_latencies(self, others, MEASURE_READ_P50, MEASURE_READ_P99);
        set(self, MEASURE_MESSAGES_PER_WRITE, per(traffic->messages, writes->len));
        set(self, MEASURE_FSYNCS_PER_WRITE, per(traffic->fsyncs, writes->len));
        set(self, MEASURE_CLIENT_MESSAGES, per(traffic->client_messages, answered));
    }
    measure_outages(self);
}

void measures_take(const struct record *record, struct period period, struct measurement all[MEASURE_COUNT])
{
    struct measuring self = {.record = record, .period = period, .all = all};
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
    const struct own_states states = own_states_of(record);
    if (has_servers) {
        measure_elections(&self);
        measure_sessions(&self);
    }
    if (states.count > 1) {
        measure_states(&self, states);
    }
    if (has_servers || states.count > 1) {
        measure_leaders(&self, states.count > 1);
    }
    const struct traffic traffic = count_traffic(record, period);
    if (record->operations->len == 0 && record->sessions->len == 0) { /* there are no clients */
        set(&self, MEASURE_MESSAGES, traffic.messages + traffic.client_messages);
        set(&self, MEASURE_FSYNCS, traffic.fsyncs);
    } else {
        measure_requests(&self, &traffic);
    }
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
    for (enum measure i = 0; i < MEASURES_COMPARED; i++) {
        const struct measure_info *info = measure_info(i);
        if (!isnan(all[i].value)) {
            json_double(out, info->name, info->unit == MEASURE_IS_TIME ? "%.0f" : "%.9g", all[i].value);
        }
    }
    json_object_end(out);
}
