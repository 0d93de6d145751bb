/* strangers.h -- Transactions that the record of a real ensemble lacks.
 *
 * Each transaction has the next zxid.  What is missing between those that clients were told of is the opening and the end of sessions, writes whose answer was lost,
 * and what others did who do not come through the proxy.
 */
#ifndef SIM_LIVE_PROXY_STRANGERS_H
#define SIM_LIVE_PROXY_STRANGERS_H

#include "sim/record/record.h"

/* Adds a warning if there must have been others. */
void strangers_warn(struct record *record);

#endif
