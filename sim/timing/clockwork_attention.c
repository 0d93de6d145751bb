/* A node does one thing at a time.  This file queues its work, times each step, and detects a livelock. */
#include "protocol/server/server.h"
#include "sim/timing/clockwork_internal.h"

/* ---- waiting ---- */

__attribute__((cold)) static void grow(struct waiting *waiting, struct arena *arena)
{
    uint32_t wanted = waiting->capacity == 0 ? 16 : waiting->capacity * 2;
    uint32_t *ring = arena_alloc_raw(arena, wanted * sizeof *ring);
    for (uint32_t i = 0; i < waiting->count; i++) {
        ring[i] = waiting->sources[(waiting->head + i) & (waiting->capacity - 1)];
    }
    if (waiting->capacity > 0) {
        arena_free(arena, waiting->sources, waiting->capacity * sizeof *ring);
    }
    *waiting = (struct waiting){ring, 0, waiting->count, wanted};
}

static void queue_up(struct clockwork *clockwork, uint32_t index, uint32_t source)
{
    struct waiting *waiting = &clockwork->nodes[index].waiting;
    if (waiting->count == waiting->capacity) {
        grow(waiting, clockwork->world->arena);
    }
    waiting->sources[(waiting->head + waiting->count++) & (waiting->capacity - 1)] = source;
    if (source_is_of_node(clockwork, source)) {
        clockwork->nodes[index].waiting_bits |= 1U << source % NODE_SOURCES;
        return;
    }
    uint32_t kind = connection_source_kind(clockwork, source);
    if (kind != SOURCE_CONNECT_TIMEOUT) {
        clockwork->world->network.connections[connection_of_source(clockwork, source)].links[kind].waiting = true;
    }
}

static uint32_t take_waiting(struct clockwork *clockwork, uint32_t index)
{
    struct waiting *waiting = &clockwork->nodes[index].waiting;
    uint32_t source = waiting->sources[waiting->head];
    waiting->head = (waiting->head + 1) & (waiting->capacity - 1);
    waiting->count--;
    if (source_is_of_node(clockwork, source)) {
        clockwork->nodes[index].waiting_bits &= ~(1U << source % NODE_SOURCES);
    }
    return source;
}

void clockwork_withdraw_links(struct clockwork *clockwork, uint32_t index)
{
    const struct connection *connections = clockwork->world->network.connections;
    for (uint32_t left = clockwork->nodes[index].waiting.count; left > 0; left--) {
        uint32_t source = take_waiting(clockwork, index);
        if (source_is_of_node(clockwork, source) || connection_source_kind(clockwork, source) != SOURCE_LINK ||
            connections[connection_of_source(clockwork, source)].links[0].waiting) {
            queue_up(clockwork, index, source);
        }
    }
}

void clockwork_schedule_cpu(struct clockwork *clockwork, uint32_t index)
{
    uint32_t source = node_source(index, SOURCE_CPU);
    const struct node_schedule *schedule = &clockwork->nodes[index];
    if (schedule->waiting.count > 0 && !clockwork->world->nodes[index].paused &&
        !event_queue_is_set(&clockwork->queue, source)) {
        event_queue_set(&clockwork->queue, source, later(schedule->busy_until, clockwork->world->now));
    }
}

/* ---- being busy ---- */

/* Returns how long the step that a server has just taken keeps its limited processor busy. */
static duration_ns processor_service(struct clockwork *clockwork, uint32_t index)
{
    struct node_schedule *schedule = &clockwork->nodes[index];
    struct node_work paid = schedule->paid;
    schedule->paid = clockwork->world->nodes[index].work;
    return processor_time(&clockwork->config.processor, &paid, &schedule->paid);
}

static inline void keep_busy(struct clockwork *clockwork, uint32_t index)
{
    struct node_schedule *schedule = &clockwork->nodes[index];
    const struct world_node *node = &clockwork->world->nodes[index];
    const struct clockwork_config *config = &clockwork->config;
    if (config->real_steps && node->slow_percent <= 100) {
        return;
    }
    bool is_server = node->kind == NODE_SERVER, is_limited = clockwork->has_limited_processor && is_server;
    const struct distribution *usual = is_server ? &config->server_service : &config->client_service;
    duration_ns service =
        is_limited ? processor_service(clockwork, index) : distribution_draw(usual, &schedule->service);
    if (node->slow_percent != 100) {
        service = service * node->slow_percent / 100;
    }
    if (is_limited) {
        note_work(&schedule->use, &schedule->rested, schedule->busy_until, clockwork->world->now, service);
    }
    schedule->busy_until = clockwork->world->now + service;
    if (is_server) {
        schedule->use.processor += service;
    }
}

struct use clockwork_use(const struct clockwork *clockwork, uint32_t node)
{
    return clockwork->nodes[node].use;
}

/* Counts a step towards a livelock.  A node with an empty queue was idle, and waiting for others is never a
 * livelock. */
static void count_vain_step(struct clockwork *clockwork, uint32_t index, bool waited)
{
    struct node_schedule *schedule = &clockwork->nodes[index];
    const struct world_node *node = &clockwork->world->nodes[index];
    instant_ns now = clockwork->world->now;
    if (node->kind != NODE_SERVER) {
        return;
    }
    if (!waited || node->took_backlog || node->deeds != schedule->deeds) {
        schedule->vain_steps = 0;
        schedule->vain_from = now;
        schedule->deeds = node->deeds;
        return;
    }
    bool is_enough = ++schedule->vain_steps == clockwork->config.livelock_steps;
    if (is_enough && clockwork->livelock.node == NODE_NONE) {
        clockwork->livelock = (struct livelock){index, schedule->vain_from, now};
        clockwork->world->interrupted = true;
    }
}

struct livelock clockwork_livelock(const struct clockwork *clockwork)
{
    return clockwork->livelock;
}

/* ---- dispatching ---- */

static bool must_wait(const struct clockwork *clockwork, uint32_t index)
{
    const struct node_schedule *schedule = &clockwork->nodes[index];
    return clockwork->world->nodes[index].paused || schedule->busy_until > clockwork->world->now ||
           schedule->waiting.count > 0;
}

/* After a pause, Apache's SessionTracker runs at once, whereas a request passes three threads before it touches its
 * session.  So a release expires its overdue sessions before it reads what has waited in its sockets. */
__attribute__((noinline)) static bool expire_overdue_session(struct clockwork *clockwork, uint32_t index)
{
    const struct world_node *node = &clockwork->world->nodes[index];
    if (node->kind == NODE_SERVER && !node->is_apache &&
        version_is_release(((const struct server_config *)node->config)->version)) {
        struct world_event event = {.kind = EVENT_DEADLINE, .node = index, .deadline = server_next_expiry(node->node)};
        if (event.deadline.at <= clock_read(&node->clock, clockwork->world->now)) {
            return clockwork_perform(clockwork, &event);
        }
    }
    clockwork->nodes[index].has_resumed = false;
    return false;
}

static bool has_arrived_by(const struct clockwork *clockwork, uint32_t source, instant_ns time)
{
    if (source_is_of_node(clockwork, source) || connection_source_kind(clockwork, source) == SOURCE_CONNECT_TIMEOUT) {
        return false;
    }
    const struct connection *of = &clockwork->world->network.connections[connection_of_source(clockwork, source)];
    const struct link *link = &of->links[connection_source_kind(clockwork, source) - SOURCE_LINK];
    return link->count > 0 && link->stamped > 0 && link_segment(link, 0)->arrival <= time;
}

/* Whether this source or a waiting one has something that arrived before the node resumed.  A real process finds all
 * of that in its sockets at once.  Here it takes several steps, in which a program must not run and time out. */
__attribute__((cold)) static bool find_backlog(struct clockwork *clockwork, uint32_t index, uint32_t source)
{
    struct node_schedule *schedule = &clockwork->nodes[index];
    const struct waiting *waiting = &schedule->waiting;
    bool is_found = has_arrived_by(clockwork, source, schedule->resumed);
    for (uint32_t i = 0; i < waiting->count && !is_found; i++) {
        uint32_t other = waiting->sources[(waiting->head + i) & (waiting->capacity - 1)];
        is_found = has_arrived_by(clockwork, other, schedule->resumed);
    }
    if (!is_found) {
        schedule->resumed = 0;
    }
    return is_found;
}

/* Lets the node handle a due source.  Returns false if nothing happened after all. */
static bool perform_source(struct clockwork *clockwork, uint32_t index, uint32_t source)
{
    struct world_node *node = &clockwork->world->nodes[index];
    node->has_backlog = clockwork->nodes[index].resumed != 0 && find_backlog(clockwork, index, source);
    bool performed = source_is_of_node(clockwork, source)
                         ? clockwork_perform_node_source(clockwork, index, source % NODE_SOURCES)
                         : clockwork_perform_connection_source(clockwork, index, source);
    node->has_backlog = false;
    return performed;
}

/* Performs the first source of the node's queue that still has something to do. */
static bool work_off(struct clockwork *clockwork, uint32_t index)
{
    bool performed = clockwork->nodes[index].has_resumed && expire_overdue_session(clockwork, index);
    while (!performed && clockwork->nodes[index].waiting.count > 0) {
        performed = perform_source(clockwork, index, take_waiting(clockwork, index));
    }
    if (performed) {
        count_vain_step(clockwork, index, true);
        keep_busy(clockwork, index);
        clockwork_schedule_cpu(clockwork, index);
    }
    return performed;
}

bool clockwork_attend(struct clockwork *clockwork, uint32_t index, uint32_t source)
{
    const struct world_node *node = &clockwork->world->nodes[index];
    if (source == node_source(index, SOURCE_CPU)) {
        return !node->paused && work_off(clockwork, index); /* it is rescheduled when it resumes */
    }
    if (node->life != LIFE_UP) {
        return perform_source(clockwork, index, source);
    }
    if (must_wait(clockwork, index)) {
        queue_up(clockwork, index, source);
        clockwork_schedule_cpu(clockwork, index);
        return false;
    }
    bool performed = perform_source(clockwork, index, source);
    if (performed) {
        count_vain_step(clockwork, index, false);
        keep_busy(clockwork, index);
    }
    return performed;
}
