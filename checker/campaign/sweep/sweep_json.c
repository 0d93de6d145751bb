#include "checker/campaign/sweep/sweep_json.h"

#include <sqlite3.h>
#include <string.h>

#include "checker/runs/repeat.h"
#include "sim/words/shell_word.h"

#include "sim/run/saved_simulation.h"

#define SHARDS_MAX 1000000

enum query {
    QUERY_LINE,
    QUERY_COUNT,
    QUERY_VERDICTS,
    QUERY_RULES,
    QUERY_FAILURES,
    QUERY_PARTS,
    QUERY_SCENARIOS,
    QUERY_MOMENTS,
    QUERY_OWN_MOMENTS,
    QUERY_PAIRS,
    QUERY_TOTAL,
};

#define MEMBER(name) "json_extract(value, '$." name "')"

static const char *const queries[QUERY_TOTAL] = {
    [QUERY_LINE] = "SELECT json_extract(?1, '$.summary'), json_extract(?1, '$.scenario'), json_extract(?1, '$.seed'), "
                   "json_extract(?1, '$.digest'), json_extract(?1, '$.version'), json_extract(?1, '$.simulation')",
    [QUERY_COUNT] = "SELECT json_extract(?1, ?2)",
    [QUERY_VERDICTS] = "SELECT " MEMBER("guarantee") ", " MEMBER("holds") ", " MEMBER("violated") ", " MEMBER(
        "unknown") ", " MEMBER("nothing_to_check") " FROM json_each(?1, '$.verdicts')",
    [QUERY_RULES] =
        "SELECT value, " MEMBER("scenario") ", json_extract(value, '$.' || ?3) FROM json_each(?1, '$.' || ?2)",
    [QUERY_FAILURES] =
        "SELECT json_extract(value, '$.signature'), json_extract(value, '$.scenario'), json_extract(value, '$.seed'), "
        "json_extract(value, '$.events'), json_extract(value, '$.count'), json_extract(value, '$.command'), "
        "(SELECT CASE WHEN count(DISTINCT json_extract(value, '$.options')) = 1 "
        "THEN min(json_extract(value, '$.options')) END FROM json_each(?1, '$.parts')), "
        "json_extract(value, '$.cause_summary') FROM json_each(?1, '$.different_failures')",
    [QUERY_PARTS] = "SELECT " MEMBER("scenarios") ", " MEMBER("options") ", " MEMBER("first_seed") ", " MEMBER(
        "last_seed") ", " MEMBER("shard") ", " MEMBER("shards") ", " MEMBER("due") ", " MEMBER("runs") //
    " FROM json_each(?1, '$.parts')",
    [QUERY_SCENARIOS] = "SELECT value FROM json_each(?1)",
    [QUERY_MOMENTS] = "SELECT " MEMBER("moment") ", " MEMBER("runs") " FROM json_each(?1, '$.coverage.moments')",
    [QUERY_OWN_MOMENTS] =
        "SELECT " MEMBER("moment") ", " MEMBER("runs") " FROM json_each(?1, '$.coverage.own_moments')",
    [QUERY_PAIRS] = "SELECT " MEMBER("first") ", " MEMBER("then") ", " MEMBER("at") ", " MEMBER("runs") ", " MEMBER(
        "first_run") " FROM json_each(?1, '$.coverage.pairs')",
};

struct sweep_json {
    sqlite3 *reader; /* an empty database: its functions read JSON */
    sqlite3_stmt *statements[QUERY_TOTAL];
    uint32_t unnumbered; /* the simulation of the last runs, should their summary not say it; 0: there were none */
};

struct sweep_json *sweep_json_new(GError **error)
{
    struct sweep_json *json = g_new0(struct sweep_json, 1);
    bool ok = sqlite3_open(":memory:", &json->reader) == SQLITE_OK;
    for (size_t i = 0; i < QUERY_TOTAL && ok; i++) {
        ok = sqlite3_prepare_v2(json->reader, queries[i], -1, &json->statements[i], NULL) == SQLITE_OK;
    }
    if (!ok) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_IO, "this SQLite cannot read JSON: %s",
                    sqlite3_errmsg(json->reader));
        sweep_json_free(json);
        return NULL;
    }
    return json;
}

void sweep_json_free(struct sweep_json *json)
{
    for (size_t i = 0; i < QUERY_TOTAL; i++) {
        sqlite3_finalize(json->statements[i]);
    }
    sqlite3_close(json->reader);
    g_free(json);
}

char *sweep_json_trim(char *line, size_t length, GError **error)
{
    static const char mark[] = "\xef\xbb\xbf";
    if (length >= 2 && (memcmp(line, "\xff\xfe", 2) == 0 || memcmp(line, "\xfe\xff", 2) == 0)) {
        g_set_error(error, USAGE_ERROR, 0, "this is UTF-16 text; save it as UTF-8");
        return NULL;
    }
    if (!g_utf8_validate(line, (gssize)length, NULL)) {
        g_set_error(error, USAGE_ERROR, 0, "not a line of 'zksim sweep --format json': it is not text");
        return NULL;
    }
    return g_strstrip(line + (strncmp(line, mark, strlen(mark)) == 0 ? strlen(mark) : 0));
}

/* ---- values ------------------------------------------------------------------------------------------------------------ */

static sqlite3_stmt *ask(struct sweep_json *json, enum query query, const char *text)
{
    sqlite3_stmt *statement = json->statements[query];
    sqlite3_reset(statement);
    sqlite3_bind_text(statement, 1, text, -1, SQLITE_STATIC);
    return statement;
}

static const char *text_of(sqlite3_stmt *row, int column)
{
    const char *text = (const char *)sqlite3_column_text(row, column);
    return text == NULL ? "" : text;
}

/* False, once and for all, if there is no number. */
static uint64_t number_of(sqlite3_stmt *row, int column, bool *ok)
{
    int type = sqlite3_column_type(row, column);
    *ok = *ok && (type == SQLITE_INTEGER || type == SQLITE_FLOAT);
    return (uint64_t)sqlite3_column_int64(row, column);
}

static uint64_t number_at(struct sweep_json *json, const char *line, const char *path, bool *ok)
{
    sqlite3_stmt *row = ask(json, QUERY_COUNT, line);
    sqlite3_bind_text(row, 2, path, -1, SQLITE_STATIC);
    *ok = *ok && sqlite3_step(row) == SQLITE_ROW;
    return number_of(row, 0, ok);
}

/* ---- a summary --------------------------------------------------------------------------------------------------------- */

/* By name: another version may have others. */
static bool read_verdicts(struct sweep_json *json, const char *line, struct sweep_summary *summary)
{
    sqlite3_stmt *row = ask(json, QUERY_VERDICTS, line);
    bool ok = true;
    while (ok && sqlite3_step(row) == SQLITE_ROW) {
        enum guarantee_id id;
        ok = guarantee_find(text_of(row, 0), &id);
        if (ok) {
            summary->holds[id] += number_of(row, 1, &ok);
            summary->violated[id] += number_of(row, 2, &ok);
            summary->unknown[id] += number_of(row, 3, &ok);
            summary->empty[id] += number_of(row, 4, &ok);
        }
    }
    return ok;
}

static bool read_rules(struct sweep_json *json, const char *line, enum sweep_count_kind kind, struct sweep_rules *rules)
{
    const struct sweep_count_names *names = &sweep_count_names[kind];
    sqlite3_stmt *row = ask(json, QUERY_RULES, line);
    sqlite3_bind_text(row, 2, names->array, -1, SQLITE_STATIC);
    sqlite3_bind_text(row, 3, names->text, -1, SQLITE_STATIC);
    bool ok = true;
    int result = SQLITE_DONE;
    while (ok && (result = sqlite3_step(row)) == SQLITE_ROW) {
        uint64_t counts[SWEEP_COUNTS_MAX] = {0};
        for (size_t i = 0; i < SWEEP_COUNTS_MAX && names->counts[i] != NULL; i++) {
            g_autofree char *path = g_strconcat("$.", names->counts[i], NULL);
            counts[i] = number_at(json, text_of(row, 0), path, &ok);
        }
        sweep_rules_add(rules, kind, text_of(row, 1), text_of(row, 2), counts);
    }
    return ok && result == SQLITE_DONE;
}

/* The command of a failure; an older shard has only the options of its sweep, or not even those.  In a new string, or NULL. */
static char *read_command(sqlite3_stmt *row, const char *scenario)
{
    GString *text = g_string_new(text_of(row, 5));
    if (text->len == 0 && sqlite3_column_type(row, 6) == SQLITE_TEXT) {
        g_string_append(text, "zksim run");
        shell_add_path(text, scenario);
        g_string_append_printf(text, " --seed %s %s", text_of(row, 2), text_of(row, 6));
    }
    struct repeat repeat;
    char *command = NULL;
    if (repeat_parse(text->str, &repeat)) {
        command = repeat_text(&repeat);
        repeat_clear(&repeat);
    }
    g_string_free(text, TRUE);
    return command;
}

static bool read_failures(struct sweep_json *json, const char *line, struct sweep_summary *summary)
{
    sqlite3_stmt *row = ask(json, QUERY_FAILURES, line);
    bool ok = true;
    while (ok && sqlite3_step(row) == SQLITE_ROW) {
        char *signature = g_strdup(text_of(row, 0));
        char *scenario = g_strdup(text_of(row, 1));
        char *command = read_command(row, scenario);
        g_autofree char *cause = *text_of(row, 7) == '\0' ? NULL : g_strdup(text_of(row, 7));
        const struct failure failure = {
            scenario, signature, number_of(row, 2, &ok), number_of(row, 3, &ok), number_of(row, 4, &ok),
            command,  cause};
        failures_add(summary->differences, &failure);
        g_free(command);
        g_free(scenario);
        g_free(signature);
    }
    return ok;
}

static char **read_strings(struct sweep_json *json, const char *array)
{
    sqlite3_stmt *row = ask(json, QUERY_SCENARIOS, array);
    GPtrArray *strings = g_ptr_array_new();
    while (sqlite3_step(row) == SQLITE_ROW) {
        g_ptr_array_add(strings, g_strdup(text_of(row, 0)));
    }
    g_ptr_array_add(strings, NULL);
    return (char **)(void *)g_ptr_array_free(strings, FALSE);
}

static bool read_parts(struct sweep_json *json, const char *line, struct sweep_summary *summary)
{
    sqlite3_stmt *row = ask(json, QUERY_PARTS, line);
    bool ok = true;
    while (ok && sqlite3_step(row) == SQLITE_ROW) {
        struct sweep_part *part = sweep_part_new();
        g_ptr_array_add(summary->parts, part);
        part->scenarios = read_strings(json, text_of(row, 0));
        part->options = g_strdup(text_of(row, 1));
        part->first_seed = number_of(row, 2, &ok);
        part->last_seed = number_of(row, 3, &ok);
        part->shard = number_of(row, 4, &ok);
        part->shards = number_of(row, 5, &ok);
        part->due = number_of(row, 6, &ok);
        part->runs = number_of(row, 7, &ok);
        ok = ok && part->shard >= 1 && part->shard <= part->shards && part->shards <= SHARDS_MAX &&
             part->first_seed <= part->last_seed && part->runs <= part->due;
    }
    return ok;
}

static bool read_moments(struct sweep_json *json, const char *line, struct coverage *coverage)
{
    sqlite3_stmt *row = ask(json, QUERY_MOMENTS, line);
    bool ok = true;
    while (ok && sqlite3_step(row) == SQLITE_ROW) {
        uint32_t moment = coverage_find_moment(text_of(row, 0));
        ok = moment < COVERAGE_MOMENTS_MAX;
        if (ok) {
            coverage->came[moment] += number_of(row, 1, &ok);
        }
    }
    for (row = ask(json, QUERY_OWN_MOMENTS, line); ok && sqlite3_step(row) == SQLITE_ROW;) {
        coverage_add_own(coverage, text_of(row, 0), number_of(row, 1, &ok));
    }
    return ok;
}

static bool read_pairs(struct sweep_json *json, const char *line, struct coverage *coverage)
{
    sqlite3_stmt *row = ask(json, QUERY_PAIRS, line);
    bool ok = true;
    while (ok && sqlite3_step(row) == SQLITE_ROW) {
        uint32_t first = coverage_find_moment(text_of(row, 0));
        uint32_t then = coverage_find_moment(text_of(row, 1));
        enum coverage_place place;
        struct coverage_pair pair = {number_of(row, 3, &ok), number_of(row, 4, &ok)};
        ok = ok && first < COVERAGE_MOMENTS_MAX && then < COVERAGE_MOMENTS_MAX &&
             coverage_find_place(text_of(row, 2), &place);
        if (ok) {
            coverage_add_pair(coverage, place, first, then, &pair);
        }
    }
    return ok;
}

/* Nothing if the sweep was not asked for it. */
static bool read_coverage(struct sweep_json *json, const char *line, struct sweep_summary *summary)
{
    sqlite3_stmt *row = ask(json, QUERY_COUNT, line);
    sqlite3_bind_text(row, 2, "$.coverage", -1, SQLITE_STATIC);
    if (sqlite3_step(row) == SQLITE_ROW && sqlite3_column_type(row, 0) == SQLITE_NULL) {
        return true;
    }
    bool ok = true;
    uint64_t last = number_at(json, line, "$.coverage.last_run", &ok);
    if (summary->coverage == NULL) {
        summary->coverage = coverage_new();
    }
    summary->coverage->last = MAX(summary->coverage->last, last);
    summary->coverage->summaries++;
    return ok && read_moments(json, line, summary->coverage) && read_pairs(json, line, summary->coverage);
}

static bool read_summary(struct sweep_json *json, const char *line, struct sweep_summary *summary)
{
    bool ok = true;
    summary->runs += number_at(json, line, "$.runs", &ok);
    summary->failures += number_at(json, line, "$.failures", &ok);
    summary->died += number_at(json, line, "$.died", &ok);
    summary->own_runs += number_at(json, line, "$.own_protocol_runs", &(bool){true});
    summary->events += number_at(json, line, "$.events", &ok);
    summary->simulated_ns += (int64_t)number_at(json, line, "$.simulated_ns", &ok);
    const char *name;
    uint64_t value;
    for (size_t i = 0; tally_item(&summary->tally, i, &name, &value); i++) {
        bool is_there = true; /* another version may count other things */
        char *path = g_strdup_printf("$.counts.%s", name);
        uint64_t more = number_at(json, line, path, &is_there);
        tally_set_item(&summary->tally, i, is_there ? value + more : value);
        g_free(path);
    }
    for (enum sweep_count_kind kind = 0; kind < SWEEP_COUNT_KINDS; kind++) {
        ok = ok && read_rules(json, line, kind, summary->rules);
    }
    return ok && read_verdicts(json, line, summary) && read_failures(json, line, summary) &&
           read_parts(json, line, summary) && read_coverage(json, line, summary);
}

/* ---- a line ------------------------------------------------------------------------------------------------------------ */

enum sweep_json_kind sweep_json_read(struct sweep_json *json, const char *line, struct sweep_json_run *run,
                                     struct sweep_summary *summary, GError **error)
{
    sqlite3_stmt *row = ask(json, QUERY_LINE, line);
    if (sqlite3_step(row) != SQLITE_ROW) {
        g_set_error(error, USAGE_ERROR, 0, "not a line of 'zksim sweep --format json', or cut short");
        return SWEEP_JSON_WRONG;
    }
    if (sqlite3_column_int(row, 0) == 1) {
        int64_t said = sqlite3_column_int64(row, 5);
        summary->simulation = said > 0 && said <= INT32_MAX ? (uint32_t)said : json->unnumbered;
        json->unnumbered = 0;
        if (read_summary(json, line, summary)) {
            return SWEEP_JSON_SUMMARY;
        }
        g_set_error(error, USAGE_ERROR, 0,
                    "this summary is not in the format of this zksim; did a newer version write it?");
        return SWEEP_JSON_WRONG;
    }
    bool ok = sqlite3_column_type(row, 1) == SQLITE_TEXT && sqlite3_column_type(row, 3) == SQLITE_TEXT;
    *run =
        (struct sweep_json_run){.seed = number_of(row, 2, &ok), .digest = g_ascii_strtoull(text_of(row, 3), NULL, 16)};
    if (!ok) {
        g_set_error(error, USAGE_ERROR, 0, "not a line of 'zksim sweep --format json'");
        return SWEEP_JSON_WRONG;
    }
    json->unnumbered = simulation_of_release(text_of(row, 4));
    run->scenario = g_strdup(text_of(row, 1));
    return SWEEP_JSON_RUN;
}
