/* Histories hold numbers, and files of earlier versions must go on meaning what they said: tests/data/stored-numbers.txt has them all. */
#include <glib.h>
#include <sqlite3.h>
#include <stdlib.h>
#include <string.h>

#include "protocol/commit/commit.h"
#include "protocol/observation.h"
#include "sim/store/store_schema.h"
#include "sim/world/fault.h"
#include "tests/support/test.h"

static sqlite3 *open_names(void)
{
    sqlite3 *database = NULL;
    CU_ASSERT_FATAL(sqlite3_open(":memory:", &database) == SQLITE_OK);
    for (size_t i = 0; store_schema_tables[i] != NULL; i++) {
        CU_ASSERT_FATAL(sqlite3_exec(database, store_schema_tables[i], NULL, NULL, NULL) == SQLITE_OK);
    }
    CU_ASSERT_FATAL(store_schema_fill_names(database) == SQLITE_OK);
    return database;
}

/* The first column of the first row, or NULL; the caller frees it. */
static char *ask(sqlite3 *database, const char *sql)
{
    sqlite3_stmt *statement = NULL;
    CU_ASSERT_FATAL(sqlite3_prepare_v2(database, sql, -1, &statement, NULL) == SQLITE_OK);
    bool found = sqlite3_step(statement) == SQLITE_ROW;
    char *text = found ? g_strdup((const char *)sqlite3_column_text(statement, 0)) : NULL;
    sqlite3_finalize(statement);
    return text;
}

/* What a number is called now: values of observations have names without a table. */
static char *name_now(sqlite3 *database, const char *table, int code)
{
    if (strcmp(table, "exit_reasons") == 0) {
        return g_strdup(exit_reason_name((enum exit_reason)code));
    }
    if (strcmp(table, "step_down_reasons") == 0) {
        return g_strdup(step_down_reason_name((enum step_down_reason)code));
    }
    if (strcmp(table, "drop_reasons") == 0) {
        return g_strdup(drop_reason_name((enum drop_reason)code));
    }
    if (strcmp(table, "commit_states") == 0) {
        return g_strdup(commit_state_name((uint32_t)code));
    }
    char *sql = g_strdup_printf("SELECT name FROM %s WHERE code = %d", table, code);
    char *name = ask(database, sql);
    g_free(sql);
    return name;
}

static void numbers_keep_their_meaning(void)
{
    char *content = NULL;
    CU_ASSERT_FATAL(g_file_get_contents("tests/data/stored-numbers.txt", &content, NULL, NULL));
    char **lines = g_strsplit(content, "\n", -1);
    sqlite3 *database = open_names();
    unsigned count = 0;
    for (size_t i = 0; lines[i] != NULL; i++) {
        if (lines[i][0] == '#' || lines[i][0] == '\0') {
            continue;
        }
        char **words = g_strsplit(lines[i], " ", 3);
        CU_ASSERT_FATAL(g_strv_length(words) == 3);
        char *name = name_now(database, words[0], atoi(words[1]));
        CHECK_TEXT(name, words[2]);
        g_free(name);
        g_strfreev(words);
        count++;
    }
    CHECK(count > 200);
    sqlite3_close(database);
    g_strfreev(lines);
    g_free(content);
}

/* SQL cannot call fault_ends_process(). */
static void the_view_of_leaders_knows_what_ends_a_process(void)
{
    sqlite3 *database = open_names();
    char *view = ask(database, "SELECT sql FROM sqlite_master WHERE name = 'v_leaders'");
    CU_ASSERT_FATAL(view != NULL);
    for (int32_t kind = 0; kind < FAULT_KIND_COUNT; kind++) {
        char *quoted = g_strdup_printf("'%s'", fault_info((enum fault_kind)kind)->name);
        CHECK_INT(strstr(view, quoted) != NULL, fault_ends_process(kind));
        g_free(quoted);
    }
    g_free(view);
    sqlite3_close(database);
}

static const struct test_case cases[] = {
    {"numbers keep their meaning", numbers_keep_their_meaning},
    {"the view of leaders knows what ends a process", the_view_of_leaders_knows_what_ends_a_process},
    {NULL, NULL},
};

const struct test_suite test_suite_stored_numbers = {"stored-numbers", cases};
