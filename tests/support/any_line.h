/* any_line.h -- What must hold for any line of an external program, for the parser's test and its fuzz target. */
#ifndef TESTS_SUPPORT_ANY_LINE_H
#define TESTS_SUPPORT_ANY_LINE_H

#include "protocol/base/ensure.h"
#include "sim/plugin/exec/exec_internal.h"

static inline void any_value(struct bytes json)
{
    g_autoptr(GString) text = g_string_new(NULL);
    g_autoptr(GString) written = g_string_new(NULL);
    g_autoptr(GString) again = g_string_new(NULL);
    int64_t number = 0;
    ensure(exec_text(json, text) == (json.data[0] == '"'));
    ensure(strlen(text->str) < text->len || g_utf8_validate(text->str, -1, NULL));
    if (exec_octets(json, text)) {
        exec_add_octets(written, text->str, text->len);
        ensure(fields_are_valid(fields_of(written)) && exec_octets(fields_of(written), again));
        ensure(g_string_equal(text, again));
    }
    if (exec_integer(json, &number)) {
        g_string_append_len(g_string_truncate(text, 0), (const char *)json.data, json.length);
        ensure(number == g_ascii_strtoll(text->str, NULL, 10));
    }
    if (exec_show_message(json, g_string_truncate(written, 0))) {
        ensure(fields_are_valid(fields_of(written)));
    }
    for (struct field field = {0}; fields_next(json, &field);) {
        any_value(field.value);
    }
}

/* Returns whether the line is of one kind. */
static inline bool any_line(const char *text, size_t length)
{
    g_autoptr(GString) json = g_string_new(NULL);
    g_autoptr(GString) again = g_string_new(NULL);
    struct exec_line line;
    if (!exec_line_compact(text, length, json)) {
        return false;
    }
    ensure(strcspn(json->str, "\n") == json->len);
    ensure(exec_line_compact(json->str, json->len, again) && g_string_equal(json, again));
    any_value(fields_of(json));
    bool is_of_one_kind = exec_line_read(fields_of(json), &line);
    ensure(!is_of_one_kind ||
           exec_member(fields_of(json), exec_key_names[line.kind]).data == line.values[line.kind].data);
    return is_of_one_kind;
}

#endif
