#include "checker/passes/applications/before.h"

#include <string.h>

#include "protocol/observation.h"
#include "protocol/wire/op.h"
#include "sim/record/record.h"

struct before {
    const struct history *history;
    GArray *roots;   /* struct bytes, by number of the application; null: nobody asked for anything */
    GPtrArray *rows; /* struct inherited_row below any of them */
};

static bool is_below(struct bytes root, struct bytes path)
{
    return root.data != NULL && path.length > root.length && path.data[root.length] == '/' &&
           memcmp(path.data, root.data, (size_t)root.length) == 0;
}

bool before_is_of(const struct before *before, int64_t group, const struct inherited_row *row)
{
    return before != NULL && group >= 0 && group < before->roots->len &&
           is_below(g_array_index(before->roots, struct bytes, group),
                    record_octets(before->history->record, row->path));
}

/* ---- where applications lie -------------------------------------------------------------------------------------------- */

static bool is_about_application(const struct observation_row *row)
{
    int type = (int)row->observation.type;
    return type >= OBSERVE_ACQUIRED && type <= OBSERVE_COUNTER_READ;
}

/* The application of each client, or NO_INDEX. */
static int32_t *find_groups(const struct record *record)
{
    int32_t *group_of = g_new(int32_t, record->nodes->len + 1);
    for (guint i = 0; i < record->nodes->len; i++) {
        group_of[i] = NO_INDEX;
    }
    for (guint i = 0; i < record->observations->len; i++) {
        const struct observation_row *row = &g_array_index(record->observations, struct observation_row, i);
        if (is_about_application(row)) {
            group_of[row->node] = (int32_t)row->any_recipe.group;
        }
    }
    return group_of;
}

/* Whole names only: "/a/bc" and "/a/bd" have "/a" in common. */
static struct bytes common_part(struct bytes a, struct bytes b)
{
    int32_t end = 0;
    for (int32_t i = 0; i <= a.length && i <= b.length; i++) {
        bool ends_a = i == a.length || a.data[i] == '/';
        bool ends_b = i == b.length || b.data[i] == '/';
        end = ends_a && ends_b ? i : end;
        if (i == a.length || i == b.length || a.data[i] != b.data[i]) {
            break;
        }
    }
    return (struct bytes){a.data, end};
}

static void add_path(struct before *before, int32_t group, struct bytes path)
{
    if ((guint)group >= before->roots->len) {
        g_array_set_size(before->roots, (guint)group + 1);
    }
    struct bytes *root = &g_array_index(before->roots, struct bytes, group);
    *root = root->data == NULL ? path : common_part(*root, path);
}

static void find_rows(struct before *before)
{
    const GArray *inherited = before->history->record->inherited;
    for (guint i = 0; i < inherited->len; i++) {
        struct inherited_row *row = &g_array_index(inherited, struct inherited_row, i);
        bool is_found = false;
        for (guint group = 0; !is_found && group < before->roots->len; group++) {
            is_found = before_is_of(before, group, row);
        }
        if (is_found) {
            g_ptr_array_add(before->rows, row);
        }
    }
}

struct before *before_new(const struct history *history)
{
    const struct record *record = history->record;
    if (record->inherited->len == 0) {
        return NULL;
    }
    struct before *before = g_new(struct before, 1);
    *before = (struct before){history, g_array_new(FALSE, TRUE, sizeof(struct bytes)), g_ptr_array_new()};
    int32_t *group_of = find_groups(record);
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = operation_at(history, i);
        if (group_of[row->client] >= 0 && row->path.length > 0) {
            add_path(before, group_of[row->client], record_octets(record, row->path));
        }
    }
    g_free(group_of);
    find_rows(before);
    return before;
}

void before_free(struct before *before)
{
    if (before != NULL) {
        g_ptr_array_free(before->rows, TRUE);
        g_array_free(before->roots, TRUE);
        g_free(before);
    }
}

/* ---- what lies there --------------------------------------------------------------------------------------------------- */

/* Whether the path ends in "/NAME" at `end`. */
static bool has_name(struct bytes path, int32_t end, const char *name)
{
    int32_t length = (int32_t)strlen(name);
    return end > length && path.data[end - length - 1] == '/' &&
           memcmp(path.data + end - length, name, (size_t)length) == 0;
}

static int32_t end_of_parent(struct bytes path)
{
    int32_t end = path.length;
    while (end > 0 && path.data[end - 1] != '/') {
        end--;
    }
    return end - 1;
}

const struct inherited_row *before_find(const struct before *before, int64_t group, const char *name)
{
    for (guint i = 0; before != NULL && i < before->rows->len; i++) {
        const struct inherited_row *row = before->rows->pdata[i];
        struct bytes path = record_octets(before->history->record, row->path);
        if (before_is_of(before, group, row) && has_name(path, path.length, name)) {
            return row;
        }
    }
    return NULL;
}

const struct inherited_row *before_find_holding(const struct before *before, int64_t group, const char *parent,
                                                int64_t number)
{
    for (guint i = 0; before != NULL && i < before->rows->len; i++) {
        const struct inherited_row *row = before->rows->pdata[i];
        struct bytes path = record_octets(before->history->record, row->path);
        if (before_is_of(before, group, row) && has_name(path, end_of_parent(path), parent) &&
            before_number(before->history, row) == number) {
            return row;
        }
    }
    return NULL;
}

int64_t before_number(const struct history *history, const struct inherited_row *row)
{
    struct bytes data = record_octets(history->record, row->data);
    int64_t number = 0;
    for (int32_t i = 0; i < data.length; i++) {
        if (!g_ascii_isdigit(data.data[i]) || i > 17) {
            return 0;
        }
        number = 10 * number + (data.data[i] - '0');
    }
    return number;
}

/* ---- sessions ---------------------------------------------------------------------------------------------------------- */

static GHashTable *sessions_from_before(const struct record *record)
{
    GHashTable *sessions = g_hash_table_new(g_int64_hash, g_int64_equal);
    for (guint i = 0; i < record->inherited->len; i++) {
        struct inherited_row *row = &g_array_index(record->inherited, struct inherited_row, i);
        if (spec_is_session(row->ephemeral_owner)) {
            g_hash_table_add(sessions, &row->ephemeral_owner);
        }
    }
    return sessions;
}

int64_t before_quiet_from(const struct history *history)
{
    const struct run_info *run = &history->record->run;
    int64_t from = run->quiet_from_ns;
    if (from == RECORD_NEVER || history->record->inherited->len == 0) {
        return from;
    }
    GHashTable *open = sessions_from_before(history->record);
    for (guint i = 0; i < history->changes->len; i++) {
        const struct change *change = change_at(history, i);
        if (change->type == OP_CLOSE_SESSION && change->observation != NO_INDEX &&
            g_hash_table_remove(open, &change->session)) {
            from = MAX(from, observation_at(history, change->observation)->time_ns);
        }
    }
    bool is_over = g_hash_table_size(open) == 0;
    g_hash_table_destroy(open);
    return is_over ? from : RECORD_NEVER;
}
