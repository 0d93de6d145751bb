/* restores.h -- The crash that makes Apache's server load a bad snapshot. */
#ifndef CHECKER_PASSES_SERVERS_RESTORES_H
#define CHECKER_PASSES_SERVERS_RESTORES_H

#include "checker/finding.h"

#define CHECK_BAD_RESTORE "bad-restore"

/* Returns a new line of a scenario.  It is NULL for another check's finding, and if a crash alone does not load it. */
char *restores_crash_line(const struct finding *finding);

#endif
