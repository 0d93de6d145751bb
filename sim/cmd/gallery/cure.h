/* cure.h -- The picture of a run in which a guarantee holds.  No violation selects its events, so the list names them. */
#ifndef SIM_CMD_GALLERY_CURE_H
#define SIM_CMD_GALLERY_CURE_H

#include "sim/cmd/gallery/classics.h"
#include "sim/cmd/render/diagram/diagram.h"

/* Returns those events and what led to them, or NULL with an error if one of them did not happen. */
struct diagram *cure_picture(const struct exhibit *cure, const struct record *record, GError **error);

#endif
