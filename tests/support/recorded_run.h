/* recorded_run.h -- The record of a scenario that a test gives as text. */
#ifndef TESTS_SUPPORT_RECORDED_RUN_H
#define TESTS_SUPPORT_RECORDED_RUN_H

#include "sim/record/record.h"

/* The test ends if the scenario cannot run. */
struct record *recorded_run(const char *text, uint64_t seed);
struct record *recorded_run_at(const char *text, uint64_t seed, enum record_level level);

#endif
