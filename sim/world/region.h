/* region.h -- Memory for an arena that stays at its address and is taken from the machine as the arena fills.
 *
 * Arenas hold pointers, so they never move.  Each gets addresses for the most it may ever hold, far from where programs, libraries, heaps
 * and stacks lie; only what is used is mapped, in pieces that double.  So `ulimit -v` and a machine that overcommits nothing count what a
 * simulation needs and no more, and the same limit serves a few large nodes or many small ones.
 *
 * Layout:   | struct region | arena ........ | not mapped yet ........ |
 *
 * Small regions, of which there may be thousands, begin with pieces of the pool (pool.h) that lie anywhere; only what outgrows them
 * gets addresses of its own.
 *
 * Content:  a new region may hold what an old one left (mapping.h).
 *
 * Errors:   when the machine gives no more memory or addresses, the allocation ends the program by "out of memory".
 */
#ifndef SIM_WORLD_REGION_H
#define SIM_WORLD_REGION_H

#include "protocol/base/arena.h"

/* Addresses of the host's, in which regions lie one after the other.  A base of NULL: wherever there is place. */
struct region_place {
    uint8_t *base;
    uint64_t octets;
};

/* An empty arena that can grow to `capacity`.  NULL when there is no memory or no place for it. */
struct arena *region_new(struct region_place *place, uint64_t capacity);

/* The same for an arena that will hardly need more than a few KiB. */
struct arena *region_new_small(uint64_t capacity);
void region_free(struct arena *arena);

/* The same arena, empty again. */
struct arena *region_renew(struct arena *arena);

/* Copies what is used of the arena, arena->used octets. */
void region_save(const struct arena *arena, void *to);

/* Puts back the first octets of an arena that were copied from this address, here or, unless the region is small, in another process. */
void region_copy(struct arena *arena, const void *saved, uint64_t octets);

#endif
