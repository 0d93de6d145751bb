/* mapping.h -- Addresses for the most that a region may ever hold, of which only the beginning is mapped.
 *
 * Places:  far from where programs, libraries, heaps and stacks lie, the lowest that is free.  So a world has the same addresses whatever ran before it.
 * Pages:   what is mapped beyond one MiB is in huge pages, where the machine has them.
 * Reuse:   the first three MiB of a few mappings that were given back stay mapped, with what they hold, for the next at the same place.  The runs of a sweep
 *          would otherwise ask the system for each page again.
 */
#ifndef SIM_WORLD_MAPPING_H
#define SIM_WORLD_MAPPING_H

#include "protocol/base/types.h"

#define MAPPING_UNIT (UINT64_C(64) << 10)
#define MAPPING_LEAST (4 * MAPPING_UNIT)

struct mapping {
    uint8_t *begin;        /* NULL: there is none */
    uint64_t mapped, span; /* octets: that can be used, and of addresses */
};

/* `span` is a multiple of MAPPING_UNIT, at least MAPPING_LEAST; a machine with few addresses may give less.  Its begin is NULL when there is no memory or
 * no place. */
struct mapping mapping_new(uint64_t span);

/* The same at addresses that the caller has. */
struct mapping mapping_new_at(uint8_t *begin, uint64_t span);

/* So many octets can be used from now on.  False: the span or the machine has no more. */
bool mapping_reach(struct mapping *mapping, uint64_t octets);

void mapping_free(struct mapping mapping);

#endif
