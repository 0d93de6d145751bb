/* raft-logs.c -- The Raft of scenarios/protocols, with what the paper says of all logs at once. */
#include <zksim.h>

static void invariant(void);

#undef ZKSIM_PROTOCOL
#define ZKSIM_PROTOCOL(...)                                                                                            \
    const struct zksim_protocol zksim_protocol = {.version = ZKSIM_API, .invariant = invariant, __VA_ARGS__}
#include "raft.c"

/* Log matching: where two logs have an entry of the same term, they are the same up to there. */
static void compare_logs(const struct disk *one, const struct disk *other, int one_node, int other_node)
{
    bool is_same = false;
    for (int index = one->last < other->last ? one->last : other->last; index > one->base && index > other->base;
         index--) {
        const struct entry *left = &one->log[index - one->base - 1], *right = &other->log[index - other->base - 1];
        if (is_same && memcmp(left, right, sizeof *left) != 0) {
            zksim_broken("%s and %s differ in entry %d and agree in a later one", zksim_name(one_node),
                         zksim_name(other_node), index);
        }
        is_same = is_same || left->term == right->term;
    }
}

static void invariant(void)
{
    struct disk disks[NODES_MAX];
    int nodes[NODES_MAX], count = 0;
    for (int i = 0; i < zksim_count(SERVER); i++) {
        if (zksim_visit(zksim_node(SERVER, i))) {
            for (int k = 0; k < count; k++) {
                compare_logs(&disks[k], &disk, nodes[k], zksim_self());
            }
            nodes[count] = zksim_self();
            disks[count++] = disk;
        }
    }
}
