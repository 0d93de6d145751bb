/* disk_points.h -- Fault points of servers: a crash or a kill right after an operation on the disk.
 *
 * A point is a kind of operation, on a kind of file, in a phase of the protocol.  A seed has one point in eight on.
 * So in any sixteen seeds in a row, each point that occurs gets its turn for a crash and for a kill.
 */
#ifndef SIM_RUN_DISK_POINTS_H
#define SIM_RUN_DISK_POINTS_H

#include <glib.h>

#include "sim/world/fault.h"

struct disk_points;

/* They hit from `from` on, and their servers have restarted by `until`.  `kinds` has the faults that are allowed. */
struct disk_points *disk_points_new(struct world *world, instant_ns from, instant_ns until, uint64_t kinds);
void disk_points_free(struct disk_points *points); /* NULL is fine, also for the next two */

void disk_points_see(struct disk_points *points, uint32_t node, const struct observation *said);

/* When the next fault or restart is due. */
instant_ns disk_points_next_time(const struct disk_points *points);

/* Takes that one.  Returns its description in a new string. */
char *disk_points_take(struct disk_points *points, struct fault *fault);

#endif
