#include "sim/cmd/render/rule_results.h"

#include "checker/passes/rules/expectations.h"
#include "sim/record/record_names.h"

#define NAME_COLUMNS_LEAST 30 /* as in the table of guarantees */
#define LINE_MOST 400U        /* nobody wraps the lines of a pipe */

static const struct sometimes_row *sometimes_at(const struct record *record, guint index)
{
    return &g_array_index(record->sometimes, struct sometimes_row, index);
}

/* Expectations come after the other rules.  They have their own table, at the top. */
static bool is_listed(const struct record *record, guint index)
{
    g_autofree char *name = record_copy(record, record_rule_at(record, index)->guarantee);
    return !expectation_is_named(name);
}

static int width_of_names(const struct record *record)
{
    int width = NAME_COLUMNS_LEAST;
    for (guint i = 0; i < record->rules->len; i++) {
        width = MAX(width, is_listed(record, i) ? record_rule_at(record, i)->guarantee.length : 0);
    }
    for (guint i = 0; i < record->sometimes->len; i++) {
        width = MAX(width, sometimes_at(record, i)->line.length);
    }
    return width;
}

void rule_results_table(GString *out, const struct record *record)
{
    int width = width_of_names(record);
    if ((record->rules->len > 0 && is_listed(record, 0)) || record->sometimes->len > 0) {
        g_string_append_printf(out, "\n%-*s %-10s %10s\n", width, "rule", "verdict", "checked");
    }
    for (guint i = 0; i < record->rules->len && is_listed(record, i); i++) {
        const struct verdict_row *row = record_rule_at(record, i);
        g_autofree char *name = record_copy(record, row->guarantee);
        bool is_idle = row->verdict == VERDICT_HOLDS && row->checked == 0;
        g_string_append_printf(out, "%-*s %-11s %9" G_GINT64_FORMAT "\n", width, name,
                               is_idle ? "not checked" : record_verdict_name((int32_t)row->verdict), row->checked);
    }
    for (guint i = 0; i < record->sometimes->len; i++) {
        const struct sometimes_row *row = sometimes_at(record, i);
        g_autofree char *line = record_copy(record, row->line);
        g_string_append_printf(out, "%-*s %-11s %9" G_GINT64_FORMAT "\n", width, line,
                               row->seen > 0 ? "seen" : "not seen", row->seen);
    }
}

static void add_name(GString *line, const char *label, const struct record *record, struct pool_text text)
{
    g_autofree char *name = record_copy(record, text);
    bool is_full = line->len >= LINE_MOST && memchr(line->str + line->len - LINE_MOST, '\n', LINE_MOST) == NULL;
    g_string_append_printf(line, "%s%s", line->len == 0 ? label : is_full ? ";\n  " : "; ", name);
}

static void add_lines(GString *out, const struct record *record, bool is_idle)
{
    g_autoptr(GString) rules = g_string_new(NULL);
    g_autoptr(GString) cases = g_string_new(NULL);
    for (guint i = 0; i < record->rules->len && is_listed(record, i); i++) {
        const struct verdict_row *row = record_rule_at(record, i);
        if (row->verdict == VERDICT_HOLDS && (row->checked == 0) == is_idle) {
            add_name(rules, is_idle ? "rules not checked: " : "rules that hold: ", record, row->guarantee);
        }
    }
    for (guint i = 0; i < record->sometimes->len; i++) {
        if ((sometimes_at(record, i)->seen == 0) == is_idle) {
            add_name(cases, is_idle ? "not seen: " : "seen: ", record, sometimes_at(record, i)->line);
        }
    }
    g_string_append_printf(out, "%s%s%s%s", rules->str, rules->len > 0 ? "\n" : "", cases->str,
                           cases->len > 0 ? "\n" : "");
}

void rule_results_lines(GString *out, const struct record *record)
{
    add_lines(out, record, false);
    add_lines(out, record, true);
}
