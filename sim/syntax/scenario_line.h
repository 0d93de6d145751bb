/* scenario_line.h -- One line of a scenario as words with places, and how its parser complains.
 *
 * Model:  a cursor over words.  line_take_...() consumes one; the first problem is kept as the line's error and makes every later call
 *         return something harmless, so that parse functions need no branches: test line->failed once at the end.
 * The scenario*.c files use this, and the lines of schedules (sim/world/move_text.c, sim/run/schedules/schedule.c).
 */
#ifndef SIM_SYNTAX_SCENARIO_LINE_H
#define SIM_SYNTAX_SCENARIO_LINE_H

#include <glib.h>

#include "protocol/base/random.h"
#include "sim/base/files/scenario_error.h"
#include "sim/base/text/quantity.h"
#include "sim/syntax/statement_kind.h"

#define SCENARIO_LINE_OCTETS_MAX (64U << 10) /* of a statement, unless it has LINE_LONG */
#define SCENARIO_TIME_NS_MAX (INT64_C(7) * 24 * 3600 * 1000000000)

/* Drawn anew each time it is needed, in nanoseconds. */
struct span {
    int64_t least, most;
};

struct word {
    const char *text; /* ends with NUL */
    uint32_t column;  /* from 1, in octets */
    bool is_chosen;   /* `choose` has drawn it */
};

struct scenario_line {
    const char *file;
    const char *raw;   /* without comment and blanks at its end */
    const char *whole; /* of a statement: with them */
    uint32_t number;
    enum statement_kind kind;
    guint place;            /* for statements_next() */
    uint32_t choices, pick; /* of a statement: how many lines `choose` makes of it, and which one this is */
    struct word *words;
    uint32_t count, next;
    uint32_t end_column;  /* just behind the last word */
    struct random random; /* for what this line leaves open */
    const struct scenario_vocabulary *vocabulary;
    const struct scenario_commit *commit;           /* of the lines before: its sites are targets */
    const struct scenario_plugins *plugins;         /* the same: its nodes, and what its protocol calls things */
    const struct scenario_members *members;         /* the same: the ids and hosts of its servers */
    const struct scenario_datacenters *datacenters; /* the same */
    const GArray *workloads;                        /* the same: master-worker has targets of its own */
    GStringChunk *storage;                          /* words made here */
    bool failed;
    GError **error;
};

/* A table of names for suggestions: by index, NULL after the last. */
typedef const char *(name_list)(const void *self, size_t index);

/* Splits line->raw into words.  `|` stands alone; a # at the start of a word begins a comment.  line_clear() frees the words and
 * `storage`, which is new unless the line had one. */
void line_split(struct scenario_line *line);
void line_clear(struct scenario_line *line);

/* The length of a line without its comment and the blanks before that. */
size_t line_stripped_length(const char *start, size_t length);

/* The kind of statement that a line's first word names; after `choose`, its first alternative. */
enum statement_kind line_first_kind(const char *start);

/* As text_plain_blanks(), for the lines of a scenario or a schedule.  Titles, quoted data and queries keep their bytes. */
void lines_plain_blanks(char *text);

/* A statement with LINE_QUOTES may have "quoted data", which is one word.  In it, \" is a quote and \\ a backslash.
 * Returns what such a word stands for in a new string, or NULL if the word is not quoted. */
char *line_unquote(const char *word);

/* Appends the text as a quoted word. */
void line_quote(GString *out, const char *text);

/* Whether the word is an absolute path without empty names. */
bool line_is_path(const char *word);

/* Whether alternatives (a|b|c) follow the word at that place. */
bool line_begins_choice(const struct scenario_line *line, uint32_t index);

/* "file:line:column: message" at a word (at the end of the line if there is no such word). */
void line_fail(struct scenario_line *line, uint32_t word, const char *format, ...) G_GNUC_PRINTF(3, 4);

/* Fails with "more than MOST WHAT; REMEDY", as SCENARIO_ERROR_LIMIT. */
void line_fail_limit(struct scenario_line *line, uint32_t word, unsigned most, const char *what, const char *remedy);

/* As line_fail(), with "; did you mean 'x'?" when a known name is near, else with the list if it is short. */
void line_fail_unknown(struct scenario_line *line, uint32_t word, const char *what, const char *text, name_list *names,
                       const void *self);

/* As line_fail(), for a line that lacks this. */
void line_fail_lacking(struct scenario_line *line, uint32_t word, enum line_lack lack, const char *message);

/* As line_fail(), with the name that may have been meant. */
void line_fail_near(struct scenario_line *line, uint32_t word, const char *message, const char *near);

/* The next word, or NULL at the end; does not consume it. */
const char *line_peek(const struct scenario_line *line);

/* Consumes the next word if it is this one. */
bool line_accept(struct scenario_line *line, const char *word);

/* Consumes the next word; without one fails with "expected WHAT" and returns "". */
const char *line_take(struct scenario_line *line, const char *what);

/* Consumes the rest of the line, such as a file's name with blanks, and returns it as written, even `choose`. */
const char *line_take_rest(struct scenario_line *line, const char *what);

/* A quantity, or one drawn from a range of two. */
int64_t line_take_quantity(struct scenario_line *line, enum quantity quantity, int64_t least, int64_t most);

/* A time to be drawn later. */
struct span line_take_span(struct scenario_line *line);

/* Both ends of LEAST..MOST (or the same twice), read from a text that word number `word` contains. */
bool line_read_range(struct scenario_line *line, uint32_t word, const char *text, enum quantity quantity,
                     int64_t *least, int64_t *most);

/* Fails unless all words were consumed. */
void line_end(struct scenario_line *line);

/* The words from `first` up to the next one to take, with one blank between them, in a new string. */
char *line_text(const struct scenario_line *line, uint32_t first);

/* The nearest of the names, if it is near enough to be what was meant; NULL otherwise. */
const char *nearest_name(const char *text, name_list *names, const void *self);

/* "unknown WHAT 'TEXT'", and the nearest name, or all if there are few, or where they are listed; in a new string. */
char *unknown_name(const char *what, const char *text, name_list *names, const void *self);

/* For tables of strings with NULL after the last. */
name_list name_in_strings;

#endif
