/* history_plugin.h -- What a node of a protocol of one's own does, in a history written by hand, and what must hold of it.
 *
 *   scenario always at most 1 leads per term    a line of the scenario
 *   client 1 says leads term=3                  an observation of its own; the first line with it names its values
 *   client 1 breaks notes.c:7: divides by zero
 */
#ifndef TESTS_SUPPORT_HISTORY_TEXT_HISTORY_PLUGIN_H
#define TESTS_SUPPORT_HISTORY_TEXT_HISTORY_PLUGIN_H

#include "tests/support/history_text/history_draft.h"

void history_scenario_read(struct draft *draft);
void history_says_read(struct draft *draft, int32_t node);
void history_breaks_read(struct draft *draft, int32_t node);

#endif
