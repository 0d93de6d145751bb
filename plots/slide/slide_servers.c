/* What a server of ZooKeeper depends on: transactions, the end of sessions, and how it came by its history and its role. */
#include <inttypes.h>
#include <string.h>

#include "checker/explanations/step_down.h"
#include "checker/subjects/lives.h"
#include "plots/diagram/happenings.h"
#include "plots/slide/slide_story.h"
#include "protocol/vocabulary.h"
#include "protocol/wire/op.h"
#include "protocol/wire/packet.h"
#include "sim/base/text/plural.h"
#include "sim/base/text/printable.h"
#include "sim/record/queries.h"

#define WAY_MESSAGES 5000U /* from a proposal to the last message about it that is looked for */
#define PATH_SHOWN_MAX 60
#define VOTES_MAX 4U

static char *name_of(const struct story *story, int32_t node)
{
    return node < 0 ? g_strdup("an unknown node") : node_name_of(story->record, node);
}

/* A session has no client if the answer that would have told the client of it was lost. */
static char *name_of_session(const struct story *story, int64_t session, int64_t time_ns)
{
    int32_t client = session_client(story->record, session);
    if (client < 0) {
        return g_strdup_printf("session 0x%" PRIx64, (uint64_t)session);
    }
    g_autofree char *name = node_name_of(story->record, client);
    return session_is_replaced(story->record, session, client, time_ns) ? g_strconcat(name, "'s old session", NULL)
                                                                        : g_strconcat("the session of ", name, NULL);
}

/* ---- transactions ---- */

/* Its type is 0 if the message is no packet. */
static struct quorum_packet packet_of(const struct record *record, const struct message_row *message)
{
    struct bytes octets = record_octets(record, message->octets);
    struct quorum_packet packet = {0};
    size_t consumed;
    bool is_packet = message->channel == CHANNEL_QUORUM &&
                     packet_find(octets.data, bytes_size(octets), INT32_MAX, &packet, &consumed) == DECODE_COMPLETE;
    return is_packet ? packet : (struct quorum_packet){0};
}

int64_t story_zxid_of(const struct record *record, const struct message_row *message)
{
    return (int64_t)packet_of(record, message).zxid;
}

static bool carries(const struct story *story, const struct message_row *message, int64_t zxid)
{
    struct quorum_packet packet = packet_of(story->record, message);
    return (int64_t)packet.zxid == zxid && (packet.type == PACKET_PROPOSAL || packet.type == PACKET_ACK ||
                                            packet.type == PACKET_COMMIT || packet.type == PACKET_INFORM);
}

void story_follow_missed(struct story *story, const struct effect *transaction, struct story_point at, int rank)
{
    for (guint i = 0; i < story->slide->rows->len; i++) {
        const struct diagram_row *row = diagram_row_at(story->slide, i);
        if (row->to == at.node && (row->is_late || row->is_lost) && (int)row->rank >= MIN(rank, RANK_LINK)) {
            return; /* one transaction shows that the server is behind */
        }
    }
    guint first = first_message_from(story->record, transaction->proposed->time_ns);
    guint end = MIN(first_message_from(story->record, at.time_ns), first + WAY_MESSAGES);
    for (guint i = first; i < end && rank > RANK_NEAR; i++) {
        const struct message_row *message = story_message(story, i);
        if (message->to == at.node && message->delivered_ns > at.time_ns &&
            carries(story, message, transaction->zxid)) {
            story->is_overtaken[i] = message->delivered_seq != 0; /* by the read */
            story_keep_message(story, message, MIN(rank, RANK_LINK));
        }
    }
}

/* The first start after that point at which the server no longer has the transaction. */
static void follow_loss(struct story *story, int64_t zxid, int32_t server, uint64_t seq, int rank)
{
    EACH_OBSERVATION (said, story->record, KINDS(OBSERVE_RECOVERED), server, after_seq(seq)) {
        if (said->time_ns <= story->until_ns && said->recovered.zxid < zxid) {
            story_reach(story, story_visit_server_observation, said, rank);
            return;
        }
    }
}

/* "create /a", or without a path "closeSession of client-3".  Returns a new string. */
static char *name_transaction(const struct story *story, const struct effect *transaction)
{
    bool has_failed = transaction->type == OP_ERROR && transaction->call != NULL;
    /* cppcheck-suppress nullPointerRedundantCheck ; has_failed implies a call */
    const char *type = opcode_name(has_failed ? transaction->call->opcode : transaction->type);
    GString *name = g_string_append(g_string_new(has_failed ? "a failed " : ""), type == NULL ? "error" : type);
    if (transaction->call != NULL && transaction->call->path.length > 0) {
        g_autofree char *path = record_copy(story->record, transaction->call->path);
        g_string_append_printf(name, " %s", path);
    } else if (session_client(story->record, transaction->session) >= 0) {
        g_autofree char *client = name_of(story, session_client(story->record, transaction->session));
        g_string_append_printf(name, " of %s", client);
    }
    printable_shorten(name, 0, PATH_SHOWN_MAX);
    return g_string_free(name, FALSE);
}

void story_visit_transaction(struct story *story, const void *row, int rank)
{
    const struct effect *transaction = row;
    const struct observation_row *committed = transaction->committed;
    g_autofree char *name = name_transaction(story, transaction);
    if (transaction->proposed->time_ns > story->until_ns) {
        return;
    }
    if (committed != NULL && committed->time_ns <= story->until_ns) {
        int64_t acks = committed->committed.acks; /* Apache's server does not tell them. */
        story_note(story, story_point_of(committed), rank, "commits 0x%" PRIx64 "%s%s: %s", (uint64_t)transaction->zxid,
                   acks > 0 ? " with " : "", acks > 0 ? COUNTED(acks, "ACK") : "", name);
        follow_loss(story, transaction->zxid, committed->node, committed->seq, rank);
    } else if (transaction->proposed != transaction->applied) {
        story_note(story, story_point_of(transaction->proposed), rank, "proposes 0x%" PRIx64 ": %s",
                   (uint64_t)transaction->zxid, name);
    }
    story_reach(story, story_visit_call, transaction->call, rank - 1);
    story_follow_session(story, transaction->type == OP_CLOSE_SESSION ? transaction->session : 0, rank - 1);
    guint first = first_message_from(story->record, transaction->proposed->time_ns);
    guint end = MIN(first_message_from(story->record, story->until_ns), first + WAY_MESSAGES);
    for (guint i = first; i < end && rank >= RANK_LINK && story->is_about_servers; i++) {
        const struct message_row *message = story_message(story, i);
        if (carries(story, message, transaction->zxid)) {
            story_keep_message(story, message, message->delivered_seq == 0 ? rank - 1 : rank - 2);
            if (message->to == transaction->proposed->node) {
                follow_loss(story, transaction->zxid, message->from, message->seq, rank);
            }
        }
    }
}

/* Its way, and the first server that cuts it from its log. */
void story_follow_transaction_life(struct story *story, int64_t zxid)
{
    story_reach(story, story_visit_transaction, g_hash_table_lookup(story->effects.by_zxid, &zxid), RANK_LINK);
    EACH_OBSERVATION (said, story->record, KINDS(OBSERVE_TRUNCATED), ANY_NODE, up_to_ns(story->until_ns)) {
        if (said->truncated.zxid < zxid && said->truncated.zxid_before >= zxid) {
            story_note(story, story_point_of(said), RANK_DETAIL, "cuts 0x%" PRIx64 " from its log", (uint64_t)zxid);
            return;
        }
    }
}

/* Its expiry, and the first server that took it back afterwards. */
void story_follow_session(struct story *story, int64_t session, int rank)
{
    bool has_expired = false;
    for (guint i = 0; session != 0 && rank > RANK_NEAR && i < story->record->observations->len &&
                      story_observation(story, i)->time_ns <= story->until_ns;
         i++) {
        const struct observation_row *said = story_observation(story, i);
        if (said->any_session.session == session &&
            said->observation.type == (has_expired ? OBSERVE_SESSION_ATTACHED : OBSERVE_SESSION_EXPIRED)) {
            story_reach(story, story_visit_server_observation, said, rank);
            if (has_expired) {
                return;
            }
            has_expired = true;
        }
    }
}

/* ---- history and role ---- */

static void reach_last(struct story *story, enum observation_type type, struct story_point at, int rank)
{
    story_reach(story, story_visit_server_observation, story_last_said(story, (int32_t)type, at), rank);
}

/* The arrow belongs where the leader sent the packet, which is before NEWLEADER. */
static struct story_point sending_of(const struct story *story, const struct observation_row *sync, int32_t leader)
{
    for (guint i = first_message_from(story->record, sync->time_ns + 1); i-- > 0;) {
        const struct message_row *message = story_message(story, i);
        if (message->from == leader && message->to == sync->node && message->delivered_ns <= sync->time_ns &&
            (int64_t)packet_of(story->record, message).type == sync->sync_received.method) {
            return (struct story_point){leader, message->sent_ns, message->seq};
        }
    }
    return story_point_of(sync);
}

static void visit_sync(struct story *story, const struct observation_row *sync, int rank)
{
    int32_t leader = record_server_node(story->record, sync->sync_received.leader);
    g_autofree char *label = g_strdup(packet_type_name((int32_t)sync->sync_received.method));
    if (leader < 0 || leader == sync->node || label == NULL ||
        (sync->sync_received.own_zxid == 0 && (zxid_counter(sync->sync_received.zxid) == 0 || rank <= RANK_DETAIL))) {
        return;
    }
    g_autofree char *detail = g_strdup_printf(
        "from 0x%" PRIx64 " to 0x%" PRIx64, (uint64_t)sync->sync_received.own_zxid, (uint64_t)sync->sync_received.zxid);
    struct story_point sent = sending_of(story, sync, leader);
    struct diagram_row *arrow =
        story_keep(story,
                   &(struct diagram_row){DIAGRAM_ARROW, sent.time_ns, sent.seq, leader, sync->node,
                                         .arrives = sync->seq, .label = label, .detail = detail, .shows_detail = true},
                   rank);
    arrow->is_turn = sync->sync_received.method == PACKET_TRUNC;
    reach_last(story, OBSERVE_ELECTED, (struct story_point){leader, sync->time_ns, sync->seq},
               sync->sync_received.method == PACKET_TRUNC ? rank : rank - 1);
    reach_last(story, OBSERVE_SYNC_RECEIVED, (struct story_point){sync->node, sync->time_ns, sync->seq - 1}, rank - 2);
}

void story_visit_server_observation(struct story *story, const void *row, int rank)
{
    const struct observation_row *said = row;
    struct story_point at = story_point_of(said);
    int32_t other = said->observation.type == OBSERVE_ELECTED
                        ? record_server_node(story->record, said->elected.leader)
                        : session_client(story->record, said->any_session.session);
    g_autofree char *name = name_of(story, other);
    g_autofree char *session = name_of_session(story, said->any_session.session, at.time_ns);
    switch ((int)said->observation.type) {
    case OBSERVE_SYNC_RECEIVED:
        visit_sync(story, said, rank);
        break;
    case OBSERVE_ELECTED: /* unless a wait is about this election, only the winner's log tells something */
        if (other != said->node) {
            story_note(story, at, rank == RANK_EVIDENCE ? rank : RANK_NEAR, "elects %s", name);
        } else if (said->elected.zxid != 0 || rank == RANK_EVIDENCE) {
            story_note(story, at, rank, "elects itself; its log ends at 0x%" PRIx64, (uint64_t)said->elected.zxid);
        }
        break;
    case OBSERVE_RECOVERED:
        if (story_last_said(story, OBSERVE_RECOVERED, (struct story_point){at.node, at.time_ns, at.seq - 1}) != NULL) {
            story_note(story, at, rank, "starts; its log ends at 0x%" PRIx64, (uint64_t)said->recovered.zxid);
        }
        break;
    case OBSERVE_LOOKING:
        story_note(story, at, rank, "looks for a leader in round %" PRId64, said->looking.round);
        break;
    case OBSERVE_STEPPED_DOWN: {
        g_autofree char *reason = step_down_text(story->record, said);
        story_note(story, at, rank, "steps down: %s", reason);
        break;
    }
    case OBSERVE_SESSION_EXPIRED:
        story_note(story, at, rank, "expires %s", session)->to = other;
        break;
    default:
        story_note(story, at, rank, "resumes %s", session);
        break;
    }
}

void story_follow_server(struct story *story, struct story_point at, int rank)
{
    reach_last(story, OBSERVE_SYNC_RECEIVED, at, rank);
    reach_last(story, OBSERVE_ELECTED, at, rank);
    reach_last(story, OBSERVE_RECOVERED, at, rank - 1);
}

/* ---- a wait ---- */

/* The node's first observation of that type after that one and until the violation. */
static const struct observation_row *next_said(const struct story *story, enum observation_type type,
                                               const struct observation_row *after)
{
    return first_observation(story->record, KINDS(type), after->node,
                             (struct row_range){INT64_MIN, story->until_ns, after->seq, UINT64_MAX});
}

/* The last vote of each other server that the node had got in its search. */
static void keep_votes(struct story *story, const struct observation_row *looking, struct story_point end)
{
    for (guint node = 0, count = 0; node < story->record->nodes->len && count < VOTES_MAX; node++) {
        const struct message_row *vote =
            story_is_server(story, (int32_t)node) ? story_last_arrival(story, (int32_t)node, end) : NULL;
        if (vote != NULL && vote->channel == CHANNEL_ELECTION && vote->delivered_seq > looking->seq) {
            story_keep_message(story, vote, RANK_LINK);
            count++;
        }
    }
}

/* A client waits for the election of any server, and a server for its own. */
void story_follow_election(struct story *story, int64_t time_ns)
{
    int32_t waiting = story->finding->wait.node;
    int32_t node = waiting >= 0 && story_is_server(story, waiting) ? waiting : -1;
    const struct observation_row *looking =
        story_last_said(story, OBSERVE_LOOKING, (struct story_point){node, time_ns, UINT64_MAX});
    if (looking == NULL) {
        return;
    }
    const struct observation_row *leads = next_said(story, OBSERVE_ESTABLISHED, looking),
                                 *follows = next_said(story, OBSERVE_FOLLOWING, looking),
                                 *elected = next_said(story, OBSERVE_ELECTED, looking);
    if ((leads != NULL && leads->time_ns <= time_ns) || (follows != NULL && follows->time_ns <= time_ns)) {
        return;
    }
    const struct observation_row *end = elected == NULL ? NULL : next_said(story, OBSERVE_STEPPED_DOWN, elected);
    story_reach(story, story_visit_server_observation, looking, RANK_LINK);
    story_reach(story, story_visit_server_observation, elected, RANK_EVIDENCE);
    story_reach(story, story_visit_server_observation, end, RANK_LINK);
    reach_last(story, OBSERVE_RECOVERED, story_point_of(looking), RANK_CONTEXT);
    keep_votes(story, looking,
               elected != NULL ? story_point_of(elected)
                               : (struct story_point){looking->node, story->until_ns, UINT64_MAX});
}
