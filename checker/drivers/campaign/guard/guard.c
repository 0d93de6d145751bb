#include "checker/drivers/campaign/guard/guard.h"

#include "checker/drivers/campaign/guard/jars.h"
#include "sim/base/host/installed.h"
#include "sim/base/host/interrupt.h"
#include "sim/base/host/scratch.h"
#include "sim/base/host/terminal.h"
#include "sim/base/text/order.h"

/* The search leaves this share of the budget to the comparison, or to shrinking if it finds something late. */
#define RESERVE_PERCENT 22
#define OWN_RESERVE_PERCENT 30 /* for an own protocol's failure, which has to be traced to its edit too */
#define JAR_RESERVE_PERCENT 10
#define COMPARE_END_JOBS 8 /* A run that records each message takes about as long as four others. */
#define COMPARE_LEAST_JOBS 2
#define COMPARE_LEAST_US G_USEC_PER_SEC
#define COMPARE_AFTER_FAILURE_US (5 * (int64_t)G_USEC_PER_SEC)

void guard_init(struct guard *guard)
{
    *guard = (struct guard){.started_us = g_get_monotonic_time(),
                            .cpu_at_start = budget_cpu_seconds_so_far(),
                            .program = installed_program(),
                            .base = {.lock = -1},
                            .targets = g_ptr_array_new_with_free_func(guard_target_free),
                            .compared = g_ptr_array_new_with_free_func(guard_target_free),
                            .removals = g_ptr_array_new_with_free_func(guard_removal_free),
                            .unfinished = g_array_new(FALSE, FALSE, sizeof(struct guard_unfinished)),
                            .policies = policies_new(),
                            .lost_points = g_ptr_array_new_with_free_func(guard_failure_free),
                            .unchecked = g_tree_new_full(order_string_keys, NULL, g_free, g_free),
                            .notes = g_ptr_array_new_with_free_func(g_free)};
}

void guard_clear(struct guard *guard)
{
    comparison_free(guard->comparison);
    outcome_clear(&guard->outcome);
    outcome_clear(&guard->usual);
    outcome_clear(&guard->unusual);
    outcome_clear(&guard->provisional);
    outcome_clear(&guard->outcome_to_merge);
    outcome_clear(&guard->unusual_to_merge);
    guard_jars_free(guard->jars);
    guard_failure_free(guard->failure);
    g_strfreev(guard->order.scenarios);
    g_free(guard->order.base.protocol);
    g_strfreev(guard->order.changed.environment);
    g_clear_pointer(&guard->exercised.missed, g_array_unref);
    changed_code_free(guard->changed);
    g_ptr_array_unref(guard->policies);
    g_ptr_array_unref(guard->lost_points);
    g_free(guard->not_compared);
    guard_base_clear(&guard->base);
    g_ptr_array_unref(guard->removals);
    g_free(guard->program);
    g_array_unref(guard->unfinished);
    g_tree_unref(guard->unchecked);
    g_ptr_array_unref(guard->notes);
    g_ptr_array_unref(guard->compared);
    g_ptr_array_unref(guard->targets);
    scratch_remove(guard->scratch);
}

static int64_t reserve_of(const struct guard *guard, bool compares)
{
    int64_t most_us = guard->budget_us / 100 * RESERVE_PERCENT;
    if (guard->base.copy != NULL && guard->shrinks) {
        return guard->budget_us / 100 * OWN_RESERVE_PERCENT;
    }
    if (guard->jars == NULL) {
        return guard->shrinks || compares ? most_us : 0;
    }
    return compares ? CLAMP(JAR_SCENARIO_US / guard->jobs, guard->budget_us / 100 * JAR_RESERVE_PERCENT, most_us) : 0;
}

/* A comparison of slow runs takes much longer than it is given, and after a failure it only adds detail. */
static bool is_late_after_failure(const struct guard *guard)
{
    return guard->failure != NULL && guard->base.copy != NULL && !guard_has_small_budget(guard) &&
           guard_left_us(guard) < guard->budget_us / 2;
}

/* Of the slowest scenario, with one seed and the start of its protocol. */
static int64_t job_us(const struct guard *guard)
{
    double seconds = 0;
    for (guint i = 0; i < guard->targets->len && !guard_has_small_budget(guard); i++) {
        seconds = MAX(seconds, ((const struct guard_target *)guard->targets->pdata[i])->start_seconds);
    }
    return (int64_t)(seconds * 1e6);
}

static bool can_compare(struct guard *guard)
{
    const struct guard_failure *failure = guard->failure;
    const char *why = guard->base.name == NULL                         ? "no --base or --revision was given"
                      : !guard_wants(guard, PART_COMPARE)              ? "--only leaves it out"
                      : interrupt_came() != 0                          ? "guard was interrupted"
                      : failure != NULL && guard->jars != NULL         ? "something broke"
                      : failure != NULL && failure->harm >= HARM_CRASH ? "not every run comes to an end"
                      : is_late_after_failure(guard)                   ? "the failure has taken most of the budget"
                      : guard->base_lacks_time                         ? "a failure has taken the budget"
                      : guard->may_hang                                ? "a run may never end"
                                                                       : NULL;
    guard->not_compared = guard->not_compared != NULL ? guard->not_compared : g_strdup(why);
    return why == NULL;
}

void guard_run(struct guard *guard)
{
    /* A changed policy must fail no job.  It is judged once, in the conclusion. */
    bool was_accepted = g_strcmp0(g_getenv("ZKSIM_ACCEPT"), "all") == 0;
    g_setenv("ZKSIM_ACCEPT", "all", TRUE);
    int64_t reserve_us = reserve_of(guard, can_compare(guard));
    do {
        guard_try_kept(guard);
        if (guard->failure == NULL) {
            (guard->jars != NULL ? guard_search_jars : guard_search)(guard, reserve_us);
        }
        if (guard->failure != NULL) {
            guard_follow_up(guard);
        }
    } while (guard_excuse_failure(guard) || guard_set_aside(guard));
    bool search_has_failed = guard->failure != NULL;
    if (can_compare(guard)) {
        /* The search may have ended early.  More time than its share would only keep the user waiting. */
        int64_t most_us =
            guard->targets->len == 0 ? guard->budget_us : MIN(reserve_us, guard->budget_us / 100 * RESERVE_PERCENT);
        most_us = guard->failure != NULL ? MIN(most_us, COMPARE_AFTER_FAILURE_US) : most_us;
        /* After its seeds, a comparison repeats a run on both sides to show where they part. */
        guard->order.reads_no_histories =
            job_us(guard) > 0 && guard_left_us(guard) < (COMPARE_LEAST_JOBS + COMPARE_END_JOBS) * job_us(guard);
        int64_t left_us = guard_left_us(guard) -
                          (guard->order.reads_no_histories ? COMPARE_LEAST_JOBS : COMPARE_END_JOBS) * job_us(guard);
        guard_compare(guard, MAX(MIN(left_us, most_us), MIN(reserve_us, COMPARE_LEAST_US)));
    }
    if (!search_has_failed && guard->failure != NULL) {
        guard_follow_up(guard);
    }
    terminal_progress_end();
    if (!was_accepted) {
        g_unsetenv("ZKSIM_ACCEPT");
    }
    guard_conclude(guard);
}
