#include "sim/live/tap/live_secret.h"

#include <glib.h>
#include <string.h>

#include "protocol/base/types.h"
#include "protocol/wire/jute.h"
#include "protocol/wire/op.h"

#define LENGTH_OCTETS 4U
#define REPLY_HEAD_OCTETS 20U /* length, xid, zxid, error */
#define FRAME_OCTETS_MAX (64U << 20)
#define PASSWORD_OCTETS 16U
#define PASSWORD_ASKED 32U /* behind the length: version 4, zxid 8, timeout 4, session 8, length of the password 4 */
#define PASSWORD_TOLD 24U  /* version 4, timeout 4, session 8, length of the password 4 */

struct range {
    uint64_t begin, end; /* in a frame with its length */
};

static struct range secret_of(struct secret_scan scans[static 2], bool from_client)
{
    const struct secret_scan *scan = &scans[!from_client];
    if (!scan->is_past_handshake) {
        uint64_t begin = from_client ? PASSWORD_ASKED : PASSWORD_TOLD;
        return (struct range){begin, begin + PASSWORD_OCTETS};
    }
    uint32_t xid = jute_load32(scan->head + 4);
    if (!from_client) {
        bool is_proof = scans[0].has_sasl && xid == scans[0].sasl_xid;
        return (struct range){REPLY_HEAD_OCTETS, is_proof ? UINT64_MAX : REPLY_HEAD_OCTETS};
    }
    int32_t opcode = (int32_t)jute_load32(scan->head + 8);
    if (opcode == OP_SASL) {
        scans[0].has_sasl = true;
        scans[0].sasl_xid = xid;
    }
    return (struct range){SECRET_HEAD_OCTETS, opcode == OP_AUTH || opcode == OP_SASL ? UINT64_MAX : SECRET_HEAD_OCTETS};
}

/* Consumes as much as is needed to know what follows, and returns the number of bytes. */
static size_t take_head(struct secret_scan *scan, const uint8_t *octets, size_t length)
{
    size_t wanted = scan->at < LENGTH_OCTETS ? LENGTH_OCTETS : SECRET_HEAD_OCTETS;
    size_t frame = scan->at < LENGTH_OCTETS ? wanted : jute_load32(scan->head) + LENGTH_OCTETS;
    size_t taken = MIN(MIN(wanted, frame) - scan->at, length);
    memcpy(scan->head + scan->at, octets, taken);
    return taken;
}

static size_t take_rest(struct secret_scan scans[static 2], bool from_client, uint8_t *octets, size_t length)
{
    const struct secret_scan *scan = &scans[!from_client];
    size_t taken = MIN(jute_load32(scan->head) + LENGTH_OCTETS - scan->at, length);
    struct range secret = secret_of(scans, from_client);
    uint64_t begin = MAX(secret.begin, scan->at), end = MIN(secret.end, scan->at + taken);
    if (begin < end) {
        memset(octets + (begin - scan->at), 0, end - begin);
    }
    return taken;
}

void secret_blank(struct secret_scan scans[static 2], bool from_client, uint8_t *octets, size_t length)
{
    struct secret_scan *scan = &scans[!from_client];
    for (size_t done = 0; done < length && !scan->is_opaque;) {
        bool is_head = scan->at < SECRET_HEAD_OCTETS;
        size_t taken = is_head ? take_head(scan, octets + done, length - done)
                               : take_rest(scans, from_client, octets + done, length - done);
        done += taken;
        scan->at += taken;
        if (scan->at < LENGTH_OCTETS) {
            continue;
        }
        uint32_t frame = jute_load32(scan->head);
        scan->is_opaque = frame > FRAME_OCTETS_MAX;
        if (scan->at == (uint64_t)frame + LENGTH_OCTETS) {
            scan->at = 0;
            scan->is_past_handshake = true;
        }
    }
}
