#include "sim/store/store_tables.h"

#include <string.h>

#include "protocol/node.h"
#include "protocol/observed_server.h"
#include "sim/record/record_names.h"
#include "sim/record/steps.h"
#include "sim/world/fault.h"

/* ---- nodes --------------------------------------------------------------------------------------------------- */

static GArray *node_rows(const struct record *record)
{
    return record->nodes;
}

static void bind_node(sqlite3_stmt *statement, int base, const struct record *record, guint index)
{
    const struct node_row *row = &g_array_index(record->nodes, struct node_row, index);
    struct row_binder binder = {statement, record, base};
    row_put_integer(&binder, row->id);
    row_put_integer(&binder, row->is_server);
    row_put_integer(&binder, row->is_observer);
    if (row->id_offset != 0) {
        row_put_integer(&binder, row->server + row->id_offset);
    } else {
        row_put_null_if(&binder, row->server, 0);
    }
    row_put_text(&binder, row->name);
}

static bool node_is_pending(const struct record *record, guint index)
{
    return g_array_index(record->nodes, struct node_row, index).may_be_renamed;
}

/* A file has the ids of servers, and a record their numbers: it counts them in the order of the nodes. */
static void number_server(const struct record *record, struct node_row *row)
{
    char end[24];
    size_t length = (size_t)g_snprintf(end, sizeof end, "-%" G_GINT64_FORMAT, row->server);
    struct bytes name = record_octets(record, row->name);
    if (row->server < 0 || bytes_size(name) < length ||
        memcmp(name.data + bytes_size(name) - length, end, length) != 0) {
        return;
    }
    int64_t number = 1;
    for (guint i = record->nodes->len; number == 1 && i-- > 0;) {
        const struct node_row *before = &g_array_index(record->nodes, struct node_row, i);
        number += before->is_server ? CLAMP(before->server, 0, INT32_MAX) : 0;
    }
    row->id_offset = row->server - number;
    row->server = number;
}

static int64_t number_of_server(const struct record *record, int64_t id)
{
    for (guint i = 0; id >= 0 && i < record->nodes->len; i++) {
        const struct node_row *node = &g_array_index(record->nodes, struct node_row, i);
        if (node->is_server && node->server + node->id_offset == id) {
            return node->server;
        }
    }
    return id;
}

static void read_node(struct row_reader *reader)
{
    struct node_row row = {0};
    row_take_id(reader, reader->record->nodes->len);
    row.id = (int32_t)reader->record->nodes->len;
    row.is_server = row_take_integer(reader) != 0;
    row.is_observer = row_take_integer(reader) != 0;
    row.server = row_take_or(reader, 0);
    row.name = row_take_text(reader);
    if (row.is_server) {
        number_server(reader->record, &row);
    }
    g_array_append_val(reader->record->nodes, row);
}

/* ---- stats --------------------------------------------------------------------------------------------------- */

static GArray *stat_rows(const struct record *record)
{
    return record->stats;
}

static void bind_stat(sqlite3_stmt *statement, int base, const struct record *record, guint index)
{
    const struct stat_row *row = record_stat_at(record, index);
    struct row_binder binder = {statement, record, base};
    row_put_integer(&binder, (int64_t)index + 1);
    row_put_integer(&binder, row->czxid);
    row_put_integer(&binder, row->mzxid);
    row_put_integer(&binder, row->ctime_ms);
    row_put_integer(&binder, row->mtime_ms);
    row_put_integer(&binder, row->version);
    row_put_integer(&binder, row->cversion);
    row_put_integer(&binder, row->aversion);
    row_put_integer(&binder, row->ephemeral_owner);
    row_put_integer(&binder, row->data_length);
    row_put_integer(&binder, row->num_children);
    row_put_integer(&binder, row->pzxid);
}

static void read_stat(struct row_reader *reader)
{
    struct stat_row row;
    row_take_id(reader, (int64_t)reader->record->stats->len + 1);
    row.czxid = row_take_integer(reader);
    row.mzxid = row_take_integer(reader);
    row.ctime_ms = row_take_integer(reader);
    row.mtime_ms = row_take_integer(reader);
    row.version = row_take_int32(reader);
    row.cversion = row_take_int32(reader);
    row.aversion = row_take_int32(reader);
    row.ephemeral_owner = row_take_integer(reader);
    row.data_length = row_take_int32(reader);
    row.num_children = row_take_int32(reader);
    row.pzxid = row_take_integer(reader);
    record_add_stat(reader->record, &row);
}

/* ---- operations ---------------------------------------------------------------------------------------------- */

static GArray *operation_rows(const struct record *record)
{
    return record->operations;
}

static bool operation_is_pending(const struct record *record, guint index)
{
    return g_array_index(record->operations, struct operation_row, index).outcome == OUTCOME_PENDING;
}

static void bind_operation(sqlite3_stmt *statement, int base, const struct record *record, guint index)
{
    const struct operation_row *row = &g_array_index(record->operations, struct operation_row, index);
    struct row_binder binder = {statement, record, base};
    row_put_integer(&binder, (int64_t)index + 1);
    row_put_integer(&binder, row->client);
    row_put_null_if(&binder, row->parent, 0);
    row_put_integer(&binder, row->opcode);
    row_put_integer(&binder, row->xid);
    row_put_null_if(&binder, row->session, 0);
    row_put_node(&binder, row->server);
    row_put_integer(&binder, (int64_t)row->outcome);
    row_put_integer(&binder, row->error);
    row_put_integer(&binder, row->flags);
    row_put_integer(&binder, row->version);
    row_put_integer(&binder, row->watch);
    row_put_integer(&binder, row->invoked_ns);
    row_put_time(&binder, row->returned_ns);
    row_put_integer(&binder, (int64_t)row->invoked_seq);
    row_put_integer(&binder, (int64_t)row->returned_seq);
    row_put_integer(&binder, row->zxid);
    row_put_text(&binder, row->path);
    row_put_text(&binder, row->data);
    row_put_text(&binder, row->result_path);
    row_put_text(&binder, row->result_data);
    row_put_text(&binder, row->children);
    row_put_null_if(&binder, row->stat < 0 ? 0 : row->stat + 1, 0);
}

static void read_operation(struct row_reader *reader)
{
    struct operation_row row;
    int64_t id = (int64_t)reader->record->operations->len + 1;
    row_take_id(reader, id);
    row.client = row_take_node(reader);
    int64_t parent = row_take_or(reader, 0);
    row.parent = (int32_t)parent;
    if (parent < 0 || parent >= id) {
        row_fail(reader, "a part of a multi stands before it");
    }
    row.opcode = row_take_int32(reader);
    row.xid = row_take_int32(reader);
    row.session = row_take_or(reader, 0);
    row.server = row_take_optional_node(reader);
    row.outcome = (enum outcome)row_take_enum(reader, outcome_name);
    row.error = row_take_int32(reader);
    row.flags = row_take_int32(reader);
    row.version = row_take_int32(reader);
    row.watch = row_take_integer(reader) != 0;
    row.invoked_ns = row_take_integer(reader);
    row.returned_ns = row_take_time(reader);
    row.invoked_seq = (uint64_t)row_take_integer(reader);
    row.returned_seq = (uint64_t)row_take_integer(reader);
    row.zxid = row_take_integer(reader);
    row.path = row_take_text(reader);
    row.data = row_take_text(reader);
    row.result_path = row_take_text(reader);
    row.result_data = row_take_text(reader);
    row.children = row_take_text(reader);
    int64_t stat = row_take_or(reader, 0) - 1;
    row.stat = (int32_t)stat;
    if (stat < -1 || stat >= reader->record->stats->len) {
        row_fail(reader, "there is no such stat");
    }
    g_array_append_val(reader->record->operations, row);
}

/* ---- ACLs ---------------------------------------------------------------------------------------------------- */

static GArray *acl_rows(const struct record *record)
{
    return record->acls;
}

static void bind_acl(sqlite3_stmt *statement, int base, const struct record *record, guint index)
{
    const struct acl_row *row = &g_array_index(record->acls, struct acl_row, index);
    struct row_binder binder = {statement, record, base};
    row_put_integer(&binder, (int64_t)index + 1);
    row_put_integer(&binder, row->operation);
    row_put_text(&binder, row->acl);
}

static void read_acl(struct row_reader *reader)
{
    const GArray *acls = reader->record->acls;
    int64_t before = acls->len == 0 ? 0 : g_array_index(acls, struct acl_row, acls->len - 1).operation;
    struct acl_row row;
    row_take_id(reader, (int64_t)acls->len + 1);
    row.operation = row_take_integer(reader);
    row.acl = row_take_text(reader);
    if (row.operation <= before || row.operation > reader->record->operations->len) {
        row_fail(reader, "there is no such operation, or another order");
    }
    g_array_append_val(reader->record->acls, row);
}

/* ---- session changes ----------------------------------------------------------------------------------------- */

static GArray *session_rows(const struct record *record)
{
    return record->sessions;
}

static void bind_session(sqlite3_stmt *statement, int base, const struct record *record, guint index)
{
    const struct session_row *row = &g_array_index(record->sessions, struct session_row, index);
    struct row_binder binder = {statement, record, base};
    row_put_integer(&binder, (int64_t)index + 1);
    row_put_integer(&binder, row->client);
    row_put_integer(&binder, row->state);
    row_put_null_if(&binder, row->session, 0);
    row_put_integer(&binder, row->timeout_ms);
    row_put_node(&binder, row->server);
    row_put_integer(&binder, row->time_ns);
    row_put_integer(&binder, (int64_t)row->seq);
}

static void read_session(struct row_reader *reader)
{
    struct session_row row;
    row_take_id(reader, (int64_t)reader->record->sessions->len + 1);
    row.client = row_take_node(reader);
    row.state = row_take_enum(reader, session_state_name);
    row.session = row_take_or(reader, 0);
    row.timeout_ms = row_take_int32(reader);
    row.server = row_take_optional_node(reader);
    row.time_ns = row_take_integer(reader);
    row.seq = (uint64_t)row_take_integer(reader);
    g_array_append_val(reader->record->sessions, row);
}

/* ---- identities ---------------------------------------------------------------------------------------------- */

static GArray *identity_rows(const struct record *record)
{
    return record->identities;
}

static void bind_identity(sqlite3_stmt *statement, int base, const struct record *record, guint index)
{
    const struct identity_row *row = &g_array_index(record->identities, struct identity_row, index);
    struct row_binder binder = {statement, record, base};
    row_put_integer(&binder, (int64_t)index + 1);
    row_put_integer(&binder, row->client);
    row_put_null_if(&binder, row->session, 0);
    row_put_text(&binder, row->scheme);
    row_put_text(&binder, row->name);
    row_put_integer(&binder, row->time_ns);
    row_put_integer(&binder, (int64_t)row->seq);
}

static void read_identity(struct row_reader *reader)
{
    struct identity_row row;
    row_take_id(reader, (int64_t)reader->record->identities->len + 1);
    row.client = row_take_node(reader);
    row.session = row_take_or(reader, 0);
    row.scheme = row_take_text(reader);
    row.name = row_take_text(reader);
    row.time_ns = row_take_integer(reader);
    row.seq = (uint64_t)row_take_integer(reader);
    g_array_append_val(reader->record->identities, row);
}

/* ---- watch events -------------------------------------------------------------------------------------------- */

static GArray *event_rows(const struct record *record)
{
    return record->events;
}

static void bind_event(sqlite3_stmt *statement, int base, const struct record *record, guint index)
{
    const struct event_row *row = &g_array_index(record->events, struct event_row, index);
    struct row_binder binder = {statement, record, base};
    row_put_integer(&binder, (int64_t)index + 1);
    row_put_integer(&binder, row->client);
    row_put_integer(&binder, row->type);
    row_put_null_if(&binder, row->session, 0);
    row_put_null_if(&binder, row->zxid, -1);
    row_put_text(&binder, row->path);
    row_put_integer(&binder, row->time_ns);
    row_put_integer(&binder, (int64_t)row->seq);
}

static void read_event(struct row_reader *reader)
{
    struct event_row row;
    row_take_id(reader, (int64_t)reader->record->events->len + 1);
    row.client = row_take_node(reader);
    row.type = row_take_int32(reader);
    row.session = row_take_or(reader, 0);
    row.zxid = row_take_or(reader, -1);
    row.path = row_take_text(reader);
    row.time_ns = row_take_integer(reader);
    row.seq = (uint64_t)row_take_integer(reader);
    g_array_append_val(reader->record->events, row);
}

/* ---- observations -------------------------------------------------------------------------------------------- */

static GArray *observation_rows(const struct record *record)
{
    return record->observations;
}

static void bind_observation(sqlite3_stmt *statement, int base, const struct record *record, guint index)
{
    const struct observation_row *row = &g_array_index(record->observations, struct observation_row, index);
    struct row_binder binder = {statement, record, base};
    row_put_integer(&binder, (int64_t)index + 1);
    row_put_integer(&binder, row->node);
    row_put_integer(&binder, (int64_t)row->observation.type);
    int of_server = observed_server_index(row->observation.type);
    for (int i = 0; i < (int)ARRAY_LENGTH(row->observation.value); i++) {
        int64_t value = row->observation.value[i];
        row_put_integer(&binder, i == of_server ? record_server_id(record, value) : value);
    }
    row_put_integer(&binder, row->time_ns);
    row_put_integer(&binder, (int64_t)row->seq);
}

/* One of ours, or one that the file has a name for. */
static int32_t take_observation(struct row_reader *reader)
{
    int32_t type = row_take_int32(reader);
    char *name = type < OBSERVE_PLUGIN_FIRST ? NULL : record_word(reader->record, WORD_OBSERVATION, type);
    if (name == NULL ? observation_values(type) == NULL : strcmp(name, "?") == 0) {
        row_fail(reader, "an enumerated number is unknown");
    }
    g_free(name);
    return type;
}

static void read_observation(struct row_reader *reader)
{
    struct observation_row row;
    row_take_id(reader, (int64_t)reader->record->observations->len + 1);
    row.node = row_take_node(reader);
    row.observation.type = (enum observation_type)take_observation(reader);
    for (size_t i = 0; i < ARRAY_LENGTH(row.observation.value); i++) {
        row.observation.value[i] = row_take_integer(reader);
    }
    int of_server = observed_server_index(row.observation.type);
    if (of_server >= 0) {
        row.observation.value[of_server] = number_of_server(reader->record, row.observation.value[of_server]);
    }
    row.time_ns = row_take_integer(reader);
    if (row.time_ns == RECORD_NEVER) { /* the checks would never get past it */
        row_fail(reader, "its time is too large");
    }
    int64_t seq = row_take_integer(reader);
    row.seq = (uint32_t)seq;
    if (row.seq != seq) {
        row_fail(reader, "its seq is out of range");
    }
    record_add_observation(reader->record, &row);
}

/* ---- messages ------------------------------------------------------------------------------------------------ */

static GArray *message_rows(const struct record *record)
{
    return record->messages;
}

static bool message_is_pending(const struct record *record, guint index)
{
    return g_array_index(record->messages, struct message_row, index).delivered_ns == RECORD_NEVER;
}

static void bind_message(sqlite3_stmt *statement, int base, const struct record *record, guint index)
{
    const struct message_row *row = &g_array_index(record->messages, struct message_row, index);
    struct row_binder binder = {statement, record, base};
    row_put_integer(&binder, (int64_t)index + 1);
    row_put_integer(&binder, row->from);
    row_put_integer(&binder, row->to);
    row_put_integer(&binder, row->channel);
    row_put_integer(&binder, row->connection);
    row_put_integer(&binder, row->sent_ns);
    row_put_time(&binder, row->delivered_ns);
    row_put_integer(&binder, (int64_t)row->seq);
    row_put_null_if(&binder, (int64_t)row->delivered_seq, 0);
    row_put_blob(&binder, row->octets);
    row_put_text(&binder, row->fields.length > 0 ? row->fields : (struct pool_text){0, -1});
    row_put_integer(&binder, row->is_lost);
    row_put_null_if(&binder, row->fault, 0);
}

/* The id of one of so many rows, or 0. */
static uint32_t take_reference(struct row_reader *reader, guint count)
{
    const int64_t id = row_take_or(reader, 0);
    if (id < 0 || id > count) {
        row_fail(reader, "it refers to a row that does not exist");
        return 0;
    }
    return (uint32_t)id;
}

static void read_message(struct row_reader *reader)
{
    struct message_row row;
    row_take_id(reader, (int64_t)reader->record->messages->len + 1);
    row.from = row_take_node(reader);
    row.to = row_take_node(reader);
    row.channel = row_take_enum(reader, channel_name);
    row.connection = row_take_integer(reader);
    row.sent_ns = row_take_integer(reader);
    row.delivered_ns = row_take_time(reader);
    row.seq = (uint64_t)row_take_integer(reader);
    row.delivered_seq = (uint64_t)row_take_or(reader, 0);
    row.octets = row_take_text(reader);
    row.fields = row_take_json(reader);
    row.is_lost = row_take_integer(reader) != 0;
    row.fault = take_reference(reader, reader->record->faults->len);
    g_array_append_val(reader->record->messages, row);
}

/* ---- steps ---- */

static GArray *step_rows(const struct record *record)
{
    return record->steps;
}

static void bind_step(sqlite3_stmt *statement, int base, const struct record *record, guint index)
{
    const struct step_row *row = record_step_at(record, index);
    struct row_binder binder = {statement, record, base};
    row_put_integer(&binder, (int64_t)index + 1);
    row_put_integer(&binder, row->node);
    row_put_integer(&binder, row->input);
    row_put_text(&binder, row->name);
    row_put_integer(&binder, row->time_ns);
    row_put_integer(&binder, (int64_t)row->after_seq);
    row_put_integer(&binder, (int64_t)row->last_seq);
    row_put_null_if(&binder, row->cause, 0);
    row_put_null_if(&binder, row->message, 0);
    row_put_null_if(&binder, row->fault, 0);
}

/* A cause comes before its step, so each walk backwards ends. */
static void read_step(struct row_reader *reader)
{
    const struct record *record = reader->record;
    struct step_row row;
    row_take_id(reader, (int64_t)record->steps->len + 1);
    row.node = row_take_node(reader);
    row.input = (enum step_input)row_take_enum(reader, step_input_name);
    row.name = row_take_text(reader);
    row.time_ns = row_take_integer(reader);
    row.after_seq = (uint64_t)row_take_integer(reader);
    row.last_seq = (uint64_t)row_take_integer(reader);
    row.cause = take_reference(reader, record->steps->len);
    row.message = take_reference(reader, record->messages->len);
    row.fault = take_reference(reader, record->faults->len);
    g_array_append_val(record->steps, row);
}

/* ---- variables ---- */

static GArray *variable_rows(const struct record *record)
{
    return record->variables;
}

static void bind_variable(sqlite3_stmt *statement, int base, const struct record *record, guint index)
{
    const struct variable_row *row = &g_array_index(record->variables, struct variable_row, index);
    struct row_binder binder = {statement, record, base};
    row_put_integer(&binder, (int64_t)index + 1);
    row_put_integer(&binder, row->node);
    row_put_integer(&binder, row->time_ns);
    row_put_integer(&binder, (int64_t)row->seq);
    row_put_text(&binder, row->name);
    row_put_text(&binder, row->value);
}

static void read_variable(struct row_reader *reader)
{
    struct variable_row row;
    row_take_id(reader, (int64_t)reader->record->variables->len + 1);
    row.node = row_take_node(reader);
    row.time_ns = row_take_integer(reader);
    row.seq = (uint64_t)row_take_integer(reader);
    row.name = row_take_text(reader);
    row.value = row_take_json(reader);
    if (row.name.length <= 0 || !row_is_readable(record_octets(reader->record, row.name))) {
        row_fail(reader, "a name is missing, or is not text");
    }
    g_array_append_val(reader->record->variables, row);
}

/* ---- disk operations ----------------------------------------------------------------------------------------- */

static GArray *disk_rows(const struct record *record)
{
    return record->disks;
}

static void bind_disk(sqlite3_stmt *statement, int base, const struct record *record, guint index)
{
    const struct disk_row *row = &g_array_index(record->disks, struct disk_row, index);
    struct row_binder binder = {statement, record, base};
    row_put_integer(&binder, (int64_t)index + 1);
    row_put_integer(&binder, row->node);
    row_put_integer(&binder, row->operation);
    row_put_integer(&binder, row->file_kind);
    row_put_integer(&binder, row->file_zxid);
    row_put_integer(&binder, row->octets);
    row_put_integer(&binder, row->result);
    row_put_integer(&binder, row->started_ns);
    row_put_time(&binder, row->finished_ns);
    row_put_integer(&binder, (int64_t)row->seq);
}

static void read_disk(struct row_reader *reader)
{
    struct disk_row row;
    row_take_id(reader, (int64_t)reader->record->disks->len + 1);
    row.node = row_take_node(reader);
    row.operation = row_take_enum(reader, disk_operation_name);
    row.file_kind = row_take_enum(reader, file_kind_name);
    row.file_zxid = row_take_integer(reader);
    row.octets = row_take_integer(reader);
    row.result = row_take_enum(reader, disk_result_name);
    row.started_ns = row_take_integer(reader);
    row.finished_ns = row_take_time(reader);
    row.seq = (uint64_t)row_take_integer(reader);
    g_array_append_val(reader->record->disks, row);
}

/* ---- inherited znodes ---------------------------------------------------------------------------------------- */

static GArray *inherited_rows(const struct record *record)
{
    return record->inherited;
}

static void bind_inherited(sqlite3_stmt *statement, int base, const struct record *record, guint index)
{
    const struct inherited_row *row = &g_array_index(record->inherited, struct inherited_row, index);
    struct row_binder binder = {statement, record, base};
    row_put_integer(&binder, (int64_t)index + 1);
    row_put_text(&binder, row->path);
    row_put_text(&binder, row->data);
    row_put_integer(&binder, row->czxid);
    row_put_integer(&binder, row->mzxid);
    row_put_integer(&binder, row->ctime_ms);
    row_put_integer(&binder, row->mtime_ms);
    row_put_integer(&binder, row->pzxid);
    row_put_integer(&binder, row->version);
    row_put_integer(&binder, row->aversion);
    row_put_integer(&binder, row->creates);
    row_put_integer(&binder, row->ephemeral_owner);
}

static void read_inherited(struct row_reader *reader)
{
    struct inherited_row row;
    row_take_id(reader, (int64_t)reader->record->inherited->len + 1);
    row.path = row_take_text(reader);
    row.data = row_take_text(reader);
    row.czxid = row_take_integer(reader);
    row.mzxid = row_take_integer(reader);
    row.ctime_ms = row_take_integer(reader);
    row.mtime_ms = row_take_integer(reader);
    row.pzxid = row_take_integer(reader);
    row.version = row_take_int32(reader);
    row.aversion = row_take_int32(reader);
    row.creates = row_take_int32(reader);
    row.ephemeral_owner = row_take_integer(reader);
    if (row.path.length <= 0) {
        row_fail(reader, "a path is missing");
    }
    g_array_append_val(reader->record->inherited, row);
}

/* ---- faults -------------------------------------------------------------------------------------------------- */

static GArray *fault_rows(const struct record *record)
{
    return record->faults;
}

static void bind_fault(sqlite3_stmt *statement, int base, const struct record *record, guint index)
{
    const struct fault_row *row = &g_array_index(record->faults, struct fault_row, index);
    struct row_binder binder = {statement, record, base};
    row_put_integer(&binder, (int64_t)index + 1);
    row_put_integer(&binder, row->time_ns);
    row_put_integer(&binder, (int64_t)row->seq);
    row_put_integer(&binder, row->kind);
    row_put_node(&binder, row->node);
    row_put_node(&binder, row->peer);
    row_put_text(&binder, row->detail);
    row_put_integer(&binder, row->origin);
    row_put_nodes(&binder, row->a);
    row_put_nodes(&binder, row->b);
    row_put_integer(&binder, row->value);
    row_put_integer(&binder, row->is_end);
    row_put_null_if(&binder, row->lasts_ns, 0);
    row_put_unless_empty(&binder, row->setting);
    row_put_unless_empty(&binder, row->argument);
}

static void read_fault(struct row_reader *reader)
{
    struct fault_row row;
    row_take_id(reader, (int64_t)reader->record->faults->len + 1);
    row.time_ns = row_take_integer(reader);
    row.seq = (uint64_t)row_take_integer(reader);
    row.kind = row_take_int32(reader);
    if (row.kind < 0 || row.kind >= FAULT_KIND_COUNT) {
        row_fail(reader, "there is no such fault");
    }
    row.node = row_take_optional_node(reader);
    row.peer = row_take_optional_node(reader);
    row.detail = row_take_text(reader);
    row.origin = (enum fault_origin)row_take_enum(reader, fault_origin_name);
    row.a = row_take_nodes(reader);
    row.b = row_take_nodes(reader);
    row.value = row_take_integer(reader);
    row.is_end = row_take_integer(reader) != 0;
    row.lasts_ns = row_take_or(reader, 0);
    row.setting = row_take_text(reader);
    row.argument = row_take_text(reader);
    g_array_append_val(reader->record->faults, row);
}

/* ---- verdicts ------------------------------------------------------------------------------------------------ */

static GArray *verdict_rows(const struct record *record)
{
    return record->verdicts;
}

static void bind_verdict_of(const GArray *rows, struct row_binder binder, guint index)
{
    const struct verdict_row *row = &g_array_index(rows, struct verdict_row, index);
    row_put_integer(&binder, (int64_t)index + 1);
    row_put_text(&binder, row->guarantee);
    row_put_integer(&binder, (int64_t)row->verdict);
    row_put_integer(&binder, row->checked);
    row_put_text(&binder, row->explanation);
}

static struct verdict_row read_verdict_into(GArray *rows, struct row_reader *reader)
{
    struct verdict_row row = {0};
    row_take_id(reader, (int64_t)rows->len + 1);
    row.guarantee = row_take_text(reader);
    row.verdict = (enum verdict)row_take_enum(reader, record_verdict_name);
    row.checked = row_take_integer(reader);
    row.explanation = row_take_text(reader);
    g_array_append_val(rows, row);
    return row;
}

static void bind_verdict(sqlite3_stmt *statement, int base, const struct record *record, guint index)
{
    bind_verdict_of(record->verdicts, (struct row_binder){statement, record, base}, index);
}

static void read_verdict(struct row_reader *reader)
{
    read_verdict_into(reader->record->verdicts, reader);
}

static GArray *rule_rows(const struct record *record)
{
    return record->rules;
}

static void bind_rule(sqlite3_stmt *statement, int base, const struct record *record, guint index)
{
    bind_verdict_of(record->rules, (struct row_binder){statement, record, base}, index);
}

/* Nothing else in a history says how often the invariant was called. */
static void read_rule(struct row_reader *reader)
{
    struct verdict_row row = read_verdict_into(reader->record->rules, reader);
    g_autofree char *name = record_copy(reader->record, row.guarantee);
    if (strcmp(name, RECORD_INVARIANT) == 0) {
        reader->record->run.invariant_checks = CLAMP(row.checked, 0, INT64_MAX / 2);
    }
}

static GArray *sometimes_rows(const struct record *record)
{
    return record->sometimes;
}

static void bind_sometimes(sqlite3_stmt *statement, int base, const struct record *record, guint index)
{
    const struct sometimes_row *row = &g_array_index(record->sometimes, struct sometimes_row, index);
    struct row_binder binder = {statement, record, base};
    row_put_integer(&binder, (int64_t)index + 1);
    row_put_text(&binder, row->line);
    row_put_integer(&binder, row->seen);
}

static void read_sometimes(struct row_reader *reader)
{
    struct sometimes_row row;
    row_take_id(reader, (int64_t)reader->record->sometimes->len + 1);
    row.line = row_take_text(reader);
    row.seen = row_take_integer(reader);
    g_array_append_val(reader->record->sometimes, row);
}

/* ---- warnings ------------------------------------------------------------------------------------------------ */

static GArray *warning_rows(const struct record *record)
{
    return record->warnings;
}

static void bind_warning(sqlite3_stmt *statement, int base, const struct record *record, guint index)
{
    struct row_binder binder = {statement, record, base};
    row_put_integer(&binder, (int64_t)index + 1);
    row_put_text(&binder, record_warning_at(record, index)->text);
    row_put_integer(&binder, record_warning_at(record, index)->kind);
    row_put_null_if(&binder, record_warning_at(record, index)->line, 0);
}

static void read_warning(struct row_reader *reader)
{
    struct warning_row row = {0};
    row_take_id(reader, (int64_t)reader->record->warnings->len + 1);
    row.text = row_take_text(reader);
    row.kind = (enum warning_kind)row_take_enum(reader, warning_kind_name);
    row.line = (uint32_t)row_take_or(reader, 0);
    g_array_append_val(reader->record->warnings, row);
}

/* ---- all of them; those that are referred to first ------------------------------------------------------------ */

#define MESSAGE_COLUMNS_OF_SCHEMA_3                                                                                    \
    "id, sender, receiver, channel, connection, sent_ns, delivered_ns, seq, delivered_seq, octets"

const char *const store_message_columns_of_schema_3 = MESSAGE_COLUMNS_OF_SCHEMA_3 ", NULL, 0, NULL";
const char *const store_message_columns_of_schema_6 = MESSAGE_COLUMNS_OF_SCHEMA_3 ", fields, 0, NULL";

#define FAULT_COLUMNS_OF_SCHEMA_4 "id, time_ns, seq, kind, node, peer, detail"

const char *const store_fault_columns_of_schema_4 = FAULT_COLUMNS_OF_SCHEMA_4 ", 0, '[]', '[]', 0, 0, NULL, NULL, NULL";

const struct store_table store_tables[STORE_TABLE_COUNT] = {
    {"nodes", "id, is_server, is_observer, server, name", 5, 0, node_rows, bind_node, read_node, node_is_pending},
    {"stats",
     "id, czxid, mzxid, ctime_ms, mtime_ms, version, cversion, aversion, ephemeral_owner, data_length, num_children, "
     "pzxid",
     12, 1, stat_rows, bind_stat, read_stat, NULL},
    {"inherited_znodes",
     "id, path, data, czxid, mzxid, ctime_ms, mtime_ms, pzxid, version, aversion, creates, ephemeral_owner", 12, 1,
     inherited_rows, bind_inherited, read_inherited, NULL},
    {"operations",
     "id, client, parent, opcode, xid, session, server, outcome, error, flags, version, watch, invoked_ns, "
     "returned_ns, invoked_seq, returned_seq, zxid, path, data, result_path, result_data, children, stat",
     23, 1, operation_rows, bind_operation, read_operation, operation_is_pending},
    {"acls", "id, operation, acl", 3, 1, acl_rows, bind_acl, read_acl, NULL},
    {"session_changes", "id, client, state, session, timeout_ms, server, time_ns, seq", 8, 1, session_rows,
     bind_session, read_session, NULL},
    {"identities", "id, client, session, scheme, name, time_ns, seq", 7, 1, identity_rows, bind_identity, read_identity,
     NULL},
    {"watch_events", "id, client, type, session, zxid, path, time_ns, seq", 8, 1, event_rows, bind_event, read_event,
     NULL},
    {"observations", "id, node, type, value0, value1, value2, value3, value4, value5, time_ns, seq", 11, 1,
     observation_rows, bind_observation, read_observation, NULL},
    {"faults",
     FAULT_COLUMNS_OF_SCHEMA_4 ", origin, targets, other_targets, drawn_value, is_end, lasts_ns, setting, argument", 15,
     1, fault_rows, bind_fault, read_fault, NULL},
    {"messages", MESSAGE_COLUMNS_OF_SCHEMA_3 ", fields, is_lost, fault", 13, 1, message_rows, bind_message,
     read_message, message_is_pending},
    {"variables", "id, node, time_ns, seq, name, value", 6, 1, variable_rows, bind_variable, read_variable, NULL},
    {"disk_operations", "id, node, operation, file_kind, file_zxid, octets, result, started_ns, finished_ns, seq", 10,
     1, disk_rows, bind_disk, read_disk, NULL},
    {"steps", "id, node, input, name, time_ns, after_seq, last_seq, cause, message, fault", 10, 1, step_rows, bind_step,
     read_step, NULL},
    {"verdicts", "id, guarantee, verdict, checked, explanation", 5, 1, verdict_rows, bind_verdict, read_verdict, NULL},
    {"rules", "id, rule, verdict, checked, explanation", 5, 1, rule_rows, bind_rule, read_rule, NULL},
    {"sometimes", "id, line, seen", 3, 1, sometimes_rows, bind_sometimes, read_sometimes, NULL},
    {"warnings", "id, text, kind, line", 4, 1, warning_rows, bind_warning, read_warning, NULL},
};

/* ---- the run ------------------------------------------------------------------------------------------------- */

#define RUN_COLUMNS_OF_SCHEMA_3                                                                                        \
    "id, scenario, scenario_text, version, flaws, seed, digest, events, simulated_ns, quiet_from_ns, "                 \
    "available_within_ns, inherited_zxid, livelock_node, livelock_from_ns, level, finished"

const char *const store_run_columns = RUN_COLUMNS_OF_SCHEMA_3 ", simulation, command, has_real_data";

/* A live run has no digest, and one from a data directory has inherited something. */
const char *const store_run_columns_of_schema_3 = RUN_COLUMNS_OF_SCHEMA_3
    ", 0, NULL, digest = '0000000000000000' OR inherited_zxid <> 0 OR EXISTS (SELECT 1 FROM inherited_znodes)";

void store_bind_run(sqlite3_stmt *statement, const struct record *record)
{
    const struct run_info *run = &record->run;
    struct row_binder binder = {statement, record, 0};
    row_put_integer(&binder, 1);
    row_put_text(&binder, run->scenario);
    row_put_text(&binder, run->scenario_text);
    row_put_text(&binder, run->version);
    row_put_text(&binder, run->flaws);
    row_put_integer(&binder, (int64_t)run->seed);
    char digest[17];
    g_snprintf(digest, sizeof digest, "%016" G_GINT64_MODIFIER "x", run->digest);
    sqlite3_bind_text(statement, ++binder.column, digest, -1, SQLITE_TRANSIENT);
    row_put_integer(&binder, (int64_t)run->events);
    row_put_integer(&binder, run->simulated_ns);
    row_put_time(&binder, run->quiet_from_ns);
    row_put_integer(&binder, run->available_within_ns);
    row_put_integer(&binder, run->inherited_zxid);
    row_put_node(&binder, run->livelock_node);
    row_put_integer(&binder, run->livelock_from_ns);
    row_put_integer(&binder, (int64_t)run->level);
    row_put_integer(&binder, run->finished);
    row_put_integer(&binder, run->simulation);
    row_put_text(&binder, run->command);
    row_put_integer(&binder, run->has_real_data);
}

void store_read_run(struct row_reader *reader)
{
    struct run_info *run = &reader->record->run;
    row_take_id(reader, 1);
    run->scenario = row_take_text(reader);
    run->scenario_text = row_take_text(reader);
    run->version = row_take_text(reader);
    run->flaws = row_take_text(reader);
    run->seed = (uint64_t)row_take_integer(reader);
    const char *digest = (const char *)sqlite3_column_text(reader->statement, reader->column++);
    run->digest = digest == NULL ? 0 : g_ascii_strtoull(digest, NULL, 16);
    run->events = (uint64_t)row_take_integer(reader);
    run->simulated_ns = row_take_integer(reader);
    run->quiet_from_ns = row_take_time(reader);
    run->available_within_ns = row_take_integer(reader);
    run->inherited_zxid = row_take_integer(reader);
    run->livelock_node = row_take_optional_node(reader);
    run->livelock_from_ns = row_take_integer(reader);
    run->level = (enum record_level)row_take_enum(reader, record_level_name);
    run->finished = row_take_integer(reader) != 0;
    run->simulation = (uint32_t)row_take_int32(reader);
    run->command = row_take_text(reader);
    run->has_real_data = row_take_integer(reader) != 0;
}
