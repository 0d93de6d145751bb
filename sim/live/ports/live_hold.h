/* live_hold.h -- Real clients that are cut off, one by one.
 *
 * Model:   a hold is on a session, and on every connection that asks for it, wherever it goes; without a session, on the one connection.  While it lasts
 *          nothing passes either way: octets, closes and resets wait at the edge of the world, as in a network that is cut.
 * Time:    virtual.
 */
#ifndef SIM_LIVE_PORTS_LIVE_HOLD_H
#define SIM_LIVE_PORTS_LIVE_HOLD_H

#include "sim/live/ports/live_port.h"

/* Carries out "partition WHO [for TIME]", "delay WHO TIME", "reset WHO" or "heal WHO", where WHO is "session ID", "ADDRESS:PORT" or "client-N".  False if
 * the line is not about a single client; otherwise `answer` says what happened, or what is wrong with it, and then `ok` is false. */
bool live_hold_command(struct live_ports *ports, const char *line, GString *answer, bool *ok);

/* Whether nothing may pass between that client and the world. */
struct peer;
bool live_hold_has(const struct peer *peer);

/* Ends all of them, those whose time has come, or that of a connection which is gone.  The first tells whether there was any. */
bool live_hold_end_all(struct live_ports *ports);
void live_hold_end_past(struct live_ports *ports);
void live_hold_forget(struct peer *peer);

/* When the next one ends; INSTANT_NEVER. */
instant_ns live_hold_next_time(const struct live_ports *ports);

#endif
