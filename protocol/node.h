/* node.h -- The seam between a node and its host.
 *
 * A node (a server; a client with its application) is a pure function of its state and one input:
 *
 *     node_step(node, input, outputs)
 *
 * Stepping runs to completion, is never re-entered and returns nothing: every outcome is state or an output.  What must
 * follow an fsync is emitted when its completion arrives as an input.  Deadlines are values inside the node: a
 * host asks for the next one (or, without time, for all) and names the one that is due in an input; a node never compares clock
 * readings to find out what is due.  Apache's thread boundaries whose order can be observed are queues inside the
 * node, stepped by INPUT_TASK.  Timers, channels and tasks are listed in vocabulary.h.
 *
 * Connections: either end names its end by a small conn_id of its own.  Ids of connections a node opens are chosen by the node
 * (CONN_DIALED set), ids of accepted ones by the host (CONN_DIALED clear; the lowest free one).  After the node emits OUTPUT_CLOSE, or
 * the host delivers INPUT_DISCONNECTED, that id means nothing more and may be used again.  Octets sent before a close still arrive.
 *
 * Memory: a node lives in one arena (base/arena.h).  Pointers in an input are the host's, valid during the step; pointers in
 * outputs lead into outputs->octets, valid until outputs_clear().
 */
#ifndef PROTOCOL_NODE_H
#define PROTOCOL_NODE_H

#include "protocol/base/arena.h"
#include "protocol/base/types.h"
#include "protocol/observation.h"
#include "protocol/storage/disk_image.h"
#include "protocol/vocabulary.h"

#define CONN_NONE 0U
#define CONN_DIALED 0x80000000U
#define CONN_DATAGRAM 0x40000000U /* of OUTPUT_SEND, plus a server id: one datagram; it arrives on CONN_NONE */

enum node_kind {
    NODE_SERVER,
    NODE_CLIENT,
    NODE_PARTICIPANT, /* a site of an atomic commit (commit/participant.h) */
    NODE_PLUGIN,      /* of a protocol that somebody else wrote (sim/plugin/plugin.h) */
};

struct deadline {
    instant_ns at; /* on the node's own clock */
    enum timer timer;
    uint64_t subject;
};

enum disk_result {
    DISK_OK = 0,
    DISK_FULL = 1,
    DISK_FAILED = 2,
};

/* Where a connection comes from.  Length 0: the host does not say (simulated clients); that counts as 127.0.0.1. */
struct remote_address {
    uint8_t octets[16]; /* the first `length`, in network order */
    uint8_t length;     /* 4: IPv4, 16: IPv6 */
    uint16_t port;
};

enum input_type {
    INPUT_BOOT,         /* once, first: the process starts with this disk */
    INPUT_ACCEPTED,     /* a peer or client connected to one of our ports */
    INPUT_CONNECTED,    /* a connection we opened is up */
    INPUT_RECEIVED,     /* octets arrived, in order */
    INPUT_DISCONNECTED, /* the connection is gone, or never came up */
    INPUT_DEADLINE,     /* an armed deadline was reached */
    INPUT_DISK_DONE,    /* a disk operation finished */
    INPUT_TASK,         /* step a queue that node_tasks() shows as runnable */
    INPUT_REQUEST, /* the application of a client wants something; a command to the recipe of a client that has one */
};

struct input {
    enum input_type type;
    bool is_quiet;     /* the quiet phase has begun, so a plug-in takes no rare path */
    bool is_disk_full; /* for a node whose writes fail at once, and not at their fsync */
    bool is_backlog;   /* the process has resumed, and has not yet got all that arrived during its pause */
    instant_ns now;    /* the node's monotonic clock: every deadline is measured by it */
    int64_t
        wall_ahead_ns; /* what its wall clock shows more; milliseconds since 1970 are (now + wall_ahead_ns) / NS_PER_MS */
    union {
        struct {
            struct disk_image disk; /* empty for clients */
            uint64_t seed;
            server_id_t server;               /* its number, whichever id it uses */
            bool keeps_log;                   /* the record has room for OUTPUT_LOG */
            const struct thread_holds *holds; /* of Apache's server; the host keeps them up to date */
        } boot;
        struct {
            conn_id conn;
            enum channel channel;
            uint16_t port; /* as in OUTPUT_LISTEN; 0 for a node that names none */
            struct remote_address from;
            struct bytes id; /* that the host has proof of, as jute_write_id() writes it; empty: none */
        } accepted;
        struct {
            conn_id conn;
        } connected, disconnected;
        struct {
            conn_id conn;
            struct bytes octets;
        } received;
        struct deadline deadline; /* as node_deadlines() gave it */
        struct {
            uint64_t op;
            enum disk_result result;
            struct disk_image disk; /* of OUTPUT_LOAD: all files, with appends not yet synced */
        } disk_done;
        enum task task;
        struct {
            uint64_t tag;      /* comes back with the answer */
            int32_t opcode;    /* wire/op.h; OP_CREATE_SESSION asks for a new session after the old one ended */
            struct bytes body; /* the encoded request body (wire/record.h) */
        } request;
    };
};

/* Histories store these numbers, as those of enum channel, disk_result and session_state: none ever changes. */
enum output_type {
    OUTPUT_OPEN = 0,     /* dial a server's port */
    OUTPUT_CLOSE = 1,    /* close a connection after what was sent */
    OUTPUT_SEND = 2,     /* one message */
    OUTPUT_APPEND = 3,   /* append to a file, created if missing; not durable yet */
    OUTPUT_FSYNC = 4,    /* make a file and all appends to it so far durable; completes */
    OUTPUT_TRUNCATE = 5, /* cut a file to a length, durably; completes */
    OUTPUT_SAVE = 6,     /* replace a file atomically and durably (temporary, fsync, rename); completes */
    OUTPUT_DELETE = 7,   /* remove a file; durable with the next completion */
    OUTPUT_LOAD = 8,     /* read the whole disk; completes with its image */
    OUTPUT_ANSWER = 9,   /* to the application: the result of one request */
    OUTPUT_EVENT = 10,   /* to the application: a watch event */
    OUTPUT_SESSION = 11, /* to the application: the session's state changed */
    OUTPUT_OBSERVE = 12, /* to the record only */
    OUTPUT_EXIT = 13,    /* the process ends itself, as a crash; what was output before stands */
    OUTPUT_SUBMIT =
        14,           /* to the record only: the recipe on a client submits an operation, answered with the same tag */
    OUTPUT_LOG = 15,  /* to the record only: a line of text for people, from a plug-in */
    OUTPUT_SENT = 16, /* to the record only: a client has sent this request */
    OUTPUT_LOOPBACK = 17,  /* to the record only: a plug-in sends itself a message, or receives the oldest one */
    OUTPUT_RARE_PATH = 18, /* to the record only: a plug-in takes the rare path that log.text names */
    /* Only Apache's server has the rest.  It uses ports and files as a process does (sim/world/file_system.h). */
    OUTPUT_CREATE = 19,  /* make an empty file */
    OUTPUT_RESIZE = 20,  /* keep `length` bytes of a file, with zeros behind them up to `size` */
    OUTPUT_RENAME = 21,  /* give a file another name, and remove the one that had it */
    OUTPUT_NO_ROOM = 22, /* a write has failed because the disk is full */
    OUTPUT_LISTEN = 23,  /* open or close a port */
};

static inline bool session_state_is_over(enum session_state state)
{
    return state == SESSION_EXPIRED || state == SESSION_CLOSED || state == SESSION_AUTH_FAILED;
}

static inline bool session_state_is_connected(enum session_state state)
{
    return state == SESSION_CONNECTED || state == SESSION_CONNECTED_READ_ONLY;
}

struct output {
    enum output_type type;
    union {
        struct {
            conn_id conn;
            enum channel channel;
            server_id_t server;
            uint16_t port; /* 0: the one at which that server listens for the channel */
        } open;
        struct {
            uint16_t port;
            enum channel channel;
            bool is_open;
        } listen;
        struct {
            struct file_name from, to;
        } rename;
        struct {
            conn_id conn;
        } close;
        struct {
            conn_id conn;
            struct bytes octets;
        } send;
        struct {
            struct file_name file;
            struct bytes octets; /* of append and save */
            uint64_t length;     /* of truncate */
            union {
                uint64_t op;   /* what completes: fsync, truncate, save, load */
                uint64_t size; /* of resize */
            };
            bool is_unforced; /* of fsync: it only reports errors of the writes, and makes nothing durable */
        } disk;
        struct {
            uint64_t tag;
            int32_t opcode;
            int32_t xid;   /* 0: never sent, so it surely did not happen */
            int32_t error; /* wire/op.h; ZK_CONNECTION_LOSS: it may have happened if xid != 0 */
            zxid_t zxid;   /* of the reply header; 0 without one */
            session_id_t session;
            struct bytes body; /* the encoded response body; null without one */
        } answer;
        struct {
            uint64_t tag;
            int32_t opcode;
            struct bytes body; /* the encoded request body */
        } submit;
        struct {
            uint64_t tag;
            int32_t xid;
            session_id_t session;
        } sent;
        struct {
            int32_t event; /* wire/op.h event types */
            zxid_t zxid;   /* of the notification's header, -1 where the server sends none */
            struct bytes path;
        } event;
        struct {
            enum session_state state;
            session_id_t session;
            int32_t timeout_ms;
            server_id_t server; /* connected to, or 0 */
        } session;
        struct observation observation;
        struct {
            enum exit_reason reason;
            struct bytes detail; /* as text, a zero octet behind it; null where the reason says all */
        } exit;
        struct {
            struct bytes text;
            bool is_outside_digest; /* it may hold what no seed decides, such as the real time */
        } log;
        struct {
            struct bytes octets;
            bool is_delivered;
        } loopback;
    };
};

/* Appended in order.  Both arrays belong to the host, which makes them large enough for any step (reserved address space
 * costs nothing until used); running over is a failed ensure(). */
struct outputs {
    struct output *items;
    size_t count, capacity;
    uint8_t *octets;
    size_t used, size;
    const struct tree_probe *probe; /* of a host that wants to see trees (inventory.h); otherwise NULL */
};

struct node; /* lives at the start of its arena */

/* Makes one step.  The node must be live (no OUTPUT_EXIT yet).  A node whose arena is nearly full observes
 * OBSERVE_CAPACITY and exits instead of stepping. */
void node_step(struct node *node, const struct input *input, struct outputs *outputs);

/* Ensures what holds between two steps of a live node. */
void node_check(const struct node *node);

/* Of a new server: it ends itself as if its arena had only so many octets.  The last step may still take more. */
void node_limit_memory(struct node *node, uint64_t octets);

enum node_kind node_kind(const struct node *node);

/* Bit t is set when TASK t may be stepped. */
uint32_t node_tasks(const struct node *node);

/* The earliest armed deadline; TIMER_NONE at INSTANT_NEVER when none is armed. */
struct deadline node_next_deadline(const struct node *node);

/* What a host with time asks after every step: node_tasks(), and when node_next_deadline() is. */
struct node_outlook {
    instant_ns deadline;
    uint32_t tasks;
};
struct node_outlook node_outlook(const struct node *node);

/* All armed deadlines, in a fixed order; returns how many, writes at most `capacity`. */
size_t node_deadlines(const struct node *node, struct deadline *deadlines, size_t capacity);

/* Digest of the logical state: no addresses, no free memory, no statistics; deadlines as armed or not.  Equal digests mean
 * equal behaviour under equal inputs. */
uint64_t node_digest(const struct node *node);

/* Whether it leads others: of plug-ins.  Of servers server_status() tells more. */
bool node_leads(const struct node *node);

struct text_builder;

/* How it stands, for people: "following 3, serving, epoch 1 ..."; nothing where only its own code knows. */
void node_describe(const struct node *node, struct text_builder *text);

/* Each reads only what the one before it asked memory for. */
enum foresight {
    FORESEE_NAME,       /* where the connection stands by its id */
    FORESEE_CONNECTION, /* what is known of it */
    FORESEE_SESSION,    /* where its session stands by its id */
    FORESEE_SIGN,       /* when it was heard of */
};

/* Octets will soon arrive on this connection: asks memory for what they will make the node read.  Changes nothing. */
void node_foresee(const struct node *node, conn_id conn, enum foresight stage);

#endif
