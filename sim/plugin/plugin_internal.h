/* plugin_internal.h -- The state of a plug-in, on the host's side: shared by plugin.c (its inputs) and calls.c (what it does). */
#ifndef SIM_PLUGIN_PLUGIN_INTERNAL_H
#define SIM_PLUGIN_PLUGIN_INTERNAL_H

#include "protocol/base/random.h"
#include "protocol/node_internal.h"
#include "sim/plugin/plugin.h"

struct plugin {
    struct node node;
    struct plugin_config config;
    struct random random;
    uint32_t state;                        /* as it said */
    uint64_t request;                      /* that has no answer yet; 0: none */
    uint64_t armed;                        /* bit per timer */
    instant_ns due[PROGRAM_NAMES_MAX];     /* of the armed ones */
    conn_id connections[PLUGIN_NODES_MAX]; /* by seat; CONN_NONE */
    uint8_t *data;                         /* its copy of program->data */
    uint64_t heap;                         /* where in the arena begins what it allocated */
    struct zookeeper *zookeeper;           /* its client of ZooKeeper's servers (zookeeper.h); NULL: there are none */
};

/* A message on the network: its name, a zero octet, the sender's seat, and the octets that were sent. */
#define MESSAGE_OVERHEAD 2U

#define PLUGIN_OCTETS_MAX ((size_t)16 << 20) /* sent or stored at once */

/* What a plug-in gets is its own for the time of a call: aligned for any struct, with a zero octet behind it, always at the same addresses.  `used` counts
 * what it got already. */
void *plugin_lend(size_t *used, const uint8_t *octets, size_t size);

/* Calls a function that it named.  If that breaks it, the last output is its exit. */
void plugin_tell(struct plugin *self, zksim_zk_function *function, const struct zksim_zk *news,
                 const struct input *input, struct outputs *outputs);

#endif
