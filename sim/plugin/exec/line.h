/* line.h -- Reads one line that an external program has written (docs/reference/line-protocol.md).
 *
 * It knows no names of the protocol and keeps no state.  The values point into the line.
 */
#ifndef SIM_PLUGIN_EXEC_LINE_H
#define SIM_PLUGIN_EXEC_LINE_H

#include <string.h>

#include "sim/fields/fields.h"

static inline struct bytes exec_bytes(const char *text)
{
    return (struct bytes){(const uint8_t *)text, (int32_t)strlen(text)};
}

/* A line has exactly one of the keys before KEY_KINDS, which says what it is. */
enum line_key {
    /* outputs */
    KEY_BODY,
    KEY_ARM,
    KEY_DISARM,
    KEY_ANSWER,
    KEY_APPEND,
    KEY_SYNC,
    KEY_REPLACE,
    KEY_OBSERVE,
    KEY_BECOME,
    KEY_PRINT,
    KEY_ZK,
    /* questions */
    KEY_RANDOM,
    KEY_CLOCK,
    KEY_RARELY,
    /* the last line of an answer */
    KEY_DONE,
    KEY_FAIL,
    KEY_EXIT,
    KEY_ZKSIM,
    KEY_VARIABLES,
    KEY_STATE,

    KEY_KINDS,
    KEY_DEST = KEY_KINDS,
    KEY_MS,
    KEY_JITTER,
    KEY_RESULT,
    KEY_VALUE,
    KEY_DATA,
    KEY_VALUES,
    KEY_TRACE,
    KEY_PATH,
    KEY_THEN,
    KEY_WATCH,
    KEY_VERSION,
    KEY_EPHEMERAL,
    KEY_SEQUENTIAL,
    KEY_COUNT,
};

extern const char *const exec_key_names[KEY_COUNT];

struct exec_line {
    enum line_key kind;
    struct bytes text;
    struct bytes values[KEY_COUNT]; /* `data` is NULL for a key that is missing or null */
};

static inline bool exec_line_has(const struct exec_line *line, enum line_key key)
{
    return line->values[key].data != NULL;
}

/* Appends the line to `json` in the form of fields.h.  Returns false if it is no JSON object; `json` is then unusable. */
bool exec_line_compact(const char *text, size_t length, GString *json);

/* Takes a compact line apart.  Returns false unless it is of exactly one kind. */
bool exec_line_read(struct bytes json, struct exec_line *line);

bool exec_is_named(const struct field *field, const char *name);

/* Returns the value of an object's member; its `data` is NULL if there is none. */
struct bytes exec_member(struct bytes json, const char *name);

/* These return false for a missing value, and for one of another type.  A string replaces the content of `text`. */
bool exec_integer(struct bytes json, int64_t *number);
bool exec_text(struct bytes json, GString *text);     /* in UTF-8 */
bool exec_octets(struct bytes json, GString *octets); /* a byte for each character, which is at most U+00FF */

/* Appends the string that exec_octets() reads as these bytes. */
void exec_add_octets(GString *json, const void *octets, size_t size);

#endif
