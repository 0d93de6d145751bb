/* live_quorum.h -- The quorum and election ports of the simulated servers, and the foreign servers that use them.
 *
 *   foreign server ~~socket~~ [ wire ] --external.h--> link --> simulated server
 *
 * Model:   a foreign server is a member of the ensemble that runs somewhere else, such as Apache ZooKeeper's.  It dials our servers' ports, and ours
 *          dial its: each connection of the one kind becomes one of the other, and the octets pass as they are.  Who dials says so in its first message.
 *          Two foreign servers reach each other through ports here, too, so faults hit all links.
 * Ports:   of server K, counted from the first one, Q: quorum Q + K - 1, and above that election 1000, clients of a foreign server 2000, and those
 *          by which another foreign server reaches a foreign one 3000 (quorum) and 4000 (election).
 * Ends:    one side closes        the other one is closed when it has what was sent before
 *          a process ends         its ports refuse; a machine without power accepts and says nothing, as do all behind a partition
 * Limits:  a foreign server that takes nothing holds up nobody: what is sent to it waits here, until its leader or learner gives it up.
 * Errors:  a port in use when they are taken; later a foreign server can break nothing but its own connections.
 */
#ifndef SIM_LIVE_QUORUM_LIVE_QUORUM_H
#define SIM_LIVE_QUORUM_LIVE_QUORUM_H

#include <gio/gio.h>

#include "sim/world/world.h"

#define LIVE_QUORUM_PORT 2888 /* of server 1, as in Apache's examples */
#define LIVE_QUORUM_PORT_MAX (65535 - 4000 - 16)

struct live_quorum_config {
    struct world *world;
    const uint32_t *servers; /* nodes, by server id from 1 */
    uint32_t server_count;
    const char *address;      /* of all servers */
    uint16_t port;            /* Q; 0: free ones */
    void (*stir)(void *self); /* as in live_port.h */
    void (*log)(void *self, const char *text);
    void *self;
};

struct live_quorum;

/* Takes the ports of the simulated servers; NULL with an error. */
struct live_quorum *live_quorum_new(const struct live_quorum_config *config, GError **error);

/* After the world moved: connects, writes, closes, listens where a server runs now. */
void live_quorum_tend(struct live_quorum *quorum);

void live_quorum_free(struct live_quorum *quorum);

/* "127.0.0.1:2888:3888:participant" in a new string: where the server is for that other one, or for itself. */
char *live_quorum_address(const struct live_quorum *quorum, server_id_t server, server_id_t viewer);

/* "127.0.0.1:3888", in the same way. */
char *live_quorum_election_address(const struct live_quorum *quorum, server_id_t server, server_id_t viewer);

/* Where a foreign server's own client port is expected. */
uint16_t live_quorum_client_port(const struct live_quorum *quorum, server_id_t server);

/* What application of a foreign server's node hands news to the wires; of world_set_application(), with the address of a pointer to them. */
extern const struct application_calls live_quorum_application;

#endif
