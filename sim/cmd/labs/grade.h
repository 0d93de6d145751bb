/* grade.h -- A class of submissions (submission.h): a folder for each student, with the file of a lab. */
#ifndef SIM_CMD_LABS_GRADE_H
#define SIM_CMD_LABS_GRADE_H

#include "sim/cmd/labs/lab.h"

struct grading {
    const char *output;    /* a folder for grades.csv and, by student, a text and a page; NULL: none */
    const struct lab *lab; /* that --lab names; NULL: none */
    uint64_t seed;         /* where the ranges of seeds begin; 0: as lab.ini says */
    uint64_t jobs, seconds;
    enum format format;
};

/* An exit status, or STATUS_USAGE with an error. */
int grade_class(const GPtrArray *labs, const char *folder, const struct grading *grading, GError **error);

#endif
