#include "checker/timeline/outage.h"

#include "checker/history/history.h"
#include "checker/history/requests.h"
#include "checker/timeline/downtime.h"
#include "checker/timeline/queued_calls.h"
#include "protocol/base/ensure.h"
#include "protocol/node.h"
#include "protocol/wire/op.h"
#include "sim/base/text/order.h"
#include "sim/record/queries.h"

#define MS ((int64_t)NS_PER_MS)
#define BETWEEN_LOSSES_NS (10000 * MS)
#define MOVES_PER_ELEMENT 16

/* ---- who asked, and when ---- */

static int64_t end_of_process(const struct record *record, int32_t node, uint64_t after_seq, uint64_t until_seq)
{
    const struct fault_row *end = process_next_end(record, node, after_seq, until_seq);
    return end == NULL ? record->run.simulated_ns : end->time_ns;
}

/* A server may close a local session without a quorum. */
static bool is_write(const struct operation_row *row)
{
    return row->parent == 0 && operation_is_write(row) && row->opcode != OP_CLOSE_SESSION;
}

bool outage_is_ended_by_write(const struct operation_row *row)
{
    return is_write(row) && row->outcome == OUTCOME_OK;
}

static void add_requests(struct demand *demand)
{
    const struct record *record = demand->record;
    g_autofree bool *has_written = g_new0(bool, record->nodes->len + 1);
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        bool is_turned_away = demand->is_of_writes && row->error == ZNOTREADONLY;
        bool is_answered = operation_is_answered(row) && row->returned_ns != RECORD_NEVER &&
                           !request_was_refused(row) && !is_turned_away;
        /* A client that closes its session need not wait for the answer. */
        if (row->parent != 0 || operation_is_users(row) != demand->is_of_users ||
            (row->opcode == OP_CLOSE_SESSION && !is_answered) || request_failed_on_condition(record, row)) {
            continue;
        }
        /* A writer whose reads hang does not get to its next write. */
        bool writes = demand->is_of_writes && is_write(row);
        has_written[row->client] |= writes;
        bool delays_writes = writes || (!is_answered && has_written[row->client]);
        if (demand->is_of_writes && !delays_writes) {
            continue;
        }
        struct client_wait wait = {row->invoked_ns,
                                   row->returned_ns,
                                   row->client,
                                   !is_answered && row->returned_ns != RECORD_NEVER,
                                   demand->is_of_users && row->returned_ns != RECORD_NEVER,
                                   false};
        if (is_answered) {
            g_array_append_val(demand->answers, row->returned_ns);
        } else if (row->returned_ns == RECORD_NEVER) {
            wait.until_ns = end_of_process(record, row->client, row->invoked_seq, UINT64_MAX);
        }
        g_array_append_val(demand->waits, wait);
    }
}

/* A writer does not get to its next write while any call of its own is queued. */
static void add_queued_calls(struct demand *demand)
{
    const struct record *record = demand->record;
    g_autoptr(GArray) calls = queued_calls_of(record);
    g_autofree bool *writes = g_new0(bool, record->nodes->len + 1);
    for (guint i = 0; demand->is_of_writes && calls->len > 0 && i < record->operations->len; i++) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        writes[row->client] |= is_write(row);
    }
    for (guint i = 0; i < calls->len; i++) {
        const struct queued_call *call = &g_array_index(calls, struct queued_call, i);
        struct client_wait wait = {call->from_ns, call->until_ns, call->client, call->has_failed, false, true};
        g_array_append_vals(demand->waits, &wait, !demand->is_of_writes || call->is_write || writes[call->client]);
    }
}

static void add_wait_for_session(struct demand *demand, const struct session_row *expired, int64_t until_ns,
                                 uint64_t until_seq)
{
    struct client_wait wait = {expired->time_ns,
                               MIN(until_ns, end_of_process(demand->record, expired->client, expired->seq, until_seq)),
                               expired->client,
                               true,
                               false,
                               true};
    g_array_append_val(demand->waits, wait);
}

/* Applications send nothing between two sessions.  That counts if a request of theirs was lost with the first.  Old
 * histories, and programs that bring their own client, have no queued calls that would show it. */
static void add_waits_for_sessions(struct demand *demand)
{
    const struct record *record = demand->record;
    const struct session_row **since = g_new0(const struct session_row *, record->nodes->len + 1);
    bool *was_refused = g_new0(bool, record->nodes->len + 1);
    guint next = 0;
    for (guint i = 0; i < record->sessions->len; i++) {
        const struct session_row *row = &g_array_index(record->sessions, struct session_row, i);
        for (; next < record->operations->len; next++) {
            const struct operation_row *asked = &g_array_index(record->operations, struct operation_row, next);
            if (asked->invoked_seq > row->seq) {
                break;
            }
            if (asked->parent == 0) {
                was_refused[asked->client] = !operation_is_answered(asked) && asked->opcode != OP_CLOSE_SESSION;
            }
        }
        bool is_connected = row->state == SESSION_CONNECTED || row->state == SESSION_CONNECTED_READ_ONLY;
        if (row->state == SESSION_CONNECTING && was_refused[row->client] && since[row->client] == NULL) {
            since[row->client] = row;
        } else if ((is_connected || row->state == SESSION_CLOSED) && since[row->client] != NULL) {
            add_wait_for_session(demand, since[row->client], row->time_ns, row->seq);
            since[row->client] = NULL;
        }
    }
    for (guint i = 0; i < record->nodes->len; i++) {
        if (since[i] != NULL) {
            add_wait_for_session(demand, since[i], record->run.simulated_ns, UINT64_MAX);
        }
    }
    g_free(was_refused);
    g_free(since);
}

/* Sorts by the int64_t that each element begins with.  Only a few elements are out of order in most runs, and each by a
 * few places.  So they move one by one, until that has taken more than a general sort would. */
static void sort_by_time(GArray *array)
{
    const size_t size = g_array_get_element_size(array);
    size_t moves_left = (size_t)array->len * MOVES_PER_ELEMENT;
    struct client_wait held;
    ensure(size <= sizeof held);
    for (guint i = 1; i < array->len && moves_left > 0; i++) {
        char *from = array->data + i * size, *to = from;
        for (; to > array->data && moves_left > 0 && order_int64(to - size, from) > 0; to -= size) {
            moves_left--;
        }
        if (to < from) {
            memcpy(&held, from, size);
            memmove(to + size, to, (size_t)(from - to));
            memcpy(to, &held, size);
        }
    }
    if (moves_left == 0) {
        g_array_sort(array, order_int64);
    }
}

void demand_init(struct demand *demand, const struct record *record, bool is_of_writes, struct period period)
{
    *demand = (struct demand){record,
                              is_of_writes,
                              period,
                              false,
                              g_array_new(FALSE, FALSE, sizeof(struct client_wait)),
                              g_array_new(FALSE, FALSE, sizeof(int64_t))};
    for (guint i = 0; i < record->operations->len && !demand->is_of_users; i++) {
        demand->is_of_users = operation_is_users(&g_array_index(record->operations, struct operation_row, i));
    }
    add_requests(demand);
    if (!demand->is_of_users) {
        add_waits_for_sessions(demand);
        add_queued_calls(demand);
    }
    sort_by_time(demand->waits);
    sort_by_time(demand->answers);
}

void demand_clear(struct demand *demand)
{
    g_array_free(demand->waits, TRUE);
    g_array_free(demand->answers, TRUE);
}

/* ---- the longest ---- */

/* Joins the waits from `*next` on for as long as somebody asks. */
static struct client_wait join_waits(const struct demand *demand, guint *next)
{
    struct client_wait busy = g_array_index(demand->waits, struct client_wait, (*next)++);
    for (; *next < demand->waits->len; ++*next) {
        const struct client_wait *wait = &g_array_index(demand->waits, struct client_wait, *next);
        int64_t pause_ns = !busy.is_lost ? 0 : wait->is_lost ? BETWEEN_LOSSES_NS : OUTAGE_RETRY_NS;
        if (wait->from_ns - busy.until_ns > pause_ns) {
            return busy;
        }
        if (wait->until_ns >= busy.until_ns) {
            busy.is_lost = wait->is_lost || (wait->is_queued && busy.is_lost);
            busy.until_ns = wait->until_ns;
        }
    }
    if (busy.is_lost && demand->record->run.simulated_ns - busy.until_ns <= OUTAGE_RETRY_NS) {
        busy.until_ns = MAX(busy.until_ns, demand->record->run.simulated_ns);
    }
    return busy;
}

static void keep_longest(struct outage *longest, struct period period, int64_t from_ns, int64_t until_ns)
{
    from_ns = MAX(from_ns, period.from_ns);
    until_ns = MIN(until_ns, period.until_ns);
    longest->waited_ns += MAX(until_ns - from_ns, 0);
    longest->total_ns += until_ns - from_ns >= OUTAGE_NOTICED_NS ? until_ns - from_ns : 0;
    if (longest->long_ones != NULL && until_ns - from_ns >= OUTAGE_LONG_NS) {
        g_array_append_vals(longest->long_ones, &(struct downtime){from_ns, until_ns, 0}, 1);
    }
    if (until_ns - from_ns > longest->until_ns - longest->from_ns) {
        longest->from_ns = from_ns;
        longest->until_ns = until_ns;
    }
}

/* After an answer, the outage begins with the first wait that is still open, or else with the next one. */
void demand_longest_outage(const struct demand *demand, struct outage *longest)
{
    const GArray *answers = demand->answers;
    guint answer = 0, open = 0;
    for (guint next = 0; next < demand->waits->len;) {
        struct client_wait busy = join_waits(demand, &next);
        for (int64_t from_ns = busy.from_ns; from_ns < busy.until_ns;) {
            while (answer < answers->len && g_array_index(answers, int64_t, answer) <= from_ns) {
                answer++;
            }
            while (open + 1 < next && g_array_index(demand->waits, struct client_wait, open).until_ns <= from_ns &&
                   g_array_index(demand->waits, struct client_wait, open).from_ns < from_ns) {
                open++;
            }
            int64_t until_ns =
                answer < answers->len ? MIN(g_array_index(answers, int64_t, answer), busy.until_ns) : busy.until_ns;
            keep_longest(longest, demand->period,
                         MAX(from_ns, g_array_index(demand->waits, struct client_wait, open).from_ns), until_ns);
            from_ns = until_ns;
        }
    }
    longest->has_ended = answers->len > 0 && g_array_index(answers, int64_t, answers->len - 1) >= longest->until_ns;
}

bool outage_within(const struct record *record, bool is_of_writes, struct period period, struct outage *outage)
{
    return outage_with_downtimes(record, is_of_writes, period, NULL, outage);
}

bool outage_with_downtimes(const struct record *record, bool is_of_writes, struct period period,
                           const GArray *downtimes, struct outage *outage)
{
    struct demand demand;
    *outage = (struct outage){0};
    demand_init(&demand, record, is_of_writes, period);
    for (guint i = 0; downtimes != NULL && i < downtimes->len; i++) {
        const struct downtime *down = &g_array_index(downtimes, struct downtime, i);
        g_array_append_vals(demand.waits, &(struct client_wait){down->from_ns, down->until_ns, -1, false, false, true},
                            1);
    }
    if (downtimes != NULL) {
        g_array_sort(demand.waits, order_int64);
    }
    demand_longest_outage(&demand, outage);
    demand_clear(&demand);
    return outage->until_ns > outage->from_ns;
}

GArray *outages_long(const struct record *record, bool is_of_writes)
{
    struct demand demand;
    struct outage outage = {.long_ones = g_array_new(FALSE, FALSE, sizeof(struct downtime))};
    demand_init(&demand, record, is_of_writes, PERIOD_WHOLE);
    demand_longest_outage(&demand, &outage);
    demand_clear(&demand);
    return outage.long_ones;
}

bool outage_is_noticed(const struct record *record, int64_t length_ns)
{
    return length_ns >= (record_has_faults(record) ? OUTAGE_NOTICED_NS : OUTAGE_LONG_NS);
}

int64_t outage_noticed_ns(const struct outage *outage)
{
    return outage->until_ns - outage->from_ns < OUTAGE_NOTICED_NS ? 0 : outage->until_ns - outage->from_ns;
}

int64_t outage_of_writes_ns(const struct record *record)
{
    struct outage outage;
    outage_within(record, true, PERIOD_WHOLE, &outage);
    return outage_noticed_ns(&outage);
}

void outage_times(const struct record *record, int64_t *from_ns, int64_t *until_ns)
{
    struct outage outage;
    outage_within(record, false, PERIOD_WHOLE, &outage);
    *from_ns = outage.from_ns;
    *until_ns = outage.until_ns;
}
