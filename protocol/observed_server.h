/* observed_server.h -- Which values of an observation name servers.  They hold the servers' numbers (server.h), and readers are shown ids. */
#ifndef PROTOCOL_OBSERVED_SERVER_H
#define PROTOCOL_OBSERVED_SERVER_H

#include "protocol/observation.h"

/* Returns the index of the value that names one server; -1: there is none. */
static inline int observed_server_index(enum observation_type type)
{
    switch ((int)type) {
    case OBSERVE_SYNC_SENT:
        return OBSERVATION_INDEX(sync_sent.learner);
    case OBSERVE_SYNC_RECEIVED:
        return OBSERVATION_INDEX(sync_received.leader);
    case OBSERVE_LOG_SENT:
        return OBSERVATION_INDEX(log_sent.learner);
    case OBSERVE_LEARNER_DROPPED:
        return OBSERVATION_INDEX(learner_dropped.learner);
    case OBSERVE_IGNORED:
        return OBSERVATION_INDEX(ignored.server);
    case OBSERVE_SERVER_LIST:
        return OBSERVATION_INDEX(server_list.server);
    case OBSERVE_UNCONVINCED:
        return OBSERVATION_INDEX(unconvinced.leader);
    case OBSERVE_LOOKING:
        return OBSERVATION_INDEX(looking.leader);
    case OBSERVE_ELECTED:
        return OBSERVATION_INDEX(elected.leader);
    case OBSERVE_FOLLOWING:
        return OBSERVATION_INDEX(following.leader);
    case OBSERVE_SEAT:
        return OBSERVATION_INDEX(seat.server);
    default:
        return -1;
    }
}

/* Whether that value is a set of servers, with a bit for each number. */
static inline bool observed_is_server_set(enum observation_type type, unsigned index)
{
    return (type == OBSERVE_MEMBERSHIP &&
            (index == OBSERVATION_INDEX(membership.voters) || index == OBSERVATION_INDEX(membership.observers))) ||
           (type == OBSERVE_UNCONVINCED && index == OBSERVATION_INDEX(unconvinced.servers)) ||
           (type == OBSERVE_SERVER_LIST &&
            (index == OBSERVATION_INDEX(server_list.voters) || index == OBSERVATION_INDEX(server_list.observers)));
}

#endif
