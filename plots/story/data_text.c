#include "plots/story/data_text.h"

#include <string.h>

#include "checker/explanations/own_requests.h"
#include "checker/history/requests.h"
#include "checker/subjects/effects.h"
#include "plots/diagram/diagram.h"
#include "protocol/wire/op.h"
#include "sim/base/text/printable.h"
#include "sim/record/statements.h"

#define LINE_OCTETS 200U
#define BRIEF_LINES 4U /* of each topic */
#define FULL_LINES 12U
#define EARLIER_LINES 2U /* of faults and of writes: a value is often acknowledged after its loss has been prepared */

/* Each has its own share of the lines, so that a busy znode cannot hide a fault. */
enum topic { TOPIC_REQUEST, TOPIC_FAULT, TOPIC_EXPIRY, TOPIC_WRITE, TOPIC_TREE, TOPIC_VALUE, TOPIC_COUNT };

struct line {
    int64_t time_ns;
    enum topic topic;
    char *text;
};

static const struct operation_row *request_at(const struct finding *finding, guint index)
{
    const struct evidence *evidence = finding_evidence_at(finding, index);
    const struct operation_row *row = evidence->kind == EVIDENCE_OPERATION && evidence->row >= 0
                                          ? record_operation_at(finding->record, evidence->row)
                                          : NULL;
    return row != NULL && operation_is_users(row) ? row : NULL;
}

bool data_text_tells(const struct finding *finding)
{
    bool has_value = false;
    for (guint i = 0; finding != NULL && i < finding->evidence->len; i++) {
        const struct operation_row *row = request_at(finding, i);
        has_value |= row != NULL && row->outcome == OUTCOME_OK;
    }
    return has_value && finding->kind != VIOLATION_NO_PROGRESS && record_asks_programs(finding->record);
}

static void add(GArray *lines, int64_t time_ns, enum topic topic, char *text)
{
    const struct line line = {.time_ns = time_ns, .topic = topic, .text = text};
    g_array_append_val(lines, line);
}

static char *describe_call(const struct record *record, const struct operation_row *row)
{
    g_autofree char *name = node_name_of(record, row->client);
    if (operation_is_users(row)) {
        g_autofree char *operation = record_word(record, WORD_OPERATION, row->opcode);
        g_autofree char *arguments = request_arguments(record, row);
        g_autofree char *answer = own_answer_text(record, row);
        return g_strdup_printf("%s: %s%s%s -> %s", name, operation, *arguments == '\0' ? "" : " ", arguments, answer);
    }
    g_autofree char *path = record_copy(record, row->result_path.length > 0 ? row->result_path : row->path);
    g_autofree char *data = record_copy(record, row->data);
    return g_strdup_printf("%s: %s %s%s%s", name, opcode_name(row->opcode), path, *data == '\0' ? "" : " = ", data);
}

/* A fault of several nodes has a row for each. */
static void list_faults(GArray *lines, const struct record *record)
{
    const char *before = "";
    for (guint i = 0; i < record->faults->len; i++) {
        const struct fault_row *row = record_fault_at(record, i);
        g_autofree char *words = diagram_describe_fault_briefly(record, row);
        g_autofree char *text = g_strconcat("fault: ", words, NULL);
        if (!g_str_equal(text, before) || row->time_ns != record_fault_at(record, i - 1)->time_ns) {
            before = text;
            add(lines, row->time_ns, TOPIC_FAULT, g_steal_pointer(&text));
        }
    }
}

/* The servers' time counts, because a copy that is cut off learns of it much later. */
static void list_expiries(GArray *lines, const struct record *record, const struct effects *effects)
{
    g_autoptr(GHashTable) told = g_hash_table_new(NULL, NULL);
    for (guint i = 0; i < record->sessions->len; i++) {
        const struct session_row *row = &g_array_index(record->sessions, struct session_row, i);
        struct effect *end = g_hash_table_lookup(effects->by_closed_session, &row->session);
        if (end != NULL && end->call == NULL && end->applied != NULL && g_hash_table_add(told, end)) {
            g_autofree char *name = node_name_of(record, row->client);
            add(lines, end->applied->time_ns, TOPIC_EXPIRY, g_strdup_printf("the session of %s expires", name));
        }
    }
}

/* A write that repeats the znode's previous one is left out.  Znodes that hold just `value` are a topic. */
static void list_changes(GArray *lines, const struct record *record, const struct effects *effects, const char *value)
{
    g_autoptr(GHashTable) latest = g_hash_table_new(g_str_hash, g_str_equal);
    for (guint i = 0; i < effects->changes->len; i++) {
        const struct znode_change *change = &g_array_index(effects->changes, struct znode_change, i);
        bool is_write = change->part->opcode == OP_SET_DATA;
        g_autofree char *text = describe_call(record, change->part);
        g_autofree char *data = record_copy(record, change->part->data);
        enum topic topic = is_write ? TOPIC_WRITE : g_strcmp0(data, value) == 0 ? TOPIC_VALUE : TOPIC_TREE;
        if (!is_write || g_strcmp0(text, g_hash_table_lookup(latest, change->path)) != 0) {
            g_hash_table_insert(latest, change->path, text);
            add(lines, change->effect->applied->time_ns, topic, g_steal_pointer(&text));
        }
    }
}

static gint compare_lines(gconstpointer a, gconstpointer b)
{
    const struct line *left = a, *right = b;
    return (left->time_ns > right->time_ns) - (left->time_ns < right->time_ns);
}

static void clear_line(gpointer line)
{
    g_free(((struct line *)line)->text);
}

static void print_lines(GString *out, const GArray *lines, int64_t from_ns, int64_t until_ns, guint share)
{
    guint earlier[TOPIC_COUNT] = {0}, shown[TOPIC_COUNT] = {0}, left_out = 0;
    for (guint i = 0; i < lines->len; i++) {
        const struct line *line = &g_array_index(lines, struct line, i);
        earlier[line->topic] += line->time_ns < from_ns;
    }
    for (guint i = 0; i < lines->len && g_array_index(lines, struct line, i).time_ns <= until_ns; i++) {
        const struct line *line = &g_array_index(lines, struct line, i);
        if (line->time_ns < from_ns) {
            if (earlier[line->topic]-- > (line->topic == TOPIC_FAULT || line->topic == TOPIC_WRITE) * EARLIER_LINES) {
                continue;
            }
        } else if (shown[line->topic]++ >= share) {
            left_out++;
            continue;
        }
        g_autofree char *safe = printable_line(line->text);
        g_autoptr(GString) text = g_string_new(safe);
        printable_shorten(text, 0, LINE_OCTETS);
        g_string_append_printf(out, "  %8.3f s  %s%s\n", diagram_seconds(line->time_ns),
                               line->topic == TOPIC_REQUEST ? "" : "  ", text->str);
    }
    if (left_out > 0) {
        g_string_append_printf(out, "  and %u more; a report shows all\n", left_out);
    }
}

void data_text_add(GString *out, const struct finding *finding, bool is_brief)
{
    const struct record *record = finding->record;
    g_autoptr(GArray) lines = g_array_new(FALSE, FALSE, sizeof(struct line));
    g_array_set_clear_func(lines, clear_line);
    int64_t from_ns = RECORD_NEVER, until_ns = 0;
    g_autofree char *value = NULL;
    for (guint i = 0; i < finding->evidence->len; i++) {
        const struct operation_row *row = request_at(finding, i);
        if (row != NULL) {
            value = value == NULL && row->path.length > 0 ? record_copy(record, row->path) : value;
            from_ns = MIN(from_ns, row->invoked_ns);
            until_ns = MAX(until_ns, request_end_ns(record, row));
            add(lines, request_end_ns(record, row), TOPIC_REQUEST, describe_call(record, row));
        }
    }
    struct effects effects;
    effects_init(&effects, record);
    list_faults(lines, record);
    list_expiries(lines, record, &effects);
    list_changes(lines, record, &effects, value);
    effects_clear(&effects);
    g_array_sort(lines, compare_lines);
    g_string_append(out, "\nThe requests, with faults and changed znodes:\n");
    print_lines(out, lines, from_ns, until_ns, is_brief ? BRIEF_LINES : FULL_LINES);
}
