/* plugin_client.h -- The host's side of a plug-in that is also a ZooKeeper client.
 *
 * Its users, if any, send requests as in asker.h.  The node decides on its own ZooKeeper requests
 * (sim/plugin/zookeeper.h), and they are recorded like those of any client.
 */
#ifndef SIM_CLIENTS_PLUGIN_CLIENT_H
#define SIM_CLIENTS_PLUGIN_CLIENT_H

#include "sim/world/application.h"

/* Its setting is a struct ask, or NULL for a node without users. */
extern const struct application_calls plugin_client_application;

#endif
