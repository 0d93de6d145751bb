#include "checker/explanations/life_text.h"

#include "checker/history/explain.h"
#include "checker/subjects/standing.h"
#include "protocol/node.h"
#include "protocol/wire/jute.h"
#include "protocol/wire/op.h"

static double seconds(int64_t ns)
{
    return (double)ns / 1e9;
}

static void add_name(GString *out, const struct record *record, int32_t node)
{
    g_autofree char *name = node_name_of(record, node);
    g_string_append_printf(out, " %s", name);
}

/* ---- sessions ---- */

/* Only a simulated client records what it asks for. */
static void add_asked_timeout(GString *out, const struct record *record, const struct session_row *granted)
{
    for (const struct session_row *row = granted; row > &g_array_index(record->sessions, struct session_row, 0);) {
        if ((--row)->client == granted->client && row->state == SESSION_CONNECTING && row->session == 0) {
            if (row->timeout_ms > 0 && row->timeout_ms != granted->timeout_ms) {
                g_string_append_printf(
                    out, " The client had asked for %g s, but the server granted its %s.", row->timeout_ms / 1e3,
                    row->timeout_ms > granted->timeout_ms ? "maxSessionTimeout" : "minSessionTimeout");
            }
            return;
        }
    }
}

static void add_refusal(GString *out, const struct record *record, int32_t client, struct row_range range)
{
    const struct observation_row *refusal = last_refusal(record, client, range);
    if (refusal != NULL) {
        add_name(out, record, refusal->node);
        g_string_append_printf(
            out, " was serving, but refused the client at %.3f s for its later zxid 0x%" G_GINT64_MODIFIER "x.",
            seconds(refusal->time_ns), refusal->turned_away.seen);
    }
}

void session_add_end(GString *out, const struct record *record, int64_t session, int64_t applied_ns)
{
    const struct session_row *last = NULL, *granted = NULL;
    for (guint i = 0; session != 0 && i < record->sessions->len; i++) {
        const struct session_row *state = &g_array_index(record->sessions, struct session_row, i);
        if (state->session == session) {
            granted = state->state == SESSION_CONNECTED ? state : granted;
            last = state;
        }
    }
    if (last == NULL) {
        return;
    }
    int32_t timeout_ms = granted == NULL ? 0 : granted->timeout_ms;
    const struct observation_row *expiry = session_expiry_until(record, session, applied_ns);
    if ((expiry == NULL || expiry->time_ns > last->time_ns) && session_was_given_up(record, last)) {
        add_name(out, record, last->client);
        g_string_append_printf(
            out,
            " gave up its session at %.3f s, after 4/3 of its sessionTimeout of %g s without a server."
            " Java clients do that from 3.9.3 on.",
            seconds(last->time_ns), timeout_ms / 1e3);
    } else if (expiry != NULL && granted != NULL &&
               expiry->time_ns - granted->time_ns < timeout_ms * (int64_t)NS_PER_MS) {
        add_name(out, record, expiry->node); /* a search or a fast clock may let a timer fire early */
        g_string_append(out, " expired the session of");
        add_name(out, record, last->client);
        g_string_append_printf(out, " at %.3f s. Its granted sessionTimeout was %g s%s.", seconds(expiry->time_ns),
                               timeout_ms / 1e3,
                               path_mark(record) != NULL ? ", but a search lets a timeout come at any time" : "");
    } else if (expiry != NULL) {
        add_name(out, record, expiry->node);
        g_string_append_printf(
            out, " expired the session at %.3f s, after the granted sessionTimeout of %g s without news of",
            seconds(expiry->time_ns), timeout_ms / 1e3);
        add_name(out, record, last->client);
        g_string_append_c(out, '.');
        add_refusal(out, record, last->client, between_ns(granted == NULL ? 0 : granted->time_ns, expiry->time_ns));
    } else if (last->state == SESSION_CLOSED) {
        add_name(out, record, last->client);
        g_string_append_printf(out, " closed its session at %.3f s.", seconds(last->time_ns));
    }
    if (granted != NULL && (expiry != NULL || last->state == SESSION_EXPIRED)) {
        add_asked_timeout(out, record, granted);
    }
}

/* ---- znodes ---- */

void znode_add_failed_create(GString *out, const struct record *record, const char *path, int64_t until_ns)
{
    EACH_OPERATION_BACKWARDS (call, record, ANY_KIND, ANY_NODE, up_to_ns(until_ns - 1)) {
        if (opcode_is_create(call->opcode) && call->outcome != OUTCOME_OK &&
            bytes_equal(record_octets(record, call->path), bytes_of(path))) {
            add_name(out, record, call->client);
            g_string_append_printf(out, " tried in vain to create it at %.3f s", seconds(call->invoked_ns));
            if (call->error != ZOK) {
                explain_error(g_string_append(out, ", and got "), call->error);
            }
            g_string_append_c(out, '.');
            return;
        }
    }
}

/* Why a znode is absent that no call has deleted. */
static const char *why_absent(const struct znode_change *made)
{
    return made->part->flags == MODE_CONTAINER  ? " It was a container, which the servers remove once it is empty."
           : made->part->flags > MODE_CONTAINER ? " It had a time to live."
                                                : " No client deleted it.";
}

static void add_end(GString *out, const struct record *record, const struct znode_life *life, const char *path,
                    bool exists)
{
    g_string_append_printf(out, " %s was ephemeral, and %s at %.3f s.", path,
                           exists ? "its session ended" : "went with its session",
                           seconds(life->end->applied->time_ns));
    session_add_end(out, record, life->made->effect->session, life->end->applied->time_ns);
    if (session_is_replaced(record, life->end->session, life->made->part->client, life->end->applied->time_ns)) {
        add_name(g_string_append(out, " That was an earlier session of"), record, life->made->part->client);
        g_string_append(out, ", which had a new one by then.");
    }
}

static void add_last_change(GString *out, const struct record *record, const struct znode_change *last)
{
    const struct operation_row *call = last->effect->call;
    int32_t opcode = last->part->opcode;
    add_name(out, record, call->client);
    g_string_append_printf(out, " %s %s",
                           opcode == OP_DELETE     ? "deleted"
                           : opcode == OP_SET_DATA ? "last changed"
                                                   : "created",
                           last->path);
    if (call->outcome == OUTCOME_INDETERMINATE) {
        g_string_append_printf(out, " with its call at %.3f s, which took effect although it got no answer.",
                               seconds(call->invoked_ns));
    } else {
        g_string_append_printf(out, " at %.3f s.", seconds(last->effect->applied->time_ns));
    }
}

void znode_add_life(GString *out, const struct record *record, const struct znode_life *life, const char *path,
                    bool exists)
{
    if (life->made == NULL) {
        if (!exists) {
            znode_add_failed_create(out, record, path, RECORD_NEVER);
        }
    } else if (life->end != NULL) {
        add_end(out, record, life, path, exists);
    } else {
        add_last_change(out, record, life->last);
        if (life->last->part->opcode != OP_DELETE) {
            g_string_append(out, !exists                           ? why_absent(life->made)
                                 : change_is_ephemeral(life->made) ? " It is ephemeral, but its session had not ended."
                                                                   : "");
        }
    }
}

/* ---- lost updates ---- */

/* Maps each setData without a version to its client's last read of that znode, if it has not written it since. */
static GHashTable *reads_before_writes(const struct record *record)
{
    GHashTable *reads = g_hash_table_new(NULL, NULL);
    g_autoptr(GHashTable) latest = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    for (guint i = 0; i < record->operations->len; i++) {
        struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        bool is_read = row->opcode == OP_GET_DATA && row->stat >= 0;
        if (is_read || row->opcode == OP_SET_DATA) {
            g_autofree char *path = record_copy(record, row->path);
            char *key = g_strdup_printf("%d%s", row->client, path);
            if (!is_read && row->version == -1) {
                g_hash_table_insert(reads, row, g_hash_table_lookup(latest, key));
            }
            g_hash_table_insert(latest, key, is_read ? row : NULL);
        }
    }
    return reads;
}

void znode_cite_lost_update(struct finding *finding, const char *path, int64_t until_ns)
{
    const struct record *record = finding->record;
    struct effects effects;
    effects_init(&effects, record);
    g_autoptr(GHashTable) reads = reads_before_writes(record);
    g_autoptr(GHashTable) latest = g_hash_table_new(g_str_hash, g_str_equal);
    for (guint i = 0; i < effects.changes->len &&
                      g_array_index(effects.changes, struct znode_change, i).effect->applied->time_ns <= until_ns;
         i++) {
        struct znode_change *change = &g_array_index(effects.changes, struct znode_change, i);
        const struct znode_change *lost = g_hash_table_lookup(latest, change->path);
        const struct operation_row *read = g_hash_table_lookup(reads, change->part);
        g_hash_table_insert(latest, change->path, change);
        if (lost == NULL || read == NULL || lost->part->client == read->client ||
            lost->effect->zxid <= record_stat_at(record, read->stat)->mzxid || !g_str_equal(path, change->path)) {
            continue;
        }
        g_autofree char *writer = node_name_of(record, read->client);
        g_autofree char *loser = node_name_of(record, lost->part->client);
        finding_detail(finding,
                       "%s set %s without a version at %.3f s, and overwrote the write of %s, which it had not read",
                       writer, change->path, seconds(change->part->invoked_ns), loser);
        finding->has_lost_update = true;
        const struct operation_row *first = &g_array_index(record->operations, struct operation_row, 0);
        finding_operation(finding, read - first);
        finding_operation(finding, lost->part - first);
        finding_operation(finding, change->part - first);
        break;
    }
    effects_clear(&effects);
}
