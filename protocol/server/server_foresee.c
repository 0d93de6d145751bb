/* Finds the memory that a client's next request will need, for prefetching: its connection and its session. */
#include "protocol/base/fetch.h"
#include "protocol/server/server_state.h"

/* Returns the table that records session activity, or NULL if there has been none. */
static const UT_hash_table *signs_of_life(const struct server *server)
{
    if (server_is_leading(server)) {
        return server->sessions.sessions == NULL ? NULL : server->sessions.sessions->by_id.tbl;
    }
    return server->learner.touched == NULL ? NULL : server->learner.touched->hh.tbl;
}

void server_foresee(const struct node *node, conn_id conn, enum foresight stage)
{
    const struct server *server = (const struct server *)node;
    if (stage == FORESEE_NAME) {
        connections_fetch(&server->connections, conn);
        return;
    }
    const struct connection *connection = connections_find(&server->connections, conn);
    if (connection == NULL) {
        return;
    }
    if (stage == FORESEE_CONNECTION) {
        fetch(connection, sizeof *connection);
        return;
    }
    const UT_hash_table *sessions = signs_of_life(server);
    if (sessions == NULL) {
        return;
    }
    unsigned hash = table_hash(&connection->session, sizeof connection->session);
    if (stage == FORESEE_SESSION) {
        table_fetch_bucket(sessions, hash);
    } else {
        table_fetch_element(sessions, hash);
    }
}
