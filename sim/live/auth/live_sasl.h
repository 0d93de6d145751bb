/* live_sasl.h -- SASL in front of the simulated servers, which know no mechanism: DIGEST-MD5, as Apache ZooKeeper's servers offer it.
 *
 *   client --token--> [ conversation: GNU SASL ] --what came of it (protocol/wire/sasl.h)--> server
 *          <--------------------------------- the token that came with it ------------------
 *
 * Model:   a conversation hears everything that one client sends, and puts what came of each token into its place.  All else passes as it is, in
 *          whole packets.  The server decides what follows, and answers.
 * Errors:  of reading the users; afterwards only a client's own authentication can fail.
 */
#ifndef SIM_LIVE_AUTH_LIVE_SASL_H
#define SIM_LIVE_AUTH_LIVE_SASL_H

#include <glib.h>
#include <stdbool.h>
#include <stdint.h>

struct live_sasl;
struct conversation;

/* `jaas`: a file of live_jaas.h. */
struct live_sasl *live_sasl_new(const char *jaas, GError **error);
bool live_sasl_has_user(const struct live_sasl *sasl, const char *user);
void live_sasl_free(struct live_sasl *sasl); /* NULL is fine */

/* With a client whose packets have no more octets than that. */
struct conversation *conversation_new(struct live_sasl *sasl, uint32_t packet_octets_max);
void conversation_free(struct conversation *conversation); /* NULL is fine */

/* What the client said becomes what its server is told.  False: a token was refused. */
bool conversation_pass(struct conversation *conversation, GByteArray *octets);

#endif
