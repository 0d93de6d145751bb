/* libc_search.c -- The trees and hash tables of <search.h>, on the node's heap. */
#define _GNU_SOURCE /* NOLINT(bugprone-reserved-identifier,readability-identifier-naming) */
#include <errno.h>
#include <search.h>

#include "sim/plugin/c/libc/libc_internal.h"

typedef int compare_function(const void *, const void *);

/* ---- AVL trees ---- */

struct branch {
    void *key; /* programs expect it first */
    struct branch *sides[2];
    int64_t height;
};

static int64_t height_of(const struct branch *tree)
{
    return tree == NULL ? 0 : tree->height;
}

static void measure(struct branch *tree)
{
    tree->height = 1 + MAX(height_of(tree->sides[0]), height_of(tree->sides[1]));
}

static void lift(struct branch **root, bool side)
{
    struct branch *top = *root, *child = top->sides[side];
    top->sides[side] = child->sides[!side];
    child->sides[!side] = top;
    measure(top);
    measure(child);
    *root = child;
}

static void balance(struct branch **root)
{
    struct branch *top = *root;
    bool side = height_of(top->sides[1]) > height_of(top->sides[0]);
    const struct branch *high = top->sides[side];
    measure(top);
    if (high != NULL && high->height > height_of(top->sides[!side]) + 1) {
        if (high->sides[!side] != NULL && high->sides[!side]->height > height_of(high->sides[side])) {
            lift(&top->sides[side], !side);
        }
        lift(root, side);
    }
}

static struct branch *node_tsearch(void *key, struct branch **root, compare_function *compare)
{
    if (root == NULL) {
        return NULL;
    }
    if (*root == NULL) {
        *root = libc_allocate(sizeof **root, CALLER);
        **root = (struct branch){.key = key, .height = 1};
        return *root;
    }
    int order = compare(key, (*root)->key);
    struct branch *found = order == 0 ? *root : node_tsearch(key, &(*root)->sides[order > 0], compare);
    balance(root);
    return found;
}

static struct branch *node_tfind(const void *key, struct branch *const *root, compare_function *compare)
{
    struct branch *at = root == NULL ? NULL : *root;
    for (int order; at != NULL && (order = compare(key, at->key)) != 0;) {
        at = at->sides[order > 0];
    }
    return at;
}

static struct branch *take_first(struct branch **root)
{
    struct branch *first = *root;
    if (first->sides[0] == NULL) {
        *root = first->sides[1];
    } else {
        first = take_first(&first->sides[0]);
        balance(root);
    }
    return first;
}

/* Returns the parent of the branch, or `root` if it had none. */
static void *node_tdelete(const void *key, struct branch **root, compare_function *compare)
{
    if (root == NULL || *root == NULL) {
        return NULL;
    }
    struct branch *top = *root;
    int order = compare(key, top->key);
    if (order != 0) {
        void *parent = node_tdelete(key, &top->sides[order > 0], compare);
        balance(root);
        return parent == &top->sides[order > 0] ? top : parent;
    }
    *root = top->sides[0];
    if (top->sides[1] != NULL) {
        *root = take_first(&top->sides[1]);
        memcpy((*root)->sides, top->sides, sizeof top->sides);
        balance(root);
    }
    libc_release(top, CALLER);
    return root;
}

static void node_twalk_r(const struct branch *tree, void (*visit)(const void *, VISIT, void *), void *self)
{
    if (height_of(tree) == 1) {
        visit(tree, leaf, self);
    } else if (tree != NULL) {
        visit(tree, preorder, self);
        node_twalk_r(tree->sides[0], visit, self);
        visit(tree, postorder, self);
        node_twalk_r(tree->sides[1], visit, self);
        visit(tree, endorder, self);
    }
}

struct walk {
    void (*visit)(const void *, VISIT, int);
    int depth;
};

static void visit_with_depth(const void *branch, VISIT when, void *self)
{
    struct walk *walk = self;
    walk->depth -= when == postorder || when == endorder;
    walk->visit(branch, when, walk->depth);
    walk->depth += when == preorder || when == postorder;
}

static void node_twalk(const struct branch *tree, void (*visit)(const void *, VISIT, int))
{
    node_twalk_r(tree, visit_with_depth, &(struct walk){visit, 0});
}

static void node_tdestroy(struct branch *tree, void (*release)(void *))
{
    if (tree != NULL) {
        node_tdestroy(tree->sides[0], release);
        node_tdestroy(tree->sides[1], release);
        release(tree->key);
        libc_release(tree, CALLER);
    }
}

/* ---- hash tables; a struct hsearch_data begins with a pointer to one ---- */

struct hashed {
    size_t size;
    ENTRY entries[];
};

/* Programs may rely on the room that glibc adds: it rounds the size up to an odd prime. */
static int node_hcreate_r(size_t least, void **handle)
{
    if (handle == NULL || *handle != NULL || least > UINT32_MAX) {
        errno = handle == NULL ? EINVAL : ENOMEM;
        return 0;
    }
    size_t size = MAX(least, 3);
    for (size_t divisor = 2; divisor * divisor <= size;) {
        bool divides = size % divisor == 0;
        size += divides;
        divisor = divides ? 2 : divisor + 1;
    }
    struct hashed *table = libc_allocate(sizeof *table + size * sizeof(ENTRY), CALLER);
    table->size = size;
    *handle = table;
    return 1;
}

static int node_hsearch_r(ENTRY item, ACTION action, ENTRY **found, void *const *handle)
{
    struct hashed *table = *handle;
    if (table == NULL) {
        contain_fail("searches a hash table before hcreate()", CALLER);
    }
    size_t first = g_str_hash(item.key);
    for (size_t i = 0; i < table->size; i++) {
        ENTRY *entry = &table->entries[(first + i) % table->size];
        if (entry->key == NULL && action == ENTER) {
            *entry = item;
        }
        if (entry->key == NULL) {
            break;
        }
        if (strcmp(entry->key, item.key) == 0) {
            *found = entry;
            return 1;
        }
    }
    errno = action == ENTER ? ENOMEM : ESRCH;
    *found = NULL;
    return 0;
}

static void node_hdestroy_r(void **handle)
{
    libc_release(*handle, CALLER);
    *handle = NULL;
}

static int node_hcreate(size_t least)
{
    return node_hcreate_r(least, &libc_state.table);
}

static ENTRY *node_hsearch(ENTRY item, ACTION action)
{
    ENTRY *found = NULL;
    node_hsearch_r(item, action, &found, &libc_state.table);
    return found;
}

static void node_hdestroy(void)
{
    node_hdestroy_r(&libc_state.table);
}

const struct libc_import libc_search_imports[] = {
    {"tsearch", (uintptr_t)node_tsearch, false},
    {"tfind", (uintptr_t)node_tfind, false},
    {"tdelete", (uintptr_t)node_tdelete, false},
    {"twalk", (uintptr_t)node_twalk, false},
    {"twalk_r", (uintptr_t)node_twalk_r, false},
    {"tdestroy", (uintptr_t)node_tdestroy, false},
    {"hcreate_r", (uintptr_t)node_hcreate_r, false},
    {"hsearch_r", (uintptr_t)node_hsearch_r, false},
    {"hdestroy_r", (uintptr_t)node_hdestroy_r, false},
    {"hcreate", (uintptr_t)node_hcreate, true},
    {"hsearch", (uintptr_t)node_hsearch, true},
    {"hdestroy", (uintptr_t)node_hdestroy, true},
    {NULL, 0, false},
};
