/* data_mark.h -- Tells a dumped disk from a data directory that a real server has written to.
 *
 * A real server adds snapshots, and logs that end with zeros because it allocates ahead.  A torn log of a simulated
 * server may end with zeros too, so the mark lists what was dumped.  It has no checksums, because people damage a
 * dump on purpose and then replace it.  The marks of 1.0.0 list nothing, and the first release wrote none.
 */
#ifndef SIM_STORE_DATA_MARK_H
#define SIM_STORE_DATA_MARK_H

#include "sim/world/world.h"

/* Lies beside myid, where ZooKeeper does not look. */
#define DATA_MARK "zksim.txt"

/* The mark for one disk of that world, in a new string. */
char *data_mark_text(const struct world *world, const struct disk *disk);

/* `path` is the folder of one server. */
bool data_mark_allows_replacing(const char *path);

#endif
