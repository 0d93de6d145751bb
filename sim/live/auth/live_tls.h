/* live_tls.h -- Terminates TLS for the servers' client ports, like Apache's secureClientPort.
 *
 *   client ==TLS== [ tunnel ] --socket pair--> the same connection as without TLS (live_peer.h)
 *
 * A tunnel turns a client's socket into a plain one.  A close on either side reaches the other after all data sent
 * before it.  A handshake may take PATIENCE_SECONDS.  If clients must show a certificate, it gives them their
 * identity.
 *
 * Setup fails if a file is not a certificate or lacks the private key.  After that, only a client's own connection can
 * fail.  The failure is reported, and the client gets a TLS alert; GIO's TLS would send none.
 */
#ifndef SIM_LIVE_AUTH_LIVE_TLS_H
#define SIM_LIVE_AUTH_LIVE_TLS_H

#include <gio/gio.h>

#include "protocol/node.h"

#define LIVE_TLS_DESCRIPTORS 3 /* for each client */

struct live_tls;

/* `certificate`: a PEM file with the servers' certificate and its private key.  `authorities`: a PEM file; clients
 * must show a certificate that one of these has signed.  NULL: clients need none. */
struct live_tls *live_tls_new(const char *certificate, const char *authorities, GError **error);

struct live_tls_calls {
    /* Takes over a client's plain socket.  `subject` is from its certificate (live_subject.h), or NULL if none was
     * required. */
    void (*accepted)(void *self, GSocket *plain, const char *name, const struct remote_address *from,
                     const char *subject);
    void (*failed)(void *self, const char *name, const char *why);
};

/* Takes over the client's socket and performs the handshake.  One of the two callbacks is then called with `self`,
 * unless live_tls_free() comes first. */
void live_tls_accept(struct live_tls *tls, GSocket *socket, const struct live_tls_calls *calls, void *self);

/* Clients whose handshake is under way. */
uint32_t live_tls_handshakes(const struct live_tls *tls);

/* Waits a moment for the tunnels to drain.  Accepts NULL. */
void live_tls_free(struct live_tls *tls);

#endif
