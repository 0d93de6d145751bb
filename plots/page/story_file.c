#include "plots/page/story_file.h"

#include <string.h>

#include "checker/drivers/expect/expect.h"
#include "checker/drivers/runs/recorded.h"
#include "checker/subjects/lives.h"
#include "plots/page/page.h"
#include "plots/story/story.h"
#include "sim/base/text/printable.h"

enum output_kind story_kind(const char *path)
{
    return page_is_meant(path) ? OUTPUT_PAGE : OUTPUT_REPORT;
}

/* Returns the command's last line in a new string, or NULL if the run passes.  One path of a search has no result. */
static char *failure_of(const struct story_order *order)
{
    struct check_outcome own = {0};
    if (order->outcome == NULL && path_mark(order->record) != NULL) {
        return NULL;
    }
    if (order->outcome == NULL) {
        struct scenario *scenario = recorded_expectations(order->record);
        judge(scenario, order->record, &own);
        scenario_free(scenario);
    }
    const struct check_outcome *outcome = order->outcome != NULL ? order->outcome : &own;
    char *failure = outcome_status(outcome) == STATUS_AS_EXPECTED ? NULL : judge_conclusion(order->record, outcome);
    outcome_clear(&own);
    return failure;
}

bool story_write(const char *path, const struct story_order *order, GError **error)
{
    if (path == NULL) {
        return true;
    }
    g_autofree char *failure = failure_of(order);
    GString *out = g_string_new(NULL);
    if (page_is_meant(path)) {
        page_add(out, order->record, order->repeat, order->diagnosis, failure);
    } else {
        story_add(out, order->record, order->repeat, order->diagnosis);
        if (failure != NULL && !judge_has_violation(order->record)) {
            g_string_append_printf(out, "\n%s\n", failure);
        }
    }
    char *text = printable_text(out->str, out->len);
    bool ok = output_write(path, story_kind(path), text, strlen(text), error);
    g_free(text);
    g_string_free(out, TRUE);
    return ok;
}
