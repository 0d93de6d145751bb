/* heap_leaks.c -- Finds the blocks that a plug-in never frees. */
#include <string.h>

#include "sim/plugin/c/memory/heap_internal.h"

#define CREDIT_PER_STEP ((uint64_t)32 << 10)

/* Any value that points into a block counts as a pointer to it. */
struct search {
    const struct heap *heap;
    size_t stride;     /* between the addresses at which it looks for pointers */
    bool *is_reached;  /* by the number of the block */
    uint32_t *pending; /* blocks that are reached, but not searched yet */
    uint32_t pending_count;
};

static void follow(struct search *search, const uint8_t *octets, size_t size)
{
    const struct heap *heap = search->heap;
    for (size_t at = 0; at + sizeof(uintptr_t) <= size; at += search->stride) {
        uintptr_t value;
        memcpy(&value, octets + at, sizeof value);
        if (value - heap_range.first >= heap_range.size) {
            continue;
        }
        const struct block *block = heap_find(heap, value);
        uint32_t number = (uint32_t)(block - heap->blocks);
        if (!block->is_freed && value - (uintptr_t)block_octets(heap, block) <= block->size &&
            !search->is_reached[number]) {
            search->is_reached[number] = true;
            search->pending[search->pending_count++] = number;
        }
    }
}

static const struct block *find_unreached(const struct heap *heap, size_t stride)
{
    struct search search = {heap, stride, g_new0(bool, heap->count + 1), g_new(uint32_t, heap->count), 0};
    const uint8_t *root = heap->arena->root;
    follow(&search, root, (size_t)((const uint8_t *)heap - root));
    while (search.pending_count > 0) {
        const struct block *block = &heap->blocks[search.pending[--search.pending_count]];
        follow(&search, block_octets(heap, block), block->size);
    }
    uint32_t number = 1;
    while (number <= heap->count && (heap->blocks[number].is_freed || search.is_reached[number])) {
        number++;
    }
    g_free(search.pending);
    g_free(search.is_reached);
    return number <= heap->count ? &heap->blocks[number] : NULL;
}

/* The second search finds the pointers in packed structs. */
const char *heap_find_leak(struct heap *heap)
{
    heap->leak_credit += CREDIT_PER_STEP;
    if (!heap->is_explored && heap->leak_credit < heap->held + heap->count) {
        return NULL;
    }
    heap->leak_credit = 0;
    const struct block *lost = find_unreached(heap, sizeof(uintptr_t)) == NULL ? NULL : find_unreached(heap, 1);
    return lost == NULL ? NULL : heap_describe(heap, lost, "has lost the last pointer to");
}

const struct block *heap_find_hoarder(const struct heap *heap)
{
    GHashTable *held_by_place = g_hash_table_new(NULL, NULL);
    const struct block *hoarder = NULL;
    size_t most = 0;
    for (uint32_t i = 1; i <= heap->count; i++) {
        const struct block *block = &heap->blocks[i];
        gpointer place = GUINT_TO_POINTER(block_places(heap, block, false)[0]);
        size_t held = GPOINTER_TO_SIZE(g_hash_table_lookup(held_by_place, place)) + (block->is_freed ? 0 : block->room);
        g_hash_table_insert(held_by_place, place, GSIZE_TO_POINTER(held));
        hoarder = held > most ? block : hoarder;
        most = MAX(most, held);
    }
    g_hash_table_unref(held_by_place);
    return hoarder;
}
