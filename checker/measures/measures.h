/* measures.h -- Computes the figures of a run (sim/syntax/measure.h), or of a part of it.
 *
 * A request, a message and an election belong to the period in which they began.  An outage is cut at the period's
 * ends.  A leader counts if it led at any time in the period.
 */
#ifndef CHECKER_MEASURES_MEASURES_H
#define CHECKER_MEASURES_MEASURES_H

#include "sim/record/record.h"
#include "sim/syntax/expected.h"

struct measurement {
    double value; /* NAN: there was nothing to measure */
    /* How high it could have been if somebody had asked, or looked for a leader, whenever no quorum served; and for how
     * long nobody did.  Without such a time it is the value. */
    double most;
    int64_t unseen_ns;
    /* One thing that it counts, to show as evidence. */
    int64_t operation; /* its index, or -1 */
    int32_t node;      /* or -1 */
    int64_t from_ns;
    int64_t until_ns; /* of an outage; otherwise 0 */
};

/* The costs are right only if the record has the level messages. */
void measures_take(const struct record *record, struct period period, struct measurement all[MEASURE_COUNT]);

/* Of leaders, disconnections, lost sessions and lost requests: makes the first one beyond the allowed number the
 * evidence.  Returns its time, or RECORD_NEVER for another measure and if the record does not show that one. */
int64_t measure_find_excess(const struct record *record, const struct expected *expected, struct measurement *measured);

/* Appends the member "measures": those that the run has. */
void measures_json(GString *out, const struct record *record, bool has_failed);

#endif
