#include "checker/history/walk.h"

/* Passes on all faults until then. */
static guint walk_faults(const struct record *record, const struct walk *walk, void *context, guint next, uint64_t seq)
{
    for (; next < record->faults->len && walk->fault != NULL; next++) {
        const struct fault_row *row = &g_array_index(record->faults, struct fault_row, next);
        if (row->seq > seq) {
            break;
        }
        walk->fault(context, row);
    }
    return next;
}

static guint walk_sessions(const struct record *record, const struct walk *walk, void *context, guint next,
                           uint64_t seq)
{
    for (; next < record->sessions->len && walk->session != NULL; next++) {
        const struct session_row *row = &g_array_index(record->sessions, struct session_row, next);
        if (row->seq > seq) {
            break;
        }
        walk->session(context, row);
    }
    return next;
}

void history_walk(const struct history *history, const struct walk *walk, void *context)
{
    const struct record *record = history->record;
    guint fault = 0, session = 0;
    for (guint i = 0; i < record->observations->len;
         i = walk->wants_news_only ? history_next_news(history, i) : i + 1) {
        const struct observation_row *row = observation_at(history, i);
        fault = walk_faults(record, walk, context, fault, row->seq);
        session = walk_sessions(record, walk, context, session, row->seq);
        walk->observation(context, row);
    }
    walk_faults(record, walk, context, fault, UINT64_MAX);
    walk_sessions(record, walk, context, session, UINT64_MAX);
}
