/* plugin_client.h -- The host's side of a node of one's own protocol that is also a client of ZooKeeper's servers.
 *
 * Its users ask it as in asker.h, if it has some.  What the node itself asks ZooKeeper for is decided inside it (sim/plugin/zookeeper.h) and becomes rows like
 * those of any client.
 */
#ifndef SIM_CLIENTS_PLUGIN_CLIENT_H
#define SIM_CLIENTS_PLUGIN_CLIENT_H

#include "sim/world/application.h"

/* Its setting is a struct ask, or NULL for a node that nobody asks for anything. */
extern const struct application_calls plugin_client_application;

#endif
