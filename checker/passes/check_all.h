/* check_all.h -- Runs every pass over a record, and makes its verdicts and findings. */
#ifndef CHECKER_PASSES_CHECK_ALL_H
#define CHECKER_PASSES_CHECK_ALL_H

#include "checker/finding.h"

/* Replaces record->verdicts by one row per guarantee, in the catalogue's order; violated ones get a finding. */
void check_all(struct record *record);

/* A history file has verdicts but no findings.  Makes those again and leaves the verdicts as they are.  Where this
 * version finds no violation, the finding has only the stored explanation. */
void check_restore_findings(struct record *record);

#endif
