#include "checker/explanations/findings/advice.h"

#include <string.h>

#include "checker/explanations/disconnection.h"
#include "checker/explanations/outage_text.h"
#include "checker/history/explain.h"
#include "checker/passes/rules/bound_rule.h"
#include "checker/passes/rules/expectations.h"
#include "checker/passes/rules/stale_reads.h"
#include "checker/subjects/copies.h"
#include "checker/subjects/lives.h"
#include "checker/subjects/standing.h"
#include "protocol/wire/jute.h"
#include "protocol/wire/op.h"
#include "sim/record/added_requests.h"
#include "sim/record/queries.h"
#include "sim/record/statements.h"
#include "sim/syntax/inspection.h"
#include "sim/world/exit_words.h"
#include "sim/world/fault.h"

#define FENCING "Pass a fencing token, such as the czxid of the holder's znode, and let the resource refuse older ones."

/* For those who run the servers. */
static const struct advice keep_disks = {
    "keep-disks", "Keep the data on persistent disks of at least three servers. Replace a disk only while a quorum of "
                  "the others serves, and wait until its server has synchronised."};
static const struct advice one_voter = {
    "one-voter-at-a-time",
    "Give all servers the same list. Add or remove one voter at a time, and restart every server before the next."};
static const struct advice keep_quorum = {
    "keep-quorum",
    "Keep a quorum of the voters up. Stop fewer at a time, or add voters that do not fail together with these."};
static const struct advice spread_weight = {
    "spread-weight",
    "Most voters were up, but their groups and weights made no quorum. Choose those so that the others are a quorum."};
static const struct advice reconfig_first = {"reconfig-first",
                                             "A reconfig needs a quorum of the old voters too. Start enough of them "
                                             "again, and remove a server before you stop it."};
static const struct advice notice_sooner = {
    "notice-sooner", "Only a timeout reveals a silent server: syncLimit for followers, and sessionTimeout for clients. "
                     "Lower ones shorten the wait, but then a shorter pause costs an election or a session."};
static const struct advice shorten_pauses = {"shorten-pauses",
                                             "Shorten the pauses, such as those from garbage collection or swapping."};
static const struct advice mend_network = {
    "mend-network",
    "Repair that part of the network. The leader must reach a quorum, and each client a server of that quorum."};
static const struct advice reach_quorum = {
    "reach-quorum", "The servers had a quorum, but the client reached none of it. Repair the network between them."};
static const struct advice fast_disk = {"fast-disk", "Each write waits for the disks of a quorum. Keep the transaction "
                                                     "log on a disk that nothing else holds up (dataLogDir)."};
static const struct advice free_disk = {
    "free-disk",
    "Make room on the full disk, and then restart its server. Set autopurge.purgeInterval if old logs fill it."};
static const struct advice raise_init_limit = {
    "raise-init-limit", "Make initLimit x tickTime longer than a synchronisation takes, or store less."};
static const struct advice raise_max_buffer = {
    "raise-max-buffer", "Raise jute.maxbuffer on all servers, and restart them. Keep it above the largest znode, and "
                        "above the sum of the paths of one session's ephemeral znodes."};
static const struct advice mend_loss = {
    "mend-network", "Repair the link that loses packets. TCP waits twice as long after each loss of the same segment."};
static const struct advice restart_silent = {
    "restart-after-heal", "TCP may retransmit only minutes after a long cut. Restart the servers that still wait."};

/* For those who write a client. */
static const struct advice sync_first = {
    "sync", "A server may answer a read with old data. Call sync before a read that must see another client's write."};
static const struct advice sync_later = {"sync", "The sync began before the write was acknowledged, so it came too "
                                                 "early to cover it. Call sync after you have learnt of the write."};
static const struct advice write_first = {"write-before-read",
                                          "A sync asks no quorum, so a deposed leader still answers it. Only a "
                                          "successful write before the read rules that out."};
static const struct advice write_after_election = {"write-after-election",
                                                   "Let some client write after each election. Until then, followers "
                                                   "refuse a client that has read at the new leader."};
static const struct advice outlast_follower = {
    "outlast-sync-limit",
    "Make sessionTimeout and maxSessionTimeout at least 1.5 x syncLimit x tickTime, so that a server without a leader "
    "drops its clients before their sessions expire. That does not cover a pause. " FENCING};
static const struct advice fence = {"fence",
                                    "A holder can lose its session without noticing, whatever the timeout. " FENCING};
static const struct advice stop_holding = {
    "stop-holding", "Stop a holder's work when its connection is lost. That does not cover a pause. " FENCING};
static const struct advice elect = {
    "elect-through-quorum",
    "Silence does not tell a crash from a partition. Elect the leader through a quorum, such as "
    "ZooKeeper's, and let it resign when it loses that quorum."};
static const struct advice growing_token = {
    "growing-token",
    "Take the fencing token from something that grows with each holder, such as the czxid of its znode."};
static const struct advice own_znode = {
    "recognise-own-znode", "The client waits for a znode of its own session. Look for your own before you wait: you "
                           "may hold the lock already, or a create may have succeeded without an answer."};
static const struct advice watch_predecessor = {"watch-predecessor",
                                                "Let each waiting client watch only the znode just before its own."};
static const struct advice pass_version = {
    "pass-version", "Write with the version that you have read. After BADVERSION, read again and repeat the change."};
static const struct advice lost_answer = {"check-lost-write",
                                          "A write may succeed although its connection is lost. Find out whether it "
                                          "did, before you repeat it or give it up."};
static const struct advice retry = {"retry", "The request has had no effect. Repeat it once the client is connected."};
static const struct advice keep_trying = {
    "retry", "That call can fail while the client has no connection or no session. Retry it until it succeeds."};
static const struct advice live_client = {
    "use-live-client",
    "That call went to a client that was stopped or had lost its session. Make it with the new client."};
static const struct advice catch_error = {"catch-connection-error",
                                          "Catch the error there, and go on once the client is connected. A write may "
                                          "have succeeded although it got this error."};
static const struct advice smaller_messages = {
    "smaller-messages",
    "No retry helps a message above jute.maxbuffer. Split the data, or raise that limit on all servers and clients."};
static const struct advice close_session = {
    "close-session", "The session of a dead client lasts until it expires. Close it before a planned stop."};
static const struct advice new_session = {
    "new-session", "Start a new client when the session has expired, or when the old client has given up."};
static const struct advice create_again = {
    "create-again", "An ephemeral znode goes with its session. Create it again in each new session."};
static const struct advice watch_again = {"watch-again",
                                          "A watch fires once, and ends with its session; kazoo drops it even with its "
                                          "connection. Read the znode with a watch again in each case."};
static const struct advice check_owner = {"check-owner",
                                          "Handle NODEEXISTS by looking at the znode's owner. If that is another "
                                          "session, such as your own former one, wait until the znode is gone."};
static const struct advice reconfig_rights = {
    "authorise-reconfig",
    "A reconfig needs the right to write /zookeeper/config. Authenticate as the superuser, or set skipACL in a test."};

static const struct {
    int32_t error;
    struct advice advice;
} of_errors[] = {
    {ZNODEEXISTS,
     {"handle-nodeexists",
      "Handle NODEEXISTS. Another client, or an earlier attempt of your own, may have created the znode."}},
    {ZNONODE,
     {"handle-nonode", "Handle NONODE. The znode or its parent may not exist yet, or may be gone since you saw it."}},
    {ZBADVERSION,
     {"handle-badversion", "Handle BADVERSION. Read the znode again. Repeat the change only if no earlier attempt of "
                           "your own has made it."}},
    {ZNOTEMPTY, {"handle-notempty", "Handle NOTEMPTY. Delete the children first, and allow for new ones."}},
    {ZNOCHILDRENFOREPHEMERALS,
     {"persistent-parent", "An ephemeral znode cannot have children, so make the parent persistent."}},
    {ZNOAUTH,
     {"authorise", "Grant that right in the ACL, or add the credentials that it asks for in each new client."}},
    {ZQUOTAEXCEEDED, {"raise-quota", "Raise the hard limit of the quota, or store less below that path."}},
};

static bool is_check(const struct finding *finding, const char *check)
{
    return g_str_equal(finding->check, check);
}

static struct node_condition condition_at(const struct record *record, int32_t node, int64_t time_ns)
{
    struct timeline *timeline = timeline_new(record, TIMELINE_NODES);
    timeline_advance(timeline, time_ns);
    struct node_condition condition = timeline->nodes[node];
    /* That row belongs to the timeline, so the record's own takes its place. */
    condition.end = condition.end == NULL ? NULL : process_next_end(record, node, condition.end->seq - 1, UINT64_MAX);
    timeline_free(timeline);
    return condition;
}

/* Node -1 is any. */
static bool has_said(const struct record *record, int32_t node, enum observation_type type, struct period period)
{
    return first_observation(record, KINDS(type), node, between_ns(period.from_ns, period.until_ns)) != NULL;
}

/* The last such call that began in the period, or NULL.  Client -1 is any. */
static const struct operation_row *last_call(const struct record *record, int32_t client, int32_t opcode,
                                             struct period period)
{
    EACH_OPERATION_BACKWARDS (row, record, ANY_KIND, client, between_ns(period.from_ns, period.until_ns)) {
        if (opcode == OP_CREATE ? opcode_is_create(row->opcode) : row->opcode == opcode) {
            return row;
        }
    }
    return NULL;
}

static bool are_same(const struct record *record, struct pool_text one, struct pool_text other)
{
    return bytes_equal(record_octets(record, one), record_octets(record, other));
}

/* ---- waits ---- */

static bool is_down_by_weight(const struct record *record, guint down, int64_t time_ns)
{
    struct timeline *timeline = timeline_new(record, TIMELINE_NODES);
    timeline_advance(timeline, time_ns);
    bool is = timeline->electorate.is_hierarchical && 2 * down < timeline->electorate.count;
    timeline_free(timeline);
    return is;
}

/* Nobody has stopped a server that ends itself, and one more would probably do the same. */
static const struct advice *of_lost_quorum(const struct record *record, const GArray *nodes, struct period period)
{
    for (guint i = 0; i < nodes->len; i++) {
        int32_t node = (int32_t)g_array_index(nodes, guint, i);
        const struct fault_row *before = condition_at(record, node, period.from_ns).end;
        EACH_FAULT (row, record, KINDS(FAULT_EXIT), node, ANY_TIME) {
            if (row == before || period_has(period, row->time_ns)) {
                return fault_is_exit(row, EXIT_DISK_FULL) ? &free_disk : NULL;
            }
        }
    }
    const struct operation_row *reconfig = last_call(record, -1, OP_RECONFIG, period);
    g_autofree char *change =
        reconfig == NULL || operation_is_answered(reconfig) ? NULL : record_copy(record, reconfig->data);
    return change != NULL && g_str_has_prefix(change, "leaving=")  ? &reconfig_first
           : is_down_by_weight(record, nodes->len, period.from_ns) ? &spread_weight
                                                                   : &keep_quorum;
}

/* A damaged file may have any length in it. */
static bool is_too_long_to_load(const struct record *record, int32_t node, int64_t until_ns)
{
    bool is = false;
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_UNLOADABLE), node, up_to_ns(until_ns)) {
        is |= row->unloadable.octets > 0;
    }
    for (guint i = 0; i < record->faults->len && is; i++) {
        is = !fault_is(record_fault_at(record, i)->kind, FAULT_DAMAGES_FILE | FAULT_FAILS_DISK);
    }
    return is;
}

static const struct advice *of_obstacle(const struct record *record, const struct outage_causes *causes,
                                        struct period period)
{
    static const struct {
        const char *obstacle;
        const struct advice *advice;
    } rows[] = {{"pause", &shorten_pauses},       {"partition", &mend_network}, {"clients-cut-off", &reach_quorum},
                {"tcp-backoff", &restart_silent}, {"disk-stall", &fast_disk},   {"disk-full", &free_disk},
                {"packet-loss", &mend_loss}};
    for (size_t i = 0; i < ARRAY_LENGTH(rows); i++) {
        if (g_str_equal(causes->name, rows[i].obstacle)) {
            return rows[i].advice;
        }
    }
    for (guint i = 0; i < causes->nodes->len; i++) {
        if (is_too_long_to_load(record, (int32_t)g_array_index(causes->nodes, guint, i), period.until_ns)) {
            return &raise_max_buffer;
        }
    }
    if (g_str_equal(causes->name, "election") && has_said(record, -1, OBSERVE_INIT_LIMIT_MISSED, period)) {
        return &raise_init_limit;
    }
    return g_str_equal(causes->name, "no-quorum") ? of_lost_quorum(record, causes->nodes, period) : NULL;
}

/* What stood between the node and a quorum for nearly all of that time, whether or not it asked for anything. */
static const struct advice *of_silence(const struct record *record, int32_t node, struct period period)
{
    g_autofree bool *asks = g_new0(bool, record->nodes->len);
    asks[node] = !record_node_at(record, node)->is_server;
    const struct outage outage = {MAX(period.from_ns, 0), period.until_ns, .asks = asks, .is_user = asks};
    if (outage.until_ns <= outage.from_ns) {
        return NULL;
    }
    struct outage_causes *causes = outage_causes_new(record, &outage);
    const struct advice *advice = of_obstacle(record, causes, period);
    outage_causes_free(causes);
    return advice;
}

static bool has_leader_died(const struct record *record, int64_t time_ns)
{
    struct timeline *timeline = timeline_new(record, TIMELINE_NODES);
    timeline_advance(timeline, time_ns);
    bool has = timeline->leader_end != NULL;
    timeline_free(timeline);
    return has;
}

static const struct advice *of_wait(const struct finding *finding, enum measure measure)
{
    const struct period period = {finding->wait.from_ns, finding->wait.until_ns};
    if (finding->obstacle == NULL) {
        return NULL;
    }
    struct outage_causes *causes =
        outage_causes_between(finding->record, measure == MEASURE_WRITE_OUTAGE, finding->wait.node, period);
    const struct advice *advice = of_obstacle(finding->record, causes, period);
    const char *timeout = causes->timeout.setting;
    bool is_silent = advice == &mend_network || g_str_equal(causes->name, "node-down");
    if (measure == MEASURE_LEADERS) { /* the other obstacles follow the loss of a leader, or only delay the next */
        bool deposes = advice == &shorten_pauses || advice == &mend_network;
        advice =
            deposes && !has_leader_died(finding->record, finding_evidence_at(finding, 0)->time_ns - 1) ? advice : NULL;
    } else if (is_silent && timeout != NULL && !g_str_equal(timeout, TIMEOUT_OF_INIT_LIMIT)) {
        advice = &notice_sooner;
    }
    outage_causes_free(causes);
    return advice;
}

/* ---- sessions and connections ---- */

/* The client's last state with a connection until then, or NULL. */
static const struct session_row *last_connection(const struct record *record, int32_t client, int64_t time_ns)
{
    return client < 0
               ? NULL
               : last_session(record, KINDS(SESSION_CONNECTED, SESSION_CONNECTED_READ_ONLY), client, up_to_ns(time_ns));
}

/* The servers' first expiry of this session until then, or else that time. */
static int64_t expired_ns(const struct record *record, int64_t session, int64_t until_ns)
{
    const struct observation_row *expiry = session_expiry(record, session);
    return expiry == NULL ? until_ns : MIN(expiry->time_ns, until_ns);
}

/* A timeout runs from the last ping, so an obstacle is certain to fill only its last third. */
static const struct advice *of_timeout(const struct record *record, const struct session_row *connection,
                                       int64_t time_ns)
{
    if (connection == NULL) {
        return NULL;
    }
    int64_t until_ns = expired_ns(record, connection->session, time_ns);
    int64_t from_ns = until_ns - connection->timeout_ms * (int64_t)NS_PER_MS / 3;
    const struct fault_row *end = process_next_end(record, connection->client, connection->seq, UINT64_MAX);
    if (end != NULL && end->time_ns <= from_ns) {
        return &close_session;
    }
    const struct advice *advice = of_silence(record, connection->client, (struct period){from_ns, until_ns});
    const struct observation_row *refusal =
        last_refusal(record, connection->client, between_ns(connection->time_ns, until_ns));
    /* Any other zxid is that of a transaction, which the server only lacks for a while. */
    const bool is_ahead = refusal != NULL && zxid_counter(refusal->turned_away.seen) == 0;
    return advice == NULL && is_ahead ? &write_after_election : advice;
}

static const struct advice *of_lost_connection(const struct record *record, int32_t client, int64_t time_ns)
{
    const struct session_row *connection = last_connection(record, client, time_ns);
    if (connection != NULL &&
        disconnection_long_frame(record, client, (struct period){connection->time_ns, time_ns}) != NULL) {
        return &smaller_messages;
    }
    return disconnection_was_forced(record, client, time_ns) ? NULL : of_timeout(record, connection, time_ns);
}

/* ---- answers ---- */

/* The last write that had taken effect before the read began, if the answer lacks it; or NULL. */
static const struct operation_row *missed_write(const struct record *record, const struct operation_row *read)
{
    if (read == NULL) {
        return NULL;
    }
    struct effects effects;
    effects_init(&effects, record);
    const struct znode_change *change = znode_change_missed(record, &effects, read);
    const struct operation_row *write = change == NULL ? NULL : change->part;
    effects_clear(&effects);
    return write;
}

static const struct advice *of_stale_read(const struct record *record, const struct operation_row *read,
                                          const struct operation_row *write)
{
    const struct session_row *connection = last_connection(record, read->client, read->returned_ns);
    if (connection == NULL || connection->state != SESSION_CONNECTED) { /* a read-only server refuses both */
        return NULL;
    }
    const struct operation_row *sync =
        last_call(record, read->client, OP_SYNC, (struct period){write->invoked_ns, read->invoked_ns});
    if (zxid_epoch(write->zxid) == zxid_epoch(read->zxid) || sync == NULL) {
        bool is_early =
            stale_reads_sync_is_early(stale_reads_sync_before(record, read->client, read->invoked_seq), write);
        return is_early ? &sync_later : sync == NULL ? &sync_first : NULL;
    }
    return sync->outcome == OUTCOME_OK && zxid_epoch(write->zxid) > zxid_epoch(read->zxid) ? &write_first : NULL;
}

static const struct advice *of_error(const struct operation_row *row)
{
    if (row->error == ZNODEEXISTS && operation_is_ephemeral(row)) {
        return &check_owner;
    }
    if (row->error == ZNOAUTH && row->opcode == OP_RECONFIG) {
        return &reconfig_rights;
    }
    for (size_t i = 0; i < ARRAY_LENGTH(of_errors); i++) {
        if (of_errors[i].error == row->error) {
            return &of_errors[i].advice;
        }
    }
    return NULL;
}

static const struct advice *of_lost_request(const struct record *record, const struct operation_row *row,
                                            int64_t harm_ns)
{
    const struct period period = {row->invoked_ns, harm_ns};
    if (disconnection_long_frame(record, row->client, period) != NULL) {
        return &smaller_messages;
    }
    return disconnection_was_forced(record, row->client, harm_ns) ? NULL : of_silence(record, row->client, period);
}

static const struct advice *of_unanswered(const struct record *record, const struct operation_row *row, int64_t harm_ns)
{
    const struct advice *advice = of_lost_request(record, row, harm_ns);
    const struct operation_row *before =
        last_call(record, row->client, row->opcode, (struct period){0, row->invoked_ns - 1});
    bool is_retry = before != NULL && !operation_is_answered(before) && are_same(record, before->path, row->path);
    if (advice != NULL || is_retry || row->returned_ns == RECORD_NEVER || row->error != ZCONNECTIONLOSS) {
        return advice;
    }
    return operation_is_write(row) && row->outcome == OUTCOME_INDETERMINATE ? &lost_answer : &retry;
}

static const struct advice *of_answer(const struct finding *finding, const struct script_answer *answer)
{
    const struct record *record = finding->record;
    const struct operation_row *row = record_operation_at(record, answer->operation);
    const struct operation_row *write = missed_write(record, row);
    bool wants_success = g_str_equal(answer->answer, "ok") || *answer->answer == '"';
    if (write != NULL) {
        bool would_exist = write->opcode != OP_DELETE || row->children.length >= 0;
        bool would_differ = row->opcode == OP_GET_DATA && answer->wanted != NULL &&
                            !bytes_equal(record_octets(record, write->data), bytes_of(answer->wanted));
        return would_exist == wants_success && !would_differ ? of_stale_read(record, row, write) : NULL;
    }
    if (!wants_success) {
        return NULL;
    }
    return operation_is_answered(row) ? of_error(row) : of_unanswered(record, row, finding_harm_ns(finding));
}

static const struct advice *of_script(const struct finding *finding, const struct evidence *first)
{
    g_autoptr(GArray) answers = script_answers(finding->record);
    for (guint i = 0; i < answers->len && first->kind == EVIDENCE_OPERATION; i++) {
        if (g_array_index(answers, struct script_answer, i).operation == first->row) {
            return of_answer(finding, &g_array_index(answers, struct script_answer, i));
        }
    }
    return NULL;
}

/* ---- the lines of `expect` ---- */

static const struct advice *of_bound(const struct finding *finding, enum measure measure, const struct evidence *first)
{
    const struct record *record = finding->record;
    if (measure == MEASURE_SESSIONS_LOST) {
        return of_timeout(record, last_connection(record, first->node, first->time_ns), first->time_ns);
    }
    if (measure == MEASURE_DISCONNECTIONS) {
        return of_lost_connection(record, first->node, first->time_ns);
    }
    if (measure == MEASURE_REQUESTS_LOST && first->kind == EVIDENCE_OPERATION) {
        return of_lost_request(record, record_operation_at(record, first->row), first->until_ns);
    }
    return of_wait(finding, measure);
}

static const struct advice *of_state(const struct finding *finding, const struct expected *expected,
                                     const struct evidence *entry)
{
    static const char *const served[] = {"connected", "leader", "follower", "observer", NULL};
    const struct record *record = finding->record;
    int64_t harm_ns = finding_harm_ns(finding);
    const struct node_condition node = condition_at(record, entry->node, harm_ns);
    if (g_strv_contains(served, expected->state) == expected->is_negated || node.serves || node.server >= 0) {
        return NULL;
    }
    if (node.end != NULL) {
        return fault_is_exit(node.end, EXIT_DISK_FULL) ? &free_disk : NULL;
    }
    const struct session_row *state = session_of_client(record, entry->node, harm_ns);
    if (state != NULL && (state->state == SESSION_EXPIRED || entry->time_ns == harm_ns)) {
        return of_lost_connection(record, entry->node, entry->time_ns);
    }
    return of_silence(record, entry->node, (struct period){entry->time_ns, harm_ns});
}

/* The evidence is the last event or else the watch, and then the change that had no event. */
static const struct advice *of_missing_event(const struct finding *finding, const struct evidence *first)
{
    const struct record *record = finding->record;
    const struct evidence *change = finding_evidence_at(finding, finding->evidence->len - 1);
    if (first->kind != EVIDENCE_EVENT || !change->is_blamed) {
        return NULL;
    }
    const struct event_row *event = &g_array_index(record->events, struct event_row, first->row);
    int64_t harm_ns = finding_harm_ns(finding);
    EACH_OPERATION (row, record, ANY_KIND, event->client, up_to_ns(harm_ns)) {
        bool renews = row->watch && row->returned_seq > event->seq && are_same(record, row->path, event->path);
        if (renews || row->opcode == OP_ADD_WATCH) {
            return NULL;
        }
    }
    return &watch_again;
}

static const struct advice *of_line(const struct finding *finding, const struct evidence *first)
{
    g_autoptr(GArray) all = expected_all(record_statements(finding->record));
    for (guint i = 0; i < all->len; i++) {
        const struct expected *expected = &g_array_index(all, struct expected, i);
        if (!g_str_equal(expected->name, finding->rule)) {
            continue;
        }
        if (expected->kind == EXPECTED_IS || expected->kind == EXPECTED_BECOMES) {
            return of_state(finding, expected, first);
        }
        if (expected->kind == EXPECTED_EVENTS) {
            return of_missing_event(finding, first);
        }
        return is_check(finding, BOUND_EXCEEDED) ? of_bound(finding, expected->measure, first) : NULL;
    }
    return NULL;
}

/* ---- recipes and programs ---- */

/* The evidence begins with the two acquisitions.  While the first session lives, the recipe itself is wrong. */
static const struct advice *of_holders(const struct finding *finding, const struct evidence *first)
{
    const struct record *record = finding->record;
    int64_t taken_ns = finding_evidence_at(finding, 1)->time_ns;
    const struct session_row *held = last_connection(record, first->node, first->time_ns);
    if (held == NULL && is_check(finding, "two-leaders") &&
        last_connection(record, finding_evidence_at(finding, 1)->node, taken_ns) == NULL) {
        return &elect; /* neither has asked ZooKeeper */
    }
    if (held == NULL || expired_ns(record, held->session, taken_ns) == taken_ns) {
        return NULL;
    }
    const struct node_condition holder = condition_at(record, first->node, taken_ns);
    bool was_told = session_of_client(record, first->node, taken_ns)->state != SESSION_CONNECTED;
    return holder.is_paused                                            ? &fence
           : was_told                                                  ? &stop_holding
           : server_without_leader(record, first->node, taken_ns) >= 0 ? &outlast_follower
                                                                       : &fence;
}

static const struct advice *of_waiters(const struct finding *finding)
{
    const struct record *record = finding->record;
    int64_t harm_ns = finding_harm_ns(finding);
    struct effects effects;
    effects_init(&effects, record);
    g_autoptr(GPtrArray) znodes = standing_znodes(&effects, harm_ns);
    bool awaits_own = false;
    for (guint i = 0; i < finding->evidence->len; i++) {
        const struct operation_row *call = standing_last_call(record, finding_evidence_at(finding, i)->node, harm_ns);
        awaits_own |= call != NULL && standing_watches_own(record, znodes, call);
    }
    effects_clear(&effects);
    return awaits_own ? &own_znode : NULL;
}

/* A program may have handled its last error, unless it ends with that exception.  Each library names them alike. */
static const struct advice *of_exception(const struct finding *finding, const struct evidence *end)
{
    const struct operation_row *row = last_answer_of(finding->record, end->node, end->time_ns);
    if (row == NULL || finding->variant == NULL) {
        return NULL;
    }
    g_autoptr(GString) error = g_string_new(NULL);
    explain_error(error, row->error);
    g_autofree char *message = g_ascii_strup(finding->variant, -1);
    if (row->error == ZOK || strstr(message, error->str) == NULL) {
        return NULL;
    }
    if (row->error == ZCONNECTIONLOSS) {
        bool is_too_long = of_lost_request(finding->record, row, row->returned_ns) == &smaller_messages;
        return is_too_long ? &smaller_messages : &catch_error;
    }
    const struct operation_row *write = missed_write(finding->record, row);
    return write != NULL && write->opcode != OP_DELETE ? of_stale_read(finding->record, row, write) : of_error(row);
}

static bool gets_other_session(const struct record *record, const struct operation_row *row)
{
    EACH_SESSION (later, record, KINDS(SESSION_CONNECTED), row->client, since_ns(row->invoked_ns + 1)) {
        if (later->session != row->session) {
            return true;
        }
    }
    return false;
}

/* Without a new session, nothing shows that the program would not make the znode in one. */
static const struct advice *of_expired_znode(const struct record *record, const struct operation_row *create)
{
    return gets_other_session(record, create) ? &create_again : &new_session;
}

/* The evidence begins with a create, which has made the znode or has failed. */
static const struct advice *of_lost_ephemeral(const struct finding *finding, const struct evidence *first)
{
    if (first->kind != EVIDENCE_OPERATION) {
        return NULL;
    }
    const struct operation_row *again =
        last_call(finding->record, first->node, OP_CREATE, (struct period){first->time_ns + 1, RECORD_NEVER});
    const struct operation_row *last =
        again != NULL && operation_is_ephemeral(again) ? again : record_operation_at(finding->record, first->row);
    if (last->error == ZOK) {
        return last == again ? NULL : of_expired_znode(finding->record, last);
    }
    return operation_is_answered(last) ? of_error(last) : &keep_trying;
}

/* What the program has tried is no advice. */
static const struct advice *of_repair(const struct finding *finding)
{
    if (finding->repair != REPAIR_FAILS) {
        return finding->repair == REPAIR_GIVEN_UP ? &keep_trying : &live_client;
    }
    const struct operation_row *last = finding->last_repair;
    return last != NULL && operation_is_answered(last) ? of_error(last) : NULL;
}

static const struct advice *of_program(const struct finding *finding, const struct evidence *first)
{
    if (finding->repair != REPAIR_UNTRIED) {
        return of_repair(finding);
    }
    const struct advice *advice = is_check(finding, CHECK_PROGRAM_FAILURE) ? of_exception(finding, first) : NULL;
    switch (finding->rule == NULL || advice != NULL ? -1 : inferred_of_rule(finding->rule)) {
    case INFERRED_SESSIONS:
        return &new_session;
    case INFERRED_EPHEMERALS:
        return of_lost_ephemeral(finding, first);
    case INFERRED_WATCHES:
        return &watch_again;
    case INFERRED_CONNECTION_ERRORS:
        return &catch_error;
    default:
        return advice;
    }
}

/* A value from a cache has no read of its own, and no sync helps it. */
static const struct advice *of_outdated_value(const struct record *record, const struct evidence *taken)
{
    const struct operation_row *read = last_answer_of(record, taken->node, taken->time_ns);
    const struct operation_row *write = missed_write(record, read);
    return write == NULL ? NULL : of_stale_read(record, read, write);
}

static bool has_set_blindly(const struct record *record, const struct evidence *increment)
{
    const struct operation_row *set =
        last_call(record, increment->node, OP_SET_DATA, (struct period){0, increment->time_ns});
    return set != NULL && set->version == -1;
}

static bool has_unanswered_effect(const struct record *record, int64_t until_ns)
{
    struct effects effects;
    effects_init(&effects, record);
    bool has = false;
    for (guint i = 0; i < effects.changes->len && !has; i++) {
        const struct operation_row *call = g_array_index(effects.changes, struct znode_change, i).part;
        has = call->opcode == OP_SET_DATA && call->outcome == OUTCOME_INDETERMINATE && call->returned_ns <= until_ns;
    }
    effects_clear(&effects);
    return has;
}

static const struct advice *of_application(const struct finding *finding, const struct evidence *first)
{
    const struct record *record = finding->record;
    bool has_second = finding->evidence->len > 1;
    if (has_second && (is_check(finding, "two-leaders") || is_check(finding, "too-many-holders"))) {
        return of_holders(finding, first);
    }
    if (has_second && is_check(finding, "outdated-value")) {
        return of_outdated_value(record, finding_evidence_at(finding, 1));
    }
    if (has_second && is_check(finding, OUTDATED_ANSWER)) {
        return of_stale_read(record, record_operation_at(record, finding_evidence_at(finding, 1)->row),
                             record_operation_at(record, first->row));
    }
    if (has_second && is_check(finding, "lost-increment")) {
        return has_set_blindly(record, finding_evidence_at(finding, 1)) ? &pass_version : NULL;
    }
    if (is_check(finding, "counter-too-high")) {
        return has_unanswered_effect(record, first->time_ns) ? &lost_answer : NULL;
    }
    if (finding->kind == VIOLATION_DEADLOCK || finding->guarantee == GUARANTEE_NO_ABANDONED_LOCK) {
        return of_waiters(finding);
    }
    return finding->guarantee == GUARANTEE_NO_HERD            ? &watch_predecessor
           : finding->guarantee == GUARANTEE_FENCED_EXCLUSION ? &growing_token
                                                              : of_program(finding, first);
}

/* ---- the servers' guarantees ---- */

/* A finding cites the lost disks and the last change of lists whose quorums need not overlap.  A disk that a leader
 * has filled again does no harm. */
static const struct advice *of_servers(const struct finding *finding)
{
    const struct record *record = finding->record;
    for (guint i = 0; i < finding->evidence->len; i++) {
        const struct evidence *evidence = finding_evidence_at(finding, i);
        if (evidence->kind != EVIDENCE_FAULT) {
            continue;
        }
        const struct fault_row *fault = record_fault_at(record, (size_t)evidence->row);
        const struct period since = {fault->time_ns, finding_harm_ns(finding)};
        if (fault_is(fault->kind, FAULT_REPLACES_DISK) && record_node_at(record, fault->node)->is_server &&
            !has_said(record, fault->node, OBSERVE_FOLLOWING, since)) {
            return &keep_disks;
        }
        if (fault->kind == FAULT_CONFIGURE && bytes_equal(record_octets(record, fault->setting), bytes_of("servers"))) {
            return &one_voter;
        }
        if (fault->kind == FAULT_EXIT && is_too_long_to_load(record, fault->node, fault->time_ns)) {
            return &raise_max_buffer;
        }
    }
    if (is_check(finding, CHECK_UNCLOSABLE)) {
        return &raise_max_buffer;
    }
    const struct period wait = {finding->wait.from_ns, finding->wait.until_ns};
    return has_said(record, -1, OBSERVE_INIT_LIMIT_MISSED, wait) ? &raise_init_limit : NULL;
}

static bool is_of_zookeeper(const struct finding *finding)
{
    enum keeper keeper = guarantee_info(finding->guarantee)->kept_by;
    return keeper == KEPT_BY_SERVERS || keeper == KEPT_BY_LIBRARY;
}

/* All other advice counts on ZooKeeper's guarantees. */
static bool follows_broken_guarantee(const struct finding *finding)
{
    bool does = false;
    for (guint i = 0; i < finding->record->findings->len && !does; i++) {
        const struct finding *other = finding->record->findings->pdata[i];
        does = is_of_zookeeper(other) && finding_harm_ns(other) <= finding_harm_ns(finding);
    }
    return does;
}

const struct advice *advice_for(const struct finding *finding)
{
    struct bound_rules rules;
    rules_bind(finding->record, &rules);
    if ((rules.has_protocol && !rules.has_programs) || finding->bug != NULL || finding->evidence->len == 0) {
        return NULL;
    }
    if (is_of_zookeeper(finding)) {
        return of_servers(finding);
    }
    g_autoptr(GHashTable) disturbed = added_writes_among_recipes(finding->record, NULL);
    if (follows_broken_guarantee(finding) || g_hash_table_size(disturbed) > 0) {
        return NULL;
    }
    if (finding->has_lost_update) {
        return &pass_version;
    }
    const struct evidence *first = finding_evidence_at(finding, 0);
    if (expectation_is_missed(finding)) {
        return g_str_equal(finding->rule, SCRIPT_ANSWERS) ? of_script(finding, first) : of_line(finding, first);
    }
    return of_application(finding, first);
}
