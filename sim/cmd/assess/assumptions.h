/* assumptions.h -- What an assessment takes for granted, in sentences. */
#ifndef SIM_CMD_ASSESS_ASSUMPTIONS_H
#define SIM_CMD_ASSESS_ASSUMPTIONS_H

#include "sim/cmd/assess/assessment.h"

struct assumption {
    const char *topic;
    char *text;
};

/* Returns struct assumption; the array frees their texts. */
GArray *assumptions_new(const struct assessment *assessment);

#endif
