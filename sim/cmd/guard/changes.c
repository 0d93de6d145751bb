#include "sim/cmd/guard/changes.h"

#include "sim/text/json.h"
#include "sim/text/markdown.h"
#include "sim/text/plural.h"

/* ---- text and Markdown ---- */

static void add_list(const char *heading, const GString *lines, bool is_markdown, GString *out)
{
    if (!is_markdown) {
        g_string_append_printf(out, "\n%s\n%s", heading, lines->str);
        return;
    }
    markdown_add_sentence(out, heading);
    g_string_append(out, "\n\n");
    if (lines->len > 0) {
        markdown_add_block(out, lines->str);
    }
}

static void add_lost_points(const struct guard *guard, bool is_markdown, GString *out)
{
    g_autoptr(GString) lines = g_string_new(NULL);
    for (guint i = 0; i < guard->lost_points->len; i++) {
        const struct guard_failure *lost = guard->lost_points->pdata[i];
        g_string_append_printf(lines, "  %s\n      %s\n", lost->command, lost->summary);
    }
    if (lines->len > 0) {
        add_list("These scenarios no longer show their point. Adapt them, or 'make test' may fail:", lines, is_markdown,
                 out);
    }
}

static void add_changed_code(const struct changed_sum *sum, bool is_markdown, GString *out)
{
    g_autoptr(GString) lines = g_string_new(NULL);
    for (guint i = 0; i < sum->missed->len; i++) {
        const struct missed_code *missed = &g_array_index(sum->missed, struct missed_code, i);
        g_string_append_printf(lines, "  %s:%" G_GUINT64_FORMAT ": ", missed->file, missed->first);
        if (missed->is_branch) {
            g_string_append(lines, "a condition went only one way");
        } else {
            g_string_append_printf(lines, "%s never ran", COUNTED(missed->last - missed->first + 1, "line"));
        }
        g_string_append_printf(lines, "\n      %s\n", missed->text);
    }
    g_autofree char *heading = g_strdup_printf("Of the changed code, %u of %s and %u of %u branches ran.%s",
                                               sum->lines_run, COUNTED(sum->lines, "line"), sum->branches_run,
                                               sum->branches, lines->len > 0 ? " Not exercised:" : "");
    add_list(heading, lines, is_markdown, out);
}

void guard_changes_text(const struct guard *guard, bool is_markdown, GString *out)
{
    if (guard->policies->len > 0) {
        g_autoptr(GString) lines = g_string_new(NULL);
        policies_text(lines, guard->policies);
        add_list("These policies differ. That breaks no guarantee, so the search went on.", lines, is_markdown, out);
    }
    add_lost_points(guard, is_markdown, out);
    if (guard->exercised.missed != NULL) {
        add_changed_code(&guard->exercised, is_markdown, out);
    }
}

/* ---- JSON ---- */

static void add_changed_code_json(const struct changed_sum *sum, GString *out)
{
    json_object(out, "changed_code");
    json_uint(out, "lines", sum->lines);
    json_uint(out, "lines_run", sum->lines_run);
    json_uint(out, "branches", sum->branches);
    json_uint(out, "branches_run", sum->branches_run);
    json_array(out, "not_exercised");
    for (guint i = 0; i < sum->missed->len; i++) {
        const struct missed_code *missed = &g_array_index(sum->missed, struct missed_code, i);
        json_object(out, NULL);
        json_string(out, "kind", missed->is_branch ? "branch" : "lines");
        json_string(out, "file", missed->file);
        json_uint(out, "first", missed->first);
        json_uint(out, "last", missed->last);
        json_object_end(out);
    }
    json_array_end(out);
    json_object_end(out);
}

void guard_changes_json(const struct guard *guard, GString *out)
{
    policies_json(out, guard->policies);
    json_array(out, "lost_points");
    for (guint i = 0; i < guard->lost_points->len; i++) {
        const struct guard_failure *lost = guard->lost_points->pdata[i];
        json_object(out, NULL);
        json_string(out, "scenario", lost->target->path);
        json_string(out, "summary", lost->summary);
        json_string(out, "command", lost->command);
        json_object_end(out);
    }
    json_array_end(out);
    if (guard->exercised.missed != NULL) {
        add_changed_code_json(&guard->exercised, out);
    } else {
        json_string(out, "changed_code", NULL);
    }
}
