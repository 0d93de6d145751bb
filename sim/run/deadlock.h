/* deadlock.h -- Finds out whether the copies of ordinary programs all wait for each other when a run ends.
 *
 * Each copy gets the timer `end`.  Unless it has ended, it prints its stacks and observes whether it is blocked.  If
 * all are, the first gets the timer `deadlock` and fails.  A copy finds a deadlock among its own threads by itself.
 */
#ifndef SIM_RUN_DEADLOCK_H
#define SIM_RUN_DEADLOCK_H

#include "sim/run/ensemble.h"

/* It does nothing unless the scenario has `program` lines. */
void deadlock_check(const struct scenario *scenario, const struct ensemble *ensemble, struct record *record);

#endif
