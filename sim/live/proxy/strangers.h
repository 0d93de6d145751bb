/* strangers.h -- Detects transactions that are missing from the record of a real ensemble.
 *
 * Zxids are consecutive.  A gap between those that clients saw comes from sessions that opened or closed, from
 * writes whose answer was lost, or from clients that bypass the proxy.
 */
#ifndef SIM_LIVE_PROXY_STRANGERS_H
#define SIM_LIVE_PROXY_STRANGERS_H

#include "sim/record/record.h"

/* Adds a warning if some clients must have bypassed the proxy. */
void strangers_warn(struct record *record);

#endif
