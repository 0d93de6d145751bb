/* Parses the names and the data in the operations of recipes: see tracker.h. */
#include <string.h>

#include "checker/passes/recipe_conformance/tracker.h"
#include "protocol/wire/jute.h"

#define DIGITS_MAX 18

bool operation_matches(const struct recipe_operation *operation, int32_t opcode, const char *name)
{
    if (operation->opcode != opcode) {
        return false;
    }
    size_t length = strlen(name);
    return length > 0 && name[length - 1] == '*' ? strncmp(operation->name, name, length - 1) == 0
                                                 : strcmp(operation->name, name) == 0;
}

bool operation_found_own(const struct tracker *tracker, const struct recipe_operation *operation)
{
    return operation->is_ok && operation->stat.ephemeral_owner == tracker->state.session;
}

char **operation_children(const struct tracker *tracker, const struct recipe_operation *operation)
{
    struct bytes list = record_octets(tracker->history->record, operation->row->children);
    char *text = g_strndup(list.length > 0 ? (const char *)list.data : "", bytes_size(list));
    char **names = g_strsplit(text, "\n", -1);
    g_free(text);
    return names;
}

int64_t data_number(struct bytes data)
{
    int32_t start = data.length;
    while (start > 0 && data.length - start < DIGITS_MAX && g_ascii_isdigit(data.data[start - 1])) {
        start--;
    }
    int64_t number = start < data.length ? 0 : -1;
    for (int32_t i = start; i < data.length; i++) {
        number = 10 * number + (data.data[i] - '0');
    }
    return number;
}

int64_t name_number(const char *name)
{
    return data_number(bytes_of(name));
}

bool data_is(struct bytes data, const char *format, ...)
{
    char text[TRACKER_NAME_MAX];
    va_list arguments;
    va_start(arguments, format);
    g_vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    return bytes_equal(data, bytes_of(text));
}
