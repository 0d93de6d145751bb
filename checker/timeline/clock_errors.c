#include "checker/timeline/clock_errors.h"

#include "sim/world/fault.h"

#define PPM 1000000

int64_t clock_error_at(const struct clock_error *error, int64_t time_ns)
{
    return error->error_ns + (time_ns - error->since_ns) / PPM * error->ppm;
}

static void change(struct clock_error *clock, const struct fault_row *fault)
{
    clock->error_ns = clock_error_at(clock, fault->time_ns);
    clock->since_ns = fault->time_ns;
    if (fault->kind == FAULT_CLOCK_DRIFT) {
        clock->ppm = fault->value;
    } else {
        clock->error_ns = fault->value + (fault->kind == FAULT_CLOCK_JUMP ? clock->error_ns : 0);
    }
}

GArray *clock_errors_of(const struct record *record)
{
    struct clock_error *clocks = g_new0(struct clock_error, record->nodes->len + 1);
    GArray *errors = g_array_new(FALSE, FALSE, sizeof(struct clock_error));
    for (guint i = 0; i < record->faults->len; i++) {
        const struct fault_row *fault = &g_array_index(record->faults, struct fault_row, i);
        if (fault_is(fault->kind, FAULT_CLASS_CLOCK) && fault->node >= 0) {
            change(&clocks[fault->node], fault);
            clocks[fault->node].node = fault->node;
            g_array_append_val(errors, clocks[fault->node]);
        }
    }
    g_free(clocks);
    return errors;
}
