#include "sim/live/io/live_socket.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/socket.h>

#define PORT_TRIES 50
#define LISTEN_BACKLOG 1024

/* ---- ports
 * ----------------------------------------------------------------------------------------------------------- */

static GSocket *bind_one(GInetAddress *address, uint16_t port, GError **error)
{
    GSocket *socket =
        g_socket_new(g_inet_address_get_family(address), G_SOCKET_TYPE_STREAM, G_SOCKET_PROTOCOL_TCP, error);
    if (socket == NULL) {
        return NULL;
    }
    g_socket_set_blocking(socket, FALSE);
    g_socket_set_listen_backlog(socket, LISTEN_BACKLOG);
    GSocketAddress *where = g_inet_socket_address_new(address, port);
    if (!g_socket_bind(socket, where, TRUE, error)) {
        g_clear_object(&socket);
    }
    g_object_unref(where);
    return socket;
}

static bool bind_row(GInetAddress *address, uint16_t first, GSocket **sockets, uint32_t count, GError **error)
{
    for (uint32_t i = 0; i < count; i++) {
        sockets[i] = bind_one(address, (uint16_t)(first + i), error);
        if (sockets[i] == NULL) {
            g_prefix_error(error, "port %u: ", first + i);
            while (i > 0) {
                g_object_unref(sockets[--i]);
            }
            return false;
        }
    }
    return true;
}

/* Finds a range of free ports.  The ports after one that the system picks are often free too. */
static bool find_row(GInetAddress *address, GSocket **sockets, uint32_t count, GError **error)
{
    for (int tries = 0; tries < PORT_TRIES; tries++) {
        GSocket *probe = bind_one(address, 0, error);
        if (probe == NULL) {
            return false;
        }
        uint16_t first = live_socket_port(probe);
        g_object_unref(probe);
        if (first + count <= UINT16_MAX &&
            bind_row(address, first, sockets, count, tries + 1 < PORT_TRIES ? NULL : error)) {
            return true;
        }
    }
    return false;
}

bool live_socket_bind_row(const char *address, uint16_t first, GSocket **sockets, uint32_t count, GError **error)
{
    GInetAddress *inet = g_inet_address_new_from_string(address);
    if (inet == NULL) {
        g_set_error(error, G_IO_ERROR, G_IO_ERROR_INVALID_ARGUMENT,
                    "'%s' is not an address to listen on; use one such as 127.0.0.1 or ::1", address);
        return false;
    }
    bool ok = first == 0 ? find_row(inet, sockets, count, error) : bind_row(inet, first, sockets, count, error);
    g_object_unref(inet);
    return ok;
}

uint16_t live_socket_port(GSocket *socket)
{
    GSocketAddress *where = g_socket_get_local_address(socket, NULL);
    uint16_t port = where == NULL ? 0 : g_inet_socket_address_get_port(G_INET_SOCKET_ADDRESS(where));
    g_clear_object(&where);
    return port;
}

void live_socket_add_address(GString *text, const char *address, uint16_t port)
{
    g_string_append_printf(text, strchr(address, ':') != NULL ? "[%s]:%u" : "%s:%u", address, port);
}

const char *live_socket_reach(const char *address)
{
    GInetAddress *inet = g_inet_address_new_from_string(address);
    bool is_any = inet != NULL && g_inet_address_get_is_any(inet);
    bool is_ipv6 = inet != NULL && g_inet_address_get_family(inet) == G_SOCKET_FAMILY_IPV6;
    g_clear_object(&inet);
    return !is_any ? address : is_ipv6 ? "::1" : "127.0.0.1";
}

/* ---- connections
 * ------------------------------------------------------------------------------------------------------- */

void live_socket_make_quick(GSocket *socket)
{
    g_socket_set_blocking(socket, FALSE);
    g_socket_set_option(socket, IPPROTO_TCP, TCP_NODELAY, 1, NULL);
}

GSocket *live_socket_call(const char *address, uint16_t port, GError **error)
{
    GSocketAddress *where = g_inet_socket_address_new_from_string(address, port);
    GSocket *socket =
        g_socket_new(g_socket_address_get_family(where), G_SOCKET_TYPE_STREAM, G_SOCKET_PROTOCOL_TCP, error);
    GError *reason = NULL;
    if (socket != NULL) {
        g_socket_set_blocking(socket, FALSE);
        if (!g_socket_connect(socket, where, NULL, &reason) &&
            !g_error_matches(reason, G_IO_ERROR, G_IO_ERROR_PENDING)) {
            g_propagate_error(error, g_steal_pointer(&reason));
            g_clear_object(&socket);
        }
    }
    g_clear_error(&reason);
    g_object_unref(where);
    return socket;
}

void live_socket_describe(GSocket *socket, char *name, gsize name_octets, struct remote_address *from)
{
    GSocketAddress *address = g_socket_get_remote_address(socket, NULL);
    g_strlcpy(name, "somebody", name_octets);
    if (address != NULL) {
        GInetSocketAddress *inet = G_INET_SOCKET_ADDRESS(address);
        GInetAddress *host = g_inet_socket_address_get_address(inet);
        char *text = g_inet_address_to_string(host);
        from->length = (uint8_t)g_inet_address_get_native_size(host);
        memcpy(from->octets, g_inet_address_to_bytes(host), from->length);
        from->port = g_inet_socket_address_get_port(inet);
        g_snprintf(name, name_octets, "%s:%u", text, g_inet_socket_address_get_port(inet));
        g_free(text);
        g_object_unref(address);
    }
}

void live_socket_reset_on_close(GSocket *socket)
{
    struct linger now = {.l_onoff = 1, .l_linger = 0};
    setsockopt(g_socket_get_fd(socket), SOL_SOCKET, SO_LINGER, &now, sizeof now);
}

static gboolean call_nothing(gpointer self)
{
    (void)self;
    return G_SOURCE_CONTINUE;
}

GSource *live_socket_watch(GSourceFuncs *functions, gpointer self, GSocket *socket, GIOCondition condition,
                           gpointer *poll)
{
    GSource *source = g_source_new(functions, sizeof(GSource));
    *poll = g_source_add_unix_fd(source, g_socket_get_fd(socket), condition);
    g_source_set_callback(source, call_nothing, self, NULL);
    g_source_set_can_recurse(source,
                             TRUE); /* else GLib stops watching it during each call, and wakes itself up twice */
    g_source_attach(source, NULL);
    return source;
}
