/* clockwork_internal.h -- What the files of the clockwork share: clockwork.c (what became possible gets a time, what is due happens),
 * clockwork_links.c (when segments arrive), clockwork_nodes.c (when nodes do what they do by themselves), clockwork_attention.c (a node does one
 * thing at a time), clockwork_foresight.c (memory brings early what events will need).
 */
#ifndef SIM_TIME_CLOCKWORK_INTERNAL_H
#define SIM_TIME_CLOCKWORK_INTERNAL_H

#include "sim/time/clockwork.h"
#include "sim/time/event_queue.h"

/* ---- sources: per node a block of NODE_SOURCES, then per connection a block of CONNECTION_SOURCES ---- */

#define NODE_SOURCES 16U
#define CONNECTION_SOURCES 4U

enum node_source {
    SOURCE_CPU, /* it can work off what waits */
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

/* What has become due and waits for the node's attention, in order. */
struct waiting {
    uint32_t *sources;
    uint32_t head, count, capacity; /* a ring; capacity 0 or a power of two */
};

struct node_schedule {
    instant_ns busy_until;
    struct waiting waiting;
    struct random service;
    instant_ns wake_local; /* the deadline its queued wake-up is for, on its own clock; INSTANT_NEVER: none */
    uint32_t tasks;        /* queued or waiting */
    uint32_t runnable;     /* its tasks after its last step */
    uint32_t waiting_bits; /* by enum node_source */
    uint32_t wake_up;      /* the position of its earliest, if SOURCE_WAKE_UP was set for that; else UINT32_MAX */
    struct random disk, task;
    /* of servers */
    uint64_t vain_steps; /* in a row, without a rest and without a deed */
    instant_ns vain_from;
    uint64_t deeds;        /* when the last of them was counted */
    struct node_work paid; /* what its processor has spent time on */
    instant_ns card_free;  /* when all that it sent has left its network card */
    struct use use;
    instant_ns rested; /* when it last had nothing to do */
};

struct clockwork {
    struct world *world;
    struct event_queue queue;
    struct clockwork_config config;
    struct node_schedule *nodes;
    uint64_t ns_per_kib;  /* of a line */
    struct random *lines; /* by pair of the network: what its latencies are drawn from */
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

static inline uint64_t ns_per_kib(uint64_t octets_per_second)
{
    return octets_per_second == 0 ? 0 : 1024 * NS_PER_SECOND / octets_per_second;
}

/* ---- clockwork.c ---- */

/* Makes a node's event happen and schedules what it made possible.  True: something happened. */
bool clockwork_perform(struct clockwork *clockwork, const struct world_event *event);

/* The node turns to what has become due.  False when nothing happened after all. */
bool clockwork_perform_source(struct clockwork *clockwork, uint32_t node, uint32_t source);

/* ---- clockwork_links.c ---- */

/* Gives an arrival to all that a link carries, and a place in the queue to the first of it. */
void clockwork_schedule_link(struct clockwork *clockwork, uint32_t link);

/* Links that lead to the node: their heads may have stalled before it or, if its attention is lost, have waited for it. */
void clockwork_schedule_links_to(struct clockwork *clockwork, uint32_t node, bool attention_lost);

void clockwork_schedule_connect_timeout(struct clockwork *clockwork, uint32_t connection);
void clockwork_forget_connection(struct clockwork *clockwork, uint32_t connection);
bool clockwork_perform_connection_source(struct clockwork *clockwork, uint32_t node, uint32_t source);

/* ---- clockwork_nodes.c ---- */

/* Its tasks and its next deadline. */
void clockwork_schedule_node(struct clockwork *clockwork, uint32_t node);
void clockwork_schedule_disk(struct clockwork *clockwork, uint32_t node);
void clockwork_schedule_request(struct clockwork *clockwork, uint32_t node);
void clockwork_schedule_wake_up(struct clockwork *clockwork, uint32_t node);
void clockwork_clock_changed(struct clockwork *clockwork, uint32_t node);
bool clockwork_perform_node_source(struct clockwork *clockwork, uint32_t node, uint32_t source);

/* ---- clockwork_foresight.c ---- */

/* Has the processor fetch what the next events need, and in a crowd what all events of the next millisecond need.  Changes nothing. */
void clockwork_foresee(struct clockwork *clockwork);

/* ---- clockwork_attention.c ---- */

/* Something has become due for the node: it happens now if the node is free, else it waits.  SOURCE_CPU: the node is free for the first of what
 * waits.  True if something happened. */
bool clockwork_attend(struct clockwork *clockwork, uint32_t node, uint32_t source);

/* When the node will be free, if something waits. */
void clockwork_schedule_cpu(struct clockwork *clockwork, uint32_t node);

#endif
