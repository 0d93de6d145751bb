/* Whom a fault means, at the moment when it strikes. */
#include "sim/run/simulation_internal.h"
#include "sim/world/role.h"

static void add_set(struct node_set *set, const struct node_set *more)
{
    for (size_t i = 0; i < ARRAY_LENGTH(set->bits); i++) {
        set->bits[i] |= more->bits[i];
    }
}

static void add_node(struct node_set *set, uint32_t node)
{
    if (node != NODE_NONE) {
        node_set_add(set, node);
    }
}

struct node_set simulation_candidates(const struct simulation *simulation, const struct selector *selector,
                                      struct random *random)
{
    const struct world *world = simulation->world;
    const struct ensemble *ensemble = simulation->ensemble;
    struct node_set set = {{0}};
    switch (selector->kind) {
    case SELECT_SERVER:
        add_node(&set,
                 selector->number <= ensemble->server_count ? ensemble->servers[selector->number - 1] : NODE_NONE);
        return set;
    case SELECT_CLIENT:
        add_node(&set,
                 selector->number <= ensemble->client_count ? ensemble->clients[selector->number - 1] : NODE_NONE);
        return set;
    case SELECT_LEADER:
        add_node(&set, role_leader(world));
        return set;
    case SELECT_LEADERS:
        return role_leaders(world);
    case SELECT_ANY_SERVER:
    case SELECT_SERVERS:
        return role_servers(world);
    case SELECT_ANY_PARTICIPANT:
    case SELECT_PARTICIPANTS:
        return role_participants(world);
    case SELECT_ANY_FOLLOWER:
    case SELECT_FOLLOWERS:
        return role_followers(world);
    case SELECT_ANY_OBSERVER:
    case SELECT_OBSERVERS:
        return role_observers(world);
    case SELECT_ANY_CLIENT:
    case SELECT_CLIENTS:
        return role_clients(world);
    case SELECT_MINORITY:
        return role_minority(world, false, random);
    case SELECT_MINORITY_WITH_LEADER:
        return role_minority(world, true, random);
    case SELECT_MAJORITY:
        return role_majority(world, true, random);
    case SELECT_MAJORITY_WITHOUT_LEADER:
        return role_majority(world, false, random);
    case SELECT_SITE:
        node_set_add(&set, ensemble->sites[selector->number]);
        return set;
    case SELECT_SITES:
    case SELECT_ANY_SITE:
        for (uint32_t site = 1; site <= ensemble->site_count; site++) {
            node_set_add(&set, ensemble->sites[site]);
        }
        return set;
    case SELECT_PLUGIN:
        node_set_add(&set, ensemble->plugins[selector->number]);
        return set;
    case SELECT_PLUGINS:
    case SELECT_ANY_PLUGIN:
    case SELECT_PLUGINS_IN_STATE:
    case SELECT_ANY_PLUGIN_IN_STATE:
        return ensemble_plugins_that(ensemble, selector);
    case SELECT_DATACENTER:
        for (uint32_t node = 0; node < world->node_count; node++) {
            add_node(&set, ensemble->datacenter[node] == selector->number ? node : NODE_NONE);
        }
        return set;
    case SELECT_ALL:
        return role_all(world);
    case SELECT_REST:
    case SELECT_REST_OF_SERVERS:
        break;
    }
    return set;
}

static bool is_one_of_many(enum selector_kind kind)
{
    return kind == SELECT_ANY_SERVER || kind == SELECT_ANY_PARTICIPANT || kind == SELECT_ANY_FOLLOWER ||
           kind == SELECT_ANY_OBSERVER || kind == SELECT_ANY_CLIENT || kind == SELECT_ANY_SITE ||
           kind == SELECT_ANY_PLUGIN || kind == SELECT_ANY_PLUGIN_IN_STATE;
}

/* Resolves all but `rest`. */
static struct node_set resolve(const struct simulation *simulation, const struct targets *targets,
                               struct random *random)
{
    struct node_set all = {{0}};
    for (uint32_t i = 0; i < targets->count; i++) {
        struct node_set set = simulation_candidates(simulation, &targets->items[i], random);
        if (is_one_of_many(targets->items[i].kind)) {
            add_node(&all, role_one_of(&set, random));
        } else {
            add_set(&all, &set);
        }
    }
    return all;
}

static void add_rest(const struct simulation *simulation, const struct targets *targets, const struct node_set *other,
                     struct node_set *set)
{
    for (uint32_t i = 0; i < targets->count; i++) {
        enum selector_kind kind = targets->items[i].kind;
        if (kind == SELECT_REST || kind == SELECT_REST_OF_SERVERS) {
            struct node_set all = kind == SELECT_REST ? role_all(simulation->world) : role_servers(simulation->world);
            struct node_set rest = role_except(&all, other);
            add_set(set, &rest);
        }
    }
}

bool simulation_resolve(struct simulation *simulation, uint32_t index, struct fault *fault)
{
    const struct scenario_fault *source = simulation_fault_at(simulation, index);
    struct random *random = &simulation->randoms[index];
    *fault = (struct fault){.kind = source->kind, .value = source->value};
    struct node_set a = resolve(simulation, &source->a, random);
    struct node_set b = resolve(simulation, &source->b, random);
    fault->a = a;
    fault->b = b;
    add_rest(simulation, &source->a, &b, &fault->a);
    add_rest(simulation, &source->b, &a, &fault->b);
    return (source->a.count == 0 || node_set_count(&fault->a) > 0) &&
           (source->b.count == 0 || node_set_count(&fault->b) > 0);
}
