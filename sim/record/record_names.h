/* record_names.h -- The names of what record.h counts, as files, listings and tests show them.
 *
 * Lower case with dashes.  What nodes do and say has its names in protocol/: vocabulary.h, observation.h.  The *_name functions return NULL for a number they do not know, so a loop from 0 until NULL visits all.
 */
#ifndef SIM_RECORD_RECORD_NAMES_H
#define SIM_RECORD_RECORD_NAMES_H

#include "protocol/base/types.h"

const char *outcome_name(int32_t outcome); /* "not-sent" */
const char *fault_origin_name(int32_t origin);
const char *warning_kind_name(int32_t kind);
const char *record_level_name(int32_t level);         /* "ops" */
const char *record_verdict_name(int32_t verdict);     /* "holds" */
const char *disk_operation_name(int32_t output_type); /* "fsync"; NULL also for outputs that do not concern the disk */
const char *disk_result_name(int32_t result);         /* "full" */
const char *step_input_name(int32_t input);           /* "timer" */

#endif
