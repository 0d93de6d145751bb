#include "sim/words/query_text.h"

#include <string.h>

static const char *next_line(const char *line)
{
    line += strcspn(line, "\n");
    return line + (*line == '\n');
}

void query_text_add(GString *scenario, const char *name, const char *sql)
{
    if (scenario->len > 0 && scenario->str[scenario->len - 1] != '\n') {
        g_string_append_c(scenario, '\n');
    }
    for (; *sql != '\0'; sql = next_line(sql)) {
        g_string_append(g_string_append(g_string_append(scenario, QUERY_TEXT_MARK), name), "| ");
        g_string_append_c(g_string_append_len(scenario, sql, (gssize)strcspn(sql, "\n")), '\n');
    }
}

char *query_text_find(const char *scenario, const char *name)
{
    g_autofree char *mark = g_strconcat(QUERY_TEXT_MARK, name, "|", NULL);
    size_t length = strlen(mark);
    GString *sql = g_string_new(NULL);
    for (const char *line = scenario; *line != '\0'; line = next_line(line)) {
        if (strncmp(line, mark, length) == 0) {
            const char *rest = line + length + (line[length] == ' ');
            g_string_append_c(g_string_append_len(sql, rest, (gssize)strcspn(rest, "\n")), '\n');
        }
    }
    return g_string_free(sql, sql->len == 0);
}
