#include "checker/drivers/debug/timers.h"

#define DEADLINES_MAX 64U /* of one node; a leader has one for each session */
#define RUNS_MAX 100000U

struct armed {
    struct timer_run run;
    instant_ns at; /* on the node's clock */
};

struct timers {
    GPtrArray *armed; /* by node: an array of struct armed */
    GArray *runs;
};

/* Returns how many percent of its length a timeout must have run to be of interest, or -1 if it never is.  A client
 * sends a ping after half of its read timeout, and a leader twice in a tick. */
static int least_percent(enum timer timer)
{
    switch ((int)timer) {
    case TIMER_COMMIT_TIMEOUT:
    case TIMER_PLUGIN:
        return 0;
    case TIMER_LEARNER_READ:
    case TIMER_HANDLER_READ:
        return 30;
    case TIMER_CLIENT_READ:
    case TIMER_SESSION:
        return 60;
    default:
        return -1;
    }
}

struct timers *timers_new(void)
{
    struct timers *timers = g_new(struct timers, 1);
    *timers = (struct timers){g_ptr_array_new_with_free_func((GDestroyNotify)g_array_unref),
                              g_array_new(FALSE, FALSE, sizeof(struct timer_run))};
    return timers;
}

void timers_free(struct timers *timers)
{
    g_ptr_array_unref(timers->armed);
    g_array_unref(timers->runs);
    g_free(timers);
}

static GArray *armed_of(const struct timers *timers, uint32_t node)
{
    while (timers->armed->len <= node) {
        g_ptr_array_add(timers->armed, g_array_new(FALSE, FALSE, sizeof(struct armed)));
    }
    return timers->armed->pdata[node];
}

static bool is_same(const struct armed *armed, const struct deadline *deadline)
{
    return armed->run.timer == deadline->timer && armed->run.subject == deadline->subject && armed->at == deadline->at;
}

static void end_run(const struct timers *timers, GArray *armed, guint index, instant_ns now, bool has_expired)
{
    struct timer_run run = g_array_index(armed, struct armed, index).run;
    run.until_ns = (int64_t)now;
    run.has_expired = has_expired;
    run.due_ns = has_expired ? MIN(run.due_ns, run.until_ns) : run.due_ns; /* its clock may have drifted meanwhile */
    bool is_long = run.until_ns - run.from_ns > (run.due_ns - run.from_ns) / 100 * least_percent(run.timer);
    g_array_append_vals(timers->runs, &run, is_long && timers->runs->len < RUNS_MAX);
    g_array_remove_index(armed, index);
}

void timers_look_at(const struct timers *timers, const struct world *world, uint32_t index)
{
    const struct world_node *node = &world->nodes[index];
    GArray *armed = armed_of(timers, index);
    struct deadline deadlines[DEADLINES_MAX];
    size_t count = node->node == NULL ? 0 : node_deadlines(node->node, deadlines, DEADLINES_MAX);
    count = MIN(count, DEADLINES_MAX);
    for (guint i = armed->len; i-- > 0;) {
        size_t k = 0;
        while (k < count && !is_same(&g_array_index(armed, struct armed, i), &deadlines[k])) {
            k++;
        }
        if (k < count) {
            deadlines[k].timer = TIMER_NONE;
        } else {
            end_run(timers, armed, i, world->now, false);
        }
    }
    for (const struct deadline *new = deadlines; new < deadlines + count; new ++) {
        instant_ns due = clock_when(&node->clock, new->at);
        const struct armed fresh = {
            {(int32_t)index, new->timer, new->subject, (int64_t)world->now, .due_ns = (int64_t)due}, new->at};
        g_array_append_vals(armed, &fresh, least_percent(new->timer) >= 0 && due < (instant_ns)INT64_MAX);
    }
}

void timers_expect(const struct timers *timers, const struct world *world, const struct world_event *event)
{
    if (event == NULL) {
        for (guint node = 0; node < timers->armed->len; node++) {
            for (GArray *armed = timers->armed->pdata[node]; armed->len > 0;) {
                end_run(timers, armed, 0, world->now, false);
            }
        }
        return;
    }
    GArray *armed = event->kind == EVENT_DEADLINE ? armed_of(timers, event->node) : NULL;
    for (guint i = 0; armed != NULL && i < armed->len; i++) {
        if (is_same(&g_array_index(armed, struct armed, i), &event->deadline)) {
            end_run(timers, armed, i, world->now, true);
            return;
        }
    }
}

const GArray *timers_runs(const struct timers *timers)
{
    return timers->runs;
}
