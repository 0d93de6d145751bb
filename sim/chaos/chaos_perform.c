/* Carrying out a chaos schedule on a world, and ending it. */
#include <string.h>

#include "protocol/base/ensure.h"
#include "sim/chaos/chaos.h"
#include "sim/chaos/chaos_cluster.h"
#include "sim/chaos/chaos_quorum.h"
#include "sim/world/role.h"

/* A clock set back stands still for the timers armed on it; more than this would outlast the chaos. */
#define BACKWARD_NS_MAX ((int64_t)NS_PER_SECOND)

static const struct node_set nobody;

static struct node_set only(uint32_t node)
{
    struct node_set set = {{0}};
    if (node != NODE_NONE) {
        node_set_add(&set, node);
    }
    return set;
}

static struct node_set running(const struct world *world, const struct node_set *among)
{
    struct node_set set = {{0}};
    for (uint32_t node = 0; node < world->node_count; node++) {
        if (node_set_has(among, node) && world->nodes[node].life == LIFE_UP) {
            node_set_add(&set, node);
        }
    }
    return set;
}

static struct node_set one_running(const struct world *world, const struct node_set *among, struct random *random)
{
    struct node_set set = running(world, among);
    return only(role_one_of(&set, random));
}

static bool is_empty(const struct node_set *set)
{
    return node_set_next(set, 0) == NODE_NONE;
}

static struct node_set any_server(const struct world *world, struct random *random)
{
    struct node_set servers = role_all_servers(world);
    return one_running(world, &servers, random);
}

static struct node_set leader_or_any(const struct world *world, struct random *random)
{
    uint32_t leader = role_leader(world);
    return leader == NODE_NONE ? any_server(world, random) : only(leader);
}

static struct node_set follower_or_any(const struct world *world, struct random *random)
{
    struct node_set followers = role_followers(world);
    return is_empty(&followers) ? any_server(world, random) : only(role_one_of(&followers, random));
}

/* Each is on one side of a cut. */
static void place(const struct world *world, const struct node_set *nodes, struct fault *fault, struct random *random)
{
    for (uint32_t node = 0; node < world->node_count; node++) {
        if (node_set_has(nodes, node)) {
            node_set_add(random_chance(random, 1, 2) ? &fault->a : &fault->b, node);
        }
    }
}

/* Each member is in it with a chance of one half. */
static struct node_set half_of(const struct world *world, const struct node_set *nodes, struct random *random)
{
    struct fault sides = {0};
    place(world, nodes, &sides, random);
    return sides.a;
}

/* Clients reach both sides of a cut, or each is on one side. */
static void place_clients(const struct world *world, struct fault *fault, struct random *random)
{
    struct node_set clients = role_clients(world);
    if (!random_chance(random, 1, 3)) {
        place(world, &clients, fault, random);
    }
}

static void cut_off_minority(const struct world *world, struct fault *fault, struct random *random, bool with_leader)
{
    struct node_set servers = role_servers(world);
    struct node_set all = role_all_servers(world);
    struct node_set others = role_except(&all, &servers);
    fault->a = role_minority(world, with_leader, random);
    fault->b = role_except(&servers, &fault->a);
    place(world, &others, fault, random);
    place_clients(world, fault, random);
}

/* Servers in a drawn order: the first is the bridge, the others fall into two halves. */
static void cut_to_bridge(const struct world *world, struct fault *fault, struct random *random)
{
    struct node_set left = role_all_servers(world);
    uint32_t bridge = role_one_of(&left, random);
    node_set_remove(&left, bridge);
    uint32_t half = node_set_count(&left) / 2;
    for (uint32_t i = 0; i < half; i++) {
        uint32_t node = role_one_of(&left, random);
        node_set_remove(&left, node);
        node_set_add(&fault->a, node);
    }
    fault->b = left;
}

static struct node_set set_of(const uint32_t *servers, uint32_t mask)
{
    struct node_set set = {{0}};
    for (uint32_t left = mask; left != 0; left &= left - 1) {
        node_set_add(&set, servers[__builtin_ctz(left)]);
    }
    return set;
}

static struct node_set voters(const struct world *world)
{
    struct node_set set = role_all_servers(world);
    for (uint32_t node = 0; node < world->node_count; node++) {
        if (world->nodes[node].is_observer) {
            node_set_remove(&set, node);
        }
    }
    return set;
}

/* Servers that the step names by themselves; false if it names none. */
static bool choose_named(const struct world *world, const uint32_t *servers, const struct chaos_step *step,
                         struct fault *fault)
{
    struct node_set all_servers = role_all_servers(world);
    switch ((int)step->target) {
    case TARGET_SERVER:
        fault->a = only(servers[step->subject]);
        break;
    case TARGET_PAIR:
        fault->a = only(servers[step->subject]);
        fault->b = step->other == CHAOS_CLIENTS ? role_clients(world) : only(servers[step->other]);
        break;
    case TARGET_SET:
        fault->a = set_of(servers, step->subject);
        break;
    case TARGET_SET_FROM_SERVERS:
        fault->a = set_of(servers, step->subject);
        fault->b = role_except(&all_servers, &fault->a);
        break;
    case TARGET_SERVERS_FROM_SET:
        fault->b = set_of(servers, step->subject);
        fault->a = role_except(&all_servers, &fault->b);
        break;
    case TARGET_CLIENTS_FROM_SET:
        fault->a = role_clients(world);
        fault->b = set_of(servers, step->subject);
        break;
    case TARGET_SET_FROM_REST:
        fault->a = set_of(servers, step->subject);
        fault->b = role_all(world);
        fault->b = role_except(&fault->b, &fault->a);
        break;
    case TARGET_HERE:
        fault->a = only(servers[step->subject]);
        break;
    case TARGET_OTHERS:
        fault->a = running(world, &all_servers);
        node_set_remove(&fault->a, servers[step->subject]);
        break;
    case TARGET_ITS_LEADER:
        fault->a = only(servers[step->other]);
        break;
    case TARGET_BOTH:
        fault->a = only(servers[step->subject]);
        node_set_add(&fault->a, servers[step->other]);
        break;
    case TARGET_HERE_FROM_LEADER:
        fault->a = only(servers[step->subject]);
        fault->b = step->other == step->subject ? role_except(&all_servers, &fault->a) : only(servers[step->other]);
        break;
    case TARGET_HERE_FROM_SERVERS:
        fault->a = only(servers[step->subject]);
        fault->b = role_except(&all_servers, &fault->a);
        break;
    case TARGET_ITS_LEADER_FROM_VOTERS:
        fault->a = only(servers[step->other]);
        fault->b = voters(world);
        fault->b = role_except(&fault->b, &fault->a);
        break;
    default:
        return false;
    }
    return true;
}

/* The nodes a step is about, now. */
static void choose(const struct world *world, const uint32_t *servers, const struct chaos_step *step,
                   struct fault *fault)
{
    struct random random;
    struct node_set all_servers = role_all_servers(world);
    random_seed(&random, step->draw);
    if (choose_named(world, servers, step, fault)) {
        return;
    }
    switch ((int)step->target) {
    case TARGET_ANY:
        fault->a = any_server(world, &random);
        break;
    case TARGET_LEADER:
        fault->a = leader_or_any(world, &random);
        break;
    case TARGET_FOLLOWER:
        fault->a = follower_or_any(world, &random);
        break;
    case TARGET_ALL:
        fault->a = all_servers;
        break;
    case TARGET_LEADER_MINORITY:
        cut_off_minority(world, fault, &random, true);
        break;
    case TARGET_FOLLOWER_MINORITY:
        cut_off_minority(world, fault, &random, false);
        break;
    case TARGET_LEADER_FROM_SERVERS:
        fault->a = leader_or_any(world, &random);
        fault->b = role_except(&all_servers, &fault->a);
        break;
    case TARGET_CLIENTS_FROM_SERVERS:
        fault->a = role_clients(world);
        fault->b = all_servers;
        break;
    case TARGET_CLIENTS_FROM_LEADER:
        fault->a = role_clients(world);
        fault->b = leader_or_any(world, &random);
        break;
    case TARGET_BRIDGE:
        cut_to_bridge(world, fault, &random);
        break;
    case TARGET_CLIENT:
    case TARGET_CLIENT_FROM_SERVERS:
        fault->a = role_clients(world);
        fault->a = only(role_one_of(&fault->a, &random));
        fault->b = step->target == TARGET_CLIENT ? nobody : all_servers;
        break;
    case TARGET_SOME_CLIENTS_FROM_SERVERS:
        fault->a = role_clients(world);
        fault->a = half_of(world, &fault->a, &random);
        fault->b = all_servers;
        break;
    default:
        break;
    }
}

/* How far a node's wall clock is ahead of the true time. */
static int64_t clock_error(const struct world *world, uint32_t node)
{
    return (int64_t)(clock_read_wall(&world->nodes[node].clock, world->now) - CLOCK_EPOCH_NS - world->now);
}

static void soften_clock(const struct world *world, struct fault *fault)
{
    for (uint32_t node = 0; node < world->node_count && fault->kind == FAULT_CLOCK_OFFSET; node++) {
        if (node_set_has(&fault->a, node) && fault->value < clock_error(world, node) - BACKWARD_NS_MAX) {
            fault->value = clock_error(world, node) - BACKWARD_NS_MAX;
        }
    }
}

static struct node_set one_that_is_down(const struct world *world, const struct node_set *among, uint64_t draw)
{
    struct node_set up = running(world, among);
    struct node_set down = role_except(among, &up);
    struct random random;
    random_seed(&random, draw);
    return only(role_one_of(&down, &random));
}

static struct node_set holder_or_any(const struct chaos *chaos, const struct world *world, uint64_t draw)
{
    struct node_set among = is_empty(&chaos->holders) ? role_clients(world) : chaos->holders;
    struct random random;
    random_seed(&random, draw);
    return only(role_one_of(&among, &random));
}

/* All are down, say, or a line has nobody at one end. */
static bool is_for_nobody(const struct fault *fault)
{
    bool needs_peer = fault_info(fault->kind)->targets == FAULT_TARGETS_PAIR || fault->kind == FAULT_HEAL;
    return is_empty(&fault->a) || (needs_peer && is_empty(&fault->b));
}

/* Of a fault its kind and its two sets are kept, and of a set only the words in which this world has nodes: a whole fault is kilobytes. */
static size_t words_of_set(const struct world *world)
{
    return (world->node_count + 63) / 64;
}

static uint64_t *chosen_by(struct chaos *chaos, const struct world *world, uint32_t step)
{
    size_t row = 1 + 2 * words_of_set(world);
    guint place = g_array_index(chaos->steps, struct chaos_step, step).performed;
    g_array_set_size(chaos->chosen, (guint)MAX(chaos->chosen->len, (place + 1) * row));
    return &g_array_index(chaos->chosen, uint64_t, place * row);
}

static void keep_chosen(struct chaos *chaos, const struct world *world, uint32_t step, const struct fault *fault)
{
    uint64_t *kept = chosen_by(chaos, world, step);
    size_t words = words_of_set(world);
    kept[0] = (uint64_t)fault->kind;
    memcpy(kept + 1, fault->a.bits, words * sizeof *kept);
    memcpy(kept + 1 + words, fault->b.bits, words * sizeof *kept);
}

static void choose_as_begun(struct chaos *chaos, const struct world *world, const struct chaos_step *step,
                            struct fault *fault)
{
    const uint64_t *kept = chosen_by(chaos, world, (uint32_t)step->begins);
    size_t words = words_of_set(world);
    memcpy(fault->a.bits, kept + 1, words * sizeof *kept);
    memcpy(fault->b.bits, kept + 1 + words, words * sizeof *kept);
    if (step->is_one) {
        fault->a = one_that_is_down(world, &fault->a, step->draw);
    }
    if (kept[0] == FAULT_ISOLATE) {
        fault->b = role_all(world); /* also from each other */
    }
}

/* Once copies of programs talk to each other, a copy is cut off from the servers, from the other copies, or from both. */
static void cut_from_copies(const struct world *world, uint64_t draw, struct fault *fault)
{
    enum { SERVERS, COPIES, BOTH, CHOICES };
    struct node_set copies = role_clients(world);
    bool have_talked = false;
    for (uint32_t node = 0; node < world->node_count; node++) {
        have_talked |= node_set_has(&copies, node) && world->nodes[node].work.messages > 0;
    }
    if (have_talked && draw % CHOICES != SERVERS) {
        copies = role_except(&copies, &fault->a);
        fault->b = draw % CHOICES == BOTH ? fault->b : nobody;
        node_set_join(&fault->b, &copies);
    }
}

struct fault chaos_resolve(struct chaos *chaos, const struct world *world, const uint32_t *servers, uint32_t index)
{
    ensure(index < chaos->steps->len);
    const struct chaos_step *step = &g_array_index(chaos->steps, struct chaos_step, index);
    struct fault fault = {.kind = step->kind, .value = step->value};
    if (step->begins >= 0 && step->target != TARGET_SET) {
        choose_as_begun(chaos, world, step, &fault);
    } else if (chaos_cluster_has(step)) {
        chaos_cluster_choose(world, step, &fault);
    } else if (step->target == TARGET_HOLDER) {
        fault.a = holder_or_any(chaos, world, step->draw);
        fault.b = fault_info(fault.kind)->targets == FAULT_TARGETS_PAIR ? role_servers(world) : fault.b;
    } else {
        choose(world, servers, step, &fault);
        if (step->target == TARGET_CLIENT_FROM_SERVERS && chaos->knobs.has_programs) {
            cut_from_copies(world, step->draw, &fault);
        }
    }
    if (is_for_nobody(&fault)) {
        fault.kind = FAULT_NONE;
    } else {
        soften_clock(world, &fault);
    }
    keep_chosen(chaos, world, index, &fault);
    return fault;
}

/* ---- the end ---- */

static void calm_nodes(struct world *world, enum fault_kind kind, const struct node_set *nodes, int64_t value)
{
    struct fault fault = {.kind = kind, .a = *nodes, .value = value};
    if (!is_empty(nodes)) {
        fault_undo(world, &fault);
    }
}

/* Clocks run true again.  Wall clocks that are behind are set right; those ahead stay so, and no znode has to wait for the past. */
static void calm_clocks(struct world *world)
{
    for (uint32_t node = 0; node < world->node_count; node++) {
        struct node_set one = only(node);
        if (world->nodes[node].clock.drift_ppm != 0) {
            calm_nodes(world, FAULT_CLOCK_DRIFT, &one, 0);
        }
        if (clock_error(world, node) < 0) {
            calm_nodes(world, FAULT_CLOCK_OFFSET, &one, 0);
        }
    }
}

static bool has_torn_batches(const struct network *network)
{
    for (size_t i = 0; i < network->pair_count; i++) {
        if (network->paths[i].torn_ppm != 0) {
            return true;
        }
    }
    return false;
}

static void calm_paths(struct world *world)
{
    static const struct {
        enum fault_kind kind;
        int64_t value;
    } ends[] = {{FAULT_SLOW_LINK, 100}, {FAULT_LOSS, 0}, {FAULT_FLAKY, 0}};
    struct node_set all = role_all(world);
    for (size_t i = 0; i < ARRAY_LENGTH(ends); i++) {
        struct fault fault = {.kind = ends[i].kind, .a = all, .b = all, .value = ends[i].value};
        fault_undo(world, &fault);
    }
    if (has_torn_batches(&world->network)) { /* even a fault without an effect changes the digest of a run */
        fault_undo(world, &(struct fault){.kind = FAULT_TORN_BATCH, .a = all, .b = all});
    }
    struct fault heal = {.kind = FAULT_HEAL, .a = nobody, .b = nobody};
    fault_undo(world, &heal);
}

static void calm_machines(struct world *world)
{
    g_autoptr(GArray) repairs = g_array_new(FALSE, FALSE, sizeof(struct fault));
    for (uint32_t node = 0; node < world->node_count; node++) {
        chaos_plan_repairs(world, node, repairs);
    }
    for (guint i = 0; i < repairs->len; i++) {
        fault_undo(world, &g_array_index(repairs, struct fault, i));
    }
}

void chaos_calm(struct world *world)
{
    world->is_quiet = true;
    calm_paths(world);
    world_try_links_again(world);
    calm_clocks(world);
    calm_machines(world);
}
