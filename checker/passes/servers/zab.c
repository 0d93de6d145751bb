/* The servers among themselves: total-order, agreement, integrity, replica-agreement, one-leader-per-epoch,
 * committed-never-truncated, durable-acknowledged-writes.
 *
 * The order of all transactions is that of their zxids.  For every server the pass follows how far it has come in that order:
 * delivering moves it on by one; booting, loading a snapshot, truncating, or entering a new epoch puts it where it says it is ("silently":
 * a new leader applies what it has logged without delivering it one by one).
 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "checker/history/electorate.h"
#include "checker/history/explain.h"
#include "checker/history/fuzzy_trees.h"
#include "checker/history/lost_disks.h"
#include "checker/history/queued_commits.h"
#include "checker/history/tree_listing.h"
#include "protocol/wire/op.h"
#include "sim/record/queries.h"
#include "sim/world/fault.h"

#define SERVERS_MAX 64

struct server {
    int32_t node;
    uint64_t bit;     /* in sets of the electorate */
    zxid_t last;      /* applied up to here */
    size_t position;  /* in history->changes */
    size_t said;      /* position it claimed silently, not confirmed by its next delivery or role yet */
    size_t prefix;    /* everything before this position it has, confirmed */
    zxid_t durable;   /* on its disk; of a foreign server everything, for all that anybody knows */
    zxid_t lost;      /* on a disk that was taken from it, which is no fault of any server */
    bool replaced;    /* a loaded snapshot will take the place of what is on disk */
    zxid_t continued; /* but not of the log up to here, which belongs to the loaded tree */
    int32_t delivery; /* its last one, an observation, or NO_INDEX */
};

struct zab {
    struct history *history;
    struct server servers[SERVERS_MAX];
    size_t server_count;
    int32_t *server_of; /* node -> index */
    struct electorate electorate;
    uint64_t *masks;      /* per change: the servers that delivered it */
    int64_t *digests;     /* per change: tree digest after it, once seen */
    int32_t *digest_seen; /* per change: the observation that gave it, or NO_INDEX */
    bool *is_fuzzy;       /* see fuzzy_trees.h */
};

/* ---- total order ------------------------------------------------------------------------------------------------ */

static void report_backwards(struct zab *zab, const struct server *server, int32_t observation,
                             const struct change *change)
{
    struct report *report = &zab->history->reports[GUARANTEE_TOTAL_ORDER];
    if (!report_violation(report, "delivery-out-of-order")) {
        return;
    }
    finding_summary(report->finding, "A server delivered a transaction after a later one.");
    if (server->delivery != NO_INDEX) {
        finding_delivery(report->finding, observation_at(zab->history, server->delivery),
                         change_at(zab->history, (size_t)zab->history->change_of[server->delivery]));
    }
    finding_delivery(report->finding, observation_at(zab->history, observation), change);
    finding_allowed(report->finding, "only zxids higher than %s", finding_zxid(report->finding, server->last));
}

static void report_skipped(struct zab *zab, const struct server *server, int32_t observation,
                           const struct change *change, const struct change *skipped)
{
    struct report *report = &zab->history->reports[GUARANTEE_TOTAL_ORDER];
    if (!report_violation(report, "skipped-delivery")) {
        return;
    }
    finding_summary(report->finding,
                    "A server skipped a transaction that other servers had delivered before this one.");
    if (skipped->observation != NO_INDEX) {
        finding_delivery(report->finding, observation_at(zab->history, skipped->observation), skipped);
    }
    finding_delivery(report->finding, observation_at(zab->history, observation), change);
    finding_blame(report->finding, "skips an earlier transaction");
    finding_allowed(report->finding, "it delivers %s first", finding_zxid(report->finding, skipped->zxid));
    finding_seen(report->finding, "it was still at %s", finding_zxid(report->finding, server->last));
}

static void check_order(struct zab *zab, const struct server *server, int32_t observation, size_t index)
{
    const struct change *change = change_at(zab->history, index);
    zab->history->reports[GUARANTEE_TOTAL_ORDER].checked++;
    if (change->zxid <= server->last) {
        report_backwards(zab, server, observation, change);
        return;
    }
    for (size_t i = server->position; i < index; i++) {
        const struct change *between = change_at(zab->history, i);
        if (between->known && between->zxid < change->zxid) {
            report_skipped(zab, server, observation, change, between);
            return;
        }
    }
}

/* ---- replica agreement -------------------------------------------------------------------------------------------- */

static const char *how_tree_came(const struct observation_row *row)
{
    switch ((int)row->observation.type) {
    case OBSERVE_DELIVERED:
        return "delivered it";
    case OBSERVE_RECOVERED:
        return "recovered its tree from its disk";
    case OBSERVE_SNAPSHOT_LOADED:
        return "loaded its leader's snapshot";
    default:
        return "was synchronised up to it";
    }
}

static void check_digest(struct zab *zab, int32_t observation, size_t index, int64_t digest)
{
    struct history *history = zab->history;
    struct report *report = &history->reports[GUARANTEE_REPLICA_AGREEMENT];
    int32_t other = zab->digest_seen[index];
    if (digest == 0 || (zab->is_fuzzy != NULL && zab->is_fuzzy[observation])) {
        return; /* not told, or not comparable */
    }
    if (other == NO_INDEX) {
        zab->digest_seen[index] = observation;
        zab->digests[index] = digest;
        return;
    }
    report->checked++;
    if (zab->digests[index] == digest || !report_violation(report, "trees-differ")) {
        return;
    }
    finding_summary(report->finding, "After the same transaction %s, two servers had different trees.",
                    finding_zxid(report->finding, change_at(history, index)->zxid));
    finding_observation(report->finding, observation_at(history, other), "%s",
                        how_tree_came(observation_at(history, other)));
    finding_observation(report->finding, observation_at(history, observation), "%s",
                        how_tree_came(observation_at(history, observation)));
    finding_allowed(report->finding, "the same transactions always give the same tree");
    finding_trees(report->finding, observation_at(history, observation));
    if (change_at(history, index)->operation != NO_INDEX) {
        finding_operation(report->finding, change_at(history, index)->operation);
    }
}

static void check_state_digest(struct zab *zab, int32_t observation, zxid_t zxid, int64_t digest)
{
    size_t at = history_position(zab->history, zxid, 0);
    bool exact = at > 0 && change_at(zab->history, at - 1)->zxid == zxid && !change_at(zab->history, at - 1)->alternate;
    if (exact) {
        check_digest(zab, observation, at - 1, digest);
    }
}

/* A server compared its tree with the checksum that the leader, or the server that wrote its disk, gave the
 * transaction.  This comes after the comparisons of trees, which can tell the znode. */
static void report_mismatch(struct history *history, int32_t observation, const int64_t *value)
{
    struct report *report = &history->reports[GUARANTEE_REPLICA_AGREEMENT];
    report->checked++;
    if (!report_violation(report, "digest-mismatch")) {
        return;
    }
    finding_summary(report->finding, "After transaction %s, a server's tree is not the one that its digest stands for.",
                    finding_zxid(report->finding, value[0]));
    finding_observation(report->finding, observation_at(history, observation), "reported a digest mismatch")->zxid =
        value[0];
    finding_allowed(report->finding, "its znodes add up to the checksum in the log or the snapshot (digest.enabled)");
    finding_seen(report->finding, "they do not, although no two trees that could be compared have differed");
}

static void check_mismatches(struct history *history)
{
    EACH_OBSERVATION (row, history->record, KINDS(OBSERVE_DIGEST_MISMATCH), ANY_NODE, ANY_TIME) {
        report_mismatch(history, (int32_t)index_of_observation(history->record, row), row->value);
    }
}

/* ---- what must not be forgotten ------------------------------------------------------------------------------------ */

static void explain_first_delivery(struct finding *finding, const struct history *history, const struct change *change)
{
    if (change->observation != NO_INDEX) {
        finding_delivery(finding, observation_at(history, change->observation), change);
    }
    if (change->operation != NO_INDEX) {
        finding_operation(finding, change->operation);
    }
}

/* The last transaction in effect in (after, until], or NULL. */
static const struct change *last_known(const struct history *history, zxid_t after, zxid_t until)
{
    for (size_t at = history_position(history, until, 0); at > 0; at--) {
        const struct change *change = change_at(history, at - 1);
        if (change->zxid <= after) {
            return NULL;
        }
        if (change->known) {
            return change;
        }
    }
    return NULL;
}

/* Whether what was known before this leader began belongs into its log.  Its own epoch does not; a standalone server has no epochs. */
static bool is_of_before(const struct establishment *leader, zxid_t zxid)
{
    return leader->is_alone || zxid_epoch(zxid) < leader->epoch;
}

/* Was it committed before this observation: delivered, or inherited by an established leader? */
static bool was_committed(const struct history *history, const struct change *change, int32_t observation)
{
    if (change->observation != NO_INDEX && change->observation < observation) {
        return true;
    }
    for (guint i = 0; i < history->establishments->len; i++) {
        const struct establishment *leader = &g_array_index(history->establishments, struct establishment, i);
        if (leader->observation < observation && leader->log >= change->zxid && is_of_before(leader, change->zxid)) {
            return true;
        }
    }
    return false;
}

/* Does a quorum have it on disk, `server` not counted? */
static bool quorum_holds(const struct zab *zab, const struct server *server, zxid_t zxid)
{
    uint64_t holders = 0;
    for (size_t i = 0; i < zab->server_count; i++) {
        const struct server *other = &zab->servers[i];
        holders |= other != server && MAX(other->durable, other->lost) >= zxid ? other->bit : 0;
    }
    return electorate_holds(&zab->electorate, holders);
}

static void report_forgotten(struct zab *zab, int32_t observation, const struct change *change, const char *how)
{
    struct report *report = &zab->history->reports[GUARANTEE_COMMITTED_NEVER_TRUNCATED];
    if (!report_violation(report, "committed-transaction-removed")) {
        return;
    }
    finding_summary(report->finding,
                    "A server removed a committed transaction from its disk, and no quorum has it any longer.");
    explain_first_delivery(report->finding, zab->history, change);
    finding_observation(report->finding, observation_at(zab->history, observation), "%s", how);
    finding_allowed(report->finding,
                    "a server drops a transaction that was never committed, or that a quorum has on disk");
    finding_seen(report->finding, "%s was committed, and %s has it", finding_zxid(report->finding, change->zxid),
                 zab->electorate.is_hierarchical ? "no quorum" : "a minority");
}

struct removal {
    zxid_t kept, before; /* the disk had everything up to `before`, and has up to `kept` now */
    const char *how;
};

/* The server's disk goes from `before` back to `kept`.  A learner may be made to forget even what is committed, for it is sent again;
 * and a disk may fail.  But a quorum must have it all the while. */
static void check_removal(struct zab *zab, const struct server *server, int32_t observation, struct removal removal)
{
    struct history *history = zab->history;
    history->reports[GUARANTEE_COMMITTED_NEVER_TRUNCATED].checked++;
    for (size_t at = history_position(history, removal.before, 0); at > 0; at--) {
        const struct change *change = change_at(history, at - 1);
        if (change->zxid <= removal.kept) {
            return;
        }
        if (change->known && was_committed(history, change, observation) && !quorum_holds(zab, server, change->zxid)) {
            report_forgotten(zab, observation, change, removal.how);
            return;
        }
    }
}

/* ---- following the servers ----------------------------------------------------------------------------------------- */

static void put(struct zab *zab, struct server *server, zxid_t zxid)
{
    server->last = zxid;
    server->position = history_position(zab->history, zxid, server->position);
    server->said = server->position;
}

static void move_up(struct zab *zab, struct server *server, zxid_t zxid)
{
    if (zxid > server->last) {
        put(zab, server, zxid);
    }
}

static void confirm(struct server *server)
{
    server->prefix = MAX(server->prefix, server->said);
    server->said = 0;
}

static void follow_delivery(struct zab *zab, struct server *server, int32_t observation)
{
    struct history *history = zab->history;
    size_t index = (size_t)history->change_of[observation];
    confirm(server);
    check_order(zab, server, observation, index);
    check_digest(zab, observation, index, observation_at(history, observation)->observation.value[5]);
    zab->masks[index] |= UINT64_C(1) << (server - zab->servers);
    server->delivery = observation;
    server->last = change_at(history, index)->zxid;
    server->position = index + 1;
    while (server->position < history->changes->len && change_at(history, server->position)->zxid == server->last) {
        server->position++;
    }
}

/* A standalone server has no epochs, and goes on from the last zxid in its log (ZooKeeperServer.loadData).  If it read a transaction
 * that was never synced, and lost it before it served, that zxid is given to another one. */
static void forget_lost_trees(struct zab *zab, zxid_t last)
{
    const struct history *history = zab->history;
    const GArray *leaders = history->establishments;
    bool is_alone = leaders->len > 0 && g_array_index(leaders, struct establishment, 0).is_alone;
    for (size_t i = history_position(history, last, 0); is_alone && i < history->changes->len; i++) {
        int32_t seen = zab->digest_seen[i];
        if (seen != NO_INDEX && observation_at(history, seen)->observation.type == OBSERVE_RECOVERED) {
            zab->digest_seen[i] = NO_INDEX;
        }
    }
}

static void follow_boot(struct zab *zab, struct server *server, int32_t observation, const int64_t *value)
{
    check_removal(zab, server, observation, (struct removal){value[0], server->durable, "came back without it"});
    forget_lost_trees(zab, value[0]);
    check_state_digest(zab, observation, value[0], value[3]);
    server->durable = value[0];
    server->replaced = false;
    server->delivery = NO_INDEX;
    put(zab, server, value[0]);
}

/* The first one after a tree was loaded replaces the earlier history.  The log of that tree stays, even if it reaches
 * beyond the snapshot's name: sim/world/world_disks.c reads the disk to be sure of it. */
static void follow_snapshot(struct zab *zab, struct server *server, int32_t observation, zxid_t zxid)
{
    if (server->replaced) {
        zxid_t kept = MAX(zxid, server->continued);
        check_removal(zab, server, observation,
                      (struct removal){kept, server->durable, "replaced its log by a snapshot from before it"});
        server->durable = kept;
    }
    server->durable = MAX(server->durable, zxid);
    server->replaced = false;
}

/* Who serves an epoch has everything that was committed in those before it. */
static void check_entry(struct zab *zab, const struct server *server, int32_t observation, const int64_t *value)
{
    struct history *history = zab->history;
    struct report *report = &history->reports[GUARANTEE_AGREEMENT];
    zxid_t reached = queued_commits_reach(history, observation);
    for (size_t at = history_position(history, zxid_make(value[0], 0), 0); at > 0; at--) {
        const struct change *change = change_at(history, at - 1);
        if (change->zxid <= reached) {
            return;
        }
        if (!change->known || !was_committed(history, change, observation) ||
            !report_violation(report, "served-before-synchronised")) {
            continue;
        }
        finding_summary(report->finding,
                        "A server began to serve in an epoch before it had everything from earlier epochs.");
        explain_first_delivery(report->finding, history, change);
        finding_moment(report->finding, server->node, observation_at(history, observation)->time_ns,
                       "began to serve in epoch %" PRId64 " while it was at %s", value[0],
                       finding_zxid(report->finding, value[2]));
        finding_allowed(report->finding, "a server serves only after it has applied %s",
                        finding_transaction(report->finding, change));
        return;
    }
}

static void follow(struct zab *zab, struct server *server, int32_t observation)
{
    const struct observation_row *row = observation_at(zab->history, observation);
    const int64_t *value = row->observation.value;
    switch ((int)row->observation.type) {
    case OBSERVE_RECOVERED:
        follow_boot(zab, server, observation, value);
        break;
    case OBSERVE_LOOKING:
        move_up(zab, server, value[4]);
        break;
    case OBSERVE_SYNC_RECEIVED:
        move_up(zab, server, value[3]);
        break;
    case OBSERVE_LOGGED:
        if (value[1] == 0) {
            server->durable = MAX(server->durable, value[0]);
            server->continued = value[0];
        } else { /* with forceSync=no, the disk may lose it */
            server->lost = MAX(server->lost, value[0]);
        }
        break;
    case OBSERVE_SNAPSHOT_TAKEN:
        if (row->snapshot_taken.is_unforced == 0) {
            follow_snapshot(zab, server, observation, value[0]);
        }
        break;
    case OBSERVE_DELIVERED:
        if (history_is_inherited(zab->history, value[0])) {
            move_up(zab, server, value[0]);
        } else {
            follow_delivery(zab, server, observation);
        }
        break;
    case OBSERVE_TRUNCATED:
        check_removal(zab, server, observation, (struct removal){value[0], value[1], "truncated its log before it"});
        server->durable = MIN(server->durable, value[0]);
        server->continued = server->durable;
        put(zab, server, value[0]);
        break;
    case OBSERVE_SNAPSHOT_LOADED:
        check_state_digest(zab, observation, value[0], value[1]);
        server->replaced = true;
        server->continued = 0;
        put(zab, server, value[0]);
        break;
    case OBSERVE_FOLLOWING:
        check_entry(zab, server, observation, value);
        move_up(zab, server, value[2]);
        if (value[4] != 0) {
            check_state_digest(zab, observation, value[2], value[4]);
        }
        confirm(server);
        break;
    case OBSERVE_ESTABLISHED:
        move_up(zab, server, value[1]);
        confirm(server);
        break;
    case OBSERVE_FOREIGN:
        server->durable = INT64_MAX;
        break;
    case OBSERVE_MEMBERSHIP:
    case OBSERVE_SEAT:
    case OBSERVE_SERVER_LIST:
        electorate_hear(&zab->electorate, observation_at(zab->history, observation));
        break;
    default:
        break;
    }
}

static void find_servers(struct zab *zab)
{
    const GArray *nodes = zab->history->record->nodes;
    zab->server_of = g_new(int32_t, nodes->len);
    electorate_init(&zab->electorate, zab->history->record);
    for (guint i = 0; i < nodes->len; i++) {
        const struct node_row *node = &g_array_index(nodes, struct node_row, i);
        zab->server_of[i] = NO_INDEX;
        if (node->is_server && zab->server_count < SERVERS_MAX) {
            zab->server_of[i] = (int32_t)zab->server_count;
            zab->servers[zab->server_count++] =
                (struct server){.node = (int32_t)i, .bit = electorate_bit(node), .delivery = NO_INDEX};
        }
    }
}

static void follow_fault(struct zab *zab, const struct fault_row *fault)
{
    if (fault_is(fault->kind, FAULT_REPLACES_DISK) && fault->node >= 0 && zab->server_of[fault->node] != NO_INDEX) {
        struct server *server = &zab->servers[zab->server_of[fault->node]];
        server->lost = MAX(server->lost, server->durable);
        server->durable = 0;
    }
}

static void follow_servers(struct zab *zab)
{
    struct history *history = zab->history;
    const GArray *faults = history->record->faults;
    guint fault = 0;
    for (guint i = 0; i < history->record->observations->len; i++) {
        while (fault < faults->len &&
               g_array_index(faults, struct fault_row, fault).seq < observation_at(history, i)->seq) {
            follow_fault(zab, &g_array_index(faults, struct fault_row, fault++));
        }
        int32_t server = zab->server_of[observation_at(history, i)->node];
        if (server != NO_INDEX) {
            follow(zab, &zab->servers[server], (int32_t)i);
        }
    }
}

/* ---- agreement ---------------------------------------------------------------------------------------------------- */

struct difference {
    uint64_t has_more[SERVERS_MAX]; /* bit t of s: s has something that t does not */
    size_t witness[SERVERS_MAX][SERVERS_MAX];
};

static void note_difference(struct difference *difference, uint64_t holders, uint64_t missing, size_t index)
{
    for (uint64_t rest = holders; rest != 0; rest &= rest - 1) {
        int server = __builtin_ctzll(rest);
        uint64_t fresh = missing & ~difference->has_more[server];
        difference->has_more[server] |= missing;
        for (; fresh != 0; fresh &= fresh - 1) {
            difference->witness[server][__builtin_ctzll(fresh)] = index;
        }
    }
}

static void explain_holder(const struct zab *zab, struct finding *finding, size_t server, size_t other, size_t index)
{
    finding_node(finding, zab->servers[server].node, "delivered %s, %s never applied it",
                 finding_transaction(finding, change_at(zab->history, index)),
                 finding_name(finding, zab->servers[other].node));
}

static int64_t first_delivery_ns(const struct history *history, size_t change)
{
    int32_t observation = change_at(history, change)->observation;
    return observation == NO_INDEX ? RECORD_NEVER : observation_at(history, observation)->time_ns;
}

static void check_agreement(struct zab *zab)
{
    struct history *history = zab->history;
    struct report *report = &history->reports[GUARANTEE_AGREEMENT];
    struct difference *difference = g_new0(struct difference, 1);
    uint64_t all = zab->server_count == 64 ? UINT64_MAX : (UINT64_C(1) << zab->server_count) - 1;
    for (size_t i = 0; i < history->changes->len; i++) {
        uint64_t holders = zab->masks[i];
        if (holders == 0) {
            continue;
        }
        report->checked++;
        uint64_t missing = all & ~holders;
        for (uint64_t rest = missing; rest != 0; rest &= rest - 1) {
            int server = __builtin_ctzll(rest);
            if (zab->servers[server].prefix > i) {
                missing &= ~(UINT64_C(1) << server);
            }
        }
        if (missing != 0) {
            note_difference(difference, holders, missing, i);
        }
    }
    for (size_t s = 0; s < zab->server_count; s++) {
        for (size_t t = 0; t < s; t++) {
            bool differ = (difference->has_more[s] >> t & 1) != 0 && (difference->has_more[t] >> s & 1) != 0;
            if (differ && report_violation(report, "deliveries-diverge")) {
                finding_summary(report->finding,
                                "Each of two servers delivered a transaction that the other never delivered.");
                explain_holder(zab, report->finding, t, s, difference->witness[t][s]);
                explain_holder(zab, report->finding, s, t, difference->witness[s][t]);
                finding_allowed(report->finding, "one of them has delivered a prefix of what the other has");
                report->finding->harm_ns = MAX(first_delivery_ns(history, difference->witness[t][s]),
                                               first_delivery_ns(history, difference->witness[s][t]));
            }
        }
    }
    g_free(difference);
}

/* ---- integrity ---------------------------------------------------------------------------------------------------- */

/* Whether the transaction may come from a foreign leader, whose proposals nobody reports. */
static bool is_led_elsewhere(const struct history *history, zxid_t zxid)
{
    bool is_ours = !history->has_foreign;
    for (guint i = 0; i < history->establishments->len && !is_ours; i++) {
        is_ours = g_array_index(history->establishments, struct establishment, i).epoch == zxid_epoch(zxid);
    }
    return !is_ours;
}

static void check_integrity(struct history *history)
{
    struct report *report = &history->reports[GUARANTEE_INTEGRITY];
    guint proposal = 0;
    for (size_t i = 0; i < history->changes->len; i++) {
        const struct change *change = change_at(history, i);
        if (change->observation == NO_INDEX || is_led_elsewhere(history, change->zxid)) {
            continue;
        }
        report->checked++;
        while (proposal < history->proposals->len &&
               g_array_index(history->proposals, struct change, proposal).zxid < change->zxid) {
            proposal++;
        }
        bool proposed = false;
        for (guint k = proposal; k < history->proposals->len && !proposed; k++) {
            const struct change *candidate = &g_array_index(history->proposals, struct change, k);
            if (candidate->zxid != change->zxid) {
                break;
            }
            proposed = change_same(candidate, change) && candidate->observation < change->observation;
        }
        if (!proposed && report_violation(report, "delivery-without-proposal")) {
            finding_summary(report->finding, "A server delivered a transaction that no leader had proposed.");
            finding_delivery(report->finding, observation_at(history, change->observation), change);
            finding_allowed(report->finding, "exactly what a leader proposed earlier");
        }
    }
}

/* ---- leaders ------------------------------------------------------------------------------------------------------ */

static void explain_establishment(struct finding *finding, const struct history *history,
                                  const struct establishment *leader)
{
    const struct observation_row *row = observation_at(history, leader->observation);
    if (leader->is_alone) {
        finding_observation(finding, row, "serves again, its log ends at %s", finding_zxid(finding, leader->log));
    } else {
        finding_observation(finding, row, "is the established leader of epoch %" PRId64 ", its log ends at %s",
                            leader->epoch, finding_zxid(finding, leader->log));
    }
}

static void check_epochs(struct history *history)
{
    struct report *report = &history->reports[GUARANTEE_ONE_LEADER_PER_EPOCH];
    GHashTable *seen = g_hash_table_new(g_int64_hash, g_int64_equal);
    for (guint i = 0; i < history->establishments->len; i++) {
        struct establishment *leader = &g_array_index(history->establishments, struct establishment, i);
        if (leader->is_alone) {
            continue;
        }
        report->checked++;
        const struct establishment *earlier = g_hash_table_lookup(seen, &leader->epoch);
        if (earlier == NULL) {
            g_hash_table_insert(seen, &leader->epoch, leader);
        } else if (report_violation(report, "epoch-established-twice")) {
            finding_summary(report->finding, "One epoch was established twice.");
            explain_establishment(report->finding, history, earlier);
            explain_establishment(report->finding, history, leader);
            finding_allowed(report->finding, "every new leader gets a new epoch");
        }
    }
    g_hash_table_destroy(seen);
}

static void check_leader_logs(struct zab *zab)
{
    struct history *history = zab->history;
    struct report *report = &history->reports[GUARANTEE_COMMITTED_NEVER_TRUNCATED];
    for (guint i = 0; i < history->establishments->len; i++) {
        const struct establishment *leader = &g_array_index(history->establishments, struct establishment, i);
        if (leader->is_alone) {
            continue; /* check_removal() has compared what it came back with */
        }
        report->checked++;
        const struct change *change = last_known(history, leader->log, zxid_make(leader->epoch, 0));
        if (change != NULL && report_violation(report, "leader-lacks-commit")) {
            finding_summary(report->finding, "A leader was established while its log lacked a committed transaction.");
            explain_first_delivery(report->finding, history, change);
            explain_establishment(report->finding, history, leader);
            finding_allowed(report->finding, "the leader's log contains %s",
                            finding_zxid(report->finding, change->zxid));
        }
    }
}

/* ---- acknowledged writes ------------------------------------------------------------------------------------------- */

struct acknowledgement {
    uint64_t seq;
    zxid_t zxid_max; /* of all acknowledged until then */
    int32_t operation;
};

static int compare_acknowledgements(const void *a, const void *b)
{
    const struct acknowledgement *left = a;
    const struct acknowledgement *right = b;
    return left->seq < right->seq ? -1 : left->seq > right->seq;
}

/* In order of time; `operation` is the one whose zxid is the maximum. */
static GArray *acknowledgements_of(const struct history *history)
{
    GArray *acknowledgements = g_array_new(FALSE, FALSE, sizeof(struct acknowledgement));
    for (guint i = 0; i < history->record->operations->len; i++) {
        const struct operation_row *row = operation_at(history, i);
        if (history_is_acknowledged(history, row)) {
            struct acknowledgement next = {row->returned_seq, row->zxid, (int32_t)i};
            g_array_append_val(acknowledgements, next);
        }
    }
    if (acknowledgements->len > 1) {
        qsort(acknowledgements->data, acknowledgements->len, sizeof(struct acknowledgement), compare_acknowledgements);
    }
    for (guint i = 1; i < acknowledgements->len; i++) {
        const struct acknowledgement *earlier = &g_array_index(acknowledgements, struct acknowledgement, i - 1);
        struct acknowledgement *next = &g_array_index(acknowledgements, struct acknowledgement, i);
        if (earlier->zxid_max > next->zxid_max) {
            next->zxid_max = earlier->zxid_max;
            next->operation = earlier->operation;
        }
    }
    return acknowledgements;
}

/* Every later leader has what was acknowledged before it was established. */
static void check_leaders_have(struct history *history, const GArray *acknowledgements)
{
    struct report *report = &history->reports[GUARANTEE_DURABLE_ACKNOWLEDGED_WRITES];
    guint next = 0;
    for (guint i = 0; i < history->establishments->len; i++) {
        const struct establishment *leader = &g_array_index(history->establishments, struct establishment, i);
        uint64_t seq = observation_at(history, leader->observation)->seq;
        while (next < acknowledgements->len &&
               g_array_index(acknowledgements, struct acknowledgement, next).seq < seq) {
            next++;
        }
        if (next == 0) {
            continue;
        }
        const struct acknowledgement *last = &g_array_index(acknowledgements, struct acknowledgement, next - 1);
        if (last->zxid_max <= leader->log) {
            continue;
        }
        /* Servers that have lost their disks may take an old epoch again. */
        bool follows_loss = lost_disks_precede(history, leader, operation_at(history, last->operation)->returned_seq);
        if ((follows_loss || is_of_before(leader, last->zxid_max)) &&
            report_violation(report, "leader-lacks-acknowledged-write")) {
            finding_summary(report->finding, "A new leader lacks a write that had been acknowledged to a client.");
            finding_operation(report->finding, last->operation);
            explain_establishment(report->finding, history, leader);
            if (follows_loss) {
                lost_disks_explain_writes(report->finding, history, leader, last->operation);
            }
            finding_allowed(report->finding, "every later leader has every acknowledged write");
        }
    }
}

static void check_durability(struct history *history)
{
    struct report *report = &history->reports[GUARANTEE_DURABLE_ACKNOWLEDGED_WRITES];
    if (history->is_silent || history->record->observations->len == 0) {
        return;
    }
    GArray *acknowledgements = acknowledgements_of(history);
    for (guint i = 0; i < history->record->operations->len; i++) {
        const struct operation_row *row = operation_at(history, i);
        if (!history_is_acknowledged(history, row)) {
            continue;
        }
        int32_t made = history->change_made[i];
        bool is_delivered = made == NO_INDEX || change_at(history, (size_t)made)->known;
        if (!is_delivered && history->has_foreign) {
            continue; /* by the foreign server, perhaps */
        }
        report->checked++;
        if (!is_delivered && report_violation(report, "acknowledged-write-undelivered")) {
            finding_summary(report->finding, "A write was acknowledged to a client, but no server ever delivered it.");
            report->finding->harm_ns = history->record->run.simulated_ns;
            finding_operation(report->finding, (int32_t)i);
            finding_allowed(report->finding, "every later leader has transaction %s in its history",
                            finding_zxid(report->finding, row->zxid));
            finding_seen(report->finding, "no server has it");
        }
    }
    check_leaders_have(history, acknowledgements);
    g_array_free(acknowledgements, TRUE);
}

/* ---- the pass ------------------------------------------------------------------------------------------------------ */

void pass_zab(struct history *history)
{
    size_t changes = history->changes->len;
    struct zab *zab = g_new0(struct zab, 1);
    zab->history = history;
    zab->masks = g_new0(uint64_t, changes);
    zab->digests = g_new0(int64_t, changes);
    zab->digest_seen = index_array(changes);
    zab->is_fuzzy = fuzzy_trees_of(history);
    find_servers(zab);
    follow_servers(zab);
    check_mismatches(history);
    check_agreement(zab);
    check_leader_logs(zab);
    check_integrity(history);
    check_epochs(history);
    check_durability(history);
    g_free(zab->masks);
    g_free(zab->digests);
    g_free(zab->digest_seen);
    g_free(zab->is_fuzzy);
    g_free(zab->server_of);
    g_free(zab);
}
