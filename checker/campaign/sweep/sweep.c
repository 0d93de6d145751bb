#include "checker/campaign/sweep/sweep.h"

#include <inttypes.h>

#include "checker/runs/repeat.h"
#include "protocol/base/ensure.h"
#include "sim/host/terminal.h"

#define BAR_WIDTH 30

static void work(void *self, const struct campaign_task *task, GString *answer)
{
    struct sweep *sweep = self;
    sweep->record = sweep->record != NULL ? sweep->record : record_new();
    sweep_worker_run(&sweep->job, task, sweep->record, answer);
}

static void count_run(struct sweep *sweep, const struct campaign_task *task, const struct sweep_answer *answer)
{
    struct sweep_summary *summary = &sweep->summary;
    sweep_summary_add(summary, &answer->result);
    outcome_add_gaps(&summary->gaps, &answer->outcome, answer->path, STATUS_BROKEN);
    sweep_rules_add_packed(summary->rules, answer->path, answer->texts[SWEEP_TEXT_RULES]);
    if (summary->coverage != NULL) {
        coverage_add(summary->coverage, &answer->result.coverage, task->number + 1);
        coverage_add_own_run(summary->coverage, answer->texts[SWEEP_TEXT_COVERAGE]->str);
    }
    if (answer->result.outcome == SWEEP_AS_EXPECTED) {
        return;
    }
    g_autofree char *signature = g_utf8_make_valid(answer->result.signature, -1);
    g_autofree char *command = repeat_of_run(answer->path, task->seed, sweep->job.options);
    char *scenario = sweep->job.scenarios[task->subject];
    failures_add(summary->differences,
                 &(struct failure){scenario, signature, task->seed, answer->result.events, 1, command, NULL});
    if (sweep->stops && summary->runs < sweep->campaign.due) {
        campaign_end(&sweep->campaign, CAMPAIGN_STOPPED, "--until-violated stopped the sweep here");
    }
}

static enum campaign_verdict take(void *self, const struct campaign_task *task, const struct pool_result *result)
{
    struct sweep *sweep = self;
    struct sweep_answer *answer = sweep_answer_of(&sweep->job, task, result);
    enum sweep_outcome outcome = answer->result.outcome;
    bool has_result = outcome != SWEEP_MACHINE && outcome != SWEEP_UNREPEATABLE;
    if (has_result) {
        count_run(sweep, task, answer);
    } else {
        campaign_end(&sweep->campaign, outcome == SWEEP_MACHINE ? CAMPAIGN_MACHINE_FAILED : CAMPAIGN_REFUSED,
                     "%s seed %" PRIu64 ": %s", answer->path, task->seed, answer->result.signature);
    }
    if (outcome != SWEEP_UNREPEATABLE) {
        sweep->tell(sweep->self, answer);
    }
    sweep_answer_free(answer);
    return !has_result ? CAMPAIGN_NO_RESULT : outcome == SWEEP_AS_EXPECTED ? CAMPAIGN_PASSED : CAMPAIGN_FAILED;
}

char *sweep_progress(const struct sweep *sweep)
{
    const struct campaign *campaign = &sweep->campaign;
    char bar[BAR_WIDTH + 1] = "";
    for (uint64_t i = 0; i < BAR_WIDTH; i++) {
        bar[i] = (i + 1) * campaign->due <= campaign->done * BAR_WIDTH ? '#' : '.';
    }
    return g_strdup_printf("[%s] %" PRIu64 "/%" PRIu64 "  %.1f/s  %" PRIu64 " failed", bar, campaign->done,
                           campaign->due, (double)campaign->done / campaign_seconds(campaign), campaign->failed);
}

static void show_progress(void *self)
{
    g_autofree char *line = sweep_progress(self);
    terminal_progress("%s", line);
}

static struct sweep_part *part_of(const struct sweep *sweep)
{
    const struct campaign *campaign = &sweep->campaign;
    g_autofree char *of_run = repeat_options(sweep->job.options);
    struct sweep_part *part = sweep_part_new();
    *part = (struct sweep_part){
        .scenarios = g_strdupv(sweep->job.scenarios),
        .options = g_strstrip(g_strconcat(of_run, sweep->job.wants_mended ? " --regression" : "", NULL)),
        .first_seed = campaign->seeds.first,
        .last_seed = campaign->seeds.last,
        .shard = MAX(campaign->seeds.shard, 1),
        .shards = MAX(campaign->seeds.shards, 1),
        .due = campaign->due,
        .runs = campaign->done,
    };
    return part;
}

void sweep_run(struct sweep *sweep)
{
    struct campaign *campaign = &sweep->campaign;
    struct sweep_summary *summary = &sweep->summary;
    sweep_summary_init(summary);
    summary->coverage = sweep->job.wants_coverage ? coverage_new() : NULL;
    campaign->seeds.subjects = sweep->job.scenario_count;
    campaign->takes_rest = !sweep->stops;
    campaign->self = sweep;
    campaign->work = work;
    campaign->take = take;
    campaign->progress = show_progress;
    campaign_run(campaign);
    ensure(summary->runs == campaign->done && summary->failures == campaign->failed);
    ensure(campaign->done == campaign->due || campaign->end != CAMPAIGN_COMPLETE);
    summary->due = campaign->due;
    summary->incomplete = campaign->end == CAMPAIGN_COMPLETE ? NULL : g_strdup(campaign->reason);
    campaign_gap(campaign, &summary->ending);
    g_ptr_array_add(summary->parts, part_of(sweep));
    failures_sort(summary->differences);
    failures_explain(summary->differences, sweep->job.options);
}
