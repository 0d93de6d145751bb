/* Reports failed step checks (sim/step_checks/step_checker.h) as violations of available-after-heal or
 * ac-non-blocking.  Each check protects progress: towards a server, a leader or a decision. */
#include "checker/history/explain.h"
#include "sim/record/step_check.h"

static void report_failure(struct history *history, const struct observation_row *row)
{
    enum step_check step_check = (enum step_check)row->observation.value[0];
    bool is_site = step_check >= STEP_CHECK_REPLY && step_check <= STEP_CHECK_ELECTION;
    struct report *report = &history->reports[is_site ? GUARANTEE_AC_NON_BLOCKING : GUARANTEE_AVAILABLE_AFTER_HEAL];
    report->checked++;
    if (report_violation(report, "step-check")) {
        const char *subject = is_site                                ? "site"
                              : step_check < STEP_CHECK_REPLY        ? "client"
                              : step_check <= STEP_CHECK_SYNC_METHOD ? "server"
                                                                     : "node";
        finding_variant(report->finding, subject);
        finding_summary(report->finding, "A %s did not follow its protocol.", subject);
        finding_observation(report->finding, row, "broke a rule");
        finding_allowed(report->finding, "%s", step_check_rule(step_check));
    }
}

void pass_step_checks(struct history *history)
{
    for (guint i = 0; i < history->record->observations->len; i = history_next_news(history, i)) {
        const struct observation *observation = &observation_at(history, i)->observation;
        if (observation->type == OBSERVE_MISSTEP && observation->value[0] > STEP_CHECK_NONE &&
            observation->value[0] < STEP_CHECK_COUNT) {
            report_failure(history, observation_at(history, i));
        }
    }
}
