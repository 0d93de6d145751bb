#include "sim/cmd/explore/explore_points.h"

#include <inttypes.h>
#include <string.h>

#include "checker/drivers/campaign/explore/explore_answers.h"
#include "checker/drivers/campaign/explore/explore_replayed.h"
#include "checker/drivers/campaign/points/exploration.h"
#include "checker/drivers/expect/expect.h"
#include "checker/drivers/expect/judged_run.h"
#include "checker/drivers/runs/option_lines.h"
#include "checker/drivers/runs/recorded.h"
#include "checker/drivers/runs/repeat.h"
#include "checker/drivers/runs/scenario_files.h"
#include "plots/page/story_file.h"
#include "plots/story/diagnosis_json.h"
#include "sim/base/host/interrupt.h"
#include "sim/base/host/terminal.h"
#include "sim/base/text/json.h"
#include "sim/base/text/plural.h"
#include "sim/base/text/printable.h"
#include "sim/cmd/explore/explore_rounds.h"
#include "sim/cmd/failures/failure_screen.h"
#include "sim/cmd/failures/follow_up.h"
#include "sim/cmd/render/answers.h"
#include "sim/plugin/exec/exec.h"
#include "sim/record/record_names.h"
#include "sim/run/apache_servers.h"
#include "sim/scenario/protocol_path.h"
#include "sim/scenario/scenario_ensemble.h"
#include "sim/syntax/data_comments.h"
#include "sim/syntax/scenario_editor.h"

static const struct {
    const char *reason, *text;
} ends[] = {
    [CAMPAIGN_COMPLETE] = {"complete", "complete within its plan"},
    [CAMPAIGN_STOPPED] = {"violation", "stopped at a violation"},
    [CAMPAIGN_OUT_OF_TIME] = {"time", "incomplete"},
    [CAMPAIGN_INTERRUPTED] = {"interrupted", "incomplete"},
    [CAMPAIGN_MACHINE_FAILED] = {"died", "incomplete"},
};

static enum campaign_end end_of(const struct exploration *found)
{
    enum campaign_end end = found->sweep.campaign.end;
    enum campaign_end early = found->search.has_only_kept ? CAMPAIGN_INTERRUPTED : CAMPAIGN_OUT_OF_TIME;
    return end == CAMPAIGN_COMPLETE && !found->is_complete ? early : end;
}

static bool is_undecided(const struct exploration *found)
{
    return found->undecided_runs > 0 && found->summary.failures == 0;
}

static const char *end_text(const struct exploration *found)
{
    if (found->search.plan.is_of_own_nodes && end_of(found) == CAMPAIGN_STOPPED) {
        return "the search by replay stopped at a violation";
    }
    return exploration_has_only_sampled(found) ? "searched by replay, which does not try every order"
                                               : ends[end_of(found)].text;
}

static const struct point_path *first_path(const struct exploration *found)
{
    return g_array_index(found->failures, struct path_failure, 0).path;
}

bool explore_has_real_code(const struct scenario *scenario, const struct run_options *options)
{
    return exec_has_programs(scenario->plugins.program) || apache_servers_asked(scenario, &options->settings);
}

/* ---- text ---- */

/* Returns the lines, and a sentence if the run had other times than the scenario. */
static char *changes_of(const struct exploration *found, const struct path_failure *failure)
{
    g_autofree char *lines = point_path_lines(failure->path, &found->search.plan);
    g_autofree char *times = run_times_joined(failure->path->times, found->search.plan.times, "', '");
    const struct point_plan *plan = &found->search.plan;
    bool is_chosen = plan->is_of_own_nodes && !plan->words->ends_faults && plan->times.quiet_ns == 0;
    return g_strconcat(lines, is_chosen && point_path_lasts(failure->path, plan) ? "# " LASTING_FAULT_HINT "\n" : "",
                       *times == '\0' ? NULL : "# with later times: '", times, "'\n", NULL);
}

static void print_recovery(const struct exploration *found, GString *out)
{
    uint64_t runs = found->summary.runs - g_array_index(found->search.levels, struct point_level, 0).done;
    if (found->search.plan.is_of_own_nodes) {
        g_autofree char *line = g_strdup_printf("  gaps     of %s with faults, %" PRIu64 " had one without effect\n",
                                                COUNTED(runs, "run"), found->idle_runs);
        g_string_append(out, found->idle_runs > 0 ? line : "");
    } else if (found->idle_runs + found->unjudged_runs > 0) {
        g_string_append_printf(out,
                               "  gaps     of %s with faults, %" PRIu64 " had one without effect, and %" PRIu64
                               " did not judge recovery\n",
                               COUNTED(runs, "run"), found->idle_runs, found->unjudged_runs);
    } else if (runs > 0 && found->failures->len == 0) {
        g_string_append(out, "  recovery was judged after each fault, and each fault acted\n");
    }
    sweep_summary_accepted(&found->summary, "  ", out);
}

static void print_points(const struct exploration *found, GString *out)
{
    const struct point_search *search = &found->search;
    const uint64_t *points = found->points;
    g_string_append_printf(out, "  points   %" PRIu64 " at %s: %s, %s between servers, %s\n",
                           points[POINT_DISK] + points[POINT_MESSAGE] + points[POINT_REQUEST] + points[POINT_VOLUME] +
                               points[POINT_TCP],
                           COUNTED(found->places, "place"), COUNTED(points[POINT_DISK], "disk operation"),
                           COUNTED(points[POINT_MESSAGE], "message"),
                           COUNTED_AS(points[POINT_REQUEST], "step of a client", "steps of clients"));
    if (points[POINT_VOLUME] + points[POINT_TCP] > 0) {
        g_string_append_printf(
            out, "           %s to volumes, %s between instances; a fault comes when the instance next waits\n",
            COUNTED(points[POINT_VOLUME], "write"), COUNTED(points[POINT_TCP], "TCP message"));
    }
    g_string_append_printf(out, "           from %.3f s to %.3f s%s\n", (double)found->first_at / 1e9,
                           (double)found->last_at / 1e9,
                           !found->has_point_lines ? "" : ", behind any line 'point ... on' of the scenario");
    const char *head = "1 fault";
    for (const enum fault_kind *kind = point_faults; kind < point_faults + POINT_FAULT_COUNT; kind++) {
        g_autofree char *tried = g_strdup_printf("%" PRIu64, found->tried[*kind]);
        if (found->offered[*kind] > 0) {
            g_string_append_printf(out, "  %-8s %s at %s of %s\n", head, fault_info(*kind)->name,
                                   found->tried[*kind] == found->offered[*kind] ? "each" : tried,
                                   COUNTED(found->offered[*kind], "point"));
            head = "";
        }
    }
    for (guint i = 2; i < search->levels->len; i++) {
        struct point_level level = g_array_index(search->levels, struct point_level, i);
        g_string_append_printf(out, "  %u faults %" PRIu64 " of the %s that the passing runs with %s lead to\n", i,
                               level.done, COUNTED(level.listed, "path"), COUNTED(i - 1, "fault"));
    }
}

/* An expectation's row may have said how many runs and points there were. */
static void print_tried(const struct points_order *order, const struct exploration *found, GString *out)
{
    g_autofree char *runs = replayed_text(found);
    const char *gap = "; the added faults: ";
    g_string_append_printf(out, "Tried: simulations of %s", COUNTED(replayed_seeds(found), "seed"));
    if (!explore_answers_tell_of(order->result->answers, "replay")) {
        g_string_append_printf(out, ", which passed %s", runs);
    }
    for (const enum fault_kind *kind = point_faults; kind < point_faults + POINT_FAULT_COUNT; kind++) {
        if (found->tried[*kind] > 0) {
            g_string_append_printf(out, "%s%s", gap, fault_info(*kind)->name);
            gap = ", ";
        }
    }
    const struct point_plan *plan = &found->search.plan;
    bool lacks_restarts = found->tried[FAULT_CRASH] + found->tried[FAULT_KILL] > 0 &&
                          (plan->has_no_restarts || plan->budgets[FAULT_RESTART] == 0);
    g_string_append_printf(out, ".\nNot tried: %sother seeds%s and other orders of events.\n",
                           lacks_restarts ? "restarts (--restarts 1 adds one), " : "",
                           found->is_complete ? "" : ", more points");
}

static void print_seeds(const struct points_order *order, const struct exploration *found, GString *out)
{
    g_string_append_printf(out, "  seeds    %" PRIu64 " from seed %" PRIu64 " on; a run tries one order of events\n",
                           replayed_seeds(found), found->search.seed);
    if (found->choices > found->searched_choices && found->searched_choices > 0 && found->failures->len == 0) {
        g_string_append_printf(out, "           faults were added to %" PRIu64 " of the %s of 'choose'\n",
                               found->searched_choices, COUNTED(found->choices, "alternative"));
    }
    if (order->reason != NULL && found->failures->len == 0) {
        g_string_append_printf(out, "  states   %s%s\n", order->reason,
                               order->result->states != NULL ? "; what it could search has no violation" : "");
    }
}

static void print_own_nodes(const struct points_order *order, const struct exploration *found, GString *out)
{
    if (found->failures->len == 0) {
        print_tried(order, found, out);
    }
    for (guint i = 0; i < order->result->record->verdicts->len; i++) {
        g_autofree char *name =
            record_copy(order->result->record, record_verdict_at(order->result->record, i)->guarantee);
        g_autofree char *why = replayed_unknown(found, name);
        bool is_told = scenario_expectation(order->scenario, name) != NULL ||
                       g_str_equal(name, guarantee_info(GUARANTEE_RULES)->name);
        if (why != NULL && !is_told) {
            g_string_append_printf(out, "  %s: unknown; %s\n", name, why);
        }
    }
    if (found->summary.failures == 0) {
        explore_print_rules(out, order->result->record);
    }
    for (guint i = 0; i < order->result->record->warnings->len; i++) {
        g_autofree char *line = recorded_warning_line(order->result->record, i);
        g_string_append_printf(out, "%s\n", line);
    }
}

/* How the runs of zksim's own nodes came about is a detail. */
static void print_coverage(const struct points_order *order, const struct exploration *found, bool is_brief,
                           GString *out)
{
    const struct point_search *search = &found->search;
    if (search->plan.is_of_own_nodes) {
        print_own_nodes(order, found, out);
        if (is_brief) {
            return;
        }
    }
    if (!search->plan.is_of_own_nodes || found->search.levels->len > 1) {
        print_points(found, out);
    }
    if (search->plan.is_of_own_nodes) {
        print_seeds(order, found, out);
    } else {
        g_string_append(out, "  order    one order of threads and messages; another --seed gives another\n");
    }
    if (!search->plan.has_servers) {
        g_string_append(out, "  servers  got no faults; --crashes-on any adds their points\n");
    }
    print_recovery(found, out);
}

static void print_heading(const struct points_order *order, const struct exploration *found, GString *out)
{
    g_string_append_printf(out, "%s, seed %" PRIu64 "%s%s: %s, after %s\n",
                           scenario_shown(found->search.job.scenarios[0]), order->seed,
                           order->shard == NULL ? "" : ", shard ", order->shard == NULL ? "" : order->shard,
                           end_text(found), COUNTED(found->summary.runs, "run"));
    if (is_undecided(found)) {
        g_string_append_printf(out, "%s undecided.\n", COUNTED_AS(found->undecided_runs, "run is", "runs are"));
    } else if (found->failures->len > 0 && end_of(found) != CAMPAIGN_STOPPED) {
        g_string_append_printf(out, "It has found %s.\n", COUNTED(found->failures->len, "failure"));
    }
}

static void print_named_verdicts(const struct record *record, GString *out)
{
    for (guint i = 0; i < record->verdicts->len; i++) {
        g_autofree char *name = record_copy(record, record_verdict_at(record, i)->guarantee);
        g_string_append_printf(out, "  %-30s %s\n", name,
                               record_verdict_name((int32_t)record_verdict_at(record, i)->verdict));
    }
}

/* The table and the rules have said what is unknown, and why.  Without the plan's `start` lines, a run shows nothing. */
static void print_undecided(const struct points_order *order, const struct exploration *found, const char *repeat,
                            GString *out)
{
    if (order->scenario->explore_start->len > 0) {
        return;
    }
    g_autofree char *lines = changes_of(found, &g_array_index(found->failures, struct path_failure, 0));
    g_autofree char *next = repeat != NULL ? g_strdup(repeat) : explore_command_to_keep(order->output, "found.scn");
    g_string_append_printf(out, "The first such run has %s%sTo repeat it: %s\n",
                           *lines == '\0' ? "no added fault.\n" : "these added lines:\n", lines, next);
}

static bool wants_brief(const struct points_order *order)
{
    const struct ci_format form = {order->options->format, order->output->ci, false};
    return ci_is_brief(&form, order->output->is_verbose);
}

/* For real code, scripts read the lines and the command of the first failure in the list, and not in its story. */
static bool lists_the_first(const struct exploration *found, bool is_brief)
{
    return !is_brief && !found->search.plan.is_of_own_nodes;
}

/* The story has told the first `told` failures, so only the details list those. */
static void print_search(const struct points_order *order, const struct exploration *found, const char *repeat,
                         guint told, bool is_brief, GString *out)
{
    if (found->summary.runs > 0) {
        print_coverage(order, found, is_brief, out);
    }
    if (found->guarantees != NULL) { /* the runs' table has the verdicts that the user has dropped, too */
        print_named_verdicts(order->result->record, out);
    } else if (found->summary.runs > 0 && (found->shortfall == NULL || found->outcome.failed > 0) &&
               !(is_brief && is_undecided(found))) {
        bool has_answers = found->search.plan.is_of_own_nodes && is_brief; /* which say what the rules' tables would */
        (has_answers ? sweep_summary_guarantees : sweep_summary_table)(&found->summary, is_brief, out);
    }
    point_search_print_unfinished(&found->search, out);
    guint first = lists_the_first(found, is_brief) ? 0 : told;
    if (is_undecided(found)) {
        print_undecided(order, found, repeat, out);
        first = found->failures->len;
    }
    for (guint i = first; i < found->failures->len; i++) {
        const struct path_failure *failure = &g_array_index(found->failures, struct path_failure, i);
        g_autofree char *lines = changes_of(found, failure);
        g_autofree char *signature = printable_line(signature_text(&failure->signature));
        g_string_append_printf(out, "\n%s, in %s%s%s\n%s", signature, COUNTED(failure->runs, "run"),
                               *failure->headline == '\0' ? "" : "\n", failure->headline,
                               *lines == '\0' ? "The scenario shows this without any added fault.\n" : lines);
    }
    if (repeat != NULL && first == 0) {
        g_string_append_printf(out, "\nTo repeat the first: %s\n", repeat);
    }
    if (found->failures->len > (repeat != NULL ? MAX(first, 1) : first)) {
        g_string_append(out,
                        "\nAdd such lines to the scenario to repeat that run.  --output FILE does so for the first.\n");
    }
    if (found->search.plan.is_of_own_nodes && found->failures->len == 0) {
        g_autofree char *further =
            explore_further_runs(found->search.plan.words, found->is_complete, order->output->words);
        if (further != NULL) {
            g_string_append_printf(out, "To search further: %s\n", further);
        }
    }
    g_autofree char *headline = outcome_headline(&found->outcome, "as expected", "NOT AS EXPECTED");
    g_autofree char *shown = printable_line(headline);
    bool has_passed =
        found->search.plan.is_of_own_nodes && found->failures->len == 0; /* which has few lines to spare */
    const char *gap = has_passed || g_str_has_suffix(out->str, "\n\n") ? "" : "\n";
    g_string_append_printf(out, "%s%s\ndigest %016" PRIx64 "\n", gap, shown, found->summary.digest);
}

/* The story tells the miss of a single line, so its row is a detail. */
static bool is_single_miss(const GArray *answers)
{
    return answers->len == 1 && g_array_index(answers, struct line_answer, 0).end == EXPECTATION_IS_MISSED;
}

static void print_story(const struct points_order *order, const struct exploration *found, const char *repeat,
                        const struct follow_up *first, const GArray *answers, GString *out)
{
    g_autofree char *lines = g_strchomp(changes_of(found, &g_array_index(found->failures, struct path_failure, 0)));
    g_autofree char *remark =
        *lines == '\0' ? g_strdup("The scenario shows this without any added fault.")
                       : g_strconcat("The search brought it about by adding this to the scenario:\n", lines, NULL);
    g_autoptr(GString) rest = g_string_new("\n");
    print_search(order, found, repeat, 1, true, rest);
    if (answers == NULL) {
        answers_expectations(out, NULL, first->record, false);
    } else if (answers->len > 0 && !is_single_miss(answers)) {
        explore_answers_print(out, answers, false);
        g_string_truncate(out, out->len - 1);
    }
    bool is_listed = lists_the_first(found, wants_brief(order));
    failure_screen_add(out, (struct screen){first->record, NULL, first->diagnosis, first->command,
                                            terminal_lines(rest->str), .remark = remark, .omits_remark = is_listed,
                                            .omits_next = is_listed && repeat != NULL});
    g_string_append(out, answers == NULL ? "\n" : "");
}

/* ---- JSON ---- */

static void print_json_coverage(const struct exploration *found, GString *out)
{
    json_object(out, "points");
    json_uint(out, "disk", found->points[POINT_DISK]);
    json_uint(out, "messages", found->points[POINT_MESSAGE]);
    json_uint(out, "requests", found->points[POINT_REQUEST]);
    json_uint(out, "volumes", found->points[POINT_VOLUME]);
    json_uint(out, "tcp", found->points[POINT_TCP]);
    json_uint(out, "places", found->places);
    json_object_end(out);
    json_uint(out, "without_effect", found->idle_runs);
    json_uint(out, "not_judged", found->unjudged_runs);
    sweep_summary_accepted_json(&found->summary, out);
    json_object(out, "first_faults");
    for (const enum fault_kind *kind = point_faults; kind < point_faults + POINT_FAULT_COUNT; kind++) {
        json_uint(out, fault_info(*kind)->name, found->tried[*kind]);
    }
    json_object_end(out);
    json_array(out, "paths");
    for (guint i = 0; i < found->search.levels->len; i++) {
        json_object(out, NULL);
        json_uint(out, "listed", g_array_index(found->search.levels, struct point_level, i).listed);
        json_uint(out, "done", g_array_index(found->search.levels, struct point_level, i).done);
        json_object_end(out);
    }
    json_array_end(out);
}

static void print_json(const struct points_order *order, const struct exploration *found,
                       const struct explore_result *own, const char *repeat, const struct diagnosis *diagnosis,
                       GString *out)
{
    json_object(out, NULL);
    json_string(out, "scenario", found->search.job.scenarios[0]);
    json_uint(out, "seed", order->seed);
    json_string(out, "version", program_version);
    json_string(out, "order", "replay");
    json_string(out, "shard", order->shard);
    json_bool(out, "complete", found->is_complete && own == NULL);
    json_string(out, "end_reason", exploration_has_only_sampled(found) ? "runs" : ends[end_of(found)].reason);
    if (own != NULL) {
        json_string(out, "end", end_text(found));
        json_bool(out, "undecided", is_undecided(found));
        explore_json_beside_replay(out, order->result->states, found, order->reason, own->record);
        explore_answers_json(out, own->answers);
        json_string(out, "schedule", repeat != NULL ? order->output->schedule : NULL);
    }
    json_hex(out, "digest", found->summary.digest);
    print_json_coverage(found, out);
    json_array(out, "failures");
    for (guint i = 0; i < found->failures->len; i++) {
        const struct path_failure *failure = &g_array_index(found->failures, struct path_failure, i);
        g_autofree char *lines = point_path_lines(failure->path, &found->search.plan);
        json_object(out, NULL);
        json_string(out, "signature", signature_text(&failure->signature));
        json_uint(out, "runs", failure->runs);
        json_uint(out, "seed", failure->path->seed);
        json_string(out, "lines", lines);
        g_autofree char *times = run_times_lines(failure->path->times, found->search.plan.times);
        json_string(out, "times", times);
        json_object_end(out);
    }
    json_array_end(out);
    json_array(out, "unfinished");
    for (guint i = 0; i < found->search.unfinished->len; i++) {
        g_autofree char *lines = point_path_lines(found->search.unfinished->pdata[i], &found->search.plan);
        json_object(out, NULL);
        json_uint(out, "seed", ((const struct point_path *)found->search.unfinished->pdata[i])->seed);
        json_string(out, "lines", lines);
        json_object_end(out);
    }
    json_array_end(out);
    json_string(out, "command", repeat);
    diagnosis_json(out, diagnosis);
    json_bool(out, "as_expected", outcome_status(&found->outcome) == STATUS_AS_EXPECTED);
    outcome_json(out, &found->outcome);
    search_shard_json(out, order->output->shards.own);
    json_line_end(out);
}

/* ---- the counterexample ---- */

/* `zksim replay` takes no options of a run, so they become lines.  Returns a new text, or NULL if they cannot. */
static char *with_options(const struct points_order *order, const char *text)
{
    const struct run_options *options = order->options;
    struct run_options rest;
    if (!options->without_flaws && options->flaw_names == NULL && options->set_pairs == NULL) {
        return g_strdup(text);
    }
    g_autoptr(GError) error = NULL;
    g_autoptr(owned_scenario) found = run_parse_scenario(order->scenario->origin, text, order->seed, options, &error);
    g_autoptr(owned_scenario) whole = found == NULL ? NULL : option_lines_add(found, order->seed, options, &rest);
    return whole == NULL || rest.without_flaws ? NULL : g_strdup(scenario_text(whole));
}

/* Its seed is that of the search, and its jar must be found from another folder. */
static bool write_scenario(const struct points_order *order, const char *text, GError **error)
{
    g_autofree char *rest = editor_without(text, STATEMENT_BIT(STATEMENT_SEEDS) | STATEMENT_BIT(STATEMENT_SIMULATION) |
                                                     STATEMENT_BIT(STATEMENT_APACHE));
    g_autoptr(GString) whole = g_string_new(rest);
    GQuark jar = (GQuark)order->scenario->settings.value[SETTING_APACHE];
    if (jar != 0 && !scenario_add_apache(whole, g_quark_to_string(jar), error)) {
        return false;
    }
    g_string_append_printf(whole, "seeds    %" PRIu64 "\n", order->seed);
    g_autofree char *relocated = protocol_path_relocate(whole->str, order->output->schedule);
    g_string_printf(whole, "%sexplore` for seed %" PRIu64 ".\n%s", comment_mark(COMMENT_WRITTEN), order->seed,
                    relocated);
    return output_write(order->output->schedule, OUTPUT_PATH, whole->str, whole->len, error);
}

/* Returns the command that repeats it in a new string, or NULL if it has no file. */
static char *keep_first(const struct points_order *order, struct exploration *found, const char *text)
{
    GError *error = NULL;
    const char *path = order->output->schedule;
    g_autofree char *whole = path != NULL && found->search.plan.is_of_own_nodes ? with_options(order, text) : NULL;
    if (path != NULL && !write_scenario(order, whole != NULL ? whole : text, &error)) {
        command_lose_output(&found->outcome, error);
        return NULL;
    }
    return path == NULL    ? NULL
           : whole != NULL ? repeat_of_replay(path, NULL)
                           : repeat_of_run(path, order->seed, order->options);
}

static void follow_first(const struct points_order *order, struct exploration *found, const char *repeat,
                         struct follow_up *first)
{
    GError *error = NULL;
    const char *report = order->output->report;
    bool is_asked = report != NULL || order->output->effort != NULL;
    first->effort = is_asked || outcome_status(&found->outcome) != STATUS_AS_EXPECTED ? order->effort : EFFORT_NONE;
    first->order = (struct shrink_order){order->scenario->name, order->seed, order->options, .jobs = order->jobs};
    bool ok = report == NULL || follow_up_run(first, &error);
    if (ok && found->summary.died == 0 && !is_undecided(found)) { /* a run that died would kill this process too */
        bool is_text =
            order->options->format != FORMAT_JSON; /* without a diagnosis, real code is too slow for a story */
        follow_up_diagnose(first, is_text && order->effort != EFFORT_NONE, &found->outcome);
    }
    if (!ok ||
        !story_write(report, &(struct story_order){first->record, repeat, .diagnosis = first->diagnosis}, &error)) {
        command_lose_output(&found->outcome, error);
    }
}

/* ---- the command ---- */

/* `own` is NULL for real code. */
static void print_answer(const struct points_order *order, struct exploration *found, const struct explore_result *own)
{
    const struct ci_format form = {order->options->format, order->output->ci, false};
    g_autoptr(GString) early = g_string_new(NULL);
    g_autofree char *text = NULL, *repeat = NULL, *next = NULL;
    struct follow_up first = {0};
    if (found->failures->len > 0 && order->scenario != NULL) {
        text = point_search_text(&found->search, first_path(found));
        repeat = keep_first(order, found, text);
        next = repeat != NULL ? g_strdup(repeat) : explore_command_to_keep(order->output, "found.scn");
        print_heading(order, found, early);
        ci_print_early(&form, early);
        first = (struct follow_up){.text = text, .command = next};
        follow_first(order, found, repeat, &first);
    }
    g_autoptr(GString) out = g_string_new(NULL);
    if (form.format == FORMAT_JSON) {
        print_json(order, found, own, repeat, first.diagnosis, out);
    } else {
        print_heading(order, found, out);
        const GArray *answers = own != NULL ? own->answers : NULL;
        bool has_story = first.diagnosis != NULL, is_brief = wants_brief(order);
        if (has_story) {
            print_story(order, found, repeat, &first, answers, out);
        }
        if (answers != NULL && (!has_story || (!is_brief && is_single_miss(answers)))) {
            explore_answers_print(out, answers, false);
        }
        print_search(order, found, repeat, has_story, is_brief, out);
    }
    ci_print_outcome(&form, found->search.job.scenarios[0], "explore", &found->outcome,
                     ci_after_early(out->str, early));
    follow_up_clear(&first);
}

static int search_and_report(const struct points_order *order, struct exploration *found)
{
    GError *error = NULL;
    if (!shards_deal_paths(&order->output->shards, &found->search, &error)) {
        return command_fail(error);
    }
    interrupt_heed();
    exploration_run(found);
    found->summary.asked = order->scenario == NULL ? 0 : expected_guarantees(order->scenario); /* a merge has none */
    shards_end_paths(&order->output->shards, found);
    interrupt_may_end("zksim: interrupted before the answer was printed\n");
    if (found->sweep.campaign.end == CAMPAIGN_REFUSED) {
        g_set_error_literal(&error, USAGE_ERROR, 0, found->sweep.campaign.reason);
    } else {
        print_answer(order, found, NULL);
    }
    int status = error != NULL ? command_fail(error) : command_finish(&found->outcome);
    exploration_clear(found);
    return status;
}

int explore_points(const struct points_order *order)
{
    GError *error = NULL;
    const struct scenario *scenario = order->scenario;
    g_autofree char *text = scenario_plugins_text(scenario);
    struct exploration found = {.search = {.job = {(char *[]){scenario->name, NULL}, 1, .options = order->options},
                                           .text = text,
                                           .seed = order->seed,
                                           .jobs = order->jobs,
                                           .budget_ns = (int64_t)order->words.time_ns},
                                .expects_violation = scenario_expects_violation(scenario),
                                .has_point_lines = scenario->inspection.points != NULL,
                                .keeps_going = order->keeps_going};
    found.search.job.has_fresh_points = !found.has_point_lines;
    struct point_plan *plan = &found.search.plan;
    if (!point_plan_read(plan, scenario, &order->words, apache_servers_asked(scenario, &order->options->settings),
                         &error) ||
        !output_check(order->output->schedule, OUTPUT_SCENARIO, &error)) {
        return command_fail(error);
    }
    return search_and_report(order, &found);
}

int explore_points_report(const struct points_order *order)
{
    struct points_order told = *order;
    struct exploration *found = order->result->replay;
    told.seed = found->failures->len > 0 ? first_path(found)->seed : found->search.seed;
    interrupt_may_end("zksim: interrupted before the answer was printed\n");
    print_answer(&told, found, order->result);
    return command_finish(&found->outcome);
}

int explore_points_merged(const GPtrArray *shards, const char *incomplete, const struct ci_format *format,
                          bool is_verbose)
{
    struct run_options options = {.format = format->format};
    const struct explore_output output = {
        .is_verbose = is_verbose, .ci = format->service, .shards = {.merged = shards, .incomplete = incomplete}};
    struct points_order order = {.options = &options, .output = &output};
    struct exploration found = {.search = {.text = "", .jobs = 1, .has_only_kept = true}};
    g_autofree char *name = shards_read_plan(shards, &found, &order.words, &options);
    if (*name == '\0' || !run_times_are_in_range(found.search.plan.times)) {
        GError *error = NULL;
        search_shard_refuse(shards->pdata[0], &error);
        return command_fail(error);
    }
    found.search.job = (struct sweep_job){(char *[]){name, NULL}, 1, .options = &options};
    order.seed = found.search.seed;
    return search_and_report(&order, &found);
}
