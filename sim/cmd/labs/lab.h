/* lab.h -- Exercises: a file to complete, a text, hints, and the scenarios that judge it.
 *
 * A lab is data.  Its folder in scenarios/labs has
 *   lab.ini      [lab] title, minutes, file (the one that tells this lab's folders from others); then a group for each test: title, points, and
 *                seeds (A..B): it runs GROUP.scn with each; without seeds it tries all orders of events
 *                after: it counts only if that test, which stands before it, passes
 *                faults: the student adds faults of these kinds to GROUP.scn, which must show what it expects
 *   In [lab], mistaken=true: the student gets FILE of solution/ with one of the mistakes, and a test with `faults` runs with that one
 *   README.md    what the student reads
 *   start/       the files that the student completes; `zksim lab start` copies them
 *   hints.md     one hint under each heading "## ..."
 *   GROUP.scn    a test: its line `protocol FILE` finds the student's file in the present folder.  With `faults` it lies in start/
 *   solution/FILE, mistakes/NAME.patch   for the tests of zksim; never copied.  A patch of the solution begins with two lines: what is wrong, and
 *                which tests fail ("Fails: GROUP GROUP")
 * The folder's name begins with the lab's number: 1-exactly-once.
 */
#ifndef SIM_CMD_LABS_LAB_H
#define SIM_CMD_LABS_LAB_H

#include <glib.h>

#include "sim/cmd/cli/command.h"

struct lab_test {
    char *name, *scenario, *title;
    char *frame;                  /* what the student began the scenario with; NULL: the scenario is the lab's */
    char **faults;                /* that the student may add; NULL without a frame */
    const struct lab_test *after; /* must pass, too; NULL: none */
    bool explores;                /* all orders of events; there are no seeds */
    uint64_t first_seed, last_seed;
    unsigned points;
};

struct lab {
    uint64_t number;
    char *folder, *title, *file;
    char **files; /* in start/, in the order of their names; NULL after the last */
    uint64_t minutes;
    bool is_mistaken; /* the file has a mistake, and the student finds it */
    GPtrArray *tests; /* struct lab_test */
};

/* All labs (struct lab) in the order of their numbers; NULL with an error if one cannot be read. */
GPtrArray *labs_read(GError **error);

/* The lab with that number; NULL with an error. */
const struct lab *lab_numbered(const GPtrArray *labs, const char *text, GError **error);

/* The lab whose file lies in the present folder; NULL with an error. */
const struct lab *lab_of_folder(const GPtrArray *labs, GError **error);

/* The folder itself, or the only one in it with the file of a lab, as an unpacked archive has it; in a new string. */
char *lab_find_folder(const GPtrArray *labs, const char *folder);

/* ---- labs with a mistake to find ---- */

/* The file that a student with that number gets, in a new string; NULL with an error. */
char *lab_mistaken_file(const struct lab *lab, uint64_t number, GError **error);

/* A new folder with the file that this student was given and a copy of that scenario, both from the present folder; NULL with an error.
 * lab_close_given() removes it. */
char *lab_open_given(const struct lab *lab, const char *scenario, GError **error);
void lab_close_given(const struct lab *lab, const char *scenario, char *folder);

/* ---- judging ---- */

struct lab_result {
    bool hurries; /* another test has shown that a function does not return: here, none is waited for as long */
    bool
        is_cut_short; /* one was ended early.  Perhaps it would have returned, so the test says nothing, and gives no points */
    bool passed;
    uint64_t seed; /* the first that failed; of a search: 0 */
    char *why;     /* what broke, or why nothing ran */
    char *page;    /* the run that failed as HTML; NULL: there is none */
};

struct lab_score {
    unsigned points, most;
    bool does_run;              /* false: the file does not compile; why stands in each result */
    struct lab_result *results; /* by test */
};

/* The student's scenario is the lab's with some faults of the kinds that the test allows; otherwise `why` names the line that is not. */
bool lab_scenario_fits(const struct lab_test *test, const struct scenario *scenario, GString *why);

/* Runs it again with all messages, and tells what broke in result->why and result->page.  False with an error when it could not run. */
bool lab_tell(const struct scenario *scenario, uint64_t seed, const char *repeat, struct lab_result *result,
              GError **error);

/* Searches for an order of events that breaks a guarantee, and tells it as lab_tell() does.  False with an error when it could not
 * search. */
bool lab_search(const struct lab_test *test, struct lab_result *result, GError **error);

/* Tries the file in the present folder on all tests; lab_score_clear() frees what the score holds. */
void lab_judge(const struct lab *lab, struct lab_score *score);
void lab_score_clear(const struct lab *lab, struct lab_score *score);

/* The points of each test, then the story of the first one that failed and how to repeat it; or JSON or JUnit. */
void lab_print(const struct lab *lab, const struct lab_score *score, enum format format);

/* Writes the page of the first test that failed there; false if there is none, or with an error if that is impossible. */
bool lab_write_page(const struct lab *lab, const struct lab_score *score, const char *path, GError **error);

#endif
