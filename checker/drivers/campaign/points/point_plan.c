#include "checker/drivers/campaign/points/point_plan.h"

#include <string.h>

#include "protocol/base/ensure.h"
#include "sim/base/host/status.h"
#include "sim/scenario/explore_defaults.h"

const enum fault_kind classic_faults[CLASSIC_FAULT_COUNT] = {FAULT_EXPIRE, FAULT_ISOLATE, FAULT_CRASH,
                                                             FAULT_LOSE_ANSWER};

static const struct {
    enum fault_kind kind;
    unsigned budget; /* is an index of explore_key() */
} meanings[] = {
    {FAULT_CRASH, BUDGET_CRASHES},
    {FAULT_KILL, BUDGET_KILLS},
    {FAULT_RESET, BUDGET_RESETS},
    {FAULT_ISOLATE, BUDGET_PARTITIONS},
    {FAULT_PAUSE, BUDGET_PAUSES},
    {FAULT_FSYNC_FAIL, BUDGET_DISK_FAILURES},
    {FAULT_DISK_FULL, BUDGET_FAILED_WRITES},
    {FAULT_LOSE_REQUEST, BUDGET_LOST_REQUESTS},
    {FAULT_LOSE_ANSWER, BUDGET_LOST_ANSWERS},
    {FAULT_EXPIRE, BUDGET_EXPIRIES},
    {FAULT_CLOG, BUDGET_CLOGS},
};
_Static_assert(ARRAY_LENGTH(meanings) == POINT_FAULT_COUNT, "each fault of a point has a budget");

const char *point_plan_word(enum fault_kind kind)
{
    struct explore_key key = {0};
    for (size_t i = 0; i < ARRAY_LENGTH(meanings); i++) {
        if (meanings[i].kind == kind) {
            explore_key(meanings[i].budget, &key);
        }
    }
    ensure(key.name != NULL);
    return key.name;
}

/* Takes the budget out of the words, so that only those are left which have no meaning here. */
static uint8_t take_budget(struct explore_plan *words, unsigned index)
{
    uint8_t budget = *explore_budget_at(words, index);
    *explore_budget_at(words, index) = 0;
    words->given &= ~(1U << index);
    return budget;
}

bool point_plan_read(struct point_plan *plan, const struct scenario *scenario, const struct explore_plan *words,
                     bool has_apache, GError **error)
{
    struct explore_plan rest = *words;
    *plan =
        (struct point_plan){.has_defaults = true, .has_servers = has_apache || words->gives_crashes_on, .words = words};
    plan->times = run_times_of(scenario);
    plan->moves_times = run_times_can_move(scenario);
    plan->awaits_recovery = true;
    for (size_t i = 0; i < ARRAY_LENGTH(meanings); i++) {
        plan->has_defaults &= !explore_gives(words, meanings[i].budget);
        plan->budgets[meanings[i].kind] = take_budget(&rest, meanings[i].budget);
    }
    for (size_t i = 0; i < ARRAY_LENGTH(meanings) && plan->has_defaults; i++) {
        plan->budgets[meanings[i].kind] = BUDGET_UNLIMITED;
    }
    plan->budgets[FAULT_RESTART] =
        explore_gives(words, BUDGET_RESTARTS) ? take_budget(&rest, BUDGET_RESTARTS) : BUDGET_UNLIMITED;
    plan->depth = words->depth == 0 && plan->has_defaults ? 1 : words->depth;
    rest.time_ns = rest.depth = rest.resets_on = 0;
    *rest.faults_on = '\0';
    rest.spares_clients = rest.gives_crashes_on = rest.ends_faults = false;
    rest.search = words->search == EXPLORE_SEARCH_REPLAY ? EXPLORE_SEARCH_AUTO : words->search;
    g_autoptr(GPtrArray) items = explore_plan_items(&rest);
    const char *unfit = scenario->explore_start->len > 0 ? "start" : items->len > 1 ? items->pdata[1] : NULL;
    if (unfit != NULL) {
        g_set_error(error, USAGE_ERROR, 0,
                    "%s: 'explore %s' cannot apply, because real code is searched by replaying timed runs; "
                    "leave it out",
                    scenario->name, unfit);
    }
    return unfit == NULL;
}

void point_plan_of_own_nodes(struct point_plan *plan, const struct scenario *scenario, const struct explore_plan *words)
{
    struct explore_plan given = *words;
    *plan = (struct point_plan){.is_of_own_nodes = true, .has_servers = true, .words = words, .depth = words->depth};
    plan->keeps_connections = scenario->commit.sites > 0;
    plan->times = run_times_of(scenario);
    plan->moves_times = run_times_can_move(scenario) && !statements_have(scenario->statements, STATEMENT_THEN_RUN);
    for (size_t i = 0; i < ARRAY_LENGTH(meanings); i++) {
        plan->budgets[meanings[i].kind] = *explore_budget_at(&given, meanings[i].budget);
    }
    bool gives_restarts = explore_gives(words, BUDGET_RESTARTS);
    plan->budgets[FAULT_RESTART] = gives_restarts ? words->budget[BUDGET_RESTARTS] : BUDGET_UNLIMITED;
    plan->has_no_restarts = !gives_restarts && !explore_expects_restarts(scenario, words);
}

static bool gives_some(const struct explore_plan *words, enum explore_budget budget)
{
    return explore_gives(words, budget) && words->budget[budget] > 0;
}

/* With implied heartbeats, only a peer that is gone causes a timeout. */
static bool allows_early_timeouts(const struct explore_plan *words)
{
    bool has_timeouts =
        explore_gives(words, BUDGET_TIMEOUTS) ? words->budget[BUDGET_TIMEOUTS] > 0 : words->gives_timing;
    return has_timeouts && words->timing == EXPLORE_TIMING_ANY &&
           !(words->gives_heartbeats && words->implies_heartbeats);
}

const char *point_plan_unhonoured(const struct scenario *scenario, const struct explore_plan *words)
{
    bool may_send_datagrams = scenario->plugins.program != NULL;
    bool splits = words->gives_broadcasts && words->splits_broadcasts && gives_some(words, BUDGET_KILLS);
    return scenario->explore_start->len > 0                             ? "'start' lines"
           : allows_early_timeouts(words)                               ? "early timeouts"
           : may_send_datagrams && gives_some(words, BUDGET_LOSSES)     ? "lost datagrams"
           : may_send_datagrams && gives_some(words, BUDGET_DUPLICATES) ? "duplicated datagrams"
           : splits                                                     ? "partial broadcasts"
                                                                        : NULL;
}

bool point_plan_aims_at(const struct point_plan *plan, const char *node, char role)
{
    const struct explore_plan *words = plan->words;
    const char *group = role == LAYOUT_OWN_CLIENT ? EXPLORE_CLIENTS
                        : role == LAYOUT_LEADER   ? EXPLORE_LEADER
                        : role == LAYOUT_FOLLOWER ? EXPLORE_FOLLOWERS
                                                  : node;
    return *words->faults_on == '\0' || explore_aims_at(words, node) || explore_aims_at(words, group);
}

bool point_plan_may_end(const struct point_plan *plan, const char *node, char role)
{
    if (role == LAYOUT_OWN_CLIENT) {
        return explore_crashes_client(plan->words, node);
    }
    return role != LAYOUT_OTHER_CLIENT || !plan->words->spares_clients || explore_aims_at(plan->words, node);
}

/* A fault behind the written time would make room for more. */
bool point_plan_covers(const struct point_plan *plan, const struct point *point)
{
    return (int64_t)point->at <= run_times_first(plan->times) &&
           (plan->words->from != EXPLORE_FROM_ESTABLISHED || point->is_established);
}

/* Beside real code, zksim's own clients only keep the servers busy. */
static uint64_t kinds_to_spare(const struct point_plan *plan, const struct listed_point *listed)
{
    const uint64_t ends = FAULT_BIT(FAULT_CRASH) | FAULT_BIT(FAULT_KILL);
    if (plan->is_of_own_nodes) {
        return point_plan_may_end(plan, listed->node, listed->point.role) ? 0 : ends;
    }
    return listed->point.is_of_own_client ? ends | FAULT_BIT(FAULT_PAUSE) | FAULT_BIT(FAULT_ISOLATE) : 0;
}

uint64_t point_plan_kinds_at(const struct point_plan *plan, const struct listed_point *listed)
{
    const struct point *point = &listed->point;
    const struct explore_plan *words = plan->words;
    uint64_t kinds = 0;
    for (size_t i = 0; i < POINT_FAULT_COUNT && (plan->has_servers || !point_is_of_server(point)); i++) {
        kinds |= plan->budgets[point_faults[i]] > 0 ? FAULT_BIT(point_faults[i]) & point->kinds & ~point->futile : 0;
    }
    kinds &= ~kinds_to_spare(plan, listed);
    if (words == NULL) {
        return kinds;
    }
    kinds &= ~(explore_breaks(words, point->channel) ? 0 : FAULT_BIT(FAULT_RESET));
    kinds &= ~(words->spares_clients && !point_is_of_server(point) ? FAULT_BIT(FAULT_CRASH) : 0);
    return point_plan_covers(plan, point) && point_plan_aims_at(plan, listed->node, point->role) ? kinds : 0;
}
