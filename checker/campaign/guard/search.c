#include "checker/campaign/guard/guard.h"
#include "sim/host/interrupt.h"
#include "sim/host/terminal.h"

/* A batch of seeds doubles while it takes less than this, so that a failure or the deadline is noticed soon. */
#define BATCH_SECONDS 0.3
#define BATCH_MAX 256U
#define STATES_GROWTH 6U
#define EXPLORATION_LEAST_US 500000

/* Every run is charged this much besides its time.  Otherwise a tiny scenario would get as much time as a rich one. */
#define RUN_SECONDS 0.03

/* The parts share the processors in these proportions. */
static const double shares[PART_COMPARE] = {
    [PART_CHAOS] = 46, [PART_CONFORMANCE] = 4, [PART_SCENARIOS] = 15, [PART_EXPLORATIONS] = 13, [PART_DRAWN] = 22};

struct search {
    struct guard *guard;
    int64_t until_us;
    GPtrArray *jobs;
    unsigned running[PART_COMPARE];
};

/* ---- what to run next ---- */

/* An exploration has to end before it can be repeated with more states. */
static struct guard_target *next_target_of(const struct guard *guard, enum guard_part part)
{
    struct guard_target *next = NULL;
    for (guint i = 0; i < guard->targets->len; i++) {
        struct guard_target *target = guard->targets->pdata[i];
        if (target->part == part && !target->is_finished && (part != PART_EXPLORATIONS || target->running == 0) &&
            (next == NULL || target->charged < next->charged)) {
            next = target;
        }
    }
    return next;
}

static bool has_run(const struct guard *guard, enum guard_part part)
{
    for (guint i = 0; i < guard->targets->len; i++) {
        const struct guard_target *target = guard->targets->pdata[i];
        if (target->part == part && (target->runs > 0 || target->running > 0)) {
            return true;
        }
    }
    return false;
}

/* Takes a target of the part that is furthest behind its share.  Returns NULL if nothing is to be started now. */
static struct guard_target *next_target(const struct search *search)
{
    const struct guard *guard = search->guard;
    bool is_late = g_get_monotonic_time() >= search->until_us;
    struct guard_target *next = NULL;
    double least = 0;
    for (enum guard_part part = 0; part < PART_COMPARE; part++) {
        struct guard_target *target = is_late && has_run(guard, part) ? NULL : next_target_of(guard, part);
        double used = (guard->cpu_seconds[part] + search->running[part] * BATCH_SECONDS) / shares[part];
        if (target != NULL && (next == NULL || used < least)) {
            next = target;
            least = used;
        }
    }
    return next;
}

/* ---- commands ---- */

void guard_add_argument(GStrvBuilder *arguments, const char *format, ...)
{
    va_list values;
    va_start(values, format);
    g_autofree char *argument = g_strdup_vprintf(format, values);
    va_end(values);
    g_strv_builder_add(arguments, argument);
}

void guard_add_target_options(const struct guard_target *target, GStrvBuilder *arguments)
{
    if (target->removes_flaws) {
        g_strv_builder_add(arguments, "--without-flaws");
    }
    if (target->checks_only_crashes) {
        g_strv_builder_add_many(arguments, "--check", "no-crash", NULL);
    }
}

void guard_add_flaws(const struct guard *guard, GStrvBuilder *arguments)
{
    for (char **flaw = guard->flaws; flaw != NULL && *flaw != NULL; flaw++) {
        g_strv_builder_add_many(arguments, "--flaw", *flaw, NULL);
    }
}

void guard_add_exploration_limits(const struct guard *guard, const struct guard_target *target, int64_t time_us,
                                  GStrvBuilder *arguments)
{
    guard_add_argument(arguments, "--time=%" G_GINT64_FORMAT "us", MIN(time_us, guard->limits.cpu_ns / 2000));
    guard_add_argument(arguments, "--memory=%" G_GINT64_FORMAT, guard->limits.memory_octets / 2);
    /* An own protocol has growing rounds anyway. */
    if (target->part == PART_EXPLORATIONS && target->protocol == NULL) {
        guard_add_argument(arguments, "--states=%" G_GUINT64_FORMAT, target->size);
    }
}

static void add_exploration(const struct search *search, const struct guard_target *target, GStrvBuilder *arguments)
{
    const struct guard *guard = search->guard;
    int64_t time_us = MAX((search->until_us - g_get_monotonic_time()) / 2, EXPLORATION_LEAST_US);
    g_autofree char *schedule = guard_file_for(guard, target, guard->seed, OUTPUT_SCHEDULE);
    g_strv_builder_add_many(arguments, "explore", "--schedule", schedule, NULL);
    guard_add_argument(arguments, "--seed=%" G_GUINT64_FORMAT, guard->seed);
    guard_add_exploration_limits(guard, target, time_us, arguments);
}

static char **arguments_of(const struct search *search, const struct guard_task *task)
{
    const struct guard_target *target = task->target;
    g_autoptr(GStrvBuilder) arguments = g_strv_builder_new();
    g_strv_builder_add(arguments, search->guard->program);
    if (target->part == PART_EXPLORATIONS) {
        add_exploration(search, target, arguments);
    } else {
        g_strv_builder_add(arguments, target->part == PART_DRAWN ? "drawn" : "sweep");
        guard_add_argument(arguments, "--seeds=%" G_GUINT64_FORMAT "..%" G_GUINT64_FORMAT, task->first_seed,
                           task->first_seed + task->size - 1);
    }
    g_strv_builder_add(arguments, "--format=json");
    guard_add_target_options(target, arguments);
    guard_add_flaws(search->guard, arguments);
    if (target->part == PART_DRAWN) {
        guard_add_argument(arguments, "--out=%s", search->guard->folder);
        if (!search->guard->shrinks) {
            g_strv_builder_add(arguments, "--no-shrink");
        }
    } else if (target->part != PART_EXPLORATIONS) {
        g_strv_builder_add(arguments, "--until-violated");
    }
    if (target->path != NULL) {
        g_strv_builder_add_many(arguments, "--", target->path, NULL);
    }
    return g_strv_builder_end(arguments);
}

/* ---- jobs ---- */

static bool start(struct search *search, struct guard_target *target, GError **error)
{
    const struct guard_task task = {target, target->next_seed, target->size};
    g_auto(GStrv) arguments = arguments_of(search, &task);
    struct job *job = job_start(arguments, NULL, &search->guard->limits, error);
    if (job == NULL) {
        return false;
    }
    job->subject = g_memdup2(&task, sizeof task);
    g_ptr_array_add(search->jobs, job);
    search->running[target->part]++;
    target->running++;
    if (target->part != PART_EXPLORATIONS) {
        target->next_seed += task.size;
        target->charged += (double)task.size * RUN_SECONDS;
    }
    return true;
}

static void free_with_task(gpointer at)
{
    struct job *job = at;
    g_free(job->subject);
    job_free(job);
}

static void finish(struct search *search, const struct job *job)
{
    const struct guard_task *task = job->subject;
    struct guard_target *target = task->target;
    search->running[target->part]--;
    search->guard->cpu_seconds[target->part] += job->cpu_seconds;
    target->running--;
    target->charged += job->cpu_seconds;
    if (target->part == PART_EXPLORATIONS) {
        target->size = task->size * STATES_GROWTH;
    } else if (job->cpu_seconds < BATCH_SECONDS) {
        target->size = MIN(2 * task->size, BATCH_MAX);
    }
    guard_read_answer(search->guard, task, job);
}

bool guard_search(struct guard *guard, int64_t until_us, GError **error)
{
    g_autoptr(GPtrArray) jobs = g_ptr_array_new_with_free_func(free_with_task);
    struct search search = {.guard = guard, .until_us = until_us, .jobs = jobs};
    while (guard->failure == NULL) {
        for (struct guard_target *next; jobs->len < guard->jobs && (next = next_target(&search)) != NULL;) {
            if (!start(&search, next, error)) {
                return false;
            }
        }
        struct job *job = jobs->len == 0 ? NULL : jobs_wait(jobs);
        if (job == NULL) {
            break;
        }
        finish(&search, job);
        free_with_task(job);
        terminal_progress("searching; %.0f s of the budget are left", (double)MAX(guard_left_us(guard), 0) / 1e6);
    }
    if (guard->failure == NULL && interrupt_came() == 0) {
        guard_judge_unchecked(guard);
    }
    return true;
}

void guard_try_seed(struct guard *guard, struct guard_target *target, uint64_t seed)
{
    const struct guard_task task = {target, seed, 1};
    g_auto(GStrv) arguments = arguments_of(&(struct search){.guard = guard}, &task);
    struct job *job = job_run(arguments, NULL, &guard->limits, NULL);
    if (job != NULL) {
        guard_read_answer(guard, &task, job);
    }
    job_free(job);
}
