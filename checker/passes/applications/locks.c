/* Locks and leaders: who believes to hold one, with which token, and who waits for it. */
#include "checker/passes/applications/recipes_internal.h"
#include "protocol/client/client.h"
#include "sim/record/queries.h"

#define ABANDONED_NS (INT64_C(60) * (int64_t)NS_PER_SECOND)

/* ---- waiting for nobody ---- */

static bool is_held(const struct scan *scan, int32_t group)
{
    for (guint i = 0; i < scan->holds->len; i++) {
        if (g_array_index(scan->holds, struct hold, i).group == group) {
            return true;
        }
    }
    return false;
}

/* Most runs have only group 0, whose number would tell a reader nothing. */
static void end_summary(struct finding *finding, int32_t group)
{
    if (group != 0) {
        finding_append(finding, " (group %d)", group);
    }
    finding_append(finding, ".");
}

static void report_abandoned(struct scan *scan, int32_t number, const struct group *group, int64_t from, int64_t until)
{
    struct report *report = report_of(scan, GUARANTEE_NO_ABANDONED_LOCK);
    if (!report_violation(report, "lock-abandoned")) {
        return;
    }
    finding_summary(report->finding, "Clients were waiting for a lock that no client believed it held");
    end_summary(report->finding, number);
    finding_detail(report->finding, "waiting");
    finding_introduce(report->finding);
    for (guint i = 0; i < group->waiters->len; i++) {
        int32_t waiter = g_array_index(group->waiters, int32_t, i);
        finding_cite(report->finding, EVIDENCE_NODE, waiter, "is still waiting")->part = PART_WAITING;
        finding_append(report->finding, " %s", finding_name(report->finding, waiter));
    }
    finding_detail(report->finding, "from %s to %s", finding_bound(report->finding, from),
                   finding_bound(report->finding, until));
    finding_allowed(report->finding, "one of them soon gets it while everything is up and connected");
}

/* Returns when the client began to wait in its current session.  If that has expired and the client has not asked
 * again, it returns RECORD_NEVER: its place in the queue was an ephemeral znode. */
static int64_t waiting_since(const struct history *history, int32_t node, int64_t now)
{
    const struct record *record = history->record;
    const struct session_row *expiry = last_session(record, KINDS(SESSION_EXPIRED), node, up_to_ns(now - 1));
    int64_t since = RECORD_NEVER;
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_WAITING), node, up_to_ns(now)) {
        if (expiry == NULL || row->seq > expiry->seq) {
            since = MIN(since, row->time_ns);
        }
    }
    return since;
}

/* Called whenever holders or waiters of a group change. */
static void update_abandoned(struct scan *scan, int32_t number, int64_t now)
{
    const struct run_info *run = &scan->history->record->run;
    struct group *group = recipes_group(scan, number);
    int64_t bound = run->available_within_ns > 0 ? run->available_within_ns : ABANDONED_NS;
    bool is_abandoned = group->waiters->len > 0 && !is_held(scan, number);
    if (group->abandoned_from != RECORD_NEVER && scan->quiet_from_ns != RECORD_NEVER) {
        int64_t from = MAX(group->abandoned_from, scan->quiet_from_ns);
        int64_t first = now - from > bound ? RECORD_NEVER : from;
        for (guint i = 0; first > from && i < group->waiters->len; i++) {
            int64_t since = waiting_since(scan->history, g_array_index(group->waiters, int32_t, i), now);
            first = MIN(first, since);
        }
        from = MAX(from, first);
        if (from != RECORD_NEVER && now - from > bound) {
            report_abandoned(scan, number, group, from, now);
        }
    }
    report_of(scan, GUARANTEE_NO_ABANDONED_LOCK)->checked += group->has_lock && scan->quiet_from_ns != RECORD_NEVER;
    if (!is_abandoned) {
        group->abandoned_from = RECORD_NEVER;
    } else if (group->abandoned_from == RECORD_NEVER) {
        group->abandoned_from = now;
    }
}

/* ---- tokens ---- */

static bool lacks_token(const struct scan *scan, const struct hold *hold)
{
    return hold->token == 0 && history_is_stranger(scan->history, hold->node);
}

static struct floor *floor_of(const struct group *group, int32_t node)
{
    for (guint i = 0; i < group->floors->len; i++) {
        struct floor *floor = &g_array_index(group->floors, struct floor, i);
        if (floor->node == node) {
            return floor;
        }
    }
    return NULL;
}

static void drop_floor(struct group *group, int32_t node)
{
    for (guint i = 0; i < group->floors->len; i++) {
        if (g_array_index(group->floors, struct floor, i).node == node) {
            g_array_remove_index_fast(group->floors, i);
            return;
        }
    }
}

static void set_floor(struct group *group, int32_t node)
{
    struct floor floor = {node, group->token_held, group->token_row};
    drop_floor(group, node);
    if (group->token_held != 0) {
        g_array_append_val(group->floors, floor);
    }
}

/* Whoever waited already when the greater token was given may hear late of its own, lower one: the fence is for that. */
static void check_token(struct scan *scan, const struct hold *fresh)
{
    struct report *fence = report_of(scan, GUARANTEE_FENCED_EXCLUSION);
    const struct floor *floor = floor_of(recipes_group(scan, fresh->group), fresh->node);
    fence->checked++;
    if (floor != NULL && fresh->token <= floor->token && row_at(scan, floor->row)->node != fresh->node &&
        report_violation(fence, "token-not-increasing")) {
        finding_summary(fence->finding, "A later holder did not get a higher fencing token.");
        recipes_tell(scan, fence->finding, floor->row, "got the lock");
        recipes_tell(scan, fence->finding, fresh->row, "got it later, and had started waiting after that");
        finding_allowed(fence->finding, "a token higher than %s", finding_zxid(fence->finding, floor->token));
        finding_seen(fence->finding, "%s", finding_zxid(fence->finding, fresh->token));
    }
}

/* ---- holding ---- */

/* A program numbers its locks and its groups separately. */
static bool is_apart(const struct scan *scan, const struct hold *hold, bool is_leader)
{
    return hold->is_leader != is_leader && scan->history->streams[hold->node] > 0;
}

static bool conflicts(const struct hold *old, const struct hold *fresh, int64_t others)
{
    return fresh->limit == 0 ? old->limit == 1 : others + 1 > fresh->limit;
}

static enum guarantee_id guarantee_of(const struct hold *hold)
{
    return hold->is_leader ? GUARANTEE_ONE_MASTER : GUARANTEE_MUTUAL_EXCLUSION;
}

static void tell_belief(const struct scan *scan, struct finding *finding, const struct hold *hold)
{
    const char *what = hold->is_leader ? "believes it is the leader" : "believes it holds the lock";
    if (lacks_token(scan, hold)) {
        finding_observation(finding, row_at(scan, hold->row), "%s", what);
    } else {
        finding_observation(finding, row_at(scan, hold->row), "%s, token %s", what, finding_zxid(finding, hold->token));
    }
}

static void report_conflict(struct scan *scan, const struct hold *old, const struct hold *fresh)
{
    struct report *report = report_of(scan, guarantee_of(fresh));
    if (!report_violation(report, fresh->is_leader ? "two-leaders" : "too-many-holders")) {
        return;
    }
    finding_summary(report->finding, "%s at the same time",
                    fresh->is_leader ? "Two clients believed they were the leader"
                                     : "More clients held a lock than it allows");
    end_summary(report->finding, fresh->group);
    tell_belief(scan, report->finding, old);
    tell_belief(scan, report->finding, fresh);
    finding_allowed(report->finding, "the first lets go before the second begins");
    finding_seen(report->finding, "the first had not let go");
}

static void check_conflicts(struct scan *scan, const struct hold *fresh)
{
    int64_t others = 0;
    report_of(scan, guarantee_of(fresh))->checked++;
    for (guint i = 0; i < scan->holds->len; i++) {
        const struct hold *old = &g_array_index(scan->holds, struct hold, i);
        if (old->group != fresh->group || old->node == fresh->node || is_apart(scan, old, fresh->is_leader)) {
            continue;
        }
        others++;
        if (conflicts(old, fresh, others)) {
            report_conflict(scan, old, fresh);
            return;
        }
    }
}

void locks_acquire(struct scan *scan, const struct observation_row *row, int64_t index)
{
    struct hold fresh = {
        .group = (int32_t)row->any_hold.group,
        .node = row->node,
        .is_leader = row->observation.type == OBSERVE_LEADING,
        .token = row->any_hold.token,
        .limit = row->observation.type == OBSERVE_LEADING ? 1 : row->acquired.limit,
        .row = index,
    };
    struct group *group = recipes_group(scan, fresh.group);
    group->has_lock = true;
    check_conflicts(scan, &fresh);
    if (fresh.limit == 1 && !lacks_token(scan, &fresh)) {
        check_token(scan, &fresh);
    }
    drop_floor(group, row->node);
    if (fresh.limit == 1 && fresh.token > group->token_held) {
        group->token_held = fresh.token;
        group->token_row = index;
    }
    g_array_append_val(scan->holds, fresh);
    update_abandoned(scan, fresh.group, row->time_ns); /* while it still counts as a waiter */
    recipes_remove_node(group->waiters, row->node);
}

static const struct hold *hold_of(const struct scan *scan, int32_t group, int32_t node)
{
    for (guint i = 0; i < scan->holds->len; i++) {
        const struct hold *hold = &g_array_index(scan->holds, struct hold, i);
        if (hold->group == group && hold->node == node) {
            return hold;
        }
    }
    return NULL;
}

/* group < 0: of all groups. */
static void end_holds(struct scan *scan, int32_t group, bool is_leader, int32_t node, int64_t now)
{
    for (guint i = scan->holds->len; i-- > 0;) {
        const struct hold *hold = &g_array_index(scan->holds, struct hold, i);
        if (hold->node == node && (group < 0 || (hold->group == group && !is_apart(scan, hold, is_leader)))) {
            int32_t of = hold->group;
            g_array_remove_index(scan->holds, i);
            update_abandoned(scan, of, now);
        }
    }
}

void locks_use(struct scan *scan, const struct observation_row *row, int64_t index)
{
    struct group *group = recipes_group(scan, row->accessed.group);
    struct report *report = report_of(scan, GUARANTEE_FENCED_EXCLUSION);
    const struct hold *hold = hold_of(scan, (int32_t)row->accessed.group, row->node);
    int64_t token = row->accessed.token;
    if (hold == NULL || hold->limit != 1 || lacks_token(scan, hold)) {
        return;
    }
    report->checked++;
    if (token == group->token_used && group->used_by != row->node && !is_apart(scan, hold, group->was_used_by_leader) &&
        report_violation(report, "token-reused")) {
        finding_summary(report->finding, "Two holders had the same fencing token.");
        recipes_tell(scan, report->finding, group->used_row, "used the protected resource");
        recipes_tell(scan, report->finding, index, "used it with the same token");
        finding_allowed(report->finding, "each holder has a token of its own");
    }
    if (token > group->token_used) {
        group->token_used = token;
        group->used_by = row->node;
        group->used_row = index;
        group->was_used_by_leader = hold->is_leader;
    }
}

void locks_wait(struct scan *scan, const struct observation_row *row)
{
    struct group *group = recipes_group(scan, row->waiting.group);
    group->has_lock = true;
    recipes_add_node(group->waiters, row->node);
    set_floor(group, row->node);
    update_abandoned(scan, (int32_t)row->waiting.group, row->time_ns);
}

void locks_release(struct scan *scan, const struct observation_row *row)
{
    end_holds(scan, (int32_t)row->any_hold.group, row->observation.type == OBSERVE_RESIGNED, row->node, row->time_ns);
}

void locks_process_ended(struct scan *scan, int32_t node, int64_t now)
{
    end_holds(scan, -1, false, node, now);
    for (guint i = 0; i < scan->groups->len; i++) {
        struct group *group = recipes_group(scan, i);
        recipes_remove_node(group->waiters, node);
        drop_floor(group, node);
        update_abandoned(scan, (int32_t)i, now);
    }
}

void locks_run_ended(struct scan *scan)
{
    for (guint i = 0; i < scan->groups->len; i++) {
        update_abandoned(scan, (int32_t)i, scan->history->record->run.simulated_ns);
    }
}
