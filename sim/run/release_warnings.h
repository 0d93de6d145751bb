/* release_warnings.h -- Says where a server refused a loaded disk, or something that a repaired ZooKeeper does. */
#ifndef SIM_RUN_RELEASE_WARNINGS_H
#define SIM_RUN_RELEASE_WARNINGS_H

#include "sim/run/ensemble.h"

/* At the end of a run. */
void release_warnings_record(const struct scenario *scenario, const struct ensemble *ensemble, bool is_loaded,
                             struct record *record);

#endif
