#include "sim/live/quorum/live_forgetful.h"

#include <inttypes.h>

#include "protocol/vocabulary.h"
#include "protocol/wire/frame.h"
#include "protocol/wire/notification.h"
#include "protocol/wire/packet.h"
#include "sim/record/queries.h"

struct memory {
    bool is_foreign, has_forgotten, has_left_out; /* the last two have been reported */
    server_id_t server;
    zxid_t sent;     /* by its leader so far */
    epoch_t epoch;   /* the latest of which it heard NEWLEADER */
    zxid_t owed;     /* what it must have in that epoch */
    zxid_t last;     /* of its history */
    zxid_t snapshot; /* the last zxid of its latest snapshot from a leader, which its log lacks; 0: none */
};

static bool read_packet(struct bytes octets, struct quorum_packet *packet)
{
    size_t consumed;
    return packet_find(octets.data, bytes_size(octets), INT32_MAX, packet, &consumed) == DECODE_COMPLETE &&
           consumed == bytes_size(octets);
}

static struct bytes name_of(const struct record *record, int32_t node)
{
    return record_octets(record, g_array_index(record->nodes, struct node_row, node).name);
}

/* ---- a history with a gap ---- */

static void warn_of_gap(struct record *record, struct memory *sender, zxid_t last, const struct message_row *row,
                        zxid_t next)
{
    struct bytes from = name_of(record, row->from);
    struct bytes to = name_of(record, row->to);
    record_warn(record, WARNING_REPORT,
                "%.*s left out transactions when it synchronised %.*s: what it sent goes from 0x%" PRIx64
                " to 0x%" PRIx64 " at %.3f s, but it had 0x%" PRIx64
                " in between, from a snapshot; its log does not have that",
                from.length, (const char *)from.data, to.length, (const char *)to.data, (uint64_t)last, (uint64_t)next,
                (double)row->sent_ns / 1e9, (uint64_t)sender->snapshot);
    sender->has_left_out = true;
}

static void follow_history(struct record *record, struct memory *sender, struct memory *receiver,
                           const struct message_row *row, const struct quorum_packet *packet)
{
    switch (packet->type) {
    case PACKET_ACKEPOCH: /* the learner says where it is */
        sender->last = packet->zxid;
        break;
    case PACKET_SNAP:
        receiver->last = packet->zxid;
        receiver->snapshot = zxid_counter(packet->zxid) == 0 ? 0 : packet->zxid;
        break;
    case PACKET_TRUNC:
        receiver->last = packet->zxid;
        receiver->snapshot = packet->zxid < receiver->snapshot ? 0 : receiver->snapshot;
        break;
    case PACKET_PROPOSAL: {
        bool has_gap = receiver->last < sender->snapshot && sender->snapshot < packet->zxid;
        if (has_gap && sender->is_foreign && !sender->has_left_out) {
            warn_of_gap(record, sender, receiver->last, row, packet->zxid);
        }
        receiver->last = packet->zxid;
        break;
    }
    default:
        break;
    }
}

/* ---- an epoch without its history ---- */

/* A server that rejoins in the same epoch has been in it before, and may lack newer transactions. */
static void hear_leader(struct memory *memory, const struct quorum_packet *packet)
{
    switch (packet->type) {
    case PACKET_DIFF:
    case PACKET_TRUNC:
    case PACKET_SNAP:
        memory->sent = packet->zxid;
        break;
    case PACKET_PROPOSAL:
        memory->sent = MAX(memory->sent, packet->zxid);
        break;
    case PACKET_NEWLEADER:
        if (zxid_epoch(packet->zxid) > memory->epoch) {
            memory->epoch = zxid_epoch(packet->zxid);
            memory->owed = memory->sent;
        }
        break;
    default:
        break;
    }
}

static void warn(struct record *record, struct memory *memory, const struct message_row *row, zxid_t zxid)
{
    struct bytes name = name_of(record, row->from);
    record_warn(record, WARNING_REPORT,
                "%.*s entered epoch %" PRId64 " without its history: it voted for itself with 0x%" PRIx64
                " at %.3f s, but the leader had sent it everything up to 0x%" PRIx64
                "; if it wins, acknowledged writes are lost",
                name.length, (const char *)name.data, memory->epoch, (uint64_t)zxid, (double)row->sent_ns / 1e9,
                (uint64_t)memory->owed);
    memory->has_forgotten = true;
}

/* Older votes have an earlier epoch, however late they arrive. */
static void hear_vote(struct record *record, struct memory *memory, const struct message_row *row, struct bytes octets)
{
    struct bytes frame;
    size_t consumed;
    struct notification vote;
    if (memory->has_forgotten ||
        frame_find(octets.data, bytes_size(octets), ELECTION_FRAME_MAX, &frame, &consumed) != DECODE_COMPLETE ||
        !notification_read(frame, &vote)) {
        return;
    }
    bool is_its_own = vote.state == SERVER_LOOKING && vote.leader == memory->server;
    if (is_its_own && vote.peer_epoch == memory->epoch && vote.zxid < memory->owed) {
        warn(record, memory, row, vote.zxid);
    }
}

static struct memory *make_memories(const struct record *record)
{
    struct memory *memories = g_new0(struct memory, record->nodes->len);
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_FOREIGN), ANY_NODE, ANY_TIME) {
        memories[row->node].is_foreign = true;
        memories[row->node].server =
            record_server_id(record, g_array_index(record->nodes, struct node_row, row->node).server);
    }
    return memories;
}

void live_forgetful_warn(struct record *record)
{
    struct memory *memories = make_memories(record);
    for (guint i = 0; i < record->messages->len; i++) {
        const struct message_row *row = &g_array_index(record->messages, struct message_row, i);
        struct bytes octets = record_octets(record, row->octets);
        struct quorum_packet packet;
        if (row->channel == CHANNEL_ELECTION && memories[row->from].is_foreign) {
            hear_vote(record, &memories[row->from], row, octets);
        } else if (row->channel == CHANNEL_QUORUM && row->delivered_ns != RECORD_NEVER &&
                   read_packet(octets, &packet)) {
            hear_leader(&memories[row->to], &packet);
            follow_history(record, &memories[row->from], &memories[row->to], row, &packet);
        }
    }
    g_free(memories);
}
