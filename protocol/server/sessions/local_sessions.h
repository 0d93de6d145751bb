/* local_sessions.h -- Sessions that only the server knows at which their clients are (localSessionsEnabled).
 *
 *   (new) -> LOCAL       a client opens one: no transaction, no other server hears of it
 *   LOCAL -> upgrading   its client creates an ephemeral znode (localSessionsUpgradingEnabled): a createSession goes ahead of that request,
 *                        and from there on the leader keeps the session like any other
 *   LOCAL -> gone        closed, expired by this server's clock, or the server's role ends
 *
 * Such a session reads, writes and watches, but owns no ephemeral znodes: without the upgrade a create gets EPHEMERALONLOCALSESSION.  It cannot
 * move: another server calls it expired.  Its closeSession takes its turn behind its other requests, and is no transaction.
 * The leader executes writes of sessions that it does not know if another server may have them; they may also have ended a moment ago.
 * A standalone server has none.
 * Upstream: LocalSessionTracker.java, UpgradeableSessionTracker.java, LeaderSessionTracker.java, QuorumZooKeeperServer.java
 * (checkUpgradeSession).
 */
#ifndef PROTOCOL_SERVER_SESSIONS_LOCAL_SESSIONS_H
#define PROTOCOL_SERVER_SESSIONS_LOCAL_SESSIONS_H

#include "protocol/server/request.h"

struct connection;
struct server;

/* New sessions are local. */
bool local_sessions_are_on(const struct server *server);

/* Answers the handshake. */
void local_sessions_open(struct server *server, struct connection *connection);

/* A sign of life.  False: it is none of those. */
bool local_sessions_touch(struct server *server, session_id_t session, int32_t timeout_ms);

/* A request of an own client: what a local session must not do is marked in it.  Returns the createSession that has to go before it, or NULL. */
struct request *local_sessions_judge(struct server *server, struct request *request);

/* Nobody else can know whether it lives: the leader lets its requests pass. */
bool local_sessions_may_have(const struct server *server, session_id_t session);

/* It is closed, or TIMER_SESSION says that nothing was heard of it: its connection goes.  False: it is none of those. */
bool local_sessions_end(struct server *server, session_id_t session);

#endif
