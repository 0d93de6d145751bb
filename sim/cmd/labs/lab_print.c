#include "sim/cmd/labs/lab_print.h"

#include <stdio.h>
#include <string.h>

#include "plots/page/page.h"
#include "sim/base/text/json.h"
#include "sim/base/text/plural.h"
#include "sim/base/text/shell_word.h"
#include "sim/cmd/cli/command.h"
#include "sim/cmd/render/junit.h"
#include "sim/store/output/output_folder.h"

/* ---- the list of labs ---- */

/* A course begins with using ZooKeeper.  A lecturer's own tracks come last. */
static const struct {
    const char *name, *heading;
} tracks[] = {{"using", "Using ZooKeeper"}, {"building", "Building ZooKeeper"}, {NULL, "Other labs"}};

static int track_of(const struct lab *lab)
{
    int track = 0;
    while (tracks[track].name != NULL && strcmp(tracks[track].name, lab->track) != 0) {
        track++;
    }
    return track;
}

static gint compare_in_course(gconstpointer a, gconstpointer b)
{
    const struct lab *left = *(struct lab *const *)a, *right = *(struct lab *const *)b;
    return track_of(left) != track_of(right) ? track_of(left) - track_of(right)
                                             : (left->order > right->order) - (left->order < right->order);
}

void labs_add_table(GPtrArray *labs, GString *out)
{
    g_ptr_array_sort(labs, compare_in_course);
    int width = 0;
    for (guint i = 0; i < labs->len; i++) {
        width = MAX(width, (int)strlen(((const struct lab *)labs->pdata[i])->title));
    }
    g_string_append_printf(out, "%3s  %-*s  %7s  %-12s  %s\n", "lab", width, "title", "minutes", "languages", "file");
    for (guint i = 0; i < labs->len; i++) {
        const struct lab *lab = labs->pdata[i];
        if (i == 0 || track_of(lab) != track_of(labs->pdata[i - 1])) {
            g_string_append_printf(out, "\n%s\n", tracks[track_of(lab)].heading);
        }
        g_autofree char *languages =
            g_strjoin(", ", lab_language(lab), lab->translation == NULL ? NULL : lab_language(lab->translation), NULL);
        g_string_append_printf(out, "%3" G_GUINT64_FORMAT "  %-*s  %7" G_GUINT64_FORMAT "  %-12s  %s\n", lab->number,
                               width, lab->title, lab->minutes, languages, lab->file);
    }
}

void labs_add_json(const GPtrArray *labs, GString *out)
{
    for (guint i = 0; i < labs->len; i++) {
        const struct lab *lab = labs->pdata[i];
        json_object(out, NULL);
        json_uint(out, "lab", lab->number);
        json_string(out, "title", lab->title);
        json_uint(out, "minutes", lab->minutes);
        json_string(out, "file", lab->file);
        json_array(out, "languages");
        for (const struct lab *version = lab; version != NULL; version = version->translation) {
            json_string(out, NULL, lab_language(version));
        }
        json_array_end(out);
        json_string(out, "track", lab->track);
        json_uint(out, "order", lab->order);
        json_line_end(out);
    }
}

/* ---- points ---- */

/* The index of the next test that ran and failed, or the number of tests. */
static guint next_failure(const struct lab *lab, const struct lab_score *score, guint index)
{
    while (index < lab->tests->len && (score->results[index].passed || !score->results[index].has_run)) {
        index++;
    }
    return index;
}

static guint explained_failure(const struct lab *lab, const struct lab_score *score)
{
    guint first = next_failure(lab, score, 0), index = first;
    while (index < lab->tests->len && ((const struct lab_test *)lab->tests->pdata[index])->is_explained_last) {
        index = next_failure(lab, score, index + 1);
    }
    return index < lab->tests->len ? index : first;
}

static void add_seed(const struct lab_result *result, GString *out)
{
    if (result->seed > 0) {
        g_string_append_printf(out, " with seed %" G_GUINT64_FORMAT, result->seed);
    }
}

/* A file that does not compile gives all tests the same reason, which is told once.  Only its place may differ. */
static void add_obstacles(const struct lab *lab, const struct lab_score *score, GString *out)
{
    g_autoptr(GHashTable) reasons = g_hash_table_new(NULL, NULL);
    for (guint i = 0; i < lab->tests->len; i++) {
        const struct lab_result *result = &score->results[i];
        if (result->is_unable && g_hash_table_add(reasons, GUINT_TO_POINTER(result->obstacle))) {
            g_string_append_printf(out, "\n%s\n", result->why);
        }
    }
}

static void add_points(const struct lab *lab, const struct lab_score *score, guint index, GString *out)
{
    const struct lab_test *test = g_ptr_array_index(lab->tests, index);
    const struct lab_test *awaited = lab_awaited(lab, score, test);
    const struct lab_result *result = &score->results[index];
    if (index == 0) {
        g_string_append(out, "Lab");
        if (lab->number > 0) {
            g_string_append_printf(out, " %" G_GUINT64_FORMAT, lab->number);
        }
        g_string_append_printf(out, ": %s\n\n", lab->title);
    }
    g_string_append_printf(out, "%4u/%-3u  %s", result->passed ? test->points : 0, test->points, test->title);
    if (awaited != NULL) {
        g_string_append_printf(out, ": counts after '%s'", awaited->title);
    } else if (!result->has_run) {
        g_string_append(out, ": not run");
    } else if (result->is_cut_short) {
        g_string_append(out, ": not run to its end, because a function does not return");
    } else if (!result->passed && !result->is_unable) {
        g_string_append(out, ": fails");
        add_seed(result, out);
        g_string_append(out, result->is_idle         ? " (nothing to check)"
                             : result->is_over_limit ? " (stopped at a limit)"
                                                     : "");
    } else if (result->passed && result->has_searched) {
        g_string_append(out, result->has_stopped_search ? " (the search stopped at its limit)"
                                                        : " (the search was complete)");
    }
    g_string_append_c(out, '\n');
}

void lab_print_test(const struct lab *lab, const struct lab_score *score, guint index)
{
    g_autoptr(GString) out = g_string_new(NULL);
    add_points(lab, score, index, out);
    command_print(out->str);
    fflush(stdout);
}

static void add_stories(const struct lab *lab, const struct lab_score *score, bool tells_all, GString *out)
{
    g_autoptr(GString) others = g_string_new(NULL);
    guint first = explained_failure(lab, score);
    for (guint i = next_failure(lab, score, 0); i < lab->tests->len; i = next_failure(lab, score, i + 1)) {
        const struct lab_test *test = g_ptr_array_index(lab->tests, i);
        const struct lab_result *result = &score->results[i];
        if (result->is_unable) {
            continue;
        }
        if (tells_all || i == first) {
            g_string_append_printf(out, "\n%s: what happened", test->title);
            add_seed(result, out);
            g_string_append_printf(out, "\n\n%s%s", result->why, g_str_has_suffix(result->why, "\n") ? "" : "\n");
        } else {
            g_string_append(others, "  --test");
            shell_add_word(others, test->name);
            g_string_append_c(others, '\n');
        }
    }
    if (others->len > 0) {
        g_string_append_printf(
            out, "\nFor the story and HTML report of another test, add one of these to the command:\n%s\n",
            others->str);
    }
}

static void add_notes(const struct lab *lab, const struct lab_score *score, GString *out)
{
    const char *heading = "\nFor the author of the lab; this costs no points:\n";
    for (guint i = 0; i < lab->tests->len; i++) {
        if (score->results[i].notes != NULL) {
            g_string_append_printf(out, "%s%s", heading, score->results[i].notes);
            heading = "";
        }
        if (score->results[i].passed && score->results[i].fallback_runs > 0) {
            g_string_append_printf(out, "  So the test ran its fallback, which found nothing in %s.\n",
                                   COUNTED(score->results[i].fallback_runs, "run"));
        }
    }
}

/* A gap that costs no points is one of the lab, which a student cannot mend. */
static void add_gaps(const struct lab *lab, const struct lab_score *score, GString *out)
{
    struct check_outcome own = {0};
    for (guint i = 0; i < lab->tests->len; i++) {
        if (score->results[i].has_run && !score->results[i].passed) {
            struct lab_result result = score->results[i];
            struct check_outcome of_test = {0};
            result.notes = NULL;
            lab_test_outcome(lab->tests->pdata[i], &result, &of_test);
            outcome_add(&own, &of_test);
            outcome_clear(&of_test);
        }
    }
    const bool tells_all = score->is_for_author || outcome_status(&score->outcome) > STATUS_BROKEN;
    const struct check_outcome *told = tells_all ? &score->outcome : &own;
    if (outcome_status(told) > STATUS_BROKEN ||
        (outcome_result(told) == RESULT_INCOMPLETE && (tells_all || told->asked > 0))) {
        g_autofree char *gaps = outcome_gaps_text(told);
        g_string_append_printf(out, "Incomplete: %s\n", gaps);
    }
    outcome_clear(&own);
}

static void add_conclusion(const struct lab *lab, const struct lab_score *score, bool tells_all, GString *out)
{
    g_string_append_printf(out, "%4u of %s\n", score->points, COUNTED(score->most, "point"));
    add_gaps(lab, score, out);
    if (score->is_for_author) {
        add_notes(lab, score, out);
    }
    add_obstacles(lab, score, out);
    add_stories(lab, score, tells_all, out);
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
        json_string(out, "name", test->name);
        json_string(out, "title", test->title);
        json_uint(out, "points", result->passed ? test->points : 0);
        json_uint(out, "most", test->points);
        json_string(out, "why", result->why == NULL ? "" : result->why);
        json_string(out, "summary", result->summary != NULL ? result->summary : "");
        json_bool(out, "ran", result->has_run);
        json_string(out, "notes", result->notes == NULL ? "" : result->notes);
        json_bool(out, "load_failed", result->is_unloadable);
        json_bool(out, "faults_missed", result->has_missed_faults);
        struct check_outcome outcome = {0};
        lab_test_outcome(test, result, &outcome);
        outcome_json(out, &outcome);
        outcome_clear(&outcome);
        json_object_end(out);
    }
    json_array_end(out);
    GString *page = g_string_new(NULL);
    for (guint i = 0; i < lab->tests->len; i++) {
        add_points(lab, score, i, page);
    }
    add_conclusion(lab, score, true, page);
    json_string(out, "page", page->str);
    outcome_json(out, &score->outcome);
    json_line_end(out);
    g_string_free(page, TRUE);
}

static void add_junit(const struct lab *lab, const struct lab_score *score, GString *out)
{
    g_autoptr(GString) cases = g_string_new(NULL);
    struct junit_counts counts = {0};
    for (guint i = 0; i < lab->tests->len; i++) {
        const struct lab_test *test = g_ptr_array_index(lab->tests, i);
        struct check_outcome outcome = {0};
        lab_test_outcome(test, &score->results[i], &outcome);
        /* A test that --test leaves out costs no status. */
        struct gaps *left_out = &outcome.gaps[GAP_LEFT_OUT];
        left_out->status = MIN(left_out->status, score->outcome.gaps[GAP_LEFT_OUT].status);
        junit_case(cases, lab->title, test->title, &outcome, score->results[i].why, NULL);
        junit_count(&counts, &outcome);
        outcome_clear(&outcome);
    }
    junit_begin(out, &counts);
    g_string_append(out, cases->str);
    junit_end(out);
}

void lab_print(const struct lab *lab, const struct lab_score *score, enum format format)
{
    GString *out = g_string_new(NULL);
    if (format == FORMAT_TEXT) {
        add_conclusion(lab, score, false, out);
    } else {
        (format == FORMAT_JSON ? add_json : add_junit)(lab, score, out);
    }
    command_print(out->str);
    g_string_free(out, TRUE);
}

void lab_print_unjudged(const struct lab *lab, const struct lab_score *score, enum format format)
{
    g_autoptr(GString) out = g_string_new(NULL);
    if (format == FORMAT_JSON) {
        json_object(out, NULL);
        json_uint(out, "lab", lab->number);
        outcome_json(out, &score->outcome);
        json_line_end(out);
    } else if (format == FORMAT_JUNIT) {
        add_junit(lab, score, out);
    }
    command_print(out->str);
}

bool lab_write_page(const struct lab *lab, const struct lab_score *score, const char *path, GError **error)
{
    guint index = explained_failure(lab, score);
    const char *page = index == lab->tests->len ? NULL : score->results[index].page;
    return page != NULL && output_write(path, OUTPUT_PAGE, page, strlen(page), error);
}

bool lab_write_pages(const struct lab *lab, const struct lab_score *score, const char *folder, GError **error)
{
    struct output_folder *pages = output_folder_begin(folder, error);
    bool ok = pages != NULL;
    for (guint i = 0; ok && i < lab->tests->len; i++) {
        const struct lab_result *result = &score->results[i];
        g_autofree char *name = g_strdup_printf("%u.html", i + 1);
        if (result->passed) {
            output_folder_drop_own(pages, name, OUTPUT_PAGE);
            continue;
        }
        g_autoptr(GString) page = g_string_new(result->page);
        if (result->page == NULL) {
            page_add_plain(page, ((const struct lab_test *)lab->tests->pdata[i])->title, result->why);
        }
        ok = output_folder_write(pages, name, OUTPUT_PAGE, page->str, error);
    }
    return pages != NULL && output_folder_end(pages, ok, error);
}
