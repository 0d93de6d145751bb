#include "tests/support/plant.h"

#include <string.h>

#include "protocol/node_internal.h"
#include "tests/support/test.h"

static void check(const void *node)
{
    const struct node *checked = node;
    checked->behaviour->check(checked);
}

void check_notices(const struct node *node, const struct plant *plants, size_t count)
{
    const char *broken = broken_invariant(check, node);
    CHECK_TEXT(broken == NULL ? "nothing" : broken, "nothing");
    for (size_t i = 0; i < count; i++) {
        uint8_t *octet = plants[i].octet;
        *octet ^= 1;
        broken = broken_invariant(check, node);
        CHECK_TEXT(broken == NULL ? "nothing" : broken, plants[i].condition);
        *octet ^= 1;
        CHECK(broken_invariant(check, node) == NULL);
    }
}
