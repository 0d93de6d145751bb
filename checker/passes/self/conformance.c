/* Checks that every assertion of the conformance tests held (OBSERVE_VISITED). */
#include <inttypes.h>

#include "checker/history/explain.h"
#include "protocol/wire/op.h"
#include "sim/record/assertion.h"
#include "sim/record/queries.h"
#include "sim/record/remark.h"

#define ROW(assertion, value, sentence) {#assertion, ASSERTION_IS_##value, sentence},
static const struct {
    const char *name;
    enum assertion_value value;
    const char *sentence;
} assertions[] = {ASSERTIONS(ROW)};

static const char *name_value(struct finding *finding, enum assertion_value kind, int64_t value)
{
    GString *text = g_string_new(NULL);
    switch (kind) {
    case ASSERTION_IS_NUMBER:
        g_string_append_printf(text, "%" PRId64, value);
        break;
    case ASSERTION_IS_BOOLEAN:
        g_string_append(text, value != 0 ? "yes" : "no");
        break;
    case ASSERTION_IS_ERROR:
        if (value == ZCONNECTIONLOSS || value == ZOPERATIONTIMEOUT) {
            g_string_append(text, value == ZCONNECTIONLOSS ? "it closes the connection without an answer"
                                                           : "it stays silent");
        } else {
            g_string_append(text, "it answers ");
            explain_error(text, (int32_t)value);
        }
        break;
    case ASSERTION_IS_EXIT:
        g_string_append(text, value == EXIT_NONE ? "it runs" : "it exits with ");
        g_string_append(text, value == EXIT_NONE ? "" : exit_reason_name((enum exit_reason)value));
        break;
    case ASSERTION_IS_DIGEST:
        g_string_append(text, "a text that this history does not hold; run its scenario again to see it");
        break;
    }
    return finding_take(finding, text);
}

/* Histories of older releases have only the numbers. */
static void explain_failure(struct finding *finding, guint row, const struct observation *said)
{
    enum assertion_value kind = assertions[said->visited.assertion].value;
    GString *where = remark_find(finding->record, row, REMARK_WHERE);
    GString *allowed = remark_find(finding->record, row, REMARK_ALLOWED);
    GString *seen = remark_find(finding->record, row, REMARK_SEEN);
    finding_variant(finding, assertions[said->visited.assertion].name);
    finding_summary(finding, "In a conformance test, a server broke the rule that it %s.",
                    assertions[said->visited.assertion].sentence);
    if (where != NULL) {
        finding_detail(finding, "%s", finding_take(finding, where));
    }
    finding_allowed(finding, "%s",
                    allowed != NULL ? finding_take(finding, allowed)
                                    : name_value(finding, kind, said->visited.expected));
    finding_seen(finding, "%s",
                 seen != NULL ? finding_take(finding, seen) : name_value(finding, kind, said->visited.seen));
}

static enum guarantee_id guarantee_of(int64_t assertion)
{
    return assertion == ASSERTION_NO_LEAK   ? GUARANTEE_NO_LEAK
           : assertion == ASSERTION_DURABLE ? GUARANTEE_DURABLE_SERVER_STATE
                                            : GUARANTEE_SERVER_CONFORMANCE;
}

/* Skips assertions that only a later version knows. */
void pass_conformance(struct history *history)
{
    EACH_OBSERVATION (row, history->record, KINDS(OBSERVE_VISITED), ANY_NODE, ANY_TIME) {
        const struct observation *result = &row->observation;
        if (result->visited.assertion < 0 || result->visited.assertion >= ASSERTION_COUNT) {
            continue;
        }
        struct report *report = &history->reports[guarantee_of(result->visited.assertion)];
        report->checked++;
        if (result->visited.expected != result->visited.seen && report_violation(report, CHECK_CONFORMANCE)) {
            explain_failure(report->finding, index_of_observation(history->record, row), result);
        }
    }
}
