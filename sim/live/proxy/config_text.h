/* config_text.h -- Rewrites /zookeeper/config to list the proxy's ports instead of the servers'.
 *
 * Curator and other clients that read the configuration connect to its addresses, and would bypass the proxy.  In a
 * line such as this, the client port follows the semicolon, and its address may be a wildcard or missing:
 *
 *   server.2=zk2:2888:3888:participant;0.0.0.0:2181
 */
#ifndef SIM_LIVE_PROXY_CONFIG_TEXT_H
#define SIM_LIVE_PROXY_CONFIG_TEXT_H

#include "sim/live/proxy/relay.h"

/* Returns a rewritten copy of a reply that carries the configuration, or NULL if nothing changes.  `frame` has no
 * length prefix; the result has one. */
GByteArray *config_text_replace(const struct relays *relays, struct bytes frame);

#endif
