/* scenario_plugins.h -- The statements about a protocol of one's own: which file, which nodes, what they are asked for.
 *
 *   protocol echo.c
 *   nodes    1 server
 *   nodes    2 client
 *   ask      client every 100ms..300ms: echo hello|world
 *
 * Words:  roles, states, messages, observations, operations and mistakes are those of the file's table.  `client` is any of them, `clients` are all,
 *         `client-2` or `client 2` is one; a state such as `leader` means who is in it when the line happens.
 * Memory: plain data; the program is loaded once and stays.
 */
#ifndef SIM_SCENARIO_SCENARIO_PLUGINS_H
#define SIM_SCENARIO_SCENARIO_PLUGINS_H

#include "sim/clients/asker.h"
#include "sim/plugin/plugin.h"

#define PLUGIN_ASKS_MAX 16U

struct scenario_plugins {
    const struct plugin_program *program; /* NULL: the scenario has none */
    uint64_t mistakes;                    /* bit per mistake that is switched on */
    int64_t settings[PROGRAM_SETTINGS_MAX];
    struct plugin_roster roster;
    struct ask asks[PLUGIN_ASKS_MAX];
    uint32_t ask_count;
    uint32_t rule_count;
    uint8_t ask_of[PLUGIN_NODES_MAX]; /* by seat: index + 1 of what it is asked for; 0: nothing */
};

struct scenario;

/* What the command line adds to a protocol of one's own; the scenario's text says it from then on.  False: the protocol has no such mistake or
 * setting, or that is no number. */
bool scenario_plugins_add_flaw(struct scenario *scenario, const char *name);
bool scenario_plugins_set(struct scenario *scenario, const char *name, const char *value);

/* Whether its world also has ZooKeeper's servers. */
bool scenario_is_mixed(const struct scenario *scenario);

/* Whom chaos takes for servers: the first role, and every other that no user asks for anything. */
bool scenario_plugin_serves(const struct scenario_plugins *plugins, uint32_t seat);

/* The scenario's text, in a new string, with a protocol that is found from everywhere. */
char *scenario_plugins_text(const struct scenario *scenario);

/* The names of the mistakes that are switched on, each behind a blank. */
void scenario_plugins_print_mistakes(const struct scenario_plugins *plugins, GString *out);

#endif
