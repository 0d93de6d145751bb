/* verdict.h -- Prints the result of `zksim guard`. */
#ifndef SIM_CMD_GUARD_VERDICT_H
#define SIM_CMD_GUARD_VERDICT_H

#include "checker/campaign/guard/guard.h"

enum guard_format {
    GUARD_TEXT,
    GUARD_JSON,
    GUARD_MARKDOWN,
};

void guard_print(const struct guard *guard, enum guard_format format);

#endif
