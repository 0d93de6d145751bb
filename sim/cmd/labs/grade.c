#include "sim/cmd/labs/grade.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include <gio/gio.h>

#include "sim/cmd/cli/installed.h"
#include "sim/cmd/labs/submission.h"
#include "sim/cmd/render/results.h"
#include "sim/words/output_file.h"

/* ---- the class ------------------------------------------------------------------------------------------------------------- */

static void free_submission(gpointer at)
{
    submission_free(at);
}

static gint compare_names(gconstpointer a, gconstpointer b)
{
    return strcmp((*(struct submission *const *)a)->name, (*(struct submission *const *)b)->name);
}

/* By folder names; NULL with an error if there are none. */
static GPtrArray *find_submissions(const char *class, GError **error)
{
    GDir *dir = g_dir_open(class, 0, error);
    if (dir == NULL) {
        return NULL;
    }
    GPtrArray *found = g_ptr_array_new_with_free_func(free_submission);
    const char *name;
    while ((name = g_dir_read_name(dir)) != NULL) {
        char *path = g_build_filename(class, name, NULL);
        if (name[0] != '.' && g_file_test(path, G_FILE_TEST_IS_DIR)) {
            g_ptr_array_add(found, submission_new(name));
        } else if (g_str_has_suffix(name, ".c")) {
            g_printerr("zksim: %s is not graded: put it into a folder with the student's name\n", path);
        }
        g_free(path);
    }
    g_dir_close(dir);
    g_ptr_array_sort(found, compare_names);
    if (found->len == 0) {
        g_set_error(error, COMMAND_ERROR, 0, "%s has no folders: one for each student is needed", class);
        g_clear_pointer(&found, g_ptr_array_unref);
    }
    return found;
}

struct work {
    const GPtrArray *labs;
    const struct lab *lab;
    const char *class;
    const struct checking *checking;
};

static void check_one(gpointer at, gpointer self)
{
    struct submission *submission = at;
    const struct work *work = self;
    g_autofree char *own = g_build_filename(work->class, submission->name, NULL);
    g_autofree char *folder = lab_find_folder(work->labs, own);
    const struct lab *lab = work->lab;
    for (guint i = 0; lab == NULL && i < work->labs->len; i++) {
        const struct lab *one = g_ptr_array_index(work->labs, i);
        g_autofree char *file = g_build_filename(folder, one->file, NULL);
        lab = g_file_test(file, G_FILE_TEST_EXISTS) ? one : NULL;
    }
    if (lab == NULL) {
        submission->text = g_strdup("It could not be checked: this folder has no file of a lab\n");
    } else {
        submission_check(submission, work->checking, lab, folder);
    }
}

static void check_all_of(GPtrArray *submissions, struct work *work, uint64_t jobs)
{
    GThreadPool *pool = g_thread_pool_new(check_one, work, (int)jobs, FALSE, NULL);
    for (guint i = 0; i < submissions->len; i++) {
        g_thread_pool_push(pool, g_ptr_array_index(submissions, i), NULL);
    }
    g_thread_pool_free(pool, FALSE, TRUE);
}

/* ---- its files ------------------------------------------------------------------------------------------------------------- */

/* A cell that no spreadsheet takes for a formula. */
static void add_cell(GString *out, const char *text)
{
    g_string_append_c(out, '"');
    if (strchr("=+-@\t\r", text[0]) != NULL && text[0] != '\0') {
        g_string_append_c(out, '\'');
    }
    for (; *text != '\0'; text++) {
        g_string_append(out, *text == '"' ? "\"" : "");
        g_string_append_c(out, *text);
    }
    g_string_append_c(out, '"');
}

static bool write_file(const char *folder, const char *name, const char *ending, enum output_kind kind,
                       const char *text, GError **error)
{
    char *file = g_strconcat(name, ending, NULL);
    char *path = g_build_filename(folder, file, NULL);
    bool ok = output_write(path, kind, text, strlen(text), error);
    g_free(path);
    g_free(file);
    return ok;
}

static bool write_files(const GPtrArray *submissions, const char *folder, GError **error)
{
    if (g_mkdir_with_parents(folder, 0755) != 0) {
        g_set_error(error, COMMAND_ERROR, 0, "cannot make the folder %s: %s", folder, g_strerror(errno));
        return false;
    }
    GString *table = g_string_new("\"student\",\"points\",\"most\",\"note\",\"lab\"\r\n");
    bool ok = true;
    for (guint i = 0; ok && i < submissions->len; i++) {
        const struct submission *submission = g_ptr_array_index(submissions, i);
        add_cell(table, submission->name);
        g_string_append_printf(table, ",%d,%d,\"%s\",", submission->points, submission->most,
                               submission->most == 0 ? "not checked" : "");
        if (submission->most > 0) {
            g_string_append_printf(table, "%d", submission->lab);
        }
        g_string_append(table, "\r\n");
        ok = write_file(folder, submission->name, ".txt", OUTPUT_GRADES, submission->text, error);
    }
    ok = ok && write_file(folder, "grades", ".csv", OUTPUT_GRADES, table->str, error);
    g_string_free(table, TRUE);
    return ok;
}

/* ---- what is printed --------------------------------------------------------------------------------------------------------- */

static void add_text(GString *out, const struct submission *submission)
{
    char *name = command_printable(submission->name);
    g_string_append_printf(out, "%6d  %s", submission->points, name);
    if (submission->most > 0) {
        g_string_append_printf(out, " (lab %d)\n", submission->lab);
    } else {
        g_string_append(out, ": could not be checked\n");
    }
    g_free(name);
}

static void add_json(GString *out, const struct submission *submission)
{
    json_object(out, NULL);
    json_string(out, "student", submission->name);
    json_int(out, "points", submission->points);
    json_int(out, "most", submission->most);
    json_bool(out, "checked", submission->most > 0);
    json_int(out, "lab", submission->lab);
    json_line_end(out);
}

/* A test case for each student and test. */
static void add_junit(GString *out, const struct submission *submission)
{
    if (submission->most == 0) {
        report_junit_error(out, submission->name, "lab check", "could not be checked", submission->text);
    }
    for (guint i = 0; i < submission->tests->len; i++) {
        const struct submission_test *test = g_ptr_array_index(submission->tests, i);
        report_junit_case(out, submission->name, test->title, test->points == test->most ? NULL : test->why);
    }
}

static void print_junit(const GPtrArray *submissions)
{
    GString *out = g_string_new(NULL);
    uint64_t tests = 0;
    uint64_t failures = 0;
    uint64_t errors = 0;
    for (guint i = 0; i < submissions->len; i++) {
        const struct submission *submission = g_ptr_array_index(submissions, i);
        errors += submission->most == 0;
        tests += MAX(submission->tests->len, 1);
        for (guint k = 0; k < submission->tests->len; k++) {
            const struct submission_test *test = g_ptr_array_index(submission->tests, k);
            failures += test->points < test->most;
        }
    }
    report_junit_begin(out, tests, failures, errors);
    for (guint i = 0; i < submissions->len; i++) {
        add_junit(out, g_ptr_array_index(submissions, i));
    }
    report_junit_end(out);
    command_print(out->str);
    g_string_free(out, TRUE);
}

static void print_class(const GPtrArray *submissions, enum format format)
{
    GString *out = g_string_new(format == FORMAT_JSON ? "" : "points  student\n");
    for (guint i = 0; i < submissions->len; i++) {
        (format == FORMAT_JSON ? add_json : add_text)(out, g_ptr_array_index(submissions, i));
    }
    command_print(out->str);
    g_string_free(out, TRUE);
}

int grade_class(const GPtrArray *labs, const char *folder, const struct grading *grading, GError **error)
{
    char *class = g_canonicalize_filename(folder, NULL);
    GPtrArray *submissions = find_submissions(class, error);
    struct checking *checking = submissions == NULL ? NULL : checking_open(grading->seconds, grading->seed, error);
    bool ok = checking != NULL;
    if (ok) {
        fputs(checking_describe(checking), stderr);
        check_all_of(submissions, &(struct work){labs, grading->lab, class, checking}, grading->jobs);
        checking_close(checking);
        if (grading->format == FORMAT_JUNIT) {
            print_junit(submissions);
        } else {
            print_class(submissions, grading->format);
        }
        ok = grading->output == NULL || write_files(submissions, grading->output, error);
        g_ptr_array_unref(submissions);
    }
    g_free(class);
    return ok ? STATUS_AS_EXPECTED : STATUS_USAGE;
}
