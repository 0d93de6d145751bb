/* node_ranges.h -- A set of nodes in a record's pool.
 *
 * It is kept as ascending ranges of ids, so thousands of clients take as little room as one.  A zeroed text is empty.
 */
#ifndef SIM_RECORD_NODE_RANGES_H
#define SIM_RECORD_NODE_RANGES_H

#include "sim/record/record.h"

struct node_range {
    int32_t first, last;
};

/* Collects a set in a new array, to which nodes are added in ascending order.  node_ranges_keep() frees the array. */
GArray *node_ranges_new(void);
void node_ranges_add(GArray *ranges, int32_t node);
struct pool_text node_ranges_keep(struct record *record, GArray *ranges);

/* The set of this node; it is empty for -1. */
struct pool_text node_ranges_only(struct record *record, int32_t node);

/* The first member from `node` on, or -1. */
int32_t node_ranges_next(const struct record *record, struct pool_text set, int32_t node);

static inline bool node_ranges_have(const struct record *record, struct pool_text set, int32_t node)
{
    return node_ranges_next(record, set, node) == node;
}

/* Returns "[[0,2],[5,5]]" in a new string. */
char *node_ranges_print(const struct record *record, struct pool_text set);

/* Reads that text.  False if it is malformed, is not ascending or names a node that the record lacks. */
bool node_ranges_parse(struct record *record, const char *text, struct pool_text *set);

#endif
