/* hold.h -- Blocks connections, as a network partition does.
 *
 * A hold selects connections by session, by connection, by server, or by several of these, and includes those that
 * are opened later.  It blocks one direction or both.  While it lasts, bytes and closes wait here; afterwards they
 * follow in order.
 */
#ifndef SIM_LIVE_PROXY_HOLD_H
#define SIM_LIVE_PROXY_HOLD_H

#include "sim/live/proxy/relay.h"

/* Selects the connections that match every field that is set. */
struct choice {
    uint32_t server;           /* its number; 0: any */
    session_id_t session;      /* 0: any */
    const struct relay *relay; /* one without a session; NULL: any */
};

enum hold_ways {
    HOLD_REQUESTS = 1, /* from clients */
    HOLD_ANSWERS = 2,  /* from servers */
    HOLD_BOTH = HOLD_REQUESTS | HOLD_ANSWERS,
};

/* Returns the directions that are blocked now: HOLD_BOTH, one of them, or 0. */
unsigned hold_ways(const struct relay *relay);

/* `lasts_ns` 0: until healed. */
void hold_begin(struct relays *relays, const struct choice *choice, enum hold_ways ways, int64_t lasts_ns);

/* Ends the holds with exactly this selection.  Returns false if there are none. */
bool hold_heal(struct relays *relays, const struct choice *choice);

/* Resets their connections; false if there are none. */
bool hold_reset(const struct relays *relays, const struct choice *choice);

/* Ends the holds of a closed connection, or all holds. */
void hold_forget(const struct relay *relay);
void hold_end_all(struct relays *relays);

#endif
