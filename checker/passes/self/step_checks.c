/* Reports failed step checks (sim/world/step_checks/step_checker.h) under the conformance of whoever took the step. */
#include "checker/history/explain.h"
#include "sim/record/queries.h"
#include "sim/record/remark.h"
#include "sim/record/step_check.h"
#include "sim/world/fault.h"

static bool is_site_check(enum step_check step_check)
{
    return step_check >= STEP_CHECK_REPLY && step_check <= STEP_CHECK_ELECTION;
}

static bool is_site(const struct history *history, int32_t node)
{
    const struct node_row *row = &g_array_index(history->record->nodes, struct node_row, node);
    return !row->is_server && row->server > 0;
}

static struct report *report_for(struct history *history, enum step_check step_check, int32_t node)
{
    enum guarantee_id id = step_check == STEP_CHECK_MEMORY                       ? GUARANTEE_NO_LEAK
                           : is_site_check(step_check) || is_site(history, node) ? GUARANTEE_AC_CONFORMANCE
                           : g_array_index(history->record->nodes, struct node_row, node).is_server
                               ? GUARANTEE_SERVER_CONFORMANCE
                               : GUARANTEE_CLIENT_CONFORMANCE;
    return &history->reports[id];
}

/* Histories of older releases have only the rule. */
static void explain(struct finding *finding, const struct history *history, guint index)
{
    const struct observation_row *row = observation_at(history, index);
    const char *rule = step_check_rule((enum step_check)row->misstep.rule);
    GString *allowed = remark_find(history->record, index, REMARK_ALLOWED);
    GString *seen = remark_find(history->record, index, REMARK_SEEN);
    finding_observation(finding, row, "broke the rule that %s", rule);
    if (allowed != NULL) {
        finding_allowed(finding, "%s", finding_take(finding, allowed));
    }
    if (seen != NULL) {
        finding_seen(finding, "%s", finding_take(finding, seen));
    }
}

static void report_failure(struct history *history, guint index)
{
    const struct observation_row *row = observation_at(history, index);
    enum step_check step_check = (enum step_check)row->misstep.rule;
    struct report *report = report_for(history, step_check, row->node);
    report->checked++;
    if (report_danger(report, "step-check",
                      is_site_check(step_check) ? report->guarantee : GUARANTEE_AVAILABLE_AFTER_HEAL)) {
        const char *subject = is_site(history, row->node)                                                   ? "site"
                              : g_array_index(history->record->nodes, struct node_row, row->node).is_server ? "server"
                                                                                                            : "client";
        finding_variant(report->finding, subject);
        finding_summary(report->finding,
                        step_check == STEP_CHECK_MEMORY ? "A %s kept memory of a session that is over."
                                                        : "A %s did not follow its protocol.",
                        subject);
        explain(report->finding, history, index);
    }
}

static void report_early_ack(struct history *history, guint index)
{
    struct report *report = &history->reports[GUARANTEE_DURABLE_SERVER_STATE];
    bool was_lost = observation_at(history, index)->misstep.rule == STEP_CHECK_ACK_KEPT;
    report->checked++;
    if (report_violation(report, was_lost ? "acknowledged-and-lost" : "acknowledged-before-durable")) {
        finding_summary(report->finding, "A server acknowledged what was not yet %s.",
                        was_lost ? "safely on its disk, and lost it in a crash" : "on its disk");
        explain(report->finding, history, index);
    }
}

static void report_undue_answer(struct history *history, guint index)
{
    struct report *report = &history->reports[GUARANTEE_FIFO_CLIENT_ORDER];
    report->checked++;
    if (report_violation(report, "answer-out-of-order")) {
        finding_summary(report->finding, "A server sent an answer that was not due.");
        explain(report->finding, history, index);
    }
}

static bool was_damaged(const struct history *history, const struct observation_row *row)
{
    EACH_FAULT (fault, history->record, ANY_KIND, row->node, before_seq(row->seq)) {
        if (fault_is(fault->kind, FAULT_DAMAGES_FILE | FAULT_REPLACES_DISK)) {
            return true;
        }
    }
    return false;
}

/* A flaw that acknowledges early is known to lose things.  That is reported only where it explains another
 * violation. */
static void report_loss(struct history *history, guint index)
{
    static const enum guarantee_id effects[] = {GUARANTEE_COMMITTED_NEVER_TRUNCATED,
                                                GUARANTEE_DURABLE_ACKNOWLEDGED_WRITES, GUARANTEE_REPLICA_AGREEMENT};
    for (size_t i = 0; i < ARRAY_LENGTH(effects); i++) {
        if (history->reports[effects[i]].violations > 0 && !was_damaged(history, observation_at(history, index))) {
            report_early_ack(history, index);
            return;
        }
    }
}

static void count_steps(struct history *history, const int64_t *value)
{
    static const enum guarantee_id ids[] = {GUARANTEE_CLIENT_CONFORMANCE, GUARANTEE_SERVER_CONFORMANCE,
                                            GUARANTEE_AC_CONFORMANCE, GUARANTEE_DURABLE_SERVER_STATE};
    for (size_t i = 0; i < ARRAY_LENGTH(ids); i++) {
        history->reports[ids[i]].checked += CLAMP(value[i], 0, INT32_MAX);
    }
}

void pass_step_checks(struct history *history)
{
    for (guint i = 0; i < history->record->observations->len; i = history_next_news(history, i)) {
        const struct observation_row *row = observation_at(history, i);
        int64_t step_check = row->observation.type == OBSERVE_MISSTEP ? row->misstep.rule : STEP_CHECK_NONE;
        if (row->observation.type == OBSERVE_STEPS_CHECKED) {
            count_steps(history, row->observation.value);
        } else if (step_check == STEP_CHECK_ACK) {
            report_early_ack(history, i);
        } else if (step_check == STEP_CHECK_ACK_KEPT) {
            report_loss(history, i);
        } else if (step_check == STEP_CHECK_ANSWER_ORDER) {
            report_undue_answer(history, i);
        } else if (step_check > STEP_CHECK_NONE && step_check < STEP_CHECK_COUNT) {
            report_failure(history, i);
        }
    }
}
