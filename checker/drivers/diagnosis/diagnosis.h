/* diagnosis.h -- Why a run fails: its harm, its causes, its remedy, and the counts behind them.
 *
 * Text, JSON and pages only render it.  All effort is counted in simulated events, so it is the same on every machine.
 */
#ifndef CHECKER_DRIVERS_DIAGNOSIS_DIAGNOSIS_H
#define CHECKER_DRIVERS_DIAGNOSIS_DIAGNOSIS_H

#include "checker/drivers/diagnosis/needed_bugs.h"
#include "checker/drivers/diagnosis/remedy.h"
#include "checker/drivers/diagnosis/wrong_step.h"
#include "checker/explanations/findings/advice.h"

enum effort {
    EFFORT_NONE,
    EFFORT_QUICK,
    EFFORT_THOROUGH, /* it also shrinks random faults */
    EFFORT_COMPLETE, /* without a limit of events */
};

extern const char *const effort_names[];

/* Reads the value of --diagnosis.  Without one, a report is thorough, and anything else is as $ZKSIM_DIAGNOSIS says,
 * or quick.  Returns false with an error. */
bool effort_parse(const char *text, bool has_report, enum effort *effort, GError **error);

/* Guard puts the lines that blame a change into this variable.  Settings are then neither causes nor remedies, and a
 * page begins its causes with those lines. */
#define DIAGNOSIS_CHANGE "ZKSIM_GUARD_CHANGE"

/* Guard names the guarantee or rule that it has found, so that a run with several violations is diagnosed for that. */
#define DIAGNOSIS_SUBJECT "ZKSIM_GUARD_SUBJECT"

struct diagnosis_order {
    const struct scenario *scenario;
    const struct run_options *options; /* with which it was loaded */
    const struct finding *harm;        /* of its run; NULL: nothing is violated */
    enum effort effort;
    const char *repeat;     /* the command that repeats the run, or NULL */
    unsigned jobs;          /* 0: one for each processor */
    bool is_expected;       /* the run is as expected, and nobody has asked for reruns; real code gets few or none */
    bool is_only_run;       /* of its command, so nothing else waits for the diagnosis */
    bool keeps_scenario;    /* it is small already, or no file holds it */
    bool compares_releases; /* fills `bugs` and `releases`, which have limits of their own */
    bool wants_picture;     /* the shown run needs its messages; this changes no result */
};

/* The user's scenario, shrunk.  Its faults stand for those that were drawn or repeated. */
struct smaller_run {
    struct scenario *scenario;
    char *command; /* makes that scenario and runs it */
    uint32_t faults_before;
    struct causes causes;
};

struct diagnosis {
    const struct finding *harm;
    enum effort effort;
    struct causes causes;
    struct smaller_run *small; /* or NULL */
    struct cause *bugs;        /* of the run's release, or NULL */
    char *releases;            /* other_releases_sentence(), or NULL */
    struct wrong_step *step;   /* in the shown run, or NULL */
    char *restart;             /* restart_try(), or NULL */

    struct remedy *remedy;       /* or NULL */
    struct flaws blamed;         /* without a remedy: needed flaws and bugs, whose removal no fresh seeds have tested */
    const struct advice *advice; /* or NULL */

    bool is_remedy_untested; /* the effort ended before the search for one, or for its limit, did */
    bool lacks_remedy;       /* some were tried, and the search has ended without one */
    bool is_cut_short;
    bool is_for_student; /* its sentences tell only the causes: no counts, no doubts, and no settings to change */
    char *completion;    /* the command that completes it then, or NULL */

    /* The run that pictures show: the smaller one, or else the original. */
    const struct scenario *scenario;
    const struct record *record;
    const struct finding *finding;
    struct record *rerun; /* owns that record, or is NULL */
};

/* Whether the order spends effort, so that a command should print its verdict first. */
bool diagnosis_will_rerun(const struct diagnosis_order *order);

/* Whether the story may become that of a smaller run. */
bool diagnosis_may_shrink(const struct diagnosis_order *order);

/* Returns NULL without a harm.  The order's scenario and harm must outlive the result. */
struct diagnosis *diagnosis_run(const struct diagnosis_order *order);
void diagnosis_free(struct diagnosis *diagnosis);

static inline GArray *diagnosis_shown_factors(const struct diagnosis *diagnosis)
{
    return diagnosis->small != NULL ? diagnosis->small->causes.factors : diagnosis->causes.factors;
}

#endif
