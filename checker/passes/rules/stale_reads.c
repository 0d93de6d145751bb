#include "checker/passes/rules/stale_reads.h"

#include <string.h>

#include "checker/history/explain.h"
#include "checker/passes/rules/expectations.h"
#include "protocol/wire/op.h"
#include "sim/base/text/order.h"
#include "sim/base/text/printable.h"
#include "sim/record/added_requests.h"
#include "sim/record/queries.h"
#include "sim/record/statements.h"

#define NOTES_MAX 5U

struct acknowledgement {
    int64_t seq; /* first, for order_int64() */
    const struct operation_row *write;
};

static GArray *list_acknowledgements(const struct record *record)
{
    GArray *all = g_array_new(FALSE, FALSE, sizeof(struct acknowledgement));
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = record_operation_at(record, i);
        bool changes = opcode_is_create(row->opcode) || row->opcode == OP_SET_DATA || row->opcode == OP_DELETE;
        const struct acknowledgement one = {(int64_t)row->returned_seq, row};
        g_array_append_vals(all, &one, changes && row->outcome == OUTCOME_OK);
    }
    g_array_sort(all, order_int64);
    return all;
}

char *stale_reads_key(int32_t opcode, const char *path)
{
    return g_strdup_printf("%d %s", opcode, path);
}

GStrv stale_reads_changed_by(int32_t opcode, const char *path)
{
    GPtrArray *keys = g_ptr_array_new();
    bool changes_existence = opcode_is_create(opcode) || opcode == OP_DELETE;
    if (changes_existence || opcode == OP_SET_DATA) {
        g_ptr_array_add(keys, stale_reads_key(OP_GET_DATA, path));
    }
    if (changes_existence) {
        g_autofree char *parent = g_path_get_dirname(path);
        g_ptr_array_add(keys, stale_reads_key(OP_EXISTS, path));
        g_ptr_array_add(keys, stale_reads_key(OP_GET_CHILDREN2, path));
        g_ptr_array_add(keys, stale_reads_key(OP_GET_CHILDREN2, parent));
    }
    g_ptr_array_add(keys, NULL);
    return (GStrv)g_ptr_array_free(keys, FALSE);
}

static void keep_newer(GHashTable *newest, char *key, struct acknowledgement *one)
{
    struct acknowledgement *known = g_hash_table_lookup(newest, key);
    g_hash_table_insert(newest, key, known != NULL && known->write->zxid > one->write->zxid ? known : one);
}

static char *written_path(const struct record *record, const struct operation_row *write)
{
    return record_copy(record, opcode_is_create(write->opcode) ? write->result_path : write->path);
}

/* `newest` has, for each kind of read and each path, the last write that changes its answer. */
static void learn(GHashTable *newest, const struct record *record, struct acknowledgement *one)
{
    g_autofree char *path = written_path(record, one->write);
    g_auto(GStrv) keys = stale_reads_changed_by(one->write->opcode, path);
    for (char **key = keys; *key != NULL; key++) {
        keep_newer(newest, g_strdup(*key), one);
    }
}

static GArray *find_stale(const struct record *record, guint *reads)
{
    GArray *stale = g_array_new(FALSE, FALSE, sizeof(struct stale_read));
    g_autofree bool *has_script = script_clients(record), *added = added_requests(record);
    if (added == NULL && memchr(has_script, 1, record->nodes->len) == NULL) {
        return stale;
    }
    g_autoptr(GArray) writes = list_acknowledgements(record);
    g_autoptr(GHashTable) newest = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    for (guint i = 0, next = 0; i < record->operations->len; i++) {
        const struct operation_row *row = record_operation_at(record, i);
        bool shows_state = (row->outcome == OUTCOME_OK || row->error == ZNONODE) && row->zxid > 0;
        if (!opcode_is_read(row->opcode) || !shows_state || !(has_script[row->client] || (added != NULL && added[i]))) {
            continue;
        }
        while (next < writes->len &&
               g_array_index(writes, struct acknowledgement, next).seq < (int64_t)row->invoked_seq) {
            learn(newest, record, &g_array_index(writes, struct acknowledgement, next++));
        }
        g_autofree char *path = record_copy(record, row->path), *key = stale_reads_key(row->opcode, path);
        const struct acknowledgement *known = g_hash_table_lookup(newest, key);
        (*reads)++;
        if (known != NULL && known->write->zxid > row->zxid) {
            const struct stale_read one = {i, (guint)(known->write - record_operation_at(record, 0))};
            g_array_append_vals(stale, &one, 1);
        }
    }
    return stale;
}

GArray *stale_reads(const struct record *record)
{
    return find_stale(record, &(guint){0});
}

const struct operation_row *stale_reads_sync_before(const struct record *record, int32_t client, uint64_t seq)
{
    EACH_OPERATION_BACKWARDS (row, record, KINDS(OP_SYNC), client, before_seq(seq)) {
        if (row->outcome == OUTCOME_OK) {
            return row;
        }
    }
    return NULL;
}

static char *client_of(const struct record *record, const struct operation_row *row)
{
    return record_copy(record, g_array_index(record->nodes, struct node_row, row->client).name);
}

static char *words_of(const struct record *record, const struct stale_read *stale)
{
    const struct operation_row *read = record_operation_at(record, stale->read);
    const struct operation_row *write = record_operation_at(record, stale->write);
    g_autofree char *reader = client_of(record, read), *writer = client_of(record, write);
    g_autofree char *path = script_shorten(record_copy(record, read->path));
    g_autoptr(GString) words = g_string_new(reader);
    script_add_answer(g_string_append(words, " got "), record, read);
    g_string_append_printf(words, " for %s after %s had ", path, writer);
    if (write->opcode == OP_SET_DATA) {
        g_autofree char *data = script_shorten(record_copy(record, write->data));
        line_quote(g_string_append(words, "written "), data);
    } else {
        g_autofree char *changed = script_shorten(written_path(record, write));
        g_string_append_printf(words, "%s %s", write->opcode == OP_DELETE ? "deleted" : "created", changed);
    }
    return printable_line(words->str);
}

bool stale_reads_are_judged(const struct record *record)
{
    bool is_found = false;
    for (struct scenario_line line = {0}; statements_next(record_statements(record), STATEMENT_EXPECT, &line);) {
        (void)line_accept(&line, "violated");
        is_found |= line_accept(&line, guarantee_info(GUARANTEE_FRESH_READS)->name);
    }
    return is_found;
}

void pass_stale_reads(struct history *history)
{
    if (!stale_reads_are_judged(history->record)) {
        return;
    }
    struct report *report = &history->reports[GUARANTEE_FRESH_READS];
    guint reads = 0;
    g_autoptr(GArray) all = find_stale(history->record, &reads);
    report->checked += reads;
    for (guint i = 0; i < all->len; i++) {
        const struct stale_read *stale = &g_array_index(all, struct stale_read, i);
        if (report_violation(report, OUTDATED_ANSWER)) {
            g_autofree char *words = words_of(history->record, stale);
            finding_summary(report->finding, "A read was stale: %s.", words);
            finding_operation(report->finding, stale->write);
            finding_operation(report->finding, stale->read);
            finding_blame(report->finding, "from a state before the write");
            finding_mark_last(report->finding, PART_OUTDATED);
        }
    }
}

void stale_reads_note(struct record *record)
{
    g_autoptr(GArray) all = stale_reads(record);
    if (all->len == 0 || stale_reads_are_judged(record)) {
        return;
    }
    g_autoptr(GArray) answers = script_answers(record);
    g_autofree bool *has_verdict = g_new0(bool, record->operations->len + 1); /* by id */
    for (guint i = 0; i < answers->len; i++) {
        has_verdict[g_array_index(answers, struct script_answer, i).operation + 1] = true;
    }
    for (guint i = 0, notes = 0; i < all->len && notes < NOTES_MAX; i++) {
        const struct stale_read *stale = &g_array_index(all, struct stale_read, i);
        if (!has_verdict[stale->read + 1]) {
            g_autofree char *words = words_of(record, stale);
            record_warn(record, WARNING_NOTE, "stale read: %s; 'expect violated fresh-reads' explains it", words);
            notes++;
        }
    }
}
