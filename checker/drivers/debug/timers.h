/* timers.h -- The timeouts that ran during one run, as its nodes had armed them.
 *
 * A record has only the timeouts that expired.  A gate therefore asks each node for its deadlines after
 * each of its steps.  Timeouts that pings and traffic restart early are left out.
 */
#ifndef CHECKER_DRIVERS_DEBUG_TIMERS_H
#define CHECKER_DRIVERS_DEBUG_TIMERS_H

#include <glib.h>

#include "sim/world/world.h"

struct timer_run {
    int32_t node;
    enum timer timer;
    uint64_t subject;
    int64_t from_ns, due_ns, until_ns; /* it was armed, would expire, and ended or was restarted */
    bool has_expired;
};

struct timers *timers_new(void);
void timers_free(struct timers *timers);

/* `self` is the result of timers_new(). */
world_gate timers_gate;

/* After the run: struct timer_run, in the order in which they ended. */
const GArray *timers_runs(const struct timers *timers);

#endif
