/* relay.h -- One client's connection to one server: two sockets, and what passes between them as it is.
 *
 *   client ==> asked ==> server        read, tapped (live_tap.h), written
 *   client <== told  <== server
 *
 * Time:    a request is in the record before it is passed on, an answer as soon as it arrives, all by one clock.  So whatever the record puts in
 *          an order was in that order for the servers.
 * Flow:    an end is read only when the other has taken all that was read before: who is slow holds up only its own connection.  Nothing
 *          that a client sends behind its handshake goes on before the handshake was answered.
 *          Where the configuration is rewritten, answers go on as whole messages.
 * Ends:    each end's close, half a close and reset is passed on.  A client whose server does not take the connection is reset.
 * Faults:  see hold.h.
 */
#ifndef SIM_LIVE_PROXY_RELAY_H
#define SIM_LIVE_PROXY_RELAY_H

#include <gio/gio.h>
#include <sys/queue.h>

#include "sim/live/tap/live_secret.h"
#include "sim/live/tap/live_tap.h"
#include "sim/record/record.h"

#define RELAY_SERVERS_MAX 16

/* A server as its user named it, and the port that stands for it here. */
struct upstream {
    const char *address;
    uint32_t number; /* from 1 */
    uint32_t node;   /* of the record */
    GSocket *socket; /* listens */
    GSource *source;
    bool is_refusing; /* it took no connection the last time */
    struct relays *relays;
};

struct relays {
    struct world *world; /* of names and time: nothing happens in it */
    struct live_tap *tap;
    enum record_level level;
    uint32_t outside;     /* the node of whoever has no session yet */
    const char *address;  /* of the ports here */
    bool rewrites_config; /* config_text.h */
    uint32_t connections_max;
    void (*log)(void *self, const char *text);
    void *self;
    struct upstream upstream[RELAY_SERVERS_MAX];
    uint32_t upstream_count;
    gint64 start; /* of the clock, in microseconds */
    GSocketClient *dialer;
    LIST_HEAD(, relay) all;
    LIST_HEAD(, hold) holds;
    uint32_t count;
    uint64_t serial;                /* of the last connection */
    uint32_t dials;                 /* under way, also of relays that are gone */
    uint64_t refused, refused_said; /* beyond connections_max */
    uint64_t unreadable;            /* connections whose octets the tap could not read, or not to the end */
    const char *why_unreadable;     /* of the first */
};

struct relay_end {
    struct relay *relay;
    GSocket *socket; /* NULL: not connected yet */
    GSource *source;
    gpointer poll; /* NULL: not watched any more */
    GIOCondition condition;
};

struct relay_way {
    GByteArray *octets; /* read and not all written yet */
    guint tapped, written;
    bool is_partial; /* what is not tapped waits for its rest */
    bool ended;      /* its sender sends no more */
    bool closed;     /* and its receiver was told */
};

struct relay {
    LIST_ENTRY(relay) in_list;
    struct relays *relays;
    struct upstream *upstream;
    struct relay_end client, server;
    struct relay_way asked, told;
    bool is_dialed;                /* or about to be: not while a hold is on it */
    struct dial *dial;             /* under way; NULL */
    GSocketConnection *connection; /* owns server.socket */
    bool broken;
    uint64_t serial;
    struct tapped *tapped;
    struct secret_scan secrets[2]; /* in what the client says, and its server */
    char name[64];                 /* "address:port" of the client */
};

/* Takes the client's socket over. */
void relay_add(struct upstream *upstream, GSocket *socket);

/* Passes on what may pass; frees it when it is over. */
void relay_tend(struct relay *relay);

/* Both ends get a reset; frees it. */
void relay_break(struct relay *relay);

void relay_free(struct relay *relay);

/* That it has or asks for; 0: none. */
session_id_t relay_session(const struct relay *relay);

/* The record's time comes up to the present. */
void relays_look_at_clock(struct relays *relays);

#endif
