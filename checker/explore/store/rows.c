#include "checker/explore/store/rows.h"

#include "protocol/base/ensure.h"
#include "protocol/base/fetch.h"

#define ROW_SLOTS 8U /* a line of the cache */
#define ROWS_MAX (UINT32_C(1) << 28)

/* A slot is the second id + 1 above the value, or 0.  What does not fit into one goes into the hash table. */
#define VALUE_BITS 44U
#define SECOND_MAX ((UINT32_C(1) << (64 - VALUE_BITS)) - 2)

struct row {
    _Atomic uint64_t slots[ROW_SLOTS]; /* filled in order */
};

struct rows {
    struct shared *shared;
    struct shared_area *area;
    struct row *all;
    struct memo *rest;
    _Atomic bool has_strays; /* `rest` holds an entry whose row was not full */
    uint8_t apart[64];
    _Atomic uint64_t count;
};

struct rows *rows_new(struct shared *shared)
{
    bool is_old;
    struct rows *rows = shared_make(shared, sizeof *rows, &is_old);
    if (rows == NULL || (rows->rest = memo_new(shared)) == NULL) {
        return NULL;
    }
    if (!is_old) {
        rows->shared = shared;
        rows->area = shared_reserve(shared, ROWS_MAX * sizeof(struct row), false);
        rows->all = (struct row *)(void *)rows->area->base;
    }
    return rows;
}

static uint64_t end_of_row(uint32_t a)
{
    return ((uint64_t)a + 1) * sizeof(struct row);
}

static bool has_row(const struct rows *rows, uint32_t a)
{
    return end_of_row(a) <= atomic_load_explicit(&rows->area->committed, memory_order_acquire);
}

static uint64_t value_of(uint64_t slot)
{
    return slot & ((UINT64_C(1) << VALUE_BITS) - 1);
}

static uint64_t find_stray(struct rows *rows, uint32_t a, uint32_t b)
{
    return atomic_load_explicit(&rows->has_strays, memory_order_relaxed) ? memo_find(rows->rest, a, b) : MEMO_MISS;
}

uint64_t rows_find(struct rows *rows, uint32_t a, uint32_t b)
{
    shared_enter(rows->shared);
    if (!has_row(rows, a)) {
        return find_stray(rows, a, b);
    }
    for (unsigned i = 0; i < ROW_SLOTS; i++) {
        uint64_t slot = atomic_load_explicit(&rows->all[a].slots[i], memory_order_acquire);
        if (slot >> VALUE_BITS == (uint64_t)b + 1) {
            return value_of(slot);
        }
        if (slot == 0) {
            return find_stray(rows, a, b);
        }
    }
    return memo_find(rows->rest, a, b);
}

/* False: the row is full. */
static bool put_in_row(struct rows *rows, struct row *row, uint32_t b, uint64_t value)
{
    const uint64_t wanted = ((uint64_t)b + 1) << VALUE_BITS | value;
    for (unsigned i = 0; i < ROW_SLOTS; i++) {
        uint64_t slot = 0;
        if (atomic_compare_exchange_strong(&row->slots[i], &slot, wanted)) {
            atomic_fetch_add_explicit(&rows->count, 1, memory_order_relaxed);
            return true;
        }
        if (slot >> VALUE_BITS == wanted >> VALUE_BITS) {
            ensure(slot == wanted);
            return true;
        }
    }
    return false;
}

bool rows_insert(struct rows *rows, uint32_t a, uint32_t b, uint64_t value)
{
    if (a >= ROWS_MAX || b > SECOND_MAX || value != value_of(value)) {
        atomic_store_explicit(&rows->has_strays, true, memory_order_relaxed);
        return memo_insert(rows->rest, a, b, value);
    }
    if (!shared_commit(rows->shared, rows->area, end_of_row(a))) {
        return false;
    }
    return put_in_row(rows, &rows->all[a], b, value) || memo_insert(rows->rest, a, b, value);
}

void rows_prefetch(const struct rows *rows, uint32_t a)
{
    fetch_line(&rows->all[a % ROWS_MAX]);
}

uint64_t rows_first(const struct rows *rows, uint32_t a)
{
    uint64_t slot = has_row(rows, a) ? atomic_load_explicit(&rows->all[a].slots[0], memory_order_relaxed) : 0;
    return slot == 0 ? MEMO_MISS : value_of(slot);
}

uint64_t rows_count(const struct rows *rows)
{
    return atomic_load_explicit(&rows->count, memory_order_relaxed) + memo_count(rows->rest);
}
