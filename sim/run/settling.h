/* settling.h -- Whether the quiet phase has gone well for so long that the run may end before its time (the setting endWhenSettled).
 *
 * Trouble: a server that is down or does not serve; a fault; a server that gives up its role; a client that loses its connection or its session;
 *          an operation, or a client without a server, that has waited for more than a second.
 * Settled: there was no trouble for the whole span.  A run with trouble that lasts goes on to its end, where the checker judges it.
 * Never:   with scripts, recipes, an atomic commit or a protocol of one's own.  Nobody sees here what they still wait for, and a guarantee
 *          whose time limit has not run out would seem to hold.
 * Chance:  it only reads, and at fixed times, so a run that ends early is the beginning of the whole one.
 */
#ifndef SIM_RUN_SETTLING_H
#define SIM_RUN_SETTLING_H

#include "sim/record/record.h"
#include "sim/run/ensemble.h"

struct settling;

/* `quiet_from` may be INSTANT_NEVER.  Warns in the record if the setting can have no effect.  Ensemble and record must outlive it. */
struct settling *settling_new(const struct ensemble *ensemble, struct record *record, instant_ns quiet_from);
void settling_free(struct settling *settling);

/* The run has to stop then and ask; INSTANT_NEVER: it need not. */
instant_ns settling_next_look(const struct settling *settling);

/* Looks, if that is due. */
bool settling_is_done(struct settling *settling);

#endif
