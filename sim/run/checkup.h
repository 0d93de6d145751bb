/* checkup.h -- Now and then in every run, each node ensures that its state is one that its header describes.
 *
 * Debug builds do so after every step.  Here the work is spread so that it stays small beside that of the events in between.  Nothing changes.
 */
#ifndef SIM_RUN_CHECKUP_H
#define SIM_RUN_CHECKUP_H

#include "sim/world/world.h"

/* Events of the world when it was last done; zeros at first. */
struct checkup {
    uint64_t of_states, of_books;
};

void checkup_if_due(struct checkup *checkup, const struct world *world);
void checkup_now(const struct world *world);

#endif
