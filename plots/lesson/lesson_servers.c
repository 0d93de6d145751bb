/* The steps of a lesson in which ZooKeeper's servers lose their leader, vote, and take over the new leader's log. */
#include <inttypes.h>

#include "checker/explanations/step_down.h"
#include "plots/lesson/lesson_builder.h"
#include "protocol/wire/packet.h"
#include "sim/record/queries.h"
#include "sim/record/steps.h"

/* What the record has said of one server so far. */
struct server_story {
    const struct observation_row *first_vote, *vote;   /* of its latest search for a leader */
    const struct observation_row *told_vote, *elected; /* the latter ended that search */
    const struct observation_row *role;                /* as what it serves, or NULL */
    bool is_looking;
    int64_t accepted_epoch;
};

struct ensemble {
    struct lesson_builder *builder;
    struct server_story *servers; /* by node */
    bool has_elected;
    int64_t served_ns; /* since when the latest leader does */
};

/* ---- the election ---- */

static int compare_logs(const struct observation_row *a, const struct observation_row *b)
{
    return a->looking.epoch != b->looking.epoch
               ? (a->looking.epoch > b->looking.epoch ? 1 : -1)
               : (a->looking.zxid > b->looking.zxid) - (a->looking.zxid < b->looking.zxid);
}

/* Why `vote` beats the server's vote for itself; "" if it does not, as under a flaw. */
static const char *reason_of_vote(struct lesson_builder *builder, const struct observation_row *vote,
                                  const struct observation_row *own)
{
    int order = compare_logs(vote, own);
    if (order > 0 && vote->looking.epoch > own->looking.epoch) {
        return words_of(builder, ", which has the higher epoch, %" PRId64, vote->looking.epoch);
    }
    if (order > 0) {
        return words_of(builder, ", which has the same epoch and the later zxid, %s",
                        words_of_zxid(builder, vote->looking.zxid));
    }
    return order == 0 && vote->looking.leader > own->looking.leader
               ? ", which has the same epoch and zxid, and the higher id"
               : "";
}

/* Random faults cause so many elections that their details would bury the story. */
static struct proposal detail_of(const struct lesson_builder *builder, const struct observation_row *said)
{
    return builder->order->scenario->has_chaos ? step_of(said, WEIGHT_USUAL) : staying(step_of(said, WEIGHT_USUAL));
}

static void tell_first_vote(struct lesson_builder *builder, const struct observation_row *own)
{
    if (!record_node_at(builder->record, own->node)->is_observer &&
        own->looking.leader == record_node_at(builder->record, own->node)->server) {
        propose(builder, detail_of(builder, own),
                WHO " " AS("votes for itself", "each vote for themselves") ", with epoch %" PRId64 " and last zxid %s.",
                own->looking.epoch, words_of_zxid(builder, own->looking.zxid));
    }
}

static void tell_last_vote(struct lesson_builder *builder, struct server_story *server)
{
    const struct observation_row *own = server->first_vote, *last = server->vote;
    if (last != server->told_vote && last->looking.leader != own->looking.leader &&
        !record_node_at(builder->record, last->node)->is_observer) {
        server->told_vote = last;
        propose(builder, detail_of(builder, last), WHO " change" S " " ITS " vote to %s%s.",
                words_of_server(builder, last->looking.leader), reason_of_vote(builder, last, own));
    }
}

/* Rounds begin again after a restart, so an equal round alone could be that of a server that is long down. */
static bool has_voted(const struct ensemble *ensemble, int32_t node, const struct observation_row *elected)
{
    const struct observation_row *vote = ensemble->servers[node].vote,
                                 *begin = ensemble->servers[elected->node].first_vote;
    return vote != NULL && begin != NULL && vote->seq >= begin->seq && vote->looking.round == elected->elected.round &&
           vote->looking.leader == elected->elected.leader &&
           !record_node_at(ensemble->builder->record, node)->is_observer;
}

/* A leader has counted the votes. */
static void tell_election(struct ensemble *ensemble, const struct observation_row *said)
{
    struct lesson_builder *builder = ensemble->builder;
    const struct record *record = builder->record;
    bool is_start = !ensemble->has_elected, has_equal = false, has_older = false, has_better = false;
    uint64_t voters = 0;
    ensemble->has_elected = true;
    if (is_start && record->sessions->len == 0 && !record_node_at(record, record->nodes->len - 1)->is_server) {
        return; /* no client uses ZooKeeper */
    }
    for (int32_t node = 0; node < (int32_t)record->nodes->len; node++) {
        if (!has_voted(ensemble, node, said)) {
            continue;
        }
        voters |= electorate_bit(record_node_at(record, node));
        if (!is_start) {
            tell_last_vote(builder, &ensemble->servers[node]);
        }
        if (node != said->node) {
            const struct observation_row *own = ensemble->servers[node].first_vote;
            int order = compare_logs(ensemble->servers[node].vote, own);
            has_equal |= order == 0;
            has_older |= order > 0;
            has_better |= order < 0 || (order == 0 && own->looking.leader > said->elected.leader);
        }
    }
    const char *reason = has_better               ? ""
                         : has_equal && has_older ? ": of those with the newest log, it has the highest id"
                         : has_equal              ? ": their logs are equal, and it has the highest id"
                                                  : ", because it has the newest log";
    const char *leader = words_of_node(builder, said->node);
    struct proposal step = staying(step_of(said, WEIGHT_HIGH));
    step.node = -1;
    propose(builder, step, "%s%s.", is_start ? "The servers start. " : "",
            __builtin_popcountll(voters) < 2
                ? words_of(builder, "%s is elected as the leader", leader)
                : words_of(builder, "%s elect %s as the %sleader%s", words_of_servers(builder, voters), leader,
                           is_start ? "" : "new ", reason));
}

/* ---- recovery ---- */

/* A leader that is cut off steps down only after a timeout. */
static const char *words_of_old_leader(struct lesson_builder *builder, const struct observation_row *said)
{
    struct timeline *timeline = timeline_new(builder->record, TIMELINE_NODES);
    timeline_advance(timeline, said->time_ns);
    const char *words = "";
    for (int32_t node = 0; node < (int32_t)builder->record->nodes->len; node++) {
        const struct node_condition *other = &timeline->nodes[node];
        if (node != said->node && record_node_at(builder->record, node)->is_server && other->end == NULL &&
            other->role == LOOK_LEADS) {
            words = words_of(builder, " %s has not noticed, and still believes that it leads.",
                             words_of_node(builder, node));
        }
    }
    timeline_free(timeline);
    return words;
}

static void tell_new_epoch(const struct ensemble *ensemble, const struct observation_row *said)
{
    struct lesson_builder *builder = ensemble->builder;
    const struct record *record = builder->record;
    uint64_t accepting = electorate_bit(record_node_at(record, said->node));
    for (int32_t node = 0; node < (int32_t)record->nodes->len; node++) {
        const struct node_row *row = record_node_at(record, node);
        bool has = ensemble->servers[node].accepted_epoch == said->established.epoch && !row->is_observer;
        accepting |= has ? electorate_bit(row) : 0;
    }
    struct proposal step = staying(step_of(said, WEIGHT_HIGH));
    step.node = -1;
    propose(builder, step, "%s %s accepted the new epoch, %" PRId64 ", and %s begins to serve as its leader.%s",
            words_of_servers(builder, accepting), __builtin_popcountll(accepting) > 1 ? "have" : "has",
            said->established.epoch, words_of_node(builder, said->node), words_of_old_leader(builder, said));
}

/* The leader's log is known to end with its vote, and to go on in its own epoch.  Of older epochs nothing is known. */
static const char *words_of_snapshot(const struct server_story *leader, int64_t own)
{
    int64_t last = leader == NULL || leader->first_vote == NULL ? -1 : leader->first_vote->looking.own_zxid;
    bool is_current = leader != NULL && zxid_epoch(own) == leader->accepted_epoch;
    if (last < 0 || zxid_counter(own) == 0 || (!is_current && zxid_epoch(own) < zxid_epoch(last))) {
        return "sends SNAP, a snapshot of all data";
    }
    return is_current || own <= last
               ? "sends SNAP, a snapshot of all data, because it no longer keeps all later entries ready"
               : "sends SNAP, a snapshot of all data, because it lacks that entry and has committed others since";
}

/* Apache's server may write several packets at once, and then none is found. */
static bool find_catch_up(const struct record *record, const struct observation_row *said, struct catch_up *catch_up)
{
    for (guint i = messages_until(record, said->seq); i-- > 0;) {
        const struct message_row *row = record_message_at(record, i);
        if (row->to == said->node && row->delivered_seq != 0 && row->delivered_seq <= said->seq &&
            catch_up_read(record, i, catch_up)) {
            return catch_up->method == said->sync_received.method && catch_up->zxid == said->sync_received.zxid;
        }
    }
    return false;
}

/* The step lasts from the leader's choice until the learner's log has changed. */
static struct proposal step_of_catch_up(const struct lesson_builder *builder, const struct observation_row *said,
                                        const struct catch_up *catch_up)
{
    const struct observation_row *next =
        first_observation(builder->record, KINDS(OBSERVE_SNAPSHOT_LOADED, OBSERVE_STEPPED_DOWN, OBSERVE_RECOVERED),
                          said->node, after_seq(said->seq));
    const bool loads = catch_up->method != PACKET_DIFF && next != NULL && next->type == OBSERVE_SNAPSHOT_LOADED;
    struct proposal step = detail_of(builder, loads ? next : said);
    if (catch_up->arrived->delivered_seq > step.seq) {
        step.seq = catch_up->arrived->delivered_seq;
        step.time_ns = catch_up->arrived->delivered_ns;
    }
    step.length_ns = step.time_ns - catch_up->choice->sent_ns;
    return step;
}

static void tell_synchronisation(const struct ensemble *ensemble, const struct observation_row *said)
{
    struct lesson_builder *builder = ensemble->builder;
    const int64_t own = said->sync_received.own_zxid;
    const int32_t leader = record_server_node(builder->record, said->sync_received.leader);
    struct catch_up catch_up;
    const bool is_found = find_catch_up(builder->record, said, &catch_up);
    const char *means = words_of_snapshot(leader < 0 ? NULL : &ensemble->servers[leader], own);
    if (said->sync_received.method == PACKET_TRUNC) {
        means = words_of(builder, "lacks what follows %s there, so it sends TRUNC to have that dropped",
                         words_of_zxid(builder, said->sync_received.zxid));
    } else if (said->sync_received.method == PACKET_DIFF) {
        means = !is_found             ? "sends a DIFF with whatever is missing"
                : catch_up.count == 0 ? "has no entry to add, so it sends an empty DIFF"
                                      : words_of(builder, "sends the missing entries in a DIFF: %s",
                                                 words_of_entries(builder, &catch_up));
    }
    propose(builder, is_found ? step_of_catch_up(builder, said, &catch_up) : detail_of(builder, said),
            WHO " find" S " the leader %s. " AS("Its", "Their") " last zxid was %s. The leader %s.",
            words_of_server(builder, said->sync_received.leader), words_of_zxid(builder, own), means);
}

static const char *words_of_step_down(struct lesson_builder *builder, const struct observation_row *said, bool has_led)
{
    const int64_t silence_ns =
        step_delay_ns(builder->record, timer_that_prompted(builder->record, said->seq, TIMER_LEARNER_READ));
    if (silence_ns >= 0) {
        return words_of(builder, WHO " " HAS " heard nothing from the leader for %s",
                        words_of_duration(builder, silence_ns));
    }
    const struct observation_row *drop = step_down_drop(builder->record, said);
    if (drop != NULL) {
        return words_of(builder, WHO " " AS("is", "are") " dropped by %s (%s)", words_of_node(builder, drop->node),
                        step_down_drop_words(drop));
    }
    switch (said->stepped_down.reason) {
    case STEP_DOWN_NO_QUORUM:
        return "The leader " WHO " no longer hears from a majority";
    case STEP_DOWN_LEADER_LOST:
        return WHO " lose" S " " ITS " connection to the leader";
    default:
        return words_of(builder, WHO " cannot go on as %s (%s)", has_led ? "leader" : "follower" AS("", "s"),
                        step_down_reason_name((enum step_down_reason)said->stepped_down.reason));
    }
}

/* The server has stepped down before it could serve. */
static void tell_vain_election(struct lesson_builder *builder, const struct observation_row *said,
                               const struct observation_row *elected)
{
    if (elected->elected.leader == record_node_at(builder->record, said->node)->server) {
        propose(builder, detail_of(builder, said), WHO " was elected, but gives up before it serves (%s).",
                step_down_reason_name((enum step_down_reason)said->stepped_down.reason));
    } else {
        propose(builder, detail_of(builder, said),
                WHO " " HAS " taken %s for the leader, but cannot join it, so " IT " look" S " again.",
                words_of_server(builder, elected->elected.leader));
    }
}

void tell_servers(struct lesson_builder *builder)
{
    const struct record *record = builder->record;
    g_autofree struct server_story *servers = g_new0(struct server_story, record->nodes->len + 1);
    struct ensemble ensemble = {builder, servers, .has_elected = false};
    guint epochs = 0;
    for (guint i = record_find_news(record, 0); i < record->observations->len; i = record_next_news(record, i)) {
        const struct observation_row *said = record_observation_at(record, i);
        if (said->node < 0) {
            continue;
        }
        struct server_story *server = &servers[said->node];
        if (said->type == OBSERVE_LOOKING) {
            if (!server->is_looking && ensemble.has_elected && (server->vote != NULL || said->looking.epoch > 0)) {
                tell_first_vote(builder, said);
            }
            server->first_vote = server->is_looking ? server->first_vote : said;
            server->vote = said;
            server->is_looking = true;
            server->role = NULL;
        } else if (said->type == OBSERVE_RECOVERED) {
            server->is_looking = false;
        } else if (said->type == OBSERVE_ELECTED) {
            server->is_looking = false;
            server->elected = said;
            if (epochs > 0 && server->vote != NULL) {
                tell_last_vote(builder, server);
            }
            if (said->elected.leader == record_node_at(record, said->node)->server) {
                tell_election(&ensemble, said);
            }
        } else if (said->type == OBSERVE_EPOCH_ACCEPTED) {
            server->accepted_epoch = said->epoch_accepted.epoch;
        } else if (said->type == OBSERVE_SYNC_RECEIVED && epochs > 0 &&
                   (said->sync_received.own_zxid != 0 || said->time_ns > ensemble.served_ns + AT_ONCE_NS)) {
            tell_synchronisation(&ensemble, said);
        } else if (said->type == OBSERVE_ESTABLISHED) {
            if (epochs++ > 0) {
                tell_new_epoch(&ensemble, said);
            }
            ensemble.served_ns = said->time_ns;
            server->role = said;
        } else if (said->type == OBSERVE_FOLLOWING) {
            server->role = said;
        } else if (said->type == OBSERVE_STEPPED_DOWN && server->role != NULL) {
            propose(builder, staying(step_of(said, WEIGHT_HIGH)),
                    "%s, so " IT " stop" S " serving and look" S " for a leader.",
                    words_of_step_down(builder, said, server->role->type == OBSERVE_ESTABLISHED));
        } else if (said->type == OBSERVE_STEPPED_DOWN && server->elected != NULL) {
            tell_vain_election(builder, said, server->elected);
        }
    }
}
