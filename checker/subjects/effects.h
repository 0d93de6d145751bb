/* effects.h -- Each transaction with its call, as history/matching.h finds it, and the znodes that it changed. */
#ifndef CHECKER_SUBJECTS_EFFECTS_H
#define CHECKER_SUBJECTS_EFFECTS_H

#include "sim/record/record.h"

/* A transaction. */
struct effect {
    int64_t zxid, session;
    int32_t type;                                      /* OP_ERROR also for a multi that failed */
    const struct operation_row *call;                  /* or NULL */
    const struct observation_row *proposed;            /* or else its first delivery */
    const struct observation_row *committed, *applied; /* the first of each, or NULL */
};

struct znode_change {
    char *path;                       /* with the number of a sequential znode */
    const struct operation_row *part; /* the call, or a part of a multi */
    const struct effect *effect;
};

struct effects {
    GHashTable *by_zxid, *by_call, *by_closed_session; /* struct effect */
    GArray *changes; /* struct znode_change, in the order in which they were applied */
};

void effects_init(struct effects *effects, const struct record *record);
void effects_clear(struct effects *effects);

#endif
