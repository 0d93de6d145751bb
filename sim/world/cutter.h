/* cutter.h -- Splits the byte stream of one of Apache's servers into messages, so that they are recorded like those of
 * zksim's own.
 *
 * The bytes of a connection keep their order and are never changed.  Only an incomplete message is held back.  Once
 * the stream cannot be parsed, the rest passes as it is.
 */
#ifndef SIM_WORLD_CUTTER_H
#define SIM_WORLD_CUTTER_H

#include "protocol/node.h"

enum cutter_state {
    CUTTER_PREFACE,  /* of an election connection that the foreign server has dialed */
    CUTTER_FRAMES,   /* notifications */
    CUTTER_PACKETS,  /* between leader and learner */
    CUTTER_SNAPSHOT, /* after SNAP, until its signature */
    CUTTER_RAW,
    CUTTER_REPLIES, /* to a client that sends no four-letter word */
};

static inline enum cutter_state cutter_begin(enum channel channel, bool has_dialed)
{
    if (channel == CHANNEL_ELECTION) {
        return has_dialed ? CUTTER_PREFACE : CUTTER_FRAMES;
    }
    return channel == CHANNEL_QUORUM ? CUTTER_PACKETS : CUTTER_RAW;
}

/* Returns the length of the next message, or 0 if it is incomplete. */
size_t cutter_next(enum cutter_state *state, struct bytes octets);

#endif
