/* observed_server.h -- Which values of an observation name servers.  They hold the servers' numbers (server.h), and readers are shown ids. */
#ifndef PROTOCOL_OBSERVED_SERVER_H
#define PROTOCOL_OBSERVED_SERVER_H

#include "protocol/observation.h"

/* Returns the index of the value that names one server; -1: there is none. */
static inline int observed_server_index(enum observation_type type)
{
    switch ((int)type) {
    case OBSERVE_SYNC_SENT:
    case OBSERVE_SYNC_RECEIVED:
    case OBSERVE_LOG_SENT:
    case OBSERVE_IGNORED:
    case OBSERVE_SERVER_LIST:
    case OBSERVE_UNCONVINCED:
        return 0;
    case OBSERVE_LOOKING:
    case OBSERVE_ELECTED:
    case OBSERVE_FOLLOWING:
    case OBSERVE_SEAT:
        return 1;
    default:
        return -1;
    }
}

/* Whether that value is a set of servers, with a bit for each number. */
static inline bool observed_is_server_set(enum observation_type type, unsigned index)
{
    return (type == OBSERVE_MEMBERSHIP && (index == 1 || index == 3)) || (type == OBSERVE_UNCONVINCED && index == 1) ||
           (type == OBSERVE_SERVER_LIST && (index == 1 || index == 2));
}

#endif
