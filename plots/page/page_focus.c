#include "plots/page/page_focus.h"

#include "checker/finding.h"
#include "plots/slide/slide.h"
#include "plots/slide/slide_story.h"
#include "sim/base/text/order.h"
#include "sim/record/queries.h"

#define MOMENTS_MAX 2000U /* of a run without a violation; later faults and leaders are no moments */

static void add_moments_of(GArray *moments, const struct finding *finding)
{
    for (guint i = 0; finding != NULL && i < finding->times->len; i++) {
        g_array_append_val(moments, g_array_index(finding->times, struct finding_time, i).ns);
    }
}

static void add_moments_of_peace(const struct record *record, GArray *moments)
{
    for (guint i = 0; i < MIN(record->faults->len, MOMENTS_MAX); i++) {
        g_array_append_val(moments, g_array_index(record->faults, struct fault_row, i).time_ns);
    }
    EACH_OBSERVATION (said, record, KINDS(OBSERVE_ESTABLISHED), ANY_NODE, ANY_TIME) {
        g_array_append_vals(moments, &said->time_ns, moments->len < MOMENTS_MAX);
    }
    if (moments->len == 0) {
        int64_t beginning = 0;
        g_array_append_val(moments, beginning);
    }
}

/* Little is to be seen before the first request.  Faults come first among these moments, so a fault is preferred. */
static int64_t first_busy_moment(const struct record *record, const GArray *moments)
{
    int64_t busy_ns =
        record->operations->len == 0 ? 0 : g_array_index(record->operations, struct operation_row, 0).invoked_ns;
    for (guint i = 0; i < moments->len; i++) {
        if (g_array_index(moments, int64_t, i) >= busy_ns) {
            return g_array_index(moments, int64_t, i);
        }
    }
    return busy_ns;
}

static int64_t latest(const GArray *moments)
{
    int64_t latest_ns = 0;
    for (guint i = 0; i < moments->len; i++) {
        latest_ns = MAX(latest_ns, g_array_index(moments, int64_t, i));
    }
    return latest_ns;
}

static void add_moments_of_story(struct page_focus *focus, const struct record *record)
{
    add_moments_of(focus->moments, finding_of(record, focus->violation));
    focus->opens_ns = latest(focus->moments);
    bool has_time = focus->moments->len > 0;
    for (guint i = 0; i < focus->slide->rows->len; i++) {
        g_array_append_val(focus->moments, diagram_row_at(focus->slide, i)->time_ns);
    }
    if (!has_time) {
        focus->opens_ns = latest(focus->moments);
    }
    /* A finding may also name the end of a wait, long after the event that the picture marks. */
    for (guint i = 0; i < focus->slide->rows->len; i++) {
        const struct diagram_row *row = diagram_row_at(focus->slide, i);
        if (row->rank == RANK_HARM && row->kind == DIAGRAM_NOTE && row->time_ns < focus->opens_ns - STORY_BEFORE_NS) {
            focus->opens_ns = row->time_ns / 1000 * 1000; /* as a finding's times */
        }
    }
    const struct verdict_row *row;
    for (guint i = 0; (row = verdict_shown(record, i)) != NULL; i++) {
        if (row->verdict == VERDICT_VIOLATED && row != focus->violation) {
            add_moments_of(focus->moments, finding_of(record, row));
        }
    }
}

static void add_node(GArray *nodes, int32_t node)
{
    for (guint i = 0; i < nodes->len; i++) {
        if (g_array_index(nodes, int32_t, i) == node) {
            return;
        }
    }
    if (node >= 0) {
        g_array_append_val(nodes, node);
    }
}

static void add_nodes_of_story(struct page_focus *focus, const struct finding *finding)
{
    for (guint i = 0; finding != NULL && i < finding->evidence->len; i++) {
        add_node(focus->nodes, finding_evidence_at(finding, i)->node);
    }
    for (guint i = 0; i < focus->slide->columns->len; i++) {
        add_node(focus->nodes, g_array_index(focus->slide->columns, int32_t, i));
    }
}

void page_focus_init(struct page_focus *focus, const struct record *record, const struct verdict_row *violation)
{
    *focus = (struct page_focus){.violation = violation,
                                 .moments = g_array_new(FALSE, FALSE, sizeof(int64_t)),
                                 .nodes = g_array_new(FALSE, FALSE, sizeof(int32_t))};
    if (violation != NULL) {
        focus->slide = slide_new(record, violation);
        add_moments_of_story(focus, record);
        add_nodes_of_story(focus, finding_of(record, violation));
    }
    if (focus->moments->len == 0) {
        add_moments_of_peace(record, focus->moments);
        focus->opens_ns = first_busy_moment(record, focus->moments);
    }
    g_array_sort(focus->moments, order_int64);
}

void page_focus_init_with(struct page_focus *focus, struct diagram *picture, int64_t opens_ns)
{
    *focus = (struct page_focus){.slide = picture,
                                 .moments = g_array_new(FALSE, FALSE, sizeof(int64_t)),
                                 .opens_ns = opens_ns,
                                 .nodes = g_array_new(FALSE, FALSE, sizeof(int32_t))};
    g_array_append_val(focus->moments, opens_ns);
    for (guint i = 0; i < picture->rows->len; i++) {
        g_array_append_val(focus->moments, diagram_row_at(picture, i)->time_ns);
    }
    g_array_sort(focus->moments, order_int64);
    add_nodes_of_story(focus, NULL);
}

void page_focus_clear(struct page_focus *focus)
{
    g_clear_pointer(&focus->slide, diagram_free);
    g_array_free(focus->moments, TRUE);
    g_array_free(focus->nodes, TRUE);
}

int64_t page_opens_ns(const struct record *record, const struct verdict_row *violation)
{
    struct page_focus focus;
    page_focus_init(&focus, record, violation);
    int64_t opens_ns = focus.opens_ns;
    page_focus_clear(&focus);
    return opens_ns;
}
