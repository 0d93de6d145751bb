/* live_secret.h -- Removes credentials from the traffic between a client and a server.
 *
 * It blanks a session's password in the handshake and its answer, and the content of auth and SASL packets.  ACLs
 * stay, because they hold digests and no passwords.  The bytes of each direction may arrive in any pieces.
 */
#ifndef SIM_LIVE_TAP_LIVE_SECRET_H
#define SIM_LIVE_TAP_LIVE_SECRET_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define SECRET_HEAD_OCTETS 12 /* length, xid, opcode */

/* Zeroed at the beginning of a connection. */
struct secret_scan {
    uint8_t head[SECRET_HEAD_OCTETS];
    uint64_t at; /* bytes of the current frame so far, with its length */
    bool is_past_handshake;
    bool is_opaque; /* no frames */
    bool has_sasl;  /* of a client: its last SASL packet had this xid, and so will the answer */
    uint32_t sasl_xid;
};

/* Overwrites the secrets with zeros.  `scans` has one entry for the client's bytes and one for the server's. */
void secret_blank(struct secret_scan scans[static 2], bool from_client, uint8_t *octets, size_t length);

#endif
