/* verdict.h -- Prints the result of `zksim guard`. */
#ifndef SIM_CMD_GUARD_VERDICT_H
#define SIM_CMD_GUARD_VERDICT_H

#include "checker/campaign/guard/shard.h"
#include "sim/cmd/sweep/ci.h"

void guard_print(const struct guard *guard, const struct ci_format *format);
void guard_print_merged(const struct shard_sum *sum, const struct ci_format *format, bool is_verbose);

/* Says that nothing broke, after the signatures of those differences, which may be NULL.  `end` ends that sentence. */
void guard_add_headline(const char *changed, const char *undecided, const char *end, GString *out);

/* Returns guard's `own` notes, which may be NULL, and the first reasons of the other gaps. */
GPtrArray *guard_notes(const GPtrArray *own, const struct check_outcome *outcome);
void guard_part_json(enum guard_part part, struct part_sum sum, double cpu_seconds, GString *out);

#endif
