/* timers.h -- The timeouts that ran during one run, as its nodes had armed them.
 *
 * A record has only the timeouts that expired.  So each node is asked for its deadlines after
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

/* Before an event, and with NULL at the end of the run. */
void timers_expect(const struct timers *timers, const struct world *world, const struct world_event *event);

/* After a step of the node, or a fault that may have ended its process. */
void timers_look_at(const struct timers *timers, const struct world *world, uint32_t index);

/* After the run: struct timer_run, in the order in which they ended. */
const GArray *timers_runs(const struct timers *timers);

#endif
