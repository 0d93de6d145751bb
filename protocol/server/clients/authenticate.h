/* authenticate.h -- Auth and SASL packets: answered on receipt, before anything that waits in the pipeline.
 *
 * digest: whatever "user:password" says is believed: its id joins those of the connection; what counts is which znodes name it.
 * ip, x509: join what is there anyway: the address, the certificate's subject.  Any other scheme: ZAUTHFAILED, and the connection ends.
 * SASL: the host has evaluated the token (wire/sasl.h).  Who fails loses the connection; the session lives on.  Without the scheme among
 *   server_config.schemes nothing evaluates tokens; Apache then answers each with null, and so does this.
 * Upstream: ZooKeeperServer.java (processPacket, processSasl), AuthenticationHelper.java, auth/.
 */
#ifndef PROTOCOL_SERVER_CLIENTS_AUTHENTICATE_H
#define PROTOCOL_SERVER_CLIENTS_AUTHENTICATE_H

#include "protocol/server/connection.h"

/* Bodies without the header; one that cannot be read ends the connection. */
void authenticate(struct server *server, struct connection *connection, int32_t xid, struct bytes body);
void authenticate_sasl(struct server *server, struct connection *connection, int32_t xid, struct bytes body);

/* The id that came with INPUT_ACCEPTED. */
void authenticate_at_door(struct server *server, struct connection *connection, struct bytes id);

/* Whether it has an identity of a required scheme; else its request is answered with the error, and the connection ends. */
bool authenticate_enough(struct server *server, struct connection *connection, int32_t xid);

#endif
