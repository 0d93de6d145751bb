/* calls.h -- Implements the functions of zksim.h as outputs of the plug-in's current step.
 *
 * The current step is kept in one static struct, because the plug-in's calls have no parameter for it and only one
 * step runs at a time.
 *
 * A plug-in allocates zeroed blocks from its node's arena, each after a header with its size.  Freed blocks are
 * zeroed too, so that a node's digest does not depend on its past.
 *
 * An invalid argument ends the node (contain_fail()): an unknown number, or a block that did not come from malloc().
 */
#ifndef SIM_PLUGIN_CALLS_H
#define SIM_PLUGIN_CALLS_H

#include "sim/plugin/plugin_internal.h"

extern const struct zksim_host plugin_calls;

/* Sets the step that later calls belong to. */
void plugin_calls_for(struct plugin *self, const struct input *input, struct outputs *outputs);

/* These return the node that takes that step, its input and its outputs. */
struct plugin *plugin_calls_node(void);
const struct input *plugin_calls_input(void);
struct outputs *plugin_calls_outputs(void);

/* Sends a message with this name, or bare bytes if it is NULL. */
void plugin_calls_send(conn_id conn, const char *name, const void *data, size_t size);

/* Reports one of ZooKeeper's own observations, such as `acquired`. */
void plugin_calls_observe(struct observation observation);

#endif
