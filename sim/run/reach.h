/* reach.h -- Records what faults have left of each node's machine and links, for quorum-available and
 * `always requests succeed`.
 *
 * A fault's row does not hold its sets of nodes, and nothing else tells when TCP sends again what a partition held
 * back.  So after every fault each node whose state has changed gets an OBSERVE_REACH:
 *
 *   sound links      to these servers, both ways, nothing is blocked, held back, slowed down, lost or reset
 *   open links       these servers get what it sends, however badly, or some of it; none while it is paused
 *   sound machine    it is not paused or slowed down, none of its threads is held, its disk takes writes, and its
 *                    clock drifts by 5 % at most
 *   time             from then on: its disk stalls no more, and what was held back on its sound links has arrived
 *
 * A node without such a row is sound in every way.  Whether its process runs is told by other rows.  Bit k of a mask is
 * server k.  The run's settings come first, in OBSERVE_TIMEOUTS and OBSERVE_DELAYS.  Nothing here changes the run.
 */
#ifndef SIM_RUN_REACH_H
#define SIM_RUN_REACH_H

#include "sim/record/record.h"
#include "sim/run/ensemble.h"

struct reach;

/* Records nothing if a ZooKeeper server is not simulated.  With `has_plugins`, all nodes of a plug-in count as servers
 * too.  Ensemble and record must outlive it. */
struct reach *reach_new(const struct ensemble *ensemble, bool has_plugins, struct record *record);
void reach_free(struct reach *reach);

/* A fault happens at this instant. */
void reach_note(struct reach *reach, const struct fault *fault);

/* Records what the noted faults have changed; after clockwork_refresh(). */
void reach_record(struct reach *reach);

/* Records whether that server has a held thread now.  A hold excuses nothing while it only waits for one. */
void reach_record_threads(struct reach *reach, uint32_t node);

#endif
