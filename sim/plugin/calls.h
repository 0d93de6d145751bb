/* calls.h -- What a guest can do: the functions of zksim.h, as outputs of the step that it is in.
 *
 * Model:   the step that is made stands in one static struct, since the guest's calls have no place for it, and there is one at a time.
 * Memory:  what the guest allocates comes from its node's arena, zeroed, each block behind a head with its size.  Freed blocks are zeroed too, so that
 *          the digest of a node sees nothing of its past.
 * Mistakes in the arguments end the node (contain_fail()): a number that nothing has, a block that malloc() did not give.
 */
#ifndef SIM_PLUGIN_CALLS_H
#define SIM_PLUGIN_CALLS_H

#include "sim/plugin/plugin_internal.h"

extern const struct zksim_host guest_calls;

/* The step that the calls belong to. */
void guest_calls_for(struct guest *self, const struct input *input, struct outputs *outputs);

#endif
