/* listings.h -- Answers that tell of many znodes at once: getEphemerals and getAllChildrenNumber.
 *
 * The specification must be at the zxid of the reply.  Every path is looked at, so the cost grows with the tree.  Reports linearizable-writes.
 */
#ifndef CHECKER_PASSES_CLIENTS_LISTINGS_H
#define CHECKER_PASSES_CLIENTS_LISTINGS_H

#include "checker/history/history.h"

bool listing_is_one(int32_t opcode);

/* Judges an answer: OK, or NONODE. */
void listing_judge(struct history *history, int32_t index);

#endif
