#include "sim/timing/clockwork_internal.h"

#include "protocol/base/ensure.h"
#include "protocol/base/hash.h"
#include "sim/world/datagram.h"

#define US 1000U

_Static_assert(SOURCE_TASK + TASK_COUNT <= NODE_SOURCES, "each task needs a source: raise NODE_SOURCES");

void clockwork_config_default(struct clockwork_config *config)
{
    *config = (struct clockwork_config){
        .line = network_preset_find("lan")->line,
        .fsync = {300 * US, 400 * US, 1000, 20 * NS_PER_MS},
        .save = {800 * US, 800 * US, 1000, 20 * NS_PER_MS},
        .load = {200 * US, 200 * US, 0, 0},
        .disk_octets_per_second = UINT64_C(400000000),
        .server_service = {2 * US, 3 * US, 0, 0},
        .client_service = {2 * US, 2 * US, 0, 0},
        .task_delay = {1 * US, 4 * US, 0, 0},
        .retransmit_ns = 200 * NS_PER_MS,
        .connect_timeout_ns = 20 * NS_PER_SECOND,
        .boot_ns = 500 * NS_PER_MS,
        .supervisor_ns = 0,
    };
}

const struct clockwork_config *clockwork_config_of(const struct clockwork *clockwork)
{
    return &clockwork->config;
}

void clockwork_reseed(struct clockwork *clockwork)
{
    uint32_t count = clockwork->node_count;
    for (uint32_t i = 0; i < count; i++) {
        world_stream(clockwork->world, "service", i, &clockwork->nodes[i].service);
        world_stream(clockwork->world, "disk", i, &clockwork->nodes[i].disk);
        world_stream(clockwork->world, "task", i, &clockwork->nodes[i].task);
    }
    for (size_t i = 0; i < clockwork->world->network.pair_count; i++) {
        struct node_pair pair;
        network_pair_nodes(&clockwork->world->network, i, &pair);
        world_stream(clockwork->world, "line", world_stream_index(pair.from, pair.to), &clockwork->lines[i]);
    }
    world_stream(clockwork->world, "boot-time", 0, &clockwork->boot);
}

struct clockwork *clockwork_new(struct world *world, const struct clockwork_config *config)
{
    ensure(world->started);
    struct clockwork *clockwork = arena_alloc(world->arena, sizeof *clockwork);
    uint32_t count = world->node_count;
    clockwork->world = world;
    clockwork->config = *config;
    clockwork->has_limited_processor = processor_is_limited(&config->processor);
    clockwork->node_count = count;
    clockwork->livelock.node = NODE_NONE;
    clockwork->connection_base = count * NODE_SOURCES;
    event_queue_init(&clockwork->queue, world->arena);
    clockwork->nodes = arena_alloc(world->arena, sizeof(struct node_schedule) * count);
    clockwork->lines = arena_alloc(world->arena, sizeof(struct random) * world->network.pair_count);
    if (config->pieces_ppm > 0) {
        clockwork->in_pieces = arena_alloc(world->arena, sizeof(duration_ns) * world->network.pair_count);
    }
    for (uint32_t i = 0; i < count; i++) {
        clockwork->nodes[i].wake_local = INSTANT_NEVER;
    }
    clockwork->ns_per_kib = ns_per_kib(config->line.octets_per_second);
    clockwork_reseed(clockwork);
    return clockwork;
}

void clockwork_boot_all(struct clockwork *clockwork)
{
    for (uint32_t i = 0; i < clockwork->node_count; i++) {
        instant_ns at = clockwork->world->now + random_below(&clockwork->boot, 50 * NS_PER_MS);
        at += clockwork->world->nodes[i].kind == NODE_CLIENT ? clockwork->config.client_start_ns : 0;
        event_queue_set(&clockwork->queue, node_source(i, SOURCE_BOOT), at);
        clockwork->nodes[i].data.is_first_start = true;
        clockwork->all_started = later(clockwork->all_started, at + 1);
    }
}

void clockwork_boot_at(struct clockwork *clockwork, uint32_t index, instant_ns at)
{
    ensure(clockwork->world->nodes[index].boots == 0);
    if (at == INSTANT_NEVER) {
        event_queue_clear(&clockwork->queue, node_source(index, SOURCE_BOOT));
    } else {
        event_queue_set(&clockwork->queue, node_source(index, SOURCE_BOOT), at);
    }
}

instant_ns clockwork_process_start(const struct clockwork *clockwork, uint32_t index)
{
    const struct world_node *node = &clockwork->world->nodes[index];
    bool is_supervised = node->exited && node->life == LIFE_DOWN && clockwork->config.supervisor_ns > 0;
    return node->life == LIFE_UP || node->starting || is_supervised ? clockwork->nodes[index].started : INSTANT_NEVER;
}

/* ---- what is new ---- */

static void forget_node(struct clockwork *clockwork, uint32_t index)
{
    struct node_schedule *schedule = &clockwork->nodes[index];
    for (unsigned i = 0; i < NODE_SOURCES; i++) {
        event_queue_clear(&clockwork->queue, node_source(index, i));
    }
    schedule->tasks = schedule->runnable = 0;
    schedule->waiting_bits = 0;
    schedule->wake_local = INSTANT_NEVER;
    schedule->busy_until = clockwork->world->now;
    schedule->resumed = 0;
    schedule->waiting.count = 0;
    schedule->data = (struct data_progress){0};
}

static void life_changed(struct clockwork *clockwork, uint32_t index)
{
    const struct world_node *node = &clockwork->world->nodes[index];
    instant_ns now = clockwork->world->now;
    if (node->life == LIFE_UP) {
        struct node_schedule *schedule = &clockwork->nodes[index];
        schedule->has_resumed = true;
        if (node->paused && (node->is_apache || node->kind == NODE_PLUGIN)) {
            schedule->resumed = INSTANT_NEVER;
        } else if (schedule->resumed == INSTANT_NEVER) {
            schedule->resumed = now;
        }
        clockwork_schedule_cpu(clockwork, index); /* it was resumed, or has just started */
        clockwork_schedule_node(clockwork, index);
        clockwork_schedule_links_to(clockwork, index, false);
        return;
    }
    forget_node(clockwork, index);
    if (node->starting || (node->exited && clockwork->config.supervisor_ns > 0)) {
        duration_ns delay = node->starting ? clockwork->config.boot_ns : clockwork->config.supervisor_ns;
        clockwork->nodes[index].started = node->starting ? now : now + delay;
        delay += clockwork_data_boot(clockwork, index);
        event_queue_set(&clockwork->queue, node_source(index, SOURCE_BOOT), now + delay);
    }
    clockwork_schedule_links_to(clockwork, index, true);
}

static void take_up(struct clockwork *clockwork, struct fresh fresh)
{
    switch (fresh.kind) {
    case FRESH_NODE:
        clockwork_schedule_node(clockwork, fresh.index);
        break;
    case FRESH_LINK:
        clockwork_schedule_link(clockwork, fresh.index);
        break;
    case FRESH_CONNECTION:
        if (is_datagram(&clockwork->world->network.connections[fresh.index])) {
            clockwork_schedule_datagram(clockwork, fresh.index);
        } else {
            clockwork_schedule_connect_timeout(clockwork, fresh.index);
        }
        break;
    case FRESH_OVER:
        clockwork_forget_connection(clockwork, fresh.index);
        break;
    case FRESH_DISK:
        clockwork_schedule_disk(clockwork, fresh.index);
        break;
    case FRESH_REQUEST:
        clockwork_schedule_request(clockwork, fresh.index);
        break;
    case FRESH_WAKE_UP:
        clockwork_schedule_wake_up(clockwork, fresh.index);
        break;
    case FRESH_LIFE:
        life_changed(clockwork, fresh.index);
        break;
    case FRESH_CLOCK:
        clockwork_clock_changed(clockwork, fresh.index);
        break;
    }
}

__attribute__((noinline)) static void take_up_all(struct clockwork *clockwork)
{
    struct world *world = clockwork->world;
    for (uint32_t i = 0; i < world->fresh_count; i++) {
        take_up(clockwork, world->fresh[i]); /* may add to the list */
    }
    world_clear_fresh(world);
}

void clockwork_refresh(struct clockwork *clockwork)
{
    if (clockwork->world->fresh_count > 0) {
        take_up_all(clockwork);
    }
    if (clockwork->world->at_rest != NULL) {
        clockwork->world->at_rest(clockwork->world->gate_self, clockwork->world);
    }
}

/* ---- what is due ---- */

bool clockwork_perform(struct clockwork *clockwork, const struct world_event *event)
{
    world_perform(clockwork->world, event);
    clockwork_refresh(clockwork);
    clockwork_schedule_node(clockwork, event->node);
    return true;
}

static uint32_t node_of(const struct clockwork *clockwork, uint32_t source)
{
    if (source_is_of_node(clockwork, source)) {
        return source / NODE_SOURCES;
    }
    const struct connection *of = &clockwork->world->network.connections[connection_of_source(clockwork, source)];
    uint32_t kind = connection_source_kind(clockwork, source);
    return kind == SOURCE_CONNECT_TIMEOUT ? of->ends[0].node : of->ends[1 - kind].node;
}

instant_ns clockwork_next_time(struct clockwork *clockwork)
{
    clockwork_refresh(clockwork);
    return event_queue_next_time(&clockwork->queue);
}

/* Up to an interruption, or only the next event.  False: nothing more is due until then. */
static bool run(struct clockwork *clockwork, instant_ns until, bool goes_on)
{
    struct world *world = clockwork->world;
    uint32_t source;
    clockwork_refresh(clockwork);
    while ((source = event_queue_pop(&clockwork->queue, until, &world->now)) != EVENT_SOURCE_NONE) {
        clockwork_foresee(clockwork);
        if (!clockwork_attend(clockwork, node_of(clockwork, source), source)) {
            continue;
        }
        if (!goes_on || world->interrupted) {
            return true;
        }
        clockwork_refresh(clockwork);
    }
    world->now = later(world->now, until);
    return false;
}

bool clockwork_step(struct clockwork *clockwork, instant_ns until)
{
    return run(clockwork, until, false);
}

bool clockwork_run_until(struct clockwork *clockwork, instant_ns until)
{
    struct world *world = clockwork->world;
    if (!world->interrupted && !run(clockwork, until, true)) {
        return true;
    }
    world->interrupted = false;
    return false;
}

uint64_t clockwork_digest(const struct clockwork *clockwork)
{
    return hash_finish(hash_mix(clockwork->world->trace, clockwork->world->now));
}
