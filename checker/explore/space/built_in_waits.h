/* built_in_waits.h -- Who waits in a world of ZooKeeper or of an atomic commit, for its obligations (obligation.h).
 *
 * These protocols have no rules, so a guarantee opens the obligation: a site is in doubt, a lock that nobody holds
 * has a waiter, or a task has no worker.  GUARANTEE_RULES stands for a script's `await`.
 */
#ifndef CHECKER_EXPLORE_SPACE_BUILT_IN_WAITS_H
#define CHECKER_EXPLORE_SPACE_BUILT_IN_WAITS_H

#include "checker/explore/space/space.h"

/* Returns a bit for each of those guarantees that the search watches. */
uint64_t built_in_guarantees(const struct space *space);

/* Returns the mark of the outcome that an open `await` breaks, or 0 if the search does not end at that. */
uint64_t built_in_await_mark(const struct space *space);

/* The *memory* of a wait is the interned state of the monitor that judges its guarantee.  An `await` needs none. */
uint32_t built_in_memory(const struct space *space, const uint32_t *vector, enum guarantee_id id);
uint32_t built_in_hear(struct space *space, enum guarantee_id id, uint32_t memory, uint32_t happenings,
                       struct space_sight *sight);

bool built_in_waits(struct space *space, const uint32_t *vector, enum guarantee_id id, uint32_t memory);

#endif
