/* watch_rules.h -- Which watches a client holds, by the answers and events that it has passed on (ZKWatchManager.java).
 *
 * Servers send no event without a watch, so a client that keeps too many, or takes the wrong ones away, shows that only after a reconnection.
 */
#ifndef SIM_STEP_CHECKS_WATCH_RULES_H
#define SIM_STEP_CHECKS_WATCH_RULES_H

#include "sim/step_checks/seen_step.h"

struct watch_sheet;

struct watch_sheet *watch_sheet_new(void);
void watch_sheet_free(struct watch_sheet *sheet); /* NULL: nothing */

enum step_check watch_rules_judge(struct watch_sheet *sheet, const struct seen_step *step);

#endif
