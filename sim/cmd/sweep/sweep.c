/* Many seeds: worker processes run them, this one hands out the work and prints the results in the order of the tasks. */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "checker/campaign/sweep/sweep_summary.h"
#include "checker/expect/regression.h"
#include "checker/runs/choice.h"
#include "checker/runs/saved.h"
#include "checker/runs/scenario_files.h"
#include "sim/cmd/cli/seeds.h"
#include "sim/cmd/sweep/ci.h"
#include "sim/cmd/sweep/sweep_team.h"
#include "sim/host/interrupt.h"
#include "sim/words/output_file.h"

struct sweep {
    struct sweep_job job;
    struct sweep_summary summary;
    struct sweep_part *part; /* what is to be done; belongs to the summary */
    uint64_t next, printed, done;
    GHashTable *waiting; /* task -> finished answer that has to wait for its turn */
    unsigned worker_count;
    GString *junit;
    bool stops; /* at the first result that was not expected: what comes after it is neither printed nor counted */
    bool machine_failed, is_unrepeatable;
    const char *folder;     /* for what is kept of failures; NULL: nothing */
    const char *junit_path; /* NULL: none */
    enum ci_service ci;
    FILE *log; /* where failures are told as they come */
    bool is_terminal;
    struct timespec start, last_progress;
};

/* ---- tasks: every scenario with every seed, dealt out to the shards in turn ------------------------------------------ */

static void describe_task(const struct sweep *sweep, uint64_t task, struct sweep_task *described)
{
    uint64_t number = task * sweep->part->shards + sweep->part->shard - 1;
    uint64_t seeds = sweep->part->last_seed - sweep->part->first_seed + 1;
    described->number = task;
    described->scenario = (uint32_t)(number / seeds);
    described->seed = sweep->part->first_seed + number % seeds;
}

static uint64_t count_tasks(const struct sweep *sweep)
{
    uint64_t all = (sweep->part->last_seed - sweep->part->first_seed + 1) * sweep->job.scenario_count;
    return (all + sweep->part->shards - sweep->part->shard) / sweep->part->shards;
}

/* ---- progress ---------------------------------------------------------------------------------------------------------- */

static double seconds_between(const struct timespec *from, const struct timespec *to)
{
    return (double)(to->tv_sec - from->tv_sec) + (double)(to->tv_nsec - from->tv_nsec) / 1e9;
}

static void show_progress(struct sweep *sweep, bool is_last)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    if (!sweep->is_terminal || (!is_last && seconds_between(&sweep->last_progress, &now) < 0.1)) {
        return;
    }
    sweep->last_progress = now;
    const unsigned width = 30;
    uint64_t due = sweep->part->due;
    unsigned filled = due == 0 ? width : (unsigned)(sweep->done * width / due);
    double elapsed = seconds_between(&sweep->start, &now);
    fprintf(stderr, "\r[");
    for (unsigned i = 0; i < width; i++) {
        fputc(i < filled ? '#' : '.', stderr);
    }
    fprintf(stderr, "] %" G_GUINT64_FORMAT "/%" G_GUINT64_FORMAT "  %.1f/s  %" G_GUINT64_FORMAT " failed ", sweep->done,
            due, elapsed > 0 ? (double)sweep->done / elapsed : 0, sweep->summary.failures);
    if (is_last) {
        fputc('\n', stderr);
    }
    fflush(stderr);
}

static void clear_progress(const struct sweep *sweep)
{
    if (sweep->is_terminal) {
        fputs("\r\033[K", stderr);
    }
}

/* ---- results ----------------------------------------------------------------------------------------------------------- */

/* The first reason counts. */
static void end_early(struct sweep *sweep, char *why)
{
    if (sweep->summary.incomplete == NULL) {
        sweep->summary.incomplete = why;
    } else {
        g_free(why);
    }
}

static void print_text(const struct sweep *sweep, const GString *text, FILE *file)
{
    if (text->len > 0) {
        clear_progress(sweep);
        fwrite(text->str, 1, text->len, file);
        fflush(file);
    }
}

static void print_log(const struct sweep *sweep, const struct sweep_answer *answer)
{
    ci_disarm(sweep->ci, answer->texts[SWEEP_TEXT_LOG]);
    print_text(sweep, answer->texts[SWEEP_TEXT_LOG], sweep->log);
}

static void note_failure(struct sweep *sweep, const struct sweep_result *result)
{
    struct sweep_task task;
    describe_task(sweep, result->task, &task);
    char *signature = g_utf8_make_valid(result->signature, -1);
    char *scenario = sweep->job.scenarios[task.scenario];
    char *command = repeat_of_run(scenario, task.seed, sweep->job.options);
    const struct failure failure = {scenario, signature, task.seed, result->events, 1, command, NULL};
    failures_add(sweep->summary.differences, &failure);
    g_free(command);
    g_free(signature);
}

static void print_answer(struct sweep *sweep, const struct sweep_answer *answer)
{
    struct sweep_task task;
    describe_task(sweep, answer->result.task, &task);
    sweep_summary_add(&sweep->summary, &answer->result);
    sweep_rules_add_packed(sweep->summary.rules, sweep->job.scenarios[task.scenario], answer->texts[SWEEP_TEXT_RULES]);
    if (sweep->summary.coverage != NULL) {
        uint64_t number = answer->result.task * sweep->part->shards + sweep->part->shard;
        coverage_add(sweep->summary.coverage, &answer->result.coverage, number);
        coverage_add_own_run(sweep->summary.coverage, answer->texts[SWEEP_TEXT_COVERAGE]->str);
    }
    sweep->part->runs++;
    if (answer->result.outcome != SWEEP_AS_EXPECTED) {
        note_failure(sweep, &answer->result);
    }
    print_log(sweep, answer);
    print_text(sweep, answer->texts[SWEEP_TEXT_JSON], stdout);
    g_string_append_len(sweep->junit, answer->texts[SWEEP_TEXT_JUNIT]->str,
                        (gssize)answer->texts[SWEEP_TEXT_JUNIT]->len);
}

/* As far as all earlier ones are there. */
static void print_in_order(struct sweep *sweep)
{
    struct sweep_answer *next;
    while (sweep->summary.incomplete == NULL &&
           (next = g_hash_table_lookup(sweep->waiting, GSIZE_TO_POINTER(sweep->printed))) != NULL) {
        print_answer(sweep, next);
        g_hash_table_remove(sweep->waiting, GSIZE_TO_POINTER(sweep->printed));
        sweep->printed++;
        if (sweep->stops && sweep->summary.failures > 0 && sweep->printed < sweep->part->due) {
            end_early(sweep, g_strdup("--until-violated stopped the sweep here"));
        }
    }
}

/* After an early end also those whose turn did not come. */
static void print_rest(struct sweep *sweep)
{
    for (uint64_t task = sweep->printed; !sweep->stops && task < sweep->next; task++) {
        const struct sweep_answer *answer = g_hash_table_lookup(sweep->waiting, GSIZE_TO_POINTER(task));
        if (answer != NULL) {
            print_answer(sweep, answer);
        }
    }
}

static void keep_answer(struct sweep *sweep, struct sweep_answer *answer)
{
    bool machine_failed = answer->result.outcome == SWEEP_MACHINE;
    if (machine_failed || answer->result.outcome == SWEEP_UNREPEATABLE) {
        struct sweep_task task;
        describe_task(sweep, answer->result.task, &task);
        if (machine_failed) {
            print_log(sweep, answer);
        }
        end_early(sweep, g_strdup_printf("%s seed %" G_GUINT64_FORMAT ": %s", sweep->job.scenarios[task.scenario],
                                         task.seed, answer->result.signature));
        sweep->machine_failed |= machine_failed;
        sweep->is_unrepeatable |= !machine_failed;
        sweep_answer_free(answer);
        return;
    }
    g_hash_table_insert(sweep->waiting, GSIZE_TO_POINTER(answer->result.task), answer);
    sweep->done++;
    print_in_order(sweep);
}

/* ---- the runs ---------------------------------------------------------------------------------------------------------- */

static void give_tasks(struct sweep *sweep, struct sweep_team *team)
{
    struct sweep_task task;
    while (sweep->next < sweep->part->due) {
        describe_task(sweep, sweep->next, &task);
        if (!sweep_team_give(team, &task)) {
            return;
        }
        sweep->next++;
    }
}

static void run_tasks(struct sweep *sweep, struct sweep_team *team)
{
    while (sweep->done < sweep->part->due && sweep->summary.incomplete == NULL) {
        give_tasks(sweep, team);
        struct sweep_answer *answer = sweep_team_wait(team);
        if (answer != NULL) {
            keep_answer(sweep, answer);
        }
        if (interrupt_came() != 0) {
            end_early(sweep, g_strdup_printf("interrupted (%s)", strsignal(interrupt_came())));
        }
        if (ferror(stdout) != 0) {
            end_early(sweep, g_strdup("cannot write the results"));
        }
        show_progress(sweep, false);
    }
    print_rest(sweep);
}

/* ---- what came of them ------------------------------------------------------------------------------------------------- */

static void print_summary(struct sweep *sweep)
{
    GString *out = g_string_new(NULL);
    switch (sweep->job.options->format) {
    case FORMAT_TEXT:
        ci_add_summary(sweep->ci, &sweep->summary, out);
        break;
    case FORMAT_JSON:
        sweep_summary_json(&sweep->summary, out);
        break;
    case FORMAT_JUNIT:
        sweep_summary_junit(&sweep->summary, sweep->junit, out);
        break;
    }
    print_text(sweep, out, stdout);
    g_string_free(out, TRUE);
}

static bool write_junit(const struct sweep *sweep, GError **error)
{
    if (sweep->junit_path == NULL) {
        return true;
    }
    GString *out = g_string_new(NULL);
    sweep_summary_junit(&sweep->summary, sweep->junit, out);
    bool ok = output_write(sweep->junit_path, OUTPUT_JUNIT, out->str, out->len, error);
    g_string_free(out, TRUE);
    return ok;
}

/* On stderr: where the results go somewhere else, this is what a log has of them. */
static void print_end(const struct sweep *sweep)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    double elapsed = seconds_between(&sweep->start, &now);
    if (sweep->log != stdout) {
        GString *out = g_string_new(NULL);
        if (sweep->is_unrepeatable) { /* guard and compare quote the first line of a refusal */
            g_autofree char *why = printable_line(sweep->summary.incomplete);
            g_string_append_printf(out, "zksim: %s\n", why);
        }
        failures_text(sweep->summary.differences, out);
        sweep_summary_result(&sweep->summary, out);
        print_text(sweep, out, stderr);
        g_string_free(out, TRUE);
    }
    fprintf(stderr, "%" G_GUINT64_FORMAT " runs in %.1f s, %.1f per second, %.0f events per second\n",
            sweep->summary.runs, elapsed, (double)sweep->summary.runs / elapsed,
            (double)sweep->summary.events / elapsed);
}

static int status_of(const struct sweep *sweep)
{
    if (sweep->machine_failed) {
        return STATUS_MACHINE;
    }
    if (sweep->is_unrepeatable) {
        return STATUS_USAGE;
    }
    return sweep_summary_is_good(&sweep->summary) ? STATUS_AS_EXPECTED : STATUS_BROKEN;
}

/* What is quick to write comes first: whoever interrupts a sweep may not wait long. */
static int write_files(struct sweep *sweep)
{
    GError *error = NULL;
    int status = status_of(sweep);
    if (!write_junit(sweep, &error) || !ci_write_page(sweep->ci, &sweep->summary, &error)) {
        status = command_fail(g_steal_pointer(&error));
    }
    interrupt_may_end("zksim: interrupted; some failures in --out lack a history or a shrunk scenario\n");
    if (sweep->folder != NULL && !failures_write(sweep->summary.differences, sweep->folder, &sweep->job,
                                                 interrupt_came() != 0 ? 0 : sweep->worker_count, &error)) {
        status = command_fail(error);
    }
    return status;
}

static int run_sweep(struct sweep *sweep)
{
    GError *error = NULL;
    sweep->part->due = count_tasks(sweep);
    sweep->summary.due = sweep->part->due;
    sweep->waiting = g_hash_table_new_full(NULL, NULL, NULL, sweep_answer_free);
    sweep->junit = g_string_new(NULL);
    sweep->is_terminal = isatty(STDERR_FILENO) != 0;
    sweep->log = sweep->job.options->format == FORMAT_TEXT ? stdout : stderr;
    sweep->job.wants_junit = sweep->job.options->format == FORMAT_JUNIT || sweep->junit_path != NULL;
    clock_gettime(CLOCK_MONOTONIC, &sweep->start);
    interrupt_heed();
    struct sweep_team *team = sweep_team_start(&sweep->job, sweep->worker_count, &error);
    if (team == NULL) {
        end_early(sweep, g_strdup(error->message));
        sweep->machine_failed = true;
        g_error_free(error);
    } else {
        run_tasks(sweep, team);
        sweep_team_end(team);
    }
    show_progress(sweep, true);
    failures_sort(sweep->summary.differences);
    failures_explain(sweep->summary.differences, sweep->job.options);
    print_summary(sweep);
    print_end(sweep);
    int status = write_files(sweep);
    g_hash_table_unref(sweep->waiting);
    g_string_free(sweep->junit, TRUE);
    return status;
}

/* A green sweep is no proof that a violation is gone if it tried none of the seeds that show it. */
static void warn_of_seeds(const struct sweep_part *part, const struct scenario *scenario, const char *path)
{
    if (scenario->has_seeds && (part->last_seed < scenario->first_seed || part->first_seed > scenario->last_seed)) {
        g_printerr("zksim: %s expects its violation only with seed %" G_GUINT64_FORMAT
                   ", which this sweep leaves out\n",
                   path, scenario->first_seed);
    }
}

/* Names the release and the flaws of a scenario, unless they are those of the one before it (`last`). */
static void tell_release(const struct scenario *scenario, const struct run_options *options, GString *last)
{
    const struct simulation_options simulation = {.flaws = options->flaws, .settings = &options->settings};
    enum zookeeper_version release;
    if (!simulation_release(scenario, &simulation, &release)) {
        return;
    }
    const struct flaws flaws = options->without_flaws ? options->flaws : simulation_flaws(scenario, &simulation);
    g_autoptr(GString) line = g_string_new(NULL);
    g_string_printf(line, "release %s%s", version_name(release), flaws_are_off(&flaws) ? "" : "  flaws:");
    for (enum flaw flaw = 0; flaw < FLAW_COUNT; flaw++) {
        if (flaw_is_on(&flaws, flaw)) {
            g_string_append_printf(line, " %s", flaw_info(flaw)->name);
        }
    }
    if (!g_string_equal(line, last)) {
        FILE *log = options->format == FORMAT_TEXT ? stdout : stderr;
        fprintf(log, "%s\n", line->str);
        fflush(log); /* or each worker would print it again */
        g_string_assign(last, line->str);
    }
}

/* A scenario with a mistake is refused before anything runs. */
static bool check_scenarios(const struct sweep *sweep, const struct run_options *options, GError **error)
{
    g_autoptr(GString) release = g_string_new(NULL);
    for (uint32_t i = 0; i < sweep->job.scenario_count; i++) {
        struct scenario *scenario =
            scenario_load(sweep->job.scenarios[i], sweep->part->first_seed, run_vocabulary(), error);
        bool ok = scenario != NULL && run_add_own(scenario, options, error);
        if (ok && sweep->job.wants_mended && !regression_has_subject(&(struct regression){.scenario = scenario})) {
            g_set_error(error, USAGE_ERROR, 0,
                        "%s: --regression needs scenarios that expect a guarantee to be violated", scenario->name);
            ok = false;
        }
        if (ok) {
            saved_tell(scenario->name, simulation_of_scenario(scenario));
            warn_of_seeds(sweep->part, scenario, sweep->job.scenarios[i]);
            tell_release(scenario, options, release);
        }
        scenario_free(scenario);
        if (!ok) {
            return false;
        }
    }
    return true;
}

static bool make_folder(const char *folder, GError **error)
{
    if (folder != NULL && g_mkdir_with_parents(folder, 0777) != 0) {
        g_set_error(error, USAGE_ERROR, 0, "--out %s: %s", folder, g_strerror(errno));
        return false;
    }
    return true;
}

struct sweep_texts {
    char *seeds, *jobs, *shard, *folder, *junit;
    gboolean stops, wants_coverage, wants_mended, wants_measures;
};

static bool check_texts(struct sweep *sweep, struct run_options *options, const struct sweep_texts *texts,
                        GError **error)
{
    uint64_t jobs = 1;
    sweep->job.wants_mended = texts->wants_mended != FALSE;
    if (!ci_take_format(&options->format_text, &sweep->ci, error) || !run_options_check(options, error) ||
        !output_check(texts->junit, OUTPUT_JUNIT, error) ||
        !seeds_parse(texts->seeds, &sweep->part->first_seed, &sweep->part->last_seed, error) ||
        !seeds_parse_shard(texts->shard, &sweep->part->shard, &sweep->part->shards, error) ||
        (texts->jobs != NULL && !choice_number(texts->jobs, "-j", 1, SWEEP_WORKERS_MAX, &jobs, error)) ||
        !check_scenarios(sweep, options, error) || !make_folder(texts->folder, error) ||
        (texts->folder != NULL && !failures_check(texts->folder, &sweep->job, error))) {
        return false;
    }
    if (texts->wants_coverage != FALSE && options->format == FORMAT_JUNIT) {
        g_set_error(error, USAGE_ERROR, 0, "--coverage: JUnit has no place for it; use --format text or json");
        return false;
    }
    if (texts->wants_measures != FALSE && options->format != FORMAT_JSON) {
        g_set_error(error, USAGE_ERROR, 0, "--measures needs --format json");
        return false;
    }
    sweep->job.wants_measures = texts->wants_measures != FALSE;
    sweep->worker_count = (unsigned)jobs;
    sweep->folder = texts->folder;
    sweep->junit_path = texts->junit;
    sweep->stops = texts->stops != FALSE;
    sweep->job.wants_coverage = texts->wants_coverage != FALSE;
    sweep->summary.coverage = sweep->job.wants_coverage ? coverage_new() : NULL;
    sweep->job.options = options;
    sweep->part->scenarios = g_strdupv(sweep->job.scenarios);
    char *of_run = repeat_options(options);
    sweep->part->options = g_strstrip(g_strconcat(of_run, sweep->job.wants_mended ? " --regression" : "", NULL));
    g_free(of_run);
    return true;
}

int command_sweep(int argc, char **argv)
{
    char **split = argv = command_split_short_option(&argc, argv);
    struct run_options options = {0};
    struct sweep_texts texts = {0};
    GOptionEntry entries[16] = {
        {"seeds", 0, 0, G_OPTION_ARG_STRING, &texts.seeds, "Seeds to run", "A..B"},
        {"jobs", 'j', 0, G_OPTION_ARG_STRING, &texts.jobs, "Number of parallel processes (default 1)", "N"},
        {"shard", 0, 0, G_OPTION_ARG_STRING, &texts.shard, "Run only part K of M equal parts", "K/M"},
        {"until-violated", 0, 0, G_OPTION_ARG_NONE, &texts.stops,
         "Stop at the first run that is not as expected; it is the same one for any -j", NULL},
        {"out", 0, 0, G_OPTION_ARG_FILENAME, &texts.folder,
         "Create a folder in DIR for each kind of failure, with its history, report, shrunk scenario and command",
         "DIR"},
        {"strict", 0, 0, G_OPTION_ARG_NONE, &options.strict, command_strict_help, NULL},
        {"regression", 0, 0, G_OPTION_ARG_NONE, &texts.wants_mended, regression_help, NULL},
        {"junit", 0, 0, G_OPTION_ARG_FILENAME, &texts.junit, "Also write the results to this JUnit file", "FILE"},
        {"coverage", 0, 0, G_OPTION_ARG_NONE, &texts.wants_coverage,
         "Also print what nodes went through, in how many runs, and what never happened", NULL},
        {"measures", 0, 0, G_OPTION_ARG_NONE, &texts.wants_measures,
         "Add to the JSON of each run the measures and digests that 'zksim compare' uses", NULL},
    };
    command_run_entries(&options, entries + 10);
    entries[14].description = ci_format_help;
    int status;
    struct sweep *sweep = g_new0(struct sweep, 1);
    sweep_summary_init(&sweep->summary);
    sweep->part = sweep_part_new();
    g_ptr_array_add(sweep->summary.parts, sweep->part);
    char **files = NULL;
    GError *error = NULL;
    if (command_parse(&argc, &argv, "SCENARIO|FOLDER...",
                      "Runs scenarios, or all scenarios in a folder, with many seeds, and prints the command that "
                      "reproduces each failure.",
                      entries, &status)) {
        if (argc < 2 || texts.seeds == NULL) {
            status = command_usage("sweep", argc < 2 ? "expected a SCENARIO" : "--seeds A..B is missing");
        } else {
            files = scenario_files(argv + 1, &error);
            sweep->job.scenarios = files;
            sweep->job.scenario_count = files == NULL ? 0 : g_strv_length(files);
            bool is_good = files != NULL && check_texts(sweep, &options, &texts, &error);
            status = is_good ? run_sweep(sweep) : command_fail(error);
        }
    }
    g_strfreev(files);
    run_options_clear(&options);
    g_free(texts.seeds);
    g_free(texts.jobs);
    g_free(texts.shard);
    g_free(texts.folder);
    g_free(texts.junit);
    sweep_summary_clear(&sweep->summary);
    g_free(sweep);
    g_free(split);
    return status;
}
