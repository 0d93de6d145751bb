#include "checker/drivers/labs/grading/grade.h"

#include <string.h>

#include "checker/drivers/labs/grading/class.h"
#include "sim/base/host/interrupt.h"
#include "sim/base/host/pool.h"
#include "sim/base/host/scratch.h"
#include "sim/base/host/terminal.h"

bool student_is_graded(const struct student *student)
{
    return student->submission != NULL && student->submission->most > 0;
}

struct judged_work {
    struct student *student;
    scratch_path *folder;
};

static void note_tests(struct student *student)
{
    const char *unloadable = NULL;
    for (guint i = 0; i < student->submission->tests->len; i++) {
        const struct submission_test *test = student->submission->tests->pdata[i];
        unloadable = unloadable == NULL && test->is_unloadable ? test->why : unloadable;
        if (test->has_missed_faults) {
            student_note(student, "The test '%s' passes, but some of its faults never happen with this design.",
                         test->name);
        }
    }
    if (unloadable != NULL) {
        g_autofree char *line = g_strndup(unloadable, strcspn(unloadable, "\n"));
        student_note(student, "A file does not load: %.*s.", (int)strlen(line) - g_str_has_suffix(line, ":"), line);
    }
}

static void finish(const struct judged_work *work, const GError *error)
{
    struct student *student = work->student;
    if (interrupt_came() != 0) { /* it may have cost points */
        g_clear_pointer(&student->submission, submission_free);
    } else if (!student_is_graded(student)) {
        g_autofree char *why = g_strstrip(g_strdup(error == NULL ? student->submission->text : error->message));
        student_note(student, "%s", why);
    } else if (student->submission->differs_alone) {
        student_note(student,
                     "A node acts differently in a process of its own, which is cheating or %s. "
                     "Read the code before you accept the points.",
                     student->language == LAB_C ? "a memory error" : "an oversight");
    } else if (student->submission->excess != NULL && student->submission->points < student->submission->most) {
        student_note(student, "It was stopped, because it %s.", student->submission->excess);
    } else {
        note_tests(student);
    }
    scratch_remove(work->folder);
}

/* The submission is checked in a folder of copies, so that nothing else of the student's is ever opened. */
static void begin(struct student *student, const struct checking *checking, char **extras, struct worker_pool *judges)
{
    g_autoptr(GError) error = NULL;
    const struct judged_work work = {student, scratch_folder(&error)};
    struct child *judge = NULL;
    if (work.folder != NULL && student_copy(student, work.folder, &error)) {
        student->submission = submission_new(student->name);
        student->submission->language = student->language;
        student->submission->extras = extras;
        judge = submission_begin(student->submission, checking, student->lab, work.folder);
    }
    if (judge != NULL) {
        pool_add(judges, judge, &work, sizeof work);
    } else {
        finish(&work, error);
    }
}

/* An interrupt does not kill the judges, because they have to stop their runners and compilers. */
static void check_all_of(GPtrArray *students, const struct checking *checking, const struct grading *grading)
{
    struct worker_pool *judges = pool_new(&(struct pool_options){.jobs = grading->jobs, .is_unordered = true});
    for (guint next = 0, done = 0; next < students->len || !pool_is_empty(judges);) {
        for (; next < students->len && pool_has_room(judges); next++) {
            struct student *student = g_ptr_array_index(students, next);
            if (student->lab != NULL && interrupt_came() == 0) {
                begin(student, checking, grading->extras, judges);
            } else {
                done++;
            }
        }
        const struct pool_result *result = pool_is_empty(judges) ? NULL : pool_next(judges);
        if (result != NULL) {
            const struct judged_work *work = result->question;
            submission_end(work->student->submission, work->student->lab, result->child);
            finish(work, NULL);
            done++;
        }
        for (guint i = 0; i < next; i++) {
            const struct student *student = g_ptr_array_index(students, i);
            if (student->submission != NULL) {
                submission_watch(student->submission, grading->whole);
            }
        }
        terminal_progress((double)done / students->len, "%u of %u submissions", done, students->len);
        if (interrupt_came() != 0) {
            checking_stop(checking);
            interrupt_may_end(GRADING_INTERRUPTED);
        }
    }
    terminal_progress_end();
    pool_free(judges);
}

/* A lecturer's copy takes the place of the lab that has the same file. */
static GPtrArray *labs_with(const GPtrArray *labs, const struct lab *wanted)
{
    GPtrArray *known = g_ptr_array_new();
    for (guint i = 0; i < labs->len; i++) {
        struct lab *lab = g_ptr_array_index(labs, i);
        if (wanted == NULL || strcmp(lab->file, wanted->file) != 0) {
            g_ptr_array_add(known, lab);
        }
    }
    if (wanted != NULL) {
        g_ptr_array_insert(known, 0, GSIZE_TO_POINTER(GPOINTER_TO_SIZE(wanted))); /* GLib's arrays know no const */
    }
    return known;
}

/* A class without any work still learns how C would be confined. */
static struct checking_seconds seconds_for(const GPtrArray *students, const struct grading *grading)
{
    struct checking_seconds seconds = {0};
    for (guint i = 0; i < students->len; i++) {
        const struct student *student = g_ptr_array_index(students, i);
        if (student->lab != NULL) {
            seconds.of[student->language] = student->language == LAB_C ? grading->seconds : grading->python_seconds;
        }
    }
    if (seconds.of[LAB_PYTHON] + seconds.of[LAB_JAVA] == 0) {
        seconds.of[LAB_C] = grading->seconds;
    }
    return seconds;
}

GPtrArray *grade_find_work(const GPtrArray *labs, const char *path, const struct grading *grading, GError **error)
{
    g_autoptr(GPtrArray) known = labs_with(labs, grading->lab);
    GPtrArray *students = class_read(known, path, grading, error);
    if (students != NULL) {
        class_choose(students, known, grading->lab);
    }
    return students;
}

bool grade_class(GPtrArray *students, const struct grading *grading, GError **error)
{
    struct checking *checking = checking_open(seconds_for(students, grading), grading->seed, error);
    if (checking == NULL) {
        return false;
    }
    grading->begins(checking_describe(checking));
    check_all_of(students, checking, grading);
    checking_close(checking);
    for (guint i = 0; i < students->len && interrupt_came() != 0; i++) {
        struct student *student = g_ptr_array_index(students, i);
        if (student->lab != NULL && student->submission == NULL) {
            student_note(student, "The grading was interrupted.");
        }
    }
    return true;
}

void student_outcome(const struct student *student, enum exit_status if_ungraded, struct check_outcome *outcome)
{
    if (!student_is_graded(student)) {
        outcome->asked++;
        outcome_gap(outcome, student->lab == NULL ? GAP_NOTHING_TO_CHECK : GAP_WORKER_LOST, if_ungraded,
                    "could not be checked");
        return;
    }
    for (guint i = 0; i < student->submission->tests->len; i++) {
        outcome_add(outcome, &((const struct submission_test *)student->submission->tests->pdata[i])->outcome);
    }
}

void grade_outcome(const GPtrArray *students, struct check_outcome *outcome)
{
    for (guint i = 0; i < students->len; i++) {
        const struct student *student = g_ptr_array_index(students, i);
        struct check_outcome own = {0};
        student_outcome(student, STATUS_BROKEN, &own);
        outcome->asked++;
        outcome->checked += student_is_graded(student);
        outcome_add_gaps(outcome, &own, student->name, student_is_graded(student) ? STATUS_AS_EXPECTED : STATUS_BROKEN);
        outcome_clear(&own);
    }
}
