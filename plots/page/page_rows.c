/* The rows of the diagram: messages (or operations, for want of them), what nodes say of themselves, and faults. */
#include <string.h>

#include "checker/subjects/fences.h"
#include "plots/diagram/diagram.h"
#include "plots/diagram/mishaps.h"
#include "plots/page/page_data.h"
#include "plots/page/page_nearest.h"
#include "plots/page/page_subjects.h"
#include "protocol/observed_server.h"
#include "protocol/wire/describe.h"
#include "protocol/wire/op.h"
#include "sim/record/fields/fields_text.h"
#include "sim/record/fields/recorded_fields.h"
#include "sim/record/observation_info.h"
#include "sim/record/own_words.h"
#include "sim/record/record_names.h"
#include "sim/world/exit_words.h"
#include "sim/world/fault.h"

#define ROWS_MAX 3000U /* messages; about 100 octets each */
#define RARE_MAX 1000U /* of them of rare kinds, wherever they are */
#define OTHERS_MAX 2000U
#define NS_PER_US 1000
#define DETAIL_MAX 400
#define CHANGES_MAX 600U /* steps that change variables */
#define FIELDS_MAX 170U  /* bytes of a message's fields, or of a step's changes */

struct picker {
    struct page_data *data;
    struct page_subjects *subjects;
    GArray *rows;        /* struct page_row */
    GHashTable *is_rare; /* names of messages; NULL: all are wanted */
    int64_t others_ns;   /* notes and faults this close to a moment are wanted */
    GHashTable *streams; /* "FROM TO NAME" -> struct stream */
    GHashTable *fences;
};

/* The messages with one name from one node to another. */
struct stream {
    const struct message_row *last;
    guint row;     /* of the last one */
    int32_t fate;  /* PAGE_LOST, PAGE_LATE or 0 */
    guint repeats; /* how many in a row had the bytes and the fate of the one before */
};

/* ---- which messages ------------------------------------------------------------------------------------------------ */

static gint compare_counts(gconstpointer a, gconstpointer b, gpointer counts)
{
    guint left = GPOINTER_TO_UINT(g_hash_table_lookup(counts, a));
    guint right = GPOINTER_TO_UINT(g_hash_table_lookup(counts, b));
    return left == right ? strcmp(a, b) : left < right ? -1 : 1;
}

/* Whole kinds, the rarest first: elections and handshakes, mostly.  Returns how many messages they are. */
static guint choose_rare(struct picker *picker)
{
    const struct record *record = picker->data->record;
    GHashTable *counts = g_hash_table_new(g_str_hash, g_str_equal);
    for (guint i = 0; i < record->messages->len; i++) {
        const char *name = diagram_name_message(record, &g_array_index(record->messages, struct message_row, i));
        guint count = GPOINTER_TO_UINT(g_hash_table_lookup(counts, name));
        g_hash_table_insert(counts, (gpointer)(uintptr_t)name, GUINT_TO_POINTER(count + 1));
    }
    GList *names = g_list_sort_with_data(g_hash_table_get_keys(counts), compare_counts, counts);
    guint chosen = 0;
    picker->is_rare = g_hash_table_new(g_str_hash, g_str_equal);
    for (GList *name = names; name != NULL; name = name->next) {
        chosen += GPOINTER_TO_UINT(g_hash_table_lookup(counts, name->data));
        if (chosen > page_most(picker->data, RARE_MAX)) {
            chosen -= GPOINTER_TO_UINT(g_hash_table_lookup(counts, name->data));
            break;
        }
        g_hash_table_add(picker->is_rare, name->data);
    }
    g_list_free(names);
    g_hash_table_destroy(counts);
    return chosen;
}

static void choose_messages(struct picker *picker)
{
    struct page_data *data = picker->data;
    const struct record *record = data->record;
    if (record->messages->len <= page_most(data, ROWS_MAX)) {
        return;
    }
    guint rare = choose_rare(picker);
    GArray *distances = g_array_new(FALSE, FALSE, sizeof(int64_t));
    for (guint i = 0; i < record->messages->len; i++) {
        const struct message_row *message = &g_array_index(record->messages, struct message_row, i);
        if (!g_hash_table_contains(picker->is_rare, diagram_name_message(record, message))) {
            int64_t distance = page_distance(data, message->sent_ns);
            g_array_append_val(distances, distance);
        }
    }
    data->near_ns = page_radius_of(distances, page_most(data, ROWS_MAX) - rare);
    g_array_free(distances, TRUE);
}

static void choose_operations(struct picker *picker)
{
    struct page_data *data = picker->data;
    const GArray *operations = data->record->operations;
    GArray *distances = g_array_new(FALSE, FALSE, sizeof(int64_t));
    for (guint i = 0; i < operations->len; i++) {
        int64_t distance = page_distance(data, g_array_index(operations, struct operation_row, i).invoked_ns);
        g_array_append_val(distances, distance);
    }
    data->near_ns = page_radius_of(distances, page_most(data, ROWS_MAX) / 2); /* each has two rows */
    g_array_free(distances, TRUE);
}

/* ---- messages ------------------------------------------------------------------------------------------------------ */

static void add_row(struct picker *picker, const struct page_row *row)
{
    g_array_append_vals(picker->rows, row, 1);
}

/* Frees the text. */
static guint number_of_fields(struct page_data *data, char *text)
{
    GString *shorter = g_string_new(text);
    fields_cut(shorter, 0, FIELDS_MAX);
    guint number = page_text(data, shorter->str);
    g_string_free(shorter, TRUE);
    g_free(text);
    return number;
}

/* A reply can be read in full by whoever knows what was asked. */
static guint describe(struct picker *picker, const struct message_row *message, const struct operation_row *operation)
{
    const struct record *record = picker->data->record;
    struct bytes octets = record_octets(record, message->octets);
    if (operation != NULL && record_node_at(record, message->from)->is_server && octets.length > 4) {
        char buffer[DETAIL_MAX];
        struct text_builder text = text_of(buffer, sizeof buffer);
        describe_reply(&text, (struct bytes){octets.data + 4, octets.length - 4}, operation->opcode);
        return page_text(picker->data, buffer);
    }
    char *detail = diagram_describe_message(record, message);
    if (message->fields.length > 0) {
        return number_of_fields(picker->data, detail);
    }
    guint number = page_text(picker->data, detail);
    g_free(detail);
    return number;
}

static bool is_sign_of_life(const char *name)
{
    return strcmp(name, "PING") == 0 || strcmp(name, "ping") == 0 || strcmp(name, "heartbeat") == 0;
}

/* A heartbeat is routine, and so is any message from the third equal one on.  Where their fate changes, the last one
 * before and the first one after are not.  The row is the next one that is added. */
static bool is_routine(struct picker *picker, const struct message_row *message, const struct page_row *row)
{
    const struct record *record = picker->data->record;
    g_autofree char *key = g_strdup_printf("%d %d %u", row->from, row->to, row->label);
    struct stream *stream = g_hash_table_lookup(picker->streams, key);
    if (stream == NULL) {
        stream = g_new0(struct stream, 1);
        g_hash_table_insert(picker->streams, g_steal_pointer(&key), stream);
    }
    int32_t fate = row->flags & (PAGE_LOST | PAGE_LATE);
    bool is_alike = fate == stream->fate;
    bool is_equal = is_alike && stream->last != NULL &&
                    bytes_equal(record_octets(record, stream->last->octets), record_octets(record, message->octets));
    if (!is_alike && stream->last != NULL && stream->fate == 0) {
        g_array_index(picker->rows, struct page_row, stream->row).is_routine = false;
    }
    *stream = (struct stream){message, picker->rows->len, fate, is_equal ? stream->repeats + 1 : 0};
    bool is_repeated = (row->flags & PAGE_ALIVE) != 0 ? is_alike : stream->repeats >= 2;
    return is_repeated && !page_is_moment(picker->data, row->time_ns);
}

/* Frees the line. */
static void pick_printed_line(struct picker *picker, const struct message_row *message, char *line)
{
    guint text = number_of_fields(picker->data, line);
    struct page_row row = {
        .time_ns = message->sent_ns,
        .seq = message->seq,
        .kind = PAGE_ROW_NOTE,
        .from = message->from,
        .to = -1,
        .label = page_text_printf(picker->data, "“%s”", (char *)picker->data->texts->pdata[text]),
        .class_name = page_text(picker->data, "printed"),
    };
    add_row(picker, &row);
    picker->data->rows_kept++;
}

static void pick_message(struct picker *picker, const struct message_row *message, bool is_overtaken)
{
    struct page_data *data = picker->data;
    const struct record *record = data->record;
    const char *name = diagram_name_message(record, message);
    if (picker->is_rare != NULL && !g_hash_table_contains(picker->is_rare, name) &&
        !page_is_near(data, message->sent_ns)) {
        return;
    }
    char *printed = own_printed_line(record, message);
    if (printed != NULL) {
        pick_printed_line(picker, message, printed);
        return;
    }
    const struct operation_row *operation;
    guint subject = page_subject_of_message(picker->subjects, message, &operation);
    bool is_lost = message->delivered_seq == 0;
    bool is_late = diagram_is_late(message, is_overtaken);
    bool is_duplicate = message_is_duplicate(message);
    struct page_row row = {
        .time_ns = message->sent_ns,
        .seq = message->seq,
        .kind = PAGE_ROW_MESSAGE,
        .from = message->from,
        .to = message->to,
        .label = page_text(data, name),
        .detail = describe(picker, message, operation),
        .subject = subject,
        .class_name = page_text(data, diagram_class_of(name, record_node_at(record, message->from)->is_server)),
        .flags = (is_lost ? PAGE_LOST : 0) | (is_late ? PAGE_LATE : 0) | (is_sign_of_life(name) ? PAGE_ALIVE : 0) |
                 (message->fields.length > 0 ? PAGE_FIELDS : 0),
        .flight_ns = is_lost ? RECORD_NEVER : MAX(message->delivered_ns - message->sent_ns, NS_PER_US),
    };
    row.flags |= mishaps_is_undelivered(record, message) ? PAGE_LATE : 0; /* see isDropped in page_data.js */
    if (is_duplicate) {
        row.label = page_text_printf(data, "%s (duplicate)", name);
    } else {
        row.is_routine = is_routine(picker, message, &row);
        add_row(picker, &row);
    }
    data->rows_kept++;
    if (is_late || (is_duplicate && !is_lost)) {
        row.time_ns = message->delivered_ns;
        row.seq = message->delivered_seq;
        row.flight_ns = 0;
        row.flags &= PAGE_ALIVE | PAGE_FIELDS;
        row.detail = page_text_printf(data, "%s, sent at %.6f s", (char *)data->texts->pdata[row.detail],
                                      (double)message->sent_ns / 1e9);
        add_row(picker, &row);
    }
}

/* ---- operations, for want of messages ------------------------------------------------------------------------------ */

static void pick_operation(struct picker *picker, const struct operation_row *operation)
{
    struct page_data *data = picker->data;
    if (operation->parent != 0 || !page_is_near(data, operation->invoked_ns)) {
        return;
    }
    char *name = record_word(data->record, WORD_OPERATION, operation->opcode);
    char *path = record_copy(data->record, operation->path);
    struct page_row row = {
        .time_ns = operation->invoked_ns,
        .seq = operation->invoked_seq,
        .kind = PAGE_ROW_NOTE,
        .from = operation->client,
        .to = -1,
        .label = page_text_printf(data, "%s %s", name, path),
        .subject = page_subject_of_operation(picker->subjects, operation),
    };
    add_row(picker, &row);
    data->rows_kept++;
    if (operation->returned_ns != RECORD_NEVER && operation->server >= 0) {
        const char *error = zk_error_name(operation->error);
        row.time_ns = operation->returned_ns;
        row.seq = operation->returned_seq;
        row.kind = PAGE_ROW_MESSAGE;
        row.from = operation->server;
        row.to = operation->client;
        row.label = page_text_printf(data, "%s: %s", name,
                                     operation->error == 0 ? "ok"
                                     : error == NULL       ? "error"
                                                           : error);
        row.detail = page_text(data, path);
        row.class_name = page_text(data, "answer");
        add_row(picker, &row);
    }
    g_free(path);
    g_free(name);
}

/* ---- what nodes say ------------------------------------------------------------------------------------------------ */

static bool tells_much(enum observation_type type)
{
    return observation_class(type) == OBSERVATION_EVENT;
}

static bool changes_leader(const struct picker *picker, enum observation_type type)
{
    struct own_states states = own_states_of(picker->data->record);
    bool is_own_leader = states.count > 0 && (int32_t)type == states.first + states.count - 1;
    return is_own_leader || type == OBSERVE_ESTABLISHED || type == OBSERVE_STEPPED_DOWN || type == OBSERVE_LEADING ||
           type == OBSERVE_RESIGNED || type == OBSERVE_SERVES_ALONE;
}

/* "voters 1 2 3", for the meaning "voters (mask)". */
static void add_server_set(GString *text, const struct record *record, const char *meaning, uint64_t servers)
{
    g_string_append_printf(text, "%.*s%s", (int)strcspn(meaning, " "), meaning, servers == 0 ? " none" : "");
    for (; servers != 0; servers &= servers - 1) {
        g_string_append_printf(text, " %" G_GINT64_FORMAT, record_server_id(record, __builtin_ctzll(servers)));
    }
}

/* "epoch 2, zxid 0x100000007": each value behind its meaning. */
static guint describe_values(struct page_data *data, const struct observation_row *row)
{
    const struct observation *observation = &row->observation;
    char *fields = record_meaning(data->record, (int32_t)observation->type);
    char **meanings = g_strsplit(fields, ", ", -1);
    GString *text = g_string_new(NULL);
    for (guint i = 0; i < G_N_ELEMENTS(observation->value) && meanings[i] != NULL; i++) {
        int64_t value = observation->value[i];
        if (g_ascii_isdigit(meanings[i][0]) || strstr(meanings[i], "digest") != NULL) {
            continue; /* "1 yes or 0 no", which the label says; and what only programs compare */
        }
        g_string_append(text, i == 0 ? "" : ", ");
        if (observed_is_server_set(observation->type, i)) {
            add_server_set(text, data->record, meanings[i], (uint64_t)value);
            continue;
        }
        g_string_append_printf(text, "%s ", meanings[i]);
        if ((int)i == observed_server_index(observation->type) && value >= 0) {
            g_string_append_printf(text, "%" G_GINT64_FORMAT, record_server_id(data->record, value));
        } else if (strcmp(meanings[i], "step-down reason") == 0) {
            g_string_append(text, step_down_reason_name((enum step_down_reason)value));
        } else if (strcmp(meanings[i], "drop reason") == 0) {
            g_string_append(text, drop_reason_name((enum drop_reason)value));
        } else if (strcmp(meanings[i], "transaction type") == 0) {
            g_autofree char *name = record_word(data->record, WORD_OPERATION, (int32_t)value);
            g_string_append(text, name);
        } else if (strcmp(meanings[i], "exit reason") == 0) {
            g_autofree char *words = exit_words_of_refusal(data->record, row);
            g_string_append(text, words);
        } else if (value >= 0 && value < INT64_C(1) << 31) {
            g_string_append_printf(text, "%" G_GINT64_FORMAT, value);
        } else {
            g_string_append_printf(text, "0x%" G_GINT64_MODIFIER "x", (uint64_t)value);
        }
    }
    guint number = page_text(data, text->str);
    g_string_free(text, TRUE);
    g_strfreev(meanings);
    g_free(fields);
    return number;
}

static void mark_stale(struct page_data *data, struct page_row *row, int64_t token, int64_t newer)
{
    g_autofree char *tokens =
        newer < INT64_C(1) << 31
            ? g_strdup_printf("%" G_GINT64_FORMAT " is older than %" G_GINT64_FORMAT, token, newer)
            : g_strdup_printf("0x%" G_GINT64_MODIFIER "x is older than 0x%" G_GINT64_MODIFIER "x", token, newer);
    row->label = page_text(data, "stale access");
    row->detail = page_text_printf(data, "token %s, which the resource has seen, so it can refuse the access", tokens);
    row->class_name = page_text(data, "stale");
}

static void pick_observation(struct picker *picker, const struct observation_row *said)
{
    int64_t newest_token = fences_follow(picker->fences, said);
    bool is_telling = tells_much(said->observation.type);
    bool is_story = observation_class(said->observation.type) != OBSERVATION_BOOKKEEPING &&
                    page_is_moment(picker->data, said->time_ns);
    if (!is_story && (!is_telling || page_distance(picker->data, said->time_ns) > picker->others_ns)) {
        return;
    }
    bool is_own = (int)said->observation.type >= OBSERVE_PLUGIN_FIRST; /* its label has the values */
    char *words = diagram_describe_observation(picker->data->record, &said->observation);
    struct page_row row = {
        .time_ns = said->time_ns,
        .seq = said->seq,
        .kind = PAGE_ROW_NOTE,
        .from = said->node,
        .to = -1,
        .label = page_text(picker->data, words),
        .detail = is_own ? 0 : describe_values(picker->data, said),
        .subject = is_telling ? 0 : page_subject_of_zxid(picker->subjects, said->observation.value[0]),
        .flags = (changes_leader(picker, said->observation.type) ? PAGE_LEADER : 0) | (is_story ? PAGE_STORY : 0),
    };
    if (newest_token != 0 && newest_token > said->accessed.token) {
        mark_stale(picker->data, &row, said->accessed.token, newest_token);
    }
    add_row(picker, &row);
    g_free(words);
}

/* Keeps the steps that are nearest to the moments. */
static void pick_changes(struct picker *picker)
{
    struct page_data *data = picker->data;
    const struct record *record = data->record;
    GArray *distances = g_array_new(FALSE, FALSE, sizeof(int64_t));
    for (guint i = 0; i < record->variables->len; i = variables_next_step(record, i)) {
        int64_t distance = page_distance(data, variable_at(record, i)->time_ns);
        g_array_append_val(distances, distance);
    }
    guint most = page_most(data, CHANGES_MAX);
    int64_t radius_ns = page_radius_of(distances, most);
    for (guint i = 0, kept = 0; i < record->variables->len && kept < most; i = variables_next_step(record, i)) {
        const struct variable_row *first = variable_at(record, i);
        if (page_distance(data, first->time_ns) <= radius_ns) {
            const char *verb;
            guint words = number_of_fields(data, diagram_describe_changes(record, i, &verb));
            add_row(picker, &(struct page_row){first->time_ns, first->seq, PAGE_ROW_NOTE, first->node, -1, words,
                                               .flags = PAGE_CHANGE});
            kept++;
        }
    }
    g_array_free(distances, TRUE);
}

/* One row for all nodes that it hits at once. */
static void pick_fault(struct picker *picker, guint index)
{
    const struct record *record = picker->data->record;
    const struct fault_row *fault = &g_array_index(record->faults, struct fault_row, index);
    bool is_near = page_distance(picker->data, fault->time_ns) <= picker->others_ns;
    g_autofree char *band = is_near ? diagram_band_of(record, index) : NULL;
    if (band != NULL) {
        g_autofree char *words = diagram_describe_fault_briefly(record, fault);
        guint label = page_text(picker->data, words);
        struct page_row row = {
            .time_ns = fault->time_ns,
            .seq = fault->seq,
            .kind = PAGE_ROW_FAULT,
            .from = fault->node,
            .to = fault->peer,
            .label = label,
            .detail = page_text(picker->data, fault_info((enum fault_kind)fault->kind)->description),
        };
        add_row(picker, &row);
    }
}

static void choose_others(struct picker *picker)
{
    const struct record *record = picker->data->record;
    GArray *distances = g_array_new(FALSE, FALSE, sizeof(int64_t));
    for (guint i = 0; i < record->observations->len; i++) {
        const struct observation_row *said = &g_array_index(record->observations, struct observation_row, i);
        if (tells_much(said->observation.type)) {
            int64_t distance = page_distance(picker->data, said->time_ns);
            g_array_append_val(distances, distance);
        }
    }
    for (guint i = 0; i < record->faults->len; i++) {
        int64_t distance = page_distance(picker->data, g_array_index(record->faults, struct fault_row, i).time_ns);
        g_array_append_val(distances, distance);
    }
    picker->others_ns = page_radius_of(distances, page_most(picker->data, OTHERS_MAX));
    picker->data->others_ns = picker->others_ns;
    g_array_free(distances, TRUE);
}

/* ---- all of them --------------------------------------------------------------------------------------------------- */

static gint compare_rows(gconstpointer a, gconstpointer b)
{
    const struct page_row *left = a;
    const struct page_row *right = b;
    return (left->seq > right->seq) - (left->seq < right->seq);
}

static void print_rows(const struct picker *picker)
{
    struct page_data *data = picker->data;
    int64_t before_us = 0;
    page_begin_array(data, "rows");
    for (guint i = 0; i < picker->rows->len; i++) {
        const struct page_row *row = &g_array_index(picker->rows, struct page_row, i);
        page_add_time(data, row->time_ns, &before_us);
        page_add_number(data, row->kind);
        page_add_number(data, row->from);
        page_add_number(data, row->to);
        page_add_text(data, row->label);
        page_add_text(data, row->detail);
        page_add_number(data, row->subject);
        page_add_text(data, row->class_name);
        page_add_number(data, row->flags);
    }
    page_end_array(data);
    page_begin_array(data, "flights");
    for (guint i = 0; i < picker->rows->len; i++) {
        const struct page_row *row = &g_array_index(picker->rows, struct page_row, i);
        if (row->kind == PAGE_ROW_MESSAGE) {
            int64_t arrival_ns = row->flight_ns == RECORD_NEVER ? row->time_ns : row->time_ns + row->flight_ns;
            page_add_number(data, 2 * (arrival_ns / NS_PER_US - row->time_ns / NS_PER_US) + row->is_routine);
        }
    }
    page_end_array(data);
}

void page_add_rows(struct page_data *data)
{
    const struct record *record = data->record;
    struct picker picker = {.data = data,
                            .subjects = page_subjects_new(data),
                            .rows = g_array_new(FALSE, FALSE, sizeof(struct page_row)),
                            .fences = fences_new(),
                            .streams = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free)};
    bool has_messages = record->messages->len > 0;
    data->has_messages = has_messages;
    data->rows = has_messages ? record->messages->len : record->operations->len;
    choose_others(&picker);
    for (guint i = 0; i < record->faults->len; i++) {
        pick_fault(&picker, i);
    }
    if (has_messages) {
        choose_messages(&picker);
    } else {
        choose_operations(&picker);
    }
    g_autofree bool *is_overtaken = mishaps_find_overtaken(record);
    for (guint i = 0; i < record->messages->len; i++) {
        pick_message(&picker, &g_array_index(record->messages, struct message_row, i), is_overtaken[i]);
    }
    for (guint i = 0; !has_messages && i < record->operations->len; i++) {
        pick_operation(&picker, &g_array_index(record->operations, struct operation_row, i));
    }
    for (guint i = 0; i < record->observations->len; i++) {
        pick_observation(&picker, &g_array_index(record->observations, struct observation_row, i));
    }
    pick_changes(&picker);
    g_array_sort(picker.rows, compare_rows);
    print_rows(&picker);
    page_add_subjects(picker.subjects);
    page_subjects_free(picker.subjects);
    if (picker.is_rare != NULL) {
        g_hash_table_destroy(picker.is_rare);
    }
    g_hash_table_destroy(picker.streams);
    g_hash_table_destroy(picker.fences);
    g_array_free(picker.rows, TRUE);
}
