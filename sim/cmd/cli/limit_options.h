/* limit_options.h -- The options that give a command its processes, time and memory.
 *
 * If the text of an option is NULL, its value stays as it is.  So the caller sets the default first.
 */
#ifndef SIM_CMD_CLI_LIMIT_OPTIONS_H
#define SIM_CMD_CLI_LIMIT_OPTIONS_H

#include <glib.h>

#include "sim/words/quantity.h"

/* Declares --jobs and -j.  `help` is NULL for the usual text, whose default is 1. */
GOptionEntry jobs_entry(char **text, const char *help);

/* `most` is usually POOL_JOBS_MAX. */
bool jobs_parse(const char *text, unsigned most, unsigned *jobs, GError **error);

/* Reads a quantity above 0, for options such as --time, --budget and --memory. */
bool budget_parse(const char *option, const char *text, enum quantity quantity, int64_t *value, GError **error);

/* Reads a --budget for which 0 means no limit. */
bool budget_parse_or_none(const char *text, int64_t *budget_ns, GError **error);

/* Reads --time-limit, which is a number of seconds. */
bool time_limit_parse(const char *text, uint64_t most, uint64_t *seconds, GError **error);

#endif
