/* own_requests.h -- The requests to a user's protocol and their answers, in a few words. */
#ifndef CHECKER_EXPLANATIONS_OWN_REQUESTS_H
#define CHECKER_EXPLANATIONS_OWN_REQUESTS_H

#include "sim/record/record.h"

/* A request to an own protocol, and its answer: `write 5`, and `5`, `nothing`, `ok` or `refused`.  In new strings. */
char *own_request_text(const struct record *record, const struct operation_row *request);
char *own_answer_text(const struct record *record, const struct operation_row *request);

/* Of a long answer this keeps the places that have the value, or else the end. */
char *own_answer_text_about(const struct record *record, const struct operation_row *request, const char *value);

/* The first place from `from` on where the text has the value, and not as a part of a longer word; or NULL. */
const char *own_text_find_value(const char *text, const char *from, const char *value);

/* Whether such a request only asks for a value, as far as its name tells. */
bool own_request_is_read(const struct record *record, const struct operation_row *request);

#endif
