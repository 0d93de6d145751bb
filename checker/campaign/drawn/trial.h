/* trial.h -- Explores one drawn scenario in a process of its own, so that a crash or an endless step is a result. */
#ifndef CHECKER_CAMPAIGN_DRAWN_TRIAL_H
#define CHECKER_CAMPAIGN_DRAWN_TRIAL_H

#include "checker/campaign/drawn/outline.h"
#include "checker/explore/monitors/monitor.h"

#define TRIAL_STATES_DEFAULT 20000

enum trial_end {
    TRIAL_COMPLETE,
    TRIAL_INCOMPLETE, /* the search reached a limit, and proves nothing */
    TRIAL_REFUSED,    /* the search could not begin */
    /* findings */
    TRIAL_VIOLATION,
    TRIAL_UNCONFIRMED, /* the replay does not violate the guarantee */
    TRIAL_CRASH,       /* a signal, or a broken invariant */
    TRIAL_ENDLESS,
    TRIAL_NO_START, /* refused, and no setting of the user can be the reason */
};

struct trial_options {
    const struct run_options *run;
    uint64_t states; /* the limit of each search */
};

struct trial {
    enum trial_end end;
    uint64_t guarantees; /* a bit for each one that is violated or unconfirmed */
    uint32_t states;
    uint64_t node_steps; /* distinct ones */
    char explanation[MONITOR_EXPLANATION_MAX];
};

static inline bool trial_is_finding(const struct trial *trial)
{
    return trial->end >= TRIAL_VIOLATION;
}

/* Ends the program if the machine fails. */
struct trial trial_run(const struct outline *outline, const struct trial_options *options);

/* Returns zeroed memory that child processes share.  Free it with munmap(). */
void *trial_shared_memory(size_t octets);

#endif
