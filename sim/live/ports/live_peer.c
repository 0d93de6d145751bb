#include "sim/live/ports/live_peer.h"

#include <glib-unix.h>
#include <string.h>

#include "protocol/wire/jute.h"
#include "sim/live/ports/live_hold.h"
#include "sim/world/external.h"

#define READ_OCTETS 16384         /* of one connection in one turn */
#define SEGMENTS_UNDER_WAY_MAX 64 /* to its server */
#define REQUESTS_WAITING_MAX 1000
#define REQUESTS_PER_TURN 16             /* before the sizes of their answers are known */
#define REQUEST_OCTETS_MAX (8U << 20)    /* that wait for answers, of one connection */
#define ANSWER_OCTETS_MAX (2U << 20)     /* that wait for one client, or are to be expected */
#define OUTGOING_OCTETS_MAX (256U << 20) /* of all connections: who does not read what it has is not asked for more */

void peer_touch(struct peer *peer)
{
    if (!peer->touched) {
        peer->touched = true;
        g_ptr_array_add(peer->ports->touched, peer);
    }
}

guint peer_left_to_write(const struct peer *peer)
{
    return peer->outgoing->len - peer->written;
}

/* ---- into the world ----------------------------------------------------------------------------------------------------- */

/* {x509, its subject}, as its server is told. */
static GByteArray *encode_id(const char *subject)
{
    GByteArray *id = g_byte_array_new();
    if (subject != NULL) {
        g_byte_array_set_size(id, (guint)strlen(subject) + 64);
        struct jute_writer writer = jute_writer_of(id->data, id->len);
        jute_write_id(&writer, (struct zk_id){bytes_of("x509"), bytes_of(subject)});
        g_byte_array_set_size(id, (guint)writer.used);
    }
    return id;
}

static void dial(struct peer *peer)
{
    struct live_ports *ports = peer->ports;
    guint slot = 1;
    while (slot < ports->by_conn->len && ports->by_conn->pdata[slot] != NULL) {
        slot++;
    }
    if (slot >= ports->by_conn->len) {
        g_ptr_array_set_size(ports->by_conn, (gint)slot + 1);
    }
    ports->by_conn->pdata[slot] = peer;
    peer->conn = CONN_DIALED | slot;
    peer->dialed = true;
    GByteArray *id = encode_id(peer->subject);
    const struct external_address address = {
        peer->port->server, CHANNEL_CLIENT, peer->from, {id->data, (int32_t)id->len}};
    external_dial(ports->config.world, ports->config.outside, peer->conn, &address);
    g_byte_array_free(id, TRUE);
}

void peer_forget_conn(struct peer *peer)
{
    if (peer->conn != CONN_NONE) {
        peer->ports->by_conn->pdata[peer->conn & ~CONN_DIALED] = NULL;
        peer->conn = CONN_NONE;
    }
    peer->up = false;
}

/* The world learns of the end when it can. */
static void hang_up(struct peer *peer)
{
    const struct live_ports_config *config = &peer->ports->config;
    if (peer->conn != CONN_NONE && external_is_ready(config->world, config->outside)) {
        external_close(config->world, config->outside, peer->conn);
        peer_forget_conn(peer);
    }
}

static guint left_to_pass(const struct peer *peer)
{
    return peer->incoming->len - peer->passed;
}

session_id_t peer_session(const struct peer *peer)
{
    struct bytes pending = {peer->incoming->data + peer->passed, (int32_t)left_to_pass(peer)};
    return wire_tap_claimed_session(peer->tapped, pending);
}

static bool is_reachable(const struct peer *peer)
{
    const struct live_ports_config *config = &peer->ports->config;
    return peer->up && !peer->broken && !peer->ports->draining && external_is_ready(config->world, config->outside);
}

/* How many more requests may go on now: see Flow. */
static uint32_t requests_wanted(const struct peer *peer)
{
    uint32_t waiting = wire_tap_waiting(peer->tapped);
    guint left = peer_left_to_write(peer);
    if (left >= ANSWER_OCTETS_MAX || wire_tap_waiting_octets(peer->tapped) >= REQUEST_OCTETS_MAX ||
        (left > 0 && peer->ports->outgoing >= OUTGOING_OCTETS_MAX)) {
        return 0;
    }
    uint32_t most = (ANSWER_OCTETS_MAX - left) / wire_tap_answer_octets(peer->tapped);
    most = CLAMP(most, 1, REQUESTS_WAITING_MAX);
    return most <= waiting ? 0 : MIN(most - waiting, REQUESTS_PER_TURN);
}

static void pass_some(struct peer *peer)
{
    const struct live_ports_config *config = &peer->ports->config;
    if (left_to_pass(peer) == 0 || !is_reachable(peer) || live_hold_has(peer) ||
        external_under_way(config->world, config->outside, peer->conn) >= SEGMENTS_UNDER_WAY_MAX) {
        return;
    }
    struct bytes octets = {peer->incoming->data + peer->passed, (int32_t)left_to_pass(peer)};
    octets.length = (int32_t)wire_tap_inbound(peer->tapped, octets, requests_wanted(peer));
    peer->text = !wire_tap_is_client(peer->tapped);
    if (octets.length > 0) {
        external_send(config->world, config->outside, peer->conn, octets);
        peer->passed += (guint)octets.length;
    }
}

/* ---- the socket --------------------------------------------------------------------------------------------------------- */

static bool may_read(const struct peer *peer)
{
    return left_to_pass(peer) == 0 && !peer->ended && is_reachable(peer);
}

static void take_tokens(struct peer *peer)
{
    const struct live_ports_config *config = &peer->ports->config;
    if (peer->conversation != NULL && !conversation_pass(peer->conversation, peer->incoming)) {
        char *text = g_strdup_printf("%s failed to authenticate by SASL", peer->name);
        config->log(config->self, text);
        g_free(text);
    }
}

static void read_some(struct peer *peer)
{
    GError *error = NULL;
    g_byte_array_set_size(peer->incoming, READ_OCTETS);
    gssize length = g_socket_receive(peer->socket, (gchar *)peer->incoming->data, READ_OCTETS, NULL, &error);
    g_byte_array_set_size(peer->incoming, (guint)MAX(length, 0));
    peer->passed = 0;
    if (length == 0) {
        peer->ended = true;
    } else if (length < 0) {
        peer->broken = !g_error_matches(error, G_IO_ERROR, G_IO_ERROR_WOULD_BLOCK);
        g_clear_error(&error);
    }
    take_tokens(peer);
}

static void write_some(struct peer *peer)
{
    GError *error = NULL;
    while (peer_left_to_write(peer) > 0 && !peer->broken) {
        gssize length = g_socket_send(peer->socket, (const gchar *)peer->outgoing->data + peer->written,
                                      peer_left_to_write(peer), NULL, &error);
        if (length < 0) {
            peer->broken = !g_error_matches(error, G_IO_ERROR, G_IO_ERROR_WOULD_BLOCK);
            g_clear_error(&error);
            break;
        }
        peer->written += (guint)length;
        peer->ports->outgoing -= (uint64_t)length;
        peer->heard = g_get_monotonic_time();
    }
    if (peer_left_to_write(peer) == 0) {
        g_byte_array_set_size(peer->outgoing, 0);
        peer->written = 0;
    } else if (peer->written > peer->outgoing->len / 2) {
        g_byte_array_remove_range(peer->outgoing, 0, peer->written);
        peer->written = 0;
    }
}

void peer_take_octets(struct peer *peer, struct bytes octets)
{
    wire_tap_outbound(peer->tapped, octets);
    g_byte_array_append(peer->outgoing, octets.data, (guint)bytes_size(octets));
    peer->ports->outgoing += bytes_size(octets);
}

/* ---- tending ------------------------------------------------------------------------------------------------------------ */

static void set_condition(struct peer *peer)
{
    if (peer->poll != NULL && peer->broken) { /* it would be reported again and again */
        g_source_remove_unix_fd(peer->source, peer->poll);
        peer->poll = NULL;
    }
    if (peer->poll == NULL) {
        return;
    }
    bool may_write = peer_left_to_write(peer) > 0 && !live_hold_has(peer);
    unsigned wanted = (may_read(peer) ? G_IO_IN : 0U) | (may_write ? G_IO_OUT : 0U);
    if (peer->condition != (GIOCondition)wanted) {
        peer->condition = (GIOCondition)wanted;
        g_source_modify_unix_fd(peer->source, peer->poll, peer->condition);
    }
}

bool peer_tend(struct peer *peer)
{
    const struct live_ports_config *config = &peer->ports->config;
    if (!peer->dialed && external_is_ready(config->world, config->outside)) {
        dial(peer);
    }
    if (live_hold_has(peer)) {
        set_condition(peer);
        return true;
    }
    write_some(peer);
    pass_some(peer);
    /* who asks with a four-letter word may close its half before the answer comes */
    bool is_done = peer->ended && !(peer->text && !peer->over);
    if (peer->broken || is_done) {
        hang_up(peer);
    }
    bool is_over = peer->broken || is_done || (peer->over && peer_left_to_write(peer) == 0);
    if (is_over && (peer->conn == CONN_NONE || !peer->dialed)) {
        peer_free(peer);
        return false;
    }
    set_condition(peer);
    return true;
}

bool peer_is_held_up(const struct peer *peer)
{
    return !peer->dialed || left_to_pass(peer) > 0 || live_hold_has(peer) ||
           (peer->up && !peer->ended && !may_read(peer)) || ((peer->ended || peer->broken) && peer->conn != CONN_NONE);
}

static gboolean peer_dispatch(GSource *source, GSourceFunc callback, gpointer self)
{
    (void)callback;
    struct peer *peer = self;
    const struct live_ports_config *config = &peer->ports->config;
    GIOCondition condition = g_source_query_unix_fd(source, peer->poll);
    if ((condition & G_IO_IN) != 0 && may_read(peer)) {
        read_some(peer);
        config->stir(config->self); /* the world comes up to the present, and may end the connection meanwhile */
        pass_some(peer);
    } else if ((condition & (G_IO_HUP | G_IO_ERR | G_IO_NVAL)) != 0) {
        peer->broken = true;
    }
    peer_touch(peer);
    config->stir(config->self);
    return G_SOURCE_CONTINUE;
}

/* ---- beginning and end -------------------------------------------------------------------------------------------------- */

void peer_break(struct peer *peer)
{
    live_socket_reset_on_close(peer->socket);
    peer->broken = true;
    peer_touch(peer);
}

void peer_add(struct port *port, GSocket *socket, const char *name, const struct remote_address *from,
              const char *subject)
{
    static GSourceFuncs functions = {.dispatch = peer_dispatch};
    struct live_ports *ports = port->ports;
    struct peer *peer = g_new0(struct peer, 1);
    live_socket_make_quick(socket);
    *peer = (struct peer){
        .ports = ports,
        .port = port,
        .socket = socket,
        .from = *from,
        .subject = g_strdup(subject),
        .incoming = g_byte_array_new(),
        .outgoing = g_byte_array_new(),
    };
    g_strlcpy(peer->name, name, sizeof peer->name);
    if (ports->config.sasl != NULL) {
        peer->conversation = conversation_new(ports->config.sasl, ports->config.packet_octets_max);
    }
    peer->tapped = wire_tap_open(ports->config.tap, port->node, peer->name);
    if (subject != NULL) {
        wire_tap_introduce(peer->tapped, "x509", subject);
    }
    peer->source = live_socket_watch(&functions, peer, socket, 0, &peer->poll);
    LIST_INSERT_HEAD(&ports->peers, peer, in_list);
    ports->count++;
    peer_touch(peer);
}

void peer_free(struct peer *peer)
{
    struct live_ports *ports = peer->ports;
    if (peer->touched) {
        g_ptr_array_remove_fast(ports->touched, peer);
    }
    LIST_REMOVE(peer, in_list);
    ports->count--;
    ports->outgoing -= peer_left_to_write(peer);
    live_hold_forget(peer);
    wire_tap_close(peer->tapped);
    conversation_free(peer->conversation);
    g_source_destroy(peer->source);
    g_source_unref(peer->source);
    g_socket_close(peer->socket, NULL);
    g_object_unref(peer->socket);
    g_byte_array_free(peer->incoming, TRUE);
    g_byte_array_free(peer->outgoing, TRUE);
    g_free(peer->subject);
    g_free(peer);
}
