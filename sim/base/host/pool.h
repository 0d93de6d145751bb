/* pool.h -- Runs tasks in several children at once.
 *
 * Results come back in the order of the tasks, so they do not depend on the number of jobs.  A worker that dies takes
 * only its task with it, and its ending is that task's result.
 */
#ifndef SIM_BASE_HOST_POOL_H
#define SIM_BASE_HOST_POOL_H

#include "sim/base/host/child.h"

#define POOL_JOBS_MAX 256U

struct pool_options {
    unsigned jobs;
    unsigned ahead;       /* so many results may wait for an earlier one while all jobs stay busy */
    bool is_unordered;    /* results come back as they arrive */
    bool hurries_machine; /* only a failure of the machine does */

    /* Only pool_ask() needs these.  `work` runs in a worker; a zero byte follows the question. */
    void (*work)(void *self, const void *question, GString *answer);
    struct child *(*start)(void *self, const void *question); /* replaces `work`: starts a child that does the task */
    void *self;
    bool workers_last;          /* otherwise each task has a new fork, which sees the parent's present memory */
    struct child_options child; /* `cpu_seconds` counts for each task */
};

struct pool_result {
    void *question;
    GString *answer;     /* NULL: there is none, and `child` says why */
    struct child *child; /* it has ended; NULL: a lasting worker has answered */
};

struct worker_pool;

struct worker_pool *pool_new(const struct pool_options *options);

/* Kills the children that are still at work. */
void pool_free(struct worker_pool *pool);

/* Whether another task may begin now. */
bool pool_has_room(const struct worker_pool *pool);

/* Whether every result has been taken. */
bool pool_is_empty(const struct worker_pool *pool);

/* Begins a task in a worker, or by `start`.  The question is copied. */
void pool_ask(struct worker_pool *pool, const void *question, size_t size);

/* Takes over a child that the caller has started, as a task.  The question only comes back with the result. */
void pool_add(struct worker_pool *pool, struct child *child, const void *question, size_t size);

/* Returns the next result, which is valid until the next call.  Returns NULL if it is not there within a moment. */
const struct pool_result *pool_next(struct worker_pool *pool);

/* Ends the unfinished tasks as CHILD_STOPPED.  All results can then be taken without waiting. */
void pool_stop(struct worker_pool *pool);

/* The same for those that `is_spared` does not accept.  An answer that has just come is kept. */
void pool_stop_others(struct worker_pool *pool, bool (*is_spared)(void *self, const struct pool_result *task));

/* Drops all tasks.  Lasting workers finish theirs first, because a new worker may take long to start. */
void pool_discard(struct worker_pool *pool);

#endif
