/* live_quorum.h -- The quorum and election ports of the simulated servers, and the foreign servers that use them.
 *
 *   foreign server ~~socket~~ [ wire ] --external.h--> link --> simulated server
 *
 * A foreign server is a member of the ensemble that runs elsewhere, such as Apache ZooKeeper's.  It dials our
 * servers' ports, and ours dial its ports.  Each real connection maps to a simulated one, and the bytes pass
 * unchanged.  The dialer identifies itself in its first message.  Two foreign servers also reach each other through
 * ports here, so faults affect all links.
 *
 * If Q is the first port, the quorum port of server K is Q + K - 1.  Its election port is 1000 higher, and a foreign
 * server's client port 2000 higher.  Foreign servers reach each other at 3000 (quorum) and 4000 (election) higher.
 *
 * When one side closes, the other is closed once it has all earlier data.  The ports of an ended process refuse
 * connections.  A machine without power, or behind a partition, accepts them and stays silent.
 *
 * A foreign server that reads nothing blocks nobody: its data waits here until its leader or learner gives up on it.
 * Setup fails if a port is in use; after that, a foreign server can break only its own connections.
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

/* Call it after the world has advanced.  It connects, writes, closes, and listens for servers that now run. */
void live_quorum_tend(struct live_quorum *quorum);

void live_quorum_free(struct live_quorum *quorum);

/* "127.0.0.1:2888:3888:participant" in a new string: where the server is for that other one, or for itself. */
char *live_quorum_address(const struct live_quorum *quorum, server_id_t server, server_id_t viewer);

/* "127.0.0.1:3888", in the same way. */
char *live_quorum_election_address(const struct live_quorum *quorum, server_id_t server, server_id_t viewer);

/* Where a foreign server's own client port is expected. */
uint16_t live_quorum_client_port(const struct live_quorum *quorum, server_id_t server);

/* The application of a foreign server's node, which passes events to the wires.  Give it to world_set_application()
 * with the address of a pointer to them. */
extern const struct application_calls live_quorum_application;

#endif
