/* Foreign servers that lose a part of the history are told of; those that do as they should are not. */
#include <string.h>

#include "protocol/vocabulary.h"
#include "protocol/wire/frame.h"
#include "protocol/wire/notification.h"
#include "protocol/wire/packet.h"
#include "sim/live/quorum/live_forgetful.h"
#include "tests/support/test.h"

enum { LEADER, FOREIGN }; /* servers 1 and 2 */

static struct record *start(void)
{
    struct record *record = record_new();
    for (int32_t i = 0; i < 2; i++) {
        struct node_row row = {
            .id = i, .is_server = true, .server = i + 1, .name = record_string(record, i == 0 ? "a" : "b")};
        g_array_append_val(record->nodes, row);
    }
    struct observation_row row = {.node = FOREIGN, .observation = {.type = OBSERVE_FOREIGN}};
    g_array_append_val(record->observations, row);
    return record;
}

static void add_message(struct record *record, int32_t from, enum channel channel, const struct jute_writer *writer)
{
    struct message_row row = {.from = from,
                              .to = 1 - from,
                              .channel = (int32_t)channel,
                              .octets = record_text(record, jute_written(writer, 0))};
    g_array_append_val(record->messages, row);
}

static void say(struct record *record, int32_t from, enum packet_type type, zxid_t zxid)
{
    uint8_t octets[64];
    struct jute_writer writer = jute_writer_of(octets, sizeof octets);
    struct quorum_packet packet = {(int32_t)type, zxid, bytes_null(), id_list_null()};
    packet_write(&writer, &packet);
    add_message(record, from, CHANNEL_QUORUM, &writer);
}

static void lead(struct record *record, enum packet_type type, zxid_t zxid)
{
    say(record, LEADER, type, zxid);
}

static void vote(struct record *record, epoch_t epoch, zxid_t zxid)
{
    uint8_t octets[128];
    struct jute_writer writer = jute_writer_of(octets, sizeof octets);
    struct notification notification = {.form = NOTIFICATION_FULL,
                                        .state = SERVER_LOOKING,
                                        .leader = 2,
                                        .zxid = zxid,
                                        .peer_epoch = epoch,
                                        .version = NOTIFICATION_VERSION,
                                        .config = bytes_of("")};
    size_t mark = frame_begin(&writer);
    notification_write(&writer, &notification);
    frame_end(&writer, mark);
    add_message(record, FOREIGN, CHANNEL_ELECTION, &writer);
}

static guint count_warnings(struct record *record)
{
    live_forgetful_warn(record);
    guint count = record->warnings->len;
    record_free(record);
    return count;
}

static void send_history(struct record *record)
{
    lead(record, PACKET_DIFF, zxid_make(1, 9));
    lead(record, PACKET_PROPOSAL, zxid_make(1, 9));
    lead(record, PACKET_NEWLEADER, zxid_make(2, 0));
}

static void an_epoch_without_its_history_is_told_of_once(void)
{
    struct record *record = start();
    send_history(record);
    vote(record, 2, zxid_make(1, 2));
    vote(record, 2, zxid_make(1, 2));
    CHECK_INT(count_warnings(record), 1);
}

static void who_has_the_history_or_not_the_epoch_may_vote(void)
{
    struct record *record = start();
    send_history(record);
    vote(record, 1, zxid_make(1, 2)); /* from before, or it did not hear NEWLEADER */
    vote(record, 2, zxid_make(1, 9));
    lead(record, PACKET_DIFF, zxid_make(2, 5)); /* it comes back, and the connection breaks again */
    lead(record, PACKET_NEWLEADER, zxid_make(2, 0));
    vote(record, 2, zxid_make(2, 1));
    CHECK_INT(count_warnings(record), 0);
}

static void what_was_cut_is_not_owed(void)
{
    struct record *record = start();
    send_history(record);
    lead(record, PACKET_TRUNC, zxid_make(1, 3));
    lead(record, PACKET_NEWLEADER, zxid_make(3, 0));
    vote(record, 3, zxid_make(1, 3));
    CHECK_INT(count_warnings(record), 0);
}

/* The foreign server got everything up to 9 as a snapshot, logs 10, and leads; the other one has everything up to `last`. */
static struct record *start_behind_a_snapshot(zxid_t last)
{
    struct record *record = start();
    lead(record, PACKET_SNAP, zxid_make(1, 9));
    lead(record, PACKET_PROPOSAL, zxid_make(1, 10));
    say(record, LEADER, PACKET_ACKEPOCH, last);
    return record;
}

static void a_history_with_a_gap_is_told_of_once(void)
{
    struct record *record = start_behind_a_snapshot(zxid_make(1, 7));
    for (int i = 0; i < 2; i++) {
        say(record, FOREIGN, PACKET_TRUNC, zxid_make(1, 2));
        say(record, FOREIGN, PACKET_PROPOSAL, zxid_make(1, 10));
    }
    CHECK_INT(count_warnings(record), 1);
}

static void a_history_without_a_gap_may_be_passed_on(void)
{
    struct record *record = start_behind_a_snapshot(zxid_make(1, 9));
    say(record, FOREIGN, PACKET_DIFF, zxid_make(1, 10));
    say(record, FOREIGN, PACKET_PROPOSAL, zxid_make(1, 10));
    CHECK_INT(count_warnings(record), 0);
    record = start_behind_a_snapshot(zxid_make(1, 7));
    say(record, FOREIGN, PACKET_SNAP, zxid_make(1, 10));
    say(record, FOREIGN, PACKET_PROPOSAL, zxid_make(2, 1));
    CHECK_INT(count_warnings(record), 0);
}

static const struct test_case cases[] = {
    {"an epoch without its history is told of once", an_epoch_without_its_history_is_told_of_once},
    {"who has the history, or not the epoch, may vote", who_has_the_history_or_not_the_epoch_may_vote},
    {"what was cut is not owed", what_was_cut_is_not_owed},
    {"a history with a gap is told of once", a_history_with_a_gap_is_told_of_once},
    {"a history without a gap may be passed on", a_history_without_a_gap_may_be_passed_on},
    {NULL, NULL},
};

const struct test_suite test_suite_forgetful = {"forgetful", cases};
