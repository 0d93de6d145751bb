/* Compares the values that a tree maintains incrementally with a full recount. */
#include "protocol/base/ensure.h"
#include "protocol/tree/path.h"
#include "protocol/tree/quota.h"
#include "protocol/tree/tree.h"

struct sums {
    uint64_t znodes, octets, ephemerals, swept, quotas, digest, txn_digest;
};

static void check_children(const struct znode *node)
{
    const struct znode *child, *before = NULL;
    int32_t count = 0;
    TAILQ_FOREACH(child, &node->children, sibling)
    {
        ensure(child->parent == node && child->depth == node->depth + 1);
        ensure(child->birth > node->birth);
        ensure(!node->children_sorted || before == NULL || path_compare(znode_name(before), znode_name(child)) < 0);
        before = child;
        count++;
    }
    ensure(count == node->child_count);
    ensure(count > 0 || node->children_sorted);
}

static void add_znode(const struct znode *node, struct sums *sums)
{
    int64_t owner = node->stat.ephemeral_owner;
    ensure(owner_is_session(owner) ? node->owner != NULL && node->owner->id == owner : node->owner == NULL);
    ensure(node->crc == txn_digest_znode(znode_path(node), node->content_crc, &node->stat));
    sums->znodes++;
    sums->octets += bytes_size(znode_path(node)) + bytes_size(node->data);
    sums->ephemerals += owner_is_session(owner);
    sums->swept += owner != 0 && !owner_is_session(owner);
    sums->quotas += quota_is_limits(znode_path(node));
    sums->digest += node->digest;
    sums->txn_digest += node->crc;
}

static void check_znodes(const struct tree *tree)
{
    struct sums sums = {0};
    const struct znode *node;
    for (node = tree->root; node != NULL; node = znode_next(node, NULL)) {
        check_children(node);
        add_znode(node, &sums);
    }
    TAILQ_FOREACH(node, &tree->containers, owned)
    {
        sums.swept--;
    }
    ensure(sums.swept == 0);
    ensure(sums.znodes == tree->node_count && sums.znodes == HASH_COUNT(tree->nodes) + 1);
    ensure(sums.octets == tree->data_size);
    ensure(sums.ephemerals == tree->ephemeral_count);
    ensure(sums.quotas == tree->quota_count);
    ensure(sums.digest == tree->digest && sums.txn_digest == tree->txn_digest);
}

/* A znode that the last transaction deleted still has its list. */
static void check_acls(const struct tree *tree)
{
    uint64_t uses = tree->open_acl->uses;
    for (const struct shared_acl *acl = tree->acls; acl != NULL; acl = acl->hh.next) {
        ensure(acl->uses > 0 && acl->id != SNAPSHOT_ACL_OPEN);
        uses += acl->uses;
    }
    const struct znode *grave;
    TAILQ_FOREACH(grave, &tree->graves, sibling)
    {
        uses--;
    }
    ensure(uses == tree->node_count);
    ensure(HASH_CNT(hh, tree->acls) == HASH_CNT(hh_id, tree->acls_by_id));
}

/* Returns their number. */
static uint64_t check_ephemerals(const struct session *session)
{
    const struct znode *node, *before = NULL;
    uint64_t count = 0;
    TAILQ_FOREACH(node, &session->ephemerals, owned)
    {
        ensure(node->owner == session);
        ensure(before == NULL || before->stat.czxid < node->stat.czxid ||
               (before->stat.czxid == node->stat.czxid && path_compare(znode_path(before), znode_path(node)) < 0));
        before = node;
        count++;
    }
    ensure(session->is_open || count > 0);
    return count;
}

static void check_sessions(const struct tree *tree)
{
    uint64_t open = 0, ephemerals = 0;
    for (const struct session *session = tree->sessions; session != NULL; session = session->hh.next) {
        const struct session *next = session->hh.next;
        ensure(!tree->sessions_sorted || next == NULL || session->id < next->id);
        open += session->is_open;
        ephemerals += check_ephemerals(session);
    }
    ensure(open == tree->session_count && ephemerals == tree->ephemeral_count);
}

/* Only the last transaction may hold much room. */
static void check_room(const struct tree *tree)
{
    ensure(tree->change_count <= tree->change_capacity && tree->result_count <= tree->result_capacity);
    ensure(tree->change_capacity <= TREE_KEPT_RESULTS || tree->change_count > TREE_KEPT_RESULTS);
    ensure(tree->result_capacity <= TREE_KEPT_RESULTS || tree->result_count > TREE_KEPT_RESULTS);
}

void tree_check(const struct tree *tree)
{
    check_znodes(tree);
    check_acls(tree);
    check_sessions(tree);
    check_room(tree);
}
