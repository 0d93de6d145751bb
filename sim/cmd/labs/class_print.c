/* The grades of a class as text, CSV, JSON and JUnit, and one submission's for Gradescope. */
#include <string.h>

#include "sim/base/text/json.h"
#include "sim/base/text/printable.h"
#include "sim/cmd/cli/command.h"
#include "sim/cmd/labs/class_print.h"
#include "sim/cmd/render/junit.h"

#define NOT_CHECKED "It could not be checked: "

static int points_of(const struct student *student)
{
    return student_is_graded(student) ? student->submission->points : 0;
}

static int most_of(const struct student *student)
{
    return student_is_graded(student) ? student->submission->most : 0;
}

static guint tests_of(const struct student *student)
{
    return student_is_graded(student) ? MIN(student->submission->tests->len, student->lab->tests->len) : 0;
}

static const struct submission_test *test_of(const struct student *student, guint index)
{
    return g_ptr_array_index(student->submission->tests, index);
}

static const char *test_name(const struct lab *lab, guint index)
{
    return ((const struct lab_test *)g_ptr_array_index(lab->tests, index))->name;
}

/* "lab 2", or with the folder's name for a copy that has no number; in a new string. */
static char *label_of(const struct lab *lab)
{
    g_autofree char *folder = g_path_get_basename(lab->folder);
    return lab->number == 0 ? g_strconcat("lab ", folder, NULL)
                            : g_strdup_printf("lab %" G_GUINT64_FORMAT, lab->number);
}

/* All notes on one line, in a new string. */
static char *notes_of(const struct student *student)
{
    GString *line = g_string_new(NULL);
    for (guint i = 0; i < student->notes->len; i++) {
        g_string_append_printf(line, "%s%s", i == 0 ? "" : " ", (const char *)g_ptr_array_index(student->notes, i));
    }
    return g_string_free(line, FALSE);
}

GString *student_text(const struct student *student)
{
    g_autofree char *notes = notes_of(student);
    GString *text = g_string_new(student_is_graded(student) ? student->submission->text : NOT_CHECKED);
    if (*notes != '\0') {
        g_string_append_printf(text, "%s%s\n", student_is_graded(student) ? "\n" : "", notes);
    }
    return text;
}

/* ---- CSV -------------------------------------------------------------------------------------------------------------------- */

/* No spreadsheet takes this cell for a formula, not even after it has dropped the blanks in front. */
static void add_cell(GString *out, const char *text)
{
    char first = text[strspn(text, " \n")];
    g_string_append(out, first != '\0' && strchr("=+-@\t\r", first) != NULL ? "\"'" : "\"");
    for (; *text != '\0'; text++) {
        g_string_append(out, *text == '"' ? "\"" : "");
        g_string_append_c(out, *text);
    }
    g_string_append_c(out, '"');
}

GArray *class_labs(const GPtrArray *students, const struct grading *grading)
{
    GArray *labs = g_array_new(FALSE, FALSE, sizeof(const struct lab *));
    for (guint i = 0; i < students->len; i++) {
        const struct student *student = g_ptr_array_index(students, i);
        const struct lab *lab = grading->lab == NULL ? student->lab : grading->lab;
        bool is_new = lab != NULL;
        for (guint k = 0; k < labs->len; k++) {
            is_new = is_new && g_array_index(labs, const struct lab *, k) != lab;
        }
        if (is_new) {
            g_array_append_val(labs, lab);
        }
    }
    g_array_sort(labs, lab_compare);
    return labs;
}

/* Returns why the first test that has cost points failed, or why there is no grade, in a new string. */
static char *reason_of(const struct student *student)
{
    for (guint i = 0; i < tests_of(student); i++) {
        const struct submission_test *test = test_of(student, i);
        if (test->points < test->most) {
            g_autofree char *line = g_strdup_printf("%s: %s", test_name(student->lab, i), test->summary);
            line[strlen(line) - (g_str_has_suffix(line, ":") ? 1 : 0)] = '\0';
            return printable_line(line);
        }
    }
    return student_is_graded(student) ? g_strdup("") : notes_of(student);
}

static void add_row(GString *out, const struct student *student, const GArray *labs)
{
    g_autofree char *notes = notes_of(student);
    g_autofree char *note = g_strconcat(student_is_graded(student) ? "" : "not checked: ", notes, NULL);
    add_cell(out, student->name);
    if (student_is_graded(student)) {
        g_string_append_printf(out, ",%d,%d,", points_of(student), most_of(student));
    } else {
        g_string_append(out, ",,,"); /* a 0 would be taken for a grade */
    }
    add_cell(out, note);
    g_string_append_c(out, ',');
    if (student_is_graded(student)) {
        g_string_append_printf(out, "%" G_GUINT64_FORMAT, student->lab->number);
    }
    for (guint i = 0; i < labs->len; i++) {
        const struct lab *lab = g_array_index(labs, const struct lab *, i);
        for (guint k = 0; k < lab->tests->len; k++) {
            g_string_append_c(out, ',');
            if (lab == student->lab && k < tests_of(student)) {
                g_string_append_printf(out, "%d", test_of(student, k)->points);
            }
        }
    }
    g_autofree char *reason = reason_of(student);
    add_cell(g_string_append_c(out, ','), reason);
    add_cell(g_string_append_c(out, ','), student->is_exported ? student->person : student->name);
    g_string_append_printf(out, ",%s\r\n", student->is_exported ? student->number : "");
}

char *class_csv(const GPtrArray *students, const struct grading *grading)
{
    g_autoptr(GArray) labs = class_labs(students, grading);
    GString *out = g_string_new("\"student\",\"points\",\"most\",\"note\",\"lab\"");
    for (guint i = 0; i < labs->len; i++) {
        const struct lab *lab = g_array_index(labs, const struct lab *, i);
        for (guint k = 0; k < lab->tests->len; k++) {
            g_autofree char *label = label_of(lab);
            g_autofree char *heading = g_strdup_printf("%s: %s", label, test_name(lab, k));
            g_string_append_c(out, ',');
            add_cell(out, heading);
        }
    }
    g_string_append(out, ",\"reason\",\"name\",\"id\"\r\n");
    for (guint i = 0; i < students->len; i++) {
        add_row(out, g_ptr_array_index(students, i), labs);
    }
    return g_string_free(out, FALSE);
}

/* Moodle's importer demands these columns but "Full name" (mod/assign/feedback/offline/importgradeslib.php).  It finds
 * a student by the number behind "Participant ", which is the one in the names of its export. */
char *class_worksheet(const GPtrArray *students)
{
    GString *out = g_string_new("\"Identifier\",\"Full name\",\"Grade\",\"Last modified (grade)\"\r\n");
    const gsize head = out->len;
    for (guint i = 0; i < students->len; i++) {
        const struct student *student = g_ptr_array_index(students, i);
        if (student->is_of_moodle && *student->number != '\0' && student_is_graded(student)) {
            g_string_append_printf(out, "\"Participant %s\",", student->number);
            add_cell(out, student->person);
            g_string_append_printf(out, ",%d,\"-\"\r\n", points_of(student));
        }
    }
    return g_string_free(out, out->len == head);
}

/* ---- what is printed -------------------------------------------------------------------------------------------------------- */

/* A test that is left out because an earlier one failed is too common to be mentioned alone. */
static void add_gaps(GString *out, const struct student *student)
{
    struct check_outcome outcome = {0};
    student_outcome(student, STATUS_BROKEN, &outcome);
    if (outcome.gaps[GAP_BUDGET].count > 0 || outcome.gaps[GAP_NOTHING_TO_CHECK].count > 0) {
        g_autofree char *gaps = outcome_gaps_text(&outcome);
        g_autofree char *shown = printable_line(gaps);
        g_string_append_printf(out, "          Incomplete: %s\n", shown);
    }
    outcome_clear(&outcome);
}

/* Those who are graded, or the others; returns how many. */
static guint add_lines(GString *out, const GPtrArray *students, bool are_graded)
{
    guint count = 0;
    for (guint i = 0; i < students->len; i++) {
        const struct student *student = g_ptr_array_index(students, i);
        if (student_is_graded(student) != are_graded) {
            continue;
        }
        g_autofree char *name = printable_line(student->name);
        if (are_graded) {
            g_autofree char *label = label_of(student->lab);
            g_string_append_printf(out, "%6d  %s (%s)\n", points_of(student), name, label);
        } else {
            g_string_append_printf(out, "     -  %s: could not be checked\n", name);
        }
        for (guint k = 0; k < student->notes->len; k++) {
            g_string_append_printf(out, "          %s\n", (const char *)g_ptr_array_index(student->notes, k));
        }
        if (are_graded) {
            add_gaps(out, student);
        }
        count++;
    }
    return count;
}

static void add_text(GString *out, const GPtrArray *students)
{
    g_string_append(out, "points  student\n");
    guint graded = add_lines(out, students, true);
    if (graded < students->len) {
        g_string_append_printf(out, "\nNot graded: %u of %u\n", students->len - graded, students->len);
        add_lines(out, students, false);
    }
}

static void add_json(GString *out, const struct student *student, const struct check_outcome *of_files)
{
    g_autofree char *notes = notes_of(student);
    json_object(out, NULL);
    json_string(out, "student", student->name);
    json_int(out, "points", points_of(student));
    json_int(out, "most", most_of(student));
    json_bool(out, "checked", student_is_graded(student));
    json_uint(out, "lab", student_is_graded(student) ? student->lab->number : 0);
    json_string(out, "note", notes);
    json_array(out, "tests");
    for (guint i = 0; i < tests_of(student); i++) {
        json_object(out, NULL);
        json_string(out, "name", test_name(student->lab, i));
        json_string(out, "title", test_of(student, i)->title);
        json_int(out, "points", test_of(student, i)->points);
        json_int(out, "most", test_of(student, i)->most);
        json_object_end(out);
    }
    json_array_end(out);
    struct check_outcome outcome = {0};
    student_outcome(student, STATUS_BROKEN, &outcome);
    outcome_add(&outcome, of_files);
    outcome_json(out, &outcome);
    outcome_clear(&outcome);
    json_line_end(out);
}

/* A test case for each student and test.  Lost points are failures, and a student without a grade is an error. */
static void add_junit(GString *out, const GPtrArray *students)
{
    g_autoptr(GString) cases = g_string_new(NULL);
    struct junit_counts counts = {0};
    for (guint i = 0; i < students->len; i++) {
        const struct student *student = g_ptr_array_index(students, i);
        if (!student_is_graded(student)) {
            g_autofree char *notes = notes_of(student);
            struct check_outcome outcome = {0};
            student_outcome(student, STATUS_MACHINE, &outcome);
            junit_case(cases, student->name, "lab check", &outcome, notes, NULL);
            junit_count(&counts, &outcome);
            outcome_clear(&outcome);
        }
        for (guint k = 0; k < tests_of(student); k++) {
            const struct submission_test *test = test_of(student, k);
            junit_case(cases, student->name, test->title, &test->outcome, test->why, NULL);
            junit_count(&counts, &test->outcome);
        }
    }
    junit_begin(out, &counts);
    g_string_append(out, cases->str);
    junit_end(out);
}

/* Gradescope reads the top output as HTML unless it is told otherwise.  A test's story names its seed, so with secret seeds the tests stay hidden until
 * the lecturer publishes the grades. */
static void add_gradescope(GString *out, const struct student *student, const struct grading *grading)
{
    g_autofree char *notes = notes_of(student);
    g_autofree char *output = student_is_graded(student) ? g_strconcat(student->lab->title, "\n", notes, NULL)
                                                         : g_strconcat(NOT_CHECKED, notes, NULL);
    json_object(out, NULL);
    json_int(out, "score", points_of(student));
    json_string(out, "output", g_strchomp(output));
    json_string(out, "output_format", "text");
    json_string(out, "visibility", "visible");
    json_string(out, "stdout_visibility", "hidden");
    json_array(out, "tests");
    for (guint i = 0; i < tests_of(student); i++) {
        const struct submission_test *test = test_of(student, i);
        g_autofree char *why = printable_text(test->why, strlen(test->why));
        json_object(out, NULL);
        json_string(out, "name", test->title);
        json_string(out, "name_format", "text");
        json_int(out, "score", test->points);
        json_int(out, "max_score", test->most);
        json_string(out, "status", test->points == test->most ? "passed" : "failed");
        json_string(out, "output", why);
        json_string(out, "output_format", "text");
        json_string(out, "visibility", grading->seed == 0 ? "visible" : "after_published");
        json_object_end(out);
    }
    json_array_end(out);
    json_line_end(out);
}

void class_print(const GPtrArray *students, const struct grading *grading, const struct check_outcome *of_files)
{
    g_autoptr(GString) out = g_string_new(NULL);
    if (grading->is_for_gradescope) {
        add_gradescope(out, g_ptr_array_index(students, 0), grading);
    } else if (grading->format == FORMAT_JUNIT) {
        add_junit(out, students);
    } else if (grading->format == FORMAT_TEXT) {
        g_autofree char *lost = outcome_why(of_files);
        add_text(out, students);
        if (*lost != '\0') {
            g_string_append_printf(out, "\nIncomplete: %s\n", lost);
        }
    } else {
        for (guint i = 0; i < students->len; i++) {
            add_json(out, g_ptr_array_index(students, i), of_files);
        }
    }
    command_print(out->str);
}
