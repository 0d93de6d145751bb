/* losses.h -- Records that a message is lost, and by which fault.
 *
 * Only a world with a step recorder calls these functions.  A fault's row may be added after its effects, so what
 * was lost at the same instant is looked at again then.
 */
#ifndef SIM_WORLD_LOSSES_H
#define SIM_WORLD_LOSSES_H

#include <glib.h>

#include "sim/world/world.h"

/* Returns what a world keeps for these functions. */
GArray *losses_new(void);

/* The network has dropped the message with that index, which was on that link.  `world` is a struct world. */
void losses_note_drop(void *world, uint32_t link, int64_t message);

/* TCP keeps the link's messages from that position on, but they do not pass during a cut or a power loss. */
void losses_note_path(struct world *world, uint32_t link, uint32_t position);

/* After a fault's row is complete. */
void losses_note_fault(struct world *world);

#endif
