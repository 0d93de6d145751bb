/* The logs of ZooKeeper's servers, from what the servers observe and from the proposals that reach them. */
#include "checker/history/matching.h"
#include "checker/timeline/logs/logs.h"
#include "protocol/node.h"
#include "protocol/wire/packet.h"
#include "sim/base/text/order.h"
#include "sim/record/queries.h"

enum table { OBSERVATION, FAULT, MESSAGE, OPERATION };

/* What ZooKeeper adds to a struct log_entry. */
struct transaction {
    guint parent; /* the entry before it in the log of the leader that proposed it */
};

struct server_notes {
    int32_t leader;    /* with which it synchronised last */
    int64_t sync_type; /* while it synchronises; otherwise 0 */
    guint saved;       /* the snapshot that a restart finds, as in struct log_node */
};

struct zab_reader {
    struct logs *logs;
    GArray *transactions; /* by entry */
    struct server_notes *servers;
    struct history *history;
    const struct observation_row *row; /* that is being read */
};

/* ---- columns ---- */

/* A zxid with the counter 0 begins an epoch, and is no transaction. */
static void find_columns(struct logs *logs)
{
    GArray *zxids = logs->zxids;
    guint count = 0;
    EACH_OBSERVATION (said, logs->record,
                      KINDS(OBSERVE_PROPOSED, OBSERVE_DELIVERED, OBSERVE_RECOVERED, OBSERVE_SNAPSHOT_LOADED), ANY_NODE,
                      ANY_TIME) {
        if (said->any_zxid.zxid > 0 && zxid_counter(said->any_zxid.zxid) != 0) {
            g_array_append_val(zxids, said->any_zxid.zxid);
        }
    }
    g_array_sort(zxids, order_int64);
    for (guint i = 0; i < zxids->len; i++) {
        if (count == 0 || g_array_index(zxids, int64_t, i) != g_array_index(zxids, int64_t, count - 1)) {
            g_array_index(zxids, int64_t, count++) = g_array_index(zxids, int64_t, i);
        }
    }
    g_array_set_size(zxids, count);
}

/* Returns the first column with a higher zxid. */
static guint end_of(const struct logs *logs, int64_t zxid)
{
    guint low = 0, high = logs->zxids->len;
    while (low < high) {
        guint middle = (low + high) / 2;
        if (g_array_index(logs->zxids, int64_t, middle) <= zxid) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

static bool find_column(const struct logs *logs, int64_t zxid, guint *column)
{
    guint end = end_of(logs, zxid);
    *column = end - 1;
    return end > 0 && g_array_index(logs->zxids, int64_t, end - 1) == zxid;
}

/* ---- entries ---- */

static struct transaction *transaction_of(struct zab_reader *reader, guint entry)
{
    g_array_set_size(reader->transactions, MAX(reader->transactions->len, entry + 1));
    return &g_array_index(reader->transactions, struct transaction, entry);
}

/* Returns the entry that a node means by a zxid, or 0.  One from before the run is made here. */
static guint entry_at(struct logs *logs, int32_t node, int64_t zxid)
{
    guint column;
    if (!find_column(logs, zxid, &column)) {
        return 0;
    }
    guint entry = logs_held(logs, node, column).entry;
    entry = entry == 0 && column < logs->latest->len ? g_array_index(logs->latest, guint, column) : entry;
    return entry != 0 ? entry : logs_find_entry(logs, column, zxid_epoch(zxid), 0);
}

/* Returns the entry of a proposal or a delivery, or 0. */
static guint entry_of(struct zab_reader *reader, const struct observation *said)
{
    struct logs *logs = reader->logs;
    guint column;
    if (!find_column(logs, said->any_transaction.zxid, &column)) {
        return 0;
    }
    guint entry = column < logs->latest->len ? g_array_index(logs->latest, guint, column) : 0;
    if (entry != 0 && logs_entry(logs, entry)->key == 0) { /* only its zxid was known */
        logs_entry(logs, entry)->key = (uint64_t)said->any_transaction.digest;
    }
    entry =
        logs_find_entry(logs, column, zxid_epoch(said->any_transaction.zxid), (uint64_t)said->any_transaction.digest);
    if (logs_entry(logs, entry)->text == NULL) {
        g_autofree char *name = record_word(logs->record, WORD_OPERATION, (int32_t)said->any_transaction.type);
        logs_entry(logs, entry)->text = g_string_chunk_insert_const(logs->texts, name);
        int32_t request = history_request_of(reader->history, reader->row);
        logs_entry(logs, entry)->request = request == NO_INDEX ? NULL : operation_at(reader->history, request);
    }
    return entry;
}

static guint last_held(const struct logs *logs, int32_t node, guint end)
{
    guint entry = 0;
    for (end = MIN(end, logs->nodes[node].end); end > 0 && entry == 0;) {
        entry = logs_held(logs, node, --end).entry;
    }
    return entry;
}

/* The node has this zxid, but the record does not show how it came.  It then has what the leader had before it too.
 * With `is_exact` it has nothing else in between. */
static void reach(struct zab_reader *reader, int32_t node, int64_t zxid, bool is_exact)
{
    struct logs *logs = reader->logs;
    for (guint entry = entry_at(logs, node, zxid); entry != 0 && logs_put(logs, node, entry);) {
        guint column = logs_entry(logs, entry)->column;
        entry = transaction_of(reader, entry)->parent;
        while (is_exact && entry != 0 && --column > logs_entry(logs, entry)->column) {
            logs_remove(logs, node, column);
        }
    }
}

/* A server commits in order, so it must have every committed entry before `end`. */
static void commit_before(struct logs *logs, int32_t node, guint end, const char *action)
{
    guint first = G_MAXUINT, last = 0;
    for (struct log_node *log = &logs->nodes[node]; log->committed < end; log->committed++) {
        guint column = log->committed, entry = logs_held(logs, node, column).entry;
        if (entry != 0 && logs_entry(logs, entry)->is_committed) {
            logs_commit(logs, node, column);
        } else if (logs_pass(logs, node, column)) {
            first = MIN(first, column);
            last = column;
        }
    }
    if (first != G_MAXUINT) {
        logs_tell(logs, node, true,
                  logs_text(logs, "%s without the committed %s", action, logs_name_columns(logs, first, last)));
    }
}

/* ---- what a server says ---- */

static void take_proposed(struct zab_reader *reader, int32_t node, const struct observation *said)
{
    guint entry = entry_of(reader, said);
    if (entry != 0) {
        transaction_of(reader, entry)->parent = last_held(reader->logs, node, logs_entry(reader->logs, entry)->column);
        logs_put(reader->logs, node, entry);
    }
}

static void take_commit(struct logs *logs, int32_t node, guint entry)
{
    if (entry != 0) {
        guint column = logs_entry(logs, entry)->column;
        logs_put(logs, node, entry);
        logs_commit(logs, node, column);
        commit_before(logs, node, column + 1, "goes on");
    }
}

/* An elected leader commits its whole log. */
static void take_established(struct zab_reader *reader, int32_t node, int64_t zxid, const char *action)
{
    struct logs *logs = reader->logs;
    guint end = end_of(logs, zxid), from = logs->nodes[node].committed;
    for (guint column = from; column < end; column++) {
        logs_commit(logs, node, column);
    }
    commit_before(logs, node, end, action);
}

static void take_durable(struct zab_reader *reader, int32_t node, int64_t zxid)
{
    struct logs *logs = reader->logs;
    guint entry = entry_at(logs, node, zxid);
    if (reader->servers[node].sync_type != 0 && logs->record->run.level == RECORD_OPS) {
        reach(reader, node, zxid, false);
    } else if (entry != 0) {
        logs_put(logs, node, entry);
    }
    logs_secure_before(logs, node, end_of(logs, zxid));
}

static void take_recovered(struct zab_reader *reader, int32_t node, int64_t zxid)
{
    struct logs *logs = reader->logs;
    guint end = end_of(logs, zxid);
    const char *cause = logs->nodes[node].life == LOG_POWER_LOST ? "restarts after a power loss" : "restarts";
    logs_cut(logs, node, end);
    reach(reader, node, zxid, true);
    logs_secure_before(logs, node, end);
    logs_explain(logs, node, cause);
    reader->servers[node].sync_type = 0;
    logs_set_state(logs, node, MIN(reader->servers[node].saved, end), LOG_UP);
}

/* Proposals that had only arrived are dropped with the leader. */
static void take_looking(struct zab_reader *reader, int32_t node, int64_t last_zxid)
{
    struct logs *logs = reader->logs;
    guint kept = end_of(logs, last_zxid), end = logs->nodes[node].end;
    while (end > kept && (logs_held(logs, node, end - 1).marks & LOG_DURABLE) == 0) {
        end--;
    }
    logs_cut(logs, node, end);
    logs_explain(logs, node, "looks for a leader");
    reader->servers[node].sync_type = 0;
}

/* A truncation loads a tree too, and so does a server that starts again from an empty one. */
static void take_tree(struct zab_reader *reader, int32_t node, int64_t zxid)
{
    struct logs *logs = reader->logs;
    const struct server_notes *server = &reader->servers[node];
    guint end = end_of(logs, zxid);
    if (server->sync_type == PACKET_TRUNC) {
        logs_cut(logs, node, end);
        reach(reader, node, zxid, true);
        logs_explain(logs, node, "truncates its log");
        logs_set_state(logs, node, MIN(logs->nodes[node].snapshot, end), LOG_UP);
        return;
    }
    end = server->sync_type == PACKET_DIFF ? logs->nodes[server->leader].committed : end;
    logs_cut(logs, node, end);
    for (guint column = 0; column < end; column++) {
        guint entry = logs_held(logs, server->leader, column).entry;
        if (entry == 0) {
            logs_remove(logs, node, column);
        } else {
            logs_put(logs, node, entry);
        }
    }
    reach(reader, node, zxid, true);
    logs_set_state(logs, node, end_of(logs, zxid), LOG_UP);
    const char *action =
        server->sync_type == PACKET_DIFF ? "loads the leader's whole log" : "loads the leader's snapshot";
    if (!logs_explain(logs, node, action)) {
        logs_tell(logs, node, false, action);
    }
}

static void take_sync(struct zab_reader *reader, int32_t node, const struct observation *said)
{
    const GArray *nodes = reader->logs->record->nodes;
    reader->servers[node].sync_type = said->sync_received.method;
    for (guint i = 0; i < nodes->len; i++) {
        if (g_array_index(nodes, struct node_row, i).server == said->sync_received.leader) {
            reader->servers[node].leader = (int32_t)i;
        }
    }
}

static void take_observation(struct zab_reader *reader, int32_t node, const struct observation *said)
{
    struct logs *logs = reader->logs;
    switch ((int)said->type) {
    case OBSERVE_PROPOSED:
        take_proposed(reader, node, said);
        break;
    case OBSERVE_COMMITTED:
        take_commit(logs, node, entry_at(logs, node, said->committed.zxid));
        break;
    case OBSERVE_DELIVERED:
        take_commit(logs, node, entry_of(reader, said));
        break;
    case OBSERVE_SNAPSHOT_TAKEN:
        reader->servers[node].saved = logs->nodes[node].snapshot;
        take_durable(reader, node, said->snapshot_taken.zxid);
        break;
    case OBSERVE_LOGGED:
        take_durable(reader, node, said->logged.zxid);
        break;
    case OBSERVE_RECOVERED:
        take_recovered(reader, node, said->recovered.zxid);
        break;
    case OBSERVE_LOOKING:
        take_looking(reader, node, said->looking.own_zxid);
        break;
    case OBSERVE_SYNC_RECEIVED:
        take_sync(reader, node, said);
        break;
    case OBSERVE_SNAPSHOT_LOADED:
        take_tree(reader, node, said->snapshot_loaded.zxid);
        break;
    case OBSERVE_ESTABLISHED:
        take_established(reader, node, zxid_make((uint32_t)said->established.epoch, 0), "begins to lead");
        break;
    case OBSERVE_SERVES_ALONE:
        take_established(reader, node, said->serves_alone.zxid, "serves");
        break;
    case OBSERVE_FOLLOWING:
        reach(reader, node, said->following.zxid, false);
        commit_before(logs, node, end_of(logs, said->following.zxid), "begins to follow");
        reader->servers[node].sync_type = 0;
        break;
    default:
        break;
    }
    logs_explain(logs, node, "replaces an entry");
}

/* ---- proposals and answers ---- */

static bool is_proposal(const struct record *record, const struct message_row *message, int64_t *zxid)
{
    struct bytes octets = record_octets(record, message->octets);
    struct quorum_packet packet = {0};
    size_t consumed;
    bool is_packet = message->channel == CHANNEL_QUORUM && message->delivered_seq != 0 &&
                     packet_find(octets.data, bytes_size(octets), INT32_MAX, &packet, &consumed) == DECODE_COMPLETE;
    *zxid = packet.zxid;
    return is_packet &&
           (packet.type == PACKET_PROPOSAL || packet.type == PACKET_INFORM || packet.type == PACKET_INFORMANDACTIVATE);
}

static void take_message(struct logs *logs, const struct message_row *message)
{
    int64_t zxid;
    guint entry = is_proposal(logs->record, message, &zxid) ? entry_at(logs, message->from, zxid) : 0;
    if (entry != 0 && logs->nodes[message->to].has_log) {
        logs_put(logs, message->to, entry);
        logs_explain(logs, message->to, "replaces an entry");
    }
}

/* The answer to a read has a zxid too, but of another request. */
static void take_answer(struct zab_reader *reader, const struct operation_row *operation)
{
    struct logs *logs = reader->logs;
    const struct record *record = logs->record;
    guint column;
    if (!find_column(logs, operation->zxid, &column) || column >= logs->latest->len) {
        return;
    }
    for (guint entry = g_array_index(logs->latest, guint, column); entry != 0; entry = logs_entry(logs, entry)->rival) {
        if (logs_entry(logs, entry)->request == operation) {
            g_autofree char *name = record_word(record, WORD_OPERATION, operation->opcode);
            g_autofree char *path = record_copy(record, operation->path);
            g_autofree char *client =
                record_copy(record, g_array_index(record->nodes, struct node_row, operation->client).name);
            logs_entry(logs, entry)->text = logs_text(logs, "%s%s%s by %s%s", name, *path == '\0' ? "" : " ", path,
                                                      client, operation->outcome == OUTCOME_OK ? "" : ", which failed");
            logs_acknowledge(logs, entry);
        }
    }
}

static GArray *inputs_of(const struct record *record)
{
    GArray *inputs = g_array_new(FALSE, FALSE, sizeof(struct log_input));
    int64_t zxid;
    for (guint i = 0; i < record->observations->len; i++) {
        logs_add_input(inputs, record_observation_at(record, i)->seq, OBSERVATION, i);
    }
    for (guint i = 0; i < record->faults->len; i++) {
        logs_add_input(inputs, g_array_index(record->faults, struct fault_row, i).seq, FAULT, i);
    }
    for (guint i = 0; i < record->messages->len; i++) {
        const struct message_row *message = &g_array_index(record->messages, struct message_row, i);
        if (is_proposal(record, message, &zxid)) {
            logs_add_input(inputs, message->delivered_seq, MESSAGE, i);
        }
    }
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *operation = &g_array_index(record->operations, struct operation_row, i);
        if ((operation->outcome == OUTCOME_OK || operation->outcome == OUTCOME_FAILED) && operation->parent == 0) {
            logs_add_input(inputs, operation->returned_seq, OPERATION, i);
        }
    }
    logs_sort_inputs(inputs);
    return inputs;
}

static void take_input(struct zab_reader *reader, const struct log_input *input)
{
    struct logs *logs = reader->logs;
    const struct record *record = logs->record;
    if (input->table == OBSERVATION) {
        const struct observation_row *row = record_observation_at(record, input->row);
        logs->now_ns = row->time_ns;
        if (logs->nodes[row->node].has_log) {
            reader->row = row;
            take_observation(reader, row->node, &row->observation);
        }
    } else if (input->table == FAULT) {
        const struct fault_row *row = &g_array_index(record->faults, struct fault_row, input->row);
        logs->now_ns = row->time_ns;
        logs_take_fault(logs, row);
    } else if (input->table == MESSAGE) {
        const struct message_row *row = &g_array_index(record->messages, struct message_row, input->row);
        logs->now_ns = row->delivered_ns;
        take_message(logs, row);
    } else {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, input->row);
        logs->now_ns = row->returned_ns;
        take_answer(reader, row);
    }
}

void logs_read_zab(struct logs *logs)
{
    const struct record *record = logs->record;
    find_columns(logs);
    if (logs->zxids->len == 0) {
        return;
    }
    struct zab_reader reader = {logs, g_array_new(FALSE, TRUE, sizeof(struct transaction)),
                                g_new0(struct server_notes, record->nodes->len + 1), history_new(record), NULL};
    logs->term = "epoch";
    g_array_set_size(logs->changes, 0); /* an own protocol's nodes may have crashed without any entry */
    g_array_set_size(logs->events, 0);
    for (guint i = 0; i < record->nodes->len; i++) {
        logs->nodes[i].has_log = false;
    }
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_RECOVERED), ANY_NODE, ANY_TIME) {
        logs->nodes[row->node].has_log = true;
    }
    GArray *inputs = inputs_of(record);
    for (guint i = 0; i < inputs->len; i++) {
        take_input(&reader, &g_array_index(inputs, struct log_input, i));
    }
    g_array_free(inputs, TRUE);
    g_array_free(reader.transactions, TRUE);
    g_free(reader.servers);
    history_free(reader.history);
}
