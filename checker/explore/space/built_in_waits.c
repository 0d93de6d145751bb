#include "checker/explore/space/built_in_waits.h"

#include "checker/explore/monitors/watched_outcome.h"
#include "checker/explore/space/space_internal.h"
#include "protocol/base/ensure.h"
#include "sim/clients/script.h"

uint64_t built_in_await_mark(const struct space *space)
{
    const struct monitor_config *config = &space->monitors_config;
    for (guint i = 0; config->outcomes != NULL && i < config->outcomes->len; i++) {
        if (g_array_index(config->outcomes, struct watched_outcome, i).is_of_answers) {
            return MARK(i) & ~config->passed_rules;
        }
    }
    return 0;
}

uint64_t built_in_guarantees(const struct space *space)
{
    uint64_t guarantees = 0;
    for (uint32_t i = 0; i < space->monitor_count; i++) {
        guarantees |= space->monitors[i]->guarantees & monitor_covered_at_end();
    }
    for (uint32_t node = 0; node < space->node_count && built_in_await_mark(space) != 0; node++) {
        guarantees |= script_awaits(sites_world(space->sites), node) != 0 ? MARK(GUARANTEE_RULES) : 0;
    }
    return guarantees & space->monitors_config.guarantees;
}

static uint32_t monitor_of(const struct space *space, enum guarantee_id id)
{
    for (uint32_t i = 0;; i++) {
        ensure(i < space->monitor_count);
        if ((space->monitors[i]->guarantees & MARK(id)) != 0) {
            return i;
        }
    }
}

uint32_t built_in_memory(const struct space *space, const uint32_t *vector, enum guarantee_id id)
{
    return id == GUARANTEE_RULES ? 0 : vector[1 + monitor_of(space, id)];
}

uint32_t built_in_hear(struct space *space, enum guarantee_id id, uint32_t memory, uint32_t happenings,
                       struct space_sight *sight)
{
    struct monitor_verdict ignored = {0}; /* these steps may lie beyond the plan */
    return id == GUARANTEE_RULES
               ? 0
               : space_step_monitor(space, monitor_of(space, id), memory, happenings, &ignored, sight);
}

bool built_in_waits(struct space *space, const uint32_t *vector, enum guarantee_id id, uint32_t memory)
{
    if (id == GUARANTEE_RULES) {
        bool does = false;
        for (uint32_t node = 0; node < space->node_count; node++) {
            does |= space_site(space, vector, node)->awaits_script;
        }
        return does;
    }
    struct monitor_verdict verdict = {0};
    monitor_end(space->monitors[monitor_of(space, id)], &space->monitors_config, space_load_monitor(space, memory),
                &verdict);
    return (verdict.broken & MARK(id)) != 0 || (verdict.is_open && id == GUARANTEE_AC_NON_BLOCKING);
}
