#include "checker/history/apache_bugs.h"

#include "checker/history/bug_harm.h"
#include "sim/record/queries.h"

static void name(struct finding *finding, const struct bug_mark *mark, bool is_accepted)
{
    if (finding_harm_ns(finding) == RECORD_NEVER) { /* the step that is cited below does not tell it either */
        finding->harm_ns = RECORD_NEVER;
    }
    finding->bug = known_bug_name(NULL, mark->bug);
    finding->precedence = is_accepted ? PRECEDENCE_ACCEPTED : mark->harm.precedence;
    finding_detail(finding, "%s bug %s: %s", is_accepted ? "accepted" : "known", finding->bug,
                   known_bug_mechanism(mark->bug));
    if (mark->words != NULL) {
        finding->bug_step = (int32_t)finding->evidence->len;
        g_array_index(finding->lines, struct finding_line, finding->lines->len - 1).evidence = finding->bug_step;
        finding_observation(finding, mark->row, "%s", mark->words);
    }
}

static void name_all(struct history *history, const GArray *marks, int64_t accepted, const GPtrArray *findings)
{
    g_autofree enum bug_fit *fits = g_new(enum bug_fit, findings->len);
    g_autofree int *scores = g_new0(int, findings->len);
    g_autofree const struct bug_mark **best = g_new0(const struct bug_mark *, findings->len);
    for (guint m = 0; m < marks->len; m++) {
        const struct bug_mark *mark = &g_array_index(marks, struct bug_mark, m);
        bug_harm_fit(history, mark, findings, fits);
        for (guint i = 0; i < findings->len; i++) {
            int score = mark->yields ? 0 : 2 * (int)fits[i] + ((accepted >> mark->bug & 1) == 0);
            history->shown_bugs |= (int64_t)(fits[i] != FIT_NONE) << mark->bug;
            if (fits[i] != FIT_NONE && score >= scores[i]) {
                best[i] = mark;
                scores[i] = score;
            }
        }
    }
    for (guint i = 0; i < findings->len; i++) {
        if (best[i] != NULL) {
            name(findings->pdata[i], best[i], (accepted >> best[i]->bug & 1) != 0);
        }
    }
}

static void choose(struct history *history, const GArray *marks, int64_t accepted, struct report *report)
{
    g_autoptr(GPtrArray) findings = report->earlier;
    if (findings == NULL || report->violations == 0) {
        report->earlier = NULL;
        return;
    }
    g_ptr_array_add(findings, report->finding);
    name_all(history, marks, accepted, findings);
    report->earlier = NULL; /* only now, because lost_disks_harm_from() reads it */
    report->finding = findings->pdata[0];
    for (guint i = 1; i < findings->len; i++) {
        struct finding *finding = findings->pdata[i], *best = report->finding;
        bool has_more = finding->trait != NULL && best->trait == NULL && g_str_equal(finding->check, best->check);
        bool is_better = finding->precedence == best->precedence ? has_more : finding->precedence < best->precedence;
        finding_free(is_better ? best : finding);
        report->finding = is_better ? finding : best;
    }
}

void apache_bugs_prepare(struct history *history)
{
    history->has_apache = first_observation(history->record, KINDS(OBSERVE_APACHE), ANY_NODE, ANY_TIME) != NULL;
    for (enum guarantee_id id = 0; history->has_apache && id < GUARANTEE_COUNT; id++) {
        for (struct report *report = &history->reports[id];
             guarantee_info(id)->kept_by == KEPT_BY_SERVERS && report != NULL; report = report->next) {
            report->earlier = g_ptr_array_new();
        }
    }
}

void apache_bugs_name(struct history *history)
{
    if (!history->has_apache) {
        return;
    }
    g_autoptr(GArray) marks = bug_marks_of(history);
    int64_t accepted = 0;
    EACH_OBSERVATION (row, history->record, KINDS(OBSERVE_ACCEPTED), ANY_NODE, ANY_TIME) {
        accepted |= row->accepted.bugs;
    }
    for (size_t id = 0; id < GUARANTEE_COUNT; id++) {
        for (struct report *report = &history->reports[id]; report != NULL; report = report->next) {
            choose(history, marks, accepted, report);
        }
    }
}
