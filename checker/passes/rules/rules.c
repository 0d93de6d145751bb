/* no-crash and rules: what a scenario itself demands, of ZooKeeper or of a protocol that somebody else wrote. */
#include "checker/passes/rules/rules.h"

#include <string.h>

#include "checker/explanations/life_text.h"
#include "checker/passes/programs/inspect.h"
#include "checker/passes/rules/expectations.h"
#include "checker/subjects/lives.h"
#include "protocol/wire/op.h"
#include "sim/record/statements.h"
#include "sim/store/sql_part.h"
#include "sim/syntax/node_end.h"
#include "sim/world/fault.h"

/* Each node that ended for that reason is a violation. */
static void judge_ends(const struct record *record, enum exit_reason reason, const char *check, struct report *report)
{
    bool is_invariant = reason == EXIT_INVARIANT;
    for (guint i = 0; i < record->faults->len; i++) {
        const struct fault_row *fault = &g_array_index(record->faults, struct fault_row, i);
        bool is_server = fault->node >= 0 && g_array_index(record->nodes, struct node_row, fault->node).is_server;
        g_autofree char *cause =
            fault_is_exit(fault, reason) && !is_server ? record_copy(record, fault->argument) : NULL;
        if (cause != NULL && !inspection_accepts(record_statements(record), cause) && report_violation(report, check)) {
            struct finding *finding = report->finding;
            finding_variant(finding, cause);
            enum node_end end = node_end_parse(false, cause);
            finding->kind = end == NODE_END_DEADLOCK       ? VIOLATION_DEADLOCK
                            : end == NODE_END_ENDLESS_STEP ? VIOLATION_ENDLESS_STEP
                                                           : VIOLATION_OTHER;
            finding_cite(finding, EVIDENCE_FAULT, i, finding_quote(finding, cause));
            finding_detail(finding, "%s%s %s %s: %s", is_invariant ? "after a step of " : "",
                           finding_name(finding, fault->node), is_invariant ? "at" : "ended at",
                           finding_instant(finding, fault->time_ns), cause);
        }
    }
}

uint32_t rules_count_nodes(const struct record *record)
{
    uint32_t count = 0;
    for (guint i = 0; i < record->nodes->len; i++) {
        count += !g_array_index(record->nodes, struct node_row, i).is_server;
    }
    return count;
}

/* Older histories did not count the calls, so there only a violation shows that the protocol has an invariant. */
static void judge_invariant(struct history *history)
{
    const struct record *record = history->record;
    bool has_invariant = record->run.invariant_checks > 0;
    for (guint i = 0; i < record->faults->len && !has_invariant; i++) {
        has_invariant = fault_is_exit(record_fault_at(record, i), EXIT_INVARIANT);
    }
    if (has_invariant) {
        struct report *report = rule_report(history->reports, RECORD_INVARIANT);
        report->checked = record->run.invariant_checks;
        judge_ends(record, EXIT_INVARIANT, "broken-invariant", report);
    }
}

static void judge_rule(struct history *history, const struct bound_rule *rule)
{
    struct report *report = rule_report(history->reports, rule->text);
    if (rule->is_unreadable) {
        report->unknown = "the history's text of this rule is no valid rule";
        return;
    }
    switch (rule->kind) {
    case RULE_AT_MOST:
    case RULE_SAME:
    case RULE_EXCLUDES:
    case RULE_LEADS_TO:
        rules_judge_observations(history, rule, report);
        break;
    case RULE_LINEARIZABLE:
    case RULE_SEQUENTIAL:
        rules_judge_order(history, rule, report);
        break;
    case RULE_ANSWERED:
        rules_judge_answers(history, rule, report);
        break;
    case RULE_SUCCEED:
        rules_judge_successes(history, rule, report);
        break;
    case RULE_AGREE:
        rules_judge_agreement(history, rule, report);
        break;
    case RULE_UNIQUE:
        rules_judge_uniqueness(history->record, rule, report);
        break;
    case RULE_QUERY:
        PART(rules_judge_query, "SQL")(history->record, rule, report);
        break;
    }
    if (report->checked == 0 && !rule->may_be_idle) {
        rules_idle(report, "nothing that it is about happened");
    }
}

/* An assertion does not say which znode it is about, so only a read just before it counts. */
static void explain_assertion(struct finding *finding)
{
    const struct evidence *failure = finding_evidence_at(finding, 0);
    const struct operation_row *row = last_answer_of(finding->record, failure->node, failure->time_ns);
    if (row != NULL && row->opcode == OP_GET_DATA) {
        g_autofree char *path = record_copy(finding->record, row->path);
        znode_cite_lost_update(finding, path, row->returned_ns);
    }
}

/* Python, Java and JUnit all have this word in their errors. */
static void explain_assertions(const struct report *report)
{
    for (; report != NULL; report = report->next) {
        struct finding *finding = report->finding;
        if (finding != NULL && g_str_equal(finding->check, CHECK_PROGRAM_FAILURE) &&
            (finding->rule != NULL ? inferred_of_rule(finding->rule) == INFERRED_ASSERTIONS
                                   : strstr(finding->variant, "Assertion") != NULL)) {
            explain_assertion(finding);
        }
    }
}

/* The invariant comes first: it ends a node, which may be why other rules break. */
void pass_rules(struct history *history)
{
    struct bound_rules rules;
    rules_bind(history->record, &rules);
    if (rules.has_protocol || rules.has_programs) {
        history->reports[GUARANTEE_NO_CRASH].checked += rules_count_nodes(history->record);
        judge_ends(history->record, EXIT_BROKEN, rules.has_programs ? CHECK_PROGRAM_FAILURE : "node-crash",
                   &history->reports[GUARANTEE_NO_CRASH]);
        judge_invariant(history);
        inspect_programs(history);
        explain_assertions(&history->reports[GUARANTEE_NO_CRASH]);
        explain_assertions(&history->reports[GUARANTEE_RULES]);
    }
    for (uint32_t i = 0; i < rules.count; i++) {
        judge_rule(history, &rules.all[i]);
    }
    if (sql_part != NULL) {
        SQL->query_forget();
    }
    expectations_judge(history);
}
