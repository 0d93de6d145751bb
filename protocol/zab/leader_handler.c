/* The leader's side of one learner: LearnerHandler.java's conversation. */
#include "protocol/base/ensure.h"
#include "protocol/server/clients/remote_address.h"
#include "protocol/server/server_state.h"
#include "protocol/wire/packet.h"
#include "protocol/zab/leader.h"
#include "protocol/zab/relay.h"
#include "protocol/zab/snap_stream.h"

static void read_within(struct server *server, struct handler *handler, uint32_t ticks)
{
    handler->read_until = server->now + server_ticks_ns(server, ticks);
}

void leader_accept(struct server *server, struct connection *connection)
{
    struct handler *handler = arena_alloc(server->arena, sizeof *handler);
    handler->connection = connection;
    handler->learner = SERVER_NONE;
    handler->ack_until = INSTANT_NEVER;
    connection->handler = handler;
    read_within(server, handler, server->config.init_limit_ticks);
    TAILQ_INSERT_TAIL(&server->leader.handlers, handler, in_leader);
}

static void leave_sync_queue(struct leader *leader, struct handler *handler)
{
    struct handler *waiting;
    STAILQ_FOREACH(waiting, &leader->to_sync, in_sync)
    {
        if (waiting == handler) {
            STAILQ_REMOVE(&leader->to_sync, handler, handler, in_sync);
            return;
        }
    }
}

void leader_lose(struct server *server, struct connection *connection)
{
    struct handler *handler = connection->handler;
    if (handler == NULL) {
        return;
    }
    connection->handler = NULL;
    leave_sync_queue(&server->leader, handler);
    snap_stream_give_up(server, handler);
    TAILQ_REMOVE(&server->leader.handlers, handler, in_leader);
    session_tracker_orphan(&server->sessions, OWNER_LEARNER(connection->id));
    arena_free(server->arena, handler, sizeof *handler);
}

static void close_handler(struct server *server, struct handler *handler)
{
    struct connection *connection = handler->connection;
    leader_lose(server, connection);
    server_close(server, connection);
}

void leader_drop_handler(struct server *server, struct handler *handler, enum drop_reason reason)
{
    server_observe(server, (struct observation){OBSERVE_LEARNER_DROPPED,
                                                .learner_dropped = {.learner = handler->learner, .reason = reason}});
    close_handler(server, handler);
}

void leader_handler_expired(struct server *server, conn_id conn, enum drop_reason reason)
{
    struct connection *connection = connections_find(&server->connections, conn);
    if (connection != NULL && connection->handler != NULL) {
        leader_drop_handler(server, connection->handler, reason);
    }
}

/* ---- sending ---- */

void leader_send_packet(struct server *server, struct handler *handler, int32_t type, zxid_t zxid)
{
    struct jute_writer writer = outputs_write(server->out);
    struct quorum_packet packet = {type, zxid, bytes_null(), id_list_null()};
    packet_write(&writer, &packet);
    handler_send(server, handler, &writer);
}

/* One at a time has syncLimit for its way to the learner's disk and back, from the moment it was sent: a learner whose disk is too slow
 * is given up although it acknowledges all the time (LearnerHandler.SyncLimitCheck). */
static void time_proposal(const struct server *server, struct handler *handler, zxid_t zxid)
{
    if (handler->unacked == 0) {
        handler->unacked = zxid;
        handler->ack_until = server->now + server_ticks_ns(server, server->config.sync_limit_ticks);
    } else {
        handler->last_sent = zxid;
        handler->last_sent_at = server->now;
    }
}

static void time_acknowledgement(const struct server *server, struct handler *handler, zxid_t zxid)
{
    if (zxid == handler->unacked) {
        duration_ns limit = server_ticks_ns(server, server->config.sync_limit_ticks);
        handler->unacked = handler->last_sent;
        handler->ack_until = handler->last_sent == 0 ? INSTANT_NEVER : handler->last_sent_at + limit;
        handler->last_sent = 0;
    } else if (zxid == handler->last_sent) {
        handler->last_sent = 0;
    }
}

void leader_send_proposal(struct server *server, struct handler *handler, const struct proposal *proposal)
{
    struct jute_writer writer = outputs_write(server->out);
    struct quorum_packet packet = {PACKET_PROPOSAL, proposal->header.zxid, proposal_octets(proposal), id_list_null()};
    packet_write(&writer, &packet);
    handler_send(server, handler, &writer);
    if (handler->state == HANDLER_BROADCAST) {
        time_proposal(server, handler, proposal->header.zxid);
    }
}

void leader_send_leaderinfo(struct server *server, struct handler *handler)
{
    struct jute_writer writer = outputs_write(server->out);
    size_t mark = packet_begin(&writer, PACKET_LEADERINFO, zxid_make(server->leader.epoch, 0));
    jute_write_int32(&writer, LEARNER_PROTOCOL_VERSION);
    packet_end(&writer, mark, id_list_null());
    handler_send(server, handler, &writer);
    handler->state = HANDLER_ACKEPOCH;
}

void leader_send_uptodate(struct server *server, struct handler *handler)
{
    handler->state = HANDLER_BROADCAST;
    leader_send_packet(server, handler, PACKET_UPTODATE, -1);
    server_release(server, handler->connection);
}

/* ---- receiving ---- */

/* What a learner said before it came back no longer holds: it may be told to forget what it acknowledged on the older connection.
 * Apache goes on reading that connection until it breaks, see leader_sync.c.  Two machines with one id both stay,
 * and count as one. */
static void drop_older_handlers(struct server *server, const struct handler *newest)
{
    struct handler *handler = TAILQ_FIRST(&server->leader.handlers);
    while (handler != NULL && !server_flaw(server, FLAW_TRUNCATE_UNAPPLIED)) {
        struct handler *next = TAILQ_NEXT(handler, in_leader);
        if (handler != newest && handler->learner == newest->learner &&
            remote_address_same_host(&handler->connection->from, &newest->connection->from)) {
            close_handler(server, handler);
        }
        handler = next;
    }
}

static void receive_info(struct server *server, struct handler *handler, const struct quorum_packet *packet)
{
    struct learner_info info;
    bool known_type =
        packet->type == PACKET_OBSERVERINFO || (packet->type == PACKET_FOLLOWERINFO && !server_is_relaying(server));
    if (!known_type || !learner_info_read(packet->data, &info) || info.protocol_version < LEARNER_PROTOCOL_VERSION) {
        leader_drop_handler(server, handler, DROP_PROTOCOL);
        return;
    }
    handler->learner = info.server;
    if (server->config.reconfig_enabled && info.config_version > server->verifier.version) {
        leader_drop_handler(server, handler, DROP_LATER_CONFIG);
        return;
    }
    handler->observer = packet->type == PACKET_OBSERVERINFO;
    handler->state = HANDLER_EPOCH;
    drop_older_handlers(server, handler);
    leader_learner_known(server, handler, zxid_epoch(packet->zxid));
}

/* A learner that is ahead of this leader must not be made to forget: it is refused, and if others are too, the wait runs out. */
static bool is_ahead(const struct server *server, const struct handler *handler)
{
    if (server_is_relaying(server)) {
        return relay_lags_behind(server, handler->last_zxid);
    }
    if (server->leader.state > LEADER_EPOCH_ACKS || handler->current_epoch == -1 ||
        server_flaw(server, FLAW_ELECT_OLDER_ZXID)) {
        return false;
    }
    if (handler->current_epoch != server->current_epoch && !server_flaw(server, FLAW_SKIP_EPOCH_CHECK)) {
        return handler->current_epoch > server->current_epoch;
    }
    return handler->last_zxid > server->leader.start_zxid;
}

static void receive_ackepoch(struct server *server, struct handler *handler, const struct quorum_packet *packet)
{
    int32_t epoch;
    if (packet->type != PACKET_ACKEPOCH || !packet_read_int32(packet->data, &epoch)) {
        leader_drop_handler(server, handler, DROP_PROTOCOL);
        return;
    }
    handler->current_epoch = epoch;
    handler->last_zxid = packet->zxid;
    if (is_ahead(server, handler)) {
        leader_drop_handler(server, handler, DROP_AHEAD);
        return;
    }
    leader_epoch_acked(server, handler);
}

static void receive_ack(struct server *server, struct handler *handler, zxid_t zxid)
{
    if (handler->observer) {
        return;
    }
    if (zxid != 0) {
        time_acknowledgement(server, handler, zxid);
    }
    leader_ack(server, handler, zxid);
}

/* Apache's learners may acknowledge transactions that a DIFF brought before they acknowledge NEWLEADER. */
static void receive_newleader_ack(struct server *server, struct handler *handler, const struct quorum_packet *packet)
{
    bool is_of_epoch = packet->zxid == zxid_make(server->leader.epoch, 0);
    if (packet->type != PACKET_ACK) {
        leader_drop_handler(server, handler, DROP_PROTOCOL);
        return;
    }
    if (!is_of_epoch && !server_flaw(server, FLAW_ZK_4685)) {
        receive_ack(server, handler, packet->zxid);
        return;
    }
    handler->state = HANDLER_ACKED;
    handler->is_overdue = false;
    if (server_may_vote(server, handler->learner) && is_of_epoch) {
        leader_newleader_acked(server, handler->learner);
    }
    if (server->leader.state >= LEADER_BROADCAST && handler->state == HANDLER_ACKED) {
        leader_send_uptodate(server, handler);
    }
}

static void receive_request(struct server *server, struct handler *handler, const struct quorum_packet *packet)
{
    struct forwarded_request forwarded;
    if (!forwarded_request_read(packet->data, &forwarded)) {
        leader_drop_handler(server, handler, DROP_PROTOCOL);
        return;
    }
    struct connection *connection = handler->connection;
    if (forwarded.opcode == OP_SYNC) {
        leader_sync_request(server, connection->id, connection->serial);
        return;
    }
    struct request *request =
        request_create(server->arena, forwarded.session, forwarded.cxid, forwarded.opcode, forwarded.body);
    request->owner = OWNER_LEARNER(connection->id);
    request->identity = identity_of(server->arena, packet->authinfo);
    prep_request(server, request);
}

void leader_answer_revalidation(struct server *server, struct handler *handler, session_id_t session, bool valid)
{
    struct jute_writer writer = outputs_write(server->out);
    size_t mark = packet_begin(&writer, PACKET_REVALIDATE, -1);
    revalidate_reply_write(&writer, session, valid);
    packet_end(&writer, mark, id_list_null());
    handler_send(server, handler, &writer);
}

static void receive_revalidate(struct server *server, struct handler *handler, const struct quorum_packet *packet)
{
    struct session_touch touch;
    if (!session_touch_read(packet->data, &touch)) {
        leader_drop_handler(server, handler, DROP_PROTOCOL);
        return;
    }
    bool valid = session_tracker_touch(&server->sessions, touch.session, touch.timeout_ms, server->now);
    if (valid) {
        session_tracker_set_owner(&server->sessions, touch.session, OWNER_LEARNER(handler->connection->id));
    }
    leader_answer_revalidation(server, handler, touch.session, valid);
}

#define TOUCHES_TOGETHER 32U

static void receive_ping(struct server *server, struct bytes data)
{
    struct jute_reader walk = touch_list_walk(data);
    struct session_touch touches[TOUCHES_TOGETHER];
    size_t count;
    do {
        count = 0;
        while (count < TOUCHES_TOGETHER && touch_list_next(&walk, &touches[count])) {
            count++;
        }
        session_tracker_touch_all(&server->sessions, touches, count, server->now);
    } while (count == TOUCHES_TOGETHER);
}

static void receive_broadcast(struct server *server, struct handler *handler, const struct quorum_packet *packet)
{
    if (server_is_relaying(server)) {
        relay_receive(server, handler, packet);
        return;
    }
    switch (packet->type) {
    case PACKET_ACK:
        receive_ack(server, handler, packet->zxid);
        break;
    case PACKET_PING:
        receive_ping(server, packet->data);
        break;
    case PACKET_REVALIDATE:
        receive_revalidate(server, handler, packet);
        break;
    case PACKET_REQUEST:
        receive_request(server, handler, packet);
        break;
    default:
        break; /* as Apache: logged and ignored */
    }
}

static void receive_packet(struct server *server, struct handler *handler, const struct quorum_packet *packet)
{
    bool synchronised = handler->state >= HANDLER_ACKED;
    read_within(server, handler, synchronised ? server->config.sync_limit_ticks : server->config.init_limit_ticks);
    switch (handler->state) {
    case HANDLER_INFO:
        receive_info(server, handler, packet);
        break;
    case HANDLER_ACKEPOCH:
        receive_ackepoch(server, handler, packet);
        break;
    case HANDLER_NEWLEADER:
        receive_newleader_ack(server, handler, packet);
        break;
    case HANDLER_BROADCAST:
        receive_broadcast(server, handler, packet);
        break;
    case HANDLER_EPOCH:
    case HANDLER_EPOCH_QUORUM:
    case HANDLER_SYNC:
    case HANDLER_READING_LOG:
    case HANDLER_STREAMING:
    case HANDLER_ACKED:
        ensure(false); /* not read from in these states */
        break;
    }
}

/* Where Apache's handler thread is busy or waits, nothing is read: it stays in the connection until the state moves on. */
static bool reads_now(const struct handler *handler)
{
    switch (handler->state) {
    case HANDLER_INFO:
    case HANDLER_ACKEPOCH:
    case HANDLER_NEWLEADER:
    case HANDLER_BROADCAST:
        return true;
    case HANDLER_EPOCH:
    case HANDLER_EPOCH_QUORUM:
    case HANDLER_SYNC:
    case HANDLER_READING_LOG:
    case HANDLER_STREAMING:
    case HANDLER_ACKED:
        return false;
    }
    return false;
}

size_t leader_receive(struct server *server, struct connection *connection, struct bytes octets)
{
    struct handler *handler = connection->handler;
    if (handler == NULL || !reads_now(handler)) {
        return 0;
    }
    struct quorum_packet packet;
    size_t consumed = 0;
    switch (packet_find(octets.data, bytes_size(octets), server_packet_octets_max(server), &packet, &consumed)) {
    case DECODE_INCOMPLETE:
        return 0;
    case DECODE_BAD:
        leader_drop_handler(server, handler, DROP_PROTOCOL);
        return 0;
    case DECODE_COMPLETE:
        break;
    }
    receive_packet(server, handler, &packet);
    return consumed;
}
