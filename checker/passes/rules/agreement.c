/* `always NODES agree in the end on MODEL|OPERATION`: the final reads (sim/run/final_reads.h) succeed and are equal. */
#include <stdlib.h>
#include <string.h>

#include "checker/history/requests.h"
#include "checker/passes/rules/final_value.h"
#include "sim/base/text/order.h"
#include "sim/record/queries.h"
#include "sim/record/statements.h"
#include "sim/world/fault.h"

struct judging {
    const struct history *history;
    const struct bound_rule *rule;
    const struct final_model *model; /* NULL: the rule names an operation */
    struct report *report;
    int32_t *last;    /* by node: its last request, or NO_INDEX */
    GPtrArray *reads; /* for each key, in the order of reading: by node, its last successful read, or NO_INDEX */
};

static void list_reads(struct judging *judging)
{
    const struct record *record = judging->history->record;
    GHashTable *known = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = operation_at(judging->history, i);
        if (operation_is_users(row)) {
            judging->last[row->client] = (int32_t)i;
        }
        if (!operation_is_final_read(row) || row->outcome != OUTCOME_OK) {
            continue;
        }
        char *key = request_arguments(record, row);
        int32_t *reads = g_hash_table_lookup(known, key);
        if (reads == NULL) {
            reads = index_array(record->nodes->len);
            g_ptr_array_add(judging->reads, reads);
        }
        g_hash_table_insert(known, key, reads);
        reads[row->client] = (int32_t)i;
    }
    g_hash_table_unref(known);
}

/* ---- every node answers ---- */

static bool has_any_success(const struct history *history)
{
    bool has = false;
    for (guint i = 0; i < history->record->operations->len && !has; i++) {
        has = operation_is_users(operation_at(history, i)) && operation_at(history, i)->outcome == OUTCOME_OK;
    }
    return has;
}

static bool is_down_at_end(const struct record *record, guint node)
{
    EACH_FAULT_BACKWARDS (fault, record, ANY_KIND, node, ANY_TIME) {
        if (fault_changes_life(fault->kind)) {
            return fault->kind != FAULT_RESTART;
        }
    }
    return false;
}

static void judge_reader(struct judging *judging, guint node)
{
    const struct record *record = judging->history->record;
    struct report *report = judging->report;
    int32_t last = judging->last[node];
    const struct operation_row *row = last == NO_INDEX ? NULL : operation_at(judging->history, last);
    if (is_down_at_end(record, node)) {
        char *name = record_copy(record, g_array_index(record->nodes, struct node_row, node).name);
        if (report->warning == NULL) {
            report->warning = g_strdup_printf("'%s' left out %s, which had ended itself", judging->rule->text, name);
        }
        g_free(name);
        return;
    }
    if (row == NULL) {
        return;
    }
    bool is_final = operation_is_final_read(row);
    bool has_failed = is_final ? row->outcome != OUTCOME_OK
                               : row->returned_ns == RECORD_NEVER && !operation_is_abandoned(record, row);
    for (guint i = 0; i < judging->reads->len; i++) {
        has_failed |= ((const int32_t *)judging->reads->pdata[i])[node] == NO_INDEX;
    }
    if (!has_failed) {
        return;
    }
    report->checked++;
    if (rules_blame_for(report, has_any_success(judging->history) ? "service-stopped" : "never-served")) {
        report->finding->kind = VIOLATION_NO_PROGRESS;
        finding_summary(report->finding, is_final
                                             ? "A final read did not succeed in time."
                                             : "A node could not be read, because it still owed its user an answer.");
        finding_request(report->finding, (guint)last);
        if (record_has_statement(record, STATEMENT_PROGRAM) && !is_final && !has_any_success(judging->history)) {
            finding_detail(report->finding, "a program answers only while it is in zksim.serve() or Sim.serve()");
        }
    }
}

/* ---- the answers are equal ---- */

/* The elements of a set may come in any order. */
static char *answer_of(const struct judging *judging, int32_t read)
{
    char *answer = record_copy(judging->history->record, operation_at(judging->history, read)->result_data);
    if (judging->model != NULL && judging->model->kind == FINAL_SET) {
        char **elements = g_strsplit(answer, " ", -1);
        qsort(elements, g_strv_length(elements), sizeof *elements, order_strings);
        g_free(answer);
        answer = g_strchug(g_strjoinv(" ", elements));
        g_strfreev(elements);
    }
    return answer;
}

static void blame_difference(struct judging *judging, const int32_t *reads)
{
    if (!rules_blame_for(judging->report, "nodes-disagree")) {
        return;
    }
    finding_summary(judging->report->finding, "The nodes still disagree after the users and the faults have stopped.");
    for (guint node = 0; node < judging->history->record->nodes->len; node++) {
        if (reads[node] != NO_INDEX) {
            finding_request(judging->report->finding, (guint)reads[node]);
        }
    }
}

static void judge_key(struct judging *judging, const int32_t *reads, struct final_values *values)
{
    int32_t first = NO_INDEX;
    char *agreed = NULL;
    bool differs = false;
    for (guint node = 0; node < judging->history->record->nodes->len; node++) {
        if (reads[node] == NO_INDEX) {
            continue;
        }
        char *answer = answer_of(judging, reads[node]);
        differs |= agreed != NULL && strcmp(agreed, answer) != 0;
        first = first == NO_INDEX ? reads[node] : first;
        g_free(agreed);
        agreed = answer;
        judging->report->checked++;
    }
    g_free(agreed);
    if (differs && (judging->model == NULL || judging->model->kind != FINAL_QUEUE)) { /* a drain takes what it reads */
        blame_difference(judging, reads);
    } else if (values != NULL) {
        final_values_judge(values, (guint)first);
    }
}

void rules_judge_agreement(struct history *history, const struct bound_rule *rule, struct report *report)
{
    const struct record *record = history->record;
    if (!record->run.finished || record->run.livelock_node >= 0) {
        report->unknown = "the run ended before the final reads";
        return;
    }
    struct judging judging = {history,
                              rule,
                              final_model_named(rule->model, rules_number_of(record, WORD_OPERATION, rule->model) >= 0),
                              report,
                              index_array(record->nodes->len),
                              g_ptr_array_new_with_free_func(g_free)};
    list_reads(&judging);
    struct final_values *values = judging.model == NULL ? NULL : final_values_new(history, rule, judging.model, report);
    bool names_role = false;
    guint readers = 0;
    for (guint node = 0; node < record->nodes->len; node++) {
        names_role |= node_has_role(record, node, rule->role.text);
    }
    for (guint node = 0; node < record->nodes->len; node++) {
        if (names_role ? node_has_role(record, node, rule->role.text) : judging.last[node] != NO_INDEX) {
            judge_reader(&judging, node);
            readers++;
        }
    }
    for (guint i = 0; i < judging.reads->len; i++) {
        judge_key(&judging, judging.reads->pdata[i], values);
    }
    if (report->checked == 0) {
        rules_idle(report, "there was nothing to read");
    } else if (values == NULL && readers < 2) {
        rules_idle(report, "only one node was read; name a model to check its answers");
    }
    final_values_free(values);
    g_ptr_array_unref(judging.reads);
    g_free(judging.last);
}
