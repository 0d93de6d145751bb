/* rows.h -- A memo (memo.h) for dense first ids with few second ids each: "this node state given this input".
 *
 * The first few entries of an id are adjacent in an array, and only the others go into a hash table.  So they can be
 * prefetched before the second id is known.  Consecutive ids, such as those of an election, are also neighbours in
 * memory.
 *
 * Each first id takes 64 bytes.  When memory is exhausted nothing more is inserted, as in memo.h.
 */
#ifndef CHECKER_EXPLORE_STORE_ROWS_H
#define CHECKER_EXPLORE_STORE_ROWS_H

#include "checker/explore/store/memo.h"

struct rows;

/* NULL when memory is exhausted. */
struct rows *rows_new(struct shared *shared);

/* MEMO_MISS if it is not there. */
uint64_t rows_find(struct rows *rows, uint32_t a, uint32_t b);

/* A key that is inserted again must have the same value.  Returns false if there is no room. */
bool rows_insert(struct rows *rows, uint32_t a, uint32_t b, uint64_t value);

/* Prefetches the row of this first id. */
void rows_prefetch(const struct rows *rows, uint32_t a);

/* The value that was inserted first for it, or MEMO_MISS: the likeliest to be asked for again. */
uint64_t rows_first(const struct rows *rows, uint32_t a);

uint64_t rows_count(const struct rows *rows);

#endif
