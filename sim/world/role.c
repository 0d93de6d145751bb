#include "sim/world/role.h"

#include <string.h>

#include "protocol/base/ensure.h"
#include "protocol/client/client.h"
#include "protocol/recipes/applications.h"
#include "protocol/server/server.h"
#include "sim/world/external.h"
#include "sim/world/world_apache.h"

static bool is_simulated(const struct world *world, uint32_t index)
{
    return world->nodes[index].life == LIFE_UP && world_has_own_server(world, index);
}

/* What a simulated server, by its own status, knows of the foreign one: that it follows it, or leads it. */
static bool is_told_by(const struct server_status *teller, const struct world_node *foreign,
                       struct server_status *status)
{
    bool is_leader = teller->state != PEER_LEADING && teller->leader == foreign->server;
    bool is_led = teller->serving && foreign->server < 64 && (teller->led >> foreign->server & 1U) != 0;
    *status = (struct server_status){
        .state = is_leader              ? PEER_LEADING
                 : foreign->is_observer ? PEER_OBSERVING
                                        : PEER_FOLLOWING,
        .serving = teller->serving,
        .accepted_epoch = teller->current_epoch,
        .current_epoch = teller->current_epoch,
        .leader = teller->leader,
        .config_version = -1, /* it may know any */
    };
    return is_leader || is_led;
}

static bool status_of_foreign(const struct world *world, uint32_t index, struct server_status *status)
{
    bool is_known = false;
    for (uint32_t i = 0; i < world->node_count; i++) {
        struct server_status teller, told;
        if (!is_simulated(world, i)) {
            continue;
        }
        server_status(world->nodes[i].node, &teller);
        if (is_told_by(&teller, &world->nodes[index], &told) &&
            (!is_known || told.serving > status->serving || told.current_epoch > status->current_epoch)) {
            *status = told;
            is_known = true;
        }
    }
    return is_known;
}

bool role_status(const struct world *world, uint32_t index, struct server_status *status)
{
    if (is_simulated(world, index)) {
        server_status(world->nodes[index].node, status);
        return true;
    }
    if (world->nodes[index].is_apache) {
        *status = world->nodes[index].apache->status;
        return world->nodes[index].life == LIFE_UP;
    }
    return world_is_foreign(world, index) && status_of_foreign(world, index, status);
}

/* The first plug-in that leads, or NODE_NONE. */
static uint32_t leading_plugin(const struct world *world)
{
    for (uint32_t i = 0; i < world->node_count; i++) {
        const struct world_node *node = &world->nodes[i];
        if (node->kind == NODE_PLUGIN && node->life == LIFE_UP && node_leads(node->node)) {
            return i;
        }
    }
    return NODE_NONE;
}

uint32_t role_leader(const struct world *world)
{
    uint32_t leader = NODE_NONE;
    epoch_t highest = 0;
    for (uint32_t i = 0; i < world->node_count; i++) {
        struct server_status status;
        if (!role_status(world, i, &status) || status.state != PEER_LEADING || !status.serving) {
            continue;
        }
        if (leader == NODE_NONE || status.current_epoch > highest) {
            leader = i;
            highest = status.current_epoch;
        }
    }
    return leader == NODE_NONE ? leading_plugin(world) : leader;
}

server_id_t role_leader_of(const struct world *world, uint32_t node)
{
    struct server_status status;
    return role_status(world, node, &status) ? status.leader : 0;
}

struct node_set role_all(const struct world *world)
{
    struct node_set set = {{0}};
    for (uint32_t i = 0; i < world->node_count; i++) {
        node_set_add(&set, i);
    }
    return set;
}

static struct node_set of_kind(const struct world *world, enum node_kind kind)
{
    struct node_set set = {{0}};
    for (uint32_t i = 0; i < world->node_count; i++) {
        const struct world_node *node = &world->nodes[i];
        if ((node->kind == NODE_PLUGIN ? node->stands_for : node->kind) == kind) {
            node_set_add(&set, i);
        }
    }
    return set;
}

struct node_set role_all_servers(const struct world *world)
{
    return of_kind(world, NODE_SERVER);
}

struct node_set role_servers(const struct world *world)
{
    struct node_set all = role_all_servers(world);
    struct node_set of_zookeeper = {{0}};
    for (uint32_t i = 0; i < world->node_count; i++) {
        if (world->nodes[i].kind == NODE_SERVER) {
            node_set_add(&of_zookeeper, i);
        }
    }
    return node_set_count(&of_zookeeper) == 0 ? all : of_zookeeper;
}

struct node_set role_clients(const struct world *world)
{
    return of_kind(world, NODE_CLIENT);
}

uint32_t role_master(const struct world *world)
{
    uint32_t master = NODE_NONE;
    zxid_t latest = 0;
    for (uint32_t i = 0; i < world->node_count; i++) {
        struct client_status status;
        if (world->nodes[i].life != LIFE_UP || world_recipe(world, i) == NULL) {
            continue;
        }
        client_status(world->nodes[i].node, &status);
        if (status.master_token > latest) {
            master = i;
            latest = status.master_token;
        }
    }
    return master;
}

struct node_set role_workers(const struct world *world)
{
    struct node_set set = {{0}};
    for (uint32_t i = 0; i < world->node_count; i++) {
        const struct client_config *config = world_client_config(world, i);
        if (config != NULL && master_worker_is_worker(&config->recipe)) {
            node_set_add(&set, i);
        }
    }
    return set;
}

static struct node_set in_state(const struct world *world, enum peer_state state, bool must_serve)
{
    struct node_set set = {{0}};
    for (uint32_t i = 0; i < world->node_count; i++) {
        struct server_status status;
        if (role_status(world, i, &status) && status.state == state && (status.serving || !must_serve)) {
            node_set_add(&set, i);
        }
    }
    return set;
}

struct node_set role_leaders(const struct world *world)
{
    return in_state(world, PEER_LEADING, false);
}

struct node_set role_followers(const struct world *world)
{
    return in_state(world, PEER_FOLLOWING, true);
}

/* Bit k is server k: who votes in the latest configuration that a running server knows; 0: the one of the settings is in force. */
static uint64_t voters_in_force(const struct world *world)
{
    uint64_t voters = 0;
    int64_t latest = 0;
    for (uint32_t i = 0; i < world->node_count; i++) {
        struct server_status status;
        if (role_status(world, i, &status) && status.config_version > latest) {
            latest = status.config_version;
            voters = status.voters;
        }
    }
    return voters;
}

/* A running server that knows the latest configuration, if that is hierarchical; else NODE_NONE: a majority decides. */
static uint32_t teller_of_groups(const struct world *world)
{
    uint32_t teller = NODE_NONE;
    int64_t latest = -1;
    for (uint32_t i = 0; i < world->node_count; i++) {
        struct server_status status;
        if (role_status(world, i, &status) && status.config_version > latest) {
            latest = status.config_version;
            teller = status.has_groups ? i : NODE_NONE;
        }
    }
    return teller;
}

static bool is_quorum_of(const struct world *world, uint32_t teller, const struct node_set *set)
{
    uint64_t ids = 0;
    for (uint32_t i = 0; i < world->node_count; i++) {
        const struct world_node *node = &world->nodes[i];
        ids |= node->kind == NODE_SERVER && node_set_has(set, i) && node->server < 64 ? UINT64_C(1) << node->server : 0;
    }
    const struct world_node *node = &world->nodes[teller];
    return node->is_apache ? hierarchy_holds(&node->apache->hierarchy, ids) : server_takes_for_quorum(node->node, ids);
}

struct node_set role_participants(const struct world *world)
{
    struct node_set set = role_servers(world);
    uint64_t voters = voters_in_force(world);
    for (uint32_t i = 0; i < world->node_count; i++) {
        const struct world_node *node = &world->nodes[i];
        bool votes = voters == 0 ? !node->is_observer : node->server < 64 && (voters >> node->server & 1U) != 0;
        if (!votes) {
            node_set_remove(&set, i);
        }
    }
    return set;
}

struct node_set role_observers(const struct world *world)
{
    struct node_set set = role_servers(world);
    struct node_set voters = role_participants(world);
    for (uint32_t i = 0; i < world->node_count; i++) {
        if (node_set_has(&voters, i) || world->nodes[i].life != LIFE_UP) {
            node_set_remove(&set, i);
        }
    }
    return set;
}

static struct node_set some_participants(const struct world *world, uint32_t wanted, bool with_leader,
                                         struct random *random)
{
    struct node_set rest = role_participants(world);
    struct node_set chosen = {{0}};
    uint32_t leader = role_leader(world);
    if (leader != NODE_NONE) {
        node_set_remove(&rest, leader);
    }
    if (leader != NODE_NONE && with_leader && wanted > 0) {
        node_set_add(&chosen, leader);
        wanted--;
    }
    for (; wanted > 0; wanted--) {
        uint32_t next = random == NULL ? node_set_next(&rest, 0) : role_one_of(&rest, random);
        if (next == NODE_NONE) {
            break;
        }
        node_set_remove(&rest, next);
        node_set_add(&chosen, next);
    }
    return chosen;
}

/* Servers are taken until they are a quorum, then those that it does not need are left out again. */
static struct node_set some_quorum(const struct world *world, uint32_t teller, bool with_leader, struct random *random)
{
    struct node_set all = role_participants(world);
    struct node_set chosen = {{0}};
    uint32_t leader = role_leader(world);
    for (uint32_t wanted = 1; wanted <= node_set_count(&all) && !is_quorum_of(world, teller, &chosen); wanted++) {
        struct node_set rest = role_except(&all, &chosen);
        bool takes_leader = wanted == 1 && with_leader && leader != NODE_NONE;
        if (leader != NODE_NONE) {
            node_set_remove(&rest, leader);
        }
        uint32_t next = takes_leader ? leader : random == NULL ? node_set_next(&rest, 0) : role_one_of(&rest, random);
        if (next != NODE_NONE) {
            node_set_add(&chosen, next);
        }
    }
    for (uint32_t i = 0; i < world->node_count; i++) {
        struct node_set fewer = chosen;
        node_set_remove(&fewer, i);
        bool is_needed = (i == leader && with_leader) || !is_quorum_of(world, teller, &fewer);
        chosen = is_needed ? chosen : fewer;
    }
    return chosen;
}

struct node_set role_majority(const struct world *world, bool with_leader, struct random *random)
{
    struct node_set all = role_participants(world);
    uint32_t teller = teller_of_groups(world);
    if (teller != NODE_NONE) {
        return some_quorum(world, teller, with_leader, random);
    }
    return some_participants(world, node_set_count(&all) / 2 + 1, with_leader, random);
}

struct node_set role_minority(const struct world *world, bool with_leader, struct random *random)
{
    struct node_set all = role_participants(world);
    uint32_t count = node_set_count(&all);
    uint32_t teller = teller_of_groups(world);
    if (teller != NODE_NONE) {
        struct node_set quorum = some_quorum(world, teller, !with_leader, random);
        return role_except(&all, &quorum);
    }
    return some_participants(world, count == 0 ? 0 : (count - 1) / 2, with_leader, random);
}

bool role_is_quorum(const struct world *world, const struct node_set *set)
{
    struct node_set all = role_participants(world);
    struct node_set others = role_except(&all, set);
    uint32_t teller = teller_of_groups(world);
    return teller != NODE_NONE ? is_quorum_of(world, teller, set) : 2 * node_set_count(&others) < node_set_count(&all);
}

struct node_set role_except(const struct node_set *all, const struct node_set *but)
{
    struct node_set set = *all;
    for (size_t i = 0; i < ARRAY_LENGTH(set.bits); i++) {
        set.bits[i] &= ~but->bits[i];
    }
    return set;
}

uint32_t role_one_of(const struct node_set *set, struct random *random)
{
    uint32_t count = node_set_count(set);
    if (count == 0) {
        return NODE_NONE;
    }
    uint64_t chosen = random_below(random, count);
    uint32_t node = node_set_next(set, 0);
    for (; chosen > 0; chosen--) {
        node = node_set_next(set, node + 1);
    }
    return node;
}

bool role_is_shut_out(const struct world *world, uint32_t node)
{
    uint32_t leader = role_leader(world);
    struct server_status leading, status;
    return leader != NODE_NONE && role_status(world, leader, &leading) && role_status(world, node, &status) &&
           status.accepted_epoch > leading.accepted_epoch;
}

bool role_is_available(const struct world *world)
{
    uint32_t leader = role_leader(world);
    if (leader == NODE_NONE) {
        return false;
    }
    struct node_set voters = role_participants(world);
    struct node_set following = {{0}};
    uint32_t with_leader = 0;
    for (uint32_t i = 0; i < world->node_count; i++) {
        struct server_status status;
        if (!role_status(world, i, &status)) {
            continue;
        }
        if (!status.serving && !role_is_shut_out(world, i)) {
            return false;
        }
        bool follows = status.leader == world->nodes[leader].server;
        if (follows && node_set_has(&voters, i)) {
            node_set_add(&following, i);
            with_leader++;
        }
    }
    uint32_t teller = teller_of_groups(world);
    if (teller != NODE_NONE) {
        return is_quorum_of(world, teller, &following);
    }
    return with_leader > node_set_count(&voters) / 2;
}
