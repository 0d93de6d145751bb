/* A test that tries all orders of events: `zksim explore` searches, and `zksim replay` tells what it found. */
#include <glib/gstdio.h>

#include "sim/cmd/cli/installed.h"
#include "sim/cmd/labs/lab.h"
#include "sim/cmd/render/json.h"
#include "sim/words/shell_word.h"

/* What the command prints, in a new string; NULL with an error when it could not do its work. */
static char *output_of(const char *const *arguments, GError **error)
{
    char *program = installed_program();
    char *command[8] = {program};
    char *output = NULL;
    char *said = NULL;
    int status = 0;
    for (size_t i = 0; arguments[i] != NULL; i++) {
        command[i + 1] = g_strdup(arguments[i]);
    }
    bool ran = g_spawn_sync(NULL, command, NULL, G_SPAWN_DEFAULT, NULL, NULL, &output, &said, &status, error);
    bool is_answer = ran && WIFEXITED(status) && WEXITSTATUS(status) <= STATUS_BROKEN;
    if (ran && !is_answer) {
        g_set_error_literal(error, COMMAND_ERROR, 0, *said == '\0' ? "the search died" : g_strchomp(said));
    }
    for (size_t i = 0; command[i] != NULL; i++) {
        g_free(command[i]);
    }
    g_free(said);
    if (!is_answer) {
        g_clear_pointer(&output, g_free);
    }
    return output;
}

#define IS_VIOLATED "SELECT 1 FROM json_each(?1, '$.verdicts') WHERE json_extract(value, '$.verdict') = 'violated'"

/* A limit that the scenario sets ends a search on every machine alike.  Out of memory or time, it says nothing. */
#define IS_CONCLUSIVE "SELECT 1 WHERE json_extract(?1, '$.end_reason') IN ('complete', 'states', 'depth')"

static bool matches(const char *json, const char *sql)
{
    sqlite3_stmt *rows = json_query(json, sql);
    bool has_row = sqlite3_step(rows) == SQLITE_ROW;
    json_query_end(rows);
    return has_row;
}

static bool tell(const struct lab_part *part, const char *schedule, const char *page, struct lab_result *result,
                 GError **error)
{
    char *story = output_of((const char *const[]){"replay", schedule, "--report", page, NULL}, error);
    if (story == NULL) {
        return false;
    }
    GString *path = g_string_new(NULL);
    shell_add_path(path, part->scenario);
    result->why = g_strdup_printf("%s\nTo see it again, in the folder of your file:\n  zksim explore%s -o "
                                  "found.schedule\n  zksim replay found.schedule\n",
                                  story, path->str);
    g_string_free(path, TRUE);
    g_free(story);
    return g_file_get_contents(page, &result->page, NULL, error);
}

bool lab_search(const struct lab_part *part, const struct scenario *scenario, struct lab_result *result, GError **error)
{
    (void)scenario;
    char *folder = g_dir_make_tmp("zksim-XXXXXX", error);
    if (folder == NULL) {
        return false;
    }
    char *schedule = g_build_filename(folder, "found.schedule", NULL);
    char *page = g_build_filename(folder, "found.html", NULL);
    char *json =
        output_of((const char *const[]){"explore", part->scenario, "--format", "json", "-o", schedule, NULL}, error);
    bool ok = json != NULL;
    if (ok && matches(json, IS_VIOLATED)) {
        ok = tell(part, schedule, page, result, error);
    } else if (ok && !matches(json, IS_CONCLUSIVE)) {
        g_set_error(error, COMMAND_ERROR, 0, "the search did not come to an end: %s", json);
        ok = false;
    }
    g_unlink(schedule);
    g_unlink(page);
    g_rmdir(folder);
    g_free(json);
    g_free(schedule);
    g_free(page);
    g_free(folder);
    return ok;
}
