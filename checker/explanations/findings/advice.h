/* advice.h -- What helps against the mechanism of a violation, as its finding and the record until then show it.
 *
 * No rerun tests advice, and it is printed beside any remedy.  So it never follows from the kinds of faults in the run,
 * and a finding whose mechanism is not known gets none.
 */
#ifndef CHECKER_EXPLANATIONS_FINDINGS_ADVICE_H
#define CHECKER_EXPLANATIONS_FINDINGS_ADVICE_H

#include "checker/finding.h"

struct advice {
    const char *name; /* stable, for JSON */
    const char *text; /* sentences */
};

/* Returns a constant, or NULL. */
const struct advice *advice_for(const struct finding *finding);

#endif
