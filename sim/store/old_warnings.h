/* old_warnings.h -- Converts the warnings of schemas 3 to 5, which kept only a sentence.
 *
 * No other code reads those sentences.
 */
#ifndef SIM_STORE_OLD_WARNINGS_H
#define SIM_STORE_OLD_WARNINGS_H

#include "sim/record/record.h"

/* Fills the kind and the line of each warning. */
void old_warnings_convert(struct record *record);

#endif
