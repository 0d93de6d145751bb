/* An operation of a client as two arrows: what it asked for, and what it was told. */
#include <string.h>

#include "checker/explanations/own_requests.h"
#include "checker/history/explain.h"
#include "plots/diagram/diagram.h"
#include "protocol/base/text.h"
#include "protocol/wire/op.h"
#include "sim/base/text/printable.h"
#include "sim/record/fields/fields_text.h"

#define PATH_SHOWN_MAX 400U
#define NAME_SHOWN_MAX 60
#define CHILD_SHOWN_MAX 12U
#define VALUE_MAX 24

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
        return own_answer_text(record, operation);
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
