/* invariant.h -- What a protocol's file says must be true of all its nodes at once: its function `invariant`.
 *
 * It sees one node after the other: zksim_visit() puts a copy of that node's variables where the code looks for them, and nothing is taken back.  Pointers to
 * what nodes allocated lead into their arenas.
 */
#ifndef SIM_PLUGIN_INVARIANT_H
#define SIM_PLUGIN_INVARIANT_H

#include "sim/plugin/plugin.h"

/* Of these plug-ins of one program, in any order and without those that do not run: what is broken, valid until the next call into a plug-in; NULL: nothing. */
const char *invariant_ask(const struct node *const *plugins, uint32_t count);

#endif
