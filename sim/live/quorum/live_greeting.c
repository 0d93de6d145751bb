#include "sim/live/quorum/live_greeting.h"

#include "protocol/wire/notification.h"
#include "protocol/wire/packet.h"

#define GREETING_MAX 4096

server_id_t greeting_server(enum channel channel, const GByteArray *octets)
{
    struct election_preface preface = {0};
    struct quorum_packet packet = {0};
    struct learner_info info = {.server = GREETING_NONE};
    size_t consumed;
    bool is_election = channel == CHANNEL_ELECTION;
    enum decode_status status = is_election ? election_preface_find(octets->data, octets->len, &preface, &consumed)
                                            : packet_find(octets->data, octets->len, GREETING_MAX, &packet, &consumed);
    if (status == DECODE_INCOMPLETE && octets->len < GREETING_MAX) {
        return GREETING_INCOMPLETE;
    }
    bool is_learner = packet.type == PACKET_FOLLOWERINFO || packet.type == PACKET_OBSERVERINFO;
    if (status == DECODE_COMPLETE && is_learner) {
        learner_info_read(packet.data, &info);
    }
    server_id_t server = is_election ? preface.server : info.server;
    return status == DECODE_COMPLETE && server >= 0 ? server : GREETING_NONE;
}

void greeting_set_address(GByteArray *octets, const char *address)
{
    struct election_preface preface;
    size_t consumed;
    uint8_t changed[PREFACE_ADDRESS_MAX];
    if (election_preface_find(octets->data, octets->len, &preface, &consumed) != DECODE_COMPLETE ||
        preface.protocol == 0) {
        return; /* an old form without an address */
    }
    struct jute_writer writer = jute_writer_of(changed, sizeof changed);
    preface.address = bytes_of(address);
    election_preface_write(&writer, &preface);
    g_byte_array_remove_range(octets, 0, (guint)consumed);
    g_byte_array_prepend(octets, changed, (guint)writer.used);
}
