/* spec_internal.h -- What the files of the specification share: spec.c (the tree and its sessions, as they are), spec_apply.c (what transactions do
 * to them).
 */
#ifndef CHECKER_SPEC_SPEC_INTERNAL_H
#define CHECKER_SPEC_SPEC_INTERNAL_H

#include "checker/spec/spec_paths.h"

#define CONTAINER_OWNER INT64_MIN
#define TTL_OWNER_BITS UINT64_C(0xff00000000000000)

struct saved_node {
    path_id path;
    struct spec_node node;
};

struct session_state {
    zxid_t closed;      /* 0: open */
    bool opened;        /* by a transaction */
    GArray *ephemerals; /* path_id of every ephemeral it ever created; some are gone or somebody else's by now */
};

struct spec {
    struct spec_paths paths;
    GArray *nodes;        /* struct spec_node, by path_id */
    GHashTable *sessions; /* int64_t in the value -> struct session_state */
    GArray *touches;
    GArray *saved; /* znodes as they were before the last write, oldest first */
    zxid_t zxid;   /* of the last write */
    struct spec_quotas *quotas;
};

static inline const struct path_info *info_at(const struct spec *spec, path_id path)
{
    return spec_paths_info(&spec->paths, path);
}

static inline struct spec_node *node_at(const struct spec *spec, path_id path)
{
    return &g_array_index(spec->nodes, struct spec_node, path);
}

static inline void add_child(struct spec_node *parent, const struct path_info *child)
{
    parent->children++;
    parent->children_hash += child->name_hash;
}

/* What is known of a session; a new one was never mentioned. */
struct session_state *spec_session(struct spec *spec, int64_t session);

#endif
