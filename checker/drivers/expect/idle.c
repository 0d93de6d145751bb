/* Whether each line of a scenario that should check did so.  sim/run/account.h does that for the lines that act. */
#include "checker/drivers/expect/expect.h"
#include "checker/history/history.h"
#include "checker/history/requests.h"
#include "checker/passes/rules/stale_reads.h"
#include "protocol/wire/op.h"
#include "sim/clients/script.h"
#include "sim/record/added_requests.h"
#include "sim/record/known_bugs.h"
#include "sim/record/queries.h"
#include "sim/record/statements.h"
#include "sim/syntax/inspection.h"

/* The first line `usually`, or the line of that rule; 0 if there is none. */
static uint32_t line_of_rule(const struct record *record, const char *name, bool is_inferred)
{
    enum statement_kind kind = is_inferred ? STATEMENT_USUALLY : STATEMENT_ALWAYS;
    for (struct scenario_line line = {0}; statements_next(record_statements(record), kind, &line);) {
        char words[RULE_TEXT_MAX];
        rule_text(&line, 0, words);
        if (is_inferred || g_str_equal(words, name)) {
            return line.number;
        }
    }
    return 0;
}

/* An inspection warns of what is usual.  It has nothing to say in a run that was cut down to a failure.  A
 * history's scenario is parsed without its rules, so their lines come from its text. */
static void warn_of_rule(const struct scenario *scenario, struct record *record, const struct verdict_row *rule)
{
    g_autofree char *name = record_copy(record, rule->guarantee), *text = record_copy(record, rule->warning);
    bool is_inferred = inferred_of_rule(name) >= 0;
    if (*text == '\0' || (is_inferred && (judge_tolerates_others(scenario) || judge_has_violation(record)))) {
        return;
    }
    if (rule->warning_is_note) {
        record_warn(record, WARNING_NOTE, "%s", text);
        return;
    }
    if (inferred_of_rule(name) == INFERRED_PROGRESS) { /* its lines may be learned ones, which the file lacks */
        record_warn(record, WARNING_IDLE, "%s", text);
        return;
    }
    record_warn_of_line(record, WARNING_IDLE, line_of_rule(record, name, is_inferred), "%s", text);
}

/* A guarantee without a verdict, such as one that a search does not watch, was not checked either. */
static bool is_idle(const struct record *record, const char *guarantee)
{
    const struct verdict_row *row = verdict_named(record, guarantee);
    return (row == NULL || (row->verdict == VERDICT_HOLDS && row->warning.length <= 0)) &&
           !was_checked(record, guarantee) && violation_of(record, guarantee) == NULL;
}

static void warn_of_expectations(const struct scenario *scenario, struct record *record)
{
    /* Beside `expect violated`, where others may be violated too, the name says that this one may not. */
    for (guint i = 0; !judge_tolerates_others(scenario) && i < scenario->expectations->len; i++) {
        const struct expectation *expectation = &g_array_index(scenario->expectations, struct expectation, i);
        if (expectation->kind == EXPECT_HOLDS && is_idle(record, expectation->name)) {
            record_warn_of_line(record, WARNING_IDLE, expectation->line, "'expect %s' had nothing to check in this run",
                                expectation->name);
        }
    }
}

static void note_unused_accept(const struct scenario *scenario, struct record *record)
{
    int64_t unused = 0;
    /* a run says at its start what it accepts */
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_ACCEPTED), ANY_NODE, up_to_ns(0)) {
        unused |= row->accepted.bugs & ~record->shown_bugs;
    }
    if (unused != 0 && record->shown_bugs == 0) {
        record_warn_of_line(record, WARNING_NOTE, scenario->accept_line, "no accepted bug showed");
    } else if (unused != 0) {
        g_autofree char *names = known_bugs_text(unused);
        record_warn_of_line(record, WARNING_NOTE, scenario->accept_line, "these accepted bugs did not show: %s", names);
    }
}

static bool writes_below(const struct script *script, GHashTable *tops)
{
    bool does = false;
    for (uint32_t i = 0; i < script->count; i++) {
        const struct script_operation *operation = script_operation_at(script, i);
        g_autofree char *top = added_top_of(operation->path);
        does |= opcode_is_update(operation->opcode) && g_hash_table_contains(tops, top);
    }
    return does;
}

static void note_writes_among_recipes(const struct scenario *scenario, struct record *record)
{
    g_autoptr(GHashTable) tops = NULL;
    struct scenario_line line = {0};
    for (guint next = 0;
         next < scenario->script_lines->len && statements_next(scenario->statements, STATEMENT_ANY, &line);) {
        if (statement_info(line.kind)->duty != DUTY_SCRIPT) {
            continue;
        }
        guint index = g_array_index(scenario->script_lines, struct script_line, next++).script;
        const struct script *script = &g_array_index(scenario->scripts, struct script, index);
        if (script->is_added && tops == NULL) {
            tops = added_writes_among_recipes(record, NULL);
        }
        if (script->is_added && writes_below(script, tops)) {
            record_warn_of_line(record, WARNING_NOTE, line.number,
                                "'then' writes among a recipe's znodes, which can break even a correct recipe");
        }
    }
}

void judge_warn_of_idle(const struct scenario *scenario, struct record *record)
{
    for (guint i = record->warnings->len; i-- > 0;) { /* a history is judged anew */
        g_array_remove_range(record->warnings, i, record_warning_at(record, i)->kind == WARNING_IDLE);
    }
    for (guint i = 0; i < record->rules->len; i++) {
        warn_of_rule(scenario, record, &g_array_index(record->rules, struct verdict_row, i));
    }
    if (requests_only_failed_on_condition(record)) {
        record_warn(record, WARNING_LEFT_OUT,
                    "available-after-heal saw no progress, because each request of the quiet phase was a "
                    "'cas' or an 'acquire' that failed; also ask for something that must succeed");
    }
    warn_of_expectations(scenario, record);
    note_unused_accept(scenario, record);
    note_writes_among_recipes(scenario, record);
    stale_reads_note(record);
}
