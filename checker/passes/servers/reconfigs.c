/* server-conformance, of how a configuration comes into force (Shraer et al., Dynamic Reconfiguration of
 * Primary/Backup Clusters).  The first server to tell of a configuration is the leader that activates it.
 *
 *   it commits a reconfig       when quorums of the old and of the new configuration have logged it
 *   it completes an earlier one when quorums of both have acknowledged its NEWLEADER
 *   it never activates          one that was abandoned: it has served in a later epoch, which began without it
 *
 * A leader that lacks one of the two quorums loses writes only after further failures.  The missing quorum shows at
 * once.  Nothing is judged beside a foreign server, whose log nobody sees.
 */
#include <inttypes.h>

#include "checker/history/electorate.h"
#include "checker/history/explain.h"
#include "checker/history/walk.h"
#include "sim/record/queries.h"

struct member {
    uint64_t bit;
    zxid_t logged;        /* the most that it has ever had on its disk */
    int64_t accepted;     /* the last epoch that it promised */
    int64_t synchronised; /* the last epoch whose NEWLEADER it acknowledged */
    int64_t settled;      /* electorate_settled_epoch() */
    int64_t opening;      /* the epoch that it has just established, until it proposes or its role ends; else 0 */
    struct electorate in_force, before; /* at this server */
};

struct configurations {
    struct history *history;
    int64_t latest;         /* version */
    struct member *members; /* by node */
};

static struct report *report_of(const struct configurations *all)
{
    return &all->history->reports[GUARANTEE_SERVER_CONFORMANCE];
}

static void need_both_quorums(const struct configurations *all, const struct observation_row *row)
{
    const struct member *leader = &all->members[row->node];
    zxid_t version = leader->in_force.version;
    bool is_own = zxid_counter(version) != 0 && zxid_epoch(version) == leader->accepted;
    uint64_t servers = is_own ? 0 : leader->bit;
    for (guint i = 0; i < all->history->record->nodes->len; i++) {
        const struct member *member = &all->members[i];
        servers |= (is_own ? member->logged >= version : member->synchronised >= leader->accepted) ? member->bit : 0;
    }
    bool has_old = leader->before.version == 0 || electorate_holds(&leader->before, servers);
    struct report *report = report_of(all);
    if ((has_old && electorate_holds(&leader->in_force, servers)) ||
        !report_danger(report, "reconfig-without-quorum", GUARANTEE_ONE_LEADER_PER_EPOCH)) {
        return;
    }
    finding_summary(report->finding, "A leader activated a configuration without a quorum of the %s one.",
                    has_old ? "new" : "old");
    finding_observation(report->finding, row, "activated configuration %s", finding_zxid(report->finding, version));
    finding_allowed(report->finding, "only when a quorum of the voters ");
    finding_append_servers(report->finding, has_old ? leader->in_force.voters : leader->before.voters);
    finding_append(report->finding, " has %s", is_own ? "logged it" : "acknowledged its NEWLEADER");
    finding_seen(report->finding, "that was true of %s", servers == 0 ? "no server" : "server ");
    finding_append_servers(report->finding, servers);
}

static void refuse_abandoned(const struct configurations *all, const struct observation_row *row)
{
    const struct member *leader = &all->members[row->node];
    zxid_t version = leader->in_force.version;
    struct report *report = report_of(all);
    if (zxid_counter(version) == 0 || zxid_epoch(version) >= leader->settled ||
        !report_danger(report, "abandoned-config-in-force", GUARANTEE_ONE_LEADER_PER_EPOCH)) {
        return;
    }
    finding_summary(report->finding, "A configuration came into force that a later epoch had dropped.");
    finding_observation(report->finding, row, "activated configuration %s", finding_zxid(report->finding, version));
    finding_allowed(report->finding, "none from before epoch %" PRId64 ", in which it had served without it",
                    leader->settled);
}

static void hear(struct configurations *all, const struct observation_row *row)
{
    struct member *member = &all->members[row->node];
    if (row->observation.type == OBSERVE_MEMBERSHIP) {
        member->before = member->in_force;
        member->in_force.version = 0; /* after a restart it may tell of an earlier one */
    }
    if (!electorate_hear(&member->in_force, row) || member->in_force.version <= all->latest) {
        return;
    }
    all->latest = member->in_force.version;
    if (member->accepted > 0) {
        refuse_abandoned(all, row);
        need_both_quorums(all, row);
    }
}

/* A leader completes an earlier reconfig as it establishes its epoch.  Apache's tells of the epoch first. */
static void settle(struct member *member, const struct observation_row *row)
{
    if (row->type == OBSERVE_ESTABLISHED) {
        member->opening = row->established.epoch;
        return;
    }
    bool goes_on = row->type == OBSERVE_PROPOSED || row->type == OBSERVE_STEPPED_DOWN ||
                   row->type == OBSERVE_EPOCH_ACCEPTED || row->type == OBSERVE_RECOVERED;
    if (member->opening != 0 && goes_on) {
        member->settled = member->opening;
        member->opening = 0;
    }
    member->settled = electorate_settled_epoch(member->settled, &row->observation);
}

static void observe(void *context, const struct observation_row *row)
{
    struct configurations *all = context;
    struct member *member = &all->members[row->node];
    settle(member, row);
    switch ((int)row->observation.type) {
    case OBSERVE_RECOVERED:
    case OBSERVE_LOGGED:
    case OBSERVE_SNAPSHOT_TAKEN:
        member->logged = MAX(member->logged, row->any_zxid.zxid);
        break;
    case OBSERVE_EPOCH_ACCEPTED:
        member->accepted = row->epoch_accepted.epoch;
        break;
    case OBSERVE_NEWLEADER_ACKED:
        member->synchronised = row->newleader_acked.epoch;
        break;
    case OBSERVE_MEMBERSHIP:
    case OBSERVE_SEAT:
        hear(all, row);
        break;
    default:
        break;
    }
}

void pass_reconfigs(struct history *history)
{
    static const struct walk walk = {.observation = observe};
    const GArray *nodes = history->record->nodes;
    if (history->has_foreign ||
        first_observation(history->record, KINDS(OBSERVE_MEMBERSHIP), ANY_NODE, ANY_TIME) == NULL) {
        return;
    }
    struct configurations all = {.history = history, .members = g_new0(struct member, nodes->len + 1)};
    for (guint i = 0; i < nodes->len; i++) {
        all.members[i].bit = electorate_bit(&g_array_index(nodes, struct node_row, i));
    }
    history_walk(history, &walk, &all);
    g_free(all.members);
}
