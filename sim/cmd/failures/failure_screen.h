/* failure_screen.h -- Puts a failure that a search has found into its screen. */
#ifndef SIM_CMD_FAILURES_FAILURE_SCREEN_H
#define SIM_CMD_FAILURES_FAILURE_SCREEN_H

#include "plots/story/screen.h"

/* As screen_add(), but it spares lines for what the search has printed while it worked. */
void failure_screen_add(GString *out, struct screen screen);

/* Names the faults and flaws of an explored path, for the remark.  No rerun tests them, but the path is minimal. */
void failure_screen_add_path(GString *out, const struct record *replay);

#endif
