#include "checker/timeline/clock_errors.h"

#include <string.h>

#include "sim/words/quantity.h"
#include "sim/world/fault.h"

#define PPM 1000000

/* As somebody wrote it in a scenario: "clock-drift leader -50%: server-3". */
static int64_t written_value(char *const *words, enum quantity quantity)
{
    int64_t value = 0;
    bool found = false;
    for (guint i = 1; words[i] != NULL && !found; i++) {
        char *word = g_strndup(words[i], strcspn(words[i], ":"));
        found = quantity_parse(quantity, word, &value);
        g_free(word);
    }
    return value;
}

/* The value of a fault of clocks; chaos has it behind the names of nodes. */
static int64_t value_of(const struct fault_row *fault, const char *detail)
{
    if (g_str_has_prefix(detail, "end of: ")) {
        return 0;
    }
    char **words = g_strsplit(detail, " ", -1);
    guint count = g_strv_length(words);
    int64_t value = strstr(detail, ": ") != NULL
                        ? written_value(words, fault->kind == FAULT_CLOCK_DRIFT ? QUANTITY_DRIFT : QUANTITY_DURATION)
                        : g_ascii_strtoll(count == 0 ? "" : words[count - 1], NULL, 10);
    g_strfreev(words);
    return value;
}

int64_t clock_error_at(const struct clock_error *error, int64_t time_ns)
{
    return error->error_ns + (time_ns - error->since_ns) / PPM * error->ppm;
}

static void change(struct clock_error *clock, const struct fault_row *fault, int64_t value)
{
    clock->error_ns = clock_error_at(clock, fault->time_ns);
    clock->since_ns = fault->time_ns;
    if (fault->kind == FAULT_CLOCK_DRIFT) {
        clock->ppm = value;
    } else {
        clock->error_ns = value + (fault->kind == FAULT_CLOCK_JUMP ? clock->error_ns : 0);
    }
}

GArray *clock_errors_of(const struct record *record)
{
    struct clock_error *clocks = g_new0(struct clock_error, record->nodes->len + 1);
    GArray *errors = g_array_new(FALSE, FALSE, sizeof(struct clock_error));
    for (guint i = 0; i < record->faults->len; i++) {
        const struct fault_row *fault = &g_array_index(record->faults, struct fault_row, i);
        bool is_clock =
            fault->kind == FAULT_CLOCK_DRIFT || fault->kind == FAULT_CLOCK_OFFSET || fault->kind == FAULT_CLOCK_JUMP;
        if (is_clock && fault->node >= 0) {
            struct bytes octets = record_octets(record, fault->detail);
            char *detail = g_strndup((const char *)octets.data, bytes_size(octets));
            change(&clocks[fault->node], fault, value_of(fault, detail));
            clocks[fault->node].node = fault->node;
            g_array_append_val(errors, clocks[fault->node]);
            g_free(detail);
        }
    }
    g_free(clocks);
    return errors;
}
