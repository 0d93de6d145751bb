/* apache.h -- Apache's own server as a node.  Its state is in the JVM (jvm.h).
 *
 * The node keeps the requests since its start.  A JVM that lacks the state, after a fork or a restore of the world, gets
 * them again.  The node cannot be explored.
 */
#ifndef SIM_APACHE_APACHE_H
#define SIM_APACHE_APACHE_H

#include <glib.h>

#include "protocol/node.h"
#include "protocol/version.h"
#include "sim/apache/jvm.h"

struct tree;

/* `config` is a struct server_config, whose jar has been opened. */
struct node *apache_create(struct arena *arena, const void *config);

struct apache_tree {
    struct tree *tree; /* NULL if it has none now */
    uint64_t watches;
    bool is_unfit; /* it has one that zksim cannot read */
};

/* Copies its tree into that arena. */
struct apache_tree apache_tree(struct node *node, struct arena *arena);

/* Returns a sentence for each hook that has not fitted since the last call. */
GPtrArray *apache_take_unfit_hooks(void);

#endif
