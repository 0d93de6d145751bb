/* clock_errors.h -- How wrong the wall clock of each node is, told from the faults of a record. */
#ifndef CHECKER_TIMELINE_CLOCK_ERRORS_H
#define CHECKER_TIMELINE_CLOCK_ERRORS_H

#include "sim/record/record.h"

/* From `since_ns` on the clock is `error_ns` ahead, and gains `ppm` nanoseconds in each millisecond. */
struct clock_error {
    int32_t node;
    int64_t since_ns, error_ns, ppm;
};

/* struct clock_error in the order of time, one for each change; the caller's. */
GArray *clock_errors_of(const struct record *record);

/* What it has become by then. */
int64_t clock_error_at(const struct clock_error *error, int64_t time_ns);

#endif
