#include <stdio.h>
#include <string.h>

#include "checker/drivers/expect/differences_met.h"
#include "checker/drivers/expect/judged_run.h"
#include "checker/drivers/runs/recorded.h"
#include "checker/drivers/runs/saved.h"
#include "checker/guarantee.h"
#include "checker/passes/check_all.h"
#include "checker/policy.h"
#include "plots/page/story_file.h"
#include "sim/cmd/check_foreign.h"
#include "sim/cmd/cli/command.h"
#include "sim/cmd/render/results.h"
#include "sim/cmd/sweep/ci.h"
#include "sim/record/record_names.h"

#define SIMULATION_WITH_DIFFERENCES 9U /* from it on, a history has its note about them */

/* What the run itself concluded, to compare. */
static GArray *recorded_verdicts(const struct record *record)
{
    GArray *verdicts = g_array_new(FALSE, FALSE, sizeof(enum verdict));
    for (guint i = 0; i < record->verdicts->len; i++) {
        g_array_append_val(verdicts, g_array_index(record->verdicts, struct verdict_row, i).verdict);
    }
    return verdicts;
}

/* The same checks have to say the same of the same rows; a file written by another version may differ. */
static void compare(const struct record *record, const GArray *before, struct check_outcome *outcome)
{
    for (guint i = 0; i < record->verdicts->len && before->len == record->verdicts->len; i++) {
        const struct verdict_row *row = &g_array_index(record->verdicts, struct verdict_row, i);
        enum verdict was = g_array_index(before, enum verdict, i);
        if (was != row->verdict) {
            struct bytes name = record_octets(record, row->guarantee);
            outcome_fail(outcome, "%.*s was recorded as %s", name.length, (const char *)name.data,
                         record_verdict_name((int32_t)was));
        }
    }
}

struct check_options {
    char *format_text;
    const char *report;
    enum format format;
    enum ci_service ci;
    gboolean strict, is_verbose;
};

static void note_differences(struct record *record)
{
    difference_set met = record->run.simulation < SIMULATION_WITH_DIFFERENCES ? differences_met(record) : 0;
    if (met != 0) {
        g_autofree char *names = release_differences_text(met);
        record_warn(record, WARNING_NOTE, "the real release may differ in %s", names);
    }
}

static int check_record(struct record *record, const char *path, const struct check_options *options)
{
    GArray *before = recorded_verdicts(record);
    struct scenario *scenario = recorded_expectations(record);
    struct check_outcome outcome = {0};
    check_all(record);
    note_differences(record);
    judged_record(scenario, (struct judging){.outcome = &outcome}, record);
    g_autoptr(GPtrArray) policies = policies_of_run(record);
    policies_judge(policies, &outcome);
    if (options->strict) {
        judge_warnings(record, &outcome);
    }
    compare(record, before, &outcome);
    char *repeat = recorded_command(record);
    const struct report_of_saved saved = {.simulation = saved_in_history(record)};
    saved_tell(path, saved.simulation);
    GError *error = NULL;
    if (!story_write(options->report, &(struct story_order){record, repeat, .outcome = &outcome}, &error)) {
        command_lose_output(&outcome, error);
    }
    ci_print_report(
        options->ci,
        &(struct report_of_run){record, scenario->title, &outcome, repeat, options->is_verbose, .saved = &saved},
        options->format, path);
    g_free(repeat);
    g_array_free(before, TRUE);
    scenario_free(scenario);
    return command_finish(&outcome);
}

static int check_file(const char *path, struct check_options *options)
{
    GError *error = NULL;
    if (!ci_take_format(&options->format_text, &options->ci, &error) ||
        !run_parse_format(options->format_text, &options->format, &error) ||
        !output_check(options->report, story_kind(options->report), &error)) {
        return command_fail(error);
    }
    struct record *record = recorded_load(path, &error);
    if (record == NULL) {
        return command_fail(error);
    }
    int status = check_record(record, path, options);
    record_free(record);
    return status;
}

int command_check(int argc, char **argv)
{
    struct check_options options = {0};
    struct foreign_options foreign = {0};
    const GOptionEntry own[] = {
        option_entry(OPTION_STRICT, &options.strict, NULL),
        option_entry(OPTION_VERBOSE, &options.is_verbose, NULL),
        option_entry(OPTION_FORMAT, &options.format_text, ci_formats),
        option_entry(OPTION_REPORT, &foreign.report, NULL),
        option_entry(OPTION_OUTPUT, &foreign.svg, "a figure of what is wrong, as SVG"),
    };
    g_autoptr(GArray) entries = foreign_entries(&foreign, ENTRIES_NEW(own));
    int status;
    if (command_parse(&argc, &argv, "FILE",
                      "Checks a history that 'zksim run --history' or 'zksim sweep --output' has written, or one that "
                      "another tool has recorded.\n- means standard input.",
                      ENTRIES(entries), &status)) {
        options.report = foreign.report;
        if (argc != 2) {
            status = command_usage("check", "expected one FILE");
        } else if (foreign_options_apply("check", argv[1], &foreign, &status)) {
            status = is_foreign(argv[1], &foreign) ? check_foreign(argv[1], &options.format_text, &foreign)
                                                   : check_file(argv[1], &options);
        }
    }
    command_free_values(ENTRIES(entries));
    return status;
}
