/* unfit_hooks.h -- What cannot be judged because a hook does not fit the jar of Apache's server. */
#ifndef CHECKER_HISTORY_UNFIT_HOOKS_H
#define CHECKER_HISTORY_UNFIT_HOOKS_H

#include "checker/history/history.h"

/* After all passes, makes each guarantee unknown that needs a missing observation, whatever its checks have found. */
void unfit_hooks_withdraw(struct history *history);

#endif
