/* seat.h -- The conduct of those who lead while one ephemeral znode is theirs: the master of workers, and the primary of caches. */
#ifndef CHECKER_PASSES_RECIPE_CONFORMANCE_SEAT_H
#define CHECKER_PASSES_RECIPE_CONFORMANCE_SEAT_H

#include "checker/passes/recipe_conformance/actor.h"

struct seat {
    bool leads;
    int64_t token;
};

/* The answer to a create or an exists of that znode. */
void seat_learns(struct actor *actor, struct seat *seat, const struct deed *deed);

/* A careful one resigns when it is disconnected, any other when its session is over. */
void seat_moves(struct actor *actor, struct seat *seat, enum session_state state, bool is_careful);

#endif
