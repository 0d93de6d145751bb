/* reasons.h -- Sentences that say why a client saw what it saw.
 *
 * Each function appends sentences, each after a space.  It appends nothing unless the record shows a reason that
 * agrees with what the client saw.
 */
#ifndef CHECKER_EXPLANATIONS_FINDINGS_REASONS_H
#define CHECKER_EXPLANATIONS_FINDINGS_REASONS_H

#include "checker/finding.h"

/* Why a call got its answer. */
void reason_of_answer(GString *out, const struct record *record, const struct operation_row *call);

/* Why a second client could take a lock or a role that the first still believed it had. */
void reason_of_second_holder(GString *out, const struct finding *finding);

/* The oldest ephemeral znode that is there at that time only because a create or a delete got no answer.  `out` is
 * empty. */
void reason_of_orphan(GString *out, const struct record *record, int64_t time_ns);

/* Why a member's view of its group stays as it is. */
void reason_of_old_view(GString *out, const struct finding *finding);

/* The rule by which the sites of a built-in atomic commit block or disagree. */
void reason_of_commit(GString *out, const struct finding *finding);

#endif
