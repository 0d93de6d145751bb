/* sim/base/host/pool.h without processes: a task is done at once, in this instance.  The page keeps its limits. */
#include "sim/base/host/pool.h"

#include "protocol/base/ensure.h"

struct worker_pool {
    struct pool_options options;
    struct pool_result result;
    bool has_result; /* that has not been taken */
};

struct worker_pool *pool_new(const struct pool_options *options)
{
    ensure(options->work != NULL && options->start == NULL && options->workers_last);
    struct worker_pool *pool = g_new(struct worker_pool, 1);
    *pool = (struct worker_pool){*options, .result.answer = g_string_new(NULL)};
    return pool;
}

void pool_free(struct worker_pool *pool)
{
    g_free(pool->result.question);
    g_string_free(pool->result.answer, TRUE);
    g_free(pool);
}

bool pool_has_room(const struct worker_pool *pool)
{
    return !pool->has_result;
}

bool pool_is_empty(const struct worker_pool *pool)
{
    return !pool->has_result;
}

void pool_ask(struct worker_pool *pool, const void *question, size_t size)
{
    ensure(pool_has_room(pool));
    g_free(pool->result.question);
    pool->result.question = g_memdup2(question, size);
    pool->options.work(pool->options.self, question, g_string_truncate(pool->result.answer, 0));
    pool->has_result = true;
}

const struct pool_result *pool_next(struct worker_pool *pool)
{
    ensure(pool->has_result);
    pool->has_result = false;
    return &pool->result;
}

/* No task is ever unfinished, so these two have nothing to end. */
void pool_stop(struct worker_pool *pool)
{
    (void)pool;
}

void pool_stop_others(struct worker_pool *pool, bool (*is_spared)(void *self, const struct pool_result *task))
{
    (void)pool;
    (void)is_spared;
}
