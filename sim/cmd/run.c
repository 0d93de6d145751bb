#include "checker/passes/check_all.h"
#include "sim/cmd/cli/command.h"
#include "sim/cmd/cli/terminal.h"
#include "sim/cmd/expect/expect.h"
#include "sim/cmd/expect/regression.h"
#include "sim/cmd/render/page/page.h"
#include "sim/cmd/render/page/story_file.h"
#include "sim/cmd/render/results.h"
#include "sim/cmd/sweep/ci.h"
#include "sim/store/store.h"
#include "sim/words/output_file.h"

static void tell_progress(int64_t now_ns, int64_t end_ns)
{
    terminal_progress("%.0f of %.0f s simulated", (double)now_ns / 1e9, (double)end_ns / 1e9);
}

/* Runs, checks, finishes the file. */
static bool run_and_check(const struct scenario *scenario, const struct simulation_options *options,
                          struct record *record, GError **error)
{
    if (!simulation_run(scenario, options, record, error)) {
        terminal_progress_end();
        store_abandon(options->store);
        return false;
    }
    check_all(record);
    terminal_progress_end();
    judge_warn_of_idle(scenario, record);
    return options->store == NULL || store_finish(options->store, record, error);
}

struct run_output {
    char *history, *report;        /* NULL: not wanted */
    char *load_disks, *dump_disks; /* folders; NULL: none */
    gboolean is_verbose, wants_mended;
    enum ci_service ci;
};

/* What it is to be, by its scenario or, with --regression, as if that were mended; `note` says if it is. */
static bool is_as_expected(const struct scenario *scenario, const struct record *record,
                           const struct run_options *options, bool wants_mended, GString *unmet, char **note)
{
    const struct regression regression = {.scenario = scenario};
    GString *still = g_string_new(NULL);
    bool is_gone = regression_has_subject(&regression) && regression_is_gone(&regression, record, still);
    *note = is_gone ? regression_note(&regression, record->run.seed) : NULL;
    if (wants_mended) {
        g_string_append(unmet, still->str);
    } else {
        judge(scenario, record, unmet);
    }
    g_string_free(still, TRUE);
    return options->strict ? judge_warnings(record, unmet) : unmet->len == 0;
}

static int run_scenario(const struct scenario *scenario, const struct run_options *options, uint64_t seed,
                        const struct run_output *output)
{
    GError *error = NULL;
    struct simulation_options simulation = {
        .seed = seed,
        .level = options->level,
        .flaws = options->flaws,
        .settings = &options->settings,
        .version = program_version,
        .load_disks = output->load_disks,
        .dump_disks = output->dump_disks,
        .progress = tell_progress,
    };
    if (output->history != NULL && (simulation.store = store_create(output->history, &error)) == NULL) {
        return command_fail(error);
    }
    struct record *record = record_new();
    command_now_running(scenario->name, seed, options);
    int status;
    if (run_and_check(scenario, &simulation, record, &error)) {
        GString *unmet = g_string_new(NULL);
        char *note;
        char *repeat = command_line_of_run(scenario->name, seed, options);
        status = is_as_expected(scenario, record, options, output->wants_mended, unmet, &note) ? STATUS_AS_EXPECTED
                                                                                               : STATUS_BROKEN;
        ci_print_report(output->ci,
                        &(struct report_of_run){record, scenario->title, unmet->str, repeat, output->is_verbose, note},
                        options->format, scenario->name);
        if (!story_write(output->report, record, repeat, &error)) {
            status = command_fail(error);
        }
        g_free(note);
        g_free(repeat);
        g_string_free(unmet, TRUE);
    } else {
        status = command_fail(error);
    }
    command_now_running(NULL, 0, NULL);
    record_free(record);
    return status;
}

static int run_file(const char *path, const char *seed_text, struct run_output *output, struct run_options *options)
{
    GError *error = NULL;
    uint64_t seed;
    if (!ci_take_format(&options->format_text, &output->ci, &error) || !command_check_run_options(options, &error) ||
        !output_check(output->report, story_kind(output->report), &error)) {
        return command_fail(error);
    }
    if (page_is_meant(output->report) && options->level_text == NULL) {
        options->level = RECORD_MESSAGES; /* its diagram shows them */
    }
    struct scenario *scenario = command_load_with_seed(path, seed_text, &seed, options, &error);
    if (scenario == NULL) {
        return command_fail(error);
    }
    if (output->wants_mended && !regression_has_subject(&(struct regression){.scenario = scenario})) {
        scenario_free(scenario);
        return command_usage("run", "--regression needs a scenario that expects a guarantee to be violated");
    }
    int status = run_scenario(scenario, options, seed, output);
    scenario_free(scenario);
    return status;
}

int command_run(int argc, char **argv)
{
    struct run_options options = {0};
    char *seed = NULL;
    struct run_output output = {0};
    GOptionEntry entries[14] = {
        {"seed", 0, 0, G_OPTION_ARG_STRING, &seed, "Seed that decides everything the scenario leaves open (default 1)",
         "N"},
        {"history", 0, 0, G_OPTION_ARG_FILENAME, &output.history, "Record the run in this SQLite file", "FILE"},
        {"report", 0, 0, G_OPTION_ARG_FILENAME, &output.report,
         "Write a report of what broke to FILE: the guarantee, the operations, and the faults and leaders around them",
         "FILE"},
        {"strict", 0, 0, G_OPTION_ARG_NONE, &options.strict, command_strict_help, NULL},
        {"regression", 0, 0, G_OPTION_ARG_NONE, &output.wants_mended, regression_help, NULL},
        {"verbose", 'v', 0, G_OPTION_ARG_NONE, &output.is_verbose, command_verbose_help, NULL},
    };
    command_disk_entries(&output.load_disks, &output.dump_disks, entries + 6);
    command_run_entries(&options, entries + 8);
    entries[12].description = ci_format_help;
    int status;
    if (command_parse(&argc, &argv, "SCENARIO",
                      "Runs one simulation, checks it, and prints the verdicts and the digest.", entries, &status)) {
        status = argc == 2 ? run_file(argv[1], seed, &output, &options) : command_usage("run", "expected one SCENARIO");
    }
    command_free_run_options(&options);
    g_free(seed);
    g_free(output.history);
    g_free(output.report);
    g_free(output.load_disks);
    g_free(output.dump_disks);
    return status;
}
