/* caller.h -- A visitor's session: he asks one thing at a time, octet for octet as he pleases.
 *
 * Errors: besides those of a server, ZCONNECTIONLOSS where it hung up without an answer, and ZOPERATIONTIMEOUT where it said nothing.
 */
#ifndef SIM_CONFORMANCE_CALLER_H
#define SIM_CONFORMANCE_CALLER_H

#include "protocol/wire/op.h"
#include "protocol/wire/record.h"
#include "sim/conformance/conformance_test.h"

#define CALLER_TIMEOUT_MS 30000

struct caller {
    struct conformance_test *test;
    struct remote_address from;
    struct bytes proved; /* at the door, as INPUT_ACCEPTED has it */
    struct connect_request hello;
    conn_id conn;
    struct connect_response welcome;
    int32_t xid;
    zxid_t zxid;            /* of the last answer */
    int32_t answer_octets;  /* of its frame */
    struct bytes rest;      /* behind its header */
    struct reply_body body; /* if it was no error */
    struct bytes events;    /* not yet taken: "TYPE PATH ZXID" for each */
};

/* Not connected yet; he will ask for a new session. */
struct caller *caller_new(struct conformance_test *test);
/* Dials and says `hello`, which from then on names the session that he got.  ZSESSIONEXPIRED: the answer gives none. */
int32_t caller_connect(struct caller *caller);
/* Both; it has to work. */
struct caller *caller_open(struct conformance_test *test);

struct bytes caller_encode(struct conformance_test *test, const struct request_body *request);
int32_t caller_ask_octets(struct caller *caller, int32_t opcode, struct bytes body);
int32_t caller_ask(struct caller *caller, struct request_body request);
/* It has to work. */
void caller_do(struct caller *caller, struct request_body request);
/* Those that came since the last call. */
struct bytes caller_take_events(struct caller *caller);
/* The strings of the last answer, each with a newline. */
struct bytes caller_list(struct caller *caller);

/* ---- requests ---- */

/* Of any version. */
struct request_body request_on(int32_t opcode, struct bytes path);
/* For everybody. */
struct request_body request_create_of(struct bytes path, struct bytes data, int32_t flags);
struct request_body request_set(struct bytes path, struct bytes data);
struct request_body request_many(struct conformance_test *test, int32_t opcode, const struct request_body *parts,
                                 size_t count);
struct acl_list request_acl(struct conformance_test *test, const struct zk_acl *entries, size_t count);
struct string_list request_strings(struct conformance_test *test, const struct bytes *strings, size_t count);

#endif
