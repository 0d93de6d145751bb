/* Follows up a failure that guard has found: shrinks it, has it explained, and repeats it with the base. */
#define _GNU_SOURCE /* program_invocation_name */ /* NOLINT(readability-identifier-naming) */
#include <errno.h>
#include <string.h>

#include "checker/drivers/campaign/guard/guard.h"
#include "checker/drivers/diagnosis/diagnosis.h"
#include "checker/drivers/runs/scenario_files.h"
#include "checker/passes/check_all.h"
#include "sim/base/host/interrupt.h"
#include "sim/base/host/machine_share.h"
#include "sim/base/host/scratch.h"
#include "sim/base/host/terminal.h"
#include "sim/base/text/shell_word.h"
#include "sim/store/output/output_folder.h"

#define LEAST_US (3 * (int64_t)G_USEC_PER_SEC)
#define LEAST_SHARE 40
#define JAR_SHRINKING_US (20 * (int64_t)G_USEC_PER_SEC) /* for a scenario that is small already */
#define EDITED_STEPS_SHARE 5 /* of the base's steps, which leaves twice as many as the failure took */
#define BASE_SEEDS_FACTOR 100
#define BASE_SEEDS_FACTOR_LEAST 10

#define BATCH_GROWTH 9

/* Each step after a failure gets this much even if the budget is spent. */
static int64_t least_us(const struct guard *guard)
{
    return guard_has_small_budget(guard) || guard->jars != NULL ? LEAST_US
                                                                : MIN(guard->budget_us / LEAST_SHARE, LEAST_US);
}

/* A failure that was committed is a regression test. */
static bool must_stay(const struct guard *guard, const char *path, enum output_kind kind)
{
    g_autofree char *of_base = guard->base.copy == NULL ? NULL : guard_path_in_base(guard, path);
    return (of_base != NULL && g_file_test(of_base, G_FILE_TEST_EXISTS)) ||
           (g_file_test(path, G_FILE_TEST_EXISTS) && !output_check(path, kind, NULL));
}

char *guard_file_for(const struct guard *guard, const struct guard_target *target, uint64_t seed, enum output_kind kind)
{
    g_autofree char *name = g_path_get_basename(target->named_after != NULL ? target->named_after : target->path);
    int length = (int)(strlen(name) - (g_str_has_suffix(name, ".scn") ? strlen(".scn") : 0));
    const char *ending = kind == OUTPUT_SCHEDULE ? "schedule" : kind == OUTPUT_PAGE ? "html" : "scn";
    g_autofree char *file = g_strdup_printf("%.*s-%" G_GUINT64_FORMAT, length, name, seed);
    g_autofree char *stem = g_build_filename(guard->folder, file, NULL);
    char *path = g_strdup_printf("%s.%s", stem, ending);
    for (unsigned number = 2; must_stay(guard, path, kind); number++) {
        g_free(path);
        path = g_strdup_printf("%s-%u.%s", stem, number, ending);
    }
    return path;
}

void guard_failure_free(gpointer at)
{
    struct guard_failure *failure = at;
    if (failure != NULL) {
        g_free(failure->assertion);
        g_free(failure->guarantee);
        g_free(failure->summary);
        g_free(failure->cause);
        g_free(failure->explanation);
        g_free(failure->command);
        g_free(failure->scenario);
        g_free(failure->file);
        g_free(failure->file_command);
        g_free(failure->causes);
        g_free(failure->tested);
        g_free(failure->first_difference);
        g_free(failure->page);
        g_free(failure->kept);
        record_free(failure->record);
        g_clear_pointer(&failure->isolation.left, g_ptr_array_unref);
        g_clear_pointer(&failure->isolation.all, g_ptr_array_unref);
        g_free(failure);
    }
}

/* ---- commands ---- */

static void add_jar(const struct guard_failure *failure, GStrvBuilder *arguments)
{
    if (failure->jar != NULL) {
        g_strv_builder_add_many(arguments, "--apache", failure->jar, NULL);
    }
    for (size_t i = 0; i < G_N_ELEMENTS(failure->pairs); i++) {
        for (char **pair = failure->pairs[i]; pair != NULL && *pair != NULL; pair++) {
            bool is_property = g_str_has_prefix(*pair, "property=");
            g_strv_builder_add_many(arguments, is_property ? "--property" : "--set",
                                    is_property ? strchr(*pair, '=') + 1 : *pair, NULL);
        }
    }
}

/* Returns the command and its options, without the scenario and the flaws of the command line. */
static char **arguments_of(const struct guard_failure *failure)
{
    const struct guard_target *target = failure->target;
    g_autoptr(GStrvBuilder) arguments = g_strv_builder_new();
    if (target->path == NULL) {
        g_strv_builder_add_many(arguments, "drawn", "--seeds", NULL);
        guard_add_argument(arguments, "%" G_GUINT64_FORMAT "..%" G_GUINT64_FORMAT, failure->seed, failure->seed);
    } else if (target->is_reproduction && failure->jar == NULL) {
        g_strv_builder_add(arguments, "run");
    } else if (target->is_kept && failure->harm != HARM_VIOLATION) {
        guard_add_regression(target, arguments);
    } else if (failure->harm == HARM_NEVER_SEEN) {
        g_strv_builder_add_many(arguments, "sweep", "--seeds", NULL);
        guard_add_argument(arguments, "%" G_GUINT64_FORMAT "..%" G_GUINT64_FORMAT, failure->seed,
                           target->next_seed - 1);
    } else {
        g_strv_builder_add_many(arguments, target->part == PART_EXPLORATIONS ? "explore" : "run", "--seed", NULL);
        guard_add_argument(arguments, "%" G_GUINT64_FORMAT, failure->seed);
    }
    guard_add_target_options(target, arguments);
    add_jar(failure, arguments);
    return g_strv_builder_end(arguments);
}

/* The program is named as the user named it, because another zksim on the PATH would lack the change. */
static char *command_line(char **arguments, const char *path, char **flaws)
{
    GString *line = g_string_new(NULL);
    shell_add_word(line, program_invocation_name);
    shell_add_word(line, arguments[0]);
    if (path != NULL) {
        g_autofree char *typed = scenario_to_type(path);
        shell_add_path(line, typed);
    }
    for (char **argument = arguments + 1; *argument != NULL; argument++) {
        shell_add_word(line, *argument);
    }
    for (char **flaw = flaws; flaw != NULL && *flaw != NULL; flaw++) {
        shell_add_word(line, "--flaw");
        shell_add_word(line, *flaw);
    }
    return g_string_free(g_string_erase(line, 0, 1), FALSE);
}

/* ---- the smallest scenario ---- */

/* Returns the statements of a scenario without its comments and empty lines, and frees the text. */
static char *only_statements(char *text)
{
    g_autoptr(owned_statements) all = statements_new(text, 0);
    GString *statements = g_string_new(NULL);
    for (struct scenario_line line = {0}; statements_next(all, STATEMENT_ANY, &line);) {
        g_string_append_printf(statements, "%s\n", line.raw);
    }
    g_free(text);
    return g_string_free(statements, FALSE);
}

/* Returns whether the file was written. */
static bool shrink_into(struct guard *guard, struct guard_failure *failure, const char *file, int64_t time_us)
{
    g_autoptr(GStrvBuilder) builder = g_strv_builder_new();
    g_strv_builder_add_many(builder, guard->program, "shrink", "--format=json", "--output", file, "--guarantee",
                            failure->guarantee, NULL);
    guard_add_argument(builder, "--seed=%" G_GUINT64_FORMAT, failure->seed);
    guard_add_argument(builder, "--jobs=%u", guard->jobs);
    guard_add_argument(builder, "--time=%" G_GINT64_FORMAT "us", time_us);
    guard_add_target_options(failure->target, builder);
    guard_add_flaws(guard, builder);
    add_jar(failure, builder);
    g_strv_builder_add_many(builder, "--", failure->target->path, NULL);

    terminal_progress(guard_share(guard), "shrinking a violation of %s", failure->guarantee);
    const struct child_limits of_one_run = guard->limits;
    guard->limits.member_cpu_ns = MAX(of_one_run.member_cpu_ns, time_us * 1000);
    g_autoptr(child_process) job = guard_run_job(guard, builder, NULL);
    guard->limits = of_one_run;
    g_autoptr(command_answer) answer = answer_decode(job->output->str);
    failure->scenario = g_strdup(answer->found.scenario);
    bool is_written = failure->scenario != NULL && job->status <= STATUS_BROKEN;
    if (!is_written && job->end != CHILD_STOPPED) {
        guard_lose_file(guard, job);
    }
    if (answer->found.is_out_of_time && failure->jar == NULL) { /* With a jar it always does. */
        guard_gap(guard, GAP_BUDGET, STATUS_AS_EXPECTED, "shrinking ran out of time; 'zksim shrink' may get further");
    }
    return is_written;
}

/* The page names the scenario's file, so it can be made only after this.  An earlier one goes with its scenario. */
static void keep_smallest(struct guard *guard, struct guard_failure *failure, int64_t time_us)
{
    g_autofree char *file = guard_file_for(guard, failure->target, failure->seed, OUTPUT_SCENARIO);
    g_autofree char *page = guard_file_for(guard, failure->target, failure->seed, OUTPUT_PAGE);
    g_autofree char *file_name = g_path_get_basename(file);
    g_autofree char *page_name = g_path_get_basename(page);
    g_autoptr(GError) error = NULL;
    struct output_folder *folder = output_folder_begin(guard->folder, &error);
    if (folder != NULL) {
        g_autofree char *staged = output_folder_file(folder, file_name, OUTPUT_SCENARIO, &error);
        output_folder_drop_own(folder, page_name, OUTPUT_PAGE);
        if (output_folder_end(folder, staged != NULL && shrink_into(guard, failure, staged, time_us), &error)) {
            failure->file = g_steal_pointer(&file);
        }
    }
    if (error != NULL) {
        guard_gap(guard, GAP_OUTPUT_LOST, (enum exit_status)status_of_error(error), "the failure has no file: %s",
                  error->message);
    }
}

/* The operations of the smallest run say more than those of the one that was found.  Returns its cause. */
static char *explain(const struct guard *guard, struct guard_failure *failure, char **command)
{
    g_autoptr(GStrvBuilder) builder = g_strv_builder_new();
    g_strv_builder_add(builder, guard->program);
    g_strv_builder_addv(builder, (const char **)(void *)command);
    g_strv_builder_add_many(builder, "--format=json", "--", failure->file, NULL);
    g_autoptr(child_process) job = guard_run_job(guard, builder, NULL);
    g_autoptr(command_answer) answer = answer_decode(job->output->str);
    const struct answered_check *violation = answer_violation(answer, failure->guarantee);
    failure->explanation = violation == NULL ? NULL : g_strdup(violation->explanation);
    return violation == NULL ? NULL : g_strdup(violation->cause);
}

/* Writes the history of the smallest form with all its messages into the folder, and returns its path. */
static char *record_smallest(const struct guard *guard, const char *folder, bool with_base)
{
    char *history = g_build_filename(folder, "run.db", NULL);
    g_autoptr(GStrvBuilder) builder = g_strv_builder_new();
    if (!with_base) {
        g_strv_builder_add(builder, guard->program);
    }
    const char *reader = guard->failure->target->part == PART_EXPLORATIONS ? "replay" : "run";
    g_strv_builder_add_many(builder, reader, "--format=json", "--record=messages", "--history", history, NULL);
    if (with_base) {
        g_auto(GStrv) arguments = g_strv_builder_end(builder);
        child_free(guard_run_version(guard, &guard->base, arguments, guard->failure->file));
    } else {
        g_strv_builder_add_many(builder, "--", guard->failure->file, NULL);
        child_free(guard_run_job(guard, builder, NULL));
    }
    return history;
}

/* Takes over the path. */
static void keep_page(struct guard *guard, const struct child *job, bool is_written, char *page)
{
    if (is_written) {
        guard->failure->page = g_steal_pointer(&page);
    } else if (job->end != CHILD_STOPPED) {
        g_autofree char *complaint = answer_complaint(job);
        g_ptr_array_add(guard->notes, g_strconcat("the failure has no HTML report: ", complaint, NULL));
    }
    g_free(page);
}

/* Returns the environment that tells a job what has broken, and whether the change is the cause. */
static char **environment_with_blame(const struct guard *guard)
{
    g_autoptr(GString) lines = g_string_new(NULL);
    g_free(guard_blame(guard, lines));
    char **environment = g_environ_setenv(g_get_environ(), DIAGNOSIS_SUBJECT, guard->failure->guarantee, TRUE);
    return lines->len == 0 ? environment : g_environ_setenv(environment, DIAGNOSIS_CHANGE, lines->str, TRUE);
}

/* This is a job of its own, so that the explanation outlives reruns that exceed a limit.  Returns false if they do not
 * fit into the budget. */
static bool write_page(struct guard *guard, struct guard_failure *failure, const char *reader)
{
    g_autofree char *page = guard_file_for(guard, failure->target, failure->seed, OUTPUT_PAGE);
    g_autoptr(GStrvBuilder) builder = g_strv_builder_new();
    g_strv_builder_add_many(builder, guard->program, reader, "--format=json", "--report", page, "--", failure->file,
                            NULL);
    g_auto(GStrv) environment = environment_with_blame(guard);
    terminal_progress(guard_share(guard), "testing the causes");
    const struct child_limits of_one_run = guard->limits;
    if (!guard_has_small_budget(guard) && guard->base.program == NULL) {
        /* The reruns are processes of their own, so only real time limits them all.  They use every processor. */
        const int64_t time_ns = (MAX(guard_left_us(guard), 0) + least_us(guard)) * 1000;
        const unsigned processors = MAX(machine_share().processors, guard->jobs);
        guard->limits.wall_ns = guard->counts_cpu ? time_ns / processors * guard->jobs : time_ns;
    }
    g_autoptr(child_process) job = guard_run_job(guard, builder, environment);
    bool is_late = guard->limits.wall_ns != 0 && job->excess == CHILD_OVER_TIME;
    guard->limits = of_one_run;
    if (is_late) {
        g_ptr_array_add(guard->notes,
                        g_strdup("no time was left to test the failure's causes; the command that repeats "
                                 "it does that"));
        return false;
    }
    g_autoptr(command_answer) answer = answer_decode(job->output->str);
    bool is_tested = g_strcmp0(answer->run.tested, failure->guarantee) == 0;
    failure->causes =
        !is_tested || answer->run.causes == NULL || *answer->run.causes == '\0' ? NULL : g_strdup(answer->run.causes);
    failure->tested = is_tested ? g_strdup(answer->run.tested) : NULL;
    failure->tests_smaller_run = answer->run.tests_smaller_run;
    keep_page(guard, job, answer->run.is_there && job->status <= STATUS_BROKEN, g_steal_pointer(&page));
    return true;
}

/* With a jar, the reruns that test the causes would take minutes. */
static void write_page_without_causes(struct guard *guard, struct guard_failure *failure)
{
    g_autoptr(scratch_path) folder = scratch_folder(NULL);
    g_autofree char *history = folder == NULL ? NULL : record_smallest(guard, folder, false);
    g_autofree char *page = guard_file_for(guard, failure->target, failure->seed, OUTPUT_PAGE);
    g_autoptr(GStrvBuilder) builder = g_strv_builder_new();
    g_strv_builder_add_many(builder, guard->program, "report", "--output", page, history, NULL);
    g_auto(GStrv) environment = environment_with_blame(guard);
    g_autoptr(child_process) job = guard_run_job(guard, builder, environment);
    keep_page(guard, job, child_succeeded(job), g_steal_pointer(&page));
}

/* ---- the base ---- */

/* Returns NULL if that fails. */
static struct record *load_smallest(const struct guard *guard, bool with_base)
{
    g_autoptr(scratch_path) folder = scratch_folder(NULL);
    g_autofree char *history = folder == NULL ? NULL : record_smallest(guard, folder, with_base);
    return history == NULL ? NULL : store_load(history, NULL);
}

static void load_failing(const struct guard *guard, struct guard_failure *failure)
{
    if (failure->record != NULL) {
        return;
    }
    failure->record = load_smallest(guard, false);
    if (failure->record != NULL) {
        check_restore_findings(failure->record);
    }
}

/* A base with another version of the simulation draws differently, which says nothing about the change. */
static void find_first_difference(const struct guard *guard, struct guard_failure *failure)
{
    load_failing(guard, failure);
    const struct record *failing = failure->record;
    struct record *base = load_smallest(guard, true);
    if (failing != NULL && base != NULL && base->run.finished && failing->run.simulation == base->run.simulation) {
        const struct finding *finding = main_finding(failing, NULL);
        int64_t from_ns, until_ns = RECORD_NEVER;
        if (finding != NULL) {
            finding_window(finding, &from_ns, &until_ns);
        }
        struct divergence *divergence = divergence_find(failing, base, until_ns);
        failure->first_difference = divergence == NULL ? NULL : guard->describe_first_difference(divergence);
        divergence_free(divergence);
    }
    record_free(base);
}

static char **reader_of(const struct guard_target *target)
{
    return g_strsplit(target->part == PART_EXPLORATIONS ? "replay"
                      : target->path == NULL            ? "explore --defaults=off"
                                                        : "run",
                      " ", -1);
}

struct child *guard_repeat(struct guard *guard, const struct guard_base *version, bool is_smallest)
{
    const struct guard_target *target = guard->failure->target;
    const struct child_limits of_one_run = guard->limits;
    g_auto(GStrv) arguments = is_smallest ? reader_of(target) : arguments_of(guard->failure);
    g_autoptr(GStrvBuilder) builder = g_strv_builder_new();
    g_strv_builder_addv(builder, (const char **)(void *)arguments);
    g_strv_builder_add(builder, "--format=json");
    if (strcmp(arguments[0], "explore") == 0) {
        /* Without the failure, the search may be much longer than it was with it. */
        int64_t time_us = MAX(guard_left_us(guard) / (target->protocol == NULL ? 3 : 1), least_us(guard));
        uint64_t size = target->size / (version == &guard->base || target->protocol == NULL ? 1 : EDITED_STEPS_SHARE);
        guard_add_exploration_limits(guard, target, size, time_us, builder);
        guard->limits = guard_exploration_limits(guard, target, size);
    }
    g_auto(GStrv) all = g_strv_builder_end(builder);
    struct child *job = guard_run_version(guard, version, all, is_smallest ? guard->failure->file : target->path);
    guard->limits = of_one_run;
    return job;
}

static enum guard_base_does try_base(struct guard *guard, bool is_smallest)
{
    g_autoptr(child_process) job = guard_repeat(guard, &guard->base, is_smallest);
    return job == NULL ? BASE_CANNOT_TELL : guard_read_base(job, guard->failure);
}

/* The file of the smallest form has its flaws in it. */
static struct child *sweep(const struct guard *guard, const struct guard_base *version, const char *path,
                           uint64_t first, uint64_t count)
{
    g_autoptr(GStrvBuilder) builder = g_strv_builder_new();
    g_strv_builder_add_many(builder, "sweep", "--format=json", NULL);
    guard_add_argument(builder, "--jobs=%u", guard->jobs);
    guard_add_argument(builder, "--seeds=%" G_GUINT64_FORMAT "..%" G_GUINT64_FORMAT, first, first + count - 1);
    if (version == NULL && g_strcmp0(path, guard->failure->file) != 0) {
        guard_add_flaws(guard, builder);
    }
    g_auto(GStrv) arguments = g_strv_builder_end(builder);
    return guard_run_version(guard, version, arguments, path);
}

uint64_t guard_sweep_version(struct guard *guard, const struct guard_base *version, const char *path, uint64_t first,
                             uint64_t count, GArray *failing)
{
    g_autoptr(child_process) job = sweep(guard, version, path, first, count);
    g_auto(GStrv) lines = g_strsplit(job == NULL ? "" : job->output->str, "\n", -1);
    uint64_t done = 0;
    for (char **at = lines; *at != NULL; at++) {
        g_autoptr(command_answer) answer = answer_decode(*at);
        done += answer->run.is_there;
        g_array_append_vals(failing, &answer->seed, answer->run.is_there && guard_shows(answer, guard->failure));
    }
    return done;
}

/* Adds the finished runs to `done`. */
static bool base_fails_in(struct guard *guard, uint64_t count, double seconds, uint64_t *done)
{
    const struct guard_failure *failure = guard->failure;
    const struct child_limits of_one_run = guard->limits;
    guard->limits.member_cpu_ns += (int64_t)(1e9 * seconds * guard->jobs);
    g_autoptr(child_process) job = sweep(guard, &guard->base, failure->target->path, guard->seed + *done, count);
    guard->limits = of_one_run;
    g_auto(GStrv) lines = g_strsplit(job == NULL ? "" : job->output->str, "\n", -1);
    for (char **at = lines; *at != NULL; at++) {
        g_autoptr(command_answer) answer = answer_decode(*at);
        if (failure->harm == HARM_VIOLATION
                ? answer->run.is_there && answer_violation(answer, failure->guarantee) != NULL
                : answer->sweep.failures > 0) {
            return true;
        }
        *done += answer->run.is_there;
    }
    return false;
}

/* Another timing moves a weakness of the base to other seeds.  So it gets many more than the failure has taken.  They
 * run in growing batches, because the base may be slower or faster than the change. */
enum guard_base_does guard_sweep_base(struct guard *guard)
{
    struct guard_failure *failure = guard->failure;
    if (failure->has_swept_base) { /* Any other result has ended the follow-up. */
        return BASE_PASSES;
    }
    failure->has_swept_base = true;
    const uint64_t made = MAX(failure->target->runs, 1);
    /* A batch may have gone on after the failure, and the further the larger the budget is. */
    const uint64_t runs = failure->seed < guard->seed ? made : MIN(made, failure->seed - guard->seed + 1);
    const uint64_t least = BASE_SEEDS_FACTOR_LEAST * runs;
    const int64_t began_us = guard_left_us(guard), share_us = MAX(began_us / 3, least_us(guard));
    double run_us = MAX(failure->target->cpu_seconds * 1e6 / guard->jobs / (double)made, 1);
    for (uint64_t done = 0;;) {
        const bool is_due = done < least;
        const int64_t time_us = is_due ? guard_left_us(guard) : share_us - (began_us - guard_left_us(guard));
        const uint64_t most =
            MIN((is_due ? least : BASE_SEEDS_FACTOR * runs) - done, MAX(BATCH_GROWTH * done, guard->jobs));
        /* Runs differ in their cost, so a batch takes only half of what seems to fit. */
        const double fitting = (double)time_us / run_us, half = MAX(fitting / 2, MIN(fitting, 1));
        const uint64_t count =
            is_due && guard_has_small_budget(guard) ? least - done : (uint64_t)CLAMP(half, 0, (double)most);
        if (count == 0) {
            failure->lacks_us = is_due ? (int64_t)((double)(least - done) * run_us) : 0;
            return is_due ? BASE_CANNOT_TELL : BASE_PASSES;
        }
        const uint64_t end = done + count;
        const int64_t before_us = guard_left_us(guard);
        if (base_fails_in(guard, count, (double)count * run_us / 1e6, &done)) {
            return BASE_FAILS_TOO;
        }
        if (done < end) {
            return done < least ? BASE_CANNOT_TELL : BASE_PASSES;
        }
        run_us = MAX((double)(before_us - guard_left_us(guard)) / (double)count, 1);
    }
}

static void find_smallest(struct guard *guard, struct guard_failure *failure)
{
    const struct guard_target *target = failure->target;
    if (target->part == PART_EXPLORATIONS) {
        g_file_get_contents(target->path, &failure->scenario, NULL, NULL);
    } else if (target->path != NULL && failure->harm == HARM_VIOLATION && guard->shrinks && failure->file == NULL) {
        /* A moment is left for the page, the base and the comparison.  A jar would use any time that it gets. */
        int64_t time_us = guard_left_us(guard) - 2 * least_us(guard);
        time_us = failure->jar != NULL       ? MIN(time_us, JAR_SHRINKING_US)
                  : guard->base.name != NULL ? time_us / 5 /* The rest is for the base and the edits. */
                                             : time_us;
        keep_smallest(guard, failure, MAX(time_us, least_us(guard)));
    }
    failure->scenario = failure->scenario == NULL ? NULL : only_statements(failure->scenario);
}

void guard_follow_up(struct guard *guard)
{
    struct guard_failure *failure = guard->failure;
    const struct guard_target *target = failure->target;
    bool tries_base = guard->base.name != NULL && failure->base == BASE_NOT_TRIED && interrupt_came() == 0;
    if (tries_base) {
        terminal_progress(guard_share(guard), "trying the failure with the base");
        failure->base = target->path == NULL ? BASE_CANNOT_TELL : try_base(guard, false);
    }
    if (tries_base && guard_is_of_service(failure) && failure->base != BASE_CANNOT_TELL) {
        failure->base = guard_compare_service(guard);
    }
    /* This decides the result, so it comes before the steps that only explain it. */
    if (tries_base && guard_has_chosen_chaos(target) && failure->base == BASE_PASSES && !failure->is_more_frequent &&
        !guard_is_lone_outage(failure)) {
        failure->base = guard_sweep_base(guard);
    }
    if ((guard_has_chosen_chaos(target) || target->removal != NULL) && failure->base != BASE_FAILS_TOO) {
        guard_keep_chosen(guard, failure);
    }
    failure->command = guard_command_of(guard, failure);
    if (guard_is_excusable(failure)) {
        return;
    }
    find_smallest(guard, failure);
    g_auto(GStrv) of_file = reader_of(target);
    const char *reader = of_file[0];
    failure->file_command = failure->file == NULL ? NULL : command_line(of_file, failure->file, NULL);
    g_autofree char *cause_in_file =
        failure->file != NULL && failure->harm == HARM_VIOLATION ? explain(guard, failure, of_file) : NULL;
    bool has_small_run = failure->explanation != NULL && g_str_equal(reader, "run"), may_differ = false;
    if (failure->explanation != NULL && target->path != NULL && interrupt_came() == 0) {
        load_failing(guard, failure);
    }
    /* The base may draw differently from the same seed, so a scenario with fixed times says more.  A schedule fits only
     * one version, and the file has the flaws of the command line in it. */
    if (tries_base && failure->base != BASE_FAILS_TOO && failure->file != NULL && target->part != PART_EXPLORATIONS &&
        guard->flaws == NULL && interrupt_came() == 0) {
        g_free(failure->cause);
        failure->cause = g_steal_pointer(&cause_in_file);
        enum guard_base_does before = failure->base;
        failure->base = try_base(guard, true);
        if (before == BASE_PASSES && failure->base == BASE_FAILS_TOO &&
            g_strcmp0(failure->guarantee, guarantee_info(GUARANTEE_NO_CRASH)->name) == 0) {
            failure->base = BASE_CANNOT_TELL; /* Shrinking may have removed a node that both versions need. */
        }
        may_differ = has_small_run && failure->base == BASE_PASSES;
    }
    guard_isolate(guard);
    if (failure->is_more_frequent && (failure->is_shared || failure->base != BASE_PASSES)) {
        failure->base = BASE_FAILS_LESS; /* Shrinking may have led to a weakness of both. */
    }
    /* Otherwise it may come from an edit that the failure does not need. */
    bool needs_all = failure->isolation.left == NULL || failure->isolation.left->len == failure->isolation.all->len;
    if (may_differ && needs_all && !guard_is_excusable(failure) && interrupt_came() == 0) {
        find_first_difference(guard, failure);
    }
    if (failure->explanation == NULL || target->path == NULL || guard_is_excusable(failure) || interrupt_came() != 0) {
        return;
    }
    if (failure->jar != NULL || !write_page(guard, failure, reader)) {
        write_page_without_causes(guard, failure);
    }
}

char *guard_causes_of(const struct guard_failure *failure)
{
    return failure->tested == NULL || failure->causes == NULL
               ? NULL
               : g_strdup_printf("Reruns for %s:\n%s", failure->tested, failure->causes);
}

char *guard_command_of(const struct guard *guard, const struct guard_failure *failure)
{
    g_auto(GStrv) arguments = arguments_of(failure);
    return command_line(arguments, failure->kept != NULL ? failure->kept : failure->target->path, guard->flaws);
}
