/* submission.h -- What one student handed in, and what came of it.
 *
 * A process that never loads the student's code computes the points (sandbox/grading_state.h).
 */
#ifndef CHECKER_DRIVERS_LABS_GRADING_SUBMISSION_H
#define CHECKER_DRIVERS_LABS_GRADING_SUBMISSION_H

#include "checker/drivers/labs/lab.h"
#include "sim/base/host/child.h"

struct submission_test {
    char *name, *title;
    char *why;     /* "": it passed */
    char *summary; /* the same in one line */
    char *page;    /* the run that failed as HTML; NULL: there is none */
    int points, most;
    bool is_unloadable, has_missed_faults; /* as in struct lab_result */
    struct check_outcome outcome;
};

struct submission {
    char *name; /* of the student */
    enum lab_language language;
    char **extras;      /* the further parts that count, if its lab has them; borrowed, and may be NULL */
    int lab;            /* its number */
    int points, most;   /* most 0: it could not be graded, which is not the student's fault */
    char *text;         /* what `zksim lab check` says, or why it said nothing */
    bool differs_alone; /* it lost points because a node acts differently in a process of its own */
    GPtrArray *tests;   /* struct submission_test, in the order of the lab's */
    char *excess;       /* the limit on the whole that it has exceeded, such as "needs more than ..."; NULL: none */
    char *work;         /* the work folder, while its judge runs */
    const struct child *judge; /* likewise */
};

struct submission *submission_new(const char *name);
void submission_free(struct submission *submission);

/* How all of a class are checked. */
struct checking;

/* CPU seconds for each submission in a language; 0: the class has none in it. */
struct checking_seconds {
    uint64_t of[LAB_LANGUAGES];
};

/* Finds the strongest confinement that works on this machine.  `first_seed` is 0 for the lab's own seeds.  Returns NULL
 * with an error if there is no temporary folder. */
struct checking *checking_open(struct checking_seconds seconds, uint64_t first_seed, GError **error);
void checking_close(struct checking *checking);

/* Makes the checks that are under way end soon, with results that mean nothing. */
void checking_stop(const struct checking *checking);

/* Returns a line that says how submissions are confined. */
const char *checking_describe(const struct checking *checking);

/* The folder holds only regular files and folders, and all of it is visible to the student's code.  Returns its judge,
 * or NULL if it cannot be graded. */
struct child *submission_begin(struct submission *submission, const struct checking *checking, const struct lab *lab,
                               const char *folder);

/* For all processes of a submission together, with its judge.  0: no limit. */
struct submission_limits {
    uint64_t seconds, mebibytes;
};

/* Stops a submission that has exceeded them.  Call it several times a second. */
void submission_watch(struct submission *submission, struct submission_limits limits);

/* Takes the points from the judge, which has ended. */
void submission_end(struct submission *submission, const struct lab *lab, const struct child *judge);

#endif
