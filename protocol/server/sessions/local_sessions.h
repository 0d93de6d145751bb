/* local_sessions.h -- Sessions that only the client's own server knows (localSessionsEnabled).
 *
 *   (new) -> LOCAL      a client opens one; there is no transaction, and no other server hears of it
 *   LOCAL -> upgrading  its client creates an ephemeral znode (localSessionsUpgradingEnabled): a createSession goes
 *                       ahead of that request, and from then on the leader tracks the session like any other
 *   LOCAL -> gone       it is closed or expires by this server's clock, or the server's role ends
 *
 * A local session reads, writes and watches, but owns no ephemeral znodes: without the upgrade, such a create gets
 * EPHEMERALONLOCALSESSION.  It cannot move, because another server treats it as expired.  Its closeSession queues
 * behind its other requests, and is not a transaction.  The leader executes writes of unknown sessions if another
 * server may own them, even though they may just have ended.  A standalone server has no local sessions.
 *
 * Upstream: LocalSessionTracker.java, UpgradeableSessionTracker.java, LeaderSessionTracker.java,
 * QuorumZooKeeperServer.java (checkUpgradeSession).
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

/* Notes activity of a session.  Returns false if the session is not local. */
bool local_sessions_touch(struct server *server, session_id_t session, int32_t timeout_ms);

/* Marks a request as refused if a local session may not make it.  Returns the createSession that must precede it, or
 * NULL. */
struct request *local_sessions_judge(struct server *server, struct request *request);

/* Whether the session may be local to another server.  The leader cannot know if it is alive, and lets its requests
 * pass. */
bool local_sessions_may_have(const struct server *server, session_id_t session);

/* Ends a session that was closed or timed out (TIMER_SESSION), and closes its connection.  Returns false if the
 * session is not local. */
bool local_sessions_end(struct server *server, session_id_t session);

#endif
