/* live_secret.h -- What a client and a server say, without what proves who the client is.
 *
 * Blanked: a session's password, in the handshake and its answer; what auth and SASL packets say.  What ACLs hold stays: digests, no passwords.
 * The octets of one direction come in any pieces.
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
    uint64_t at; /* octets of the present frame so far, with its length */
    bool is_past_handshake;
    bool is_opaque; /* no frames */
    bool has_sasl;  /* of a client: its last SASL packet had this xid, and so will the answer */
    uint32_t sasl_xid;
};

/* Puts zeros there.  `scans`: of what the client says, and of what the server says. */
void secret_blank(struct secret_scan scans[static 2], bool from_client, uint8_t *octets, size_t length);

#endif
