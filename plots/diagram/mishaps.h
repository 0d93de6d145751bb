/* mishaps.h -- Finds in a record what the network did to datagrams. */
#ifndef PLOTS_DIAGRAM_MISHAPS_H
#define PLOTS_DIAGRAM_MISHAPS_H

#include "plots/diagram/diagram.h"

/* Returns a new array with a flag for each message: a later one between the same two plug-ins arrived before it. */
bool *mishaps_find_overtaken(const struct record *record);

/* Whether the run's network lost, duplicated or delayed datagrams. */
bool mishaps_are_possible(const struct record *record);

/* Whether the row shows a message that was lost, or the arrival of a late one or of a duplicate. */
static inline bool mishap_is_shown_by(const struct diagram_row *row)
{
    return row->kind == DIAGRAM_ARROW && (row->is_lost || row->is_arrival);
}

/* Lists the last of these rows in that time, a line for each. */
void mishaps_text(const struct record *record, int64_t from_ns, int64_t until_ns, GString *out);

#endif
