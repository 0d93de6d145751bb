#include "checker/drivers/campaign/explore/explore_omissions.h"

#include <inttypes.h>

#include "checker/drivers/campaign/explore/explore_recipe_rounds.h"
#include "checker/explore/monitors/coverage.h"
#include "sim/base/text/plural.h"
#include "sim/clients/script.h"
#include "sim/run/account.h"
#include "sim/scenario/explore_defaults.h"

static void warn_of_steps(const struct explorer *explorer, struct record *record)
{
    struct sites_facts facts = sites_facts(space_sites(explorer->space));
    const bool was_cut = explorer->end != SEARCH_COMPLETE && explorer->end != SEARCH_WALKED;
    for (uint64_t rest = was_cut ? 0 : facts.armed & ~facts.fired; rest != 0; rest &= rest - 1) {
        const char *name = explorer->scenario->plugins.program->timers.items[__builtin_ctzll(rest)];
        record_warn(record, WARNING_LEFT_OUT,
                    "timer '%s' was armed but never fired; give it a budget, as in 'explore timers %s=1'", name, name);
    }
    if (facts.has_request && !facts.has_answer && !was_cut) {
        record_warn(record, WARNING_LEFT_OUT,
                    "no request was answered on any path; perhaps a timer needs a larger budget");
    }
    if (facts.largest_draw != 0) {
        record_warn(record, WARNING_LEFT_OUT,
                    "a random draw from %" PRIu64 " values has too many outcomes to try; the seed chose one",
                    facts.largest_draw);
    }
    if (facts.has_too_many_draws) {
        record_warn(record, WARNING_LEFT_OUT, "a step makes too many random draws to try all their combinations");
    }
    if (facts.reads_clock) {
        record_warn(record, WARNING_LEFT_OUT, "the protocol reads a clock, which %s; other readings were not tried",
                    explorer->plan.clock_stands ? "stood still" : "moved only when a timer of the same node fired");
    }
}

bool omits_identity(const struct explorer *explorer)
{
    return sites_facts(space_sites(explorer->space)).loses_identity;
}

static void warn_of_saving(const struct explorer *explorer, struct record *record)
{
    if (sites_facts(space_sites(explorer->space)).loses_order) {
        record_warn(record, WARNING_LEFT_OUT,
                    "a node's saved state may lose the order of a set, and the search assumed that it does not matter; "
                    "keep the set in an attribute and read it through sorted(), or use a dict");
    }
    if (omits_identity(explorer)) {
        record_warn(
            record, WARNING_LEFT_OUT,
            "a node's saved state loses which equal numbers, strings or tuples are one object, and the search assumed "
            "that it does not matter; compare them with ==, not with 'is' or id()");
    }
}

static bool cuts_listed_requests(const struct explorer *explorer)
{
    return explorer->plan.counted_lists != 0 &&
           explorer->plan.budget[BUDGET_REQUESTS] < MIN(explore_listed_requests(explorer->scenario), BUDGET_UNLIMITED);
}

char *omissions_of_requests(const struct explorer *explorer)
{
    uint8_t requests = explorer->plan.budget[BUDGET_REQUESTS];
    if (explore_asks_for_ever(explorer->scenario) && requests != BUDGET_UNLIMITED) {
        return g_strdup_printf("with at most %s", COUNTED(requests, "request"));
    }
    return cuts_listed_requests(explorer)
               ? g_strdup_printf("with %u of the %s", requests,
                                 COUNTED(explore_listed_requests(explorer->scenario), "request"))
               : NULL;
}

bool omits_all_timeouts(const struct explorer *explorer)
{
    const struct explore_plan *plan = &explorer->plan;
    const struct plugin_program *program = explorer->scenario->plugins.program;
    bool has_timers = program == NULL || program->timers.count > 0 || scenario_is_mixed(explorer->scenario);
    bool is_asked_for = explore_gives(plan, BUDGET_TIMEOUTS) || plan->defaults == EXPLORE_DEFAULTS_OFF;
    return has_timers && plan->budget[BUDGET_TIMEOUTS] == 0 && plan->own_timers == 0 &&
           (is_asked_for || explore_has_faults(plan));
}

static void warn_of_deadlock(const struct explorer *explorer, struct record *record)
{
    uint64_t nodes = explorer->marks[MARKS_DEADLOCKED];
    for (uint32_t i = 0; i < explorer->monitors.rules.count; i++) {
        nodes = explorer->monitors.rules.all[i].kind == RULE_ANSWERED ? 0 : nodes;
    }
    if (nodes != 0) {
        record_warn(record, WARNING_REPORT,
                    "a path ends in a deadlock, with an open request to %s; the rule 'always requests answered within "
                    "1s' shows it",
                    explorer->monitors.names[__builtin_ctzll(nodes)]);
    }
}

static void warn_of_liveness(const struct explorer *explorer, struct record *record)
{
    const uint64_t *marks = explorer->marks;
    const uint64_t any =
        marks[MARKS_LIVELOCKED] | marks[MARKS_COLLIDING] | marks[MARKS_STUCK_LATER] | marks[MARKS_UNDECIDED];
    for (uint32_t i = 0; i <= OBLIGATION_OF_RECOVERY; i++) {
        if ((any & MARK(i)) == 0) {
            continue;
        }
        const char *rule = obligation_name(explorer->space, i);
        if ((marks[MARKS_LIVELOCKED] & MARK(i)) != 0) {
            record_warn(record, WARNING_REPORT,
                        "a livelock can break '%s', although it has a way out; --fair 1000 shows its loop", rule);
        } else if ((marks[MARKS_COLLIDING] & MARK(i)) != 0) {
            record_warn(record, WARNING_NOTE, "'%s' can be broken if timers keep firing in the same unlucky order",
                        rule);
        }
        if ((marks[MARKS_STUCK_LATER] & MARK(i)) != 0) {
            record_warn(record, WARNING_REPORT,
                        "'%s' can get stuck after more timers than the plan allows; raise 'explore timers' to see it",
                        rule);
        }
        if ((marks[MARKS_UNDECIDED] & ~marks[MARKS_BROKEN] & MARK(i)) != 0 && explorer->end == SEARCH_COMPLETE) {
            record_warn(record, WARNING_LEFT_OUT,
                        "the search by states could not decide '%s' in every state; use fewer nodes or requests, "
                        "or more --memory",
                        rule);
        }
    }
}

/* Only a complete search knows that no path can use a budget.  Postponed losses are no events. */
static void warn_of_budgets(const struct explorer *explorer, struct record *record)
{
    static const enum explore_budget faults[] = {
        BUDGET_CRASHES,       BUDGET_KILLS,         BUDGET_RESETS,       BUDGET_PARTITIONS, BUDGET_PAUSES,
        BUDGET_DISK_FAILURES, BUDGET_LOST_REQUESTS, BUDGET_LOST_ANSWERS, BUDGET_EXPIRIES,   BUDGET_DUPLICATES};
    for (size_t i = 0; i < ARRAY_LENGTH(faults) && explorer->end == SEARCH_COMPLETE; i++) {
        struct explore_key key;
        if (explore_gives(&explorer->plan, faults[i]) && explorer->plan.budget[faults[i]] > 0 &&
            (explorer->offered_budgets >> faults[i] & 1U) == 0 && explore_key(faults[i], &key)) {
            record_warn(record, WARNING_LEFT_OUT, "no path could use the budget '%s'", key.name);
        }
    }
}

static void warn_of_scenario(const struct explorer *explorer, struct record *record)
{
    const struct scenario *scenario = explorer->scenario;
    uint8_t requests = explorer->plan.budget[BUDGET_REQUESTS];
    if (explore_asks_for_ever(scenario) && requests != BUDGET_UNLIMITED) {
        record_warn(record, WARNING_LEFT_OUT,
                    "the 'ask ... every' lines made at most %s on a path; 'explore requests N' changes that",
                    COUNTED(requests, "request"));
    }
    if (cuts_listed_requests(explorer)) {
        record_warn(record, WARNING_LEFT_OUT, "only %u of the %s %s made on a path", requests,
                    COUNTED(explore_listed_requests(scenario), "listed request"), requests == 1 ? "was" : "were");
    }
    if (scenario_is_mixed(scenario) && !scenario_has_recipe(scenario)) {
        record_warn(record, WARNING_LEFT_OUT,
                    "ZooKeeper's guarantees to its clients were not watched, because the search does not read the "
                    "requests of Apache's C client; a sweep checks them");
    }
}

char *omissions_of_faults(const struct scenario *scenario)
{
    g_autofree char *names = statements_left_out(scenario->statements, ENGINE_STATES);
    return names == NULL
               ? NULL
               : g_strdup_printf("the search ignores the scenario's %s; it tried only the faults of its plan", names);
}

static void warn_of_faults(const struct scenario *scenario, struct record *record)
{
    g_autofree char *text = omissions_of_faults(scenario);
    if (text != NULL) {
        record_warn(record, WARNING_LEFT_OUT, "%s", text);
    }
}

static void warn_of_datagrams(const struct explorer *explorer, struct record *record)
{
    const struct explore_plan *plan = &explorer->plan;
    const int64_t *settings = explorer->scenario->settings.value;
    if (explore_is_prompt(plan, CLASS_COMMIT)) {
        record_warn(record, WARNING_LEFT_OUT,
                    "no datagram was lost, duplicated or reordered, because 'prompt commit' delivers each one at once");
        return;
    }
    if (plan->budget[BUDGET_DUPLICATES] == 0 && settings[SETTING_DATAGRAM_DUPLICATE] > 0) {
        record_warn(record, WARNING_LEFT_OUT, "no datagram was duplicated; 'explore duplicates 1' changes that");
    }
    if (plan->budget[BUDGET_LOSSES] == 0 && settings[SETTING_DATAGRAM_LOSS] > 0 &&
        plan->timing == EXPLORE_TIMING_RELIABLE) {
        record_warn(record, WARNING_LEFT_OUT, "no datagram was lost; 'explore losses 1' changes that");
    }
}

static bool has_crashes(const struct explore_plan *plan)
{
    return plan->budget[BUDGET_CRASHES] != 0 || plan->budget[BUDGET_KILLS] != 0;
}

static enum search_end last_end(const struct rounds *rounds)
{
    return g_array_index(rounds->all, struct round, rounds->all->len - 1).end;
}

static void warn_of_rounds(const struct rounds *rounds, struct record *record)
{
    enum search_end last = last_end(rounds);
    bool has_tried_crashes = false;
    for (guint i = 0; i < rounds->all->len; i++) {
        has_tried_crashes = has_tried_crashes || has_crashes(&g_array_index(rounds->all, struct round, i).plan);
    }
    g_autofree char *unfinished = recipe_rounds_are(rounds) ? recipe_rounds_unfinished(rounds) : NULL;
    if (unfinished != NULL) {
        record_warn(record, WARNING_LEFT_OUT, "these rounds are not complete: %s; %s", unfinished,
                    last == SEARCH_INTERRUPTED ? "the search was interrupted"
                    : last == SEARCH_TIME      ? "raise --time"
                                               : "use fewer nodes or requests, or raise --states");
        return;
    }
    if (!recipe_rounds_are(rounds) && has_tried_crashes && !has_crashes(&rounds->result->plan)) {
        record_warn(record, WARNING_LEFT_OUT,
                    "no search with a crash was complete; use fewer nodes or requests, or raise --states");
    }
    if (last == SEARCH_INTERRUPTED || last == SEARCH_TIME) {
        record_warn(record, WARNING_LEFT_OUT, "the rounds with larger budgets were %s",
                    last == SEARCH_TIME ? "stopped by the time limit" : "interrupted");
    }
}

static void warn_of_size(const struct explorer *explorer, const struct rounds *rounds, struct record *record)
{
    if (rounds == NULL) {
        return;
    }
    const struct explore_plan *plan = &explorer->plan;
    bool is_partial = explorer->end == SEARCH_COMPLETE && !rounds->has_written;
    if (is_partial && last_end(rounds) == SEARCH_TIME) {
        record_warn(record, WARNING_LEFT_OUT, "the larger rounds were stopped by the time limit");
    }
    bool stays_down = !explore_gives(plan, BUDGET_RESTARTS) && plan->budget[BUDGET_RESTARTS] == 0;
    if (is_partial && explorer->monitors.servers != 0 && plan->budget[BUDGET_KILLS] > 0 &&
        (stays_down || (!plan->gives_prompt && explore_is_prompt(plan, CLASS_FSYNC)))) {
        record_warn(record, WARNING_LEFT_OUT,
                    "no search was complete in which a server restarts after losing unsynced writes; use fewer faults "
                    "or requests, or raise --steps");
    }
    const GArray *workloads = explorer->scenario->workloads;
    for (guint i = 0; i < workloads->len && explorer->end != SEARCH_COMPLETE; i++) {
        const struct workload_setting *workload = &g_array_index(workloads, struct workload_setting, i);
        const struct workload_info *info = workload_info(workload->kind);
        bool has_rounds = (info->parameters >> PARAMETER_ROUNDS & 1U) != 0;
        if (has_rounds ? workload->value[PARAMETER_ROUNDS] == 0 : info->recipe == NULL) {
            record_warn(record, WARNING_LEFT_OUT, "the workload '%s' has no end; for a complete search, %s", info->name,
                        has_rounds ? "give it 'rounds=1'" : "replace it by a 'script' line");
        } else if (!has_rounds) {
            record_warn(record, WARNING_LEFT_OUT,
                        "the workload '%s' may be too long or have no end; for a complete search, make it smaller or "
                        "replace it by 'script' lines",
                        info->name);
        }
    }
}

static bool reconfigures(const struct script *script)
{
    for (uint32_t i = 0; i < script->count; i++) {
        if (script_operation_at(script, i)->opcode == OP_RECONFIG) {
            return true;
        }
    }
    return false;
}

static void warn_of_reconfigs(const struct explorer *explorer, struct record *record)
{
    const GArray *scripts = explorer->scenario->scripts;
    bool is_asked = false, is_retried = false;
    for (guint i = 0; i < scripts->len; i++) {
        const struct script *script = &g_array_index(scripts, struct script, i);
        is_asked = is_asked || reconfigures(script);
        is_retried = is_retried || (script->retried && reconfigures(script));
    }
    struct search_counts counts;
    search_counts(explorer->search, &counts);
    bool has_ended = explorer->end == SEARCH_COMPLETE || explorer->end == SEARCH_WALKED;
    if (is_asked && has_ended && (counts.coverage >> COVER_RECONFIG_IN_FORCE & 1U) == 0) {
        record_warn(record, WARNING_LEFT_OUT,
                    "no reconfig came into force on any path; it needs 'set reconfigEnabled 1', 'set skipACL 1', and "
                    "'set spares N' for new servers");
    }
    if (is_retried && (counts.coverage >> COVER_RECONFIG_UNREADY & 1U) != 0 &&
        explorer->plan.budget[BUDGET_PINGS] == 0) {
        record_warn(
            record, WARNING_LEFT_OUT,
            "a 'retried' script did not repeat a reconfig that was refused for now; 'explore pings 1' changes that");
    }
}

/* The rounds have left out requests, and without those a rule had nothing to check. */
static void judge_requests(const struct explorer *explorer, const struct record *record, struct check_outcome *outcome)
{
    g_autofree char *requests = omissions_of_requests(explorer);
    for (uint32_t i = 0; i < explorer->monitors.rules.count; i++) {
        const struct bound_rule *rule = &explorer->monitors.rules.all[i];
        const struct verdict_row *row = verdict_named(record, rule->text);
        if (rule_can_be_followed(rule) && !rule->may_be_idle && row != NULL && row->checked == 0) {
            outcome_gap(outcome, GAP_UNKNOWN, STATUS_BROKEN, "'%s' is unknown, because no search was complete but %s",
                        rule->text, requests);
        }
    }
}

void omissions_judge(const struct rounds *rounds, const struct record *record, struct check_outcome *outcome)
{
    if (rounds != NULL && rounds->result->end == SEARCH_COMPLETE && cuts_listed_requests(rounds->result) &&
        !explore_gives(&rounds->result->plan, BUDGET_REQUESTS)) {
        judge_requests(rounds->result, record, outcome);
    }
    if (rounds == NULL || rounds->result->end != SEARCH_COMPLETE || rounds->result->monitors.plugins != 0) {
        return;
    }
    bool has_timeouts = explore_gives(&rounds->result->plan, BUDGET_TIMEOUTS);
    for (guint i = 0; i < rounds->all->len; i++) {
        const struct round *round = &g_array_index(rounds->all, struct round, i);
        has_timeouts |= round->end == SEARCH_COMPLETE && round->plan.budget[BUDGET_TIMEOUTS] > 0;
    }
    if (!has_timeouts) {
        outcome_gap(outcome, GAP_BUDGET, rounds->has_written ? STATUS_AS_EXPECTED : STATUS_BROKEN,
                    "no search with timeouts was complete");
    }
    if (!rounds->has_written && search_states(rounds->result->search) == 1) {
        outcome_gap(outcome, GAP_BUDGET, STATUS_BROKEN, "the largest complete search had no choice to make");
    }
    if (last_end(rounds) == SEARCH_INTERRUPTED) {
        outcome_gap(outcome, GAP_INTERRUPTED, STATUS_BROKEN, "the larger rounds were interrupted");
    } else if (rounds->misses_written) {
        outcome_gap(outcome, GAP_BUDGET, STATUS_BROKEN,
                    "the plan as written is too large, so the verdicts are those of a smaller search; 'explore delays "
                    "1' bounds it");
    }
}

void omissions_warn(const struct explorer *explorer, const struct rounds *rounds, struct record *record)
{
    const int64_t *settings = explorer->scenario->settings.value;
    bool has_datagrams = settings[SETTING_DATAGRAMS] == 1;
    account_for_libc(explorer->scenario, record);
    if (has_datagrams && settings[SETTING_DATAGRAM_REORDER] == 0 && explorer->end == SEARCH_VIOLATION) {
        record_warn(record, WARNING_LEFT_OUT,
                    "an exploration reorders datagrams in spite of 'reorder=0%%', and this path may depend on that");
    }
    if (explorer->end == SEARCH_VIOLATION) {
        if (search_violation(explorer->search)->is_unknown) { /* a livelock may be why that path is undecided */
            warn_of_liveness(explorer, record);
        }
        if (omits_identity(explorer)) { /* the violation may be due to it */
            warn_of_saving(explorer, record);
        }
        return;
    }
    warn_of_budgets(explorer, record);
    if (explorer->scenario->plugins.program == NULL) {
        warn_of_reconfigs(explorer, record);
        warn_of_liveness(explorer, record);
        warn_of_faults(explorer->scenario, record);
        warn_of_size(explorer, rounds, record);
        return;
    }
    if (has_datagrams) {
        warn_of_datagrams(explorer, record);
    }
    warn_of_deadlock(explorer, record);
    warn_of_liveness(explorer, record);
    warn_of_saving(explorer, record);
    warn_of_steps(explorer, record);
    warn_of_scenario(explorer, record);
    warn_of_faults(explorer->scenario, record);
    if (rounds != NULL) {
        warn_of_rounds(rounds, record);
    }
}
