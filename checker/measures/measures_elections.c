/* The measures of elections, of ZooKeeper and of an own protocol. */
#include <math.h>

#include "checker/history/requests.h"
#include "checker/measures/measuring.h"
#include "checker/timeline/timeline.h"
#include "sim/base/text/order.h"

#define NONE INT64_C(-1)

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
               : (struct observation_row){.node = -1, .time_ns = record->run.simulated_ns, .seq = UINT32_MAX};
}

/* ---- ZooKeeper's elections ---- */

struct candidate {
    int64_t looking_ns, elected_ns;
};

struct elections {
    const struct record *record;
    struct waits elect, synchronise, serve;
    struct candidate *servers; /* by node */
    GArray *downtimes;
    guint next_downtime; /* the first that has not ended */
};

static void stop_looking(struct elections *elections, struct candidate *server, int64_t time_ns, bool serves)
{
    add_wait(&elections->serve, server->looking_ns, time_ns, serves);
    add_wait(&elections->synchronise, server->elected_ns, time_ns, serves);
    *server = (struct candidate){NONE, NONE};
}

/* An election begins when the first server looks for a leader.  One that was cut off may have looked while the others
 * still served.  Returns NONE unless a server looks while no quorum serves. */
static int64_t election_began_ns(struct elections *elections, int64_t now_ns)
{
    const GArray *downtimes = elections->downtimes;
    while (elections->next_downtime < downtimes->len &&
           g_array_index(downtimes, struct downtime, elections->next_downtime).until_ns < now_ns) {
        elections->next_downtime++;
    }
    int64_t began_ns = RECORD_NEVER;
    for (guint i = 0; i < elections->record->nodes->len && elections->next_downtime < downtimes->len; i++) {
        int64_t down_ns = g_array_index(downtimes, struct downtime, elections->next_downtime).from_ns;
        if (elections->servers[i].looking_ns != NONE) {
            began_ns = MIN(began_ns, MAX(elections->servers[i].looking_ns, down_ns));
        }
    }
    return began_ns > now_ns ? NONE : began_ns;
}

static void follow_server(struct elections *elections, struct candidate *server, const struct observation_row *row)
{
    enum observation_type type = row->observation.type;
    if (type == OBSERVE_LOOKING) {
        add_wait(&elections->synchronise, server->elected_ns, row->time_ns, false);
        *server = (struct candidate){server->looking_ns == NONE ? row->time_ns : server->looking_ns, NONE};
    } else if (type == OBSERVE_ELECTED) {
        server->elected_ns = row->time_ns;
    } else if (type == OBSERVE_ESTABLISHED || type == OBSERVE_FOLLOWING) {
        if (type == OBSERVE_ESTABLISHED && server->elected_ns != NONE) {
            int64_t began_ns = election_began_ns(elections, row->time_ns);
            add_wait(&elections->elect, began_ns == NONE ? server->looking_ns : MIN(began_ns, server->looking_ns),
                     server->elected_ns, true);
        }
        stop_looking(elections, server, row->time_ns, true);
    }
}

/* Nobody looks for a leader while all servers are stopped, or if the run ends before one has noticed its loss. */
static void bound_elections(struct measuring *self, const GArray *downtimes, bool ends_in_election, int64_t elections)
{
    const struct downtime *unnoticed = ends_in_election ? NULL : downtime_at_end(self->record, downtimes);
    int64_t total_ns = 0;
    for (guint i = 0; i < downtimes->len; i++) {
        const struct downtime *down = &g_array_index(downtimes, struct downtime, i);
        if (period_has(self->period, down->from_ns)) {
            total_ns += down == unnoticed ? down->until_ns - down->from_ns : down->all_stopped_ns;
        }
    }
    struct measurement *means[] = {&self->all[MEASURE_TIME_TO_ELECT], &self->all[MEASURE_TIME_TO_SERVE]};
    for (size_t i = 0; i < ARRAY_LENGTH(means); i++) {
        means[i]->unseen_ns = total_ns;
        means[i]->most = means[i]->value + (double)total_ns / (double)MAX(elections, 1);
    }
}

static void measure_servers(struct measuring *self)
{
    const struct record *record = self->record;
    const struct waits none = {.period = self->period};
    g_autofree struct candidate *servers = g_new0(struct candidate, record->nodes->len + 1);
    g_autoptr(GArray) downtimes = downtimes_of(record, 0);
    struct elections elections = {record, none, none, none, servers, downtimes, 0};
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
    int64_t last_ns = election_began_ns(&elections, record->run.simulated_ns);
    add_wait(&elections.elect, last_ns, record->run.simulated_ns, false);
    for (guint i = 0; i < record->nodes->len; i++) {
        stop_looking(&elections, &servers[i], record->run.simulated_ns, false);
    }
    measuring_set(self, MEASURE_TIME_TO_ELECT, mean_of(&elections.elect));
    measuring_set(self, MEASURE_TIME_TO_SYNCHRONISE, mean_of(&elections.synchronise));
    measuring_set(self, MEASURE_TIME_TO_SERVE, mean_of(&elections.serve));
    bound_elections(self, downtimes, last_ns != NONE, elections.elect.ended);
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
            *leaders = (struct measurement){
                .value = leaders->value + 1, .operation = -1, .node = step.node, .from_ns = step.time_ns};
            measuring_list(self, MEASURE_LEADERS, (struct counted){step.time_ns, step.node, -1});
        }
        leaders->value -= led && !leads[step.node] && step.time_ns <= self->period.from_ns;
    }
    leaders->node = leaders->value == 0 ? -1 : leaders->node;
    timeline_free(timeline);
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

/* The gaps have counted the time in which no node led, even if all were down. */
static void count_only_stopped_leaders(GArray *downtimes, const GArray *gaps)
{
    for (guint i = 0, next = 0; i < downtimes->len; i++) {
        struct downtime *down = &g_array_index(downtimes, struct downtime, i);
        int64_t led_ns = down->until_ns - down->from_ns;
        for (; next < gaps->len && g_array_index(gaps, int64_t, next) < down->until_ns; next += 2) {
            led_ns -= MAX(MIN(g_array_index(gaps, int64_t, next + 1), down->until_ns) -
                              MAX(g_array_index(gaps, int64_t, next), down->from_ns),
                          0);
        }
        down->all_stopped_ns = MIN(down->all_stopped_ns, led_ns);
    }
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
    measuring_set(measuring, MEASURE_TIME_TO_ELECT, mean_of(&waits));
    measuring_set(measuring, MEASURE_TIME_TO_SYNCHRONISE, NAN);
    measuring_set(measuring, MEASURE_TIME_TO_SERVE,
                  measuring->has_users ? time_to_success(record, measuring->period, gaps) : (double)NAN);
    g_autoptr(GArray) downtimes = downtimes_of(record, DOWNTIME_OF_OWN_PROTOCOL);
    count_only_stopped_leaders(downtimes, gaps);
    bound_elections(measuring, downtimes, self.leaders == 0, waits.ended);
}

void measure_elections(struct measuring *self, bool has_servers)
{
    const struct own_states states = own_states_of(self->record);
    if (states.count > 1) {
        measure_states(self, states);
    } else if (has_servers) {
        measure_servers(self);
    }
    if (has_servers || states.count > 1) {
        measure_leaders(self, states.count > 1);
    }
}
