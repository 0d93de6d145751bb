#include "checker/drivers/campaign/compare/compare.h"

#include <string.h>

#include "checker/drivers/campaign/compare/differences.h"
#include "checker/drivers/campaign/compare/first_difference.h"
#include "checker/drivers/campaign/compare/remarks.h"
#include "checker/drivers/campaign/compare/runs.h"
#include "checker/drivers/campaign/compare/side.h"
#include "checker/drivers/runs/run_options.h"
#include "checker/drivers/runs/scenario_files.h"
#include "protocol/base/ensure.h"
#include "sim/base/host/interrupt.h"
#include "sim/base/host/scratch.h"
#include "sim/base/text/plural.h"

#define HISTORIES_MAX 20 /* pairs that are read in search of a first difference */

/* A seed whose two runs have different digests. */
struct suspect {
    guint scenario, index;
    uint64_t nodes, events;
};

struct census {
    GArray *suspects;
    guint inside;  /* runs that differ only in what is not behaviour */
    guint errors;  /* seeds without a result on either side */
    guint active;  /* seeds in which something happened */
    guint changed; /* seeds that are known to differ */
};

static bool was_stopped(const struct comparison *comparison)
{
    return interrupt_came() != 0 || outcome_status(&comparison->outcome) == STATUS_MACHINE;
}

/* ---- which runs differ ---- */

/* The text of an error may name a line of the source. */
static bool have_same_verdict(const struct side_run *base, const struct side_run *changed)
{
    return base->verdict == changed->verdict || (base->has_error && changed->has_error);
}

/* A build has to repeat everything, and not only its behaviour. */
static bool is_repeated(const struct side_run *base, const struct side_run *changed)
{
    return base->figures.digest == changed->figures.digest && base->figures.by_bytes == changed->figures.by_bytes;
}

static void count_seed(struct comparison *comparison, guint which, guint index, struct census *census)
{
    struct compared_scenario *scenario = &comparison->scenarios[which];
    const struct side_run *base = run_at(scenario, BASE, index), *changed = run_at(scenario, CHANGED, index);
    bool is_alike = comparison->is_of_itself ? is_repeated(base, changed) : behave_alike(base, changed);
    bool has_results = !base->has_error && !changed->has_error;
    if (!have_same_verdict(base, changed)) {
        const struct verdict_change change = {comparison->order->first_seed + index, {base->verdict, changed->verdict}};
        g_array_append_val(scenario->verdict_changes, change);
    }
    if (!is_alike && has_results) {
        const struct suspect suspect = {which, index, MAX(base->figures.nodes, changed->figures.nodes),
                                        changed->figures.events};
        g_array_append_val(census->suspects, suspect);
    }
    scenario->different_runs += !have_same_verdict(base, changed) || (!is_alike && has_results);
    census->changed += !have_same_verdict(base, changed) || (!is_alike && comparison->is_of_itself);
    census->inside += is_alike && base->figures.digest != changed->figures.digest;
    census->active += has_results && base->figures.events > 0 && changed->figures.events > 0;
    if (base->has_error && changed->has_error && census->errors++ == 0) {
        remark_gap(comparison, GAP_WORKER_LOST, STATUS_BROKEN, NULL,
                   "seed %" G_GUINT64_FORMAT " of %s cannot be compared, because both sides have %s",
                   comparison->order->first_seed + index, scenario->name, changed->verdict);
    }
}

static gint compare_sizes(gconstpointer a, gconstpointer b)
{
    const struct suspect *left = a, *right = b;
    if (left->nodes != right->nodes) {
        return left->nodes < right->nodes ? -1 : 1;
    }
    return (left->events > right->events) - (left->events < right->events);
}

/* If no history is read, the sides' digests of their behaviour decide. */
static bool digests_decide(const struct comparison *comparison)
{
    return was_stopped(comparison) && comparison->sides[BASE].has_measures && comparison->sides[CHANGED].has_measures;
}

/* Looks at the smallest runs first.  A pair of histories without a first difference clears its seed. */
static bool look_for_first_difference(struct comparison *comparison, struct census *census, GError **error)
{
    g_array_sort(census->suspects, compare_sizes);
    guint most = comparison->order->reads_no_histories ? 0 : comparison->is_of_itself ? 3 : HISTORIES_MAX;
    for (guint i = 0; i < most && census->suspects->len > 0 && !was_stopped(comparison); i++) {
        const struct suspect suspect = g_array_index(census->suspects, struct suspect, 0);
        struct compared_scenario *scenario = &comparison->scenarios[suspect.scenario];
        if (!first_difference_find(comparison, suspect.scenario, comparison->order->first_seed + suspect.index,
                                   error)) {
            return false;
        }
        if (comparison->first_difference != NULL) {
            return true;
        }
        g_array_remove_index(census->suspects, 0);
        if (!comparison->is_of_itself) {
            census->inside++;
            scenario->different_runs -=
                have_same_verdict(run_at(scenario, BASE, suspect.index), run_at(scenario, CHANGED, suspect.index));
        }
    }
    return true;
}

/* ---- what follows from that ---- */

static void decide_behaviour(struct comparison *comparison, const struct census *census)
{
    if (comparison->first_difference != NULL || census->changed > 0 ||
        (digests_decide(comparison) && census->suspects->len > 0)) {
        comparison->behaviour = BEHAVIOUR_DIFFERENT;
    } else if (was_stopped(comparison) || census->errors > 0) {
        comparison->behaviour = BEHAVIOUR_UNKNOWN;
    } else if (census->suspects->len > 0 && comparison->order->reads_no_histories) {
        comparison->behaviour = BEHAVIOUR_UNKNOWN;
        remark_gap(comparison, GAP_BUDGET, comparison->order->may_lack_seeds ? STATUS_AS_EXPECTED : STATUS_BROKEN,
                   "Allow more time, or run 'zksim compare'.",
                   "the digests of %s differ, but no time was left to see whether the behaviour does",
                   COUNTED(census->suspects->len, "run"));
    } else if (census->suspects->len > 0) {
        comparison->behaviour = BEHAVIOUR_UNKNOWN;
        remark_gap(comparison, GAP_BUDGET, STATUS_BROKEN,
                   "Compare at most " G_STRINGIFY(HISTORIES_MAX) " seeds at a time to have them all read.",
                   "the digests of %s differ, but the histories of the %d smallest show the same behaviour",
                   COUNTED(census->suspects->len, "more run"), HISTORIES_MAX);
    } else if (census->active == 0) {
        comparison->behaviour = BEHAVIOUR_UNKNOWN;
        remark_gap(comparison, GAP_NOTHING_TO_CHECK, STATUS_BROKEN, NULL,
                   "no node did anything in these runs, so there is nothing to compare");
    } else {
        comparison->behaviour = BEHAVIOUR_SAME;
    }
    if (interrupt_came() != 0) {
        remark_gap(comparison, GAP_INTERRUPTED, STATUS_BROKEN, NULL, "the comparison was interrupted by signal %d",
                   interrupt_came());
    }
    if (comparison->behaviour == BEHAVIOUR_DIFFERENT && comparison->is_of_itself) {
        remark_failure(comparison, "the same program ran the same seed in two ways, so it is not deterministic");
    } else if (comparison->behaviour == BEHAVIOUR_DIFFERENT && comparison->order->wants_same) {
        remark_failure(comparison, "the sides behave differently, which --same forbids");
    }
    if (census->inside > 0 && comparison->behaviour == BEHAVIOUR_SAME) {
        remark_note(comparison,
                    "in %s only the digests differ. They also cover printed lines, the layout of structs, the "
                    "bytes in files and the numbers of timers",
                    COUNTED(census->inside, "run"));
    }
}

/* If the base fails too, other draws move its failures to other seeds.  The measure failed-runs then compares them. */
static void tell_of_new_failures(struct comparison *comparison, const struct compared_scenario *scenario)
{
    guint failed[SIDE_COUNT] = {0};
    for (guint i = 0; i < scenario->seeds; i++) {
        failed[BASE] += run_at(scenario, BASE, i)->has_failed;
        failed[CHANGED] += run_at(scenario, CHANGED, i)->has_failed;
    }
    /* Apache's server has bugs, which other timing moves to other seeds. */
    bool is_worse = comparison->sides[BASE].has_jar
                        ? share_is_larger(failed[CHANGED], scenario->seeds, failed[BASE], scenario->seeds)
                        : failed[CHANGED] > 0 && failed[BASE] == 0;
    if (is_worse) {
        g_autofree char *of_base = failed[BASE] == 0 ? g_strdup("none") : g_strdup_printf("%u", failed[BASE]);
        remark_failure(comparison, "the new side fails %u of %s of %s, and the base fails %s", failed[CHANGED],
                       COUNTED(scenario->seeds, "run"), scenario->name, of_base);
    } else if (failed[BASE] + failed[CHANGED] > 0) {
        remark_note(comparison, "the base fails %u of %s of %s, and the new side fails %u", failed[BASE],
                    COUNTED(scenario->seeds, "run"), scenario->name, failed[CHANGED]);
    }
}

static void tell_of_releases(struct comparison *comparison)
{
    const struct side *sides = comparison->sides;
    for (guint i = 0; i < SIDE_COUNT; i++) {
        if (!sides[i].has_measures) {
            remark_gap(comparison, GAP_LEFT_OUT, STATUS_AS_EXPECTED,
                       "Only longest-outage, sessions-lost and failed-runs can be compared.",
                       "the %s side is a release without measures", sides[i].name);
        }
    }
    if (sides[BASE].simulation != sides[CHANGED].simulation) {
        remark_note(comparison, "the sides have different versions of the simulation, so a difference may come from "
                                "the simulator and not from the protocol");
    }
}

static void count_runs(struct comparison *comparison, const struct census *census)
{
    struct check_outcome *outcome = &comparison->outcome;
    outcome->asked = MAX(comparison->order->seed_count * comparison->scenario_count, comparison->runs);
    outcome->checked = comparison->runs - census->errors;
    if (comparison->runs < outcome->asked && !was_stopped(comparison)) {
        remark_gap(comparison, GAP_BUDGET, STATUS_AS_EXPECTED, NULL, "the time was over after %u of %s",
                   comparison->runs, COUNTED(outcome->asked, "run"));
    }
}

/* A failure of the machine becomes a gap.  An interrupt also ends the children, so their errors say nothing then. */
static bool goes_on(struct comparison *comparison, enum gap_kind kind, bool ok, GError **error)
{
    if (!ok && interrupt_came() == 0) {
        if (status_of_error(*error) != STATUS_MACHINE) {
            return false;
        }
        remark_gap(comparison, kind, STATUS_MACHINE, NULL, "%s", (*error)->message);
    }
    g_clear_error(error);
    return true;
}

static bool compare(struct comparison *comparison, const struct threshold *thresholds, GError **error)
{
    if (!goes_on(comparison, GAP_WORKER_LOST, sides_prepare(comparison, error) && runs_perform(comparison, error),
                 error)) {
        return false;
    }
    g_autoptr(GArray) suspects = g_array_new(FALSE, FALSE, sizeof(struct suspect));
    struct census census = {.suspects = suspects};
    for (guint i = 0; i < comparison->scenario_count; i++) {
        for (guint k = 0; k < comparison->scenarios[i].seeds; k++) {
            count_seed(comparison, i, k, &census);
        }
    }
    if (!goes_on(comparison, GAP_OUTPUT_LOST, look_for_first_difference(comparison, &census, error), error)) {
        return false;
    }
    decide_behaviour(comparison, &census);
    for (guint i = 0; i < comparison->scenario_count; i++) {
        comparison->different_runs += comparison->scenarios[i].different_runs;
        tell_of_new_failures(comparison, &comparison->scenarios[i]);
    }
    if (comparison->behaviour == BEHAVIOUR_DIFFERENT) {
        tell_of_releases(comparison);
    }
    differences_find(comparison, thresholds);
    count_runs(comparison, &census);
    ensure(comparison->different_runs <= comparison->runs);
    ensure((comparison->failures->len == 0) == (outcome_status(&comparison->outcome) == STATUS_AS_EXPECTED));
    return true;
}

/* ---- before and after ---- */

static struct comparison *comparison_new(const struct compare_order *order)
{
    struct comparison *comparison = g_new0(struct comparison, 1);
    comparison->order = order;
    comparison->scenario_count = g_strv_length(order->scenarios);
    comparison->scenarios = g_new0(struct compared_scenario, comparison->scenario_count + 1);
    comparison->failures = g_ptr_array_new_with_free_func(g_free);
    comparison->notes = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < comparison->scenario_count; i++) {
        comparison->scenarios[i] = (struct compared_scenario){
            .name = scenario_to_type(order->scenarios[i]),
            .runs = {g_array_new(FALSE, TRUE, sizeof(struct side_run)),
                     g_array_new(FALSE, TRUE, sizeof(struct side_run))},
            .verdict_changes = g_array_new(FALSE, FALSE, sizeof(struct verdict_change)),
            .differences = g_array_new(FALSE, FALSE, sizeof(struct difference)),
        };
    }
    return comparison;
}

void comparison_free(struct comparison *comparison)
{
    if (comparison == NULL) {
        return;
    }
    for (guint i = 0; i < comparison->scenario_count; i++) {
        struct compared_scenario *scenario = &comparison->scenarios[i];
        g_free(scenario->name);
        g_array_unref(scenario->runs[BASE]);
        g_array_unref(scenario->runs[CHANGED]);
        g_array_unref(scenario->verdict_changes);
        g_array_unref(scenario->differences);
    }
    side_clear(&comparison->sides[BASE]);
    side_clear(&comparison->sides[CHANGED]);
    outcome_clear(&comparison->outcome);
    first_difference_free(comparison->first_difference);
    g_ptr_array_unref(comparison->failures);
    g_ptr_array_unref(comparison->notes);
    g_free(comparison->scenarios);
    g_free(comparison);
}

bool compare_check_thresholds(char *const *texts, GError **error)
{
    struct threshold thresholds[MEASURES_COMPARED];
    return thresholds_parse(texts, thresholds, error);
}

struct comparison *compare_run(const struct compare_order *order, GError **error)
{
    struct threshold thresholds[MEASURES_COMPARED];
    if (order->seed_count * g_strv_length(order->scenarios) > COMPARE_RUNS_MAX) {
        g_set_error(error, USAGE_ERROR, 0, "--seeds: a comparison has at most %u runs of each side; use fewer seeds",
                    COMPARE_RUNS_MAX);
        return NULL;
    }
    if (!thresholds_parse(order->thresholds, thresholds, error) ||
        !first_difference_check_folder(order->folder, error)) {
        return NULL;
    }
    struct comparison *comparison = comparison_new(order);
    comparison->scratch = scratch_folder(error);
    bool ok = comparison->scratch != NULL && compare(comparison, thresholds, error);
    g_clear_pointer(&comparison->scratch, scratch_remove);
    if (!ok) {
        g_clear_pointer(&comparison, comparison_free);
    }
    return comparison;
}
