/* seen_step.h -- All that the referee sees of one step, when it is over. */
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

/* The id of whoever is at the other end of a connection that it has, or opens in this step; 0: nobody. */
server_id_t seen_step_receiver(const struct seen_step *step, conn_id conn);

/* The first misstep stays. */
static inline void step_check_require(enum step_check *found, bool is_kept, enum step_check step_check)
{
    if (!is_kept && *found == STEP_CHECK_NONE) {
        *found = step_check;
    }
}

#endif
