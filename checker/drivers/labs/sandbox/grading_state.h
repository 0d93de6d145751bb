/* grading_state.h -- What the trusted processes that grade one submission share.  docs/reference/sandbox.md has the design.
 *
 *   lab grade --> the judge, `zksim lab check` (judge.h) --> runners, which compile and run the student's code (runner.h)
 *                    \--> `zksim explore` and `zksim replay`, which are judges too and have runners of their own
 *
 * The state is a file in the work folder.  Each judge maps it, and only one of them works at a time.
 */
#ifndef CHECKER_DRIVERS_LABS_SANDBOX_GRADING_STATE_H
#define CHECKER_DRIVERS_LABS_SANDBOX_GRADING_STATE_H

#include <limits.h>
#include <stdbool.h>
#include <stdint.h>

/* This variable of the environment names the work folder, and makes a process a judge. */
#define GRADING_VARIABLE "ZKSIM_GRADING_FOLDER"

/* These lie in the work folder. */
#define GRADING_STATE "state"
#define GRADING_OBJECTS "objects" /* compiled programs, which runners may read */
#define GRADING_TEMPORARY "tmp"   /* the judges' TMPDIR */
#define GRADING_SCRATCH "scratch" /* where the compiler writes if there is no bubblewrap */

#define GRADING_TEXT_OCTETS 512

enum confinement {
    CONFINED_BY_BUBBLEWRAP,
    CONFINED_BY_LANDLOCK,
    CONFINED_BY_LIMITS,
};

/* All paths are absolute and have no links. */
struct grading_state {
    enum confinement confinement;
    bool ignores_cc; /* the compiler that CC names does not work in that confinement */
    char bubblewrap[PATH_MAX];
    char python[PATH_MAX], python_libraries[PATH_MAX]; /* interpreter.h; "": it is not in Python */
    char python_packages[PATH_MAX]; /* the search path for kazoo and greenlet; "": no program has needed it */
    char java_home[PATH_MAX], java_host[PATH_MAX]; /* jvm.h; "": the submission is not in Java */
    char work[PATH_MAX], lab[PATH_MAX], submission[PATH_MAX];
    uint64_t limit_ms, used_ms;        /* CPU time of all runners */
    uint64_t unreaped_ms;              /* of those that died with their sandbox, so that no parent has inherited it */
    bool differs_alone;                /* a life that was repeated (lives.h) */
    char stopped[GRADING_TEXT_OCTETS]; /* why no further runner starts; "": they do */
    char fault[GRADING_TEXT_OCTETS];   /* how the machine has failed, so that there is no grade; "": it has not */
};

#endif
