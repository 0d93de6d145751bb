/* What the envelopes of an election and of a catch-up say, from the messages themselves. */
#include "plots/lesson/lesson_builder.h"
#include "protocol/message.h"
#include "protocol/wire/notification.h"
#include "protocol/wire/op.h"
#include "protocol/wire/packet.h"

#define ENVELOPES_MAX 5000U

/* Returns a packet of type 0 for any other message, such as a part of a snapshot that begins like one. */
static struct quorum_packet packet_of(const struct record *record, const struct message_row *row)
{
    const struct bytes octets = record_octets(record, row->octets);
    struct quorum_packet packet;
    size_t consumed = 0;
    const bool is_packet = row->channel == CHANNEL_QUORUM && packet_find(octets.data, bytes_size(octets), INT32_MAX,
                                                                         &packet, &consumed) == DECODE_COMPLETE;
    return is_packet && consumed == bytes_size(octets) ? packet : (struct quorum_packet){0};
}

bool catch_up_read(const struct record *record, guint index, struct catch_up *catch_up)
{
    const struct message_row *first = record_message_at(record, index);
    const struct quorum_packet choice = packet_of(record, first);
    if (choice.type != PACKET_DIFF && choice.type != PACKET_TRUNC && choice.type != PACKET_SNAP) {
        return false;
    }
    *catch_up = (struct catch_up){first, first, choice.type, choice.zxid, .count = 0};
    for (guint i = index + 1; i < record->messages->len; i++) {
        const struct message_row *row = record_message_at(record, i);
        if (row->from != first->from || row->to != first->to || row->channel != CHANNEL_QUORUM) {
            continue;
        }
        const struct quorum_packet packet = packet_of(record, row);
        if (row->connection != first->connection || packet.type == PACKET_NEWLEADER) {
            break;
        }
        if (packet.type == 0 && choice.type != PACKET_SNAP) {
            return false; /* Apache's server has written several packets at once. */
        }
        if (packet.type == PACKET_PROPOSAL || packet.type == PACKET_INFORM || packet.type == PACKET_INFORMANDACTIVATE) {
            catch_up->first_zxid = catch_up->count++ == 0 ? packet.zxid : catch_up->first_zxid;
            catch_up->last_zxid = packet.zxid;
            catch_up->arrived = row->delivered_seq != 0 ? row : catch_up->arrived;
        }
    }
    return true;
}

const char *words_of_entries(struct lesson_builder *builder, const struct catch_up *catch_up)
{
    const char *first = words_of_zxid(builder, catch_up->first_zxid);
    if (catch_up->count > 1) {
        return words_of(builder, "%s to %s", first, words_of_zxid(builder, catch_up->last_zxid));
    }
    const struct effect *effect = g_hash_table_lookup(builder->effects.by_zxid, &catch_up->first_zxid);
    const bool writes =
        effect != NULL && effect->call != NULL && effect->type != OP_ERROR && opcode_is_update(effect->call->opcode);
    return writes ? words_of(builder, "%s (%s)", first, words_of_brief_write(builder, effect->call)) : first;
}

static const char *words_of_catch_up(struct lesson_builder *builder, const struct catch_up *catch_up)
{
    if (catch_up->method == PACKET_DIFF) {
        return words_of(builder, "DIFF: %s", catch_up->count == 0 ? "no entry" : words_of_entries(builder, catch_up));
    }
    return words_of(builder, "%s %s%s%s", catch_up->method == PACKET_TRUNC ? "TRUNC: drop after" : "SNAP: all up to",
                    words_of_zxid(builder, catch_up->zxid), catch_up->count == 0 ? "" : ", add ",
                    catch_up->count == 0 ? "" : words_of_entries(builder, catch_up));
}

/* A server that no longer looks answers with the leader that it has. */
static const char *words_of_vote(struct lesson_builder *builder, const struct message_row *row)
{
    struct notification vote;
    if (!election_message_read(record_octets(builder->record, row->octets), &vote)) {
        return "connects";
    }
    for (int32_t node = 0; node < (int32_t)builder->record->nodes->len; node++) {
        const struct node_row *server = record_node_at(builder->record, node);
        if (server->is_server && record_server_id(builder->record, server->server) == vote.leader) {
            return words_of(builder, vote.state == SERVER_LOOKING ? "vote for %s" : "leader is %s",
                            words_of_node(builder, node));
        }
    }
    return "who leads?";
}

void tell_envelopes(struct lesson_builder *builder)
{
    const struct record *record = builder->record;
    GArray *envelopes = builder->lesson->envelopes;
    for (guint i = 0; i < record->messages->len && envelopes->len < ENVELOPES_MAX; i++) {
        const struct message_row *row = record_message_at(record, i);
        struct catch_up catch_up;
        struct lesson_envelope envelope = {row, .is_catch_up = catch_up_read(record, i, &catch_up)};
        if (envelope.is_catch_up || row->channel == CHANNEL_ELECTION) {
            envelope.text = envelope.is_catch_up ? words_of_catch_up(builder, &catch_up) : words_of_vote(builder, row);
            g_array_append_val(envelopes, envelope);
        }
    }
}
