#include "protocol/server/sessions/local_sessions.h"

#include "protocol/server/clients/client_port.h"
#include "protocol/server/server_state.h"

bool local_sessions_are_on(const struct server *server)
{
    return server->config.local_sessions && !server->config.standalone;
}

void local_sessions_open(struct server *server, struct connection *connection)
{
    session_tracker_add(&server->local, connection->session, connection->timeout_ms, server->now);
    server_observe(server,
                   (struct observation){OBSERVE_SESSION_LOCAL, .session_local = {.session = connection->session}});
    client_port_attach(server, connection, true);
}

bool local_sessions_touch(struct server *server, session_id_t session, int32_t timeout_ms)
{
    return session_tracker_touch(&server->local, session, timeout_ms, server->now);
}

/* ---- ephemeral znodes ---- */

static bool is_ephemeral_create(const struct request_body *body)
{
    bool is_create = body->opcode == OP_CREATE || body->opcode == OP_CREATE2;
    return is_create && (body->flags == MODE_EPHEMERAL || body->flags == MODE_EPHEMERAL_SEQUENTIAL);
}

static bool creates_ephemeral(const struct request *request)
{
    struct request_body body;
    struct jute_reader reader = jute_reader_of_bytes(request->body);
    if (request->opcode != OP_CREATE && request->opcode != OP_CREATE2 && request->opcode != OP_MULTI) {
        return false;
    }
    request_body_read(&reader, request->opcode, &body);
    if (reader.failed || request->opcode != OP_MULTI) {
        return !reader.failed && is_ephemeral_create(&body);
    }
    struct jute_reader walk = multi_walk(body.operations);
    struct request_body part;
    bool found = false;
    while (!found && multi_next_operation(&walk, &part)) {
        found = is_ephemeral_create(&part);
    }
    return found;
}

static struct request *upgrade(struct server *server, const struct tracked_session *local)
{
    uint8_t body[4];
    struct jute_writer writer = jute_writer_of(body, sizeof body);
    jute_write_int32(&writer, local->timeout_ms);
    struct request *create =
        request_create(server->arena, local->id, XID_CREATE_SESSION, OP_CREATE_SESSION, jute_written(&writer, 0));
    session_tracker_remove(&server->local, local->id);
    return create;
}

struct request *local_sessions_judge(struct server *server, struct request *request)
{
    const struct tracked_session *local = session_tracker_find(&server->local, request->session);
    if (local == NULL) {
        return NULL;
    }
    request->is_local = request->opcode == OP_CLOSE_SESSION;
    if (!creates_ephemeral(request)) {
        return NULL;
    }
    if (server->config.local_sessions_upgrading) {
        return upgrade(server, local);
    }
    request->error = ZEPHEMERALONLOCALSESSION;
    return NULL;
}

/* ---- whose it is, and its end ---- */

static bool is_from_here(const struct server *server, session_id_t session)
{
    return (uint64_t)session >> 56 == ((uint64_t)server->config.id & 0xff);
}

bool local_sessions_may_have(const struct server *server, session_id_t session)
{
    if (!local_sessions_are_on(server) || session_tracker_find(&server->sessions, session) != NULL) {
        return false;
    }
    return !is_from_here(server, session) || session_tracker_find(&server->local, session) != NULL;
}

bool local_sessions_end(struct server *server, session_id_t session)
{
    if (session_tracker_find(&server->local, session) == NULL) {
        return false;
    }
    session_tracker_remove(&server->local, session);
    struct connection *connection = client_port_find(server, session);
    if (connection != NULL) {
        server_close(server, connection);
    }
    return true;
}
