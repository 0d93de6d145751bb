/* Servers whose configurations differ: one-leader-per-epoch, and what every other finding should say about them.
 *
 * Zab is safe because any two quorums share a server.  With different lists of servers, or with one id on two machines,
 * they need not.  Each server follows one leader at a time, so two leaders that both have a quorum prove it.
 */
#include "checker/history/configurations.h"

#include <inttypes.h>
#include <string.h>

#include "checker/history/electorate.h"
#include "checker/history/walk.h"
#include "sim/base/text/order.h"
#include "sim/record/queries.h"
#include "sim/world/fault.h"

#define SERVERS ELECTORATE_LISTS /* there are no more where lists differ */

struct server {
    int32_t node;
    bool is_up;
    int64_t id; /* the server whose id it uses */
    uint64_t voters;
    const struct fault_row *edited, *read; /* the last change of its list or id, and the last that it started with */
    const struct observation_row *role;    /* by which it leads or follows; NULL: it does neither */
};

struct ensemble {
    struct history *history;
    struct server servers[SERVERS]; /* by number */
    /* to explain a finding: */
    int64_t until_ns;
    struct server unsafe[SERVERS]; /* as they last were while quorums could be separate */
    int64_t unsafe_ns;             /* until when; 0: never */
    int64_t first_unsafe_ns;
    bool is_configured;
};

static struct server *server_of(struct ensemble *ensemble, int32_t node)
{
    const struct node_row *row =
        node < 0 ? NULL : &g_array_index(ensemble->history->record->nodes, struct node_row, node);
    return row != NULL && row->is_server && row->server > 0 && row->server < SERVERS ? &ensemble->servers[row->server]
                                                                                     : NULL;
}

static void ensemble_init(struct ensemble *ensemble, struct history *history, int64_t until_ns)
{
    struct electorate first;
    electorate_init(&first, history->record);
    *ensemble = (struct ensemble){.history = history, .until_ns = until_ns, .first_unsafe_ns = RECORD_NEVER};
    for (int32_t node = 0; (guint)node < history->record->nodes->len; node++) {
        struct server *server = server_of(ensemble, node);
        if (server != NULL) {
            *server = (struct server){.node = node, .id = server - ensemble->servers, .voters = first.voters};
        }
    }
}

static int majority_of(uint64_t voters)
{
    return __builtin_popcountll(voters) / 2 + 1;
}

/* Whether a majority of one list and a majority of the other can be without a common server. */
static bool may_be_separate(uint64_t a, uint64_t b)
{
    int needs_a = MAX(majority_of(a) - __builtin_popcountll(a & ~b), 0);
    int needs_b = MAX(majority_of(b) - __builtin_popcountll(b & ~a), 0);
    return needs_a + needs_b <= __builtin_popcountll(a & b);
}

enum difference {
    DIFFERENT_LISTS = 1,
    SEPARATE_QUORUMS = 2,
    OTHER_ID = 4,
};

/* Among those that run. */
static unsigned differences_of(const struct server *servers)
{
    unsigned found = 0;
    for (int64_t i = 1; i < SERVERS; i++) {
        for (int64_t k = 1; k < i && servers[i].is_up; k++) {
            bool differ = servers[k].is_up && servers[i].voters != servers[k].voters;
            found |= differ ? DIFFERENT_LISTS : 0;
            found |= differ && may_be_separate(servers[i].voters, servers[k].voters) ? SEPARATE_QUORUMS : 0;
        }
        found |= servers[i].is_up && servers[i].id != i ? OTHER_ID : 0;
    }
    return found;
}

static void set_up(struct ensemble *ensemble, struct server *server, bool is_up, int64_t now_ns)
{
    if ((differences_of(ensemble->servers) & (SEPARATE_QUORUMS | OTHER_ID)) != 0) {
        memcpy(ensemble->unsafe, ensemble->servers, sizeof ensemble->unsafe);
        ensemble->unsafe_ns = now_ns;
    }
    server->is_up = is_up;
    server->role = NULL;
    if ((differences_of(ensemble->servers) & (SEPARATE_QUORUMS | OTHER_ID)) != 0) {
        ensemble->first_unsafe_ns = MIN(ensemble->first_unsafe_ns, now_ns);
    }
}

static void follow_observation(void *context, const struct observation_row *row)
{
    struct ensemble *ensemble = context;
    struct server *server = server_of(ensemble, row->node);
    if (server == NULL || row->time_ns > ensemble->until_ns) {
        return;
    }
    switch ((int)row->observation.type) {
    case OBSERVE_SERVER_LIST:
        server->id = CLAMP(row->server_list.server, 1, SERVERS - 1);
        server->voters = (uint64_t)row->server_list.voters;
        server->read = server->edited;
        break;
    case OBSERVE_RECOVERED:
        set_up(ensemble, server, true, row->time_ns);
        break;
    case OBSERVE_ESTABLISHED:
    case OBSERVE_FOLLOWING:
        server->role = row;
        break;
    case OBSERVE_STEPPED_DOWN:
        server->role = NULL;
        break;
    default:
        break;
    }
}

static bool changes_setting(const struct record *record, const struct fault_row *fault)
{
    static const char *const others[] = {"servers", "observers", "myid", NULL};
    g_autofree char *key = record_copy(record, fault->setting);
    return fault->setting.length > 0 && !g_strv_contains(others, key);
}

static void follow_fault(void *context, const struct fault_row *row)
{
    struct ensemble *ensemble = context;
    struct server *server = server_of(ensemble, row->node);
    if (server == NULL || row->time_ns > ensemble->until_ns) {
        return;
    }
    ensemble->is_configured |= row->kind == FAULT_CONFIGURE;
    if (fault_ends_process(row->kind)) {
        set_up(ensemble, server, false, row->time_ns);
    } else if (row->kind == FAULT_CONFIGURE && !changes_setting(ensemble->history->record, row)) {
        server->edited = row;
    }
}

/* ---- words ---- */

static int64_t id_of(const struct finding *finding, int64_t number)
{
    return record_server_id(finding->record, number);
}

/* "1,2,3" */
static const char *ids_of(struct finding *finding, uint64_t servers)
{
    GString *text = g_string_new(NULL);
    for (uint64_t left = servers; left != 0; left &= left - 1) {
        g_string_append_printf(text, "%s%" PRId64, left == servers ? "" : ",", id_of(finding, __builtin_ctzll(left)));
    }
    return finding_take(finding, text);
}

/* "server-1, server-2 and server-3" */
static const char *names_of(struct finding *finding, const struct server *servers, uint64_t set)
{
    GString *text = g_string_new(NULL);
    for (uint64_t left = set; left != 0; left &= left - 1) {
        g_string_append(text, left == set ? "" : (left & (left - 1)) == 0 ? " and " : ", ");
        g_string_append(text, finding_name(finding, servers[__builtin_ctzll(left)].node));
    }
    return finding_take(finding, text);
}

/* ---- two leaders ---- */

static bool leads(const struct server *server)
{
    return server->role != NULL && server->role->observation.type == OBSERVE_ESTABLISHED;
}

/* The leader and the machines that follow it, if their ids are a quorum of its list; otherwise 0. */
static uint64_t quorum_of(const struct server *servers, int64_t number)
{
    const struct server *leader = &servers[number];
    uint64_t machines = UINT64_C(1) << number, ids = UINT64_C(1) << leader->id;
    for (int64_t i = 1; i < SERVERS && leads(leader); i++) {
        const struct observation *role = servers[i].role == NULL ? NULL : &servers[i].role->observation;
        if (role != NULL && role->type == OBSERVE_FOLLOWING && role->following.leader == number &&
            role->following.is_observer == 0 && role->following.epoch == leader->role->established.epoch) {
            machines |= UINT64_C(1) << i;
            ids |= UINT64_C(1) << servers[i].id;
        }
    }
    return leads(leader) && __builtin_popcountll(ids & leader->voters) >= majority_of(leader->voters) ? machines : 0;
}

static void explain_leader(struct finding *finding, const struct server *servers, int64_t number)
{
    const struct server *leader = &servers[number];
    int64_t epoch = leader->role->established.epoch;
    finding_observation(finding, leader->role, "leads epoch %" PRId64 " with a majority of its list %s", epoch,
                        ids_of(finding, leader->voters));
}

static void report_split(struct ensemble *ensemble, int64_t one, int64_t other, int64_t now_ns)
{
    const struct server *servers = ensemble->servers;
    struct report *report = &ensemble->history->reports[GUARANTEE_ONE_LEADER_PER_EPOCH];
    if (!report_violation(report, "split-brain")) {
        return;
    }
    struct finding *finding = report->finding;
    bool is_older = servers[one].role->seq < servers[other].role->seq;
    int64_t first = is_older ? one : other, second = is_older ? other : one;
    finding_summary(finding, "Split brain: two leaders served at once, because %s.",
                    servers[one].voters != servers[other].voters ? "the servers' lists differed"
                                                                 : "two servers had one id");
    explain_leader(finding, servers, first);
    explain_leader(finding, servers, second);
    finding_blame(finding, "a second leader");
    finding_allowed(finding, "any two quorums share a server, so that only one leader can commit");
    finding_seen(finding, "at %s, one quorum was %s; the other was %s", finding_instant(finding, now_ns),
                 names_of(finding, servers, quorum_of(servers, first)),
                 names_of(finding, servers, quorum_of(servers, second)));
}

static void check_leaders(void *context, const struct observation_row *row)
{
    struct ensemble *ensemble = context;
    const struct server *server = server_of(ensemble, row->node);
    follow_observation(ensemble, row);
    if (server == NULL || server->role != row) {
        return;
    }
    int64_t own = leads(server) ? server - ensemble->servers : row->following.leader;
    for (int64_t other = 1; other < SERVERS && own > 0 && own < SERVERS; other++) {
        if (other != own && quorum_of(ensemble->servers, other) != 0 && quorum_of(ensemble->servers, own) != 0) {
            report_split(ensemble, own, other, row->time_ns);
            ensemble->servers[own].role = NULL; /* so that its further followers do not count it again */
        }
    }
}

void pass_configurations(struct history *history)
{
    static const struct walk walk = {.observation = check_leaders, .fault = follow_fault, .wants_news_only = true};
    if (electorate_is_configured(history->record)) {
        struct ensemble ensemble;
        ensemble_init(&ensemble, history, RECORD_NEVER);
        history_walk(history, &walk, &ensemble);
    }
}

/* ---- what other findings say of it ---- */

static void explain_lists(struct finding *finding, const struct server *servers, const char *when)
{
    uint64_t told = 0;
    finding_detail(finding, "The servers' lists differed%s", when);
    finding_introduce(finding);
    for (int64_t i = 1; i < SERVERS; i++) {
        uint64_t alike = 0;
        for (int64_t k = i; k < SERVERS && servers[i].is_up && (told >> i & 1U) == 0; k++) {
            alike |= servers[k].is_up && servers[k].voters == servers[i].voters ? UINT64_C(1) << k : 0;
        }
        if (alike != 0) {
            finding_append(finding, "%s %s listed %s", told == 0 ? "" : ";", names_of(finding, servers, alike),
                           ids_of(finding, servers[i].voters));
            told |= alike;
        }
    }
    finding_append(finding, ".");
}

/* Pictures show it as the cause. */
static void cite_last_change(struct finding *finding, const struct server *servers)
{
    const struct fault_row *last = NULL;
    for (int64_t i = 1; i < SERVERS; i++) {
        const struct fault_row *read = servers[i].is_up ? servers[i].read : NULL;
        last = read != NULL && (last == NULL || read->seq > last->seq) ? read : last;
    }
    if (last != NULL) {
        finding_cite(finding, EVIDENCE_FAULT, last - &g_array_index(finding->record->faults, struct fault_row, 0),
                     "got another configuration");
    }
}

static void explain_differences(struct finding *finding, const struct server *servers, const char *when, bool advises)
{
    unsigned differences = differences_of(servers);
    if ((differences & (SEPARATE_QUORUMS | OTHER_ID)) != 0) {
        cite_last_change(finding, servers);
    }
    if ((differences & DIFFERENT_LISTS) != 0) {
        explain_lists(finding, servers, when);
    }
    if ((differences & SEPARATE_QUORUMS) != 0 && advises) {
        finding_detail(finding, "Majorities of these lists need not overlap, so ZooKeeper promises nothing. Add or "
                                "remove one server at a time.");
    }
    for (int64_t i = 1; i < SERVERS; i++) {
        if (servers[i].is_up && servers[i].id != i) {
            const char *name = finding_name(finding, servers[i].node);
            finding_detail(finding, "%s ran with the id of %s%s. Write %" PRId64 " into the file myid of %s.", name,
                           finding_name(finding, servers[servers[i].id].node), when, id_of(finding, i), name);
        }
    }
}

/* By key, the value of each `configure` that the server has read at a start before then. */
static GTree *settings_of(const struct history *history, int32_t node, int64_t until_ns)
{
    const struct record *record = history->record;
    GTree *settings = g_tree_new_full(order_string_keys, NULL, g_free, g_free);
    const struct observation_row *start = last_observation(record, KINDS(OBSERVE_RECOVERED), node, up_to_ns(until_ns));
    uint64_t started = start == NULL ? 0 : start->seq;
    EACH_FAULT (fault, record, KINDS(FAULT_CONFIGURE), node, before_seq(started + 1)) {
        if (changes_setting(record, fault)) {
            g_tree_replace(settings, record_copy(record, fault->setting), record_copy(record, fault->argument));
        }
    }
    return settings;
}

static gboolean add_setting(gpointer key, gpointer value, gpointer text)
{
    g_string_append_printf(text, " %s=%s", (const char *)key, (const char *)value);
    return FALSE;
}

static void explain_settings(struct finding *finding, const struct ensemble *ensemble)
{
    const char *texts[SERVERS] = {0};
    uint64_t running = 0;
    for (int64_t i = 1; i < SERVERS; i++) {
        if (ensemble->servers[i].is_up) {
            g_autoptr(GTree) settings = settings_of(ensemble->history, ensemble->servers[i].node, ensemble->until_ns);
            GString *text = g_string_new(NULL);
            g_tree_foreach(settings, add_setting, text);
            texts[i] = finding_take(finding, text);
            running |= UINT64_C(1) << i;
        }
    }
    for (uint64_t left = running, alike; left != 0; left &= ~alike) {
        const char *text = texts[__builtin_ctzll(left)];
        alike = 0;
        for (int64_t k = 1; k < SERVERS; k++) {
            alike |= texts[k] != NULL && strcmp(texts[k], text) == 0 ? UINT64_C(1) << k : 0;
        }
        if (alike != running && *text != '\0') {
            finding_detail(finding, "The servers' settings differed: only %s ran with%s.",
                           names_of(finding, ensemble->servers, alike), text);
        }
    }
}

static const struct walk following = {
    .observation = follow_observation, .fault = follow_fault, .wants_news_only = true};

int64_t configurations_unsafe_from(struct history *history)
{
    struct ensemble ensemble;
    ensemble_init(&ensemble, history, RECORD_NEVER);
    history_walk(history, &following, &ensemble);
    return ensemble.first_unsafe_ns;
}

void configurations_explain(struct history *history, struct finding *finding)
{
    if (!electorate_is_configured(history->record)) {
        return;
    }
    const struct finding *leaders = history->reports[GUARANTEE_ONE_LEADER_PER_EPOCH].finding;
    bool advises = leaders == NULL || leaders == finding; /* once is enough */
    struct ensemble ensemble;
    ensemble_init(&ensemble, history, finding_harm_ns(finding));
    history_walk(history, &following, &ensemble);
    if (!ensemble.is_configured) {
        return;
    }
    if ((differences_of(ensemble.servers) & (SEPARATE_QUORUMS | OTHER_ID)) == 0 && ensemble.unsafe_ns != 0) {
        g_autofree char *when = g_strdup_printf(" until %.3f s", (double)ensemble.unsafe_ns / 1e9);
        explain_differences(finding, ensemble.unsafe, when, advises);
    } else {
        explain_differences(finding, ensemble.servers, "", advises);
    }
    explain_settings(finding, &ensemble);
}
