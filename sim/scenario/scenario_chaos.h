/* scenario_chaos.h -- Applies `chaos runs=` to a scenario that has been read and checked. */
#ifndef SIM_SCENARIO_SCENARIO_CHAOS_H
#define SIM_SCENARIO_SCENARIO_CHAOS_H

#include "sim/scenario/scenario.h"

/* Whether its only workload leaves rate and churn to chaos, which may then add another one. */
bool scenario_chaos_draws_load(const struct scenario *scenario);

/* Draws the seed's kind of run, and moves the end of the faults and all later times forward if that is short. */
void scenario_chaos_draw_run(struct scenario *scenario, uint64_t seed);

#endif
