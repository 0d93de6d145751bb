#include "sim/cmd/playground/searches.h"

#include "checker/drivers/campaign/points/own_nodes_order.h"
#include "checker/explore/search/rounds.h"
#include "sim/base/text/json.h"
#include "sim/cmd/debug/what_if.h"
#include "sim/cmd/playground/answer_line.h"

static void add_gaps(GString *line, const struct check_outcome *outcome)
{
    g_autofree char *gaps = outcome_gaps_text(outcome);
    json_string(line, "gaps", gaps);
}

static bool was_refused(const struct campaign *campaign, GError **error)
{
    bool was = campaign->end == CAMPAIGN_REFUSED || campaign->end == CAMPAIGN_MACHINE_FAILED;
    if (was) {
        g_set_error_literal(error, USAGE_ERROR, 0, campaign->reason);
    }
    return was;
}

static void tell_run(void *self, const struct sweep_answer *answer)
{
    (void)self;
    const struct exploration all_guarantees = {0};
    const struct answered_finding *found = exploration_finding(&all_guarantees, answer->decoded, true);
    found = found != NULL ? found : exploration_finding(&all_guarantees, answer->decoded, false);
    bool is_expected = answer->result.outcome == SWEEP_AS_EXPECTED;
    GString *line = answer_line_begin();
    json_object(line, "run");
    answer_line_add_seed(line, answer->seed);
    json_hex(line, "digest", answer->result.digest);
    json_string(line, "violation", found == NULL ? NULL : found->subject);
    json_array(line, "violations");
    for (guint i = 0; i < answer->decoded->findings->len; i++) {
        json_string(line, NULL, g_array_index(answer->decoded->findings, struct answered_finding, i).subject);
    }
    json_array_end(line);
    json_string(line, "headline", found != NULL ? found->headline : is_expected ? NULL : answer->result.signature);
    json_bool(line, "isExpected", is_expected);
    add_gaps(line, &answer->outcome);
    json_object_end(line);
    answer_line_send(line);
}

bool search_seeds(const struct debugged_run *debugged, char *text, uint64_t count, GString *line, GError **error)
{
    char *names[] = {debugged->scenario->name, NULL}, *texts[] = {text, NULL};
    struct sweep sweep = {.campaign = {.seeds = {.first = 1, .last = MAX(count, 1)}, .jobs = 1},
                          .job = {names, 1, debugged->options, .texts = texts},
                          .tell = tell_run};
    sweep_run(&sweep);
    json_uint(line, "runs", sweep.summary.runs);
    sweep_summary_clear(&sweep.summary);
    return !was_refused(&sweep.campaign, error);
}

static void add_sentences_of_faults(GString *line, struct debugged_run debugged, uint64_t seed, char *text)
{
    debugged.seed = seed;
    g_autoptr(owned_lesson) lesson = what_if_tell(&debugged, text);
    json_array(line, "sentences");
    for (guint i = 0; lesson != NULL && i < lesson->steps->len; i++) {
        const struct lesson_step *step = &g_array_index(lesson->steps, struct lesson_step, i);
        if (step->look == STEP_FAULT) {
            g_autofree char *sentence = g_strdup_printf("At %.3f s: %s", (double)step->time_ns / 1e9, step->text);
            json_string(line, NULL, sentence);
        }
    }
    json_array_end(line);
}

static void add_failure(GString *line, const struct debugged_run *debugged, const struct exploration *replay)
{
    const struct path_failure *failure = &g_array_index(replay->failures, struct path_failure, 0);
    g_autofree char *text = point_search_text(&replay->search, failure->path),
                    *faults = point_path_lines(failure->path, &replay->search.plan),
                    *reason = g_strconcat("Not as expected: ", signature_text(&failure->signature), NULL);
    json_object(line, "run");
    answer_line_add_seed(line, failure->path->seed);
    json_string(line, "headline", *failure->headline != '\0' ? failure->headline : reason);
    json_string(line, "faults", faults);
    json_string(line, "text", text);
    add_sentences_of_faults(line, *debugged, failure->path->seed, text);
    json_object_end(line);
}

bool search_faults(const struct debugged_run *debugged, const char *text, const char *budget, GString *line,
                   GError **error)
{
    struct explore_plan plan;
    explore_plan_default(&plan);
    if (explore_plan_set(&plan, budget, "1") != EXPLORE_SET_OK || !explore_has_faults(&plan)) {
        g_set_error(error, USAGE_ERROR, 0, "'%s' is no kind of fault", budget);
        return false;
    }
    g_autoptr(owned_scenario) scenario = debugged_run_parse(debugged, text, error);
    if (scenario == NULL) {
        return false;
    }
    struct exploration replay = {0};
    own_nodes_prepare(&replay, &(struct own_nodes_order){scenario, &plan, debugged->options, debugged->seed,
                                                         .has_seed = true, .jobs = 1, .steps = ROUNDS_STEPS});
    exploration_run_own_nodes(&replay);
    json_uint(line, "runs", replay.summary.runs);
    json_uint(line, "points", g_hash_table_size(replay.hit));
    json_uint(line, "seeds", replay.search.roots_with_faults);
    json_bool(line, "isComplete", replay.is_complete);
    add_gaps(line, &replay.outcome);
    if (replay.failures->len > 0) {
        add_failure(line, debugged, &replay);
    }
    bool ok = !was_refused(&replay.sweep.campaign, error);
    exploration_clear(&replay);
    return ok;
}
