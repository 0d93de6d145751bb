/* The words on each node of a lesson's picture, from the state that the node has given. */
#include <inttypes.h>

#include "plots/lesson/lesson_builder.h"

static void set_role(struct lesson_label *label, const char *look, const char *whole, const char *brief)
{
    label->look = look;
    label->role = (struct wordings){whole, brief};
}

/* "votes for server-2", or "votes for 2". */
static void set_role_with_server(struct lesson_builder *builder, struct lesson_label *label, const char *look,
                                 const char *verb, int64_t number)
{
    set_role(label, look, words_of(builder, "%s %s", verb, words_of_server(builder, number)),
             words_of(builder, "%s %" PRId64, verb, record_server_id(builder->record, number)));
}

static struct wordings wordings_of_log(struct lesson_builder *builder, int64_t epoch, int64_t zxid)
{
    const char *last = words_of_zxid(builder, zxid);
    return (struct wordings){words_of(builder, "epoch %" PRId64 ", zxid %s", epoch, last),
                             words_of(builder, "e%" PRId64 ", z%s", epoch, last)};
}

static void label_server(struct lesson_builder *builder, struct lesson_label *label, const struct server_status *status)
{
    const bool leads = status->state == PEER_LEADING;
    if (status->read_only) {
        set_role(label, "usual", "serves only reads", "only reads");
    } else if (status->vote.candidate != 0 && !record_node_at(builder->record, label->node)->is_observer) {
        set_role_with_server(builder, label, status->vote.has_quorum ? "quorum" : "voting",
                             status->vote.has_quorum ? "quorum for" : "votes for", status->vote.candidate);
        if (status->vote.has_quorum) {
            label->role.brief =
                words_of(builder, "quorum: %" PRId64, record_server_id(builder->record, status->vote.candidate));
        }
        label->detail = wordings_of_log(builder, status->vote.epoch, status->vote.zxid);
    } else if (status->state == PEER_LOOKING || (!leads && status->leader == 0)) {
        set_role(label, "usual", "looks for a leader", "looking");
    } else if (leads && status->serving) {
        set_role(label, "leads", words_of(builder, "leads epoch %" PRId64, (int64_t)status->current_epoch), "leads");
    } else if (status->serving) {
        set_role_with_server(builder, label, "follows", status->state == PEER_OBSERVING ? "observes" : "follows",
                             status->leader);
    } else {
        if (leads) {
            set_role(label, "agreed", "is elected", "elected");
        } else {
            set_role_with_server(builder, label, "agreed", "joins", status->leader);
        }
        label->detail = wordings_of_log(builder, status->current_epoch, status->last_logged);
    }
}

static void label_client(struct lesson_builder *builder, struct lesson_label *label, const struct node_state *state)
{
    const struct client_status *status = &state->client;
    label->server = status->server == 0 ? -1 : record_server_node(builder->record, status->server);
    label->has_lost_connection = state->has_lost_connection;
    if (state->has_lost_connection) {
        set_role(label, NULL, "connection lost", "link lost");
    } else if (status->server != 0) {
        set_role_with_server(builder, label, NULL, "at", status->server);
    } else if (status->state == SESSION_EXPIRED) {
        set_role(label, NULL, "session expired", "expired");
    } else if (session_state_is_over(status->state)) {
        set_role(label, NULL, "no session", "no session");
    } else {
        set_role(label, NULL, "no connection", "no server");
    }
}

static void label_site(struct lesson_label *label, const struct participant_status *status)
{
    static const struct {
        const char *look, *whole, *brief;
    } states[COMMIT_STATE_COUNT] = {
        [COMMIT_INITIAL] = {"usual", "has not voted", "no vote"},
        [COMMIT_WAIT] = {"uncertain", "voted yes", "voted yes"},
        [COMMIT_PRECOMMITTED] = {"precommitted", "prepared to commit", "to commit"},
        [COMMIT_PREABORTED] = {"preaborted", "prepared to abort", "to abort"},
        [COMMIT_COMMITTED] = {"committed", "committed", "committed"},
        [COMMIT_ABORTED] = {"aborted", "aborted", "aborted"},
    };
    set_role(label, states[status->state].look, states[status->state].whole, states[status->state].brief);
    if (status->activity == ACTIVITY_VOTES) {
        set_role(label, "uncertain", "waits for votes", "asks");
    }
    label->is_blocked = status->blocked_on != 0;
}

static struct lesson_label label_of(struct lesson_builder *builder, const struct node_state *state)
{
    struct lesson_label label = {state->time_ns, state->node, state->is_of_fault, .server = -1,
                                 .is_paused = state->is_paused};
    label.stalled_until_ns = state->stalled_until_ns;
    switch (state->kind) {
    case STATE_OTHER:
        break;
    case STATE_NOT_STARTED:
        set_role(&label, "starting", "not started", "not up");
        break;
    case STATE_DOWN:
        set_role(&label, "down", "down", "down");
        break;
    case STATE_STARTING:
        set_role(&label, "starting", "starts", "starts");
        break;
    case STATE_SERVER:
        label_server(builder, &label, &state->server);
        break;
    case STATE_CLIENT:
        label_client(builder, &label, state);
        break;
    case STATE_SITE:
        label_site(&label, &state->site);
        break;
    }
    return label;
}

void tell_labels(struct lesson_builder *builder)
{
    const GArray *states = builder->order->states;
    for (guint i = 0; i < states->len; i++) {
        const struct lesson_label label = label_of(builder, &g_array_index(states, struct node_state, i));
        g_array_append_val(builder->lesson->labels, label);
    }
}
