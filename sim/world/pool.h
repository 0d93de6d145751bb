/* pool.h -- Allocates small blocks of memory next to each other.
 *
 * Ten thousand clients need a few KiB each.  If they were scattered, each would need its own pages and TLB entries;
 * here they share huge pages where the machine has them.  Freed blocks are reused first, so the runs of one process
 * use the same memory.
 */
#ifndef SIM_WORLD_POOL_H
#define SIM_WORLD_POOL_H

#include "protocol/base/types.h"

#define POOL_PIECE_LEAST (UINT64_C(4) << 10)
#define POOL_SIZES 3U /* that, twice that, and four times that */

/* Returns uninitialised memory, aligned to a cache line, or NULL.  `octets` must be one of the sizes. */
void *pool_take(uint64_t octets);
void pool_give(void *piece, uint64_t octets);

#endif
