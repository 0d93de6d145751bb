/* Implied heartbeats: ZooKeeper's timeouts as they would fire if every ping were sent, without the states of pings.
 *
 * A search has few pings or none, so every connection is silent, and even reliable timing would let the session of a
 * healthy client expire.  Here a timer that waits for silence fires only if the silence has a cause: the peer is down,
 * paused or cut off.  A ping is an event only where it does more than show that its sender lives.  In the same
 * way, a site of an atomic commit does not give up on a coordinator that is only waiting for another site.
 *
 * With reliable timing, these timers also wait until the servers and the client libraries have nothing else to do.
 * They do not wait for applications, because a client may hold its lock for longer than any timeout.
 */
#include "checker/explore/space/space_internal.h"

enum { END_DIALER, END_LISTENER };

struct view {
    const struct space *space;
    const uint32_t *vector;
    uint32_t trying; /* a bit for each node in an attempt that will fail by itself: see space_is_futile() */
};

/* The nodes at the other ends of some connections, a bit for each. */
struct linked {
    uint64_t all;
    uint64_t heard; /* those whose pings arrive */
};

static const struct site *site_of(const struct view *view, uint32_t node)
{
    return space_site(view->space, view->vector, node);
}

static bool reaches(const struct view *view, uint32_t node, uint32_t peer)
{
    const struct site *other = site_of(view, peer);
    return other->life == LIFE_UP && !other->paused &&
           !space_is_cut(space_budgets(view->space, view->vector), node, peer);
}

/* Looks at the open connections of which the node has that end: at `conn`, or at all if that is CONN_NONE. */
static struct linked find_linked(const struct view *view, uint32_t node, unsigned end, enum channel channel,
                                 conn_id conn)
{
    const struct space *space = view->space;
    struct pair *pair = &space->desk->shown;
    struct linked linked = {0, 0};
    for (uint32_t peer = 0; peer < space->node_count; peer++) {
        uint8_t entry = space->pair_entry[node][peer];
        if (entry == NO_ENTRY) {
            continue;
        }
        /* A leader and a learner ping each other only once both serve. */
        bool pings = channel != CHANNEL_QUORUM || (site_of(view, node)->serving && site_of(view, peer)->serving);
        space_decode_pair(space, view->vector[entry], pair);
        for (const struct pair_connection *of = pair->connections; of < pair->connections + pair->count; of++) {
            if (of->channel == channel && space->pair_sides[entry][pair_side_of_end(of, end)] == node &&
                of->state[end] == END_UP && (conn == CONN_NONE || of->conn[end] == conn)) {
                linked.all |= UINT64_C(1) << peer;
                linked.heard |= (uint64_t)(pings && reaches(view, node, peer) && of->state[1 - end] != END_GONE)
                                << peer;
            }
        }
    }
    return linked;
}

/* Returns the node that this one has dialed and still hears, or NULL. */
static const struct site *upstream_of(const struct view *view, uint32_t node, enum channel channel)
{
    uint64_t heard = find_linked(view, node, END_DIALER, channel, CONN_NONE).heard;
    return heard == 0 ? NULL : site_of(view, (uint32_t)__builtin_ctzll(heard));
}

/* Whether the client will find a server if it goes through its connect string.  It is taken to do so in time. */
static bool can_reconnect(const struct view *view, const struct site *client)
{
    for (uint32_t node = 0; node < view->space->node_count; node++) {
        const struct site *server = site_of(view, node);
        if ((server->serving || server->read_only) && reaches(view, client->node, node) &&
            (client->hosts >> view->space->monitors_config.server_ids[node] & 1U) != 0) {
            return true;
        }
    }
    return false;
}

/* A client that is only cut off closes the connection itself, and earlier. */
static bool has_paused_client(const struct view *view, uint32_t server, conn_id conn)
{
    uint64_t client = find_linked(view, server, END_LISTENER, CHANNEL_CLIENT, conn).all;
    return client != 0 && site_of(view, (uint32_t)__builtin_ctzll(client))->paused;
}

static bool may_expire(const struct view *view, session_id_t session)
{
    const struct site *client = space_session_owner(view->space, view->vector, session);
    if (client == NULL || client->paused) {
        return true;
    }
    if (client->session_state != SESSION_CONNECTED) {
        return client->session_state == SESSION_CONNECTED_READ_ONLY || !can_reconnect(view, client);
    }
    /* A client that does not hear its server notices that before its session expires.  But a learner that has lost
     * its leader still answers pings, so its client is not told unless the learner gives up in time. */
    const struct site *server = upstream_of(view, client->node, CHANNEL_CLIENT);
    for (uint32_t hops = 0; server != NULL && server->peer_state != PEER_LEADING && hops < SPACE_NODES_MAX; hops++) {
        const struct site *next = upstream_of(view, server->node, CHANNEL_QUORUM);
        if (next == NULL) {
            return client->read_timeout < server->read_timeout;
        }
        server = next;
    }
    return false;
}

static bool reaches_quorum(const struct view *view, uint32_t node)
{
    uint64_t servers = 0;
    for (uint32_t peer = 0; peer < view->space->node_count; peer++) {
        servers |= (uint64_t)reaches(view, node, peer) << peer;
    }
    return space_is_quorum(view->space, view->vector, servers & view->space->monitors_config.servers);
}

static bool has_lost_quorum(const struct view *view, uint32_t node)
{
    uint64_t learners = find_linked(view, node, END_LISTENER, CHANNEL_QUORUM, CONN_NONE).all;
    return site_of(view, node)->peer_state == PEER_LEADING &&
           !space_is_quorum(view->space, view->vector, learners | UINT64_C(1) << node);
}

/* A coordinator waits less long than its participants, and then tells those that it reaches. */
static bool will_hear_coordinator(const struct view *view, uint32_t node)
{
    const struct site *coordinator = site_of(view, (uint32_t)__builtin_ctzll(view->space->monitors_config.sites));
    return node != coordinator->node && reaches(view, node, coordinator->node) &&
           (coordinator->classes >> CLASS_TIMEOUT & 1U) != 0;
}

static bool has_cause(const struct view *view, const struct space_event *event)
{
    switch (event->timer) {
    case TIMER_HANDLER_READ:
        return find_linked(view, event->node, END_LISTENER, CHANNEL_QUORUM, (conn_id)event->subject).heard == 0;
    case TIMER_CONNECTION:
        return has_paused_client(view, event->node, (conn_id)event->subject);
    case TIMER_LEARNER_READ:
        return upstream_of(view, event->node, CHANNEL_QUORUM) == NULL;
    case TIMER_CLIENT_READ:
        return upstream_of(view, event->node, CHANNEL_CLIENT) == NULL;
    case TIMER_SESSION:
        return may_expire(view, (session_id_t)event->subject);
    case TIMER_NONE: /* a client gives up dialing by its next timer */
        return event->kind != MOVE_CONNECT_TIMEOUT || !site_of(view, event->node)->is_client;
    case TIMER_CLIENT_CONNECT: /* without a server to find, it would only go round its connect string */
        return (view->trying >> event->node & 1U) == 0 && can_reconnect(view, site_of(view, event->node));
    case TIMER_CLIENT_EXPIRE: /* without a session to lose, it would only begin again */
        return site_of(view, event->node)->session != 0 && !can_reconnect(view, site_of(view, event->node));
    case TIMER_LEADER_PING: /* this is when a leader counts its followers */
        return has_lost_quorum(view, event->node);
    case TIMER_ELECTION_NOTIFY:
        return reaches_quorum(view, event->node);
    case TIMER_COMMIT_TIMEOUT:
        return !will_hear_coordinator(view, event->node);
    case TIMER_CLIENT_PING:
        return false;
    default:
        return true;
    }
}

/* A session whose client has not heard of it yet has no owner either. */
static bool is_abandoned(const struct view *view, session_id_t session)
{
    const struct site *owner = space_session_owner(view->space, view->vector, session);
    bool has_ended = false, is_connecting = false;
    for (uint64_t rest = view->space->monitors_config.clients; rest != 0; rest &= rest - 1) {
        const struct site *client = site_of(view, (uint32_t)__builtin_ctzll(rest));
        has_ended |= client->life != LIFE_UP || client->restarted;
        is_connecting |= client->is_client && client->session_state == SESSION_CONNECTING;
    }
    return owner != NULL ? owner->paused : has_ended && !is_connecting;
}

/* A recipe's own timers race with ZooKeeper's messages, and so does the end of a session whose client is silent.  The
 * user can rule that out. */
static bool races_with_recipe(const struct view *view, const struct space_event *event)
{
    const struct space *space = view->space;
    if (!space->has_recipe || (space->plan.gives_timing && space->plan.timing == EXPLORE_TIMING_RELIABLE)) {
        return false;
    }
    return event->timer == TIMER_PLUGIN ||
           (event->timer == TIMER_SESSION && is_abandoned(view, (session_id_t)event->subject));
}

uint32_t space_imply_heartbeats(const struct space *space, const uint32_t *vector, struct space_event *events,
                                uint32_t count, enum explore_timing timing)
{
    struct view view = {space, vector, 0};
    bool is_early = false;
    for (uint32_t i = 0; i < count && !is_early && timing == EXPLORE_TIMING_RELIABLE; i++) {
        enum move_class class = (enum move_class)events[i].event_class;
        if (class < MOVE_CLASS_PROMPT_COUNT && class != CLASS_REQUEST && class != CLASS_WAKE_UP) {
            is_early = !space_is_futile(space, vector, &events[i]);
            view.trying |= 1U << events[i].node | 1U << space_sender(space, &events[i]);
        }
    }
    uint32_t kept = 0;
    for (uint32_t i = 0; i < count; i++) {
        bool is_timer = events[i].event_class == CLASS_TIMEOUT || events[i].event_class == CLASS_PING;
        if (!is_timer || races_with_recipe(&view, &events[i]) || (!is_early && has_cause(&view, &events[i]))) {
            events[kept++] = events[i];
        }
    }
    return kept;
}

/* A client that could reconnect need not do so in a cycle, because its servers may turn it away. */
static bool ends_absent_session(const struct view *view, const struct space_event *event)
{
    const struct site *client = event->timer == TIMER_SESSION
                                    ? space_session_owner(view->space, view->vector, (session_id_t)event->subject)
                                : event->timer == TIMER_CLIENT_EXPIRE ? site_of(view, event->node)
                                                                      : NULL;
    return client != NULL && client->session != 0 && client->session_state != SESSION_CONNECTED;
}

uint32_t space_keep_timers_with_cause(const struct space *space, const uint32_t *vector, struct space_event *events,
                                      uint32_t count)
{
    const struct view view = {space, vector, 0};
    uint32_t kept = 0;
    for (uint32_t i = 0; i < count; i++) {
        const bool is_timer = events[i].event_class == CLASS_TIMEOUT || events[i].event_class == CLASS_PING;
        if (!is_timer || has_cause(&view, &events[i]) || ends_absent_session(&view, &events[i])) {
            events[kept++] = events[i];
        }
    }
    return kept;
}
