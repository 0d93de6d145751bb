#include "sim/cmd/sweep/sweep_report.h"

#include "checker/drivers/runs/scenario_files.h"
#include "checker/measures/measures.h"
#include "checker/timeline/behaviour.h"
#include "sim/base/text/plural.h"
#include "sim/cmd/render/results.h"
#include "sim/run/apache_servers.h"
#include "sim/run/drawn_settings.h"

void sweep_failure_line(const struct sweep_answer *answer, GString *log)
{
    g_autofree char *why = outcome_why(&answer->outcome);
    char *name = printable_line(scenario_shown(answer->path));
    char *reason = printable_line(why);
    g_string_append_printf(log, "FAILED %s seed %" G_GUINT64_FORMAT ": %s\n", name, answer->seed, reason);
    g_free(reason);
    g_free(name);
}

static void add_json(const struct sweep_job *job, const struct report_of_run *report, GString *out)
{
    json_object(out, NULL);
    report_json_members(out, report);
    if (job->wants_measures) {
        measures_json(out, report->record, outcome_status(report->outcome) != STATUS_AS_EXPECTED);
        behaviour_json(out, report->record);
    }
    json_line_end(out);
}

/* With the members of every run, so that whoever reads the lines needs no case of its own. */
static void add_json_of_no_run(const struct sweep_answer *answer, GString *out)
{
    static const struct tally nothing;
    json_object(out, NULL);
    json_string(out, "scenario", answer->path);
    json_uint(out, "seed", answer->seed);
    json_string(out, "version", program_version);
    json_uint(out, "simulation", SIMULATION_VERSION);
    json_string(out, "flaws", "");
    json_hex(out, "digest", 0);
    json_int(out, "simulated_ns", 0);
    json_uint(out, "events", 0);
    json_bool(out, "finished", false);
    json_bool(out, "as_expected", false);
    json_string(out, "error", answer->outcome.failure);
    if (answer->assertion != NULL) {
        json_string(out, "assertion", answer->assertion);
    }
    json_array(out, "verdicts");
    json_array_end(out);
    json_array(out, "policies");
    json_array_end(out);
    json_array(out, "warnings");
    json_array_end(out);
    outcome_json(out, &answer->outcome);
    tally_json(out, &nothing);
    json_line_end(out);
}

/* What has no result is an error in JUnit, whatever status it costs the sweep. */
static void add_junit_error(GString *out, const char *class_name, const char *name, const char *why,
                            const char *details)
{
    struct check_outcome lost = {0};
    outcome_gap(&lost, GAP_LEFT_OUT, STATUS_MACHINE, "%s", why);
    junit_case(out, class_name, name, &lost, details, NULL);
    outcome_clear(&lost);
}

void sweep_describe(const struct sweep_job *job, const struct scenario *scenario, const struct record *record,
                    struct sweep_answer *answer)
{
    g_autofree char *note = record == NULL ? NULL : record_note_on(record, TOPIC_OLD_JAR);
    if (note != NULL) {
        g_string_printf(answer->texts[SWEEP_TEXT_NOTE], "%s\n", note);
    }
    g_autofree char *unmet = outcome_why(&answer->outcome);
    if (record != NULL && *unmet == '\0' && job->options->format != FORMAT_JSON && !job->wants_junit) {
        return; /* nothing more is printed of this run */
    }
    g_autofree char *repeat = repeat_of_run(answer->path, answer->seed, job->options);
    if (*unmet != '\0') {
        sweep_failure_line(answer, answer->texts[SWEEP_TEXT_LOG]);
        g_string_append_printf(answer->texts[SWEEP_TEXT_LOG], "       %s\n", repeat);
    }
    if (record == NULL) {
        g_autofree char *name = g_strdup_printf("seed %" G_GUINT64_FORMAT, answer->seed);
        add_junit_error(answer->texts[SWEEP_TEXT_JUNIT], answer->path, name, unmet, repeat);
        if (job->options->format == FORMAT_JSON) {
            add_json_of_no_run(answer, answer->texts[SWEEP_TEXT_JSON]);
        }
        return;
    }
    const struct report_of_saved saved = {.simulation = simulation_of_scenario(scenario)};
    g_autofree char *drawn = drawn_settings_text(scenario, &job->options->settings, answer->seed);
    const struct report_of_run report = {record, scenario->title, &answer->outcome, repeat,
                                         false,  &saved,          .drawn = drawn};
    if (*unmet != '\0') {
        report_drawn(answer->texts[SWEEP_TEXT_LOG], &report, "       ");
    }
    if (job->options->format == FORMAT_JSON) {
        add_json(job, &report, answer->texts[SWEEP_TEXT_JSON]);
    }
    if (job->wants_junit) {
        report_junit(answer->texts[SWEEP_TEXT_JUNIT], &report);
    }
}

static void add_sometimes(const struct sweep_summary *summary, bool fails, struct junit_counts *counts, GString *out)
{
    g_autoptr(GPtrArray) lines = sweep_summary_unseen(summary, fails);
    for (guint i = 0; i < lines->len; i++) {
        const char *line = lines->pdata[i];
        struct check_outcome unseen = {0};
        outcome_gap(&unseen, GAP_NOTHING_TO_CHECK, fails ? STATUS_BROKEN : STATUS_AS_EXPECTED, "%s", line);
        junit_count(counts, &unseen);
        junit_case(out, "zksim sweep", line, &unseen, NULL, NULL);
        outcome_clear(&unseen);
    }
}

static void add_policies(const struct sweep_summary *summary, struct junit_counts *counts, GString *out)
{
    struct check_outcome outcome = {.asked = 1, .checked = 1};
    policies_judge(summary->policies, &outcome);
    if (outcome.failed > 0) {
        g_autoptr(GString) text = g_string_new(NULL);
        policies_text(text, summary->policies, scenario_shown);
        junit_count(counts, &outcome);
        junit_case(out, "zksim sweep", "policies", &outcome, text->str, NULL);
    }
    outcome_clear(&outcome);
}

void sweep_junit(const struct sweep_summary *summary, const GString *cases, uint64_t skipped, GString *out)
{
    struct junit_counts counts = {summary->runs, summary->failures - summary->errors, summary->errors, skipped};
    g_autoptr(GString) own = g_string_new(NULL);
    add_policies(summary, &counts, own);
    add_sometimes(summary, true, &counts, own);
    add_sometimes(summary, false, &counts, own);
    if (sweep_summary_has_ending(summary)) {
        g_autofree char *why = outcome_gaps_text(&summary->ending);
        add_junit_error(own, "zksim sweep", COUNTED(summary->due, "run"), why, NULL);
        counts.tests++;
        counts.errors++;
    } else if (summary->runs == 0) {
        const struct check_outcome nothing = {0};
        junit_case(own, "zksim sweep", "0 runs", &nothing, NULL, NULL);
        junit_count(&counts, &nothing);
    }
    junit_begin(out, &counts);
    g_string_append(out, cases->str);
    g_string_append(out, own->str);
    junit_end(out);
}
