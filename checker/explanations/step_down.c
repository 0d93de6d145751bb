#include "checker/explanations/step_down.h"

#include "sim/record/queries.h"
#include "sim/record/steps.h"

const struct observation_row *step_down_drop(const struct record *record, const struct observation_row *stepped_down)
{
    const struct step_row *told = step_that_made(record, stepped_down->seq), *closing = step_cause(record, told);
    if (closing == NULL || told->input != STEP_CONNECTION) {
        return NULL;
    }
    EACH_OBSERVATION (drop, record, KINDS(OBSERVE_LEARNER_DROPPED), closing->node,
                      between_seqs(closing->after_seq, closing->last_seq + 1)) {
        const int64_t learner = drop->learner_dropped.learner;
        if (learner == SERVER_NONE || record_server_node(record, learner) == stepped_down->node) {
            return drop;
        }
    }
    return NULL;
}

const char *step_down_drop_words(const struct observation_row *drop)
{
    switch ((enum drop_reason)drop->learner_dropped.reason) {
    case DROP_SILENT:
        return "nothing had come from the learner in time";
    case DROP_SLOW:
        return "a proposal was not acknowledged within syncLimit";
    case DROP_AHEAD:
        return "the learner had a later epoch or zxid";
    case DROP_LATER_CONFIG:
        return "the learner knew a later configuration";
    case DROP_PROTOCOL:
        return "a packet was too long or not allowed";
    case DROP_DISK:
        return "the new epoch could not be written";
    }
    return "of an unknown reason";
}

char *step_down_text(const struct record *record, const struct observation_row *stepped_down)
{
    const struct observation_row *drop = step_down_drop(record, stepped_down);
    if (drop == NULL) {
        return g_strdup(step_down_reason_name((enum step_down_reason)stepped_down->stepped_down.reason));
    }
    g_autofree char *leader = node_name_of(record, drop->node);
    return g_strdup_printf("%s had dropped it, because %s", leader, step_down_drop_words(drop));
}
