#include "checker/campaign/sweep/sweep_worker.h"

#include <signal.h>
#include <string.h>
#include <sys/wait.h>

#include "checker/campaign/sweep/sweep_rules.h"
#include "checker/expect/expect.h"
#include "checker/expect/regression.h"
#include "checker/expect/repeatable.h"
#include "checker/runs/own_protocol.h"
#include "checker/shrink/signature.h"
#include "checker/timeline/behaviour.h"
#include "checker/timeline/measures.h"
#include "protocol/base/ensure.h"
#include "sim/cmd/render/results.h"
#include "sim/run/drawn_settings.h"
#include "sim/run/plugin_reader.h"
#include "sim/run/saved_simulation.h"

struct sweep_worker {
    const struct sweep_job *job;
    struct record *record; /* its memory serves all runs */
};

struct sweep_worker *sweep_worker_new(const struct sweep_job *job)
{
    struct sweep_worker *worker = g_new0(struct sweep_worker, 1);
    worker->job = job;
    worker->record = record_new();
    if (job->wants_measures) {
        plugin_reader_skip_variables();
    }
    return worker;
}

struct sweep_answer *sweep_answer_new(void)
{
    struct sweep_answer *answer = g_new0(struct sweep_answer, 1);
    for (size_t i = 0; i < SWEEP_TEXT_COUNT; i++) {
        answer->texts[i] = g_string_new(NULL);
    }
    return answer;
}

void sweep_answer_free(gpointer at)
{
    struct sweep_answer *answer = at;
    for (size_t i = 0; i < SWEEP_TEXT_COUNT; i++) {
        g_string_free(answer->texts[i], TRUE);
    }
    g_free(answer);
}

/* ---- what is told about a run ------------------------------------------------------------------------------------------ */

static void log_failure(const char *scenario, uint64_t seed, const char *why, const char *repeat, GString *log)
{
    char *name = printable_line(scenario);
    char *reason = printable_line(why);
    g_string_append_printf(log, "FAILED %s seed %" G_GUINT64_FORMAT ": %s\n       %s\n", name, seed, reason, repeat);
    g_free(reason);
    g_free(name);
}

static void add_json(const struct sweep_job *job, const struct scenario *scenario, const struct report_of_run *report,
                     GString *out)
{
    json_object(out, NULL);
    report_json_members(out, report);
    if (job->wants_measures) {
        measures_json(out, report->record, scenario->plugins.program,
                      outcome_status(report->outcome) != STATUS_AS_EXPECTED);
        behaviour_json(out, report->record);
    }
    json_line_end(out);
}

static void describe_run(struct sweep_worker *worker, const struct sweep_task *task, const struct scenario *scenario,
                         const struct check_outcome *outcome, struct sweep_answer *answer)
{
    g_autofree char *unmet = outcome_why(outcome);
    const char *path = worker->job->scenarios[task->scenario];
    char *repeat = repeat_of_run(path, task->seed, worker->job->options);
    const struct report_of_saved saved = {.simulation = simulation_of_scenario(scenario)};
    char *drawn = drawn_settings_text(scenario, &worker->job->options->settings, task->seed);
    const struct report_of_run report = {worker->record, scenario->title, outcome, repeat, false, &saved, drawn, NULL};
    if (*unmet != '\0') {
        log_failure(path, task->seed, unmet, repeat, answer->texts[SWEEP_TEXT_LOG]);
        report_drawn(answer->texts[SWEEP_TEXT_LOG], &report, "       ");
    }
    if (worker->job->options->format == FORMAT_JSON) {
        add_json(worker->job, scenario, &report, answer->texts[SWEEP_TEXT_JSON]);
    }
    if (worker->job->wants_junit) {
        report_junit(answer->texts[SWEEP_TEXT_JUNIT], &report);
    }
    g_free(drawn);
    g_free(repeat);
}

/* With the members of every run, so that whoever reads the lines needs no case of its own. */
static void add_json_of_no_run(const char *scenario, uint64_t seed, const char *why, GString *out)
{
    static const struct tally nothing;
    json_object(out, NULL);
    json_string(out, "scenario", scenario);
    json_uint(out, "seed", seed);
    json_string(out, "version", program_version);
    json_uint(out, "simulation", SIMULATION_VERSION);
    json_string(out, "flaws", "");
    json_hex(out, "digest", 0);
    json_int(out, "simulated_ns", 0);
    json_uint(out, "events", 0);
    json_bool(out, "finished", false);
    json_bool(out, "as_expected", false);
    json_string(out, "error", why);
    json_array(out, "verdicts");
    json_array_end(out);
    json_array(out, "warnings");
    json_array_end(out);
    report_json_counts(out, &nothing);
    json_line_end(out);
}

/* There is no history to tell of. */
static void describe_no_run(const struct sweep_job *job, const struct sweep_task *task, const char *why,
                            struct sweep_answer *answer)
{
    const char *scenario = job->scenarios[task->scenario];
    char *repeat = repeat_of_run(scenario, task->seed, job->options);
    log_failure(scenario, task->seed, why, repeat, answer->texts[SWEEP_TEXT_LOG]);
    if (job->options->format == FORMAT_JSON) {
        add_json_of_no_run(scenario, task->seed, why, answer->texts[SWEEP_TEXT_JSON]);
    }
    if (job->wants_junit) {
        char *name = g_strdup_printf("seed %" G_GUINT64_FORMAT, task->seed);
        report_junit_error(answer->texts[SWEEP_TEXT_JUNIT], scenario, name, why, repeat);
        g_free(name);
    }
    g_free(repeat);
}

/* ---- a run ------------------------------------------------------------------------------------------------------------- */

static void fill_result(const struct record *record, struct sweep_result *result)
{
    result->digest = record->run.digest;
    result->events = record->run.events;
    result->simulated_ns = record->run.simulated_ns;
    tally_count(record, &result->tally);
    for (guint i = 0; i < record->verdicts->len && i < GUARANTEE_COUNT; i++) {
        const struct verdict_row *row = &g_array_index(record->verdicts, struct verdict_row, i);
        result->verdicts[i] = (uint8_t)row->verdict;
        result->checked[i] = row->checked > 0;
    }
}

/* How it failed; without a violation, what was not as expected. */
static void sign(const struct record *record, const char *unmet, struct sweep_result *result)
{
    const struct verdict_row *row = main_violation(record, NULL);
    char *signature = row == NULL ? g_strdup(unmet) : signature_of(record, row);
    g_strlcpy(result->signature, signature, sizeof result->signature);
    g_free(signature);
}

static bool is_as_expected(const struct sweep_job *job, const struct scenario *scenario, const struct record *record,
                           struct check_outcome *outcome)
{
    if (job->wants_mended) {
        const struct regression regression = {.scenario = scenario};
        g_autoptr(GString) unmet = g_string_new(NULL);
        if (regression_is_gone(&regression, record, unmet)) {
            regression_lacks_flaws(&regression, record, "this seed misses it", unmet);
        }
        judge_unmet(unmet, outcome);
        judge_gaps(record, outcome);
    } else {
        judge(scenario, record, outcome);
    }
    return outcome_status(outcome) == STATUS_AS_EXPECTED && (!job->options->strict || judge_warnings(record, outcome));
}

static bool run_task(struct sweep_worker *worker, const struct sweep_task *task, const struct scenario *scenario,
                     struct sweep_answer *answer, GError **error)
{
    const struct run_options *options = worker->job->options;
    const struct simulation_options simulation = {
        .seed = task->seed,
        .level = worker->job->wants_measures ? RECORD_MESSAGES : options->level,
        .flaws = options->flaws,
        .settings = &options->settings,
        .version = program_version,
    };
    if (!repeatable_run(scenario, &simulation, worker->record, error)) {
        return false;
    }
    judge_warn_of_idle(scenario, worker->record);
    fill_result(worker->record, &answer->result);
    answer->result.is_of_own_protocol = own_protocol_ran_alone(worker->record);
    sweep_rules_pack(worker->record, answer->texts[SWEEP_TEXT_RULES]);
    if (worker->job->wants_coverage) {
        coverage_look(worker->record, &answer->result.coverage);
        coverage_look_own(worker->record, answer->texts[SWEEP_TEXT_COVERAGE]);
    }
    struct check_outcome outcome = {0};
    if (!is_as_expected(worker->job, scenario, worker->record, &outcome)) {
        g_autofree char *unmet = outcome_why(&outcome);
        answer->result.outcome = SWEEP_FAILED;
        sign(worker->record, unmet, &answer->result);
    }
    describe_run(worker, task, scenario, &outcome, answer);
    outcome_clear(&outcome);
    return true;
}

void sweep_worker_run(struct sweep_worker *worker, const struct sweep_task *task, struct sweep_answer *answer)
{
    GError *error = NULL;
    const char *path = worker->job->scenarios[task->scenario];
    answer->result.task = task->number;
    repeat_now_running(path, task->seed, worker->job->options);
    struct scenario *scenario = run_load_scenario(path, task->seed, worker->job->options, &error);
    if (scenario == NULL || !run_task(worker, task, scenario, answer, &error)) {
        answer->result.outcome = error->domain == REPEATABLE_ERROR          ? SWEEP_UNREPEATABLE
                                 : status_of_error(error) == STATUS_MACHINE ? SWEEP_MACHINE
                                                                            : SWEEP_REFUSED;
        g_strlcpy(answer->result.signature, error->message, sizeof answer->result.signature);
        describe_no_run(worker->job, task, error->message, answer);
        g_error_free(error);
    }
    scenario_free(scenario);
    repeat_now_running(NULL, 0, NULL);
}

struct sweep_answer *sweep_answer_of_death(const struct sweep_job *job, const struct sweep_task *task, int status)
{
    struct sweep_answer *answer = sweep_answer_new();
    struct sweep_result *result = &answer->result;
    result->task = task->number;
    result->outcome = SWEEP_DIED;
    if (WIFEXITED(status) && WEXITSTATUS(status) == STATUS_WORKER_MACHINE) {
        result->outcome = SWEEP_MACHINE;
        g_strlcpy(result->signature, ENSURE_MEMORY, sizeof result->signature);
    } else if (WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL) {
        result->outcome = SWEEP_MACHINE;
        g_strlcpy(result->signature, "its process was killed (signal 9); the system may have run out of memory",
                  sizeof result->signature);
    } else if (WIFSIGNALED(status)) {
        g_snprintf(result->signature, sizeof result->signature, "zksim died: signal %d (%s)", WTERMSIG(status),
                   strsignal(WTERMSIG(status)));
    } else {
        g_strlcpy(result->signature, "zksim died because of an internal error", sizeof result->signature);
    }
    describe_no_run(job, task, result->signature, answer);
    return answer;
}
