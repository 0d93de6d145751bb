#include "checker/labs/grading/grade.h"

#include <stdio.h>
#include <string.h>

#include "checker/labs/grading/class.h"
#include "sim/host/interrupt.h"
#include "sim/host/terminal.h"
#include "sim/words/folder.h"

#define LOOK_US 200000 /* between two looks whether the user has interrupted */
#define INTERRUPTED "zksim: interrupted; no grades were written\n"

struct work {
    const struct checking *checking;
    GAsyncQueue *done; /* struct student */
};

/* The submission is checked in a folder of copies, so that nothing else of the student's is ever opened. */
static void check(struct student *student, const struct checking *checking)
{
    g_autoptr(GError) error = NULL;
    g_autofree char *folder = g_dir_make_tmp("zksim-XXXXXX", &error);
    if (folder != NULL && student_copy(student, folder, &error)) {
        student->submission = submission_new(student->name);
        student->submission->is_in_python = student->is_in_python;
        submission_check(student->submission, checking, student->lab, folder);
    }
    if (!student_is_graded(student)) {
        g_autofree char *why = g_strstrip(g_strdup(error == NULL ? student->submission->text : error->message));
        student_note(student, "%s", why);
    } else if (student->submission->differs_alone) {
        student_note(student,
                     "A node acts differently in a process of its own, which is cheating or %s. "
                     "Read the code before you accept the points.",
                     student->is_in_python ? "an oversight" : "a memory error");
    }
    if (folder != NULL) {
        folder_remove(folder);
    }
}

static void work_on(gpointer at, gpointer data)
{
    struct student *student = at;
    const struct work *work = data;
    if (student->lab != NULL && interrupt_came() == 0) {
        check(student, work->checking);
    }
    g_async_queue_push(work->done, student);
}

static void check_all_of(GPtrArray *students, const struct checking *checking, uint64_t jobs)
{
    struct work work = {checking, g_async_queue_new()};
    GThreadPool *pool = g_thread_pool_new(work_on, &work, (int)jobs, FALSE, NULL);
    for (guint i = 0; i < students->len; i++) {
        g_thread_pool_push(pool, g_ptr_array_index(students, i), NULL);
    }
    for (guint done = 0; done < students->len; done += g_async_queue_timeout_pop(work.done, LOOK_US) != NULL) {
        terminal_progress("%u of %u submissions", done, students->len);
        if (interrupt_came() != 0) {
            checking_stop(checking);
            interrupt_may_end(INTERRUPTED);
        }
    }
    terminal_progress_end();
    g_thread_pool_free(pool, FALSE, TRUE);
    g_async_queue_unref(work.done);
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
    bool has_c = false, has_python = false;
    for (guint i = 0; i < students->len; i++) {
        const struct student *student = g_ptr_array_index(students, i);
        has_c = has_c || (student->lab != NULL && !student->is_in_python);
        has_python = has_python || (student->lab != NULL && student->is_in_python);
    }
    return (struct checking_seconds){has_c || !has_python ? grading->seconds : 0,
                                     has_python ? grading->python_seconds : 0};
}

int grade_class(const GPtrArray *labs, const char *path, const struct grading *grading, GError **error)
{
    g_autoptr(GPtrArray) known = labs_with(labs, grading->lab);
    g_autoptr(GPtrArray) students = class_read(known, path, grading, error);
    if (students == NULL) {
        return STATUS_USAGE;
    }
    class_choose(students, known, grading->lab);
    bool may_write = grading->output == NULL || class_out_check(students, grading, error);
    interrupt_heed(); /* from here on there is a temporary folder to remove */
    struct checking *checking = may_write ? checking_open(seconds_for(students, grading), grading->seed, error) : NULL;
    if (checking == NULL) {
        return STATUS_USAGE;
    }
    fputs(checking_describe(checking), stderr);
    check_all_of(students, checking, grading->jobs);
    checking_close(checking);
    if (interrupt_came() != 0) {
        fputs(INTERRUPTED, stderr);
        return STATUS_BROKEN;
    }
    /* The files come first: a reader of stdout may go away, and that ends the program. */
    bool is_written = grading->output == NULL || class_out_write(students, grading, error);
    class_print(students, grading);
    if (is_written && grading->output != NULL && grading->seed != 0) {
        fputs("The students' texts and pages show the seeds.  Choose another --seed for later work.\n", stderr);
    }
    bool are_all_graded = true;
    for (guint i = 0; i < students->len; i++) {
        are_all_graded = are_all_graded && student_is_graded(g_ptr_array_index(students, i));
    }
    return !is_written ? STATUS_USAGE : are_all_graded ? STATUS_AS_EXPECTED : STATUS_BROKEN;
}
