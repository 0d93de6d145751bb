/* The result of one line of `expect`, in words. */
#include "checker/drivers/expect/expect.h"
#include "checker/finding.h"
#include "checker/guarantee.h"
#include "checker/passes/rules/expectations.h"
#include "sim/base/text/plural.h"
#include "sim/record/queries.h"
#include "sim/record/record_names.h"

#define MET EXPECTATION_IS_MET
#define MISSED EXPECTATION_IS_MISSED
#define UNKNOWN EXPECTATION_IS_UNKNOWN

const char *expectation_word(enum expectation_end end)
{
    static const char *const words[] = {[MET] = "met",
                                        [MISSED] = "MISSED",
                                        [UNKNOWN] = "unknown",
                                        [EXPECTATION_IS_IDLE] = "unknown",
                                        [EXPECTATION_IS_OF_OTHER_SEEDS] = "for other seeds"};
    return words[end];
}

char *expectation_words(const struct expectation *expectation)
{
    const char *kind = expectation->kind == EXPECT_VIOLATED   ? "violated "
                       : expectation->kind == EXPECT_OBSERVED ? "observed "
                                                              : "";
    return expectation->kind == EXPECT_ALL ? g_strdup("all guarantees") : g_strconcat(kind, expectation->name, NULL);
}

/* Guarantees that a line expects to be violated are that line's. */
static struct expectation_result result_of_all(const struct scenario *scenario, const struct record *record)
{
    guint counts[] = {[VERDICT_HOLDS] = 0, [VERDICT_VIOLATED] = 0, [VERDICT_UNKNOWN] = 0};
    const struct verdict_row *row;
    for (guint i = 0; (row = verdict_shown(record, i)) != NULL; i++) {
        g_autofree char *name = record_copy(record, row->guarantee);
        enum verdict verdict = judge_unwanted(scenario, record, row, name);
        counts[verdict] += !expectation_is_named(name) &&
                           (verdict != VERDICT_HOLDS || (row->verdict == VERDICT_HOLDS && row->checked > 0));
    }
    GString *seen = g_string_new(COUNTED_AS(counts[VERDICT_HOLDS], "holds", "hold"));
    for (enum verdict verdict = VERDICT_VIOLATED; verdict <= VERDICT_UNKNOWN; verdict++) {
        if (counts[verdict] > 0) {
            g_string_append_printf(seen, ", %s %s", COUNTED_AS(counts[verdict], "is", "are"),
                                   record_verdict_name((int32_t)verdict));
        }
    }
    enum expectation_end end = counts[VERDICT_VIOLATED] > 0                                ? MISSED
                               : counts[VERDICT_UNKNOWN] > 0 || counts[VERDICT_HOLDS] == 0 ? UNKNOWN
                                                                                           : MET;
    return (struct expectation_result){NULL, end, g_string_free(seen, FALSE)};
}

static struct expectation_result result_of_observed(const struct expectation *expectation, const struct record *record)
{
    guint count = 0;
    int64_t first_ns = 0;
    EACH_OBSERVATION (row, record, KINDS(expectation->observation.type), ANY_NODE, ANY_TIME) {
        if (observation_matches(&expectation->observation, &row->observation) && count++ == 0) {
            first_ns = row->time_ns;
        }
    }
    char *seen = count > 0 ? g_strdup_printf("%s, first at %.3f s", COUNTED(count, "time"), (double)first_ns / 1e9)
                 : expectation->observation.type == OBSERVE_NOTIFIED
                     ? g_strdup("never; only recipes say this, so write 'expect client N gets EVENT PATH'")
                     : g_strdup("never");
    return (struct expectation_result){NULL, count > 0 ? MET : MISSED, seen};
}

static char *violation_words(const struct record *record, const char *name, const struct verdict_row *violated)
{
    const struct verdict_row *own = verdict_named(record, name);
    if (own != NULL && own->verdict == VERDICT_VIOLATED) {
        return g_strdup("it is violated");
    }
    g_autofree char *other = record_copy(record, violated->guarantee);
    return g_strdup_printf("its part in %s is violated", other);
}

static bool is_accepted(const struct record *record, const char *name)
{
    const struct verdict_row *row;
    for (guint i = 0; (row = verdict_shown(record, i)) != NULL; i++) {
        if (row->verdict == VERDICT_VIOLATED && verdict_falls_under(record, row, name) &&
            !verdict_is_accepted(record, row)) {
            return false;
        }
    }
    return true;
}

static struct expectation_result result_of_verdict(const struct scenario *scenario, const struct record *record,
                                                   const struct expectation *expectation)
{
    const char *name = expectation->name;
    const struct verdict_row *row = verdict_named(record, name);
    bool wants_violation = expectation->kind == EXPECT_VIOLATED;
    const struct verdict_row *violated =
        wants_violation ? expected_violation(scenario, record, name) : violation_of(record, name);
    bool is_violated = violated != NULL;
    if (is_violated && !wants_violation && is_accepted(record, name)) {
        return (struct expectation_result){NULL, MET, g_strdup("only an accepted bug violates it")};
    }
    bool is_unknown = !is_violated && (row == NULL || row->verdict == VERDICT_UNKNOWN);
    bool is_idle = !is_violated && !is_unknown && !was_checked(record, name);
    char *seen = row != NULL && expectation_is_named(name) ? expectation_seen(record, row)
                 : is_violated                             ? violation_words(record, name, violated)
                 : is_unknown                              ? g_strdup("it has no verdict")
                 : is_idle                                 ? g_strdup("it had nothing to check")
                                                           : g_strdup("it holds");
    enum expectation_end end = is_unknown                       ? UNKNOWN
                               : is_idle && !wants_violation    ? EXPECTATION_IS_IDLE
                               : is_violated == wants_violation ? MET
                               : wants_violation && !scenario_is_about_seed(scenario, record->run.seed)
                                   ? EXPECTATION_IS_OF_OTHER_SEEDS
                                   : MISSED;
    return (struct expectation_result){NULL, end, seen};
}

struct expectation_result expectation_result(const struct scenario *scenario, const struct record *record, guint index)
{
    const struct expectation *expectation = &g_array_index(scenario->expectations, struct expectation, index);
    struct expectation_result result = expectation->kind == EXPECT_ALL ? result_of_all(scenario, record)
                                       : expectation->kind == EXPECT_OBSERVED
                                           ? result_of_observed(expectation, record)
                                           : result_of_verdict(scenario, record, expectation);
    result.line = expectation_words(expectation);
    return result;
}
