/* budget.h -- Reads the limits of time and memory that a command is given, and measures the CPU time that it used. */
#ifndef SIM_HOST_BUDGET_H
#define SIM_HOST_BUDGET_H

#include <sys/resource.h>

#include <glib.h>

#include "sim/words/quantity.h"

/* Reads a quantity above 0.  If `text` is NULL, `value` stays as it is. */
bool budget_parse(const char *option, const char *text, enum quantity quantity, int64_t *value, GError **error);

double budget_cpu_seconds(const struct rusage *used);

/* Counts this process and the children that it has waited for. */
double budget_cpu_seconds_so_far(void);

#endif
