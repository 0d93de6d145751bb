/* ahead.h -- What is still to be seen: a look at the next answers, before the search goes a way that cannot lead there.
 *
 * Between two writes a string only grows, and so does a revision.  If a read shows something that this state cannot become without being overwritten,
 * and nobody overwrites it in time, the state is hopeless.  Models say so with leads_to(); the others are never hopeless.
 *
 * Memory: 12 octets an operation.
 */
#ifndef CHECKER_BLACK_BOX_METHODS_AHEAD_H
#define CHECKER_BLACK_BOX_METHODS_AHEAD_H

#include "checker/black_box/methods/walk.h"

struct ahead {
    /* By step: the first one from there on at which an operation returns that tells of the state, or step_count. */
    uint32_t *next_observation;
    uint32_t *writes; /* by operation: how many of those before it are ROLE_WRITE */
    uint32_t *until;  /* by operation that tells: how many are invoked before it returns, plus 1; 0: it does not tell */
};

/* Leaves the arrays empty if the model has no leads_to(), or without the memory. */
void ahead_make(struct ahead *ahead, const struct part *part, const struct walk *walk);
void ahead_free(struct ahead *ahead, const struct part *part, const struct walk *walk);

/* Whether an operation without a place can never get one: nobody overwrites this state before it returns, and it does not lead there.  `invoked`:
 * how many operations have been. */
bool ahead_is_in_vain(const struct ahead *ahead, const struct part *part, uint32_t invoked, value_t state,
                      uint32_t operation);

#endif
