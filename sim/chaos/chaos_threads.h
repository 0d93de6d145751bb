/* chaos_threads.h -- Chaos holds the threads of Apache's server.
 *
 * The places are a fixed list, so that a seed plans the same for each jar.
 * Holds at those that a jar lacks are left out.
 */
#ifndef SIM_CHAOS_CHAOS_THREADS_H
#define SIM_CHAOS_CHAOS_THREADS_H

#include "sim/chaos/chaos_plan.h"

/* NULL follows the last. */
extern const char *const chaos_thread_places[];

/* For knobs->thread_kinds, unless the scenario names its kinds. */
uint64_t chaos_draw_thread_kinds(uint64_t seed);

/* Draws from planner->random. */
void chaos_plan_threads(struct planner *planner, instant_ns from);

#endif
