/* clockwork_internal.h -- What the files of the scheduler share.
 *
 *   clockwork.c            schedules events that have become possible, and performs those that are due
 *   clockwork_links.c      times the arrival of segments
 *   clockwork_card.c       shares a server's network card among its connections
 *   clockwork_data.c       adds the time for dataSize
 *   clockwork_datagrams.c  loses, duplicates and delays datagrams
 *   clockwork_nodes.c      times what nodes do on their own
 *   clockwork_attention.c  lets a node do one thing at a time
 *   clockwork_foresight.c  prefetches what events will need
 */
#ifndef SIM_TIMING_CLOCKWORK_INTERNAL_H
#define SIM_TIMING_CLOCKWORK_INTERNAL_H

#include "sim/timing/clockwork.h"
#include "sim/timing/event_queue.h"

/* ---- sources: per node a block of NODE_SOURCES, then per connection a block of CONNECTION_SOURCES ---- */

#define NODE_SOURCES 16U
#define CONNECTION_SOURCES 4U

enum node_source {
    SOURCE_CPU, /* it can process its queue */
    SOURCE_BOOT,
    SOURCE_DEADLINE,
    SOURCE_DISK,
    SOURCE_REQUEST,
    SOURCE_WAKE_UP,
    SOURCE_TASK, /* the first of TASK_COUNT */
};

enum connection_source {
    SOURCE_LINK, /* the first of two */
    SOURCE_CONNECT_TIMEOUT = 2,
};

/* The queue of due events that wait for the node. */
struct waiting {
    uint32_t *sources;
    uint32_t head, count, capacity; /* a ring; capacity 0 or a power of two */
};

/* How far a server is with dataSize. */
struct data_progress {
    bool is_first_start; /* it has run from the beginning, and has not entered an epoch yet */
    bool is_trunc;
    uint32_t connection; /* of its last SNAP or TRUNC */
    uint64_t serial;     /* of that connection; 0: none */
    instant_ns from, busy_until;
    duration_ns unsent; /* of the SNAP, at full speed */
};

struct node_schedule {
    instant_ns started; /* when its latest process began to boot, or will */
    instant_ns busy_until;
    instant_ns resumed; /* when a program or jar last did; INSTANT_NEVER: it is paused; 0: it has no backlog */
    struct waiting waiting;
    struct random service;
    instant_ns wake_local; /* the deadline its queued wake-up is for, on its own clock; INSTANT_NEVER: none */
    uint32_t tasks;        /* queued or waiting */
    uint32_t runnable;     /* its tasks after its last step */
    uint32_t waiting_bits; /* by enum node_source */
    uint32_t wake_up;      /* the position of its earliest, if SOURCE_WAKE_UP was set for that; else UINT32_MAX */
    bool has_resumed;      /* or started, and has taken nothing from `waiting` since */
    struct random disk, task;
    /* of servers */
    uint64_t vain_steps; /* consecutive steps without idle time or progress */
    instant_ns vain_from;
    uint64_t deeds;        /* when the last of them was counted */
    struct node_work paid; /* what its processor has spent time on */
    instant_ns card_free;  /* when all that it sent has left its network card */
    struct use use;
    instant_ns rested, card_rested; /* when its processor last had nothing to do, and its card nothing to send */
    instant_ns card_large_until;    /* a large message is in its card until then */
    struct data_progress data;
};

struct datagram_order {
    instant_ns last;  /* the arrival of the last one that was not delayed */
    instant_ns since; /* the last whole millisecond before one was sent */
    uint32_t sent;    /* since then */
    bool was_held;    /* a clog has held some back, and its end schedules them in the order of their slots */
};

struct clockwork {
    struct world *world;
    struct event_queue queue;
    struct clockwork_config config;
    struct node_schedule *nodes;
    instant_ns all_started; /* by then each node has had its first start */
    uint64_t ns_per_kib;    /* of a line */
    struct random *lines;   /* by pair of the network: what its latencies are drawn from */
    duration_ns *in_pieces; /* by pair: how long the last message that was cut is under way; NULL if none are cut */
    struct datagram_order *datagram_orders; /* by pair; NULL before the first datagram */
    struct aimed_fault *aimed_faults;       /* a list of those that wait for their datagram */
    datagram_watcher *datagram_watcher;     /* or NULL */
    void *datagram_watcher_self;
    bool has_limited_processor;
    uint32_t node_count;
    uint32_t connection_base;
    struct random boot;
    struct livelock livelock;
};

static inline uint32_t node_source(uint32_t node, unsigned source)
{
    return node * NODE_SOURCES + source;
}

static inline uint32_t connection_source(const struct clockwork *clockwork, uint32_t connection, unsigned source)
{
    return clockwork->connection_base + connection * CONNECTION_SOURCES + source;
}

static inline bool source_is_of_node(const struct clockwork *clockwork, uint32_t source)
{
    return source < clockwork->connection_base;
}

static inline uint32_t connection_of_source(const struct clockwork *clockwork, uint32_t source)
{
    return (source - clockwork->connection_base) / CONNECTION_SOURCES;
}

/* As in enum connection_source; the second link is SOURCE_LINK + 1. */
static inline uint32_t connection_source_kind(const struct clockwork *clockwork, uint32_t source)
{
    return (source - clockwork->connection_base) % CONNECTION_SOURCES;
}

static inline instant_ns later(instant_ns a, instant_ns b)
{
    return a > b ? a : b;
}

#define BEHIND_NS (2 * NS_PER_SECOND)

/* A processor or a network card that is taken until `free` gets more work. */
static inline void note_work(struct use *use, instant_ns *rested, instant_ns free, instant_ns now, duration_ns work)
{
    instant_ns done = later(free, now) + work;
    *rested = free < now ? now : *rested;
    if (done > *rested + BEHIND_NS) {
        use->behind_until = later(use->behind_until, done);
    }
}

#define LARGE_OCTETS 16384U /* a segment of this size shares its card with other links at once */

static inline uint64_t ns_per_kib(uint64_t octets_per_second)
{
    return octets_per_second == 0 ? 0 : 1024 * NS_PER_SECOND / octets_per_second;
}

#define HELD_UP_NS (50 * NS_PER_MS)

/* clockwork_nodes.c */
void clockwork_record_delay(struct clockwork *clockwork, duration_ns delay, uint32_t node, uint32_t peer);

/* Draws how long something of that node takes; a message has a `peer`, anything else NODE_NONE.  A rare, long delay at a server is
 * recorded, because it can be the cause of a timeout. */
static inline duration_ns draw_delay(struct clockwork *clockwork, const struct distribution *time,
                                     struct random *random, uint32_t node, uint32_t peer)
{
    duration_ns delay = distribution_draw(time, random);
    if (delay >= time->least_ns + HELD_UP_NS) {
        clockwork_record_delay(clockwork, delay, node, peer);
    }
    return delay;
}

/* ---- clockwork.c ---- */

/* Performs a node's event and schedules its consequences.  Returns whether anything happened. */
bool clockwork_perform(struct clockwork *clockwork, const struct world_event *event);

/* ---- clockwork_links.c ---- */

/* Gives an arrival time to all segments on a link, and queues the first. */
void clockwork_schedule_link(struct clockwork *clockwork, uint32_t link);

/* Reschedules the links to the node.  Their heads may have stalled in front of it, or waited in a queue that it has
 * lost. */
void clockwork_schedule_links_to(struct clockwork *clockwork, uint32_t node, bool attention_lost);

void clockwork_schedule_connect_timeout(struct clockwork *clockwork, uint32_t connection);
void clockwork_forget_connection(struct clockwork *clockwork, uint32_t connection);
bool clockwork_perform_connection_source(struct clockwork *clockwork, uint32_t node, uint32_t source);

/* ---- clockwork_card.c ---- */

/* Returns when a new segment of the link has left a server's limited card. */
instant_ns clockwork_leave_card(struct clockwork *clockwork, uint32_t node, const struct link *link, uint32_t length);

/* ---- clockwork_data.c ---- */

/* These return how much longer a start or a disk operation takes. */
duration_ns clockwork_data_boot(struct clockwork *clockwork, uint32_t node);
duration_ns clockwork_data_disk(struct clockwork *clockwork, uint32_t node, const struct disk_operation *operation);

/* Returns whether the head of the link announces a SNAP or a TRUNC.  It must then arrive alone. */
bool clockwork_data_begin_sync(struct clockwork *clockwork, uint32_t link, uint32_t learner);

/* Returns whether the head of the link must wait for more of a SNAP. */
bool clockwork_data_hold(struct clockwork *clockwork, uint32_t link, uint32_t learner);

/* Records the learners that this deadline gives up while they work on the data. */
void clockwork_data_note_deadline(struct clockwork *clockwork, uint32_t leader, const struct deadline *deadline);

/* ---- clockwork_datagrams.c ---- */

/* Decides what becomes of a datagram that was just sent.  It then arrives like the head of any link. */
void clockwork_schedule_datagram(struct clockwork *clockwork, uint32_t slot);

/* Notes that a clog holds this datagram back. */
void clockwork_hold_datagram(struct clockwork *clockwork, uint32_t slot);

/* If this is the first datagram after a clog, schedules all that are due on its path in their order, and returns true. */
bool clockwork_sort_held_datagrams(struct clockwork *clockwork, uint32_t slot);

/* ---- clockwork_nodes.c ---- */

/* Its tasks and its next deadline. */
void clockwork_schedule_node(struct clockwork *clockwork, uint32_t node);
void clockwork_schedule_disk(struct clockwork *clockwork, uint32_t node);
void clockwork_schedule_request(struct clockwork *clockwork, uint32_t node);
void clockwork_schedule_wake_up(struct clockwork *clockwork, uint32_t node);
void clockwork_clock_changed(struct clockwork *clockwork, uint32_t node);
bool clockwork_perform_node_source(struct clockwork *clockwork, uint32_t node, uint32_t source);

/* ---- clockwork_foresight.c ---- */

/* Prefetches what the next events need, and with many nodes what all events of the next millisecond need.  Changes
 * nothing. */
void clockwork_foresee(struct clockwork *clockwork);

/* ---- clockwork_attention.c ---- */

/* Handles a due source at once if the node is free, and queues it otherwise.  SOURCE_CPU means that the node is free
 * for the head of its queue.  Returns whether anything happened. */
bool clockwork_attend(struct clockwork *clockwork, uint32_t node, uint32_t source);

/* Schedules the moment when the node is free again, if its queue is not empty. */
void clockwork_schedule_cpu(struct clockwork *clockwork, uint32_t node);

/* Takes the links whose `waiting` was cleared out of a node's queue. */
void clockwork_withdraw_links(struct clockwork *clockwork, uint32_t index);

#endif
