/* The bugs of requests, which show in what the clients asked and were told. */
#include "checker/history/bug_recognisers.h"
#include "protocol/base/hash.h"
#include "protocol/vocabulary.h"
#include "protocol/wire/op.h"
#include "sim/record/queries.h"
#include "sim/record/remark.h"

static const struct change *change_proposed(const struct history *history, const struct observation_row *row)
{
    size_t count = row->type == OBSERVE_PROPOSED ? history_position(history, row->proposed.zxid, 0) : 0;
    return count > 0 && change_at(history, count - 1)->zxid == row->proposed.zxid ? change_at(history, count - 1)
                                                                                  : NULL;
}

void bug_replaced_container(struct marking *at, const struct marked_server *server, const struct observation_row *row)
{
    (void)server;
    const struct change *change = change_proposed(at->history, row);
    const struct record *record = at->history->record;
    const uint64_t *hash =
        change != NULL && change->swept_ordinary ? g_hash_table_lookup(at->history->sweeps, &change->zxid) : NULL;
    for (guint i = 0; hash != NULL && i < record->operations->len; i++) {
        const struct operation_row *call = operation_at(at->history, i);
        if (opcode_is_create(call->opcode) && call->flags >= MODE_CONTAINER && call->invoked_ns < row->time_ns &&
            hash_bytes(HASH_START, record_octets(record, call->path)) == *hash) {
            struct bug_harm harm =
                only(change->zxid, fails(HARMS_ZNODE, PRECEDENCE_DATA, row, "wrong-automatic-delete"));
            harm.path = at->history->paths[i];
            mark(at, harm, row, "deleted a znode that had been a container");
            return;
        }
    }
}

/* The least that the leader had applied when it judged the request, which it did after its last proposal. */
static zxid_t applied_when_judged(const struct history *history, const struct marked_server *server,
                                  const struct observation_row *proposal, int64_t invoked_ns)
{
    zxid_t applied = server->applied;
    for (const struct observation_row *row = proposal; row > observation_at(history, 0);) {
        if ((--row)->time_ns < invoked_ns || (row->node == proposal->node && row->type == OBSERVE_PROPOSED)) {
            break;
        }
        applied = row->node == proposal->node && row->type == OBSERVE_DELIVERED ? row->delivered.zxid - 1 : applied;
    }
    return MAX(applied, zxid_make(zxid_epoch(proposal->proposed.zxid), 0));
}

/* A close leaves a stale count only in the parents of its session's ephemeral znodes. */
static void miscount_parents(struct marking *at, const struct observation_row *closing)
{
    for (guint k = 0; k < at->ephemerals->len; k++) {
        guint create = g_array_index(at->ephemerals, guint, k);
        path_id parent = spec_parent(at->history->spec, at->history->paths[create]);
        if (operation_at(at->history, create)->session == closing->proposed.session && parent != PATH_NONE) {
            at->miscounted[parent] = closing->proposed.zxid;
        }
    }
}

static void follow_ephemerals(struct marking *at, guint index)
{
    const struct operation_row *call = operation_at(at->history, index);
    for (guint k = at->ephemerals->len; call->opcode == OP_DELETE && k-- > 0;) {
        if (at->history->paths[g_array_index(at->ephemerals, guint, k)] == at->history->paths[index]) {
            g_array_remove_index_fast(at->ephemerals, k);
        }
    }
    g_array_append_vals(at->ephemerals, &index, operation_is_ephemeral(call) && at->history->paths[index] != PATH_NONE);
}

/* A write copies the count from the write before it, so the count stays stale as long as one of them is pending. */
void bug_stale_child_count(struct marking *at, const struct marked_server *server, const struct observation_row *row)
{
    const struct history *history = at->history;
    const struct change *change = change_proposed(history, row);
    if (row->type == OBSERVE_PROPOSED && row->proposed.type == OP_CLOSE_SESSION) {
        miscount_parents(at, row);
    }
    if (change == NULL || change->operation == NO_INDEX) {
        return;
    }
    guint first = (guint)change->operation, i = first;
    zxid_t applied = applied_when_judged(history, server, row, operation_at(history, first)->invoked_ns);
    do {
        if (change->effective) {
            follow_ephemerals(at, i);
        }
        path_id own = history->paths[i], paths[] = {own, own == PATH_NONE ? own : spec_parent(history->spec, own)};
        for (size_t k = 0; k < ARRAY_LENGTH(paths) && paths[k] != PATH_NONE; k++) {
            bool is_stale = at->miscounted[paths[k]] > applied;
            if (is_stale && change->effective) {
                at->miscounted[paths[k]] = change->zxid;
            }
            if (is_stale && k == 0 && operation_at(history, i)->error == ZNOTEMPTY) {
                mark(at, only(change->zxid, fails(HARMS_STEP, PRECEDENCE_RISK, row, "wrong-write-result")), row,
                     "judged a request while a close was under way");
            }
        }
    } while (++i < history->record->operations->len && operation_at(history, i)->parent == (int64_t)first + 1);
}

/* The leader lets a local session move once it has proposed the upgrade.  The new server knows it only later. */
static bool precedes_upgrade(const struct history *history, const struct operation_row *call, int32_t node)
{
    int32_t home = -1; /* the server that has opened it before any had its createSession */
    for (guint i = 0; i < history->record->observations->len; i++) {
        const struct observation_row *row = observation_at(history, i);
        if (row->type == OBSERVE_SESSION_ATTACHED && row->session_attached.session == call->session && home < 0) {
            home = row->node;
        } else if (row->type == OBSERVE_DELIVERED && row->delivered.session == call->session &&
                   row->delivered.type == OP_CREATE_SESSION && (home < 0 || row->node == node)) {
            return home >= 0 && home != node && call->invoked_ns < row->time_ns;
        }
    }
    return false;
}

/* Another server has read an old handshake of the session while its client was connected here. */
static bool is_moved_away(const struct history *history, const struct operation_row *call, int32_t node)
{
    EACH_OBSERVATION_BACKWARDS (row, history->record, KINDS(OBSERVE_SESSION_MOVED, OBSERVE_SESSION_ATTACHED), ANY_NODE,
                                up_to_ns(call->returned_ns)) {
        if (row->type == OBSERVE_SESSION_MOVED && row->session_moved.session == call->session &&
            row->time_ns >= call->invoked_ns) {
            return true;
        }
        if (row->type == OBSERVE_SESSION_ATTACHED && row->session_attached.session == call->session) {
            return row->node != node;
        }
    }
    return false;
}

int32_t marking_server_of(const struct history *history, const struct operation_row *call)
{
    const struct session_row *row =
        last_session(history->record, KINDS(SESSION_CONNECTED), call->client, up_to_ns(call->returned_ns - 1));
    return row == NULL ? -1 : row->server;
}

static bool skips_request(const struct history *history, const struct observation_row *row,
                          bool (*fits)(const struct history *history, const struct operation_row *call, int32_t node))
{
    EACH_OPERATION (call, history->record, ANY_KIND, ANY_NODE, up_to_ns(row->time_ns)) {
        if (!operation_is_answered(call) && call->returned_ns >= row->time_ns &&
            marking_server_of(history, call) == row->node && fits(history, call, row->node)) {
            return true;
        }
    }
    return false;
}

void bug_dropped_request(struct marking *at, const struct marked_server *server, const struct observation_row *row)
{
    (void)server;
    bool stalls = row->type == OBSERVE_REQUEST_STALLED;
    if ((stalls || row->type == OBSERVE_MISSTEP) && skips_request(at->history, row, precedes_upgrade)) {
        mark(at, fails(HARMS_STEP, PRECEDENCE_RISK, row, stalls ? "request-stalled" : "answer-out-of-order"), row,
             NULL);
    }
}

void bug_answer_after_move(struct marking *at, const struct marked_server *server, const struct observation_row *row)
{
    (void)server;
    if (row->type == OBSERVE_MISSTEP && skips_request(at->history, row, is_moved_away)) {
        mark(at, fails(HARMS_STEP, PRECEDENCE_RISK, row, "answer-out-of-order"), row, NULL);
    }
}

static bool is_connected(const struct history *history, int32_t client, int64_t time_ns)
{
    const struct session_row *row = last_session(history->record, ANY_KIND, client, up_to_ns(time_ns));
    return row != NULL && row->state == SESSION_CONNECTED;
}

/* The leader gives a session to a server before that one answers the handshake, so one that is under way counts. */
static bool has_returned(const struct history *history, const struct operation_row *call,
                         const struct observation_row *proposal)
{
    int32_t home = marking_server_of(history, call);
    bool has = false;
    EACH_OBSERVATION (row, history->record, KINDS(OBSERVE_SESSION_ATTACHED), ANY_NODE, since_ns(call->returned_ns)) {
        if (row->session_attached.session != call->session) {
            continue;
        }
        if (row > proposal) {
            return has || (row->node == home && !is_connected(history, call->client, proposal->time_ns));
        }
        has = row->node == home;
    }
    return has;
}

/* Whether a write of a later connection has come before this change. */
static bool is_overtaken(const struct history *history, const struct change *change, const struct operation_row *call)
{
    for (const struct change *before = change; before > change_at(history, 0);) {
        if ((--before)->session == change->session && before->operation != NO_INDEX &&
            operation_at(history, before->operation)->invoked_ns >= call->returned_ns) {
            return true;
        }
    }
    return false;
}

/* The leader knows which server owns a session, but not which connection. */
void bug_returned_session(struct marking *at, const struct marked_server *server, const struct observation_row *row)
{
    (void)server;
    const struct change *change = change_proposed(at->history, row);
    if (change == NULL || change->operation == NO_INDEX) {
        return;
    }
    const struct operation_row *call = operation_at(at->history, change->operation);
    if (call->returned_ns <= row->time_ns && is_overtaken(at->history, change, call) &&
        has_returned(at->history, call, row)) {
        mark(at, only(change->zxid, fails(HARMS_STEP, PRECEDENCE_DATA, row, "writes-reordered")), row,
             "proposed a write of a connection that had ended");
    }
}

void bug_closing_connection(struct marking *at, const struct marked_server *server, const struct observation_row *row)
{
    if (row->type == OBSERVE_DELIVERED && server->is_ending) {
        mark(at, only(row->delivered.zxid, fails(HARMS_EVENT, PRECEDENCE_DATA, row, NULL)), row,
             "applied a transaction while it closed its connections");
    }
}

void bug_zk_4466(struct marking *at, const struct marked_server *server, const struct observation_row *row)
{
    (void)server;
    if (row->type == OBSERVE_FOLLOWING || row->type == OBSERVE_ESTABLISHED || row->type == OBSERVE_SERVES_ALONE) {
        mark(at, fails(HARMS_WATCH, PRECEDENCE_DATA, row, NULL), row, NULL);
    }
}

/* Only a hold lets work arrive between the thread's look at its queues and its wait. */
void bug_zk_4537(struct marking *at, const struct marked_server *server, const struct observation_row *row)
{
    if (row->type != OBSERVE_REQUEST_STALLED || server->held_ns == 0) {
        return;
    }
    g_autoptr(GString) where =
        remark_find(at->history->record, (guint)(row - observation_at(at->history, 0)), REMARK_WHERE);
    if (where != NULL && g_str_equal(where->str, "queued for CommitProcessor.run")) {
        mark(at, fails(HARMS_STEP, PRECEDENCE_RISK, row, "request-stalled"), row, NULL);
    }
}
