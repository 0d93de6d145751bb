/* The rules about what nodes observe: `at most`, `same`, `excludes` and `leads to`. */
#include "checker/history/explain.h"
#include "checker/passes/rules/rules.h"
#include "protocol/base/hash.h"
#include "sim/record/queries.h"
#include "sim/world/fault.h"

#define NODES_MAX 64

/* What was said with one value of the key. */
struct case_state {
    int64_t key;
    uint64_t nodes;  /* at most: who said it; leads to: who waits */
    int64_t last;    /* excludes: the observation of the holder, same: the first one; -1: none */
    guint order;     /* of its first mention */
    int64_t began[]; /* leads to, by node: the observation with which it began to wait */
};

struct judging {
    struct history *history;
    const struct bound_rule *rule;
    struct report *report;
    GPtrArray *cases; /* struct case_state, in the order of their first mention */
    GHashTable *by_key;
    GPtrArray **begun;  /* by node, or NULL: the cases that its process has held or waited for */
    bool is_due_at_end; /* see rules_idle_at_end() */
};

/* GLib's hash of 64 bits would be the same for many keys, such as those that differ only in their upper half. */
static guint hash_key(gconstpointer key)
{
    return (guint)hash_finish(hash_mix(HASH_START, *(const uint64_t *)key));
}

static struct case_state *case_of(struct judging *judging, int64_t key)
{
    struct case_state *known = g_hash_table_lookup(judging->by_key, &key);
    if (known == NULL) {
        size_t waiters = judging->rule->kind == RULE_LEADS_TO ? judging->history->record->nodes->len : 0;
        known = g_malloc(sizeof *known + waiters * sizeof known->began[0]);
        *known = (struct case_state){.key = key, .last = -1, .order = judging->cases->len};
        g_ptr_array_add(judging->cases, known);
        g_hash_table_insert(judging->by_key, &known->key, known);
    }
    return known;
}

static void note_begun(struct judging *judging, int32_t node, struct case_state *now)
{
    if (judging->begun[node] == NULL) {
        judging->begun[node] = g_ptr_array_new();
    }
    g_ptr_array_add(judging->begun[node], now);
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
    note_begun(judging, row->node, now);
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
        note_begun(judging, row->node, now);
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
        judging->report->finding->kind = VIOLATION_LEADS_TO;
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
    if (row->node >= NODES_MAX && (rule->kind == RULE_AT_MOST || rule->kind == RULE_LEADS_TO) &&
        (type == rule->observation || type == rule->other)) {
        judging->report->unknown = "this rule can judge only the first " G_STRINGIFY(NODES_MAX) " nodes";
    } else if (type == rule->observation) {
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

static gint compare_cases(gconstpointer a, gconstpointer b)
{
    const struct case_state *const *left = a, *const *right = b;
    return ((*left)->order > (*right)->order) - ((*left)->order < (*right)->order);
}

/* A process that ended neither holds nor waits. */
static void forget_node(struct judging *judging, int32_t node, int64_t time_ns)
{
    g_autoptr(GPtrArray) begun = g_steal_pointer(&judging->begun[node]);
    if (begun == NULL) {
        return;
    }
    g_ptr_array_sort(begun, compare_cases);
    for (guint i = 0; i < begun->len; i++) {
        struct case_state *now = begun->pdata[i];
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
            give_up_waiting(judging, node, judging->cases->pdata[i], judging->history->record->run.simulated_ns);
        }
    }
}

static void warn_if_idle(const struct history *history, const struct bound_rule *rule, struct report *report)
{
    bool is_observed = first_observation(history->record, KINDS(rule->observation), ANY_NODE, ANY_TIME) != NULL;
    if (rule->may_be_idle && report->checked == 0) {
        return;
    }
    g_autofree char *name = record_word(history->record, WORD_OBSERVATION, rule->observation);
    if (!is_observed) {
        rules_idle(report, "no node observed '%s'", name);
    } else if (report->checked == 0) {
        rules_idle(report, "each node that observed '%s' ended, or the run did, before the deadline", name);
    } else if (rule->kind == RULE_AT_MOST &&
               rule->most >= (rule->observation < OBSERVE_PLUGIN_FIRST ? history->record->nodes->len
                                                                       : rules_count_nodes(history->record))) {
        rules_idle(report, "there are no more nodes than it allows");
    }
}

void rules_judge_observations(struct history *history, const struct bound_rule *rule, struct report *report)
{
    if (rule->kind == RULE_LEADS_TO && !rules_deadline_fits(report, rule, history_calm_from(history))) {
        return;
    }
    const struct record *record = history->record;
    g_autoptr(GPtrArray) cases = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GHashTable) by_key = g_hash_table_new(hash_key, g_int64_equal);
    g_autofree GPtrArray **begun = g_new0(GPtrArray *, record->nodes->len + 1);
    struct judging judging = {history, rule, report, cases, by_key, begun, false};
    guint faults = 0;
    for (guint i = 0; i < record->observations->len; i++) {
        take_faults(&judging, &faults, observation_at(history, i)->seq);
        judge_observation(&judging, i);
    }
    take_faults(&judging, &faults, UINT64_MAX);
    if (rule->kind == RULE_LEADS_TO) {
        end_all_waiting(&judging);
    }
    for (guint i = 0; i < record->nodes->len; i++) {
        g_clear_pointer(&begun[i], g_ptr_array_unref);
    }
    if (judging.is_due_at_end) {
        rules_idle_at_end(report);
    }
    warn_if_idle(history, rule, report);
}
