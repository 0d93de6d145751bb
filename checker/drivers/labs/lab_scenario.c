/* A scenario that the student completes: it may cause some faults, and change nothing else. */
#include <string.h>

#include "checker/drivers/labs/lab.h"
#include "sim/base/files/input_file.h"
#include "sim/base/files/text_file.h"
#include "sim/scenario/protocol_path.h"
#include "sim/scenario/scenario_words.h"
#include "sim/syntax/data_comments.h"
#include "sim/syntax/scenario_editor.h"

static bool may_be_added(enum statement_kind kind)
{
    return statement_info(kind)->duty == DUTY_FAULT || kind == STATEMENT_THEN_CLIENT || kind == STATEMENT_THEN_ASK;
}

/* The other lines, except the title, as written but with single blanks.  NULL after the last. */
static char **lines_of(const char *text)
{
    g_autoptr(owned_statements) all = statements_new(text, 0);
    g_autoptr(GStrvBuilder) kept = g_strv_builder_new();
    for (struct scenario_line line = {0}; statements_next(all, STATEMENT_ANY, &line);) {
        bool is_fixed = !line.words[0].is_chosen &&
                        !(line_first_kind(line.raw) == STATEMENT_THEN && line.words[line.count > 1].is_chosen);
        if (!is_fixed ||
            (!may_be_added(line.kind) && line.kind != STATEMENT_TITLE)) { /* a seed could choose any kind */
            g_autofree char *plain = statement_written(&line);
            g_strv_builder_add(kept, plain);
        }
    }
    return g_strv_builder_end(kept);
}

/* A student may name the file in Python where the frame names the one in C. */
static bool is_same_line(const char *frame, const char *own)
{
    g_autofree char *translated = g_str_has_prefix(frame, "protocol ") ? protocol_path_translate(frame) : NULL;
    return own != NULL && (strcmp(frame, own) == 0 || g_strcmp0(translated, own) == 0);
}

static void compare(char **frame, char **own, GString *why)
{
    while (*frame != NULL && is_same_line(*frame, *own)) {
        frame++;
        own++;
    }
    if (*frame != NULL && *own != NULL) {
        g_string_printf(why, "the line '%s' was '%s': only faults may be added", *own, *frame);
    } else if (*frame != NULL) {
        g_string_printf(why, "the line '%s' is missing", *frame);
    } else if (*own != NULL) {
        g_string_printf(why, "the line '%s' is new: only faults may be added", *own);
    }
}

static void check_kinds(const struct lab_test *test, const struct scenario *scenario, GString *why)
{
    for (guint i = 0; i < scenario->faults->len && why->len == 0; i++) {
        const struct scenario_fault *fault = &g_array_index(scenario->faults, struct scenario_fault, i);
        if (!g_strv_contains((const char *const *)test->faults, fault_info(fault->kind)->name)) {
            g_autofree char *allowed = g_strjoinv(", ", test->faults);
            g_string_printf(why, "line %u: '%s' shows something else; these faults may be used here: %s", fault->line,
                            fault->text, allowed);
        }
    }
}

/* Returns the text as the parser sees it.  No comment of a student may stand in for one of the lab's files. */
static char *read_text(const char *path, bool is_students, GError **error)
{
    gsize length = 0;
    if (input_is_special(path)) {
        g_set_error(error, USAGE_ERROR, 0, "%s is not a regular file", path);
        return NULL;
    }
    g_autofree char *octets = text_file_read(path, SCENARIO_OCTETS_MAX, &length, error);
    g_autofree char *text = octets == NULL ? NULL : scenario_decode(path, octets, length, error);
    return text == NULL ? NULL : comments_of_file(text, is_students ? NULL : path);
}

/* The lab's stricter scenario, with the protocol and the faults of the student's. */
static struct scenario *load_stricter(const struct lab_part *part, const struct scenario *own, uint64_t seed,
                                      GError **error)
{
    g_autofree char *stricter = read_text(part->stricter, false, error);
    if (stricter == NULL) {
        return NULL;
    }
    g_autofree char *others = editor_without(stricter, STATEMENT_BIT(STATEMENT_PROTOCOL));
    struct scenario_editor *editor = editor_new("");
    if (own->plugins.program != NULL) {
        editor_add(editor, "protocol %s", own->plugins.program->full_path);
    }
    editor_add(editor, "%s", others);
    for (struct scenario_line line = {0}; statements_next(own->statements, STATEMENT_ANY, &line);) {
        if (may_be_added(line.kind)) {
            editor_add(editor, "%s", line.whole);
        }
    }
    g_autofree char *text = editor_finish(editor);
    return scenario_parse(part->stricter, text, strlen(text), seed, run_vocabulary(), error);
}

/* The lines are compared before they are parsed, because a line can name a file that the parser reads or compiles. */
struct scenario *lab_load_own(const struct lab_test *test, const struct lab_part *part, const char *path, uint64_t seed,
                              GString *why, GError **error)
{
    g_autofree char *frame_text = read_text(part->frame, false, error);
    g_autofree char *text = frame_text == NULL ? NULL : read_text(path, true, error);
    if (text == NULL) {
        return NULL;
    }
    g_auto(GStrv) frame = lines_of(frame_text);
    g_auto(GStrv) lines = lines_of(text);
    compare(frame, lines, why);
    struct scenario *own =
        why->len > 0 ? NULL : scenario_parse(path, text, strlen(text), seed, run_vocabulary(), error);
    if (own == NULL) {
        return NULL;
    }
    check_kinds(test, own, why);
    if (why->len == 0 && part->stricter == NULL) {
        return own;
    }
    struct scenario *scenario = why->len > 0 ? NULL : load_stricter(part, own, seed, error);
    scenario_free(own);
    return scenario;
}
