/* When did the violation become inevitable?  The failing run goes on as it was up to a time; from there on copies of it, each in a
 * process of its own, draw everything that is still open anew.  The share of them that breaks the guarantee is its probability then. */
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "checker/expect/repeatable.h"
#include "checker/guarantee.h"
#include "checker/passes/check_all.h"
#include "checker/runs/choice.h"
#include "checker/runs/saved.h"
#include "checker/shrink/signature.h"
#include "plots/diagram/diagram.h"
#include "protocol/base/hash.h"
#include "sim/cmd/cli/command.h"
#include "sim/cmd/plot/plot.h"
#include "sim/cmd/render/results.h"
#include "sim/cmd/shrink/workers.h"
#include "sim/fields/fields_text.h"
#include "sim/fields/recorded_fields.h"
#include "sim/host/terminal.h"
#include "sim/words/output_file.h"

#define STEPS_MAX 500U
#define SAMPLES_MAX 10000U
#define TRIES 20U          /* the default of both */
#define TRIES_EXTERNAL 10U /* each copy starts the program again, and its events are slow */
#define BAR 40
#define ROWS_MAX 20U     /* of the diagram of an own protocol's messages */
#define CHANGES_MAX 600U /* bytes for one node */
#define WIDTH 100

struct point {
    int64_t time_ns;
    uint64_t broke, samples;
};

struct why {
    const char *path;
    uint64_t seed, steps, samples, jobs;
    const struct run_options *options;
    uint32_t saved_simulation; /* what the scenario says; 0: nothing */
    char *guarantee;
    GArray *points; /* struct point, by time */
    bool is_copy;   /* this process is one of the copies */
};

/* ---- copies ------------------------------------------------------------------------------------------------------------ */

static uint64_t seed_of(const struct why *why, int64_t at_ns, uint64_t sample)
{
    return hash_finish(hash_mix(hash_mix(hash_mix(HASH_START, why->seed), (uint64_t)at_ns), sample));
}

/* In a copy returns at once, with other chances. */
static void sample_here(void *self, struct simulation *simulation, int64_t at_ns)
{
    struct why *why = self;
    if (why->is_copy) {
        return;
    }
    struct point point = {.time_ns = at_ns, .samples = why->samples};
    struct workers copies = {.count = why->samples, .jobs = why->jobs};
    while (copies.finished < copies.count) {
        if (workers_fork(&copies)) {
            why->is_copy = true;
            simulation_reseed(simulation, seed_of(why, at_ns, copies.started));
            return;
        }
        enum worker_answer broke = workers_wait(&copies);
        if (broke != WORKER_YES && broke != WORKER_NO) {
            host_machine_failed("a copy of the run died, so its result is unknown");
        }
        point.broke += broke == WORKER_YES;
        terminal_progress("%u of %" G_GUINT64_FORMAT " times tried", why->points->len, why->steps + why->steps / 2);
    }
    workers_end(&copies);
    g_array_append_val(why->points, point);
}

/* Runs the scenario; copies never come back from here. */
static bool run(struct why *why, struct record *record, const int64_t *pauses_ns, size_t count, GError **error)
{
    struct scenario *scenario = run_load_scenario(why->path, why->seed, why->options, error);
    if (scenario == NULL) {
        return false;
    }
    bool is_external = scenario->plugins.program != NULL && program_is_external(scenario->plugins.program);
    uint64_t tries = is_external ? TRIES_EXTERNAL : TRIES;
    why->steps = why->steps == 0 ? tries : why->steps;
    why->samples = why->samples == 0 ? tries : why->samples;
    why->saved_simulation = simulation_of_scenario(scenario);
    plot_set_heading(scenario->title, scenario->name, why->seed);
    bool is_shown = count == 0 && scenario->plugins.program != NULL; /* see print_own_words() */
    const struct simulation_options options = {
        .seed = why->seed,
        .level = is_shown ? RECORD_MESSAGES : RECORD_OPS,
        .flaws = why->options->flaws,
        .settings = &why->options->settings,
        .version = program_version,
        .pause = sample_here,
        .pause_self = why,
        .pauses_ns = pauses_ns,
        .pause_count = count,
    };
    bool ok = count == 0 ? repeatable_run(scenario, &options, record, error)
                         : simulation_run(scenario, &options, record, error);
    if (ok && count > 0) {
        check_all(record);
    }
    if (why->is_copy && !ok) {
        host_machine_failed((*error)->message);
    }
    if (why->is_copy) {
        worker_exit(violation_of(record, why->guarantee) != NULL);
    }
    scenario_free(scenario);
    return ok;
}

/* At so many times, evenly between two. */
static bool sample_between(struct why *why, int64_t from_ns, int64_t until_ns, uint64_t steps, GError **error)
{
    int64_t *pauses_ns = g_new(int64_t, steps + 1);
    for (uint64_t i = 0; i < steps; i++) {
        pauses_ns[i] = from_ns + (until_ns - from_ns) / (int64_t)(steps + 1) * (int64_t)(i + 1);
    }
    struct record *record = record_new();
    bool ok = run(why, record, pauses_ns, steps, error);
    record_free(record);
    g_free(pauses_ns);
    return ok;
}

/* ---- the answer -------------------------------------------------------------------------------------------------------- */

static gint compare_points(gconstpointer a, gconstpointer b)
{
    const struct point *left = a;
    const struct point *right = b;
    return (left->time_ns > right->time_ns) - (left->time_ns < right->time_ns);
}

static const struct point *point_at(const struct why *why, guint index)
{
    return &g_array_index(why->points, struct point, index);
}

static double share_of(const struct point *point)
{
    return (double)point->broke / (double)point->samples;
}

/* The index of the point from which on the share is higher than before: where two levels explain the points best (least squares), so that the
 * noise of two neighbours does not decide it; 0: it does not rise. */
static guint steepest(const struct why *why)
{
    double all = 0;
    double seen = 0;
    guint found = 0;
    double best = 0;
    guint count = why->points->len;
    for (guint i = 0; i < count; i++) {
        all += share_of(point_at(why, i));
    }
    for (guint i = 1; i < count; i++) {
        seen += share_of(point_at(why, i - 1));
        double rise = (all - seen) / (count - i) - seen / i;
        double explained = rise * rise * i * (count - i);
        bool rises_here = share_of(point_at(why, i)) > share_of(point_at(why, i - 1));
        if (rise > 0 && rises_here && explained > best) {
            best = explained;
            found = i;
        }
    }
    return found;
}

static void print_changes(const struct record *record, int64_t from_ns, int64_t until_ns, GString *out)
{
    const char *heading = "\nThe variables changed like this:\n";
    GString *changes = g_string_new(NULL);
    for (guint node = 0; node < record->nodes->len; node++) {
        variables_print_between(record, (int32_t)node, from_ns, until_ns, g_string_truncate(changes, 0));
        fields_cut(changes, 0, CHANGES_MAX);
        char *name = record_copy(record, g_array_index(record->nodes, struct node_row, node).name);
        char **lines = fields_wrap(changes->str, WIDTH - 15);
        for (char **line = lines; *line != NULL; line++) {
            g_string_append_printf(out, "%s  %-12s %s\n", heading, line == lines ? name : "", *line);
            heading = "";
        }
        g_strfreev(lines);
        g_free(name);
    }
    g_string_free(changes, TRUE);
}

/* zksim knows no leaders of an own protocol, so it shows the messages, observations and variables of that time. */
static void print_own_words(const struct record *record, int64_t from_ns, int64_t until_ns, GString *out)
{
    const struct diagram_choice choice = {.from_ns = from_ns, .until_ns = until_ns, .rows_max = ROWS_MAX};
    struct diagram *diagram = diagram_new(record, &choice, NULL);
    guint left_out = diagram->left_out;
    diagram->left_out = 0; /* its advice is about the options of `show` */
    if (diagram->columns->len > 0) {
        diagram_text(diagram, WIDTH, g_string_append_c(out, '\n'));
    }
    if (left_out > 0) {
        g_string_append_printf(out, "... and %u more rows, which 'zksim show' lists\n", left_out);
    }
    diagram_free(diagram);
    print_changes(record, from_ns, until_ns, out);
}

static void print_points(const struct why *why, const struct record *record, GString *out)
{
    guint at = steepest(why);
    bool rises = at > 0;
    const struct point *before = point_at(why, rises ? at - 1 : 0);
    const struct point *after = point_at(why, at);
    g_string_append_printf(
        out,
        "How probable is it that %s breaks if everything after a given time is random again (%" G_GUINT64_FORMAT
        " runs each)?\n\n",
        why->guarantee, why->samples);
    for (guint i = 0; i < why->points->len; i++) {
        const struct point *point = point_at(why, i);
        g_string_append_printf(out, "%10.3f s  %4.0f%%  ", (double)point->time_ns / 1e9, 100 * share_of(point));
        for (int k = 0; k < (int)(share_of(point) * BAR); k++) {
            g_string_append_c(out, '#');
        }
        g_string_append(out, rises && i == at ? "   <- the step\n" : "\n");
    }
    if (!rises) {
        g_string_append(out, "\nThe probability never rises: the scenario itself causes the violation, not chance.\n");
        return;
    }
    g_string_append_printf(out, "\nIt rises from %.0f%% to %.0f%% between %.3f s and %.3f s, when this happened:\n",
                           100 * share_of(before), 100 * share_of(after), (double)before->time_ns / 1e9,
                           (double)after->time_ns / 1e9);
    gsize length = out->len;
    timeline_text(record, before->time_ns, after->time_ns, out);
    if (record->run.level == RECORD_MESSAGES) {
        print_own_words(record, before->time_ns, after->time_ns, out);
    }
    if (out->len == length) {
        g_string_append(out, "no fault and no change of leader, only messages ('zksim show' lists them)\n");
    }
}

static void print_json(const struct why *why, const struct record *record, GString *out)
{
    json_object(out, NULL);
    json_string(out, "scenario", why->path);
    json_uint(out, "seed", why->seed);
    json_uint(out, "simulation", SIMULATION_VERSION);
    saved_json(out, why->saved_simulation);
    bool is_rule = verdict_is_of_rule(record, verdict_named(record, why->guarantee));
    json_string(out, "guarantee", is_rule ? guarantee_info(GUARANTEE_RULES)->name : why->guarantee);
    if (is_rule) {
        json_string(out, "rule", why->guarantee);
    }
    json_uint(out, "samples", why->samples);
    json_array(out, "points");
    for (guint i = 0; i < why->points->len; i++) {
        json_object(out, NULL);
        json_int(out, "time_ns", point_at(why, i)->time_ns);
        json_uint(out, "violated", point_at(why, i)->broke);
        json_object_end(out);
    }
    json_array_end(out);
    guint at = steepest(why);
    if (at == 0) {
        json_string(out, "step", NULL);
    } else {
        GString *timeline = g_string_new(NULL);
        timeline_text(record, point_at(why, at - 1)->time_ns, point_at(why, at)->time_ns, timeline);
        json_object(out, "step");
        json_int(out, "from_ns", point_at(why, at - 1)->time_ns);
        json_int(out, "until_ns", point_at(why, at)->time_ns);
        json_string(out, "timeline", timeline->str);
        json_object_end(out);
        g_string_free(timeline, TRUE);
    }
    json_line_end(out);
}

static bool plot_points(const struct why *why, const char *output, int *status, GError **error)
{
    char *path = NULL;
    int file = g_file_open_tmp("zksim-why-XXXXXX", &path, error);
    if (file < 0) {
        return false;
    }
    close(file);
    GString *data = g_string_new(NULL);
    g_string_printf(data, "# When did it become inevitable that %s breaks?\n", why->guarantee);
    for (guint i = 0; i < why->points->len; i++) {
        const struct point *point = point_at(why, i);
        g_string_append_printf(data, "%.6f %.6f %" G_GUINT64_FORMAT "\n", (double)point->time_ns / 1e9, share_of(point),
                               point->samples);
    }
    bool ok = g_file_set_contents(path, data->str, (gssize)data->len, error) != FALSE;
    if (ok) {
        *status = plot_with("why.gp", path, output);
    }
    g_string_free(data, TRUE);
    unlink(path);
    g_free(path);
    return ok;
}

/* First over the whole run, then closer where the probability rises most. */
static bool sample_all(struct why *why, int64_t end_ns, GError **error)
{
    if (!sample_between(why, 0, end_ns, why->steps, error)) {
        return false;
    }
    guint at = MAX(steepest(why), 1);
    int64_t from_ns = point_at(why, at - 1)->time_ns;
    int64_t until_ns = point_at(why, at)->time_ns;
    bool ok = sample_between(why, from_ns, until_ns, why->steps / 2, error);
    g_array_sort(why->points, compare_points);
    return ok;
}

/* After it has happened the rest of the run tells nothing. */
static int64_t end_of_story(const struct record *record, const struct verdict_row *row)
{
    int64_t from_ns, until_ns;
    finding_window(finding_of(record, row), &from_ns, &until_ns);
    return MIN(until_ns, record->run.simulated_ns);
}

static bool answer(struct why *why, const char *output, int *status, GError **error)
{
    struct record *record = record_new();
    bool ok = run(why, record, NULL, 0, error);
    saved_tell(why->path, why->saved_simulation);
    const struct verdict_row *row = ok ? main_violation(record, why->guarantee) : NULL;
    if (ok && row == NULL) {
        fprintf(stderr, "zksim: there is nothing to explain: with this seed, %s violated\n",
                why->guarantee == NULL ? "no guarantee is" : "this guarantee is not");
        report_print_text(why->options->format, why->path, "why", "there is nothing to explain", "");
        *status = STATUS_BROKEN;
    } else if (ok) {
        struct bytes name = record_octets(record, row->guarantee);
        g_free(why->guarantee);
        why->guarantee = g_strndup((const char *)name.data, (gsize)name.length);
        ok = sample_all(why, end_of_story(record, row), error);
    }
    terminal_progress_end();
    if (ok && row != NULL) {
        GString *out = g_string_new(NULL);
        (why->options->format == FORMAT_JSON ? print_json : print_points)(why, record, out);
        report_print_text(why->options->format, why->path, "why", "", out->str);
        g_string_free(out, TRUE);
        ok = output == NULL || plot_points(why, output, status, error);
    }
    record_free(record);
    return ok;
}

struct why_texts {
    char *seed, *steps, *samples, *jobs, *guarantee, *output;
};

static int why_texts(const char *path, const struct why_texts *texts, struct run_options *options)
{
    GError *error = NULL;
    int status = STATUS_AS_EXPECTED;
    struct why why = {.path = path, .jobs = 1, .options = options};
    if (!run_options_check(options, &error) || !run_take_seed(path, texts->seed, &why.seed, options, &error) ||
        (texts->steps != NULL && !choice_number(texts->steps, "--steps", 2, STEPS_MAX, &why.steps, &error)) ||
        (texts->samples != NULL && !choice_number(texts->samples, "--samples", 1, SAMPLES_MAX, &why.samples, &error)) ||
        (texts->jobs != NULL && !choice_number(texts->jobs, "-j", 1, 256, &why.jobs, &error))) {
        return command_fail(error);
    }
    if (!choice_check_subject(texts->guarantee, &error)) {
        return command_fail(error);
    }
    if (texts->output != NULL && !plot_can_write(texts->output)) {
        return command_usage("why", "-o %s: use a file name that ends in .png or .svg", texts->output);
    }
    if (!output_check(texts->output, OUTPUT_FIGURE, &error)) {
        return command_fail(error);
    }
    why.guarantee = g_strdup(texts->guarantee);
    why.points = g_array_new(FALSE, FALSE, sizeof(struct point));
    if (!answer(&why, texts->output, &status, &error)) {
        status = command_fail(error);
    }
    g_array_free(why.points, TRUE);
    g_free(why.guarantee);
    return status;
}

int command_why(int argc, char **argv)
{
    char **split = argv = command_split_short_option(&argc, argv);
    struct run_options options = {0};
    struct why_texts texts = {0};
    GOptionEntry entries[13] = {
        {"seed", 0, 0, G_OPTION_ARG_STRING, &texts.seed,
         "The failing seed (default: the first that the scenario names, or 1)", "N"},
        {"guarantee", 0, 0, G_OPTION_ARG_STRING, &texts.guarantee,
         "The guarantee or rule whose violation to explain (default: the one closest to the cause)", "NAME"},
        {"steps", 0, 0, G_OPTION_ARG_STRING, &texts.steps,
         "Number of times to try (default 20, or 10 in Python; then half as many between the two that matter)", "N"},
        {"samples", 0, 0, G_OPTION_ARG_STRING, &texts.samples, "Runs for each time (default 20, or 10 in Python)", "N"},
        {"jobs", 'j', 0, G_OPTION_ARG_STRING, &texts.jobs, "Number of parallel processes (default 1)", "N"},
        {"output", 'o', 0, G_OPTION_ARG_FILENAME, &texts.output, "Also plot the result to OUT (.png or .svg)", "OUT"},
    };
    command_run_entries(&options, entries + 6);
    int status;
    if (command_parse(&argc, &argv, "SCENARIO --seed N",
                      "Shows when a violation became inevitable. For several times, zksim keeps everything that the "
                      "failing seed decides up to\nthat time, repeats the rest many times with new randomness, and "
                      "prints how probable the violation is.",
                      entries, &status)) {
        status = argc == 2 ? why_texts(argv[1], &texts, &options) : command_usage("why", "expected one SCENARIO");
    }
    run_options_clear(&options);
    g_free(texts.seed);
    g_free(texts.steps);
    g_free(texts.samples);
    g_free(texts.jobs);
    g_free(texts.guarantee);
    g_free(texts.output);
    g_free(split);
    return status;
}
