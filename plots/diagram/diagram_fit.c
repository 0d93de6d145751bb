/* Shortens a slide by the ranks of its rows. */
#include <string.h>

#include "plots/diagram/diagram.h"

#define TOGETHER_NS INT64_C(1000000) /* the same message to several nodes within this time is one row */

static bool is_same_message(const struct diagram_row *before, const struct diagram_row *row)
{
    return row->kind == DIAGRAM_ARROW && before->kind == DIAGRAM_ARROW && row->from == before->from &&
           row->to != before->to && row->is_lost == before->is_lost && row->is_late == before->is_late &&
           row->is_duplicate == before->is_duplicate && strcmp(row->label, before->label) == 0 &&
           (!row->has_fields || strcmp(row->detail, before->detail) == 0) &&
           row->time_ns - before->time_ns < TOGETHER_NS;
}

/* A state that a finding names has a time, but no number of its own. */
static gint compare_times(gconstpointer a, gconstpointer b)
{
    const struct diagram_row *left = a, *right = b;
    return (left->time_ns > right->time_ns) - (left->time_ns < right->time_ns);
}

void slide_settle(struct diagram *slide)
{
    diagram_settle(slide);
    g_array_sort(slide->rows, compare_times);
    for (guint i = 0; i < slide->rows->len; i++) {
        struct diagram_row *row = &g_array_index(slide->rows, struct diagram_row, i);
        row->joins = i > 0 && is_same_message(row - 1, row) && (row->rank < RANK_CAUSE || row->rank == row[-1].rank);
    }
}

static int weight_of(const struct diagram_row *row)
{
    return 2 * (int)row->rank + (row->keeps_node ? 1 : 0);
}

/* Of equal rows the earliest goes, because it is the furthest from the violation. */
bool slide_drop_row(struct diagram *slide)
{
    guint least = 0;
    for (guint i = 1; i < slide->rows->len; i++) {
        least = weight_of(diagram_row_at(slide, i)) < weight_of(diagram_row_at(slide, least)) ? i : least;
    }
    if (slide->rows->len == 0 || diagram_row_at(slide, least)->rank == RANK_HARM) {
        return false;
    }
    const struct diagram_row gone = *diagram_row_at(slide, least);
    g_array_remove_index(slide->rows, least);
    for (guint i = least; gone.kind == DIAGRAM_ARROW && i < slide->rows->len; i++) {
        const struct diagram_row *row = diagram_row_at(slide, i);
        if (row->seq == gone.arrives && row->to == gone.from && weight_of(row) <= weight_of(&gone)) {
            g_array_remove_index(slide->rows, i); /* an answer means nothing without its call */
            break;
        }
    }
    slide_settle(slide);
    return true;
}

bool slide_drop_column(struct diagram *slide)
{
    int least_weight = 2 * RANK_HARM - 1;
    int32_t least = -1;
    for (guint column = 0; column < slide->columns->len; column++) {
        int32_t node = g_array_index(slide->columns, int32_t, column);
        int weight = 0;
        for (guint i = 0; i < slide->rows->len; i++) {
            const struct diagram_row *row = diagram_row_at(slide, i);
            weight = diagram_row_touches(row, node) ? MAX(weight, weight_of(row)) : weight;
        }
        if (weight <= least_weight) {
            least_weight = weight;
            least = node;
        }
    }
    for (guint i = slide->rows->len; i-- > 0;) {
        if (diagram_row_touches(diagram_row_at(slide, i), least)) {
            g_array_remove_index(slide->rows, i);
        }
    }
    slide_settle(slide);
    return least >= 0;
}
