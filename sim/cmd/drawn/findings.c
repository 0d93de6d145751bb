#include "sim/cmd/drawn/findings.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "checker/campaign/drawn/reduce.h"
#include "checker/guarantee.h"
#include "sim/host/budget.h"
#include "sim/text/json.h"
#include "sim/words/output_file.h"
#include "sim/words/shell_word.h"

static const struct {
    const char *word, *sentence;
} kinds[] = {
    [TRIAL_VIOLATION] = {"violation", "is violated"},
    [TRIAL_UNCONFIRMED] = {"unconfirmed", "is violated in the search but not in its replay, which is a bug in zksim"},
    [TRIAL_CRASH] = {"crash", "the search crashed"},
    [TRIAL_ENDLESS] = {"endless", "the search hung"},
    [TRIAL_NO_START] = {"no-start", "the search could not begin"},
};

struct report {
    const struct growth *growth;
    const char *guarantee; /* or NULL */
    char *text, *command, *path;
    bool is_shrunk;
};

static char *command_of(uint64_t seed, const struct trial_options *options)
{
    g_autofree char *more = repeat_options(options->run);
    GString *line = g_string_new(NULL);
    g_string_printf(line, "zksim drawn --seeds %" PRIu64 "%s", seed, more);
    if (options->states != TRIAL_STATES_DEFAULT) {
        g_string_append_printf(line, " --states %" PRIu64, options->states);
    }
    return g_string_free(line, FALSE);
}

static void print_text(const struct report *report, GString *out)
{
    const struct trial *trial = &report->growth->trial;
    g_string_append_printf(out, "seed %" PRIu64 ": %s%s%s\n  %s\n", report->growth->outline.seed,
                           report->guarantee == NULL ? "" : report->guarantee, report->guarantee == NULL ? "" : " ",
                           kinds[trial->end].sentence, trial->explanation);
    if (report->is_shrunk) {
        g_auto(GStrv) lines = g_strsplit_set(report->text, "\n", -1);
        g_string_append(out, "\n");
        for (char **line = lines; **line != '\0'; line++) {
            g_string_append_printf(out, "    %s\n", *line);
        }
        g_string_append(out, "\n");
    }
    g_string_append_printf(out, "  repeat:  %s\n", report->command);
    if (report->path != NULL) {
        g_string_append(out, "  explore: zksim explore");
        shell_add_path(out, report->path);
        g_string_append(out, "\n");
    }
    g_string_append(out, "\n");
}

static void print_json(const struct report *report, GString *out)
{
    json_object(out, NULL);
    json_uint(out, "seed", report->growth->outline.seed);
    json_string(out, "kind", kinds[report->growth->trial.end].word);
    json_string(out, "guarantee", report->guarantee);
    json_string(out, "explanation", report->growth->trial.explanation);
    json_string(out, "scenario", report->text);
    json_bool(out, "shrunk", report->is_shrunk);
    json_string(out, "file", report->path);
    json_string(out, "repro", report->command);
    json_line_end(out);
}

static void print(GString *out)
{
    command_print(out->str);
    fflush(stdout);
    g_string_free(out, TRUE);
}

static bool is_first_of_its_kind(struct findings *findings, const struct trial *trial)
{
    uint64_t *seen = trial->end == TRIAL_VIOLATION ? &findings->shrunk_guarantees : &findings->shrunk_ends;
    uint64_t kind = trial->end == TRIAL_VIOLATION ? trial->guarantees & -trial->guarantees : UINT64_C(1) << trial->end;
    bool is_first = (*seen & kind) == 0;
    *seen |= kind;
    return is_first;
}

static bool write_scenario(const struct findings *findings, struct report *report, GError **error)
{
    g_autofree char *name = g_strdup_printf("drawn-%" PRIu64 ".scn", report->growth->outline.seed);
    g_autofree char *text = g_strdup_printf("# Found by `%s`.\n%s", report->command, report->text);
    report->path = g_build_filename(findings->folder, name, NULL);
    if (!output_write(report->path, OUTPUT_SCENARIO, text, strlen(text), error)) {
        g_clear_pointer(&report->path, g_free);
    }
    return report->path != NULL;
}

static bool report_finding(struct findings *findings, struct growth *growth, GError **error)
{
    struct report report = {.growth = growth};
    report.is_shrunk =
        findings->shrinks && growth->trial.end != TRIAL_NO_START && is_first_of_its_kind(findings, &growth->trial);
    if (report.is_shrunk) {
        reduce(&growth->outline, &growth->trial, findings->options);
    }
    if (growth->trial.guarantees != 0) {
        report.guarantee = guarantee_info((enum guarantee_id)__builtin_ctzll(growth->trial.guarantees))->name;
    }
    report.text = outline_text(&growth->outline, findings->options->run);
    report.command = command_of(growth->outline.seed, findings->options);
    bool is_written = findings->folder == NULL || write_scenario(findings, &report, error);
    GString *out = g_string_new(NULL);
    (findings->options->run->format == FORMAT_JSON ? print_json : print_text)(&report, out);
    print(out);
    g_free(report.text);
    g_free(report.command);
    g_free(report.path);
    return is_written;
}

bool findings_add(struct findings *findings, struct growth *growth, GError **error)
{
    findings->last_seed = growth->outline.seed;
    findings->first_seed = findings->seeds++ == 0 ? findings->last_seed : findings->first_seed;
    findings->complete += growth->complete;
    findings->incomplete += growth->incomplete;
    findings->states += growth->states;
    findings->count += trial_is_finding(&growth->trial);
    findings->unconfirmed += growth->trial.end == TRIAL_UNCONFIRMED;
    return !trial_is_finding(&growth->trial) || report_finding(findings, growth, error);
}

static const char *plural(uint64_t count)
{
    return count == 1 ? "" : "s";
}

static void summarise_text(const struct findings *findings, uint64_t explorations, bool is_cut, GString *out)
{
    g_string_append_printf(out, "%" PRIu64 " seed%s", findings->seeds, plural(findings->seeds));
    if (findings->seeds > 1) {
        g_string_append_printf(out, " from %" PRIu64 " to %" PRIu64, findings->first_seed, findings->last_seed);
    }
    g_string_append_printf(out, "%s: %" PRIu64 " exploration%s, %" PRIu64 " states\n", is_cut ? ", stopped early" : "",
                           explorations, plural(explorations), findings->states);
    g_string_append_printf(out, "  %" PRIu64 " complete\n", findings->complete);
    g_string_append_printf(out, "  %" PRIu64 " not complete (%.1f%%); a search that reaches a limit proves nothing\n",
                           findings->incomplete, 100.0 * (double)findings->incomplete / (double)MAX(explorations, 1));
    g_string_append_printf(out, "  %" PRIu64 " with a finding\n", findings->count);
}

void findings_summarise(const struct findings *findings, double seconds, bool is_cut)
{
    GString *out = g_string_new(NULL);
    uint64_t explorations = findings->complete + findings->incomplete + findings->count;
    if (findings->options->run->format == FORMAT_TEXT) {
        summarise_text(findings, explorations, is_cut, out);
        print(out);
        return;
    }
    json_object(out, NULL);
    json_bool(out, "summary", true);
    json_uint(out, "seeds", findings->seeds);
    json_uint(out, "first_seed", findings->first_seed);
    json_uint(out, "last_seed", findings->last_seed);
    json_bool(out, "stopped_early", is_cut);
    json_uint(out, "explorations", explorations);
    json_uint(out, "complete", findings->complete);
    json_uint(out, "incomplete", findings->incomplete);
    json_uint(out, "findings", findings->count);
    json_uint(out, "states", findings->states);
    json_double(out, "seconds", "%.3f", seconds);
    json_double(out, "cpu_seconds", "%.3f", budget_cpu_seconds_so_far());
    json_line_end(out);
    print(out);
}
