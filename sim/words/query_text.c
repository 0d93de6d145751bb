#include "sim/words/query_text.h"

#include <string.h>

static const char *next_line(const char *line)
{
    line += strcspn(line, "\n");
    return line + (*line == '\n');
}

void marked_text_add(GString *scenario, const char *mark, const char *name, const char *text)
{
    if (scenario->len > 0 && scenario->str[scenario->len - 1] != '\n') {
        g_string_append_c(scenario, '\n');
    }
    for (; *text != '\0'; text = next_line(text)) {
        g_string_append(g_string_append(g_string_append(scenario, mark), name), "| ");
        g_string_append_c(g_string_append_len(scenario, text, (gssize)strcspn(text, "\n")), '\n');
    }
}

char *marked_text_find(const char *scenario, const char *mark, const char *name)
{
    g_autofree char *start = g_strconcat(mark, name, "|", NULL);
    size_t length = strlen(start);
    GString *text = g_string_new(NULL);
    for (const char *line = scenario; *line != '\0'; line = next_line(line)) {
        if (strncmp(line, start, length) == 0) {
            const char *rest = line + length + (line[length] == ' ');
            g_string_append_c(g_string_append_len(text, rest, (gssize)strcspn(rest, "\n")), '\n');
        }
    }
    return g_string_free(text, text->len == 0);
}

void query_text_add(GString *scenario, const char *name, const char *sql)
{
    marked_text_add(scenario, QUERY_TEXT_MARK, name, sql);
}

char *query_text_find(const char *scenario, const char *name)
{
    return marked_text_find(scenario, QUERY_TEXT_MARK, name);
}
