/* measures.h -- Figures of one run that no guarantee bounds tightly.  docs/guides/compare.md defines them. */
#ifndef CHECKER_TIMELINE_MEASURES_H
#define CHECKER_TIMELINE_MEASURES_H

#include "sim/plugin/program.h"
#include "sim/record/record.h"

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
    MEASURE_COUNT,
};

struct measure_info {
    const char *name;
    double shift; /* see struct paired_values */
    bool is_time; /* in nanoseconds; otherwise it is a number */
    bool is_better_if_higher;
};

const struct measure_info *measure_info(enum measure measure);

/* Appends the member "measures", without those that the run does not have.  The record has the level messages.
 * `program` is the run's own protocol, or NULL. */
void measures_json(GString *out, const struct record *record, const struct plugin_program *program, bool has_failed);

#endif
