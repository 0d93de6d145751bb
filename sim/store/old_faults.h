/* old_faults.h -- Converts the faults of schemas 3 and 4, which kept targets and values only in a sentence.
 *
 * No other code reads those sentences.  They do not say what was drawn from a range, so its upper end stands for it.
 */
#ifndef SIM_STORE_OLD_FAULTS_H
#define SIM_STORE_OLD_FAULTS_H

#include "sim/record/record.h"

/* Fills the members of each fault's row that follow `detail`.  The record must have its nodes and its run. */
void old_faults_convert(struct record *record);

#endif
