/* any_line.h -- What must hold for any line of an external program, for the parser's test and its fuzz target. */
#ifndef TESTS_SUPPORT_ANY_LINE_H
#define TESTS_SUPPORT_ANY_LINE_H

#include "protocol/base/ensure.h"
#include "sim/plugin/exec/exec_internal.h"
#include "tests/support/any_json.h"

static inline void any_value(struct bytes json)
{
    g_autoptr(GString) written = g_string_new(NULL);
    if (exec_show_message(json, written)) {
        ensure(json_is_compact(fields_of(written)));
    }
    for (struct json_item field = {0}; json_next(json, &field);) {
        any_value(field.value);
    }
}

/* Returns whether the line is of one kind. */
static inline bool any_line(const char *text, size_t length)
{
    g_autoptr(GString) json = g_string_new(NULL);
    struct exec_line line;
    if (!any_json(text, length) || !json_is_object(json_parse(text, length, json))) {
        return false;
    }
    any_value(fields_of(json));
    bool is_of_one_kind = exec_line_read(fields_of(json), &line);
    ensure(!is_of_one_kind ||
           json_member(fields_of(json), exec_key_names[line.kind]).data == line.values[line.kind].data);
    return is_of_one_kind;
}

#endif
