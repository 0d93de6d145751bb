/* live_wire.h -- Connections between a foreign server and the simulated ones.  For live_quorum.c, which owns them all.
 *
 *   socket --read--> incoming --> the world --> outgoing --write--> socket
 *
 * States:  ACCEPTED  the foreign server has connected and has not said yet who it is
 *          DIALED    its node dials the other server
 *          CALLED    a node has dialed the foreign server: its socket is to be made
 *          CALLING   the socket connects
 *          UP        octets pass both ways
 *   ACCEPTED -> DIALED -> UP, CALLED -> CALLING -> UP
 * Memory:  what one side sends and the other does not take yet.  From the socket no more is read than the link takes.
 */
#ifndef SIM_LIVE_QUORUM_LIVE_WIRE_H
#define SIM_LIVE_QUORUM_LIVE_WIRE_H

#include <sys/queue.h>

#include <gio/gio.h>

#include "sim/world/world.h"

struct live_quorum;
struct live_quorum_config;
struct wire;

struct wires {
    const struct live_quorum *quorum;
    const struct live_quorum_config *config;
    LIST_HEAD(, wire) list;
    uint32_t count;
};

void wires_init(struct wires *wires, const struct live_quorum *quorum, const struct live_quorum_config *config);
void wires_free(struct wires *wires);

/* Advances each wire according to its state. */
void wires_tend(struct wires *wires);

/* Takes over a socket that was accepted on this port of a server. */
void wire_accept(struct wires *wires, GSocket *socket, server_id_t server, enum channel channel);

/* ---- from the world, inside one of its steps ---- */

/* `conn` of the foreign server's node came from another one on that channel: it is to reach this port. */
void wire_dial(struct wires *wires, uint32_t node, conn_id conn, enum channel channel, uint16_t port);

/* Handles any other event on one of its connections. */
void wire_hear(struct wires *wires, uint32_t node, conn_id conn, const struct output *answer);

#endif
