/* Formats the observations whose values have names. */
#include "protocol/commit/commit.h"
#include "protocol/observation.h"
#include "protocol/wire/packet.h"

static const char *name_of_step_down(int32_t reason)
{
    return step_down_reason_name((enum step_down_reason)reason);
}

static const char *name_of_drop(int32_t reason)
{
    return drop_reason_name((enum drop_reason)reason);
}

static const char *name_of_exit(int32_t reason)
{
    return exit_reason_name((enum exit_reason)reason);
}

static const char *name_of_state(int32_t state)
{
    return commit_state_name((uint32_t)state);
}

static const struct wording {
    enum observation_type type;
    int32_t index;
    const char *(*name)(int32_t value);
    int32_t least, most;
} wordings[] = {
    {OBSERVE_SYNC_SENT, OBSERVATION_INDEX(sync_sent.method), packet_type_name, PACKET_DIFF, PACKET_SNAP},
    {OBSERVE_SYNC_RECEIVED, OBSERVATION_INDEX(sync_received.method), packet_type_name, PACKET_DIFF, PACKET_SNAP},
    {OBSERVE_STEPPED_DOWN, OBSERVATION_INDEX(stepped_down.reason), name_of_step_down, STEP_DOWN_NONE + 1,
     STEP_DOWN_DISK},
    {OBSERVE_LEARNER_DROPPED, OBSERVATION_INDEX(learner_dropped.reason), name_of_drop, DROP_SILENT, DROP_DISK},
    {OBSERVE_REFUSED, OBSERVATION_INDEX(refused.reason), name_of_exit, EXIT_NONE + 1, EXIT_CAPACITY},
    {OBSERVE_COMMIT_VOTED, OBSERVATION_INDEX(commit_voted.is_yes), commit_vote_name, 0, 1},
    {OBSERVE_COMMIT_DECIDED, OBSERVATION_INDEX(commit_decided.is_commit), commit_decision_name, 0, 1},
    {OBSERVE_COMMIT_RECOVERED, OBSERVATION_INDEX(commit_recovered.state), name_of_state, 0, COMMIT_STATE_COUNT - 1},
};

bool observation_word(enum observation_type type, size_t index, struct observation_word *word)
{
    for (size_t i = 0; i < ARRAY_LENGTH(wordings); i++) {
        const struct wording *wording = &wordings[i];
        if (wording->type == type && index <= (size_t)(wording->most - wording->least)) {
            int32_t value = wording->least + (int32_t)index;
            *word = (struct observation_word){wording->name(value), wording->index, value};
            return true;
        }
    }
    return false;
}
