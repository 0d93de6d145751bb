#include "checker/spec/spec_quota.h"

#include <string.h>

#include "protocol/inventory.h"
#include "protocol/wire/jute.h"

#define ABOVE "/zookeeper/quota"
#define LIMITS "/zookeeper_limits"
#define STATISTICS "/zookeeper_stats"
#define NO_LIMIT (-1)

struct state {
    zxid_t since;
    int64_t znodes, octets;         /* what the subtree holds */
    int64_t znodes_max, octets_max; /* hard limits, or NO_LIMIT */
    bool has_limits, has_statistics;
    bool is_strange;  /* nobody knows what servers make of the limits */
    bool is_doubtful; /* servers may have counted something else */
};

struct quota {
    path_id top;        /* of the subtree */
    path_id statistics; /* PATH_NONE: never heard of */
    GArray *states;     /* struct state, by zxid; never empty */
};

struct spec_quotas {
    struct spec *spec;
    GHashTable *by_top;  /* path_id -> struct quota */
    GStringChunk *texts; /* of statistics */
};

/* ---- life ---- */

static void free_quota(void *value)
{
    struct quota *quota = value;
    g_array_free(quota->states, TRUE);
    g_free(quota);
}

struct spec_quotas *spec_quotas_new(struct spec *spec)
{
    struct spec_quotas *quotas = g_new0(struct spec_quotas, 1);
    quotas->spec = spec;
    quotas->by_top = g_hash_table_new_full(NULL, NULL, NULL, free_quota);
    quotas->texts = g_string_chunk_new(1024);
    return quotas;
}

void spec_quotas_free(struct spec_quotas *quotas)
{
    g_hash_table_destroy(quotas->by_top);
    g_string_chunk_free(quotas->texts);
    g_free(quotas);
}

void spec_quotas_reset(struct spec_quotas *quotas)
{
    g_hash_table_remove_all(quotas->by_top);
}

/* ---- one quota ---- */

static struct quota *quota_at(const struct spec_quotas *quotas, path_id top)
{
    return g_hash_table_lookup(quotas->by_top, GINT_TO_POINTER(top));
}

static struct state *last_state(const struct quota *quota)
{
    return &g_array_index(quota->states, struct state, quota->states->len - 1);
}

/* After that transaction; NULL: nobody had heard of the quota. */
static const struct state *state_after(const struct quota *quota, zxid_t zxid)
{
    guint low = 0, high = quota->states->len;
    while (low < high) {
        guint middle = low + (high - low) / 2;
        if (g_array_index(quota->states, struct state, middle).since <= zxid) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low == 0 ? NULL : &g_array_index(quota->states, struct state, low - 1);
}

/* The state that this transaction changes: of a multi, one for all parts. */
static struct state *begin_state(const struct quota *quota, zxid_t zxid)
{
    if (last_state(quota)->since != zxid) {
        struct state next = *last_state(quota);
        next.since = zxid;
        g_array_append_val(quota->states, next);
    }
    return last_state(quota);
}

static void show(const struct spec_quotas *quotas, const struct quota *quota)
{
    const struct state *state = last_state(quota);
    if (state->has_statistics) {
        char text[64];
        int length = g_snprintf(text, sizeof text, "count=%" G_GINT64_FORMAT ",bytes=%" G_GINT64_FORMAT, state->znodes,
                                state->octets);
        const char *kept = g_string_chunk_insert_const(quotas->texts, text);
        spec_show_statistics(quotas->spec, quota->statistics, (struct bytes){(const uint8_t *)kept, length},
                             state->is_doubtful);
    }
}

/* ---- its znodes ---- */

static bool begins_with(struct bytes text, const char *prefix)
{
    return bytes_size(text) >= strlen(prefix) && memcmp(text.data, prefix, strlen(prefix)) == 0;
}

static bool ends_with(struct bytes text, const char *suffix)
{
    size_t length = strlen(suffix);
    return bytes_size(text) >= length && memcmp(text.data + text.length - length, suffix, length) == 0;
}

static bool is_below_or_at(struct bytes path, struct bytes top)
{
    return path.length >= top.length && memcmp(path.data, top.data, bytes_size(top)) == 0 &&
           (path.length == top.length || path.data[top.length] == '/');
}

/* The subtree whose limits or statistics a znode holds, PATH_NONE if it does not. */
static path_id top_of(const struct spec_quotas *quotas, struct bytes path, const char *name)
{
    int32_t above = (int32_t)strlen(ABOVE), end = path.length - (int32_t)strlen(name);
    if (end <= above || !begins_with(path, ABOVE "/") || !ends_with(path, name)) {
        return PATH_NONE;
    }
    return spec_intern(quotas->spec, (struct bytes){path.data + above, end - above});
}

/* "count=1,bytes=2=;countHardLimit=3;byteHardLimit=4", in any order; false: a server would not understand it. */
static bool read_limits(struct bytes text, struct state *state)
{
    char *copy = bytes_is_null(text) ? g_strdup("") : g_strndup((const char *)text.data, bytes_size(text));
    bool is_clear = strlen(copy) == bytes_size(text);
    char **pairs = g_strsplit_set(copy, ",;", -1);
    state->znodes_max = state->octets_max = NO_LIMIT;
    for (char **pair = pairs; *pair != NULL; pair++) {
        char **sides = g_strsplit(*pair, "=", -1);
        gint64 number = NO_LIMIT;
        bool is_pair = sides[0] != NULL && sides[1] != NULL;
        is_clear &= is_pair && (sides[1][0] == '\0' ||
                                g_ascii_string_to_signed(sides[1], 10, INT64_MIN, INT64_MAX, &number, NULL));
        if (is_pair && strcmp(sides[0], "countHardLimit") == 0) {
            state->znodes_max = number;
        } else if (is_pair && strcmp(sides[0], "byteHardLimit") == 0) {
            state->octets_max = number;
        }
        g_strfreev(sides);
    }
    g_strfreev(pairs);
    g_free(copy);
    return is_clear;
}

static void count_all(const struct spec_quotas *quotas, path_id top, struct state *state)
{
    struct bytes above = spec_path(quotas->spec, top);
    for (path_id i = 0; i < spec_path_count(quotas->spec); i++) {
        const struct spec_node *node = spec_node(quotas->spec, i);
        if (node != NULL && is_below_or_at(spec_path(quotas->spec, i), above)) {
            state->znodes++;
            state->octets += (int64_t)bytes_size(node->data);
        }
    }
}

static struct quota *find_or_add(const struct spec_quotas *quotas, path_id top, zxid_t zxid)
{
    struct quota *quota = quota_at(quotas, top);
    if (quota == NULL) {
        quota = g_new0(struct quota, 1);
        quota->top = top;
        quota->statistics = PATH_NONE;
        quota->states = g_array_new(FALSE, FALSE, sizeof(struct state));
        struct state state = {.since = zxid, .znodes_max = NO_LIMIT, .octets_max = NO_LIMIT};
        count_all(quotas, top, &state);
        g_array_append_val(quota->states, state);
        g_hash_table_insert(quotas->by_top, GINT_TO_POINTER(top), quota);
    }
    return quota;
}

/* ---- what happens ---- */

static int64_t octets_of(const struct spec_node *node)
{
    return node == NULL || !node->exists ? 0 : (int64_t)bytes_size(node->data);
}

/* Servers count a change for the deepest quota with limits above it; from then on all others there are wrong. */
static void count(const struct spec_quotas *quotas, zxid_t zxid, path_id path, int64_t znodes, int64_t octets)
{
    bool is_counted = false;
    for (path_id top = path; top != PATH_NONE && top != PATH_ROOT; top = spec_parent(quotas->spec, top)) {
        const struct quota *quota = quota_at(quotas, top);
        if (quota == NULL) {
            continue;
        }
        struct state *state = begin_state(quota, zxid);
        state->znodes += znodes;
        state->octets += octets;
        state->is_doubtful |= zxid != 0 && (is_counted || !state->has_limits);
        is_counted |= state->has_limits;
        show(quotas, quota);
    }
}

static void follow_limits(const struct spec_quotas *quotas, zxid_t zxid, path_id top, const struct spec_node *now)
{
    struct state *state = begin_state(find_or_add(quotas, top, zxid), zxid);
    state->has_limits = now != NULL;
    state->is_strange = now != NULL && !read_limits(now->data, state);
}

static void follow_statistics(const struct spec_quotas *quotas, zxid_t zxid, path_id path, path_id top,
                              const struct spec_node *before)
{
    struct quota *quota = find_or_add(quotas, top, zxid);
    struct state *state = begin_state(quota, zxid);
    quota->statistics = path;
    state->has_statistics = spec_node(quotas->spec, path) != NULL;
    bool is_written = state->has_statistics && before->exists;
    bool is_own = is_below_or_at(spec_path(quotas->spec, top), bytes_of("/zookeeper"));
    state->is_doubtful = is_written || is_own;
    show(quotas, quota);
}

static bool has_limits_inside(const struct spec_quotas *quotas, const struct quota *outer)
{
    GHashTableIter iter;
    gpointer value;
    g_hash_table_iter_init(&iter, quotas->by_top);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        const struct quota *inner = value;
        if (inner != outer && last_state(inner)->has_limits &&
            is_below_or_at(spec_path(quotas->spec, inner->top), spec_path(quotas->spec, outer->top))) {
            return true;
        }
    }
    return false;
}

/* Servers count anew when they start, if there are limits, and go on with their logs from there. */
static void doubt_inherited(const struct spec_quotas *quotas)
{
    GHashTableIter iter;
    gpointer value;
    g_hash_table_iter_init(&iter, quotas->by_top);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        const struct quota *quota = value;
        last_state(quota)->is_doubtful = !last_state(quota)->has_limits || has_limits_inside(quotas, quota);
        show(quotas, quota);
    }
}

void spec_quotas_follow(struct spec_quotas *quotas, zxid_t zxid, path_id path, const struct spec_node *before)
{
    const struct spec_node *now = spec_node(quotas->spec, path);
    if (g_hash_table_size(quotas->by_top) > 0) {
        count(quotas, zxid, path, (now != NULL) - before->exists, octets_of(now) - octets_of(before));
    }
    struct bytes text = spec_path(quotas->spec, path);
    path_id limited = top_of(quotas, text, LIMITS), counted = top_of(quotas, text, STATISTICS);
    if (limited != PATH_NONE) {
        follow_limits(quotas, zxid, limited, spec_node(quotas->spec, path));
    } else if (counted != PATH_NONE) {
        follow_statistics(quotas, zxid, path, counted, before);
    }
    if (zxid == 0 && (limited != PATH_NONE || counted != PATH_NONE)) {
        doubt_inherited(quotas);
    }
}

void spec_quotas_undo(struct spec_quotas *quotas, zxid_t zxid)
{
    GHashTableIter iter;
    gpointer value;
    g_hash_table_iter_init(&iter, quotas->by_top);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        const struct quota *quota = value;
        if (last_state(quota)->since != zxid) {
            continue;
        }
        g_array_set_size(quota->states, quota->states->len - 1);
        if (quota->states->len == 0) {
            g_hash_table_iter_remove(&iter);
        } else {
            show(quotas, quota);
        }
    }
}

bool spec_quotas_sum(const struct spec_quotas *quotas, uint64_t *sum)
{
    GHashTableIter iter;
    gpointer value;
    bool is_known = true;
    *sum = 0;
    g_hash_table_iter_init(&iter, quotas->by_top);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        const struct quota *quota = value;
        if (last_state(quota)->has_statistics) {
            const struct spec_node *node = spec_node(quotas->spec, quota->statistics);
            *sum += held_statistics_digest(spec_path(quotas->spec, quota->statistics), node->data);
            is_known &= !last_state(quota)->is_doubtful;
        }
    }
    return is_known;
}

/* ---- is there room? ---- */

static enum spec_room room_after(const struct spec_quotas *quotas, path_id path, zxid_t zxid, int64_t octets,
                                 int64_t znodes)
{
    for (path_id top = path; top != PATH_NONE && top != PATH_ROOT; top = spec_parent(quotas->spec, top)) {
        const struct quota *quota = quota_at(quotas, top);
        const struct state *state = quota == NULL ? NULL : state_after(quota, zxid);
        if (state == NULL || !state->has_limits) {
            continue;
        }
        if (!state->has_statistics) {
            return ROOM_ENOUGH;
        }
        if (state->is_doubtful || state->is_strange) {
            return ROOM_UNCLEAR;
        }
        bool too_many = znodes != 0 && state->znodes_max > NO_LIMIT && state->znodes + znodes > state->znodes_max;
        bool too_large = octets != 0 && state->octets_max > NO_LIMIT && state->octets + octets > state->octets_max;
        return too_many || too_large ? ROOM_NONE : ROOM_ENOUGH;
    }
    return ROOM_ENOUGH;
}

enum spec_room spec_quotas_room(const struct spec_quotas *quotas, path_id path, zxid_t since, zxid_t until,
                                int64_t octets, int64_t znodes)
{
    if (g_hash_table_size(quotas->by_top) == 0) {
        return ROOM_ENOUGH;
    }
    enum spec_room room = room_after(quotas, path, since, octets, znodes);
    for (path_id top = path; top != PATH_NONE && top != PATH_ROOT; top = spec_parent(quotas->spec, top)) {
        const struct quota *quota = quota_at(quotas, top);
        for (guint i = quota == NULL ? 0 : quota->states->len; i > 0; i--) {
            zxid_t zxid = g_array_index(quota->states, struct state, i - 1).since;
            if (zxid <= since || room == ROOM_UNCLEAR) {
                break;
            }
            if (zxid < until && room_after(quotas, path, zxid, octets, znodes) != room) {
                room = ROOM_UNCLEAR;
            }
        }
    }
    return room;
}
