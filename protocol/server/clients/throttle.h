/* throttle.h -- Two limits to what is under way: globalOutstandingLimit holds clients, requestThrottleLimit requests.
 *
 * A request of an own client counts from its arrival until the final stage is through with it.  While more than the limit are under
 * way, a connection that asks once more (with an ordinary xid) is held; it is released with one of its answers, when the limit
 * is kept again or nothing of it is under way.  On a quorum of n > 2 the limit is divided by n - 1.
 * With requestThrottleLimit, no more requests than that are in the pipeline.  Others wait in front of it, in the order in which they came; one whose
 * connection has closed by the time of its turn is dropped.
 * Upstream: ServerCnxn.java (incrOutstandingAndCheckThrottle), ZooKeeperServer.java (shouldThrottle), RequestThrottler.java.
 */
#ifndef PROTOCOL_SERVER_CLIENTS_THROTTLE_H
#define PROTOCOL_SERVER_CLIENTS_THROTTLE_H

#include <stdbool.h>

struct connection;
struct request;
struct server;

/* False: the request has to wait, and is taken over. */
bool throttle_begin(struct server *server, struct connection *connection, struct request *request);

/* The next one that may go on now, or NULL. */
struct request *throttle_next(struct server *server);

/* `connection` is NULL if it is gone. */
void throttle_end(struct server *server, struct connection *connection, const struct request *request);

/* The pipeline is dropped: nothing is under way any more. */
void throttle_clear(struct server *server);

#endif
