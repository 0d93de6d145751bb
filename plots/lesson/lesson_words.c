/* The parts of a lesson's sentences. */
#include <string.h>

#include "plots/diagram/diagram.h"
#include "plots/lesson/lesson_builder.h"
#include "protocol/wire/op.h"
#include "sim/base/text/printable.h"
#include "sim/clients/script.h"

#define SEQUENCE_DIGITS 10U
#define NAMES_MAX 5U
#define VALUE_MAX 24U /* bytes */
#define PATH_SHOWN_MAX 48U

const char *words_of(struct lesson_builder *builder, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    return g_string_chunk_insert_const(builder->texts, text);
}

const char *words_taken(struct lesson_builder *builder, char *text)
{
    g_autofree char *line = printable_line(text);
    g_free(text);
    return g_string_chunk_insert_const(builder->texts, line);
}

const char *words_of_node(struct lesson_builder *builder, int32_t node)
{
    return node < 0 ? "its server" : words_taken(builder, node_name_of(builder->record, node));
}

const char *words_of_nodes(struct lesson_builder *builder, const GArray *nodes)
{
    g_autoptr(GString) text = g_string_new(NULL);
    guint named = nodes->len > NAMES_MAX ? 1 : nodes->len;
    for (guint i = 0; i < named; i++) {
        g_string_append(text, i == 0 ? "" : i + 1 == nodes->len ? " and " : ", ");
        g_string_append(text, words_of_node(builder, g_array_index(nodes, int32_t, i)));
    }
    return named < nodes->len ? words_of(builder, "%s and %u others", text->str, nodes->len - named)
                              : words_of(builder, "%s", text->str);
}

const char *words_of_servers(struct lesson_builder *builder, uint64_t numbers)
{
    g_autoptr(GArray) nodes = g_array_new(FALSE, FALSE, sizeof(int32_t));
    for (int32_t node = 0; node < (int32_t)builder->record->nodes->len; node++) {
        int64_t number = record_node_at(builder->record, node)->server;
        if (number > 0 && number < 64 && (numbers >> number & 1) != 0) {
            numbers &= ~(UINT64_C(1) << number);
            g_array_append_val(nodes, node);
        }
    }
    return words_of_nodes(builder, nodes);
}

const char *words_of_server(struct lesson_builder *builder, int64_t number)
{
    return words_of_node(builder, record_server_node(builder->record, number));
}

const char *words_of_zxid(struct lesson_builder *builder, int64_t zxid)
{
    return words_of(builder, "%u.%u", (unsigned)zxid_epoch(zxid), (unsigned)zxid_counter(zxid));
}

const char *words_of_duration(struct lesson_builder *builder, int64_t length_ns)
{
    double ms = (double)length_ns / 1e6;
    return ms >= 9950  ? words_of(builder, "%.0f s", ms / 1000)
           : ms >= 995 ? words_of(builder, "%.2g s", ms / 1000)
           : ms >= 10  ? words_of(builder, "%.0f ms", ms)
                       : words_of(builder, "%.2g ms", ms);
}

static const char *shortened(struct lesson_builder *builder, struct pool_text text, gsize most)
{
    struct bytes octets = record_octets(builder->record, text);
    g_autofree char *printable = printable_text(octets.length > 0 ? (const char *)octets.data : "", bytes_size(octets));
    GString *shown = g_string_new(printable);
    if (shown->len > most) {
        g_string_append(
            g_string_truncate(shown, (gsize)(g_utf8_find_prev_char(shown->str, shown->str + most) - shown->str)), "…");
    }
    return words_taken(builder, g_string_free(shown, FALSE));
}

/* Of a sequential znode's name, only the number tells anything: "/lock/#3". */
static const char *words_of_path(struct lesson_builder *builder, struct pool_text pooled)
{
    g_autofree char *path = record_copy(builder->record, pooled);
    size_t length = strlen(path);
    if (length <= SEQUENCE_DIGITS || strspn(path + length - SEQUENCE_DIGITS, "0123456789") != SEQUENCE_DIGITS) {
        return shortened(builder, pooled, PATH_SHOWN_MAX);
    }
    guint64 number = g_ascii_strtoull(path + length - SEQUENCE_DIGITS, NULL, 10);
    const char *name = strrchr(path, '/');
    return words_taken(
        builder, g_strdup_printf("%.*s/#%" G_GUINT64_FORMAT, name == NULL ? 0 : (int)(name - path), path, number));
}

static const char *write_words(struct lesson_builder *builder, const struct operation_row *call, bool has_parents)
{
    const char *path = words_of_path(builder, call->result_path.length > 0 ? call->result_path : call->path);
    const char *slash = has_parents ? NULL : strrchr(path, '/');
    path = slash == NULL || slash == path ? path : slash + 1;
    struct pool_text data = call->opcode == OP_GET_DATA ? call->result_data : call->data;
    if (call->opcode == OP_SET_DATA || call->opcode == OP_GET_DATA ||
        (opcode_is_create(call->opcode) && data.length > 0)) {
        return words_of(builder, "%s = %s", path, data.length > 0 ? shortened(builder, data, VALUE_MAX) : "\"\"");
    }
    const char *name = words_taken(builder, record_word(builder->record, WORD_OPERATION, call->opcode));
    return words_of(builder, "%s%s%s", opcode_is_create(call->opcode) ? "create" : name, *path == '\0' ? "" : " ",
                    path);
}

const char *words_of_write(struct lesson_builder *builder, const struct operation_row *call)
{
    return write_words(builder, call, true);
}

const char *words_of_brief_write(struct lesson_builder *builder, const struct operation_row *call)
{
    return write_words(builder, call, false);
}

const char *words_of_minority(struct lesson_builder *builder, const struct timeline *timeline)
{
    const struct electorate *electorate = &timeline->electorate;
    uint64_t running = 0;
    for (guint node = 0; node < builder->record->nodes->len; node++) {
        bool runs = condition_look(&timeline->nodes[node], LOOK_USUAL) == LOOK_USUAL;
        running |= runs ? electorate_bit(record_node_at(builder->record, node)) & electorate->voters : 0;
    }
    int count = __builtin_popcountll(running);
    if (electorate->count == 0 || electorate_holds(electorate, running)) {
        return NULL;
    }
    return count == 0 ? "no server runs"
                      : words_of(builder, "%d of %u servers %s no %s", count, electorate->count,
                                 count == 1 ? "is" : "are", electorate->is_hierarchical ? "quorum" : "majority");
}

const struct script *script_of_client(const struct lesson_builder *builder, int32_t client)
{
    uint32_t number = 0;
    for (int32_t node = 0; node <= client; node++) {
        number += record_node_at(builder->record, node)->server == 0;
    }
    return script_of(builder->order->scenario->scripts, number);
}

const char *words_of_tie(struct lesson_builder *builder, int32_t client)
{
    uint32_t servers = 0;
    for (int32_t node = 0; node < (int32_t)builder->record->nodes->len; node++) {
        servers += record_node_at(builder->record, node)->is_server;
    }
    const struct script *script = script_of_client(builder, client);
    if (script == NULL || script->server_count == 0 || 2 * script->server_count > servers) {
        return "";
    }
    uint64_t numbers = 0;
    for (uint32_t i = 0; i < script->server_count; i++) {
        numbers |= UINT64_C(1) << script->servers[i];
    }
    return words_of(builder, " The scenario ties %s to %s.", words_of_node(builder, client),
                    words_of_servers(builder, numbers));
}

const char *words_of_cause(struct lesson_builder *builder, const struct outage_phase *phase)
{
    return words_taken(builder,
                       g_strndup(phase->text, phase->first_clause > 0 ? phase->first_clause : strlen(phase->text)));
}
