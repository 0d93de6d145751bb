/* external.h -- Who is not simulated as a node of the world: all outside clients together, or one foreign server.
 *
 * Model:   a node that wants nothing itself.  Its host dials servers' ports through it, sends octets as they are and closes; what
 *          the world brings back (a connection is up, octets, a connection is gone) comes out as answers to its application, which is
 *          the host's.  So it has links like any other: latencies, partitions, resets and loss concern it, and the record has what passes.
 *          `clients` of a fault means outside clients too, and `server 3` a foreign server.
 *   host -> node   external_dial(), external_send(), external_close(): one step each
 *   node -> host   OUTPUT_ANSWER with tag = conn, opcode = enum external_news, body = octets
 * Foreign: a server that others dial as any server; each such connection comes out as EXTERNAL_ACCEPTED.  Its process, disk and clock are
 *          out of reach, so faults of those have no effect on it.
 * Memory:  nothing but the node itself.
 * Kind:    NODE_CLIENT or NODE_SERVER without being a struct client or server: never asked for its client_status() or server_status().
 */
#ifndef SIM_WORLD_EXTERNAL_H
#define SIM_WORLD_EXTERNAL_H

#include "sim/world/world.h"

enum external_news {
    EXTERNAL_ACCEPTED, /* a server or client has dialed a foreign server */
    EXTERNAL_UP,
    EXTERNAL_OCTETS,
    EXTERNAL_DOWN, /* closed by the other end, reset or refused; the id is free again */
};

/* Before world_start().  Its steps take no time. */
uint32_t world_add_external(struct world *world, const char *name);
uint32_t world_add_foreign(struct world *world, const char *name, server_id_t server, bool is_observer);

/* Whether the node is a foreign server. */
bool world_is_foreign(const struct world *world, uint32_t node);

/* Whether it is a server whose disk is in the world. */
static inline bool world_keeps_disk(const struct world *world, uint32_t node)
{
    return world->nodes[node].kind == NODE_SERVER && !world_is_foreign(world, node);
}

/* Whether it is a server whose process is zksim's own, so that protocol/server/ can be asked about it. */
static inline bool world_has_own_server(const struct world *world, uint32_t node)
{
    return world_keeps_disk(world, node) && !world->nodes[node].is_apache;
}

/* Whether it can be stepped: it runs and is not paused. */
static inline bool external_is_ready(const struct world *world, uint32_t node)
{
    return world->nodes[node].life == LIFE_UP && !world->nodes[node].paused;
}

struct external_address {
    server_id_t server;
    enum channel channel;
    struct remote_address from; /* what the server learns of where it comes from */
    struct bytes id;            /* and of who it is: see INPUT_ACCEPTED */
};

/* The caller chooses a free id with CONN_DIALED set. */
void external_dial(struct world *world, uint32_t node, conn_id conn, const struct external_address *address);
void external_send(struct world *world, uint32_t node, conn_id conn, struct bytes octets);
void external_close(struct world *world, uint32_t node, conn_id conn);

/* Segments that are on their way to the other end and have not arrived. */
uint32_t external_under_way(const struct world *world, uint32_t node, conn_id conn);

#endif
