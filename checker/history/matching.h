/* matching.h -- Which request became which transaction.
 *
 * A transaction names a session and an xid.  kazoo counts xids anew on each connection, so several requests may have
 * both.  Then the evidence decides:
 *   1. A request whose answer carries the transaction's zxid is the one.
 *   2. Otherwise the request has no answer, is of the transaction's kind, and was sent before the proposal.
 *   3. The writes of a session take effect in order.  Only a refusal may come late.
 * If several requests still fit, the latest is taken, and the others are listed in history->alternatives.
 */
#ifndef CHECKER_HISTORY_MATCHING_H
#define CHECKER_HISTORY_MATCHING_H

#include "checker/history/history.h"

struct match {
    int32_t change, operation;
};

/* Fills change_made, double_changes, alternatives and the changes' operations.  `preferred` has struct match, or is
 * NULL; of two for one change the later counts. */
void history_match_changes(struct history *history, const GArray *preferred);

/* The request behind an OBSERVE_PROPOSED, even if the proposal took no effect; NO_INDEX if there is none. */
int32_t history_request_of(const struct history *history, const struct observation_row *proposal);

#endif
