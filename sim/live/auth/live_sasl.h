/* live_sasl.h -- Handles SASL for the simulated servers, which know no mechanism.  It offers DIGEST-MD5, as Apache
 * ZooKeeper's servers do.
 *
 *   client --token--> [ conversation: GNU SASL ] --outcome (protocol/wire/sasl.h)--> server
 *          <------------------------------ the outcome's token ---------------------
 *
 * A conversation reads everything that one client sends, and replaces each token by its outcome.  Everything else
 * passes unchanged, in complete packets.  The server decides what follows, and answers.
 *
 * Reading the users can fail; after that, only a client's own authentication can.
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

/* Starts a conversation with a client whose packets are limited to that many bytes. */
struct conversation *conversation_new(struct live_sasl *sasl, uint32_t packet_octets_max);
void conversation_free(struct conversation *conversation); /* NULL is fine */

/* Translates the client's bytes into what its server receives.  Returns false if a token was refused. */
bool conversation_pass(struct conversation *conversation, GByteArray *octets);

#endif
