/* try_stages.h -- Runs an ordinary program without faults, with a fault at each of its call sites, and under chaos. */
#ifndef CHECKER_CAMPAIGN_TRY_TRY_STAGES_H
#define CHECKER_CAMPAIGN_TRY_TRY_STAGES_H

#include "checker/campaign/sweep/sweep.h"
#include "checker/campaign/try/try_scenario.h"

struct try_trial {
    /* The caller sets these. */
    const struct run_options *options;
    struct campaign asked;                                                  /* the seeds, the time and the jobs */
    void (*announce)(const struct try_note *finding, enum try_stage stage); /* when a rule first fails */

    struct try_plan plan;
    char *paths[TRY_CHAOS + 1], *shrunk, *page;
    struct try_notes calm, notes;
    struct sweep sweep; /* the latest */
    enum try_stage stage;
    unsigned points;        /* so many lines `point` end the scenario that was written last */
    uint64_t missed_points; /* runs of TRY_POINTS in which no fault point was hit */
    struct check_outcome outcome;
    int64_t started_us;
};

/* Returns false with an error if the order or a file in the folder does not suit.  The caller clears it in any case. */
bool try_begin(struct try_trial *trial, const struct try_order *order, const char *folder, GError **error);

/* Sets the error if a scenario cannot be written.  The notes of the earlier stages stay. */
void try_run(struct try_trial *trial, GError **error);
void try_clear(struct try_trial *trial);

#endif
