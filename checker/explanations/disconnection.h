/* disconnection.h -- Why a client has lost its connection. */
#ifndef CHECKER_EXPLANATIONS_DISCONNECTION_H
#define CHECKER_EXPLANATIONS_DISCONNECTION_H

#include "sim/record/record.h"
#include "sim/syntax/expected.h"

/* Appends a space and a sentence; nothing if the client lost none at that time, or if the record shows no reason. */
void disconnection_add_reason(GString *out, const struct record *record, int32_t client, int64_t time_ns);

/* Whether it lost one at that time after a reset or the end of its server, which no timeout outlasts. */
bool disconnection_was_forced(const struct record *record, int32_t client, int64_t time_ns);

/* Returns the first remark in the period on a request or reply above jute.maxbuffer, or NULL.  Client -1 is any. */
const struct observation_row *disconnection_long_frame(const struct record *record, int32_t client,
                                                       struct period period);

/* Appends the reason of the first request that was lost in the period.  A long frame goes first, as no retry helps it. */
void disconnection_add_first(GString *out, const struct record *record, int32_t client, struct period period);

#endif
