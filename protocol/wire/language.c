#include "protocol/wire/language.h"

#include "protocol/wire/describe.h"
#include "protocol/wire/op.h"

static struct bytes without_length(struct bytes octets)
{
    return octets.length < 4 ? octets : (struct bytes){octets.data + 4, octets.length - 4};
}

static int32_t int_at(struct bytes octets, size_t offset)
{
    return bytes_size(octets) < offset + 4 ? INT32_MIN : (int32_t)jute_load32(octets.data + offset);
}

/* ---- clients and servers ----------------------------------------------------------------------------------------- */

enum client_word {
    WORD_CONNECT,
    WORD_NOTIFICATION,
    WORD_PING,
    WORD_REPLY,
    WORD_ISRO, /* the word, or what is said to it */
    WORD_REQUEST,
};

static const char *const client_words[] = {"connect", "notification", "ping", "reply", "isro", NULL};

/* Length, xid and, in requests, opcode; handshakes have a protocol version of 0 in the xid's place. */
static enum client_word client_word_of(bool from_server, struct bytes octets)
{
    if (bytes_size(octets) < 8) {
        return WORD_ISRO;
    }
    switch (int_at(octets, 4)) {
    case 0:
        return WORD_CONNECT;
    case -1:
        return WORD_NOTIFICATION;
    case -2:
        return WORD_PING;
    default:
        return from_server ? WORD_REPLY : WORD_REQUEST;
    }
}

bool client_message_is_handshake(struct bytes octets)
{
    return client_word_of(false, octets) == WORD_CONNECT;
}

static const char *client_message_name(bool from_server, struct bytes octets)
{
    enum client_word word = client_word_of(from_server, octets);
    return word == WORD_REQUEST ? opcode_name(int_at(octets, 8)) : client_words[word];
}

/* A reply's body cannot be decoded without its request. */
static void describe_any_reply(struct text_builder *text, struct bytes frame)
{
    if (frame.length < 16) {
        return;
    }
    int32_t error = int_at(frame, 12);
    text_add(text, "reply xid=");
    text_add_decimal(text, int_at(frame, 0));
    text_add(text, " zxid=");
    text_add_hex(text, (uint64_t)jute_load32(frame.data + 4) << 32 | jute_load32(frame.data + 8));
    text_add(text, error == 0 ? " ok" : " error=");
    if (error != 0) {
        text_add_decimal(text, error);
    }
}

static void describe_client_message(struct text_builder *text, bool from_server, struct bytes octets)
{
    struct bytes frame = without_length(octets);
    enum client_word word = client_word_of(from_server, octets);
    if (word == WORD_CONNECT && from_server) {
        describe_connect_response(text, frame);
    } else if (word == WORD_CONNECT) {
        describe_connect_request(text, frame);
    } else if (!from_server) {
        describe_request(text, frame);
    } else if (word == WORD_NOTIFICATION) {
        describe_reply(text, frame, OP_NOTIFICATION);
    } else {
        describe_any_reply(text, frame);
    }
}

static struct message_numbers client_message_numbers(bool from_server, struct bytes octets)
{
    enum client_word word = client_word_of(from_server, octets);
    struct message_numbers numbers = {.xid = word == WORD_ISRO ? 0 : int_at(octets, 4)};
    if (from_server && word != WORD_CONNECT && octets.length >= 20) {
        numbers.zxid = (int64_t)((uint64_t)jute_load32(octets.data + 8) << 32 | jute_load32(octets.data + 12));
    }
    return numbers;
}

const struct language client_language = {
    .name = client_message_name,
    .type_name = opcode_name,
    .type_max = 110,
    .words = client_words,
    .chatter = "ping",
    .class = CLASS_CLIENT,
    .describe = describe_client_message,
    .numbers = client_message_numbers,
};

/* ---- leader and learners: packets that begin with their type
 * ------------------------------------------------------ */

static const char *packet_name(bool from_server, struct bytes octets)
{
    (void)from_server;
    return packet_type_name(int_at(octets, 0));
}

static enum move_class packet_class(struct bytes octets)
{
    switch (int_at(octets, 0)) {
    case PACKET_FOLLOWERINFO:
    case PACKET_OBSERVERINFO:
    case PACKET_LEADERINFO:
    case PACKET_ACKEPOCH:
        return CLASS_DISCOVERY;
    default:
        return CLASS_ZAB;
    }
}

static void describe_quorum_message(struct text_builder *text, bool from_server, struct bytes octets)
{
    (void)from_server;
    struct quorum_packet packet = {0};
    size_t consumed;
    if (packet_find(octets.data, bytes_size(octets), INT32_MAX, &packet, &consumed) != DECODE_COMPLETE) {
        text_add_decimal(text, octets.length);
        text_add(text, " bytes"); /* of a snapshot */
    } else if (packet.type == PACKET_PING || packet.type == PACKET_REVALIDATE) {
        text_add(text, packet_type_name(packet.type));
    } else {
        describe_packet(text, &packet, true);
    }
}

static struct message_numbers packet_numbers(bool from_server, struct bytes octets)
{
    (void)from_server;
    struct quorum_packet packet = {0};
    size_t consumed;
    bool has_zxid = packet_find(octets.data, bytes_size(octets), INT32_MAX, &packet, &consumed) == DECODE_COMPLETE &&
                    packet.type != PACKET_PING && packet.type != PACKET_REVALIDATE;
    return (struct message_numbers){.zxid = has_zxid ? packet.zxid : 0};
}

bool quorum_message_is_commit(struct bytes octets)
{
    struct quorum_packet packet;
    size_t consumed;
    return packet_find(octets.data, bytes_size(octets), INT32_MAX, &packet, &consumed) == DECODE_COMPLETE &&
           (packet.type == PACKET_COMMIT || packet.type == PACKET_INFORM);
}

/* After a SNAP the tree follows directly, not wrapped in a packet. */
const struct language quorum_language = {
    .name = packet_name,
    .type_name = packet_type_name,
    .type_max = 30,
    .chatter = "PING",
    .unnamed = "snapshot",
    .class_of = packet_class,
    .describe = describe_quorum_message,
    .numbers = packet_numbers,
};

/* ---- votes
 * -------------------------------------------------------------------------------------------------------- */

static const char *vote_name(bool from_server, struct bytes octets)
{
    (void)from_server;
    (void)octets;
    return "vote";
}

/* The first message on a connection identifies the dialer. */
static void describe_election_message(struct text_builder *text, bool from_server, struct bytes octets)
{
    (void)from_server;
    struct election_preface preface;
    size_t consumed;
    if (election_preface_find(octets.data, bytes_size(octets), &preface, &consumed) == DECODE_COMPLETE &&
        preface.protocol != 0) { /* 0: the old form; no notification differs from it */
        describe_preface(text, &preface);
    } else {
        describe_notification(text, without_length(octets));
    }
}

bool election_message_read(struct bytes octets, struct notification *vote)
{
    struct election_preface preface;
    size_t consumed;
    bool is_preface = election_preface_find(octets.data, bytes_size(octets), &preface, &consumed) == DECODE_COMPLETE &&
                      preface.protocol != 0;
    return !is_preface && notification_read(without_length(octets), vote);
}

static struct message_numbers vote_numbers(bool from_server, struct bytes octets)
{
    (void)from_server;
    struct notification vote;
    return (struct message_numbers){.zxid = election_message_read(octets, &vote) ? vote.zxid : 0};
}

/* Its only word is one of an atomic commit, too. */
const struct language election_language = {
    .name = vote_name,
    .chatter = "vote",
    .class = CLASS_ELECTION,
    .describe = describe_election_message,
    .numbers = vote_numbers,
};
