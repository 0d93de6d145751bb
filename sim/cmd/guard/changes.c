#include "sim/cmd/guard/changes.h"

#include "checker/campaign/guard/jars.h"
#include "checker/shrink/signature.h"
#include "sim/text/json.h"
#include "sim/text/markdown.h"
#include "sim/text/plural.h"

#define PLACES_SHOWN 6U /* of a jar, where an upgrade changes hundreds */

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

static guint shown_of(const struct guard *guard, guint count)
{
    return guard->jars == NULL || guard->is_verbose || count <= PLACES_SHOWN + 1 ? count : PLACES_SHOWN;
}

static void add_rest(const struct guard *guard, guint count, GString *lines)
{
    if (shown_of(guard, count) < count) {
        g_string_append_printf(lines, "  and %u more, which --verbose lists\n", count - shown_of(guard, count));
    }
}

static enum known_bug bug_of(const struct failure_count *count)
{
    return signature_known_bug(count->failure.signature);
}

/* The first kind has the counts, and the others of its bug are named by their guarantees. */
static void add_kinds(const struct suspect *suspect, const struct failure_count *first, GString *lines)
{
    const struct failure_counts *counts = suspect->evidence;
    g_string_append_printf(lines, "  %s\n", first->failure.signature);
    g_autoptr(GPtrArray) subjects = g_ptr_array_new();
    for (guint i = 0; i < suspect->confirmed->len; i++) {
        const struct failure_count *count = suspect->confirmed->pdata[i];
        const char *subject = count->failure.subject;
        if (bug_of(count) == bug_of(first) && subject != NULL && subject != first->failure.subject &&
            !g_ptr_array_find(subjects, subject, NULL)) {
            g_string_append_printf(lines, "%s%s", subjects->len == 0 ? "      with " : ", ", subject);
            g_ptr_array_add(subjects, (gpointer)(uintptr_t)subject);
        }
    }
    g_string_append(lines, subjects->len > 0 ? "\n" : "");
    if (counts->runs[CHANGED] > 0) {
        g_autofree char *scenario = suspect_scenario(suspect);
        g_string_append_printf(lines, "      in %s: %u of %s with the new jar, %u of %u with the base\n", scenario,
                               first->hits[CHANGED], COUNTED(counts->runs[CHANGED], "seed"), first->hits[BASE],
                               counts->runs[BASE]);
    }
}

/* One scenario may show several bugs. */
static void add_suspect(const struct suspect *suspect, GString *lines)
{
    bool is_told[KNOWN_BUG_COUNT + 1] = {false};
    is_told[bug_of(suspect_main_count(suspect))] = true;
    add_kinds(suspect, suspect_main_count(suspect), lines);
    g_string_append_printf(lines, "      %s\n", suspect->run->command);
    for (guint i = 0; i < suspect->confirmed->len; i++) {
        const struct failure_count *count = suspect->confirmed->pdata[i];
        if (!is_told[bug_of(count)]) {
            is_told[bug_of(count)] = true;
            add_kinds(suspect, count, lines);
        }
    }
}

static void add_methods(const struct guard *guard, const struct suspect *suspect, bool is_markdown, GString *out)
{
    g_autoptr(GPtrArray) methods = suspect_methods(guard, suspect);
    g_autoptr(GString) lines = g_string_new(NULL);
    for (guint i = 0; i < shown_of(guard, methods->len); i++) {
        g_string_append_printf(lines, "  %s\n", (const char *)methods->pdata[i]);
    }
    add_rest(guard, methods->len, lines);
    add_list(methods->len > 0 ? "These changed methods ran whenever it failed, the rarest first:"
                              : "No changed line ran in all runs that failed.",
             lines, is_markdown, out);
}

enum finding_of_jars { JARS_BROKE, JARS_MENDED, JARS_UNDECIDED, JARS_NO_NEWS };

static enum finding_of_jars finding_of_jars(const struct guard_jars *jars, const struct suspect *suspect)
{
    if (suspect->state == SUSPECT_CONFIRMED) {
        return suspect->side == CHANGED ? JARS_BROKE : JARS_MENDED;
    }
    return suspect->side == CHANGED && suspect_is_news(jars, suspect) ? JARS_UNDECIDED : JARS_NO_NEWS;
}

static void add_suspects(const struct guard *guard, bool is_markdown, GString *out)
{
    static const char *const headings[JARS_NO_NEWS] = {
        "Broke:", "Mended:",
        "Not decided. The new jar failed where the base did not, but too few fresh seeds ran or failed:"};
    if (guard->failure != NULL) {
        add_methods(guard, suspect_to_blame(guard->jars), is_markdown, out);
    }
    for (enum finding_of_jars finding = 0; finding < JARS_NO_NEWS; finding++) {
        g_autoptr(GString) lines = g_string_new(NULL);
        for (guint i = 0; i < guard->jars->suspects->len; i++) {
            if (finding_of_jars(guard->jars, guard->jars->suspects->pdata[i]) == finding) {
                add_suspect(guard->jars->suspects->pdata[i], lines);
            }
        }
        if (lines->len > 0) {
            add_list(headings[finding], lines, is_markdown, out);
        }
    }
}

static void add_changed_code(const struct guard *guard, bool is_markdown, GString *out)
{
    const struct changed_sum *sum = &guard->exercised;
    g_autoptr(GString) lines = g_string_new(NULL);
    for (guint i = 0; i < shown_of(guard, sum->missed->len); i++) {
        const struct missed_code *missed = &g_array_index(sum->missed, struct missed_code, i);
        g_string_append_printf(lines, "  %s:%" G_GUINT64_FORMAT ": ", missed->file, missed->first);
        if (missed->is_branch) {
            g_string_append(lines, "a condition went only one way");
        } else {
            g_string_append_printf(lines, "%s never ran", COUNTED(missed->count, "line"));
        }
        g_string_append_printf(lines, guard->jars != NULL ? " in %s\n" : "\n      %s\n", missed->text);
    }
    add_rest(guard, sum->missed->len, lines);
    g_autofree char *branches = guard->jars != NULL
                                    ? g_strdup("")
                                    : g_strdup_printf(" and %u of %u branches", sum->branches_run, sum->branches);
    g_autofree char *heading =
        g_strdup_printf("Of the changed code, %u of %s%s ran.%s", sum->lines_run, COUNTED(sum->lines, "line"), branches,
                        lines->len > 0 ? " Not exercised:" : "");
    add_list(heading, lines, is_markdown, out);
}

void guard_changes_text(const struct guard *guard, bool is_markdown, GString *out)
{
    if (guard->jars != NULL) {
        add_suspects(guard, is_markdown, out);
    }
    if (guard->policies->len > 0) {
        g_autoptr(GString) lines = g_string_new(NULL);
        policies_text(lines, guard->policies);
        add_list("These policies differ. That breaks no guarantee, so the search went on.", lines, is_markdown, out);
    }
    add_lost_points(guard, is_markdown, out);
    if (guard->exercised.missed != NULL) {
        add_changed_code(guard, is_markdown, out);
    }
}

/* ---- JSON ---- */

static void add_suspect_json(const struct guard *guard, const struct suspect *suspect, GString *out)
{
    const GPtrArray *kinds = suspect->confirmed->len > 0 ? suspect->confirmed : suspect->counts.kinds;
    g_autofree char *scenario = suspect_scenario(suspect);
    json_string(out, "scenario", scenario);
    json_string(out, "command", suspect->run->command);
    json_uint(out, "base_runs", suspect->evidence->runs[BASE]);
    json_uint(out, "new_runs", suspect->evidence->runs[CHANGED]);
    json_array(out, "failures");
    for (guint i = 0; i < MAX(suspect->confirmed->len, 1); i++) {
        const struct failure_count *count = kinds->pdata[i];
        json_object(out, NULL);
        json_string(out, "signature", count->failure.signature);
        json_uint(out, "base", count->hits[BASE]);
        json_uint(out, "new", count->hits[CHANGED]);
        json_object_end(out);
    }
    json_array_end(out);
    g_autoptr(GPtrArray) methods = suspect_methods(guard, suspect);
    json_strings(out, "methods", methods);
}

static void add_suspects_json(const struct guard *guard, GString *out)
{
    static const char *const names[JARS_NO_NEWS] = {"broke", "mended", "undecided"};
    json_array(out, "differences");
    for (guint i = 0; guard->jars != NULL && i < guard->jars->suspects->len; i++) {
        enum finding_of_jars finding = finding_of_jars(guard->jars, guard->jars->suspects->pdata[i]);
        if (finding != JARS_NO_NEWS) {
            json_object(out, NULL);
            json_string(out, "result", names[finding]);
            add_suspect_json(guard, guard->jars->suspects->pdata[i], out);
            json_object_end(out);
        }
    }
    json_array_end(out);
}

static void add_changed_code_json(const struct changed_sum *sum, GString *out)
{
    json_object(out, "changed_code");
    changed_sum_json(sum, out);
    json_object_end(out);
}

void guard_changes_json(const struct guard *guard, GString *out)
{
    add_suspects_json(guard, out);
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
