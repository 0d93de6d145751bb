/* alternatives.h -- Where several requests fit a transaction (matching.h), a violation has to hold for each.
 *
 * The search looks for the matching with the fewest violations.  It tries every combination of a few alternatives.
 * Of many it tries each one, and combines those that add no violation.
 */
#ifndef CHECKER_HISTORY_ALTERNATIVES_H
#define CHECKER_HISTORY_ALTERNATIVES_H

#include "checker/history/history.h"

typedef void history_judge(struct history *history);

/* Returns the history with the best matching, after `judge` has filled its reports.  If the search reaches its limit,
 * a guarantee whose finding may depend on the choice is unknown. */
struct history *history_judged(const struct record *record, history_judge *judge);

#endif
