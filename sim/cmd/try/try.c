/* zksim try: runs an ordinary program without faults, with a fault at each of its call sites, and under chaos.  It lists
 * the findings, and tells the worst one shrunk. */
#include <inttypes.h>
#include <string.h>

#include "checker/campaign/sweep/sweep.h"
#include "checker/expect/repeatable.h"
#include "checker/runs/repeat.h"
#include "checker/shrink/reruns/shrinking.h"
#include "plots/page/story_file.h"
#include "plots/story/experiment_text.h"
#include "plots/story/story.h"
#include "sim/cmd/cli/command.h"
#include "sim/cmd/cli/limit_options.h"
#include "sim/cmd/cli/seeds.h"
#include "sim/cmd/try/try_report.h"
#include "sim/host/interrupt.h"
#include "sim/host/terminal.h"
#include "sim/plugin/exec/jdk.h"
#include "sim/scenario/protocol_path.h"
#include "sim/text/plural.h"
#include "sim/words/output_folder.h"
#include "sim/words/printable.h"

#define FOLDER "zksim-try"
#define COPIES 3
#define SHRINK_US G_TIME_SPAN_MINUTE /* events do not measure what a program computes or imports */

struct try_texts {
    char *copies, *seeds, *time, *jobs, *folder, *repository;
    gboolean is_verbose;
};

struct trial {
    struct try_plan plan;
    const struct run_options *options;
    struct campaign asked; /* the seeds, the time and the jobs */
    char *paths[TRY_CHAOS + 1], *shrunk, *page;
    struct try_notes calm, notes;
    struct sweep sweep; /* the latest */
    enum try_stage stage;
    struct check_outcome outcome;
    int64_t started_us;
};

/* ---- the scenarios ---- */

/* Returns the text with paths that work from there, in a new string, or NULL with an error. */
static char *relocate(const char *text, const char *path, GError **error)
{
    struct scenario *scenario = scenario_parse("try", text, strlen(text), 1, run_vocabulary(), error);
    if (scenario == NULL) { /* the user has no file in which a line and a column would help */
        g_autofree char *message = (*error)->message;
        const char *rest = g_str_has_prefix(message, "try:") ? strstr(message, ": ") : NULL;
        (*error)->message = g_strdup(rest == NULL ? message : rest + strlen(": "));
        return NULL;
    }
    g_autofree char *absolute = scenario_plugins_text(scenario);
    scenario_free(scenario);
    return protocol_path_relocate(absolute, path);
}

static bool write_scenario(const struct trial *trial, enum try_stage stage, const GPtrArray *sites, GError **error)
{
    const char *path = trial->paths[stage];
    g_autofree char *folder = g_path_get_dirname(path);
    g_autofree char *text = try_scenario_text(&trial->plan, stage, stage == TRY_CALM ? NULL : &trial->calm, sites);
    g_autofree char *relocated = relocate(text, path, error);
    return relocated != NULL && output_folder_make(folder, error) &&
           output_write(path, OUTPUT_SCENARIO, relocated, strlen(relocated), error);
}

/* ---- a failure ---- */

static bool tell_run(const char *path, uint64_t seed, const struct run_options *options, const char *page,
                     GError **error)
{
    struct scenario *scenario = run_load_scenario(path, seed, options, error);
    const struct simulation_options simulation = {.seed = seed, .level = RECORD_MESSAGES, .version = program_version};
    g_autofree char *repeat = repeat_of_run(path, seed, options);
    struct record *record = record_new();
    bool ok = scenario != NULL && repeatable_run(scenario, &simulation, record, error);
    if (ok) {
        g_autoptr(GString) story = g_string_new("\n");
        struct experiment *experiment =
            experiment_of_run(record, (struct experiment_order){scenario, options, .keeps_scenario = true});
        story_add(story, record, repeat, experiment);
        ok = story_write_tested(page, record, repeat, experiment, error);
        experiment_free(experiment);
        g_string_append_printf(story, ok ? "\nIts page is %s\n" : "\n%s is missing\n", page);
        command_print_as(FORMAT_TEXT, story->str);
    }
    record_free(record);
    scenario_free(scenario);
    return ok;
}

/* An earlier page would tell of another scenario, so it goes in the same step. */
static bool write_shrunk(const struct trial *trial, const char *text, GError **error)
{
    g_autofree char *folder = g_path_get_dirname(trial->shrunk);
    g_autofree char *name = g_path_get_basename(trial->shrunk);
    g_autofree char *page = g_path_get_basename(trial->page);
    struct output_folder *staged = output_folder_begin(folder, error);
    if (staged == NULL) {
        return false;
    }
    output_folder_drop_own(staged, page, OUTPUT_PAGE);
    return output_folder_end(staged, output_folder_write(staged, name, OUTPUT_SCENARIO, text, error), error);
}

/* A failure that cannot be shrunk is told as it was found. */
static bool tell_failure(const struct trial *trial, const struct try_note *finding, GError **error)
{
    g_autofree char *name = try_finding_name(finding);
    const struct shrink_order order = {.path = finding->scenario,
                                       .seed = finding->seed,
                                       .options = trial->options,
                                       .guarantee = *name == '\0' ? NULL : name,
                                       .output = trial->shrunk,
                                       .jobs = trial->asked.jobs,
                                       .keeps_smallest = true,
                                       .effort_max = SHRINK_EFFORT,
                                       .budget_us = SHRINK_US};
    struct shrink_outcome shrunk = {0};
    terminal_progress(PROGRESS_UNKNOWN, "shrinking");
    bool is_shrunk = shrink_failure(&order, &shrunk, NULL) && shrunk.text != NULL;
    terminal_progress_end();
    g_autofree char *size = g_strdup_printf("\nThe worst one needs %s.\n", COUNTED(shrunk.faults, "fault"));
    command_print(trial->stage == TRY_CALM ? "" : is_shrunk ? size : "\nThe worst one could not be shrunk.\n");
    if (shrunk.out_of_time) {
        command_print("Shrinking stopped after a minute; 'zksim shrink' may go further.\n");
    }
    bool ok = (!is_shrunk || write_shrunk(trial, shrunk.text, error)) &&
              tell_run(is_shrunk ? trial->shrunk : finding->scenario, is_shrunk ? shrunk.seed : finding->seed,
                       order.options, trial->page, error);
    shrink_outcome_clear(&shrunk);
    return ok;
}

/* ---- the stages ---- */

/* Names each rule when it first fails, because the whole answer may take a while. */
static void take_notes(void *self, const struct sweep_answer *answer)
{
    struct trial *trial = self;
    const GPtrArray *findings = trial->notes.all[NOTE_FINDING];
    guint known = findings->len;
    if (answer->result.outcome == SWEEP_MACHINE) {
        return;
    }
    try_notes_add(&trial->notes, answer);
    if (trial->stage == TRY_CALM) {
        try_notes_add(&trial->calm, answer);
    }
    for (guint i = known; i < findings->len; i++) {
        g_autofree char *name = try_finding_name(findings->pdata[i]);
        bool is_first = true;
        for (guint k = 0; k < i; k++) {
            g_autofree char *earlier = try_finding_name(findings->pdata[k]);
            is_first &= !g_str_equal(earlier, name);
        }
        g_autofree char *line =
            g_strdup_printf("Seed %" PRIu64 " fails%s: %s\n", answer->seed,
                            trial->stage == TRY_CALM     ? " without faults"
                            : trial->stage == TRY_POINTS ? " at a fault point"
                                                         : "",
                            *name != '\0' ? name : ((struct try_note *)findings->pdata[i])->message);
        terminal_progress_end();
        command_print(is_first ? line : "");
        fflush(stdout);
    }
}

/* Returns whether another stage may follow. */
static bool run_stage(struct trial *trial, enum try_stage stage, struct campaign_seeds seeds, int64_t budget_ns)
{
    if (trial->sweep.tell != NULL) {
        sweep_summary_clear(&trial->sweep.summary);
    }
    trial->stage = stage;
    trial->sweep = (struct sweep){.campaign = {.seeds = seeds, .jobs = trial->asked.jobs, .budget_ns = budget_ns},
                                  .job = {.scenarios = (char *[]){trial->paths[stage], NULL},
                                          .scenario_count = 1,
                                          .options = trial->options,
                                          .describe = try_notes_describe},
                                  .tell = take_notes,
                                  .self = trial};
    sweep_run(&trial->sweep);
    terminal_progress_end();
    trial->sweep.job.scenarios = NULL;
    enum campaign_end end = trial->sweep.campaign.end;
    bool is_regular = end == CAMPAIGN_COMPLETE || end == CAMPAIGN_OUT_OF_TIME;
    if (stage == TRY_CHAOS || !is_regular) {
        struct check_outcome part = sweep_summary_outcome(&trial->sweep.summary);
        outcome_clear(&trial->outcome);
        trial->outcome = part;
    }
    return is_regular;
}

/* A program that works for a while and then idles must do so here too, so the run lasts as long as those with faults. */
static bool run_calm(struct trial *trial, GError **error)
{
    const struct campaign_seeds one = {.first = trial->asked.seeds.first, .last = trial->asked.seeds.first};
    if (!write_scenario(trial, TRY_CALM, NULL, error) || !run_stage(trial, TRY_CALM, one, 0) ||
        try_worst_finding(&trial->calm) != NULL) {
        return false;
    }
    try_plan_fit(&trial->plan, &trial->calm);
    if (trial->plan.run_s == TRY_RUN_S || try_notes_find(&trial->calm, NOTE_END, NOTE_STILL_RUNS) == NULL) {
        return true;
    }
    try_notes_clear(&trial->calm);
    try_notes_init(&trial->calm);
    bool ok = write_scenario(trial, TRY_CALM, NULL, error) && run_stage(trial, TRY_CALM, one, 0);
    try_plan_fit(&trial->plan, &trial->calm);
    return ok && try_worst_finding(&trial->calm) == NULL;
}

static int64_t time_left_ns(const struct trial *trial)
{
    int64_t used_ns = (g_get_monotonic_time() - trial->started_us) * 1000;
    return trial->asked.budget_ns == 0 ? 0 : MAX(trial->asked.budget_ns - used_ns, 2);
}

/* The points get at most as many runs as chaos, or half of the time.  Chaos gives their turn to the call sites that only
 * a fault leads to. */
static void run_faults(struct trial *trial, GError **error)
{
    g_autoptr(GPtrArray) sites = try_notes_texts(&trial->notes, NOTE_SITE);
    uint64_t turns = sites->len * (uint64_t)__builtin_popcountll(try_point_kinds(trial->plan.order));
    const struct campaign_seeds seeds = {.first = 1,
                                         .last = MIN(turns, trial->asked.seeds.last - trial->asked.seeds.first + 1)};
    if (turns > 0 && (!write_scenario(trial, TRY_POINTS, sites, error) ||
                      !run_stage(trial, TRY_POINTS, seeds, time_left_ns(trial) / 2))) {
        return;
    }
    g_autoptr(GPtrArray) later = try_notes_texts(&trial->notes, NOTE_SITE);
    g_ptr_array_remove_range(later, 0, sites->len);
    if (write_scenario(trial, TRY_CHAOS, later, error)) {
        run_stage(trial, TRY_CHAOS, trial->asked.seeds, time_left_ns(trial));
    }
}

/* ---- the answer ---- */

static bool has_done_something(const struct try_notes *notes)
{
    return notes->all[NOTE_SITE]->len > 0 || (notes->all[NOTE_SESSION_S]->len > 0 && notes->all[NOTE_REACHED]->len > 0);
}

static void print_summary(const struct trial *trial, bool is_verbose)
{
    g_autoptr(GString) out = g_string_new(NULL);
    const struct try_note *worst = try_worst_finding(&trial->notes);
    if (is_verbose) {
        sweep_summary_table(&trial->sweep.summary, false, g_string_append_c(out, '\n'));
    }
    if (trial->stage == TRY_CHAOS) {
        try_report_coverage(&trial->plan, &trial->calm, &trial->notes, out);
        g_string_append_printf(
            out, "\nAfter %s without faults%s:", COUNTED(trial->notes.runs - trial->sweep.summary.runs, "run"),
            try_has_faults(trial->plan.order) ? " or with one fault point, under chaos" : ", with more seeds");
        sweep_summary_counts(&trial->sweep.summary, out);
    } else if (trial->stage == TRY_CALM && worst != NULL) {
        try_report_hint(&trial->plan, worst, out);
    } else {
        g_autofree char *headline = outcome_headline(&trial->outcome, "as expected", "NOT as expected");
        g_autofree char *shown = printable_line(headline);
        g_string_append_printf(out, "%s\n", shown);
    }
    try_report_polling(&trial->notes, out);
    try_report_findings(&trial->notes, trial->options, out);
    command_print_as(FORMAT_TEXT, out->str);
}

static int run_and_tell(struct trial *trial, bool is_verbose)
{
    GError *error = NULL;
    interrupt_heed();
    bool is_well = run_calm(trial, &error);
    if (is_well && has_done_something(&trial->notes)) {
        run_faults(trial, &error);
    } else if (is_well) {
        outcome_gap(&trial->outcome, GAP_NOTHING_TO_CHECK, STATUS_BROKEN, "%s",
                    trial->plan.order->runs_junit
                        ? "the tests passed, but made no request to the ensemble; name some that use a TestingServer"
                        : "the program made no request to ZooKeeper; check its arguments and its input");
    }
    const struct try_note *worst = try_worst_finding(&trial->notes);
    if (error != NULL && worst == NULL) {
        outcome_clear(&trial->outcome);
        return command_fail(error);
    }
    interrupt_may_end("zksim: interrupted before the failure was shrunk\n");
    if (trial->sweep.campaign.end == CAMPAIGN_REFUSED) {
        g_autofree char *why = printable_line(trial->sweep.summary.incomplete);
        fprintf(stderr, "zksim: %s\n", why);
        g_clear_error(&error);
        return command_finish(&trial->outcome);
    }
    if (worst != NULL) {
        outcome_fail(&trial->outcome, "%s", COUNTED(trial->notes.all[NOTE_FINDING]->len, "finding"));
    }
    print_summary(trial, is_verbose);
    fflush(stdout);
    if (error != NULL ||
        (worst != NULL && worst->has_run && interrupt_came() == 0 && !tell_failure(trial, worst, &error))) {
        command_lose_output(&trial->outcome, error);
    }
    return command_finish(&trial->outcome);
}

/* ---- the command ---- */

static bool has_line_break(char **texts)
{
    g_autofree char *all = texts == NULL ? NULL : g_strjoinv(" ", texts);
    return all != NULL && strpbrk(all, "\r\n") != NULL;
}

static bool read_options(struct try_order *order, const struct try_texts *texts, struct run_options *options,
                         struct campaign *asked, GError **error)
{
    if (has_line_break(order->words) || has_line_break(order->znodes) || has_line_break(order->properties) ||
        has_line_break((char *[]){order->without, NULL}) || has_line_break((char *[]){order->class_path, NULL})) {
        g_set_error(error, USAGE_ERROR, 0, "an argument cannot hold a line break; put it in a file");
        return false;
    }
    asked->jobs = jobs_default();
    order->copies = order->runs_junit ? 1 : COPIES;
    return run_options_check(options, error) &&
           (texts->copies == NULL ||
            choice_number(texts->copies, "--copies", 1, PLUGIN_NODES_MAX, &order->copies, error)) &&
           seeds_parse_campaign(texts->seeds, texts->time, NULL, asked, error) &&
           jobs_parse(texts->jobs, POOL_JOBS_MAX, &asked->jobs, error);
}

static int try_program(struct try_order *order, const struct try_texts *texts, struct run_options *options)
{
    GError *error = NULL;
    struct trial trial = {.options = options, .started_us = g_get_monotonic_time()};
    if (!read_options(order, texts, options, &trial.asked, &error) || !try_plan_begin(&trial.plan, order, &error)) {
        return command_fail(error);
    }
    g_autofree char *stem = g_build_filename(texts->folder != NULL ? texts->folder : FOLDER, trial.plan.name, NULL);
    g_autofree char *calm = trial.paths[TRY_CALM] = g_strconcat(stem, "-calm.scn", NULL);
    g_autofree char *points = trial.paths[TRY_POINTS] = g_strconcat(stem, "-points.scn", NULL);
    g_autofree char *chaos = g_strconcat(stem, ".scn", NULL);
    trial.paths[TRY_CHAOS] = chaos;
    g_autofree char *shrunk = trial.shrunk = g_strconcat(stem, "-shrunk.scn", NULL);
    g_autofree char *page = trial.page = g_strconcat(stem, ".html", NULL);
    try_notes_init(&trial.calm);
    try_notes_init(&trial.notes);
    bool ok = write_scenario(&trial, TRY_CHAOS, NULL, &error) && output_check(calm, OUTPUT_SCENARIO, &error) &&
              output_check(points, OUTPUT_SCENARIO, &error) && output_check(shrunk, OUTPUT_SCENARIO, &error) &&
              output_check(page, OUTPUT_PAGE, &error);
    int status = ok ? run_and_tell(&trial, texts->is_verbose) : command_fail(error);
    if (trial.sweep.tell != NULL) {
        sweep_summary_clear(&trial.sweep.summary);
    }
    try_notes_clear(&trial.calm);
    try_notes_clear(&trial.notes);
    try_plan_clear(&trial.plan);
    return status;
}

static int write_library(const char *repository)
{
    GError *error = NULL;
    g_autofree char *jar = jdk_write_library(repository, &error);
    if (jar == NULL) {
        return command_fail(error);
    }
    g_autofree char *line = g_strdup_printf("Wrote %s and its POM.\n", jar);
    command_print_as(FORMAT_TEXT, line);
    return STATUS_AS_EXPECTED;
}

/* GLib does not know java's -Dname=value and -cp.  The new words last until zksim ends. */
static void respell_java_options(int argc, char **argv)
{
    for (int i = 1; i < argc && !g_str_equal(argv[i], "--"); i++) {
        bool is_property = g_str_has_prefix(argv[i], "-D") && argv[i][2] != '\0';
        if (is_property || g_str_equal(argv[i], "-cp") || g_str_equal(argv[i], "-classpath")) {
            argv[i] = is_property ? g_strconcat("--property=", argv[i] + 2, NULL) : g_strdup("--class-path");
        }
    }
}

int command_try(int argc, char **argv)
{
    struct try_texts texts = {0};
    struct try_order order = {0};
    struct run_options options = {0};
    const GOptionEntry entries[] = {
        {"copies", 0, 0, G_OPTION_ARG_STRING, &texts.copies, "Run N copies (default " G_STRINGIFY(COPIES) ")", "N"},
        {"module", 'm', 0, G_OPTION_ARG_STRING, &order.module,
         "Run a module below the current folder, as python -m does", "MODULE"},
        {"class-path", 0, 0, G_OPTION_ARG_FILENAME, &order.class_path,
         "Run a Java class, or a jar, with these folders and jars", "PATH"},
        {"property", 'D', 0, G_OPTION_ARG_FILENAME_ARRAY, &order.properties,
         "Set a Java system property; may be repeated", "NAME=VALUE"},
        {"junit", 0, 0, G_OPTION_ARG_NONE, &order.runs_junit,
         "Run these test classes, or all, as one copy; faults only with --faults", NULL},
        {"write-jar", 0, 0, G_OPTION_ARG_FILENAME, &texts.repository,
         "Only write the jar of zksim.Sim and its POM into this Maven repository", "FOLDER"},
        {"znode", 0, 0, G_OPTION_ARG_FILENAME_ARRAY, &order.znodes,
         "Make this znode before the program starts; may be repeated", "PATH[=DATA]"},
        {"faults", 0, 0, G_OPTION_ARG_STRING, &order.kinds, "Use only these kinds, such as reset,partition", "KINDS"},
        {"long-pauses", 0, 0, G_OPTION_ARG_NONE, &order.has_long_pauses,
         "Also pause a copy for longer than its session", NULL},
        {"with", 0, 0, G_OPTION_ARG_FILENAME_ARRAY, &order.lines,
         "Add a line to the scenario, such as a rule or another program; may be repeated", "LINE"},
        {"without", 0, 0, G_OPTION_ARG_STRING, &order.without,
         "Switch these checks off, such as connection-errors,watches", "CHECKS"},
        option_entry(OPTION_APACHE, &order.apache, NULL),
        option_entry(OPTION_SEEDS, &texts.seeds, SEEDS_OF_CAMPAIGN_HELP),
        option_entry(OPTION_TIME, &texts.time, "without shrinking"),
        option_entry(OPTION_JOBS, &texts.jobs, NULL),
        option_entry(OPTION_OUTPUT_FOLDER, &texts.folder, "the scenarios and the page (default " FOLDER ")"),
        option_entry(OPTION_STRICT, &options.strict, NULL),
        option_entry(OPTION_VERBOSE, &texts.is_verbose, NULL),
        {0},
    };
    int status;
    respell_java_options(argc, argv);
    if (command_parse(
            &argc, &argv, "[NAME=VALUE...] PROGRAM [-- ARGUMENT...]",
            "Runs copies of a program, first without faults and then with them. It lists what it finds, and "
            "tells the story of the worst finding. PROGRAM is a Python file that uses kazoo, a jar, or a Java "
            "class. It finds its connect string in $ZKSIM_HOSTS.",
            entries, &status)) {
        argv[argc] = NULL;
        order.words = argv + 1;
        bool has_program = argc >= 2 || order.module != NULL || order.runs_junit;
        if (texts.repository != NULL) {
            status =
                has_program ? command_usage("try", "--write-jar takes no PROGRAM") : write_library(texts.repository);
        } else {
            status = has_program ? try_program(&order, &texts, &options) : command_usage("try", "expected a PROGRAM");
        }
    }
    run_options_clear(&options);
    g_strfreev(order.lines);
    g_strfreev(order.znodes);
    g_strfreev(order.properties);
    char *strings[] = {order.module, order.class_path, order.apache, texts.repository, order.kinds, order.without,
                       texts.copies, texts.seeds,      texts.time,   texts.jobs,       texts.folder};
    for (size_t i = 0; i < ARRAY_LENGTH(strings); i++) {
        g_free(strings[i]);
    }
    return status;
}
