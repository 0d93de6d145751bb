/* live_foreign.h -- What people hear of the foreign servers: where they must be, and what they are to the others.
 *
 * Model:   a foreign server cannot be asked.  It leads if simulated servers follow it, and follows if its leader, a simulated one, serves it (role.h).
 *          Under a foreign leader nobody sees who else follows.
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

/* On stdout: what the zoo.cfg of a foreign server needs. */
void live_foreign_print_lines(const struct live_foreign *foreign);

/* On stdout: who joined, follows somebody else, or is gone since the last look. */
void live_foreign_look(struct live_foreign *foreign);

#endif
