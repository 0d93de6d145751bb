#include "sim/record/added_requests.h"

#include <string.h>

#include "protocol/wire/op.h"
#include "sim/record/queries.h"
#include "sim/record/statements.h"

#define NO_ARROW (-1)

void added_request_note(struct record *record, uint32_t client, int64_t now_ns)
{
    const struct observation note = {OBSERVE_ANSWER_EXPECTED, .value = {NO_ARROW, record->operations->len + 1}};
    record_observe(record, client, now_ns, &note);
}

bool *added_requests(const struct record *record)
{
    bool *added = NULL;
    int64_t count = record->operations->len;
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_ANSWER_EXPECTED), ANY_NODE, ANY_TIME) {
        int64_t id = row->answer_expected.operation;
        if (row->answer_expected.arrow != NO_ARROW || id < 1 || id > count) {
            continue;
        }
        added = added != NULL ? added : g_new0(bool, (gsize)count);
        added[id - 1] = true;
        for (int64_t part = id; part < count && record_operation_at(record, part)->parent == id; part++) {
            added[part] = true;
        }
    }
    return added;
}

char *added_top_of(const char *path)
{
    size_t slashes = strspn(path, "/");
    return g_strndup(path, slashes + strcspn(path + slashes, "/"));
}

static char *top_of(const struct record *record, const struct operation_row *row)
{
    g_autofree char *path = record_copy(record, row->path);
    return added_top_of(path);
}

GHashTable *added_writes_among_recipes(const struct record *record, bool *is_disturbed)
{
    GHashTable *shared = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autofree bool *added = added_requests(record);
    if (added == NULL) {
        return shared;
    }
    g_autofree bool *has_recipe = g_new0(bool, record->nodes->len);
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_RECIPE), ANY_NODE, ANY_TIME) {
        if (row->node >= 0) {
            has_recipe[row->node] = true;
        }
    }
    g_autoptr(GHashTable) written = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = record_operation_at(record, i);
        if (added[i] && opcode_is_update(row->opcode) && row->path.length > 0 && row->outcome != OUTCOME_FAILED) {
            g_hash_table_add(written, top_of(record, row));
        }
    }
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = record_operation_at(record, i);
        g_autofree char *top = top_of(record, row);
        if (!added[i] && has_recipe[row->client] && g_hash_table_contains(written, top)) {
            g_hash_table_add(shared, g_steal_pointer(&top));
            if (is_disturbed != NULL) {
                is_disturbed[row->client] = true;
            }
        }
    }
    return shared;
}

/* The run then has no quiet phase, and a warning about the line that asked for one. */
bool added_fault_is_late(const struct record *record)
{
    struct scenario_line quiet = {0};
    statements_next(record_statements(record), STATEMENT_QUIET, &quiet);
    bool is_left_out = false;
    for (guint i = 0; quiet.number != 0 && i < record->warnings->len; i++) {
        is_left_out |= record_warning_at(record, i)->line == quiet.number;
    }
    return is_left_out && record_has_statement(record, STATEMENT_THEN) && record->run.quiet_from_ns == RECORD_NEVER;
}
