/* table.h -- uthash in an arena: include this, never <uthash.h>.
 *
 * Every function that adds to or deletes from a table has a variable or parameter `arena` (struct arena *) in scope:
 * the table's own blocks come from there and go back there.
 *
 *   static void add(struct arena *arena, struct thing **table, struct thing *thing)
 *   {
 *       HASH_ADD(hh, *table, id, sizeof thing->id, thing);
 *   }
 *
 * Order:    iteration (HASH_ITER, hh.next) goes in the order of insertion, whatever the hash; sort by a logical key or
 *           not at all, never by address.
 * Size:     a table starts with 8 buckets (some 250 octets with its header) and doubles when it has more elements than buckets, for
 *           each element that a search passes may be memory that no cache holds.  uthash never shrinks one; TABLE_TRIM does, so that a
 *           state that becomes small again takes little memory again.
 * Place:    a search reads the end of the handle and then the key: with the handle first and the key right behind it, both come with one
 *           cache line.
 * Keys:     HASH_FUNCTION is hash.h's; structs used as keys must be zeroed first (padding counts).
 */
#ifndef PROTOCOL_BASE_TABLE_H
#define PROTOCOL_BASE_TABLE_H

#include <string.h>

#include "protocol/base/arena.h"
#include "protocol/base/ensure.h"
#include "protocol/base/fetch.h"
#include "protocol/base/hash.h"

#define uthash_malloc(size) arena_alloc_raw(arena, (size))
#define uthash_free(block, size) arena_free(arena, (block), (size))
#define uthash_fatal(message) ensure_failed((message), __FILE__, __LINE__)
#define HASH_FUNCTION(key, length, hash) ((hash) = table_hash((key), (length)))

#include <uthash.h>

/* How many elements in a bucket double the table; asked right after one was put at the head of its bucket, *_ha_head. */
#undef HASH_BKT_CAPACITY_THRESH
#define HASH_BKT_CAPACITY_THRESH table_bucket_most(_ha_head->hh_head->tbl)
#undef HASH_INITIAL_NUM_BUCKETS
#undef HASH_INITIAL_NUM_BUCKETS_LOG2
#define HASH_INITIAL_NUM_BUCKETS 8U
#define HASH_INITIAL_NUM_BUCKETS_LOG2 3U

static inline unsigned table_hash(const void *key, size_t length)
{
    return (unsigned)hash_finish(hash_octets(HASH_START, key, length));
}

static inline unsigned table_bucket_most(const UT_hash_table *table)
{
    return table->num_items > table->num_buckets ? 1U : 10U;
}

/* Ask memory early for what a search for a key will read: first its bucket; later, when that has come, the bucket's first element. */
static inline void table_fetch_bucket(const UT_hash_table *table, unsigned hash)
{
    fetch_line(&table->buckets[hash & (table->num_buckets - 1)]);
}

static inline void table_fetch_element(const UT_hash_table *table, unsigned hash)
{
    const struct UT_hash_handle *first = table->buckets[hash & (table->num_buckets - 1)].hh_head;
    if (first != NULL) {
        fetch_line(&first->keylen);
        fetch_line(first + 1); /* the key, if it stands there */
    }
}

/* After deletions: rebuilds a table that has four times as many buckets as elements, keeping the order.  (One that has just grown
 * has at most twice as many, so this is rare.) */
#define TABLE_TRIM(handle, head)                                                                                       \
    do {                                                                                                               \
        if ((head) != NULL && (head)->handle.tbl->num_buckets > 8U &&                                                  \
            (head)->handle.tbl->num_items < (head)->handle.tbl->num_buckets / 4U) {                                    \
            __typeof__(head) table_at_ = (head), table_rebuilt_ = NULL;                                                \
            HASH_CLEAR(handle, head);                                                                                  \
            while (table_at_ != NULL) {                                                                                \
                __typeof__(head) table_next_ = table_at_->handle.next;                                                 \
                HASH_ADD_KEYPTR_BYHASHVALUE(handle, table_rebuilt_, table_at_->handle.key, table_at_->handle.keylen,   \
                                            table_at_->handle.hashv, table_at_);                                       \
                table_at_ = table_next_;                                                                               \
            }                                                                                                          \
            (head) = table_rebuilt_;                                                                                   \
        }                                                                                                              \
    } while (0)

#endif
