/* routes.h -- The path from a client or a server to its leader, and since when no fault has touched it (calm.h).
 *
 *   client -- server -- observer master, if any -- leader -- a quorum of its followers
 *
 * The quorum belongs to the path, because pings wait behind writes, and a server with too many open requests stops
 * reading from its clients.  Once a reconfiguration was proposed, a write may need any server.
 */
#ifndef CHECKER_HISTORY_ROUTES_H
#define CHECKER_HISTORY_ROUTES_H

#include "checker/history/history.h"

struct routes;

struct routes *routes_new(const struct history *history);
void routes_free(struct routes *routes);

/* These take the rows of the record in their order. */
void routes_observe(struct routes *routes, const struct observation_row *row);
void routes_suffer(struct routes *routes, const struct fault_row *row);

/* Returns the node of the leader that a server reaches, or -1. */
int32_t routes_leader(const struct routes *routes, int32_t server);

/* Since when the path from `node` through `server` has been complete and calm; RECORD_NEVER if it is not.  For a
 * server's own path, both are the same. */
int64_t routes_calm_from(const struct routes *routes, int32_t node, int32_t server, int64_t now_ns);

#endif
