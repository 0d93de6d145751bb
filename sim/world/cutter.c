#include "sim/world/cutter.h"

#include <string.h>

#include "protocol/wire/frame.h"
#include "protocol/wire/notification.h"
#include "protocol/wire/packet.h"

#define PACKET_OCTETS_MAX (1 << 30) /* the receiver knows its own limit */

static const uint8_t signature[] = "\0\0\0\x0a"
                                   "BenWasHere";
#define SIGNATURE_OCTETS (sizeof signature - 1)

/* The snapshot passes in pieces; its signature ends the last of them. */
static size_t cut_snapshot(enum cutter_state *state, struct bytes octets)
{
    size_t length = bytes_size(octets);
    for (size_t i = 0; i + SIGNATURE_OCTETS <= length; i++) {
        if (memcmp(octets.data + i, signature, SIGNATURE_OCTETS) == 0) {
            *state = CUTTER_PACKETS;
            return i + SIGNATURE_OCTETS;
        }
    }
    return length < SIGNATURE_OCTETS ? 0 : length - SIGNATURE_OCTETS + 1;
}

size_t cutter_next(enum cutter_state *state, struct bytes octets)
{
    struct election_preface preface;
    struct quorum_packet packet = {0};
    struct bytes frame;
    size_t consumed = 0;
    enum decode_status status = DECODE_BAD;
    switch (*state) {
    case CUTTER_PREFACE:
        status = election_preface_find(octets.data, bytes_size(octets), &preface, &consumed);
        break;
    case CUTTER_FRAMES:
        status = frame_find(octets.data, bytes_size(octets), ELECTION_FRAME_MAX, &frame, &consumed);
        break;
    case CUTTER_REPLIES:
        status = frame_find(octets.data, bytes_size(octets), PACKET_OCTETS_MAX, &frame, &consumed);
        break;
    case CUTTER_PACKETS:
        status = packet_find(octets.data, bytes_size(octets), PACKET_OCTETS_MAX, &packet, &consumed);
        break;
    case CUTTER_SNAPSHOT:
        return cut_snapshot(state, octets);
    case CUTTER_RAW:
        return bytes_size(octets);
    }
    if (status == DECODE_BAD) {
        *state = CUTTER_RAW;
        return bytes_size(octets);
    }
    if (status == DECODE_COMPLETE) {
        *state = *state == CUTTER_PREFACE ? CUTTER_FRAMES : packet.type == PACKET_SNAP ? CUTTER_SNAPSHOT : *state;
        return consumed;
    }
    return 0;
}
