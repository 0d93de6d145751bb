/* links.h -- Which ways through the network are cut or degraded, told from the faults of a record in their order.
 *
 * A fault's row has no sets of nodes, so they are read from its text.
 */
#ifndef CHECKER_TIMELINE_LINKS_H
#define CHECKER_TIMELINE_LINKS_H

#include "sim/record/record.h"
#include "sim/world/fault.h"

enum link_side {
    SIDE_A = 1,
    SIDE_B = 2,
};

struct links {
    const struct record *record;
    GHashTable *nodes; /* name -> id + 1 */
    guint count;
    guint8 *states; /* from * count + to */
    /* A partition in force whose text does not say between whom, as those of `zksim record`; or NULL. */
    const struct fault_row *unread;
};

void links_init(struct links *links, const struct record *record);
void links_clear(struct links *links);

/* Returns the states that this kind of fault sets or ends; 0 if it does not concern links. */
unsigned links_apply(struct links *links, const struct fault_row *fault);

/* Returns a new array with each node's sides in a fault between two groups. */
guint8 *links_sides(const struct links *links, const struct fault_row *fault);

static inline bool links_are_opposite(unsigned one, unsigned other)
{
    return ((one & SIDE_A) != 0 && (other & SIDE_B) != 0) || ((one & SIDE_B) != 0 && (other & SIDE_A) != 0);
}

/* Tells whether the row ends a slowdown or a loss by setting the normal value again. */
bool fault_row_restores(const struct record *record, const struct fault_row *fault);

static inline unsigned links_state(const struct links *links, guint from, guint to)
{
    return links->states[(gsize)from * links->count + to];
}

#endif
