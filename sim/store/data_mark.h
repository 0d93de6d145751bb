/* data_mark.h -- Tells a dumped disk from a data directory that a real server has written to.
 *
 * A real server's snapshots have real times, and its logs end with zeros because it allocates ahead.  A dump can look
 * the same if the run loaded real data or tore a log, so the mark lists what was dumped.  It has no checksums, because
 * people damage a dump on purpose and then replace it.  The marks of 1.0.0 list nothing, and older dumps have none.
 */
#ifndef SIM_STORE_DATA_MARK_H
#define SIM_STORE_DATA_MARK_H

#include "sim/world/world.h"

/* Lies beside myid, where ZooKeeper does not look. */
#define DATA_MARK "zksim.txt"

/* The mark for one disk of that world, in a new string. */
char *data_mark_text(const struct world *world, const struct disk *disk);

/* Returns a file that forbids replacing the folder of one server, in a new string; NULL if there is none. */
char *data_mark_find_foreign(const char *path);

#endif
