/* The election port, as servers of older releases use it (QuorumCnxManager.InitialMessage, FastLeaderElection.WorkerReceiver). */
#include "protocol/wire/notification.h"
#include "sim/conformance/errands.h"

#define PEER 3
#define OLDEST_VOTE_OCTETS 28

static conn_id greet(struct visit *visit, int64_t protocol, struct bytes address)
{
    struct jute_writer writer = visit_writer(visit, bytes_size(address) + 32);
    election_preface_write(&writer, &(struct election_preface){protocol, PEER, address});
    conn_id conn = visit_dial(visit, CHANNEL_ELECTION, NULL, bytes_null());
    visit_send(visit, conn, jute_written(&writer, 0));
    return conn;
}

static void greet_badly(struct visit *visit)
{
    const struct {
        int64_t protocol;
        int32_t address_length;
    } rows[] = {{-1, 3},
                {PREFACE_PROTOCOL_MULTI + 1, 3},
                {PREFACE_PROTOCOL, 0},
                {PREFACE_PROTOCOL, -1},
                {PREFACE_PROTOCOL, PREFACE_ADDRESS_MAX + 1}};
    for (size_t i = 0; i < ARRAY_LENGTH(rows); i++) {
        conn_id conn = greet(visit, rows[i].protocol,
                             (struct bytes){visit_room(visit, PREFACE_ADDRESS_MAX + 1), rows[i].address_length});
        visit_expect(visit, CUSTOM_HANGS_UP, 2000 + (int64_t)i, false, visit_is_open(visit, conn));
    }
}

/* The last one that it has sent; as it was where there is none. */
static void hear_votes(struct visit *visit, conn_id conn, struct notification *vote)
{
    for (struct bytes frame; !bytes_is_null(frame = visit_take_frame(visit, conn));) {
        visit_expect(visit, CUSTOM_VOTE, 0, true, notification_read(frame, vote) && vote->form == NOTIFICATION_FULL);
    }
}

/* The oldest form has no epoch of its own, and the next no configuration. */
static struct bytes write_vote(struct visit *visit, const struct notification *vote)
{
    static const int32_t lengths[] = {
        [NOTIFICATION_FULL] = 44, [NOTIFICATION_NO_CONFIG] = 40, [NOTIFICATION_OLD] = OLDEST_VOTE_OCTETS};
    struct jute_writer writer = visit_writer(visit, 64);
    notification_write(&writer, vote);
    visit_expect(visit, CUSTOM_VOTE, 1, lengths[vote->form], (int64_t)writer.used);
    return jute_written(&writer, 0);
}

/* A better vote makes the server change its own; one that cannot be read does not. */
void errand_votes(struct visit *visit)
{
    static const int64_t protocols[] = {0, PREFACE_PROTOCOL, PREFACE_PROTOCOL_MULTI};
    static const enum notification_form forms[] = {NOTIFICATION_FULL, NOTIFICATION_NO_CONFIG, NOTIFICATION_OLD};
    visit_make_ensemble(visit, 5);
    visit_start(visit);
    greet_badly(visit);
    struct bytes address = {visit_room(visit, PREFACE_ADDRESS_MAX), visit_tosses(visit) ? 1 : PREFACE_ADDRESS_MAX};
    conn_id conn = greet(visit, VISIT_PICK(visit, protocols), address);
    struct notification heard = {.leader = 1};
    struct notification vote = {NOTIFICATION_FULL,    SERVER_LOOKING, PEER, zxid_make(4, 2), 1, 6,
                                NOTIFICATION_VERSION, bytes_null()};
    visit_send_frame(visit, conn, write_vote(visit, &vote));
    vote.form = VISIT_PICK(visit, forms);
    vote.config = bytes_of("");
    struct bytes whole = write_vote(visit, &vote);
    visit_send_frame(visit, conn, (struct bytes){whole.data, whole.length - 1});
    hear_votes(visit, conn, &heard);
    visit_expect(visit, CUSTOM_VOTE, 2, 1, heard.leader);
    visit_send_frame(visit, conn, whole);
    hear_votes(visit, conn, &heard);
    visit_expect(visit, CUSTOM_VOTE, 3, PEER, heard.leader);
    visit_expect(visit, CUSTOM_VOTE, 4, vote.zxid, heard.zxid);
    visit_expect(visit, CUSTOM_VOTE, 5, vote.form == NOTIFICATION_OLD ? 4 : 6, heard.peer_epoch);
}
