#include "sim/clients/operation.h"

#include <stdlib.h>
#include <string.h>

#include "protocol/base/ensure.h"
#include "protocol/client/caller.h"
#include "sim/record/acl_text.h"
#include "sim/record/queries.h"
#include "sim/record/record_reply.h"

#define BODY_OCTETS 8192  /* encoded on the stack; larger ones on the heap */
#define BODY_OVERHEAD 256 /* everything but path and data, at most */

/* A tag is the slot and the purpose, so that answers of an earlier process are recognised: they do not come. */
void operations_init(struct operations *self)
{
    memset(self, 0, sizeof *self);
    self->server = -1;
}

uint32_t operations_under_way(const struct operations *self)
{
    return (uint32_t)__builtin_popcountll(self->used);
}

static struct operation_row *operation_row_at(struct record *record, int64_t row)
{
    return &g_array_index(record->operations, struct operation_row, (guint)row);
}

/* ---- asking ---- */

static int32_t node_index_of(const struct world *world, server_id_t server)
{
    uint32_t node = server > 0 && server < 256 ? world->node_of_server[server] : NODE_NONE;
    return node == NODE_NONE ? -1 : (int32_t)node;
}

/* A field that was left out of an operation. */
static struct bytes given(struct bytes field)
{
    return field.data == NULL ? bytes_null() : field;
}

static void add_order(GString *text, const char *order, struct bytes servers)
{
    if (bytes_size(servers) > 0) {
        g_string_append_printf(text, "%s%s=", text->len == 0 ? "" : "\n", order);
        g_string_append_len(text, (const char *)servers.data, servers.length);
    }
}

/* What it asks for, where that is not data. */
static GString *text_of_request(const struct operation *operation)
{
    if (operation->opcode != OP_RECONFIG) {
        return operation->opcode == OP_SET_ACL ? acl_text(operation->acl) : NULL;
    }
    GString *text = g_string_new(NULL);
    add_order(text, "leaving", operation->leaving);
    add_order(text, "joining", operation->joining);
    add_order(text, "members", operation->members);
    return text;
}

static struct pool_text record_data(struct record *record, const struct operation *operation)
{
    GString *text = text_of_request(operation);
    if (text == NULL) {
        return record_text(record, given(operation->data));
    }
    struct pool_text recorded = record_text(record, (struct bytes){(const uint8_t *)text->str, (int32_t)text->len});
    g_string_free(text, TRUE);
    return recorded;
}

/* What it asks for, unless that is what everybody gets who does not ask. */
static void record_acl(struct record *record, const struct operation *operation)
{
    bool is_asked = operation->acl.encoded.data != NULL && !acl_list_equal(operation->acl, acl_list_open());
    GString *text = opcode_is_create(operation->opcode) && is_asked ? acl_text(operation->acl) : NULL;
    if (text != NULL) {
        struct acl_row row = {record->operations->len, record_string(record, text->str)};
        g_array_append_val(record->acls, row);
        g_string_free(text, TRUE);
    }
}

static void add_row(struct world *world, uint32_t client, const struct operation *operation, int64_t parent)
{
    struct record *record = world->record;
    struct operation_row row = {
        .client = (int32_t)client,
        .parent = (int32_t)parent,
        .opcode = operation->opcode,
        .server = -1,
        .outcome = OUTCOME_PENDING,
        .flags = operation->flags,
        .version = operation->version,
        .watch = operation->watch,
        .invoked_ns = (int64_t)world->now,
        .returned_ns = RECORD_NEVER,
        .invoked_seq = record_next_seq(record),
        .path = record_text(record, given(operation->path)),
        .data = record_data(record, operation),
        .result_path = {0, -1},
        .result_data = {0, -1},
        .children = {0, -1},
        .stat = -1,
    };
    g_array_append_val(record->operations, row);
    record_foresee(record->operations, sizeof row);
    record_acl(record, operation);
}

int64_t operation_record(struct world *world, uint32_t client, const struct operation *operation)
{
    if (world->record == NULL) {
        return -1;
    }
    int64_t row = world->record->operations->len;
    add_row(world, client, operation, 0);
    for (uint32_t i = 0; i < operation->part_count; i++) {
        add_row(world, client, &operation->parts[i], row + 1);
    }
    return row;
}

static void fill_body(const struct operation *operation, struct request_body *body)
{
    *body = (struct request_body){
        .opcode = operation->opcode,
        .version = operation->version,
        .flags = operation->flags,
        .watch = operation->watch,
        .path = given(operation->path),
        .data = given(operation->data),
    };
    if (opcode_is_create(operation->opcode) || operation->opcode == OP_SET_ACL) {
        body->acl = operation->acl.encoded.data == NULL ? acl_list_open() : operation->acl;
    }
    if (operation->opcode == OP_CREATE_TTL) {
        body->ttl_ms = operation->ttl_ms;
    } else if (operation->opcode == OP_RECONFIG) {
        body->reconfig.joining = given(operation->joining);
        body->reconfig.leaving = given(operation->leaving);
        body->reconfig.new_members = given(operation->members);
        body->reconfig.config_id = operation->version;
    }
}

static size_t octets_needed(const struct operation *operation)
{
    size_t octets = BODY_OVERHEAD + bytes_size(operation->path) + bytes_size(operation->data) +
                    bytes_size(operation->acl.encoded) + bytes_size(operation->joining) +
                    bytes_size(operation->leaving) + bytes_size(operation->members);
    for (uint32_t i = 0; i < operation->part_count; i++) {
        octets += octets_needed(&operation->parts[i]);
    }
    return octets;
}

static void encode(struct jute_writer *writer, const struct operation *operation)
{
    if (operation->opcode != OP_MULTI && operation->opcode != OP_MULTI_READ) {
        struct request_body body;
        fill_body(operation, &body);
        request_body_write(writer, &body);
        return;
    }
    for (uint32_t i = 0; i < operation->part_count; i++) {
        struct request_body part;
        fill_body(&operation->parts[i], &part);
        multi_write_operation(writer, &part);
    }
    multi_write_end(writer);
}

static void send_request(struct world *world, uint32_t client, const struct operation *operation, uint64_t tag)
{
    uint8_t on_stack[BODY_OCTETS];
    size_t needed = octets_needed(operation);
    uint8_t *octets = needed <= sizeof on_stack ? on_stack : g_malloc(needed);
    struct jute_writer writer = jute_writer_of(octets, needed);
    encode(&writer, operation);
    ensure(!writer.failed);
    world_request(world, client, tag, operation->opcode, jute_written(&writer, 0));
    if (octets != on_stack) {
        g_free(octets);
    }
}

/* The session that the client had last. */
static session_id_t session_of(const struct record *record, uint32_t client)
{
    const struct session_row *row = last_session(record, ANY_KIND, (int32_t)client, ANY_TIME);
    return row == NULL ? 0 : row->session;
}

/* By name, without what proves it. */
static void record_identity(struct world *world, uint32_t client, const struct operation *auth)
{
    const uint8_t *colon = memchr(auth->data.data, ':', bytes_size(auth->data));
    struct bytes name = {auth->data.data, colon == NULL ? 0 : (int32_t)(colon - auth->data.data)};
    struct identity_row row = {
        .client = (int32_t)client,
        .session = session_of(world->record, client),
        .scheme = record_text(world->record, auth->path),
        .name = record_text(world->record, name),
        .time_ns = (int64_t)world->now,
        .seq = record_next_seq(world->record),
    };
    g_array_append_val(world->record->identities, row);
}

/* A record of so many operations would fill hundreds of gigabytes. */
static int32_t row_of_slot(int64_t row)
{
    ensure(row <= INT32_MAX);
    return (int32_t)row;
}

static bool is_recorded(int32_t opcode)
{
    return opcode != OP_CREATE_SESSION && opcode != OP_AUTH;
}

bool operation_submit(struct world *world, uint32_t client, struct operations *self, const struct operation *operation,
                      uint64_t purpose)
{
    ensure(operation->part_count == 0 || operation->opcode == OP_MULTI || operation->opcode == OP_MULTI_READ);
    if (self->used == UINT64_MAX) {
        return false;
    }
    if (operation->opcode == OP_AUTH && world->record != NULL) {
        record_identity(world, client, operation);
    }
    unsigned index = (unsigned)__builtin_ctzll(~self->used);
    self->used |= UINT64_C(1) << index;
    self->slots[index] = (struct operation_slot){
        .tag = caller_tag(self->caller, index),
        .row = is_recorded(operation->opcode) ? row_of_slot(operation_record(world, client, operation)) : -1,
        .purpose = purpose,
        .opcode = operation->opcode,
    };
    send_request(world, client, operation, self->slots[index].tag);
    return true;
}

/* ---- what recipes ask for ---- */

struct operation operation_of_body(const struct request_body *body)
{
    return (struct operation){
        .opcode = body->opcode,
        .path = body->path,
        .data = body->data,
        .acl = body->acl,
        .flags = body->flags,
        .version = body->version,
        .watch = body->watch,
    };
}

static struct operation decode_submission(const struct output *submit, struct operation parts[OPERATION_PARTS_MAX])
{
    struct request_body body;
    struct jute_reader reader = jute_reader_of_bytes(submit->submit.body);
    request_body_read(&reader, submit->submit.opcode, &body);
    ensure(!reader.failed);
    struct operation operation = operation_of_body(&body);
    if (body.opcode == OP_MULTI) {
        struct request_body part;
        for (struct jute_reader walk = multi_walk(body.operations); multi_next_operation(&walk, &part);) {
            ensure(operation.part_count < OPERATION_PARTS_MAX);
            parts[operation.part_count++] = operation_of_body(&part);
        }
        operation.parts = parts;
    }
    return operation;
}

int64_t operation_record_submission(struct world *world, uint32_t client, const struct output *submit)
{
    struct operation parts[OPERATION_PARTS_MAX];
    if (submit->submit.opcode == OP_CREATE_SESSION) {
        return -1;
    }
    struct operation operation = decode_submission(submit, parts);
    return operation_record(world, client, &operation);
}

void operation_note(struct world *world, uint32_t client, struct operations *self, const struct output *submit)
{
    ensure(self->used != UINT64_MAX);
    unsigned index = (unsigned)__builtin_ctzll(~self->used);
    self->used |= UINT64_C(1) << index;
    self->slots[index] = (struct operation_slot){.tag = submit->submit.tag,
                                                 .row = row_of_slot(operation_record_submission(world, client, submit)),
                                                 .opcode = submit->submit.opcode};
}

/* ---- what is under way ---- */

static unsigned slot_of_tag(const struct operations *self, uint64_t tag)
{
    if (tag < OPERATIONS_MAX) {
        return (unsigned)tag; /* of operation_submit() */
    }
    for (uint64_t rest = self->used; rest != 0; rest &= rest - 1) {
        unsigned index = (unsigned)__builtin_ctzll(rest);
        if (self->slots[index].tag == tag) {
            return index;
        }
    }
    ensure(false && "an operation that was submitted");
    return 0;
}

void operation_record_sending(struct record *record, int64_t row, session_id_t session, int32_t xid)
{
    for (int64_t i = row; i < (int64_t)record->operations->len; i++) {
        struct operation_row *operation = operation_row_at(record, i);
        if (i > row && operation->parent != row + 1) {
            return;
        }
        operation->session = session;
        operation->xid = xid;
    }
}

void operation_sent(struct world *world, const struct operations *self, const struct output *output)
{
    int64_t row = self->slots[slot_of_tag(self, output->sent.tag)].row;
    if (row >= 0) {
        operation_record_sending(world->record, row, output->sent.session, output->sent.xid);
    }
}

/* ---- understanding the answer ---- */

static enum outcome outcome_of(const struct output *output)
{
    if (output->answer.error == ZOK) {
        return OUTCOME_OK;
    }
    if (output->answer.xid == 0) {
        return OUTCOME_NOT_SENT;
    }
    bool over = output->answer.error == ZSESSIONEXPIRED || output->answer.error == ZAUTHFAILED;
    bool lost = over || !zk_error_is_definite(output->answer.error);
    return lost ? OUTCOME_INDETERMINATE : OUTCOME_FAILED;
}

static void decode(const struct output *output, struct answer *answer)
{
    if (answer->outcome != OUTCOME_OK || bytes_is_null(output->answer.body)) {
        return;
    }
    struct jute_reader reader = jute_reader_of_bytes(output->answer.body);
    reply_body_read(&reader, output->answer.opcode, &answer->body);
    if (reader.failed) {
        /* A server answered with what is no such reply: whatever it did, the application cannot know. */
        memset(&answer->body, 0, sizeof answer->body);
        answer->outcome = OUTCOME_INDETERMINATE;
        answer->error = ZMARSHALLINGERROR;
        return;
    }
    if (output->answer.opcode == OP_MULTI && multi_first_error(answer->body.results) != ZOK) {
        answer->outcome = OUTCOME_FAILED;
        answer->error = multi_first_error(answer->body.results);
    }
}

/* ---- recording the answer ---- */

static void record_return(struct world *world, int64_t row, int32_t server, const struct output *output,
                          const struct answer *answer)
{
    struct operation_row *operation = operation_row_at(world->record, row);
    operation->xid = output->answer.xid;
    operation->session = output->answer.session;
    bool answered = answer->outcome == OUTCOME_OK || answer->outcome == OUTCOME_FAILED;
    operation->server = answered ? server : -1;
    operation->outcome = answer->outcome;
    operation->error = answer->error;
    operation->zxid = output->answer.zxid;
    operation->returned_ns = (int64_t)world->now;
    operation->returned_seq = record_next_seq(world->record);
}

static void record_part(struct record *record, int64_t row, const struct operation_row *whole,
                        const struct multi_result *result)
{
    struct operation_row *part = operation_row_at(record, row);
    int32_t opcode = part->opcode;
    int64_t parent = part->parent;
    part->xid = whole->xid;
    part->session = whole->session;
    part->server = whole->server;
    part->outcome = whole->outcome;
    part->error = whole->error;
    part->zxid = whole->zxid;
    part->returned_ns = whole->returned_ns;
    part->returned_seq = whole->returned_seq;
    ensure(opcode != OP_MULTI && parent != 0);
    if (result == NULL) {
        return;
    }
    part->error = result->error;
    if (whole->opcode == OP_MULTI_READ && result->error != ZOK) {
        part->outcome = OUTCOME_FAILED; /* alone */
    }
    if (result->error == ZOK &&
        result->body.opcode != OP_ERROR) { /* also in a multi that failed, where it is a mistake */
        record_reply(record, part, &result->body);
    }
}

static void record_parts(struct record *record, int64_t row, const struct answer *answer)
{
    bool has_results = answer->body.opcode == OP_MULTI || answer->body.opcode == OP_MULTI_READ;
    struct jute_reader walk = has_results ? multi_walk(answer->body.results) : jute_reader_of(NULL, 0);
    for (int64_t i = row + 1; i < (int64_t)record->operations->len; i++) {
        if (operation_row_at(record, i)->parent != row + 1) {
            return;
        }
        struct multi_result result;
        bool has_result = has_results && multi_next_result(&walk, &result);
        struct operation_row whole = *operation_row_at(record, row);
        record_part(record, i, &whole, has_result ? &result : NULL);
    }
}

void operation_understand(const struct output *output, struct answer *answer)
{
    memset(answer, 0, sizeof *answer);
    answer->opcode = output->answer.opcode;
    answer->outcome = outcome_of(output);
    answer->error = output->answer.error;
    answer->zxid = output->answer.zxid;
    decode(output, answer);
}

void operation_record_answer(struct world *world, int64_t row, int32_t server, const struct output *output,
                             const struct answer *answer)
{
    record_return(world, row, server, output, answer);
    if (answer->opcode == OP_MULTI || answer->opcode == OP_MULTI_READ) {
        record_parts(world->record, row, answer);
    } else if (answer->outcome == OUTCOME_OK && !bytes_is_null(output->answer.body)) {
        record_reply(world->record, operation_row_at(world->record, row), &answer->body);
    }
}

void operation_answer(struct world *world, uint32_t client, struct operations *self, const struct output *output,
                      struct answer *answer)
{
    unsigned index = slot_of_tag(self, output->answer.tag);
    ensure((self->used >> index & 1) != 0);
    struct operation_slot slot = self->slots[index];
    ensure(slot.opcode == output->answer.opcode);
    self->used &= ~(UINT64_C(1) << index);
    self->slots[index] = (struct operation_slot){0};
    operation_understand(output, answer);
    answer->purpose = slot.purpose;
    if (slot.row >= 0) {
        ensure(operation_row_at(world->record, slot.row)->client == (int32_t)client);
        operation_record_answer(world, slot.row, self->server, output, answer);
    }
}

/* ---- sessions and events ---- */

void session_record(struct world *world, uint32_t client, int32_t *server, const struct output *output)
{
    *server = session_state_is_connected(output->session.state) ? node_index_of(world, output->session.server) : -1;
    if (world->record == NULL) {
        return;
    }
    struct session_row row = {
        .client = (int32_t)client,
        .state = (int32_t)output->session.state,
        .session = output->session.session,
        .timeout_ms = output->session.timeout_ms,
        .server = *server,
        .time_ns = (int64_t)world->now,
        .seq = record_next_seq(world->record),
    };
    g_array_append_val(world->record->sessions, row);
}

void queued_call_record(struct world *world, uint32_t client, bool is_write, int64_t from_ns)
{
    if (world->record != NULL) {
        const struct observation call = {OBSERVE_CALL_QUEUED,
                                         .call_queued = {.is_write = is_write, .from_ns = from_ns}};
        record_observe(world->record, client, (int64_t)world->now, &call);
    }
}

void event_record(struct world *world, uint32_t client, const struct output *output, session_id_t session)
{
    if (world->record == NULL) {
        return;
    }
    struct event_row row = {
        .client = (int32_t)client,
        .type = output->event.event,
        .session = session,
        .zxid = output->event.zxid,
        .path = record_text(world->record, output->event.path),
        .time_ns = (int64_t)world->now,
        .seq = record_next_seq(world->record),
    };
    g_array_append_val(world->record->events, row);
}
