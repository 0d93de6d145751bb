/* live_check.h -- The verdicts so far, worked out by a copy of the program while the ensemble goes on.
 *
 *   live ---fork--> copy: checks the record as it was then --pipe--> text
 *     |
 *     +-- serves its clients meanwhile
 *
 * Where the machine has no room for a copy the check is made in place, and everybody waits.
 */
#ifndef SIM_LIVE_IO_LIVE_CHECK_H
#define SIM_LIVE_IO_LIVE_CHECK_H

#include "sim/live/io/live_control.h"

struct live_check;

/* Called once, from the main loop; `text` is empty if the copy ended without saying anything. */
typedef void(live_check_done)(void *self, const GString *text);

/* Frees itself after `done`. */
struct live_check *live_check_start(const struct live_host *host, live_check_done *done, void *self);

/* Ends it early; `done` follows all the same. */
void live_check_stop(const struct live_check *check);

#endif
