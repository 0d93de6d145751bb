#include "checker/explanations/own_requests.h"

#include <string.h>

#include "checker/history/requests.h"
#include "sim/record/fields/fields_text.h"

#define OWN_TEXT_MAX 40U

static void add_own_text(GString *text, const struct record *record, struct pool_text pooled)
{
    g_autofree char *words = record_copy(record, pooled);
    gsize start = text->len;
    g_string_append_printf(text, "%s%s", start == 0 || *words == '\0' ? "" : " ", g_strdelimit(words, "\n", ' '));
    fields_cut(text, start, OWN_TEXT_MAX);
}

char *own_request_text(const struct record *record, const struct operation_row *request)
{
    g_autofree char *name = record_word(record, WORD_OPERATION, request->opcode);
    GString *text = g_string_new(name);
    add_own_text(text, record, request->path);
    add_own_text(text, record, request->data);
    return g_string_free(text, FALSE);
}

bool own_request_is_read(const struct record *record, const struct operation_row *request)
{
    g_autofree char *name = record_word(record, WORD_OPERATION, request->opcode);
    return strcmp(name, "read") == 0 || strcmp(name, "get") == 0;
}

char *own_answer_text(const struct record *record, const struct operation_row *request)
{
    GString *text = g_string_new(request->outcome == OUTCOME_OK       ? ""
                                 : request_is_mismatch(request)       ? "refused: mismatch"
                                 : request->outcome == OUTCOME_FAILED ? "refused"
                                                                      : "maybe");
    add_own_text(text, record, request->result_data);
    if (text->len == 0) {
        g_string_append(text, own_request_is_read(record, request) ? "nothing" : "ok");
    }
    return g_string_free(text, FALSE);
}

const char *own_text_find_value(const char *text, const char *from, const char *value)
{
    size_t length = strlen(value);
    for (const char *at = length == 0 ? NULL : strstr(from, value); at != NULL; at = strstr(at + 1, value)) {
        bool continues = at > text && g_ascii_isalnum(at[-1]) && g_ascii_isalnum(at[0]);
        if (!continues && !(g_ascii_isalnum(at[length - 1]) && g_ascii_isalnum(at[length]))) {
            return at;
        }
    }
    return NULL;
}

/* The last characters of a long text; if possible they begin with a word. */
static const char *end_of_text(const char *text)
{
    const char *least = g_utf8_find_next_char(text + strlen(text) - OWN_TEXT_MAX + strlen("... "), NULL);
    const char *word = least;
    while (*word != '\0' && g_ascii_isalnum(word[-1])) {
        word = g_utf8_find_next_char(word, NULL);
    }
    return *word == '\0' ? least : word;
}

char *own_answer_text_about(const struct record *record, const struct operation_row *request, const char *value)
{
    g_autofree char *text = g_strdelimit(record_copy(record, request->result_data), "\n", ' ');
    size_t length = strlen(value);
    if (request->outcome != OUTCOME_OK || strlen(text) <= OWN_TEXT_MAX) {
        return own_answer_text(record, request);
    }
    const char *first = length > OWN_TEXT_MAX ? NULL : own_text_find_value(text, text, value);
    if (first == NULL) {
        return g_strconcat("... ", end_of_text(text), NULL);
    }
    const char *second = own_text_find_value(text, first + length, value), *end = first + length;
    GString *out = g_string_new(first == text ? "" : "... ");
    g_string_append(out, value);
    if (second != NULL) {
        g_string_append_printf(out, "%s%s", second == end ? "" : " ... ", value);
        end = second + length;
    }
    g_string_append(out, *end == '\0' ? "" : " ...");
    return g_string_free(out, FALSE);
}
