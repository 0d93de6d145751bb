#include "checker/timeline/queued_calls.h"

#include "checker/history/history.h"
#include "checker/timeline/downtime.h"
#include "protocol/node.h"
#include "sim/base/text/order.h"
#include "sim/record/queries.h"

/* A call whose end has not come yet. */
struct open_call {
    int64_t key; /* of the table; see key_of() */
    const struct observation_row *row;
};

struct queues {
    const struct record *record;
    GArray *calls;
    GHashTable *open;
    int64_t *connected_ns; /* by node: its first connection, or RECORD_NEVER */
    int64_t disturbed_ns;
    guint next_session, next_operation;
};

static int64_t key_of(int32_t client, int64_t call)
{
    return (int64_t)((uint64_t)call << 24 | (uint32_t)client);
}

/* The request that the client sends after row `seq`, and at that very time. */
static int64_t operation_after(struct queues *queues, int32_t client, int64_t time_ns, uint64_t seq)
{
    const GArray *rows = queues->record->operations;
    while (queues->next_operation < rows->len &&
           g_array_index(rows, struct operation_row, queues->next_operation).invoked_seq < seq) {
        queues->next_operation++;
    }
    for (guint i = queues->next_operation; i < rows->len; i++) {
        const struct operation_row *row = &g_array_index(rows, struct operation_row, i);
        if (row->invoked_ns != time_ns || row->client == client) {
            return row->invoked_ns == time_ns ? (int64_t)i : -1;
        }
    }
    return -1;
}

/* The end of its process comes first, if that lies before row `seq`. */
static void add_call(struct queues *queues, const struct observation_row *row, int64_t until_ns, uint64_t seq,
                     bool has_failed)
{
    const struct fault_row *end = process_next_end(queues->record, row->node, row->seq, seq);
    struct queued_call call = {.from_ns = MAX(row->time_ns, row->call_queued.from_ns),
                               .until_ns = end == NULL ? until_ns : end->time_ns,
                               .client = row->node,
                               .operation = -1,
                               .is_write = row->call_queued.is_write != 0,
                               .has_failed = has_failed && end == NULL};
    if (end == NULL && !has_failed && seq != UINT64_MAX) {
        call.operation = operation_after(queues, row->node, until_ns, seq);
    }
    if (call.until_ns < queues->record->run.simulated_ns) {
        call.from_ns = MAX(call.from_ns, MIN(queues->disturbed_ns, queues->connected_ns[row->node]));
    }
    if (call.from_ns < call.until_ns || (call.from_ns == call.until_ns && call.has_failed)) {
        g_array_append_val(queues->calls, call);
    }
}

static void end_call(struct queues *queues, int64_t key, int64_t time_ns, uint64_t seq, bool has_failed)
{
    const struct open_call *open = g_hash_table_lookup(queues->open, &key);
    if (open != NULL) {
        add_call(queues, open->row, time_ns, seq, has_failed);
        g_hash_table_remove(queues->open, &key);
    }
}

/* A script says so again and again while it waits.  A process that starts anew counts its calls anew. */
static void begin_call(struct queues *queues, const struct observation_row *row)
{
    int64_t key = key_of(row->node, row->call_queued.call);
    const struct open_call *earlier = g_hash_table_lookup(queues->open, &key);
    if (earlier != NULL && process_next_end(queues->record, row->node, earlier->row->seq, row->seq) == NULL) {
        return;
    }
    end_call(queues, key, row->time_ns, row->seq, false);
    struct open_call *open = g_new(struct open_call, 1);
    *open = (struct open_call){key, row};
    g_hash_table_add(queues->open, open);
}

static void follow_sessions(struct queues *queues, uint64_t until_seq)
{
    for (const GArray *rows = queues->record->sessions; queues->next_session < rows->len; queues->next_session++) {
        const struct session_row *row = &g_array_index(rows, struct session_row, queues->next_session);
        if (row->seq > until_seq) {
            return;
        }
        if (row->state == SESSION_CONNECTED || row->state == SESSION_CONNECTED_READ_ONLY) {
            queues->connected_ns[row->client] = MIN(queues->connected_ns[row->client], row->time_ns);
            end_call(queues, key_of(row->client, 0), row->time_ns, row->seq, false);
        }
    }
}

static gint compare_calls(gconstpointer one, gconstpointer other)
{
    const struct queued_call *a = one, *b = other;
    int order = order_int64(&a->from_ns, &b->from_ns);
    order = order != 0 ? order : order_int64(&a->until_ns, &b->until_ns);
    return order != 0 ? order : 2 * (a->client - b->client) + (a->is_write - b->is_write);
}

GArray *queued_calls_of(const struct record *record)
{
    g_autoptr(GHashTable) open = g_hash_table_new_full(g_int64_hash, g_int64_equal, g_free, NULL);
    g_autofree int64_t *connected_ns = g_new(int64_t, record->nodes->len + 1);
    for (guint i = 0; i < record->nodes->len; i++) {
        connected_ns[i] = RECORD_NEVER;
    }
    struct queues queues = {.record = record,
                            .calls = g_array_new(FALSE, FALSE, sizeof(struct queued_call)),
                            .open = open,
                            .connected_ns = connected_ns,
                            .disturbed_ns = first_disturbance_ns(record)};
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_CALL_QUEUED, OBSERVE_CALL_DEQUEUED), ANY_NODE, ANY_TIME) {
        follow_sessions(&queues, row->seq);
        if (row->type == OBSERVE_CALL_QUEUED) {
            begin_call(&queues, row);
        } else {
            end_call(&queues, key_of(row->node, row->call_dequeued.call), row->time_ns, row->seq,
                     row->call_dequeued.has_failed != 0);
        }
    }
    follow_sessions(&queues, UINT64_MAX);
    GHashTableIter each;
    gpointer call;
    for (g_hash_table_iter_init(&each, open); g_hash_table_iter_next(&each, &call, NULL);) {
        add_call(&queues, ((struct open_call *)call)->row, record->run.simulated_ns, UINT64_MAX, false);
    }
    g_array_sort(queues.calls, compare_calls);
    return queues.calls;
}
