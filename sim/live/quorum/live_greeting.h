/* live_greeting.h -- The first message of a server that has connected: who it is, and where others reach it. */
#ifndef SIM_LIVE_QUORUM_LIVE_GREETING_H
#define SIM_LIVE_QUORUM_LIVE_GREETING_H

#include <glib.h>

#include "protocol/node.h"

#define GREETING_INCOMPLETE (-2)
#define GREETING_NONE (-1) /* not a ZooKeeper server */

/* Returns the id that it names, or one of the two values above. */
server_id_t greeting_server(enum channel channel, const GByteArray *octets);

/* Replaces the address in an election greeting, because a server calls back to that address. */
void greeting_set_address(GByteArray *octets, const char *address);

#endif
