/* condition.h -- What faults have left of a node's machine and links, as OBSERVE_REACH tells it (sim/run/reach.h). */
#ifndef CHECKER_HISTORY_CONDITION_H
#define CHECKER_HISTORY_CONDITION_H

#include "protocol/observation.h"

#define QUORUM_IDS 64 /* bit k of a mask is server k; those beyond have no vote and are left out */

struct condition {
    uint64_t sound, open;
    bool is_machine_sound;
    int64_t from_ns;
};

static inline struct condition condition_of(const struct observation *said)
{
    return (struct condition){(uint64_t)said->reach.sound, (uint64_t)said->reach.open,
                              said->reach.is_machine_sound != 0, said->reach.from_ns};
}

static inline uint64_t quorum_bit(int64_t id)
{
    return id > 0 && id < QUORUM_IDS ? UINT64_C(1) << id : 0;
}

#define EACH_SERVER(id, mask)                                                                                          \
    for (uint64_t left_##id = (mask), id = 0; left_##id != 0 && (id = (uint64_t)__builtin_ctzll(left_##id), true);     \
         left_##id &= left_##id - 1)

#endif
