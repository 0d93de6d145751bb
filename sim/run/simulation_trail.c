/* What the seed made of a scenario, written down while it happens. */
#include "sim/run/drawn_settings.h"
#include "sim/run/simulation_internal.h"

struct simulation_trail *simulation_trail_new(void)
{
    struct simulation_trail *trail = g_new0(struct simulation_trail, 1);
    trail->datagrams = g_array_new(FALSE, FALSE, sizeof(struct applied_fault));
    trail->names = g_ptr_array_new_with_free_func(g_free);
    trail->workloads = g_array_new(FALSE, FALSE, sizeof(struct workload_setting));
    trail->faults = g_array_new(FALSE, FALSE, sizeof(struct applied_fault));
    trail->lines = g_array_new(FALSE, TRUE, sizeof(struct trail_line));
    return trail;
}

void simulation_trail_free(struct simulation_trail *trail)
{
    g_array_free(trail->datagrams, TRUE);
    g_ptr_array_free(trail->names, TRUE);
    g_array_free(trail->workloads, TRUE);
    g_array_free(trail->faults, TRUE);
    g_array_free(trail->lines, TRUE);
    g_free(trail);
}

static void remember_datagram(void *self, instant_ns at, const struct fault *fault)
{
    GArray *datagrams = self;
    if (datagrams->len < SCENARIO_FAULTS_MAX) {
        struct applied_fault applied = {.at_ns = (int64_t)at, .fault = *fault};
        g_array_append_val(datagrams, applied);
    }
}

void simulation_begin_trail(struct simulation *simulation)
{
    const struct ensemble *ensemble = simulation->ensemble;
    struct simulation_trail *trail = simulation->options->trail;
    trail->settings = ensemble->settings;
    g_array_set_size(trail->lines, simulation->scenario->faults->len);
    for (guint i = 0; i < drawn_settings_workload_count(simulation->scenario, &ensemble->knobs); i++) {
        struct workload_setting workload = drawn_settings_workload(simulation->scenario, &ensemble->knobs, i);
        g_array_append_val(trail->workloads, workload);
    }
    for (uint32_t i = 0; i < simulation->world->node_count; i++) {
        g_ptr_array_add(trail->names, g_strdup(simulation->world->nodes[i].name));
    }
    clockwork_watch_datagrams(ensemble->clockwork, remember_datagram, trail->datagrams);
}

void simulation_remember(struct simulation *simulation, const struct fault *fault, bool is_triggered, uint64_t id)
{
    if (simulation->options->trail != NULL) {
        struct applied_fault applied = {(int64_t)simulation->world->now, is_triggered, *fault, id};
        g_array_append_val(simulation->options->trail->faults, applied);
    }
}

void simulation_remember_before(struct simulation *simulation, const struct fault *fault)
{
    if (simulation->options->trail != NULL) {
        struct applied_fault applied = {(int64_t)simulation->world->now - 1, false, *fault, 0};
        g_array_append_val(simulation->options->trail->faults, applied);
    }
}
