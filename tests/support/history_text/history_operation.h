/* history_operation.h -- Operations and their parts, in a history written by hand: the words after `client N NAME` and `part`.
 *
 * All read to the end of the line.
 */
#ifndef TESTS_SUPPORT_HISTORY_TEXT_HISTORY_OPERATION_H
#define TESTS_SUPPORT_HISTORY_TEXT_HISTORY_OPERATION_H

#include "tests/support/history_text/history_draft.h"

void history_operation_read(struct draft *draft, int32_t client, int64_t number, int32_t opcode);
/* A part of the multi above it. */
void history_part_read(struct draft *draft);
/* "proves ann": the client has authenticated, by digest. */
void history_identity_read(struct draft *draft, int32_t client, int64_t number);

#endif
