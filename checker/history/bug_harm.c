#include "checker/history/bug_harm.h"

#include "checker/history/bug_steps.h"
#include "checker/history/configurations.h"
#include "checker/history/lost_disks.h"
#include "protocol/node.h"
#include "protocol/wire/jute.h"
#include "protocol/wire/op.h"
#include "sim/record/queries.h"

/* The checks among servers that damaged data can fail.  A check that is not listed is never excused. */
static const char *const of_transactions[] = {"skipped-delivery",
                                              "delivery-out-of-order",
                                              "served-before-synchronised",
                                              "broadcast-order",
                                              "earlier-primary-after-later",
                                              "broadcast-before-delivery",
                                              "committed-transaction-removed",
                                              "trunc-below-commit",
                                              "leader-lacks-commit",
                                              "leader-lacks-acknowledged-write",
                                              "history-forgotten",
                                              "zxid-reused",
                                              "real-time-order",
                                              NULL};
static const char *const of_trees[] = {
    "trees-differ",           "digest-mismatch", "deliveries-diverge",     "wrong-final-sessions", "wrong-final-znodes",
    "wrong-ephemerals-count", "wrong-data-size", "wrong-quota-statistics", "bad-restore",          NULL};
static const char *const of_first_server[] = {"exit-without-cause", "left-on-protocol-error", CHECK_NOT_REJOINED, NULL};

enum { PATH_SOUND, PATH_ABOVE, PATH_HARMED };

/* How far damaged data has got. */
struct spread {
    const struct history *history;
    const struct bug_mark *mark;
    int64_t *since_ns; /* by node; RECORD_NEVER: it is sound */
    uint8_t *paths;    /* by path_id */
    GHashTable *sessions;
    int64_t other_cause_ns; /* from then on, lost disks or differing lists explain as much */
};

static bool has_zxid(const struct bug_harm *harm, zxid_t zxid)
{
    return zxid > harm->after && zxid <= harm->until;
}

static const struct node_row *node_at(const struct history *history, int32_t node)
{
    return &g_array_index(history->record->nodes, struct node_row, node);
}

/* ---- servers and clients ---- */

/* Whether the server lacks a harmed transaction when it is next established.  Before the mark, only one counts that
 * nobody had delivered: the bug has made it take effect later. */
static bool will_lead_without(const struct spread *spread, int32_t index)
{
    const struct history *history = spread->history;
    for (guint i = 0; i < history->establishments->len; i++) {
        const struct establishment *leader = &g_array_index(history->establishments, struct establishment, i);
        const struct observation_row *row = observation_at(history, leader->observation);
        size_t count = history_position(history, zxid_make(leader->epoch, 0), 0);
        if (leader->observation >= index && row->node == observation_at(history, index)->node) {
            const struct change *last = count == 0 ? NULL : change_at(history, count - 1);
            return last != NULL && last->zxid > leader->log && has_zxid(&spread->mark->harm, last->zxid) &&
                   (observation_at(history, index)->time_ns >= spread->mark->from_ns || last->observation == NO_INDEX ||
                    last->observation > leader->observation);
        }
    }
    return false;
}

static void spread_to_servers(struct spread *spread)
{
    const struct history *history = spread->history;
    for (guint i = 0; i < history->record->observations->len; i = history_next_news(history, i)) {
        const struct observation_row *row = observation_at(history, i);
        bool leads = row->type == OBSERVE_ESTABLISHED ||
                     (row->type == OBSERVE_ELECTED && row->elected.leader == node_at(history, row->node)->server);
        bool is_reached = leads && will_lead_without(spread, (int32_t)i);
        for (int32_t k = 0; row->type == OBSERVE_SYNC_RECEIVED && (guint)k < history->record->nodes->len; k++) {
            is_reached |=
                node_at(history, k)->server == row->sync_received.leader && spread->since_ns[k] <= row->time_ns;
        }
        spread->since_ns[row->node] = MIN(spread->since_ns[row->node], is_reached ? row->time_ns : RECORD_NEVER);
    }
    for (guint i = 0; i < history->record->sessions->len; i++) {
        const struct session_row *row = &g_array_index(history->record->sessions, struct session_row, i);
        if (row->server >= 0 && spread->since_ns[row->server] <= row->time_ns) {
            spread->since_ns[row->client] = MIN(spread->since_ns[row->client], row->time_ns);
        }
    }
}

/* Whether it blames a harmed node.  A delivery that it cites besides other steps only shows what was committed,
 * unless the order of deliveries is what is wrong. */
static bool blames_harmed(const struct spread *spread, const struct finding *finding, int64_t time_ns)
{
    bool does = finding->evidence->len == 0 && spread->mark->from_ns <= time_ns;
    bool is_of_order =
        g_str_equal(finding->check, "broadcast-order") || g_str_equal(finding->check, "earlier-primary-after-later");
    int best = 0;
    for (guint i = 0; i < finding->evidence->len; i++) {
        const struct evidence *evidence = finding_evidence_at(finding, i);
        int weight = evidence->is_blamed                                    ? 3
                     : !node_at(spread->history, evidence->node)->is_server ? 0
                     : evidence->part == PART_DELIVERY && !is_of_order      ? 1
                                                                            : 2;
        bool is_harmed = spread->since_ns[evidence->node] <= time_ns;
        does = weight > best ? is_harmed : does || (weight == best && is_harmed);
        best = MAX(best, weight);
    }
    return does;
}

/* ---- znodes and sessions ---- */

/* A znode's children and stat depend on those below it, and its existence and ACL on those above. */
static bool has_path(const struct spread *spread, path_id path)
{
    bool has = path != PATH_NONE && spread->paths[path] == PATH_ABOVE;
    for (; path != PATH_NONE && !has; path = spec_parent(spread->history->spec, path)) {
        has = spread->paths[path] == PATH_HARMED;
    }
    return has;
}

static void add_path(struct spread *spread, path_id path)
{
    for (uint8_t how = PATH_HARMED; path != PATH_NONE;
         path = spec_parent(spread->history->spec, path), how = PATH_ABOVE) {
        spread->paths[path] = MAX(spread->paths[path], how);
    }
}

/* The folder stands for a sequential znode, because the numbers of its siblings depend on it. */
static path_id path_written(const struct history *history, guint index)
{
    path_id path = history->paths[index];
    return path != PATH_NONE && operation_is_sequential(operation_at(history, index)) ? spec_parent(history->spec, path)
                                                                                      : path;
}

/* Harm below a znode changes only whether it can be deleted, and the count of children that a server has created. */
static bool meets_harm(const struct spread *spread, guint index)
{
    const struct operation_row *row = operation_at(spread->history, index);
    path_id path = path_written(spread->history, index);
    return has_path(spread, path) && (spread->paths[path] != PATH_ABOVE || row->opcode == OP_DELETE ||
                                      (operation_is_sequential(row) && spread->mark->harm.kind == HARMS_DATA));
}

/* A write is harmed if its transaction or its session is, or if one of its parts meets a harmed znode.  A write that
 * never took effect may be in a harmed log, and a harmed sweep may have deleted an older container. */
static void spread_to_znodes(struct spread *spread)
{
    const struct history *history = spread->history;
    const struct bug_mark *mark = spread->mark;
    for (guint i = 0; i < history->proposals->len; i++) {
        struct change *change = &g_array_index(history->proposals, struct change, i);
        if (has_zxid(&mark->harm, change->zxid) &&
            (change->type == OP_CREATE_SESSION || change->type == OP_CLOSE_SESSION)) {
            g_hash_table_add(spread->sessions, &change->session);
        }
    }
    add_path(spread, mark->harm.path);
    for (guint i = 0; i < history->writes->len; i++) {
        guint first = g_array_index(history->writes, guint, i), end = first;
        int32_t made = history->change_made[first];
        bool is_older = mark->harm.kind == HARMS_DATA && operation_at(history, first)->invoked_ns <= mark->from_ns;
        bool is_harmed = made == NO_INDEX ? is_older : has_zxid(&mark->harm, change_at(history, (size_t)made)->zxid);
        bool is_later = made == NO_INDEX || change_at(history, (size_t)made)->zxid > mark->harm.after;
        bool has_session = g_hash_table_contains(spread->sessions, &operation_at(history, first)->session);
        do {
            const struct operation_row *row = operation_at(history, end);
            is_harmed |= (is_later && meets_harm(spread, end)) || (has_session && operation_is_ephemeral(row)) ||
                         (is_older && opcode_is_create(row->opcode) && row->flags >= MODE_CONTAINER);
        } while (++end < history->record->operations->len && operation_at(history, end)->parent == (int64_t)first + 1);
        for (guint k = first; is_harmed && k < end; k++) {
            add_path(spread, path_written(history, k));
        }
    }
    add_path(spread, spec_find(history->spec, bytes_of("/zookeeper"))); /* the servers write there themselves */
}

/* A session counts only if no znode is named, or if a request failed for its sake. */
static bool names_harmed(const struct spread *spread, const struct finding *finding)
{
    bool has_paths = false, does = false, has_session = false;
    for (guint i = 0; i < finding->mentions->len; i++) {
        const struct mention *named = finding_mention_at(finding, i);
        has_paths |= named->kind == MENTION_PATH;
        has_session |= named->kind == MENTION_SESSION && g_hash_table_contains(spread->sessions, &named->id);
        does |=
            named->kind == MENTION_PATH && has_path(spread, spec_find(spread->history->spec, bytes_of(named->path)));
    }
    for (guint i = 0; i < finding->evidence->len; i++) {
        const struct evidence *evidence = finding_evidence_at(finding, i);
        if (evidence->kind == EVIDENCE_OPERATION) { /* the specification may not know the name that a create got */
            const struct operation_row *row = operation_at(spread->history, evidence->row);
            does |= has_path(spread, spread->history->paths[evidence->row]) ||
                    (row->error == ZSESSIONEXPIRED && g_hash_table_contains(spread->sessions, &row->session));
        }
    }
    return does || (has_session && !has_paths);
}

/* ---- findings ---- */

/* The latest that its judgement names, or else the latest of its evidence. */
static zxid_t zxid_of(const struct finding *finding)
{
    zxid_t judged = 0, cited = 0;
    for (guint i = 0; i < finding->mentions->len; i++) {
        const struct mention *named = finding_mention_at(finding, i);
        zxid_t *latest = named->role == LINE_DETAIL ? &cited : &judged;
        *latest = named->kind == MENTION_ZXID ? MAX(*latest, named->id) : *latest;
    }
    return judged != 0 ? judged : cited;
}

static bool involves(const struct finding *finding, int32_t node)
{
    bool does = false;
    for (guint i = 0; i < finding->evidence->len; i++) {
        does |= finding_evidence_at(finding, i)->node == node;
    }
    return does;
}

/* From its first time to its last, which are cut to microseconds.  One without a time is about the end of the run. */
static struct finding_wait period_of(const struct finding *finding)
{
    struct finding_wait period = {-1, RECORD_NEVER - 1, finding->times->len == 0 ? RECORD_NEVER - 1 : 0};
    for (guint i = 0; i < finding->times->len; i++) {
        period.from_ns = MIN(period.from_ns, g_array_index(finding->times, struct finding_time, i).ns);
        period.until_ns = MAX(period.until_ns, g_array_index(finding->times, struct finding_time, i).ns + 999);
    }
    for (guint i = 0; i < finding->evidence->len; i++) { /* the part of a multi has no time in its line */
        const struct evidence *evidence = finding_evidence_at(finding, i);
        period.until_ns = MAX(period.until_ns, evidence->time_ns == RECORD_NEVER ? 0 : evidence->time_ns);
    }
    return period;
}

static bool has_steady_leader(const struct history *history, struct finding_wait wait)
{
    const struct observation_row *leader = NULL;
    EACH_OBSERVATION (row, history->record, KINDS(OBSERVE_ESTABLISHED, OBSERVE_STEPPED_DOWN), ANY_NODE, ANY_TIME) {
        bool ends = leader != NULL && row->node == leader->node && row->type == OBSERVE_STEPPED_DOWN;
        leader = row->type == OBSERVE_ESTABLISHED && row->time_ns <= wait.from_ns ? row
                 : ends && row->time_ns < wait.until_ns                           ? NULL
                                                                                  : leader;
    }
    const struct fault_row *end =
        leader == NULL ? NULL : process_next_end(history->record, leader->node, leader->seq, UINT64_MAX);
    return leader != NULL && (end == NULL || end->time_ns >= wait.until_ns);
}

/* While a leader serves, an absent server holds up only itself and the clients that know no other. */
static bool waits_for(const struct history *history, const struct finding *finding, int32_t server)
{
    struct finding_wait wait = finding->wait.until_ns > finding->wait.from_ns ? finding->wait : period_of(finding);
    bool has_other = wait.node >= 0 && node_at(history, wait.node)->is_server && wait.node != server;
    EACH_SESSION (row, history->record, KINDS(SESSION_CONNECTED), ANY_NODE, up_to_ns(wait.until_ns - 1)) {
        if (wait.node < 0 ? involves(finding, row->client) : row->client == wait.node) {
            has_other = row->server != server;
        }
    }
    return !has_other || !has_steady_leader(history, wait);
}

static bool follows_from_znodes(const struct spread *spread, const struct finding *finding)
{
    const struct guarantee *guarantee = guarantee_info(finding->guarantee);
    return guarantee->audience == AUDIENCE_CLIENTS && guarantee->subject != ABOUT_WAITS &&
           !g_strv_contains(of_transactions, finding->check) && names_harmed(spread, finding);
}

static bool needs_harmed_stat(const struct spread *spread, guint first)
{
    const struct history *history = spread->history;
    bool does = false;
    guint i = first;
    do {
        int32_t opcode = operation_at(history, i)->opcode;
        does |= (opcode == OP_SET_DATA || (opcode_is_create(opcode) && opcode != OP_CREATE)) && meets_harm(spread, i);
    } while (++i < history->record->operations->len && operation_at(history, i)->parent == (int64_t)first + 1);
    return does;
}

/* A server that cannot apply a setData or a create2 has no Stat for the answer, and then sends none. */
static bool omits_answer(const struct spread *spread, int32_t node, int64_t time_ns)
{
    const struct history *history = spread->history;
    bool does = false;
    int64_t open_ns = time_ns; /* the server may still be answering a connection that its client has closed */
    for (guint i = history->record->observations->len; i-- > 0 && !does;) {
        const struct observation_row *row = observation_at(history, i);
        bool applies = row->type == OBSERVE_DELIVERED && row->node == node && row->time_ns <= time_ns;
        size_t count = applies ? history_position(history, row->delivered.zxid, 0) : 0;
        const struct change *change = count == 0 ? NULL : change_at(history, count - 1);
        const struct operation_row *call =
            change == NULL || change->operation == NO_INDEX ? NULL : operation_at(history, change->operation);
        if (call != NULL && !operation_is_answered(call) && marking_server_of(history, call) == node) {
            open_ns = row->time_ns == time_ns ? MIN(open_ns, call->returned_ns) : open_ns;
            does = change->effective && call->returned_ns >= open_ns &&
                   needs_harmed_stat(spread, (guint)change->operation);
        }
    }
    return does;
}

/* Wrong transactions explain no exit that is about a snapshot's file, an epoch's file or the disk. */
static bool is_exit_for_files(const struct finding *finding)
{
    if (!g_str_equal(finding->check, "exit-without-cause")) {
        return false;
    }
    int64_t reason = record_fault_at(finding->record, (size_t)finding_evidence_at(finding, 0)->row)->value;
    return reason == EXIT_NO_SNAPSHOT || reason == EXIT_CORRUPT_SNAPSHOT || reason == EXIT_EPOCH_MISMATCH ||
           reason == EXIT_DISK_FULL || reason == EXIT_DISK_FAILED;
}

/* A tree at the last sound transaction may have parts of later ones, unless those are only proposed. */
static bool is_earlier_tree(const struct bug_mark *mark, const struct finding *finding)
{
    zxid_t zxid = zxid_of(finding);
    return zxid != 0 && zxid < mark->harm.after + (mark->row->type == OBSERVE_PROPOSED);
}

static bool follows_from_data(const struct spread *spread, const struct finding *finding, int64_t time_ns)
{
    if (!blames_harmed(spread, finding, time_ns)) {
        return false;
    }
    if (finding->evidence->len > 0 &&
        (g_str_equal(finding->check, "request-stalled") || g_str_equal(finding->check, "answer-out-of-order")) &&
        omits_answer(spread, finding_evidence_at(finding, 0)->node, finding_evidence_at(finding, 0)->time_ns)) {
        return true;
    }
    if (g_strv_contains(of_first_server, finding->check)) {
        return involves(finding, spread->mark->harm.server) && !is_exit_for_files(finding);
    }
    if (g_strv_contains(of_transactions, finding->check)) {
        return has_zxid(&spread->mark->harm, zxid_of(finding));
    }
    return (g_strv_contains(of_trees, finding->check) && !is_earlier_tree(spread->mark, finding)) ||
           follows_from_znodes(spread, finding);
}

/* Returns 0 if it sets no watch. */
static int32_t watch_mode(const struct operation_row *row)
{
    return row->opcode == OP_ADD_WATCH ? 2 + row->flags : row->watch != 0;
}

/* A finding about a watch cites the request that has set it first. */
static bool has_rival_watch(const struct history *history, const struct finding *finding, int64_t time_ns)
{
    const struct evidence *set = finding->evidence->len == 0 ? NULL : finding_evidence_at(finding, 0);
    const struct operation_row *own =
        set != NULL && set->kind == EVIDENCE_OPERATION ? operation_at(history, set->row) : NULL;
    bool has = false;
    for (guint i = 0; own != NULL && watch_mode(own) != 0 && i < history->record->operations->len; i++) {
        const struct operation_row *row = operation_at(history, i);
        has |= row->session == own->session && history->paths[i] == history->paths[set->row] &&
               row->invoked_ns <= time_ns && watch_mode(row) != 0 && watch_mode(row) != watch_mode(own);
    }
    return has;
}

static bool cites_harmed_answer(const struct spread *spread, const struct finding *finding)
{
    const struct bug_mark *mark = spread->mark;
    bool does = false;
    for (guint i = 0; i < finding->evidence->len; i++) {
        const struct evidence *evidence = finding_evidence_at(finding, i);
        if (evidence->kind == EVIDENCE_OPERATION && evidence->node == finding_evidence_at(finding, 0)->node) {
            const struct operation_row *row = operation_at(spread->history, evidence->row);
            does |= row->server == mark->harm.server && has_zxid(&mark->harm, row->zxid) &&
                    row->invoked_ns <= mark->from_ns;
        }
    }
    return does;
}

static bool misses_event(const struct finding *finding)
{
    return finding->guarantee == GUARANTEE_NO_LOST_WATCH || finding->guarantee == GUARANTEE_WATCH_BEFORE_STATE;
}

static enum bug_fit fit_of(const struct spread *spread, const struct finding *finding)
{
    const struct bug_mark *mark = spread->mark;
    const struct bug_harm *harm = &mark->harm;
    struct finding_wait period = period_of(finding);
    bool is_during = mark->from_ns <= period.until_ns &&
                     (mark->until_ns / 1000 > period.from_ns / 1000 || mark->from_ns / 1000 == period.from_ns / 1000);
    if (mark->row->type == OBSERVE_BAD_RESTORE &&
        g_strcmp0(harm->check, "bad-restore") == 0) { /* several are tried at once */
        is_during = g_str_equal(finding->check, harm->check) &&
                    observation_at(spread->history, finding_evidence_at(finding, 0)->row) == mark->row;
    }
    bool is_there = involves(finding, harm->server), follows = false;
    if (g_strcmp0(harm->check, finding->check) == 0 &&
        (harm->until != 0 ? has_zxid(harm, zxid_of(finding)) : is_during && is_there)) {
        return FIT_MECHANISM;
    }
    if (harm->kind == HARMS_ZNODE) {
        follows = mark->from_ns <= period.until_ns && follows_from_znodes(spread, finding);
    } else if (harm->kind == HARMS_WATCH) {
        follows = is_during && misses_event(finding) && has_rival_watch(spread->history, finding, period.until_ns);
    } else if (harm->kind == HARMS_EVENT) {
        follows = misses_event(finding) && cites_harmed_answer(spread, finding);
    } else if (harm->kind == HARMS_DATA) {
        follows = follows_from_data(spread, finding, period.until_ns);
    } else if (is_during && (harm->kind == HARMS_START || harm->kind == HARMS_ROLE)) {
        /* These checks do not count on a server that is down. */
        bool has_quorum =
            finding->guarantee == GUARANTEE_QUORUM_AVAILABLE || g_str_equal(finding->check, CHECK_NOT_REJOINED);
        follows = (has_quorum ? harm->kind == HARMS_ROLE : finding->guarantee == GUARANTEE_AVAILABLE_AFTER_HEAL) &&
                  waits_for(spread->history, finding, harm->server);
    }
    if (!follows || period.until_ns >= spread->other_cause_ns) {
        return FIT_NONE;
    }
    bool is_of_tree = g_strv_contains(of_trees, finding->check) || follows_from_znodes(spread, finding);
    bool is_proposed = harm->kind == HARMS_DATA && mark->row->type == OBSERVE_PROPOSED;
    return is_of_tree && is_proposed ? FIT_PERHAPS : is_there ? FIT_SERVER : FIT_ELSEWHERE;
}

void bug_harm_fit(struct history *history, const struct bug_mark *mark, const GPtrArray *findings, enum bug_fit *fits)
{
    g_autofree int64_t *since_ns = g_new(int64_t, history->record->nodes->len);
    g_autofree uint8_t *paths = g_new0(uint8_t, (size_t)spec_path_count(history->spec));
    g_autoptr(GHashTable) sessions = g_hash_table_new(g_int64_hash, g_int64_equal);
    int64_t lists_ns = configurations_unsafe_from(history), disks_ns = lost_disks_harm_from(history);
    struct spread spread = {history, mark, since_ns, paths, sessions, MIN(lists_ns, disks_ns)};
    for (int32_t i = 0; (guint)i < history->record->nodes->len; i++) {
        since_ns[i] = i == mark->harm.server ? mark->from_ns : RECORD_NEVER;
    }
    if (mark->harm.kind == HARMS_DATA || mark->harm.kind == HARMS_ZNODE) {
        spread_to_servers(&spread);
        spread_to_znodes(&spread);
    }
    for (guint i = 0; i < findings->len; i++) {
        fits[i] = fit_of(&spread, findings->pdata[i]);
    }
}
