/* What others have to do with a new leader besides voting for it: observers before it begins, the dead when it does. */
#include <string.h>

#include "protocol/server/server_state.h"
#include "protocol/wire/frame.h"
#include "tests/support/busy_leader.h"
#include "tests/support/peers.h"
#include "tests/support/test.h"

#define OBSERVER 4

/* Server 1 of three voters, and an observer; the test speaks for all others. */
static struct lone_server *start_alone(void)
{
    struct server_config config;
    struct lone_server *host = lone_server_prepare();
    lone_server_config(&config);
    config.standalone = false;
    config.member_count = 4;
    for (size_t i = 0; i < 4; i++) {
        server_id_t id = (server_id_t)i + 1;
        config.members[i] = (struct member){id, id == OBSERVER ? MEMBER_OBSERVER : MEMBER_PARTICIPANT};
    }
    lone_server_boot(host, &config);
    return host;
}

static void introduce(struct lone_server *host, struct lone_line *line, server_id_t id, epoch_t accepted)
{
    uint8_t octets[64];
    struct jute_writer writer = jute_writer_of(octets, sizeof octets);
    struct learner_info info = {.server = id, .protocol_version = LEARNER_PROTOCOL_VERSION};
    learner_info_write(&writer, &info);
    int32_t type = id == OBSERVER ? PACKET_OBSERVERINFO : PACKET_FOLLOWERINFO;
    peers_say(host, line, type, zxid_make(accepted, 0), jute_written(&writer, 0));
}

/* The observer has no say in whether there is a new epoch, but the epoch has to be new to it, too (Leader.getEpochToPropose). */
static void the_new_epoch_is_later_than_any_observers(void)
{
    struct lone_server *host = start_alone();
    peers_vote(host, (struct peer_vote){2, SERVER_LOOKING, 1, "", 1});
    lone_server_wait(host, host->now + NS_PER_SECOND);
    struct lone_line *observer = lone_server_open_port(host, CHANNEL_QUORUM);
    introduce(host, observer, OBSERVER, 7);
    CHECK_INT(peers_heard(observer, PACKET_LEADERINFO, NULL), 0);
    struct lone_line *follower = lone_server_open_port(host, CHANNEL_QUORUM);
    introduce(host, follower, 2, 3);
    struct quorum_packet leaderinfo;
    CHECK_INT(peers_heard(follower, PACKET_LEADERINFO, &leaderinfo), 1);
    CHECK_INT(leaderinfo.zxid, zxid_make(8, 0));
    CHECK_INT(peers_heard(observer, PACKET_LEADERINFO, NULL), 1);
    lone_server_free(host);
}

/* Apache ZooKeeper 3.8.0 logs what a DIFF brought while it prepares its ACK of NEWLEADER, and says the one and the other as they come
 * (ZOOKEEPER-4685).  Its octets, as recorded beside a simulated leader. */
static void a_follower_may_acknowledge_transactions_before_newleader(void)
{
    static const uint8_t ack[] = {0, 0,    0,    3,    0,    0,    0,    3,    0,    0,
                                  0, 0x40, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff};
    struct lone_server *host = start_alone();
    peers_vote(host, (struct peer_vote){2, SERVER_LOOKING, 1, "", 1});
    lone_server_wait(host, host->now + NS_PER_SECOND);
    struct lone_line *follower = lone_server_open_port(host, CHANNEL_QUORUM);
    introduce(host, follower, 2, 3);
    static const uint8_t epoch[] = {0, 0, 0, 0};
    peers_say(host, follower, PACKET_ACKEPOCH, 0, (struct bytes){epoch, sizeof epoch});
    CHECK_INT(peers_heard(follower, PACKET_NEWLEADER, NULL), 1);
    lone_server_say(host, follower, ack, sizeof ack);
    CHECK(!follower->shut);
    CHECK_INT(peers_heard(follower, PACKET_UPTODATE, NULL), 0);
    peers_say(host, follower, PACKET_ACK, zxid_make(4, 0), bytes_null());
    CHECK_INT(peers_heard(follower, PACKET_UPTODATE, NULL), 1);
    lone_server_free(host);
}

/* The last notification that the server has sent on the line. */
static struct notification last_heard(const struct lone_line *line)
{
    gsize length;
    struct notification notification = {0};
    CHECK(line->said->len > 0);
    const uint8_t *octets = g_bytes_get_data(line->said->pdata[line->said->len - 1], &length);
    CHECK(notification_read((struct bytes){octets + 4, (int32_t)length - 4}, &notification));
    return notification;
}

/* While it looks for a leader it tells an observer how the last election ended (FastLeaderElection.WorkerReceiver). */
static void a_looking_voter_tells_observers_its_last_leader(void)
{
    struct lone_server *host = start_alone();
    peers_vote(host, (struct peer_vote){2, SERVER_FOLLOWING, 3, "", 5});
    peers_vote(host, (struct peer_vote){3, SERVER_LEADING, 3, "", 5});
    struct lone_line *leader = lone_server_dialed(host, CHANNEL_QUORUM, 3);
    CHECK(leader != NULL);
    lone_server_reach(host, leader);
    lone_server_end(host, leader);
    lone_server_wait(host, host->now + 60 * NS_PER_SECOND); /* it dials again and again, and gives up */
    struct lone_line *observer = peers_vote(host, (struct peer_vote){OBSERVER, SERVER_LOOKING, INT64_MIN, "", 1});
    struct notification answer = last_heard(observer);
    CHECK_INT(answer.state, SERVER_LOOKING);
    CHECK_INT(answer.leader, 3);
    CHECK_INT(answer.election_epoch, 6);
    lone_server_free(host);
}

static struct server *server_at(struct cluster *cluster, uint32_t index)
{
    return (struct server *)(void *)busy_leader_server(cluster, index);
}

/* Until then the servers have a mistake that leaves the ephemerals of a closed session behind. */
static void a_new_leader_deletes_ephemerals_without_a_session_everywhere(void)
{
    struct cluster *cluster;
    struct server *leader = (struct server *)(void *)busy_leader_new(&cluster);
    session_id_t dead = 0x7700000000000001;
    for (uint32_t i = 0; i < 3; i++) {
        struct server *server = server_at(cluster, i);
        struct txn txn = {.header = {dead, server->tree->last_processed, 1, 1, OP_CREATE},
                          .body = {.type = OP_CREATE,
                                   .path = bytes_of("/left"),
                                   .acl = acl_list_open(),
                                   .ephemeral = true,
                                   .parent_cversion = 1}};
        tree_apply(server->tree, &txn);
        CHECK(tree_find(server->tree, bytes_of("/left")) != NULL);
    }
    leader->prep.last_zxid = zxid_make(leader->current_epoch, UINT32_MAX); /* it steps down at the next write */
    busy_leader_create(cluster, 1);
    CHECK(!server_is_leading(leader));
    CHECK(busy_leader_wait(cluster) != NULL);
    busy_leader_create(cluster, 1);
    for (uint32_t i = 0; i < 3; i++) {
        CHECK(tree_find(server_at(cluster, i)->tree, bytes_of("/left")) == NULL);
        CHECK_INT(tree_digest(server_at(cluster, i)->tree), tree_digest(server_at(cluster, 0)->tree));
    }
    busy_leader_free(cluster);
}

static const struct test_case cases[] = {
    {"the new epoch is later than any observer's", the_new_epoch_is_later_than_any_observers},
    {"a follower may acknowledge transactions before NEWLEADER",
     a_follower_may_acknowledge_transactions_before_newleader},
    {"a looking voter tells observers its last leader", a_looking_voter_tells_observers_its_last_leader},
    {"a new leader deletes ephemerals without a session everywhere",
     a_new_leader_deletes_ephemerals_without_a_session_everywhere},
    {NULL, NULL},
};

const struct test_suite test_suite_new_leader = {"new-leader", cases};
