/* authenticate.h -- Auth and SASL packets.  They are answered on receipt, ahead of anything in the pipeline.
 *
 * The scheme digest accepts any "user:password" and adds its id to the connection; what matters is which znodes name
 * that id.  The schemes ip and x509 add what is known anyway: the address, and the certificate's subject.  Any other
 * scheme gets ZAUTHFAILED, and the connection ends.
 *
 * For SASL, the host has evaluated the token (wire/sasl.h).  A client that fails loses its connection but keeps its
 * session.  If server_config.schemes lacks the scheme, nothing evaluates tokens, and the server answers each with
 * null, as Apache's does.
 *
 * Upstream: ZooKeeperServer.java (processPacket, processSasl), AuthenticationHelper.java, auth/.
 */
#ifndef PROTOCOL_SERVER_CLIENTS_AUTHENTICATE_H
#define PROTOCOL_SERVER_CLIENTS_AUTHENTICATE_H

#include "protocol/server/connection.h"

/* These take the body without its header.  A malformed one ends the connection. */
void authenticate(struct server *server, struct connection *connection, int32_t xid, struct bytes body);
void authenticate_sasl(struct server *server, struct connection *connection, int32_t xid, struct bytes body);

/* The id that came with INPUT_ACCEPTED. */
void authenticate_at_door(struct server *server, struct connection *connection, struct bytes id);

/* Whether the connection has an identity of a required scheme.  If not, its request gets the error and the
 * connection ends. */
bool authenticate_enough(struct server *server, struct connection *connection, int32_t xid);

#endif
