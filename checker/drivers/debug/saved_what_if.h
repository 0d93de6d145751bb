/* saved_what_if.h -- An edited scenario as a file for any folder, with the digest and the result of its run. */
#ifndef CHECKER_DRIVERS_DEBUG_SAVED_WHAT_IF_H
#define CHECKER_DRIVERS_DEBUG_SAVED_WHAT_IF_H

#include "sim/record/record.h"
#include "sim/scenario/scenario.h"

/* Returns the text in a new string.  It has `command` as a comment. */
char *saved_what_if(const struct scenario *scenario, const struct record *record, const char *title,
                    const char *command);

#endif
