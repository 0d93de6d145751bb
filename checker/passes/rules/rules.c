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
    if (!report_violation(report_of(history))) {
        return false;
    }
    g_string_append_printf(report_of(history)->story, "  %s\n", rule->text);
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
    GString *story = report_of(history)->story;
    char *name = record_word(history->record, WORD_OBSERVATION, (int32_t)row->observation.type);
    char *fields = record_meaning(history->record, (int32_t)row->observation.type);
    char **names = g_strsplit(fields, ", ", -1);
    explain_moment(story, history, row);
    g_string_append(story, name);
    for (guint i = 0; i < g_strv_length(names) && i < 6; i++) {
        g_string_append_printf(story, " %s=%" G_GINT64_FORMAT, names[i], row->observation.value[i]);
    }
    g_string_append_c(story, '\n');
    g_strfreev(names);
    g_free(fields);
    g_free(name);
}

static void add_text(GString *story, const struct record *record, const char *before, struct pool_text text)
{
    struct bytes octets = record_octets(record, text);
    if (!bytes_is_null(octets)) {
        g_string_append(story, before);
        g_string_append_len(story, (const char *)octets.data, octets.length);
    }
}

void rules_tell_operation(struct history *history, uint32_t index)
{
    const struct operation_row *row = operation_at(history, index);
    GString *story = report_of(history)->story;
    char *name = record_word(history->record, WORD_OPERATION, row->opcode);
    g_string_append(story, "  ");
    explain_node(story, history, row->client);
    g_string_append(story, " at ");
    explain_time(story, row->invoked_ns);
    g_string_append_printf(story, ": %s", name);
    add_text(story, history->record, " ", row->path);
    add_text(story, history->record, " ", row->data);
    if (row->returned_ns == RECORD_NEVER) {
        g_string_append(story, ", never answered\n");
    } else {
        add_text(story, history->record, " -> ", row->result_data);
        g_string_append(story, ", answered at ");
        explain_time(story, row->returned_ns);
        g_string_append_c(story, '\n');
    }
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
        GString *story = report_of(judging->history)->story;
        g_string_append(story, "  ");
        explain_node(story, judging->history, node);
        g_string_append(story, " waits from ");
        explain_time(story, now->since[node]);
        g_string_append(story, " until ");
        explain_time(story, time_ns);
        g_string_append_c(story, '\n');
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
    for (guint i = 0; i < record->faults->len; i++) {
        const struct fault_row *fault = &g_array_index(record->faults, struct fault_row, i);
        struct bytes detail = record_octets(record, fault->detail);
        bool is_broken = fault->kind == FAULT_EXIT && bytes_size(detail) > strlen(mark) &&
                         memcmp(detail.data, mark, strlen(mark)) == 0;
        if (is_broken && report_violation(report)) {
            g_string_append(report->story, id == GUARANTEE_RULES ? "  the invariant, after a step of " : "  ");
            explain_node(report->story, history, fault->node);
            g_string_append(report->story, id == GUARANTEE_RULES ? " at " : " ended at ");
            explain_time(report->story, fault->time_ns);
            g_string_append_printf(report->story, "%.*s\n", detail.length - (int)strlen(mark),
                                   detail.data + strlen(mark));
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
