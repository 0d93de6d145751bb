#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <gio/gio.h>

#include "checker/runs/choice.h"
#include "checker/runs/recorded.h"
#include "checker/runs/saved.h"
#include "checker/timeline/clock_errors.h"
#include "checker/timeline/outage.h"
#include "plots/gnuplot/leaders.h"
#include "plots/gnuplot/plot_chart.h"
#include "protocol/base/types.h"
#include "sim/cmd/cli/command.h"
#include "sim/cmd/plot/plot.h"
#include "sim/host/installed.h"
#include "sim/store/store.h"
#include "sim/words/output_file.h"
#include "sim/words/printable.h"

#define TITLE_MAX 140 /* characters that fit above a figure */

/* What a history must have, or there is nothing to draw. */
enum subject {
    SUBJECT_ANY,
    SUBJECT_OPERATIONS,
    SUBJECT_ANSWERS,
    SUBJECT_MESSAGES,
    SUBJECT_LEADERS, /* what leaders.h tells */
    SUBJECT_CLOCKS,  /* what clock_errors.h tells, which no SQL can */
};

struct figure {
    const char *kind, *script, *help;
    enum subject subject;
};

static const struct figure figures[] = {
    {"latency", "latency.gp", "the latency of every operation, with faults and leaders", SUBJECT_OPERATIONS},
    {"throughput", "throughput.gp", "operations per second, and percentiles of their latency, with faults shaded",
     SUBJECT_ANSWERS},
    {"availability", "availability.gp",
     "the share of operations that are answered, and the longest time without an answer", SUBJECT_OPERATIONS},
    {"leaders", "leaders.gp", "who leads and who follows, and how long each election took", SUBJECT_LEADERS},
    {"messages", "messages.gp", "messages per second, by kind", SUBJECT_MESSAGES},
    {"clocks", "clocks.gp", "how wrong the clock of each node is", SUBJECT_CLOCKS},
    {"why", NULL, "when the violation became inevitable; runs the scenario many times, as 'zksim why' does",
     SUBJECT_ANY},
};

static const struct {
    const char *extension;
    const char *terminal;
} terminals[] = {
    {".png", "pngcairo size 1400,700 font 'Sans,10'"},
    {".svg", "svg size 1400,700 font 'Sans,10' background rgb 'white'"},
};

/* A device has no name of its own choosing. */
static const char *terminal_for(const char *path)
{
    for (size_t i = 0; i < ARRAY_LENGTH(terminals); i++) {
        if (g_str_has_suffix(path, terminals[i].extension)) {
            return terminals[i].terminal;
        }
    }
    return g_str_has_prefix(path, "/dev/") ? terminals[0].terminal : NULL;
}

/* What came with the program, or lies here. */
static char *find_script(const char *name)
{
    char *local = g_build_filename("plots", name, NULL);
    char *found = installed_path(local);
    if (found != NULL) {
        g_free(local);
    }
    return found == NULL ? local : found;
}

/* Says which package has what is missing. */
static bool has_tools(void)
{
    static const struct {
        const char *program, *package;
    } tools[] = {{"gnuplot", "gnuplot-nox"}, {"sqlite3", "sqlite3"}};
    for (size_t i = 0; i < ARRAY_LENGTH(tools); i++) {
        char *path = g_find_program_in_path(tools[i].program);
        g_free(path);
        if (path == NULL) {
            fprintf(stderr, "zksim: cannot plot without %s; install it (Debian package: %s)\n", tools[i].program,
                    tools[i].package);
            return false;
        }
    }
    return true;
}

static void print_complaints(GBytes *complaints)
{
    gsize length = 0;
    const char *text = complaints == NULL ? NULL : g_bytes_get_data(complaints, &length);
    fwrite(text, 1, length, stderr);
}

/* The whole figure, or NULL: gnuplot itself does not notice a full disk, so it writes to us.  -d: the settings of the user
 * stay out. */
static GBytes *draw(const char *script, const char *input, const char *terminal, GError **error)
{
    GSubprocessLauncher *launcher =
        g_subprocess_launcher_new(G_SUBPROCESS_FLAGS_STDOUT_PIPE | G_SUBPROCESS_FLAGS_STDERR_PIPE);
    char *name = store_literal_name(input);
    g_subprocess_launcher_setenv(launcher, "ZKSIM_HISTORY", name, TRUE);
    g_free(name);
    char *common = find_script("common.gp");
    g_subprocess_launcher_setenv(launcher, "ZKSIM_COMMON", common, TRUE);
    g_free(common);
    g_subprocess_launcher_setenv(launcher, "ZKSIM_OUTPUT", "/dev/stdout", TRUE);
    g_subprocess_launcher_setenv(launcher, "ZKSIM_TERMINAL", terminal, TRUE);
    GBytes *figure = NULL;
    GBytes *complaints = NULL; /* also that there is nothing of one kind to draw: of interest only when it fails */
    GSubprocess *gnuplot = g_subprocess_launcher_spawn(launcher, error, "gnuplot", "-d", script, NULL);
    if (gnuplot != NULL && (!g_subprocess_communicate(gnuplot, NULL, NULL, &figure, &complaints, error) ||
                            !g_spawn_check_wait_status(g_subprocess_get_status(gnuplot), error))) {
        g_clear_pointer(&figure, g_bytes_unref);
        print_complaints(complaints);
    }
    g_clear_pointer(&complaints, g_bytes_unref);
    g_clear_object(&gnuplot);
    g_object_unref(launcher);
    return figure;
}

bool plot_can_write(const char *output)
{
    return terminal_for(output) != NULL;
}

/* gnuplot copies titles as they are, also what XML does not allow. */
static bool write_figure(GBytes *figure, const char *output, GError **error)
{
    gsize length = 0;
    const char *octets = g_bytes_get_data(figure, &length);
    if (!g_str_has_suffix(output, ".svg")) {
        return output_write(output, OUTPUT_FIGURE, octets, length, error);
    }
    char *text = printable_text(octets, length);
    bool ok = output_write(output, OUTPUT_FIGURE, text, strlen(text), error);
    g_free(text);
    return ok;
}

void plot_set_heading(const char *title, const char *path, uint64_t seed)
{
    g_autofree char *name = g_path_get_basename(path);
    if (g_str_has_suffix(name, ".scn")) {
        name[strlen(name) - strlen(".scn")] = '\0';
    }
    g_autofree char *line = printable_line(title != NULL ? title : name);
    bool is_long = g_utf8_strlen(line, -1) > TITLE_MAX;
    int length = (int)(is_long ? (size_t)(g_utf8_offset_to_pointer(line, TITLE_MAX) - line) : strlen(line));
    g_autofree char *heading =
        g_strdup_printf("%.*s%s (seed %" G_GUINT64_FORMAT ")", length, line, is_long ? "…" : "", seed);
    g_setenv("ZKSIM_HEADING", heading, TRUE);
}

int plot_with(const char *name, const char *input, const char *output)
{
    if (!has_tools()) {
        return STATUS_MACHINE;
    }
    GError *error = NULL;
    char *script = find_script(name);
    GBytes *figure = draw(script, input, terminal_for(output), &error);
    g_free(script);
    if (figure == NULL) {
        fprintf(stderr, "zksim: cannot plot: %s\n", error->message);
        g_error_free(error);
        return STATUS_MACHINE;
    }
    bool ok = write_figure(figure, output, &error);
    g_bytes_unref(figure);
    return ok ? STATUS_AS_EXPECTED : command_fail(error);
}

/* ---- what SQL cannot tell ------------------------------------------------------------------------------------------ */

static void add_error(GString *out, int64_t time_ns, int64_t error_ns)
{
    g_string_append_printf(out, "%.6f\t%.6f\n", (double)time_ns / 1e9, (double)error_ns / 1e6);
}

/* For each node with a wrong clock its name, and lines of seconds and milliseconds; at a change two lines make a step. */
static char *clock_series(const struct record *record)
{
    GString *out = g_string_new(NULL);
    GArray *errors = clock_errors_of(record);
    for (int32_t node = 0; node < (int32_t)record->nodes->len; node++) {
        struct clock_error before = {.node = -1};
        for (guint i = 0; i < errors->len; i++) {
            const struct clock_error *error = &g_array_index(errors, struct clock_error, i);
            if (error->node != node) {
                continue;
            }
            if (before.node < 0) {
                struct bytes name =
                    record_octets(record, g_array_index(record->nodes, struct node_row, (guint)node).name);
                g_string_append_printf(out, "%s%.*s\n", out->len == 0 ? "" : "\n\n", name.length,
                                       (const char *)name.data);
                add_error(out, 0, 0);
            }
            add_error(out, error->since_ns, clock_error_at(&before, error->since_ns));
            add_error(out, error->since_ns, error->error_ns);
            before = *error;
        }
        if (before.node >= 0) {
            add_error(out, record->run.simulated_ns, clock_error_at(&before, record->run.simulated_ns));
        }
    }
    g_array_free(errors, TRUE);
    return g_string_free(out, FALSE);
}

/* By a file that is gone afterwards. */
static int plot_series(const struct figure *figure, const struct record *record, const char *history,
                       const char *output)
{
    bool is_clocks = figure->subject == SUBJECT_CLOCKS;
    GError *error = NULL;
    char *path = NULL;
    char *series = is_clocks ? clock_series(record) : leaders_series(record);
    int status = STATUS_USAGE;
    int file = *series == '\0' ? -1 : g_file_open_tmp("zksim-series-XXXXXX", &path, &error);
    if (*series == '\0' && is_clocks) {
        fputs("zksim: every clock of this run is right\n", stderr);
    } else if (*series == '\0') {
        fprintf(stderr,
                "zksim: %s: this run has no servers of ZooKeeper, and its history tells of no node that changed its "
                "state\n",
                history);
    } else if (file < 0 || !g_file_set_contents(path, series, -1, &error)) {
        status = command_fail(error);
    } else {
        g_setenv("ZKSIM_SERIES", path, TRUE);
        status = plot_with(figure->script, history, output);
    }
    if (file >= 0) {
        close(file);
        unlink(path);
    }
    g_free(path);
    g_free(series);
    return status;
}

/* False with an error unless `zksim why` can run the same again without a protocol's code. */
static bool can_ask_why(const struct record *record, const struct repeat *repeat, GError **error)
{
    const char *why = recorded_has_protocol(record)
                          ? "'plot' runs no protocol's code; use 'zksim why SCENARIO --seed N -o OUT' instead"
                      : repeat->is_replay || repeat->options.load_disks != NULL
                          ? "'why' cannot repeat a replay, or a run from a data directory"
                          : NULL;
    if (why != NULL) {
        g_set_error_literal(error, USAGE_ERROR, 0, why);
    }
    return why == NULL && recorded_is_current(record, error);
}

/* The history says how its run was made; `zksim why` runs it again. */
static int plot_why(const struct record *record, const char *history, const char *output)
{
    GError *error = NULL;
    struct repeat repeat = {0};
    if (!recorded_repeat(record, &repeat, &error) || !can_ask_why(record, &repeat, &error)) {
        repeat_clear(&repeat);
        g_prefix_error(&error, "%s: ", history);
        return command_fail(error);
    }
    saved_tell(history, saved_in_history(record));
    const struct run_options *options = &repeat.options;
    GPtrArray *words = g_ptr_array_new_with_free_func(g_free);
    g_ptr_array_add(words, g_strdup("why"));
    g_ptr_array_add(words, g_strconcat(*repeat.path == '-' ? "./" : "", repeat.path, NULL));
    g_ptr_array_add(words, g_strdup_printf("--seed=%" G_GUINT64_FORMAT, repeat.seed));
    g_ptr_array_add(words, g_strdup_printf("--output=%s", output));
    for (char **flaw = options->flaw_names; flaw != NULL && *flaw != NULL; flaw++) {
        g_ptr_array_add(words, g_strdup_printf("--flaw=%s", *flaw));
    }
    for (char **pair = options->set_pairs; pair != NULL && *pair != NULL; pair++) {
        g_ptr_array_add(words, g_strdup_printf("--set=%s", *pair));
    }
    if (options->without_flaws) {
        g_ptr_array_add(words, g_strdup("--without-flaws"));
    }
    int count = (int)words->len;
    g_ptr_array_add(words, NULL);
    char **arguments = g_memdup2(words->pdata, words->len * sizeof *arguments); /* the parser takes options out */
    int status = command_why(count, arguments);
    g_free(arguments);
    g_ptr_array_free(words, TRUE);
    repeat_clear(&repeat);
    return status;
}

/* ---- the command ------------------------------------------------------------------------------------------------------- */

static bool has_answers(const struct record *record)
{
    for (guint i = 0; i < record->operations->len; i++) {
        enum outcome outcome = g_array_index(record->operations, struct operation_row, i).outcome;
        if (outcome == OUTCOME_OK || outcome == OUTCOME_FAILED) {
            return true;
        }
    }
    return false;
}

/* Why there is nothing to draw; NULL if there is. */
static const char *what_lacks(const struct record *record, enum subject subject)
{
    switch (subject) {
    case SUBJECT_OPERATIONS:
        return record->operations->len > 0 ? NULL : "no client asked for anything in this run";
    case SUBJECT_ANSWERS:
        return has_answers(record) ? NULL : "no client got an answer in this run";
    case SUBJECT_MESSAGES:
        return record->messages->len > 0 ? NULL
                                         : "this history has no messages; the option '--record messages' keeps them";
    case SUBJECT_ANY:
    case SUBJECT_LEADERS:
    case SUBJECT_CLOCKS:
        break;
    }
    return NULL;
}

/* The figure of availability marks the outage that the run's summary names. */
static void export_outage(const struct record *record)
{
    int64_t from_ns, until_ns;
    outage_times(record, &from_ns, &until_ns);
    char *times = g_strdup_printf("%.3f %.3f", (double)from_ns / 1e9, (double)(until_ns - from_ns) / 1e9);
    g_setenv("ZKSIM_OUTAGE", times, TRUE);
    g_free(times);
}

static int draw_figure(const struct figure *figure, const struct record *record, const char *history,
                       const char *output)
{
    const char *lacks = what_lacks(record, figure->subject);
    if (lacks != NULL) {
        fprintf(stderr, "zksim: %s: %s\n", history, lacks);
        return STATUS_USAGE;
    }
    if (figure->script == NULL) {
        return plot_why(record, history, output);
    }
    if (figure->subject == SUBJECT_OPERATIONS) {
        export_outage(record);
    }
    struct scenario *scenario = recorded_expectations(record);
    g_autofree char *path = record_copy(record, record->run.scenario);
    plot_set_heading(scenario->title, path, record->run.seed);
    scenario_free(scenario);
    bool has_series = figure->subject == SUBJECT_CLOCKS || figure->subject == SUBJECT_LEADERS;
    return has_series ? plot_series(figure, record, history, output) : plot_with(figure->script, history, output);
}

/* A file that cannot be read as a history is refused before gnuplot sees it. */
static int plot(const struct figure *figure, const char *history, const char *output)
{
    GError *error = NULL;
    if (terminal_for(output) == NULL) {
        return command_usage("plot", "-o %s: a name that ends with .png or .svg is needed", output);
    }
    struct record *record = output_check(output, OUTPUT_FIGURE, &error) ? recorded_load(history, &error) : NULL;
    if (record == NULL) {
        return command_fail(error);
    }
    int status = draw_figure(figure, record, history, output);
    record_free(record);
    return status;
}

static const char *kind_names(const void *self, size_t index)
{
    (void)self;
    return index < ARRAY_LENGTH(figures) ? figures[index].kind : NULL;
}

const char *plot_kind_at(size_t index, const char **help)
{
    *help = index < ARRAY_LENGTH(figures) ? figures[index].help : NULL;
    return kind_names(NULL, index);
}

static int plot_kind(const char *kind, const char *history, const char *output)
{
    size_t index;
    GError *error = NULL;
    if (!choice_find("kind", kind, kind_names, NULL, &index, &error)) {
        return command_fail(error);
    }
    return plot(&figures[index], history, output);
}

/* Only a chart of few numbers is readable as text. */
static int print_chart(const char *kind, const char *history)
{
    if (strcmp(kind, "throughput") != 0) {
        return command_usage("plot", "--mermaid: only the kind 'throughput' can be written as Mermaid");
    }
    GError *error = NULL;
    struct record *record = recorded_load(history, &error);
    if (record == NULL) {
        return command_fail(error);
    }
    GString *chart = g_string_new(NULL);
    plot_chart(record, chart);
    fputs(chart->str, stdout);
    g_string_free(chart, TRUE);
    record_free(record);
    return STATUS_AS_EXPECTED;
}

int command_plot(int argc, char **argv)
{
    char *output = NULL;
    gboolean mermaid = FALSE;
    const GOptionEntry entries[] = {
        {"output", 'o', 0, G_OPTION_ARG_FILENAME, &output, "Write the figure to OUT (.png or .svg)", "OUT"},
        {"mermaid", 0, 0, G_OPTION_ARG_NONE, &mermaid, "Print the throughput as text that GitHub and GitLab draw",
         NULL},
        {0},
    };
    int status;
    if (command_parse(&argc, &argv, "KIND FILE", "Draws a figure from a history with gnuplot.", entries, &status)) {
        if (argc == 3 && mermaid && output == NULL) {
            status = print_chart(argv[1], argv[2]);
        } else if (argc == 3 && output != NULL && !mermaid) {
            status = plot_kind(argv[1], argv[2], output);
        } else {
            status = command_usage("plot", "expected KIND, FILE, and either -o OUT or --mermaid");
        }
    }
    g_free(output);
    return status;
}
