/* heap_internal.h -- The table of a heap, shared by heap.c (allocation), heap_checks.c and heap_leaks.c. */
#ifndef SIM_PLUGIN_C_MEMORY_HEAP_INTERNAL_H
#define SIM_PLUGIN_C_MEMORY_HEAP_INTERNAL_H

#include "sim/plugin/c/memory/heap.h"

/* No pointer that consists of one of these is valid. */
#define PATTERN_NEW 0xcdU
#define PATTERN_FREED 0xddU
#define PATTERN_GUARD 0xfdU /* the last byte of a block is 0, so that a string without an end stops there */

#define WORD_OCTETS 16U /* an access up to this size cannot reach across a guard */
#define HEAP_CLASSES 64U
#define HEAP_PLACES_MAX 12U /* frames of one call stack */

/* The table's entries are numbered from 1, and 0 stands for none. */
struct block {
    uint32_t begin; /* from the heap's own address */
    uint32_t room;  /* for the plug-in's bytes and both guards */
    uint32_t lead;  /* the size of the first guard */
    uint32_t size;  /* as the plug-in asked for it */
    uint32_t next;  /* in the queue, or in a list of free blocks */
    bool is_freed;
};

struct heap {
    struct arena *arena;
    const struct plugin_program *program;
    struct block *blocks;
    uint32_t count, capacity;
    bool is_explored;
    uint32_t guard;          /* the least size of each guard */
    uint32_t depth;          /* places that a block keeps of its allocation, and as many of its release */
    uint32_t changes;        /* allocations and releases in this step */
    uint32_t checked;        /* the block whose patterns were checked last */
    uint32_t oldest, newest; /* the queue of freed blocks that may not be reused yet */
    uint64_t queued, held;   /* bytes in the queue, and in blocks that are not freed */
    uint64_t leak_credit;    /* bytes that the search for leaks may read */
    uint32_t free[HEAP_CLASSES];
};

extern struct heap_step {
    struct heap *heap;
    struct zksim_range blocks; /* where a word lies between the first block's start and the last one's end */
    struct zksim_range table;
    /* The last read whose bytes all held PATTERN_NEW.  It is no mistake if the bytes are only copied. */
    uintptr_t unset_address; /* 0: there was none */
    const void *unset_place;
} heap_step;

static inline uint8_t *block_begin(const struct heap *heap, const struct block *block)
{
    return (uint8_t *)((uintptr_t)heap + block->begin);
}

static inline uint8_t *block_octets(const struct heap *heap, const struct block *block)
{
    return block_begin(heap, block) + block->lead;
}

/* Each place counts from the program's first address, and 0 ends them. */
static inline uint32_t *block_places(const struct heap *heap, const struct block *block, bool of_release)
{
    return (uint32_t *)(void *)(block_begin(heap, block) + block->room) + (of_release ? heap->depth : 0);
}

/* Returns the last block that begins at or before the address, or else the first.  The heap has a block. */
struct block *heap_find(const struct heap *heap, uintptr_t address);

/* Returns "WHAT a block of 13 bytes, allocated at echo.c:11", in a text that is valid until the next call. */
const char *heap_describe(const struct heap *heap, const struct block *block, const char *what);

/* Returns a text if one of the block's patterns was overwritten, or NULL.  It reads `most` freed bytes at most. */
const char *heap_check_block(const struct heap *heap, const struct block *block, uint32_t most);

/* Makes the freed blocks of the queue free for reuse. */
void heap_empty_queue(struct heap *heap);

/* Returns a text if no pointer leads to a block, or NULL.  A large heap is not searched after every step. */
const char *heap_find_leak(struct heap *heap);

/* Returns a block from the place that has allocated the most of what is held, or NULL if nothing is held. */
const struct block *heap_find_hoarder(const struct heap *heap);

#endif
