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

/* Of equal rows the earliest goes, because it is the furthest from the violation. */
bool slide_drop_row(struct diagram *slide)
{
    guint least = 0;
    for (guint i = 1; i < slide->rows->len; i++) {
        least = diagram_row_at(slide, i)->rank < diagram_row_at(slide, least)->rank ? i : least;
    }
    if (slide->rows->len == 0 || diagram_row_at(slide, least)->rank == RANK_HARM) {
        return false;
    }
    g_array_remove_index(slide->rows, least);
    slide_settle(slide);
    return true;
}

static bool touches(const struct diagram_row *row, int32_t node)
{
    return row->kind != DIAGRAM_BAND && (row->from == node || (row->kind == DIAGRAM_ARROW && row->to == node));
}

bool slide_drop_column(struct diagram *slide)
{
    enum diagram_rank least_rank = RANK_HARM;
    int32_t least = -1;
    for (guint column = 0; column < slide->columns->len; column++) {
        int32_t node = g_array_index(slide->columns, int32_t, column);
        enum diagram_rank rank = RANK_NONE;
        for (guint i = 0; i < slide->rows->len; i++) {
            rank = touches(diagram_row_at(slide, i), node) ? MAX(rank, diagram_row_at(slide, i)->rank) : rank;
        }
        if (rank <= least_rank && rank < RANK_HARM) {
            least_rank = rank;
            least = node;
        }
    }
    for (guint i = slide->rows->len; i-- > 0;) {
        if (touches(diagram_row_at(slide, i), least)) {
            g_array_remove_index(slide->rows, i);
        }
    }
    slide_settle(slide);
    return least >= 0;
}
