#include <stdlib.h>
#include <string.h>

#include "checker/drivers/campaign/run_regression.h"
#include "checker/drivers/expect/judged_run.h"
#include "checker/drivers/expect/regression.h"
#include "checker/drivers/runs/saved.h"
#include "checker/policy.h"
#include "plots/page/page.h"
#include "plots/page/story_file.h"
#include "plots/story/diagnosis_text.h"
#include "sim/base/host/terminal.h"
#include "sim/cmd/cli/command.h"
#include "sim/cmd/render/results.h"
#include "sim/cmd/sweep/ci.h"
#include "sim/plugin/exec/exec.h"
#include "sim/plugin/exec/exec_child.h"
#include "sim/plugin/exec/jdwp.h"
#include "sim/run/apache_servers.h"
#include "sim/run/drawn_settings.h"
#include "sim/store/output/output_file.h"
#include "sim/store/store.h"

static void tell_progress(int64_t now_ns, int64_t end_ns)
{
    terminal_progress((double)now_ns / (double)end_ns, "%.0f of %.0f s simulated", (double)now_ns / 1e9,
                      (double)end_ns / 1e9);
}

struct run_output {
    char *history, *report; /* NULL: not wanted */
    char *dump_disks;       /* a folder; NULL: none */
    gboolean is_verbose, wants_mended;
    char *tries_text; /* NULL: not given */
    uint64_t tries;
    char *effort_text; /* the same */
    enum effort effort;
    enum ci_service ci;
    char *port_texts[JDWP_TARGET_COUNT]; /* NULL: no debugger */
    uint16_t ports[JDWP_TARGET_COUNT];
};

/* Adds what the options demand.  With --regression, the violation must be gone.  Returns false with an error. */
static bool judge_run(const struct regression_order *order, bool wants_mended, struct report_of_saved *saved,
                      struct check_outcome *outcome, GError **error)
{
    bool ok = true;
    saved->is_regression = wants_mended;
    const struct regression regression = {.scenario = order->scenario};
    bool is_gone = regression_has_subject(&regression) && regression_is_gone(&regression, order->record);
    if (!wants_mended) {
        saved->note = is_gone ? regression_note_of_seed(&regression, order->record->run.seed) : NULL;
    } else if (is_gone) {
        ok = regression_try_seeds(order, saved, outcome, error);
    } else {
        saved->seeds_tried = 1;
        regression_fail(&regression, order->record, outcome);
    }
    g_autoptr(GPtrArray) policies = policies_of_run(order->record);
    policies_judge(policies, outcome);
    if (order->options->strict) {
        judge_warnings(order->record, outcome);
    }
    return ok;
}

/* Whether the run leaves its disks in the place of those that it began with. */
static bool overwrites_its_disks(const char *load_disks, const char *dump_disks)
{
    char *from = load_disks == NULL ? NULL : realpath(load_disks, NULL);
    char *to = dump_disks == NULL ? NULL : realpath(dump_disks, NULL);
    bool overwrites = from != NULL && to != NULL && g_str_has_prefix(from, to) &&
                      (from[strlen(to)] == '\0' || g_str_has_prefix(from + strlen(to), "/server-"));
    free(to);
    free(from);
    return overwrites;
}

/* The text of the verdict comes first, because reruns take time.  `repeat` is NULL if the run cannot be repeated. */
static struct diagnosis *diagnose(const struct regression_order *run, const struct run_output *output,
                                  const char *repeat, struct report_of_run *report)
{
    bool is_text = run->options->format == FORMAT_TEXT;
    const struct diagnosis_order order = {run->scenario,
                                          run->options,
                                          diagnosis_harm(run->record),
                                          repeat == NULL ? EFFORT_NONE : output->effort,
                                          repeat,
                                          .is_expected = output->report == NULL && output->effort_text == NULL &&
                                                         outcome_status(report->outcome) == STATUS_AS_EXPECTED,
                                          .is_only_run = true,
                                          .compares_releases = repeat != NULL,
                                          .wants_picture = repeat != NULL && (output->report != NULL || is_text)};
    if (is_text && diagnosis_will_rerun(&order)) {
        g_autoptr(GString) lines = g_string_new(NULL);
        report->announced = order.harm;
        /* Why sites disagree is told from their steps, which only the rerun records. */
        report->tells_harm_first = !diagnosis_may_shrink(&order) && run->record->run.digest != 0 &&
                                   violation_of(run->record, guarantee_info(GUARANTEE_AC_AGREEMENT)->name) == NULL;
        report_first_lines(lines, report);
        ci_disarm(output->ci, lines);
        command_print_as(FORMAT_TEXT, lines->str);
        fflush(stdout);
    }
    return diagnosis_run(&order);
}

static int run_and_report(const struct scenario *scenario, const struct simulation_options *simulation,
                          const struct run_options *options, const struct run_output *output)
{
    GError *error = NULL;
    g_autoptr(owned_record) record = record_new();
    struct check_outcome outcome = {0};
    const struct judging judging = {.has_own_demands = output->wants_mended, .outcome = &outcome};
    jdwp_ask(output->ports);
    bool ok = judged_run(scenario, simulation, judging, record, &error);
    jdwp_ask((const uint16_t[JDWP_TARGET_COUNT]){0});
    exec_child_stop_debugged();
    terminal_progress_end();
    struct report_of_saved saved = {.simulation = simulation_of_scenario(scenario)};
    const char *repeat = simulation->command;
    const struct regression_order order = {scenario, record, options, output->tries};
    ok = ok && judge_run(&order, output->wants_mended != FALSE, &saved, &outcome, &error);
    if (ok) {
        const char *failing = saved.failing_command != NULL ? saved.failing_command : repeat;
        g_autofree char *drawn = drawn_settings_text(scenario, &options->settings, record->run.seed);
        struct report_of_run report = {record, scenario->title, &outcome, failing, output->is_verbose,
                                       &saved, .drawn = drawn};
        struct diagnosis *diagnosis = diagnose(&order, output, repeat, &report);
        bool is_written =
            story_write(output->report, &(struct story_order){record, repeat, diagnosis, &outcome}, &error);
        if (!is_written) {
            command_lose_output(&outcome, error);
        }
        outcome_add_lost(&outcome);
        report.diagnosis = diagnosis;
        report.written = is_written ? output->report : NULL;
        ci_print_report(output->ci, &report, options->format, scenario->name);
        diagnosis_free(diagnosis);
    }
    int status = command_finish(&outcome);
    g_free(saved.note);
    g_free(saved.failing_command);
    return ok ? status : command_fail(error);
}

static int run_scenario(const struct scenario *scenario, const struct run_options *options, uint64_t seed,
                        const struct run_output *output)
{
    GError *error = NULL;
    struct simulation_options simulation = run_simulation_options(options, seed, options->level);
    simulation.dump_disks = output->dump_disks;
    simulation.progress = tell_progress;
    if (options->load_disks != NULL) {
        output_keep_private();
    }
    if (output->history != NULL && (simulation.store = store_create(output->history, &error)) == NULL) {
        return command_fail(error);
    }
    bool is_repeatable = !overwrites_its_disks(options->load_disks, output->dump_disks);
    g_autofree char *repeat = is_repeatable ? repeat_of_run(scenario->name, seed, options) : NULL;
    simulation.command = repeat;
    repeat_now_running(scenario->name, seed, options);
    int status = run_and_report(scenario, &simulation, options, output);
    repeat_now_running(NULL, 0, NULL);
    return status;
}

static bool take_ports(const struct scenario *scenario, const struct run_options *options, struct run_output *output,
                       GError **error)
{
    static const char *const names[] = {"--debug-servers", "--debug-programs"};
    const char *const lacks[] = {apache_servers_asked(scenario, &options->settings) ? NULL : "--apache",
                                 exec_has_java(scenario->plugins.program) ? NULL : "a program in Java"};
    for (size_t i = 0; i < JDWP_TARGET_COUNT; i++) {
        uint64_t port = 0;
        if (output->port_texts[i] == NULL) {
            continue;
        }
        if (!choice_number(output->port_texts[i], names[i], 1, UINT16_MAX, &port, error)) {
            return false;
        }
        if (lacks[i] != NULL || port == output->ports[JDWP_SERVERS]) {
            g_set_error(error, USAGE_ERROR, 0, "%s needs %s", names[i], lacks[i] != NULL ? lacks[i] : "its own port");
            return false;
        }
        output->ports[i] = (uint16_t)port;
        if (!jdwp_check_port(output->ports[i], error)) {
            return false;
        }
        exec_release(); /* the JVM that has read the programs' table */
    }
    return true;
}

static int run_file(const char *path, const char *seed_text, struct run_output *output, struct run_options *options)
{
    GError *error = NULL;
    uint64_t seed;
    if (!ci_take_format(&options->format_text, &output->ci, &error) || !run_options_check(options, &error) ||
        !effort_parse(output->effort_text, output->report != NULL, &output->effort, &error) ||
        !output_check(output->report, story_kind(output->report), &error)) {
        return command_fail(error);
    }
    if (output->tries_text != NULL && !output->wants_mended) {
        return command_usage("run", "--tries needs --regression; 'zksim sweep' runs many seeds");
    }
    if (output->tries_text != NULL &&
        !choice_number(output->tries_text, "--tries", 1, 100000000, &output->tries, &error)) {
        return command_fail(error);
    }
    if (page_is_meant(output->report) && options->level_text == NULL) {
        options->level = RECORD_MESSAGES; /* its diagram shows them */
    }
    struct scenario *scenario = run_load_with_seed(path, seed_text, &seed, options, &error);
    if (scenario == NULL) {
        return command_fail(error);
    }
    if (!take_ports(scenario, options, output, &error)) {
        scenario_free(scenario);
        return command_fail(error);
    }
    if (output->wants_mended && !regression_has_subject(&(struct regression){.scenario = scenario})) {
        scenario_free(scenario);
        return command_usage("run", "--regression needs a scenario that expects a guarantee to be violated");
    }
    if (output->report != NULL && options->level_text == NULL && scenario->settings.value[SETTING_DATAGRAMS] == 1) {
        options->level = RECORD_MESSAGES; /* the story lists those that were lost */
    }
    if (options->level_text == NULL && exec_has_programs(scenario->plugins.program)) {
        options->level = RECORD_MESSAGES; /* source lines and stacks are printed lines */
    }
    saved_tell(scenario->name, simulation_of_scenario(scenario));
    int status = run_scenario(scenario, options, seed, output);
    scenario_free(scenario);
    return status;
}

int command_run(int argc, char **argv)
{
    struct run_options options = {0};
    char *seed = NULL;
    struct run_output output = {.tries = REGRESSION_TRIES};
    const GOptionEntry own[] = {
        option_entry(OPTION_SEED, &seed, "default 1"),
        option_entry(OPTION_HISTORY, &output.history, NULL),
        option_entry(OPTION_REPORT, &output.report, NULL),
        option_entry(OPTION_DIAGNOSIS, &output.effort_text, NULL),
        option_entry(OPTION_STRICT, &options.strict, NULL),
        {"regression", 0, 0, G_OPTION_ARG_NONE, &output.wants_mended, regression_help, NULL},
        {"tries", 0, 0, G_OPTION_ARG_STRING, &output.tries_text,
         "Number of seeds that --regression tries (default " G_STRINGIFY(REGRESSION_TRIES) ")", "N"},
        {"debug-servers", 0, 0, G_OPTION_ARG_STRING, &output.port_texts[JDWP_SERVERS],
         "Let Apache's servers wait for a Java debugger on 127.0.0.1", "PORT"},
        {"debug-programs", 0, 0, G_OPTION_ARG_STRING, &output.port_texts[JDWP_PROGRAMS],
         "Let Java programs wait for a debugger on 127.0.0.1", "PORT"},
        option_entry(OPTION_VERBOSE, &output.is_verbose, NULL),
    };
    g_autoptr(GArray) entries = command_disk_entries(&options.load_disks, &output.dump_disks, ENTRIES_NEW(own));
    command_run_entries(&options, ci_formats, entries);
    int status;
    if (command_parse(&argc, &argv, "SCENARIO",
                      "Runs one simulation, checks it, and prints the verdicts and the digest.", ENTRIES(entries),
                      &status)) {
        status = argc == 2 ? run_file(argv[1], seed, &output, &options) : command_usage("run", "expected one SCENARIO");
    }
    command_free_values(ENTRIES(entries));
    return status;
}
