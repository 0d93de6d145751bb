/* proxy.h -- A proxy between real clients and a real ensemble.  It records the traffic and injects faults on demand.
 *
 *   clients --> port 1 --> relay (relay.h) --> upstream 1
 *           --> port 2 --> relay           --> upstream 2          one process, one clock, one record
 *   GMainLoop --+-- ports and relays
 *               +-- control (sim/live/io/live_control.h): lines from stdin and a Unix socket
 *               +-- SIGINT, SIGTERM: the end
 *
 * It connects only to the addresses in `upstream`.  The record holds the clients' side, as wire_tap.h writes it.  It
 * has no observations of servers, which is how the checker recognises such a record
 * (docs/internals/checker.md).
 *
 * Creation can fail (an address in use).  After that, a client can break only its own connection.
 */
#ifndef SIM_LIVE_PROXY_PROXY_H
#define SIM_LIVE_PROXY_PROXY_H

#include <glib.h>

#include "sim/record/record.h"
#include "sim/store/store.h"

struct proxy_options {
    char **upstream;      /* "host:port" of each server */
    const char *address;  /* to listen on */
    uint16_t port;        /* for the first one; 0: free ones */
    bool rewrites_config; /* config_text.h */
    uint32_t connections_max;
    uint64_t record_octets_max;
    enum record_level level;
    const char *socket_path; /* of the control channel */
    struct store *store;     /* NULL: no history */
    char **program;          /* its arguments; the proxy ends with it; NULL: the proxy ends on command */
    /* The verdicts so far, as text; of the command `check`. */
    char *(*check)(struct record *record);
};

struct proxy;

/* Binds the ports; NULL with an error.  All of the options must outlive it. */
struct proxy *proxy_new(const struct proxy_options *options, struct record *record, GError **error);

/* Until a signal or the command `quit`.  False when the history could not be written. */
bool proxy_run(struct proxy *proxy, GError **error);

/* Closes all connections and completes the record.  Appends to the comma-separated list `unmet` any reasons why the
 * run failed regardless of the verdicts. */
void proxy_end(struct proxy *proxy, GString *unmet);

/* ---- for the commands (proxy_command.c) ---- */

struct relays *proxy_relays(struct proxy *proxy);
void proxy_quit(struct proxy *proxy);

/* A GLib source that ends with the proxy, if not before. */
void proxy_keep_source(struct proxy *proxy, guint source);

#endif
