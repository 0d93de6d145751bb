#include "sim/live/tap/live_heirs.h"

#include <string.h>

#include "protocol/node.h"
#include "protocol/wire/op.h"

#define NOBODY (-1)

/* By node. */
struct owner {
    int32_t heir_of; /* or NOBODY */
    bool has_owned;  /* an ephemeral */
    bool is_warned_of;
    uint64_t over;    /* seq; UINT64_MAX while its session lives */
    int32_t taken_by; /* who created an ephemeral again that had been this one's; or NOBODY */
    uint64_t taken;   /* seq */
    const char *path; /* of that */
};

struct search {
    struct record *record;
    struct owner *owners;
    GHashTable *ephemerals; /* path -> client + 1 that created it last */
    GHashTable *writes;     /* "client path" of what owners wrote */
};

static const struct session_row *session_at(const struct record *record, guint index)
{
    return &g_array_index(record->sessions, struct session_row, index);
}

/* "127.0.0.1" of "client-1 (127.0.0.1:50248)"; "" for simulated clients. */
static char *host_of(const struct record *record, int32_t client)
{
    char *name = record_copy(record, g_array_index(record->nodes, struct node_row, client).name);
    const char *begin = strchr(name, '('), *end = strrchr(name, ':');
    char *host = begin == NULL || end == NULL ? g_strdup("") : g_strndup(begin + 1, (gsize)(end - begin - 1));
    g_free(name);
    return host;
}

/* "ann" of "ann (127.0.0.1:50248)"; "" if nobody named it. */
static char *given_name_of(const struct record *record, int32_t client)
{
    char *name = record_copy(record, g_array_index(record->nodes, struct node_row, client).name);
    const char *end = strchr(name, ' ');
    char *given =
        end == NULL || g_str_has_prefix(name, "client-") ? g_strdup("") : g_strndup(name, (gsize)(end - name));
    g_free(name);
    return given;
}

/* The client of that program that lost its session last; NOBODY. */
static int32_t take_predecessor(GHashTable *waiting, const char *program)
{
    int32_t client = *program == '\0' ? NOBODY : GPOINTER_TO_INT(g_hash_table_lookup(waiting, program)) - 1;
    g_hash_table_remove(waiting, program);
    return client;
}

static int32_t find_predecessor(const struct record *record, GHashTable *waiting, int32_t client)
{
    char *name = given_name_of(record, client), *host = host_of(record, client);
    int32_t found = take_predecessor(waiting, *name == '\0' ? host : name);
    g_free(name);
    g_free(host);
    return found;
}

static void find_heirs(const struct search *search)
{
    const struct record *record = search->record;
    GHashTable *waiting =
        g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL); /* name or host -> client + 1 that lost it */
    bool *seen = g_new0(bool, record->nodes->len);
    for (guint i = 0; i < record->sessions->len; i++) {
        const struct session_row *row = session_at(record, i);
        struct owner *owner = &search->owners[row->client];
        if (row->state == SESSION_EXPIRED || row->state == SESSION_CLOSED) {
            owner->over = MIN(owner->over, row->seq);
        }
        if (row->state == SESSION_EXPIRED) {
            g_hash_table_replace(waiting, host_of(record, row->client), GINT_TO_POINTER(row->client + 1));
            g_hash_table_replace(waiting, given_name_of(record, row->client), GINT_TO_POINTER(row->client + 1));
        } else if (row->state == SESSION_CONNECTED && !seen[row->client]) {
            owner->heir_of = find_predecessor(record, waiting, row->client);
        }
        seen[row->client] = true;
    }
    g_free(seen);
    g_hash_table_unref(waiting);
}

static void create_ephemeral(const struct search *search, const struct operation_row *row, char *path)
{
    int32_t before = GPOINTER_TO_INT(g_hash_table_lookup(search->ephemerals, path)) - 1;
    if (before != NOBODY && before != row->client) {
        struct owner *loser = &search->owners[before];
        loser->taken_by = row->client;
        loser->taken = row->returned_seq;
        loser->path = path;
    }
    search->owners[row->client].has_owned = true;
    g_hash_table_insert(search->ephemerals, path, GINT_TO_POINTER(row->client + 1));
}

static void warn(const struct search *search, const struct operation_row *row, const char *path)
{
    struct owner *heir = &search->owners[row->client];
    const struct owner *old = &search->owners[heir->heir_of];
    char *names[3];
    const int32_t who[] = {heir->heir_of, row->client, old->taken_by};
    for (size_t i = 0; i < ARRAY_LENGTH(who); i++) {
        names[i] = record_copy(search->record, g_array_index(search->record->nodes, struct node_row, who[i]).name);
    }
    record_warn(search->record, WARNING_REPORT,
                "the session of %s expired; its program, now %s, still wrote %s at %.3f s as if it "
                "held %s, but that belonged to %s by then",
                names[0], names[1], path, (double)row->invoked_ns / 1e9, old->path, names[2]);
    heir->is_warned_of = true;
    for (size_t i = 0; i < ARRAY_LENGTH(names); i++) {
        g_free(names[i]);
    }
}

static void write_path(const struct search *search, const struct operation_row *row, const char *path)
{
    const struct owner *self = &search->owners[row->client];
    if (self->has_owned) {
        g_hash_table_add(search->writes, g_strdup_printf("%d %s", row->client, path));
    }
    if (self->heir_of == NOBODY || self->is_warned_of) {
        return;
    }
    const struct owner *old = &search->owners[self->heir_of];
    char *as_before = g_strdup_printf("%d %s", self->heir_of, path);
    if (old->taken_by != NOBODY && old->taken_by != row->client && old->taken < row->invoked_seq &&
        search->owners[old->taken_by].over > row->invoked_seq && g_hash_table_contains(search->writes, as_before)) {
        warn(search, row, path);
    }
    g_free(as_before);
}

void live_heirs_warn(struct record *record)
{
    struct search search = {
        .record = record,
        .owners = g_new(struct owner, record->nodes->len),
        .ephemerals = g_hash_table_new_full(g_str_hash, g_str_equal, NULL, NULL),
        .writes = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL),
    };
    GPtrArray *paths = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < record->nodes->len; i++) {
        search.owners[i] = (struct owner){.heir_of = NOBODY, .taken_by = NOBODY, .over = UINT64_MAX};
    }
    find_heirs(&search);
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        bool is_create = opcode_is_create(row->opcode);
        if (row->outcome != OUTCOME_OK || !(is_create || row->opcode == OP_SET_DATA || row->opcode == OP_DELETE)) {
            continue;
        }
        char *path = record_copy(record, row->path);
        if (is_create && row->flags == MODE_EPHEMERAL) {
            g_ptr_array_add(paths, path);
            create_ephemeral(&search, row, path);
        } else {
            write_path(&search, row, path);
            g_free(path);
        }
    }
    g_hash_table_unref(search.ephemerals);
    g_hash_table_unref(search.writes);
    g_ptr_array_free(paths, TRUE);
    g_free(search.owners);
}
