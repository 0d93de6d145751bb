#include "protocol/server/clients/authenticate.h"

#include "protocol/base/ensure.h"
#include "protocol/base/sha1.h"
#include "protocol/pipeline/access.h"
#include "protocol/pipeline/scheme.h"
#include "protocol/server/clients/remote_address.h"
#include "protocol/server/server_state.h"
#include "protocol/wire/frame.h"
#include "protocol/wire/sasl.h"

static void answer(struct server *server, const struct connection *connection, int32_t xid,
                   const struct reply_body *body, int32_t error)
{
    struct jute_writer writer = outputs_write(server->out);
    size_t mark = frame_begin(&writer);
    reply_header_write(&writer, (struct reply_header){xid, error, 0});
    if (error == ZOK) {
        reply_body_write(&writer, body);
    }
    frame_end(&writer, mark);
    outputs_send(server->out, connection->id, &writer);
}

/* False: the client has too many ids already. */
static bool add_id(struct server *server, struct connection *connection, struct zk_id id)
{
    if (identity_has(connection->identity, id)) {
        return true;
    }
    struct identity *larger = identity_with(server->arena, connection->identity, id);
    if (larger != NULL) {
        identity_release(server->arena, connection->identity);
        connection->identity = larger;
    }
    return larger != NULL;
}

static bool believe_digest(struct server *server, struct connection *connection, struct bytes user_and_password)
{
    size_t room = bytes_size(user_and_password) + 1 + SHA1_BASE64_LENGTH;
    uint8_t *octets = arena_alloc_raw(server->arena, room);
    struct jute_writer writer = jute_writer_of(octets, room);
    access_write_digest_id(&writer, user_and_password);
    ensure(!writer.failed);
    struct bytes id = jute_written(&writer, 0), super = bytes_of(server->config.super_digest);
    bool added = super.length == 0 || !bytes_equal(id, super) ||
                 add_id(server, connection, (struct zk_id){bytes_of("super"), bytes_of("")});
    added = added && add_id(server, connection, (struct zk_id){bytes_of("digest"), id});
    arena_free(server->arena, octets, room);
    return added;
}

static bool believe_address(struct server *server, struct connection *connection)
{
    char host[REMOTE_HOST_TEXT_MAX];
    struct text_builder text = text_of(host, sizeof host);
    remote_address_add_host(&text, &connection->from);
    return add_id(server, connection, (struct zk_id){bytes_of("ip"), bytes_of(host)});
}

/* ---- auth ---- */

static bool has_scheme(const struct connection *connection, uint32_t schemes)
{
    struct jute_reader walk = id_list_walk(identity_ids(connection->identity));
    struct zk_id id;
    while (id_list_next(&walk, &id)) {
        const struct scheme *scheme = scheme_find(id.scheme);
        if (scheme != NULL && (scheme->bit & schemes) != 0) {
            return true;
        }
    }
    return false;
}

void authenticate(struct server *server, struct connection *connection, int32_t xid, struct bytes body)
{
    struct request_body packet;
    struct jute_reader reader = jute_reader_of_bytes(body);
    request_body_read(&reader, OP_AUTH, &packet);
    if (reader.failed) {
        server_close(server, connection);
        return;
    }
    bool believed = false;
    if (bytes_equal(packet.path, bytes_of("digest"))) {
        believed = !bytes_is_null(packet.data) && believe_digest(server, connection, packet.data);
    } else if (bytes_equal(packet.path, bytes_of("ip"))) {
        believed = believe_address(server, connection);
    } else if (bytes_equal(packet.path, bytes_of("x509"))) {
        believed = has_scheme(connection, SCHEME_X509); /* it showed its certificate at the door */
    }
    answer(server, connection, xid, &(struct reply_body){.opcode = OP_AUTH}, believed ? ZOK : ZAUTHFAILED);
    if (!believed) {
        server_close(server, connection);
    }
}

void authenticate_at_door(struct server *server, struct connection *connection, struct bytes id)
{
    if (bytes_size(id) > 0) {
        struct jute_reader reader = jute_reader_of_bytes(id);
        struct bytes scheme = jute_read_bytes(&reader);
        if (!add_id(server, connection, (struct zk_id){scheme, jute_read_bytes(&reader)})) {
            server_close(server, connection);
        }
    }
}

/* ---- SASL ---- */

static bool believe_user(struct server *server, struct connection *connection, struct bytes user)
{
    const char *super = server->config.super_user;
    bool is_super = super != NULL && bytes_equal(user, bytes_of(super));
    return add_id(server, connection, (struct zk_id){bytes_of("sasl"), user}) &&
           (!is_super || add_id(server, connection, (struct zk_id){bytes_of("super"), bytes_of("")}));
}

/* With the error comes an empty token, as in Apache. */
static void refuse_sasl(struct server *server, struct connection *connection, int32_t xid)
{
    bool is_required = (server->config.required_schemes & SCHEME_SASL) != 0;
    struct jute_writer writer = outputs_write(server->out);
    size_t mark = frame_begin(&writer);
    reply_header_write(&writer,
                       (struct reply_header){xid, is_required ? ZSESSIONCLOSEDREQUIRESSASLAUTH : ZAUTHFAILED, 0});
    jute_write_bytes(&writer, bytes_null());
    frame_end(&writer, mark);
    outputs_send(server->out, connection->id, &writer);
    server_close(server, connection);
}

void authenticate_sasl(struct server *server, struct connection *connection, int32_t xid, struct bytes body)
{
    struct request_body packet;
    struct jute_reader reader = jute_reader_of_bytes(body);
    request_body_read(&reader, OP_SASL, &packet);
    if (reader.failed || bytes_is_null(packet.data)) {
        server_close(server, connection);
        return;
    }
    struct sasl_step step = {SASL_GOES_ON, bytes_null(), bytes_null()};
    if ((server->config.schemes & SCHEME_SASL) != 0) {
        step = sasl_step_read(packet.data);
    }
    if (step.progress == SASL_FAILED ||
        (step.progress == SASL_PROVED && !believe_user(server, connection, step.user))) {
        refuse_sasl(server, connection, xid);
        return;
    }
    answer(server, connection, xid, &(struct reply_body){.opcode = OP_SASL, .data = step.answer}, ZOK);
}

/* ---- those who did neither ---- */

bool authenticate_enough(struct server *server, struct connection *connection, int32_t xid)
{
    uint32_t required = server->config.required_schemes;
    bool is_enough = required == 0 || has_scheme(connection, required);
    if (!is_enough) {
        answer(server, connection, xid, NULL, ZSESSIONCLOSEDREQUIRESSASLAUTH);
        server_close(server, connection);
    }
    return is_enough;
}
