#include "checker/subjects/fences.h"

#include "sim/base/text/order.h"
#include "sim/record/queries.h"

struct fence {
    int64_t newest;
    GHashTable *sharers; /* nodes whose latest hold is not exclusive; their tokens come in any order */
};

static void fence_free(void *self)
{
    struct fence *fence = self;
    g_hash_table_destroy(fence->sharers);
    g_free(fence);
}

GHashTable *fences_new(void)
{
    return g_hash_table_new_full(NULL, NULL, NULL, fence_free);
}

int64_t fences_follow(GHashTable *fences, const struct observation_row *said)
{
    if (said->type != OBSERVE_ACQUIRED && said->type != OBSERVE_ACCESSED) {
        return 0;
    }
    void *group = GINT_TO_POINTER((int)said->any_hold.group), *node = GINT_TO_POINTER(said->node);
    struct fence *fence = g_hash_table_lookup(fences, group);
    if (fence == NULL) {
        fence = g_new(struct fence, 1);
        *fence = (struct fence){.sharers = g_hash_table_new(NULL, NULL)};
        g_hash_table_insert(fences, group, fence);
    }
    if (said->type == OBSERVE_ACQUIRED && said->acquired.limit == 1) {
        g_hash_table_remove(fence->sharers, node);
    } else if (said->type == OBSERVE_ACQUIRED) {
        g_hash_table_add(fence->sharers, node);
    } else if (said->accessed.token != 0 && !g_hash_table_contains(fence->sharers, node)) {
        fence->newest = MAX(fence->newest, said->accessed.token);
        return fence->newest;
    }
    return 0;
}

GArray *fences_tokens(const struct record *record)
{
    GArray *tokens = g_array_new(FALSE, FALSE, sizeof(int64_t));
    EACH_OBSERVATION (said, record, KINDS(OBSERVE_ACQUIRED, OBSERVE_LEADING), ANY_NODE, ANY_TIME) {
        g_array_append_vals(tokens, &said->any_hold.token, said->any_hold.token != 0);
    }
    g_array_sort(tokens, order_int64);
    return tokens;
}

guint fences_token_number(GArray *tokens, int64_t token)
{
    guint index;
    return g_array_binary_search(tokens, &token, order_int64, &index) ? index + 1 : 0;
}
