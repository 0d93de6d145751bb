/* live_forgetful.h -- Foreign servers that forget a part of the history, or pass it on with a gap.
 *
 *   DIFF to 0x100000035, NEWLEADER of epoch 2     what the learner has to have before the epoch is its own
 *   vote for itself: epoch 2, 0x100000002         it is in that epoch, and lacks what the leader has sent
 *
 * Its epoch lets it win against servers that have everything, and then they must forget it, too.
 *
 *   SNAP to 0x100000035                           what a later leader once got as a snapshot, its log does not have
 *   TRUNC to 0x100000002, PROPOSAL 0x100000036    it synchronises another server from that log
 *
 * Warnings, and no verdicts: what is lost breaks guarantees, and this says by whose fault.
 */
#ifndef SIM_LIVE_QUORUM_LIVE_FORGETFUL_H
#define SIM_LIVE_QUORUM_LIVE_FORGETFUL_H

#include "sim/record/record.h"

/* Warns the first time that each foreign server does either. */
void live_forgetful_warn(struct record *record);

#endif
