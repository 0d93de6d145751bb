/* Whom a fault means, at the moment when it strikes. */
#include "sim/run/simulation_internal.h"
#include "sim/world/role.h"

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
        add_node(&set, ensemble_client(ensemble, selector->number));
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
    case SELECT_MASTER:
        add_node(&set, role_master(world));
        return set;
    case SELECT_ANY_WORKER:
    case SELECT_WORKERS:
        return role_workers(world);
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

void simulation_record_named_nodes(const struct simulation *simulation)
{
    for (guint i = 0; i < simulation->scenario->expectations->len; i++) {
        const struct expectation *about = &g_array_index(simulation->scenario->expectations, struct expectation, i);
        struct selector selector = about->node;
        if (selector.kind == SELECT_SERVER) {
            selector.number = scenario_members_number(&simulation->scenario->members, about->server);
        }
        if (about->node_hash == 0 || (selector.kind == SELECT_SERVER && selector.number == 0)) {
            continue;
        }
        struct node_set named = simulation_candidates(simulation, &selector, NULL);
        if (node_set_count(&named) == 1) {
            record_observe(simulation->record, node_set_next(&named, 0), 0,
                           &(struct observation){OBSERVE_NAMED, .named.hash = about->node_hash});
        }
    }
}

static bool is_one_of_many(enum selector_kind kind)
{
    return kind == SELECT_ANY_SERVER || kind == SELECT_ANY_PARTICIPANT || kind == SELECT_ANY_FOLLOWER ||
           kind == SELECT_ANY_OBSERVER || kind == SELECT_ANY_CLIENT || kind == SELECT_ANY_SITE ||
           kind == SELECT_ANY_PLUGIN || kind == SELECT_ANY_PLUGIN_IN_STATE || kind == SELECT_ANY_WORKER;
}

static struct node_set resolve_one(const struct simulation *simulation, const struct selector *selector,
                                   struct random *random)
{
    struct node_set set = simulation_candidates(simulation, selector, random);
    if (!is_one_of_many(selector->kind)) {
        return set;
    }
    struct node_set one = {{0}};
    add_node(&one, role_one_of(&set, random));
    return one;
}

/* Resolves all but `rest` and `any N`. */
static struct node_set resolve(const struct simulation *simulation, const struct targets *targets,
                               struct random *random)
{
    struct node_set all = {{0}};
    for (uint32_t i = 0; i < targets->count; i++) {
        if (targets->items[i].drawn == 0) {
            struct node_set set = resolve_one(simulation, &targets->items[i], random);
            node_set_join(&all, &set);
        }
    }
    return all;
}

/* `kill 2 servers` must not spend a draw on a server that is down already. */
static bool may_change(const struct world_node *node, enum fault_kind kind)
{
    bool is_up = node->life == LIFE_UP;
    if (fault_is((int32_t)kind, FAULT_PAUSES) || kind == FAULT_RESUME) {
        return is_up && node->paused == (kind == FAULT_RESUME);
    }
    return kind == FAULT_RESTART ? !is_up : is_up || !fault_ends_process((int32_t)kind);
}

/* If too few run, as at the very start, a machine without a process can lose its power too. */
static struct node_set changeable(const struct world *world, const struct node_set *nodes, enum fault_kind kind,
                                  uint32_t wanted)
{
    struct node_set set = {{0}}, powered = {{0}};
    for (uint32_t i = node_set_next(nodes, 0); i != NODE_NONE; i = node_set_next(nodes, i + 1)) {
        add_node(&set, may_change(&world->nodes[i], kind) ? i : NODE_NONE);
        add_node(&powered, world->nodes[i].life != LIFE_OFF ? i : NODE_NONE);
    }
    return node_set_count(&set) < wanted && fault_is((int32_t)kind, FAULT_LOSES_POWER) ? powered : set;
}

/* Draws the nodes of an `any N` that are not yet in `named`.  It avoids the other side too, unless that has them all,
 * as in `loss any 2 servers | all 10%`. */
static struct node_set draw(struct simulation *simulation, uint32_t index, const struct selector *selector,
                            const struct node_set *named, const struct node_set *other)
{
    struct random *random = &simulation->randoms[index];
    struct node_set all = simulation_candidates(simulation, selector, random);
    struct node_set left = role_except(&all, named);
    struct node_set apart = role_except(&left, other);
    left = node_set_count(&apart) > 0 ? apart : left;
    left = changeable(simulation->world, &left, simulation_fault_at(simulation, index)->kind, selector->drawn);
    struct fate *fate = &simulation->fates[index];
    if (node_set_count(&left) < selector->drawn) {
        fate->wanted = selector->drawn;
        fate->found = node_set_count(&left);
        return left;
    }
    struct node_set drawn = {{0}};
    for (uint32_t i = 0; i < selector->drawn; i++) {
        uint32_t node = role_one_of(&left, random);
        node_set_remove(&left, node);
        node_set_add(&drawn, node);
    }
    return drawn;
}

static void add_drawn(struct simulation *simulation, uint32_t index, const struct targets *targets,
                      const struct node_set *other, struct node_set *set)
{
    for (uint32_t i = 0; i < targets->count; i++) {
        if (targets->items[i].drawn > 0) {
            struct node_set drawn = draw(simulation, index, &targets->items[i], set, other);
            node_set_join(set, &drawn);
        }
    }
}

static void add_rest(const struct simulation *simulation, const struct targets *targets, const struct node_set *other,
                     struct node_set *set)
{
    for (uint32_t i = 0; i < targets->count; i++) {
        enum selector_kind kind = targets->items[i].kind;
        if (kind == SELECT_REST || kind == SELECT_REST_OF_SERVERS) {
            struct node_set all = kind == SELECT_REST ? role_all(simulation->world) : role_servers(simulation->world);
            struct node_set rest = role_except(&all, other);
            node_set_join(set, &rest);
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
    add_drawn(simulation, index, &source->a, &b, &a);
    add_drawn(simulation, index, &source->b, &a, &b);
    fault->a = a;
    fault->b = b;
    add_rest(simulation, &source->a, &b, &fault->a);
    add_rest(simulation, &source->b, &a, &fault->b);
    return (source->a.count == 0 || node_set_count(&fault->a) > 0) &&
           (source->b.count == 0 || node_set_count(&fault->b) > 0);
}

uint32_t simulation_resolve_in_order(struct simulation *simulation, uint32_t index, uint32_t nodes[WORLD_NODES_MAX])
{
    const struct targets *targets = &simulation_fault_at(simulation, index)->a;
    const struct node_set nobody = {{0}};
    struct node_set named = nobody;
    uint32_t count = 0;
    for (uint32_t i = 0; i < targets->count; i++) {
        const struct selector *selector = &targets->items[i];
        struct node_set set = selector->drawn > 0 ? draw(simulation, index, selector, &named, &nobody)
                                                  : resolve_one(simulation, selector, &simulation->randoms[index]);
        set = role_except(&set, &named);
        node_set_join(&named, &set);
        for (uint32_t node = node_set_next(&set, 0); node != NODE_NONE; node = node_set_next(&set, node + 1)) {
            nodes[count++] = node;
        }
    }
    return count;
}
