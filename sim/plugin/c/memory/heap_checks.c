/* heap_checks.c -- Finds and describes what a plug-in does wrong with the bytes of its heap. */
#include <string.h>

#include "sim/plugin/c/memory/heap_internal.h"
#include "sim/plugin/c/place.h"
#include "sim/plugin/contain.h"

#define TEXT_OCTETS 512
#define CHECKED_LEAST 2U     /* blocks after a step of a run, if some code reports no accesses */
#define CHECKED_OCTETS 1024U /* of each freed one */
#define CHECKED_GUARD 128U   /* of a long guard, unless the whole block is checked */

/* ---- descriptions ---- */

static void add_place(char *text, const char *event, const struct heap *heap, const uint32_t *offsets)
{
    uintptr_t places[HEAP_PLACES_MAX] = {0};
    for (uint32_t i = 0; i + 1 < heap->depth && offsets[i] != 0; i++) {
        places[i] = heap->program->first + offsets[i];
    }
    const char *line = place_describe(heap->program, places);
    size_t length = strlen(text);
    g_snprintf(text + length, TEXT_OCTETS - length, "%s %s %s", event, strchr(line, ':') != NULL ? "at" : "in",
               line[0] == '\0' ? "a library" : line);
}

const char *heap_describe(const struct heap *heap, const struct block *block, const char *what)
{
    static char text[TEXT_OCTETS];
    g_snprintf(text, sizeof text, "%s a %sblock of %u byte%s", what, block->is_freed ? "freed " : "", block->size,
               block->size == 1 ? "" : "s");
    add_place(text, ", allocated", heap, block_places(heap, block, false));
    if (block->is_freed) {
        add_place(text, " and freed", heap, block_places(heap, block, true));
    }
    return text;
}

/* `address` is that of the first byte that the plug-in had no right to. */
static const char *describe_access(const struct heap *heap, const struct block *block, uintptr_t address,
                                   const char *verb)
{
    int64_t offset = (int64_t)(address - (uintptr_t)block_octets(heap, block));
    char what[96];
    g_snprintf(what, sizeof what, "%s at offset %" G_GINT64_FORMAT "%s", verb, offset,
               offset < 0              ? ", before the start of"
               : offset >= block->size ? ", past the end of"
                                       : " of");
    return heap_describe(heap, block, what);
}

/* ---- accesses ---- */

/* A forbidden byte holds a pattern, and so does an uninitialised one.  Most accesses thus need no search of the table. */
static bool looks_harmless(uintptr_t address, size_t size, bool writes)
{
    static const bool is_suspect[2][UINT8_MAX + 1] = {
        [false] = {[PATTERN_FREED] = true, [PATTERN_GUARD] = true, [PATTERN_NEW] = true},
        [true] = {[PATTERN_FREED] = true, [PATTERN_GUARD] = true},
    };
    const uint8_t *octets = (const uint8_t *)address;
    return size <= WORD_OCTETS && address - heap_step.blocks.first < heap_step.blocks.size &&
           address - heap_step.table.first >= heap_step.table.size && !is_suspect[writes][octets[0]] &&
           !is_suspect[writes][octets[size - 1]];
}

static void check_by_table(const struct heap *heap, uintptr_t address, size_t size, bool writes)
{
    const struct block *block = heap_find(heap, address);
    uintptr_t first = (uintptr_t)block_octets(heap, block);
    bool begins_inside = !block->is_freed && address - first < block->size;
    if (!begins_inside || size > first + block->size - address) {
        uintptr_t forbidden = begins_inside ? first + block->size : address;
        contain_fail(describe_access(heap, block, forbidden, writes ? "writes" : "reads"), NULL);
    }
}

/* Returns the index of the first byte with another value, or `size`. */
static size_t count_equal(const uint8_t *octets, size_t size, uint8_t value)
{
    if (size == 0 || (octets[0] == value && memcmp(octets, octets + 1, size - 1) == 0)) {
        return size;
    }
    size_t count = 0;
    while (octets[count] == value) {
        count++;
    }
    return count;
}

__attribute__((noinline)) static void check_closely(uintptr_t address, size_t size, bool writes, const void *place)
{
    const uint8_t *octets = (const uint8_t *)address;
    check_by_table(heap_step.heap, address, size, writes);
    if (octets[0] == PATTERN_NEW && !writes && place != NULL && count_equal(octets, size, PATTERN_NEW) == size) {
        heap_step.unset_address = address;
        heap_step.unset_place = place;
    }
}

void heap_check_access(uintptr_t address, size_t size, bool writes, const void *place)
{
    if (!looks_harmless(address, size, writes)) {
        check_closely(address, size, writes, place);
    }
}

/* ---- uninitialised bytes ---- */

void heap_check_observed(const int64_t *values, size_t count)
{
    const uint32_t half = PATTERN_NEW * UINT32_C(0x01010101);
    for (size_t i = 0; heap_step.unset_address != 0 && i < count; i++) {
        if (values[i] == half || values[i] == (int32_t)half || (uint64_t)values[i] == ((uint64_t)half << 32 | half)) {
            contain_fail("observes an uninitialised value", NULL);
        }
    }
}

static const char *add_unset_read(const struct heap *heap, const char *why)
{
    static char text[3 * TEXT_OCTETS];
    const char *line = place_describe(heap->program, (const uintptr_t[]){(uintptr_t)heap_step.unset_place - 1, 0});
    g_snprintf(text, sizeof text, "%s; before that, %s %s", why, line[0] == '\0' ? "it" : line,
               heap_describe(heap, heap_find(heap, heap_step.unset_address), "read uninitialised bytes of"));
    return text;
}

/* ---- patterns ---- */

const char *heap_check_block(const struct heap *heap, const struct block *block, uint32_t most)
{
    const uint8_t *begin = block_begin(heap, block);
    const uint32_t end = block->lead + block->size;
    const struct {
        uint32_t from, size;
        uint8_t pattern;
    } parts[] = {{0, block->lead, PATTERN_GUARD},
                 {block->lead, block->is_freed ? MIN(block->size, most) : 0, PATTERN_FREED},
                 {end, MIN(block->room - 1 - end, most == UINT32_MAX ? most : CHECKED_GUARD), PATTERN_GUARD}};
    for (size_t i = 0; i < G_N_ELEMENTS(parts); i++) {
        size_t intact = count_equal(begin + parts[i].from, parts[i].size, parts[i].pattern);
        if (intact < parts[i].size) {
            return describe_access(heap, block, (uintptr_t)begin + parts[i].from + intact, "has written");
        }
    }
    return begin[block->room - 1] == 0
               ? NULL
               : describe_access(heap, block, (uintptr_t)begin + block->room - 1, "has written");
}

/* A run takes the blocks in turn, and as many as the step has paid for by its own allocations. */
static const char *check_blocks(struct heap *heap)
{
    uint32_t least = heap->program->is_foreign ? CHECKED_LEAST : 0;
    uint32_t count = heap->is_explored ? heap->count : MIN(heap->count, least + heap->changes);
    const char *why = NULL;
    heap->changes = 0;
    heap->checked = heap->is_explored ? 0 : heap->checked;
    for (; count > 0 && why == NULL; count--) {
        heap->checked = heap->checked == heap->count ? 1 : heap->checked + 1;
        why = heap_check_block(heap, &heap->blocks[heap->checked], heap->is_explored ? UINT32_MAX : CHECKED_OCTETS);
    }
    return why;
}

const char *heap_finish_step(const char *why)
{
    struct heap *heap = heap_step.heap;
    if (heap->count == 0) {
        return why;
    }
    if (why != NULL && heap_step.unset_address != 0) {
        why = add_unset_read(heap, why);
    }
    why = why == NULL ? check_blocks(heap) : why;
    why = why == NULL && heap->program->is_sanitized ? heap_find_leak(heap) : why;
    if (heap->is_explored) {
        heap_empty_queue(heap);
    }
    return why;
}
