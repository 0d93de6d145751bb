#include "checker/campaign/guard/guard.h"
#include "sim/host/budget.h"
#include "sim/host/interrupt.h"
#include "sim/text/json.h"
#include "sim/text/markdown.h"

struct part_sum {
    uint64_t scenarios, tried, runs, complete, states;
    bool has_checked;
};

static struct part_sum sum_of(const struct guard *guard, enum guard_part part)
{
    struct part_sum sum = {0};
    for (guint i = 0; i < guard->targets->len; i++) {
        const struct guard_target *target = guard->targets->pdata[i];
        if (target->part == part) {
            sum.scenarios++;
            sum.tried += target->runs > 0;
            sum.runs += target->runs;
            sum.complete += target->complete;
            sum.states += target->states;
            bool has_failed = guard->failure != NULL && guard->failure->target == target;
            sum.has_checked = sum.has_checked || target->has_checked || has_failed;
        }
    }
    return sum;
}

/* ---- the verdict ---- */

static bool is_incomplete(const struct guard *guard)
{
    bool is_missing = interrupt_came() != 0 || guard->has_gap ||
                      ((guard->targets->len == 0 || guard->needs_comparison) && guard->comparison == NULL);
    for (enum guard_part part = 0; part < PART_COMPARE; part++) {
        struct part_sum sum = sum_of(guard, part);
        is_missing = is_missing || (sum.scenarios > 0 && !sum.has_checked);
    }
    return is_missing || (guard->comparison != NULL && guard->comparison->behaviour == BEHAVIOUR_UNKNOWN);
}

bool guard_has_passed(const struct guard *guard)
{
    return guard->failure == NULL && !is_incomplete(guard) &&
           (guard->comparison == NULL || comparison_passed(guard->comparison));
}

static const char *result_of(const struct guard *guard)
{
    return guard->failure != NULL                           ? "broke"
           : is_incomplete(guard)                           ? "incomplete"
           : guard->comparison == NULL                      ? "not compared"
           : guard->comparison->behaviour == BEHAVIOUR_SAME ? "same"
                                                            : "changed";
}

static const char *const harm_names[] = {[HARM_VIOLATION] = "violation",
                                         [HARM_EXPECTATION] = "expectation",
                                         [HARM_NEVER_SEEN] = "expectation",
                                         [HARM_CRASH] = "crash",
                                         [HARM_HANG] = "hang",
                                         [HARM_MEMORY] = "memory"};

static const char *subject_of(const struct guard_failure *failure)
{
    static const char *const subjects[] = {[HARM_EXPECTATION] = "a scenario's expectation",
                                           [HARM_NEVER_SEEN] = "a scenario's expectation",
                                           [HARM_CRASH] = "zksim crashed",
                                           [HARM_HANG] = "zksim hangs",
                                           [HARM_MEMORY] = "zksim runs out of memory"};
    return failure->harm == HARM_VIOLATION ? failure->guarantee : subjects[failure->harm];
}

static const char *nothing_broke(const struct guard *guard)
{
    return interrupt_came() != 0      ? "Nothing broke until guard was interrupted."
           : guard->targets->len == 0 ? "Nothing was searched."
           : is_incomplete(guard)     ? "Nothing broke, but a part is missing; see below."
                                      : "Nothing broke.";
}

static const char *const base_sentences[] = {[BASE_PASSES] = "The base does not fail in this way.",
                                             [BASE_FAILS_TOO] =
                                                 "The base fails in the same way, so the change is not the cause.",
                                             [BASE_CANNOT_TELL] = "Whether the base fails too is not known."};

/* Returns a new string. */
static char *work_of(const struct guard *guard, enum guard_part part)
{
    struct part_sum sum = sum_of(guard, part);
    if (!guard_wants(guard, part)) {
        return g_strdup("left out by --only");
    }
    if (sum.scenarios == 0) {
        return g_strdup(part == PART_DRAWN ? "only for the library" : "no such scenario");
    }
    if (sum.runs == 0) {
        return g_strdup(guard->failure != NULL && guard->failure->target->part == part ? "failed at once"
                                                                                       : "DID NOT RUN");
    }
    GString *text = g_string_new(NULL);
    bool explores = part == PART_EXPLORATIONS || part == PART_DRAWN;
    if (part == PART_DRAWN) {
        g_string_append_printf(text, "%" G_GUINT64_FORMAT " exploration%s", sum.runs, sum.runs == 1 ? "" : "s");
    } else {
        g_string_append_printf(text, "%" G_GUINT64_FORMAT " of %" G_GUINT64_FORMAT " scenario%s", sum.tried,
                               sum.scenarios, sum.scenarios == 1 ? "" : "s");
    }
    if (explores) {
        g_string_append_printf(text, ", %" G_GUINT64_FORMAT " complete, %" G_GUINT64_FORMAT " states", sum.complete,
                               sum.states);
    } else {
        g_string_append_printf(text, ", %" G_GUINT64_FORMAT " run%s", sum.runs, sum.runs == 1 ? "" : "s");
    }
    g_string_append(text, sum.has_checked ? "" : "; CHECKED NOTHING");
    return g_string_free(text, FALSE);
}

static double seconds_of(const struct guard *guard)
{
    return (double)(g_get_monotonic_time() - guard->started_us) / 1e6;
}

/* ---- text ---- */

static void add_indented(GString *out, const char *text)
{
    g_auto(GStrv) lines = g_strsplit_set(text, "\n", -1);
    for (char **line = lines; *line != NULL; line++) {
        if (**line != '\0') {
            g_string_append_printf(out, "    %s\n", *line);
        }
    }
}

static void add_failure_text(const struct guard_failure *failure, GString *out)
{
    g_string_append_printf(out, "BROKE: %s\n%s\n\n", subject_of(failure),
                           failure->explanation != NULL ? failure->explanation : failure->summary);
    if (failure->scenario != NULL) {
        add_indented(out, failure->scenario);
        g_string_append_c(out, '\n');
    }
    if (failure->file_command != NULL) {
        g_string_append_printf(out, "repeat it:  %s\n", failure->file_command);
    }
    g_string_append_printf(out, "found by:   %s\n", failure->command);
    if (failure->base != BASE_NOT_TRIED) {
        g_string_append_printf(out, "%s\n", base_sentences[failure->base]);
    }
}

static void add_text(const struct guard *guard, GString *out)
{
    if (guard->failure != NULL) {
        add_failure_text(guard->failure, out);
    } else {
        g_string_append_printf(out, "%s\n", nothing_broke(guard));
    }
    if (guard->comparison != NULL) {
        g_string_append_c(out, '\n');
        comparison_text(guard->comparison, out);
    } else {
        g_string_append_printf(out, "\nNot compared: %s.\n", guard->not_compared);
    }
    g_string_append_printf(out, "\nWhat ran, from seed %" G_GUINT64_FORMAT ":\n", guard->seed);
    for (enum guard_part part = 0; part < PART_COMPARE; part++) {
        g_autofree char *work = work_of(guard, part);
        g_string_append_printf(out, "  %-13s %s\n", guard_part_names[part], work);
    }
    for (guint i = 0; i < guard->notes->len; i++) {
        g_string_append_printf(out, "note: %s\n", (const char *)guard->notes->pdata[i]);
    }
    g_string_append_printf(out, "\nguard %s in %.0f s: %s", guard_has_passed(guard) ? "passed" : "FAILED",
                           seconds_of(guard), result_of(guard));
    if (guard->failure != NULL) { /* The top may have scrolled out of sight. */
        g_string_append_printf(out, " (%s)", subject_of(guard->failure));
    }
    g_string_append_c(out, '\n');
}

/* ---- Markdown ---- */

static void add_paragraph(GString *out, const char *before, const char *text)
{
    g_string_append(out, before);
    markdown_add_sentence(out, text);
    g_string_append(out, "\n\n");
}

static void add_failure_markdown(const struct guard_failure *failure, GString *out)
{
    add_paragraph(out, "### Broke: ", subject_of(failure));
    if (failure->explanation != NULL) {
        markdown_add_block(out, failure->explanation);
    } else {
        add_paragraph(out, "", failure->summary);
    }
    if (failure->scenario != NULL) {
        markdown_add_block(out, failure->scenario);
    }
    if (failure->file_command != NULL) {
        g_string_append(out, "Repeat it:\n\n");
        markdown_add_block(out, failure->file_command);
    }
    g_string_append(out, "It was found by:\n\n");
    markdown_add_block(out, failure->command);
    if (failure->base != BASE_NOT_TRIED) {
        add_paragraph(out, "", base_sentences[failure->base]);
    }
}

static void add_markdown(const struct guard *guard, GString *out)
{
    g_string_append_printf(out, "## zksim guard %s: %s\n\n", guard_has_passed(guard) ? "passed" : "failed",
                           result_of(guard));
    if (guard->failure != NULL) {
        add_failure_markdown(guard->failure, out);
    } else {
        add_paragraph(out, "", nothing_broke(guard));
    }
    g_string_append(out, "### What changed\n\n");
    if (guard->comparison != NULL) {
        comparison_markdown(guard->comparison, out);
        g_string_append_c(out, '\n');
    } else {
        add_paragraph(out, "Not compared: ", guard->not_compared);
    }
    g_string_append_printf(out, "### What ran\n\n| part | from seed %" G_GUINT64_FORMAT " |\n|---|---|\n", guard->seed);
    for (enum guard_part part = 0; part < PART_COMPARE; part++) {
        g_autofree char *work = work_of(guard, part);
        g_string_append_printf(out, "| %s | %s |\n", guard_part_names[part], work);
    }
    g_string_append_c(out, '\n');
    for (guint i = 0; i < guard->notes->len; i++) {
        add_paragraph(out, "Note: ", guard->notes->pdata[i]);
    }
}

/* ---- JSON ---- */

static void add_failure_json(const struct guard_failure *failure, GString *out)
{
    static const char *const bases[] = {
        [BASE_PASSES] = "passes", [BASE_FAILS_TOO] = "fails", [BASE_CANNOT_TELL] = "unknown"};
    json_object(out, "broke");
    json_string(out, "part", guard_part_names[failure->target->part]);
    json_string(out, "kind", harm_names[failure->harm]);
    json_string(out, "guarantee", failure->guarantee);
    json_string(out, "summary", failure->summary);
    json_string(out, "explanation", failure->explanation);
    json_string(out, "command", failure->command);
    json_string(out, "scenario", failure->scenario);
    json_string(out, "file", failure->file);
    json_string(out, "file_command", failure->file_command);
    json_string(out, "base", bases[failure->base]);
    json_object_end(out);
}

static void add_part_json(const struct guard *guard, enum guard_part part, GString *out)
{
    struct part_sum sum = sum_of(guard, part);
    json_object(out, NULL);
    json_string(out, "part", guard_part_names[part]);
    json_bool(out, "checked", sum.has_checked);
    json_uint(out, "scenarios", part == PART_DRAWN ? sum.runs : sum.scenarios);
    json_uint(out, "tried", part == PART_DRAWN ? sum.runs : sum.tried);
    json_uint(out, "runs", sum.runs);
    json_uint(out, "complete", sum.complete);
    json_uint(out, "states", sum.states);
    json_double(out, "cpu_seconds", "%.1f", guard->cpu_seconds[part]);
    json_object_end(out);
}

static void add_json(const struct guard *guard, GString *out)
{
    json_object(out, NULL);
    json_string(out, "result", result_of(guard));
    json_bool(out, "passed", guard_has_passed(guard));
    if (guard->failure != NULL) {
        add_failure_json(guard->failure, out);
    } else {
        json_string(out, "broke", NULL);
    }
    if (guard->comparison != NULL) {
        comparison_json(guard->comparison, "comparison", out);
    } else {
        json_string(out, "comparison", NULL);
    }
    json_string(out, "not_compared", guard->not_compared);
    json_array(out, "parts");
    for (enum guard_part part = 0; part < PART_COMPARE; part++) {
        add_part_json(guard, part, out);
    }
    json_array_end(out);
    json_array(out, "notes");
    for (guint i = 0; i < guard->notes->len; i++) {
        json_string(out, NULL, guard->notes->pdata[i]);
    }
    json_array_end(out);
    json_uint(out, "seed", guard->seed);
    json_string(out, "version", program_version);
    json_double(out, "seconds", "%.1f", seconds_of(guard));
    json_double(out, "cpu_seconds", "%.1f", budget_cpu_seconds_so_far());
    json_line_end(out);
}

void guard_print(const struct guard *guard, enum guard_format format)
{
    g_autoptr(GString) out = g_string_new(NULL);
    (format == GUARD_JSON ? add_json : format == GUARD_MARKDOWN ? add_markdown : add_text)(guard, out);
    command_print(out->str);
}
