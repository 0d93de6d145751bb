/* Decides which tests run, and turns their results into points. */
#include <stdlib.h>
#include <string.h>

#include "checker/drivers/campaign/campaign.h"
#include "checker/drivers/labs/lab.h"
#include "protocol/base/ensure.h"
#include "sim/base/host/lost.h"
#include "sim/base/host/machine_share.h"
#include "sim/base/host/pool.h"
#include "sim/base/host/terminal.h"
#include "sim/plugin/exec/supervisor.h"

/* Tests differ in length.  With more of them than processors, a long one does not begin last and then run alone. */
#define TESTS_PER_PROCESSOR 4

const struct lab_test *lab_awaited(const struct lab *lab, const struct lab_score *score, const struct lab_test *test)
{
    for (guint i = 0; i < test->after->len; i++) {
        guint index = g_array_index(test->after, guint, i);
        if (!score->results[index].passed) {
            return g_ptr_array_index(lab->tests, index);
        }
    }
    return NULL;
}

/* Returns a new array that says for each test whether the options ask for it, or for a test that counts after it. */
static bool *find_wanted(const struct lab *lab, const struct lab_options *options)
{
    bool *wanted = g_new0(bool, lab->tests->len);
    for (guint i = lab->tests->len; i-- > 0;) {
        const struct lab_test *test = g_ptr_array_index(lab->tests, i);
        wanted[i] = wanted[i] || options->only == NULL || options->only == test;
        for (guint k = 0; wanted[i] && k < test->after->len; k++) {
            wanted[g_array_index(test->after, guint, k)] = true;
        }
    }
    return wanted;
}

/* Options such as -DNDEBUG would make a grade depend on who checks.  The choice of the compiler stays. */
static void forget_compiler_options(void)
{
    static const char *const variables[][2] = {{"CC", "CFLAGS"}, {"CXX", "CXXFLAGS"}};
    for (size_t i = 0; i < G_N_ELEMENTS(variables); i++) {
        const char *command = g_getenv(variables[i][0]);
        const char *options = command == NULL ? NULL : strstr(command, " -");
        if (options != NULL) {
            g_autofree char *compiler = g_strndup(command, (gsize)(options - command));
            g_setenv(variables[i][0], compiler, TRUE);
        }
        g_unsetenv(variables[i][1]);
    }
}

/* ---- tests side by side ---- */

struct side_by_side {
    const struct lab *lab;
    const struct lab_options *options;
    struct lab_score *score;
    const bool *is_wanted;
    bool *is_due; /* by test */
    bool has_loop;
    guint announced;
};

/* The lines keep the lab's order, so that they are the same each time.  A terminal also counts the later tests. */
static void announce_ended(struct side_by_side *tests)
{
    const GPtrArray *all = tests->lab->tests;
    const struct lab_result *results = tests->score->results;
    for (guint i = tests->announced; i < all->len && !tests->has_loop && !results[i].is_machine_fault; i++) {
        if (tests->is_wanted[i] && !results[i].has_run &&
            lab_awaited(tests->lab, tests->score, all->pdata[i]) == NULL) {
            break;
        }
        terminal_progress_end();
        tests->options->announce(tests->lab, tests->score, tests->announced++);
    }
    guint ended = 0, passed = 0;
    for (guint i = 0; i < all->len; i++) {
        ended += results[i].has_run;
        passed += results[i].passed;
    }
    terminal_progress((double)ended / all->len, "%u of %u tests have passed, and %u failed", passed, all->len,
                      ended - passed);
}

static bool choose_test(void *self, struct campaign_task *task)
{
    const struct side_by_side *tests = self;
    for (guint i = 0; i < tests->lab->tests->len && !tests->has_loop; i++) {
        if (tests->is_due[i] && lab_awaited(tests->lab, tests->score, tests->lab->tests->pdata[i]) == NULL) {
            tests->is_due[i] = false;
            task->subject = i;
            return true;
        }
    }
    return false;
}

/* The result is followed by those of its texts that are not NULL, each with its zero byte. */
static void try_test(void *self, const struct campaign_task *task, GString *answer)
{
    const struct side_by_side *tests = self;
    struct lab_result result = {.wants_page = tests->options->wants_all_pages, .has_run = true};
    lab_try(tests->lab, tests->lab->tests->pdata[task->subject], tests->options, &result);
    if (lost_reason() != NULL) {
        host_machine_failed(lost_reason());
    }
    g_string_append_len(answer, (const char *)&result, sizeof result);
    const char *const texts[] = {result.why, result.summary, result.page, result.notes};
    for (size_t i = 0; i < G_N_ELEMENTS(texts); i++) {
        if (texts[i] != NULL) {
            g_string_append_len(answer, texts[i], (gssize)strlen(texts[i]) + 1);
        }
    }
}

static enum campaign_verdict take_test(void *self, const struct campaign_task *task, const struct pool_result *sent)
{
    struct side_by_side *tests = self;
    struct lab_result *result = &tests->score->results[task->subject];
    if (sent->answer == NULL) {
        return CAMPAIGN_NO_RESULT;
    }
    ensure(sent->answer->len >= sizeof *result);
    memcpy(result, sent->answer->str, sizeof *result);
    const char *next = sent->answer->str + sizeof *result;
    char **const texts[] = {&result->why, &result->summary, &result->page, &result->notes};
    for (size_t i = 0; i < G_N_ELEMENTS(texts); i++) {
        if (*texts[i] != NULL) {
            *texts[i] = g_strdup(next);
            next += strlen(next) + 1;
        }
    }
    tests->has_loop = tests->has_loop || result->has_loop;
    if (tests->options->announce != NULL) {
        announce_ended(tests);
    }
    return result->passed ? CAMPAIGN_PASSED : CAMPAIGN_FAILED;
}

/* A result stays empty if its process has died, so that test runs again.  Returns how many were announced. */
static guint try_side_by_side(const struct lab *lab, const struct lab_options *options, const bool *wanted,
                              struct lab_score *score)
{
    g_autofree bool *is_due = g_memdup2(wanted, lab->tests->len * sizeof *wanted);
    struct side_by_side tests = {.lab = lab, .options = options, .score = score, .is_wanted = wanted, .is_due = is_due};
    unsigned jobs = TESTS_PER_PROCESSOR * machine_share().processors;
    campaign_run(&(struct campaign){.jobs = MIN(jobs, POOL_JOBS_MAX),
                                    .survives_machine = true,
                                    .self = &tests,
                                    .choose = choose_test,
                                    .work = try_test,
                                    .forks_anew = true,
                                    .take = take_test});
    terminal_progress_end();
    return tests.announced;
}

/* ---- points ---- */

void lab_test_outcome(const struct lab_test *test, const struct lab_result *result, struct check_outcome *outcome)
{
    outcome->asked = 1;
    if (result->is_machine_fault) {
        outcome_gap(outcome, GAP_WORKER_LOST, STATUS_MACHINE, "%s", result->why);
    } else if (!result->has_run || result->is_unable) {
        outcome_gap(outcome, GAP_LEFT_OUT, STATUS_BROKEN, "'%s' did not run", test->title);
    } else if (result->is_cut_short || result->is_over_limit) {
        outcome_gap(outcome, GAP_BUDGET, STATUS_BROKEN, "'%s' did not end within its limits", test->title);
    } else if (result->is_idle) {
        outcome_gap(outcome, GAP_NOTHING_TO_CHECK, STATUS_BROKEN, "'%s' had nothing to check", test->title);
    } else {
        outcome->checked = 1;
        if (!result->passed) {
            outcome_fail(outcome, "'%s' fails", test->title);
        }
    }
    g_auto(GStrv) notes = g_strsplit_set(result->notes == NULL ? "" : result->notes, "\n", -1);
    for (char **note = notes; *note != NULL && **note != '\0'; note++) {
        outcome_gap(outcome, GAP_LEFT_OUT, STATUS_AS_EXPECTED, "%s", g_strchug(*note));
    }
    ensure(result->passed == (outcome_status(outcome) == STATUS_AS_EXPECTED));
}

static void add_points(const struct lab_test *test, const struct lab_result *result, struct lab_score *score)
{
    struct check_outcome outcome = {0};
    lab_test_outcome(test, result, &outcome);
    score->points += outcome_status(&outcome) == STATUS_AS_EXPECTED ? test->points : 0;
    outcome_add(&score->outcome, &outcome);
    outcome_clear(&outcome);
}

static void clear_result(struct lab_result *result)
{
    g_free(result->why);
    g_free(result->summary);
    g_free(result->page);
    g_free(result->notes);
    *result = (struct lab_result){0};
}

static bool lies_within(const char *folder)
{
    g_autofree char *here = realpath(".", NULL), *top = realpath(folder, NULL);
    return here != NULL && top != NULL && g_str_has_prefix(here, top) && here[strlen(top)] == '/';
}

void lab_judge(const struct lab *lab, const struct lab_options *options, struct lab_score *score)
{
    *score = (struct lab_score){.does_run = true, .results = g_new0(struct lab_result, lab->tests->len)};
    g_autofree bool *wanted = find_wanted(lab, options);
    score->is_for_author = lies_within(lab->folder);
    forget_compiler_options();
    /* C is fast enough in one process, and Java would warm up a JVM for each test.
     * The sandbox counts on one, to charge its CPU time and repeat its steps. */
    bool is_parallel = lab_language_of(lab) == LAB_PYTHON && exec_supervisor == NULL && !options->fails_fast &&
                       machine_share().processors > 1;
    guint announced = is_parallel ? try_side_by_side(lab, options, wanted, score) : 0;
    bool has_loop = false, has_runaway = false, has_failed = false;
    for (guint i = 0; i < lab->tests->len; i++) {
        const struct lab_test *test = g_ptr_array_index(lab->tests, i);
        const struct lab_test *awaited = lab_awaited(lab, score, test);
        struct lab_result *result = &score->results[i];
        bool wants_page = options->wants_all_pages || (options->wants_first_page && !has_failed);
        /* It must not matter which test ended first.  So what would have had other conditions runs again. */
        if (has_loop || awaited != NULL ||
            (!result->passed && wants_page && !result->wants_page && !result->has_runaway)) {
            clear_result(result);
        }
        if (!wanted[i] || (has_failed && options->fails_fast)) {
            result->why = g_strdup("This test was not run.");
        } else if (awaited != NULL) {
            result->why = g_strdup_printf("It counts only after '%s'.", awaited->title);
        } else if (has_runaway) {
            result->why = g_strdup("This test was not run, because the program computes or allocates without end.");
        } else if (!result->has_run) {
            result->hurries = has_loop;
            result->wants_page = wants_page;
            lab_try(lab, test, options, result);
            result->has_run = true;
        }
        has_failed = has_failed || (result->has_run && !result->passed && !test->is_explained_last);
        has_loop = has_loop || result->has_loop;
        has_runaway = has_runaway || result->has_runaway;
        score->does_run = score->does_run && !result->is_unable;
        score->most += test->points;
        if (wanted[i]) {
            add_points(test, result, score);
        }
        if (options->announce != NULL && i == announced && !result->is_machine_fault) {
            options->announce(lab, score, announced++);
        }
    }
    outcome_add_lost(&score->outcome);
}

void lab_score_clear(const struct lab *lab, struct lab_score *score)
{
    for (guint i = 0; i < lab->tests->len; i++) {
        clear_result(&score->results[i]);
    }
    g_free(score->results);
    outcome_clear(&score->outcome);
}
