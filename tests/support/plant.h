/* plant.h -- Broken states, planted to see that a node's check notices them. */
#ifndef TESTS_SUPPORT_PLANT_H
#define TESTS_SUPPORT_PLANT_H

#include <stddef.h>

#include "protocol/node.h"

struct plant {
    void *octet;           /* its lowest bit is turned over, and back again */
    const char *condition; /* what the check then finds broken, as it stands in ensure() */
};

/* The node is as it should be before and after each plant, and the check names the condition while it is there. */
void check_notices(const struct node *node, const struct plant *plants, size_t count);

#endif
