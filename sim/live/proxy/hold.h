/* hold.h -- Connections on which nothing passes, as in a network that is cut.
 *
 * Model:   a hold is on some of the connections, also on those that are opened later: of a session, of one connection, to a server, or several of these at
 *          once; on both ways or on one.  While it lasts octets and closes wait here, and then follow in their order.
 */
#ifndef SIM_LIVE_PROXY_HOLD_H
#define SIM_LIVE_PROXY_HOLD_H

#include "sim/live/proxy/relay.h"

/* Which connections: all those that fit every field that is set. */
struct choice {
    uint32_t server;           /* its number; 0: any */
    session_id_t session;      /* 0: any */
    const struct relay *relay; /* one without a session; NULL: any */
};

enum hold_ways {
    HOLD_REQUESTS = 1, /* what clients say */
    HOLD_ANSWERS = 2,  /* what servers say */
    HOLD_BOTH = HOLD_REQUESTS | HOLD_ANSWERS,
};

/* Ways on which nothing passes now: HOLD_BOTH, one of them, or 0. */
unsigned hold_ways(const struct relay *relay);

/* `lasts_ns` 0: until healed. */
void hold_begin(struct relays *relays, const struct choice *choice, enum hold_ways ways, int64_t lasts_ns);

/* Ends the holds on just these; false if there are none. */
bool hold_heal(struct relays *relays, const struct choice *choice);

/* Resets their connections; false if there are none. */
bool hold_reset(const struct relays *relays, const struct choice *choice);

/* Ends those of a connection that is gone, or all. */
void hold_forget(const struct relay *relay);
void hold_end_all(struct relays *relays);

#endif
