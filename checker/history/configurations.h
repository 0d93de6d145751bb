/* configurations.h -- Servers whose lists, ids or settings differ (the fault `configure`); see passes/servers/configurations.c. */
#ifndef CHECKER_HISTORY_CONFIGURATIONS_H
#define CHECKER_HISTORY_CONFIGURATIONS_H

#include "checker/history/history.h"

/* one-leader-per-epoch, of two leaders with separate quorums */
void pass_configurations(struct history *history);

/* When running servers first had lists or ids that allow separate quorums, or RECORD_NEVER. */
int64_t configurations_unsafe_from(struct history *history);

/* Adds to a finding how the servers' configurations differed at its time, if they did. */
void configurations_explain(struct history *history, struct finding *finding);

#endif
