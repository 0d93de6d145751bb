/* live_claims.h -- Who a client says it is, until its server agrees.
 *
 * Auth and SASL packets are answered at once and in order, whatever else waits for an answer.
 */
#ifndef SIM_LIVE_TAP_LIVE_CLAIMS_H
#define SIM_LIVE_TAP_LIVE_CLAIMS_H

#include <glib.h>
#include <stdbool.h>

#include "protocol/wire/record.h"

struct claim {
    int32_t xid;
    char *scheme;
    char *name; /* without a password or its digest; NULL: nobody so far, or the packet does not tell */
};

struct claim *claim_new(int32_t xid, const char *scheme, const char *name);
void claim_free(struct claim *claim); /* NULL is fine */

/* Of an auth or SASL packet; `is_evaluated`: it says what came of its token (protocol/wire/sasl.h). */
void claims_hear(GQueue *claims, int32_t xid, const struct request_body *body, bool is_evaluated);

/* The claim that this reply confirms, for the caller to free; NULL: none. */
struct claim *claims_answer(GQueue *claims, struct reply_header header);

void claims_free(GQueue *claims);

#endif
