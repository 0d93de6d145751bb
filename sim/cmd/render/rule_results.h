/* rule_results.h -- What a run or an exploration says of each rule and each `sometimes` line.  Without any such line
 * these print nothing. */
#ifndef SIM_CMD_RENDER_RULE_RESULTS_H
#define SIM_CMD_RENDER_RULE_RESULTS_H

#include "sim/record/record.h"

void rule_results_table(GString *out, const struct record *record);

#endif
