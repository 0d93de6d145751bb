/* queries.h -- The first, the last and all rows of a record's table, by kind, node and time.
 *
 *     const struct observation_row *start = last_observation(record, KINDS(OBSERVE_RECOVERED), node, before_seq(seq));
 *
 *     EACH_FAULT (fault, record, KINDS(FAULT_CRASH, FAULT_KILL), ANY_NODE, between_ns(from_ns, until_ns)) {
 *         ...
 *     }
 *
 * The kind of a session row is its state, and that of an operation its opcode.  An operation counts at the time of its
 * call.  A lookup returns NULL if no row matches.  A loop evaluates its arguments again for each row, and its body must
 * not add rows to the same table.
 *
 * Observations have an index, which is built when it is first needed.  With it, a query of rare kinds skips the others.
 */
#ifndef SIM_RECORD_QUERIES_H
#define SIM_RECORD_QUERIES_H

#include "sim/record/record.h"

#define ANY_NODE (-1)

struct row_kinds {
    const int64_t *all;
    size_t count; /* 0: any kind */
};
#define KINDS(...)                                                                                                     \
    ((struct row_kinds){(const int64_t[]){__VA_ARGS__}, sizeof((const int64_t[]){__VA_ARGS__}) / sizeof(int64_t)})
#define ANY_KIND ((struct row_kinds){NULL, 0})

/* The two times belong to it, and the two seqs do not.  No row has the seq 0. */
struct row_range {
    int64_t from_ns, until_ns;
    uint64_t after_seq, before_seq;
};
#define ANY_TIME ((struct row_range){INT64_MIN, INT64_MAX, 0, UINT64_MAX})

static inline struct row_range between_ns(int64_t from_ns, int64_t until_ns)
{
    return (struct row_range){from_ns, until_ns, 0, UINT64_MAX};
}

static inline struct row_range between_seqs(uint64_t after, uint64_t before)
{
    return (struct row_range){INT64_MIN, INT64_MAX, after, before};
}

static inline struct row_range since_ns(int64_t time_ns)
{
    return between_ns(time_ns, INT64_MAX);
}

static inline struct row_range up_to_ns(int64_t time_ns)
{
    return between_ns(INT64_MIN, time_ns);
}

static inline struct row_range after_seq(uint64_t seq)
{
    return between_seqs(seq, UINT64_MAX);
}

static inline struct row_range before_seq(uint64_t seq)
{
    return between_seqs(0, seq);
}

enum row_table { TABLE_OF_OBSERVATIONS, TABLE_OF_FAULTS, TABLE_OF_SESSIONS, TABLE_OF_OPERATIONS };

struct row_query {
    const struct record *record;
    enum row_table table;
    struct row_kinds kinds;
    int32_t node;
    struct row_range range;
};

/* Each returns the nearest matching row in its direction.  With NULL for the row, it begins at an end of the table. */
const void *query_next(const struct row_query *query, const void *row);
const void *query_previous(const struct row_query *query, const void *row);

#define QUERY_OF(table, ...) (&(struct row_query){QUERY_FIELDS(table, __VA_ARGS__)})
#define QUERY_FIELDS(table, record, kinds, node, range) (record), (table), (kinds), (int32_t)(node), (range)

#define QUERY_LOOKUPS(name, table)                                                                                     \
    static inline const struct name##_row *first_##name(const struct record *record, struct row_kinds kinds,           \
                                                        int32_t node, struct row_range range)                          \
    {                                                                                                                  \
        return query_next(QUERY_OF(table, record, kinds, node, range), NULL);                                          \
    }                                                                                                                  \
    static inline const struct name##_row *last_##name(const struct record *record, struct row_kinds kinds,            \
                                                       int32_t node, struct row_range range)                           \
    {                                                                                                                  \
        return query_previous(QUERY_OF(table, record, kinds, node, range), NULL);                                      \
    }

/* first_observation(), last_observation(), first_fault() and so on. */
QUERY_LOOKUPS(observation, TABLE_OF_OBSERVATIONS)
QUERY_LOOKUPS(fault, TABLE_OF_FAULTS)
QUERY_LOOKUPS(session, TABLE_OF_SESSIONS)
QUERY_LOOKUPS(operation, TABLE_OF_OPERATIONS)

#define QUERY_LOOP(name, table, step, row, ...)                                                                        \
    for (const struct name##_row *row = NULL; (row = step(QUERY_OF(table, __VA_ARGS__), row)) != NULL;)

/* (row, record, kinds, node, range) */
#define EACH_OBSERVATION(...) QUERY_LOOP(observation, TABLE_OF_OBSERVATIONS, query_next, __VA_ARGS__)
#define EACH_FAULT(...) QUERY_LOOP(fault, TABLE_OF_FAULTS, query_next, __VA_ARGS__)
#define EACH_SESSION(...) QUERY_LOOP(session, TABLE_OF_SESSIONS, query_next, __VA_ARGS__)
#define EACH_OPERATION(...) QUERY_LOOP(operation, TABLE_OF_OPERATIONS, query_next, __VA_ARGS__)
#define EACH_OBSERVATION_BACKWARDS(...) QUERY_LOOP(observation, TABLE_OF_OBSERVATIONS, query_previous, __VA_ARGS__)
#define EACH_FAULT_BACKWARDS(...) QUERY_LOOP(fault, TABLE_OF_FAULTS, query_previous, __VA_ARGS__)
#define EACH_SESSION_BACKWARDS(...) QUERY_LOOP(session, TABLE_OF_SESSIONS, query_previous, __VA_ARGS__)
#define EACH_OPERATION_BACKWARDS(...) QUERY_LOOP(operation, TABLE_OF_OPERATIONS, query_previous, __VA_ARGS__)

/* A finding names its evidence by these. */
static inline guint index_of_observation(const struct record *record, const struct observation_row *row)
{
    return (guint)(row - record_observation_at(record, 0));
}

static inline guint index_of_operation(const struct record *record, const struct operation_row *row)
{
    return (guint)(row - record_operation_at(record, 0));
}

#endif
