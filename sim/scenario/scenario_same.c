#include "sim/scenario/scenario_same.h"

#include <string.h>

#include "sim/base/files/text_file.h"
#include "sim/base/text/printable.h"
#include "sim/scenario/files_part.h"
#include "sim/scenario/scenario.h"
#include "sim/scenario/scenario_words.h"
#include "sim/syntax/data_comments.h"

#define STATEMENT "same-as"
#define BLANKS " \t\r\n"
#define SEPARATORS BLANKS ",:"

static const char *skip_comments(const char *text)
{
    for (text += strspn(text, BLANKS); *text == '#'; text += strspn(text, BLANKS)) {
        text += strcspn(text, "\n");
    }
    return text;
}

static bool has_statement(const char *text)
{
    text = skip_comments(text);
    return g_str_has_prefix(text, STATEMENT) && strcspn(text, BLANKS) == strlen(STATEMENT);
}

static char *refuse(const char *path, const char *word, const char *reason, GError **error)
{
    g_autofree char *shown = printable_text(word, MIN(strlen(word), 200));
    g_set_error(error, SCENARIO_ERROR, SCENARIO_ERROR_TEXT, "%s: '%s' %s", path, shown, reason);
    return NULL;
}

/* The words after the statement, without comments; NULL after the last. */
static char **arguments_of(const char *text)
{
    g_autoptr(GStrvBuilder) words = g_strv_builder_new();
    for (const char *at = skip_comments(skip_comments(text) + strlen(STATEMENT)); *at != '\0'; at = skip_comments(at)) {
        g_autofree char *word = g_strndup(at, strcspn(at, BLANKS));
        g_strv_builder_add(words, word);
        at += strlen(word);
    }
    return g_strv_builder_end(words);
}

/* It stops when the text is too long for a scenario, which the parser then says. */
static char *replace_words(const char *text, char *const *pairs)
{
    GString *result = g_string_new(NULL);
    while (*text != '\0' && result->len <= SCENARIO_OCTETS_MAX) {
        size_t length = MAX(strcspn(text, SEPARATORS), 1);
        char *const *pair = pairs;
        while (*pair != NULL && (strncmp(*pair, text, length) != 0 || (*pair)[length] != '=')) {
            pair++;
        }
        if (*pair == NULL) {
            g_string_append_len(result, text, (gssize)length);
        } else {
            g_string_append(result, *pair + length + 1);
        }
        text += length;
    }
    return g_string_free(result, FALSE);
}

char *scenario_same_text(const char *path, const char *octets, size_t length, char **origin, GError **error)
{
    g_autofree char *own = scenario_decode(path, octets, length, error);
    if (own == NULL || !has_statement(own)) {
        *origin = g_strdup(path);
        return own == NULL ? NULL : comments_of_file(own, path);
    }
    g_auto(GStrv) words = arguments_of(own);
    if (words[0] == NULL) {
        return refuse(path, STATEMENT, "needs the file of a scenario", error);
    }
    for (char **pair = words + 1; *pair != NULL; pair++) {
        const char *sign = strchr(*pair, '=');
        if (sign == NULL || sign == *pair || sign[1] == '\0') {
            return refuse(path, *pair, "is not OLD=NEW, and nothing else can follow '" STATEMENT " FILE'", error);
        }
    }
    *origin = FILES->protocol_path_find_fixed(path, words[0]);
    if (*origin == NULL) {
        return refuse(path, words[0], "is neither beside this scenario nor in the library", error);
    }
    gsize other_length = 0;
    g_autofree char *other = FILES->text_file_read(*origin, SCENARIO_OCTETS_MAX, &other_length, error);
    g_autofree char *text = other == NULL ? NULL : scenario_decode(*origin, other, other_length, error);
    if (text != NULL && has_statement(text)) {
        return refuse(path, words[0], "has '" STATEMENT "' too; name the file with the statements", error);
    }
    g_autofree char *replaced = text == NULL ? NULL : replace_words(text, words + 1);
    return replaced == NULL ? NULL : comments_of_file(replaced, *origin);
}

char *scenario_same_read(const char *path, char **origin, GError **error)
{
    gsize length = 0;
    g_autofree char *octets = FILES->text_file_read(path, SCENARIO_OCTETS_MAX, &length, error);
    return octets == NULL ? NULL : scenario_same_text(path, octets, length, origin, error);
}
