#include "checker/drivers/debug/saved_what_if.h"

#include "sim/base/text/printable.h"
#include "sim/syntax/data_comments.h"
#include "sim/syntax/scenario_editor.h"

/* What a scenario expects of its own seeds is not expected of others, so the line `seeds` stays if the run has
 * another seed. */
char *saved_what_if(const struct scenario *scenario, const struct record *record, const char *title,
                    const char *command)
{
    const bool is_own_seed = scenario_is_about_seed(scenario, record->run.seed);
    g_autofree char *absolute = scenario_plugins_text(scenario);
    g_autofree char *plain = comments_remove_prose(absolute);
    g_autofree char *text =
        editor_without(plain, (is_own_seed ? STATEMENT_BIT(STATEMENT_SEEDS) : 0) | STATEMENT_BIT(STATEMENT_TITLE));
    g_autofree char *seeds = g_strdup_printf("seeds    %" G_GUINT64_FORMAT "\n", record->run.seed);
    g_autofree char *comment = printable_line(command), *line = g_strdelimit(printable_line(title), "#|\"", ' ');
    return g_strdup_printf("title    %s\n%s%s\n\n%s%s", line, comment_mark(COMMENT_WHAT_IF), comment,
                           is_own_seed ? seeds : "", text);
}
