/* The transcript of a run's scripts and recipes. */
#include <string.h>

#include "checker/passes/rules/expectations.h"
#include "plots/diagram/diagram.h"
#include "protocol/vocabulary.h"
#include "protocol/wire/jute.h"
#include "protocol/wire/op.h"
#include "sim/base/text/order.h"
#include "sim/base/text/plural.h"
#include "sim/base/text/table.h"
#include "sim/clients/script.h"
#include "sim/cmd/render/answers.h"
#include "sim/record/added_requests.h"
#include "sim/record/queries.h"
#include "sim/world/exit_words.h"
#include "sim/world/searched_faults.h"

#define ROWS_MAX 60U
#define RECIPE_ROWS_MAX 12U                /* with the faults; more would not give an overview */
#define PARTS_MAX 16U                      /* of a multi */
#define SLOW_NS (100 * (int64_t)NS_PER_MS) /* a later answer shows its own time */

struct entry {
    int64_t seq; /* first, for order_int64() */
    int64_t time_ns;
    int32_t node; /* -1: a fault */
    char *words;
};

static void clear_entry(void *entry)
{
    g_free(((struct entry *)entry)->words);
}

static void add_call(GString *words, const struct record *record, const struct operation_row *row)
{
    g_autofree char *path = script_shorten(record_copy(record, row->path));
    g_autofree char *data = record_copy(record, row->data);
    data = row->opcode == OP_RECONFIG ? data : script_shorten(data);
    const char *name = script_operation_name(row->opcode);
    g_string_append_printf(words, "%s%s%s", name == NULL ? "?" : name, *path == '\0' ? "" : " ", path);
    if (row->opcode == OP_RECONFIG) {
        g_string_append_printf(words, " %s", g_strdelimit(data, "\n", ' '));
    } else if (*data != '\0' || row->opcode == OP_SET_DATA) {
        line_quote(g_string_append_c(words, ' '), data);
    }
    g_string_append(words, operation_is_ephemeral(row) ? " ephemeral" : "");
    g_string_append(words, operation_is_sequential(row) ? " sequential" : "");
    g_string_append(words, row->opcode == OP_CREATE_TTL ? " with a TTL" : "");
    g_string_append(words, row->watch ? " watch" : "");
    if (row->version >= 0 && row->opcode != OP_RECONFIG) {
        g_string_append_printf(words, " version %d", row->version);
    }
}

/* A request to an own protocol, as a line `ask` has it. */
static void add_request(GString *words, const struct record *record, const struct operation_row *row)
{
    g_autofree char *name = record_word(record, WORD_OPERATION, row->opcode);
    g_autofree char *first = record_copy(record, row->path), *others = record_copy(record, row->data);
    g_autofree char *all = script_shorten(g_strchomp(g_strjoin(" ", name, first, others, NULL)));
    g_string_append(words, all);
}

static char *operation_words(const struct record *record, guint index, const char *missed)
{
    const struct operation_row *row = &g_array_index(record->operations, struct operation_row, index);
    GString *words = g_string_new(NULL);
    (operation_is_users(row) ? add_request : add_call)(words, record, row);
    guint parts = 0;
    while (index + parts + 1 < record->operations->len && row[parts + 1].parent == (int64_t)index + 1) {
        if (++parts <= PARTS_MAX) {
            add_call(g_string_append(words, parts == 1 ? " " : " + "), record, &row[parts]);
        }
    }
    if (parts > PARTS_MAX) {
        g_string_append_printf(words, " + %u more", parts - PARTS_MAX);
    }
    script_add_answer(g_string_append(words, " " SCRIPT_ARROW " "), record, row);
    if (row->returned_ns != RECORD_NEVER && row->returned_ns - row->invoked_ns >= SLOW_NS) {
        g_string_append_printf(words, " at %.3f s", (double)row->returned_ns / 1e9);
    }
    if (missed != NULL) {
        g_string_append_printf(words, ", NOT %s", missed);
    }
    return g_string_free(words, FALSE);
}

static void add_operations(GArray *entries, const struct record *record, const bool *has_script, const bool *added)
{
    g_autoptr(GArray) answers = script_answers(record);
    g_autofree const char **missed = g_new0(const char *, record->operations->len + 1);
    for (guint i = 0; i < answers->len; i++) {
        const struct script_answer *answer = &g_array_index(answers, struct script_answer, i);
        if (!answer->is_met && answer->operation >= 0) {
            missed[answer->operation] = answer->answer;
        }
    }
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        if ((has_script[row->client] || (added != NULL && added[i])) && row->parent == 0) {
            const struct entry entry = {(int64_t)row->invoked_seq, row->invoked_ns, row->client,
                                        operation_words(record, i, missed[i])};
            g_array_append_vals(entries, &entry, 1);
        }
    }
}

static void add_news(GArray *entries, const struct record *record, const bool *has_script)
{
    for (guint i = 0; i < record->events->len; i++) {
        const struct event_row *row = &g_array_index(record->events, struct event_row, i);
        if (has_script[row->client] && row->type != EVENT_NONE) {
            g_autofree char *path = script_shorten(record_copy(record, row->path));
            const struct entry entry = {(int64_t)row->seq, row->time_ns, row->client,
                                        g_strjoin(" ", "gets", event_type_name(row->type), path, NULL)};
            g_array_append_vals(entries, &entry, 1);
        }
    }
    for (guint i = 0; i < record->sessions->len; i++) {
        const struct session_row *row = &g_array_index(record->sessions, struct session_row, i);
        if (has_script[row->client] && row->state != SESSION_CONNECTING) {
            bool is_at_server = session_state_is_connected((enum session_state)row->state) && row->server >= 0;
            g_autofree char *server =
                is_at_server ? record_copy(record, g_array_index(record->nodes, struct node_row, row->server).name)
                             : NULL;
            const struct entry entry = {
                (int64_t)row->seq, row->time_ns, row->client,
                g_strconcat("is ", session_state_name(row->state), is_at_server ? " to " : NULL, server, NULL)};
            g_array_append_vals(entries, &entry, 1);
        }
    }
}

/* A fault of several nodes has a row for each, with the same sentence. */
static void add_faults(GArray *entries, const struct record *record)
{
    const struct fault_row *last = NULL;
    for (guint i = 0; i < record->faults->len; i++) {
        const struct fault_row *row = record_fault_at(record, i);
        bool is_same = last != NULL && last->time_ns == row->time_ns &&
                       (last->kind == row->kind || row->origin != ORIGIN_CHAOS) &&
                       bytes_equal(record_octets(record, exit_words(record, last)),
                                   record_octets(record, exit_words(record, row)));
        if (!is_same && row->detail.length > 0 && !fault_row_is_idle(record, row)) {
            bool lacks_name = row->origin == ORIGIN_CHAOS || row->origin == ORIGIN_SCHEDULE;
            const struct entry entry = {(int64_t)row->seq, row->time_ns, -1,
                                        lacks_name ? diagram_describe_fault(record, row)
                                                   : record_copy(record, exit_words(record, row))};
            g_array_append_vals(entries, &entry, 1);
        }
        last = row;
    }
}

/* What recipes do in a row with no fault between, which takes one line. */
struct series {
    const struct observation_row *first, *last;
    guint count, wake_ups;
};

static bool continues(const struct record *record, const struct series *series, const struct observation_row *row)
{
    const struct observation_row *last = series->last;
    if (last == NULL || row->any_recipe.group != last->any_recipe.group ||
        first_fault(record, ANY_KIND, ANY_NODE, between_seqs(last->seq, row->seq)) != NULL) {
        return false;
    }
    if (last->type == OBSERVE_TASK_EXECUTED) {
        return row->type == last->type && row->node == last->node &&
               row->task_executed.task == last->task_executed.task + 1;
    }
    return series->first->type == OBSERVE_ACQUIRED && (row->type == OBSERVE_ACQUIRED || row->type == OBSERVE_NOTIFIED);
}

static char *series_words(const struct series *series)
{
    const struct observation_row *first = series->first, *last = series->last;
    if (first->type == OBSERVE_LEADING || first->type == OBSERVE_RESIGNED) {
        return g_strdup(first->type == OBSERVE_LEADING ? "leads" : "stops leading");
    }
    if (first->type == OBSERVE_TASK_EXECUTED) {
        return first == last ? g_strdup_printf("executes task %" G_GINT64_FORMAT, first->task_executed.task)
                             : g_strdup_printf("executes tasks %" G_GINT64_FORMAT " to %" G_GINT64_FORMAT,
                                               first->task_executed.task, last->task_executed.task);
    }
    return first == last ? g_strdup("takes the lock")
                         : g_strdup_printf("takes the lock; %s and %s follow, until %.3f s",
                                           COUNTED(series->count - series->wake_ups - 1, "more acquisition"),
                                           COUNTED(series->wake_ups, "wake-up"), (double)last->time_ns / 1e9);
}

/* Adds who led, who held a lock and who executed which tasks, if that and the entries so far are a few lines. */
static bool add_recipes(GArray *entries, const struct record *record)
{
    g_autofree bool *has_recipe = g_new0(bool, record->nodes->len + 1);
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_RECIPE), ANY_NODE, ANY_TIME) {
        has_recipe[row->node] = true;
    }
    struct series all[RECIPE_ROWS_MAX + 1] = {0};
    guint count = 0; /* all[0] stays empty, so that nothing continues it */
    EACH_OBSERVATION (
        row, record,
        KINDS(OBSERVE_LEADING, OBSERVE_RESIGNED, OBSERVE_TASK_EXECUTED, OBSERVE_ACQUIRED, OBSERVE_NOTIFIED), ANY_NODE,
        ANY_TIME) {
        if (!has_recipe[row->node]) {
            continue;
        }
        if (continues(record, &all[count], row)) {
            all[count].last = row;
            all[count].count++;
            all[count].wake_ups += row->type == OBSERVE_NOTIFIED;
        } else if (row->type != OBSERVE_NOTIFIED) {
            if (entries->len + count >= RECIPE_ROWS_MAX) {
                return false;
            }
            all[++count] = (struct series){row, row, 1, 0};
        }
    }
    for (guint i = 1; i <= count; i++) {
        const struct entry entry = {all[i].first->seq, all[i].first->time_ns, all[i].first->node,
                                    series_words(&all[i])};
        g_array_append_vals(entries, &entry, 1);
    }
    return count > 0;
}

void answers_transcript(GString *out, const struct record *record, bool is_whole)
{
    static const struct text_column columns[] = {
        {.heading = "time", .is_right = true}, {.heading = "who"}, {.heading = "what"}};
    g_autofree bool *has_script = script_clients(record), *added = added_requests(record);
    bool has_requests = added != NULL || memchr(has_script, 1, record->nodes->len) != NULL;
    if (!has_requests && first_observation(record, KINDS(OBSERVE_RECIPE), ANY_NODE, ANY_TIME) == NULL) {
        return;
    }
    g_autoptr(GArray) entries = g_array_new(FALSE, FALSE, sizeof(struct entry));
    g_array_set_clear_func(entries, clear_entry);
    add_faults(entries, record);
    if (!add_recipes(entries, record) && !has_requests) {
        return;
    }
    add_operations(entries, record, has_script, added);
    add_news(entries, record, has_script);
    g_array_sort(entries, order_int64);
    struct text_table *table = text_table_new(columns, ARRAY_LENGTH(columns));
    guint shown = is_whole ? entries->len : MIN(entries->len, ROWS_MAX);
    for (guint i = 0; i < shown; i++) {
        const struct entry *entry = &g_array_index(entries, struct entry, i);
        text_table_add(table, "%.3f s", (double)entry->time_ns / 1e9);
        text_table_take(table,
                        entry->node < 0
                            ? g_strdup("fault")
                            : record_copy(record, g_array_index(record->nodes, struct node_row, entry->node).name));
        text_table_add(table, "%s", entry->words);
    }
    if (shown > 0) {
        text_table_plain(table, 0, 2, g_string_append_c(out, '\n'));
    }
    if (shown < entries->len) {
        g_string_append_printf(out, "%s; --verbose prints all\n",
                               COUNTED_AS(entries->len - shown, "more line follows", "more lines follow"));
    }
    text_table_free(table);
}
