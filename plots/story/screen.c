#include "plots/story/screen.h"

#include <string.h>

#include "checker/drivers/expect/expect.h"
#include "checker/explanations/findings/summary.h"
#include "checker/passes/rules/expectations.h"
#include "checker/subjects/subject.h"
#include "checker/timeline/outage.h"
#include "plots/slide/slide.h"
#include "plots/story/data_text.h"
#include "plots/story/diagnosis_text.h"
#include "plots/story/program_text.h"
#include "plots/story/release_text.h"
#include "plots/story/remedy.h"
#include "sim/base/host/terminal.h"
#include "sim/record/fields/fields_text.h"
#include "sim/syntax/expected.h"
#include "sim/world/fault.h"

#define ROWS_LEAST 7U
#define KNOWN_BUG_ROWS 8U /* its sentence says what else would need rows */
#define NOTE_MARGIN 19    /* the time, the brackets and the mark of a cut */
#define DETAILS_MAX 8U
#define BESIDE_WAIT_MAX 2U

/* ---- what the story has told ---- */

struct told {
    const struct verdict_row *violation; /* NULL: the details have told the line */
    const struct finding_line *line;     /* may be of a smaller run; NULL: the heading */
    bool has_requests;                   /* data_text_add() was its picture */
};

GArray *screen_told_new(void)
{
    return g_array_new(FALSE, FALSE, sizeof(struct told));
}

static void note_told(const struct screen *screen, struct told told)
{
    if (screen->told != NULL) {
        g_array_append_val(screen->told, told);
    }
}

/* A sentence may cut a long first line, or replace one that is no summary. */
static void note_sentence(const struct screen *screen, const struct verdict_row *violation,
                          const struct finding *finding, const char *sentence)
{
    const struct finding_line *first = finding_line_at(finding, 0);
    if (first->role == LINE_SUMMARY ? strlen(first->text) <= strlen(sentence) : g_str_equal(first->text, sentence)) {
        note_told(screen, (struct told){violation, first, false});
    }
    for (guint i = 1; expectation_is_missed(finding) && i < finding->lines->len; i++) {
        if (finding_line_at(finding, i)->role != LINE_DETAIL) { /* the table of expectations has these */
            note_told(screen, (struct told){violation, finding_line_at(finding, i), false});
        }
    }
}

/* With NULL as the violation, any of them may have told the line. */
static const struct told *find_told(const GArray *told, const struct verdict_row *violation,
                                    const struct finding_line *line)
{
    for (guint i = 0; told != NULL && i < told->len; i++) {
        const struct told *one = &g_array_index(told, struct told, i);
        bool is_same = one->line == NULL || line == NULL
                           ? one->line == line
                           : one->line->role == line->role && g_str_equal(one->line->text, line->text);
        if ((violation == NULL || one->violation == violation) && is_same) {
            return one;
        }
    }
    return NULL;
}

/* A row takes the place of a line only if it has all of its words. */
static void note_picture(const struct screen *screen, const struct finding *finding, const struct diagram *slide)
{
    for (guint i = 0; i < finding->lines->len; i++) {
        const struct finding_line *line = finding_line_at(finding, i);
        const struct evidence *said = line->is_bare ? finding_evidence_at(finding, (guint)line->evidence) : NULL;
        for (guint k = 0; said != NULL && k < slide->rows->len; k++) {
            const struct diagram_row *row = diagram_row_at(slide, k);
            if (row->time_ns == said->time_ns && row->from == said->node && g_strcmp0(row->label, said->words) == 0) {
                note_told(screen, (struct told){screen->violation, line, false});
            }
        }
    }
}

/* ---- the harm and its cause ---- */

/* Whether the sentence or the picture has what this line says. */
static bool is_told(const struct finding *finding, const struct finding_line *line)
{
    if (line->evidence < 0) {
        return false;
    }
    const struct evidence *evidence = finding_evidence_at(finding, (guint)line->evidence);
    return evidence->kind == EVIDENCE_OPERATION || evidence->kind == EVIDENCE_OBSERVATION ||
           (evidence->part == PART_PHASE && evidence->until_ns - evidence->time_ns < OUTAGE_LONG_NS);
}

const char *screen_subject(const struct finding *finding)
{
    const char *name = finding_subject(finding);
    return g_str_equal(name, SCRIPT_ANSWERS) ? "a script's expected answer" : name;
}

static void add_harm(GString *out, const struct screen *screen, const struct verdict_row *violation,
                     const struct finding *finding)
{
    g_autofree char *sentence = summary_sentence(finding->record, finding);
    g_string_append_printf(out, "\n%s is violated:\n%s\n", screen_subject(finding), sentence);
    note_told(screen, (struct told){violation, NULL, data_text_tells(finding)});
    note_sentence(screen, violation, finding, sentence);
    if (finding->promise != NULL) {
        g_string_append_printf(out, "  Promised: %s.\n", finding->promise);
    }
    bool tells_all = expectation_is_missed(finding) || subject_bug_step(finding) != NULL;
    bool is_shown = false;
    guint count = 0;
    for (guint i = 1; i < finding->lines->len; i++) {
        const struct finding_line *line = finding_line_at(finding, i);
        is_shown = (is_shown && finding_line_at(finding, i - 1)->introduces) ||
                   (line->role == LINE_DETAIL ? !is_told(finding, line) && count++ < DETAILS_MAX : !tells_all);
        if (is_shown) {
            g_string_append_printf(out, "  %s%s\n", finding_label(line->role), line->text);
            note_told(screen, (struct told){violation, line, false});
        }
    }
    if (count > DETAILS_MAX) {
        g_string_append_printf(out, "  and %u more; --verbose prints all\n", count - DETAILS_MAX);
    }
}

void screen_add_harm(GString *out, const struct finding *harm)
{
    add_harm(out, &(struct screen){.record = harm->record}, NULL, harm);
}

static void add_causes(GString *out, const struct screen *screen)
{
    const struct diagnosis *diagnosis = screen->diagnosis;
    if (diagnosis == NULL) {
        return;
    }
    if (diagnosis->bugs != NULL && diagnosis->step != NULL && diagnosis->step->is_decisive) {
        g_autofree char *sentence = cause_sentence(diagnosis->bugs); /* the step says what the bug does */
        g_string_append_printf(out, "%s\n", sentence);
    } else {
        cause_text(out, diagnosis->bugs);
    }
    diagnosis_add_causes(out, diagnosis);
}

static bool is_told_phase(const struct finding *finding, const struct diagram_row *row)
{
    bool is = false;
    for (guint i = 0, count = 0; i < finding->lines->len && count < DETAILS_MAX; i++) {
        const struct finding_line *line = finding_line_at(finding, i);
        const struct evidence *said = line->evidence < 0 ? NULL : finding_evidence_at(finding, (guint)line->evidence);
        bool is_shown = line->role == LINE_DETAIL && !is_told(finding, line);
        is |= is_shown && said != NULL && said->part == PART_PHASE && said->time_ns == row->time_ns;
        count += is_shown;
    }
    return is;
}

/* The sentences above have the whole text of the harm, of the wrong step and of the long phases of a wait.  A
 * source line that is cut still names its place in the file. */
static void shorten_notes(struct diagram *slide, const struct finding *finding)
{
    for (guint i = slide->rows->len; i-- > 0;) {
        struct diagram_row *row = &g_array_index(slide->rows, struct diagram_row, i);
        if (row->is_remark && is_told_phase(finding, row)) {
            g_array_remove_index(slide->rows, i);
        } else if (row->kind == DIAGRAM_BAND && row->rank == RANK_HARM) {
            g_free(row->label);
            row->label = g_strdup("the violation");
        } else if (row->kind == DIAGRAM_NOTE && (row->rank >= RANK_CAUSE || !row->is_remark)) {
            gsize tag = diagram_cause_tag(row) == NULL ? 0 : strlen(diagram_cause_tag(row)) + 2;
            GString *label = g_string_new(row->label);
            fields_cut(label, 0, (gsize)(terminal_columns() - NOTE_MARGIN) - tag);
            g_free(row->label);
            row->label = g_string_free(label, FALSE);
        }
    }
}

/* Many causes leave few rows.  The sentences repeat the notes of the evidence, so its messages stay longer. */
static void prefer_messages(struct diagram *slide)
{
    for (guint i = 0; i < slide->rows->len; i++) {
        struct diagram_row *row = &g_array_index(slide->rows, struct diagram_row, i);
        row->keeps_node |= row->kind == DIAGRAM_ARROW && row->rank == RANK_EVIDENCE;
    }
}

static void add_picture(GString *out, const struct screen *screen, const struct finding *finding, int room)
{
    struct diagram *slide = screen->diagnosis != NULL && screen->diagnosis->finding == finding
                                ? diagnosis_slide(screen->diagnosis)
                                : slide_of_finding(finding);
    g_autoptr(GString) text = g_string_new(NULL);
    g_clear_pointer(&slide->title, g_free);
    g_clear_pointer(&slide->judgement, g_free);
    shorten_notes(slide, finding);
    prefer_messages(slide);
    while (subject_bug_step(finding) != NULL && slide_lines(slide) > KNOWN_BUG_ROWS && slide_drop_row(slide)) {
    }
    do {
        diagram_text(slide, terminal_columns(), g_string_assign(text, "\n"));
    } while (terminal_lines(text->str) > room && slide_lines(slide) > ROWS_LEAST && slide_drop_row(slide));
    if (slide->missing > 0 && terminal_lines(text->str) > room) {
        g_string_erase(text, 0, 1); /* the count of missing rows takes the place of the empty line, and of no row */
    }
    g_string_append(out, slide->rows->len > 0 ? text->str : "");
    note_picture(screen, finding, slide);
    diagram_free(slide);
}

/* ---- the other violations ---- */

/* A user's rule, a crash, a server's own failure and the first violation by another bug need not follow from others. */
static bool stands_alone(const struct finding *finding, GHashTable *told_bugs)
{
    return g_hash_table_add(told_bugs, g_strdup(finding->bug != NULL ? finding->bug : "")) || finding->rule != NULL ||
           finding->guarantee == GUARANTEE_NO_CRASH || finding->guarantee == GUARANTEE_SERVER_CONFORMANCE;
}

static bool is_of_wait(const struct finding *finding)
{
    return guarantee_info(finding->guarantee)->subject == ABOUT_WAITS;
}

/* No picture shows this finding, so nothing else has the words with which a node has ended.  A finding without a
 * summary begins with those words, and the step of a known bug is in the sentence too. */
static void add_exit(GString *out, const struct finding *finding)
{
    for (guint i = 0; finding_line_at(finding, 0)->role == LINE_SUMMARY && i < finding->evidence->len; i++) {
        const struct evidence *evidence = finding_evidence_at(finding, i);
        if (evidence->kind == EVIDENCE_FAULT && evidence->words != NULL && evidence != subject_bug_step(finding) &&
            record_fault_at(finding->record, (size_t)evidence->row)->kind == FAULT_EXIT) {
            g_autofree char *name = node_name_of(finding->record, evidence->node);
            g_string_append_printf(out, "  %s at %.3f s: %s\n", name, diagram_seconds(evidence->time_ns),
                                   evidence->words);
        }
    }
}

static void add_others(GString *out, const struct screen *screen, const struct verdict_row *first)
{
    const struct record *record = screen->record;
    g_autoptr(GHashTable) told_bugs = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GString) names = g_string_new(NULL);
    guint count = 0, beside_wait = 0;
    /* A missed bound or a broken rule does not explain a violated guarantee. */
    const struct finding *harm = finding_of(record, first)->rule != NULL ? summary_of_guarantees(record) : NULL;
    stands_alone(harm != NULL ? harm : finding_of(record, first), told_bugs);
    const struct verdict_row *row;
    for (guint i = 0; (row = verdict_shown(record, i)) != NULL; i++) {
        const struct finding *finding = finding_of(record, row);
        if (finding == NULL || row == first) {
            continue;
        }
        /* Nor does a wait explain lost data or a second leader. */
        if (finding == harm || stands_alone(finding, told_bugs) ||
            (is_of_wait(finding_of(record, first)) && !is_of_wait(finding) && beside_wait++ < BESIDE_WAIT_MAX)) {
            g_autofree char *sentence = summary_sentence(record, finding);
            g_string_append_printf(out, "%s is violated: %s\n", screen_subject(finding), sentence);
            add_exit(out, finding);
            note_told(screen, (struct told){row, NULL, false});
            note_sentence(screen, row, finding, sentence);
        } else if (screen->expected == NULL ||
                   judge_unwanted(screen->expected, record, row, finding_subject(finding)) == VERDICT_HOLDS) {
            g_string_append_printf(names, "%s%s", count++ == 0 ? "" : ", ", finding_subject(finding));
        }
    }
    if (count > 1) {
        g_string_append_printf(out, "Also violated: %s (%u in all).\n", names->str, count);
    } else if (count == 1) {
        g_string_append_printf(out, "Also violated: %s.\n", names->str);
    }
}

void screen_add(GString *out, const struct screen *screen)
{
    const struct record *record = screen->record;
    const struct verdict_row *violation =
        screen->violation != NULL ? screen->violation : diagnosis_violation(record, screen->diagnosis);
    const struct finding *finding = finding_of(record, violation);
    if (finding == NULL) {
        return;
    }
    g_autoptr(GString) end = g_string_new(NULL);
    g_autoptr(GString) omitted = g_string_new(NULL);
    if (screen->remark != NULL) {
        g_string_append_printf(screen->omits_remark ? omitted : end, "%s\n", screen->remark);
    }
    add_causes(end, screen);
    bool is_tested = screen->diagnosis != NULL && diagnosis_violation(record, screen->diagnosis) == violation;
    finding = is_tested ? screen->diagnosis->finding : finding;
    if (!screen->is_diagnosed) {
        remedy_add(end, finding_of(record, violation), is_tested ? screen->diagnosis : NULL);
    }
    if (screen->advice != NULL) {
        g_string_append_printf(end, "Advice: %s\n", screen->advice);
    }
    add_others(end, screen, violation);
    if (screen->next != NULL) {
        g_autofree char *words = screen->purpose == NULL ? g_strdup(":") : g_strdup_printf(", %s:\n ", screen->purpose);
        g_string_append_printf(screen->omits_next ? omitted : end, "Next%s %s\n", words, screen->next);
    }
    g_string_prepend(end, end->len == 0 || end->str[0] == '\n' ? "" : "\n");
    add_harm(out, screen, violation, screen->harm != NULL ? screen->harm : finding);
    if (data_text_tells(finding)) {
        data_text_add(out, finding, true);
    } else {
        int taken =
            screen->other_lines + terminal_lines(out->str) + terminal_lines(end->str) + terminal_lines(omitted->str);
        struct screen chosen = *screen;
        chosen.violation = violation;
        add_picture(out, &chosen, finding, SCREEN_LINES - taken);
    }
    g_string_append(out, end->str);
}

/* ---- the details ---- */

/* Whether the reader knows this line of evidence, and those that introduce it or that it introduces. */
static bool is_shared(const struct finding *finding, guint index, const GArray *told)
{
    while (index > 0 && finding_line_at(finding, index - 1)->introduces) {
        index--;
    }
    for (bool goes_on = true; goes_on && index < finding->lines->len; index++) {
        const struct finding_line *line = finding_line_at(finding, index);
        if (index == 0 || line->role != LINE_DETAIL || find_told(told, NULL, line) == NULL) {
            return false;
        }
        goes_on = line->introduces;
    }
    return true;
}

/* Returns whether it has left out evidence that another violation has. */
static bool add_untold(GString *out, const struct verdict_row *violation, const struct finding *finding, GArray *told)
{
    bool shares = false, is_main = finding == finding_of(finding->record, violation);
    for (guint i = 0; i < finding->lines->len; i++) {
        const struct finding_line *line = finding_line_at(finding, i);
        if (is_main && find_told(told, violation, line) != NULL) {
            continue;
        }
        if (is_shared(finding, i, told)) {
            shares = true;
            continue;
        }
        g_string_append_printf(out, "%s%s%s\n", line->role == LINE_SUMMARY ? "" : "  ", finding_label(line->role),
                               line->text);
    }
    for (guint i = 0; i < finding->lines->len; i++) {
        g_array_append_vals(told, &(struct told){NULL, finding_line_at(finding, i), false}, 1);
    }
    if (finding->more > 0) {
        g_string_append_printf(out, "  and %" G_GINT64_FORMAT " more like it\n", finding->more);
    }
    return shares;
}

void screen_add_explanation(GString *out, const struct record *record, const struct verdict_row *violation,
                            GArray *told)
{
    const struct finding *finding = finding_of(record, violation);
    g_autofree char *name = record_copy(record, violation->guarantee);
    if (told == NULL || finding == NULL) {
        g_autofree char *explanation = record_copy(record, violation->explanation);
        g_string_append_printf(out, "\n%s is violated:\n%s\n", name, explanation);
        program_text_add(out, record, violation);
        return;
    }
    g_autoptr(GString) rest = g_string_new(NULL);
    bool shares = add_untold(rest, violation, finding, told);
    for (guint i = 0; finding->rule == NULL && i < record->findings->len; i++) { /* of its other checks */
        const struct finding *other = record->findings->pdata[i];
        shares |=
            other != finding && other->guarantee == finding->guarantee && add_untold(rest, violation, other, told);
    }
    const struct told *heading = find_told(told, violation, NULL);
    g_string_append(rest, shares && heading == NULL ? "  (more evidence above)\n" : "");
    if (heading == NULL ||
        g_str_equal(name, SCRIPT_ANSWERS)) { /* Scripts know the latter by this name, which the story lacks. */
        g_string_append_printf(out, "\n%s is violated%s\n%s", name, rest->len > 0 ? ":" : ".", rest->str);
    } else if (rest->len > 0) {
        g_string_append_printf(out, "\nMore evidence for %s:\n%s", name, rest->str);
    }
    if (heading == NULL || !heading->has_requests) {
        program_text_add(out, record, violation);
    }
}
