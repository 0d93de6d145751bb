/* The rules about what nodes observe: `at most`, `same`, `excludes` and `leads to`. */
#include "checker/history/explain.h"
#include "checker/passes/rules/rules.h"
#include "sim/world/fault.h"

#define NODES_MAX 64

/* What was said with one value of the key. */
struct case_state {
    int64_t key;
    uint64_t nodes;           /* at most: who said it; leads to: who waits */
    int64_t last;             /* excludes: the observation of the holder, same: the first one; -1: none */
    int64_t began[NODES_MAX]; /* leads to: the observation with which the node began to wait */
};

struct judging {
    struct history *history;
    const struct bound_rule *rule;
    struct report *report;
    GArray *cases;      /* struct case_state, in the order of their first mention */
    bool is_due_at_end; /* see rules_idle_at_end() */
};

static struct case_state *case_of(struct judging *judging, int64_t key)
{
    for (guint i = judging->cases->len; i-- > 0;) {
        struct case_state *known = &g_array_index(judging->cases, struct case_state, i);
        if (known->key == key) {
            return known;
        }
    }
    const struct case_state fresh = {.key = key, .last = -1};
    g_array_append_val(judging->cases, fresh);
    return &g_array_index(judging->cases, struct case_state, judging->cases->len - 1);
}

static void judge_at_most(struct judging *judging, const struct observation_row *row, int64_t index)
{
    struct case_state *now = case_of(judging, rules_value(row, judging->rule->key));
    now->nodes |= UINT64_C(1) << row->node;
    if ((uint32_t)__builtin_popcountll(now->nodes) > judging->rule->most && rules_blame(judging->report)) {
        g_autofree char *name = record_word(judging->history->record, WORD_OBSERVATION, judging->rule->observation);
        finding_summary(judging->report->finding, "More nodes reported '%s' than the rule allows.", name);
        uint64_t told = 0; /* the first time that each node said it */
        for (int64_t i = 0; i <= index; i++) {
            const struct observation_row *said = observation_at(judging->history, i);
            bool is_such =
                said->observation.type == row->observation.type && rules_value(said, judging->rule->key) == now->key;
            if (is_such && (told >> said->node & 1U) == 0) {
                told |= UINT64_C(1) << said->node;
                rules_tell_observation(judging->report, i);
            }
        }
    }
}

static void judge_same(struct judging *judging, const struct observation_row *row, int64_t index)
{
    struct case_state *now = case_of(judging, rules_value(row, judging->rule->key));
    if (now->last < 0) {
        now->last = index;
        return;
    }
    int64_t first = rules_value(observation_at(judging->history, now->last), judging->rule->field);
    if (first != rules_value(row, judging->rule->field) && rules_blame(judging->report)) {
        g_autofree char *name = record_word(judging->history->record, WORD_OBSERVATION, judging->rule->observation);
        finding_summary(judging->report->finding, "Two reports of '%s' contradict each other.", name);
        rules_tell_observation(judging->report, now->last);
        rules_tell_observation(judging->report, index);
    }
}

static void judge_holding(struct judging *judging, const struct observation_row *row, int64_t index)
{
    struct case_state *now = case_of(judging, rules_value(row, judging->rule->key));
    const struct observation_row *holder = now->last < 0 ? NULL : observation_at(judging->history, now->last);
    if (holder != NULL && holder->node != row->node && rules_blame(judging->report)) {
        finding_summary(judging->report->finding, "Two nodes held it at the same time.");
        rules_tell_observation(judging->report, now->last);
        rules_tell_observation(judging->report, index);
    }
    now->last = index;
}

static void end_holding(struct judging *judging, const struct observation_row *row)
{
    struct case_state *now = case_of(judging, rules_value(row, judging->rule->other_key));
    if (now->last >= 0 && observation_at(judging->history, now->last)->node == row->node) {
        now->last = -1;
    }
}

static void begin_waiting(struct judging *judging, const struct observation_row *row, int64_t index)
{
    struct case_state *now = case_of(judging, rules_value(row, judging->rule->key));
    if ((now->nodes >> row->node & 1U) == 0) {
        now->nodes |= UINT64_C(1) << row->node;
        now->began[row->node] = index;
    }
}

/* The bound counts from when nothing goes wrong any more. */
static int64_t waits_since(const struct judging *judging, const struct case_state *now, int32_t node)
{
    return MAX(observation_at(judging->history, now->began[node])->time_ns, history_calm_from(judging->history));
}

static void end_waiting(struct judging *judging, int32_t node, struct case_state *now, int64_t time_ns)
{
    if ((now->nodes >> node & 1U) == 0) {
        return;
    }
    now->nodes &= ~(UINT64_C(1) << node);
    int64_t since_ns = waits_since(judging, now, node);
    if (time_ns - since_ns > judging->rule->within_ns && rules_blame(judging->report)) {
        struct finding *finding = judging->report->finding;
        finding_summary(finding, "A node waited too long.");
        finding_node(finding, node, "waits from %s until %s", finding_bound(finding, since_ns),
                     finding_bound(finding, time_ns));
        rules_tell_observation(judging->report, now->began[node]);
    }
}

static void judge_observation(struct judging *judging, int64_t index)
{
    const struct observation_row *row = observation_at(judging->history, index);
    const struct bound_rule *rule = judging->rule;
    int32_t type = (int32_t)row->observation.type;
    if (type == rule->observation) {
        judging->report->checked++;
        if (rule->kind == RULE_AT_MOST) {
            judge_at_most(judging, row, index);
        } else if (rule->kind == RULE_SAME) {
            judge_same(judging, row, index);
        } else if (rule->kind == RULE_EXCLUDES) {
            judge_holding(judging, row, index);
        } else {
            begin_waiting(judging, row, index);
        }
    } else if (type == rule->other && rule->kind == RULE_EXCLUDES) {
        end_holding(judging, row);
    } else if (type == rule->other) {
        end_waiting(judging, row->node, case_of(judging, rules_value(row, rule->other_key)), row->time_ns);
    }
}

/* The node or the run has ended.  A wait whose deadline had not passed by then was not checked. */
static void give_up_waiting(struct judging *judging, int32_t node, struct case_state *now, int64_t time_ns)
{
    bool is_waiting = (now->nodes >> node & 1U) != 0;
    if (is_waiting && time_ns - waits_since(judging, now, node) <= judging->rule->within_ns) {
        judging->report->checked--;
        judging->is_due_at_end |= time_ns == judging->history->record->run.simulated_ns &&
                                  time_ns - waits_since(judging, now, node) == judging->rule->within_ns;
    }
    end_waiting(judging, node, now, time_ns);
}

/* A process that ended neither holds nor waits. */
static void forget_node(struct judging *judging, int32_t node, int64_t time_ns)
{
    for (guint i = 0; i < judging->cases->len; i++) {
        struct case_state *now = &g_array_index(judging->cases, struct case_state, i);
        bool is_holder = judging->rule->kind == RULE_EXCLUDES && now->last >= 0 &&
                         observation_at(judging->history, now->last)->node == node;
        now->last = is_holder ? -1 : now->last;
        if (judging->rule->kind == RULE_LEADS_TO) {
            give_up_waiting(judging, node, now, time_ns);
        }
    }
}

/* From `next` on, those that come before `seq`. */
static void take_faults(struct judging *judging, guint *next, uint64_t seq)
{
    const struct record *record = judging->history->record;
    for (; *next < record->faults->len; (*next)++) {
        const struct fault_row *fault = &g_array_index(record->faults, struct fault_row, *next);
        if (fault->seq > seq) {
            return;
        }
        if (fault_ends_process(fault->kind) && fault->node >= 0) {
            forget_node(judging, fault->node, fault->time_ns);
        }
    }
}

static void end_all_waiting(struct judging *judging)
{
    for (guint i = 0; i < judging->cases->len; i++) {
        for (int32_t node = 0; node < NODES_MAX; node++) {
            give_up_waiting(judging, node, &g_array_index(judging->cases, struct case_state, i),
                            judging->history->record->run.simulated_ns);
        }
    }
}

static void warn_if_idle(const struct history *history, const struct bound_rule *rule, struct report *report)
{
    bool is_observed = false;
    for (guint i = 0; i < history->record->observations->len && !is_observed; i++) {
        is_observed = (int32_t)observation_at(history, i)->observation.type == rule->observation;
    }
    if (rule->may_be_idle && report->checked == 0) {
        return;
    }
    g_autofree char *name = record_word(history->record, WORD_OBSERVATION, rule->observation);
    if (!is_observed) {
        rules_idle(report, "no node observed '%s'", name);
    } else if (report->checked == 0) {
        rules_idle(report, "each node that observed '%s' ended, or the run did, before the deadline", name);
    } else if (rule->kind == RULE_AT_MOST && rule->most >= rules_count_nodes(history->record)) {
        rules_idle(report, "there are no more nodes than it allows");
    }
}

void rules_judge_observations(struct history *history, const struct bound_rule *rule, struct report *report)
{
    if (rule->kind == RULE_LEADS_TO && !rules_deadline_fits(report, rule, history_calm_from(history))) {
        return;
    }
    struct judging judging = {history, rule, report, g_array_new(FALSE, FALSE, sizeof(struct case_state)), false};
    const struct record *record = history->record;
    guint faults = 0;
    for (guint i = 0; i < record->observations->len; i++) {
        take_faults(&judging, &faults, observation_at(history, i)->seq);
        judge_observation(&judging, i);
    }
    take_faults(&judging, &faults, UINT64_MAX);
    if (rule->kind == RULE_LEADS_TO) {
        end_all_waiting(&judging);
    }
    g_array_free(judging.cases, TRUE);
    if (judging.is_due_at_end) {
        rules_idle_at_end(report);
    }
    warn_if_idle(history, rule, report);
}
