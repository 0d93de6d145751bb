#include "checker/campaign/guard/jars.h"

#include <glib/gstdio.h>

#include "sim/host/terminal.h"

#define BASE_EVERY 3U                 /* The base runs one of so many seeds in any case, which shows what was mended. */
#define SKIPS_MOST 5U                 /* A scenario that has not run after so many seeds does not suit a jar. */
#define FRESH_SEEDS UINT64_C(1000000) /* lie so far behind the first seed of the search */

/* These are shares of the budget. */
#define SHRINKING_SHARE 0.15
#define TRYING_SHARE 0.15
#define LATER_SHARE 0.35 /* for all suspects that are not urgent */

#define SHRINKING_LEAST_US (10 * (int64_t)G_USEC_PER_SEC)
#define TRYING_LEAST_SECONDS 45.0

/* The `count` of a task. */
enum { RUNS_NEW_JAR, RUNS_BOTH, TRIES_SUSPECT };

struct jar_search {
    struct guard *guard;
    struct guard_shares shares;
    struct campaign
        campaign;          /* The subjects of its tasks are the targets, and then the shrunk scenarios of suspects. */
    struct suspect *tried; /* gets all jobs, or is NULL */
    struct suspect *to_shrink; /* waits for the workers to end, or is NULL */
    uint64_t first_fresh, next_fresh;
    double later_seconds;
    bool has_ended;
    bool has_overrun; /* A suspect has begun after the time was over. */
};

/* ---- which suspect is next ---- */

static double budget_seconds(const struct guard *guard)
{
    return (double)guard->budget_us / 1e6 * guard->jobs;
}

static bool is_urgent(const struct guard_jars *jars, const struct suspect *suspect)
{
    return suspect->side == CHANGED && !jars_share_bug(jars, suspect->failure.signature);
}

static bool needs_shrinking(const struct guard *guard, const struct suspect *suspect)
{
    return guard->shrinks && suspect->run->target->part == PART_CHAOS && suspect->run->harm == HARM_VIOLATION;
}

/* A scenario of the library may show the same failure sooner than shrinking does, most of all in an upgrade. */
static bool is_due(const struct jar_search *search, const struct suspect *suspect)
{
    const struct guard *guard = search->guard;
    bool is_early = needs_shrinking(guard, suspect) && guard_share(guard) < 0.5;
    if (is_urgent(guard->jars, suspect)) {
        return !(is_early && jars_are_upgrade(guard->jars)) &&
               (guard_left_us(guard) > 0 || (!search->has_overrun && suspect_to_blame(guard->jars) == NULL));
    }
    return !is_early && guard_left_us(guard) > search->shares.reserve_us &&
           search->later_seconds < LATER_SHARE * budget_seconds(guard);
}

static struct suspect *next_suspect(const struct jar_search *search)
{
    const struct guard_jars *jars = search->guard->jars;
    struct suspect *next = NULL;
    int best = 0;
    for (guint i = 0; i < jars->suspects->len; i++) {
        struct suspect *suspect = jars->suspects->pdata[i];
        int rank = 1 + 2 * !needs_shrinking(search->guard, suspect) + is_urgent(jars, suspect);
        if (suspect->state == SUSPECT_WAITS && rank > best && !suspect_is_settled(jars, suspect) &&
            is_due(search, suspect)) {
            next = suspect;
            best = rank;
        }
    }
    return next;
}

static void begin_trying(struct jar_search *search, struct suspect *suspect)
{
    suspect->state = SUSPECT_IS_TRIED;
    search->tried = suspect;
    search->has_overrun = guard_left_us(search->guard) <= 0;
    search->first_fresh = search->next_fresh;
}

/* ---- the tasks ---- */

/* Chaos may still decide about a suspect, and then needs as many runs of the base. */
static bool wants_both(const struct guard *guard, const struct guard_target *target, uint64_t seed)
{
    bool wants = (seed - guard->seed) % BASE_EVERY == 0 || target->is_reproduction;
    for (guint i = 0; target->part == PART_CHAOS && i < guard->jars->suspects->len; i++) {
        const struct suspect *suspect = guard->jars->suspects->pdata[i];
        wants |= suspect->state == SUSPECT_UNDECIDED && suspect->run->target->part == PART_CHAOS &&
                 suspect->side == CHANGED && suspect_is_news(guard->jars, suspect);
    }
    return wants;
}

static bool choose(void *self, struct campaign_task *task)
{
    struct jar_search *search = self;
    const struct guard *guard = search->guard;
    /* Whoever upgrades wants to hear of all that differs. */
    search->has_ended |= !jars_are_upgrade(guard->jars) && suspect_to_blame(guard->jars) != NULL;
    if (search->has_ended || search->to_shrink != NULL) {
        return false;
    }
    struct suspect *suspect = search->tried == NULL ? next_suspect(search) : NULL;
    if (suspect != NULL && needs_shrinking(guard, suspect)) {
        search->to_shrink = suspect;
        return false;
    }
    if (suspect != NULL) {
        begin_trying(search, suspect);
    }
    if (search->tried != NULL) {
        *task = (struct campaign_task){.number = task->number, .seed = search->next_fresh++, .count = TRIES_SUSPECT};
        if (search->tried->shrunk.path != NULL) {
            g_ptr_array_find(guard->jars->suspects, search->tried, &task->subject);
            task->subject += guard->targets->len;
        } else {
            g_ptr_array_find(guard->targets, search->tried->run->target, &task->subject);
        }
        return true;
    }
    const struct guard_target *target = guard_begin_job(guard, &search->shares, task);
    task->count = target != NULL && wants_both(guard, target, task->seed) ? RUNS_BOTH : RUNS_NEW_JAR;
    return target != NULL;
}

static struct guard_target *target_of(const struct jar_search *search, const struct campaign_task *task)
{
    const GPtrArray *targets = search->guard->targets;
    return task->subject < targets->len
               ? targets->pdata[task->subject]
               : &((struct suspect *)search->guard->jars->suspects->pdata[task->subject - targets->len])->shrunk;
}

static void work(void *self, const struct campaign_task *task, GString *answer)
{
    struct jar_search *search = self;
    jar_runs_make(search->guard->jars, target_of(search, task), task->seed, task->count != RUNS_NEW_JAR, answer);
}

/* ---- their results ---- */

static void note_once(struct guard *guard, const char *note)
{
    if (!g_ptr_array_find_with_equal_func(guard->notes, note, g_str_equal, NULL)) {
        guard_gap(guard, GAP_UNKNOWN, STATUS_BROKEN, "%s", note);
    }
}

/* The library has scenarios for settings that only zksim's server has. */
static void skip_seed(struct guard *guard, struct guard_target *target, const struct jar_runs *runs)
{
    if (!target->is_of_library) {
        target->is_finished = true;
        guard_gap(guard, GAP_LEFT_OUT, STATUS_BROKEN, "%s could not run: %s", target->path,
                  runs->errors[runs->errors[CHANGED] != NULL ? CHANGED : BASE]);
    } else if (target->runs == 0 && ++target->skipped == SKIPS_MOST) {
        target->is_finished = true;
        outcome_gap(&guard->usual, GAP_LEFT_OUT, STATUS_AS_EXPECTED, "%s %s", target->path,
                    runs->is_too_long ? "takes too long with a jar" : "needs zksim's own server");
    }
}

static void take_runs(struct jar_search *search, const struct campaign_task *task, const struct jar_runs *runs)
{
    struct guard *guard = search->guard;
    struct guard_target *target = target_of(search, task);
    for (guint i = 0; i < runs->unfit_hooks->len; i++) {
        note_once(guard, runs->unfit_hooks->pdata[i]);
    }
    for (guint i = 0; i < runs->reached->len; i++) {
        changed_code_count(guard->changed, g_array_index(runs->reached, guint, i), target);
    }
    if (runs->answers[CHANGED] != NULL) {
        policies_move(runs->answers[CHANGED]->policies, guard->policies);
    }
    if (runs->unfit_hooks->len > 0) { /* What is unknown with one jar would count as mended or broken. */
        target->has_checked |= answer_has_checked(runs->answers[CHANGED]);
        target->runs++;
        search->has_ended = true;
    } else if (!runs->is_refused && (runs->errors[BASE] == NULL) != (runs->errors[CHANGED] == NULL)) {
        guint side = runs->errors[BASE] != NULL ? BASE : CHANGED;
        guard_gap(guard, GAP_UNKNOWN, STATUS_BROKEN, "only %s cannot run %s with seed %" G_GUINT64_FORMAT ": %s",
                  guard->jars->paths[side], target->path, task->seed, runs->errors[side]);
        search->has_ended = true;
    } else if (task->count == TRIES_SUSPECT) {
        struct suspect *suspect = task->seed >= search->first_fresh ? search->tried : NULL;
        if (suspect != NULL) {
            suspect_count(guard->jars, suspect, runs, MAX(TRYING_SHARE * budget_seconds(guard), TRYING_LEAST_SECONDS));
            search->later_seconds += is_urgent(guard->jars, suspect) ? 0 : runs->cpu_seconds;
            search->tried = suspect->state == SUSPECT_IS_TRIED ? suspect : NULL;
        }
    } else if (runs->is_refused || runs->failures[CHANGED] == NULL) {
        skip_seed(guard, target, runs);
    } else {
        guard_read_jar_run(guard, target, runs->answers[CHANGED]);
        target->failed_runs += runs->answers[CHANGED]->outcome.failed > 0 && runs->failures[CHANGED]->len > 0;
        suspects_look(guard->jars, target, runs, task->count == RUNS_BOTH);
    }
}

static enum campaign_verdict take(void *self, const struct campaign_task *task, const struct pool_result *result)
{
    struct jar_search *search = self;
    struct guard *guard = search->guard;
    struct guard_target *target = target_of(search, task);
    if (result->answer == NULL) {
        guard_gap(guard, GAP_WORKER_LOST, STATUS_MACHINE, "%s has no result with seed %" G_GUINT64_FORMAT ": %s",
                  target->path, task->seed, result->child->reason);
        campaign_end(&search->campaign, CAMPAIGN_STOPPED, "a worker died");
        return CAMPAIGN_NO_RESULT;
    }
    struct jar_runs runs = jar_runs_read(guard->jars, target, task->seed, result->answer);
    guard->cpu_of_workers += runs.cpu_seconds;
    if (task->count != TRIES_SUSPECT) {
        guard_end_job(guard, &search->shares, target, runs.cpu_seconds);
    }
    take_runs(search, task, &runs);
    jar_runs_clear(&runs);
    return CAMPAIGN_PASSED;
}

static void show_progress(void *self)
{
    const struct jar_search *search = self;
    terminal_progress(guard_share(search->guard), "%s%s",
                      search->tried == NULL ? "searching" : "trying fresh seeds for ",
                      search->tried == NULL ? "" : guard_subject(search->tried->run));
}

/* ---- the search ---- */

static void shrink_suspect(struct jar_search *search, struct suspect *suspect)
{
    struct guard *guard = search->guard;
    double before = guard_cpu_seconds(guard);
    guard_shrink(guard, suspect->run, MAX((int64_t)(SHRINKING_SHARE * (double)guard->budget_us), SHRINKING_LEAST_US));
    search->later_seconds += is_urgent(guard->jars, suspect) ? 0 : guard_cpu_seconds(guard) - before;
    suspect->shrunk = (struct guard_target){.part = PART_SCENARIOS, .path = g_strdup(suspect->run->file)};
    begin_trying(search, suspect);
}

/* The failure is a copy, because shrinking it further must not change the scenario that the counts are of. */
static void take_failure(struct guard *guard, const struct suspect *suspect)
{
    const struct failure_count *count = suspect_main_count(suspect);
    const struct guard_failure *run = suspect->run;
    guard->failure = g_new(struct guard_failure, 1);
    *guard->failure = (struct guard_failure){.target = run->target,
                                             .seed = run->seed,
                                             .jar = run->jar,
                                             .harm = run->harm,
                                             .guarantee = g_strdup(run->guarantee),
                                             .summary = g_strdup(run->summary),
                                             .scenario = g_strdup(run->scenario),
                                             .file = g_strdup(run->file),
                                             .base = count->hits[BASE] == 0 ? BASE_PASSES : BASE_FAILS_LESS};
}

static void conclude(struct guard *guard)
{
    for (guint i = 0; i < guard->jars->suspects->len; i++) {
        const struct suspect *suspect = guard->jars->suspects->pdata[i];
        suspect->run->command = guard_command_of(guard, suspect->run);
        if (!suspect_is_news(guard->jars, suspect)) {
            if (suspect->run->file != NULL) {
                g_unlink(suspect->run->file);
            }
        } else if (suspect->side == CHANGED && suspect->state != SUSPECT_CONFIRMED) {
            outcome_gap(&guard->outcome, GAP_UNKNOWN, guard->is_strict ? STATUS_BROKEN : STATUS_AS_EXPECTED,
                        "whether the change causes '%s' is not decided", suspect->failure.signature);
        }
    }
    if (suspect_to_blame(guard->jars) != NULL) {
        take_failure(guard, suspect_to_blame(guard->jars));
    }
}

void guard_search_jars(struct guard *guard, int64_t reserve_us)
{
    struct jar_search search = {
        .guard = guard, .shares = {.reserve_us = reserve_us}, .next_fresh = guard->seed + FRESH_SEEDS};
    int64_t started_us = g_get_monotonic_time();
    double before = guard_cpu_seconds(guard);
    do {
        if (search.to_shrink != NULL) {
            shrink_suspect(&search, g_steal_pointer(&search.to_shrink));
        }
        search.campaign = (struct campaign){.jobs = guard->jobs,
                                            .self = &search,
                                            .choose = choose,
                                            .work = work,
                                            .take = take,
                                            .progress = show_progress};
        campaign_run(&search.campaign);
        guard->cpu_of_workers = 0;
    } while (search.to_shrink != NULL && !search.has_ended && search.campaign.end == CAMPAIGN_COMPLETE);
    if (guard_left_us(guard) <= reserve_us) {
        double seconds = (double)(g_get_monotonic_time() - started_us) / 1e6;
        guard_note_starving(guard, seconds, seconds * guard->jobs, guard_cpu_seconds(guard) - before);
    }
    conclude(guard);
    if (guard->failure == NULL && !search.has_ended && search.campaign.end == CAMPAIGN_COMPLETE) {
        guard_judge_unchecked(guard);
    }
}
