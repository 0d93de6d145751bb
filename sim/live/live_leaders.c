#include "sim/live/live_leaders.h"

#include "sim/record/record.h"
#include "sim/world/role.h"

void live_leaders_begin(struct live_leaders *leaders)
{
    *leaders = (struct live_leaders){.leader = NODE_NONE};
}

void live_leaders_excuse(struct live_leaders *leaders)
{
    leaders->disturbed = true;
}

static bool is_undisturbed(const struct world *world)
{
    for (uint32_t i = 0; i < world->node_count; i++) {
        const struct world_node *node = &world->nodes[i];
        if (node->server != 0 && (node->life != LIFE_UP || node->paused || node->disk_stalled_until > world->now)) {
            return false;
        }
    }
    for (size_t i = 0; i < world->network.pair_count; i++) {
        if (!path_is_sound(&world->network.paths[i])) {
            return false;
        }
    }
    return true;
}

/* The first reason is the cause and the others follow from it; but an old leader may notice only now that nobody follows it. */
static void listen(struct live_leaders *leaders, const struct world *world)
{
    const struct record *record = world->record;
    for (; record != NULL && leaders->looked_at < record->observations->len; leaders->looked_at++) {
        const struct observation_row *row = record_observation_at(record, leaders->looked_at);
        enum step_down_reason reason = (enum step_down_reason)row->observation.value[1];
        if (row->observation.type == OBSERVE_STEPPED_DOWN &&
            (leaders->coming.reason == STEP_DOWN_NONE || reason == STEP_DOWN_PROTOCOL)) {
            leaders->coming = (struct live_loss){reason, (uint32_t)row->node};
        }
    }
}

static bool is_meant_to_happen(enum step_down_reason reason)
{
    return reason == STEP_DOWN_NONE || reason == STEP_DOWN_RECONFIG || reason == STEP_DOWN_ROLLOVER;
}

bool live_leaders_look(struct live_leaders *leaders, const struct world *world)
{
    listen(leaders, world);
    uint32_t leader = role_leader(world);
    if (leader == leaders->leader) {
        return false;
    }
    if (leaders->leader != NODE_NONE && !leaders->disturbed && !is_meant_to_happen(leaders->coming.reason) &&
        is_undisturbed(world)) {
        leaders->last = leaders->coming;
        leaders->lost++;
    }
    if (leader != NODE_NONE) {
        leaders->disturbed = !is_undisturbed(world);
        leaders->coming.reason = STEP_DOWN_NONE;
        leaders->found++;
    }
    leaders->leader = leader;
    return true;
}

char *live_leaders_reason(const struct live_leaders *leaders, const struct world *world)
{
    const char *by = world->nodes[leaders->last.by].name;
    if (leaders->last.reason == STEP_DOWN_PROTOCOL) {
        return g_strdup_printf("%s could not accept a message from its leader; it may be longer than packetMax "
                               "(jute.maxbuffer), as when a session with very many ephemeral znodes ends",
                               by);
    }
    return g_strdup_printf("%s gave up: %s", by, step_down_reason_name(leaders->last.reason));
}
