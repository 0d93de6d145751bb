/* regression.h -- A scenario or schedule that was kept because it broke a guarantee: does it still?
 *
 * On a mended protocol it breaks nothing any more, which is a failure of what it expects and a success of the mending: `--regression` asks
 * for that.
 */
#ifndef SIM_CMD_EXPECT_REGRESSION_H
#define SIM_CMD_EXPECT_REGRESSION_H

#include "sim/record/record.h"
#include "sim/scenario/scenario.h"

struct regression {
    const struct scenario *scenario;
    const char *shows; /* a guarantee besides those that the scenario expects to be violated; NULL: none */
    const char *stop;  /* why a schedule could not be followed to its end; NULL: it could */
};

/* Whether anything is to break; a run without its flaws counts too. */
bool regression_has_subject(const struct regression *regression);

/* True if all of it is kept now and nothing else is violated; otherwise `why` says what is not, in one line. */
bool regression_is_gone(const struct regression *regression, const struct record *record, GString *why);

/* "NAME no longer reproduces", or that nothing is expected of this seed; in a new string. */
char *regression_note(const struct regression *regression, uint64_t seed);

extern const char regression_help[];

#endif
