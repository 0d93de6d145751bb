/* live_socket.h -- TCP sockets of the live hosts: ranges of ports, GLib sources that watch them, and resets. */
#ifndef SIM_LIVE_IO_LIVE_SOCKET_H
#define SIM_LIVE_IO_LIVE_SOCKET_H

#include <gio/gio.h>

#include "protocol/base/types.h"
#include "protocol/node.h"

/* Binds `count` sockets to consecutive ports of `address`, from `first`, or to any free range if that is 0.  They do
 * not listen yet. */
bool live_socket_bind_row(const char *address, uint16_t first, GSocket **sockets, uint32_t count, GError **error);

uint16_t live_socket_port(GSocket *socket);

/* "127.0.0.1:2181", "[::1]:2181" */
void live_socket_add_address(GString *text, const char *address, uint16_t port);

/* Where this machine reaches a socket that is bound to `address`: 127.0.0.1 instead of 0.0.0.0. */
const char *live_socket_reach(const char *address);

/* Makes the socket non-blocking, and sends writes without delay. */
void live_socket_make_quick(GSocket *socket);

/* Starts to connect to that address.  The socket becomes writable when the attempt ends
 * (g_socket_check_connect_result). */
GSocket *live_socket_call(const char *address, uint16_t port, GError **error);

/* Who is at the other end: "address:port", and the same for a server. */
void live_socket_describe(GSocket *socket, char *name, gsize name_octets, struct remote_address *from);

/* Makes closing the socket send a reset to the peer. */
void live_socket_reset_on_close(GSocket *socket);

/* A source that watches one descriptor, without GLib's own checks in between. */
GSource *live_socket_watch(GSourceFuncs *functions, gpointer self, GSocket *socket, GIOCondition condition,
                           gpointer *poll);

#endif
