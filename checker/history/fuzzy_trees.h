/* fuzzy_trees.h -- When the tree of one of Apache's servers is rightly ahead of its zxid.
 *
 * Apache applies transactions while it writes or sends a snapshot.  A tree that is loaded from that has parts of them,
 * and can be compared with others only once it has applied them all.
 */
#ifndef CHECKER_HISTORY_FUZZY_TREES_H
#define CHECKER_HISTORY_FUZZY_TREES_H

#include "checker/history/history.h"

/* Returns a new flag for each observation: it tells the digest of such a tree.  It is NULL without Apache's servers. */
bool *fuzzy_trees_of(const struct history *history);

#endif
