/* configure.h -- The fault `configure`: a server reads other settings, another list of servers or another id at its next start.
 *
 * Model:    a list stands for the server.N lines of one zoo.cfg, with reconfigEnabled=false and standaloneEnabled=false.  A machine
 *           that takes another server's id keeps its address, as with quorumListenOnAllIPs=true: the others reach it where they
 *           expect its former id, and it introduces itself with the new one.
 * Upstream: QuorumPeerConfig.java, QuorumCnxManager.java.
 */
#ifndef SIM_RUN_CONFIGURE_H
#define SIM_RUN_CONFIGURE_H

#include "sim/run/ensemble.h"

/* Prepares the servers for the scenario's `configure` lines, before any of them starts.  False with an error. */
bool configure_prepare(struct ensemble *ensemble, const struct scenario *scenario, GError **error);

/* Returns why this ensemble cannot have that fault, in a new string; NULL if it can. */
char *configure_problem(const struct ensemble *ensemble, const struct scenario_fault *fault);

/* The fault that one KEY=VALUE is for these nodes. */
struct fault configure_fault(const struct ensemble *ensemble, const struct scenario_change *change,
                             const struct node_set *nodes);

/* Changes what the servers will read. */
void configure_apply(const struct ensemble *ensemble, const struct fault *fault);

/* The configuration of a server with `ensemble->least` or `ensemble->most`. */
struct server_config configure_extreme(const struct settings *extreme);

/* Makes a server's OBSERVE_PATIENCE tell the longest waits of any server. */
void configure_patience(const struct ensemble *ensemble, struct observation *said);

/* Returns the VALUE of its KEY=VALUE in a new string. */
char *configure_argument(const struct ensemble *ensemble, const struct scenario_change *change);

#endif
