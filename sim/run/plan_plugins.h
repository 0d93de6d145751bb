/* plan_plugins.h -- What a plan keeps of a plug-in (sim/scenario/scenario_plugins.h): its nodes, and the lines about
 * them.  A node's index in the plan is its seat in the roster. */
#ifndef SIM_RUN_PLAN_PLUGINS_H
#define SIM_RUN_PLAN_PLUGINS_H

#include "sim/scenario/scenario.h"

struct plan_plugins {
    const struct plugin_program *program; /* NULL: there is none */
    const struct plugin_program *role_files[PROGRAM_NAMES_MAX];
    struct plugin_roster roster;
    struct node_set serving; /* scenario_plugin_serves() */
    char *lines;             /* the protocol's `flaw` and `set`, and those with SHRINKING_COPIED */
};

void plan_plugins_keep(struct plan_plugins *plugins, const struct scenario *scenario);

/* Replaces the lines `rarely` by one for each of these names. */
void plan_plugins_name_rare_paths(struct plan_plugins *plugins, const GPtrArray *names);

/* Whether the node serves, is a program that others may wait for, or is the last one of its role. */
bool plan_plugins_is_needed(const struct plan_plugins *plugins, const struct node_set *removed, uint32_t seat);

/* "client-2": by its place among those of its role that are left. */
void plan_plugins_name(const struct plan_plugins *plugins, const struct node_set *removed, uint32_t seat, GString *out);

void plan_plugins_print(const struct plan_plugins *plugins, const struct node_set *removed, GString *out);

#endif
