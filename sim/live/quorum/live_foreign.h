/* live_foreign.h -- Tells the user where the foreign servers must run, and which roles they have.
 *
 * A foreign server cannot be queried.  It counts as leading if simulated servers follow it, and as following if a
 * simulated leader serves it (role.h).  Under a foreign leader, other foreign followers are not visible.
 */
#ifndef SIM_LIVE_QUORUM_LIVE_FOREIGN_H
#define SIM_LIVE_QUORUM_LIVE_FOREIGN_H

#include "sim/live/ports/live_port.h"
#include "sim/live/quorum/live_quorum.h"

struct ensemble;

struct live_foreign {
    const struct ensemble *ensemble;
    const struct live_quorum *quorum;
    const struct live_ports *ports;
    char *first_config[LIVE_SERVERS_MAX]; /* of each simulated server */
    char *election_address[LIVE_SERVERS_MAX];
    server_id_t leader[LIVE_SERVERS_MAX]; /* that each was last said to follow or to be; 0: none */
};

/* Tells the simulated servers their addresses, before they boot. */
void live_foreign_begin(struct live_foreign *foreign, const struct ensemble *ensemble, const struct live_quorum *quorum,
                        const struct live_ports *ports);
void live_foreign_end(struct live_foreign *foreign);

/* Prints the lines that a foreign server's zoo.cfg needs. */
void live_foreign_print_lines(const struct live_foreign *foreign);

/* Prints the servers that have joined, changed their leader or left since the last call. */
void live_foreign_look(struct live_foreign *foreign);

#endif
