/* chosen.h -- Describes what plug-ins chose to do: their rare paths and their calls of exit().
 *
 * The record keeps both among its faults.  Neither violates anything, but both often explain a violation.
 */
#ifndef PLOTS_DIAGRAM_CHOSEN_H
#define PLOTS_DIAGRAM_CHOSEN_H

#include "sim/record/record.h"

/* Returns "node-1 takes the rare path 'small batch'" or the like, or NULL for any other fault. */
char *chosen_describe(const struct record *record, const struct fault_row *fault);

/* Appends a line for each rare path that was taken and for each call of exit(), with a count and the first time. */
void chosen_summarise(GString *out, const struct record *record);

#endif
