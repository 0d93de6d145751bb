/* live_tls.h -- TLS in front of the servers' client ports, as Apache's secureClientPort has it.
 *
 *   client ==TLS== [ tunnel ] --socket pair--> the same connection as without TLS (live_peer.h)
 *
 * Model:   a socket that a client has opened becomes a plain one: what comes out of it has been decrypted, what goes in is encrypted.
 * Ends:    either side's end reaches the other after everything that was sent before it.
 * Limits:  a handshake may take HANDSHAKE_SECONDS.  Clients have the identity of their certificate if they must show one.
 * Errors:  a file that is no certificate or has no private key, a machine without a TLS library for GIO; afterwards only a client's own
 *          connection can fail, which is said.
 */
#ifndef SIM_LIVE_AUTH_LIVE_TLS_H
#define SIM_LIVE_AUTH_LIVE_TLS_H

#include <gio/gio.h>

#include "protocol/node.h"

#define LIVE_TLS_DESCRIPTORS 3 /* for each client */

struct live_tls;

/* `certificate`: a PEM file with the servers' certificate and its private key.  `authorities`: a PEM file; clients must show a certificate
 * that one of these has signed.  NULL: clients need none. */
struct live_tls *live_tls_new(const char *certificate, const char *authorities, GError **error);

struct live_tls_calls {
    /* Takes the plain socket of a client over.  `subject`: of its certificate (live_subject.h); NULL: it had to show none. */
    void (*accepted)(void *self, GSocket *plain, const char *name, const struct remote_address *from,
                     const char *subject);
    void (*failed)(void *self, const char *name, const char *why);
};

/* Takes the client's socket over and makes the handshake; one of the two is called with `self` when that is decided, unless live_tls_free() comes before. */
void live_tls_accept(struct live_tls *tls, GSocket *socket, const struct live_tls_calls *calls, void *self);

/* Clients whose handshake is under way. */
uint32_t live_tls_handshakes(const struct live_tls *tls);

/* Gives what is left in the tunnels a moment to arrive.  NULL is fine. */
void live_tls_free(struct live_tls *tls);

#endif
