/* grade.h -- Grades a class: a folder or an archive with the work of each student (class.h). */
#ifndef CHECKER_DRIVERS_LABS_GRADING_GRADE_H
#define CHECKER_DRIVERS_LABS_GRADING_GRADE_H

#include "checker/drivers/labs/grading/submission.h"
#include "checker/drivers/labs/lab.h"

struct grading {
    const char *output;    /* a folder for grades.csv and, by student, a text and a page; NULL: none */
    const struct lab *lab; /* that --lab names; NULL: none */
    uint64_t seed;         /* where the ranges of seeds begin; 0: as lab.ini says */
    char **extras;         /* the further parts that count; may be NULL */
    unsigned jobs;
    uint64_t seconds, python_seconds; /* the second is also for Java */
    struct submission_limits whole;
    bool is_interrupted; /* some students may have no grade for that reason */
    enum format format;
    bool is_for_gradescope;                  /* the class is one submission, and the format is that of results.json */
    void (*begins)(const char *confinement); /* gets a line that says how submissions are confined */
};

#define GRADING_INTERRUPTED "zksim: interrupted; no grades were written\n"

/* Returns the students (struct student), each with the lab and the files to check, or NULL with an error. */
GPtrArray *grade_find_work(const GPtrArray *labs, const char *path, const struct grading *grading, GError **error);

/* Checks their work.  After an interrupt, only those that were finished have a grade.  Returns false with an error if
 * it cannot begin. */
bool grade_class(GPtrArray *students, const struct grading *grading, GError **error);

/* Counts students.  Lost points are no failure of the grading, but a student without a grade is a gap. */
void grade_outcome(const GPtrArray *students, struct check_outcome *outcome);

#endif
