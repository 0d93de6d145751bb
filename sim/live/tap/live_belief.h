/* live_belief.h -- What the applications of real clients say of themselves: their names, and what they believe: that they hold a lock, that they lead. */
#ifndef SIM_LIVE_TAP_LIVE_BELIEF_H
#define SIM_LIVE_TAP_LIVE_BELIEF_H

#include <glib.h>

#include "sim/live/tap/live_tap.h"

/* Carries out "WHAT N... by session ID", as in "acquired 1 42 1 by session 0x100012345670000".  Adds the answer; false when it says what is wrong.  Who goes
 * on for a session of which it knows that it expired gets a warning in the record. */
bool live_belief_note(struct world *world, const struct live_tap *tap, const char *words, GString *answer);

/* Carries out "session ID NAME": the client of that session is called so, here and in the record. */
bool live_belief_name(const struct live_tap *tap, const char *words, GString *answer);

#endif
