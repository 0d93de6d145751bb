/* store_words.h -- Adds a plug-in's names to the tables that queries use: observation_types and opcodes. */
#ifndef SIM_STORE_STORE_WORDS_H
#define SIM_STORE_STORE_WORDS_H

#include <sqlite3.h>

#include "sim/record/record.h"

/* Returns SQLite's result code, like all functions that write. */
int store_words_write(sqlite3 *database, const struct record *record);
int store_words_read(sqlite3 *database, struct record *record);

#endif
