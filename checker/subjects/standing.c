#include "checker/subjects/standing.h"

#include "checker/finding.h"
#include "checker/history/history.h"
#include "checker/timeline/queued_calls.h"
#include "protocol/tree/path.h"
#include "protocol/wire/jute.h"
#include "protocol/wire/op.h"
#include "sim/record/own_words.h"
#include "sim/record/queries.h"
#include "sim/world/exit_words.h"

bool change_is_ephemeral(const struct znode_change *change)
{
    return opcode_is_create(change->part->opcode) &&
           (change->part->flags == MODE_EPHEMERAL || change->part->flags == MODE_EPHEMERAL_SEQUENTIAL);
}

static gint compare_places(gconstpointer a, gconstpointer b)
{
    const struct znode_change *left = *(void *const *)a, *right = *(void *const *)b;
    return (left > right) - (left < right);
}

GPtrArray *standing_znodes(const struct effects *effects, int64_t time_ns)
{
    g_autoptr(GHashTable) seen = g_hash_table_new(g_str_hash, g_str_equal);
    GPtrArray *znodes = g_ptr_array_new();
    for (guint i = effects->changes->len; i-- > 0;) {
        struct znode_change *change = &g_array_index(effects->changes, struct znode_change, i);
        if (change->effect->applied->time_ns > time_ns || change->part->opcode == OP_SET_DATA ||
            !g_hash_table_add(seen, change->path)) {
            continue;
        }
        const struct effect *end = g_hash_table_lookup(effects->by_closed_session, &change->effect->session);
        bool is_gone = change->part->opcode == OP_DELETE ||
                       (change_is_ephemeral(change) && end != NULL && end->applied->time_ns <= time_ns);
        if (!is_gone && change->part->flags < MODE_CONTAINER) {
            g_ptr_array_add(znodes, change);
        }
    }
    g_ptr_array_sort(znodes, compare_places);
    return znodes;
}

bool standing_has_died(const struct record *record, const struct operation_row *call, int64_t time_ns)
{
    const struct fault_row *end = process_next_end(record, call->client, call->invoked_seq, UINT64_MAX);
    return end != NULL && end->time_ns < time_ns;
}

char *standing_owner(const struct record *record, const struct znode_change *znode, int64_t time_ns)
{
    const struct operation_row *create = znode->effect->call;
    g_autofree char *creator = node_name_of(record, create->client);
    return g_strdup_printf("%s, created by %s%s", change_is_ephemeral(znode) ? "ephemeral" : "persistent", creator,
                           standing_has_died(record, create, time_ns) ? ", which has died"
                           : create->outcome != OUTCOME_OK            ? ", which got no answer"
                                                                      : "");
}

bool standing_watches_own(const struct record *record, const GPtrArray *znodes, const struct operation_row *call)
{
    for (guint i = 0; call->watch && i < znodes->len; i++) {
        const struct znode_change *znode = znodes->pdata[i];
        if (change_is_ephemeral(znode) && znode->effect->session == call->session &&
            bytes_equal(record_octets(record, call->path), bytes_of(znode->path))) {
            return true;
        }
    }
    return false;
}

const struct operation_row *standing_last_call(const struct record *record, int32_t node, int64_t time_ns)
{
    EACH_OPERATION_BACKWARDS (call, record, ANY_KIND, ANY_NODE, up_to_ns(time_ns)) {
        if (call->client == node && call->parent == 0 && !operation_is_users(call) &&
            !standing_is_housekeeping(record, call)) {
            return call;
        }
    }
    return NULL;
}

bool standing_is_idle_config(const struct record *record, struct pool_text znode)
{
    g_autofree char *path = record_copy(record, znode);
    /* The path may have a chroot before it. */
    return g_str_has_suffix(path, PATH_CONFIG) &&
           first_operation(record, KINDS(OP_RECONFIG), ANY_NODE, ANY_TIME) == NULL;
}

bool standing_is_housekeeping(const struct record *record, const struct operation_row *call)
{
    return !opcode_is_update(call->opcode) && standing_is_idle_config(record, call->path);
}

/* The last line that the call's node printed at that time, before it sent the call. */
static const struct message_row *line_at(const struct record *record, const struct operation_row *call, int64_t time_ns)
{
    const struct message_row *line = NULL;
    for (guint i = first_message_from(record, time_ns); i < record->messages->len; i++) {
        const struct message_row *message = &g_array_index(record->messages, struct message_row, i);
        if (message->seq >= call->invoked_seq || message->sent_ns > time_ns) {
            break;
        }
        if (message->from == call->client && own_is_printed_line(record, message)) {
            line = message;
        }
    }
    return line;
}

const struct message_row *standing_source_line(const struct record *record, const struct operation_row *call)
{
    if (record->messages->len == 0) {
        return NULL;
    }
    g_autoptr(GArray) queued = queued_calls_of(record);
    for (guint i = queued->len; i-- > 0;) {
        const struct queued_call *wait = &g_array_index(queued, struct queued_call, i);
        const struct message_row *line =
            wait->operation == call - record_operation_at(record, 0) ? line_at(record, call, wait->from_ns) : NULL;
        if (line != NULL) {
            return line;
        }
    }
    return line_at(record, call, call->invoked_ns);
}
