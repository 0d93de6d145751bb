/* throttle.h -- Two limits on outstanding requests: globalOutstandingLimit holds back clients, and
 * requestThrottleLimit holds back requests.
 *
 * A local client's request counts from its arrival until the final stage has finished it.  While the limit is
 * exceeded, a connection that sends another request (with an ordinary xid) is held.  One of its answers releases it,
 * once the limit is kept again or it has nothing outstanding.  In a quorum of n > 2 the limit is divided by n - 1.
 *
 * The pipeline holds at most requestThrottleLimit requests.  Others queue in front of it in order of arrival, and a
 * request is dropped if its connection has closed by its turn.
 *
 * Upstream: ServerCnxn.java (incrOutstandingAndCheckThrottle), ZooKeeperServer.java (shouldThrottle),
 * RequestThrottler.java.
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
