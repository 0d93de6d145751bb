#include "checker/drivers/campaign/campaign.h"

#include <string.h>

#include "protocol/base/ensure.h"
#include "sim/base/host/interrupt.h"
#include "sim/base/host/parent.h"
#include "sim/base/host/terminal.h"
#include "sim/scenario/own_code_part.h"

#define AHEAD_PER_JOB 256U /* While one seed is slow, each other job may finish so many. */
#define WATCH_US 250000

/* ---- tasks ---- */

uint64_t campaign_count(const struct campaign_seeds *seeds)
{
    ensure(seeds->first <= seeds->last && seeds->shard <= seeds->shards);
    uint64_t all = (seeds->last - seeds->first + 1) * MAX(seeds->subjects, 1);
    return seeds->shards == 0 ? all : (all + seeds->shards - seeds->shard) / seeds->shards;
}

static bool is_spared(const struct campaign *campaign, const struct campaign_task *task)
{
    return !campaign->cuts_first && task->seed - campaign->seeds.first < MAX(campaign->seeds.shards, 1);
}

static bool choose(struct campaign *campaign, struct campaign_task *task)
{
    const struct campaign_seeds *seeds = &campaign->seeds;
    *task = (struct campaign_task){.number = campaign->begun + campaign->skipped, .count = 1};
    if (campaign->choose != NULL) {
        return campaign->choose(campaign->self, task);
    }
    uint64_t per_subject = seeds->last - seeds->first + 1;
    task->number = seeds->shards == 0 ? task->number : task->number * seeds->shards + seeds->shard - 1;
    uint64_t subjects = MAX(seeds->subjects, 1);
    task->subject = (uint32_t)(seeds->is_open ? task->number % subjects : task->number / per_subject);
    task->seed = seeds->first + (seeds->is_open ? task->number / subjects : task->number % per_subject);
    bool is_due = campaign->begun + campaign->skipped < campaign->due;
    if (!is_due || !campaign->is_late || is_spared(campaign, task)) {
        return is_due;
    }
    if (seeds->is_open || campaign->cuts_first) {
        return false;
    }
    campaign->skipped += (seeds->last - task->seed) / MAX(seeds->shards, 1) + 1; /* the rest of this subject */
    return choose(campaign, task);
}

static void work(void *self, const void *task, GString *answer)
{
    const struct campaign *campaign = self;
    campaign->work(campaign->self, task, answer);
}

static struct child *execute(void *self, const void *task)
{
    const struct campaign *campaign = self;
    return campaign->execute(campaign->self, task);
}

/* Returns whether any result is still to come. */
static bool begin_tasks(struct campaign *campaign, struct worker_pool *pool)
{
    size_t size = MAX(campaign->task_size, sizeof(struct campaign_task));
    g_autofree struct campaign_task *task = g_malloc0(size);
    for (; pool_has_room(pool) && choose(campaign, task); campaign->begun++) {
        task->is_watched = false; /* `choose` may have copied an earlier task */
        task->cpu_seconds = 0;
        pool_ask(pool, task, size);
    }
    return !pool_is_empty(pool);
}

/* ---- results ---- */

void campaign_end(struct campaign *campaign, enum campaign_end end, const char *format, ...)
{
    ensure(end != CAMPAIGN_COMPLETE);
    if (campaign->end == CAMPAIGN_COMPLETE || (end == CAMPAIGN_MACHINE_FAILED && campaign->end != end)) {
        va_list values;
        va_start(values, format);
        campaign->end = end;
        g_vsnprintf(campaign->reason, sizeof campaign->reason, format, values);
        va_end(values);
    }
    if (end == CAMPAIGN_MACHINE_FAILED) { /* guard and compare must not blame the program that they have started */
        parent_report(CHILD_NO_RESOURCE, campaign->reason);
    }
}

static void take(struct campaign *campaign, const struct pool_result *result)
{
    const struct campaign_task *task = result->question;
    campaign->cpu_under_way -= task->cpu_seconds;
    if (campaign->is_late && result->answer == NULL && result->child->end == CHILD_STOPPED) {
        ensure(campaign->unfinished_count < POOL_JOBS_MAX);
        campaign->unfinished[campaign->unfinished_count++] = *task;
        return;
    }
    enum campaign_verdict verdict = campaign->take(campaign->self, task, result);
    campaign->done += verdict != CAMPAIGN_NO_RESULT;
    campaign->failed += verdict == CAMPAIGN_FAILED;
    if (!campaign->survives_machine && result->answer == NULL && child_machine_failed(result->child)) {
        campaign_end(campaign, CAMPAIGN_MACHINE_FAILED, "seed %" G_GUINT64_FORMAT ": %s", task->seed,
                     result->child->reason);
    }
}

static void take_rest(struct campaign *campaign, struct worker_pool *pool)
{
    for (pool_stop(pool); !pool_is_empty(pool);) {
        const struct pool_result *result = pool_next(pool);
        if (result->answer != NULL || result->child->end != CHILD_STOPPED || campaign->execute != NULL) {
            take(campaign, result);
        }
    }
}

double campaign_seconds(const struct campaign *campaign)
{
    return (double)(g_get_monotonic_time() - campaign->started_us) / 1e6;
}

double campaign_share(const struct campaign *campaign)
{
    double of_tasks = campaign->due == 0 ? PROGRESS_UNKNOWN : (double)campaign->done / (double)campaign->due;
    return campaign->budget_ns == 0 ? of_tasks
                                    : MAX(of_tasks, campaign_seconds(campaign) * 1e9 / (double)campaign->budget_ns);
}

static bool may_run_on(void *self, const struct pool_result *running)
{
    struct campaign *campaign = self;
    struct campaign_task *task = running->question;
    if (campaign->must_end == NULL) {
        return is_spared(campaign, task);
    }
    if (running->child->end != CHILD_RUNS || running->child->excess != CHILD_RUNS) { /* it has a result of its own */
        return true;
    }
    double seconds = (double)OWN_CODE->descendants_usage(running->child->pid).cpu_ms / 1e3;
    task->cpu_before = task->is_watched ? task->cpu_before : seconds;
    task->is_watched = true;
    double more = MAX(seconds - task->cpu_before - task->cpu_seconds, 0);
    task->cpu_seconds += more;
    campaign->cpu_under_way += more;
    return !campaign->must_end(campaign->self, task);
}

static bool goes_on(struct campaign *campaign, struct worker_pool *pool)
{
    if (interrupt_came() != 0) {
        campaign_end(campaign, CAMPAIGN_INTERRUPTED, "interrupted (%s)", strsignal(interrupt_came()));
    } else if (campaign->budget_ns != 0 && !campaign->is_late &&
               g_get_monotonic_time() - campaign->started_us >= campaign->budget_ns / 1000) {
        campaign->is_late = true;
        pool_stop_others(pool, may_run_on);
    } else if (campaign->must_end != NULL && g_get_monotonic_time() - campaign->watched_us >= WATCH_US) {
        pool_stop_others(pool, may_run_on);
        campaign->watched_us = g_get_monotonic_time();
    }
    return campaign->end == CAMPAIGN_COMPLETE;
}

void campaign_run(struct campaign *campaign)
{
    ensure((campaign->work == NULL) != (campaign->execute == NULL) && campaign->begun == 0);
    ensure(campaign->choose == NULL ? campaign->must_end == NULL : campaign->budget_ns == 0);
    struct worker_pool *pool = pool_new(&(struct pool_options){
        .jobs = campaign->jobs,
        .ahead = campaign->choose == NULL ? campaign->jobs * AHEAD_PER_JOB : 0,
        .is_unordered = campaign->choose != NULL,
        .hurries_machine = !campaign->survives_machine,
        .work = work,
        .start = campaign->execute != NULL ? execute : NULL,
        .self = campaign,
        .workers_last = campaign->work != NULL && !campaign->forks_anew,
    });
    campaign->due = campaign->choose == NULL ? campaign_count(&campaign->seeds) : 0;
    campaign->started_us = g_get_monotonic_time();
    while (goes_on(campaign, pool) && begin_tasks(campaign, pool)) {
        const struct pool_result *result = pool_next(pool);
        if (result != NULL) {
            take(campaign, result);
        }
        if (campaign->progress != NULL) {
            campaign->progress(campaign->self);
        }
    }
    if (campaign->is_late && campaign->done != campaign->due) {
        campaign_end(campaign, CAMPAIGN_OUT_OF_TIME, "the time was over before all seeds had run");
    }
    if (campaign->takes_rest) {
        take_rest(campaign, pool);
    }
    pool_free(pool);
    terminal_progress_end();
    campaign->due = campaign->choose != NULL  ? campaign->begun
                    : campaign->seeds.is_open ? campaign->done
                                              : campaign->due;
    ensure(campaign->failed <= campaign->done && campaign->done <= campaign->due);
}

/* ---- the outcome ---- */

void campaign_gap(const struct campaign *campaign, struct check_outcome *outcome)
{
    static const struct {
        enum gap_kind kind;
        enum exit_status status;
    } gaps[] = {
        [CAMPAIGN_STOPPED] = {GAP_LEFT_OUT, STATUS_AS_EXPECTED},
        [CAMPAIGN_OUT_OF_TIME] = {GAP_BUDGET, STATUS_AS_EXPECTED},
        [CAMPAIGN_INTERRUPTED] = {GAP_INTERRUPTED, STATUS_BROKEN},
        [CAMPAIGN_REFUSED] = {GAP_LEFT_OUT, STATUS_USAGE},
        [CAMPAIGN_MACHINE_FAILED] = {GAP_WORKER_LOST, STATUS_MACHINE},
    };
    enum exit_status status = gaps[campaign->end].status;
    bool has_all = campaign->choose == NULL && campaign->done == campaign->due;
    if (campaign->end != CAMPAIGN_COMPLETE && (status != STATUS_AS_EXPECTED || !has_all)) {
        g_auto(GStrv) parts = g_strsplit(campaign->reason, COPY_OUTPUT_BEGINS, 2); /* a gap is one line */
        outcome_gap(outcome, gaps[campaign->end].kind, status, "%s", parts[0] == NULL ? "" : parts[0]);
    }
}

void campaign_outcome(const struct campaign *campaign, struct check_outcome *outcome)
{
    outcome->asked += campaign->due;
    outcome->checked += campaign->done;
    outcome->failed += campaign->failed;
    campaign_gap(campaign, outcome);
}
