/* recovery.h -- How long a correct ensemble needs to serve again once everything is healed, by its settings. */
#ifndef SIM_RUN_RECOVERY_H
#define SIM_RUN_RECOVERY_H

#include "sim/scenario/scenario.h"

/* Returns the time limit of available-after-heal in ns, or 0 for the default.  The limit is the scenario's, but it
 * is lowered for a swarm configuration whose ensemble needs less. */
int64_t recovery_limit_ns(const struct scenario *scenario, const struct settings *settings);

#endif
