/* steps.h -- Why a row of a record came about: the step of a node that made it, and that step's input.
 *
 * A record of the level `messages` has a row for each step.  It owns the rows whose seq lies in its range, and names
 * the step that brought its input about.  So "why did this happen?" is a walk backwards:
 *
 *     for (const struct step_row *step = step_that_made(record, seq); step != NULL; step = step_cause(record, step))
 *
 * A record of the level `ops`, a live one and an older history have no steps.  All these functions then return NULL,
 * and they also take NULL for a step.
 */
#ifndef SIM_RECORD_STEPS_H
#define SIM_RECORD_STEPS_H

#include "protocol/vocabulary.h"
#include "sim/record/record.h"

static inline const struct step_row *record_step_at(const struct record *record, int64_t index)
{
    return &g_array_index(record->steps, struct step_row, index);
}

static inline bool step_has_seq(const struct step_row *step, uint64_t seq)
{
    return step != NULL && seq > step->after_seq && seq <= step->last_seq;
}

/* The step that made the row with this seq.  A fault of the scenario has none. */
const struct step_row *step_that_made(const struct record *record, uint64_t seq);

/* The step that sent its message, armed its timer, began its disk operation, and so on. */
const struct step_row *step_cause(const struct record *record, const struct step_row *step);

/* The step with which the node began the work that this one continues, before its own tasks, a write and
 * its messages to itself. */
const struct step_row *step_origin(const struct record *record, const struct step_row *step);

/* The message that is its input. */
const struct message_row *step_message(const struct record *record, const struct step_row *step);

/* How many messages were sent up to this seq.  Those of a step follow the number for its `after_seq`. */
guint messages_until(const struct record *record, uint64_t seq);

/* The message from another node that prompted the row with this seq. */
const struct message_row *message_that_prompted(const struct record *record, uint64_t seq);

/* The step of the timer that prompted the row with this seq, if it is that timer.  TIMER_NONE stands for any. */
const struct step_row *timer_that_prompted(const struct record *record, uint64_t seq, enum timer timer);

/* How long after its cause the step came, such as the time that its timer has run; -1 if that is not known. */
int64_t step_delay_ns(const struct record *record, const struct step_row *step);

/* The fault that has lost the message, or that keeps it from arriving when the run ends. */
const struct fault_row *fault_that_lost(const struct record *record, const struct message_row *message);

#endif
