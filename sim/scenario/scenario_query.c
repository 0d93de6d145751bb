#include "sim/scenario/scenario_query.h"

#include <string.h>

#include "sim/base/files/text_file.h"
#include "sim/scenario/files_part.h"
#include "sim/scenario/own_code_part.h"
#include "sim/scenario/scenario_same.h"
#include "sim/store/sql_part.h"
#include "sim/syntax/data_comments.h"

static void check_size(struct scenario_line *line, uint32_t word, const char *sql)
{
    unsigned lines = 0;
    for (; *sql != '\0'; sql++) {
        lines += *sql == '\n' || sql[1] == '\0';
    }
    if (lines > QUERY_LINES_MAX) {
        line_fail_limit(line, word, QUERY_LINES_MAX, "lines in this query", "divide it among several rules");
    }
}

static void add_file(struct scenario_line *line, uint32_t word, struct scenario *scenario)
{
    const char *name = line->words[word].text;
    g_autofree char *folder = g_path_get_dirname(line->file);
    g_autofree char *path = g_build_filename(folder, name, NULL);
    if (strchr(name, '/') != NULL || !g_file_test(path, G_FILE_TEST_IS_REGULAR)) {
        g_autofree char *advice = OWN_CODE->protocol_path_advice(line->file, line->raw, name);
        line_fail(line, word, "there is no file '%.200s' in the folder of the scenario%s", name, advice);
        return;
    }
    g_autoptr(GError) problem = NULL;
    gsize length = 0;
    g_autofree char *octets = FILES->text_file_read(path, QUERY_OCTETS_MAX, &length, &problem);
    g_autofree char *sql = octets == NULL ? NULL : text_decode(name, octets, length, QUERY_OCTETS_MAX, &problem);
    if (sql == NULL) {
        line_fail(line, word, "%s%s", problem->message,
                  problem->code == SCENARIO_ERROR_LIMIT ? "; divide it among several rules" : "");
        return;
    }
    check_size(line, word, sql);
    g_autoptr(GString) text = g_string_new(NULL);
    comments_add_file(text, COMMENT_QUERY, name, sql);
    statements_append(scenario->statements, text->str);
}

void scenario_take_query(struct scenario_line *line, uint32_t word, struct scenario *scenario)
{
    if (scenario->statements == NULL) {
        line_fail(line, word, "a query rule cannot leave a word to 'choose'; write the rule out");
        return;
    }
    const char *name = line->words[word].text;
    g_autofree char *sql = comments_query(scenario_text(scenario), name);
    if (sql == NULL) {
        add_file(line, word, scenario);
        sql = comments_query(scenario_text(scenario), name);
    }
    g_autoptr(GError) problem = NULL;
    const struct query *query = line->failed ? NULL : SQL->query_prepare(sql == NULL ? "" : sql, &problem);
    if (problem != NULL) {
        line_fail(line, word, "%s:%s", name, g_strdelimit(problem->message, "\n", ' '));
    } else if (query != NULL) {
        scenario->plugins.needs_messages |= SQL->query_reads_messages(query);
        scenario->plugins.needs_fields |= SQL->query_reads_fields(query);
    }
}

/* The rest of the scenario cannot be parsed without loading its protocol. */
char *scenario_read_with_queries(const char *path, GError **error)
{
    g_autofree char *origin = NULL;
    g_autofree char *text = scenario_same_read(path, &origin, error);
    if (text == NULL) {
        return NULL;
    }
    g_autofree struct scenario *scenario = g_new0(struct scenario, 1);
    g_autoptr(owned_statements) all = statements_new(text, 1);
    scenario->statements = all;
    bool ok = true;
    for (struct scenario_line line = {0}; ok && statements_next(all, STATEMENT_ALWAYS, &line);) {
        struct rule rule;
        rule_read(&line, &rule);
        if (rule.kind == RULE_QUERY && !line.failed) {
            line.file = origin;
            line.error = error;
            scenario_take_query(&line, rule.other.word, scenario);
            ok = !line.failed;
        }
    }
    return ok ? g_strdup(statements_text(all)) : NULL;
}
