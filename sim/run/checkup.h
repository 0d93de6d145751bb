/* checkup.h -- Periodically checks each node's invariants, as its header describes them, in every run.
 *
 * Debug builds check after every step.  Here the checks are spaced so that they cost little compared with the events
 * in between.  They change nothing.
 */
#ifndef SIM_RUN_CHECKUP_H
#define SIM_RUN_CHECKUP_H

#include "sim/world/world.h"

/* The world's event counts at the last check; initially zero. */
struct checkup {
    uint64_t of_states, of_books;
};

void checkup_if_due(struct checkup *checkup, const struct world *world);
void checkup_now(const struct world *world);

#endif
