#include "sim/store/query.h"

#include <sqlite3.h>
#include <string.h>

#include "protocol/base/ensure.h"
#include "sim/store/query_quotes.h"
#include "sim/store/store.h"
#include "sim/store/store_schema.h"
#include "sim/store/store_tables.h"
#include "sim/store/store_words.h"

#define STEPS_PER_LOOK 1000
#define VALUE_OCTETS_MAX (1 << 20)
#define TABLE_RUN STORE_TABLE_COUNT         /* the bits of a set of tables begin with those of store_tables[] */
#define TABLE_WORDS (STORE_TABLE_COUNT + 1) /* the protocol's own rows in `opcodes` and `observation_types` */

struct query {
    GPtrArray *statements;
    uint32_t tables;
    bool reads_fields;
};

static struct {
    sqlite3 *database;
    sqlite3_stmt *inserts[TABLE_RUN + 1], *begin, *rollback;
    GHashTable *queries; /* by their text */
    uint32_t filled;     /* tables */
    int steps_left;
    struct query *preparing; /* NULL: the statement is our own */
    char *refusal;
} memory;

/* ---- what a query may do ---- */

static int refuse(const char *format, ...) G_GNUC_PRINTF(1, 2);

static int refuse(const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    memory.refusal = memory.refusal != NULL ? memory.refusal : g_strdup_vprintf(format, arguments);
    va_end(arguments);
    return SQLITE_DENY;
}

static int allow_function(const char *name)
{
    static const char *const varying[] = {
        "random",         "randomblob",        "date",      "time",          "datetime",
        "julianday",      "strftime",          "unixepoch", "timediff",      "current_date",
        "current_time",   "current_timestamp", "changes",   "total_changes", "last_insert_rowid",
        "load_extension", "fts3_tokenizer",    NULL};
    return g_strv_contains(varying, name) || g_str_has_prefix(name, "sqlite_")
               ? refuse("%s() is not allowed, because a verdict may depend only on the run", name)
               : SQLITE_OK;
}

/* `view` names the view whose own text reads the column, if one does.  SQLite spells it as the query does, and the table too if no column is read. */
static int allow_reading(const char *typed_table, const char *column, const char *view)
{
    g_autofree char *table = g_ascii_strdown(typed_table, -1);
    static const char *const internal[] = {"dbstat", "bytecode", "tables_used", NULL};
    if (g_strv_contains(internal, table) || g_str_has_prefix(table, "sqlite_") || g_str_has_prefix(table, "pragma_")) {
        return refuse("%s is no table of a history", table);
    }
    memory.preparing->reads_fields |= g_str_has_suffix(table, "messages") && g_strcmp0(column, "fields") == 0 &&
                                      (view == NULL || g_ascii_strcasecmp(view, "v_messages") != 0);
    return SQLITE_OK;
}

static int allow(void *self, int action, const char *first, const char *second, const char *database, const char *view)
{
    (void)self;
    (void)database;
    if (memory.preparing == NULL || action == SQLITE_SELECT || action == SQLITE_RECURSIVE) {
        return SQLITE_OK;
    }
    return action == SQLITE_READ       ? allow_reading(first, second, view)
           : action == SQLITE_FUNCTION ? allow_function(second)
                                       : refuse("only SELECT is allowed, and only from the tables of a history");
}

static int count_steps(void *self)
{
    (void)self;
    memory.steps_left -= STEPS_PER_LOOK;
    return memory.steps_left < 0;
}

/* ---- the database ---- */

/* Only a lack of memory can make our own statements fail. */
static sqlite3_stmt *prepare_own(const char *sql)
{
    sqlite3_stmt *statement = NULL;
    sqlite3_prepare_v2(memory.database, sql, -1, &statement, NULL);
    ensure_memory(statement);
    return statement;
}

static bool perform(sqlite3_stmt *statement)
{
    sqlite3_step(statement);
    return sqlite3_reset(statement) == SQLITE_OK;
}

static sqlite3_stmt *prepare_insert(const char *table, const char *columns, int count)
{
    g_autoptr(GString) sql = g_string_new(NULL);
    g_string_printf(sql, "INSERT INTO %s (%s) VALUES (?", table, columns);
    for (int i = 1; i < count; i++) {
        g_string_append(sql, ", ?");
    }
    return prepare_own(g_string_append_c(sql, ')')->str);
}

static void open_database(void)
{
    bool ok =
        sqlite3_open_v2(":memory:", &memory.database, SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX, NULL) == SQLITE_OK;
    for (const char *const *sql = store_schema_tables; ok && *sql != NULL; sql++) {
        ok = sqlite3_exec(memory.database, *sql, NULL, NULL, NULL) == SQLITE_OK;
    }
    ok = ok && store_schema_fill_names(memory.database) == SQLITE_OK;
    ensure_memory(ok ? memory.database : NULL);
    /* The first use of these functions writes to the schema, which no query may do. */
    sqlite3_finalize(prepare_own("SELECT 1 FROM json_each('1'), json_tree('1')"));
    sqlite3_set_authorizer(memory.database, allow, NULL);
    for (size_t i = 0; i < STORE_TABLE_COUNT; i++) {
        memory.inserts[i] = prepare_insert(store_tables[i].name, store_tables[i].columns, store_tables[i].column_count);
    }
    memory.inserts[TABLE_RUN] = prepare_insert("run", store_run_columns, STORE_RUN_COLUMN_COUNT);
    memory.begin = prepare_own("BEGIN");
    memory.rollback = prepare_own("ROLLBACK");
    memory.queries = g_hash_table_new(g_str_hash, g_str_equal);
}

static uint32_t bit_of(const char *table)
{
    for (size_t i = 0; i < STORE_TABLE_COUNT; i++) {
        if (strcmp(store_tables[i].name, table) == 0) {
            return 1U << i;
        }
    }
    bool has_words = strcmp(table, "opcodes") == 0 || strcmp(table, "observation_types") == 0;
    return has_words ? 1U << TABLE_WORDS : strcmp(table, "run") == 0 ? 1U << TABLE_RUN : 0;
}

/* The authorizer misses a table that appears only in USING, and takes a query's own table for ours if it has that name.
 * So the compiled program is asked what it opens. */
static uint32_t tables_of(sqlite3_stmt *statement)
{
    g_autofree char *sql = g_strconcat("EXPLAIN ", sqlite3_sql(statement), NULL);
    sqlite3_stmt *program = prepare_own(sql);
    sqlite3_stmt *name = prepare_own("SELECT tbl_name FROM sqlite_master WHERE rootpage = ?");
    uint32_t tables = 0;
    while (sqlite3_step(program) == SQLITE_ROW) {
        if (strcmp((const char *)sqlite3_column_text(program, 1), "OpenRead") == 0) {
            sqlite3_bind_int(name, 1, sqlite3_column_int(program, 3));
            tables |= sqlite3_step(name) == SQLITE_ROW ? bit_of((const char *)sqlite3_column_text(name, 0)) : 0;
            sqlite3_reset(name);
        }
    }
    sqlite3_finalize(name);
    sqlite3_finalize(program);
    return tables;
}

/* ---- preparing ---- */

/* Skips blanks, comments and empty statements. */
static const char *next_statement(const char *at)
{
    for (;;) {
        at += strspn(at, " \t\n\f;");
        if (g_str_has_prefix(at, "--")) {
            at += strcspn(at, "\n");
        } else if (g_str_has_prefix(at, "/*")) {
            const char *end = strstr(at + 2, "*/");
            at = end == NULL ? at + strlen(at) : end + 2;
        } else {
            return at;
        }
    }
}

static void fail_at(const char *text, const char *at, const char *why, GError **error)
{
    unsigned line = 1;
    for (; text < at && *text != '\0'; text++) {
        line += *text == '\n';
    }
    g_set_error(error, STORE_ERROR, STORE_ERROR_CORRUPT, "%u: %s", line, why);
}

/* Older versions of SQLite do not tell where in a statement the error is. */
static const char *place_of_error(const char *statement)
{
#if SQLITE_VERSION_NUMBER >= 3038000
    int offset = sqlite3_error_offset(memory.database);
    return statement + strnlen(statement, (size_t)MAX(offset, 0));
#else
    return statement;
#endif
}

static bool add_statement(struct query *query, const char *text, const char **at, GError **error)
{
    const char *start = *at;
    sqlite3_stmt *statement = NULL;
    memory.preparing = query;
    int result = sqlite3_prepare_v2(memory.database, start, -1, &statement, at);
    memory.preparing = NULL;
    g_autofree char *refusal = g_steal_pointer(&memory.refusal);
    if (result != SQLITE_OK) {
        fail_at(text, place_of_error(start), refusal != NULL ? refusal : sqlite3_errmsg(memory.database), error);
        return false;
    }
    g_ptr_array_add(query->statements, statement);
    if (sqlite3_column_count(statement) == 0 || !sqlite3_stmt_readonly(statement) ||
        sqlite3_stmt_isexplain(statement) != 0) {
        fail_at(text, start, "only SELECT is allowed", error);
        return false;
    }
    if (sqlite3_bind_parameter_count(statement) > 0) {
        fail_at(text, start, "a query has no parameters; write the value out", error);
        return false;
    }
    query->tables |= tables_of(statement);
    static const char *const results[] = {"verdicts", "rules", "sometimes", "warnings"};
    for (size_t i = 0; i < G_N_ELEMENTS(results); i++) {
        if ((query->tables & bit_of(results[i])) != 0) {
            refusal = g_strdup_printf("the table %s holds results of the checks, so no rule can read it", results[i]);
            fail_at(text, start, refusal, error);
            return false;
        }
    }
    return true;
}

static void finalize(gpointer statement)
{
    sqlite3_finalize(statement);
}

const struct query *query_prepare(const char *text, GError **error)
{
    if (memory.database == NULL) {
        open_database();
    }
    struct query *query = g_hash_table_lookup(memory.queries, text);
    if (query != NULL) {
        return query;
    }
    query = g_new0(struct query, 1);
    query->statements = g_ptr_array_new_with_free_func(finalize);
    bool ok = true;
    g_autofree char *sql = g_strdup(text);
    query_quote_names(sql);
    for (const char *at = sql; ok && *(at = next_statement(at)) != '\0';) {
        ok = add_statement(query, sql, &at, error);
    }
    if (ok && query->statements->len == 0) {
        fail_at(text, text, "there is no SELECT", error);
        ok = false;
    }
    if (!ok) {
        g_ptr_array_unref(query->statements);
        g_free(query);
        return NULL;
    }
    g_hash_table_insert(memory.queries, g_strdup(text), query);
    return query;
}

bool query_reads_messages(const struct query *query)
{
    return (query->tables & (bit_of("messages") | bit_of("steps") | bit_of("disk_operations") | bit_of("variables"))) !=
           0;
}

bool query_reads_fields(const struct query *query)
{
    return query->reads_fields || (query->tables & bit_of("variables")) != 0;
}

/* ---- running ---- */

static bool fill_table(size_t table, const struct record *record)
{
    if (table == TABLE_WORDS) {
        return store_words_write(memory.database, record) == SQLITE_OK;
    }
    sqlite3_stmt *insert = memory.inserts[table];
    if (table == TABLE_RUN) {
        store_bind_run(insert, record);
        return perform(insert);
    }
    bool ok = true;
    guint count = store_tables[table].rows(record)->len;
    for (guint i = 0; ok && i < count; i++) {
        store_tables[table].bind(insert, 0, record, i);
        ok = perform(insert);
    }
    return ok;
}

static bool fill(uint32_t tables, const struct record *record)
{
    bool ok = sqlite3_get_autocommit(memory.database) == 0 || perform(memory.begin);
    for (size_t i = 0; ok && i <= TABLE_WORDS; i++) {
        if (((tables & ~memory.filled) >> i & 1U) != 0) {
            ok = fill_table(i, record);
            memory.filled |= 1U << i;
        }
    }
    return ok;
}

static int run_statements(const struct query *query, query_taker *take, void *self, GError **error)
{
    int result = SQLITE_DONE;
    for (guint i = 0; result == SQLITE_DONE && i < query->statements->len; i++) {
        sqlite3_stmt *statement = query->statements->pdata[i];
        /* SQLite calls the handler by the statement's count of steps, which earlier records must not shift. */
        sqlite3_stmt_status(statement, SQLITE_STMTSTATUS_VM_STEP, 1);
        while ((result = sqlite3_step(statement)) == SQLITE_ROW && take(statement, self)) {
        }
        if (result == SQLITE_INTERRUPT) {
            g_set_error(error, STORE_ERROR, STORE_ERROR_CORRUPT, "it takes more than %d steps", QUERY_STEPS_MAX);
        } else if (result != SQLITE_ROW && result != SQLITE_DONE) {
            g_set_error_literal(error, STORE_ERROR, STORE_ERROR_CORRUPT, sqlite3_errmsg(memory.database));
        }
        sqlite3_reset(statement);
    }
    return result;
}

bool query_run(const struct query *query, const struct record *record, query_taker *take, void *self, GError **error)
{
    if (!fill(query->tables, record)) {
        g_set_error_literal(error, STORE_ERROR, STORE_ERROR_MACHINE, sqlite3_errmsg(memory.database));
        query_forget();
        return false;
    }
    memory.steps_left = QUERY_STEPS_MAX;
    sqlite3_progress_handler(memory.database, STEPS_PER_LOOK, count_steps, NULL);
    int length = sqlite3_limit(memory.database, SQLITE_LIMIT_LENGTH, VALUE_OCTETS_MAX);
    int result = run_statements(query, take, self, error);
    sqlite3_limit(memory.database, SQLITE_LIMIT_LENGTH, length);
    sqlite3_progress_handler(memory.database, 0, NULL, NULL);
    bool ok = result == SQLITE_ROW || result == SQLITE_DONE;
    if (!ok) { /* some errors end the transaction */
        query_forget();
    }
    return ok;
}

void query_forget(void)
{
    if (memory.database != NULL && sqlite3_get_autocommit(memory.database) == 0) {
        perform(memory.rollback);
    }
    memory.filled = 0;
}
