/* An operation of a client as two arrows: what it asked for, and what it was told. */
#include <string.h>

#include "checker/history/explain.h"
#include "checker/history/requests.h"
#include "plots/diagram/diagram.h"
#include "protocol/base/text.h"
#include "protocol/wire/op.h"
#include "sim/base/text/printable.h"
#include "sim/record/fields/fields_text.h"

#define PATH_SHOWN_MAX 400U
#define NAME_SHOWN_MAX 60
#define CHILD_SHOWN_MAX 12U
#define VALUE_MAX 24
#define OWN_TEXT_MAX 40U

static void add_value(GString *text, const struct record *record, struct pool_text value)
{
    struct bytes octets = record_octets(record, value);
    bool is_long = octets.length > VALUE_MAX;
    explain_octets(text, is_long ? (struct bytes){octets.data, (int32_t)text_boundary(octets, VALUE_MAX)} : octets);
    g_string_append(text, is_long ? ".." : "");
}

char *diagram_describe_request(const struct record *record, const struct operation_row *operation)
{
    char *name = record_word(record, WORD_OPERATION, operation->opcode);
    struct bytes path = record_octets(record, operation->path);
    GString *text = g_string_new(name);
    g_free(name);
    if (path.length > 0) {
        g_string_append_printf(text, " %.*s", path.length, (const char *)path.data);
        printable_shorten(text, 0, PATH_SHOWN_MAX);
    }
    if (operation->data.length > 0) {
        g_string_append(text, " = ");
        add_value(text, record, operation->data);
    }
    return g_string_free(text, FALSE);
}

char *diagram_describe_reply(const struct record *record, const struct operation_row *operation)
{
    if (operation->opcode >= OBSERVE_PLUGIN_FIRST && operation->outcome != OUTCOME_OK) {
        return diagram_describe_own_answer(record, operation);
    }
    GString *text = g_string_new(NULL);
    if (operation->opcode == OP_GET_DATA && operation->error == ZOK) {
        add_value(text, record, operation->result_data);
    } else {
        explain_error(text, operation->error);
    }
    if (operation->stat >= 0) {
        const struct stat_row *stat = record_stat_at(record, operation->stat);
        g_string_append_printf(text, ", version %d", stat->version);
    }
    return g_string_free(text, FALSE);
}

static void add_own_text(GString *text, const struct record *record, struct pool_text pooled)
{
    g_autofree char *words = record_copy(record, pooled);
    gsize start = text->len;
    g_string_append_printf(text, "%s%s", start == 0 || *words == '\0' ? "" : " ", g_strdelimit(words, "\n", ' '));
    fields_cut(text, start, OWN_TEXT_MAX);
}

char *diagram_describe_own_request(const struct record *record, const struct operation_row *request)
{
    g_autofree char *name = record_word(record, WORD_OPERATION, request->opcode);
    GString *text = g_string_new(name);
    add_own_text(text, record, request->path);
    add_own_text(text, record, request->data);
    return g_string_free(text, FALSE);
}

bool diagram_is_own_read(const struct record *record, const struct operation_row *request)
{
    g_autofree char *name = record_word(record, WORD_OPERATION, request->opcode);
    return strcmp(name, "read") == 0 || strcmp(name, "get") == 0;
}

char *diagram_describe_own_answer(const struct record *record, const struct operation_row *request)
{
    GString *text = g_string_new(request->outcome == OUTCOME_OK       ? ""
                                 : request_is_mismatch(request)       ? "refused: mismatch"
                                 : request->outcome == OUTCOME_FAILED ? "refused"
                                                                      : "maybe");
    add_own_text(text, record, request->result_data);
    if (text->len == 0) {
        g_string_append(text, diagram_is_own_read(record, request) ? "nothing" : "ok");
    }
    return g_string_free(text, FALSE);
}

const char *diagram_find_value(const char *text, const char *from, const char *value)
{
    size_t length = strlen(value);
    for (const char *at = length == 0 ? NULL : strstr(from, value); at != NULL; at = strstr(at + 1, value)) {
        bool continues = at > text && g_ascii_isalnum(at[-1]) && g_ascii_isalnum(at[0]);
        if (!continues && !(g_ascii_isalnum(at[length - 1]) && g_ascii_isalnum(at[length]))) {
            return at;
        }
    }
    return NULL;
}

/* The last characters of a long text; if possible they begin with a word. */
static const char *end_of_text(const char *text)
{
    const char *least = g_utf8_find_next_char(text + strlen(text) - OWN_TEXT_MAX + strlen("... "), NULL);
    const char *word = least;
    while (*word != '\0' && g_ascii_isalnum(word[-1])) {
        word = g_utf8_find_next_char(word, NULL);
    }
    return *word == '\0' ? least : word;
}

char *diagram_describe_own_answer_about(const struct record *record, const struct operation_row *request,
                                        const char *value)
{
    g_autofree char *text = g_strdelimit(record_copy(record, request->result_data), "\n", ' ');
    size_t length = strlen(value);
    if (request->outcome != OUTCOME_OK || strlen(text) <= OWN_TEXT_MAX) {
        return diagram_describe_own_answer(record, request);
    }
    const char *first = length > OWN_TEXT_MAX ? NULL : diagram_find_value(text, text, value);
    if (first == NULL) {
        return g_strconcat("... ", end_of_text(text), NULL);
    }
    const char *second = diagram_find_value(text, first + length, value), *end = first + length;
    GString *out = g_string_new(first == text ? "" : "... ");
    g_string_append(out, value);
    if (second != NULL) {
        g_string_append_printf(out, "%s%s", second == end ? "" : " ... ", value);
        end = second + length;
    }
    g_string_append(out, *end == '\0' ? "" : " ...");
    return g_string_free(out, FALSE);
}

static bool is_answered(const struct operation_row *operation)
{
    return operation->server >= 0 && operation->returned_ns != RECORD_NEVER;
}

/* A multi is named with its first part, which is the next row. */
static char *describe_with_part(const struct record *record, const struct operation_row *operation)
{
    int64_t id = operation - &g_array_index(record->operations, struct operation_row, 0) + 1;
    if (id == record->operations->len || operation[1].parent != id) {
        return diagram_describe_request(record, operation);
    }
    g_autofree char *first = diagram_describe_request(record, operation + 1);
    return g_strdup_printf("multi: %s%s", first,
                           id + 1 < record->operations->len && operation[2].parent == id ? ", ..." : "");
}

char *diagram_name_write(const struct record *record, const struct operation_row *write)
{
    g_autofree char *name =
        record_word(record, WORD_OPERATION, opcode_is_create(write->opcode) ? OP_CREATE : write->opcode);
    return g_strconcat("the ", name, NULL);
}

char *diagram_describe_whole_request(const struct record *record, const struct operation_row *operation)
{
    g_autofree char *request = describe_with_part(record, operation);
    return g_strconcat(request, operation->watch ? " with a watch" : "", NULL);
}

static char *describe_children(const struct record *record, const struct operation_row *operation)
{
    g_autofree char *names = g_strdelimit(record_copy(record, operation->children), "\n", ' ');
    GString *text = g_string_new(*names == '\0' ? "no children" : "children");
    g_auto(GStrv) each = g_strsplit(names, " ", -1);
    for (char **name = each; *name != NULL; name++) { /* a recipe's names differ at their ends */
        size_t length = strlen(*name);
        bool is_cut = strlen(names) > NAME_SHOWN_MAX - strlen("children ") && length > CHILD_SHOWN_MAX + strlen("..") &&
                      g_str_is_ascii(*name);
        g_string_append_printf(text, " %s%s", is_cut ? ".." : "", is_cut ? *name + length - CHILD_SHOWN_MAX : *name);
    }
    fields_cut(text, 0, NAME_SHOWN_MAX);
    return g_string_free(text, FALSE);
}

char *diagram_describe_whole_reply(const struct record *record, const struct operation_row *operation)
{
    g_autofree char *reply = diagram_describe_reply(record, operation);
    if (operation->children.length >= 0 && operation->error == ZOK) {
        return describe_children(record, operation);
    }
    g_autofree char *made = record_copy(record, operation->result_path);
    bool is_new_name = operation->result_path.length > operation->path.length && strrchr(made, '/') != NULL;
    return is_new_name ? g_strdup_printf("%s, made %.*s", reply, NAME_SHOWN_MAX, strrchr(made, '/') + 1)
                       : g_strdup(reply);
}

char *diagram_describe_event(const struct record *record, const struct event_row *event)
{
    const char *name = event_type_name(event->type);
    struct bytes path = record_octets(record, event->path);
    if (event->type == EVENT_NONE) { /* the wire tap's note, which no server sent */
        return path.length <= 0 ? g_strdup("turns out to have forgotten its watches")
                                : g_strdup_printf("may or may not watch %.*s", path.length, (const char *)path.data);
    }
    return g_strdup_printf("event %s %.*s", name == NULL ? "?" : name, MAX(path.length, 0), (const char *)path.data);
}

static void add_request(struct diagram *diagram, const struct operation_row *operation)
{
    char *request = diagram_describe_whole_request(diagram->record, operation);
    char *label = g_strconcat(request, is_answered(operation) ? "" : ": no answer", NULL);
    struct diagram_row row = {is_answered(operation) ? DIAGRAM_ARROW : DIAGRAM_NOTE,
                              operation->invoked_ns,
                              operation->invoked_seq,
                              operation->client,
                              operation->server,
                              .arrives = is_answered(operation) ? operation->returned_seq : 0,
                              .label = label};
    diagram_add(diagram, &row);
    g_free(label);
    g_free(request);
}

static void add_reply(struct diagram *diagram, const struct operation_row *operation)
{
    char *label = diagram_describe_whole_reply(diagram->record, operation);
    struct diagram_row row = {DIAGRAM_ARROW,     operation->returned_ns, operation->returned_seq,
                              operation->server, operation->client,      .arrives = operation->returned_seq,
                              .label = label};
    diagram_add(diagram, &row);
    g_free(label);
}

void diagram_add_operation(struct diagram *diagram, const struct operation_row *operation)
{
    add_request(diagram, operation);
    if (is_answered(operation)) {
        add_reply(diagram, operation);
    }
}
