/* step_recorder.h -- Records each step of a node with its input and its cause (sim/record/steps.h).
 *
 * A world has a recorder only at the level `messages`, and calls these functions only then.  They change nothing
 * but the record, and give out no seq, so a run has the same digest and the same other rows without them.
 */
#ifndef SIM_WORLD_STEP_RECORDER_H
#define SIM_WORLD_STEP_RECORDER_H

#include <glib.h>

#include "sim/world/world.h"

struct step_recorder *step_recorder_new(void);
void step_recorder_free(struct step_recorder *recorder); /* NULL: nothing */

/* What is recorded between these two belongs to the event's steps, such as the arrival of a step's message. */
void steps_begin_event(struct world *world, const struct world_event *event);
void steps_end_event(struct world *world);

/* `input` is NULL for the wake-up of the node's application, which has that tag. */
void steps_begin(struct world *world, uint32_t node, const struct input *input, uint64_t tag);
/* Before the step's outputs are carried out, which may end the node. */
void steps_note_outputs(struct world *world, uint32_t node);
void steps_end(struct world *world);

/* Whether a step is going on.  A connection that ends then was closed by a node. */
bool steps_is_open(const struct world *world);

/* The message with that index arrives, for the present step or for the next one of this event. */
void steps_note_arrival(struct world *world, guint message);

/* The present step or the last fault brings about a later input: a request or a wake-up of the node with that tag, or
 * the opening (tag 0) or the closing (tag 1) of that link. */
enum later_input { LATER_REQUEST, LATER_WAKE_UP, LATER_CONNECTION, LATER_TASK };
void steps_note_cause(struct world *world, enum later_input kind, uint32_t node_or_link, uint64_t tag);

#endif
