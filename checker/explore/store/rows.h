/* rows.h -- A memo (memo.h) for first ids that are dense and have few second ones each: "this node state given this input".
 *
 * The first few entries of an id stand together in an array, and only the others in a hash table.  So their place is known, and can be fetched,
 * before the second id is; and ids that were made one after the other, as those of an election are, are neighbours in memory.
 *
 * Memory: 64 octets for each first id.  When it is exhausted nothing is inserted any more, as in memo.h.
 */
#ifndef CHECKER_EXPLORE_STORE_ROWS_H
#define CHECKER_EXPLORE_STORE_ROWS_H

#include "checker/explore/store/memo.h"

struct rows;

/* NULL when memory is exhausted. */
struct rows *rows_new(struct shared *shared);

/* MEMO_MISS if it is not there. */
uint64_t rows_find(struct rows *rows, uint32_t a, uint32_t b);

/* Whoever inserts a key again gives the same value (ensured).  False: no room, not inserted. */
bool rows_insert(struct rows *rows, uint32_t a, uint32_t b, uint64_t value);

/* Something will soon be looked up for this first id. */
void rows_prefetch(const struct rows *rows, uint32_t a);

/* The value that was inserted first for it, or MEMO_MISS: the likeliest to be asked for again. */
uint64_t rows_first(const struct rows *rows, uint32_t a);

uint64_t rows_count(const struct rows *rows);

#endif
