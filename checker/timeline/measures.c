#include "checker/timeline/measures.h"

#include <math.h>

#include "checker/history/requests.h"
#include "checker/timeline/outage.h"
#include "protocol/node.h"
#include "protocol/wire/op.h"
#include "sim/store/tally.h"
#include "sim/text/json.h"
#include "sim/words/order.h"
#include "sim/world/fault.h"

#define NONE INT64_C(-1)
#define TIME 1e3   /* a shift far below any time that matters: it only keeps the logarithm of 0 away */
#define RATIO 1e-3 /* the same for numbers */
#define OUTAGE 1e8 /* many runs have none, and a shorter wait is none */

static const struct measure_info infos[MEASURE_COUNT] = {
    [MEASURE_TIME_TO_ELECT] = {"time-to-elect", TIME, true, false},
    [MEASURE_TIME_TO_SYNCHRONISE] = {"time-to-synchronise", TIME, true, false},
    [MEASURE_TIME_TO_SERVE] = {"time-to-serve", TIME, true, false},
    [MEASURE_LEADERS] = {"leaders", 0, false, false},
    [MEASURE_LONGEST_OUTAGE] = {"longest-outage", OUTAGE, true, false},
    [MEASURE_TOTAL_OUTAGE] = {"total-outage", OUTAGE, true, false},
    [MEASURE_WRITE_P50] = {"write-latency-p50", TIME, true, false},
    [MEASURE_WRITE_P99] = {"write-latency-p99", TIME, true, false},
    [MEASURE_READ_P50] = {"read-latency-p50", TIME, true, false},
    [MEASURE_READ_P99] = {"read-latency-p99", TIME, true, false},
    [MEASURE_P50] = {"latency-p50", TIME, true, false},
    [MEASURE_P99] = {"latency-p99", TIME, true, false},
    [MEASURE_MESSAGES_PER_WRITE] = {"messages-per-write", RATIO, false, false},
    [MEASURE_FSYNCS_PER_WRITE] = {"fsyncs-per-write", RATIO, false, false},
    [MEASURE_CLIENT_MESSAGES] = {"client-messages-per-request", RATIO, false, false},
    [MEASURE_MESSAGES_PER_REQUEST] = {"messages-per-request", RATIO, false, false},
    [MEASURE_FSYNCS_PER_REQUEST] = {"fsyncs-per-request", RATIO, false, false},
    [MEASURE_MESSAGES] = {"messages", 1, false, false},
    [MEASURE_FSYNCS] = {"fsyncs", 1, false, false},
    [MEASURE_ANSWERED] = {"requests-answered", 1, false, true},
    [MEASURE_REQUESTS_LOST] = {"requests-lost", 0, false, false},
    [MEASURE_SESSIONS_LOST] = {"sessions-lost", 0, false, false},
    [MEASURE_FAILED_RUNS] = {"failed-runs", 0, false, false},
};

const struct measure_info *measure_info(enum measure measure)
{
    return &infos[measure];
}

/* A wait that never ends adds its time but is not counted, so that the mean rises instead of losing its worst case. */
struct waits {
    int64_t total_ns, ended;
};

static void add_wait(struct waits *waits, int64_t from_ns, int64_t until_ns, bool has_ended)
{
    if (from_ns != NONE) {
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

static void measure_servers(const struct record *record, double *values)
{
    struct elections elections = {0};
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
    struct tally tally;
    tally_count(record, &tally);
    values[MEASURE_TIME_TO_ELECT] = mean_of(&elections.elect);
    values[MEASURE_TIME_TO_SYNCHRONISE] = mean_of(&elections.synchronise);
    values[MEASURE_TIME_TO_SERVE] = mean_of(&elections.serve);
    values[MEASURE_LEADERS] = (double)tally.leaders;
    values[MEASURE_SESSIONS_LOST] = (double)tally.sessions_expired;
}

/* ---- the elections of an own protocol ---- */

struct leadership {
    bool *leads; /* by node */
    guint leaders, terms;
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
    self->terms += leads;
    self->since_ns = time_ns;
}

/* Service resumes with the first success after a gap.  Gaps without a success between them are one wait. */
static double time_to_success(const struct record *record, const GArray *gaps)
{
    g_autoptr(GArray) successes = g_array_new(FALSE, FALSE, sizeof(int64_t));
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        if (operation_is_users(row) && row->outcome == OUTCOME_OK) {
            g_array_append_val(successes, row->returned_ns);
        }
    }
    g_array_sort(successes, order_int64);
    struct waits waits = {0};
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

static void measure_states(const struct record *record, const struct plugin_program *program, bool has_users,
                           double *values)
{
    int32_t first = OBSERVE_PLUGIN_FIRST + (int32_t)program->observations.count;
    int32_t leading = first + (int32_t)program->states.count - 1;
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
    struct waits waits = {.ended = gaps->len / 2};
    if (self.leaders == 0) {
        g_array_append_val(gaps, self.since_ns);
        g_array_append_val(gaps, record->run.simulated_ns);
    }
    for (guint i = 0; i < gaps->len; i += 2) {
        add_wait(&waits, g_array_index(gaps, int64_t, i), g_array_index(gaps, int64_t, i + 1), false);
    }
    values[MEASURE_TIME_TO_ELECT] = mean_of(&waits);
    values[MEASURE_TIME_TO_SYNCHRONISE] = NAN;
    values[MEASURE_TIME_TO_SERVE] = has_users ? time_to_success(record, gaps) : (double)NAN;
    values[MEASURE_LEADERS] = self.terms;
}

/* ---- requests, and what they cost ---- */

struct traffic {
    double messages, client_messages, fsyncs;
};

static struct traffic count_traffic(const struct record *record)
{
    struct traffic traffic = {0};
    for (guint i = 0; i < record->messages->len; i++) {
        const struct message_row *row = &g_array_index(record->messages, struct message_row, i);
        if (row->from != row->to && !message_is_duplicate(row)) {
            *(row->channel == CHANNEL_CLIENT ? &traffic.client_messages : &traffic.messages) += 1;
        }
    }
    for (guint i = 0; i < record->disks->len; i++) {
        int32_t operation = g_array_index(record->disks, struct disk_row, i).operation;
        traffic.fsyncs += operation == OUTPUT_FSYNC || operation == OUTPUT_SAVE || operation == OUTPUT_TRUNCATE;
    }
    return traffic;
}

/* The percentiles are by nearest rank. */
static void measure_latencies(GArray *latencies, double *median, double *tail)
{
    if (latencies->len > 0) {
        g_array_sort(latencies, order_int64);
        size_t middle = (latencies->len - 1) / 2, high = ((size_t)latencies->len * 99 - 1) / 100;
        *median = (double)g_array_index(latencies, int64_t, middle);
        *tail = (double)g_array_index(latencies, int64_t, high);
    }
}

static double per(double amount, double count)
{
    return count > 0 ? amount / count : (double)NAN;
}

static void measure_requests(const struct record *record, bool has_users, double *values)
{
    g_autoptr(GArray) writes = g_array_new(FALSE, FALSE, sizeof(int64_t));
    g_autoptr(GArray) others = g_array_new(FALSE, FALSE, sizeof(int64_t));
    double lost = 0;
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        if (row->parent != 0 || operation_is_users(row) != has_users || row->returned_ns == RECORD_NEVER) {
            continue;
        }
        int64_t latency_ns = row->returned_ns - row->invoked_ns;
        if (!operation_is_answered(row) || (request_was_refused(row) && !request_failed_on_condition(record, row))) {
            lost++;
        } else if (operation_is_write(row)) {
            g_array_append_val(writes, latency_ns);
        } else {
            g_array_append_val(others, latency_ns);
        }
    }
    const struct traffic traffic = count_traffic(record);
    double answered = writes->len + others->len;
    if (has_users) {
        measure_latencies(others, &values[MEASURE_P50], &values[MEASURE_P99]);
        values[MEASURE_MESSAGES_PER_REQUEST] = per(traffic.messages + traffic.client_messages, answered);
        values[MEASURE_FSYNCS_PER_REQUEST] = per(traffic.fsyncs, answered);
    } else {
        measure_latencies(writes, &values[MEASURE_WRITE_P50], &values[MEASURE_WRITE_P99]);
        measure_latencies(others, &values[MEASURE_READ_P50], &values[MEASURE_READ_P99]);
        values[MEASURE_MESSAGES_PER_WRITE] = per(traffic.messages, writes->len);
        values[MEASURE_FSYNCS_PER_WRITE] = per(traffic.fsyncs, writes->len);
        values[MEASURE_CLIENT_MESSAGES] = per(traffic.client_messages, answered);
    }
    if (record->operations->len == 0 && record->sessions->len == 0) { /* there are no clients */
        values[MEASURE_MESSAGES] = traffic.messages + traffic.client_messages;
        values[MEASURE_FSYNCS] = traffic.fsyncs;
        return;
    }
    int64_t longest_ns, total_ns;
    outage_lengths(record, &longest_ns, &total_ns);
    values[MEASURE_LONGEST_OUTAGE] = (double)longest_ns;
    values[MEASURE_TOTAL_OUTAGE] = (double)total_ns;
    values[MEASURE_ANSWERED] = answered;
    values[MEASURE_REQUESTS_LOST] = lost;
}

void measures_json(GString *out, const struct record *record, const struct plugin_program *program, bool has_failed)
{
    double values[MEASURE_COUNT];
    for (size_t i = 0; i < MEASURE_COUNT; i++) {
        values[i] = NAN;
    }
    bool has_users = false, has_servers = false;
    for (guint i = 0; i < record->operations->len && !has_users; i++) {
        has_users = operation_is_users(&g_array_index(record->operations, struct operation_row, i));
    }
    for (guint i = 0; i < record->nodes->len && !has_servers; i++) {
        has_servers = g_array_index(record->nodes, struct node_row, i).is_server;
    }
    if (has_servers) {
        measure_servers(record, values);
    }
    if (program != NULL && program->states.count > 1) {
        measure_states(record, program, has_users, values);
    }
    measure_requests(record, has_users, values);
    values[MEASURE_FAILED_RUNS] = has_failed;
    json_object(out, "measures");
    for (size_t i = 0; i < MEASURE_COUNT; i++) {
        if (!isnan(values[i])) {
            json_double(out, infos[i].name, infos[i].is_time ? "%.0f" : "%.9g", values[i]);
        }
    }
    json_object_end(out);
}
