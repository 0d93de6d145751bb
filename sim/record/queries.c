#include "sim/record/queries.h"

#include <string.h>

#include "protocol/base/ensure.h"

/* What a query asks of a row. */
struct row_key {
    int64_t kind;
    int32_t node;
    int64_t time_ns;
    uint64_t seq;
};

/* ---- the index ---- */

static guint slot_of(int64_t kind)
{
    return kind >= 0 && kind < OBSERVATION_COUNT ? (guint)kind : OBSERVATION_COUNT;
}

/* Takes in the news that have come since the last query. */
static const struct observation_index *index_of(const struct record *record)
{
    struct observation_index *index = record->index;
    if (index->table != record->observations) {
        memset(index, 0, sizeof *index);
        index->table = record->observations;
    }
    ensure(index->count <= record->observations->len);
    for (guint i = record_find_news(record, index->count); i < record->observations->len;
         i = record_next_news(record, i)) {
        struct row_positions *of_kind = &index->kinds[slot_of(record_observation_at(record, i)->type)];
        *of_kind = (struct row_positions){of_kind->end == 0 ? i : of_kind->first, i + 1};
    }
    index->count = record->observations->len;
    return index;
}

static bool wants_only_news(const struct row_query *query)
{
    bool does = query->table == TABLE_OF_OBSERVATIONS && query->kinds.count > 0;
    for (size_t i = 0; i < query->kinds.count && does; i++) {
        does = observation_is_news((enum observation_type)query->kinds.all[i]);
    }
    return does;
}

/* No row outside them has one of the query's kinds. */
static struct row_positions positions_of_news(const struct row_query *query)
{
    const struct observation_index *index = index_of(query->record);
    struct row_positions all = {G_MAXUINT, 0};
    for (size_t i = 0; i < query->kinds.count; i++) {
        const struct row_positions some = index->kinds[slot_of(query->kinds.all[i])];
        if (some.end != 0) {
            all = (struct row_positions){MIN(all.first, some.first), MAX(all.end, some.end)};
        }
    }
    return all;
}

/* ---- the tables ---- */

static const GArray *table_of(const struct row_query *query, size_t *row_octets)
{
    const struct record *record = query->record;
    switch (query->table) {
    case TABLE_OF_OBSERVATIONS:
        *row_octets = sizeof(struct observation_row);
        return record->observations;
    case TABLE_OF_FAULTS:
        *row_octets = sizeof(struct fault_row);
        return record->faults;
    case TABLE_OF_SESSIONS:
        *row_octets = sizeof(struct session_row);
        return record->sessions;
    case TABLE_OF_OPERATIONS:
        break;
    }
    *row_octets = sizeof(struct operation_row);
    return record->operations;
}

static inline struct row_key key_of(enum row_table table, const void *row)
{
    const struct observation_row *said = row;
    const struct fault_row *fault = row;
    const struct session_row *session = row;
    const struct operation_row *call = row;
    switch (table) {
    case TABLE_OF_OBSERVATIONS:
        return (struct row_key){said->type, said->node, said->time_ns, said->seq};
    case TABLE_OF_FAULTS:
        return (struct row_key){fault->kind, fault->node, fault->time_ns, fault->seq};
    case TABLE_OF_SESSIONS:
        return (struct row_key){session->state, session->client, session->time_ns, session->seq};
    case TABLE_OF_OPERATIONS:
        break;
    }
    return (struct row_key){call->opcode, call->client, call->invoked_ns, call->invoked_seq};
}

/* A row that was loaded or made without a seq is in each range that does not limit it from below. */
static inline bool matches(const struct row_query *query, const void *row)
{
    const struct row_key key = key_of(query->table, row);
    const struct row_range *range = &query->range;
    bool has_kind = query->kinds.count == 0;
    for (size_t i = 0; i < query->kinds.count; i++) {
        has_kind |= key.kind == query->kinds.all[i];
    }
    return has_kind && (query->node == ANY_NODE || key.node == query->node) && key.time_ns >= range->from_ns &&
           key.time_ns <= range->until_ns && (range->after_seq == 0 || key.seq > range->after_seq) &&
           key.seq < range->before_seq;
}

const void *query_next(const struct row_query *query, const void *row)
{
    size_t octets;
    const GArray *table = table_of(query, &octets);
    const bool is_news = wants_only_news(query);
    const struct row_positions rows = is_news ? positions_of_news(query) : (struct row_positions){0, table->len};
    for (guint i = row == NULL ? rows.first : (guint)((size_t)((const char *)row - table->data) / octets) + 1;
         i < rows.end; i = is_news ? record_next_news(query->record, i) : i + 1) {
        if (matches(query, table->data + i * octets)) {
            return table->data + i * octets;
        }
    }
    return NULL;
}

const void *query_previous(const struct row_query *query, const void *row)
{
    size_t octets;
    const GArray *table = table_of(query, &octets);
    const struct row_positions rows =
        wants_only_news(query) ? positions_of_news(query) : (struct row_positions){0, table->len};
    for (guint i = row == NULL ? rows.end : (guint)((size_t)((const char *)row - table->data) / octets);
         i-- > rows.first;) {
        if (matches(query, table->data + i * octets)) {
            return table->data + i * octets;
        }
    }
    return NULL;
}
