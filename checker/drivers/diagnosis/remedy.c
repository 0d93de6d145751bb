#include "checker/drivers/diagnosis/remedy.h"

#include <string.h>

#include "checker/drivers/runs/own_protocol.h"
#include "checker/passes/rules/expectations.h"
#include "sim/timing/setting_spelling.h"

#define NONE SETTING_COUNT
#define FRESH_SEEDS 25U
#define FRESH_EFFORT 350000U /* short runs get more fresh seeds, up to this effort */
#define PRICE_NOISE 1.1      /* any change moves a mean a little */
#define PRICE_NOISE_NS 2e8

enum direction { KEEP, RAISE, LOWER, SWITCH_ON };

/* The most common mistakes come first, because the effort may not reach the last row. */
static const struct candidate {
    enum direction direction;
    enum setting settings[3];
} candidates[] = {
    {KEEP, {SETTING_SESSION_TIMEOUT, NONE}}, /* servers then grant it */
    {RAISE, {SETTING_SESSION_TIMEOUT, NONE}},
    {RAISE, {SETTING_INIT_LIMIT, NONE}},
    {RAISE, {SETTING_SYNC_LIMIT, NONE}},
    {LOWER, {SETTING_SYNC_LIMIT, NONE}},
    {LOWER, {SETTING_SESSION_TIMEOUT, NONE}},
    {LOWER, {SETTING_SYNC_LIMIT, SETTING_SESSION_TIMEOUT, NONE}},
    {LOWER, {SETTING_TICK_TIME, SETTING_SESSION_TIMEOUT, NONE}},
    {LOWER, {SETTING_TICK_TIME, SETTING_SYNC_LIMIT, SETTING_SESSION_TIMEOUT}},
    {RAISE, {SETTING_PACKET_MAX, NONE}},
    {LOWER, {SETTING_INIT_LIMIT, NONE}},
    {LOWER, {SETTING_NOTIFY_MAX, NONE}},
    {SWITCH_ON, {SETTING_READ_ONLY_MODE, SETTING_CAN_BE_READ_ONLY, NONE}},
    {SWITCH_ON, {SETTING_RECONFIG_ENABLED, NONE}},
    {SWITCH_ON, {SETTING_EXTENDED_TYPES, NONE}},
    {SWITCH_ON, {SETTING_ENFORCE_QUOTA, NONE}},
    {SWITCH_ON, {SETTING_LOCAL_SESSIONS_UPGRADING, NONE}},
};

static const int64_t steps[] = {2, 5, 10};

#define SECONDS(count) ((count) * (int64_t)NS_PER_SECOND)
#define EXTENSION_LEAST_NS SECONDS(600)

/* What holds for any size of the data comes before what only allows more time. */
static const struct procedure_change procedures[] = {
    {.probes_ruok = true},
    {.waits_until_serving = true},
    {.takes_leader_last = true},
    {.waits_until_serving = true, .takes_leader_last = true},
    {.probe_later_ns = SECONDS(30)},
    {.more_time_ns = SECONDS(10)},
    {.more_time_ns = SECONDS(30)},
    {.probe_later_ns = SECONDS(90)},
    {.more_time_ns = SECONDS(90)},
    {.probe_later_ns = SECONDS(300)},
    {.more_time_ns = SECONDS(300)},
    {.failures_factor = 2},
    {.failures_factor = 5},
    {.failures_factor = 20},
    {.probes_ruok = true, .probe_later_ns = SECONDS(300)},
    {.takes_leader_last = true, .more_time_ns = SECONDS(90)},
};

struct search {
    struct reruns *reruns;
    const struct causes *causes;
    struct settings now;
    struct remedy remedy;
    bool must_finish; /* the procedure: one that is cut short proves nothing */
};

/* ---- the new values ---- */

static void propose(const struct settings *now, enum setting setting, int64_t value, struct settings *next)
{
    if (value != now->value[setting]) {
        settings_set_number(next, setting, value); /* it leaves out a value beyond the range */
    }
}

/* Lower values would expire on a healthy network. */
static int64_t least_of(enum setting setting)
{
    int64_t second = (int64_t)NS_PER_SECOND;
    return setting == SETTING_TICK_TIME                           ? second / 2
           : setting_info(setting)->quantity == QUANTITY_DURATION ? 2 * second
                                                                  : 2;
}

static void grant_session(const struct settings *now, int64_t timeout_ns, struct settings *next)
{
    struct settings then = *now;
    settings_overrule(&then, next);
    int64_t granted_ns = settings_session_ns(&then);
    if (granted_ns != timeout_ns) {
        propose(now, granted_ns > timeout_ns ? SETTING_MIN_SESSION_TIMEOUT : SETTING_MAX_SESSION_TIMEOUT, timeout_ns,
                next);
    }
}

/* Returns false if nothing would change. */
static bool make_change(const struct settings *now, const struct candidate *candidate, int64_t factor,
                        struct rerun_change *change)
{
    *change = (struct rerun_change){0};
    for (size_t i = 0; i < ARRAY_LENGTH(candidate->settings) && candidate->settings[i] != NONE; i++) {
        enum setting setting = candidate->settings[i];
        int64_t value = now->value[setting];
        value = candidate->direction == RAISE       ? value * factor
                : candidate->direction == LOWER     ? MAX(value / factor, MIN(least_of(setting), value))
                : candidate->direction == SWITCH_ON ? 1
                                                    : value;
        propose(now, setting, value, &change->settings);
        if (setting == SETTING_SESSION_TIMEOUT) {
            grant_session(now, value, &change->settings);
        }
    }
    return memchr(change->settings.given, 1, sizeof change->settings.given) != NULL;
}

static int64_t length_ns(const struct settings *settings, enum setting setting)
{
    int64_t tick_ns = settings->value[SETTING_TICK_TIME];
    return setting == SETTING_SESSION_TIMEOUT ? settings_session_ns(settings)
                                              : MIN(settings->value[setting], INT64_MAX / 4 / tick_ns) * tick_ns;
}

/* The longest timeout that the change raises, or 0. */
static int64_t raised_timeout_ns(const struct settings *now, const struct settings *next)
{
    static const enum setting timeouts[] = {SETTING_SESSION_TIMEOUT, SETTING_INIT_LIMIT, SETTING_SYNC_LIMIT};
    struct settings then = *now;
    settings_overrule(&then, next);
    int64_t longest_ns = 0;
    for (size_t i = 0; i < ARRAY_LENGTH(timeouts); i++) {
        if (length_ns(&then, timeouts[i]) > length_ns(now, timeouts[i])) {
            longest_ns = MAX(longest_ns, length_ns(&then, timeouts[i]));
        }
    }
    return longest_ns;
}

/* ---- the reruns ---- */

static bool asks_for_earlier_state(const struct reruns *reruns)
{
    g_autoptr(GArray) lines = expected_all(reruns->scenario->statements);
    for (guint i = 0; i < lines->len; i++) {
        const struct expected *line = &g_array_index(lines, struct expected, i);
        if (g_strcmp0(line->name, reruns->finding->rule) == 0) {
            return line->kind == EXPECTED_IS && line->has_period && line->period.until_ns != INT64_MAX;
        }
    }
    return false;
}

static bool own_seed_passes(struct search *search, const struct rerun_change *change)
{
    const struct rerun *rerun = reruns_get_own(search->reruns, change);
    search->reruns->has_tried_remedy = true;
    return rerun != NULL && rerun->passes;
}

/* A longer timeout may only put the harm off until after the run's end, or after the time that the line asks about. */
static bool cures_for_good(struct search *search, struct rerun_change change)
{
    change.longer_ns = raised_timeout_ns(&search->now, &change.settings);
    return change.longer_ns == 0 ||
           (!asks_for_earlier_state(search->reruns) && rerun_is_cured(reruns_get_own(search->reruns, &change)));
}

/* Fills the count and the prices.  An outage without an end is too high a price. */
static bool first_seeds_pass(struct search *search, unsigned seeds)
{
    struct remedy *remedy = &search->remedy;
    remedy->count = (struct seed_count){RERUN_FIRST_SEED, .seeds = seeds};
    for (unsigned i = 0; i < seeds; i++) {
        const struct rerun *before =
            reruns_get(search->reruns, &(struct rerun_change){0}, RERUN_FIRST_SEED + i, seeds - 1 - i);
        const struct rerun *after = reruns_get(search->reruns, &remedy->change, RERUN_FIRST_SEED + i, seeds - 1 - i);
        if (before == NULL || after == NULL || !after->passes ||
            (search->must_finish && after->has_unfinished_rollout) ||
            (after->ends_in_outage && !before->ends_in_outage)) {
            return false;
        }
        remedy->count.with += before->violates;
        remedy->count.alike_with += before->is_alike;
        for (enum price k = 0; k < PRICE_COUNT; k++) {
            remedy->prices[k].before += before->prices[k];
            remedy->prices[k].after += after->prices[k];
        }
    }
    const struct finding *lifetime =
        main_finding(search->reruns->finding->record, guarantee_info(GUARANTEE_SESSION_LIFETIME)->name);
    bool must_close = lifetime != NULL && g_str_equal(lifetime->check, CHECK_UNCLOSABLE); /* its loss is the cure */
    for (enum price k = 0; k < PRICE_COUNT; k++) {
        struct remedy_price *price = &remedy->prices[k];
        price->before /= seeds;
        price->after /= seeds;
        price->is_higher = price->after > price->before * PRICE_NOISE &&
                           (k == PRICE_SESSIONS ? !must_close : price->after - price->before > PRICE_NOISE_NS);
    }
    return true;
}

/* Other lines may count on the times of the faults, so a run with moved faults only has to lack the harm. */
static bool fresh_seeds_pass(struct search *search, bool moves_faults)
{
    struct rerun_change change = search->remedy.change;
    change.moves_faults = moves_faults;
    unsigned fresh = search->remedy.fresh_seeds, seeds = moves_faults ? REMEDY_MOVED_SEEDS : fresh;
    bool pass = true;
    for (unsigned i = 0; i < seeds && pass; i++) {
        const struct rerun *rerun =
            reruns_get(search->reruns, &change, REMEDY_FRESH_SEED + (moves_faults ? fresh : 0) + i, seeds - 1 - i);
        pass = rerun_is_cured(rerun) && (moves_faults ? !rerun->violates : rerun->passes);
    }
    return pass;
}

static const struct rerun *own_seed_lasting(struct search *search, const struct factor *fault, int64_t lasts_ns)
{
    struct rerun_change change = search->remedy.change;
    change.timed_line = fault->line;
    change.lasts_ns = lasts_ns;
    return reruns_get_own(search->reruns, &change);
}

/* Other lines may count on the times of the faults, so the run only has to lack the harm. */
static bool is_unharmed(const struct rerun *rerun)
{
    return rerun_is_cured(rerun) && !rerun->violates;
}

/* It tries round durations, so that a user can write both ends into the scenario. */
static void bisect_limit(struct search *search, int64_t high_ns, int64_t step_ns)
{
    struct remedy *remedy = &search->remedy;
    int64_t low_ns = remedy->covers_ns;
    while (high_ns - low_ns > step_ns) {
        int64_t middle_ns = MAX((low_ns + high_ns) / 2 / step_ns, low_ns / step_ns + 1) * step_ns;
        const struct rerun *rerun = own_seed_lasting(search, remedy->outlasted, middle_ns);
        if (rerun == NULL || !rerun->is_judged) {
            return;
        }
        *(is_unharmed(rerun) ? &low_ns : &high_ns) = middle_ns;
    }
    if (is_unharmed(own_seed_lasting(search, remedy->outlasted, low_ns))) { /* only other seeds may have tried it */
        remedy->passes_ns = low_ns;
        remedy->fails_ns = high_ns;
    }
}

/* If the harm comes back with a fault that lasts beyond the new timeout, then the remedy only outlasts that fault. */
static void find_limit(struct search *search)
{
    struct remedy *remedy = &search->remedy;
    int64_t timeout_ns = raised_timeout_ns(&search->now, &remedy->change.settings);
    const GArray *factors = search->causes->factors;
    for (guint i = 0; timeout_ns > 0 && i < factors->len && remedy->outlasted == NULL; i++) {
        const struct factor *factor = factor_at(factors, i);
        int64_t covers_ns = 0;
        for (unsigned k = 0; factor->kind == FACTOR_FAULT && factor->result != FACTOR_DISMISSED &&
                             factor->result != FACTOR_LATER && k < REMEDY_MOVED_SEEDS;
             k++) {
            int64_t ns = reruns_fault_ns(search->reruns, factor->line, REMEDY_FRESH_SEED + remedy->fresh_seeds + k);
            covers_ns = MAX(covers_ns, ns);
        }
        int64_t beyond_ns = covers_ns + 2 * timeout_ns, second = (int64_t)NS_PER_SECOND;
        const struct rerun *rerun = covers_ns == 0 ? NULL : own_seed_lasting(search, factor, beyond_ns);
        if (rerun != NULL && rerun->violates) {
            remedy->outlasted = factor;
            remedy->covers_ns = covers_ns;
            bisect_limit(search, beyond_ns, timeout_ns >= 10 * second ? second : second / 10);
        }
    }
}

/* The cheapest refutations come first.  If the failure is too rare to be counted, no passing seed proves anything. */
static bool is_remedy(struct search *search, const struct rerun_change *change)
{
    if (!reruns_afford(search->reruns, FRESH_SEEDS + REMEDY_MOVED_SEEDS) || !own_seed_passes(search, change) ||
        !cures_for_good(search, *change)) {
        return false;
    }
    unsigned seeds = causes_seeds_needed(search->reruns, search->causes);
    unsigned cheap = (unsigned)(FRESH_EFFORT / reruns_cost(search->reruns)) / FRESH_SEEDS * FRESH_SEEDS;
    search->remedy = (struct remedy){*change, .fresh_seeds = MAX(MAX(FRESH_SEEDS, cheap), seeds)};
    if (seeds == 0 || !first_seeds_pass(search, seeds) || !fresh_seeds_pass(search, true) ||
        !fresh_seeds_pass(search, false)) {
        return false;
    }
    find_limit(search); /* the remedy stands even if the effort ends here */
    return true;
}

/* ---- the candidates ---- */

static bool try_without_flaws(struct search *search)
{
    const struct rerun_change change = {.removed_flaws = factors_needed_flaws(search->causes->factors)};
    return !flaws_are_off(&change.removed_flaws) && is_remedy(search, &change);
}

static bool try_defaults(struct search *search)
{
    struct rerun_change all = {0};
    unsigned count = 0;
    for (guint i = 0; i < search->causes->factors->len; i++) {
        const struct factor *factor = factor_at(search->causes->factors, i);
        struct rerun_change one = {0};
        if (factor->kind != FACTOR_SETTING || factor->result != FACTOR_CAUSE || spelling_of(factor->id) == NULL ||
            settings_set_number(&one.settings, factor->id, setting_initial(factor->id)) != SETTING_OK) {
            continue;
        }
        if (is_remedy(search, &one)) {
            return true;
        }
        settings_overrule(&all.settings, &one.settings);
        count++;
    }
    return count > 1 && is_remedy(search, &all);
}

/* If the largest step does not help, then the smaller ones need no rerun. */
static bool try_candidate(struct search *search, const struct candidate *candidate)
{
    struct rerun_change change;
    bool may_help = make_change(&search->now, candidate, steps[ARRAY_LENGTH(steps) - 1], &change) &&
                    own_seed_passes(search, &change);
    for (size_t i = 0; may_help && i < ARRAY_LENGTH(steps); i++) {
        if (make_change(&search->now, candidate, steps[i], &change) && is_remedy(search, &change)) {
            return true;
        }
    }
    return false;
}

/* A changed procedure takes an unknown time, so its harm might only come after the run's end. */
static int64_t extension_ns(const struct search *search)
{
    return MAX(3 * search->reruns->scenario->run_for_ns, EXTENSION_LEAST_NS);
}

/* The run's length may be all that a count lacks. */
static bool fails_in_longer_run(struct search *search)
{
    const struct rerun *rerun =
        reruns_get_own(search->reruns, &(struct rerun_change){.procedure.longer_ns = extension_ns(search)});
    return rerun != NULL && rerun->violates;
}

/* Returns the rerun of the own seed in a run that is so much longer, or NULL if it does not pass. */
static const struct rerun *passes_with(struct search *search, struct procedure_change procedure, int64_t longer_ns)
{
    procedure.longer_ns = longer_ns;
    const struct rerun_change change = {.procedure = procedure};
    const struct rerun *rerun = own_seed_passes(search, &change) ? reruns_get_own(search->reruns, &change) : NULL;
    return rerun != NULL && !rerun->leaves_steps_out ? rerun : NULL;
}

static bool try_procedure(struct search *search, struct procedure_change procedure)
{
    g_autoptr(GArray) lines = procedure_lines(search->reruns->scenario, &procedure);
    struct procedure_change later = procedure; /* a later probe must not merely be off when the faults come */
    later.all_later_ns = procedure.probe_later_ns;
    bool may_help = lines->len > 0 && passes_with(search, procedure, 0) != NULL && fails_in_longer_run(search);
    const struct rerun *longest = may_help ? passes_with(search, later, extension_ns(search)) : NULL;
    if (longest == NULL || longest->ends_in_outage ||
        (longest->has_unfinished_rollout && !procedure.waits_until_serving)) {
        return false;
    }
    /* The remedy gets the shortest run in which it ends, and one more try for seeds that need more time. */
    bool halts = longest->has_unfinished_rollout, is_found = false;
    int64_t run_ns = search->reruns->scenario->run_for_ns;
    search->must_finish = !halts;
    for (int64_t tries = 0; !is_found && tries < 2 && procedure.longer_ns <= 2 * extension_ns(search);
         procedure.longer_ns = 2 * procedure.longer_ns + run_ns) {
        const struct rerun *rerun = passes_with(search, procedure, procedure.longer_ns);
        if (rerun != NULL && !rerun->ends_in_outage && (halts || !rerun->has_unfinished_rollout)) {
            is_found = is_remedy(search, &(struct rerun_change){.procedure = procedure});
            tries += halts ? 2 : 1;
        }
    }
    search->remedy.halts = is_found && halts;
    search->must_finish = false;
    return is_found;
}

static bool may_change_procedure(const struct reruns *reruns, const struct causes *causes)
{
    bool may = false;
    for (guint i = 0; i < causes->factors->len && !may; i++) {
        const struct factor *factor = factor_at(causes->factors, i);
        may = factor->result != FACTOR_DISMISSED && factor->result != FACTOR_LATER && factor->line != 0 &&
              procedure_has_line(reruns->scenario, factor->line);
    }
    /* A slower procedure would only hide a flaw, or a mistake in a user's code. */
    return may && !reruns->scenario->has_chaos && reruns->scenario->plugins.program == NULL &&
           !scenario_expects_violation(reruns->scenario) && flaws_are_off(&reruns->scenario->flaws) &&
           flaws_are_off(&reruns->options->flaws);
}

/* Chaos draws settings for each seed. */
static bool is_tunable(const struct reruns *reruns)
{
    return expectation_is_missed(reruns->finding) && !reruns->scenario->has_chaos;
}

bool remedy_is_possible(const struct reruns *reruns, const struct causes *causes)
{
    bool is = is_tunable(reruns) || may_change_procedure(reruns, causes);
    for (guint i = 0; i < causes->factors->len; i++) {
        const struct factor *factor = factor_at(causes->factors, i);
        is |= factor->kind <= FACTOR_SETTING && (factor->result == FACTOR_CAUSE || factor->result == FACTOR_UNTESTED);
    }
    return is && !own_protocol_ran_alone(reruns->finding->record);
}

struct remedy *remedy_find(struct reruns *reruns, const struct causes *causes)
{
    if (!remedy_is_possible(reruns, causes)) {
        return NULL;
    }
    struct search search = {reruns, causes, .now = reruns->scenario->settings};
    settings_overrule(&search.now, &reruns->options->settings);
    bool is_found = try_without_flaws(&search) || try_defaults(&search);
    if (!is_found && search.now.value[SETTING_CLIENTS_PER_ADDRESS] > 0 && !reruns->scenario->has_chaos) {
        is_found = try_candidate(&search, &(struct candidate){RAISE, {SETTING_CLIENT_CNXNS_MAX, NONE}});
    }
    bool may_change = !is_found && may_change_procedure(reruns, causes);
    for (size_t i = 0; may_change && !is_found && i < ARRAY_LENGTH(procedures); i++) {
        is_found = try_procedure(&search, procedures[i]);
    }
    bool may_tune = !is_found && is_tunable(reruns) && reruns_afford(reruns, FRESH_SEEDS + REMEDY_MOVED_SEEDS);
    for (size_t i = 0; may_tune && !is_found && i < ARRAY_LENGTH(candidates); i++) {
        is_found = try_candidate(&search, &candidates[i]);
    }
    if (!is_found) {
        return NULL;
    }
    search.remedy.lines = procedure_lines(reruns->scenario, &search.remedy.change.procedure);
    return g_memdup2(&search.remedy, sizeof search.remedy);
}

void remedy_free(struct remedy *remedy)
{
    g_array_unref(remedy->lines);
    g_free(remedy);
}
