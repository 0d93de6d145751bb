#include "checker/drivers/labs/grading/submission.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <glib/gstdio.h>

#include "checker/drivers/labs/sandbox/interpreter.h"
#include "checker/drivers/labs/sandbox/jvm.h"
#include "checker/drivers/labs/sandbox/runner.h"
#include "protocol/base/ensure.h"
#include "sim/base/host/installed.h"
#include "sim/base/host/scratch.h"
#include "sim/base/text/json_read.h"
#include "sim/base/text/plural.h"
#include "sim/plugin/exec/descendants.h"

#define TRIAL_MS 60000
#define GRACE_MS 10000 /* of CPU time, in which a judge can still give the points that were earned */
#define PAGES "pages"

/* A judge also checks the histories, which can cost several times as much as running them. */
#define JUDGE_SECONDS(of_runners) (4 * (of_runners) + 30)

struct checking {
    char *folder; /* holds the work folders, and a cache for the labs' own programs that only judges can reach */
    struct grading_state starts[LAB_LANGUAGES];
    uint64_t first_seed;
};

static void free_test(gpointer at)
{
    struct submission_test *test = at;
    g_free(test->name);
    g_free(test->title);
    g_free(test->why);
    g_free(test->summary);
    g_free(test->page);
    outcome_clear(&test->outcome);
    g_free(test);
}

struct submission *submission_new(const char *name)
{
    struct submission *submission = g_new0(struct submission, 1);
    submission->name = g_strdup(name);
    submission->tests = g_ptr_array_new_with_free_func(free_test);
    return submission;
}

void submission_free(struct submission *submission)
{
    g_ptr_array_free(submission->tests, TRUE);
    g_free(submission->name);
    g_free(submission->text);
    g_free(submission->excess);
    g_free(submission);
}

/* ---- work folders ---- */

static bool fail_at(const char *path, GError **error)
{
    g_set_error(error, G_FILE_ERROR, (int)g_file_error_from_errno(errno), "%s: %s", path, g_strerror(errno));
    return false;
}

static bool resolve(const char *path, char *real, GError **error)
{
    return realpath(path, real) != NULL || fail_at(path, error);
}

static bool make_work_folder(const struct checking *checking, struct grading_state *state, GError **error)
{
    static const char *const names[] = {GRADING_OBJECTS, GRADING_TEMPORARY, GRADING_SCRATCH, PAGES};
    g_autofree char *work = g_build_filename(checking->folder, "XXXXXX", NULL);
    bool ok = (g_mkdtemp(work) != NULL || fail_at(work, error)) && resolve(work, state->work, error);
    for (size_t i = 0; ok && i < G_N_ELEMENTS(names); i++) {
        g_autofree char *path = g_build_filename(work, names[i], NULL);
        ok = g_mkdir(path, 0700) == 0 || fail_at(path, error);
    }
    return ok;
}

/* ---- choosing the confinement ---- */

static bool does_work(const struct grading_state *start, bool needs_compiler)
{
    g_autofree struct grading_state *state = g_memdup2(start, sizeof *start);
    g_autofree struct runner *runner = g_new(struct runner, 1);
    state->limit_ms = TRIAL_MS;
    g_snprintf(state->submission, sizeof state->submission, "%s/" GRADING_OBJECTS, start->work);
    runner_start(runner, state, (const char *const[]){"try", NULL}, (const char *const[]){NULL}, true);
    bool works = transcript_take_number(&runner->reader, 1) == 1 || (!needs_compiler && !runner->reader.failed);
    runner_stop(runner);
    return works;
}

/* All compilers give the same runs, so the system's is better than a weaker confinement. */
static bool does_work_somehow(struct grading_state *state)
{
    state->ignores_cc = false;
    if (does_work(state, true)) {
        return true;
    }
    state->ignores_cc = g_getenv("CC") != NULL && state->confinement != CONFINED_BY_LIMITS;
    return state->ignores_cc && does_work(state, true);
}

static void choose_for_c(struct grading_state *state)
{
    while (!does_work_somehow(state)) {
        if (state->confinement == CONFINED_BY_LIMITS) {
            g_strlcpy(
                state->fault,
                "the C compiler is missing or too old; install gcc 12 or later and libc6-dev, and name it with CC=NAME",
                sizeof state->fault);
            return;
        }
        state->confinement++;
    }
}

/* No confinement is given up for the sake of an interpreter. */
static void choose_for_others(struct grading_state *state, enum lab_language language)
{
    while (state->confinement != CONFINED_BY_LIMITS && !does_work(state, false)) {
        state->confinement++;
    }
    (language == LAB_JAVA ? jvm_choose : interpreter_choose)(state);
}

static void choose_confinements(struct checking *checking, struct checking_seconds seconds)
{
    struct grading_state *first = &checking->starts[LAB_C];
    g_autofree char *bubblewrap = g_find_program_in_path("bwrap");
    bool has_bubblewrap = bubblewrap != NULL && resolve(bubblewrap, first->bubblewrap, NULL);
    first->confinement = has_bubblewrap ? CONFINED_BY_BUBBLEWRAP : CONFINED_BY_LANDLOCK;
    if (!g_file_test("/proc/self/stat", G_FILE_TEST_EXISTS)) {
        g_strlcpy(first->fault, "CPU time cannot be counted without /proc; mount it", sizeof first->fault);
    }
    checking->starts[LAB_PYTHON] = checking->starts[LAB_JAVA] = *first;
    for (enum lab_language language = LAB_C; language < LAB_LANGUAGES; language++) {
        struct grading_state *state = &checking->starts[language];
        if (seconds.of[language] > 0 && language == LAB_C) {
            choose_for_c(state);
        } else if (seconds.of[language] > 0) {
            choose_for_others(state, language);
        }
        state->limit_ms = seconds.of[language] * 1000;
        state->work[0] = '\0';
    }
}

struct checking *checking_open(struct checking_seconds seconds, uint64_t first_seed, GError **error)
{
    char *folder = scratch_folder(error);
    if (folder == NULL) {
        return NULL;
    }
    struct checking *checking = g_new0(struct checking, 1);
    checking->folder = g_canonicalize_filename(folder, NULL);
    checking->first_seed = first_seed;
    g_free(folder);
    if (!make_work_folder(checking, &checking->starts[LAB_C], error)) {
        checking_close(checking);
        return NULL;
    }
    choose_confinements(checking, seconds);
    return checking;
}

/* A judge has its state mapped, and looks at `stopped` whenever it waits for a runner. */
static void stop_runners(const char *work, const char *why)
{
    g_autofree char *path = g_build_filename(work, GRADING_STATE, NULL);
    int file = open(path, O_WRONLY | O_CLOEXEC);
    ensure(strlen(why) < GRADING_TEXT_OCTETS);
    if (file >= 0) {
        (void)!pwrite(file, why, strlen(why) + 1, offsetof(struct grading_state, stopped));
        close(file);
    }
}

void checking_stop(const struct checking *checking)
{
    g_autoptr(GDir) folder = g_dir_open(checking->folder, 0, NULL);
    for (const char *name; folder != NULL && (name = g_dir_read_name(folder)) != NULL;) {
        g_autofree char *work = g_build_filename(checking->folder, name, NULL);
        stop_runners(work, "is stopped, because the grading was interrupted");
    }
}

void checking_close(struct checking *checking)
{
    scratch_remove(checking->folder);
    g_free(checking);
}

#define WITHOUT_SANDBOX                                                                                                \
    "Submissions run with limits, but without a sandbox: bubblewrap is missing or may not work here."

const char *checking_describe(const struct checking *checking)
{
    static const char *const lines[] = {
        [CONFINED_BY_BUBBLEWRAP] = "Each submission runs in a sandbox (bubblewrap).\n",
        [CONFINED_BY_LANDLOCK] = WITHOUT_SANDBOX "  Landlock keeps them from other files.\n",
        [CONFINED_BY_LIMITS] = WITHOUT_SANDBOX "  They can read your files.\n",
    };
    enum confinement weakest = CONFINED_BY_BUBBLEWRAP;
    for (enum lab_language language = LAB_C; language < LAB_LANGUAGES; language++) {
        weakest = MAX(weakest, checking->starts[language].confinement);
    }
    return lines[weakest];
}

/* ---- the judge's answer ---- */

/* Takes over the outcome. */
static struct submission_test *add_test(struct submission *submission, const struct lab_test *of,
                                        const struct check_outcome *outcome, const char *why, const char *summary)
{
    bool has_summary = summary != NULL && *summary != '\0';
    struct submission_test *test = g_new(struct submission_test, 1);
    *test = (struct submission_test){.name = g_strdup(of->name),
                                     .title = g_strdup(of->title),
                                     .why = g_strdup(why),
                                     .summary = has_summary || why == NULL ? g_strdup(summary)
                                                                           : g_strndup(why, strcspn(why, "\n")),
                                     .points = outcome_status(outcome) == STATUS_AS_EXPECTED ? (int)of->points : 0,
                                     .most = (int)of->points,
                                     .outcome = *outcome};
    g_ptr_array_add(submission->tests, test);
    submission->points += test->points;
    submission->most += test->most;
    return test;
}

static bool read_answer(struct submission *submission, const struct lab *lab, const GString *output)
{
    g_autoptr(GString) buffer = g_string_new(NULL);
    struct bytes json = json_parse(output->str, output->len, buffer), tests = json_member(json, "tests");
    for (struct json_item item = {0}; json_next(tests, &item) && item.index < lab->tests->len;) {
        g_autofree char *page = g_strdup_printf("%s/" PAGES "/%u.html", submission->work, item.index + 1);
        g_autofree char *why = json_get_text(item.value, "why");
        g_autofree char *summary = json_get_text(item.value, "summary");
        struct check_outcome outcome = {0};
        if (!outcome_from_json(item.value, &outcome)) {
            return false;
        }
        struct submission_test *test =
            add_test(submission, g_ptr_array_index(lab->tests, item.index), &outcome, why, summary);
        test->is_unloadable = json_get_bool(item.value, "load_failed");
        test->has_missed_faults = json_get_bool(item.value, "faults_missed");
        g_file_get_contents(page, &test->page, NULL, NULL);
    }
    submission->text = submission->tests->len == lab->tests->len ? json_get_text(json, "page") : NULL;
    return submission->text != NULL;
}

static void give_nothing(struct submission *submission, const struct lab *lab, const char *why)
{
    for (guint i = 0; i < lab->tests->len; i++) {
        struct check_outcome outcome = {.asked = 1};
        outcome_gap(&outcome, GAP_BUDGET, STATUS_BROKEN, "the submission exceeded its limits");
        add_test(submission, g_ptr_array_index(lab->tests, i), &outcome, why, why);
    }
    g_autofree char *number = lab->number == 0 ? g_strdup("Lab: ") : g_strdup_printf("Lab %d: ", submission->lab);
    submission->text =
        g_strdup_printf("%s%s\n\n   0 of %s\n\n%s\n", number, lab->title, COUNTED(submission->most, "point"), why);
}

static void leave_ungraded(struct submission *submission, const char *why)
{
    submission->most = 0;
    submission->text = g_strdup_printf("It could not be graded: %s%s", why, g_str_has_suffix(why, "\n") ? "" : "\n");
}

/* A judge without an answer has met its own limits, which only the student's nodes can drive it to, or has a fault. */
static void explain_silence(struct submission *submission, const struct lab *lab, const struct child *judge)
{
    bool has_no_memory = judge->end == CHILD_NO_MEMORY;
    if (submission->excess != NULL) {
        g_autofree char *why = g_strdup_printf("It was stopped, because it %s.", submission->excess);
        give_nothing(submission, lab, why);
    } else if (has_no_memory && confine_lacks_memory()) {
        leave_ungraded(submission, "its judge is out of memory: " CONFINE_LACKS_MEMORY);
    } else if (has_no_memory) {
        give_nothing(submission, lab,
                     "Its nodes do so much that their history needs more than the " G_STRINGIFY(
                         CONFINE_MEMORY_GIB) " GiB of memory that a submission may use.");
    } else if (judge->end == CHILD_OVER_CPU) {
        give_nothing(submission, lab,
                     "Its nodes do so much that checking their history needs more CPU time than a submission may use.");
    } else {
        leave_ungraded(submission, judge->errors->len > 0       ? judge->errors->str
                                   : judge->signal != 0         ? strsignal(judge->signal)
                                   : judge->end != CHILD_EXITED ? judge->reason
                                                                : "its judge gave no answer");
    }
}

/* ---- the judge ---- */

static void limit_judge(gpointer state)
{
    confine_limit(JUDGE_SECONDS(((const struct grading_state *)state)->limit_ms / 1000));
}

static char **command_of_judge(const struct checking *checking, const struct grading_state *state,
                               const struct lab *lab, char **extras)
{
    g_autoptr(GStrvBuilder) words = g_strv_builder_new();
    g_autofree char *program = installed_program();
    g_autofree char *pages = g_build_filename(state->work, PAGES, NULL);
    g_autofree char *page = g_build_filename(pages, "first.html", NULL);
    g_autofree char *seed = g_strdup_printf("--seed=%" G_GUINT64_FORMAT, checking->first_seed);
    g_strv_builder_add_many(words, program, "lab", "check", "--lab", state->lab, "--format", "json", "--report", page,
                            "--pages", pages, checking->first_seed == 0 ? NULL : seed, NULL);
    for (; extras != NULL && *extras != NULL; extras++) {
        if (lab_check_extras(NULL, lab, (char *[]){*extras, NULL}, NULL)) {
            g_strv_builder_add_many(words, "--with", *extras, NULL);
        }
    }
    return g_strv_builder_end(words);
}

static char **environment_of_judge(const struct checking *checking, const struct grading_state *state)
{
    g_autofree char *temporary = g_build_filename(state->work, GRADING_TEMPORARY, NULL);
    char **environment = g_environ_setenv(confine_environment(), GRADING_VARIABLE, state->work, TRUE);
    environment = state->ignores_cc ? g_environ_unsetenv(environment, "CC") : environment;
    environment = g_environ_setenv(environment, "TMPDIR", temporary, TRUE);
    return g_environ_setenv(environment, "XDG_CACHE_HOME", checking->folder, TRUE);
}

static struct child *start_judge(const struct checking *checking, struct grading_state *state, const struct lab *lab,
                                 char **extras, GError **error)
{
    g_auto(GStrv) words = command_of_judge(checking, state, lab, extras);
    g_auto(GStrv) environment = environment_of_judge(checking, state);
    g_autofree char *file = g_build_filename(state->work, GRADING_STATE, NULL);
    const struct child_options options = {.output = CHILD_CAPTURES,
                                          .errors = CHILD_CAPTURES,
                                          .folder = state->submission,
                                          .environment = environment,
                                          .is_zksim = true,
                                          .prepare = limit_judge,
                                          .self = state};
    bool ok = g_file_set_contents_full(file, (const char *)state, sizeof *state, G_FILE_SET_CONTENTS_NONE, 0600, error);
    return ok ? child_execute((const char *const *)words, &options) : NULL;
}

struct child *submission_begin(struct submission *submission, const struct checking *checking, const struct lab *lab,
                               const char *folder)
{
    g_autofree struct grading_state *state =
        g_memdup2(&checking->starts[submission->language], sizeof *checking->starts);
    g_autoptr(GError) error = NULL;
    submission->lab = (int)lab->number;
    bool ok = state->fault[0] == '\0' && resolve(lab->folder, state->lab, &error) &&
              resolve(folder, state->submission, &error) && make_work_folder(checking, state, &error);
    struct child *judge = ok ? start_judge(checking, state, lab, submission->extras, &error) : NULL;
    if (judge != NULL) {
        submission->work = g_strdup(state->work);
        submission->judge = judge;
    } else {
        leave_ungraded(submission, error != NULL ? error->message : state->fault);
    }
    return judge;
}

static int64_t unreaped_ms(const char *work)
{
    g_autofree char *path = g_build_filename(work, GRADING_STATE, NULL);
    int file = open(path, O_RDONLY | O_CLOEXEC);
    int64_t ms = 0;
    if (file >= 0) {
        (void)!pread(file, &ms, sizeof ms, offsetof(struct grading_state, unreaped_ms));
        close(file);
    }
    return ms;
}

/* Memory can grow faster than the judge looks at its state, so the largest process is killed at once. */
void submission_watch(struct submission *submission, struct submission_limits limits)
{
    const struct child *judge = submission->judge;
    if (judge == NULL || judge->end != CHILD_RUNS || (limits.seconds == 0 && limits.mebibytes == 0)) {
        return;
    }
    int64_t ended_ms = unreaped_ms(submission->work); /* first, so that a process that ends now does not count twice */
    struct process_usage usage = descendants_usage(judge->pid);
    int64_t late_ms = limits.seconds == 0 ? 0 : usage.cpu_ms + ended_ms - (int64_t)limits.seconds * 1000;
    bool is_too_large = limits.mebibytes > 0 && (uint64_t)usage.resident_octets > limits.mebibytes << 20;
    if (submission->excess == NULL && (is_too_large || late_ms > 0)) {
        submission->excess = g_strdup_printf("needs more than %" G_GUINT64_FORMAT " %s in all",
                                             is_too_large ? limits.mebibytes : limits.seconds,
                                             is_too_large ? "MiB of memory" : "s of CPU time");
        g_autofree char *why = g_strconcat("is stopped, because the submission ", submission->excess, NULL);
        stop_runners(submission->work, why);
    }
    if (is_too_large) {
        descendants_kill_with(usage.largest);
    } else if (late_ms > GRACE_MS) {
        kill(judge->pid, SIGKILL);
    }
}

void submission_end(struct submission *submission, const struct lab *lab, const struct child *judge)
{
    ensure(judge->end != CHILD_RUNS && submission->work != NULL);
    g_autofree struct grading_state *state = g_new0(struct grading_state, 1);
    g_autofree char *file = g_build_filename(submission->work, GRADING_STATE, NULL);
    g_autofree char *bytes = NULL;
    g_autoptr(GError) error = NULL;
    gsize size = 0;
    if (g_file_get_contents(file, &bytes, &size, &error)) {
        memcpy(state, bytes, MIN(size, sizeof *state));
    }
    submission->differs_alone = state->differs_alone;
    if (error != NULL || (state->fault[0] != '\0' && submission->excess == NULL)) {
        leave_ungraded(submission, error != NULL ? error->message : state->fault);
    } else if (judge->status > STATUS_BROKEN || !read_answer(submission, lab, judge->output)) {
        explain_silence(submission, lab, judge);
    }
    g_clear_pointer(&submission->work, scratch_remove);
    submission->judge = NULL;
}
