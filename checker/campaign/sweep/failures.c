#include "checker/campaign/sweep/failures.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "checker/campaign/sweep/sweep_worker.h"
#include "checker/expect/cause.h"
#include "checker/expect/trees.h"
#include "checker/guarantee.h"
#include "checker/shrink/reruns/shrinking.h"
#include "plots/diagram/mishaps.h"
#include "plots/page/story_file.h"
#include "sim/cmd/render/results.h"
#include "sim/host/interrupt.h"
#include "sim/run/simulation_version.h"
#include "sim/store/store.h"
#include "sim/words/output_file.h"

static void free_failure(gpointer at)
{
    struct failure *failure = at;
    g_free(failure->scenario);
    g_free(failure->signature);
    g_free(failure->command);
    g_free(failure->cause);
    g_free(failure);
}

/* What its signature begins with. */
static char *guarantee_of(const struct failure *failure)
{
    return g_strndup(failure->signature, strcspn(failure->signature, ": "));
}

GPtrArray *failures_new(void)
{
    return g_ptr_array_new_with_free_func(free_failure);
}

/* A guarantee breaks in the same way in any scenario; that a scenario's expectation is not met is that scenario's failure. */
static bool is_same_failure(const struct failure *one, const struct failure *other)
{
    enum guarantee_id id;
    char *guarantee = guarantee_of(one);
    bool is_violation = guarantee_find(guarantee, &id);
    g_free(guarantee);
    return strcmp(one->signature, other->signature) == 0 &&
           (is_violation || strcmp(one->scenario, other->scenario) == 0);
}

static bool is_before(const struct failure *one, const struct failure *other)
{
    if (one->events != other->events) {
        return one->events < other->events;
    }
    return one->seed != other->seed ? one->seed < other->seed : strcmp(one->scenario, other->scenario) < 0;
}

void failures_add(GPtrArray *failures, const struct failure *one)
{
    for (guint i = 0; i < failures->len; i++) {
        struct failure *known = failures->pdata[i];
        if (is_same_failure(known, one)) {
            known->count += one->count;
            if (is_before(one, known)) {
                g_free(known->scenario);
                known->scenario = g_strdup(one->scenario);
                g_free(known->command);
                known->command = g_strdup(one->command);
                g_free(known->cause);
                known->cause = g_strdup(one->cause);
                known->events = one->events;
                known->seed = one->seed;
            }
            return;
        }
    }
    struct failure *kept = g_new(struct failure, 1);
    *kept = *one;
    kept->scenario = g_strdup(one->scenario);
    kept->signature = g_strdup(one->signature);
    kept->command = g_strdup(one->command);
    kept->cause = g_strdup(one->cause);
    g_ptr_array_add(failures, kept);
}

static gint compare_failures(gconstpointer a, gconstpointer b)
{
    const struct failure *one = *(const struct failure *const *)a;
    const struct failure *other = *(const struct failure *const *)b;
    if (one->count != other->count) {
        return one->count > other->count ? -1 : 1;
    }
    gint order = strcmp(one->signature, other->signature);
    return order != 0 ? order : strcmp(one->scenario, other->scenario);
}

void failures_sort(GPtrArray *failures)
{
    g_ptr_array_sort(failures, compare_failures);
}

char *failure_repeat(const struct failure *failure)
{
    return failure->command != NULL ? g_strdup(failure->command)
                                    : g_strdup_printf("%s seed %" G_GUINT64_FORMAT, failure->scenario, failure->seed);
}

static void explain(struct failure *failure, const struct run_options *options)
{
    struct scenario *scenario = run_load_scenario(failure->scenario, failure->seed, options, NULL);
    const struct simulation_options simulation = {
        .seed = failure->seed, .flaws = options->flaws, .settings = &options->settings};
    enum zookeeper_version release;
    struct record *record = record_new();
    if (scenario != NULL && simulation_release(scenario, &simulation, &release) &&
        simulation_run(scenario, &simulation, record, NULL)) {
        check_run(scenario, &simulation, record);
        struct cause *cause = cause_find(scenario, &simulation, record, failure->signature);
        failure->cause = cause == NULL ? NULL : cause_sentence(cause);
        cause_free(cause);
    }
    record_free(record);
    scenario_free(scenario);
}

void failures_explain(GPtrArray *failures, const struct run_options *options)
{
    for (guint i = 0; i < failures->len && interrupt_came() == 0; i++) {
        struct failure *failure = failures->pdata[i];
        if (failure->events > 0) { /* otherwise the program died, and would die here */
            explain(failure, options);
        }
    }
}

void failures_text(const GPtrArray *failures, GString *out)
{
    if (failures->len > 0) {
        g_string_append_printf(out, "\n%u different failure%s:\n", failures->len, failures->len == 1 ? "" : "s");
    }
    for (guint i = 0; i < failures->len; i++) {
        const struct failure *failure = failures->pdata[i];
        char *repeat = failure_repeat(failure);
        char *signature = printable_line(failure->signature);
        g_string_append_printf(out, "%6" G_GUINT64_FORMAT "  %s\n        %s\n", failure->count, signature, repeat);
        if (failure->cause != NULL) {
            g_autofree char *cause = printable_line(failure->cause);
            g_string_append_printf(out, "        %s\n", cause);
        }
        g_free(signature);
        g_free(repeat);
    }
}

void failures_json(const GPtrArray *failures, GString *out)
{
    json_array(out, "different_failures");
    for (guint i = 0; i < failures->len; i++) {
        const struct failure *failure = failures->pdata[i];
        json_object(out, NULL);
        json_string(out, "signature", failure->signature);
        json_string(out, "scenario", failure->scenario);
        json_uint(out, "seed", failure->seed);
        json_uint(out, "events", failure->events);
        json_uint(out, "count", failure->count);
        if (failure->command != NULL) {
            json_string(out, "command", failure->command);
        }
        if (failure->cause != NULL) {
            json_string(out, "cause_summary", failure->cause);
        }
        json_object_end(out);
    }
    json_array_end(out);
}

/* ---- folders ----------------------------------------------------------------------------------------------------------- */

static bool write_text(const char *folder, const char *name, const char *text, GError **error)
{
    char *path = g_build_filename(folder, name, NULL);
    bool ok = g_file_set_contents(path, text, -1, error) != FALSE;
    g_free(path);
    return ok;
}

static char *base_of(const char *scenario)
{
    char *base = g_path_get_basename(scenario);
    if (g_str_has_suffix(base, ".scn")) {
        base[strlen(base) - 4] = '\0';
    }
    return base;
}

/* Folders of scenarios may use a name twice; the whole path tells them apart, in every shard alike. */
static bool is_ambiguous(const char *base, const struct sweep_job *job)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < job->scenario_count; i++) {
        char *other = base_of(job->scenarios[i]);
        count += strcmp(base, other) == 0 ? 1 : 0;
        g_free(other);
    }
    return count > 1;
}

/* DIR/SCENARIO-SEED-GUARANTEE; one run has one signature, so each failure gets its own. */
static char *folder_of(const char *folder, const struct failure *failure, const struct sweep_job *job)
{
    char *base = base_of(failure->scenario);
    if (is_ambiguous(base, job)) {
        g_free(base);
        const char *path = failure->scenario + strspn(failure->scenario, "./");
        base = g_strndup(path, strlen(path) - (g_str_has_suffix(path, ".scn") ? 4 : 0));
        g_strdelimit(base, "/", '-');
    }
    char *guarantee = failure->events == 0 ? g_strdup("error") : guarantee_of(failure);
    char *path = g_strdup_printf("%s/%s-%" G_GUINT64_FORMAT "-%s", folder, base, failure->seed, guarantee);
    g_free(guarantee);
    g_free(base);
    return path;
}

/* Also an empty one, which a sweep that was stopped may have left. */
static bool is_failure(const char *path)
{
    GDir *folder = g_dir_open(path, 0, NULL);
    bool is_empty = folder != NULL && g_dir_read_name(folder) == NULL;
    if (folder != NULL) {
        g_dir_close(folder);
    }
    char *command = g_build_filename(path, "command.txt", NULL);
    bool is_ours = g_file_test(command, G_FILE_TEST_EXISTS) && output_check(command, OUTPUT_COMMAND, NULL);
    g_free(command);
    return is_ours || is_empty;
}

/* What the folder of any failure of a scenario begins with. */
static bool may_be_failure(const char *path, const char *folder, const struct sweep_job *job)
{
    static char signature[] = "x";
    bool may_be = false;
    for (uint32_t i = 0; i < job->scenario_count && !may_be; i++) {
        struct failure failure = {.scenario = job->scenarios[i], .signature = signature, .events = 1};
        char *own = folder_of(folder, &failure, job);
        size_t length = strlen(own) - strlen("0-x");
        may_be = strncmp(path, own, length) == 0 && g_ascii_isdigit(path[length]);
        g_free(own);
    }
    return may_be;
}

bool failures_check(const char *folder, const struct sweep_job *job, GError **error)
{
    GDir *entries = g_dir_open(folder, 0, error);
    bool ok = entries != NULL;
    for (const char *name; ok && (name = g_dir_read_name(entries)) != NULL;) {
        char *path = g_strdup_printf("%s/%s", folder, name);
        ok = !may_be_failure(path, folder, job) || is_failure(path);
        if (!ok) {
            g_set_error(error, USAGE_ERROR, 0,
                        "--out: will not overwrite '%s', which is not a failure that zksim wrote; name another folder",
                        path);
        }
        g_free(path);
    }
    if (entries != NULL) {
        g_dir_close(entries);
    }
    return ok;
}

static bool write_history(const struct failure *failure, const char *folder, const struct run_options *options,
                          GError **error)
{
    struct scenario *scenario = run_load_scenario(failure->scenario, failure->seed, options, error);
    if (scenario == NULL) {
        return false;
    }
    char *history = g_build_filename(folder, "history.db", NULL);
    char *report = g_build_filename(folder, "report.txt", NULL);
    struct record *record = record_new();
    struct simulation_options simulation = {.seed = failure->seed,
                                            .level = options->level,
                                            .flaws = options->flaws,
                                            .settings = &options->settings,
                                            .version = program_version,
                                            .command = failure->command};
    simulation.store = store_create(history, error);
    bool ok = simulation.store != NULL;
    if (ok && !simulation_run(scenario, &simulation, record, error)) {
        store_abandon(simulation.store);
        ok = false;
    } else if (ok) {
        check_run(scenario, &simulation, record);
        ok = store_finish(simulation.store, record, error) && story_write(report, record, failure->command, error);
    }
    record_free(record);
    g_free(report);
    g_free(history);
    scenario_free(scenario);
    return ok;
}

/* The page shows messages, and so does a report about datagrams.  The history need not have them, so the run is made once
 * more. */
static bool write_page(const struct failure *failure, const char *folder, const struct run_options *options,
                       GError **error)
{
    struct scenario *scenario = run_load_scenario(failure->scenario, failure->seed, options, error);
    if (scenario == NULL) {
        return false;
    }
    char *page = g_build_filename(folder, "report.html", NULL);
    struct record *record = record_new();
    struct simulation_options simulation = {.seed = failure->seed,
                                            .level = RECORD_MESSAGES,
                                            .flaws = options->flaws,
                                            .settings = &options->settings,
                                            .version = program_version};
    bool ok = simulation_run(scenario, &simulation, record, error);
    if (ok) {
        check_run(scenario, &simulation, record);
        ok = story_write(page, record, failure->command, error);
        g_autofree char *report = g_build_filename(folder, "report.txt", NULL);
        ok = ok && (!mishaps_are_possible(record) || story_write(report, record, failure->command, error));
    }
    record_free(record);
    g_free(page);
    scenario_free(scenario);
    return ok;
}

/* A run that has no end (the program dies) is made once more in a process of its own: the history goes as far as it went, and error.txt is what
 * the program said. */
static bool write_last_words(const struct failure *failure, const char *folder, const struct run_options *options,
                             GError **error)
{
    pid_t parent = getpid();
    char *words = g_build_filename(folder, "error.txt", NULL);
    bool ok = write_text(folder, "error.txt", failure->signature, error);
    fflush(NULL);
    pid_t pid = ok ? fork() : -1;
    if (pid == 0) {
        host_be_worker(parent);
        int file = open(words, O_WRONLY | O_APPEND);
        dup2(file, STDERR_FILENO);
        fputc('\n', stderr);
        GError *problem = NULL;
        _exit(write_history(failure, folder, options, &problem) ? STATUS_AS_EXPECTED : command_fail(problem));
    }
    if (pid > 0) {
        while (waitpid(pid, NULL, 0) < 0 && errno == EINTR) {
        }
    }
    g_free(words);
    return ok;
}

/* A failure that cannot be shrunk (the program died, say) has no shrunk.scn. */
static bool write_shrunk(const struct failure *failure, const char *folder, const struct run_options *options,
                         unsigned jobs, GError **error)
{
    char *guarantee = guarantee_of(failure);
    g_autofree char *output = g_build_filename(folder, "shrunk.scn", NULL);
    struct shrink_order order = {.path = failure->scenario,
                                 .seed = failure->seed,
                                 .options = options,
                                 .guarantee = guarantee,
                                 .output = output,
                                 .jobs = jobs,
                                 .effort_max = SHRINK_EFFORT,
                                 .budget_us = SHRINK_BUDGET_US};
    enum guarantee_id id;
    struct shrink_outcome outcome = {0};
    bool ok = true;
    GError *problem = NULL;
    if (guarantee_find(guarantee, &id) && shrink_failure(&order, &outcome, &problem) && outcome.text != NULL) {
        ok = write_text(folder, "shrunk.scn", outcome.text, error);
    }
    if (problem != NULL) {
        fprintf(stderr, "zksim: not shrunk: %s\n", problem->message);
        g_error_free(problem);
    }
    shrink_outcome_clear(&outcome);
    g_free(guarantee);
    return ok;
}

/* What an earlier sweep found there need not come again. */
static void remove_older(const char *folder)
{
    static const char *const names[] = {"error.txt", "report.html", "report.txt", "shrunk.scn"};
    for (size_t i = 0; i < ARRAY_LENGTH(names); i++) {
        char *path = g_build_filename(folder, names[i], NULL);
        unlink(path);
        g_free(path);
    }
}

static bool write_command(const struct failure *failure, const char *folder, GError **error)
{
    char *command = g_strdup_printf("%s\n", failure->command);
    char *seed = g_strdup_printf("%" G_GUINT64_FORMAT "\n", failure->seed);
    char *version = g_strdup_printf("%s\n", program_version);
    bool ok = g_mkdir_with_parents(folder, 0777) == 0;
    if (!ok) {
        g_set_error(error, G_FILE_ERROR, (gint)g_file_error_from_errno(errno), "--out %s: %s", folder,
                    g_strerror(errno));
    }
    remove_older(folder);
    ok = ok && write_text(folder, "command.txt", command, error) && write_text(folder, "seed.txt", seed, error) &&
         write_text(folder, "version.txt", version, error) &&
         write_text(folder, "simulation.txt", G_STRINGIFY(SIMULATION_VERSION) "\n", error);
    g_free(version);
    g_free(seed);
    g_free(command);
    return ok;
}

enum stage {
    STAGE_COMMANDS,
    STAGE_HISTORIES,
    STAGE_SHRUNK,
    STAGE_COUNT,
};

static bool write_stage(enum stage stage, const struct failure *failure, const char *folder,
                        const struct sweep_job *job, unsigned jobs, GError **error)
{
    bool has_end = failure->events > 0;
    switch (stage) {
    case STAGE_COMMANDS:
        return write_command(failure, folder, error);
    case STAGE_HISTORIES:
        return has_end ? write_history(failure, folder, job->options, error) &&
                             write_page(failure, folder, job->options, error)
                       : write_last_words(failure, folder, job->options, error);
    case STAGE_SHRUNK:
        return !has_end || jobs == 0 || write_shrunk(failure, folder, job->options, jobs, error);
    case STAGE_COUNT:
        break;
    }
    return false;
}

bool failures_write(const GPtrArray *failures, const char *folder, const struct sweep_job *job, unsigned jobs,
                    GError **error)
{
    bool ok = true;
    for (enum stage stage = STAGE_COMMANDS; stage < STAGE_COUNT && ok; stage++) {
        for (guint i = 0; i < failures->len && ok; i++) {
            char *own = folder_of(folder, failures->pdata[i], job);
            ok = write_stage(stage, failures->pdata[i], own, job, jobs, error);
            g_free(own);
        }
    }
    return ok;
}
