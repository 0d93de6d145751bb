#include "sim/run/checkup.h"

#include "protocol/inventory.h"
#include "sim/run/apache_servers.h"
#include "sim/world/external.h"

/* The events between two checks, per node and per znode, session and watch of a server. */
#define EVENTS_PER_NODE 32U
#define EVENTS_PER_ENTRY 16U

/* Returns NULL if the node is not running in this process. */
static const struct node *running(const struct world *world, uint32_t index)
{
    return world->nodes[index].life == LIFE_UP && !world_is_foreign(world, index) ? world->nodes[index].node : NULL;
}

static const struct node *running_server(const struct world *world, uint32_t index)
{
    return world_has_own_server(world, index) ? running(world, index) : NULL;
}

static void check_states(const struct world *world)
{
    for (uint32_t i = 0; i < world->node_count; i++) {
        if (running(world, i) != NULL) {
            node_check(running(world, i));
        }
    }
}

static void check_books(const struct world *world)
{
    for (uint32_t i = 0; i < world->node_count; i++) {
        if (running_server(world, i) != NULL) {
            server_check_books(running_server(world, i));
        }
    }
}

static uint64_t count_entries(const struct world *world)
{
    uint64_t entries = 0;
    for (uint32_t i = 0; i < world->node_count; i++) {
        entries += running_server(world, i) == NULL ? 0 : server_book_entries(running_server(world, i));
    }
    return entries;
}

void checkup_if_due(struct checkup *checkup, const struct world *world)
{
    uint64_t events = world->counts.events;
    if (events - checkup->of_states < (uint64_t)EVENTS_PER_NODE * world->node_count) {
        return;
    }
    checkup->of_states = events;
    check_states(world);
    if (events - checkup->of_books >= EVENTS_PER_ENTRY * count_entries(world)) {
        checkup->of_books = events;
        check_books(world);
    }
}

static void show_trees(const struct world *world, const struct tree_probe *probe)
{
    for (uint32_t i = 0; i < world->node_count; i++) {
        const struct world_node *node = &world->nodes[i];
        if (node->kind == NODE_SERVER && node->life == LIFE_UP && !world_is_foreign(world, i)) {
            servers_show_tree(world, i, probe);
        }
    }
}

void checkup_now(const struct world *world)
{
    check_states(world);
    check_books(world);
    if (world->outputs->probe != NULL) {
        show_trees(world, world->outputs->probe);
    }
}
