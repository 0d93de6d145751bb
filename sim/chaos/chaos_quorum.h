/* chaos_quorum.h -- An ending that heals only a drawn quorum; the other voters stay dead, paused or cut off.
 *
 * The quorum is as small as the configuration in force allows.  Clients are healed with it, and so is each server
 * without a vote, with a chance of one half.  None of the other voters gets a message through to the quorum, for one
 * that does may keep Apache's servers from ever electing a leader (docs/reference/availability.md).
 * All of it is done with ordinary faults, so a run can be written down without the word that asked for it.
 */
#ifndef SIM_CHAOS_CHAOS_QUORUM_H
#define SIM_CHAOS_CHAOS_QUORUM_H

#include <glib.h>

#include "sim/world/fault.h"

/* When chaos takes the leader's connections away, so that an ending at `at` falls into the election, the discovery or
 * the synchronisation that follows.  INSTANT_NEVER in one seed of four, and if it would be before `from`. */
instant_ns chaos_draw_unseating(const struct world *world, uint32_t finalize_wait_ms, instant_ns from, instant_ns at);

/* The fault that does so now; false if nobody leads. */
bool chaos_unseat(const struct world *world, struct fault *fault);

/* Appends the faults (struct fault) that end what lasts on one machine. */
void chaos_plan_repairs(const struct world *world, uint32_t index, GArray *faults);

/* Appends the faults (struct fault) that do it, in order; changes nothing in the world.  Servers that may not be able
 * to start, the `damaged` ones, are in the quorum only if there is none without them. */
void chaos_plan_quorum(const struct world *world, const struct node_set *damaged, GArray *faults);

#endif
