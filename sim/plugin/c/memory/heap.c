#include "sim/plugin/c/memory/heap_internal.h"

#include <string.h>

#include "protocol/base/arena_fresh.h"
#include "protocol/base/hash.h"
#include "sim/plugin/contain.h"

#define ALIGNMENT 16U
#define SMALL_MAX 256U
#define GUARD_OCTETS 16U
#define GUARD_OCTETS_SANITIZED 128U
#define QUEUE_OCTETS ((uint64_t)32 << 10)
#define QUEUE_OCTETS_SANITIZED ((uint64_t)4 << 20)
#define ALWAYS_MOVED_OCTETS 256U
#define FIRST_CAPACITY 8U
#define WATCHED_BEYOND ((uint64_t)64 << 10) /* addresses after the last block that still count as the heap's */
#define ARENA_KEPT ((uint64_t)64 << 20)     /* for what else the node keeps there */

struct heap_step heap_step;
struct zksim_range heap_range, heap_watched;

struct heap *heap_create(struct arena *arena, const struct plugin_program *program, bool is_explored)
{
    struct heap *heap = arena_take_fresh(arena, arena_size(sizeof *heap));
    *heap = (struct heap){.arena = arena,
                          .program = program,
                          .is_explored = is_explored,
                          .guard = program->is_sanitized ? GUARD_OCTETS_SANITIZED : GUARD_OCTETS,
                          .depth = program->is_sanitized ? HEAP_PLACES_MAX : 2};
    return heap;
}

static void set_ranges(const struct heap *heap)
{
    uintptr_t end = (uintptr_t)heap->arena + heap->arena->used + WATCHED_BEYOND;
    heap_range = (struct zksim_range){(uintptr_t)heap, heap->count == 0 ? 0 : end - (uintptr_t)heap};
    if (heap->count > 0) {
        const struct block *last = &heap->blocks[heap->count];
        uintptr_t first = (uintptr_t)block_begin(heap, &heap->blocks[1]);
        heap_step.blocks =
            (struct zksim_range){first, (uintptr_t)block_begin(heap, last) + last->room - WORD_OCTETS - first};
        heap_step.table = (struct zksim_range){(uintptr_t)heap->blocks, heap->capacity * sizeof *last};
    }
    heap_watched = heap->program->is_sanitized ? (struct zksim_range){0, SIZE_MAX} : heap_range;
}

void heap_enter(struct heap *heap)
{
    heap_step.heap = heap;
    heap_step.unset_address = 0;
    set_ranges(heap);
}

/* ---- the table ---- */

struct block *heap_find(const struct heap *heap, uintptr_t address)
{
    uint64_t offset = address - (uintptr_t)heap;
    struct block *found = &heap->blocks[1];
    for (uint32_t left = heap->count; left > 1; left -= left / 2) {
        found += found[left / 2].begin <= offset ? left / 2 : 0;
    }
    return found;
}

static uint32_t number_of(const struct heap *heap, const struct block *block)
{
    return (uint32_t)(block - heap->blocks);
}

static void *take(struct heap *heap, uint64_t size)
{
    if (arena_room(heap->arena) < size + ARENA_KEPT || heap->arena->used + size > UINT32_MAX) {
        contain_fail("has allocated and freed blocks of so many sizes that its memory is used up", NULL);
    }
    return arena_take_fresh(heap->arena, size);
}

/* The old table becomes a guard. */
static void grow_table(struct heap *heap)
{
    uint32_t capacity = MAX(FIRST_CAPACITY, 2 * heap->capacity);
    struct block *blocks = take(heap, capacity * sizeof *blocks);
    if (heap->capacity > 0) {
        memcpy(blocks, heap->blocks, heap->capacity * sizeof *blocks);
        memset(heap->blocks, PATTERN_GUARD, heap->capacity * sizeof *blocks);
    }
    heap->blocks = blocks;
    heap->capacity = capacity;
}

static struct block *add_block(struct heap *heap, uint32_t room)
{
    if (heap->count + 1 >= heap->capacity) {
        grow_table(heap);
    }
    uint8_t *begin = take(heap, room + 2 * sizeof(uint32_t) * heap->depth);
    struct block *block = &heap->blocks[++heap->count];
    *block = (struct block){.begin = (uint32_t)(begin - (uint8_t *)heap), .room = room};
    set_ranges(heap);
    return block;
}

/* ---- free blocks ---- */

/* Returns the list for blocks of this room, which is one of the arena's sizes and the rest of the guards. */
static uint32_t *list_for(struct heap *heap, uint32_t room)
{
    uint32_t size = room - (2 * heap->guard - ALIGNMENT);
    if (size <= SMALL_MAX) {
        return &heap->free[size / ALIGNMENT];
    }
    uint32_t doublings = g_bit_storage(size / SMALL_MAX) - 1;
    bool is_between = (size & (size - 1)) != 0;
    return &heap->free[SMALL_MAX / ALIGNMENT + 2 * doublings + is_between];
}

static void make_free(struct heap *heap, struct block *block)
{
    uint32_t *list = list_for(heap, block->room);
    block->next = *list;
    *list = number_of(heap, block);
}

static void free_oldest(struct heap *heap)
{
    struct block *block = &heap->blocks[heap->oldest];
    heap->oldest = block->next;
    heap->queued -= block->room;
    make_free(heap, block);
}

void heap_empty_queue(struct heap *heap)
{
    while (heap->oldest != 0) {
        free_oldest(heap);
    }
}

/* A block stays in the queue until enough others have followed it. */
static void enqueue(struct heap *heap, struct block *block)
{
    uint64_t enough = heap->program->is_sanitized ? QUEUE_OCTETS_SANITIZED : QUEUE_OCTETS;
    *(heap->oldest == 0 ? &heap->oldest : &heap->blocks[heap->newest].next) = number_of(heap, block);
    heap->newest = number_of(heap, block);
    heap->queued += block->room;
    while (heap->queued - heap->blocks[heap->oldest].room > enough) {
        free_oldest(heap);
    }
}

/* ---- the plug-in's calls ---- */

static void fail_if(const char *why)
{
    if (why != NULL) {
        contain_fail(why, NULL);
    }
}

/* Only a sanitized run has the time to unwind the stack. */
static void note_places(const struct heap *heap, const struct block *block, bool of_release, const void *place)
{
    const struct plugin_program *program = heap->program;
    uint32_t *places = block_places(heap, block, of_release);
    uintptr_t callers[HEAP_PLACES_MAX];
    size_t count = 0;
    if (program->is_sanitized) {
        count = contain_find_callers(callers, HEAP_PLACES_MAX - 1);
    } else if ((uintptr_t)place > program->first && (uintptr_t)place <= program->end) {
        callers[count++] = (uintptr_t)place - 1;
    }
    for (size_t i = 0; i < count; i++) {
        places[i] = (uint32_t)(callers[i] - program->first);
    }
    places[count] = 0;
}

/* A block counts towards the limit with the arena's size for it and one guard. */
static uint32_t weight_of(const struct heap *heap, uint32_t room)
{
    return room - (2 * heap->guard - ALIGNMENT);
}

static _Noreturn void fail_to_hold(const struct heap *heap, size_t size)
{
    const struct block *hoarder = size > heap->held ? NULL : heap_find_hoarder(heap);
    contain_fail(hoarder == NULL ? "holds more than 256 MiB of memory"
                                 : heap_describe(heap, hoarder, "holds more than 256 MiB of memory, most of it like"),
                 NULL);
}

static uint32_t room_for(const struct heap *heap, size_t size)
{
    return (uint32_t)arena_size(size + ALIGNMENT) + 2 * heap->guard - ALIGNMENT;
}

static struct block *find_room(struct heap *heap, size_t size)
{
    if (size > HEAP_OCTETS_MAX || heap->held + size > HEAP_OCTETS_MAX) {
        fail_to_hold(heap, size);
    }
    uint32_t room = room_for(heap, size);
    uint32_t *list = list_for(heap, room);
    if (*list == 0) {
        return add_block(heap, room);
    }
    struct block *block = &heap->blocks[*list];
    fail_if(heap_check_block(heap, block, UINT32_MAX));
    *list = block->next;
    return block;
}

/* Leaves the plug-in's bytes for the caller to fill. */
static uint8_t *allocate(size_t size, size_t alignment, const void *place)
{
    struct heap *heap = heap_step.heap;
    size_t boundary = ALIGNMENT;
    while (boundary < MIN(alignment, HEAP_OCTETS_MAX)) {
        boundary *= 2;
    }
    struct block *block = find_room(heap, size > HEAP_OCTETS_MAX ? size : size + boundary - ALIGNMENT);
    uint8_t *begin = block_begin(heap, block);
    uint32_t lead = heap->guard + (uint32_t)(-((uintptr_t)begin + heap->guard) & (boundary - 1));
    *block = (struct block){.begin = block->begin, .room = block->room, .lead = lead, .size = (uint32_t)size};
    memset(begin, PATTERN_GUARD, lead);
    memset(begin + lead + size, PATTERN_GUARD, block->room - lead - size);
    begin[block->room - 1] = 0;
    note_places(heap, block, false, place);
    heap->held += weight_of(heap, block->room);
    heap->changes++;
    return begin + lead;
}

void *heap_allocate(size_t size, size_t alignment, const void *place)
{
    return memset(allocate(size, alignment, place), PATTERN_NEW, size);
}

void *heap_allocate_zeroed(size_t size, const void *place)
{
    return memset(allocate(size, 0, place), 0, size);
}

/* `verb` says what the plug-in does with the block. */
static struct block *find_held(const struct heap *heap, const void *octets, const char *verb)
{
    uintptr_t address = (uintptr_t)octets;
    struct block *block = address - heap_range.first < heap_range.size ? heap_find(heap, address) : NULL;
    if (block != NULL && !block->is_freed && octets == block_octets(heap, block)) {
        return block;
    }
    char what[64];
    if (block == NULL || address - (uintptr_t)block_begin(heap, block) >= block->room) {
        g_snprintf(what, sizeof what, "%s memory that malloc() did not give", verb);
        contain_fail(what, NULL);
    }
    g_snprintf(what, sizeof what,
               octets != block_octets(heap, block) ? "%s a pointer that is not the start of"
               : strcmp(verb, "frees") == 0        ? "%s memory twice:"
                                                   : "%s",
               verb);
    contain_fail(heap_describe(heap, block, what), NULL);
}

void heap_release(void *octets, const void *place)
{
    struct heap *heap = heap_step.heap;
    if (octets == NULL) {
        return;
    }
    struct block *block = find_held(heap, octets, "frees");
    fail_if(heap_check_block(heap, block, 0));
    memset(octets, PATTERN_FREED, block->size);
    block->is_freed = true;
    note_places(heap, block, true, place);
    heap->held -= weight_of(heap, block->room);
    heap->changes++;
    if (heap->is_explored && !heap->program->is_sanitized) {
        make_free(heap, block);
    } else {
        enqueue(heap, block);
    }
}

/* A block that moves reveals the pointers to its old address.  But a large one that grows by little would take
 * quadratic time. */
static bool grows_in_place(const struct heap *heap, const struct block *block, size_t size)
{
    return !heap->program->is_sanitized && block->size > ALWAYS_MOVED_OCTETS && size > block->size &&
           size <= HEAP_OCTETS_MAX && block->lead == heap->guard && room_for(heap, size) == block->room;
}

void *heap_reallocate(void *octets, size_t size, const void *place)
{
    struct heap *heap = heap_step.heap;
    struct block *block = octets == NULL ? NULL : find_held(heap, octets, "reallocates");
    size_t kept = block == NULL ? 0 : block->size;
    if (block != NULL && grows_in_place(heap, block, size)) {
        fail_if(heap_check_block(heap, block, 0));
        memset((uint8_t *)octets + kept, PATTERN_NEW, size - kept);
        block->size = (uint32_t)size;
        note_places(heap, block, false, place);
        return octets;
    }
    uint8_t *other = allocate(size, 0, place);
    kept = MIN(kept, size);
    memset(other + kept, PATTERN_NEW, size - kept);
    if (octets != NULL) {
        memcpy(other, octets, kept);
        heap_release(octets, place);
    }
    return other;
}

size_t heap_size_of(const void *octets)
{
    return octets == NULL ? 0 : find_held(heap_step.heap, octets, "asks for the size of")->size;
}

bool heap_is_block(const void *octets, size_t size)
{
    const struct heap *heap = heap_step.heap;
    uintptr_t address = (uintptr_t)octets;
    const struct block *block = address - heap_range.first < heap_range.size ? heap_find(heap, address) : NULL;
    return block != NULL && !block->is_freed && octets == block_octets(heap, block) && size == block->size;
}

/* The patterns need no hashing, because each step of an exploration ends with a check of them all. */
uint64_t heap_digest(const struct heap *heap, uint64_t hash)
{
    for (uint32_t i = 1; i <= heap->count; i++) {
        const struct block *block = &heap->blocks[i];
        hash = hash_mix(hash, (uint64_t)block->begin << 32 | block->room);
        hash = hash_mix(hash, block->is_freed ? block->next : (uint64_t)block->lead << 32);
        hash = block->is_freed ? hash : hash_octets(hash, block_octets(heap, block), block->size);
    }
    return hash;
}
