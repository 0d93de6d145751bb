#include "sim/record/node_ranges.h"

#include <string.h>

#include "protocol/base/ensure.h"

GArray *node_ranges_new(void)
{
    return g_array_sized_new(FALSE, FALSE, sizeof(struct node_range), 2);
}

void node_ranges_add(GArray *ranges, int32_t node)
{
    struct node_range *last = ranges->len == 0 ? NULL : &g_array_index(ranges, struct node_range, ranges->len - 1);
    ensure(node > (last == NULL ? -1 : last->last));
    if (last != NULL && last->last + 1 == node) {
        last->last = node;
    } else {
        g_array_append_vals(ranges, &(struct node_range){node, node}, 1);
    }
}

static struct pool_text pooled(struct record *record, const void *ranges, size_t count)
{
    return record_text(record, (struct bytes){ranges, (int32_t)(count * sizeof(struct node_range))});
}

struct pool_text node_ranges_keep(struct record *record, GArray *ranges)
{
    struct pool_text set = pooled(record, ranges->data, ranges->len);
    g_array_free(ranges, TRUE);
    return set;
}

struct pool_text node_ranges_only(struct record *record, int32_t node)
{
    return pooled(record, &(struct node_range){node, node}, node < 0 ? 0 : 1);
}

/* The pool aligns nothing, so the range is copied. */
static bool range_at(const struct record *record, struct pool_text set, size_t index, struct node_range *range)
{
    if (set.length <= 0 || index >= (size_t)set.length / sizeof *range) {
        return false;
    }
    memcpy(range, record->pool->data + set.offset + index * sizeof *range, sizeof *range);
    return true;
}

int32_t node_ranges_next(const struct record *record, struct pool_text set, int32_t node)
{
    struct node_range range;
    for (size_t i = 0; range_at(record, set, i, &range); i++) {
        if (range.last >= node) {
            return MAX(range.first, node);
        }
    }
    return -1;
}

char *node_ranges_print(const struct record *record, struct pool_text set)
{
    GString *text = g_string_new("[");
    struct node_range range;
    for (size_t i = 0; range_at(record, set, i, &range); i++) {
        g_string_append_printf(text, "%s[%d,%d]", i == 0 ? "" : ",", range.first, range.last);
    }
    g_string_append_c(text, ']');
    return g_string_free(text, FALSE);
}

/* It takes the numbers, and then compares the text with what they would be printed as. */
bool node_ranges_parse(struct record *record, const char *text, struct pool_text *set)
{
    GArray *ranges = node_ranges_new();
    guint64 least = 0;
    for (const char *at = text; *(at += strspn(at, "[],")) != '\0';) {
        char *end;
        guint64 first = g_ascii_strtoull(at, &end, 10);
        guint64 last = *end == ',' ? g_ascii_strtoull(end + 1, &end, 10) : G_MAXUINT64;
        if (first < least || last < first || last >= record->nodes->len) {
            break;
        }
        g_array_append_vals(ranges, &(struct node_range){(int32_t)first, (int32_t)last}, 1);
        least = last + 1;
        at = end;
    }
    *set = node_ranges_keep(record, ranges);
    g_autofree char *again = node_ranges_print(record, *set);
    return strcmp(again, text) == 0;
}
