#include "sim/cmd/render/results.h"
#include "protocol/base/ensure.h"

#include <stdio.h>
#include <string.h>

#include "checker/drivers/campaign/answer.h"
#include "checker/drivers/expect/expect.h"
#include "checker/drivers/runs/own_protocol.h"
#include "checker/drivers/runs/recorded.h"
#include "checker/drivers/runs/saved.h"
#include "checker/drivers/runs/scenario_files.h"
#include "checker/explanations/outage_text.h"
#include "checker/history/large_data.h"
#include "checker/passes/rules/bound_rule.h"
#include "checker/passes/rules/expectations.h"
#include "checker/policy.h"
#include "checker/subjects/subject.h"
#include "checker/timeline/downtime.h"
#include "checker/timeline/outage.h"
#include "checker/timeline/rivals.h"
#include "plots/diagram/chosen.h"
#include "plots/story/data_text.h"
#include "plots/story/diagnosis_json.h"
#include "plots/story/diagnosis_text.h"
#include "plots/story/release_text.h"
#include "plots/story/remedy.h"
#include "plots/story/screen.h"
#include "sim/base/host/terminal.h"
#include "sim/base/text/plural.h"
#include "sim/cmd/render/answers.h"
#include "sim/cmd/render/finding_json.h"
#include "sim/cmd/render/rule_results.h"
#include "sim/record/queries.h"
#include "sim/record/record_names.h"
#include "sim/record/statements.h"
#include "sim/record/step_check.h"

#define DRAWN_COLUMNS 120U

/* ---- JSON ---------------------------------------------------------------------------------------------------------- */

static void add_pooled(GString *out, const char *key, const struct record *record, struct pool_text text)
{
    struct bytes bytes = record_octets(record, text);
    json_bytes(out, key, bytes.data, bytes_size(bytes));
}

void report_json_verdicts(GString *out, const struct record *record)
{
    answer_write_checks(out, record, json_finding);
}

static void add_saved(GString *out, const struct report_of_saved *saved)
{
    saved_json(out, saved->simulation);
    if (saved->seeds_tried == 0) {
        return;
    }
    json_object(out, "regression");
    json_uint(out, "seeds_tried", saved->seeds_tried);
    if (saved->has_failed) {
        json_uint(out, "failing_seed", saved->failing_seed);
        json_int(out, "shift_ns", saved->shift_ns);
        json_string(out, "command", saved->failing_command);
    }
    json_object_end(out);
}

static const struct {
    enum step_skip skip;
    const char *name;
} step_skips[] = {
    {SKIP_CLIENTS, "clients"},
    {SKIP_WATCHES, "watches"},
    {SKIP_SERVERS, "servers"},
    {SKIP_BAD_INPUT, "bad input"},
    {SKIP_FLAWED_SERVERS, "servers with flaws"},
    {SKIP_BAD_INPUT_IN_PIECES, "bad input with tcpPieces"},
};

static uint64_t skipped_step_checks(const struct record *record)
{
    const struct observation_row *row = last_observation(record, KINDS(OBSERVE_STEPS_CHECKED), ANY_NODE, ANY_TIME);
    return row == NULL ? 0 : (uint64_t)row->steps_checked.skipped;
}

static void add_json_skipped(GString *out, const struct record *record)
{
    uint64_t skipped = skipped_step_checks(record);
    json_array(out, "skipped_step_checks");
    for (size_t i = 0; i < ARRAY_LENGTH(step_skips); i++) {
        if ((skipped & step_skips[i].skip) != 0) {
            json_string(out, NULL, step_skips[i].name);
        }
    }
    json_array_end(out);
}

void report_json_members(GString *out, const struct report_of_run *report)
{
    const struct record *record = report->record;
    const struct run_info *run = &record->run;
    struct tally tally;
    tally_count(record, &tally);
    add_pooled(out, "scenario", record, run->scenario);
    json_uint(out, "seed", run->seed);
    add_pooled(out, "version", record, run->version);
    json_uint(out, "simulation", run->simulation);
    release_json_of_run(out, record);
    add_pooled(out, "flaws", record, run->flaws);
    if (report->drawn != NULL && *report->drawn != '\0') {
        json_string(out, "drawn", report->drawn);
    }
    json_hex(out, "digest", run->digest);
    json_int(out, "simulated_ns", run->simulated_ns);
    json_uint(out, "events", run->events);
    json_bool(out, "finished", run->finished);
    json_bool(out, "as_expected", outcome_status(report->outcome) == STATUS_AS_EXPECTED);
    if (report->saved != NULL) {
        add_saved(out, report->saved);
    }
    report_json_verdicts(out, record);
    expectations_json(out, record);
    diagnosis_json_of_run(out, report->diagnosis);
    diagnosis_json(out, report->diagnosis);
    add_json_skipped(out, record);
    g_autoptr(GPtrArray) policies = policies_of_run(record);
    policies_json(out, policies);
    json_array(out, "warnings");
    for (guint i = 0; i < record->warnings->len; i++) {
        add_pooled(out, NULL, record, g_array_index(record->warnings, struct warning_row, i).text);
    }
    json_array_end(out);
    json_bool(out, "expectations_checked", report->outcome->gaps[GAP_NOTHING_TO_CHECK].count == 0);
    outage_json(out, record);
    downtime_json(out, record);
    not_serving_json(out, record);
    outcome_json(out, report->outcome);
    tally_json(out, &tally);
}

/* One object, on one line, with a newline. */
static void report_json(GString *out, const struct report_of_run *report)
{
    json_object(out, NULL);
    report_json_members(out, report);
    json_line_end(out);
}

/* ---- text: what broke, then the table -------------------------------------------------------------------------------- */

static int length_of(struct pool_text text)
{
    return text.length < 0 ? 0 : text.length;
}

static const char *octets_of(const struct record *record, struct pool_text text)
{
    struct bytes octets = record_octets(record, text);
    return octets.data == NULL ? "" : (const char *)octets.data;
}

/* The name of a release stands for its bugs. */
static void add_own_flaws(GString *out, const struct record *record)
{
    struct flaws own = simulation_recorded_own_flaws(record);
    g_autofree char *all = record_copy(record, record->run.flaws);
    g_auto(GStrv) names = g_strsplit_set(all, ", ", -1);
    const char *separator = "  flaws: ";
    for (char **name = names; *name != NULL; name++) {
        enum flaw flaw;
        if (**name != '\0' && (!flaw_find(*name, &flaw) || flaw_is_on(&own, flaw))) {
            g_string_append_printf(out, "%s%s", separator, *name);
            separator = ", ";
        }
    }
}

static void add_heading(GString *out, const struct report_of_run *report)
{
    const struct record *record = report->record;
    const struct run_info *run = &record->run;
    g_autofree char *path = record_copy(record, run->scenario);
    g_string_append_printf(out, "%s  seed %" G_GUINT64_FORMAT, scenario_shown(path), run->seed);
    g_autofree char *release = release_of_run(record);
    if (release != NULL) {
        g_string_append_printf(out, "  release %s", release);
    }
    add_own_flaws(out, record);
    g_string_append_c(out, '\n');
    if (report->title != NULL) {
        g_string_append_printf(out, "%s\n", report->title);
    }
    if (report->announced != NULL) {
        g_string_append_printf(out, "This run violates %s.\n", screen_subject(report->announced));
    }
    if (!run->finished) {
        g_string_append(out, "This run was stopped half way; the results cover only what was recorded until then.\n");
    }
    if (run->livelock_node >= 0) {
        g_string_append(out, "This run was stopped early, because a server kept working without getting anything done "
                             "(livelockSteps).\n");
    }
}

static void add_counts(GString *out, const struct record *record)
{
    struct tally tally;
    tally_count(record, &tally);
    g_string_append_printf(out, "%.3f s", (double)record->run.simulated_ns / 1e9);
    if (record->run.events > 0) { /* otherwise somebody else's servers did it */
        g_string_append_printf(out, " simulated, %s", COUNTED(record->run.events, "event"));
    }
    struct tally_item item;
    for (size_t i = 0; tally_item(&tally, i, &item); i++) {
        if (item.value > 0) {
            g_string_append_printf(out, ", %s", COUNTED_AS(item.value, item.one, item.many));
        }
    }
    g_string_append_c(out, '\n');
}

/* What a disk has lost explains the other violations, so it comes first. */
void report_violations(GString *out, const struct record *record, GArray *told)
{
    const struct verdict_row *cause = verdict_named(record, guarantee_info(GUARANTEE_DURABLE_SERVER_STATE)->name);
    if (cause != NULL && cause->verdict == VERDICT_VIOLATED) {
        screen_add_explanation(out, record, cause, told);
    }
    const struct verdict_row *row;
    for (guint i = 0; (row = verdict_shown(record, i)) != NULL; i++) {
        if (row->verdict == VERDICT_VIOLATED && row != cause) {
            screen_add_explanation(out, record, row, told);
        }
    }
}

/* What a guarantee holds in spite of. */
static void add_allowed(GString *out, const struct record *record)
{
    const struct verdict_row *row;
    for (guint i = 0; (row = verdict_shown(record, i)) != NULL; i++) {
        g_autofree char *name = record_copy(record, row->guarantee);
        if (row->verdict == VERDICT_HOLDS && row->checked > 0 && length_of(row->explanation) > 0 &&
            !expectation_is_named(name)) {
            g_string_append_printf(out, "\n%.*s holds.\n%.*s\n", length_of(row->guarantee),
                                   octets_of(record, row->guarantee), length_of(row->explanation),
                                   octets_of(record, row->explanation));
        }
    }
}

static bool is_about_run(const struct record *record, const struct verdict_row *row)
{
    g_autofree char *name = record_copy(record, row->guarantee);
    return own_protocol_has_guarantee(name) || !own_protocol_ran_alone(record);
}

static bool is_same_reason(const struct record *record, const struct verdict_row *a, const struct verdict_row *b)
{
    return a->verdict == VERDICT_UNKNOWN && b->verdict == VERDICT_UNKNOWN &&
           length_of(a->explanation) == length_of(b->explanation) &&
           memcmp(octets_of(record, a->explanation), octets_of(record, b->explanation),
                  (size_t)length_of(a->explanation)) == 0;
}

static bool shares_reason(const struct record *record, const struct verdict_row *row)
{
    const struct verdict_row *other;
    for (guint i = 0; (other = verdict_shown(record, i)) != NULL; i++) {
        if (other != row && is_same_reason(record, row, other)) {
            return true;
        }
    }
    return false;
}

static void add_table(GString *out, const struct record *record, bool is_verbose)
{
    bool has_heading = false;
    g_autoptr(GString) unknown = g_string_new(NULL);
    for (guint i = 0; i < record->verdicts->len; i++) {
        const struct verdict_row *row = record_verdict_at(record, i);
        if (row->checked == 0 && row->verdict != VERDICT_VIOLATED && !(is_verbose && is_about_run(record, row))) {
            continue;
        }
        if (shares_reason(record, row)) {
            g_string_append_printf(unknown, "%s%.*s", unknown->len == 0 ? "unknown: " : ", ", length_of(row->guarantee),
                                   octets_of(record, row->guarantee));
            continue;
        }
        if (!has_heading) {
            g_string_append_printf(out, "\n%-30s %-10s %10s\n", "guarantee", "verdict", "checked");
            has_heading = true;
        }
        g_string_append_printf(out, "%-30.*s %-10s %10" G_GINT64_FORMAT "\n", length_of(row->guarantee),
                               octets_of(record, row->guarantee), record_verdict_name((int32_t)row->verdict),
                               row->checked);
    }
    if (unknown->len > 0) {
        g_string_append_printf(out, "%s%s\n", has_heading ? "" : "\n", unknown->str);
    }
}

/* What the scenario lacks if little was checked; "" if that is not why. */
static const char *missing_line(const struct record *record)
{
    struct bound_rules rules;
    rules_bind(record, &rules);
    if (rules.has_protocol && rules.count == 0) {
        return rules.has_programs ? "; a line 'always RULE' says what the answers must keep"
                                  : "; a line 'always RULE' says what your protocol must keep";
    }
    bool is_simulated = record->run.digest != 0;
    bool has_idle_clients = record->sessions->len > 0 && record->operations->len == 0;
    return is_simulated && has_idle_clients && !rules.has_protocol
               ? "; a line 'workload NAME' gives the clients something to do"
               : "";
}

/* What the table leaves out, so that nobody takes it for kept. */
static void add_idle(GString *out, const struct record *record, const char *advice)
{
    bool is_own = own_protocol_ran_alone(record);
    g_autoptr(GString) names = g_string_new(NULL);
    guint idle = 0;
    for (guint i = 0; i < record->verdicts->len; i++) {
        const struct verdict_row *row = record_verdict_at(record, i);
        g_autofree char *name = record_copy(record, row->guarantee);
        if (row->verdict == VERDICT_HOLDS && row->checked == 0 && (!is_own || own_protocol_has_guarantee(name))) {
            g_string_append_printf(names, "%s%s", idle++ == 0 ? "" : " and ", name);
        }
    }
    if (idle > 0 && is_own) {
        g_string_append_printf(out, "%s had nothing to check%s\n", names->str, advice);
    } else if (idle > 0) {
        g_string_append_printf(out, "%s had nothing to check%s\n", COUNTED(idle, "guarantee"), advice);
    }
}

/* Guarantees that are unknown for the same reason share a line, at the first of them. */
static void add_reason(GString *out, const struct record *record, guint index)
{
    const struct verdict_row *row = verdict_shown(record, index), *other;
    guint before = 0, all = 0;
    for (guint i = 0; row->verdict == VERDICT_UNKNOWN && (other = verdict_shown(record, i)) != NULL; i++) {
        bool is_same = is_same_reason(record, row, other);
        all += is_same;
        before += is_same && i < index;
    }
    if (before > 0 || all == 0) {
        return;
    }
    if (all == 1) {
        g_string_append_printf(out, "%.*s is unknown: ", length_of(row->guarantee), octets_of(record, row->guarantee));
    } else {
        g_string_append_printf(out, "%u guarantees are unknown: ", all);
    }
    g_string_append_printf(out, "%.*s\n", length_of(row->explanation), octets_of(record, row->explanation));
}

static void add_reasons(GString *out, const struct record *record)
{
    for (guint i = 0; verdict_shown(record, i) != NULL; i++) {
        add_reason(out, record, i);
    }
}

static void add_skipped(GString *out, const struct record *record)
{
    uint64_t skipped = skipped_step_checks(record);
    const char *separator = "step checks skipped: ";
    for (size_t i = 0; i < ARRAY_LENGTH(step_skips); i++) {
        if ((skipped & step_skips[i].skip) != 0) {
            g_string_append_printf(out, "%s%s", separator, step_skips[i].name);
            separator = ", ";
        }
    }
    if (*separator == ',') {
        g_string_append(out, (skipped & SKIP_BAD_INPUT) != 0 ? " (seeds 1, 5, 9, ... check more)\n" : "\n");
    }
}

static void add_policies(GString *out, const struct record *record)
{
    g_autoptr(GPtrArray) policies = policies_of_run(record);
    policies_text(out, policies, scenario_shown);
}

static void add_warnings(GString *out, const struct record *record)
{
    for (guint i = 0; i < record->warnings->len; i++) {
        g_autofree char *line = recorded_warning_line(record, i);
        g_string_append_printf(out, "%s\n", line);
    }
}

void report_drawn(GString *out, const struct report_of_run *report, const char *indent)
{
    if (report->drawn == NULL || *report->drawn == '\0') {
        return;
    }
    char **pairs = g_strsplit(report->drawn, " ", -1);
    size_t line = out->len;
    g_string_append_printf(out, "%schaos drew:", indent);
    for (char **pair = pairs; *pair != NULL; pair++) {
        if (out->len - line + strlen(*pair) >= DRAWN_COLUMNS) {
            line = out->len + 1;
            g_string_append_printf(out, "\n%s ", indent);
        }
        g_string_append_printf(out, " %s", *pair);
    }
    g_string_append_c(out, '\n');
    g_strfreev(pairs);
}

/* Returns whether it has added the table. */
static bool add_expectations(GString *out, const struct report_of_run *report, bool is_for_scripts)
{
    return (report->saved == NULL || !report->saved->is_regression) &&
           answers_expectations(out, report->scenario, report->record, is_for_scripts);
}

static void add_remedy(GString *out, const struct report_of_run *report)
{
    const struct diagnosis *diagnosis = report->diagnosis;
    const struct finding *harm = diagnosis != NULL ? diagnosis->harm : diagnosis_harm(report->record);
    cause_text(out, diagnosis == NULL ? NULL : diagnosis->bugs);
    if (harm != NULL) {
        remedy_add(out, harm, diagnosis);
    }
}

/* ---- the screen ---------------------------------------------------------------------------------------------------- */

/* What the screen has told, so that the details add only the rest. */
struct told_of_run {
    bool has_details; /* they follow, so the screen does not say how to get them */
    bool has_expectations, has_transcript, has_counts, has_smaller_run;
    GArray *violations; /* for screen_add() */
};

static bool has_long_downtime(const struct record *record, int64_t least_ns)
{
    g_autoptr(GArray) all = downtimes_of(record, 0);
    for (guint i = 0; all != NULL && i < all->len; i++) {
        const struct downtime *downtime = &g_array_index(all, struct downtime, i);
        if (downtime->until_ns - downtime->from_ns >= least_ns) {
            return true;
        }
    }
    return false;
}

/* Whether the quorum was lost for most of the longest outage. */
static bool is_outage_of_quorum(const struct record *record)
{
    int64_t from_ns, until_ns, shared_ns = 0;
    outage_times(record, &from_ns, &until_ns);
    g_autoptr(GArray) all = downtimes_of(record, 0);
    for (guint i = 0; all != NULL && i < all->len; i++) {
        const struct downtime *downtime = &g_array_index(all, struct downtime, i);
        shared_ns += MAX(MIN(until_ns, downtime->until_ns) - MAX(from_ns, downtime->from_ns), 0);
    }
    return 2 * shared_ns > until_ns - from_ns;
}

/* Each line takes a pass over the history, so none is made twice, and the third only if somebody wants it: `rest` may
 * be `notable` or NULL.  A client pauses before it connects again, so an outage within that pause is only a detail.
 * The first three lines often measure one outage, and then only --verbose gets more than the first. */
static void add_outages(GString *notable, GString *rest, const struct record *record, bool is_verbose,
                        struct period told)
{
    int64_t longest_ns, of_writes_ns, least_ns = setting_initial(SETTING_RECONNECT_PAUSE);
    char *longest = outage_text_beside(record, told, &longest_ns);
    char *of_writes = outage_of_writes_text(record, &of_writes_ns);
    GString *again = is_verbose || !outage_is_noticed(record, longest_ns) ? rest : NULL;
    GString *of_quorum = again == NULL && rest != NULL && is_outage_of_quorum(record) ? NULL : rest;
    GString *const places[] = {longest_ns >= least_ns ? notable : rest,
                               of_writes_ns >= longest_ns + least_ns ? notable : again,
                               longest_ns < least_ns && has_long_downtime(record, least_ns) ? notable : of_quorum,
                               notable,
                               notable,
                               notable};
    char *lines[] = {longest,
                     of_writes,
                     places[2] != NULL ? downtime_text(record) : NULL,
                     rivals_text(record, least_ns),
                     large_data_text(record),
                     not_serving_text(record)};
    for (size_t i = 0; i < ARRAY_LENGTH(lines); i++) {
        if (lines[i] != NULL && places[i] != NULL) {
            g_string_append_printf(places[i], "%s\n", lines[i]);
        }
        g_free(lines[i]);
    }
}

/* Returns the lines that it takes with the hint, so that a pipe gets the layout of a terminal. */
static int add_holding(GString *out, const struct record *record, bool has_hint)
{
    guint holding = 0;
    for (guint i = 0; i < record->verdicts->len; i++) {
        holding += record_verdict_at(record, i)->verdict == VERDICT_HOLDS && record_verdict_at(record, i)->checked > 0;
    }
    g_autoptr(GString) before = g_string_new(NULL);
    g_autoptr(GString) after = g_string_new(NULL);
    chosen_summarise(before, record);
    add_allowed(before, record);
    if (record_asks_programs(record)) {
        rule_results_lines(before, record);
        g_string_append(before, "ZooKeeper and its clients: ");
        g_string_append_printf(after, "%s\n", missing_line(record));
    } else {
        add_idle(after, record, missing_line(record));
        g_string_prepend(after, after->len > 0 ? "; " : "\n");
        rule_results_lines(after, record);
    }
    g_string_append(before, COUNTED_AS(holding, "guarantee holds", "guarantees hold"));
    g_autofree char *hinted = g_strconcat(before->str, "; " SCREEN_TABLE_HINT, after->str, NULL);
    g_autofree char *plain = g_strconcat(before->str, after->str, NULL);
    g_string_append(out, has_hint ? hinted : plain);
    return terminal_lines(hinted);
}

static void add_closing(GString *out, const struct report_of_run *report)
{
    g_autofree char *verdict = judge_conclusion(report->record, report->outcome);
    const struct record *record = report->record;
    add_reasons(out, record);
    add_policies(out, record);
    add_warnings(out, record);
    if (report->diagnosis != NULL && report->diagnosis->releases != NULL) {
        g_string_append_printf(out, "%s\n", report->diagnosis->releases);
    }
    if (report->saved != NULL && report->saved->note != NULL) {
        g_string_append_printf(out, "%s\n", report->saved->note);
    }
    g_string_append_printf(out, "%s\n", verdict);
    if (record->run.digest != 0) { /* of a live run there is none */
        g_string_append_printf(out, "digest %016" G_GINT64_MODIFIER "x\n", record->run.digest);
    }
}

static bool story_needs_outages(const struct report_of_run *report, const struct finding *finding)
{
    return (report->diagnosis == NULL || report->diagnosis->small == NULL) && subject_wait_end_ns(finding) < 0 &&
           (finding->wait.until_ns > finding->wait.from_ns || data_text_tells(finding) ||
            expectation_is_missed(finding));
}

static void add_story(GString *out, const struct report_of_run *report, const char *outages, struct screen screen,
                      struct told_of_run *told)
{
    bool is_smaller = report->diagnosis != NULL && report->diagnosis->small != NULL;
    const char *repeat = is_smaller ? report->diagnosis->small->command : report->repeat;
    g_autofree char *next =
        repeat == NULL || report->written != NULL ? NULL : g_strconcat(repeat, " --report run.html", NULL);
    g_autoptr(GString) end = g_string_new(NULL);
    if (report->written != NULL) {
        g_string_printf(end, "Next, open the report: %s\n", report->written);
    }
    g_string_append(end, outages);
    screen.other_lines += terminal_lines(end->str);
    screen.other_lines += add_holding(end, report->record, !told->has_details);
    told->has_expectations = add_expectations(out, report, false);
    told->has_smaller_run = next != NULL;
    screen.next = next;
    screen.purpose = "for an HTML report that shows each step";
    screen.harm = report->tells_harm_first ? report->announced : NULL;
    screen.told = told->violations;
    screen_add(out, &screen);
    g_string_append(out, end->str);
}

/* For a run without a story. */
static void add_summary(GString *out, const struct report_of_run *report, const char *outages, int other_lines,
                        struct told_of_run *told)
{
    const struct record *record = report->record;
    g_autoptr(GString) answers = g_string_new(NULL);
    g_autoptr(GString) end = g_string_new(NULL);
    add_counts(end, record);
    g_string_append(end, outages);
    report_violations(end, record, NULL);
    add_remedy(end, report);
    other_lines += terminal_lines(out->str) + terminal_lines(end->str);
    other_lines += add_holding(end, record, !told->has_details);
    told->has_counts = true;
    told->has_expectations = add_expectations(answers, report, false);
    gsize table = answers->len;
    answers_transcript(answers, record, report->is_verbose);
    /* Without expectations, the transcript is the answer. */
    told->has_transcript = table == 0 || answers->len == table || record->run.digest == 0 || report->is_verbose ||
                           terminal_lines(answers->str) + other_lines <= SCREEN_LINES_OF_PASS;
    if (!told->has_transcript) {
        g_string_truncate(answers, table);
        g_string_append(answers, told->has_details ? "" : "on a terminal, -v adds the transcript\n");
    }
    if (answers->len > 0) {
        g_string_append_printf(out, "%s\n", answers->str + 1); /* without its empty first line */
    }
    g_string_append(out, end->str);
}

/* ---- the details --------------------------------------------------------------------------------------------------- */

static void add_facts(GString *out, const struct report_of_run *report, const char *outages,
                      const struct told_of_run *told)
{
    const struct record *record = report->record;
    if (!told->has_transcript) {
        answers_transcript(out, record, report->is_verbose);
    }
    if (report->diagnosis != NULL && !told->has_smaller_run) {
        diagnosis_add_command(out, report->diagnosis, "");
    }
    if (!told->has_expectations) {
        add_expectations(out, report, true);
    }
    g_autoptr(GString) facts = g_string_new(NULL);
    if (!told->has_counts) {
        add_counts(facts, record);
    }
    g_autofree char *flaws = record_copy(record, record->run.flaws), *release = release_of_run(record);
    if (release != NULL && *flaws != '\0') { /* the heading lacks those of the release */
        g_string_append_printf(facts, "release %s  flaws: %s\n", release, flaws);
    }
    g_string_append(facts, outages);
    if (outcome_status(report->outcome) != STATUS_AS_EXPECTED || report->is_verbose) {
        report_drawn(facts, report, "");
    }
    g_string_append_printf(out, "%s%s", facts->len > 0 ? "\n" : "", facts->str);
}

static void add_tables(GString *out, const struct record *record, bool is_verbose)
{
    bool has_users = record_asks_programs(record);
    if (has_users) {
        rule_results_table(out, record);
        g_string_append(out, "\nOnly these rules judge your data. Below, reads and writes are those of ZooKeeper.\n");
    }
    add_table(out, record, is_verbose);
    if (!has_users) {
        rule_results_table(out, record);
    } else if (!is_verbose) { /* add_holding() counts them for the other runs */
        add_idle(out, record, "");
    }
    if (is_verbose) {
        add_skipped(out, record);
    }
    g_string_append_c(out, '\n');
}

void report_first_lines(GString *out, const struct report_of_run *report)
{
    add_heading(out, report);
    if (report->tells_harm_first) {
        add_expectations(out, report, false);
        screen_add_harm(out, report->announced);
    }
}

void report_text(GString *out, const struct report_of_run *report)
{
    const struct record *record = report->record;
    const struct verdict_row *violation = diagnosis_violation(record, report->diagnosis);
    g_autoptr(GString) closing = g_string_new(NULL);
    add_closing(closing, report);
    int lines = terminal_lines(closing->str);
    add_heading(out, report);
    bool has_story = finding_of(record, violation) != NULL && record->run.digest != 0; /* a live run cannot repeat */
    g_autoptr(GArray) violations = screen_told_new();
    struct told_of_run told = {.has_details = !command_is_brief(report->is_verbose), .violations = violations};
    g_autoptr(GString) notable = g_string_new(NULL), outages = g_string_new(NULL);
    bool tells_outages = !has_story || story_needs_outages(report, finding_of(record, violation));
    if (told.has_details || tells_outages) {
        const struct finding *finding = tells_outages || report->is_verbose ? NULL : finding_of(record, violation);
        bool has_causes = finding != NULL && subject_wait_end_ns(finding) >= 0;
        add_outages(tells_outages ? notable : outages, told.has_details ? outages : NULL, record, report->is_verbose,
                    has_causes ? (struct period){finding->wait.from_ns, finding->wait.until_ns}
                               : (struct period){0, 0});
    }
    if (has_story) {
        g_autoptr(owned_scenario) expected = report->outcome->failed > 0 ? recorded_expectations(record) : NULL;
        add_story(out, report, notable->str,
                  (struct screen){record, violation, report->diagnosis, .other_lines = lines, .expected = expected},
                  &told);
    } else {
        add_summary(out, report, notable->str, lines, &told);
    }
    if (told.has_details) {
        add_facts(out, report, outages->str, &told);
        if (has_story) {
            report_violations(out, record, violations);
        }
        add_tables(out, record, report->is_verbose);
    }
    g_string_append(out, closing->str);
    if (report->announced != NULL) { /* the layout had to count the lines that are printed already */
        g_autoptr(GString) printed = g_string_new(NULL);
        report_first_lines(printed, report);
        ensure(g_str_has_prefix(out->str, printed->str));
        g_string_erase(out, 0, (gssize)printed->len);
    }
}

/* ---- JUnit --------------------------------------------------------------------------------------------------------- */

void report_junit(GString *out, const struct report_of_run *report)
{
    const struct record *record = report->record;
    g_autofree char *scenario =
        g_strndup(octets_of(record, record->run.scenario), (size_t)length_of(record->run.scenario));
    g_autofree char *name = g_strdup_printf("seed %" G_GUINT64_FORMAT, record->run.seed);
    g_autoptr(GString) story = g_string_new(report->repeat);
    g_autoptr(GString) warnings = g_string_new(NULL);
    g_string_append_c(story, '\n');
    report_violations(story, record, NULL);
    add_reasons(story, record);
    add_policies(story, record);
    if (report->diagnosis != NULL) {
        diagnosis_add_causes(story, report->diagnosis);
    }
    add_remedy(story, report);
    add_warnings(warnings, record);
    junit_case(out, scenario, name, report->outcome, story->str, warnings->len > 0 ? warnings->str : NULL);
}

/* ---- printing ------------------------------------------------------------------------------------------------------ */

void report_print_outcome(enum format format, const char *class_name, const char *name,
                          const struct check_outcome *outcome, const char *text)
{
    g_autoptr(GString) suite = g_string_new(NULL);
    if (format == FORMAT_JUNIT) {
        junit_single(suite, class_name, name, outcome, NULL, text);
    }
    command_print_as(format, format == FORMAT_JUNIT ? suite->str : text);
}

void report_print(const struct report_of_run *report, enum format format)
{
    struct junit_counts counts = {0};
    GString *out = g_string_new(NULL);
    switch (format) {
    case FORMAT_TEXT:
        report_text(out, report);
        break;
    case FORMAT_JSON:
        report_json(out, report);
        break;
    case FORMAT_JUNIT:
        junit_count(&counts, report->outcome);
        junit_begin(out, &counts);
        report_junit(out, report);
        junit_end(out);
        break;
    }
    command_print_as(format, out->str);
    g_string_free(out, TRUE);
}
