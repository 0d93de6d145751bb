/* visits.h -- Visitors do to a server what real clients, operators and other releases do, and simulated ones never would (conformance_test.h).
 *
 * Each has a server of its own with drawn settings and without flaws, so no run becomes another one.  For each custom (sim/record/assertion.h) that
 * they tried, the record gets one OBSERVE_VISITED.
 */
#ifndef SIM_CONFORMANCE_SUITE_H
#define SIM_CONFORMANCE_SUITE_H

#include "sim/record/record.h"
#include "sim/world/world.h"

/* So many times every errand; what comes of it is noted under that node. */
void conformance_suite_run(const struct world *world, uint32_t rounds, uint32_t node, struct record *record);

#endif
