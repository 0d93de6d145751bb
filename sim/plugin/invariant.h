/* invariant.h -- Calls a protocol's function `invariant`, which checks all its nodes together.
 *
 * The function sees one node at a time: zksim_visit() copies that node's variables to where the code expects them,
 * and nothing is copied back.  Pointers to allocated memory point into the nodes' arenas.
 */
#ifndef SIM_PLUGIN_INVARIANT_H
#define SIM_PLUGIN_INVARIANT_H

#include "sim/plugin/plugin.h"

/* Checks the running plug-ins of one program, given in any order.  Returns NULL, or the violation, which is valid
 * until the next call into a plug-in. */
const char *invariant_ask(const struct node *const *plugins, uint32_t count);

/* During that check, returns the node in this seat, or NULL if it does not run. */
const struct node *invariant_node(int seat);

#endif
