/* pool.h -- Processes that each explore one seed.  Results come back in the order of the seeds. */
#ifndef SIM_CMD_DRAWN_POOL_H
#define SIM_CMD_DRAWN_POOL_H

#include "checker/campaign/drawn/growth.h"

#define POOL_JOBS_MAX 256U

/* The seeds are first, first + step, and so on. */
struct seed_series {
    uint64_t first, step, count;
};

struct pool;

struct pool *drawn_pool_new(const struct trial_options *options, struct seed_series seeds, unsigned jobs);

/* Returns the result of the next seed, which is valid until the next call.  NULL if it is not there within a moment. */
struct growth *drawn_pool_next(struct pool *pool);

/* Kills the processes that still run. */
void drawn_pool_free(struct pool *pool);

#endif
