/* lab.h -- Exercises: a file to complete, a text, hints, and the scenarios that judge it.
 *
 * A lab is data: docs/course/writing-labs.md describes its folder and lab.ini.  The folder's name begins with the
 * lab's number, as in 1-exactly-once.  A scenario's line `protocol FILE` finds the student's file in the present
 * folder.
 *
 *   lab_ini.c     reads one lab             lab_trial.c   runs one test, and with it the student's code
 *   lab.c         finds the lab that is meant   lab_judge.c   turns the results into points
 *   lab_start.c   gives a student the files     lab_watch.c   checks again after each change
 *   lab_language.c  chooses between C, Python and Java
 */
#ifndef CHECKER_DRIVERS_LABS_LAB_H
#define CHECKER_DRIVERS_LABS_LAB_H

#include <glib.h>

#include "checker/drivers/runs/run_options.h"
#include "checker/outcome.h"

/* One of the scenarios of a test. */
struct lab_part {
    char *scenario;   /* its path; that of a student's scenario is relative to the student's folder */
    char *frame;      /* what the student began the scenario with; NULL: the scenario is the lab's */
    char *stricter;   /* the lab's scenario that runs instead, with the student's faults; NULL: there is none */
    bool explores;    /* all orders of events; there are no seeds */
    bool replays;     /* each seed is run again with faults at its points (lab_replay.h) */
    bool is_fallback; /* it runs only if another scenario of the test never did what it tells */
    char *extra;      /* it runs only if --with has this name; NULL: always */
    uint64_t first_seed, last_seed;
};

struct lab_test {
    char *name, *title;
    GArray *parts;        /* struct lab_part; all must pass */
    char **faults;        /* that the student may add to each scenario; NULL: the scenarios are the lab's */
    char **needs;         /* "SCENARIO:NAME": that scenario calls for this message or timer; may be NULL */
    GArray *after;        /* guint: the indices of the earlier tests that must pass, too */
    uint64_t events_most; /* of one run */
    unsigned points;
    bool is_explained_last; /* it needs the work for a later test, so the student begins with that */
};

enum lab_language { LAB_C, LAB_PYTHON, LAB_JAVA, LAB_LANGUAGES };

struct lab {
    uint64_t number; /* 0: the name of a copy's folder has none */
    char *folder, *title, *file;
    char **files; /* that the student gets, in the order of their names; NULL after the last */
    uint64_t minutes;
    char *track;      /* "": none */
    uint64_t order;   /* its place in the track */
    bool is_mistaken; /* the file has a mistake, and the student finds it */
    bool is_copy;     /* it is not installed */
    GPtrArray *tests; /* struct lab_test */

    struct lab *translation; /* the same lab with the files of python/ or java/, and its seeds; NULL: there are none */
    char *original_file;     /* of a translation: the file of the lab itself */
    bool is_translation;     /* it is another lab's `translation` */
};

/* The lab in that folder; NULL with an error. */
struct lab *lab_read(const char *folder, GError **error);
void lab_free(struct lab *lab);

/* Sorts an array of pointers to labs by their numbers. */
gint lab_compare(gconstpointer a, gconstpointer b);

/* The path of a file as the student gets it, in a new string. */
char *lab_start_file(const struct lab *lab, const char *name);

/* Returns the name in a word of `needs`, or NULL if the word is about another scenario. */
const char *lab_need_of(const struct lab_part *part, const char *word);

/* False with an error if a query of the lab's scenarios is missing or wrong. */
bool lab_check_queries(const struct lab *lab, GError **error);

/* False with an error unless each name of --with is a further part of `lab`, or for NULL of one of the labs. */
bool lab_check_extras(const GPtrArray *labs, const struct lab *lab, char **names, GError **error);

/* All labs (struct lab) in the order of their numbers; NULL with an error if one cannot be read. */
GPtrArray *labs_read(GError **error);

/* The lab with that number; NULL with an error. */
const struct lab *lab_numbered(const GPtrArray *labs, const char *text, GError **error);

/* The lab that --lab names by its number or its folder; NULL with an error.  A copy is added to `labs`. */
const struct lab *lab_named(GPtrArray *labs, const char *text, GError **error);

/* `lab start` leaves this file in the folder of a lab that is not installed.  It holds the name of the lab's folder. */
#define LAB_COPY_MARK ".zksim-lab"

/* The lab whose file lies in the present folder; NULL with an error if there is none, or if it may be another. */
const struct lab *lab_of_folder(const GPtrArray *labs, GError **error);

/* Writes what a student begins with into `folder`, and overwrites nothing.  The number of the `student` chooses a
 * mistake; with 0, chance does. */
bool lab_start(const struct lab *lab, uint64_t student, const char *folder, GError **error);

/* ---- languages ----
 *
 * The versions of a lab are the lab itself and its `translation`.
 */

enum lab_language lab_language_of(const struct lab *lab);
/* False with an error unless a submission in the language of its file can be checked and graded. */
bool lab_check_language(const struct lab *lab, GError **error);
const char *lab_language(const struct lab *lab);       /* as an option and a folder, such as "python" */
const char *lab_language_title(const struct lab *lab); /* in a sentence */

/* The version that --language names, or the lab itself for NULL.  Otherwise an error names the labs that have one. */
const struct lab *lab_in_language(const GPtrArray *labs, const struct lab *lab, const char *language, GError **error);

/* The first version whose file lies in the present folder, or NULL. */
const struct lab *lab_version_here(const struct lab *lab);

/* The same, but NULL with an error if there is none, or if the student means another.  `language` may be NULL. */
const struct lab *lab_version_to_check(const struct lab *lab, const char *language, GError **error);

/* Returns the text with the name of this version's file in place of the original's, in a new string. */
char *lab_name_file_in(const struct lab *lab, const char *text);

/* README.md or hints.md without the parts for the other language, in a new string; NULL with an error. */
char *lab_read_text(const struct lab *lab, const char *name, GError **error);

/* ---- labs with a mistake to find ---- */

/* The file that a student with that number gets, in a new string; NULL with an error. */
char *lab_mistaken_file(const struct lab *lab, uint64_t number, GError **error);

/* A new folder with the file that this student was given and a copy of that scenario, both from the present folder; NULL with an error.
 * scratch_remove() removes it. */
char *lab_open_given(const struct lab *lab, const char *scenario, GError **error);

/* ---- running one test ---- */

struct lab_failure;
struct lab_result;
struct lab_score;

struct lab_options {
    uint64_t seed;   /* where the ranges of the lab's own scenarios begin; 0: as lab.ini says */
    uint64_t seeds;  /* how many each of those ranges has; 0: as lab.ini says */
    bool fails_fast; /* no test runs after one that has failed */
    bool wants_all_pages;
    bool wants_first_page;       /* of the first test that fails; finding its causes takes reruns */
    const struct lab_test *only; /* runs only this test and those that it counts after; NULL: all */
    char **extras;               /* the further parts that count; may be NULL */

    /* Is called for each test in turn, as soon as its points are certain.  May be NULL. */
    void (*announce)(const struct lab *lab, const struct lab_score *score, guint index);

    /* Fills `why`, `summary` and `page`.  It belongs to a higher layer: sim/cmd/labs/lab_tell.h. */
    bool (*tell)(const struct lab_failure *failure, struct lab_result *result, GError **error);
};

struct lab_result {
    /* The caller of lab_try() sets these two. */
    bool hurries; /* another test has shown that a function does not return: here, none is waited for as long */
    bool wants_page;

    bool has_run;           /* false: it counts after a test that failed, or the options left it out */
    bool has_loop;          /* a function did not return */
    bool has_runaway;       /* a copy of a program computed or allocated without end, so no later test runs */
    bool is_cut_short;      /* one was ended early.  Perhaps it would have returned, so the test gives no points */
    bool is_unable;         /* a file does not load, or a run cannot go on */
    bool is_unloadable;     /* it is unable before a run has begun */
    bool is_machine_fault;  /* the test says nothing about the student's work */
    bool is_idle;           /* it fails because a rule had nothing to check, or something never happened */
    bool is_over_limit;     /* it fails because a run or a search did not end within its limit */
    bool has_missed_faults; /* with this design, a scenario never did what it tells */
    bool has_searched, has_stopped_search; /* the latter: a search left orders of events untried */
    bool passed;
    uint64_t fallback_runs;
    uint64_t seed;   /* the first that failed; of a search: 0 */
    char *why;       /* what broke, or why nothing ran; NULL if it passed */
    GQuark obstacle; /* why it is unable, without the place in its scenario */
    char *summary;   /* the same in one sentence; NULL: the first line of `why` says it */
    char *page;      /* the run that failed as HTML; NULL: there is none */
    char *notes;     /* lines for the lab's author about what no run tried; NULL: none */
};

/* Runs the student's code from the present folder on one test.  Nothing else of a lab runs that code. */
void lab_try(const struct lab *lab, const struct lab_test *test, const struct lab_options *options,
             struct lab_result *result);

/* Loads a student's scenario from `path`.  It must be the frame with some faults of the kinds that the test allows;
 * otherwise the result is NULL, and `why` names the line that is not.  NULL with an error if it cannot be parsed. */
struct scenario *lab_load_own(const struct lab_test *test, const struct lab_part *part, const char *path, uint64_t seed,
                              GString *why, GError **error);

/* A sentence about a name that the student has added and that changes what the scenario means, or NULL. */
char *lab_find_hiding_name(const struct lab *lab, const struct scenario *scenario);

/* A run that has cost points. */
struct lab_failure {
    const struct scenario *scenario;
    uint64_t seed;
    uint64_t events_most; /* the story ends after so many */
    const char *repeat;   /* the command that repeats it */
    const char *added;    /* the lines that a search by replay has added to the scenario; NULL: none */
    const char *reason;   /* sentences; NULL: a violation says it all */
    const char *rule;     /* whose violation is told; NULL: the main one */
    char **needs;         /* the messages and timers that the scenario calls for; NULL after the last */
    bool is_own_scenario; /* the student has written it, to make something happen */
};

enum lab_search_end {
    LAB_SEARCH_DONE,
    LAB_SEARCH_REFUSED, /* the model checker cannot save the states of this code */
    LAB_SEARCH_FAILED,  /* with an error */
};

struct lab_search_texts {
    GString *reason; /* why the test fails, if it does so without a violation */
    GString *notes;  /* for the lab's author */
};

/* Searches for an order of events that breaks a guarantee, and tells it as `tell` does. */
enum lab_search_end lab_search(const struct lab_part *part, const struct scenario *scenario, uint64_t seed,
                               struct lab_search_texts texts, struct lab_result *result, GError **error);

/* ---- points ---- */

struct lab_score {
    struct check_outcome outcome; /* counts the tests that the options ask for */
    unsigned points, most;
    bool does_run;              /* false: some test was unable to run */
    bool is_for_author;         /* the folder that is checked lies within the lab's own */
    struct lab_result *results; /* by test */
};

/* Tries the file in the present folder on the tests; lab_score_clear() frees what the score holds. */
void lab_judge(const struct lab *lab, const struct lab_options *options, struct lab_score *score);
void lab_score_clear(const struct lab *lab, struct lab_score *score);

/* The first test that this one counts after and that has not passed, or NULL. */
const struct lab_test *lab_awaited(const struct lab *lab, const struct lab_score *score, const struct lab_test *test);

/* Fills an empty outcome for one test.  The test earns its points if the status is 0. */
void lab_test_outcome(const struct lab_test *test, const struct lab_result *result, struct check_outcome *outcome);

/* Runs `command` now and whenever one of the lab's files is saved, and calls `waits` after each time.  Returns only
 * with an error. */
void lab_watch(const struct lab *lab, char **command, void (*waits)(const void *self), const void *self,
               GError **error);

#endif
