/* plugin.h -- Nodes whose code is somebody else's: a protocol of one C file that includes zksim.h (inside/zksim.h).
 *
 * To the world a plug-in is a node like any other: inputs, outputs, deadlines, a digest.
 *
 *   node_step --> its variables in --> start, message, timer, request or stored of its table --> its variables out
 *                                           zksim_...() --> outputs
 *
 * Memory:  one arena per node, as everywhere: the host's side of it, a copy of the object's writable data (program.h), and what the plug-in
 *          allocates.  The object itself is loaded once; before a step the node's copy replaces what is there, after it it is taken back.
 * Network: one connection per pair, dialed by who has something to say first.  What cannot be sent is lost.  A message is its name and
 *          the sender's number, then what the plug-in sent (plugin_message.h).
 * ZooKeeper: in a world with ZooKeeper's servers each plug-in has a client for them (zookeeper.h).
 * Failure: whatever would end a process ends the node alone, with EXIT_BROKEN and a text that says why and where (contain.h).
 */
#ifndef SIM_PLUGIN_PLUGIN_H
#define SIM_PLUGIN_PLUGIN_H

#include "protocol/node.h"
#include "sim/plugin/program.h"

#define PLUGIN_NODES_MAX 64
#define PLUGIN_NAME_MAX 24

/* Who there is, for all plug-ins of a world the same. */
struct plugin_roster {
    uint32_t count;
    struct plugin_seat {
        char name[PLUGIN_NAME_MAX]; /* "replica-2" */
        uint8_t role;
        uint8_t place; /* among those of its role, from 0 */
    } seats[PLUGIN_NODES_MAX];
};

struct plugin_config {
    const struct plugin_program *program;
    const struct client_config
        *zookeeper;    /* of its client of ZooKeeper's servers, not copied; NULL: the world has none */
    uint32_t number;   /* its seat */
    uint64_t mistakes; /* bit per mistake that is switched on */
    int64_t settings[PROGRAM_SETTINGS_MAX];
    struct plugin_roster roster;
};

/* A world reaches plug-ins by server ids behind those of ZooKeeper's servers. */
server_id_t plugin_server_id(const struct plugin_config *config, uint32_t number);

struct node *plugin_create(struct arena *arena, const void *config);

/* Which of the program's states the node said last to be in; 0 if it has none. */
uint32_t plugin_state(const struct node *node);

/* Its client of ZooKeeper's servers; NULL: the world has none. */
const struct node *plugin_client_of(const struct node *node);

/* The timers, a bit each, that any plug-in of this process has armed since the last call: one that is never armed is often forgotten. */
uint64_t plugin_take_armed(void);

#endif
