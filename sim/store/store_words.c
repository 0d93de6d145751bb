#include "sim/store/store_words.h"

#include "sim/record/own_words.h"

static const char *const tables[] = {[WORD_OBSERVATION] = "observation_types", [WORD_OPERATION] = "opcodes"};

int store_words_write(sqlite3 *database, const struct record *record)
{
    int result = SQLITE_OK;
    for (guint i = 0; i < record->words->len && result == SQLITE_OK; i++) {
        const struct word_row *word = &g_array_index(record->words, struct word_row, i);
        char *name = record_copy(record, word->name);
        char *meaning = record_copy(record, word->meaning);
        char *sql =
            word->kind == WORD_OBSERVATION
                ? sqlite3_mprintf("REPLACE INTO %s VALUES (%d, %Q, %Q)", tables[word->kind], word->code, name, meaning)
                : sqlite3_mprintf("REPLACE INTO %s VALUES (%d, %Q)", tables[word->kind], word->code, name);
        g_free(meaning);
        g_free(name);
        result = sql == NULL ? SQLITE_NOMEM : sqlite3_exec(database, sql, NULL, NULL, NULL);
        sqlite3_free(sql);
    }
    return result;
}

int store_words_read(sqlite3 *database, struct record *record)
{
    int result = SQLITE_OK;
    for (size_t kind = 0; kind < ARRAY_LENGTH(tables) && result == SQLITE_OK; kind++) {
        sqlite3_stmt *statement = NULL;
        char *sql = sqlite3_mprintf("SELECT code, name, %s FROM %s WHERE code >= %d ORDER BY code",
                                    kind == WORD_OBSERVATION ? "meaning" : "NULL", tables[kind],
                                    kind == WORD_OBSERVATION ? OWN_STATES_CODE : OBSERVE_PLUGIN_FIRST);
        result = sql == NULL ? SQLITE_NOMEM : sqlite3_prepare_v2(database, sql, -1, &statement, NULL);
        while (result == SQLITE_OK && sqlite3_step(statement) == SQLITE_ROW) {
            record_add_word(record, (enum word_kind)kind, sqlite3_column_int(statement, 0),
                            (const char *)sqlite3_column_text(statement, 1),
                            (const char *)sqlite3_column_text(statement, 2));
        }
        result = result == SQLITE_OK ? sqlite3_finalize(statement) : result;
        sqlite3_free(sql);
    }
    return result;
}
