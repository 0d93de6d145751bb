/* recorded.h -- A history that a user names, and what it says of how its run was made: enough to make it again. */
#ifndef SIM_CMD_CLI_RECORDED_H
#define SIM_CMD_CLI_RECORDED_H

#include "sim/cmd/cli/command.h"

/* The scenario, and the options that the command line had besides; both are the caller's.  NULL with an error when this version does not know
 * such a scenario. */
struct scenario *recorded_scenario(const struct record *record, struct run_options *options, GError **error);

/* The history in this file.  Whoever names a scenario, or a file that is not there, learns from the error where histories come from. */
struct record *recorded_load(const char *path, GError **error);

#endif
