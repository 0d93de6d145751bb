/* findings.h -- What a sweep of drawn explorations prints and writes: each finding, and the summary. */
#ifndef SIM_CMD_DRAWN_FINDINGS_H
#define SIM_CMD_DRAWN_FINDINGS_H

#include "checker/campaign/drawn/growth.h"

struct findings {
    /* The caller sets these and zeroes the rest. */
    const struct trial_options *options;
    const char *folder; /* for the scenario files, or NULL */
    bool shrinks;

    uint64_t seeds, first_seed, last_seed;
    uint64_t complete, incomplete, states;
    uint64_t count, unconfirmed;
    uint64_t shrunk_guarantees, shrunk_ends; /* only the first finding of each kind is shrunk */
};

/* Counts a seed, and reports its finding if it has one.  False with an error if its file cannot be written. */
bool findings_add(struct findings *findings, struct growth *growth, GError **error);

/* `is_cut` says that seeds of the range are missing. */
void findings_summarise(const struct findings *findings, double seconds, bool is_cut);

#endif
