/* referee.h -- Looks at each step of clients, of servers and of the sites of an atomic commit: at what goes in and what comes out.
 *
 * The record has neither pings nor attempts to connect nor timers, and a client that pings too often or a site that waits where it could decide
 * breaks no guarantee before the run ends.  So these rules (sim/record/step_check.h) are judged while it lasts, by the node's own clock.  The first one
 * that a node breaks goes into the record, where the checker finds it.  The referee changes nothing in the run.
 */
#ifndef SIM_STEP_CHECKS_STEP_CHECKER_H
#define SIM_STEP_CHECKS_STEP_CHECKER_H

#include "sim/world/world.h"

struct step_checker;

/* Of a world that has a record, and is never put back to an earlier state.  A node is judged from its next start on.  To save time, only sites are
 * judged with every seed: clients with odd ones, and servers and watches with one of four, which also has trials (trials.h) unless messages arrive
 * in pieces. */
struct step_checker *step_checker_new(struct world *world, bool are_messages_whole);
void step_checker_free(struct step_checker *checker);

#endif
