/* no-crash and rules: what is promised of a protocol that somebody else wrote. */
#include "checker/passes/rules/rules.h"

#include <string.h>

#include "checker/history/explain.h"
#include "sim/world/fault.h"

#define NODES_MAX 64

/* What was said with one value of the key. */
struct case_state {
    int64_t key;
    uint64_t nodes; /* at most: who said it; leads to: who waits */
    int64_t last;   /* excludes: the observation of the holder, same: the first one; -1: none */
    int64_t since[NODES_MAX];
};

struct judging {
    struct history *history;
    const struct bound_rule *rule;
    GArray *cases; /* struct case_state, in the order of their first mention */
};

static struct report *report_of(struct history *history)
{
    return &history->reports[GUARANTEE_RULES];
}

bool rules_blame(struct history *history, const struct bound_rule *rule)
{
    struct report *report = report_of(history);
    if (!report_violation(report, "broken-rule")) {
        return false;
    }
    finding_variant(report->finding, rule->text);
    finding_detail(report->finding, "%s", rule->text);
    return true;
}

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

/* ---- stories ----------------------------------------------------------------------------------------------------------- */

static void tell(struct history *history, int64_t index)
{
    const struct observation_row *row = observation_at(history, index);
    char *name = record_word(history->record, WORD_OBSERVATION, (int32_t)row->observation.type);
    char *fields = record_meaning(history->record, (int32_t)row->observation.type);
    char **names = g_strsplit(fields, ", ", -1);
    GString *words = g_string_new(name);
    for (guint i = 0; i < g_strv_length(names) && i < 6; i++) {
        g_string_append_printf(words, " %s=%" G_GINT64_FORMAT, names[i], row->observation.value[i]);
    }
    finding_observation(report_of(history)->finding, row, "%s", words->str);
    g_string_free(words, TRUE);
    g_strfreev(names);
    g_free(fields);
    g_free(name);
}

static void add_text(GString *words, const struct record *record, const char *before, struct pool_text text)
{
    struct bytes octets = record_octets(record, text);
    if (!bytes_is_null(octets)) {
        g_string_append(words, before);
        g_string_append_len(words, (const char *)octets.data, octets.length);
    }
}

void rules_tell_operation(struct history *history, uint32_t index)
{
    const struct operation_row *row = operation_at(history, index);
    struct finding *finding = report_of(history)->finding;
    char *name = record_word(history->record, WORD_OPERATION, row->opcode);
    GString *words = g_string_new(name);
    add_text(words, history->record, " ", row->path);
    add_text(words, history->record, " ", row->data);
    if (row->returned_ns == RECORD_NEVER) {
        g_string_append(words, ", never answered");
    } else {
        add_text(words, history->record, " -> ", row->result_data);
    }
    finding_cite(finding, EVIDENCE_OPERATION, index, words->str)->part = PART_REQUEST;
    finding_detail(finding, "%s at %s: %s", finding_name(finding, row->client),
                   finding_instant(finding, row->invoked_ns), words->str);
    if (row->returned_ns != RECORD_NEVER) {
        finding_append(finding, ", answered at %s", finding_instant(finding, row->returned_ns));
    }
    g_string_free(words, TRUE);
    g_free(name);
}

/* ---- one observation after the other ----------------------------------------------------------------------------------- */

static void judge_at_most(struct judging *judging, const struct observation_row *row, int64_t index)
{
    struct case_state *now = case_of(judging, rules_value(row, judging->rule->key));
    now->nodes |= UINT64_C(1) << row->node;
    if ((uint32_t)__builtin_popcountll(now->nodes) > judging->rule->most &&
        rules_blame(judging->history, judging->rule)) {
        uint64_t told = 0; /* the first time that each node said it */
        for (int64_t i = 0; i <= index; i++) {
            const struct observation_row *said = observation_at(judging->history, i);
            bool is_such =
                said->observation.type == row->observation.type && rules_value(said, judging->rule->key) == now->key;
            if (is_such && (told >> said->node & 1U) == 0) {
                told |= UINT64_C(1) << said->node;
                tell(judging->history, i);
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
    if (first != rules_value(row, judging->rule->field) && rules_blame(judging->history, judging->rule)) {
        tell(judging->history, now->last);
        tell(judging->history, index);
    }
}

static void judge_holding(struct judging *judging, const struct observation_row *row, int64_t index)
{
    struct case_state *now = case_of(judging, rules_value(row, judging->rule->key));
    const struct observation_row *holder = now->last < 0 ? NULL : observation_at(judging->history, now->last);
    if (holder != NULL && holder->node != row->node && rules_blame(judging->history, judging->rule)) {
        tell(judging->history, now->last);
        tell(judging->history, index);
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

/* The bound counts from when nothing goes wrong any more. */
static void begin_waiting(struct judging *judging, const struct observation_row *row)
{
    struct case_state *now = case_of(judging, rules_value(row, judging->rule->key));
    if ((now->nodes >> row->node & 1U) == 0) {
        now->nodes |= UINT64_C(1) << row->node;
        now->since[row->node] = MAX(row->time_ns, history_calm_from(judging->history));
    }
}

static void end_waiting(struct judging *judging, int32_t node, struct case_state *now, int64_t time_ns)
{
    if ((now->nodes >> node & 1U) == 0) {
        return;
    }
    now->nodes &= ~(UINT64_C(1) << node);
    if (time_ns - now->since[node] > judging->rule->within_ns && rules_blame(judging->history, judging->rule)) {
        struct finding *finding = report_of(judging->history)->finding;
        finding_node(finding, node, "waits from %s until %s", finding_bound(finding, now->since[node]),
                     finding_bound(finding, time_ns));
    }
}

static void judge_observation(struct judging *judging, int64_t index)
{
    const struct observation_row *row = observation_at(judging->history, index);
    const struct bound_rule *rule = judging->rule;
    int32_t type = (int32_t)row->observation.type;
    if (type == rule->observation) {
        report_of(judging->history)->checked++;
        if (rule->kind == RULE_AT_MOST) {
            judge_at_most(judging, row, index);
        } else if (rule->kind == RULE_SAME) {
            judge_same(judging, row, index);
        } else if (rule->kind == RULE_EXCLUDES) {
            judge_holding(judging, row, index);
        } else {
            begin_waiting(judging, row);
        }
    } else if (type == rule->other && rule->kind == RULE_EXCLUDES) {
        end_holding(judging, row);
    } else if (type == rule->other) {
        end_waiting(judging, row->node, case_of(judging, rules_value(row, rule->other_key)), row->time_ns);
    }
}

/* Nobody waits any more.  Who did not wait too long by then was not judged: what he waited for was not due yet. */
static void give_up_waiting(struct judging *judging, int32_t node, struct case_state *now, int64_t time_ns)
{
    bool is_waiting = (now->nodes >> node & 1U) != 0;
    if (is_waiting && time_ns - now->since[node] <= judging->rule->within_ns) {
        report_of(judging->history)->checked--;
        now->nodes &= ~(UINT64_C(1) << node);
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

static void judge_said(struct history *history, const struct bound_rule *rule)
{
    struct judging judging = {history, rule, g_array_new(FALSE, FALSE, sizeof(struct case_state))};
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
}

/* ---- no-crash ---------------------------------------------------------------------------------------------------------- */

/* Nodes that ended for that reason; the fault's detail says why and where. */
static void judge_ends(struct history *history, enum exit_reason reason, enum guarantee_id id)
{
    const struct record *record = history->record;
    struct report *report = &history->reports[id];
    const char *mark = exit_reason_name(reason);
    bool is_invariant = id == GUARANTEE_RULES;
    for (guint i = 0; i < record->faults->len; i++) {
        const struct fault_row *fault = &g_array_index(record->faults, struct fault_row, i);
        struct bytes detail = record_octets(record, fault->detail);
        bool is_broken = fault->kind == FAULT_EXIT && bytes_size(detail) > strlen(mark) &&
                         memcmp(detail.data, mark, strlen(mark)) == 0;
        if (is_broken && report_violation(report, is_invariant ? "broken-invariant" : "node-crash")) {
            struct finding *finding = report->finding;
            char *rest = g_strndup((const char *)detail.data + strlen(mark), bytes_size(detail) - strlen(mark));
            const char *cause = rest + strspn(rest, ": ");
            finding_variant(finding, cause);
            finding_cite(finding, EVIDENCE_FAULT, i, cause);
            finding_detail(finding, "%s%s %s %s%s", is_invariant ? "the invariant, after a step of " : "",
                           finding_name(finding, fault->node), is_invariant ? "at" : "ended at",
                           finding_instant(finding, fault->time_ns), rest);
            g_free(rest);
        }
    }
}

static void judge_crashes(struct history *history)
{
    const struct record *record = history->record;
    for (guint i = 0; i < record->nodes->len; i++) {
        history->reports[GUARANTEE_NO_CRASH].checked += !g_array_index(record->nodes, struct node_row, i).is_server;
    }
    judge_ends(history, EXIT_BROKEN, GUARANTEE_NO_CRASH);
    judge_ends(history, EXIT_INVARIANT, GUARANTEE_RULES);
}

/* ---- all of them ------------------------------------------------------------------------------------------------------- */

void pass_rules(struct history *history)
{
    struct bound_rules rules;
    rules_bind(history->record, &rules);
    if (rules.has_protocol) {
        judge_crashes(history);
    }
    for (uint32_t i = 0; i < rules.count; i++) {
        if (rules.all[i].kind == RULE_LINEARIZABLE || rules.all[i].kind == RULE_SEQUENTIAL) {
            rules_judge_order(history, &rules.all[i]);
        } else if (rules.all[i].kind == RULE_ANSWERED) {
            rules_judge_answers(history, &rules.all[i]);
        } else {
            judge_said(history, &rules.all[i]);
        }
    }
}
