/* restarts.h -- Finds the starts of processes that have no row among the faults.
 *
 * A replayed schedule records its crashes but not its restarts, and neither does the supervisor of a server.
 */
#ifndef CHECKER_TIMELINE_RESTARTS_H
#define CHECKER_TIMELINE_RESTARTS_H

#include "sim/record/record.h"

/* Returns the record's faults in a new array, in their order.  Each added restart has the time and the number of the
 * first thing that the node did afterwards, and a null detail. */
GArray *faults_with_restarts(const struct record *record);

#endif
