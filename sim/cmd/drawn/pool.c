#include "sim/cmd/drawn/pool.h"

#include <poll.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#define AHEAD_PER_JOB 32U /* one slow seed lets the other processes finish that many */
#define MOMENT_MS 50

struct job {
    pid_t process; /* 0: the job is free */
    uint64_t number;
};

struct pool {
    const struct trial_options *options;
    struct seed_series seeds;
    uint64_t started, returned;
    unsigned job_count;
    struct job jobs[POOL_JOBS_MAX];
    struct pollfd ends[POOL_JOBS_MAX]; /* each process holds a pipe open while it lives */
    size_t capacity;
    struct growth *results; /* a ring in shared memory */
};

struct pool *drawn_pool_new(const struct trial_options *options, struct seed_series seeds, unsigned jobs)
{
    struct pool *pool = g_new0(struct pool, 1);
    pool->options = options;
    pool->seeds = seeds;
    pool->job_count = jobs;
    pool->capacity = (size_t)jobs * AHEAD_PER_JOB;
    pool->results = trial_shared_memory(pool->capacity * sizeof *pool->results);
    for (unsigned i = 0; i < jobs; i++) {
        pool->ends[i] = (struct pollfd){.fd = -1, .events = POLLIN};
    }
    return pool;
}

static void start(struct pool *pool, unsigned job)
{
    int ends[2];
    uint64_t number = pool->started++;
    pid_t parent = getpid(), process = pipe(ends) == 0 ? fork() : -1;
    if (process < 0) {
        host_machine_failed("cannot start a process");
    }
    if (process == 0) {
        host_be_worker(parent);
        growth_run(pool->seeds.first + number * pool->seeds.step, pool->options,
                   &pool->results[number % pool->capacity]);
        _exit(STATUS_AS_EXPECTED);
    }
    close(ends[1]);
    pool->ends[job].fd = ends[0];
    pool->jobs[job] = (struct job){process, number};
}

/* Returns whether the process did its work. */
static bool finish(struct pool *pool, unsigned job)
{
    int status = -1;
    waitpid(pool->jobs[job].process, &status, 0);
    close(pool->ends[job].fd);
    pool->ends[job].fd = -1;
    pool->jobs[job].process = 0;
    return status == 0;
}

static bool is_ready(const struct pool *pool)
{
    for (unsigned i = 0; i < pool->job_count; i++) {
        if (pool->jobs[i].process != 0 && pool->jobs[i].number == pool->returned) {
            return false;
        }
    }
    return pool->returned < pool->started;
}

struct growth *drawn_pool_next(struct pool *pool)
{
    for (unsigned i = 0; i < pool->job_count; i++) {
        if (pool->jobs[i].process == 0 && pool->started < MIN(pool->seeds.count, pool->returned + pool->capacity)) {
            start(pool, i);
        }
    }
    int ended = poll(pool->ends, pool->job_count, is_ready(pool) ? 0 : MOMENT_MS);
    for (unsigned i = 0; i < pool->job_count && ended > 0; i++) {
        if (pool->ends[i].revents != 0 && !finish(pool, i)) {
            host_machine_failed("a search ran out of memory or processes, or was killed");
        }
    }
    return is_ready(pool) ? &pool->results[pool->returned++ % pool->capacity] : NULL;
}

void drawn_pool_free(struct pool *pool)
{
    for (unsigned i = 0; i < pool->job_count; i++) {
        if (pool->jobs[i].process != 0) {
            kill(pool->jobs[i].process, SIGKILL);
            finish(pool, i);
        }
    }
    munmap(pool->results, pool->capacity * sizeof *pool->results);
    g_free(pool);
}
