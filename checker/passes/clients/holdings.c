#include "checker/passes/clients/holdings.h"

#include <inttypes.h>

#include "checker/history/explain.h"
#include "checker/history/final_facts.h"
#include "checker/history/patience.h"
#include "checker/history/tree_listing.h"
#include "checker/passes/clients/statistics.h"
#include "protocol/inventory.h"
#include "protocol/node.h"
#include "sim/base/text/plural.h"
#include "sim/record/queries.h"

#define NOTICED_NS (2 * (int64_t)NS_PER_SECOND)

struct holdings holdings_of(struct history *history)
{
    struct holdings holdings = {.history = history, .least = INT64_MAX};
    for (guint k = 0; k < history->final_facts->len; k++) {
        const struct observation *said = &final_fact_at(history, k)->observation;
        bool is_compared =
            said->type == OBSERVE_INVENTORY || said->type == OBSERVE_QUOTAS || said->type == OBSERVE_TREE_SIZE;
        holdings.least = is_compared ? MIN(holdings.least, said->any_zxid.zxid) : holdings.least;
    }
    return holdings;
}

static void tell_difference(struct history *history, struct finding *finding, const struct observation_row *row)
{
    struct tree_search *search = history->record->probe == NULL ? NULL : history->record->probe->self;
    if (search != NULL && row == observation_at(history, search->row)) {
        tree_listing_free(search->listings[1]);
        search->listings[1] = tree_listing_of_history(history);
    }
    finding_trees(finding, row);
}

static void report(struct history *history, const struct observation_row *row, const char *check, const char *what,
                   int64_t want, int64_t got)
{
    struct report *report = &history->reports[GUARANTEE_REPLICA_AGREEMENT];
    if (!report_violation(report, check)) {
        return;
    }
    finding_summary(report->finding, "When the run ended, a server had other %s than the transactions make.", what);
    finding_observation(report->finding, row, "had applied all up to %s",
                        finding_zxid(report->finding, row->inventory.zxid));
    finding_allowed(report->finding, "%" PRId64 " %s, each with what the transactions gave it", want, what);
    if (want != got) {
        finding_seen(report->finding, "%" PRId64 " %s", got, what);
    }
    tell_difference(history, report->finding, row);
}

static void compare_quotas(struct history *history, const struct observation_row *row)
{
    uint64_t sum;
    struct report *report = &history->reports[GUARANTEE_REPLICA_AGREEMENT];
    if (!spec_statistics(history->spec, &sum) || sum == (uint64_t)row->quotas.sum ||
        !report_violation(report, "wrong-quota-statistics")) {
        return;
    }
    finding_summary(report->finding, "When the run ended, the statistics of a quota were not those of its subtree.");
    finding_observation(report->finding, row, "had applied all up to %s",
                        finding_zxid(report->finding, row->quotas.zxid));
    finding_allowed(report->finding, "they count the znodes and the bytes of the subtree");
    tell_difference(history, report->finding, row);
}

/* What the server says of its tree in four-letter words. */
static void compare_size(struct history *history, const struct observation_row *row, const struct spec_size *size)
{
    const struct {
        const char *check, *what;
        int64_t want, got;
    } counts[] = {{"wrong-znode-count", "a znode count", size->znodes, row->tree_size.znodes},
                  {"wrong-ephemerals-count", "an ephemerals count", size->ephemerals, row->tree_size.ephemerals},
                  {"wrong-data-size", "an approximate data size", size->length, row->tree_size.bytes}};
    for (size_t i = 0; i < ARRAY_LENGTH(counts); i++) {
        if (counts[i].want != counts[i].got) {
            statistics_report(history, row, counts[i].check, counts[i].what, counts[i].want, counts[i].got);
        }
    }
}

/* Returns whether the server has the znodes that it should. */
static bool compare_tree(struct history *history, const struct observation_row *row, const struct spec_size *size)
{
    int64_t sessions;
    uint64_t session_sum;
    uint64_t sum = (uint64_t)row->inventory.znode_sum; /* 0: a history by hand */
    bool is_right = size->znodes == row->inventory.znodes && (sum == size->sum || sum == 0);
    if (!is_right) {
        report(history, row, "wrong-final-znodes", "znodes", size->znodes, row->inventory.znodes);
    }
    spec_sessions(history->spec, &sessions, &session_sum);
    bool are_known = history->record->run.inherited_zxid == 0; /* sessions from before the run are not told */
    if (are_known && (sessions != row->inventory.sessions || session_sum != (uint64_t)row->inventory.session_sum)) {
        report(history, row, "wrong-final-sessions", "sessions", sessions, row->inventory.sessions);
    }
    return is_right;
}

/* A server with other znodes is right to give other numbers.  `differing` is the last such server, or -1. */
static void compare(struct history *history, const struct observation_row *row, const struct spec_size *size,
                    int32_t *differing)
{
    if (row->observation.type == OBSERVE_INVENTORY) {
        *differing = compare_tree(history, row, size) ? -1 : row->node;
    } else if (row->observation.type == OBSERVE_QUOTAS) {
        compare_quotas(history, row);
    } else if (row->observation.type == OBSERVE_TREE_SIZE && row->node != *differing) {
        compare_size(history, row, size);
    }
}

void holdings_compare(const struct holdings *holdings, size_t position)
{
    struct history *history = holdings->history;
    struct spec_size size;
    bool is_measured = false;
    int32_t differing = -1;
    if (position < history->changes->len && change_at(history, position)->zxid <= holdings->least) {
        return;
    }
    for (guint k = 0; k < history->final_facts->len && !holdings->is_elsewhere; k++) {
        const struct observation_row *row = final_fact_at(history, k);
        zxid_t zxid = row->any_zxid.zxid;
        bool is_there = position == 0 || change_at(history, position - 1)->zxid <= zxid;
        bool is_last = position == history->changes->len || change_at(history, position)->zxid > zxid;
        if (is_there && is_last) {
            size = is_measured ? size : spec_inventory(history->spec);
            is_measured = true;
            compare(history, row, &size, &differing);
        }
    }
}

/* ---- watches of those who are gone ------------------------------------------------------------------------------------ */

/* Numbers the clients from 0 to client_count(): one for each node, and one for each session of a node with streams. */
static guint client_of(const struct history *history, int32_t node, int64_t session)
{
    for (guint i = history->streams[node] > 0 ? history->sessions->len : 0; i > 0; i--) {
        if (g_array_index(history->sessions, struct session_index, i - 1).session == session) {
            return history->record->nodes->len + i - 1;
        }
    }
    return (guint)node;
}

static guint client_count(const struct history *history)
{
    return history->record->nodes->len + history->sessions->len;
}

/* By node: until when a client may have been connected there, as far as the server knows. */
static int64_t *last_visits(const struct history *history)
{
    const struct record *record = history->record;
    int64_t *visits = g_new0(int64_t, record->nodes->len + 1);
    int32_t *last = index_array(client_count(history));
    for (guint i = 0; i < record->sessions->len; i++) {
        const struct session_row *row = &g_array_index(record->sessions, struct session_row, i);
        guint client = client_of(history, row->client, row->session);
        if (last[client] != NO_INDEX) {
            const struct session_row *before = &g_array_index(record->sessions, struct session_row, last[client]);
            int64_t noticed_ns = row->time_ns + 2 * before->timeout_ms * (int64_t)NS_PER_MS;
            visits[before->server] = MAX(visits[before->server], noticed_ns);
        }
        last[client] = row->server < 0 ? NO_INDEX : (int32_t)i;
    }
    for (guint i = 0; i < client_count(history); i++) {
        if (last[i] != NO_INDEX) {
            visits[g_array_index(record->sessions, struct session_row, last[i]).server] = RECORD_NEVER;
        }
    }
    g_free(last);
    return visits;
}

/* ---- what is left of clients ------------------------------------------------------------------------------------------ */

#define OWN_REQUESTS 3 /* of a client library: a ping, watches that are set again, an identity */

/* By node, what its clients account for. */
struct service {
    int64_t connections, requests;
    int64_t left_ns; /* when the last one left */
};

/* `seekers`: clients that are nowhere yet, as far as they know, and may be with any server. */
static struct service *services_of(const struct history *history, int64_t *seekers)
{
    const struct record *record = history->record;
    struct service *services = g_new0(struct service, record->nodes->len + 1);
    int32_t *at = index_array(client_count(history)); /* by client: its server */
    for (guint i = 0; i < record->sessions->len; i++) {
        const struct session_row *row = &g_array_index(record->sessions, struct session_row, i);
        guint client = client_of(history, row->client, row->session);
        if (at[client] != NO_INDEX) {
            services[at[client]].left_ns = row->time_ns;
        }
        at[client] = session_state_is_connected((enum session_state)row->state) ? row->server : NO_INDEX;
    }
    *seekers = 0;
    for (guint i = 0; i < client_count(history); i++) {
        if (at[i] != NO_INDEX) {
            services[at[i]].connections++;
            services[at[i]].requests += OWN_REQUESTS;
        } else if (i < record->nodes->len && !g_array_index(record->nodes, struct node_row, i).is_server) {
            *seekers += MAX(1, history->streams[i]);
        }
    }
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        bool is_open = row->parent == 0 && row->outcome == OUTCOME_PENDING;
        int32_t server = is_open ? at[client_of(history, row->client, row->session)] : NO_INDEX;
        if (server != NO_INDEX) {
            services[server].requests++;
        }
    }
    g_free(at);
    return services;
}

static void report_left(struct history *history, const struct observation_row *row, const char *check, const char *what,
                        int64_t most, int64_t got)
{
    struct report *report = &history->reports[GUARANTEE_NO_LEAK];
    if (got > most && report_violation(report, check)) {
        finding_summary(report->finding, "When the run ended, a server kept %s for nobody.", what);
        finding_observation(report->finding, row, "counted its %s", what);
        finding_allowed(report->finding, "at most %" PRId64 ", of its present clients", most);
        finding_seen(report->finding, "%" PRId64, got);
    }
}

void holdings_check_clients(const struct holdings *holdings)
{
    struct history *history = holdings->history;
    const struct run_info *run = &history->record->run;
    int64_t seekers;
    int64_t behind_until_ns = pace_of(history).behind_until_ns;
    struct service *services = services_of(history, &seekers);
    for (guint k = 0; k < history->final_facts->len; k++) {
        const struct observation_row *row = final_fact_at(history, k);
        const struct service *service = &services[row->node];
        bool is_calm = run->quiet_from_ns != RECORD_NEVER && row->time_ns > run->quiet_from_ns + 5 * NOTICED_NS / 2 &&
                       row->time_ns > service->left_ns + NOTICED_NS && row->time_ns > behind_until_ns;
        if (row->observation.type == OBSERVE_SERVED && is_calm) {
            report_left(history, row, "leaked-connections", "connections", service->connections + seekers,
                        row->served.connections);
            report_left(history, row, "leaked-requests", "requests", service->requests + seekers, row->served.requests);
            report_left(history, row, "leaked-throttled-connections", "connections held back", 0, row->served.held);
        }
    }
    g_free(services);
}

/* A server that is paused, or was just now, has not yet heard that its clients have gone. */
static bool may_be_paused(const struct history *history, const struct observation_row *inventory)
{
    const struct observation_row *row =
        last_observation(history->record, KINDS(OBSERVE_REACH), inventory->node, ANY_TIME);
    return row != NULL && (row->reach.is_machine_sound == 0 || row->time_ns > inventory->time_ns - NOTICED_NS);
}

void holdings_check_watches(const struct holdings *holdings)
{
    struct history *history = holdings->history;
    struct report *report = &history->reports[GUARANTEE_NO_LEAK];
    int64_t *visits = last_visits(history);
    for (guint k = 0; k < history->final_facts->len; k++) {
        const struct observation_row *row = final_fact_at(history, k);
        bool is_left = row->observation.type == OBSERVE_INVENTORY && row->inventory.watches > 0 &&
                       row->time_ns > visits[row->node] && !may_be_paused(history, row);
        if (is_left && history->record->run.digest != 0 && report_violation(report, "leaked-watches")) {
            finding_summary(report->finding, "When the run ended, a server kept watches of clients that had gone.");
            finding_observation(report->finding, row, "%s", COUNTED_AS(row->inventory.watches, "watch", "watches"));
            finding_allowed(report->finding, "none, for no client is connected");
        }
    }
    g_free(visits);
}

void holdings_check_memory(const struct holdings *holdings)
{
    struct history *history = holdings->history;
    struct report *report = &history->reports[GUARANTEE_NO_LEAK];
    for (guint k = 0; k < history->final_facts->len; k++) {
        const struct observation_row *row = final_fact_at(history, k);
        history->reports[GUARANTEE_NO_LEAK].checked +=
            row->observation.type == OBSERVE_LEFTOVER || row->observation.type == OBSERVE_INVENTORY;
        if (row->observation.type == OBSERVE_LEFTOVER && row->leftover.bytes != 0 &&
            report_violation(report, "leaked-memory")) {
            finding_summary(report->finding, "When the run ended, a server had memory that belonged to nothing.");
            finding_observation(report->finding, row, "%s too many", COUNTED(row->leftover.bytes, "byte"));
            finding_allowed(report->finding, "what its tree, sessions, log, connections and settings take up");
        }
    }
}

void holdings_check_configurations(struct history *history)
{
    struct report *report = &history->reports[GUARANTEE_DURABLE_SERVER_STATE];
    EACH_OBSERVATION (row, history->record, KINDS(OBSERVE_CONFIG_UNSAVED), ANY_NODE, ANY_TIME) {
        if (report_violation(report, "configuration-not-saved")) {
            finding_summary(report->finding, "A server did not write down the configuration that was in force.");
            finding_observation(report->finding, row, "would come back from a crash with an older one");
            finding_allowed(report->finding, "its disk has version %s",
                            finding_zxid(report->finding, row->config_unsaved.version));
            finding_seen(report->finding, "version %s",
                         finding_zxid(report->finding, row->config_unsaved.disk_version));
        }
    }
}
