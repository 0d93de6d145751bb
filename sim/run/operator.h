/* operator.h -- Sends every four-letter word to each running server, and records which it answers (OBSERVE_WORDS).
 *
 * Each server is asked through its client port, with its own whitelist.  Its state is restored afterwards, so the
 * run does not change.
 */
#ifndef SIM_RUN_OPERATOR_H
#define SIM_RUN_OPERATOR_H

#include "sim/run/ensemble.h"

void operator_asks(const struct ensemble *ensemble, struct record *record);

/* Notes which servers would come back from a crash with an older configuration (OBSERVE_CONFIG_UNSAVED). */
void operator_looks(const struct ensemble *ensemble, struct record *record);

#endif
