/* mishaps.h -- Finds in a record what the network did to messages. */
#ifndef PLOTS_DIAGRAM_MISHAPS_H
#define PLOTS_DIAGRAM_MISHAPS_H

#include "checker/timeline/timeline.h"
#include "plots/diagram/diagram.h"

/* Returns a new array with a flag for each message: a later one between the same two plug-ins arrived before it. */
bool *mishaps_find_overtaken(const struct record *record);

/* Whether the run's network lost, duplicated or delayed datagrams. */
bool mishaps_are_possible(const struct record *record);

/* Whether a message is still under way at the end.  A record without steps does not say, so in doubt it is lost. */
bool mishaps_is_undelivered(const struct record *record, const struct message_row *message);

/* Whether the receiver of a lost message was down, or had not started yet.  The timeline must not be past the message. */
bool mishaps_is_unheard(struct timeline *timeline, const struct message_row *message);

/* An undelivered message is drawn as a late one that has no arrival. */
static inline bool mishap_row_is_undelivered(const struct diagram_row *row)
{
    return row->is_late && row->arrives == 0;
}

static inline const char *mishap_late_suffix(const struct diagram_row *row)
{
    return mishap_row_is_undelivered(row) ? " (not delivered)" : " (late)";
}

/* Whether the row shows a message that was lost, or the arrival of a late one or of a duplicate. */
static inline bool mishap_is_shown_by(const struct diagram_row *row)
{
    return row->kind == DIAGRAM_ARROW && (row->is_lost || row->is_arrival);
}

/* Lists the last of these rows in that time, a line for each. */
void mishaps_text(const struct record *record, int64_t from_ns, int64_t until_ns, GString *out);

#endif
