/* Describes a server's state as text. */
#include "protocol/base/text.h"
#include "protocol/server/server_state.h"

static const char *const states[] = {
    [PEER_LOOKING] = "looking",
    [PEER_FOLLOWING] = "following",
    [PEER_LEADING] = "leading",
    [PEER_OBSERVING] = "observing",
};

void server_describe(const struct node *node, struct text_builder *text)
{
    struct server_status status;
    server_status(node, &status);
    text_add(text, states[status.state]);
    if (status.state == PEER_FOLLOWING || status.state == PEER_OBSERVING) {
        text_add_char(text, ' ');
        text_add_decimal(text, ((const struct server *)(const void *)node)->learner.leader);
    }
    if (status.vote.candidate != 0) {
        text_add(text, status.vote.has_quorum ? ", quorum for " : ", votes for ");
        text_add_decimal(text, ((const struct server *)(const void *)node)->election.proposal.leader);
        text_add(text, " (epoch ");
        text_add_decimal(text, status.vote.epoch);
        text_add(text, ", zxid ");
        text_add_hex(text, (uint64_t)status.vote.zxid);
        text_add_char(text, ')');
    }
    text_add(text, status.serving ? ", serving, epoch " : ", epoch ");
    text_add_decimal(text, status.current_epoch);
    text_add(text, " (accepted ");
    text_add_decimal(text, status.accepted_epoch);
    text_add(text, "), zxid ");
    text_add_hex(text, (uint64_t)status.last_processed);
    text_add(text, " (logged ");
    text_add_hex(text, (uint64_t)status.last_logged);
    text_add(text, "), ");
    text_add_decimal(text, (int64_t)status.znodes);
    text_add(text, " znodes, ");
    text_add_decimal(text, (int64_t)status.sessions);
    text_add(text, " sessions");
}
