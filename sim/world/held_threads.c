#include "sim/world/held_threads.h"

#include "sim/record/remark.h"
#include "sim/world/exit_words.h"

#define CALLED_BY " < " /* as in Log.java */

void held_thread_remark(struct record *record, uint32_t node, int64_t now_ns, struct observation remark)
{
    for (guint id = record->observations->len; id > 0; id--) {
        const struct observation_row *row = record_observation_at(record, id - 1);
        if (row->node == (int32_t)node && held_thread_is(&row->observation) && --remark.remark.about == 0) {
            remark.remark.about = id;
            record_observe(record, node, now_ns, &remark);
            return;
        }
    }
}

char *held_thread_text(const struct record *record, guint hold, guint frames_max)
{
    GString *text = remark_find(record, hold, REMARK_SEEN);
    if (text == NULL) {
        return NULL;
    }
    g_autoptr(GString) stack = remark_find(record, hold, REMARK_WHERE);
    g_auto(GStrv) frames = g_strsplit(stack == NULL ? "" : stack->str, CALLED_BY, -1);
    for (guint i = 0; i < frames_max && frames[i] != NULL; i++) {
        g_string_append_printf(text, "%s%s", i == 0 ? " at " : CALLED_BY, frames[i]);
    }
    return g_string_free(text, FALSE);
}

static bool has_died(const struct record *record, const struct observation_row *hold, int64_t time_ns)
{
    const struct fault_row *end = process_next_end(record, hold->node, hold->seq, UINT64_MAX);
    return end != NULL && end->time_ns < time_ns;
}

GArray *held_threads_at(const struct record *record, int64_t time_ns)
{
    GArray *holds = g_array_new(FALSE, FALSE, sizeof(guint));
    guint count = record->observations->len;
    for (guint i = 0; i < count && record_observation_at(record, i)->time_ns <= time_ns; i++) {
        const struct observation_row *row = record_observation_at(record, i);
        /* A thread that resumes in this very step may be the one that does the harm. */
        bool resumes = row->type == OBSERVE_REMARK && row->remark.part == REMARK_RESUMED && row->time_ns < time_ns;
        g_array_append_vals(holds, &i, held_thread_is(&row->observation));
        for (guint k = holds->len; resumes && k-- > 0;) {
            if ((int64_t)g_array_index(holds, guint, k) + 1 == row->remark.about) {
                g_array_remove_index(holds, k);
            }
        }
    }
    for (guint k = holds->len; k-- > 0;) {
        if (has_died(record, record_observation_at(record, g_array_index(holds, guint, k)), time_ns)) {
            g_array_remove_index(holds, k);
        }
    }
    return holds;
}
