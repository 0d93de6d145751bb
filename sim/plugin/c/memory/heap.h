/* heap.h -- The memory that a plug-in allocates, laid out so that its mistakes show.
 *
 *     | guard | the plug-in's bytes | guard | where it was allocated and freed |
 *
 * New bytes, freed bytes and guards each hold a pattern.  A table in the node's arena describes the blocks in the order
 * of their addresses.  Code that zksim compiles reports each access (access.h).  What other code has written shows in
 * the patterns: they are checked when a block is freed or reused, and some of them after each step.
 *
 * In a run, a freed block is not reused for a while, so that a stale pointer keeps pointing to freed memory.  In an
 * exploration that would multiply the states.  There a block is reused at once, or with sanitizers after the step.
 *
 * A `place` is a return address in the plug-in's code.  A function that finds a mistake during a call into the plug-in
 * ends the node (contain.h).
 */
#ifndef SIM_PLUGIN_C_MEMORY_HEAP_H
#define SIM_PLUGIN_C_MEMORY_HEAP_H

#include "protocol/base/arena.h"
#include "sim/plugin/program.h"

#define HEAP_OCTETS_MAX (UINT64_C(256) << 20) /* a plug-in that holds more has a leak */

struct heap;

/* Whatever the arena holds by now may keep pointers to blocks. */
struct heap *heap_create(struct arena *arena, const struct plugin_program *program, bool is_explored);

/* Chooses the heap that the functions without such an argument use. */
void heap_enter(struct heap *heap);

/* The addresses of that heap. */
extern struct zksim_range heap_range;
/* The addresses at which the plug-in reports its accesses: those of the heap, or all of them with sanitizers. */
extern struct zksim_range heap_watched;

void *heap_allocate(size_t size, size_t alignment, const void *place);
void *heap_allocate_zeroed(size_t size, const void *place);
void *heap_reallocate(void *octets, size_t size, const void *place);
void heap_release(void *octets, const void *place);
size_t heap_size_of(const void *octets);
bool heap_is_block(const void *octets, size_t size);

/* `address` lies in heap_range, and `size` is not 0.  `place` is NULL if the bytes are only copied. */
void heap_check_access(uintptr_t address, size_t size, bool writes, const void *place);

/* Ends the node if this step has read uninitialised bytes, and one of the values consists of such. */
void heap_check_observed(const int64_t *values, size_t count);

/* `why` says how the step has failed, or is NULL.  Returns the same for the step and its heap together.  The text is
 * valid until the next call. */
const char *heap_finish_step(const char *why);

/* Covers all that the plug-in's behaviour depends on, if the heap is explored.  The places are left out. */
uint64_t heap_digest(const struct heap *heap, uint64_t hash);

#endif
