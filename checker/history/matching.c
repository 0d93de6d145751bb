#include "checker/history/matching.h"

#include "protocol/base/hash.h"
#include "protocol/wire/op.h"

/* ---- writes by session and xid ---- */

struct write_table {
    int32_t *slots; /* the latest operation of each session and xid */
    size_t count;   /* power of two */
    int32_t *older; /* by operation: the one before with the same session and xid, or NO_INDEX */
};

static size_t write_slot(const struct history *history, const struct write_table *table, int64_t session, int32_t xid)
{
    uint64_t hash = hash_finish(hash_mix(hash_mix(HASH_START, (uint64_t)session), (uint64_t)(uint32_t)xid));
    size_t slot = hash & (table->count - 1);
    for (; table->slots[slot] != NO_INDEX; slot = (slot + 1) & (table->count - 1)) {
        const struct operation_row *operation = operation_at(history, table->slots[slot]);
        if (operation->session == session && operation->xid == xid) {
            break;
        }
    }
    return slot;
}

static struct write_table index_writes(const struct history *history)
{
    struct write_table table = {.count = 16};
    while (table.count < 4 * (size_t)history->writes->len) {
        table.count *= 2;
    }
    table.slots = index_array(table.count);
    table.older = index_array(history->record->operations->len);
    for (guint k = 0; k < history->writes->len; k++) {
        guint i = g_array_index(history->writes, guint, k);
        const struct operation_row *operation = history_write_at(history, k);
        size_t slot = write_slot(history, &table, operation->session, operation->xid);
        table.older[i] = table.slots[slot];
        table.slots[slot] = (int32_t)i;
    }
    return table;
}

/* ---- evidence ---- */

struct matcher {
    struct history *history;
    const GArray *preferred;
    struct write_table table;
    GArray *open; /* int32_t, ascending: the changes that neither an answer nor a unique xid decides */
};

/* The operations between two indices, without these. */
struct window {
    int32_t after, before;
};

static const struct window everywhere = {NO_INDEX, INT32_MAX};

static int32_t latest_with_xid(const struct matcher *matcher, const struct change *change)
{
    return matcher->table.slots[write_slot(matcher->history, &matcher->table, change->session, change->cxid)];
}

static bool could_cause(const struct operation_row *operation, int32_t type, uint64_t seq)
{
    bool is_alike = type == OP_ERROR || type == operation->opcode ||
                    (opcode_is_create(type) && opcode_is_create(operation->opcode));
    return is_alike && operation->invoked_seq < seq;
}

static bool is_refusal(const struct history *history, const struct change *change)
{
    return change->type == OP_ERROR || (change->type == OP_MULTI && history_changed_nothing(history, change));
}

/* The next request that fits, from `from` back through those with its xid; NO_INDEX if there is none. */
static int32_t next_fit(const struct matcher *matcher, const struct change *change, int32_t from, struct window window)
{
    const struct history *history = matcher->history;
    uint64_t seq = history_first_seen(history, change);
    for (int32_t i = from; i > window.after; i = matcher->table.older[i]) {
        const struct operation_row *operation = operation_at(history, i);
        if (i < window.before && !operation_is_answered(operation) && history->change_made[i] == NO_INDEX &&
            could_cause(operation, change->type, seq)) {
            return i;
        }
    }
    return NO_INDEX;
}

static void assign(struct history *history, int32_t change, int32_t operation)
{
    if (history->change_made[operation] != NO_INDEX) {
        g_array_append_val(history->double_changes, change);
        return;
    }
    g_array_index(history->changes, struct change, change).operation = operation;
    history->change_made[operation] = change;
}

/* ---- the rounds, from the strongest evidence to the weakest ---- */

static int32_t answered_with(const struct matcher *matcher, int32_t latest, zxid_t zxid)
{
    for (int32_t i = latest; i != NO_INDEX; i = matcher->table.older[i]) {
        const struct operation_row *operation = operation_at(matcher->history, i);
        if (operation_is_answered(operation) && operation->zxid == zxid) {
            return i;
        }
    }
    return NO_INDEX;
}

static void match_certain(const struct matcher *matcher)
{
    for (int32_t i = 0; (guint)i < matcher->history->changes->len; i++) {
        const struct change *change = change_at(matcher->history, (size_t)i);
        bool is_internal = change->cxid == 0 && (change->type == OP_CREATE_SESSION || change->type == OP_CLOSE_SESSION);
        int32_t latest = is_internal || change->alternate ? NO_INDEX : latest_with_xid(matcher, change);
        if (latest == NO_INDEX) {
            continue;
        }
        bool is_unique = matcher->table.older[latest] == NO_INDEX;
        int32_t operation = is_unique ? latest : answered_with(matcher, latest, change->zxid);
        if (operation == NO_INDEX) {
            g_array_append_val(matcher->open, i);
        } else {
            assign(matcher->history, i, operation);
        }
    }
}

/* The request of the session's nearest matched transaction in one direction, or `otherwise`. */
static int32_t neighbour(const struct history *history, int32_t index, int32_t step, int32_t otherwise)
{
    int64_t session = change_at(history, (size_t)index)->session;
    for (int32_t i = index + step; i >= 0 && (guint)i < history->changes->len; i += step) {
        const struct change *change = change_at(history, (size_t)i);
        if (change->session == session && change->operation != NO_INDEX &&
            (operation_is_answered(operation_at(history, change->operation)) || !is_refusal(history, change))) {
            return change->operation;
        }
    }
    return otherwise;
}

/* Where the order of a session's writes puts the request.  A leader may execute a late write of a local session. */
static struct window window_of(const struct history *history, int32_t index)
{
    if (history_is_local(history, change_at(history, (size_t)index)->session)) {
        return everywhere;
    }
    return (struct window){neighbour(history, index, -1, everywhere.after),
                           neighbour(history, index, 1, everywhere.before)};
}

static int32_t preferred_for(const struct matcher *matcher, int32_t change)
{
    for (guint i = matcher->preferred == NULL ? 0 : matcher->preferred->len; i > 0; i--) {
        const struct match *match = &g_array_index(matcher->preferred, struct match, i - 1);
        if (match->change == change) {
            return match->operation;
        }
    }
    return NO_INDEX;
}

static void match_effective(const struct matcher *matcher, int32_t index, const struct change *change)
{
    if (is_refusal(matcher->history, change)) {
        return;
    }
    struct window window = window_of(matcher->history, index);
    int32_t latest = latest_with_xid(matcher, change);
    if (next_fit(matcher, change, latest, window) == NO_INDEX) {
        window = everywhere; /* fifo-client-order reports it */
    }
    int32_t preferred = preferred_for(matcher, index);
    bool is_granted = preferred != NO_INDEX && next_fit(matcher, change, preferred, window) == preferred;
    int32_t chosen = is_granted ? preferred : next_fit(matcher, change, latest, window);
    if (chosen == NO_INDEX) {
        return;
    }
    assign(matcher->history, index, chosen);
    for (int32_t i = next_fit(matcher, change, latest, window); i != NO_INDEX;
         i = next_fit(matcher, change, matcher->table.older[i], window)) {
        struct match other = {index, i};
        g_array_append_val(matcher->history->alternatives, other);
    }
}

/* A refusal changes nothing, so any request that fits will do. */
static void match_refusal(const struct matcher *matcher, int32_t index, const struct change *change)
{
    int32_t operation = next_fit(matcher, change, latest_with_xid(matcher, change), everywhere);
    if (operation != NO_INDEX) {
        assign(matcher->history, index, operation);
    }
}

/* It comes before the errors, which fit requests of any kind. */
static void match_failed_multi(const struct matcher *matcher, int32_t index, const struct change *change)
{
    if (change->type == OP_MULTI) {
        match_refusal(matcher, index, change);
    }
}

/* No request is left, so one was applied twice or answered with another zxid, or nobody asked for the transaction. */
static void match_surplus(const struct matcher *matcher, int32_t index, const struct change *change)
{
    uint64_t seq = history_first_seen(matcher->history, change);
    for (int32_t i = latest_with_xid(matcher, change); i != NO_INDEX; i = matcher->table.older[i]) {
        if (could_cause(operation_at(matcher->history, i), change->type, seq)) {
            assign(matcher->history, index, i);
            return;
        }
    }
}

typedef void match_rule(const struct matcher *matcher, int32_t index, const struct change *change);

/* The last transaction chooses first: if it takes the latest request, it leaves the most to those before it. */
static void match_open(const struct matcher *matcher, match_rule *rule)
{
    for (guint i = matcher->open->len; i > 0; i--) {
        int32_t index = g_array_index(matcher->open, int32_t, i - 1);
        const struct change *change = change_at(matcher->history, (size_t)index);
        if (change->operation == NO_INDEX) {
            rule(matcher, index, change);
        }
    }
}

void history_match_changes(struct history *history, const GArray *preferred)
{
    struct matcher matcher = {history, preferred, index_writes(history), g_array_new(FALSE, FALSE, sizeof(int32_t))};
    match_certain(&matcher);
    match_open(&matcher, match_effective);
    match_open(&matcher, match_failed_multi);
    match_open(&matcher, match_refusal);
    match_open(&matcher, match_surplus);
    g_array_free(matcher.open, TRUE);
    g_free(matcher.table.slots);
    g_free(matcher.table.older);
}

/* ---- questions ---- */

bool history_took_effect(const struct history *history, int64_t request)
{
    const struct operation_row *row = operation_at(history, request);
    int32_t made = history->change_made[request];
    return operation_is_answered(row) ? row->outcome == OUTCOME_OK
                                      : made != NO_INDEX && !is_refusal(history, change_at(history, (size_t)made));
}

int32_t request_sent_before(const struct record *record, const struct forwarded_request *request, uint64_t seq)
{
    const struct operation_row *rows = (const void *)record->operations->data;
    guint low = 0, high = request->cxid == 0 ? 0 : record->operations->len;
    while (low < high) {
        guint middle = low + (high - low) / 2;
        if (rows[middle].invoked_seq < seq) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    while (low-- > 0) {
        const struct operation_row *row = &rows[low];
        if (row->session == request->session && row->xid == request->cxid && row->parent == 0 &&
            !opcode_is_read(row->opcode) && could_cause(row, request->opcode, seq)) {
            return (int32_t)low;
        }
    }
    return NO_INDEX;
}

int32_t history_request_of(const struct history *history, const struct observation_row *said)
{
    const struct forwarded_request request = {.session = said->any_transaction.session,
                                              .cxid = (int32_t)said->any_transaction.cxid,
                                              .opcode = (int32_t)said->any_transaction.type};
    size_t at = history_position(history, said->any_transaction.zxid, 0);
    const struct change *change = at == 0 ? NULL : change_at(history, at - 1);
    bool is_matched = change != NULL && change->zxid == said->any_transaction.zxid &&
                      change->session == request.session && change->cxid == request.cxid &&
                      change->operation != NO_INDEX;
    return is_matched ? change->operation : request_sent_before(history->record, &request, said->seq);
}
