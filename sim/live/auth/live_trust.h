/* live_trust.h -- Which client certificates a server takes, by the rules of Java, on which Apache's servers run.
 *
 * A certificate needs a valid chain to a known authority.  Each extension that limits its use must allow a TLS client.
 */
#ifndef SIM_LIVE_AUTH_LIVE_TRUST_H
#define SIM_LIVE_AUTH_LIVE_TRUST_H

#include <gnutls/gnutls.h>

/* Returns the subject of the peer's certificate (live_subject.h), or NULL and why it is refused.  Both strings are new. */
char *trusted_subject(gnutls_session_t session, char **refusal);

#endif
