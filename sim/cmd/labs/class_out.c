/* The folder of --output: the table of grades, a text for each student, a page for each failed test, and how to repeat the grading. */
#include <string.h>
#include <sys/stat.h>

#include "sim/base/text/json.h"
#include "sim/base/text/json_read.h"
#include "sim/base/text/printable.h"
#include "sim/cmd/labs/class_print.h"
#include "sim/store/output/output_folder.h"

#define RECORD "grading.json"
#define NAME_OCTETS 180U /* leaves room for a test's name and an ending in the 255 that file systems allow */
#define TEST_OCTETS 40U

/* ---- the names of the files ------------------------------------------------------------------------------------------------- */

/* In a new string, cut between two characters, and without those that would disturb a listing of the folder. */
static char *shortened(const char *text, gsize most)
{
    const char *end;
    g_autofree char *shown = printable_line(text);
    g_utf8_validate(shown, (gssize)MIN(strlen(shown), most), &end);
    return g_strdelimit(g_strndup(shown, (gsize)(end - shown)), "/", '-');
}

/* A name that no other file has, also where the file system ignores letter case; in a new string. */
static char *new_name(GHashTable *taken, const struct student *student, const char *test, const char *ending)
{
    g_autofree char *front = shortened(student->name, NAME_OCTETS);
    g_autofree char *middle = shortened(test, TEST_OCTETS);
    for (unsigned i = 1;; i++) {
        g_autofree char *number = i == 1 ? g_strdup("") : g_strdup_printf(" (%u)", i);
        g_autofree char *name = g_strconcat(front, number, *middle == '\0' ? "" : ".", middle, ending, NULL);
        if (g_hash_table_add(taken, g_utf8_casefold(name, -1))) {
            return g_steal_pointer(&name);
        }
    }
}

enum { NAME_OF_TEXT, NAME_OF_FIRST_PAGE, NAME_OF_TEST_PAGE /* and one for each further test */ };

/* For each student an array of all names that may be needed.  They do not depend on the grades, so they can be checked before grading. */
static GPtrArray *name_files(const GPtrArray *students)
{
    g_autoptr(GHashTable) taken = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    GPtrArray *all = g_ptr_array_new_with_free_func((GDestroyNotify)g_ptr_array_unref);
    for (guint i = 0; i < students->len; i++) {
        GPtrArray *names = g_ptr_array_new_with_free_func(g_free);
        g_ptr_array_add(names, new_name(taken, g_ptr_array_index(students, i), "", ".txt"));
        g_ptr_array_add(names, new_name(taken, g_ptr_array_index(students, i), "", ".html"));
        g_ptr_array_add(all, names);
    }
    for (guint i = 0; i < students->len; i++) {
        const struct student *student = g_ptr_array_index(students, i);
        for (guint k = 0; student->lab != NULL && k < student->lab->tests->len; k++) {
            const struct lab_test *test = g_ptr_array_index(student->lab->tests, k);
            g_ptr_array_add(g_ptr_array_index(all, i), new_name(taken, student, test->name, ".html"));
        }
    }
    return all;
}

static enum output_kind kind_of(const char *name)
{
    return g_str_has_suffix(name, ".html") ? OUTPUT_PAGE : OUTPUT_GRADES;
}

/* Students choose these names, so a link or a FIFO of that name is not the lecturer's wish to write there. */
static bool may_write(const char *folder, const char *name, GError **error)
{
    g_autofree char *path = g_build_filename(folder, name, NULL);
    struct stat status;
    if (lstat(path, &status) == 0 && !S_ISREG(status.st_mode)) {
        g_set_error(error, USAGE_ERROR, 0, "will not overwrite '%s', which is not a regular file; move it away", path);
        return false;
    }
    return output_check(path, kind_of(name), error);
}

bool class_out_check(const GPtrArray *students, const struct grading *grading, GError **error)
{
    if (!output_folder_make(grading->output, error)) {
        return false;
    }
    g_autoptr(GPtrArray) all = name_files(students);
    g_autofree char *table = g_build_filename(grading->output, CLASS_TABLE, NULL);
    bool ok = output_check(table, OUTPUT_GRADES, error) && may_write(grading->output, RECORD, error) &&
              may_write(grading->output, CLASS_WORKSHEET, error);
    for (guint i = 0; ok && i < all->len; i++) {
        const GPtrArray *names = g_ptr_array_index(all, i);
        for (guint k = 0; ok && k < names->len; k++) {
            ok = may_write(grading->output, g_ptr_array_index(names, k), error);
        }
    }
    return ok;
}

char *class_out_unfinished(const char *output)
{
    for (unsigned i = 1;; i++) {
        g_autofree char *name = g_strdup_printf("incomplete-%u", i);
        g_autofree char *path = g_build_filename(output, name, NULL);
        if (lstat(path, &(struct stat){0}) != 0) {
            return g_steal_pointer(&path);
        }
    }
}

/* ---- writing ---------------------------------------------------------------------------------------------------------------- */

static bool write_file(struct output_folder *folder, const char *name, const char *text, GError **error)
{
    return output_folder_write(folder, name, kind_of(name), text, error);
}

/* The record lists the files of students who have left the class. */
static void drop_earlier(struct output_folder *folder, const struct grading *grading)
{
    g_autofree char *path = g_build_filename(grading->output, RECORD, NULL);
    g_autofree char *record = NULL;
    if (g_file_get_contents(path, &record, NULL, NULL)) {
        g_autoptr(GString) buffer = g_string_new(NULL);
        g_auto(GStrv) names = json_get_texts(json_parse(record, strlen(record), buffer), "files");
        for (char **name = names; *name != NULL; name++) {
            output_folder_drop_own(folder, *name, kind_of(*name));
        }
    }
}

static bool write_student(struct output_folder *folder, const struct student *student, const GPtrArray *names,
                          GString *record, GError **error)
{
    g_autoptr(GString) text = student_text(student);
    guint tests = student_is_graded(student) ? MIN(student->submission->tests->len, student->lab->tests->len) : 0;
    bool is_first = true;
    bool ok = true;
    for (guint i = 0; ok && i < tests; i++) {
        const struct submission_test *test = g_ptr_array_index(student->submission->tests, i);
        const char *name = g_ptr_array_index(names, is_first ? NAME_OF_FIRST_PAGE : NAME_OF_TEST_PAGE + i);
        if (test->page != NULL && (is_first || !test->is_unloadable)) { /* each test would say the same */
            g_string_append_printf(text, "%s%s shows why '%s' earns no points.\n", is_first ? "\n" : "", name,
                                   test->title);
            json_string(record, NULL, name);
            ok = write_file(folder, name, test->page, error);
            is_first = false;
        }
    }
    g_autofree char *shown = printable_text(text->str, text->len);
    json_string(record, NULL, g_ptr_array_index(names, NAME_OF_TEXT));
    return ok && write_file(folder, g_ptr_array_index(names, NAME_OF_TEXT), shown, error);
}

static void begin_record(GString *record, const GPtrArray *students, const struct grading *grading)
{
    g_autoptr(GArray) labs = class_labs(students, grading);
    g_autofree char *seed = grading->seed == 0 ? NULL : g_strdup_printf("%" G_GUINT64_FORMAT, grading->seed);
    json_object(record, NULL);
    json_string(record, "graded_by", "zksim");
    json_string(record, "version", program_version);
    json_string(record, "seed", seed); /* a string, because many readers round a 64-bit number */
    json_uint(record, "time_limit", grading->seconds);
    json_array(record, "labs");
    for (guint i = 0; i < labs->len; i++) {
        const struct lab *lab = g_array_index(labs, const struct lab *, i);
        json_object(record, NULL);
        json_uint(record, "lab", lab->number);
        json_string(record, "folder", lab->folder);
        json_object_end(record);
    }
    json_array_end(record);
    json_uint(record, "python_time_limit", grading->python_seconds);
    json_array(record, "with");
    for (char **extra = grading->extras; extra != NULL && *extra != NULL; extra++) {
        json_string(record, NULL, *extra);
    }
    json_array_end(record);
    json_uint(record, "total_time_limit", grading->whole.seconds);
    json_uint(record, "memory_limit_mib", grading->whole.mebibytes);
    json_bool(record, "interrupted", grading->is_interrupted);
    json_array(record, "files");
}

bool class_out_write(const GPtrArray *students, const struct grading *grading, GError **error)
{
    struct output_folder *folder =
        class_out_check(students, grading, error) ? output_folder_begin(grading->output, error) : NULL;
    if (folder == NULL) {
        return false;
    }
    g_autoptr(GPtrArray) all = name_files(students);
    g_autoptr(GString) record = g_string_new(NULL);
    g_autofree char *table = class_csv(students, grading);
    drop_earlier(folder, grading);
    bool ok = write_file(folder, CLASS_TABLE, table, error);
    begin_record(record, students, grading);
    g_autofree char *worksheet = class_worksheet(students);
    if (ok && worksheet != NULL) {
        json_string(record, NULL, CLASS_WORKSHEET);
        ok = write_file(folder, CLASS_WORKSHEET, worksheet, error);
    }
    for (guint i = 0; ok && i < students->len; i++) {
        ok = write_student(folder, g_ptr_array_index(students, i), g_ptr_array_index(all, i), record, error);
    }
    json_array_end(record);
    json_line_end(record);
    return output_folder_end(folder, ok && write_file(folder, RECORD, record->str, error), error);
}
