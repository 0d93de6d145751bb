#include "checker/passes/check_all.h"

#include "checker/history/alternatives.h"
#include "checker/history/apache_bugs.h"
#include "checker/history/configurations.h"
#include "checker/history/final_facts.h"
#include "checker/history/history.h"
#include "checker/history/large_data.h"
#include "checker/history/lost_disks.h"
#include "checker/history/unfit_hooks.h"
#include "checker/passes/rules/bound_sometimes.h"
#include "checker/passes/rules/expectations.h"
#include "checker/passes/rules/model_fit.h"
#include "checker/passes/rules/stale_reads.h"
#include "checker/passes/rules/waiters.h"
#include "sim/world/held_threads.h"

#define NOTHING_TO_CHECK "there was nothing to check"

static const char *reason_unknown(const struct history *history, const struct report *report)
{
    if (history->capacity) {
        return "a node reached a capacity limit of the simulator, so nobody knows what it would have done";
    }
    if (history->orphan_inherited) {
        return "the znodes from before the run do not form a tree";
    }
    if (!history->record->run.finished) {
        return "the run did not finish, so its record is incomplete";
    }
    return report->unknown;
}

/* Adds what a report says to a verdict.  `is_part`: the verdict is that of the whole guarantee, with its rules. */
static void judge_report(const struct history *history, const struct report *report, bool is_part,
                         struct verdict_row *verdict, GString *text)
{
    const char *reason = reason_unknown(history, report);
    verdict->checked += report->checked;
    if (report->violations > 0) {
        if (verdict->verdict != VERDICT_VIOLATED) {
            g_string_truncate(text, 0);
        }
        g_string_append(text, text->len > 0 ? "\n" : "");
        if (is_part && report->rule != NULL) {
            g_string_append_printf(text, "  %s\n", report->rule);
        }
        finding_explain(report->finding, text);
        verdict->verdict = VERDICT_VIOLATED;
    } else if (reason != NULL) {
        if (verdict->verdict == VERDICT_HOLDS) {
            verdict->verdict = VERDICT_UNKNOWN;
            g_string_assign(text, reason);
        }
    } else if (report->finding != NULL && text->len == 0) {
        finding_explain(report->finding, text);
    }
}

static struct verdict_row judge(const struct history *history, enum guarantee_id id, GString *text)
{
    struct verdict_row verdict = {.verdict = VERDICT_HOLDS};
    for (const struct report *report = &history->reports[id]; report != NULL; report = report->next) {
        judge_report(history, report, true, &verdict, text);
    }
    if (text->len == 0 && verdict.checked == 0) {
        g_string_append(text, NOTHING_TO_CHECK);
    }
    return verdict;
}

/* A rule's verdict with its texts, until the record's pool may grow. */
struct rule_verdict {
    struct verdict_row row;
    char *rule, *warning;
    GString *text;
};

static GArray *judge_rules(const struct history *history)
{
    GArray *verdicts = g_array_new(FALSE, FALSE, sizeof(struct rule_verdict));
    for (const struct report *report = history->reports[GUARANTEE_RULES].next; report != NULL; report = report->next) {
        struct rule_verdict verdict = {
            {.verdict = VERDICT_HOLDS}, g_strdup(report->rule), g_strdup(report->warning), g_string_new(NULL)};
        verdict.row.warning_is_note = report->warning_is_note;
        verdict.row.advice_at = report->advice_at;
        judge_report(history, report, false, &verdict.row, verdict.text);
        if (verdict.text->len == 0 && verdict.row.checked == 0) {
            g_string_append(verdict.text, NOTHING_TO_CHECK);
        }
        g_array_append_val(verdicts, verdict);
    }
    return verdicts;
}

/* Frees `verdicts`. */
static void record_rules(struct record *record, GArray *verdicts)
{
    g_array_set_size(record->rules, 0);
    for (guint i = 0; i < verdicts->len; i++) {
        struct rule_verdict *verdict = &g_array_index(verdicts, struct rule_verdict, i);
        verdict->row.guarantee = record_string(record, verdict->rule);
        verdict->row.explanation = record_string(record, verdict->text->len == 0 ? NULL : verdict->text->str);
        verdict->row.warning = record_string(record, verdict->warning);
        g_array_append_val(record->rules, verdict->row);
        g_free(verdict->rule);
        g_free(verdict->warning);
        g_string_free(verdict->text, TRUE);
    }
    g_array_free(verdicts, TRUE);
}

/* ---- the passes -------------------------------------------------------------------------------------------------- */

static void pass_contents(struct history *history)
{
    (history->is_silent ? pass_claims : pass_replay)(history);
}

enum subject {
    OF_CLIENTS = 1,
    OF_SERVERS = 2,
};

static void run_passes(struct history *history, unsigned subjects)
{
    static const struct {
        void (*pass)(struct history *history);
        enum subject subject;
    } passes[] = {
        {pass_configurations, OF_SERVERS}, /* first, so that a split brain is told before what follows from it */
        {pass_times, OF_CLIENTS},
        {pass_contents, OF_CLIENTS},
        {pass_sessions, OF_CLIENTS},
        {pass_watches, OF_CLIENTS},
        {pass_zab, OF_SERVERS},
        {pass_promises, OF_SERVERS},
        {pass_primaries, OF_SERVERS},
        {pass_stalls, OF_SERVERS}, /* before the waits that follow from them */
        {pass_livelock, OF_SERVERS},
        {pass_progress, OF_CLIENTS},
        {pass_exits, OF_SERVERS},
        {pass_causes, OF_SERVERS},
        {pass_rejoin, OF_SERVERS},
        {pass_quorum, OF_SERVERS},
        {pass_staleness, OF_CLIENTS},
        {pass_lifetimes, OF_CLIENTS},
        {pass_commit, OF_CLIENTS},
        {pass_recipes, OF_CLIENTS},
        {pass_stale_reads, OF_CLIENTS},
        {pass_herd, OF_CLIENTS},
        {pass_members, OF_CLIENTS},
        {pass_rules, OF_CLIENTS},
        {pass_acls, OF_CLIENTS},
        {pass_answers, OF_CLIENTS},
        {pass_votes, OF_SERVERS},
        {pass_ensembles, OF_CLIENTS},
        {pass_conformance, OF_SERVERS},
        {pass_recipe_conformance, OF_CLIENTS},
        {pass_step_checks, OF_CLIENTS},
        {pass_epochs, OF_SERVERS},
        {pass_disks, OF_SERVERS},
        {pass_truncations, OF_SERVERS},
        {pass_restores, OF_SERVERS},
        {pass_handshakes, OF_CLIENTS},
        {pass_reconfigs, OF_SERVERS},
        {pass_loaded_disks, OF_SERVERS},
    };
    for (size_t i = 0; i < ARRAY_LENGTH(passes); i++) {
        if ((passes[i].subject & subjects) != 0) {
            passes[i].pass(history);
        }
    }
}

/* `places` gets the index that each has in the record. */
static GArray *observations_of_clients(const struct record *record, GArray *places)
{
    GArray *rows = g_array_new(FALSE, FALSE, sizeof(struct observation_row));
    for (guint i = 0; i < record->observations->len; i++) {
        const struct observation_row *row = &g_array_index(record->observations, struct observation_row, i);
        if (!g_array_index(record->nodes, struct node_row, row->node).is_server) {
            g_array_append_val(rows, *row);
            g_array_append_val(places, i);
        }
    }
    return rows;
}

/* Makes a finding about the clients' observations alone one about the whole record. */
static void relocate(struct finding *finding, const struct record *record, const GArray *places)
{
    finding->record = record;
    for (guint i = 0; i < finding->evidence->len; i++) {
        struct evidence *evidence = &g_array_index(finding->evidence, struct evidence, i);
        if (evidence->kind == EVIDENCE_OBSERVATION) {
            evidence->row = g_array_index(places, guint, evidence->row);
        }
    }
}

static void add_report(struct report *report, struct report *more)
{
    if (report->finding == NULL) {
        report->finding = g_steal_pointer(&more->finding);
    } else if (more->violations > 0) {
        finding_merge(report->finding, more->finding);
    }
    report->checked += more->checked;
    report->violations += more->violations;
    report->unknown = report->unknown == NULL ? more->unknown : report->unknown;
}

/* With a foreign server, the simulated ones do not know all transactions.  So clients are judged by what they saw,
 * as if all servers were silent; what simulated servers do wrong is wrong, but that they do nothing wrong says nothing
 * of the foreign one. */
static void judge_beside_foreign(struct history *history)
{
    struct record seen = *history->record;
    GArray *places = g_array_new(FALSE, FALSE, sizeof(guint));
    seen.observations = observations_of_clients(history->record, places);
    g_autoptr(GArray) none = g_array_new(FALSE, FALSE, sizeof(uint64_t));
    seen.skippable = none;
    seen.index = &(struct observation_index){0};
    struct history *clients = history_new(&seen);
    run_passes(clients, OF_CLIENTS);
    run_passes(history, OF_SERVERS);
    for (size_t i = 0; i < GUARANTEE_COUNT; i++) {
        struct report *more = &clients->reports[i];
        for (struct report *report = &history->reports[i]; report != NULL; report = report->next, more = more->next) {
            if (report->checked > 0) {
                report->unknown =
                    "a server is foreign, and nobody sees what it proposes, logs and applies; the simulated "
                    "ones did nothing wrong";
            }
            if (more->finding != NULL) {
                relocate(more->finding, history->record, places);
            }
            add_report(report, more);
        }
    }
    history_free(clients);
    g_array_free(seen.observations, TRUE);
    g_array_free(places, TRUE);
}

static void judge_history(struct history *history)
{
    apache_bugs_prepare(history);
    if (history->has_foreign) {
        judge_beside_foreign(history);
    } else {
        run_passes(history, OF_CLIENTS | OF_SERVERS);
    }
    apache_bugs_name(history);
    unfit_hooks_withdraw(history);
    final_facts_require(history);
}

/* The causes that are added to a finding have times too, which must not pass for that of its harm. */
static void fix_harm_times(struct history *history)
{
    for (size_t i = 0; i < GUARANTEE_COUNT; i++) {
        for (struct report *report = &history->reports[i]; report != NULL; report = report->next) {
            if (report->violations > 0) {
                report->finding->harm_ns = finding_harm_ns(report->finding);
            }
        }
    }
}

/* It adds no evidence and no time, because a hold need not be a cause. */
static void name_held_threads(const struct history *history, struct finding *finding)
{
    const guint frames_max = 3;
    if (!history->has_apache || finding->harm_ns == RECORD_NEVER) {
        return;
    }
    g_autoptr(GArray) holds = held_threads_at(history->record, finding->harm_ns);
    for (guint i = 0; i < holds->len; i++) {
        guint hold = g_array_index(holds, guint, i);
        g_autofree char *thread = held_thread_text(history->record, hold, frames_max);
        if (thread != NULL) {
            finding_detail(finding, "held on %s at that time: %s",
                           finding_name(finding, observation_at(history, hold)->node), thread);
        }
    }
}

static struct history *checked_history(const struct record *record)
{
    struct history *history = history_judged(record, judge_history);
    fix_harm_times(history);
    lost_disks_remark(history);
    large_data_remark(history);
    for (size_t i = 0; i < GUARANTEE_COUNT; i++) {
        for (struct report *report = &history->reports[i]; report != NULL; report = report->next) {
            if (report->violations > 0) {
                report->finding->more = report->violations - 1;
                wait_cite_own(report->finding);
                waiters_cite(report->finding);
                configurations_explain(history, report->finding);
                name_held_threads(history, report->finding);
            }
        }
    }
    return history;
}

static void free_finding(void *finding)
{
    finding_free(finding);
}

static void clear_findings(struct record *record)
{
    g_ptr_array_set_size(record->findings, 0);
    g_ptr_array_set_free_func(record->findings, free_finding);
}

void check_all(struct record *record)
{
    struct history *history = checked_history(record);
    struct verdict_row verdicts[GUARANTEE_COUNT];
    GString *texts[GUARANTEE_COUNT];
    GArray *rules = judge_rules(history);
    clear_findings(record);
    record->shown_bugs = history->shown_bugs;
    for (size_t i = 0; i < GUARANTEE_COUNT; i++) {
        texts[i] = g_string_new(NULL);
        verdicts[i] = judge(history, (enum guarantee_id)i, texts[i]);
        for (struct report *report = &history->reports[i]; report != NULL; report = report->next) {
            if (report->violations > 0) {
                g_ptr_array_add(record->findings, g_steal_pointer(&report->finding));
            }
        }
    }
    history_free(history); /* before the pool grows under what it borrowed */
    record_rules(record, rules);
    sometimes_count(record);
    g_autofree char *refusals = model_fit_refusals_note(record, true);
    if (refusals != NULL) {
        record_add_warning(record, WARNING_NOTE, 0, refusals);
    }
    g_array_set_size(record->verdicts, 0);
    for (size_t i = 0; i < GUARANTEE_COUNT; i++) {
        verdicts[i].guarantee = record_string(record, guarantee_info((enum guarantee_id)i)->name);
        verdicts[i].explanation = record_string(record, texts[i]->len == 0 ? NULL : texts[i]->str);
        g_array_append_val(record->verdicts, verdicts[i]);
        g_string_free(texts[i], TRUE);
    }
}

static struct finding *stored_finding(const struct record *record, enum guarantee_id id,
                                      const struct verdict_row *verdict)
{
    struct finding *finding = finding_new(record, id, "stored-verdict");
    struct bytes explanation = record_octets(record, verdict->explanation);
    finding_summary(
        finding, "%s",
        finding_take(finding, g_string_new_len((const char *)explanation.data, (gssize)bytes_size(explanation))));
    return finding;
}

static bool is_violated(const struct record *record, enum guarantee_id id)
{
    const struct verdict_row *verdict = verdict_named(record, guarantee_info(id)->name);
    return verdict != NULL && verdict->verdict == VERDICT_VIOLATED;
}

/* A history that is older than the guarantee has the violation under the name of that time, and keeps it there. */
static enum guarantee_id stored_guarantee(const struct history *history, enum guarantee_id id)
{
    bool is_stored = verdict_named(history->record, guarantee_info(id)->name) != NULL;
    for (enum guarantee_id older = 0; !is_stored && older < GUARANTEE_COUNT; older++) {
        if (guarantee_took_checks(id, older) && is_violated(history->record, older) &&
            history->reports[older].violations == 0) {
            return older;
        }
    }
    return id;
}

void check_restore_findings(struct record *record)
{
    if (violation_of(record, NULL) == NULL) {
        return;
    }
    struct history *history = checked_history(record);
    GArray *rules = judge_rules(history);
    bool is_rule_broken = false;
    for (guint i = 0; i < rules->len; i++) {
        is_rule_broken |= g_array_index(rules, struct rule_verdict, i).row.verdict == VERDICT_VIOLATED;
    }
    clear_findings(record);
    record->shown_bugs = history->shown_bugs;
    for (size_t i = 0; i < GUARANTEE_COUNT; i++) {
        enum guarantee_id stored = stored_guarantee(history, (enum guarantee_id)i);
        for (struct report *report = &history->reports[i]; report != NULL; report = report->next) {
            if (report->violations > 0 && is_violated(record, stored)) {
                report->finding->guarantee = stored;
                report->finding->endangers = stored == i ? report->finding->endangers : stored;
                g_ptr_array_add(record->findings, g_steal_pointer(&report->finding));
            }
        }
    }
    history_free(history);
    record_rules(record, rules); /* older histories have none, and each violated one needs its finding */
    if (is_rule_broken !=
        is_violated(record, GUARANTEE_RULES)) { /* this version disagrees, and the stored verdict counts */
        g_array_set_size(record->rules, 0);
    }
    for (enum guarantee_id id = 0; id < GUARANTEE_COUNT; id++) {
        const struct verdict_row *verdict = verdict_named(record, guarantee_info(id)->name);
        if (is_violated(record, id) && finding_of(record, verdict) == NULL) {
            g_ptr_array_add(record->findings, stored_finding(record, id, verdict));
        }
    }
    if (finding_of(record, main_violation(record, NULL)) == NULL) { /* a guarantee that this version lacks */
        check_all(record);
    }
}
