/* leadership.h -- Models a client that leads while it owns an ephemeral znode: a master, or the primary of a cache. */
#ifndef CHECKER_PASSES_RECIPE_CONFORMANCE_LEADERSHIP_H
#define CHECKER_PASSES_RECIPE_CONFORMANCE_LEADERSHIP_H

#include "checker/passes/recipe_conformance/tracker.h"

struct leadership {
    bool leads;
    int64_t token;
};

/* Handles the answer to a create or an exists of that znode. */
void leadership_on_answer(struct tracker *tracker, struct leadership *leadership,
                          const struct recipe_operation *operation);

/* A careful leader resigns when it is disconnected; any other resigns when its session ends. */
void leadership_on_session(struct tracker *tracker, struct leadership *leadership, enum session_state state,
                           bool is_careful);

#endif
