/* Checks that a server's bookkeeping of znodes, sessions, watches and clients is consistent.  This is too costly for
 * every step. */
#include "protocol/base/ensure.h"
#include "protocol/inventory.h"
#include "protocol/server/server_state.h"

/* Returns how many wait. */
static uint64_t check_expiry(const struct expiry_queue *queue)
{
    const struct expiry_bucket *bucket;
    const struct expiry_entry *entry;
    instant_ns before = 0;
    uint64_t count = 0;
    TAILQ_FOREACH(bucket, &queue->buckets, in_queue)
    {
        ensure(bucket->at > before && bucket->at % queue->tick_ns == 0);
        ensure(!TAILQ_EMPTY(&bucket->entries));
        before = bucket->at;
        TAILQ_FOREACH(entry, &bucket->entries, in_bucket)
        {
            ensure(entry->bucket == bucket);
            count++;
        }
    }
    return count;
}

static void check_tracker(const struct session_tracker *tracker)
{
    uint64_t open = 0;
    for (const struct tracked_session *session = tracker->sessions; session != NULL; session = session->by_id.next) {
        ensure(session->closing == (session->expiry.bucket == NULL));
        ensure(session->timeout_ms > 0);
        open += !session->closing;
    }
    ensure(check_expiry(&tracker->expiry) == open);
}

static void check_clients(const struct server *server)
{
    const struct connection *connection;
    uint64_t clients = 0, watching = 0;
    TAILQ_FOREACH(connection, &server->connections.list, in_list)
    {
        ensure(connection->inbound_length <= connection->inbound_capacity);
        ensure((connection->inbound_length == 0) == (connection->inbound == NULL));
        ensure(connection->next_reread == NULL);
        ensure(connection->open || (connection->id & CONN_DIALED) != 0);
        if (connection->channel == CHANNEL_CLIENT) {
            ensure(connection->client_state != CLIENT_ATTACHING || connection->held);
            clients++;
            watching += watches_count_of(server->watches, connection->id);
        }
    }
    ensure(check_expiry(&server->idle) == clients);
    ensure(watching == server->watches->count);
}

/* A leader that has applied everything it prepared has no pending changes. */
static void check_idle_leader(const struct server *server)
{
    const struct tracked_session *tracked;
    ensure(TAILQ_EMPTY(&server->prep.records) && server->prep.newest == NULL && server->prep.digest_change == 0);
    for (tracked = server->sessions.sessions; tracked != NULL; tracked = tracked->by_id.next) {
        ensure(!tracked->closing && tree_session_is_open(server->tree, tracked->id));
    }
}

/* A transaction can be rolled back only while it is being prepared. */
static void check_pending_view(const struct prep *prep)
{
    const struct change_record *record;
    uint64_t digest_change = 0;
    TAILQ_FOREACH(record, &prep->records, next)
    {
        ensure(record->shadowed == NULL && record->zxid <= prep->last_zxid);
        digest_change += record->digest_change;
    }
    ensure(digest_change == prep->digest_change);
}

/* The members of a group are adjacent. */
static void check_hierarchy(const struct hierarchy *hierarchy)
{
    for (uint32_t i = 1; hierarchy != NULL && i < hierarchy->count; i++) {
        ensure(hierarchy->seats[i - 1].group <= hierarchy->seats[i].group);
    }
}

static void check_leadership(const struct server *server)
{
    bool sweeps = server->containers.check_at != INSTANT_NEVER;
    if (!server_is_leading(server)) {
        ensure(!sweeps && TAILQ_EMPTY(&server->prep.records));
    } else if (server->serving) {
        ensure(sweeps == !TAILQ_EMPTY(&server->tree->containers));
        if (server->tree->last_processed >= server->prep.last_zxid) {
            check_idle_leader(server);
        }
    }
}

void server_check_books(const struct node *node)
{
    const struct server *server = (const struct server *)node;
    if (server->phase == PHASE_HALTED || !flaws_are_off(&server->config.flaws)) {
        return;
    }
    tree_check(server->tree);
    watches_check(server->watches);
    check_tracker(&server->sessions);
    check_tracker(&server->local);
    check_clients(server);
    check_leadership(server);
    check_pending_view(&server->prep);
    check_hierarchy(server->verifier.quorum.hierarchy);
    check_hierarchy(server->last_seen.quorum.hierarchy);
}

uint64_t server_book_entries(const struct node *node)
{
    const struct server *server = (const struct server *)node;
    return server->tree == NULL ? 0 : server->tree->node_count + server->tree->session_count + server->watches->count;
}
