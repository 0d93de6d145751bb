/* How a guarantee broke, in a few rows: the evidence of its finding, and what that depends on (slide_story.h). */
#include "plots/slide/slide.h"
#include "checker/explanations/findings/summary.h"
#include "checker/timeline/restarts.h"
#include "plots/diagram/happenings.h"
#include "plots/diagram/mishaps.h"
#include "plots/slide/slide_story.h"

#define ROWS_MAX 24U
#define FEW_ROWS 10U /* a slide with more has no need of the furthest ones */
#define COLUMNS_MAX 7U
#define SURROUNDINGS_MAX 8U

/* What broke; how, in a sentence; what was allowed and seen. */
static void add_words(struct diagram *slide, const struct finding *finding)
{
    GString *judgement = g_string_new(NULL);
    for (guint i = 0; i < finding->lines->len; i++) {
        const struct finding_line *line = finding_line_at(finding, i);
        if (line->role == LINE_ALLOWED || line->role == LINE_SEEN) {
            g_string_append_printf(judgement, "%s%s%s", judgement->len == 0 ? "" : "\n", finding_label(line->role),
                                   line->text);
        }
    }
    slide->title = g_strdup_printf("%s is violated", finding_subject(finding));
    slide->words = summary_sentence(finding->record, finding);
    slide->judgement = g_string_free(judgement, judgement->len == 0);
}

static guint count_from(const struct diagram *slide, enum diagram_rank least)
{
    guint count = 0;
    for (guint i = 0; i < slide->rows->len; i++) {
        count += diagram_row_at(slide, i)->rank >= least;
    }
    return count;
}

static void drop_far_rows(struct diagram *slide, bool keeps_turns)
{
    enum diagram_rank least = count_from(slide, RANK_DETAIL) > FEW_ROWS ? RANK_CONTEXT : RANK_DETAIL;
    for (guint i = slide->rows->len; i-- > 0;) {
        if (diagram_row_at(slide, i)->rank < least && !(keeps_turns && diagram_row_at(slide, i)->is_turn)) {
            g_array_remove_index(slide->rows, i);
        }
    }
    slide_settle(slide);
}

static void fit(struct diagram *slide)
{
    while (slide->columns->len > COLUMNS_MAX && slide_drop_column(slide)) {
    }
    while (slide_lines(slide) > ROWS_MAX && slide_drop_row(slide)) {
    }
}

static struct diagram *choose_rows(const struct finding *finding, const GArray *causes,
                                   const struct divergence *divergence, bool keeps_turns)
{
    const struct record *record = finding->record;
    struct diagram *slide = diagram_empty(record);
    add_words(slide, finding);
    g_autoptr(GArray) faults = faults_with_restarts(record);
    g_autofree bool *is_overtaken = mishaps_find_overtaken(record);
    g_autofree bool *is_named = summary_named_nodes(finding);
    struct story story = {record,
                          finding,
                          slide,
                          faults,
                          .is_overtaken = is_overtaken,
                          .is_named = is_named,
                          .waiting = -1,
                          .from_ns = RECORD_NEVER};
    effects_init(&story.effects, record);
    story.subject = subject_find(finding, &story.effects);
    story_add_evidence(&story);
    story_add_dependencies(&story);
    story_add_named_faults(&story, causes);
    for (guint i = 0; causes != NULL && i < causes->len; i++) {
        const struct diagram_row *cause = &g_array_index(causes, struct diagram_row, i);
        if (cause->kind != DIAGRAM_BAND) {
            g_array_prepend_vals(slide->rows,
                                 &(struct diagram_row){DIAGRAM_NOTE, cause->time_ns, cause->seq, cause->from, -1,
                                                       .label = g_strdup(cause->label), .rank = RANK_CAUSE},
                                 1); /* before a violation in the same step */
            story_add_wrong_step(&story, cause, divergence);
        } else if (cause->rank == RANK_CAUSE) {
            story_keep(&story, cause, RANK_CAUSE)->is_needed = true;
        }
    }
    story_add_waits(&story);
    story_walk(&story);
    story_add_votes(&story);
    story_add_timeouts(&story);
    story_add_loop(&story);
    drop_far_rows(slide, keeps_turns);
    fit(slide);
    story_add_bands(&story);
    story_add_values(&story);
    slide_settle(slide);
    story_add_clocks(&story);
    story_complete_broadcasts(&story);
    slide_settle(slide);
    story_add_last_states(&story);
    g_free(story.subject.path);
    effects_clear(&story.effects);
    return slide;
}

struct diagram *slide_with_causes(const struct finding *finding, const GArray *causes,
                                  const struct divergence *divergence)
{
    struct diagram *slide = choose_rows(finding, causes, divergence, false);
    fit(slide);
    return slide;
}

struct diagram *slide_of_finding(const struct finding *finding)
{
    return slide_with_causes(finding, NULL, NULL);
}

struct diagram *slide_new(const struct record *record, const struct verdict_row *violation)
{
    return slide_of_finding(finding_of(record, violation));
}

struct diagram *surroundings_new(const struct record *record, const struct verdict_row *violation)
{
    struct diagram *list = choose_rows(finding_of(record, violation), NULL, NULL, true);
    for (guint i = list->rows->len; i-- > 0;) {
        struct diagram_row *row = &g_array_index(list->rows, struct diagram_row, i);
        row->rank = MIN(row->rank, RANK_EVIDENCE);
        if (row->kind == DIAGRAM_BAND ? row->is_remark : !row->is_turn) {
            g_array_remove_index(list->rows, i);
        }
    }
    while (list->rows->len > SURROUNDINGS_MAX && slide_drop_row(list)) {
    }
    return list;
}
