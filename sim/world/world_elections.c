/* Checks that servers in an election answer and heed each other.  A mistake would otherwise cost only time, because
 * they ask again.
 *
 * A looking server must at once tell a lagging peer its round (FastLeaderElection's WorkerReceiver).  It must follow
 * a leader as soon as that leader and a quorum have said that they form an ensemble, in whichever rounds they formed
 * it (lookForLeader(), outofelection).
 */
#include "protocol/wire/frame.h"
#include "protocol/wire/notification.h"
#include "sim/world/world_internal.h"

static uint64_t bit_of(server_id_t server)
{
    return server > 0 && server < 64 ? UINT64_C(1) << server : 0;
}

static void hear_settled(struct hearsay *hearsay, server_id_t sender, const struct notification *vote)
{
    if (vote->leader != hearsay->leader || vote->peer_epoch != hearsay->epoch || vote->zxid != hearsay->zxid) {
        *hearsay = (struct hearsay){hearsay->round, vote->leader, vote->peer_epoch, vote->zxid, 0};
    }
    hearsay->senders |= bit_of(sender);
}

bool world_hear_vote(struct world *world, uint32_t node, uint32_t sender, struct bytes message)
{
    struct bytes frame;
    size_t consumed = 0;
    struct notification vote;
    struct hearsay *hearsay = &world->nodes[node].hearsay;
    if (hearsay->round == 0 ||
        frame_find(message.data, bytes_size(message), ELECTION_FRAME_MAX, &frame, &consumed) != DECODE_COMPLETE ||
        !notification_read(frame, &vote)) {
        return false;
    }
    if (vote.state == SERVER_FOLLOWING || vote.state == SERVER_LEADING) {
        vote.leader = world_server_number(world, vote.leader);
        hear_settled(hearsay, world->nodes[sender].server, &vote);
    } else {
        hearsay->senders = 0; /* this may end its wait for a better vote, during which it ignored worse ones */
    }
    return !world->nodes[node].is_observer && vote.state == SERVER_LOOKING && vote.election_epoch < hearsay->round;
}

void world_check_vote(struct world *world, uint32_t node, uint32_t asker)
{
    for (size_t i = 0; i < world->outputs->count; i++) {
        enum output_type type = world->outputs->items[i].type;
        if (type == OUTPUT_SEND || type == OUTPUT_OPEN || type == OUTPUT_CLOSE) {
            return;
        }
    }
    world_observe(world, node,
                  &(struct observation){OBSERVE_IGNORED, .ignored = {.server = world->nodes[asker].server,
                                                                     .round = world->nodes[node].hearsay.round}});
}

void world_note_election(struct world *world, uint32_t node, const struct observation *observation)
{
    struct hearsay *hearsay = &world->nodes[node].hearsay;
    if (observation->type == OBSERVE_ELECTED) {
        *hearsay = (struct hearsay){0};
    } else if (observation->type == OBSERVE_LOOKING) {
        uint64_t leader = bit_of(hearsay->leader);
        if ((hearsay->senders & leader) != 0 && hearsay->senders != leader) {
            world_observe(
                world, node,
                &(struct observation){OBSERVE_UNCONVINCED, .unconvinced = {.leader = hearsay->leader,
                                                                           .servers = (int64_t)hearsay->senders}});
        }
        *hearsay = (struct hearsay){.round = observation->looking.round};
    }
}
