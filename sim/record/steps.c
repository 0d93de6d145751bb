#include "sim/record/steps.h"

#include "protocol/wire/jute.h"

const struct step_row *step_that_made(const struct record *record, uint64_t seq)
{
    guint first = 0;
    for (guint end = record->steps->len; first < end;) {
        const guint middle = first + (end - first) / 2;
        if (record_step_at(record, middle)->last_seq < seq) {
            first = middle + 1;
        } else {
            end = middle;
        }
    }
    return first < record->steps->len && step_has_seq(record_step_at(record, first), seq)
               ? record_step_at(record, first)
               : NULL;
}

const struct step_row *step_cause(const struct record *record, const struct step_row *step)
{
    return step == NULL || step->cause == 0 ? NULL : record_step_at(record, step->cause - 1);
}

const struct message_row *step_message(const struct record *record, const struct step_row *step)
{
    return step == NULL || step->message == 0 ? NULL : record_message_at(record, step->message - 1);
}

static bool continues_own_work(const struct record *record, const struct step_row *step)
{
    const struct step_row *cause = step_cause(record, step);
    return cause != NULL && cause->node == step->node &&
           (step->input == STEP_DISK || step->input == STEP_TASK || step->input == STEP_MESSAGE);
}

const struct step_row *step_origin(const struct record *record, const struct step_row *step)
{
    /* A node may put other inputs off while it writes, so what follows a second write need not be the same work. */
    for (unsigned writes = 0; continues_own_work(record, step) && (step->input != STEP_DISK || writes++ == 0);) {
        step = step_cause(record, step);
    }
    return step;
}

guint messages_until(const struct record *record, uint64_t seq)
{
    guint low = 0, high = record->messages->len;
    while (low < high) {
        const guint middle = low + (high - low) / 2;
        if (record_message_at(record, middle)->seq <= seq) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

const struct message_row *message_that_prompted(const struct record *record, uint64_t seq)
{
    return step_message(record, step_origin(record, step_that_made(record, seq)));
}

const struct step_row *timer_that_prompted(const struct record *record, uint64_t seq, enum timer timer)
{
    const struct step_row *origin = step_origin(record, step_that_made(record, seq));
    const bool does =
        origin != NULL && origin->input == STEP_TIMER &&
        (timer == TIMER_NONE || bytes_equal(record_octets(record, origin->name), bytes_of(timer_name((int32_t)timer))));
    return does ? origin : NULL;
}

int64_t step_delay_ns(const struct record *record, const struct step_row *step)
{
    const struct step_row *cause = step_cause(record, step);
    return cause == NULL ? -1 : step->time_ns - cause->time_ns;
}

const struct fault_row *fault_that_lost(const struct record *record, const struct message_row *message)
{
    return message->fault == 0 ? NULL : record_fault_at(record, message->fault - 1);
}
