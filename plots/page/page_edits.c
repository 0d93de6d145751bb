#include "plots/page/page_edits.h"

#include <string.h>

#include "checker/guarantee.h"
#include "checker/passes/rules/stale_reads.h"
#include "plots/page/page.h"
#include "plots/page/page_bars.h"
#include "plots/page/page_frame.h"
#include "protocol/tree/path.h"
#include "protocol/wire/op.h"
#include "sim/record/added_requests.h"
#include "sim/text/json.h"
#include "sim/words/data_comments.h"

#define NS_PER_US 1000
#define FEW_OPERATIONS 6U
#define PATHS_MAX 30U

static void add_kinds(GString *json)
{
    static const char *const subjects[] = {
        [EDIT_NOBODY] = "nobody", [EDIT_NODES] = "nodes",     [EDIT_SIDE] = "side",    [EDIT_SERVERS] = "servers",
        [EDIT_PAIR] = "pair",     [EDIT_MESSAGE] = "message", [EDIT_CLIENT] = "client"};
    const struct edit_kind *kind;
    json_array(json, "kinds");
    for (size_t i = 0; (kind = edit_kind_at(i)) != NULL; i++) {
        json_object(json, NULL);
        json_string(json, "name", kind->name);
        json_string(json, "label", kind->label);
        json_string(json, "subject", subjects[kind->subject]);
        json_string(json, "states", kind->states);
        if (kind->fault != FAULT_NONE) {
            const struct fault_info *info = fault_info(kind->fault);
            json_string(json, "help", info->description);
            json_bool(json, "lasts", info->opposite != FAULT_NONE);
            json_bool(json, "cuts", info->class == FAULT_CLASS_CUT && !info->is_end);
            json_string(json, "unit",
                        info->unit == FAULT_UNIT_NONE    ? NULL
                        : info->unit == FAULT_UNIT_DRIFT ? "%"
                                                         : "s");
        }
        json_object_end(json);
    }
    json_array_end(json);
}

static void add_nodes(GString *json, const struct record *record, const struct page_edits *page)
{
    json_array(json, "nodes");
    for (guint node = 0; node < record->nodes->len; node++) {
        guint index = edit_node_of(page->nodes, page->scenario, record, node);
        json_object(json, NULL);
        json_uint(json, "index", index);
        json_array(json, "kinds");
        for (size_t i = 0; edit_kind_at(i) != NULL; i++) {
            if (edit_applies(edit_kind_at(i), &g_array_index(page->nodes, struct edit_node, index))) {
                json_string(json, NULL, edit_kind_at(i)->name);
            }
        }
        json_array_end(json);
        json_object_end(json);
    }
    json_array_end(json);
}

/* Ephemeral and sequential znodes are mostly gone, or not there yet, at the time of a click. */
static void add_paths(GString *json, const struct record *record)
{
    g_autoptr(GHashTable) seen = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    json_array(json, "paths");
    for (guint i = 0, count = 0; i < record->operations->len && count < PATHS_MAX; i++) {
        const struct operation_row *row = record_operation_at(record, i);
        if ((opcode_is_create(row->opcode) || row->opcode == OP_SET_DATA) && row->outcome == OUTCOME_OK) {
            char *path = record_copy(record, opcode_is_create(row->opcode) ? row->result_path : row->path);
            if (g_hash_table_add(seen, path) && !operation_is_ephemeral(row) && !operation_is_sequential(row) &&
                !g_str_has_prefix(path, PATH_ZOOKEEPER "/")) {
                json_string(json, NULL, path);
                count++;
            }
        }
    }
    json_array_end(json);
}

/* Of the added requests, or of all if scripts make just a few.  An added write creates its znode if that is missing,
 * and only the second answer counts. */
static void add_answers(GString *json, const struct record *record, const struct scenario *scenario)
{
    g_autofree bool *is_added = added_requests(record);
    bool has_any = is_added != NULL || (scenario->scripts->len > 0 && record->operations->len <= FEW_OPERATIONS);
    g_autoptr(GArray) stale = has_any ? stale_reads(record) : NULL;
    json_array(json, "answers");
    for (guint i = 0; has_any && i < record->operations->len; i++) {
        const struct operation_row *row = record_operation_at(record, i);
        if (row->parent != 0 ||
            (is_added != NULL && (!is_added[i] || (row->opcode == OP_SET_DATA && row->error == ZNONODE)))) {
            continue;
        }
        bool is_stale = false;
        for (guint k = 0; k < stale->len; k++) {
            is_stale |= g_array_index(stale, struct stale_read, k).read == i;
        }
        g_autofree char *words = page_describe_operation(record, i);
        g_autoptr(GString) text = g_string_new(words);
        if (row->data.length == 0 && row->opcode != OP_SET_DATA) { /* a script records empty data even for a read */
            g_string_replace(text, " \"\"", "", 1);
        }
        json_object(json, NULL);
        json_int(json, "node", row->client);
        json_int(json, "time", MIN(row->returned_ns, record->run.simulated_ns) / NS_PER_US);
        json_int(json, "asked", row->invoked_ns / NS_PER_US);
        json_string(json, "text", text->str);
        json_bool(json, "isStale", is_stale);
        json_object_end(json);
    }
    json_array_end(json);
}

static void add_scenario(GString *json, const struct record *record, const struct edited *edited)
{
    json_string(json, "text", edited->text);
    json_string(json, "removed", comment_mark(COMMENT_REMOVED));
    json_uint(json, "ownLines", edited->own_lines);
    json_array(json, "removable");
    for (guint i = 0; i < edited->removable->len; i++) {
        json_uint(json, NULL, g_array_index(edited->removable, guint, i));
    }
    json_array_end(json);
    json_array(json, "warnings");
    for (guint i = 0; i < record->warnings->len; i++) {
        g_autofree char *text = record_copy(record, record_warning_at(record, i)->text);
        json_object(json, NULL);
        json_uint(json, "line", record_warning_at(record, i)->line);
        json_string(json, "text", text);
        json_object_end(json);
    }
    json_array_end(json);
}

static char *json_of(const struct record *record, const struct page_edits *page)
{
    GString *json = g_string_new(NULL);
    const struct verdict_row *about = page->guarantee == NULL ? NULL : verdict_named(record, page->guarantee);
    json_object(json, NULL);
    json_string(json, "request", page->edited->request);
    json_string(json, "file", page->file);
    json_string(json, "saved", page->saved);
    json_string(json, "command", page->command);
    json_hex(json, "digest", record->run.digest);
    json_int(json, "until", page->scenario->run_for_ns / NS_PER_US);
    json_int(json, "quiet", page->scenario->quiet_from_ns / NS_PER_US);
    json_string(json, "holds",
                about != NULL && about->verdict == VERDICT_HOLDS && about->checked > 0 ? page->guarantee : NULL);
    add_kinds(json);
    add_nodes(json, record, page);
    add_paths(json, record);
    add_scenario(json, record, page->edited);
    add_answers(json, record, page->scenario);
    json_object_end(json);
    return g_string_free(json, FALSE);
}

bool page_add_editable(GString *out, const struct record *record, const struct page_edits *page, GError **error)
{
    g_autoptr(GArray) moments = g_array_new(FALSE, FALSE, sizeof(int64_t));
    if (page->edited->time_ns >= 0 && page->edited->time_ns <= record->run.simulated_ns) {
        g_array_append_val(moments, page->edited->time_ns);
    }
    for (guint i = 0; i < page->edited->edits->len; i++) {
        g_array_append_val(moments, g_array_index(page->edited->edits, struct edit, i).time_ns);
    }
    page_add_around(out, record, moments, page->title, page->navigation);
    g_autofree char *json = json_of(record, page);
    g_autofree char *escaped = page_json_for_script(json);
    if (!page_frame_add_controls(out, escaped)) {
        g_set_error_literal(error, USAGE_ERROR, 0, "the pictures of this run do not fit into an HTML report");
        return false;
    }
    return true;
}
