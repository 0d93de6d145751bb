/* config_text.h -- /zookeeper/config with the proxy's ports in place of the servers' own.
 *
 * Curator, and whoever else asks for the configuration, connects to what it says, and would go past the proxy.  A line of it:
 *
 *   server.2=zk2:2888:3888:participant;0.0.0.0:2181      behind the ; the client port; its address may be any, or left out
 */
#ifndef SIM_LIVE_PROXY_CONFIG_TEXT_H
#define SIM_LIVE_PROXY_CONFIG_TEXT_H

#include "sim/live/proxy/relay.h"

/* The frame of a reply that carries the configuration, as a new one; NULL if there is nothing to change.  `frame` is without its length, the
 * result with it. */
GByteArray *config_text_replace(const struct relays *relays, struct bytes frame);

#endif
