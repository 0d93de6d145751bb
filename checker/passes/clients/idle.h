/* idle.h -- What clients must have heard of when the run ends, though no answer shows it. */
#ifndef CHECKER_PASSES_CLIENTS_IDLE_H
#define CHECKER_PASSES_CLIENTS_IDLE_H

#include "checker/history/history.h"

/* Fills heard_until of the sessions. */
void history_note_idle_clients(struct history *history);

#endif
