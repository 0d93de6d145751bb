#include "checker/drivers/debug/saved_what_if.h"

#include "checker/drivers/expect/expect.h"
#include "checker/guarantee.h"
#include "sim/base/text/printable.h"
#include "sim/scenario/scenario_chaos.h"
#include "sim/syntax/data_comments.h"
#include "sim/syntax/scenario_editor.h"

/* Returns the guarantees that still have a line `expect violated`. */
static uint64_t remove_missed(struct scenario_editor *editor, const struct scenario *scenario,
                              const struct record *record)
{
    uint64_t expected = 0;
    for (guint i = 0; i < scenario->expectations->len; i++) {
        const struct expectation *expectation = &g_array_index(scenario->expectations, struct expectation, i);
        struct expectation_result result = expectation_result(scenario, record, i);
        enum guarantee_id id;
        bool is_guarantee = expectation->name != NULL && guarantee_find(expectation->name, &id);
        if (result.end == EXPECTATION_IS_MISSED && expectation->kind == EXPECT_VIOLATED && is_guarantee) {
            g_autofree char *line = g_strconcat("expect   ", expectation->name, NULL);
            editor_replace(editor, expectation->line, was_checked(record, expectation->name) ? line : NULL);
        } else if (result.end == EXPECTATION_IS_MISSED || result.end == EXPECTATION_IS_UNKNOWN) {
            editor_replace(editor, expectation->line, NULL);
        } else if (expectation->kind == EXPECT_VIOLATED && is_guarantee) {
            expected |= UINT64_C(1) << id;
        }
        g_free(result.line);
        g_free(result.seen);
    }
    return expected;
}

static void fit_expectations(struct scenario_editor *editor, const struct scenario *scenario,
                             const struct record *record)
{
    uint64_t expected = remove_missed(editor, scenario, record);
    for (enum guarantee_id id = 0; id < GUARANTEE_COUNT; id++) {
        const struct verdict_row *row = verdict_named(record, guarantee_info(id)->name);
        if (row != NULL && row->verdict == VERDICT_VIOLATED && (expected >> id & 1) == 0) {
            editor_add(editor, "expect   violated %s", guarantee_info(id)->name);
        }
    }
}

char *saved_what_if(const struct scenario *scenario, const struct record *record, const char *title,
                    const char *command)
{
    g_autofree char *absolute = scenario_plugins_text(scenario);
    struct scenario_editor *editor = editor_new(absolute);
    if (!scenario_chaos_heeds_expectations(scenario)) {
        fit_expectations(editor, scenario, record);
    }
    g_autofree char *edited = editor_finish(editor);
    g_autofree char *plain = comments_remove_prose(edited);
    g_autofree char *text = editor_without(plain, STATEMENT_BIT(STATEMENT_SEEDS) | STATEMENT_BIT(STATEMENT_TITLE));
    g_autofree char *comment = printable_line(command), *line = g_strdelimit(printable_line(title), "#|\"", ' ');
    return g_strdup_printf("title    %s\n%s%s\n\nseeds    %" G_GUINT64_FORMAT "\n%s", line,
                           comment_mark(COMMENT_WHAT_IF), comment, record->run.seed, text);
}
