#include <stdio.h>
#include <string.h>

#include "checker/drivers/expect/judged_run.h"
#include "checker/drivers/expect/regression.h"
#include "checker/drivers/expect/trees.h"
#include "checker/drivers/runs/repeat.h"
#include "checker/drivers/runs/saved.h"
#include "checker/guarantee.h"
#include "plots/labs/lab_story.h"
#include "plots/page/page.h"
#include "plots/page/story_file.h"
#include "sim/base/files/text_file.h"
#include "sim/cmd/cli/command.h"
#include "sim/cmd/render/results.h"
#include "sim/cmd/sweep/ci.h"
#include "sim/run/schedules/replay.h"
#include "sim/store/output/output_file.h"
#include "sim/store/store.h"
#include "sim/syntax/data_comments.h"

struct replay_texts {
    char *history, *report, *settle; /* NULL: not wanted */
    gboolean wants_mended, is_verbose;
    gboolean wants_story; /* for a lab, whose student cannot use the name of its temporary schedule */
    enum ci_service ci;
};

/* Moves that have become impossible tell of a change of the protocol only while the simulation is the same. */
static void judge_mended(const struct regression *regression, const struct record *record, const char *evidence,
                         uint32_t simulation, GString *unmet)
{
    if (regression_lacks_flaws(regression, record, evidence, unmet) && regression->stop != NULL &&
        simulation_differs(simulation)) {
        g_string_append_printf(unmet,
                               "%s, which may be due to the other version of the simulation; explore the scenario "
                               "again, and if nothing breaks put 'simulation %u' into the schedule",
                               regression->stop, SIMULATION_VERSION);
    }
}

/* Adds what the schedule demands.  With --regression its violation must be gone, and the note says so if it is. */
static void judge_replay(const struct regression *regression, const struct record *record, bool wants_mended,
                         struct check_outcome *outcome, struct report_of_saved *saved)
{
    GString *still = g_string_new(NULL);
    bool is_gone = regression_has_subject(regression) && regression_is_gone(regression, record);
    const char *evidence = regression->stop != NULL ? regression->stop : "all moves were made, and nothing broke";
    if (wants_mended && is_gone) {
        judge_mended(regression, record, evidence, saved->simulation, still);
        is_gone = still->len == 0;
    }
    saved->note = is_gone ? regression_note(regression, evidence) : NULL;
    if (wants_mended) {
        regression_fail(regression, record, outcome);
        judge_unmet(still, outcome);
    } else if (regression->stop != NULL) {
        outcome_fail(outcome, "%s", is_gone ? saved->note : regression->stop);
        g_clear_pointer(&saved->note, g_free);
    } else if (regression->shows != NULL && violation_of(record, regression->shows) == NULL &&
               outcome->gaps[GAP_UNKNOWN].status ==
                   STATUS_AS_EXPECTED) { /* an undecided path shows no more than that */
        outcome_fail(outcome, "%s is not violated, but the schedule should show that it is", regression->shows);
    }
    g_string_free(still, TRUE);
}

static int report_on(const struct schedule *schedule, const struct record *record, const char *stop, enum format format,
                     const struct replay_texts *texts, struct check_outcome *outcome)
{
    GError *error = NULL;
    char *repeat = repeat_of_replay(schedule->file, texts->settle);
    struct report_of_saved saved = {.simulation = schedule->simulation};
    const struct regression regression = {schedule->scenario, schedule->shows, stop};
    saved.is_regression = texts->wants_mended != FALSE;
    judge_replay(&regression, record, texts->wants_mended, outcome, &saved);
    if (!story_write(texts->report, &(struct story_order){record, repeat, .outcome = outcome}, &error)) {
        command_lose_output(outcome, error);
    }
    if (texts->wants_story) {
        g_autoptr(GString) story = g_string_new(NULL);
        lab_story_add_path(story, record);
        command_print(story->str);
    } else {
        const struct report_of_run report = {record,
                                             schedule->title,
                                             outcome,
                                             repeat,
                                             texts->is_verbose,
                                             .saved = &saved,
                                             .scenario = schedule->scenario};
        ci_print_report(texts->ci, &report, format, schedule->file);
    }
    g_free(saved.note);
    g_free(repeat);
    return command_finish(outcome);
}

/* A path that was kept because it broke something may have become impossible: that is a result. */
static bool is_result(const struct schedule *schedule, const GError *error)
{
    const struct regression regression = {.scenario = schedule->scenario, .shows = schedule->shows};
    return g_error_matches(error, SCENARIO_ERROR, SCENARIO_ERROR_MOVE) && regression_has_subject(&regression);
}

static int replay(const struct schedule *schedule, struct replay_options *options, enum format format,
                  const struct replay_texts *texts)
{
    GError *error = NULL;
    GError *stop = NULL;
    if (texts->history != NULL && (options->store = store_create(texts->history, &error)) == NULL) {
        return command_fail(error);
    }
    struct record *record = record_new();
    struct check_outcome outcome = {0};
    bool ok = replay_run(schedule, options, record, &stop) || is_result(schedule, stop);
    if (ok) {
        check_replay(schedule, options, record);
        const struct judging judging = {.has_own_demands = texts->wants_mended || stop != NULL, .outcome = &outcome};
        judged_record(schedule->scenario, judging, record);
        ok = options->store == NULL || store_finish(options->store, record, &error);
    } else {
        store_abandon(options->store);
        g_propagate_error(&error, g_steal_pointer(&stop));
    }
    int status = ok ? report_on(schedule, record, stop == NULL ? NULL : stop->message, format, texts, &outcome)
                    : command_fail(error);
    outcome_clear(&outcome);
    g_clear_error(&stop);
    record_free(record);
    return status;
}

static int replay_file(const char *path, struct run_options *options, struct replay_texts *texts)
{
    GError *error = NULL;
    struct replay_options replaying = {.version = program_version};
    if (!ci_take_format(&options->format_text, &texts->ci, &error) || !run_options_check(options, &error) ||
        !output_check(texts->report, story_kind(texts->report), &error)) {
        return command_fail(error);
    }
    bool needs_messages = (texts->wants_story || page_is_meant(texts->report)) && options->level_text == NULL;
    replaying.level = needs_messages ? RECORD_MESSAGES : options->level;
    if (texts->settle != NULL && (!quantity_parse(QUANTITY_DURATION, texts->settle, &replaying.settle_ns) ||
                                  replaying.settle_ns <= 0 || replaying.settle_ns > SCENARIO_TIME_NS_MAX)) {
        return command_usage("replay", "--settle needs %s", quantity_example(QUANTITY_DURATION));
    }
    struct schedule *schedule = schedule_load(path, run_vocabulary(), &error);
    if (schedule == NULL) {
        return command_fail(error);
    }
    const struct regression regression = {.scenario = schedule->scenario, .shows = schedule->shows};
    if (texts->wants_mended && !regression_has_subject(&regression)) {
        schedule_free(schedule);
        return command_usage("replay", "--regression needs a schedule that breaks a guarantee");
    }
    bool has_datagrams =
        schedule->scenario->settings.value[SETTING_DATAGRAMS] + schedule->settings.value[SETTING_DATAGRAMS] > 0;
    if (texts->report != NULL && options->level_text == NULL && has_datagrams) {
        replaying.level = RECORD_MESSAGES; /* the story lists those that were lost */
    }
    saved_tell(path, schedule->simulation);
    char *repeat = repeat_of_replay(schedule->file, texts->settle);
    replaying.command = repeat;
    int status = replay(schedule, &replaying, options->format, texts);
    g_free(repeat);
    schedule_free(schedule);
    return status;
}

int command_replay(int argc, char **argv)
{
    struct run_options options = {0};
    struct replay_texts texts = {0};
    const GOptionEntry entries[] = {
        option_entry(OPTION_HISTORY, &texts.history, NULL),
        option_entry(OPTION_REPORT, &texts.report, NULL),
        option_entry(OPTION_RECORD, &options.level_text, NULL),
        {"settle", 0, 0, G_OPTION_ARG_STRING, &texts.settle,
         "After the last move, heal everything and let the ensemble run for TIME", "TIME"},
        {"regression", 0, 0, G_OPTION_ARG_NONE, &texts.wants_mended, regression_help, NULL},
        {"story", 0, G_OPTION_FLAG_HIDDEN, G_OPTION_ARG_NONE, &texts.wants_story, NULL, NULL},
        option_entry(OPTION_VERBOSE, &texts.is_verbose, NULL),
        option_entry(OPTION_FORMAT, &options.format_text, ci_formats),
        {0},
    };
    int status;
    g_auto(GStrv) words = g_strdupv(argv);
    g_autofree char **for_run = g_memdup2(words, ((size_t)argc + 1) * sizeof *words); /* its parser reorders them */
    int word_count = argc;
    if (command_parse(&argc, &argv, "SCHEDULE",
                      "Replays a schedule move by move, checks it, and prints the verdicts and the digest.", entries,
                      &status)) {
        /* The search by replay writes a scenario where the search by states writes a schedule. */
        status = argc != 2 ? command_usage("replay", "expected one SCHEDULE")
                 : text_file_begins_with(argv[1], comment_mark(COMMENT_WRITTEN))
                     ? command_run(word_count, for_run)
                     : replay_file(argv[1], &options, &texts);
    }
    command_free_values(entries);
    return status;
}
