/* expect.h -- Whether the verdicts are what the scenario expects.
 *
 *   nothing said, or `expect all guarantees`   every guarantee holds; `unknown` is not holding
 *   `expect NAME`                              that one holds, and no other is violated
 *   `expect violated NAME`                     that one is violated; others may be too
 *   NAME may be a rule, or `invariant`         the name `rules` speaks for each of them
 *   `expect BOUND` and its like                 the same as NAME, for they are rules (sim/syntax/expected.h)
 *   `expect violated BOUND`                     that one is missed, and no guarantee is violated
 *   `seeds A..B`                               with other seeds it is not asked for
 *   `expect observed NAME`                     some node said so at least once
 *
 * Whatever it expects, no run is as expected in which no server ever served or a limit of zksim's own was reached (service.h).
 * What is true of a part of a run need not be true of all of it: when the run was stopped half way, `unknown` is not enough for the
 * guarantees that must not be violated either.
 */
#ifndef CHECKER_DRIVERS_EXPECT_EXPECT_H
#define CHECKER_DRIVERS_EXPECT_EXPECT_H

#include "checker/outcome.h"
#include "sim/record/record.h"
#include "sim/scenario/scenario.h"

/* Adds the failures and the gaps of one run to the outcome.  Returns whether its status is then 0. */
bool judge(const struct scenario *scenario, const struct record *record, struct check_outcome *outcome);

/* The last line of `zksim run`, such as "NOT as expected: WHY", in a new string. */
char *judge_conclusion(const struct record *record, const struct check_outcome *outcome);

/* What a search asks of some of its runs, and not of each one.  They are bits. */
enum excuse {
    EXCUSE_VIOLATIONS = 1,   /* `expect violated` */
    EXCUSE_OBSERVATIONS = 2, /* `expect observed` */
    EXCUSE_SERVICE = 4,      /* that some server has served */
    EXCUSE_CHAOS = 8,        /* that chaos causes a fault */
};

/* judge() of one run of a search. */
bool judge_excusing(const struct scenario *scenario, const struct record *record, unsigned excuses,
                    struct check_outcome *outcome);

/* These serve callers that decide themselves what fails.  The first counts the run and adds what it left unchecked,
 * at no cost to the status.  The second adds a failure unless `why` is empty. */
void judge_gaps(const struct record *record, struct check_outcome *outcome);
void judge_unmet(const GString *why, struct check_outcome *outcome);

/* Returns ", but GAPS" or "" in a new string, for a report which says that nothing is violated. */
char *judge_caveat(const struct record *record);

/* Whether `expect violated NAME` is about the row.  If the scenario has older names, it is also about the guarantees
 * that have taken checks from NAME. */
bool expected_violation_means(const struct scenario *scenario, const char *name, const struct record *record,
                              const struct verdict_row *row);

/* Returns the violated row that meets `expect violated NAME`, or NULL. */
const struct verdict_row *expected_violation(const struct scenario *scenario, const struct record *record,
                                             const char *name);

/* The row's verdict if the scenario does not allow it; otherwise VERDICT_HOLDS. */
enum verdict judge_unwanted(const struct scenario *scenario, const struct record *record, const struct verdict_row *row,
                            const char *name);

enum expectation_end {
    EXPECTATION_IS_MET,
    EXPECTATION_IS_MISSED,
    EXPECTATION_IS_UNKNOWN,
    EXPECTATION_IS_IDLE, /* it was watched, and had nothing to check; users read "unknown" */
    EXPECTATION_IS_OF_OTHER_SEEDS
};

/* "met", "MISSED", "unknown" or "for other seeds" */
const char *expectation_word(enum expectation_end end);

/* Returns the line without `expect`, in a new string. */
char *expectation_words(const struct expectation *expectation);

struct expectation_result {
    char *line; /* without `expect`; a new string */
    enum expectation_end end;
    char *seen; /* a new string */
};
struct expectation_result expectation_result(const struct scenario *scenario, const struct record *record, guint index);

/* Whether it expects a violation, and lets the guarantees that it does not name be violated too. */
bool judge_tolerates_others(const struct scenario *scenario);

/* Whether there is one that no accepted bug explains. */
bool judge_has_violation(const struct record *record);

bool judge_was_observed(const struct record *record, const struct observation_match *match);

/* Adds each `expect observed` that nobody said to `why`. */
void judge_observations(const struct scenario *scenario, const struct record *record, GString *why);

/* After check_all(): warns of what each rule left unchecked, and of each guarantee that the scenario names and that
 * had nothing to check. */
void judge_warn_of_idle(const struct scenario *scenario, struct record *record);

/* What --strict adds: a run with warnings is not as expected.  Returns as judge(). */
bool judge_warnings(const struct record *record, struct check_outcome *outcome);

/* judge() of a run that its user ended: what could not be judged until then is no failure, unless the scenario expects something. */
bool judge_live(const struct scenario *scenario, const struct record *record, struct check_outcome *outcome);

/* A bit for each enum guarantee_id that a line of `expect` names. */
uint64_t expected_guarantees(const struct scenario *scenario);

#endif
