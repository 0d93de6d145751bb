/* Tells the explorer whether the numbers of sites matter, and renames a site. */
#include "protocol/commit/participant_internal.h"

static uint32_t number(const void *config)
{
    return ((const struct participant_config *)config)->site;
}

static bool is_coordinator(const struct participant_config *config)
{
    return config->site == COORDINATOR;
}

static bool is_alike(const void *one, const void *other)
{
    const struct participant_config *a = one, *b = other;
    return !is_coordinator(a) && !is_coordinator(b) && a->sites == b->sites && a->transaction == b->transaction &&
           a->protocol == b->protocol && a->termination == b->termination && a->votes_no == b->votes_no &&
           a->quorum_commit == b->quorum_commit && a->quorum_abort == b->quorum_abort && a->begin_ms == b->begin_ms &&
           a->timeout_ms == b->timeout_ms && a->retry_ms == b->retry_ms;
}

/* The coordinator's special number does not count as a comparison. */
static bool compares_numbers(const void *config, bool may_restart)
{
    const struct participant_config *of = config;
    bool trusts_timeouts =
        of->protocol == COMMIT_THREE_PHASE && of->termination == TERMINATION_TIMEOUTS && !may_restart;
    return of->protocol != COMMIT_TWO_PHASE && !trusts_timeouts;
}

/* It asks, or failed, and does not ask each for itself as two-phase sites do. */
static bool is_electing(const struct node *node)
{
    const struct participant *self = (const struct participant *)node;
    return self->config.protocol != COMMIT_TWO_PHASE && (self->recovering || self->activity == ACTIVITY_STATES);
}

_Static_assert(COMMIT_SITES_MAX <= SYMMETRY_NUMBERS_MAX, "all can be renamed");

const struct node_symmetry participant_symmetry = {
    .number = number,
    .is_alike = is_alike,
    .compares_numbers = compares_numbers,
    .is_comparing = is_electing,
    .digest = participant_digest_renamed,
    .rename_message = commit_message_rename,
};
