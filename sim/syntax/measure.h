/* measure.h -- The figures of a run that `expect` can bound and `compare` compares.
 *
 * checker/measures/measures.h computes them.  `zksim list measures` defines them.
 */
#ifndef SIM_SYNTAX_MEASURE_H
#define SIM_SYNTAX_MEASURE_H

#include "sim/syntax/scenario_line.h"

enum measure {
    MEASURE_TIME_TO_ELECT,
    MEASURE_TIME_TO_SYNCHRONISE,
    MEASURE_TIME_TO_SERVE,
    MEASURE_LEADERS,
    MEASURE_LONGEST_OUTAGE,
    MEASURE_TOTAL_OUTAGE,
    MEASURE_WRITE_P50,
    MEASURE_WRITE_P99,
    MEASURE_READ_P50,
    MEASURE_READ_P99,
    MEASURE_P50,
    MEASURE_P99,
    MEASURE_MESSAGES_PER_WRITE,
    MEASURE_FSYNCS_PER_WRITE,
    MEASURE_CLIENT_MESSAGES,
    MEASURE_MESSAGES_PER_REQUEST,
    MEASURE_FSYNCS_PER_REQUEST,
    MEASURE_MESSAGES,
    MEASURE_FSYNCS,
    MEASURE_ANSWERED,
    MEASURE_REQUESTS_LOST,
    MEASURE_SESSIONS_LOST,
    MEASURE_FAILED_RUNS,
    /* `compare` leaves out the rest.  They nearly repeat others, and each further measure widens all its intervals. */
    MEASURE_WRITE_OUTAGE,
    MEASURE_WRITE_MAX,
    MEASURE_READ_MAX,
    MEASURE_MAX,
    MEASURE_WRITES_SUCCEEDED,
    MEASURE_READS_SUCCEEDED,
    MEASURE_DISCONNECTIONS,
    MEASURE_COUNT,
};
#define MEASURES_COMPARED (MEASURE_FAILED_RUNS + 1)

enum measure_unit {
    MEASURE_IS_TIME, /* in nanoseconds */
    MEASURE_IS_COUNT,
    MEASURE_IS_COST, /* of messages or disk operations, which only the level `messages` records */
};

struct measure_info {
    const char *name;
    enum measure_unit unit;
    double shift; /* see struct paired_values */
    const char *help;
};

const struct measure_info *measure_info(enum measure measure);

bool measure_find(const char *name, enum measure *measure);

name_list measure_names;

bool measure_is_better_if_higher(enum measure measure);

/* Returns "3.204 s", "1.25 ms" or "2" in a new string. */
char *measure_text(enum measure measure, double value);

#endif
