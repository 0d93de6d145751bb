/* fault_command.h -- Commands for network faults between real clients and real servers. */
#ifndef SIM_LIVE_PROXY_FAULT_COMMAND_H
#define SIM_LIVE_PROXY_FAULT_COMMAND_H

#include "sim/live/proxy/relay.h"

/* Carries out "partition WHO [for TIME]", "one-way WHO -> WHO", "delay WHO TIME", "reset WHO", "heal WHO" or "heal".
 * WHO is "clients", "server N", the name of a client, "ADDRESS:PORT" or "session ID", or two of them with a |
 * between: "client-1 | server 2".  False if the line is none of these; otherwise `answer` says what happened, or
 * what is wrong with it, and then `ok` is false. */
bool fault_command(struct relays *relays, const char *line, GString *answer, bool *ok);

/* Whether the line begins like one of these. */
bool fault_command_is_meant(const char *line);

#endif
