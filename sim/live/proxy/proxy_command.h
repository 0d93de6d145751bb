/* proxy_command.h -- The commands of a proxy: network faults, queries, and reports of what an application believes. */
#ifndef SIM_LIVE_PROXY_PROXY_COMMAND_H
#define SIM_LIVE_PROXY_PROXY_COMMAND_H

#include "sim/live/proxy/proxy.h"

/* Executes one line and appends the answer, which ends with a newline.  Returns false if the answer is an error. */
bool proxy_command(struct proxy *proxy, const char *line, GString *answer);

#endif
