#include "sim/live/quorum/live_wire.h"

#include <glib-unix.h>

#include "protocol/base/ensure.h"
#include "sim/live/io/live_socket.h"
#include "sim/live/quorum/live_greeting.h"
#include "sim/live/quorum/live_quorum.h"
#include "sim/world/cutter.h"
#include "sim/world/external.h"

#define READ_OCTETS 65536
#define SEGMENTS_UNDER_WAY_MAX 64 /* to the simulated server */
#define WIRES_MAX 1000            /* more are closed at once */

enum wire_state {
    WIRE_ACCEPTED,
    WIRE_DIALED,
    WIRE_CALLED,
    WIRE_CALLING,
    WIRE_UP,
};

struct wire {
    LIST_ENTRY(wire) in_list;
    struct wires *wires;
    enum wire_state state;
    server_id_t server; /* ACCEPTED: whom it is to reach, and at which port */
    enum channel channel;
    uint16_t port;   /* CALLED: of the foreign server */
    uint32_t node;   /* of the foreign server; NODE_NONE while ACCEPTED */
    conn_id conn;    /* of that node; CONN_NONE: not dialed yet, or over */
    GSocket *socket; /* NULL while CALLED */
    GSource *source;
    gpointer poll; /* of the source; NULL: not watched any more */
    GIOCondition condition;
    bool ended;  /* the foreign server sends no more */
    bool broken; /* the socket is unusable */
    bool over;   /* the simulated side is closed: close when all is written */
    bool is_cut; /* the rest of a message is still to be read */
    enum cutter_state cutter;
    GByteArray *incoming;
    GByteArray *outgoing; /* not taken by the foreign server yet from `written` on */
    guint written;
};

static void say(const struct wires *wires, const char *format, ...) G_GNUC_PRINTF(2, 3);

static void say(const struct wires *wires, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    char *text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    wires->config->log(wires->config->self, text);
    g_free(text);
}

/* ---- making and ending
 * ------------------------------------------------------------------------------------------------ */

void wires_init(struct wires *wires, const struct live_quorum *quorum, const struct live_quorum_config *config)
{
    *wires = (struct wires){.quorum = quorum, .config = config};
    LIST_INIT(&wires->list);
}

static struct wire *add_wire(struct wires *wires, enum wire_state state)
{
    struct wire *wire = g_new0(struct wire, 1);
    *wire = (struct wire){
        .wires = wires,
        .state = state,
        .node = NODE_NONE,
        .incoming = g_byte_array_new(),
        .outgoing = g_byte_array_new(),
    };
    LIST_INSERT_HEAD(&wires->list, wire, in_list);
    wires->count++;
    return wire;
}

static void free_wire(struct wire *wire)
{
    LIST_REMOVE(wire, in_list);
    wire->wires->count--;
    if (wire->source != NULL) {
        g_source_destroy(wire->source);
        g_source_unref(wire->source);
    }
    if (wire->socket != NULL) {
        g_socket_close(wire->socket, NULL);
        g_object_unref(wire->socket);
    }
    g_byte_array_free(wire->incoming, TRUE);
    g_byte_array_free(wire->outgoing, TRUE);
    g_free(wire);
}

void wires_free(struct wires *wires)
{
    while (!LIST_EMPTY(&wires->list)) {
        free_wire(LIST_FIRST(&wires->list));
    }
}

/* ---- the socket
 * --------------------------------------------------------------------------------------------------------- */

static bool is_ready(const struct wire *wire)
{
    return wire->node != NODE_NONE && external_is_ready(wire->wires->config->world, wire->node);
}

static bool may_read(const struct wire *wire)
{
    bool is_read = !wire->ended && !wire->broken;
    return is_read &&
           (wire->state == WIRE_ACCEPTED || (wire->state == WIRE_UP && (wire->is_cut || wire->incoming->len == 0)));
}

static void read_some(struct wire *wire)
{
    GError *error = NULL;
    guint before = wire->incoming->len;
    g_byte_array_set_size(wire->incoming, before + READ_OCTETS);
    gssize length = g_socket_receive(wire->socket, (gchar *)wire->incoming->data + before, READ_OCTETS, NULL, &error);
    g_byte_array_set_size(wire->incoming, before + (guint)MAX(length, 0));
    wire->ended = length == 0;
    wire->broken = length < 0 && !g_error_matches(error, G_IO_ERROR, G_IO_ERROR_WOULD_BLOCK);
    g_clear_error(&error);
}

static guint left_to_write(const struct wire *wire)
{
    return wire->outgoing->len - wire->written;
}

static void write_some(struct wire *wire)
{
    GError *error = NULL;
    bool is_connected = wire->socket != NULL && wire->state != WIRE_CALLING;
    while (is_connected && left_to_write(wire) > 0 && !wire->broken) {
        gssize length = g_socket_send(wire->socket, (const gchar *)wire->outgoing->data + wire->written,
                                      left_to_write(wire), NULL, &error);
        if (length < 0) {
            wire->broken = !g_error_matches(error, G_IO_ERROR, G_IO_ERROR_WOULD_BLOCK);
            g_clear_error(&error);
            return;
        }
        wire->written += (guint)length;
    }
    if (left_to_write(wire) == 0) {
        g_byte_array_set_size(wire->outgoing, 0);
        wire->written = 0;
    }
}

static void set_condition(struct wire *wire)
{
    if (wire->poll == NULL) {
        return;
    }
    if (wire->ended || wire->broken) { /* it would be reported again and again */
        g_source_remove_unix_fd(wire->source, wire->poll);
        wire->poll = NULL;
        return;
    }
    bool waits_to_write = wire->state == WIRE_CALLING || left_to_write(wire) > 0;
    unsigned wanted = (may_read(wire) ? G_IO_IN : 0U) | (waits_to_write ? G_IO_OUT : 0U);
    if (wire->condition != (GIOCondition)wanted) {
        wire->condition = (GIOCondition)wanted;
        g_source_modify_unix_fd(wire->source, wire->poll, wire->condition);
    }
}

/* ---- who has connected
 * ---------------------------------------------------------------------------------------------------- */

#define USUAL_ID_MAX 255 /* a stranger with another id is hardly a server */

static uint32_t foreign_node(const struct live_quorum_config *config, server_id_t server)
{
    bool is_member = server > 0 && server <= (server_id_t)config->server_count;
    uint32_t node = is_member ? config->servers[server - 1] : NODE_NONE;
    return node != NODE_NONE && world_is_foreign(config->world, node) ? node : NODE_NONE;
}

static void refuse(struct wire *wire, server_id_t server)
{
    const char *port = wire->channel == CHANNEL_ELECTION ? "election" : "quorum";
    const struct world *world = wire->wires->config->world;
    server_id_t own = world_server_id(world, wire->server);
    server_id_t number = world_server_number(world, server);
    bool is_member = number > 0 && number <= (server_id_t)wire->wires->config->server_count;
    if (!is_member && (server < 1 || server > USUAL_ID_MAX)) {
        say(wire->wires, "somebody who is no ZooKeeper server connected to the %s port of server %" G_GINT64_FORMAT,
            port, own);
    } else {
        say(wire->wires,
            "somebody who says to be server %" G_GINT64_FORMAT " connected to the %s port of server %" G_GINT64_FORMAT
            "; only foreign servers "
            "(--foreign) may",
            server, port, own);
    }
    wire->broken = true;
}

static void identify(struct wire *wire)
{
    server_id_t id = greeting_server(wire->channel, wire->incoming);
    if (id == GREETING_INCOMPLETE) {
        return;
    }
    server_id_t server = world_server_number(wire->wires->config->world, id);
    wire->node = server == wire->server ? NODE_NONE : foreign_node(wire->wires->config, server);
    if (wire->node == NODE_NONE) {
        refuse(wire, id);
    } else if (wire->channel == CHANNEL_ELECTION) {
        char *address = live_quorum_election_address(wire->wires->quorum, server, wire->server);
        greeting_set_address(wire->incoming, address);
        g_free(address);
    }
}

/* ---- into the world
 * ----------------------------------------------------------------------------------------------------- */

static struct wire *find_wire(struct wires *wires, uint32_t node, conn_id conn)
{
    struct wire *wire;
    LIST_FOREACH(wire, &wires->list, in_list)
    {
        if (wire->node == node && wire->conn == conn) {
            return wire;
        }
    }
    return NULL;
}

static void dial(struct wire *wire)
{
    const struct live_quorum_config *config = wire->wires->config;
    struct external_address address = {.server = wire->server, .channel = wire->channel};
    conn_id slot = 1;
    while (find_wire(wire->wires, wire->node, CONN_DIALED | slot) != NULL) {
        slot++;
    }
    wire->conn = CONN_DIALED | slot;
    wire->state = WIRE_DIALED;
    wire->cutter = cutter_begin(wire->channel, true);
    external_dial(config->world, wire->node, wire->conn, &address);
}

/* Passes messages one by one for as long as the link accepts them. */
static void pass_some(struct wire *wire)
{
    const struct live_quorum_config *config = wire->wires->config;
    guint passed = 0;
    wire->is_cut = false;
    while (wire->state == WIRE_UP && wire->conn != CONN_NONE && passed < wire->incoming->len && is_ready(wire) &&
           external_under_way(config->world, wire->node, wire->conn) < SEGMENTS_UNDER_WAY_MAX) {
        struct bytes octets = {wire->incoming->data + passed, (int32_t)(wire->incoming->len - passed)};
        size_t length = cutter_next(&wire->cutter, octets);
        wire->is_cut = length == 0;
        if (wire->is_cut && !wire->ended) {
            break;
        }
        octets.length = wire->is_cut ? octets.length : (int32_t)length;
        external_send(config->world, wire->node, wire->conn, octets);
        passed += (guint)octets.length;
    }
    g_byte_array_remove_range(wire->incoming, 0, passed);
}

static void hang_up(struct wire *wire)
{
    if (wire->conn != CONN_NONE && is_ready(wire)) {
        external_close(wire->wires->config->world, wire->node, wire->conn);
        wire->conn = CONN_NONE;
    }
}

/* ---- calling the foreign server
 * --------------------------------------------------------------------------------------------- */

static gboolean wire_dispatch(GSource *source, GSourceFunc callback, gpointer self);

static void watch(struct wire *wire, GIOCondition condition)
{
    static GSourceFuncs functions = {.dispatch = wire_dispatch};
    live_socket_make_quick(wire->socket);
    wire->condition = condition;
    wire->source = live_socket_watch(&functions, wire, wire->socket, condition, &wire->poll);
}

static void call(struct wire *wire)
{
    GError *error = NULL;
    wire->socket = live_socket_call(wire->wires->config->address, wire->port, &error);
    wire->state = WIRE_CALLING;
    if (wire->socket == NULL) {
        wire->broken = true;
        g_clear_error(&error);
        return;
    }
    watch(wire, G_IO_OUT);
}

/* ---- tending
 * ------------------------------------------------------------------------------------------------------------ */

static void tend(struct wire *wire)
{
    if (wire->state == WIRE_CALLED) {
        call(wire);
    }
    if (wire->state == WIRE_ACCEPTED && wire->node == NODE_NONE) {
        identify(wire);
    }
    if (wire->state == WIRE_ACCEPTED && is_ready(wire)) {
        dial(wire);
    }
    write_some(wire);
    pass_some(wire);
    bool has_said_all = wire->ended && (wire->incoming->len == 0 || wire->state == WIRE_ACCEPTED);
    if (wire->broken || has_said_all) {
        hang_up(wire);
    }
    bool is_written = wire->over && left_to_write(wire) == 0 && wire->state != WIRE_CALLING;
    if (wire->conn == CONN_NONE && (wire->broken || has_said_all || is_written)) {
        free_wire(wire);
        return;
    }
    set_condition(wire);
}

void wires_tend(struct wires *wires)
{
    struct wire *wire, *next;
    for (wire = LIST_FIRST(&wires->list); wire != NULL; wire = next) {
        next = LIST_NEXT(wire, in_list);
        tend(wire);
    }
}

static gboolean wire_dispatch(GSource *source, GSourceFunc callback, gpointer self)
{
    (void)callback;
    struct wire *wire = self;
    const struct live_quorum_config *config = wire->wires->config;
    GIOCondition condition = g_source_query_unix_fd(source, wire->poll);
    if (wire->state == WIRE_CALLING) {
        wire->broken = !g_socket_check_connect_result(wire->socket, NULL);
        wire->state = WIRE_UP;
    } else if ((condition & G_IO_IN) != 0 && may_read(wire)) {
        read_some(wire);
    } else if ((condition & (G_IO_HUP | G_IO_ERR | G_IO_NVAL)) != 0) {
        wire->broken = true;
    }
    config->stir(config->self); /* the world must catch up with the present first */
    tend(wire);
    config->stir(config->self);
    return G_SOURCE_CONTINUE;
}

void wire_accept(struct wires *wires, GSocket *socket, server_id_t server, enum channel channel)
{
    if (wires->count >= WIRES_MAX) {
        g_object_unref(socket);
        return;
    }
    struct wire *wire = add_wire(wires, WIRE_ACCEPTED);
    wire->socket = socket;
    wire->server = server;
    wire->channel = channel;
    watch(wire, G_IO_IN);
}

/* ---- from the world
 * --------------------------------------------------------------------------------------------------------- */

void wire_dial(struct wires *wires, uint32_t node, conn_id conn, enum channel channel, uint16_t port)
{
    struct wire *wire = add_wire(wires, WIRE_CALLED);
    wire->node = node;
    wire->conn = conn;
    wire->port = port;
    wire->cutter = cutter_begin(channel, false);
}

void wire_hear(struct wires *wires, uint32_t node, conn_id conn, const struct output *answer)
{
    struct wire *wire = find_wire(wires, node, conn);
    ensure(wire != NULL);
    switch ((enum external_news)answer->answer.opcode) {
    case EXTERNAL_ACCEPTED:
        break;
    case EXTERNAL_UP:
        wire->state = WIRE_UP;
        break;
    case EXTERNAL_OCTETS:
        g_byte_array_append(wire->outgoing, answer->answer.body.data, (guint)bytes_size(answer->answer.body));
        break;
    case EXTERNAL_DOWN:
        wire->conn = CONN_NONE;
        wire->over = true;
        break;
    }
}
