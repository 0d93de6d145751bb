/* live_socket.h -- TCP sockets of the live hosts: rows of ports, sources that watch them, resets. */
#ifndef SIM_LIVE_IO_LIVE_SOCKET_H
#define SIM_LIVE_IO_LIVE_SOCKET_H

#include <gio/gio.h>

#include "protocol/base/types.h"
#include "protocol/node.h"

/* `count` sockets bound to `address`, the first one to port `first` and the others to the next ones; 0: a row of free ports.  Nobody listens yet. */
bool live_socket_bind_row(const char *address, uint16_t first, GSocket **sockets, uint32_t count, GError **error);

uint16_t live_socket_port(GSocket *socket);

/* "127.0.0.1:2181", "[::1]:2181" */
void live_socket_add_address(GString *text, const char *address, uint16_t port);

/* Where this machine reaches a socket that is bound to `address`: 127.0.0.1 instead of 0.0.0.0. */
const char *live_socket_reach(const char *address);

/* It never blocks, and what is written leaves at once. */
void live_socket_make_quick(GSocket *socket);

/* Begins to connect to that address; the socket can be written when it is decided (g_socket_check_connect_result). */
GSocket *live_socket_call(const char *address, uint16_t port, GError **error);

/* Who is at the other end: "address:port", and the same for a server. */
void live_socket_describe(GSocket *socket, char *name, gsize name_octets, struct remote_address *from);

/* Whoever is at the other end gets a reset when the socket is closed. */
void live_socket_reset_on_close(GSocket *socket);

/* A source that watches one descriptor, without GLib's own checks in between. */
GSource *live_socket_watch(GSourceFuncs *functions, gpointer self, GSocket *socket, GIOCondition condition,
                           gpointer *poll);

#endif
