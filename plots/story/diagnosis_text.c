#include "plots/story/diagnosis_text.h"

#include "checker/drivers/expect/expect.h"
#include "checker/drivers/runs/recorded.h"
#include "checker/explanations/findings/summary.h"
#include "checker/timeline/timeline.h"
#include "plots/slide/slide.h"
#include "plots/story/remedy.h"
#include "plots/story/step_text.h"
#include "sim/base/text/plural.h"
#include "sim/timing/setting_spelling.h"

static bool has_name(const struct record *record, const struct verdict_row *row)
{
    const struct finding *finding = finding_of(record, row);
    return finding != NULL && finding->bug != NULL;
}

/* One that the scenario does not allow comes first, because it has failed the run. */
static const struct verdict_row *told_violation(const struct record *record)
{
    if (g_getenv(DIAGNOSIS_SUBJECT) != NULL && violation_of(record, g_getenv(DIAGNOSIS_SUBJECT)) != NULL) {
        return violation_of(record, g_getenv(DIAGNOSIS_SUBJECT));
    }
    const struct verdict_row *usual = summary_violation(record), *unwanted = NULL, *row;
    struct scenario *scenario = recorded_expectations(record);
    for (guint i = 0; (row = verdict_shown(record, i)) != NULL; i++) {
        g_autofree char *name = record_copy(record, row->guarantee);
        if (row->verdict == VERDICT_VIOLATED &&
            (unwanted == NULL || row == usual || (has_name(record, unwanted) && !has_name(record, row))) &&
            judge_unwanted(scenario, record, row, name) == VERDICT_VIOLATED) {
            unwanted = row;
        }
    }
    scenario_free(scenario);
    return unwanted != NULL ? unwanted : usual;
}

const struct finding *diagnosis_harm(const struct record *record)
{
    return finding_of(record, told_violation(record));
}

const struct verdict_row *diagnosis_violation(const struct record *record, const struct diagnosis *diagnosis)
{
    return diagnosis == NULL ? told_violation(record) : violation_of(record, finding_subject(diagnosis->finding));
}

/* ---- the factors of one scenario ---- */

struct telling {
    GString *out;
    const struct record *record;
    const struct causes *causes;
    const struct diagnosis *diagnosis;
};

/* A line may begin with another fault than its own, as a server crashes before its disk is wiped. */
static char *label_of(const struct record *record, const struct factor *factor)
{
    return factor->times == 1 && factor->row->kind == (int32_t)factor->fault
               ? diagram_describe_fault_briefly(record, record_fault_at(record, factor->row_index))
               : factor_name(factor);
}

static void add_label(const struct telling *telling, const struct factor *factor)
{
    g_autofree char *label = label_of(telling->record, factor);
    g_string_append(telling->out, label);
    if (factor->row != NULL) {
        g_string_append_printf(telling->out, ", %s %.3f s%s", factor->times > 1 ? "repeated from" : "at",
                               diagram_seconds(factor->row->time_ns),
                               timeline_fault_remark(telling->record, factor->row));
    }
}

static void add_count(GString *out, const struct seed_count *count, bool is_plural)
{
    const char *pronoun = is_plural ? "them" : "it";
    if (count->seeds == 1) {
        g_string_append_printf(out, " Without %s, this seed %s.\n", pronoun,
                               count->alike_without == 0 ? "has no such violation" : "still fails");
        return;
    }
    g_string_append_printf(out, " Of %u seeds%s, %u fail with %s and %u without.", count->seeds,
                           count->from_ns > 0 ? " from there on" : "", count->with, pronoun, count->without);
    if (2 * count->alike_with < count->with || count->alike_without + count->replaced < count->without ||
        2 * count->alike_without < count->without) {
        g_string_append_printf(out, " Of those, %u and %u fail in the same way as this run.", count->alike_with,
                               count->alike_without);
    } else if (count->replaced > count->without - count->alike_without) {
        g_string_append_printf(out, " Another failure takes its place in %u.", count->replaced);
    }
    g_string_append_c(out, '\n');
}

static void add_share(GString *out, const struct factor *factor)
{
    const struct seed_count *count = &factor->count;
    if (factor->result == FACTOR_CAUSE && causes_count_has_share(count)) {
        g_string_append_printf(out, " Without %s, ", factor->group != 0 ? "them" : "it");
        remedy_add_means(out, count->measure, count->without_ns / count->timed, count->with_ns / count->timed);
        g_string_append(out, " on average.");
    }
}

/* Ends the line of a factor, or of its group. */
static void add_reruns(const struct telling *telling, const struct factor *factor, bool is_plural)
{
    if (telling->diagnosis->is_for_student) {
        g_string_append_c(telling->out, '\n');
        return;
    }
    add_share(telling->out, factor);
    add_count(telling->out, &factor->count, is_plural);
}

static void add_meaning(GString *out, const struct factor *setting)
{
    g_autofree char *meaning = setting_meaning(setting->id, setting->value);
    g_autofree char *usual = setting_default(setting->id);
    g_autofree char *usual_meaning = setting_meaning(setting->id, setting_initial(setting->id));
    if (meaning != NULL) {
        g_string_append_printf(out, " (%s)", meaning);
    } else {
        g_string_append_printf(out, " (default: %s)", usual_meaning != NULL ? usual_meaning : usual);
    }
}

static void add_single(const struct telling *telling, const struct factor *factor)
{
    GString *out = g_string_append(telling->out, factor->result == FACTOR_CAUSE ? "Cause: " : "Undecided: ");
    add_label(telling, factor);
    if (factor->kind == FACTOR_SETTING) {
        add_meaning(out, factor);
    }
    g_string_append_c(out, '.');
    if (factor->kind == FACTOR_FLAW && factor->result == FACTOR_CAUSE) {
        g_string_append_printf(out, " %s", flaw_info(factor->id)->mechanism);
    }
    add_reruns(telling, factor, false);
}

static void add_group(const struct telling *telling, const struct factor *first)
{
    const GArray *factors = telling->causes->factors;
    guint size = 0;
    for (guint i = 0; i < factors->len; i++) {
        size += factor_at(factors, i)->group == first->group;
    }
    if (first->enough > 0) {
        g_string_append_printf(telling->out, "Cause: any %u of these %u: ", first->enough, size);
    } else {
        g_string_append_printf(telling->out, "Cause: some or all of these %u: ", size);
    }
    for (guint i = 0; i < factors->len; i++) {
        if (factor_at(factors, i)->group == first->group) {
            add_label(telling, factor_at(factors, i));
            g_string_append(telling->out, --size > 0 ? "; " : ".");
        }
    }
    add_reruns(telling, first, true);
}

/* Its default is no better, but another value is. */
static bool is_remedied(const struct diagnosis *diagnosis, const struct factor *factor)
{
    return factor->kind == FACTOR_SETTING && diagnosis->remedy != NULL &&
           diagnosis->remedy->change.settings.given[factor->id];
}

/* The factors with one result share a line.  A smaller run says more about drawn faults than "undecided". */
static void add_list(const struct telling *telling, enum factor_result result, const char *heading)
{
    g_autoptr(GPtrArray) list = g_ptr_array_new();
    bool has_smaller = telling->diagnosis->small != NULL && telling->causes == &telling->diagnosis->causes;
    bool is_whole = true; /* the count is without all that is dismissed, so it fits no shorter list */
    for (guint i = 0; i < telling->causes->factors->len; i++) {
        struct factor *factor = factor_at(telling->causes->factors, i);
        bool is_told =
            result == FACTOR_UNDECIDED && (factor->count.seeds > 0 || (has_smaller && factor->kind > FACTOR_SETTING));
        if (factor->result == result && is_remedied(telling->diagnosis, factor)) {
            is_whole = false;
        } else if (factor->result == result && !is_told) {
            g_ptr_array_add(list, factor);
        }
    }
    if (list->len == 0) {
        return;
    }
    factors_add_names(g_string_append(telling->out, heading), list);
    g_string_append_c(telling->out, '.');
    if (result == FACTOR_DISMISSED && is_whole) {
        add_count(telling->out, &((const struct factor *)list->pdata[0])->count, list->len > 1);
    } else {
        g_string_append(telling->out, result == FACTOR_UNDECIDED ? " Reruns show no clear effect.\n" : "\n");
    }
}

static void add_factors(const struct telling *telling)
{
    const struct causes *causes = telling->causes;
    unsigned group = 0;
    for (guint i = 0; i < causes->factors->len; i++) {
        const struct factor *factor = factor_at(causes->factors, i);
        if (factor->group > group) { /* their numbers rise with their first members */
            group = factor->group;
            add_group(telling, factor);
        } else if (factor->result == FACTOR_CAUSE && factor->group == 0) {
            add_single(telling, factor);
        }
    }
    if (telling->diagnosis->is_for_student) {
        return;
    }
    if (2 * causes->without_all.alike_without > causes->without_all.alike_with) {
        add_count(g_string_append(telling->out, "These are not all the causes."), &causes->without_all, true);
    }
    for (guint i = 0; i < causes->factors->len; i++) {
        const struct factor *factor = factor_at(causes->factors, i);
        if (factor->result == FACTOR_UNDECIDED && factor->count.seeds > 0) {
            add_single(telling, factor);
        }
    }
    add_list(telling, FACTOR_UNDECIDED, "Undecided: ");
    add_list(telling, FACTOR_DISMISSED, "Not shown to matter: ");
    add_list(telling, FACTOR_LATER, "After the harm or without effect, so left out of the counts: ");
}

/* ---- the whole ---- */

static bool has_counts(const GArray *factors)
{
    bool has = false;
    for (guint i = 0; i < factors->len; i++) {
        has |= factor_at(factors, i)->count.seeds > 1;
    }
    return has;
}

static bool has_other_subject(const struct finding *harm)
{
    const GPtrArray *all = harm->record->findings;
    bool has = false;
    for (guint i = 0; i < all->len && !has; i++) {
        has = !g_str_equal(finding_subject(all->pdata[i]), finding_subject(harm));
    }
    return has;
}

void diagnosis_add_causes(GString *out, const struct diagnosis *diagnosis)
{
    const struct smaller_run *small = diagnosis->small;
    add_factors(&(struct telling){out, diagnosis->harm->record, &diagnosis->causes, diagnosis});
    if (small != NULL) {
        guint faults = 0;
        for (guint i = 0; i < small->causes.factors->len; i++) {
            faults += factor_at(small->causes.factors, i)->kind == FACTOR_FAULT;
        }
        g_string_append_printf(out,
                               "This is a smaller run that fails in the same way. It has %s in %.1f s, and the "
                               "original has %u in %.1f s.\n",
                               COUNTED(faults, "fault"), diagram_seconds(diagnosis->record->run.simulated_ns),
                               small->faults_before, diagram_seconds(diagnosis->harm->record->run.simulated_ns));
        add_factors(&(struct telling){out, diagnosis->record, &small->causes, diagnosis});
    }
    if (!diagnosis->is_for_student &&
        (has_counts(diagnosis->causes.factors) || has_counts(diagnosis_shown_factors(diagnosis)))) {
        g_string_append_printf(out, "These reruns use the seeds from %u upwards", RERUN_FIRST_SEED);
        g_string_append(out, has_other_subject(diagnosis->harm) ? ", and count only this violation.\n" : ".\n");
    }
    if (diagnosis->effort != EFFORT_NONE &&
        (diagnosis->causes.needs_no_fault || (small != NULL && small->causes.needs_no_fault))) {
        g_string_append(out, "The violation needs no fault.\n");
    }
    g_string_append(out, diagnosis->restart == NULL ? "" : diagnosis->restart);
    if (diagnosis->step != NULL) {
        const struct flaws told = factors_needed_flaws(diagnosis->causes.factors);
        g_autofree char *step = step_sentences(diagnosis->step, &told);
        g_string_append_printf(out, "%s%s\n", diagnosis->step->is_decisive ? "Wrong step: " : "", g_strchomp(step));
    }
}

char *diagnosis_sentences(const struct diagnosis *diagnosis)
{
    GString *out = g_string_new(NULL);
    if (diagnosis->bugs != NULL) {
        g_autofree char *bugs = cause_sentence(diagnosis->bugs);
        g_string_append_printf(out, "%s\n", bugs);
    }
    diagnosis_add_causes(out, diagnosis);
    remedy_add(out, diagnosis->harm, diagnosis->is_for_student ? NULL : diagnosis);
    return g_string_free(out, FALSE);
}

void diagnosis_add_command(GString *out, const struct diagnosis *diagnosis, const char *where)
{
    if (diagnosis->small != NULL) {
        g_string_append_printf(out, "\nTo see the smaller run again%s:\n  %s\n", where, diagnosis->small->command);
    }
}

void diagnosis_add_text(GString *out, const struct diagnosis *diagnosis, const char *where)
{
    g_autofree char *sentences = diagnosis_sentences(diagnosis);
    g_string_append_printf(out, "%s%s", *sentences == '\0' ? "" : "\n", sentences);
    diagnosis_add_command(out, diagnosis, where);
}

/* A row does not name its line, so it counts for the last line of its kind that had begun to strike. */
static void add_repeated_causes(struct diagram *causes, const GArray *factors)
{
    for (guint i = 0; i < causes->record->faults->len; i++) {
        const struct fault_row *row = record_fault_at(causes->record, i);
        const struct factor *line = NULL;
        for (guint k = 0; k < factors->len && row->origin == ORIGIN_SCENARIO && !row->is_end; k++) {
            const struct factor *factor = factor_at(factors, k);
            bool may_be =
                factor->times > 0 && factor->row_index <= i &&
                (factor->times > 1 || record_fault_at(causes->record, factor->row_index)->time_ns == row->time_ns) &&
                record_fault_at(causes->record, factor->row_index)->kind == row->kind;
            line = may_be ? factor : line;
        }
        if (line != NULL && line->result == FACTOR_CAUSE && line->times > 1) {
            g_autofree char *label = diagram_describe_fault_briefly(causes->record, row);
            diagram_add(causes, &(struct diagram_row){DIAGRAM_BAND, row->time_ns, row->seq, row->node, row->peer,
                                                      .label = label, .rank = RANK_EVIDENCE});
        }
    }
}

struct diagram *diagnosis_slide(const struct diagnosis *diagnosis)
{
    struct diagram *causes = diagram_empty(diagnosis->record);
    const GArray *factors = diagnosis_shown_factors(diagnosis);
    for (guint i = 0; i < factors->len; i++) {
        const struct factor *factor = factor_at(factors, i);
        if (factor->result == FACTOR_CAUSE && factor->times == 1) { /* of several, no rerun tells which mattered */
            const struct fault_row *row = record_fault_at(diagnosis->record, factor->row_index);
            g_autofree char *label = label_of(diagnosis->record, factor);
            diagram_add(causes, &(struct diagram_row){DIAGRAM_BAND, row->time_ns, row->seq, row->node, row->peer,
                                                      .label = label, .rank = RANK_CAUSE});
        }
    }
    add_repeated_causes(causes, factors);
    const struct wrong_step *step = diagnosis->step;
    if (step != NULL && step->is_decisive) {
        g_autofree char *label = step_label(step);
        diagram_add(causes, &(struct diagram_row){DIAGRAM_NOTE, step->time_ns, step->seq, step->node, -1,
                                                  .label = label, .rank = RANK_CAUSE});
    }
    struct diagram *slide = slide_with_causes(diagnosis->finding, causes->rows,
                                              step == NULL    ? NULL
                                              : step->is_late ? step->effect
                                                              : step->divergence);
    diagram_free(causes);
    return slide;
}
