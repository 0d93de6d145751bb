/* step_down.h -- Why a server has given up its role. */
#ifndef CHECKER_EXPLANATIONS_STEP_DOWN_H
#define CHECKER_EXPLANATIONS_STEP_DOWN_H

#include "sim/record/record.h"

/* The OBSERVE_LEARNER_DROPPED whose closing of the connection prompted this OBSERVE_STEPPED_DOWN, or NULL.  It takes a
 * record with steps, and a leader that is zksim's own. */
const struct observation_row *step_down_drop(const struct record *record, const struct observation_row *stepped_down);

/* The reason in such a row, as in "the learner had a later epoch or zxid". */
const char *step_down_drop_words(const struct observation_row *drop);

/* The name of the reason, or "server-3 had dropped it, because ...".  In a new string. */
char *step_down_text(const struct record *record, const struct observation_row *stepped_down);

#endif
