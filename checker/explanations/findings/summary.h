/* summary.h -- What broke in one sentence, and what else broke in one line. */
#ifndef CHECKER_EXPLANATIONS_FINDINGS_SUMMARY_H
#define CHECKER_EXPLANATIONS_FINDINGS_SUMMARY_H

#include "checker/finding.h"

/* The violation that a reader is shown, or NULL: a lost write, other harm to clients, one among servers, or an internal
 * check.  Of two of one kind, one that began long after the other may be a mere consequence. */
const struct verdict_row *summary_violation(const struct record *record);

/* The same choice without rules and expectations; NULL: no guarantee is violated. */
const struct finding *summary_of_guarantees(const struct record *record);

/* In a new string.  A rule's own sentence is the same for every protocol, so its evidence is added. */
char *summary_sentence(const struct record *record, const struct finding *finding);

/* Returns a new flag for each node: whether that sentence names it. */
bool *summary_named_nodes(const struct finding *finding);

/* Whether a query found it.  A query has its own sentence, and may cite any rows. */
bool summary_is_of_query(const struct finding *finding);

/* "Also violated: agreement, total-order." in a new string; NULL if nothing but `first` is violated. */
char *summary_consequences(const struct record *record, const struct verdict_row *first);

/* The sentence alone, for a story whose own steps give the reason. */
char *summary_without_reason(const struct record *record, const struct finding *finding);

/* The call whose answer a script or a program did not expect, or NULL. */
const struct operation_row *summary_wrong_answer(const struct finding *finding);

#endif
