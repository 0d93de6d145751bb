/* scenario_rules.h -- Parses `always`, `sometimes`, and the rule that `expect` names.  Only the scenario*.c files use this. */
#ifndef SIM_SCENARIO_SCENARIO_RULES_H
#define SIM_SCENARIO_SCENARIO_RULES_H

#include "sim/scenario/scenario.h"

void scenario_parse_always(struct scenario_line *line, struct scenario *scenario);
void scenario_parse_sometimes(struct scenario_line *line, struct scenario *scenario);

/* Reads `invariant`, or the words of an earlier `always` line, into a new string.  Otherwise returns NULL and consumes
 * nothing. */
char *scenario_take_rule(struct scenario_line *line);

#endif
