/* restarts.h -- Finds when nodes run again in a replayed schedule, whose record has their crashes but no restarts. */
#ifndef CHECKER_TIMELINE_RESTARTS_H
#define CHECKER_TIMELINE_RESTARTS_H

#include "sim/record/record.h"

/* Returns the record's faults in a new array, in their order.  If none is a restart, it adds one for each process that
 * ended, at the first thing that the node does afterwards. */
GArray *faults_with_restarts(const struct record *record);

#endif
