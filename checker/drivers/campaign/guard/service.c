/* Whether the change stops the service more often than the base, when only a quorum is healed.
 *
 * Many protocols stop under some lasting fault, as textbook Raft does when its leader hears nobody.  One such run of
 * the base therefore excuses nothing: both versions run the same seeds, and their shares of outages are compared.
 */
#include "checker/drivers/campaign/guard/guard.h"
#include "checker/paired.h"
#include "sim/base/host/interrupt.h"
#include "sim/base/text/number_table.h"

#define FIRST_SEEDS 32U
#define BASE_HITS_ENOUGH 16U /* to see that a share has tripled */
#define BUDGET_SHARE 8

bool guard_is_of_service(const struct guard_failure *failure)
{
    const char *const *rules = (const char *const *)failure->target->rules_of_service;
    return rules != NULL && failure->harm == HARM_VIOLATION && g_strv_contains(rules, failure->guarantee);
}

bool guard_is_lone_outage(const struct guard_failure *failure)
{
    return guard_is_of_service(failure) && failure->other_seeds == 0 && !failure->target->has_lone_outage;
}

/* As many as both versions can run in that time, if the runs are slow. */
static uint64_t first_seeds(const struct guard *guard, int64_t stop_us)
{
    const struct guard_target *target = guard->failure->target;
    const double seconds = (double)(guard_left_us(guard) - stop_us) / 1e6 * guard->jobs;
    const double seeds = seconds / 2 * (double)target->runs / MAX(target->cpu_seconds, 1e-3);
    return guard_has_small_budget(guard) ? FIRST_SEEDS : (uint64_t)CLAMP(seeds, 1, FIRST_SEEDS);
}

enum guard_base_does guard_compare_service(struct guard *guard)
{
    struct guard_failure *failure = guard->failure;
    const int64_t stop_us = guard_left_us(guard) - CLAMP(guard_left_us(guard) / 4, 0, guard->budget_us / BUDGET_SHARE);
    g_autoptr(GHashTable) of_base = number_table_new(NULL);
    g_autoptr(GArray) changed = g_array_new(FALSE, FALSE, sizeof(uint64_t));
    uint64_t runs = 0;
    int64_t batch_us = 0;
    do { /* The failing seed is not among these, because it was chosen for its result. */
        const uint64_t first = failure->seed + 1 + runs, count = runs > 0 ? runs : first_seeds(guard, stop_us);
        const int64_t before_us = guard_left_us(guard);
        g_autoptr(GArray) base = g_array_new(FALSE, FALSE, sizeof(uint64_t));
        if (guard_sweep_version(guard, &guard->base, failure->target->path, first, count, base) < count) {
            return BASE_CANNOT_TELL;
        }
        for (guint i = 0; i < base->len; i++) {
            number_table_increase(of_base, (int64_t)g_array_index(base, uint64_t, i));
        }
        guard_sweep_version(guard, NULL, failure->target->path, first, count, changed);
        runs += count;
        batch_us = before_us - guard_left_us(guard);
        /* Each batch is one more test, so the level is lower than usual. */
        failure->is_more_frequent =
            share_chance(changed->len, runs, g_hash_table_size(of_base), runs) < PAIRED_ERROR / 4;
    } while (!failure->is_more_frequent && g_hash_table_size(of_base) < BASE_HITS_ENOUGH &&
             guard_left_us(guard) - 2 * batch_us > stop_us && interrupt_came() == 0);
    failure->other_seeds += changed->len;
    failure->is_shared = g_hash_table_size(of_base) > 0 || failure->base == BASE_FAILS_TOO;
    for (guint i = 0; failure->is_more_frequent && failure->is_shared && i < changed->len; i++) {
        if (number_table_count(of_base, (int64_t)g_array_index(changed, uint64_t, i)) == 0) {
            failure->seed = g_array_index(changed, uint64_t, i);
            break;
        }
    }
    return failure->is_shared && !failure->is_more_frequent ? BASE_FAILS_TOO : BASE_PASSES;
}
