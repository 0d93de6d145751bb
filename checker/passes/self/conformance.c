/* Checks replica-agreement: every assertion of the conformance tests held (OBSERVE_VISITED). */
#include <inttypes.h>

#include "checker/history/explain.h"
#include "sim/record/assertion.h"

#define ROW(assertion, value, sentence) {#assertion, ASSERTION_IS_##value, sentence},
static const struct {
    const char *name;
    enum assertion_value value;
    const char *sentence;
} assertions[] = {ASSERTIONS(ROW)};

static void explain_value(GString *story, enum assertion_value kind, int64_t value)
{
    switch (kind) {
    case ASSERTION_IS_NUMBER:
        g_string_append_printf(story, "%" PRId64, value);
        break;
    case ASSERTION_IS_BOOLEAN:
        g_string_append(story, value != 0 ? "yes" : "no");
        break;
    case ASSERTION_IS_ERROR:
        explain_error(story, (int32_t)value);
        break;
    case ASSERTION_IS_EXIT:
        g_string_append(story, value == EXIT_NONE ? "it runs" : exit_reason_name((enum exit_reason)value));
        break;
    case ASSERTION_IS_DIGEST:
        g_string_append_printf(story, "a value with the digest %016" PRIx64, (uint64_t)value);
        break;
    }
}

static void explain_failure(GString *story, const int64_t *value)
{
    g_string_append_printf(story, "A server %s. The server in a conformance test did not.\n",
                           assertions[value[0]].sentence);
    g_string_append_printf(story, "  in sim/conformance/: %s, case %" PRId64 "\n  allowed: ", assertions[value[0]].name,
                           value[2]);
    explain_value(story, assertions[value[0]].value, value[3]);
    g_string_append(story, "\n  seen:    ");
    explain_value(story, assertions[value[0]].value, value[4]);
    g_string_append_c(story, '\n');
}

/* Skips assertions that only a later version knows. */
void pass_conformance(struct history *history)
{
    struct report *report = &history->reports[GUARANTEE_REPLICA_AGREEMENT];
    for (guint i = 0; i < history->record->observations->len; i = history_next_news(history, i)) {
        const struct observation *result = &observation_at(history, i)->observation;
        if (result->type != OBSERVE_VISITED || result->value[0] < 0 || result->value[0] >= ASSERTION_COUNT) {
            continue;
        }
        report->checked++;
        if (result->value[3] != result->value[4] && report_violation(report)) {
            explain_failure(report->story, result->value);
        }
    }
}
