#include "checker/campaign/run_regression.h"

#include <string.h>

#include "checker/expect/regression.h"
#include "checker/passes/check_all.h"
#include "protocol/base/random.h"
#include "sim/host/terminal.h"
#include "sim/run/saved_simulation.h"

#define SHIFT_LEAST_NS INT64_C(100000)
#define SHIFT_DOUBLINGS 13U /* up to 0.8 s */

struct trial {
    bool shifts;      /* the times of faults, for each seed by another amount */
    int64_t shift_ns; /* the last one */
    uint64_t tried;   /* seeds */
    uint64_t judged;  /* of those: the guarantee had a verdict, in a run that was whole */
    uint64_t seed;    /* the last one */
    bool was_checked; /* in some of them the guarantee had something to check */
    GString *broke;   /* in that one; empty: nothing did */
};

/* ---- other times ------------------------------------------------------------------------------------------------------- */

static struct scenario_fault *fault_at(const struct scenario *scenario, guint index)
{
    return &g_array_index(scenario->faults, struct scenario_fault, index);
}

static bool is_timed(const struct scenario_fault *fault)
{
    return fault->trigger == TRIGGER_AT && fault->at_ns > 0;
}

/* Shrinking replaces "when this message is sent" by a time, which the message need not keep.  Times that people chose stay. */
static bool has_saved_times(const struct scenario *scenario)
{
    bool any = false;
    for (guint i = 0; i < scenario->faults->len; i++) {
        any |= is_timed(fault_at(scenario, i));
    }
    return any && !scenario->has_chaos && simulation_of_scenario(scenario) != 0;
}

/* Earlier or later, and every order of magnitude as often: nobody knows how far the moment has moved. */
static int64_t draw_shift(uint64_t seed)
{
    struct random random;
    random_seed(&random, seed);
    uint64_t steps = UINT64_C(1) << random_below(&random, SHIFT_DOUBLINGS);
    int64_t shift_ns = SHIFT_LEAST_NS * (int64_t)(steps + random_below(&random, steps));
    return random_below(&random, 2) == 0 ? -shift_ns : shift_ns;
}

/* All by the same time, so that their order stays; returns by which, for none comes before the start. */
static int64_t shift_faults(struct scenario *scenario, int64_t shift_ns)
{
    for (guint i = 0; i < scenario->faults->len; i++) {
        if (is_timed(fault_at(scenario, i)) && fault_at(scenario, i)->at_ns + shift_ns <= 0) {
            shift_ns = -shift_ns;
        }
    }
    for (guint i = 0; i < scenario->faults->len; i++) {
        fault_at(scenario, i)->at_ns += is_timed(fault_at(scenario, i)) ? shift_ns : 0;
    }
    scenario->quiet_from_ns += scenario->quiet_from_ns != 0 ? MAX(shift_ns, 0) : 0;
    scenario->run_for_ns += MAX(shift_ns, 0);
    return shift_ns;
}

/* ---- other seeds ------------------------------------------------------------------------------------------------------- */

/* It parses the text again, because the file may have been a pipe. */
static bool try_seed(const struct regression_order *order, const struct run_options *options, struct trial *trial,
                     struct record *record, GError **error)
{
    const struct scenario *saved = order->scenario;
    struct scenario *scenario =
        scenario_parse(saved->name, saved->text, strlen(saved->text), trial->seed, run_vocabulary(), error);
    if (scenario == NULL) {
        return false;
    }
    if (options->without_flaws) {
        scenario_remove_flaws(scenario);
    }
    if (trial->shifts) {
        trial->shift_ns = shift_faults(scenario, draw_shift(trial->seed));
    }
    const struct simulation_options simulation = {
        .seed = trial->seed,
        .level = RECORD_OPS,
        .flaws = options->flaws,
        .settings = &options->settings,
        .version = program_version,
        .load_disks = options->load_disks,
    };
    repeat_now_running(saved->name, trial->seed, options);
    bool ok = run_add_own(scenario, options, error) && simulation_run(scenario, &simulation, record, error);
    if (ok) {
        const struct regression regression = {.scenario = scenario};
        check_all(record);
        regression_add_violations(trial->shifts ? &regression : NULL, record, trial->broke);
        trial->tried++;
        trial->was_checked |= regression_was_checked(&regression, record);
        trial->judged += regression_is_judged(&regression, record);
    }
    repeat_now_running(NULL, 0, NULL);
    scenario_free(scenario);
    return ok;
}

/* The seeds that the file names and those after them, until one breaks something.  `done`: one to leave out, or NULL. */
static bool try_seeds(const struct regression_order *order, const struct run_options *options, const uint64_t *done,
                      struct trial *trial, GError **error)
{
    struct record *record = record_new();
    uint64_t next = order->scenario->has_seeds ? order->scenario->first_seed : 1;
    bool ok = true;
    for (; ok && trial->tried < order->tries && trial->broke->len == 0; next++) {
        if (done == NULL || next != *done) {
            trial->seed = next;
            terminal_progress("%" G_GUINT64_FORMAT " of %" G_GUINT64_FORMAT " seeds tried", trial->tried, order->tries);
            ok = try_seed(order, options, trial, record, error);
        }
    }
    terminal_progress_end();
    record_free(record);
    return ok;
}

/* If nothing has broken yet, runs the same seeds with the faults at other times.  A violation becomes the trial's
 * result. */
static bool try_around(const struct regression_order *order, const struct run_options *options, const uint64_t *done,
                       struct trial *trial, GError **error)
{
    bool ok = try_seeds(order, options, done, trial, error);
    if (ok && trial->broke->len == 0 && has_saved_times(order->scenario)) {
        struct trial shifted = {.shifts = true, .broke = trial->broke};
        ok = try_seeds(order, options, NULL, &shifted, error);
        trial->shifts = true;
        trial->shift_ns = shifted.shift_ns;
        trial->seed = shifted.seed;
    }
    return ok;
}

/* ---- what follows from them -------------------------------------------------------------------------------------------- */

/* A clean run without the flaws proves nothing if this simulation is also clean with them. */
static bool try_with_flaws(const struct regression_order *order, GString *unmet, GError **error)
{
    struct run_options flawed = *order->options;
    flawed.without_flaws = FALSE;
    struct trial trial = {.broke = g_string_new(NULL)};
    bool ok = try_around(order, &flawed, NULL, &trial, error);
    if (ok && trial.broke->len == 0) {
        g_string_append_printf(unmet,
                               "even with its flaws none of %" G_GUINT64_FORMAT " seeds shows the violation in this "
                               "simulation, so the file tests nothing; find the failure again and shrink it",
                               trial.tried);
    }
    g_string_free(trial.broke, TRUE);
    return ok;
}

static void tell_of_violation(const struct regression_order *order, const struct trial *trial,
                              struct report_of_saved *saved, GString *unmet)
{
    saved->has_failed = true;
    saved->failing_seed = trial->seed;
    if (trial->shifts) {
        char time[QUANTITY_TEXT_MAX];
        quantity_print(QUANTITY_DURATION, ABS(trial->shift_ns), time);
        saved->shift_ns = trial->shift_ns;
        g_string_append_printf(unmet, "%s with seed %" G_GUINT64_FORMAT " if every 'at' %s %s %s", trial->broke->str,
                               trial->seed, trial->shift_ns < 0 ? "is" : "and the end are", time,
                               trial->shift_ns < 0 ? "earlier" : "later");
        return;
    }
    saved->failing_command = repeat_of_run(order->scenario->name, trial->seed, order->options);
    g_string_append_printf(unmet, "%s with seed %" G_GUINT64_FORMAT " (%" G_GUINT64_FORMAT " seeds tried): %s",
                           trial->broke->str, trial->seed, trial->tried, saved->failing_command);
}

/* No seed broke anything. */
static bool weigh(const struct regression_order *order, const struct trial *trial, struct report_of_saved *saved,
                  GString *unmet, GError **error)
{
    const struct regression regression = {.scenario = order->scenario};
    char *none = g_strdup_printf("none of %" G_GUINT64_FORMAT " seeds shows it%s", trial->judged,
                                 trial->shifts ? ", even with its faults earlier or later" : "");
    bool ok = true;
    if (trial->judged * 2 < trial->tried) {
        g_string_append_printf(unmet, "only %" G_GUINT64_FORMAT " of %" G_GUINT64_FORMAT " seeds could be judged",
                               trial->judged, trial->tried);
    } else if (!trial->was_checked && !regression_was_checked(&regression, order->record)) {
        g_string_append_printf(unmet, "what was to break had nothing to check with any of %" G_GUINT64_FORMAT " seeds",
                               trial->tried);
    } else if (regression_lacks_flaws(&regression, order->record, none, unmet) &&
               regression_removed_flaws(&regression) && simulation_differs(saved->simulation)) {
        ok = try_with_flaws(order, unmet, error);
    }
    saved->note = unmet->len == 0 ? regression_note(&regression, none) : NULL;
    g_free(none);
    return ok;
}

bool regression_try_seeds(const struct regression_order *order, struct report_of_saved *saved, GString *unmet,
                          GError **error)
{
    struct trial trial = {.tried = 1, .judged = 1, .broke = g_string_new(NULL)};
    bool ok = try_around(order, order->options, &order->record->run.seed, &trial, error);
    saved->seeds_tried = trial.tried;
    if (ok && trial.broke->len > 0) {
        tell_of_violation(order, &trial, saved, unmet);
    } else if (ok) {
        ok = weigh(order, &trial, saved, unmet, error);
    }
    g_string_free(trial.broke, TRUE);
    return ok;
}
