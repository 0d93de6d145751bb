/* proxy_command.h -- What can be said to a proxy: a fault of the network, a question, what an application believes. */
#ifndef SIM_LIVE_PROXY_PROXY_COMMAND_H
#define SIM_LIVE_PROXY_PROXY_COMMAND_H

#include "sim/live/proxy/proxy.h"

/* Carries out one line.  Adds the answer, ending with a newline; false when it says what is wrong with the line. */
bool proxy_command(struct proxy *proxy, const char *line, GString *answer);

#endif
