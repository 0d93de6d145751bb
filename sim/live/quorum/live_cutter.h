/* live_cutter.h -- What a foreign server writes, cut into messages, so that the record has them as it has those of simulated servers.
 *
 * Model:   the octets of one connection in their order.  Nothing is changed or held back but a message that is not complete.
 *          What cannot be read passes as it is, from there on.
 */
#ifndef SIM_LIVE_QUORUM_LIVE_CUTTER_H
#define SIM_LIVE_QUORUM_LIVE_CUTTER_H

#include "protocol/node.h"

enum cutter_state {
    CUTTER_PREFACE,  /* of an election connection that the foreign server has dialed */
    CUTTER_FRAMES,   /* notifications */
    CUTTER_PACKETS,  /* between leader and learner */
    CUTTER_SNAPSHOT, /* after SNAP, until its signature */
    CUTTER_RAW,
};

static inline enum cutter_state cutter_begin(enum channel channel, bool has_dialed)
{
    if (channel == CHANNEL_ELECTION) {
        return has_dialed ? CUTTER_PREFACE : CUTTER_FRAMES;
    }
    return channel == CHANNEL_QUORUM ? CUTTER_PACKETS : CUTTER_RAW;
}

/* How many octets the next message has; 0: it is not complete. */
size_t cutter_next(enum cutter_state *state, struct bytes octets);

#endif
