#include "checker/drivers/expect/expect.h"

#include <string.h>

#include "checker/drivers/expect/service.h"
#include "checker/guarantee.h"
#include "checker/history/history.h"
#include "checker/passes/rules/expectations.h"
#include "sim/base/text/plural.h"
#include "sim/record/queries.h"
#include "sim/record/record_names.h"
#include "sim/run/saved_simulation.h"

#define UNKNOWN_NAMED_MAX 3U /* more are only counted */

#define EXCUSE_UNKNOWN 8U /* follows those of enum excuse, for a run that its user has ended */

enum wish {
    WISH_NOTHING,
    WISH_NOT_VIOLATED,
    WISH_HOLDS,
    WISH_VIOLATED,
};

/* ---- what the scenario wants ------------------------------------------------------------------------------------------- */

static enum wish general_wish(const struct scenario *scenario)
{
    enum wish wish = scenario->expectations->len == 0 ? WISH_HOLDS : WISH_NOT_VIOLATED;
    for (guint i = 0; i < scenario->expectations->len; i++) {
        const struct expectation *expectation = &g_array_index(scenario->expectations, struct expectation, i);
        if (expectation->kind == EXPECT_ALL) {
            return WISH_HOLDS;
        }
        if (expectation->kind == EXPECT_VIOLATED && !expectation_is_named(expectation->name)) {
            wish = WISH_NOTHING;
        }
    }
    return wish;
}

bool judge_tolerates_others(const struct scenario *scenario)
{
    return general_wish(scenario) == WISH_NOTHING;
}

static bool wants_more_than_violations(const struct scenario *scenario)
{
    bool does = !judge_tolerates_others(scenario);
    for (guint i = 0; i < scenario->expectations->len; i++) {
        does |= g_array_index(scenario->expectations, struct expectation, i).kind == EXPECT_HOLDS;
    }
    return does;
}

/* False if no line names the guarantee. */
static bool named_wish(const struct scenario *scenario, const struct run_info *run, const char *guarantee,
                       enum wish *wish)
{
    for (guint i = 0; i < scenario->expectations->len; i++) {
        const struct expectation *expectation = &g_array_index(scenario->expectations, struct expectation, i);
        if (expectation->kind == EXPECT_HOLDS && strcmp(expectation->name, guarantee) == 0) {
            *wish = WISH_HOLDS;
            return true;
        }
        if (expectation->kind == EXPECT_VIOLATED && strcmp(expectation->name, guarantee) == 0) {
            *wish = scenario_is_about_seed(scenario, run->seed) ? WISH_VIOLATED : WISH_NOTHING;
            return true;
        }
    }
    return false;
}

/* `sum` is the guarantee `rules` for a rule, and otherwise the name once more.  An expectation may use either. */
static enum wish wish_for(const struct scenario *scenario, const struct run_info *run, const char *name,
                          const char *sum)
{
    enum wish own = WISH_NOTHING, inherited = WISH_NOTHING;
    bool is_named = named_wish(scenario, run, name, &own);
    if (named_wish(scenario, run, sum, &inherited) || is_named) {
        return own == WISH_HOLDS || inherited == WISH_HOLDS ? WISH_HOLDS : WISH_NOTHING;
    }
    enum wish wish = general_wish(scenario);
    return wish == WISH_NOT_VIOLATED && !run->finished ? WISH_HOLDS : wish;
}

static bool is_granted(enum wish wish, enum verdict verdict)
{
    switch (wish) {
    case WISH_NOTHING:
        return true;
    case WISH_NOT_VIOLATED:
        return verdict != VERDICT_VIOLATED;
    case WISH_HOLDS:
        return verdict == VERDICT_HOLDS;
    case WISH_VIOLATED:
        return verdict == VERDICT_VIOLATED;
    }
    return false;
}

/* ---- what it got --------------------------------------------------------------------------------------------------------- */

static void complain_of_unknown(const struct run_info *run, GPtrArray *names, enum exit_status status,
                                struct check_outcome *outcome)
{
    if (names->len > UNKNOWN_NAMED_MAX) {
        outcome_gap(outcome, GAP_UNKNOWN, status, "%u guarantees are unknown%s", names->len,
                    run->finished ? "" : " because the run was stopped half way");
    } else if (names->len > 0) {
        g_ptr_array_add(names, NULL);
        g_autofree char *all = g_strjoinv(", unknown ", (char **)names->pdata);
        outcome_gap(outcome, GAP_UNKNOWN, status, "%sunknown %s", status == STATUS_AS_EXPECTED ? "it ended with " : "",
                    all);
    }
}

/* A shrunk scenario names the verdict that it shows, and the checks moved before the simulation had a number. */
static bool has_older_names(const struct scenario *scenario)
{
    return scenario->has_older_names || (scenario->simulation == 0 && simulation_of_scenario(scenario) != 0);
}

bool expected_violation_means(const struct scenario *scenario, const char *name, const struct record *record,
                              const struct verdict_row *row)
{
    if (verdict_falls_under(record, row, name)) {
        return true;
    }
    g_autofree char *own = has_older_names(scenario) ? record_copy(record, row->guarantee) : NULL;
    enum guarantee_id id, older;
    return own != NULL && guarantee_find(own, &id) && guarantee_find(name, &older) && guarantee_took_checks(id, older);
}

const struct verdict_row *expected_violation(const struct scenario *scenario, const struct record *record,
                                             const char *name)
{
    const struct verdict_row *own = violation_of(record, name), *row;
    for (guint i = 0; own == NULL && (row = verdict_shown(record, i)) != NULL; i++) {
        if (row->verdict == VERDICT_VIOLATED && expected_violation_means(scenario, name, record, row)) {
            return row;
        }
    }
    return own;
}

static bool is_expected_violation(const struct scenario *scenario, const struct record *record,
                                  const struct verdict_row *row)
{
    for (guint i = 0; row->verdict == VERDICT_VIOLATED && i < scenario->expectations->len; i++) {
        const struct expectation *expectation = &g_array_index(scenario->expectations, struct expectation, i);
        if (expectation->kind == EXPECT_VIOLATED &&
            expected_violation_means(scenario, expectation->name, record, row)) {
            return true;
        }
    }
    return false;
}

enum verdict judge_unwanted(const struct scenario *scenario, const struct record *record, const struct verdict_row *row,
                            const char *name)
{
    if (row->verdict == VERDICT_VIOLATED && verdict_is_accepted(record, row)) {
        return VERDICT_HOLDS;
    }
    const char *sum = verdict_is_of_rule(record, row) ? guarantee_info(GUARANTEE_RULES)->name : name;
    enum wish wish;
    bool is_named = named_wish(scenario, &record->run, name, &wish) || named_wish(scenario, &record->run, sum, &wish);
    if (!is_named && is_expected_violation(scenario, record, row)) {
        return VERDICT_HOLDS;
    }
    return is_granted(wish_for(scenario, &record->run, name, sum), row->verdict) ? VERDICT_HOLDS : row->verdict;
}

/* Complains if the scenario expects a violation under this name and there is none. */
static bool misses_violation(const struct scenario *scenario, const struct record *record, const char *name,
                             struct check_outcome *outcome)
{
    const struct verdict_row *row = verdict_named(record, name);
    enum wish wish;
    bool is_missed = row != NULL && named_wish(scenario, &record->run, name, &wish) && wish == WISH_VIOLATED &&
                     expected_violation(scenario, record, name) == NULL;
    if (is_missed) {
        outcome_fail(outcome, "%s %s (expected to be violated)", record_verdict_name((int32_t)row->verdict), name);
    }
    return is_missed;
}

static void judge_verdicts(const struct scenario *scenario, const struct record *record, unsigned excuses,
                           struct check_outcome *outcome)
{
    GPtrArray *unknown = g_ptr_array_new_with_free_func(g_free);
    bool may_be_unknown = (excuses & EXCUSE_UNKNOWN) != 0, needs_violations = (excuses & EXCUSE_VIOLATIONS) == 0;
    if (record->rules->len > 0 && needs_violations) { /* then the loop meets the rules, and not their sum */
        misses_violation(scenario, record, guarantee_info(GUARANTEE_RULES)->name, outcome);
    }
    const struct verdict_row *row;
    for (guint i = 0; (row = verdict_shown(record, i)) != NULL; i++) {
        char *name = record_copy(record, row->guarantee);
        enum verdict unwanted = needs_violations && misses_violation(scenario, record, name, outcome)
                                    ? VERDICT_HOLDS
                                    : judge_unwanted(scenario, record, row, name);
        if (unwanted == VERDICT_VIOLATED && expectation_is_named(name)) {
            outcome_fail(outcome, "missed %s", name);
        } else if (unwanted == VERDICT_VIOLATED) {
            outcome_fail(outcome, "violated %s", name);
        } else if (unwanted == VERDICT_UNKNOWN && !may_be_unknown) {
            g_ptr_array_add(unknown, g_strdup(name));
        }
        g_free(name);
    }
    complain_of_unknown(&record->run, unknown, STATUS_BROKEN, outcome);
    g_ptr_array_free(unknown, TRUE);
}

bool judge_was_observed(const struct record *record, const struct observation_match *match)
{
    EACH_OBSERVATION (row, record, KINDS(match->type), ANY_NODE, ANY_TIME) {
        if (observation_matches(match, &row->observation)) {
            return true;
        }
    }
    return false;
}

void judge_observations(const struct scenario *scenario, const struct record *record, GString *why)
{
    for (guint i = 0; i < scenario->expectations->len; i++) {
        const struct expectation *expectation = &g_array_index(scenario->expectations, struct expectation, i);
        if (expectation->kind == EXPECT_OBSERVED && !judge_was_observed(record, &expectation->observation)) {
            g_string_append_printf(why, "%snever observed %s", why->len > 0 ? ", " : "", expectation->name);
        }
    }
}

/* Who expects to see servers refuse is not surprised that they do. */
static bool expects_refusal(const struct scenario *scenario)
{
    for (guint i = 0; i < scenario->expectations->len; i++) {
        const struct expectation *expectation = &g_array_index(scenario->expectations, struct expectation, i);
        if (expectation->kind == EXPECT_OBSERVED && expectation->observation.type == OBSERVE_REFUSED) {
            return true;
        }
    }
    return false;
}

static void judge_service(const struct record *record, bool may_lack_it, struct check_outcome *outcome)
{
    char *missing = may_lack_it ? NULL : service_missing(record);
    char *limit = service_limit(record);
    if (missing != NULL && !record->run.finished) {
        outcome_gap(outcome, GAP_NOTHING_TO_CHECK, STATUS_BROKEN, "no server ever served (%s)", missing);
    } else if (missing != NULL) {
        outcome_fail(outcome, "no server ever served (%s)", missing);
    }
    if (limit != NULL) {
        outcome_gap(outcome, GAP_BUDGET, STATUS_BROKEN, "a limit of zksim was reached: %s", limit);
    }
    g_free(missing);
    g_free(limit);
}

bool judge_has_violation(const struct record *record)
{
    const struct verdict_row *row;
    for (guint i = 0; (row = verdict_shown(record, i)) != NULL; i++) {
        if (row->verdict == VERDICT_VIOLATED && !verdict_is_accepted(record, row)) {
            return true;
        }
    }
    return false;
}

/* A violation stands whatever else the run has left out.  That something holds beside it does not. */
static void add_gaps(const struct record *record, bool must_hold_too, unsigned excuses, struct check_outcome *outcome)
{
    outcome->asked = outcome->checked = 1;
    bool is_violated = judge_has_violation(record);
    for (guint i = 0; i < record->warnings->len && (must_hold_too || !is_violated); i++) {
        const struct warning_row *warning = record_warning_at(record, i);
        g_autofree char *text = record_copy(record, warning->text);
        if (warning->kind > WARNING_REPORT && (warning->kind != WARNING_CALM || (excuses & EXCUSE_CHAOS) == 0)) {
            outcome_gap(outcome, warning->kind == WARNING_IDLE ? GAP_NOTHING_TO_CHECK : GAP_LEFT_OUT,
                        STATUS_AS_EXPECTED, "%s", text);
        }
    }
    if (!record->run.finished) {
        outcome_gap(outcome, GAP_INTERRUPTED, STATUS_AS_EXPECTED, "the run was stopped half way");
    }
    g_autoptr(GPtrArray) unknown = g_ptr_array_new_with_free_func(g_free);
    const struct verdict_row *row;
    for (guint i = 0; !is_violated && outcome->gaps[GAP_UNKNOWN].count == 0 && (row = verdict_shown(record, i)) != NULL;
         i++) {
        if (row->verdict == VERDICT_UNKNOWN) {
            g_ptr_array_add(unknown, record_copy(record, row->guarantee));
        }
    }
    complain_of_unknown(&record->run, unknown, STATUS_AS_EXPECTED, outcome);
}

void judge_gaps(const struct record *record, struct check_outcome *outcome)
{
    add_gaps(record, false, 0, outcome);
}

char *judge_caveat(const struct record *record)
{
    struct check_outcome outcome = {0};
    judge_gaps(record, &outcome);
    g_autofree char *gaps = outcome_gaps_text(&outcome);
    outcome_clear(&outcome);
    return g_strconcat(*gaps == '\0' ? "" : ", but ", gaps, NULL);
}

void judge_unmet(const GString *why, struct check_outcome *outcome)
{
    if (why->len > 0) {
        outcome_fail(outcome, "%s", why->str);
    }
}

bool judge_excusing(const struct scenario *scenario, const struct record *record, unsigned excuses,
                    struct check_outcome *outcome)
{
    g_autoptr(GString) unobserved = g_string_new(NULL);
    judge_verdicts(scenario, record, excuses, outcome);
    if ((excuses & EXCUSE_OBSERVATIONS) == 0) {
        judge_observations(scenario, record, unobserved);
    }
    judge_unmet(unobserved, outcome);
    judge_service(record, (excuses & EXCUSE_SERVICE) != 0 || expects_refusal(scenario), outcome);
    add_gaps(record, outcome->failed == 0 && wants_more_than_violations(scenario), excuses, outcome);
    return outcome_status(outcome) == STATUS_AS_EXPECTED;
}

char *judge_conclusion(const struct record *record, const struct check_outcome *outcome)
{
    const struct run_info *run = &record->run;
    bool has_ended_early = run->quiet_from_ns != RECORD_NEVER && run->quiet_from_ns > run->simulated_ns;
    if (has_ended_early && outcome_status(outcome) == STATUS_AS_EXPECTED) {
        return g_strdup("nothing broke so far");
    }
    return outcome_headline(outcome, "as expected", "NOT as expected");
}

bool judge(const struct scenario *scenario, const struct record *record, struct check_outcome *outcome)
{
    return judge_excusing(scenario, record, 0, outcome);
}

bool judge_live(const struct scenario *scenario, const struct record *record, struct check_outcome *outcome)
{
    return judge_excusing(scenario, record, scenario->expectations->len == 0 ? EXCUSE_UNKNOWN : 0, outcome);
}

bool judge_warnings(const struct record *record, struct check_outcome *outcome)
{
    guint count = record_count_warnings(record);
    if (count > 0) {
        outcome_fail(outcome, "%s", COUNTED(count, "warning"));
    }
    return outcome_status(outcome) == STATUS_AS_EXPECTED;
}

uint64_t expected_guarantees(const struct scenario *scenario)
{
    uint64_t asked = 0;
    for (guint i = 0; i < scenario->expectations->len; i++) {
        const char *name = g_array_index(scenario->expectations, struct expectation, i).name;
        enum guarantee_id id;
        asked |= name != NULL && guarantee_find(name, &id) ? UINT64_C(1) << id : 0;
    }
    return asked;
}
