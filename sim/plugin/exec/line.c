#include "sim/plugin/exec/line.h"

#include <string.h>

#define REPLACEMENT 0xfffdU

const char *const exec_key_names[KEY_COUNT] = {
    [KEY_BODY] = "body",
    [KEY_ARM] = "arm",
    [KEY_DISARM] = "disarm",
    [KEY_ANSWER] = "answer",
    [KEY_APPEND] = "append",
    [KEY_SYNC] = "sync",
    [KEY_REPLACE] = "replace",
    [KEY_OBSERVE] = "observe",
    [KEY_BECOME] = "become",
    [KEY_PRINT] = "print",
    [KEY_ZK] = "zk",
    [KEY_RANDOM] = "random",
    [KEY_CLOCK] = "clock",
    [KEY_RARELY] = "rarely",
    [KEY_DONE] = "done",
    [KEY_FAIL] = "fail",
    [KEY_EXIT] = "exit",
    [KEY_ZKSIM] = "zksim",
    [KEY_VARIABLES] = "variables",
    [KEY_STATE] = "state",
    [KEY_DEST] = "dest",
    [KEY_MS] = "ms",
    [KEY_JITTER] = "jitter",
    [KEY_RESULT] = "result",
    [KEY_VALUE] = "value",
    [KEY_DATA] = "data",
    [KEY_VALUES] = "values",
    [KEY_TRACE] = "trace",
    [KEY_PATH] = "path",
    [KEY_THEN] = "then",
    [KEY_WATCH] = "watch",
    [KEY_VERSION] = "version",
    [KEY_EPHEMERAL] = "ephemeral",
    [KEY_SEQUENTIAL] = "sequential",
};

/* ---- lines ---- */

static bool is_blank(char character)
{
    return character == ' ' || character == '\t' || character == '\r';
}

static bool is_mark(char character)
{
    return character != '\0' && strchr("{}[]:,", character) != NULL;
}

/* A blank between two other characters than marks stays, or `1 2` would become valid. */
bool exec_line_compact(const char *text, size_t length, GString *json)
{
    size_t start = json->len;
    char *first = g_string_set_size(json, start + length)->str + start;
    char *to = first;
    bool is_in_string = false;
    for (size_t i = 0; i < length; i++) {
        char character = text[i];
        if (!is_in_string && is_blank(character) &&
            (to == first || i + 1 == length || is_blank(text[i + 1]) || is_mark(text[i + 1]) || is_mark(to[-1]))) {
            continue;
        }
        *to++ = character;
        if (character == '\\' && i + 1 < length) {
            *to++ = text[++i];
        }
        is_in_string = is_in_string != (character == '"');
    }
    g_string_truncate(json, start + (size_t)(to - first));
    return *first == '{' && fields_are_valid((struct bytes){(const uint8_t *)first, (int32_t)(to - first)});
}

bool exec_is_named(const struct field *field, const char *name)
{
    size_t length = bytes_size(field->name);
    return length > 0 && field->name.data[0] == (uint8_t)name[0] &&
           strncmp(name, (const char *)field->name.data, length) == 0 && name[length] == '\0';
}

bool exec_line_read(struct bytes json, struct exec_line *line)
{
    int kinds = 0;
    *line = (struct exec_line){.text = json};
    for (struct field field = {0}; fields_next(json, &field);) {
        int key = field.value.data[0] == 'n' ? KEY_COUNT : 0;
        while (key < KEY_COUNT && !exec_is_named(&field, exec_key_names[key])) {
            key++;
        }
        if (key < KEY_KINDS) {
            line->kind = (enum line_key)key;
            kinds++;
        }
        if (key < KEY_COUNT) {
            line->values[key] = field.value;
        }
    }
    return kinds == 1;
}

/* ---- values ---- */

struct bytes exec_member(struct bytes json, const char *name)
{
    for (struct field field = {0}; json.data != NULL && fields_next(json, &field);) {
        if (exec_is_named(&field, name) && field.value.data[0] != 'n') {
            return field.value;
        }
    }
    return bytes_null();
}

bool exec_integer(struct bytes json, int64_t *number)
{
    if (json.data == NULL) {
        return false;
    }
    int sign = json.data[0] == '-' ? -1 : 1;
    *number = 0;
    for (int32_t i = sign < 0; i < json.length; i++) {
        if (!g_ascii_isdigit(json.data[i]) || __builtin_mul_overflow(*number, 10, number) ||
            __builtin_add_overflow(*number, sign * (json.data[i] - '0'), number)) {
            return false;
        }
    }
    return true;
}

static gunichar four_digits(const char *at)
{
    gunichar value = 0;
    for (int i = 0; i < 4; i++) {
        value = value << 4 | (gunichar)g_ascii_xdigit_value(at[i]);
    }
    return value;
}

/* Half a surrogate pair becomes U+FFFD. */
static gunichar take_character(const char **place)
{
    static const char letters[] = "\"\\/bfnrt", meanings[] = "\"\\/\b\f\n\r\t";
    const char *at = *place;
    if (at[0] != '\\') {
        *place += g_unichar_to_utf8(g_utf8_get_char(at), NULL);
        return g_utf8_get_char(at);
    }
    if (at[1] != 'u') {
        *place += 2;
        return (gunichar)meanings[strcspn(letters, (const char[]){at[1], '\0'})];
    }
    gunichar high = four_digits(at + 2);
    gunichar low = at[6] == '\\' && at[7] == 'u' ? four_digits(at + 8) : 0;
    bool is_pair = (high & 0xfc00) == 0xd800 && (low & 0xfc00) == 0xdc00;
    *place += is_pair ? 12 : 6;
    return is_pair ? 0x10000 + ((high & 0x3ff) << 10 | (low & 0x3ff)) : (high & 0xf800) == 0xd800 ? REPLACEMENT : high;
}

static bool read_string(struct bytes json, bool is_text, GString *text)
{
    g_string_truncate(text, 0);
    if (json.data == NULL || json.data[0] != '"') {
        return false;
    }
    for (const char *at = (const char *)json.data + 1; *at != '"';) {
        gunichar character = *at > 0 && *at != '\\' ? (gunichar)*at++ : take_character(&at);
        if (character < (is_text ? 0x80U : 0x100U)) {
            g_string_append_c(text, (char)character);
        } else if (is_text) {
            g_string_append_unichar(text, character);
        } else {
            return false;
        }
    }
    return true;
}

bool exec_text(struct bytes json, GString *text)
{
    return read_string(json, true, text);
}

bool exec_octets(struct bytes json, GString *octets)
{
    return read_string(json, false, octets);
}

void exec_add_octets(GString *json, const void *octets, size_t size)
{
    g_string_append_c(json, '"');
    for (size_t i = 0; i < size; i++) {
        uint8_t octet = ((const uint8_t *)octets)[i];
        if (octet < ' ' || octet > '~') {
            g_string_append_printf(json, "\\u%04x", octet);
            continue;
        }
        if (octet == '"' || octet == '\\') {
            g_string_append_c(json, '\\');
        }
        g_string_append_c(json, (char)octet);
    }
    g_string_append_c(json, '"');
}
