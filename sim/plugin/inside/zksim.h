/* zksim.h -- A protocol of your own in one C file: zksim runs it, breaks it, shrinks the failure and draws it.
 *
 * The file defines one table with ZKSIM_PROTOCOL(): the names of what the protocol has, and the functions that zksim calls.
 *
 *     start    the process begins         request  a user asks this node for something (the scenario's `ask`)
 *     message  one arrived                stored   what was to be durable is
 *     timer    one that was armed is due
 *
 * Each call runs to its end and is never interrupted.  What it does to the world are the zksim_...() calls below.
 *
 * Memory:  static variables and malloc() belong to the node and end with its process.  What must outlive a crash goes into a file.
 * Names:   in the table they stand in one string, separated by blanks.  In the code they are numbers, counted from 0: an enum.
 * Nodes:   numbered from 0 in the order of the scenario's `nodes` lines.
 * Chance:  the seed decides everything.  So the real clock, the C library's chance, threads, sockets and files are refused, with what to use instead.
 * Library: one in C works unmodified within a node, linked with ZKSIM_LIBRARY("name").
 *
 * A file that compiles with this version also compiles with later ones, and a compiled one can still be loaded.
 */
#ifndef ZKSIM_H
#define ZKSIM_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define ZKSIM_API 2

#ifdef __cplusplus
extern "C" {
#endif

/* Everything but the version may be left out. */
struct zksim_protocol {
    int version; /* ZKSIM_API */

    const char *roles;        /* kinds of nodes: "replica client" */
    const char *messages;     /* "vote-request vote append" */
    const char *timers;       /* "election heartbeat" */
    const char *operations;   /* what users ask for: "put get" */
    const char *observations; /* what a node says about itself, for scenarios to check: "decided(slot,value)" */
    const char *states;       /* what a node is at present: "follower candidate leader"; the last one leads */
    const char *files;        /* "log vote" */
    const char *mistakes;     /* that a scenario can switch on (`flaw NAME`): "votes-twice" */

    void (*start)(void);
    void (*message)(int from, int message, const void *data, size_t size); /* a zero octet follows the data */
    void (*timer)(int timer);                                              /* it is not armed any more */
    void (*request)(uint64_t request, int operation, char **arguments);    /* NULL after the last one */
    void (*stored)(int file, bool ok); /* after each zksim_sync() and zksim_replace(), one file's in their order */

    /* since version 2 */
    const char
        *settings; /* numbers that a scenario can set (`set NAME NUMBER`), with their defaults: "copies=3 reads=2" */
    void (*invariant)(void); /* looks at all nodes after each event, and says with zksim_broken() what is wrong */
};

extern const struct zksim_protocol zksim_protocol;

/* Defines it: ZKSIM_PROTOCOL(.roles = "server client", .message = message); */
#define ZKSIM_PROTOCOL(...) const struct zksim_protocol zksim_protocol = {.version = ZKSIM_API, __VA_ARGS__}

/* ---- who is there ---- */

int zksim_self(void);                /* this node's number */
int zksim_role(int node);            /* what it is */
int zksim_count(int role);           /* how many nodes are that */
int zksim_node(int role, int index); /* the number of one of them; index from 0 */
const char *zksim_name(int node);    /* "replica-2" */
int zksim_find(const char *name);    /* the number of that node; -1: there is none */
bool zksim_has_mistake(int mistake); /* the scenario switched it on */

/* ---- messages ---- */

/* Arrives once and in order, unless a crash or a broken connection loses it; nobody is told of that. */
void zksim_send(int to, int message, const void *data, size_t size);
void zksim_send_all(int role, int message, const void *data, size_t size); /* to all others that are that */

/* ---- time ---- */

void zksim_arm(int timer, uint64_t milliseconds); /* due once, that much later; arming it again replaces that */
void zksim_disarm(int timer);
bool zksim_is_armed(int timer);
uint64_t zksim_now(void);              /* milliseconds since 1970 on this node's wall clock, which may be wrong */
uint64_t zksim_random(uint64_t below); /* from 0 to below - 1 */

/* ---- requests ---- */

enum zksim_result {
    ZKSIM_OK,     /* done */
    ZKSIM_FAILED, /* surely not done */
    ZKSIM_MAYBE,  /* nobody knows */
};

/* Once for each request.  `value` is what the user gets; NULL: nothing. */
void zksim_answer(uint64_t request, enum zksim_result result, const char *value);

/* ---- files: what a crash leaves ----
 *
 * After a failure or a power loss, any part of what was appended last may be there.  zksim_replace() cleans up. */

void zksim_append(int file, const void *data, size_t size); /* durable after the next zksim_sync() */
void zksim_sync(int file);                                  /* then `stored` is called */
void zksim_replace(int file, const void *data,
                   size_t size);                /* the whole file, or nothing of it; then `stored` is called */
const void *zksim_read(int file, size_t *size); /* in `start` only; NULL: there is none */

/* ---- what scenarios, checks and diagrams see ---- */

/* zksim_observe(DECIDED, slot, value): an observation and up to six integers. */
#define zksim_observe(...) zksim_observe_values((const int64_t[7]){__VA_ARGS__})
void zksim_observe_values(const int64_t *values);
void zksim_become(int state); /* from now on; at first a node is the first one */
void zksim_log(const char *format, ...) __attribute__((format(printf, 1, 2))); /* printf() and puts() do the same */

/* ---- since version 2 ---- */

int64_t zksim_setting(int setting); /* what the scenario set it to, or its default */

/* Milliseconds on this node's monotonic clock, which timers follow: it may run too fast or too slow, but nobody sets it. */
uint64_t zksim_monotonic(void);

/* In `invariant`:  zksim_visit() puts a node's variables where they are in `message` and the others, so that its own functions work; false: it is
 * not running.  What to compare with other nodes is copied into local variables first.  Nothing may be changed, sent or allocated. */
bool zksim_visit(int node);
/* Ends the node that did the last step.  The guarantee `rules` is violated, with this text; outside of `invariant` it is `no-crash`. */
void zksim_broken(const char *format, ...) __attribute__((noreturn, format(printf, 1, 2)));

/* Links the file with libNAME.a: ZKSIM_LIBRARY("raft").  Its variables and memory belong to the node, as the file's own do. */
#define ZKSIM_LIBRARY(name) _Static_assert(1, "zksim library " name)

/* ---- ZooKeeper ----
 *
 * If the scenario also has ZooKeeper servers (`servers 3`), each node can be their client.  A call returns at once and names a function; that is
 * called later with the result:
 *
 *     static void elected(const struct zksim_zk *news) { if (news->what == ZKSIM_ZK_OK) ... }
 *
 *     zksim_zk_create("/master", "me", 2, ZKSIM_ZK_EPHEMERAL, elected);
 *
 * A crash of the node ends its client.  The servers then keep the session, with its ephemeral znodes, for its timeout (`set sessionTimeout`).
 */
enum zksim_zk_what {
    ZKSIM_ZK_OK = 0, /* the request was done */

    /* It failed.  These are ZooKeeper's own error numbers, of which there are more. */
    ZKSIM_ZK_LOST = -4, /* the connection broke: perhaps it was done, perhaps not */
    ZKSIM_ZK_NO_NODE = -101,
    ZKSIM_ZK_BAD_VERSION = -103,
    ZKSIM_ZK_NODE_EXISTS = -110,
    ZKSIM_ZK_NOT_EMPTY = -111, /* it has children */
    ZKSIM_ZK_EXPIRED = -112,   /* the session is over */

    /* A watch fired. */
    ZKSIM_ZK_CREATED = 1,
    ZKSIM_ZK_DELETED = 2,
    ZKSIM_ZK_CHANGED = 3,  /* its data */
    ZKSIM_ZK_CHILDREN = 4, /* one was created or deleted */

    /* News of the session; another one is ZKSIM_ZK_EXPIRED. */
    ZKSIM_ZK_CONNECTED = 5,
    ZKSIM_ZK_DISCONNECTED = 6, /* the client looks for another server; meanwhile the session may end */
};

/* Valid until the function returns.  What does not apply is 0 or NULL. */
struct zksim_zk {
    int what;                    /* enum zksim_zk_what, or another error of ZooKeeper */
    const char *path;            /* as it was asked for; of a new sequential znode its whole name */
    const char *data;            /* of zksim_zk_get(); a zero octet follows */
    size_t size;                 /* of that */
    const char *const *children; /* of zksim_zk_children(): their names in ascending order, then NULL */
    int version;                 /* of the data: counts its changes */
    bool is_mine;                /* the znode is ephemeral and belongs to this session */
    int64_t created;             /* a number that is higher for each later znode: a fencing token */
};
typedef void zksim_zk_function(const struct zksim_zk *news);

/* Opens a session.  `session` hears each time that the client found a server (ZKSIM_ZK_CONNECTED) or lost it (ZKSIM_ZK_DISCONNECTED), and when the
 * servers ended the session (ZKSIM_ZK_EXPIRED): its ephemeral znodes and watches are gone, and the node may open another one. */
void zksim_zk_open(zksim_zk_function *session);

/* Ends the session without further news.  Its ephemeral znodes go at once if a server hears of that.  Requests fail until another session is
 * connected. */
void zksim_zk_close(void);

#define ZKSIM_ZK_EPHEMERAL 1  /* deleted when the session ends */
#define ZKSIM_ZK_SEQUENTIAL 2 /* ten digits follow its name, and they grow */

/* Requests, done in their order.  `then` hears the result.  `watch` hears once when something changes that the result shows.  Either may be NULL.  Version -1
 * means any. */
void zksim_zk_create(const char *path, const void *data, size_t size, int flags, zksim_zk_function *then);
void zksim_zk_delete(const char *path, int version, zksim_zk_function *then);
void zksim_zk_set(const char *path, const void *data, size_t size, int version, zksim_zk_function *then);
void zksim_zk_get(const char *path, zksim_zk_function *then, zksim_zk_function *watch);
void zksim_zk_exists(const char *path, zksim_zk_function *then, zksim_zk_function *watch); /* or when it is created */
void zksim_zk_children(const char *path, zksim_zk_function *then, zksim_zk_function *watch);
void zksim_zk_sync(const char *path, zksim_zk_function *then); /* later reads show all that was written before */

#ifdef __cplusplus
}
#endif
#endif
