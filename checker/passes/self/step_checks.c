/* available-after-heal, ac-non-blocking: what the referee (sim/step_checks/referee.h) saw a client, a server or a site do wrong in one step.  Each of its rules
 * is there so that they get on: to a server, to a leader, or to a decision. */
#include "checker/history/explain.h"
#include "sim/record/misstep.h"

static void tell(struct history *history, const struct observation_row *row)
{
    enum misstep misstep = (enum misstep)row->observation.value[0];
    bool is_site = misstep >= MISSTEP_REPLY && misstep <= MISSTEP_ELECTION;
    struct report *report = &history->reports[is_site ? GUARANTEE_AC_NON_BLOCKING : GUARANTEE_AVAILABLE_AFTER_HEAL];
    report->checked++;
    if (report_violation(report)) {
        g_string_append_printf(report->story, "A %s did not follow its protocol.\n",
                               is_site                    ? "site"
                               : misstep < MISSTEP_REPLY  ? "client"
                               : misstep <= MISSTEP_MEANS ? "server"
                                                          : "node");
        explain_moment(report->story, history, row);
        g_string_append_printf(report->story, "broke a rule\n  allowed: %s\n", misstep_rule(misstep));
    }
}

void pass_missteps(struct history *history)
{
    for (guint i = 0; i < history->record->observations->len; i = history_next_news(history, i)) {
        const struct observation *said = &observation_at(history, i)->observation;
        if (said->type == OBSERVE_MISSTEP && said->value[0] > MISSTEP_NONE && said->value[0] < MISSTEP_COUNT) {
            tell(history, observation_at(history, i));
        }
    }
}
