/* world.h -- The simulated world as a value: nodes, links, disks, clocks, faults; what could happen next, and making it happen.
 *
 * A world has no scheduler of its own.  Three use it: the clockwork (sim/timing/clockwork.h) draws a time for everything that can
 * happen and takes the earliest; the explorer lists world_enabled() and tries all; a schedule names one event after the
 * other.  Between two calls a world is at rest and can be saved.
 *
 *   scheduler --world_perform(event)--> world --node_step(input)--> node
 *             <-- world->fresh -------        <-- outputs ----------
 *
 * Time:    world->now is virtual time; a scheduler with time moves it, the explorer leaves it alone.  In a timeless world nodes see
 *          nothing of it: states that differ in their past only are the same state.
 * Memory:  everything that changes lives in the world's arena, in one arena per node (its process) and in one per machine (its disk,
 *          its application), at addresses fixed for the world's life, so world_save() copies the used octets and world_restore()
 *          copies them back.  Outside are only the record, the scratch for a step's outputs, and whatever a hook's `self` leads to.
 * Order:   world_new(); world_add_...() for every node; world_start(); then events and faults.
 * Random:  every draw comes from a stream named for its purpose, derived from the seed.
 * Limits:  WORLD_NODES_MAX nodes.
 */
#ifndef SIM_WORLD_WORLD_H
#define SIM_WORLD_WORLD_H

#include "protocol/base/arena.h"
#include "protocol/base/random.h"
#include "protocol/node.h"
#include "sim/world/application.h"
#include "sim/world/clock.h"
#include "sim/world/disk.h"
#include "sim/world/network.h"
#include "sim/world/region.h"

#define WORLD_NODES_MAX 10240
#define NODE_NONE UINT32_MAX

struct record;
struct client_config;
struct recipe;
struct recipe_setting;
struct server_config;

/* A set of nodes by their index. */
struct node_set {
    uint64_t bits[WORLD_NODES_MAX / 64];
};

static inline bool node_set_has(const struct node_set *set, uint32_t node)
{
    return (set->bits[node / 64] >> node % 64 & 1U) != 0;
}

static inline void node_set_add(struct node_set *set, uint32_t node)
{
    set->bits[node / 64] |= UINT64_C(1) << node % 64;
}

static inline void node_set_remove(struct node_set *set, uint32_t node)
{
    set->bits[node / 64] &= ~(UINT64_C(1) << node % 64);
}

static inline void node_set_join(struct node_set *set, const struct node_set *more)
{
    for (size_t i = 0; i < ARRAY_LENGTH(set->bits); i++) {
        set->bits[i] |= more->bits[i];
    }
}

uint32_t node_set_count(const struct node_set *set);

/* The first member from that index on; NODE_NONE: there is none. */
uint32_t node_set_next(const struct node_set *set, uint32_t from);

enum node_life {
    LIFE_UP,
    LIFE_DOWN, /* the process is gone, the machine refuses connections */
    LIFE_OFF,  /* the machine has no power: silence */
};

/* Makes a node's state in a fresh arena; `config` is the world's copy of what was given when the node was added. */
typedef struct node *(node_creator)(struct arena *arena, const void *config);

struct node_spec {
    const char *name; /* the world keeps the pointer */
    enum node_kind kind;
    bool is_observer;
    enum node_kind stands_for; /* of a plug-in: what faults take it for, NODE_SERVER or NODE_CLIENT */
    server_id_t server;        /* where others reach it: a server's or a site's number; 0 for a client */
    node_creator *create;
    const void *config; /* copied */
    size_t config_octets;
    const struct node_symmetry *symmetry; /* NULL: no two of the kind are alike (protocol/symmetry.h) */
};

struct request {
    uint64_t tag;
    int32_t opcode;
    struct bytes body; /* in the machine's arena */
};

struct wake_up {
    uint64_t tag;
    instant_ns at;
};

/* What a node has done so far: counts, no state.  A scheduler may make it pay for them. */
struct node_work {
    uint64_t requests;     /* packets from clients */
    uint64_t messages;     /* to and from servers */
    uint64_t transactions; /* delivered to its tree */
    uint64_t answers;      /* packets to clients */
};

/* What the world knows of a server's election (world_elections.c). */
struct hearsay {
    int64_t round;               /* in which it looks for a leader; 0: it does not */
    int64_t leader, epoch, zxid; /* the vote of those who last told it whom they follow */
    uint64_t senders;            /* who did so since it last asked; bit k is server k */
};

/* Of a server's tree and files (world_disks.c). */
struct replica_notes {
    zxid_t applied;       /* INT64_MAX: it does not tell */
    zxid_t logged;        /* the end of its log; 0: it has logged nothing of its present tree */
    bool lacks_snapshot;  /* it has loaded a tree, and has taken no snapshot since */
    bool has_new_tree;    /* since it last acknowledged NEWLEADER */
    bool is_in_doubt;     /* its disk is read when it next does */
    bool log_is_in_doubt; /* and again when it has logged something */
};

/* Of what a client told its application (world_clients.c). */
struct client_notes {
    session_id_t session; /* at servers with a quorum; 0: it has none */
    zxid_t seen;          /* the latest of its answers and events */
};

/* A bit for each step of a script that some `await` waits for (sim/clients/script.h).  They outlive the process. */
struct signals {
    uint64_t own;   /* that this client's script gives */
    uint64_t known; /* that it has given, or awaits and has heard */
};

/* What each event needs comes first: among ten thousand nodes no cache has any of it. */
struct world_node {
    struct node *node; /* in its region; NULL unless LIFE_UP */
    enum node_kind kind;
    enum node_life life;
    bool paused;
    bool has_backlog;  /* for input.is_backlog; a scheduler with time sets it for one step */
    bool took_backlog; /* in its last step, so its threads have yet to run */
    bool starting;     /* LIFE_DOWN and to be booted: a scheduler with time says when */
    bool exited;       /* LIFE_DOWN because the process ended itself */
    bool is_observer;
    bool is_apache;        /* the server's process is Apache's, or was when it last ran */
    uint32_t slow_percent; /* of its CPU; 100: as drawn */
    struct clock clock;
    struct arena *machine;                 /* what outlives the process, and its application */
    const struct application_calls *calls; /* NULL: no application */
    const void *setting;
    void *application;
    struct request *requests; /* oldest first */
    uint32_t request_count, request_capacity;
    struct wake_up *wake_ups; /* in the order they were asked for */
    uint32_t wake_up_count, wake_up_capacity;
    struct client_notes client;
    struct node_work work;
    uint64_t
        deeds; /* what it wrote, delivered, heard from its leader or learners, or sent to clients so far: a count, no state */
    struct disk disk;
    instant_ns disk_stalled_until; /* a scheduler with time completes nothing before */
    const char *name;
    enum node_kind stands_for; /* as in struct node_spec */
    uint32_t address;          /* a client shares it with others, from 1; 0: servers do not learn where it is */
    uint32_t boots;            /* starts so far */
    server_id_t server;
    struct node_work before; /* it began to serve clients */
    struct hearsay hearsay;
    struct replica_notes replica;
    struct signals signals;
    struct apache_notes *apache; /* NULL until that server first starts (world_apache.h) */
    struct thread_holds *holds;  /* NULL until it is needed (thread_hold.h) */
    struct arena *region;
    node_creator *create;
    void *config;
    struct server_config *next_config;    /* replaces `config` at each start; NULL: it stays */
    const struct node_symmetry *symmetry; /* as in struct node_spec */
    instant_ns clock_floor;               /* the next boot must read more */
    uint64_t last_tag;                    /* of its application's latest request, in this life or an earlier one */
    uint32_t loopback_row; /* no earlier row of the record is a message to itself that can still arrive */
};

/* ---- events ---- */

enum world_event_kind {
    EVENT_DELIVER,         /* subject: link; its head arrives */
    EVENT_CONNECT_TIMEOUT, /* subject: connection; the network gives the dialing up */
    EVENT_DEADLINE,        /* node, deadline */
    EVENT_DISK,            /* node; subject: position in the disk's queue */
    EVENT_TASK,            /* node; subject: enum task */
    EVENT_REQUEST,         /* node: its client gets the application's oldest request */
    EVENT_WAKE_UP,         /* node; subject: position in its wake-ups */
    EVENT_BOOT,            /* node: a process that is down starts */
};

struct world_event {
    enum world_event_kind kind;
    uint32_t node;
    uint32_t subject;
    uint32_t more; /* of EVENT_DELIVER: so many segments behind the head come with it, as one input; all have octets */
    struct deadline deadline;
};

/* What became possible or changed during the last perform or fault, besides the stepped node's own deadlines and tasks. */
enum fresh_kind {
    FRESH_NODE,       /* index: node; look at its tasks and its next deadline */
    FRESH_LINK,       /* index: link; segments were appended, or its path changed */
    FRESH_CONNECTION, /* index: connection; just dialed, or a datagram was just sent */
    FRESH_OVER,       /* index: connection; forgotten, neither link nor timeout can happen */
    FRESH_DISK,       /* index: node; an operation was queued, or stalls changed */
    FRESH_REQUEST,    /* index: node */
    FRESH_WAKE_UP,    /* index: node */
    FRESH_LIFE,       /* index: node; it started, ended, was paused or resumed */
    FRESH_CLOCK,      /* index: node; its clock was changed */
};

struct fresh {
    enum fresh_kind kind;
    uint32_t index;
};

struct world_config {
    uint64_t seed;
    uint64_t world_octets_max;  /* what its arena can grow to; 0: a default */
    uint64_t server_octets_max; /* of each server's process; 0: a default */
    uint64_t client_octets_max;
    bool page_cache_stays_dirty; /* see disk.h, write-back */
    bool timeless;             /* clocks stand still between starts, and every start of a node is given the same seed */
    bool network_is_elsewhere; /* what steps do to connections is left to the host, who reads world->outputs */
    bool live; /* at wall-clock speed, with clients from outside: nobody can repeat it, and outputs are not digested */
    struct region_place place; /* a world made in the same way at the same place has the same addresses */
};

/* Called for every observation, after it was recorded, while the stepped node is at rest. */
typedef void(world_watcher)(void *self, struct world *world, uint32_t node, const struct observation *observation);

/* Called for every message when it is sent (`delivered` false) and when it reaches its receiver, before that is stepped. */
struct world_message {
    uint32_t from, to; /* nodes */
    enum channel channel;
    bool delivered;
    struct bytes octets;
};
/* After each step of a plug-in: what is broken now, valid until the next step; NULL: nothing.  The plug-in ends then. */
typedef const char *(world_inspector)(const struct world *world);

/* Adds to a record of level messages what only a plug-in's program can read.  Both are called for each of its steps. */
struct world_reader {
    void (*read_variables)(const struct world *world, uint32_t node); /* before the outputs are carried out */
    void (*read_messages)(const struct world *world, uint32_t node, uint32_t first_row); /* afterwards */
    const char *(*name_timer)(const struct world *world, uint32_t node, uint64_t timer);
};

/* Hears what plug-ins do on their connections (sim/record/tap/stream_tap.h). */
struct world_tap {
    void (*hear_input)(struct world *world, uint32_t node, const struct input *input);    /* before the step */
    void (*hear_output)(struct world *world, uint32_t node, const struct output *output); /* open, send or close */
    void (*hear_end)(struct world *world, uint32_t node);                                 /* of a process */
};

/* Called after a node has asked something of its disk. */
typedef void(world_disk_watcher)(void *self, uint32_t node, const struct output *output);

typedef void(world_message_watcher)(void *self, struct world *world, const struct world_message *message);

/* Called before each step of a node, or after it and before its outputs are carried out. */
typedef void(world_step_watcher)(void *self, const struct world *world, uint32_t node, const struct input *input);

/* Called before each event with what is about to happen, and with NULL before the world goes.  A look at it changes nothing. */
typedef void(world_gate)(void *self, struct world *world, const struct world_event *event);

/* Called by a scheduler with time after each event and each fault, with the gate's `self`.  It may only look. */
typedef void(world_rest_watcher)(void *self, const struct world *world);

/* Takes out of a copy of what passes between a client, on the connection that it calls `conn`, and a server what the record must not keep. */
typedef void(world_censor)(void *self, uint32_t client, conn_id conn, bool from_client, uint8_t *octets, size_t length);

/* A fault that waited for something has hit it, at `node` or between it and `peer` (fault.h). */
typedef void(world_strike_watcher)(void *self, int32_t kind, uint32_t node, uint32_t peer, int64_t value);

/* Counted since the start; not part of the state that matters. */
struct world_counts {
    uint64_t events, messages, octets, crashes, kills, restarts, requests, answers;
    uint64_t crowded; /* connections that came when a server had maxClientCnxns from their address */
};

/* Lives at the root of its own arena. */
struct world {
    struct arena *arena;
    uint64_t seed;
    instant_ns now;
    bool started;
    bool page_cache_stays_dirty;
    bool timeless;
    bool timers_move_clocks; /* if timeless: a plug-in's timer that fires moves its clock to the time when it was due */
    uint64_t retried;        /* if timeless: a bit for each operation that users ask again after it has failed */
    bool reseeds;            /* if timeless: each start of a node has another seed */
    bool network_is_elsewhere;
    bool live;
    bool has_both_servers;   /* ours and Apache's, whose digests cannot be compared */
    bool crashes_end_starts; /* starts take long, so a crash also hits a process that is still starting */
    bool is_quiet;           /* the quiet phase has begun */
    bool interrupted;        /* a hook asks the scheduler to stop after this event */
    struct world_node *nodes;
    uint32_t node_count, node_capacity;
    uint32_t node_of_server[256]; /* NODE_NONE */
    struct network network;
    struct random boot_random;  /* seeds for nodes */
    struct random crash_random; /* what crashes and flipped bits take */
    uint64_t trace;             /* running digest of every event performed */
    struct world_counts counts;
    struct fresh *fresh; /* the scheduler reads and then empties it with world_clear_fresh() */
    uint32_t fresh_count, fresh_capacity;
    /* not state: the host's */
    struct outputs *outputs;     /* of the last step */
    struct record *record;       /* NULL: nothing is recorded */
    int level;                   /* enum record_level */
    struct step_recorder *steps; /* NULL: steps are not recorded */
    void *losses;                /* with them: see losses.h */
    world_watcher *watcher;      /* NULL: nobody watches */
    void *watcher_self;
    world_message_watcher *message_watcher; /* NULL: nobody watches */
    void *message_watcher_self;
    world_disk_watcher *disk_watcher; /* NULL: nobody watches */
    void *disk_watcher_self;
    node_creator *create_apache;                 /* for a server whose configuration names a jar */
    void (*inspect_apache)(struct world *world); /* after each step of such a server; it only records */
    world_strike_watcher *strike_watcher;        /* NULL: nobody watches */
    void *strike_watcher_self;
    world_step_watcher *before_step, *after_step; /* NULL: nobody watches */
    void *step_watcher_self;
    const struct world_reader *reader; /* NULL: the world has no plug-ins */
    struct world_tap *tap;             /* NULL: none */
    world_inspector *inspector;        /* NULL: nobody looks */
    world_gate *gate;                  /* NULL: none */
    void *gate_self;
    world_rest_watcher *at_rest; /* NULL: nobody watches */
    world_censor *censor;        /* NULL: all is kept */
    void *censor_self;
    struct disk_file *image_files; /* scratch */
    uint32_t image_capacity;
    uint64_t server_octets, client_octets; /* what their processes may take */
    struct region_place place;             /* what is left of it */
};

/* NULL when there is no memory for it. */
struct world *world_new(const struct world_config *config);
void world_free(struct world *world);

/* Returns the node's index. */
uint32_t world_add_node(struct world *world, const struct node_spec *spec);
uint32_t world_add_server(struct world *world, const char *name, const struct server_config *config);
uint32_t world_add_client(struct world *world, const char *name, const struct client_config *config);

/* A server's configuration, to be completed before its first boot. */
struct server_config *world_server_config(struct world *world, uint32_t server);

/* Users and messages name a server by its id, and the world by its number (protocol/server/server.h). */
server_id_t world_server_id(const struct world *world, server_id_t number);
server_id_t world_server_number(const struct world *world, server_id_t id);

/* The configuration that a server reads at its next start, to be changed at any time. */
struct server_config *world_next_server_config(struct world *world, uint32_t server);

/* Makes the client run a recipe; of world_add_client(), before world_start(). */
void world_set_recipe(struct world *world, uint32_t client, const struct recipe_setting *setting);

/* That the client runs; NULL: its application is the host's. */
const struct recipe *world_recipe(const struct world *world, uint32_t client);
const struct client_config *world_client_config(const struct world *world, uint32_t client); /* NULL: it is none */

/* Puts a primary (number 0) or its backup in the place of the client. */
void world_set_strawman(struct world *world, uint32_t client, const struct recipe_setting *setting);

/* `setting` must outlive the world; it is not copied and not saved. */
void world_set_application(struct world *world, uint32_t client, const struct application_calls *calls,
                           const void *setting);

/* From here on into this record (NULL: none); adds the rows of the nodes. */
void world_set_record(struct world *world, struct record *record, int level);
/* From now on, no steps are recorded. */
void world_forget_steps(struct world *world);
void world_set_watcher(struct world *world, world_watcher *watcher, void *self);
void world_set_message_watcher(struct world *world, world_message_watcher *watcher, void *self);
void world_set_step_watchers(struct world *world, world_step_watcher *before, world_step_watcher *after, void *self);

void world_set_gate(struct world *world, world_gate *gate, void *self);

void world_set_censor(struct world *world, world_censor *censor, void *self);

/* All nodes are added: makes the network between them.  Every node is LIFE_DOWN; world_boot() or EVENT_BOOT starts it. */
void world_start(struct world *world);

/* A generator for one purpose, e.g. ("workload", client). */
void world_stream(const struct world *world, const char *purpose, uint64_t index, struct random *random);

/* An index for two numbers of which the second is a node's. */
static inline uint64_t world_stream_index(uint64_t number, uint32_t node)
{
    return node < 256 ? number * 256 + node : number << 32 | node;
}

/* Boots and crashes draw anew, from the present seed. */
void world_reseed(struct world *world);

/* ---- what could happen, and making it happen ---- */

/* All events possible now, in a fixed order, whatever their time; a paused node has none.  Returns how many, writes at most `capacity`. */
size_t world_enabled(const struct world *world, struct world_event *events, size_t capacity);

/* Whether a segment at the head of the link can arrive at all: its path is open and its receiver has power. */
static inline bool world_link_is_open(const struct world *world, uint32_t link)
{
    const struct connection *of = &world->network.connections[link / 2];
    uint32_t to = of->ends[1 - link % 2].node;
    return network_passage(&world->network, link) == PASSAGE_OPEN && world->nodes[to].life != LIFE_OFF;
}

/* Makes it happen.  The event must be possible. */
void world_perform(struct world *world, const struct world_event *event);

static inline void world_clear_fresh(struct world *world)
{
    world->fresh_count = 0;
}

/* Steps a running node with an input that the host made itself; `now` is filled in. */
void world_step_node(struct world *world, uint32_t node, struct input *input);

/* ---- what a scheduler or a fault does besides ---- */

void world_boot(struct world *world, uint32_t node);                 /* LIFE_DOWN or LIFE_OFF -> LIFE_UP, at once */
void world_restart(struct world *world, uint32_t node);              /* LIFE_OFF -> LIFE_DOWN, and wants to be booted */
void world_crash(struct world *world, uint32_t node);                /* LIFE_UP -> LIFE_DOWN */
void world_kill(struct world *world, uint32_t node, enum loss loss); /* LIFE_UP or LIFE_DOWN -> LIFE_OFF */
void world_kill_while_sending(struct world *world, uint32_t node, enum loss loss); /* what it has sent is lost too */
void world_pause(struct world *world, uint32_t node);
void world_resume(struct world *world, uint32_t node);
void world_reset_connection(struct world *world, uint32_t connection); /* both ends learn that it is gone */
/* TCP sends now what was lost.  By itself it would wait for up to as long again as the way was cut. */
void world_try_links_again(struct world *world);
void world_path_changed(struct world *world, uint32_t from, uint32_t to); /* after a change of network_path() */

void world_grow_fresh(struct world *world); /* for world_announce() alone */

static inline void world_announce(struct world *world, enum fresh_kind kind, uint32_t index)
{
    if (world->fresh_count == world->fresh_capacity) {
        world_grow_fresh(world);
    }
    world->fresh[world->fresh_count++] = (struct fresh){kind, index};
}

/* ---- what applications do in their turns ---- */

/* The request reaches the client as an event of its own.  `body` is copied. */
void world_request(struct world *world, uint32_t client, uint64_t tag, int32_t opcode, struct bytes body);

/* on_wake_up(tag) after `delay_ns` of virtual time.  The same tag again replaces the earlier wish. */
void world_wake_up(struct world *world, uint32_t client, duration_ns delay_ns, uint64_t tag);
void world_forget_wake_up(struct world *world, uint32_t client, uint64_t tag);

/* ---- the world as a value ---- */

struct world_image; /* a copy; independent of what the world does afterwards */

struct world_image *world_save(const struct world *world);
void world_restore(struct world *world, const struct world_image *image);
void world_image_free(struct world_image *image);

/* Of the logical state: nodes, links, disks, lives, paths, pending requests; not of times, clocks, counts or the trace. */
uint64_t world_digest(const struct world *world);

#endif
