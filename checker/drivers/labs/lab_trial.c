/* Runs one test of a lab: each of its scenarios with each seed, until a run fails. */
#include <string.h>

#include "checker/drivers/expect/judged_run.h"
#include "checker/drivers/labs/lab.h"
#include "checker/drivers/labs/lab_demands.h"
#include "checker/drivers/labs/lab_replay.h"
#include "checker/drivers/runs/repeat.h"
#include "checker/guarantee.h"
#include "sim/base/host/scratch.h"
#include "sim/base/text/shell_word.h"
#include "sim/plugin/contain.h"
#include "sim/plugin/exec/exec.h"

#define FLOOD_SHOWN 20000U /* events; a page with all would be too large for a browser */
#define SEEDS_IN_PLACE_OF_STATES 10U

struct trial {
    const struct lab *lab;
    const struct lab_test *test;
    const struct lab_options *options;
    struct lab_result *result;
    struct lab_tally *tally;
    struct record *record;
    GString *notes;
    bool runs_given; /* the file that the student was given runs, and not the student's own */
};

/* One run. */
struct run {
    const struct lab_part *part;
    const char *path; /* from where the scenario is read */
    uint64_t seed;
    bool is_first;             /* of its scenario */
    struct lab_replay *replay; /* NULL: it belongs to no search by replay */
    const char *added;         /* the lines that this search has added; NULL: none */
};

static struct scenario *load(const struct run *run, GError **error)
{
    const struct run_options none = {0};
    return run_load_scenario(run->path, run->seed, &none, error);
}

/* No file has the lines that a search has added, so only the test itself repeats such a run. */
static char *command_to_repeat(const struct trial *trial, const struct run *run)
{
    if (run->added == NULL) {
        return repeat_of_run(run->part->scenario, run->seed, &(const struct run_options){0});
    }
    GString *command = g_string_new("zksim lab check --test");
    shell_add_word(command, trial->test->name);
    g_string_append_printf(command, " --seeds %" G_GUINT64_FORMAT "..%" G_GUINT64_FORMAT, run->seed, run->seed);
    if (trial->lab->is_copy) {
        shell_add_path(g_string_append(command, " --lab"), trial->lab->folder);
    }
    return g_string_free(command, FALSE);
}

static bool tell(const struct trial *trial, const struct run *run, struct lab_failure failure, GError **error)
{
    g_autofree char *repeat = command_to_repeat(trial, run);
    g_autoptr(GStrvBuilder) names = g_strv_builder_new();
    for (char **word = trial->test->needs; word != NULL && *word != NULL; word++) {
        g_strv_builder_add_many(names, lab_need_of(run->part, *word), NULL);
    }
    g_auto(GStrv) needs = g_strv_builder_end(names);
    failure.needs = needs;
    failure.repeat = repeat;
    failure.added = run->added;
    failure.is_own_scenario = run->part->frame != NULL;
    failure.seed = trial->result->seed = run->seed;
    failure.events_most = failure.events_most == 0 ? trial->test->events_most : failure.events_most;
    return trial->options->tell(&failure, trial->result, error);
}

static bool simulate(const struct trial *trial, const struct run *run, const struct scenario *scenario, GError **error)
{
    const struct simulation_options options = {
        .seed = run->seed, .version = program_version, .events_most = trial->test->events_most};
    struct lab_result *result = trial->result;
    struct lab_failure failure = {.scenario = scenario};
    unsigned runaways = exec_runaways();
    contain_hurry(result->hurries);
    const struct judging judging = {REPEATS_NEVER, .skips_unfinished = true, .has_fresh_points = run->added != NULL,
                                    .points = run->replay == NULL ? NULL : lab_replay_points(run->replay)};
    if (!judged_run(scenario, &options, judging, trial->record, error)) {
        return false;
    }
    result->has_runaway = exec_runaways() != runaways;
    result->has_loop = result->has_loop || contain_is_hurrying();
    result->is_cut_short = result->hurries && contain_has_cut_short();
    if (result->is_cut_short) {
        failure.reason = "This test was not run to its end, because a function does not return.\n";
        return tell(trial, run, failure, error);
    }
    if (!trial->record->run.finished) {
        g_autofree char *reason = lab_describe_flood(scenario, trial->record, options.events_most);
        result->is_over_limit = true;
        failure.reason = reason;
        failure.events_most = MIN(options.events_most, FLOOD_SHOWN);
        return tell(trial, run, failure, error);
    }
    g_autoptr(GString) reason = g_string_new(NULL);
    const struct lab_demands demands = {.is_own_scenario = run->part->frame != NULL,
                                        .trusts_invariant = trial->runs_given};
    if (!lab_meets_demands(scenario, trial->record, &demands, reason, &failure.rule)) {
        failure.reason = reason->len == 0 ? NULL : reason->str;
        return tell(trial, run, failure, error);
    }
    if (run->part->frame == NULL && run->added == NULL && !run->part->explores) {
        lab_tally_add(trial->tally, run->part, run->seed, trial->record);
    }
    return true;
}

/* Runs the scenario as it is, and then with faults at its points. */
static bool replay(const struct trial *trial, const struct run *first, const struct scenario *scenario, GError **error)
{
    struct run run = *first;
    run.replay = lab_replay_new(scenario, run.seed, error);
    bool ok = run.replay != NULL && simulate(trial, &run, scenario, error);
    while (ok && trial->result->why == NULL) {
        g_autofree char *lines = lab_replay_next(run.replay, trial->record);
        if (lines == NULL) {
            break;
        }
        g_autofree char *text = g_strconcat(scenario_text(scenario), "\n", lines, NULL);
        g_autoptr(owned_scenario) longer =
            run_parse_scenario(scenario->origin, text, run.seed, &(const struct run_options){0}, error);
        run.added = lines;
        ok = longer != NULL && simulate(trial, &run, longer, error);
    }
    g_clear_pointer(&run.replay, lab_replay_free);
    return ok;
}

/* Code whose state cannot be saved is no mistake, but it must not escape the plan's faults. */
static bool replay_in_place_of_states(const struct trial *trial, struct run run, const struct scenario *scenario,
                                      GError **error)
{
    bool ok = true;
    for (unsigned i = 0; ok && i < SEEDS_IN_PLACE_OF_STATES && trial->result->why == NULL; i++, run.seed++) {
        g_autoptr(owned_scenario) other = i == 0 ? NULL : load(&run, error);
        ok = (i == 0 || other != NULL) && replay(trial, &run, i == 0 ? scenario : other, error);
    }
    return ok;
}

/* A search that found no violation has no run of its own to show, so the story shows a simulated one. */
static bool search(const struct trial *trial, const struct run *run, const struct scenario *scenario, GError **error)
{
    g_autoptr(GString) reason = g_string_new(NULL);
    const struct lab_search_texts texts = {.reason = reason, .notes = trial->notes};
    enum lab_search_end end = lab_search(run->part, scenario, run->seed, texts, trial->result, error);
    if (end != LAB_SEARCH_DONE) {
        return end == LAB_SEARCH_REFUSED && replay_in_place_of_states(trial, *run, scenario, error);
    }
    bool ok =
        reason->len == 0 || tell(trial, run, (struct lab_failure){.scenario = scenario, .reason = reason->str}, error);
    trial->result->seed = 0;
    return ok;
}

/* False with an error when the file does not compile or the test cannot run. */
static bool try_run(const struct trial *trial, const struct run *run, GError **error)
{
    const struct lab_part *part = run->part;
    g_autoptr(GString) unfit = g_string_new(NULL);
    struct scenario *scenario =
        part->frame == NULL ? load(run, error) : lab_load_own(trial->test, part, run->path, run->seed, unfit, error);
    if (unfit->len > 0) {
        trial->result->seed = run->seed;
        trial->result->why = g_strdup_printf("%s: %s\n", part->scenario, unfit->str);
        return true;
    }
    trial->result->fallback_runs += part->is_fallback;
    trial->result->is_unloadable = scenario == NULL;
    if (scenario != NULL && run->is_first && part->frame == NULL) {
        trial->result->why = lab_find_hiding_name(trial->lab, scenario);
    }
    bool ok =
        scenario != NULL && (trial->result->why != NULL || (part->explores  ? search
                                                            : part->replays ? replay
                                                                            : simulate)(trial, run, scenario, error));
    scenario_free(scenario);
    return ok;
}

static bool try_seeds(const struct trial *trial, const struct lab_part *part, const char *path, GError **error)
{
    /* A student's scenario keeps the seeds that the student could try. */
    const struct lab_options *options = part->frame == NULL ? trial->options : &(const struct lab_options){0};
    const uint64_t first_seed = options->seed == 0 ? part->first_seed : options->seed;
    const uint64_t further = options->seeds == 0 ? part->last_seed - part->first_seed : options->seeds - 1;
    bool ok = true;
    for (uint64_t i = 0; ok && i <= further && trial->result->why == NULL; i++) {
        ok = try_run(trial, &(struct run){part, path, first_seed + i, .is_first = i == 0}, error);
    }
    return ok;
}

/* The student's scenario shows what is wrong with the file as it was given, also when the student has mended it. */
static bool try_given(const struct trial *trial, const struct lab_part *part, GError **error)
{
    g_autoptr(scratch_path) folder = lab_open_given(trial->lab, part->scenario, error);
    if (folder == NULL) {
        return false;
    }
    g_autofree char *path = g_build_filename(folder, part->scenario, NULL);
    return try_seeds(trial, part, path, error);
}

static bool try_part(const struct trial *trial, const struct lab_part *part, GError **error)
{
    if (trial->runs_given) {
        return try_given(trial, part, error);
    }
    if (part->explores) {
        return try_run(trial, &(struct run){part, part->scenario, MAX(trial->options->seed, 1), .is_first = true},
                       error);
    }
    return try_seeds(trial, part, part->scenario, error);
}

static bool is_due(const struct trial *trial, const struct lab_part *part)
{
    const char *const *extras = (const char *const *)trial->options->extras;
    if (part->extra != NULL) {
        return extras != NULL && g_strv_contains(extras, part->extra);
    }
    return !part->is_fallback || lab_tally_misses_fault(trial->tally);
}

/* All runs have passed, but perhaps only because nothing happened in them. */
static bool judge_all_runs(const struct trial *trial, GError **error)
{
    struct run run = {0};
    g_autofree char *reason = lab_tally_missing(trial->tally, &run.part, &run.seed);
    if (reason == NULL) {
        trial->result->has_missed_faults = lab_tally_misses_fault(trial->tally);
        lab_tally_add_notes(trial->tally, trial->notes);
        return true;
    }
    trial->result->is_idle = true;
    run.path = run.part->scenario;
    struct scenario *scenario = load(&run, error);
    bool ok =
        scenario != NULL && tell(trial, &run, (struct lab_failure){.scenario = scenario, .reason = reason}, error);
    scenario_free(scenario);
    return ok;
}

/* The line of the scenario that names the student's file is of no use to the student. */
static const char *skip_scenario(const struct lab *lab, const GError *error)
{
    const char *reason = scenario_error_reason(error);
    g_autofree char *full = g_canonicalize_filename(lab->file, NULL); /* as a program is named */
    if (g_str_has_prefix(reason, full)) {
        return reason + strlen(full) - strlen(lab->file);
    }
    return g_str_has_prefix(reason, lab->file) ? reason : error->message;
}

void lab_try(const struct lab *lab, const struct lab_test *test, const struct lab_options *options,
             struct lab_result *result)
{
    const struct trial trial = {lab,
                                test,
                                options,
                                result,
                                lab_tally_new(),
                                record_new(),
                                g_string_new(NULL),
                                lab->is_mistaken && test->faults != NULL};
    g_autoptr(GError) error = NULL;
    bool ok = true;
    for (guint i = 0; ok && i < test->parts->len && result->why == NULL; i++) {
        const struct lab_part *part = &g_array_index(test->parts, struct lab_part, i);
        ok = !is_due(&trial, part) || try_part(&trial, part, &error);
    }
    ok = ok && (result->why != NULL || judge_all_runs(&trial, &error));
    if (!ok) {
        g_free(result->why);
        g_clear_pointer(&result->summary, g_free);
        const char *missing = exec_missing_packages();
        result->why = g_strdup(missing != NULL ? missing : skip_scenario(lab, error));
        result->obstacle = g_quark_from_string(missing != NULL ? missing : scenario_error_reason(error));
        result->is_unable = true;
        result->is_machine_fault = missing != NULL || status_of_error(error) == STATUS_MACHINE;
    }
    result->passed = result->why == NULL;
    result->notes = g_string_free(trial.notes, trial.notes->len == 0);
    record_free(trial.record);
    lab_tally_free(trial.tally);
}
