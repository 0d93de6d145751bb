/* walk.h -- What servers said, what clients were told and what was done to nodes, in the one order in which it happened. */
#ifndef CHECKER_HISTORY_WALK_H
#define CHECKER_HISTORY_WALK_H

#include "checker/history/history.h"

/* The shortest timeout, in milliseconds, of a session that must survive while nothing goes wrong.  Pings wait behind requests, and those for slow
 * disks and for connections on which TCP waits before it sends again. */
#define PATIENT_SESSION_MS 1000

/* Who listens; a member may be NULL. */
struct walk {
    void (*observation)(void *context, const struct observation_row *row);
    void (*session)(void *context, const struct session_row *row);
    void (*fault)(void *context, const struct fault_row *row);
    bool wants_news_only; /* it may be spared what history_next_news() leaves out */
};

void history_walk(const struct history *history, const struct walk *walk, void *context);

#endif
