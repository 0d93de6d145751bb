#include "checker/history/too_long.h"

static int64_t octets_of(const struct operation_row *row)
{
    return (int64_t)MAX(row->path.length, 0) + MAX(row->data.length, 0);
}

GArray *too_long_requests(const struct history *history)
{
    GArray *found = g_array_new(FALSE, FALSE, sizeof(guint));
    guint count = history->unanswered->len == 0 ? 0 : history->record->operations->len;
    int64_t longest = 0;
    for (guint i = 0; i < count; i++) {
        const struct operation_row *row = operation_at(history, i);
        longest = operation_is_answered(row) ? MAX(longest, octets_of(row)) : longest;
    }
    for (guint k = 0; k < history->unanswered->len; k++) {
        guint i = g_array_index(history->unanswered, guint, k);
        if (octets_of(operation_at(history, i)) > longest) {
            g_array_append_val(found, i);
        }
    }
    return found;
}
