#include "sim/base/host/pool.h"

#include "protocol/base/ensure.h"
#include "sim/base/host/child_limits.h"
#include "sim/base/host/parent.h"

struct worker_pool {
    struct pool_options options;
    GQueue tasks;   /* struct pool_result; those that have not been taken, in order */
    GQueue running; /* those of them that are unfinished */
    GQueue idle;    /* struct child; lasting workers */
    struct pool_result *taken;
};

struct worker_pool *pool_new(const struct pool_options *options)
{
    ensure(options->jobs > 0 && (options->start == NULL || !options->workers_last));
    struct worker_pool *pool = g_new0(struct worker_pool, 1);
    pool->options = *options;
    return pool;
}

bool pool_has_room(const struct worker_pool *pool)
{
    return pool->running.length < pool->options.jobs && pool->tasks.length < pool->options.jobs + pool->options.ahead;
}

bool pool_is_empty(const struct worker_pool *pool)
{
    return pool->tasks.length == 0;
}

/* ---- tasks ---- */

static _Noreturn void serve(const struct pool_options *options, GString *question)
{
    GString *answer = g_string_new(NULL);
    do {
        child_limits_apply(&options->child.limits);
        options->work(options->self, question->str, g_string_truncate(answer, 0));
        parent_answer(answer->str, answer->len);
    } while (options->workers_last && parent_question(question));
    parent_leave();
}

void pool_ask(struct worker_pool *pool, const void *question, size_t size)
{
    if (pool->options.start != NULL) {
        pool_add(pool, pool->options.start(pool->options.self, question), question, size);
        return;
    }
    struct child *worker = g_queue_pop_head(&pool->idle);
    if (worker != NULL) {
        child_ask(worker, question, size);
    } else if ((worker = child_fork(&pool->options.child)) == NULL) {
        serve(&pool->options, g_string_new_len(question, (gssize)size));
    }
    pool_add(pool, worker, question, size);
}

void pool_add(struct worker_pool *pool, struct child *child, const void *question, size_t size)
{
    ensure(pool_has_room(pool));
    struct pool_result *task = g_new(struct pool_result, 1);
    *task = (struct pool_result){.question = g_memdup2(question, size), .child = child};
    g_queue_push_tail(&pool->tasks, task);
    g_queue_push_tail(&pool->running, task);
}

static void free_task(gpointer at)
{
    struct pool_result *task = at;
    child_free(task->child);
    if (task->answer != NULL) {
        g_string_free(task->answer, TRUE);
    }
    g_free(task->question);
    g_free(task);
}

/* ---- results ---- */

static void finish(struct worker_pool *pool, struct pool_result *task)
{
    g_queue_remove(&pool->running, task);
    task->answer = g_steal_pointer(&task->child->answer);
    if (pool->options.workers_last && task->child->end == CHILD_RUNS) {
        g_queue_push_tail(&pool->idle, g_steal_pointer(&task->child));
    } else {
        child_dismiss(task->child);
    }
    if (pool->options.hurries_machine && task->answer == NULL && child_machine_failed(task->child)) {
        g_queue_remove(&pool->tasks, task);
        g_queue_push_head(&pool->tasks, task);
    }
}

static void watch(struct worker_pool *pool)
{
    g_autofree struct child **children = g_new(struct child *, pool->running.length);
    size_t count = 0;
    for (const GList *link = pool->running.head; link != NULL; link = link->next) {
        children[count++] = ((struct pool_result *)link->data)->child;
    }
    children_watch(children, count);
    for (const GList *link = pool->running.head; link != NULL;) {
        struct pool_result *task = link->data;
        link = link->next;
        if (task->child->answer != NULL || task->child->end != CHILD_RUNS) {
            finish(pool, task);
        }
    }
}

static struct pool_result *next_result(struct worker_pool *pool)
{
    for (const GList *link = pool->tasks.head; link != NULL; link = pool->options.is_unordered ? link->next : NULL) {
        if (g_queue_find(&pool->running, link->data) == NULL) {
            return link->data;
        }
    }
    return NULL;
}

const struct pool_result *pool_next(struct worker_pool *pool)
{
    ensure(!pool_is_empty(pool));
    g_clear_pointer(&pool->taken, free_task);
    if (next_result(pool) == NULL) {
        watch(pool);
    }
    pool->taken = next_result(pool);
    if (pool->taken != NULL) {
        g_queue_remove(&pool->tasks, pool->taken);
    }
    return pool->taken;
}

/* ---- ending ---- */

void pool_stop(struct worker_pool *pool)
{
    for (struct pool_result *task; (task = g_queue_pop_head(&pool->running)) != NULL;) {
        child_stop(task->child);
    }
}

void pool_stop_others(struct worker_pool *pool, bool (*is_spared)(void *self, const struct pool_result *task))
{
    for (const GList *link = pool->running.head; link != NULL;) {
        struct pool_result *task = link->data;
        link = link->next;
        if (!is_spared(pool->options.self, task)) {
            child_stop(task->child);
            finish(pool, task);
        }
    }
}

void pool_discard(struct worker_pool *pool)
{
    while (pool->options.workers_last && pool->running.length > 0) {
        watch(pool);
    }
    pool_stop(pool);
    g_queue_clear_full(&pool->tasks, free_task);
}

void pool_free(struct worker_pool *pool)
{
    pool_stop(pool);
    pool_discard(pool);
    for (struct child *worker; (worker = g_queue_pop_head(&pool->idle)) != NULL;) {
        child_dismiss(worker);
        child_free(worker);
    }
    g_clear_pointer(&pool->taken, free_task);
    g_free(pool);
}
