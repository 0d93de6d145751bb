#include "checker/history/apache_bugs.h"

#include "checker/history/bug_marks.h"
#include "protocol/wire/jute.h"
#include "protocol/wire/op.h"

/* A finding has its times in microseconds.  One without a time is about the end of the run. */
static bool is_during(const struct finding *finding, const struct bug_mark *mark)
{
    int64_t first_ns = RECORD_NEVER, last_ns = finding->times->len == 0 ? RECORD_NEVER : 0;
    for (guint i = 0; i < finding->times->len; i++) {
        first_ns = MIN(first_ns, g_array_index(finding->times, struct finding_time, i).ns);
        last_ns = MAX(last_ns, g_array_index(finding->times, struct finding_time, i).ns);
    }
    for (guint i = 0; i < finding->evidence->len; i++) { /* the part of a multi has no time in its line */
        int64_t at_ns = finding_evidence_at(finding, i)->time_ns;
        last_ns = at_ns == RECORD_NEVER ? last_ns : MAX(last_ns, at_ns);
    }
    if (g_str_equal(finding->check, "leader-lacks-commit") ||
        g_str_equal(finding->check, "broadcast-before-delivery")) {
        last_ns = RECORD_NEVER; /* the transaction may have taken effect only later */
    }
    bool is_over = mark->until_ns != RECORD_NEVER && mark->until_ns / 1000 <= first_ns / 1000;
    return mark->from_ns / 1000 <= last_ns / 1000 && (!is_over || mark->from_ns / 1000 == first_ns / 1000);
}

static bool involves(const struct finding *finding, int32_t node)
{
    bool does = false;
    for (guint i = 0; i < finding->evidence->len; i++) {
        does |= finding_evidence_at(finding, i)->node == node;
    }
    return does;
}

static bool cites_event(const struct finding *finding, const char *path)
{
    bool does = false;
    for (guint i = 0; i < finding->evidence->len; i++) {
        const struct evidence *evidence = finding_evidence_at(finding, i);
        const struct record *record = finding->record;
        does |= evidence->kind == EVIDENCE_EVENT &&
                bytes_equal(record_octets(record, g_array_index(record->events, struct event_row, evidence->row).path),
                            bytes_of(path));
    }
    return does;
}

static bool cites_error(const struct finding *finding, int32_t error)
{
    bool does = false;
    for (guint i = 0; i < finding->evidence->len; i++) {
        const struct evidence *evidence = finding_evidence_at(finding, i);
        does |= evidence->kind == EVIDENCE_OPERATION &&
                g_array_index(finding->record->operations, struct operation_row, evidence->row).error == error;
    }
    return does;
}

/* 0: the mark cannot explain the finding.  A check that names the mechanism at the same server fits best. */
static int fit_of(const struct bug_mark *mark, const struct finding *finding)
{
    bool is_same_server = involves(finding, mark->row->node);
    if (!is_during(finding, mark)) {
        return 0;
    }
    if (g_strcmp0(mark->effect->check, finding->check) == 0 &&
        (mark->effect->path != NULL   ? cites_event(finding, mark->effect->path)
         : mark->effect->error != ZOK ? cites_error(finding, mark->effect->error)
                                      : is_same_server)) {
        return 3;
    }
    bool may_follow = (mark->effect->guarantees >> finding->guarantee & 1U) != 0 &&
                      g_strcmp0(mark->effect->except, finding->check) != 0;
    return !may_follow ? 0 : is_same_server ? 2 : 1;
}

static void name(const GArray *marks, int64_t accepted, struct finding *finding)
{
    const struct bug_mark *best = NULL;
    int best_score = 0;
    for (guint i = 0; i < marks->len; i++) {
        const struct bug_mark *mark = &g_array_index(marks, struct bug_mark, i);
        int fit = fit_of(mark, finding), score = 2 * fit + ((accepted >> mark->bug & 1) == 0);
        if (fit > 0 && score >= best_score) {
            best = mark;
            best_score = score;
        }
    }
    if (best == NULL) {
        return;
    }
    bool is_accepted = (accepted >> best->bug & 1) != 0;
    finding->bug = known_bug_name(NULL, best->bug);
    finding->precedence = is_accepted ? PRECEDENCE_ACCEPTED : best->effect->precedence;
    finding_detail(finding, "%s bug %s: %s", is_accepted ? "accepted" : "known", finding->bug,
                   known_bug_mechanism(best->bug));
    if (best->words != NULL) {
        finding->bug_step = (int32_t)finding->evidence->len;
        finding_observation(finding, best->row, "%s", best->words);
    }
}

static void choose(const GArray *marks, int64_t accepted, struct report *report)
{
    g_autoptr(GPtrArray) findings = g_steal_pointer(&report->earlier);
    if (findings == NULL || report->violations == 0) {
        return;
    }
    g_ptr_array_add(findings, g_steal_pointer(&report->finding));
    for (guint i = 0; i < findings->len; i++) {
        struct finding *finding = findings->pdata[i];
        name(marks, accepted, finding);
        bool is_better = report->finding == NULL || finding->precedence < report->finding->precedence;
        finding_free(is_better ? report->finding : finding);
        report->finding = is_better ? finding : report->finding;
    }
}

void apache_bugs_prepare(struct history *history)
{
    for (guint i = 0; i < history->record->observations->len && !history->has_apache;
         i = history_next_news(history, i)) {
        history->has_apache = observation_at(history, i)->observation.type == OBSERVE_APACHE;
    }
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
    for (guint i = 0; i < history->record->observations->len; i = history_next_news(history, i)) {
        const struct observation_row *row = observation_at(history, i);
        accepted |= row->observation.type == OBSERVE_ACCEPTED ? row->accepted.bugs : 0;
    }
    for (size_t id = 0; id < GUARANTEE_COUNT; id++) {
        for (struct report *report = &history->reports[id]; report != NULL; report = report->next) {
            choose(marks, accepted, report);
        }
    }
}
