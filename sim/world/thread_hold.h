/* thread_hold.h -- What the faults `hold` and `hold-back` say, and which of them are in force on a server.
 *
 * The value of such a fault stands for a struct thread_hold, and 0 ends all of its kind.  The value depends on this
 * process, so the record and the digest have the hold's time in its place.  ThreadHolds.java carries them out.
 */
#ifndef SIM_WORLD_THREAD_HOLD_H
#define SIM_WORLD_THREAD_HOLD_H

#include "sim/world/fault.h"

struct thread_hold {
    const char *place; /* "Class.method" or "Class.method:1,2"; of `hold-back` the threads, with commas */
    uint32_t ms;
    uint32_t chance_ppm; /* 0: each time, and for the whole time */
    uint32_t depth;
};

/* Equal holds have the same value. */
int64_t thread_hold_value(const struct thread_hold *hold);
const struct thread_hold *thread_hold_of(int64_t value);

/* "Leader.shutdown 50ms chance 3%", as a scenario writes it. */
const char *thread_hold_text(int64_t value);

/* A server that starts has to know where it may be held.  These are the places of all values of this process and the
 * foreseen ones, each on a line. */
const char *thread_hold_places(void);
void thread_hold_foresee(const char *place);

struct hold_in_force {
    enum fault_kind kind;
    int64_t value;
};

/* It outlives the server's process, which reads it before each step. */
struct thread_holds {
    struct hold_in_force *items;
    uint32_t count, capacity;
    uint64_t changes;
    uint64_t salt; /* for the seed of the steps; 0 until world_reseed() */
};

struct thread_holds *thread_holds_of(struct world_node *node);
bool thread_holds_have(const struct world_node *node, enum fault_kind kind);

/* Returns whether the fault concerns that node. */
bool thread_holds_apply(struct world *world, uint32_t node, const struct fault *fault);

#endif
