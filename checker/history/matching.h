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
#include "protocol/wire/packet.h"

struct match {
    int32_t change, operation;
};

/* Fills change_made, double_changes, alternatives and the changes' operations.  `preferred` has struct match, or is
 * NULL; of two for one change the later counts. */
void history_match_changes(struct history *history, const GArray *preferred);

/* Whether a write was carried out, even if its client never learned that. */
bool history_took_effect(const struct history *history, int64_t request);

/* The request behind an OBSERVE_PROPOSED or OBSERVE_DELIVERED, even if it took no effect; NO_INDEX if there is none. */
int32_t history_request_of(const struct history *history, const struct observation_row *said);

/* The latest operation before row `seq` that fits a request on its way to the leader, or NO_INDEX. */
int32_t request_sent_before(const struct record *record, const struct forwarded_request *request, uint64_t seq);

#endif
