#include "checker/drivers/shrink/reruns/why.h"

#include "checker/drivers/expect/judged_run.h"
#include "checker/drivers/expect/other_harm.h"
#include "checker/drivers/shrink/reruns/attempt.h"
#include "checker/drivers/shrink/signature.h"
#include "checker/paired.h"
#include "protocol/base/ensure.h"
#include "protocol/base/hash.h"
#include "sim/base/host/parent.h"
#include "sim/base/host/pool.h"
#include "sim/base/host/terminal.h"
#include "sim/plugin/exec/exec.h"
#include "sim/run/apache_servers.h"

#define TRIES 20U          /* the default of steps and samples */
#define TRIES_EXTERNAL 10U /* each copy repeats the run from its start, and its events are slow */

/* ---- copies ------------------------------------------------------------------------------------------------------------ */

/* Each copy has another number, so a time that is tried again gets new samples. */
static uint64_t seed_of(const struct why *why, int64_t at_ns, uint64_t sample)
{
    return hash_finish(hash_mix(hash_mix(hash_mix(HASH_START, why->seed), (uint64_t)at_ns), sample));
}

static bool has_lost_copy(const struct why *why)
{
    return why->outcome.gaps[GAP_WORKER_LOST].count > 0;
}

/* A copy answers with two bytes: its verdict, and whether it has another harm instead. */
static void take_copy(struct why *why, const struct pool_result *result, struct why_point *point)
{
    if (result->answer == NULL) {
        outcome_gap(&why->outcome, GAP_WORKER_LOST, STATUS_MACHINE,
                    "a copy of the run died, so its result is unknown: %s", result->child->reason);
        return;
    }
    if (result->answer->str[0] == VERDICT_UNKNOWN) {
        outcome_gap(&why->outcome, GAP_UNKNOWN, STATUS_AS_EXPECTED,
                    "a copy could not be judged, and counts as not violated");
    }
    why->outcome.checked++;
    point->samples++;
    point->broke += result->answer->str[0] == VERDICT_VIOLATED;
    point->replaced += result->answer->str[1] != 0;
}

/* One pass through the run. */
struct sampling {
    struct why *why;
    const int64_t *times_ns;
    size_t count;
    uint64_t samples; /* at each time */
    GArray *points;   /* takes the results */
};

/* From that time on, a copy of the run draws from another seed. */
struct reseeding {
    int64_t at_ns;
    uint64_t seed;
};

/* With a simulation, each copy is a fork of it, in which this returns at once.  Without one, the pool has workers. */
static void sample_at(const struct sampling *sampling, struct worker_pool *pool, struct simulation *simulation,
                      int64_t at_ns)
{
    struct why *why = sampling->why;
    struct why_point point = {.time_ns = at_ns};
    uint64_t first = why->outcome.asked;
    why->outcome.asked += sampling->samples;
    for (uint64_t started = 0; point.samples < sampling->samples && !has_lost_copy(why);) {
        for (; started < sampling->samples && pool_has_room(pool); started++) {
            const struct reseeding reseeding = {at_ns, seed_of(why, at_ns, first + started)};
            if (simulation == NULL) {
                pool_ask(pool, &reseeding, sizeof reseeding);
                continue;
            }
            struct child *copy = child_fork(&(struct child_options){0});
            if (copy == NULL) {
                why->is_copy = true;
                simulation_reseed(simulation, reseeding.seed);
                return;
            }
            pool_add(pool, copy, NULL, 0);
        }
        const struct pool_result *result = pool_next(pool);
        if (result != NULL) {
            take_copy(why, result, &point);
        }
        uint64_t times = why->steps + why->steps / 2;
        terminal_progress(why->points->len / (double)times, "%u of %" G_GUINT64_FORMAT " times tried", why->points->len,
                          times);
    }
    if (!has_lost_copy(why)) {
        g_array_append_val(sampling->points, point);
    }
}

static void sample_here(void *self, struct simulation *simulation, int64_t at_ns)
{
    const struct sampling *sampling = self;
    struct why *why = sampling->why;
    if (!why->is_copy && !has_lost_copy(why)) {
        struct worker_pool *pool = pool_new(&(struct pool_options){.jobs = why->jobs, .is_unordered = true});
        sample_at(sampling, pool, simulation, at_ns);
        if (!why->is_copy) {
            pool_free(pool);
        }
    }
}

static void add_answer(GString *answer, const struct why *why, const struct record *record)
{
    const struct verdict_row *row = verdict_named(record, why->guarantee);
    bool is_unknown = row != NULL && row->verdict == VERDICT_UNKNOWN;
    bool is_violated = why->signature.check != NULL ? finding_with_signature(record, &why->signature) != NULL
                                                    : violation_of(record, why->guarantee) != NULL;
    g_string_append_c(answer, is_violated ? VERDICT_VIOLATED : is_unknown ? VERDICT_UNKNOWN : VERDICT_HOLDS);
    const struct finding *finding = main_finding(why->record, why->guarantee);
    g_string_append_c(answer, !is_violated && has_other_harm(finding, record) ? 1 : 0);
}

static void reseed(void *self, struct simulation *simulation, int64_t at_ns)
{
    (void)at_ns;
    simulation_reseed(simulation, ((const struct reseeding *)self)->seed);
}

/* A fork would have to start a program again and repeat its inputs.  A worker keeps the program's process. */
static void repeat_and_reseed(void *self, const void *question, GString *answer)
{
    const struct why *why = self;
    struct reseeding reseeding = *(const struct reseeding *)question;
    struct simulation_options options = run_simulation_options(why->options, why->seed, RECORD_OPS);
    options.pause = reseed;
    options.pause_self = &reseeding;
    options.pauses_ns = &reseeding.at_ns;
    options.pause_count = 1;
    GError *error = NULL;
    g_autoptr(owned_record) record = judged_rerun(why->scenario, &options, &error);
    if (record == NULL) {
        host_machine_failed(error->message);
    }
    add_answer(answer, why, record);
}

/* Runs the scenario; copies never come back from here. */
static bool run(struct sampling *sampling, struct record *record, GError **error)
{
    struct why *why = sampling->why;
    size_t count = sampling->count;
    const struct scenario *scenario = why->scenario;
    bool is_shown = count == 0 && scenario->plugins.program != NULL; /* the command shows its messages */
    struct simulation_options options =
        run_simulation_options(why->options, why->seed, is_shown ? RECORD_MESSAGES : RECORD_OPS);
    options.pause = sample_here;
    options.pause_self = sampling;
    options.pauses_ns = sampling->times_ns;
    options.pause_count = count;
    const struct judging judging = {.repeats = count == 0 ? REPEATS_AS_NEEDED : REPEATS_NEVER};
    bool ok = judged_run(scenario, &options, judging, record, error);
    if (why->is_copy && !ok) {
        host_machine_failed((*error)->message);
    }
    if (why->is_copy) {
        GString *answer = g_string_new(NULL);
        add_answer(answer, why, record);
        parent_answer(answer->str, answer->len);
        parent_leave();
    }
    return ok;
}

static bool sample(struct sampling *sampling, GError **error)
{
    struct why *why = sampling->why;
    if (exec_has_programs(why->scenario->plugins.program) ||
        apache_servers_asked(why->scenario, &why->options->settings)) {
        struct worker_pool *pool = pool_new(&(struct pool_options){
            .jobs = why->jobs, .work = repeat_and_reseed, .self = why, .workers_last = true, .is_unordered = true});
        for (size_t i = 0; i < sampling->count && !has_lost_copy(why); i++) {
            sample_at(sampling, pool, NULL, sampling->times_ns[i]);
        }
        pool_free(pool);
        return true;
    }
    struct record *record = record_new();
    bool ok = has_lost_copy(sampling->why) || run(sampling, record, error);
    record_free(record);
    return ok;
}

static gint compare_points(gconstpointer a, gconstpointer b)
{
    const struct why_point *left = a;
    const struct why_point *right = b;
    return (left->time_ns > right->time_ns) - (left->time_ns < right->time_ns);
}

/* Adds so many points, evenly from the first time on and before the second. */
static bool add_points(struct why *why, int64_t from_ns, int64_t until_ns, uint64_t count, GError **error)
{
    g_autofree int64_t *times_ns = g_new(int64_t, count);
    for (uint64_t i = 0; i < count; i++) {
        times_ns[i] = from_ns + (until_ns - from_ns) / (int64_t)count * (int64_t)i;
    }
    bool ok = sample(&(struct sampling){why, times_ns, (size_t)count, why->samples, why->points}, error);
    g_array_sort(why->points, compare_points);
    return ok;
}

/* ---- the answer -------------------------------------------------------------------------------------------------------- */

/* Returns the point after `first` from which on the share is higher, or 0.  It is where two levels explain the points
 * best (least squares), so that the noise of two neighbours does not decide. */
static guint steepest(const struct why *why, guint first, guint count)
{
    double all = 0;
    double seen = 0;
    guint found = 0;
    double best = 0;
    const struct why_point *points = why_point(why, first);
    for (guint i = 0; i < count; i++) {
        all += why_share(&points[i]);
    }
    for (guint i = 1; i < count; i++) {
        seen += why_share(&points[i - 1]);
        double rise = (all - seen) / (count - i) - seen / i;
        double explained = rise * rise * i * (count - i);
        if (rise > 0 && points[i].broke > points[i - 1].broke && explained > best) {
            best = explained;
            found = first + i;
        }
    }
    return found;
}

/* The steepest of many noisy intervals always looks like a step, so only new samples can confirm it. */
static bool confirm(struct why *why, guint from, guint until, GError **error)
{
    const int64_t times_ns[] = {why_point(why, from)->time_ns, why_point(why, until)->time_ns};
    g_autoptr(GArray) ends = g_array_new(FALSE, FALSE, sizeof(struct why_point));
    bool ok = sample(&(struct sampling){why, times_ns, 2, 2 * why->samples, ends}, error);
    if (ends->len == 2) {
        why->before = g_array_index(ends, struct why_point, 0);
        why->after = g_array_index(ends, struct why_point, 1);
        size_t broke = (size_t)why->after.broke, after = (size_t)why->after.samples,
               before = (size_t)why->before.samples;
        why->has_step = share_is_larger(broke, after, (size_t)why->before.broke, before);
        why->only_changes_harm =
            why->has_step && !share_is_larger(broke, after, (size_t)(why->before.broke + why->before.replaced), before);
    }
    return ok;
}

/* Looks closer at the interval before a point.  If the rise in it is gradual, the whole interval is the step. */
static bool find_step(struct why *why, guint at, GError **error)
{
    int64_t from_ns = why_point(why, at - 1)->time_ns, until_ns = why_point(why, at)->time_ns;
    guint closer = (guint)why->steps / 2;
    bool ok = add_points(why, from_ns + (until_ns - from_ns) / (closer + 1), until_ns, closer, error);
    if (!ok || has_lost_copy(why)) {
        return ok;
    }
    guint step = steepest(why, at - 1, closer + 2);
    return (step == 0 || confirm(why, step - 1, step, error)) &&
           (why->has_step || confirm(why, at - 1, at + closer, error));
}

/* Adds the last point.  The finding's evidence may end before the violation is certain, as that of a wait does. */
static bool add_end(struct why *why, const struct verdict_row *row, GError **error)
{
    int64_t from_ns, until_ns, last_ns = MAX(why->record->run.simulated_ns - 1, 0);
    finding_window(finding_of(why->record, row), &from_ns, &until_ns);
    for (int64_t end_ns = until_ns - FINDING_AFTER_NS + 1, further_ns = NS_PER_SECOND; end_ns < last_ns;
         further_ns *= 2) {
        bool ok = add_points(why, end_ns, end_ns, 1, error);
        if (!ok || why->points->len == 0 || why_point(why, 0)->broke == why->samples) {
            return ok;
        }
        g_array_set_size(why->points, 0);
        end_ns += further_ns;
    }
    return add_points(why, last_ns, last_ns, 1, error);
}

static bool sample_all(struct why *why, const struct verdict_row *row, GError **error)
{
    bool ok = add_end(why, row, error) &&
              (why->points->len == 0 || add_points(why, 0, why_point(why, 0)->time_ns, why->steps - 1, error));
    if (!ok || has_lost_copy(why)) {
        return ok;
    }
    if (why->points->len < 2) {
        outcome_gap(&why->outcome, GAP_NOTHING_TO_CHECK, STATUS_BROKEN,
                    "there is nothing to explain: the run ends at once");
        return true;
    }
    guint at = steepest(why, 0, why->points->len);
    return at == 0 || find_step(why, at, error);
}

bool why_find(struct why *why, GError **error)
{
    const struct plugin_program *program = why->scenario->plugins.program;
    uint64_t tries = attempt_is_external(why->scenario, why->options) ? TRIES_EXTERNAL : TRIES;
    why->steps = why->steps == 0 ? tries : why->steps;
    why->samples = why->samples == 0 ? tries : why->samples;
    why->record = record_new();
    why->points = g_array_new(FALSE, FALSE, sizeof(struct why_point));
    if (!run(&(struct sampling){.why = why}, why->record, error)) {
        return false;
    }
    const struct verdict_row *row = main_violation(why->record, why->guarantee);
    if (row == NULL) {
        outcome_gap(&why->outcome, GAP_NOTHING_TO_CHECK, STATUS_BROKEN,
                    "there is nothing to explain: with this seed, %s violated",
                    why->guarantee == NULL ? "no guarantee is" : "this guarantee is not");
        return true;
    }
    g_free(why->guarantee);
    why->guarantee = record_copy(why->record, row->guarantee);
    if (program_has_streams(program)) { /* all its exceptions and deadlocks violate the same guarantee */
        why->signature = finding_signature(finding_of(why->record, row));
        why->signature.trait = NULL;
    }
    bool ok = sample_all(why, row, error);
    terminal_progress_end();
    ensure(!why->is_copy && why->outcome.checked <= why->outcome.asked);
    return ok;
}

void why_clear(struct why *why)
{
    g_free(why->guarantee);
    record_free(why->record);
    g_array_free(why->points, TRUE);
    outcome_clear(&why->outcome);
}
