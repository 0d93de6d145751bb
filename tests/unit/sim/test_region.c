/* The memory of a node: its blocks, their addresses and its copies. */
#include <stdlib.h>
#include <string.h>

#include "protocol/base/random.h"
#include "sim/world/region.h"
#include "tests/support/test.h"

#define MIB (UINT64_C(1) << 20)
#define BLOCKS 400U

struct block {
    uint8_t *octets;
    size_t size;
};

/* Of all sizes, so that they end in every piece of a small region and behind them. */
static void fill(struct arena *arena, struct random *random, struct block blocks[BLOCKS])
{
    for (uint32_t i = 0; i < BLOCKS; i++) {
        size_t size = (size_t)random_below(random, UINT64_C(1) << (4 + random_below(random, 11))) + 1;
        blocks[i] = (struct block){arena_alloc_raw(arena, size), size};
        memset(blocks[i].octets, (int)(i % 251), size);
    }
}

static bool holds(const struct block blocks[BLOCKS])
{
    for (uint32_t i = 0; i < BLOCKS; i++) {
        for (size_t k = 0; k < blocks[i].size; k++) {
            if (blocks[i].octets[k] != i % 251) {
                return false;
            }
        }
    }
    return true;
}

static struct arena *region_of_kind(bool is_small)
{
    return is_small ? region_new_small(64 * MIB) : region_new(&(struct region_place){NULL, 0}, 64 * MIB);
}

static void blocks_keep_what_they_hold(void)
{
    struct random random;
    random_seed(&random, 1);
    struct arena *arenas[20];
    struct block blocks[20][BLOCKS];
    for (uint32_t i = 0; i < 20; i++) {
        arenas[i] = region_of_kind(i % 3 != 0);
        fill(arenas[i], &random, blocks[i]);
    }
    for (uint32_t i = 0; i < 20; i++) {
        CHECK(holds(blocks[i]));
        region_free(arenas[i]);
    }
}

/* Whatever was saved when: with few octets in the first piece, or with many behind the last. */
static void a_copy_brings_everything_back(void)
{
    struct random random;
    random_seed(&random, 2);
    for (uint32_t round = 0; round < 40; round++) {
        struct arena *arena = region_of_kind(round % 4 != 0);
        for (uint64_t i = random_below(&random, 60); i > 0; i--) {
            arena_alloc(arena, (size_t)random_below(&random, 3000));
        }
        uint8_t *word = arena_alloc(arena, 8);
        memcpy(word, "before", 7);
        uint64_t used = arena->used;
        void *saved = malloc(used);
        region_save(arena, saved);
        struct block first[BLOCKS], second[BLOCKS];
        struct random again = random;
        fill(arena, &random, first);
        memcpy(word, "after", 6);
        region_copy(arena, saved, used);
        CHECK_TEXT((char *)word, "before");
        CHECK_INT(arena->used, used);
        fill(arena, &again, second);
        CHECK(holds(second));
        CHECK(memcmp(first, second, sizeof first) == 0); /* at the same addresses */
        free(saved);
        region_free(arena);
    }
}

static void a_renewed_region_is_filled_as_before(void)
{
    struct random random;
    random_seed(&random, 3);
    for (unsigned is_small = 0; is_small < 2; is_small++) {
        struct arena *arena = region_of_kind(is_small == 1);
        struct random again = random;
        struct block first[BLOCKS], second[BLOCKS];
        fill(arena, &random, first);
        fill(region_renew(arena), &again, second);
        CHECK(holds(second));
        CHECK(memcmp(first, second, sizeof first) == 0);
        region_free(arena);
    }
}

/* Some larger than what stays mapped, and some where another one's middle was. */
static void fill_regions(struct random *random, const uint64_t capacities[3], struct arena *arenas[3])
{
    for (size_t i = 0; i < 3; i++) {
        arenas[i] = region_new(&(struct region_place){NULL, 0}, capacities[i]);
        CU_ASSERT_FATAL(arenas[i] != NULL);
        arena_alloc(arenas[i], (size_t)random_below(random, capacities[i] / 2));
    }
    for (size_t i = 0; i < 3; i++) {
        region_free(arenas[i]);
    }
}

/* Somebody's protocol may order things by their addresses, and a seed of a sweep must come out as it does alone. */
static void regions_lie_where_they_would_if_none_had_been_before(void)
{
    static const uint64_t usual[3] = {16 * MIB, MIB, 8 * MIB};
    struct random random;
    struct arena *first[3], *later[3];
    random_seed(&random, 4);
    fill_regions(&random, usual, first);
    for (unsigned round = 0; round < 30; round++) {
        uint64_t others[3];
        for (size_t i = 0; i < 3; i++) {
            others[i] = random_between(&random, MIB / 16, 12 * MIB);
        }
        fill_regions(&random, others, later);
        fill_regions(&random, usual, later);
        CHECK(memcmp(first, later, sizeof first) == 0);
    }
}

static const struct test_case cases[] = {
    {"regions lie where they would if none had been before", regions_lie_where_they_would_if_none_had_been_before},
    {"blocks keep what they hold", blocks_keep_what_they_hold},
    {"a copy brings everything back", a_copy_brings_everything_back},
    {"a renewed region is filled as before", a_renewed_region_is_filled_as_before},
    {NULL, NULL},
};

const struct test_suite test_suite_region = {"region", cases};
