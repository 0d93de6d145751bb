/* junit.h -- Writes outcomes as JUnit XML. */
#ifndef SIM_CMD_RENDER_JUNIT_H
#define SIM_CMD_RENDER_JUNIT_H

#include "checker/outcome.h"

/* What the cases of a suite amount to. */
struct junit_counts {
    uint64_t tests, failures, errors, skipped;
};

/* Appends one <testcase>.  Status 1 makes it a failure, a higher one an error, and any other gap makes it skipped.
 * `details` follow the message of a failure or error, and `output` is its <system-out>; both may be NULL. */
void junit_case(GString *out, const char *class_name, const char *name, const struct check_outcome *outcome,
                const char *details, const char *output);

/* Counts a case as junit_case() writes it. */
void junit_count(struct junit_counts *counts, const struct check_outcome *outcome);

void junit_begin(GString *out, const struct junit_counts *counts);
void junit_end(GString *out);

/* Appends a whole suite with one case. */
void junit_single(GString *out, const char *class_name, const char *name, const struct check_outcome *outcome,
                  const char *details, const char *output);

#endif
