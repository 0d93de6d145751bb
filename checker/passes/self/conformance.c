/* replica-agreement, of what visitors came for (OBSERVE_VISITED): a server kept each custom that they tried. */
#include <inttypes.h>

#include "checker/history/explain.h"
#include "sim/record/custom.h"

#define ROW(custom, value, sentence) {#custom, CUSTOM_IS_##value, sentence},
static const struct {
    const char *name;
    enum custom_value value;
    const char *sentence;
} customs[] = {CUSTOMS(ROW)};

static void explain_value(GString *story, enum custom_value kind, int64_t value)
{
    switch (kind) {
    case CUSTOM_IS_NUMBER:
        g_string_append_printf(story, "%" PRId64, value);
        break;
    case CUSTOM_IS_TRUTH:
        g_string_append(story, value != 0 ? "yes" : "no");
        break;
    case CUSTOM_IS_ERROR:
        explain_error(story, (int32_t)value);
        break;
    case CUSTOM_IS_EXIT:
        g_string_append(story, value == EXIT_NONE ? "it runs" : exit_reason_name((enum exit_reason)value));
        break;
    case CUSTOM_IS_DIGEST:
        g_string_append_printf(story, "what has the digest %016" PRIx64, (uint64_t)value);
        break;
    }
}

static void tell(GString *story, const int64_t *value)
{
    g_string_append_printf(story, "A server %s. One that had a visitor did not.\n", customs[value[0]].sentence);
    g_string_append_printf(story, "  in sim/conformance/: %s, case %" PRId64 "\n  allowed: ", customs[value[0]].name,
                           value[2]);
    explain_value(story, customs[value[0]].value, value[3]);
    g_string_append(story, "\n  seen:    ");
    explain_value(story, customs[value[0]].value, value[4]);
    g_string_append_c(story, '\n');
}

/* A custom that only a later version knows is not judged. */
void pass_customs(struct history *history)
{
    struct report *report = &history->reports[GUARANTEE_REPLICA_AGREEMENT];
    for (guint i = 0; i < history->record->observations->len; i = history_next_news(history, i)) {
        const struct observation *visited = &observation_at(history, i)->observation;
        if (visited->type != OBSERVE_VISITED || visited->value[0] < 0 || visited->value[0] >= CUSTOM_COUNT) {
            continue;
        }
        report->checked++;
        if (visited->value[3] != visited->value[4] && report_violation(report)) {
            tell(report->story, visited->value);
        }
    }
}
