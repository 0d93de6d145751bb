/* before.h -- What applications find of an earlier run, on disks that were loaded (`--load-disks`).
 *
 * An application's znodes lie below one path, which is the common part of the paths that its clients ask for.  What lay there before the
 * run was made by clients that the record does not know: a round that had begun, an item in a queue, a member whose session is about to expire.
 */
#ifndef CHECKER_PASSES_APPLICATIONS_BEFORE_H
#define CHECKER_PASSES_APPLICATIONS_BEFORE_H

#include "checker/history/history.h"

struct before;

/* NULL: the run began with empty disks.  All functions below take that, and find nothing. */
struct before *before_new(const struct history *history);
void before_free(struct before *before);

/* The znode whose path ends in this name, below the application's path.  `group` is the application's number. */
const struct inherited_row *before_find(const struct before *before, int64_t group, const char *name);

/* The same by what it holds: below a znode of this name. */
const struct inherited_row *before_find_holding(const struct before *before, int64_t group, const char *parent,
                                                int64_t number);

/* A decimal number; 0 for anything else. */
int64_t before_number(const struct history *history, const struct inherited_row *row);

bool before_is_of(const struct before *before, int64_t group, const struct inherited_row *row);

/* The quiet phase begins for applications when the last session from before the run has ended, with its ephemeral znodes.  RECORD_NEVER if there
 * is no such phase. */
int64_t before_quiet_from(const struct history *history);

#endif
