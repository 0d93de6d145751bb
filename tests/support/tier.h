/* tier.h -- How much a test tries: a small case, or with ZKSIM_SLOW=1 or 2 all of it. */
#ifndef TESTS_SUPPORT_TIER_H
#define TESTS_SUPPORT_TIER_H

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

static inline bool tier_is_slow(void)
{
    const char *slow = getenv("ZKSIM_SLOW");
    return slow != NULL && (strcmp(slow, "1") == 0 || strcmp(slow, "2") == 0);
}

/* Only for more seeds, more draws or larger sizes.  CI has every case. */
static inline bool tier_is_slowest(void)
{
    const char *slow = getenv("ZKSIM_SLOW");
    return slow != NULL && strcmp(slow, "2") == 0;
}

#endif
