#include "checker/shrink/reruns/why.h"

#include "checker/expect/repeatable.h"
#include "checker/passes/check_all.h"
#include "checker/shrink/signature.h"
#include "protocol/base/ensure.h"
#include "protocol/base/hash.h"
#include "sim/host/parent.h"
#include "sim/host/pool.h"
#include "sim/host/terminal.h"

#define TRIES 20U          /* the default of steps and samples */
#define TRIES_EXTERNAL 10U /* each copy starts the program again, and its events are slow */

/* ---- copies ------------------------------------------------------------------------------------------------------------ */

static uint64_t seed_of(const struct why *why, int64_t at_ns, uint64_t sample)
{
    return hash_finish(hash_mix(hash_mix(hash_mix(HASH_START, why->seed), (uint64_t)at_ns), sample));
}

static bool has_lost_copy(const struct why *why)
{
    return why->outcome.gaps[GAP_WORKER_LOST].count > 0;
}

/* A copy answers with one byte, which is its verdict. */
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
}

/* In a copy returns at once, with other chances. */
static void sample_here(void *self, struct simulation *simulation, int64_t at_ns)
{
    struct why *why = self;
    if (why->is_copy || has_lost_copy(why)) {
        return;
    }
    struct why_point point = {.time_ns = at_ns};
    struct worker_pool *pool = pool_new(&(struct pool_options){.jobs = why->jobs, .is_unordered = true});
    for (uint64_t started = 0; point.samples < why->samples && !has_lost_copy(why);) {
        for (; started < why->samples && pool_has_room(pool); started++) {
            struct child *copy = child_fork(&(struct child_options){0});
            if (copy == NULL) {
                why->is_copy = true;
                simulation_reseed(simulation, seed_of(why, at_ns, started));
                return;
            }
            pool_add(pool, copy, NULL, 0);
        }
        const struct pool_result *result = pool_next(pool);
        if (result != NULL) {
            take_copy(why, result, &point);
        }
        terminal_progress("%u of %" G_GUINT64_FORMAT " times tried", why->points->len, why->steps + why->steps / 2);
    }
    pool_free(pool);
    if (!has_lost_copy(why)) {
        g_array_append_val(why->points, point);
    }
}

/* Runs the scenario; copies never come back from here. */
static bool run(struct why *why, struct record *record, const int64_t *pauses_ns, size_t count, GError **error)
{
    const struct scenario *scenario = why->scenario;
    bool is_shown = count == 0 && scenario->plugins.program != NULL; /* the command shows its messages */
    const struct simulation_options options = {
        .seed = why->seed,
        .level = is_shown ? RECORD_MESSAGES : RECORD_OPS,
        .flaws = why->options->flaws,
        .settings = &why->options->settings,
        .version = program_version,
        .pause = sample_here,
        .pause_self = why,
        .pauses_ns = pauses_ns,
        .pause_count = count,
    };
    bool ok = count == 0 ? repeatable_run(scenario, &options, record, error)
                         : simulation_run(scenario, &options, record, error);
    if (ok && count > 0) {
        check_all(record);
    }
    if (why->is_copy && !ok) {
        host_machine_failed((*error)->message);
    }
    if (why->is_copy) {
        const struct verdict_row *row = verdict_named(record, why->guarantee);
        bool is_unknown = row != NULL && row->verdict == VERDICT_UNKNOWN;
        const char verdict = violation_of(record, why->guarantee) != NULL ? VERDICT_VIOLATED
                             : is_unknown                                 ? VERDICT_UNKNOWN
                                                                          : VERDICT_HOLDS;
        parent_answer(&verdict, 1);
        parent_leave();
    }
    return ok;
}

/* At so many times, evenly between two. */
static bool sample_between(struct why *why, int64_t from_ns, int64_t until_ns, uint64_t steps, GError **error)
{
    int64_t *pauses_ns = g_new(int64_t, steps + 1);
    for (uint64_t i = 0; i < steps; i++) {
        pauses_ns[i] = from_ns + (until_ns - from_ns) / (int64_t)(steps + 1) * (int64_t)(i + 1);
    }
    struct record *record = record_new();
    bool ok = run(why, record, pauses_ns, steps, error);
    record_free(record);
    g_free(pauses_ns);
    return ok;
}

/* ---- the answer -------------------------------------------------------------------------------------------------------- */

static gint compare_points(gconstpointer a, gconstpointer b)
{
    const struct why_point *left = a;
    const struct why_point *right = b;
    return (left->time_ns > right->time_ns) - (left->time_ns < right->time_ns);
}

/* The index of the point from which on the share is higher than before: where two levels explain the points best (least squares), so that the
 * noise of two neighbours does not decide it; 0: it does not rise. */
static guint steepest(const struct why *why)
{
    double all = 0;
    double seen = 0;
    guint found = 0;
    double best = 0;
    guint count = why->points->len;
    for (guint i = 0; i < count; i++) {
        all += why_share(why_point(why, i));
    }
    for (guint i = 1; i < count; i++) {
        seen += why_share(why_point(why, i - 1));
        double rise = (all - seen) / (count - i) - seen / i;
        double explained = rise * rise * i * (count - i);
        bool rises_here = why_share(why_point(why, i)) > why_share(why_point(why, i - 1));
        if (rise > 0 && rises_here && explained > best) {
            best = explained;
            found = i;
        }
    }
    return found;
}

/* First over the whole run, then closer where the probability rises most. */
static bool sample_all(struct why *why, int64_t end_ns, GError **error)
{
    if (!sample_between(why, 0, end_ns, why->steps, error)) {
        return false;
    }
    if (has_lost_copy(why)) {
        return true;
    }
    if (why->points->len < 2) {
        outcome_gap(&why->outcome, GAP_NOTHING_TO_CHECK, STATUS_BROKEN,
                    "there is nothing to explain: the run ends at once");
        return true;
    }
    guint at = MAX(steepest(why), 1);
    int64_t from_ns = why_point(why, at - 1)->time_ns;
    int64_t until_ns = why_point(why, at)->time_ns;
    bool ok = sample_between(why, from_ns, until_ns, why->steps / 2, error);
    g_array_sort(why->points, compare_points);
    return ok;
}

/* After it has happened the rest of the run tells nothing. */
static int64_t end_of_story(const struct record *record, const struct verdict_row *row)
{
    int64_t from_ns, until_ns;
    finding_window(finding_of(record, row), &from_ns, &until_ns);
    return MIN(until_ns, record->run.simulated_ns);
}

bool why_find(struct why *why, GError **error)
{
    const struct plugin_program *program = why->scenario->plugins.program;
    uint64_t tries = program != NULL && program_is_external(program) ? TRIES_EXTERNAL : TRIES;
    why->steps = why->steps == 0 ? tries : why->steps;
    why->samples = why->samples == 0 ? tries : why->samples;
    why->outcome.asked = (why->steps + why->steps / 2) * why->samples;
    why->record = record_new();
    why->points = g_array_new(FALSE, FALSE, sizeof(struct why_point));
    if (!run(why, why->record, NULL, 0, error)) {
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
    bool ok = sample_all(why, end_of_story(why->record, row), error);
    terminal_progress_end();
    ensure(!why->is_copy && why->outcome.checked <= why->outcome.asked);
    why->step = steepest(why);
    return ok;
}

void why_clear(struct why *why)
{
    g_free(why->guarantee);
    record_free(why->record);
    g_array_free(why->points, TRUE);
    outcome_clear(&why->outcome);
}
