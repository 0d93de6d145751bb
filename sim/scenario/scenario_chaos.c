#include "sim/scenario/scenario_chaos.h"

#include "sim/clients/script.h"

bool scenario_chaos_draws_load(const struct scenario *scenario)
{
    if (scenario->workloads->len != 1) {
        return false;
    }
    const struct workload_setting *only = &g_array_index(scenario->workloads, struct workload_setting, 0);
    return workload_is_compound(only->kind) && (only->given & (1U << PARAMETER_RATE | 1U << PARAMETER_CHURN)) == 0;
}

/* Whether some line does or expects something that a shorter run might not reach. */
static bool needs_whole_time(const struct scenario *scenario)
{
    bool needs = scripts_own_count(scenario->scripts) > 0 || scenario->commit.sites > 0 ||
                 scenario->quiet_from_ns == 0 || scenario->expected_count > 0;
    for (guint i = 0; i < scenario->faults->len; i++) {
        needs |= !g_array_index(scenario->faults, struct scenario_fault, i).is_added;
    }
    for (guint i = 0; i < scenario->workloads->len; i++) {
        needs |= g_array_index(scenario->workloads, struct workload_setting, i).kind >= WORKLOAD_FIRST_RECIPE;
    }
    for (guint i = 0; i < scenario->expectations->len; i++) {
        enum expectation_kind kind = g_array_index(scenario->expectations, struct expectation, i).kind;
        needs |= kind == EXPECT_OBSERVED || kind == EXPECT_VIOLATED;
    }
    return needs;
}

/* The phases after the faults keep their lengths, because time limits are judged within them. */
static void shorten(struct scenario *scenario, const struct chaos_run *run)
{
    if (scenario->quorum_unless_finale && run->has_finale) {
        scenario->quorum_from_ns = 0;
        scenario->quorum_unless_finale = false;
    }
    bool heals_quorum = scenario->quorum_from_ns != 0;
    int64_t until_ns =
        heals_quorum ? MIN(scenario->quorum_from_ns, scenario->chaos_until_ns) : scenario->chaos_until_ns;
    int64_t saved_ns = MAX(until_ns - scenario->chaos_from_ns - run->faults_ns, 0);
    scenario->chaos_until_ns -= saved_ns;
    scenario->quorum_from_ns -= heals_quorum ? saved_ns : 0;
    scenario->quiet_from_ns -= saved_ns;
    scenario->run_for_ns -= saved_ns;
}

void scenario_chaos_draw_run(struct scenario *scenario, uint64_t seed)
{
    uint32_t kinds = scenario->chaos_runs & ~(scenario_chaos_draws_load(scenario) ? 0 : 1U << CHAOS_RUN_LARGE);
    if (kinds == 0) {
        return;
    }
    scenario->chaos_run = chaos_draw_run(seed, kinds);
    if (needs_whole_time(scenario)) {
        scenario->chaos_run.ends_early = false;
    } else if (scenario->chaos_run.faults_ns > 0) {
        shorten(scenario, &scenario->chaos_run);
    }
}
