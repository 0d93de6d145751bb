/* live_heirs.h -- Programs that did not notice what the end of their session took from them.
 *
 *   session A   holds the ephemeral /leader and writes /state; expires
 *   session B   of another program creates /leader
 *   session C   of A's program, its heir, writes /state as if /leader were still its own: a warning
 *
 * The heir of a session whose client was told that it is over is the next new one of the same name, if clients were named, else from the same address.
 * So this is a warning, and no verdict.  Locks made of sequential znodes have other names each time and are not seen; applications can say what they believe with
 * `ctl observe`.
 */
#ifndef SIM_LIVE_TAP_LIVE_HEIRS_H
#define SIM_LIVE_TAP_LIVE_HEIRS_H

#include "sim/record/record.h"

/* Adds a warning for each such heir. */
void live_heirs_warn(struct record *record);

#endif
