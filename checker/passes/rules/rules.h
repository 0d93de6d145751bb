/* rules.h -- The lines `always ...` of a scenario, judged by its record. */
#ifndef CHECKER_PASSES_RULES_RULES_H
#define CHECKER_PASSES_RULES_RULES_H

#include "checker/history/history.h"
#include "checker/judge/history/foreign.h"
#include "checker/passes/rules/bound_rule.h"

/* Judges `linearizable` or `sequential`; a violation begins with rules_blame(). */
void rules_judge_order(struct history *history, const struct bound_rule *rule);

/* What users asked for and were told, as the model of the first such rule sees it; nothing without a protocol of one's own.  False with an error if that
 * has no such rule. */
bool rules_read_requests(const struct record *record, struct foreign_history *history, GError **error);

/* Judges `requests answered within TIME`. */
void rules_judge_answers(struct history *history, const struct bound_rule *rule);

/* Counts a violation of the rule; true for the first one of the run, whose finding the caller goes on with. */
bool rules_blame(struct history *history, const struct bound_rule *rule);

/* "  client-1 at 1.2 s: put x 1 -> 1, at 1.4 s" into the finding. */
void rules_tell_operation(struct history *history, uint32_t row);

/* The value of an observation that the rule tells cases apart by; 0 without one. */
static inline int64_t rules_value(const struct observation_row *row, int32_t field)
{
    return field < 0 ? 0 : row->observation.value[field];
}

#endif
