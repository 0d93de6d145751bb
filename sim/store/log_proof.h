/* log_proof.h -- How much of a log was certainly committed.  A log does not say so, but three things show it:
 *
 *   a transaction of a later epoch    its leader was established with all that stands before it
 *   a session's first request         its client had been told that the session was created
 *   proposals for more than syncLimit a leader gives up when a proposal finds no quorum for so long
 */
#ifndef SIM_STORE_LOG_PROOF_H
#define SIM_STORE_LOG_PROOF_H

#include "protocol/storage/recovery.h"

/* Runs a recovery that has begun to its end.  Returns the last zxid that is proved to be committed, or 0. */
zxid_t log_proof_recover(struct recovery *recovery, uint32_t tick_ms, uint32_t sync_limit_ticks);

#endif
