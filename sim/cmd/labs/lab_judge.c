#include <string.h>

#include "checker/guarantee.h"
#include "checker/passes/check_all.h"
#include "sim/cmd/expect/expect.h"
#include "sim/cmd/labs/lab.h"
#include "sim/cmd/render/results.h"
#include "sim/plugin/contain.h"
#include "sim/words/output_file.h"

/* ---- running the tests --------------------------------------------------------------------------------------------------- */

static char *repeat_of(const struct lab_test *test, uint64_t seed)
{
    const struct run_options none = {0};
    return command_line_of_run(test->scenario, seed, &none);
}

/* result->why tells what broke, and stays NULL if the run was as the test expects. */
static bool judge_run(const struct lab_test *test, const struct scenario *scenario, const struct record *record,
                      struct lab_result *result, GError **error)
{
    uint64_t seed = result->seed;
    result->is_cut_short = result->hurries && contain_has_cut_short();
    if (result->is_cut_short) {
        result->why = g_strdup("This test was not run to its end, because a function does not return.");
        return true;
    }
    GString *why = g_string_new(NULL);
    bool passed = judge(scenario, record, why) && (test->frame != NULL || judge_warnings(record, why));
    if (!passed && test->frame != NULL) {
        char *repeat = repeat_of(test, seed);
        g_string_printf(
            why,
            "Nothing went wrong in this run.  Your scenario has to break a rule with each seed that is tried.\n\n"
            "To see that run, in the folder of your file:\n  %s --record messages --history run.db\n  zksim show "
            "run.db\n",
            repeat);
        g_free(repeat);
    } else if (!passed && main_violation(record, NULL) != NULL) {
        char *repeat = repeat_of(test, seed);
        bool ok = lab_tell(scenario, seed, repeat, result, error);
        g_free(repeat);
        g_string_free(why, TRUE);
        return ok;
    }
    result->why = g_string_free(why, passed);
    return true;
}

/* False with an error when the file does not compile or the test cannot run. */
static bool run_seed(const struct lab_test *test, struct record *record, struct lab_result *result, GError **error)
{
    uint64_t seed = result->seed;
    const struct run_options options = {0};
    const struct simulation_options simulation = {.seed = seed, .version = program_version};
    struct scenario *scenario = command_load_scenario(test->scenario, seed, &options, error);
    GString *unfit = g_string_new(NULL);
    if (scenario != NULL && test->frame != NULL && !lab_scenario_fits(test, scenario, unfit)) {
        scenario_free(scenario);
        result->why = g_string_free(unfit, FALSE);
        return true;
    }
    g_string_free(unfit, TRUE);
    contain_hurry(result->hurries);
    bool ok = scenario != NULL && simulation_run(scenario, &simulation, record, error);
    if (ok) {
        check_all(record);
        ok = judge_run(test, scenario, record, result, error);
    }
    scenario_free(scenario);
    return ok;
}

static bool run_test(const struct lab_test *test, struct record *record, struct lab_result *result, GError **error)
{
    if (test->explores) {
        bool ok = lab_search(test, result, error);
        result->passed = ok && result->why == NULL;
        return ok;
    }
    for (uint64_t seed = test->first_seed; seed <= test->last_seed && result->why == NULL; seed++) {
        result->seed = seed;
        if (!run_seed(test, record, result, error)) {
            return false;
        }
    }
    result->passed = result->why == NULL;
    return true;
}

/* The student's scenario shows what is wrong with the file as it was given, also when his own is right by now. */
static bool run_given(const struct lab *lab, const struct lab_test *test, struct record *record,
                      struct lab_result *result, GError **error)
{
    char *folder = lab_open_given(lab, test->scenario, error);
    if (folder == NULL) {
        return false;
    }
    struct lab_test there = *test;
    there.scenario = g_build_filename(folder, test->scenario, NULL);
    bool ok = run_test(&there, record, result, error);
    if (result->why != NULL) {
        GString *why = g_string_new(result->why);
        g_free(result->why);
        g_string_replace(why, there.scenario, test->scenario, 0);
        result->why = g_string_free(why, FALSE);
    }
    g_free(there.scenario);
    lab_close_given(lab, test->scenario, folder);
    return ok;
}

static bool has_passed(const struct lab *lab, const struct lab_score *score, const struct lab_test *test)
{
    guint index;
    return test == NULL || (g_ptr_array_find(lab->tests, test, &index) && score->results[index].passed);
}

void lab_judge(const struct lab *lab, struct lab_score *score)
{
    *score = (struct lab_score){.does_run = true, .results = g_new0(struct lab_result, lab->tests->len)};
    struct record *record = record_new();
    bool has_loop = false;
    for (guint i = 0; i < lab->tests->len; i++) {
        const struct lab_test *test = g_ptr_array_index(lab->tests, i);
        struct lab_result *result = &score->results[i];
        GError *error = NULL;
        result->hurries = has_loop;
        score->most += test->points;
        if (!has_passed(lab, score, test->after)) {
            result->why = g_strdup_printf("It counts only after '%s'.", test->after->title);
        } else if (!(lab->is_mistaken && test->frame != NULL ? run_given(lab, test, record, result, &error)
                                                             : run_test(test, record, result, &error))) {
            score->does_run = false;
            result->why = g_strdup(error->message);
            g_error_free(error);
        }
        has_loop = has_loop || contain_is_hurrying();
        score->points += result->passed ? test->points : 0;
    }
    record_free(record);
}

void lab_score_clear(const struct lab *lab, struct lab_score *score)
{
    for (guint i = 0; i < lab->tests->len; i++) {
        g_free(score->results[i].why);
        g_free(score->results[i].page);
    }
    g_free(score->results);
}

/* ---- telling the student --------------------------------------------------------------------------------------------------- */

static const struct lab_result *first_failure(const struct lab *lab, const struct lab_score *score, guint *index)
{
    for (*index = 0; *index < lab->tests->len; (*index)++) {
        if (!score->results[*index].passed) {
            return &score->results[*index];
        }
    }
    return NULL;
}

static void add_seed(const struct lab_result *result, GString *out)
{
    if (result->seed > 0) {
        g_string_append_printf(out, " with seed %" G_GUINT64_FORMAT, result->seed);
    }
}

static void add_text(const struct lab *lab, const struct lab_score *score, GString *out)
{
    guint index;
    const struct lab_result *failure = first_failure(lab, score, &index);
    g_string_append_printf(out, "Lab %" G_GUINT64_FORMAT ": %s\n\n", lab->number, lab->title);
    if (!score->does_run) {
        g_string_append_printf(out, "%s\n\n", failure->why);
    }
    for (guint i = 0; i < lab->tests->len; i++) {
        const struct lab_test *test = g_ptr_array_index(lab->tests, i);
        const struct lab_result *result = &score->results[i];
        g_string_append_printf(out, "%4u/%-3u  %s", result->passed ? test->points : 0, test->points, test->title);
        if (!has_passed(lab, score, test->after)) {
            g_string_append_printf(out, ": counts after '%s'", test->after->title);
        } else if (result->is_cut_short) {
            g_string_append(out, ": not run to its end, because a function does not return");
        } else if (!result->passed && score->does_run) {
            g_string_append(out, ": fails");
            add_seed(result, out);
        }
        g_string_append_c(out, '\n');
    }
    g_string_append_printf(out, "%4u of %u points\n", score->points, score->most);
    if (failure != NULL && score->does_run) {
        const struct lab_test *test = g_ptr_array_index(lab->tests, index);
        g_string_append_printf(out, "\n%s: what happened", test->title);
        add_seed(failure, out);
        g_string_append_printf(out, "\n\n%s", failure->why);
    }
}

static void add_json(const struct lab *lab, const struct lab_score *score, GString *out)
{
    json_object(out, NULL);
    json_uint(out, "lab", lab->number);
    json_uint(out, "points", score->points);
    json_uint(out, "most", score->most);
    json_bool(out, "compiles", score->does_run);
    json_array(out, "tests");
    for (guint i = 0; i < lab->tests->len; i++) {
        const struct lab_test *test = g_ptr_array_index(lab->tests, i);
        const struct lab_result *result = &score->results[i];
        json_object(out, NULL);
        json_string(out, "title", test->title);
        json_uint(out, "points", result->passed ? test->points : 0);
        json_uint(out, "most", test->points);
        json_string(out, "why", result->why == NULL ? "" : result->why);
        json_object_end(out);
    }
    json_array_end(out);
    GString *page = g_string_new(NULL);
    add_text(lab, score, page);
    json_string(out, "page", page->str);
    json_line_end(out);
    g_string_free(page, TRUE);
}

static void add_junit(const struct lab *lab, const struct lab_score *score, GString *out)
{
    uint64_t failures = 0;
    for (guint i = 0; i < lab->tests->len; i++) {
        failures += !score->results[i].passed;
    }
    report_junit_begin(out, lab->tests->len, failures, 0);
    for (guint i = 0; i < lab->tests->len; i++) {
        const struct lab_test *test = g_ptr_array_index(lab->tests, i);
        report_junit_case(out, lab->title, test->title, score->results[i].why);
    }
    report_junit_end(out);
}

void lab_print(const struct lab *lab, const struct lab_score *score, enum format format)
{
    GString *out = g_string_new(NULL);
    (format == FORMAT_JSON ? add_json : format == FORMAT_JUNIT ? add_junit : add_text)(lab, score, out);
    command_print(out->str);
    g_string_free(out, TRUE);
}

bool lab_write_page(const struct lab *lab, const struct lab_score *score, const char *path, GError **error)
{
    guint index;
    const struct lab_result *failure = first_failure(lab, score, &index);
    const char *page = failure == NULL ? NULL : failure->page;
    return page != NULL && output_write(path, OUTPUT_PAGE, page, strlen(page), error);
}
