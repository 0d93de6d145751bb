/* store_row.h -- Binds and reads the columns of one row, left to right, for the tables of store_tables.h. */
#ifndef SIM_STORE_STORE_ROW_H
#define SIM_STORE_STORE_ROW_H

#include <sqlite3.h>

#include "sim/record/record.h"

struct row_binder {
    sqlite3_stmt *statement;
    const struct record *record;
    int column;
};

struct row_reader {
    sqlite3_stmt *statement;
    int column;
    struct record *record;
    const char *problem; /* the first one; NULL while all is well */
};

void row_put_integer(struct row_binder *binder, int64_t value);
void row_put_null_if(struct row_binder *binder, int64_t value, int64_t null);
void row_put_node(struct row_binder *binder, int32_t node);
void row_put_time(struct row_binder *binder, int64_t time_ns);
bool row_is_readable(struct bytes octets);

/* Text where it can be read, so that people can; a blob otherwise. */
void row_put_text(struct row_binder *binder, struct pool_text text);

void row_put_blob(struct row_binder *binder, struct pool_text text);
void row_put_nodes(struct row_binder *binder, struct pool_text set);
void row_put_unless_empty(struct row_binder *binder, struct pool_text text);

void row_fail(struct row_reader *reader, const char *problem);
int64_t row_take_or(struct row_reader *reader, int64_t null);
int64_t row_take_integer(struct row_reader *reader);
int32_t row_take_int32(struct row_reader *reader);

/* A number that `name` knows. */
int32_t row_take_enum(struct row_reader *reader, const char *(*name)(int32_t));

int32_t row_take_optional_node(struct row_reader *reader);
int32_t row_take_node(struct row_reader *reader);
int64_t row_take_time(struct row_reader *reader);
struct pool_text row_take_text(struct row_reader *reader);
struct pool_text row_take_json(struct row_reader *reader);

/* Ids run from 1 (nodes: from 0) without a gap, because other rows refer to them. */
void row_take_id(struct row_reader *reader, int64_t want);

struct pool_text row_take_nodes(struct row_reader *reader);

#endif
