/* seen_step.h -- What the step checks see of a completed step. */
#ifndef SIM_STEP_CHECKS_SEEN_STEP_H
#define SIM_STEP_CHECKS_SEEN_STEP_H

#include "protocol/base/arena.h"
#include "protocol/node.h"
#include "sim/record/step_check.h"
#include "sim/world/world.h"

struct seen_step {
    const struct world *world;
    uint32_t index;
    const struct node *node; /* for its deadlines */
    const struct arena *memory;
    const struct input *input;
    const struct output *outputs;
    size_t count;
};

/* Returns the id of the peer on a connection that the node has, or opens in this step; 0 if there is none. */
server_id_t seen_step_receiver(const struct seen_step *step, conn_id conn);

/* Keeps only the first failure. */
static inline void step_check_require(enum step_check *found, bool holds, enum step_check step_check)
{
    if (!holds && *found == STEP_CHECK_NONE) {
        *found = step_check;
    }
}

#endif
