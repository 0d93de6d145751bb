/* too_long.h -- Requests for which a server may hang up on a client.
 *
 * Nobody says what jute.maxbuffer is.  So these are the requests without an answer that are longer than all that were answered.
 */
#ifndef CHECKER_HISTORY_TOO_LONG_H
#define CHECKER_HISTORY_TOO_LONG_H

#include "checker/history/history.h"

/* Their indices, guint, ascending; the caller's. */
GArray *too_long_requests(const struct history *history);

#endif
