/* grade.h -- Grades a class: a folder or an archive with the work of each student (class.h). */
#ifndef CHECKER_LABS_GRADING_GRADE_H
#define CHECKER_LABS_GRADING_GRADE_H

#include "checker/labs/lab.h"

struct grading {
    const char *output;    /* a folder for grades.csv and, by student, a text and a page; NULL: none */
    const struct lab *lab; /* that --lab names; NULL: none */
    uint64_t seed;         /* where the ranges of seeds begin; 0: as lab.ini says */
    uint64_t jobs, seconds, python_seconds;
    enum format format;
    bool is_for_gradescope; /* the class is one submission, and the format is that of results.json */
};

/* STATUS_BROKEN if a student could not be graded, or STATUS_USAGE with an error. */
int grade_class(const GPtrArray *labs, const char *path, const struct grading *grading, GError **error);

#endif
