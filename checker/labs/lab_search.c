/* A test that tries all orders of events: `zksim explore` searches, and `zksim replay` tells what it found. */
#include <signal.h>
#include <string.h>
#include <sys/resource.h>

#include <glib/gstdio.h>

#include "checker/explore/monitors/monitor.h"
#include "checker/labs/lab.h"
#include "protocol/base/ensure.h"
#include "sim/host/installed.h"
#include "sim/text/json.h"
#include "sim/words/shell_word.h"

/* Runs between fork and exec. */
static void limit_time(gpointer seconds)
{
    struct rlimit limit;
    if (*(const rlim_t *)seconds > 0 && getrlimit(RLIMIT_CPU, &limit) == 0) {
        limit.rlim_cur = MIN(limit.rlim_cur, *(const rlim_t *)seconds);
        setrlimit(RLIMIT_CPU, &limit);
        setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
    }
}

/* Takes over the problem, which is no fault of the student's. */
static void blame_machine(GError *problem, GError **error)
{
    g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_MACHINE, "the search cannot start: %s", problem->message);
    g_error_free(problem);
}

/* A student's nodes can use up the memory, but they can neither kill the search nor fill the disk. */
static bool is_machines_fault(int status, const char *said)
{
    return WIFSIGNALED(status) ? WTERMSIG(status) == SIGKILL
                               : WEXITSTATUS(status) == STATUS_MACHINE && strstr(said, ENSURE_MEMORY) == NULL;
}

/* What the command prints, in a new string; "" if it has used up its CPU seconds, where 0 is no limit.  NULL with an
 * error when it could not do its work. */
static char *output_of(const char *const *arguments, rlim_t seconds, GError **error)
{
    g_autoptr(GStrvBuilder) words = g_strv_builder_new();
    g_autofree char *program = installed_program();
    g_strv_builder_add(words, program);
    for (; *arguments != NULL; arguments++) {
        g_strv_builder_add(words, *arguments);
    }
    g_auto(GStrv) command = g_strv_builder_end(words);
    g_autofree char *output = NULL;
    g_autofree char *said = NULL;
    GError *problem = NULL;
    int status = 0;
    if (!g_spawn_sync(NULL, command, NULL, G_SPAWN_DEFAULT, limit_time, &seconds, &output, &said, &status, &problem)) {
        blame_machine(problem, error);
        return NULL;
    }
    if (seconds > 0 && WIFSIGNALED(status) && WTERMSIG(status) == SIGXCPU) {
        return g_strdup("");
    }
    if (is_machines_fault(status, said)) {
        g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_MACHINE, "the search has no result: %s",
                    *said == '\0' ? "it was killed" : g_strchomp(said));
        return NULL;
    }
    if (!WIFEXITED(status) || WEXITSTATUS(status) > STATUS_BROKEN || *output == '\0') {
        g_set_error_literal(error, USAGE_ERROR, 0, *said == '\0' ? "the search died" : g_strchomp(said));
        return NULL;
    }
    return g_steal_pointer(&output);
}

#define IS_VIOLATED "SELECT 1 FROM json_each(?1, '$.verdicts') WHERE json_extract(value, '$.verdict') = 'violated'"

/* A limit that the scenario sets ends a search on every machine alike.  Out of memory, it says nothing. */
#define IS_CONCLUSIVE "SELECT 1 WHERE json_extract(?1, '$.end_reason') IN ('complete', 'states', 'depth')"

#define IS_CUT_OFF "SELECT 1 WHERE json_extract(?1, '$.end_reason') = 'states'"
#define IDLE_RULES                                                                                                     \
    "SELECT json_extract(value, '$.rule') FROM json_each(?1, '$.rules') WHERE json_extract(value, '$.checked') = 0 "   \
    "AND json_extract(value, '$.verdict') = 'holds'"
#define UNSEEN_LINES                                                                                                   \
    "SELECT json_extract(value, '$.line') FROM json_each(?1, '$.sometimes') WHERE json_extract(value, '$.seen') = 0"

static bool matches(const char *json, const char *sql)
{
    sqlite3_stmt *rows = json_query(json, sql);
    bool has_row = sqlite3_step(rows) == SQLITE_ROW;
    json_query_end(rows);
    return has_row;
}

/* The report that `zksim replay` writes beside the schedule, in a new string.  The ending of its name chooses the form. */
static char *report_of(const char *schedule, const char *ending, GError **error)
{
    g_autofree char *path = g_strconcat(schedule, ending, NULL);
    g_autofree char *verdicts = output_of((const char *const[]){"replay", schedule, "--report", path, NULL}, 0, error);
    char *report = NULL;
    if (verdicts != NULL) {
        g_file_get_contents(path, &report, NULL, error);
    }
    g_unlink(path);
    return report;
}

static bool tell(const struct lab_part *part, const char *schedule, struct lab_result *result, GError **error)
{
    g_autofree char *report = report_of(schedule, ".txt", error);
    if (report == NULL) {
        return false;
    }
    /* The first paragraph and the last name the temporary schedule, which the student cannot use. */
    const char *first = strstr(report, "\n\n");
    const char *last = g_strrstr(report, "\n\n");
    GString *why = first == last ? g_string_new(report) : g_string_new_len(first + 2, last - first);
    g_string_append(why, "To see it again, in the folder of your file:\n  zksim explore");
    shell_add_path(why, part->scenario);
    g_string_append(why, " -o found.schedule\n  zksim replay found.schedule\n");
    result->why = g_string_free(why, FALSE);
    result->page = report_of(schedule, ".html", error);
    return result->page != NULL;
}

static const struct bound_rule *find_rule(const struct bound_rules *rules, const char *text)
{
    for (uint32_t i = 0; i < rules->count; i++) {
        if (g_strcmp0(rules->all[i].text, text) == 0) {
            return &rules->all[i];
        }
    }
    return NULL;
}

/* A protocol that does nothing breaks no rule on any path. */
static void judge_idle_rules(const char *name, const struct scenario *scenario, const char *json, GString *reason,
                             GString *notes)
{
    struct bound_rules rules;
    struct record *names = record_new();
    simulation_describe(scenario, &(struct simulation_options){0}, names);
    rules_bind(names, &rules);
    record_free(names);
    sqlite3_stmt *rows = json_query(json, IDLE_RULES);
    while (sqlite3_step(rows) == SQLITE_ROW) {
        const struct bound_rule *rule = find_rule(&rules, (const char *)sqlite3_column_text(rows, 0));
        if (rule != NULL && !rule_can_be_followed(rule)) {
            g_string_append_printf(notes, "  %s: an exploration cannot follow '%s'\n", name, rule->text);
        } else if (rule != NULL && !rule->may_be_idle) {
            g_string_append_printf(reason, "In no order of events did '%s' have anything to check.\n", rule->text);
        }
    }
    json_query_end(rows);
}

static void judge_without_violation(const struct lab_part *part, const struct scenario *scenario, const char *json,
                                    GString *reason, GString *notes)
{
    g_autofree char *name = g_path_get_basename(part->scenario);
    if (*json == '\0' || !matches(json, IS_CONCLUSIVE)) {
        g_string_append_printf(reason,
                               "The search through all orders of events ran out of %s, so it says nothing.\n"
                               "Look for variables, such as counters, that make equal states differ.\n",
                               *json == '\0' ? "CPU time" : "memory");
        return;
    }
    if (matches(json, IS_CUT_OFF)) {
        g_string_append_printf(notes, "  %s: the search stopped at its limit of states\n", name);
    }
    judge_idle_rules(name, scenario, json, reason, notes);
    sqlite3_stmt *rows = json_query(json, UNSEEN_LINES);
    while (sqlite3_step(rows) == SQLITE_ROW) {
        g_string_append_printf(reason, "The test demands '%s', and that happened in no order of events.\n",
                               (const char *)sqlite3_column_text(rows, 0));
    }
    json_query_end(rows);
}

bool lab_search(const struct lab_part *part, const struct scenario *scenario, GString *reason, GString *notes,
                struct lab_result *result, GError **error)
{
    GError *problem = NULL;
    g_autofree char *folder = g_dir_make_tmp("zksim-XXXXXX", &problem);
    if (folder == NULL) {
        blame_machine(problem, error);
        return false;
    }
    g_autofree char *schedule = g_build_filename(folder, "found.schedule", NULL);
    /* `explore time` is time on the wall, which a busy machine uses up.  So it becomes a limit of CPU time. */
    rlim_t seconds = (scenario->explore.time_ns + NS_PER_SECOND - 1) / NS_PER_SECOND;
    const char *const command[] = {
        "explore", part->scenario, "--format", "json", "-o", schedule, seconds == 0 ? NULL : "--time=720h", NULL};
    g_autofree char *json = output_of(command, seconds, error);
    bool ok = json != NULL;
    if (ok && *json != '\0' && matches(json, IS_VIOLATED)) {
        ok = tell(part, schedule, result, error);
    } else if (ok) {
        judge_without_violation(part, scenario, json, reason, notes);
    }
    g_unlink(schedule);
    g_rmdir(folder);
    return ok;
}
