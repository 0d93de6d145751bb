/* Whether clients get a server and answers in time while a quorum of the members serves.
 *
 * A client is judged while its machine is sound and it has a sound link to a member that serves.  It is not while it is
 * connected to a read-only server, or to a server that may go on answering its pings without being such a member:
 * Apache's client stays there.
 */
#include "checker/history/explain.h"
#include "checker/history/requests.h"
#include "checker/passes/servers/quorum.h"
#include "protocol/client/client.h"
#include "protocol/wire/op.h"
#include "sim/record/queries.h"

#define MS ((int64_t)NS_PER_MS)
#define PAUSE_NS (1100 * MS)  /* at most, before a client dials */
#define ROUND_NS (1000 * MS)  /* once it has tried all servers */
#define MARGIN_NS (1000 * MS) /* for a session, and for an application that asks again after an error */

/* Requests in a row of which none was answered in between. */
struct wait {
    int64_t from_ns, until_ns;
    int32_t operation; /* the first */
};

struct quorum_client {
    struct condition condition;
    int64_t from_ns; /* what came before is not judged */
    int32_t state;   /* enum session_state; SESSION_CLOSED: it wants nothing */
    int64_t state_ns;
    int32_t server; /* node */
    GArray *waits;  /* struct wait, the long ones; NULL: none */
    guint next_wait;
};

struct quorum_clients {
    struct quorum_client *all; /* by node */
    guint count;
    int64_t hosts;
    bool are_judged;
};

/* ---- bounds ---- */

/* Each server that does not take the client costs its share of the timeout, for dialing and again for the handshake. */
static int64_t search_ns(const struct quorum_pass *pass, int64_t hosts, int64_t reachable)
{
    int64_t share_ns = pass->settings.longest_session / hosts;
    int64_t bound_ns = MAX(hosts - reachable, 0) * (PAUSE_NS + 2 * share_ns) + 2 * PAUSE_NS + ROUND_NS + MARGIN_NS;
    return bound_ns + bound_ns / 16;
}

/* Its server may be silent, or may not yet have noticed that it has no quorum. */
static int64_t leave_ns(const struct quorum_pass *pass)
{
    return MAX(pass->settings.longest_session * 3 / 4, quorum_notice_ns(&pass->settings)) + MARGIN_NS;
}

/* ---- long waits ---- */

static void keep_if_long(struct quorum_client *client, const struct wait *wait, int64_t least_ns)
{
    if (wait->operation != NO_INDEX && wait->until_ns - wait->from_ns > least_ns) {
        client->waits = client->waits != NULL ? client->waits : g_array_new(FALSE, FALSE, sizeof *wait);
        g_array_append_vals(client->waits, wait, 1);
    }
}

static bool is_awaited(const struct record *record, const struct operation_row *row)
{
    return row->parent == 0 && row->opcode != OP_CLOSE_SESSION && !operation_is_users(row) &&
           (row->outcome != OUTCOME_PENDING || !operation_is_abandoned(record, row));
}

static void find_waits(const struct quorum_pass *pass, struct quorum_clients *clients)
{
    const struct record *record = pass->history->record;
    int64_t least_ns = leave_ns(pass) + search_ns(pass, clients->hosts, clients->hosts);
    struct wait *open = g_new0(struct wait, clients->count);
    for (guint i = 0; i < clients->count; i++) {
        open[i].operation = NO_INDEX;
    }
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = operation_at(pass->history, i);
        struct wait *wait = &open[row->client];
        if (!is_awaited(record, row)) {
            continue;
        }
        if (wait->operation == NO_INDEX || row->invoked_ns - MARGIN_NS > wait->until_ns) {
            keep_if_long(&clients->all[row->client], wait, least_ns);
            *wait = (struct wait){MAX(row->invoked_ns, wait->until_ns), wait->until_ns, (int32_t)i};
        }
        bool is_told = operation_is_answered(row) || row->error == ZSESSIONEXPIRED || row->error == ZAUTHFAILED;
        wait->until_ns = is_told ? row->returned_ns : MAX(wait->until_ns, row->returned_ns);
        if (is_told) {
            keep_if_long(&clients->all[row->client], wait, least_ns);
            wait->operation = NO_INDEX;
        }
    }
    for (guint i = 0; i < clients->count; i++) {
        keep_if_long(&clients->all[i], &open[i], least_ns);
    }
    g_free(open);
}

/* Nobody knows how clients from outside look for a server, and no session is opened in less than a write and a few
 * messages. */
struct quorum_clients *quorum_clients_new(const struct quorum_pass *pass)
{
    const struct quorum_settings *settings = &pass->settings;
    struct quorum_clients *clients = g_new0(struct quorum_clients, 1);
    clients->count = pass->history->record->nodes->len;
    clients->all = g_new0(struct quorum_client, clients->count);
    clients->hosts = MIN(__builtin_popcountll(pass->all), CLIENT_SERVERS_USUAL);
    clients->are_judged = !history_has_strangers(pass->history) && settings->shortest_session / clients->hosts >=
                                                                       6 * settings->message + settings->slow_write / 2;
    for (guint i = 0; i < clients->count; i++) {
        clients->all[i] = (struct quorum_client){.condition = {pass->all, pass->all, true, 0}, .state = SESSION_CLOSED};
    }
    if (clients->are_judged) {
        find_waits(pass, clients);
    }
    return clients;
}

void quorum_clients_free(struct quorum_clients *clients)
{
    for (guint i = 0; i < clients->count; i++) {
        g_clear_pointer(&clients->all[i].waits, g_array_unref);
    }
    g_free(clients->all);
    g_free(clients);
}

/* ---- judging ---- */

static bool is_seeking(int32_t state)
{
    return state == SESSION_CONNECTING || state == SESSION_DISCONNECTED;
}

static bool is_judged(const struct quorum_pass *pass, const struct quorum_client *client)
{
    if (!client->condition.is_machine_sound || client->state != SESSION_CONNECTED || client->server < 0) {
        return client->condition.is_machine_sound && is_seeking(client->state);
    }
    int64_t id = g_array_index(pass->history->record->nodes, struct node_row, client->server).server;
    uint64_t bit = quorum_bit(id);
    bool is_silent = bit != 0 && (bit & (pass->members | pass->heard)) == 0;
    return is_silent || ((bit & client->condition.sound) != 0 && pass->servers[id].steady_ns != RECORD_NEVER);
}

/* A server hangs up on a request that is longer than jute.maxbuffer. */
static bool has_asked_too_much(const struct history *history, int32_t node, int64_t from_ns, int64_t until_ns)
{
    for (guint i = 0; i < history->too_long->len; i++) {
        const struct operation_row *row = operation_at(history, g_array_index(history->too_long, guint, i));
        if (row->client == node && row->invoked_ns <= until_ns && request_end_ns(history->record, row) >= from_ns) {
            return true;
        }
    }
    return false;
}

/* `wait` is NULL for a client without a server. */
static void report_starved(struct quorum_pass *pass, int32_t node, const struct wait *wait, int64_t from_ns,
                           int64_t bound_ns)
{
    int64_t share_ns = pass->settings.shortest_session / pass->clients->hosts;
    pass->clients->all[node].from_ns = pass->now_ns;
    if (quorum_was_overloaded(pass, from_ns, from_ns + bound_ns, share_ns / 2) || quorum_is_in_doubt(pass) ||
        has_asked_too_much(pass->history, node, from_ns, from_ns + bound_ns)) {
        return;
    }
    pass->report->checked++;
    if (!report_violation(pass->report, wait == NULL ? "quorum-not-found" : "quorum-not-answering")) {
        return;
    }
    struct finding *finding = pass->report->finding;
    finding_summary(finding, "A quorum had a leader, but a client that could reach it %s.",
                    wait == NULL ? "found no server" : "got no answer");
    quorum_explain(pass, finding, from_ns);
    if (wait != NULL) {
        finding_operation(finding, wait->operation);
    }
    finding->wait =
        (struct finding_wait){node, from_ns, wait == NULL ? pass->now_ns : MIN(wait->until_ns, pass->now_ns)};
    finding_node(finding, node, "had no %s from %s to %s", wait == NULL ? "connection" : "answer",
                 finding_instant(finding, from_ns), finding_bound(finding, finding->wait.until_ns));
    finding_allowed(finding, "it gets one before %s", finding_instant(finding, from_ns + bound_ns));
}

/* The zxid of its last reply until then, if that is the start of an epoch and no transaction; else 0. */
static int64_t epoch_start_seen(const struct history *history, int32_t node, int64_t until_ns)
{
    int64_t seen = 0;
    for (guint i = 0; i < history->record->operations->len; i++) {
        const struct operation_row *row = operation_at(history, i);
        if (row->client == node && operation_is_answered(row) && row->returned_ns <= until_ns && row->zxid > 0) {
            seen = row->zxid;
        }
    }
    return zxid_counter((zxid_t)seen) == 0 ? seen : 0;
}

/* A leader puts the start of its epoch into its replies (Leader.startZkServer).  A learner that got no snapshot stays at
 * its last transaction, and refuses whoever has seen more (ZooKeeperServer.processConnectRequest) until the next write. */
static int64_t admits_from_ns(const struct quorum_pass *pass, uint64_t id, int64_t seen)
{
    const struct quorum_server *server = &pass->servers[id];
    if (seen == 0 || server->leader == (int64_t)id) {
        return server->steady_ns;
    }
    EACH_OBSERVATION (row, pass->history->record, KINDS(OBSERVE_FOLLOWING, OBSERVE_DELIVERED), server->node,
                      since_ns(server->role_ns)) {
        if ((row->type == OBSERVE_FOLLOWING ? row->following.zxid : row->delivered.zxid) >= seen) {
            return MAX(server->steady_ns, row->time_ns);
        }
    }
    return RECORD_NEVER;
}

struct search {
    int64_t reachable; /* members that the client reaches, and that would have taken it for a while */
    int64_t from_ns;   /* since when all of them would */
};

static struct search search_of(const struct quorum_pass *pass, const struct quorum_client *client, int64_t seen)
{
    struct search search = {0, MAX(MAX(client->from_ns, client->condition.from_ns), pass->served_ns)};
    int64_t latest_ns = pass->now_ns - search_ns(pass, pass->clients->hosts, pass->clients->hosts);
    EACH_SERVER(id, search.from_ns < pass->now_ns ? pass->members & client->condition.sound : 0)
    {
        int64_t admits_ns = admits_from_ns(pass, id, seen);
        if (admits_ns < latest_ns) {
            search.from_ns = MAX(search.from_ns, admits_ns);
            search.reachable++;
        }
    }
    return search;
}

static int64_t allowed_ns(const struct quorum_pass *pass, const struct quorum_client *client, const struct wait *wait,
                          struct search search)
{
    int64_t bound_ns = search_ns(pass, pass->clients->hosts, search.reachable);
    if (wait != NULL) {
        bound_ns += leave_ns(pass);
    } else if (client->state_ns < search.from_ns) {
        /* It may still wait, for its share of the timeout, at a server that was not there when it dialed (ClientCnxn's connectTimeout). */
        bound_ns += pass->settings.longest_session / pass->clients->hosts;
    }
    return bound_ns + bound_ns / 100 * (pass->settings.backoff.client - 100);
}

/* Whether it took too long.  `wait` is NULL for a client without a server. */
static bool judge_wait(struct quorum_pass *pass, int32_t node, const struct wait *wait, struct search search)
{
    const struct quorum_client *client = &pass->clients->all[node];
    int64_t since_ns = wait == NULL ? client->state_ns : wait->from_ns;
    int64_t until_ns = wait == NULL ? pass->now_ns : MIN(wait->until_ns, pass->now_ns);
    if (until_ns - MAX(search.from_ns, since_ns) <= allowed_ns(pass, client, wait, search)) {
        return false;
    }
    search = search_of(pass, client, epoch_start_seen(pass->history, node, since_ns)); /* only now, for it is slow */
    int64_t from_ns = MAX(search.from_ns, since_ns), bound_ns = allowed_ns(pass, client, wait, search);
    if (search.reachable == 0 || until_ns - from_ns <= bound_ns) {
        return false;
    }
    report_starved(pass, node, wait, from_ns, bound_ns);
    return true;
}

static void judge_client(struct quorum_pass *pass, int32_t node)
{
    struct quorum_client *client = &pass->clients->all[node];
    if (pass->history->streams[node] > 0 || !is_judged(pass, client)) {
        client->from_ns = MAX(client->from_ns, pass->now_ns);
        return;
    }
    struct search search = search_of(pass, client, 0);
    if (search.reachable == 0 || (is_seeking(client->state) && judge_wait(pass, node, NULL, search))) {
        return;
    }
    for (guint i = client->next_wait; client->waits != NULL && i < client->waits->len; i++) {
        const struct wait *wait = &g_array_index(client->waits, struct wait, i);
        if (judge_wait(pass, node, wait, search)) {
            return;
        }
        client->next_wait += i == client->next_wait && wait->until_ns <= pass->now_ns;
    }
}

void quorum_judge_clients(struct quorum_pass *pass)
{
    bool are_judged = pass->clients->are_judged && pass->served_ns != RECORD_NEVER;
    for (guint i = 0; are_judged && i < pass->clients->count; i++) {
        judge_client(pass, (int32_t)i);
    }
}

/* Judges the client's wait up to now, and returns the client. */
static struct quorum_client *before_change(struct quorum_pass *pass, int32_t node)
{
    if (pass->clients->are_judged) {
        judge_client(pass, node);
    }
    return &pass->clients->all[node];
}

void quorum_client_session(struct quorum_pass *pass, const struct session_row *row)
{
    struct quorum_client *client = before_change(pass, row->client);
    client->state = row->state;
    client->state_ns = row->time_ns;
    client->server = row->server;
}

void quorum_client_condition(struct quorum_pass *pass, int32_t node, const struct condition *condition)
{
    before_change(pass, node)->condition = *condition;
}

void quorum_client_ended(struct quorum_pass *pass, int32_t node)
{
    before_change(pass, node)->state = SESSION_CLOSED;
}
