/* no_result.h -- What `shrink` and `why` print if they have only a gap to report. */
#ifndef SIM_CMD_SHRINK_NO_RESULT_H
#define SIM_CMD_SHRINK_NO_RESULT_H

#include "sim/cmd/render/results.h"

void no_result_print(enum format format, const char *scenario, const char *command,
                     const struct check_outcome *outcome);

#endif
