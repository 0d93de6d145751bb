/* Decides which tests run, and turns their results into points. */
#include <string.h>

#include "checker/labs/lab.h"
#include "sim/plugin/exec/supervisor.h"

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

static void clear_result(struct lab_result *result)
{
    g_free(result->why);
    g_free(result->page);
    g_free(result->notes);
    *result = (struct lab_result){0};
}

void lab_judge(const struct lab *lab, const struct lab_options *options, struct lab_score *score)
{
    *score = (struct lab_score){.does_run = true, .results = g_new0(struct lab_result, lab->tests->len)};
    g_autofree bool *wanted = find_wanted(lab, options);
    forget_compiler_options();
    /* C is fast enough in one process.  The sandbox counts on one, since it charges its CPU time and repeats its steps. */
    if (lab_is_python(lab) && exec_supervisor == NULL && !options->fails_fast && g_get_num_processors() > 1) {
        lab_try_parallel(lab, options, wanted, score);
    }
    bool has_loop = false, has_failed = false;
    for (guint i = 0; i < lab->tests->len; i++) {
        const struct lab_test *test = g_ptr_array_index(lab->tests, i);
        const struct lab_test *awaited = lab_awaited(lab, score, test);
        struct lab_result *result = &score->results[i];
        /* The outcome must not depend on which test ended first.  So what would have had other conditions runs again. */
        if (has_loop || awaited != NULL || (!result->passed && !has_failed && !result->wants_page)) {
            clear_result(result);
        }
        if (!wanted[i] || (has_failed && options->fails_fast)) {
            result->why = g_strdup("This test was not run.");
        } else if (awaited != NULL) {
            result->why = g_strdup_printf("It counts only after '%s'.", awaited->title);
        } else if (!result->has_run) {
            result->hurries = has_loop;
            result->wants_page = options->wants_all_pages || !has_failed;
            lab_try(lab, test, options, result);
            result->has_run = true;
        }
        has_failed = has_failed || (result->has_run && !result->passed);
        has_loop = has_loop || result->has_loop;
        score->does_run = score->does_run && !result->is_unable;
        score->most += test->points;
        score->points += result->passed ? test->points : 0;
    }
}

void lab_score_clear(const struct lab *lab, struct lab_score *score)
{
    for (guint i = 0; i < lab->tests->len; i++) {
        clear_result(&score->results[i]);
    }
    g_free(score->results);
}
