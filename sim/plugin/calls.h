/* calls.h -- What a plug-in can do: the functions of zksim.h, as outputs of the step that it is in.
 *
 * Model:   the step that is made stands in one static struct, since the plug-in's calls have no place for it, and there is one at a time.
 * Memory:  what the plug-in allocates comes from its node's arena, zeroed, each block behind a head with its size.  Freed blocks are zeroed too, so that
 *          the digest of a node sees nothing of its past.
 * Mistakes in the arguments end the node (contain_fail()): a number that nothing has, a block that malloc() did not give.
 */
#ifndef SIM_PLUGIN_CALLS_H
#define SIM_PLUGIN_CALLS_H

#include "sim/plugin/plugin_internal.h"

extern const struct zksim_host plugin_calls;

/* The step that the calls belong to. */
void plugin_calls_for(struct plugin *self, const struct input *input, struct outputs *outputs);

#endif
