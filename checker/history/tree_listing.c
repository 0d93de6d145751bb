#include "checker/history/tree_listing.h"

#include <inttypes.h>
#include <string.h>

#include "protocol/tree/path.h"
#include "protocol/tree/quota.h"
#include "protocol/tree/tree.h"
#include "protocol/wire/op.h"
#include "sim/record/acl_text.h"
#include "sim/record/remark.h"

enum field {
    FIELD_VERSION,
    FIELD_CVERSION,
    FIELD_AVERSION,
    FIELD_CHILDREN,
    FIELD_CZXID, /* from here to the owner in hex */
    FIELD_MZXID,
    FIELD_PZXID,
    FIELD_OWNER,
    FIELD_CTIME, /* from here on unknown to the specification */
    FIELD_MTIME,
    FIELD_TIMEOUT,
    FIELD_COUNT,
};

static const char *const field_names[FIELD_COUNT] = {"version", "cversion", "aversion", "numChildren",
                                                     "czxid",   "mzxid",    "pzxid",    "ephemeralOwner",
                                                     "ctime",   "mtime",    "timeout"};

struct entry {
    char *name; /* a path, or "session 0x...", which sorts after all paths */
    GBytes *data, *acl;
    bool has_null_data;
    int64_t fields[FIELD_COUNT];
};

struct tree_listing {
    GArray *entries; /* ascending */
};

/* ---- making one ---- */

static void clear_entry(void *data)
{
    struct entry *entry = data;
    g_free(entry->name);
    g_bytes_unref(entry->data);
    g_bytes_unref(entry->acl);
}

static struct tree_listing *listing_new(void)
{
    struct tree_listing *listing = g_new(struct tree_listing, 1);
    listing->entries = g_array_new(FALSE, FALSE, sizeof(struct entry));
    g_array_set_clear_func(listing->entries, clear_entry);
    return listing;
}

static void add(struct tree_listing *listing, struct entry entry, struct bytes data, struct bytes acl)
{
    entry.data = g_bytes_new(data.data, bytes_size(data));
    entry.acl = g_bytes_new(acl.data, bytes_size(acl));
    entry.has_null_data = bytes_is_null(data);
    g_array_append_val(listing->entries, entry);
}

static void add_znode(struct tree_listing *listing, struct bytes path, struct bytes data, struct bytes acl,
                      const struct zk_stat *stat)
{
    struct entry entry = {.name = g_strndup((const char *)path.data, bytes_size(path)),
                          .fields = {stat->version, stat->cversion, stat->aversion, stat->num_children, stat->czxid,
                                     stat->mzxid, stat->pzxid, stat->ephemeral_owner, stat->ctime_ms, stat->mtime_ms}};
    add(listing, entry, data, acl);
}

static void add_session(struct tree_listing *listing, int64_t id, int32_t timeout_ms)
{
    struct entry entry = {.name = g_strdup_printf("session 0x%" PRIx64, (uint64_t)id),
                          .fields = {[FIELD_TIMEOUT] = timeout_ms}};
    add(listing, entry, bytes_null(), bytes_null());
}

static gint compare_entries(gconstpointer a, gconstpointer b)
{
    return strcmp(((const struct entry *)a)->name, ((const struct entry *)b)->name);
}

struct tree_listing *tree_listing_of_server(struct tree *tree)
{
    struct tree_listing *listing = listing_new();
    for (const struct znode *znode = tree->root; znode != NULL; znode = znode_next(znode, tree->root)) {
        struct zk_stat stat;
        znode_stat(znode, &stat);
        add_znode(listing, znode_path(znode), znode->data, znode->acl->acl.encoded, &stat);
    }
    /* tree_first_session() would sort them, and so change the server. */
    for (const struct session *session = tree->sessions; session != NULL; session = session->hh.next) {
        if (session->is_open) {
            add_session(listing, session->id, session->timeout_ms);
        }
    }
    g_array_sort(listing->entries, compare_entries);
    return listing;
}

struct tree_listing *tree_listing_of_history(const struct history *history)
{
    struct tree_listing *listing = listing_new();
    const struct spec *spec = history->spec;
    for (path_id id = 0; id < spec_path_count(spec); id++) {
        const struct spec_node *node = spec_path(spec, id).length == 0 ? NULL : spec_node(spec, id);
        if (node != NULL) {
            struct stat_row row;
            spec_stat(node, &row);
            struct zk_stat stat = {.czxid = row.czxid,
                                   .mzxid = row.mzxid,
                                   .pzxid = row.pzxid,
                                   .version = row.version,
                                   .cversion = row.cversion,
                                   .aversion = row.aversion,
                                   .num_children = row.num_children,
                                   .ephemeral_owner = row.ephemeral_owner};
            add_znode(listing, spec_path(spec, id), node->data, bytes_null(), &stat);
        }
    }
    GHashTable *listed = g_hash_table_new(g_int64_hash, g_int64_equal);
    for (guint i = 0; i < history->changes->len; i++) {
        struct change *change = &g_array_index(history->changes, struct change, i);
        if (change->type == OP_CREATE_SESSION && spec_session_opened(spec, change->session) &&
            spec_session_closed(spec, change->session) == 0 && g_hash_table_add(listed, &change->session)) {
            add_session(listing, change->session, 0);
        }
    }
    g_hash_table_destroy(listed);
    g_array_sort(listing->entries, compare_entries);
    return listing;
}

void tree_listing_free(struct tree_listing *listing)
{
    if (listing != NULL) {
        g_array_free(listing->entries, TRUE);
        g_free(listing);
    }
}

/* ---- comparing two ---- */

static struct bytes octets_of(GBytes *bytes)
{
    return (struct bytes){g_bytes_get_data(bytes, NULL), (int32_t)g_bytes_get_size(bytes)};
}

static bool is_in_scope(const struct entry *entry, enum listing_scope scope)
{
    struct bytes name = bytes_of(entry->name);
    switch (scope) {
    case LISTING_ALL:
        return true;
    case LISTING_ZNODES:
        return entry->name[0] == '/' && inventory_counts(name);
    case LISTING_SESSIONS:
        return entry->name[0] != '/';
    case LISTING_QUOTAS:
        return entry->name[0] == '/' && quota_is_stats(name);
    }
    return false;
}

/* Entries are compared in their numbers (enum field) and in these aspects. */
enum aspect {
    ASPECT_DATA = FIELD_COUNT,
    ASPECT_ACL,
    ASPECT_NONE,
};

static int first_aspect(const struct entry *a, const struct entry *b, enum listing_scope scope)
{
    bool is_whole = scope == LISTING_ALL;
    /* Each server counts its statistics, and stamps its configuration, by itself (protocol/tree/tree.h). */
    bool has_own_data = is_whole && a->name[0] == '/' && quota_is_stats(bytes_of(a->name));
    bool has_own_time = strcmp(a->name, PATH_CONFIG) == 0;
    if (!has_own_data && (!g_bytes_equal(a->data, b->data) || (is_whole && a->has_null_data != b->has_null_data))) {
        return ASPECT_DATA;
    }
    if (is_whole && !g_bytes_equal(a->acl, b->acl)) {
        return ASPECT_ACL;
    }
    for (int field = 0; scope != LISTING_QUOTAS && field < (is_whole ? FIELD_COUNT : FIELD_CTIME); field++) {
        if (a->fields[field] != b->fields[field] && !(field == FIELD_MTIME && has_own_time)) {
            return field;
        }
    }
    return ASPECT_NONE;
}

static void add_value(GString *text, const struct entry *entry, const struct entry *other, int aspect)
{
    if (aspect == ASPECT_DATA && entry->has_null_data) {
        g_string_append(text, "null");
    } else if (aspect == ASPECT_DATA) {
        remark_quote(text, octets_of(entry->data), octets_of(other->data));
    } else if (aspect == ASPECT_ACL) {
        GString *acl = acl_text((struct acl_list){octets_of(entry->acl)});
        remark_quote(text, acl == NULL ? bytes_null() : bytes_of(acl->str), bytes_null());
        if (acl != NULL) {
            g_string_free(acl, TRUE);
        }
    } else if (aspect >= FIELD_CZXID && aspect <= FIELD_OWNER) {
        g_string_append_printf(text, "0x%" PRIx64, (uint64_t)entry->fields[aspect]);
    } else {
        g_string_append_printf(text, "%" PRId64, entry->fields[aspect]);
    }
}

static void add_name(GString *text, const struct entry *entry)
{
    if (entry->name[0] == '/') {
        g_string_append(text, "znode ");
        remark_quote(text, bytes_of(entry->name), bytes_null());
    } else {
        g_string_append(text, entry->name);
    }
}

/* One of the entries may be NULL. */
static char *describe(const struct entry *a, const struct entry *b, const char *const where[2], int aspect)
{
    GString *text = g_string_new(NULL);
    const struct entry *either = a != NULL ? a : b;
    ensure(either != NULL);
    add_name(text, either);
    if (a == NULL || b == NULL) {
        g_string_append_printf(text, " exists %s, but not %s", where[a == NULL], where[a != NULL]);
        return g_string_free(text, FALSE);
    }
    g_string_append_printf(text, " has %s ",
                           aspect == ASPECT_DATA  ? "data"
                           : aspect == ASPECT_ACL ? "ACL"
                                                  : field_names[aspect]);
    add_value(text, a, b, aspect);
    g_string_append_printf(text, " %s, but ", where[0]);
    add_value(text, b, a, aspect);
    g_string_append_printf(text, " %s", where[1]);
    return g_string_free(text, FALSE);
}

static const struct entry *entry_at(const struct tree_listing *listing, guint index)
{
    return index < listing->entries->len ? &g_array_index(listing->entries, struct entry, index) : NULL;
}

char *tree_listing_difference(const struct tree_listing *const listings[2], const char *const where[2],
                              enum listing_scope scope)
{
    char *first = NULL;
    guint count = 0;
    for (guint i = 0, k = 0; i < listings[0]->entries->len || k < listings[1]->entries->len;) {
        const struct entry *a = entry_at(listings[0], i), *b = entry_at(listings[1], k);
        int order = a == NULL ? 1 : b == NULL ? -1 : compare_entries(a, b);
        const struct entry *lower = order <= 0 ? a : b;
        i += order <= 0;
        k += order >= 0;
        if (lower == NULL || !is_in_scope(lower, scope)) {
            continue;
        }
        int aspect = order == 0 && a != NULL && b != NULL ? first_aspect(a, b, scope) : ASPECT_DATA;
        if (aspect != ASPECT_NONE && count++ == 0) {
            first = describe(order <= 0 ? a : NULL, order >= 0 ? b : NULL, where, aspect);
        }
    }
    if (count <= 1) {
        return first;
    }
    char *text = g_strdup_printf("%s (the first of %u that differ)", first, count);
    g_free(first);
    return text;
}

void finding_trees(struct finding *finding, const struct observation_row *row)
{
    guint index = (guint)(row - &g_array_index(finding->record->observations, struct observation_row, 0));
    GString *difference = remark_find(finding->record, index, REMARK_SEEN);
    finding_seen(finding, "%s",
                 difference != NULL
                     ? finding_take(finding, difference)
                     : "their digests differ; 'zksim run' and 'zksim replay' also find the first znode that does");
}
