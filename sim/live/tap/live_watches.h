/* live_watches.h -- The one-shot watches that a real client has if it has read everything that passed the tap.
 *
 * Its setWatches may name others, because it had not read an event or an answer when its connection broke.
 */
#ifndef SIM_LIVE_TAP_LIVE_WATCHES_H
#define SIM_LIVE_TAP_LIVE_WATCHES_H

#include "protocol/wire/record.h"
#include "sim/record/record.h"

struct live_watches;

struct live_watches *live_watches_new(void);
void live_watches_free(struct live_watches *watches);

void live_watches_hear_answer(struct live_watches *watches, const struct record *record,
                              const struct operation_row *row, uint32_t turn);
void live_watches_hear_event(struct live_watches *watches, int32_t type, struct bytes path);

/* Notes a setWatches on connection number `turn`.  Returns the paths that it names unexpectedly, in a new array. */
GPtrArray *live_watches_renew(struct live_watches *watches, const struct set_watches *request, uint32_t turn);

/* Drops the watches that were not set again on this connection.  Returns their paths in a new array. */
GPtrArray *live_watches_drop_older(struct live_watches *watches, uint32_t turn);

#endif
