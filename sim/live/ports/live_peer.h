/* live_peer.h -- One client's connection: its socket, and the octets that wait on either side.  For live_port.c, which owns them all.
 *
 *   socket --read--> incoming --whole requests--> the world --answers--> outgoing --write--> socket
 *
 * Flow:    a client is never cut off for what it asks.  Its requests go on into the world only while the answers that are due, as large as those it
 *          got lately, fit into what may wait for it; the others stay in its socket, as with any server that is busy.  One request always may, so an
 *          answer of any size comes through.
 * Ends:    see live_port.h.
 */
#ifndef SIM_LIVE_PORTS_LIVE_PEER_H
#define SIM_LIVE_PORTS_LIVE_PEER_H

#include <sys/queue.h>

#include "sim/live/io/live_socket.h"
#include "sim/live/ports/live_later_zxid.h"
#include "sim/live/ports/live_port.h"
#include "sim/live/tap/live_secret.h"

struct port {
    server_id_t server;
    bool is_secure;
    uint32_t node;
    GSocket *socket; /* bound for good */
    GSource *source; /* NULL while nobody listens */
    uint16_t number;
    struct live_ports *ports;
};

struct peer {
    LIST_ENTRY(peer) in_list;
    struct live_ports *ports;
    struct port *port;
    GSocket *socket;
    GSource *source;
    gpointer poll; /* of the source; NULL: not watched any more */
    GIOCondition condition;
    conn_id conn; /* CONN_NONE: not dialed yet, or over */
    bool dialed, up;
    bool ended;           /* the client sends no more */
    bool broken;          /* the socket is of no use any more */
    bool over;            /* the server's side is closed: close when all is written */
    bool touched;         /* in ports->touched */
    bool text;            /* sent something that is no handshake */
    gint64 heard;         /* when the server closed its side, or the client took octets after that; microseconds */
    GByteArray *incoming; /* read, and not in the world yet from `passed` on */
    guint passed;
    GByteArray *outgoing; /* not taken by the client yet from `written` on */
    guint written;
    struct tapped *tapped;
    struct conversation *conversation; /* NULL: without SASL */
    struct secret_scan secrets[2];     /* in what the client says, and its server */
    struct remote_address from;
    char *subject; /* of its certificate; NULL: without one */
    char name[64];
};

struct live_ports {
    struct live_ports_config config;
    struct port port[2 * LIVE_SERVERS_MAX]; /* those with TLS behind the others */
    uint32_t port_count;
    LIST_HEAD(, peer) peers;
    LIST_HEAD(, hold) holds; /* live_hold.h */
    uint32_t count;
    GPtrArray *by_conn; /* struct peer, by conn without CONN_DIALED; NULL: free */
    GPtrArray *touched;
    bool draining;
    uint64_t outgoing; /* octets that wait to be written, of all */
    uint64_t refused, refused_said;
    uint64_t crowded; /* closed by a server for maxClientCnxns, since that was last said */
    struct later_zxids later_zxids;
};

/* Takes the socket over, of the client with that name and address; `subject` as in live_tls.h. */
void peer_add(struct port *port, GSocket *socket, const char *name, const struct remote_address *from,
              const char *subject);

/* Has it looked at with the next peer_tend(). */
void peer_touch(struct peer *peer);

/* Does what its state asks for; false when it is gone. */
bool peer_tend(struct peer *peer);

/* True while it waits for something else than its socket. */
bool peer_is_held_up(const struct peer *peer);

/* That it has or asks for; 0: none. */
session_id_t peer_session(const struct peer *peer);

/* Octets that the client has not taken. */
guint peer_left_to_write(const struct peer *peer);

/* From the world, inside one of its steps. */
void peer_take_octets(struct peer *peer, struct bytes octets);

/* The world knows no such connection any more. */
void peer_forget_conn(struct peer *peer);

/* The client gets a reset. */
void peer_break(struct peer *peer);

void peer_free(struct peer *peer);

#endif
