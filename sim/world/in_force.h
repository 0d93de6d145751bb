/* in_force.h -- The faults that last, so that the end of one undoes only what that one did.
 *
 * A fault holds places: nodes, or the ways from one node to another.  The world keeps only the sum of all faults.  So
 * an end becomes plain faults here: the ending, on the places that no other fault holds alike, and then each other
 * fault again where that ending has undone it.  Readers of the record need not know which fault ended.
 */
#ifndef SIM_WORLD_IN_FORCE_H
#define SIM_WORLD_IN_FORCE_H

#include "sim/world/fault.h"

enum fault_term {
    TERM_OPEN,  /* until a statement such as `heal` */
    TERM_CHAOS, /* or until such a step of chaos */
    TERM_OWN,   /* or until in_force_end() */
};

struct fault_tag {
    uint64_t id;
    enum fault_term term;
    uint32_t source; /* which of the scenario's faults it is, from 1; otherwise 0 */
};

struct in_force;

struct in_force *in_force_new(const struct world *world);
void in_force_free(struct in_force *force);
void in_force_clear(struct in_force *force);

/* What ends the fault when no other is in force; FAULT_NONE if it does not last. */
struct fault fault_ending(const struct world *world, const struct fault *fault);

/* Call it before a fault is applied.  One like `heal` ends all faults on its places.  If it does just what one fault's
 * own end would do, the id of that fault is returned, and otherwise the tag's. */
uint64_t in_force_note(struct in_force *force, const struct fault *fault, struct fault_tag tag);

/* Whether a fault of that source has kept a place when another one ended. */
bool in_force_has_prolonged(const struct in_force *force, uint32_t source);

/* Returns the faults that end this one, in a new array of struct fault. */
GArray *in_force_end(struct in_force *force, uint64_t id, const struct fault *ending);

/* Whether a step of chaos would end a fault that chaos did not begin. */
bool in_force_resists_chaos(struct in_force *force, const struct fault *step);

/* Finds a fault of chaos that the step would end. */
bool in_force_find_chaos(const struct in_force *force, const struct fault *step, uint64_t *id, struct fault *ending);

#endif
