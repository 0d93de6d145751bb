/* absent.h -- Which servers served nobody at a moment, and why: for the stories of those who had to wait. */
#ifndef CHECKER_HISTORY_ABSENT_H
#define CHECKER_HISTORY_ABSENT_H

#include "checker/history/history.h"

/* A line for each server that is known not to have served at this time; none for silent ones. */
void explain_absent(struct finding *finding, const struct history *history, int64_t time_ns);

#endif
